name: Check

on:
  pull_request:
  push:
    branches: [main]

permissions:
  contents: read

# A newer push to a pull request cancels the older run. Every push to main is checked.
concurrency:
  group: check-${{ github.event.pull_request.number || github.sha }}
  cancel-in-progress: true

jobs:
  check:
    runs-on: ubuntu-24.04
    timeout-minutes: 40
    steps:
      - uses: actions/checkout@v6
        with:
          # The format check compares the files with the last release.
          fetch-depth: 0
          persist-credentials: false
      - uses: ./.github/actions/tools
      # A step that times out fails, so the reports are still uploaded. A job that times out is cancelled.
      - run: .ci/run
        timeout-minutes: 30
      - if: failure()
        uses: actions/upload-artifact@v7
        with:
          name: reports
          path: |
            **/target/surefire-reports
            dev/compatibility/target/gate/**/*.log

  platform:
    runs-on: ${{ matrix.os }}
    timeout-minutes: 40
    strategy:
      fail-fast: false
      matrix:
        os: [windows-latest, macos-latest]
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      - uses: ./.github/actions/tools
      - run: .ci/platform
        shell: bash
        timeout-minutes: 30
      - if: failure()
        uses: actions/upload-artifact@v7
        with:
          name: reports-${{ matrix.os }}
          path: "**/target/surefire-reports"
