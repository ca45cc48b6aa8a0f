name: Tools
description: Installs the JDKs and micromamba. The scripts in .ci install the other tools that they need.
runs:
  using: composite
  steps:
    - uses: actions/setup-java@v5
      with:
        distribution: temurin
        java-version: 25
    - run: echo "JAVA_HOME_25=$JAVA_HOME" >>"$GITHUB_ENV"
      shell: bash
    - uses: actions/setup-java@v5
      with:
        distribution: temurin
        java-version: 17
        cache: maven
    - uses: mamba-org/setup-micromamba@v2
      with:
        init-shell: none
