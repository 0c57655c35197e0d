name: CI

on:
  push:
    branches: [main]
  pull_request:
  workflow_call:
    inputs:
      all:
        description: Run every stage, with fresh seeds.
        type: boolean
        required: true

permissions:
  contents: read

concurrency:
  group: tests-${{ github.workflow }}-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

jobs:
  test:
    runs-on: ubuntu-24.04
    timeout-minutes: ${{ inputs.all && 240 || 75 }}
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
          # The number of commits selects the rotating stage, and the rolling upgrade builds an earlier commit.
          fetch-depth: 0
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: "25"
          cache: maven
      - uses: mamba-org/setup-micromamba@v2
      - run: .ci/run ${{ inputs.all && '--all' || '' }}
      - name: Keep the reports and node logs of a failed run
        if: failure()
        uses: actions/upload-artifact@v4
        with:
          name: test-reports
          retention-days: 7
          include-hidden-files: true
          path: |
            .ottla/ci/*.log
            .ottla/faults-*/**/*.log
            cluster-tests/target/clusters/**/history.jsonl
            */target/surefire-reports
            */target/failsafe-reports
            cluster-tests/target/clusters/**/*.log
