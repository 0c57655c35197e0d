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
  # With `all`, each stage and suite is a job of its own. Otherwise, one job runs `.ci/run` without arguments.
  plan:
    runs-on: ubuntu-26.04
    timeout-minutes: 5
    outputs:
      stages: ${{ inputs.all && steps.list.outputs.stages || '[""]' }}
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - id: list
        run: echo "stages=$(.ci/run --all --list | jq -Rnc '[inputs]')" >> "$GITHUB_OUTPUT"

  test:
    name: ${{ matrix.stage || 'test' }}
    needs: plan
    strategy:
      fail-fast: false
      matrix:
        stage: ${{ fromJSON(needs.plan.outputs.stages) }}
    runs-on: ubuntu-26.04
    timeout-minutes: ${{ matrix.stage == 'soak' && 100 || 75 }}
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
          # The seeds derive from the history, and the rolling upgrade builds an earlier commit.
          fetch-depth: 0
      - uses: ./.github/actions/toolchain
        with:
          cache: maven
      - uses: mamba-org/setup-micromamba@v3
      - run: .ci/run ${{ inputs.all && '--all' || '' }} ${{ matrix.stage }}
      - name: Keep the report of the soak run
        if: always() && matrix.stage == 'soak'
        uses: actions/upload-artifact@v7
        with:
          name: soak-report
          include-hidden-files: true
          path: .ottla/faults-*/report
      - name: Keep the reports and node logs of a failed run
        if: failure()
        uses: actions/upload-artifact@v7
        with:
          name: reports-${{ matrix.stage || 'test' }}
          retention-days: 7
          include-hidden-files: true
          path: |
            .ottla/ci/*.log
            .ottla/faults-*/**/*.log
            cluster-tests/target/clusters/**/history.jsonl
            **/target/surefire-reports
            */target/failsafe-reports
            cluster-tests/target/clusters/**/*.log
