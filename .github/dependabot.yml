version: 2
updates:
  - package-ecosystem: maven
    directory: /
    schedule:
      interval: weekly
    groups:
      patches:
        update-types: [patch]
    # SECURITY.md explains why Ottla stays on Spring Boot 3.5, whose libraries must keep their minor versions.
    ignore:
      - dependency-name: "org.springframework*"
        update-types: ["version-update:semver-major", "version-update:semver-minor"]
      - dependency-name: "org.springdoc:*"
        update-types: ["version-update:semver-major"]
  - package-ecosystem: npm
    directories: [/cluster-tests/console, /distribution/site]
    schedule:
      interval: monthly
  - package-ecosystem: docker
    directory: /
    schedule:
      interval: monthly
  - package-ecosystem: github-actions
    directories: [/, /.github/actions/*]
    schedule:
      interval: monthly
