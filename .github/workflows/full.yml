name: Full

on:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:
    inputs:
      seed-date:
        description: The date whose simulator seeds to run, as YYYYMMDD. The default is today.
        required: false

permissions:
  contents: read

jobs:
  list:
    runs-on: ubuntu-24.04
    timeout-minutes: 5
    outputs:
      suites: ${{ steps.list.outputs.suites }}
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      - id: list
        shell: bash
        run: |
          suites=$(.ci/full --list | jq --raw-input 'split(" ")[0]' | jq --slurp --compact-output .)
          echo "suites=$suites" >>"$GITHUB_OUTPUT"

  suite:
    needs: list
    runs-on: ubuntu-24.04
    timeout-minutes: ${{ matrix.suite == 'coverage' && 120 || 60 }}
    strategy:
      fail-fast: false
      matrix:
        suite: ${{ fromJSON(needs.list.outputs.suites) }}
    steps:
      - uses: actions/checkout@v6
        with:
          # The gate builds the releases from the history.
          fetch-depth: 0
          persist-credentials: false
      - uses: ./.github/actions/tools
      # The chaos tests need root for their network and mount namespaces.
      - run: sudo --preserve-env env "PATH=$PATH" "MAVEN_OPTS=-Duser.home=$HOME" .ci/full "$SUITE"
        timeout-minutes: ${{ matrix.suite == 'coverage' && 110 || 50 }}
        env:
          SUITE: ${{ matrix.suite }}
          SEED_DATE: ${{ inputs.seed-date }}
      - if: always()
        run: sudo chown -R "$USER" "$HOME"/.m2 .
      - if: failure()
        uses: actions/upload-artifact@v7
        with:
          name: reports-${{ matrix.suite }}
          path: |
            **/target/surefire-reports
            dev/compatibility/target/gate/**/*.log
