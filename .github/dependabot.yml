version: 2
updates:
  - package-ecosystem: maven
    directory: /
    schedule:
      interval: weekly
    groups:
      patches:
        update-types: [patch]
  - package-ecosystem: npm
    directories: [/cluster-tests/console, /distribution/site]
    schedule:
      interval: monthly
    # uPlot's types must match the WebJar that brokers serve, and the WebJar is older than the npm package.
    ignore:
      - dependency-name: uplot
  - package-ecosystem: docker
    directory: /
    schedule:
      interval: monthly
  - package-ecosystem: github-actions
    directories: [/, /.github/actions/*]
    schedule:
      interval: monthly
