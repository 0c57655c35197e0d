# Runs `.ci/run --all`: every rotating group, fresh seeds, the rolling upgrade and the tests of the container image.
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
