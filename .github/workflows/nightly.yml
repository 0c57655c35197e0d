# Runs every stage and suite of `.ci/run --all` as a parallel job, with fresh seeds.
# Also reports the libraries of the archive that have a known vulnerability.
name: Nightly

on:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  all:
    uses: ./.github/workflows/ci.yml
    with:
      all: true

  # This job fails for each advisory that SECURITY.md has not assessed. It does not block a release.
  vulnerabilities:
    runs-on: ubuntu-26.04
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: ./.github/actions/toolchain
      - run: mvn -B package -Psbom -DskipTests -pl distribution -am
      - run: |
          go run github.com/google/osv-scanner/v2/cmd/osv-scanner@latest scan source \
            --lockfile distribution/target/ottla-*.cdx.json
