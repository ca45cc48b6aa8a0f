name: Tools
description: Installs the JDK, Node.js, micromamba and Maven. The scripts in .ci install the other tools that they need.
runs:
  using: composite
  steps:
    - uses: actions/setup-java@v5
      with:
        distribution: temurin
        java-version: 25
        cache: maven
    - uses: actions/setup-node@v6
      with:
        node-version: 26
    - uses: mamba-org/setup-micromamba@v2
      with:
        init-shell: none
    - uses: stCarolas/setup-maven@v5
      with:
        maven-version: 3.10.3
