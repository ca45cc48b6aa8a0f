version: 2
updates:
  - package-ecosystem: maven
    directories:
      - /
      - /dev/benchmarks/compare
    schedule:
      interval: weekly
    groups:
      java:
        update-types: [minor, patch]
    ignore:
      # The starter is built with Spring Boot 3 and also tested with 4, so each module keeps its major version.
      - dependency-name: org.springframework.boot:*
        update-types: [version-update:semver-major]
      - dependency-name: dev.pando:*

  - package-ecosystem: npm
    directory: /dev/lint
    schedule:
      interval: weekly
    groups:
      linters:
        patterns: ["*"]

  - package-ecosystem: docker
    directory: /deploy/image
    schedule:
      interval: weekly

  - package-ecosystem: github-actions
    directories:
      - /
      - /.github/actions/tools
    schedule:
      interval: weekly
    groups:
      actions:
        patterns: ["*"]
