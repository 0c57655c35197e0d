# Publishes a release when a tag such as v1.2.3 is pushed: the archive, its SBOM and the Maven artifacts as a GitHub
# release, and the image for amd64 and arm64 in the repository's container registry.
name: Release

on:
  push:
    tags: ["v[0-9]+.[0-9]+.[0-9]+"]

permissions: {}

concurrency:
  group: ${{ github.workflow }}-${{ github.ref }}

defaults:
  run:
    shell: bash

jobs:
  # Nothing is published unless `.ci/run --all` passes.
  test:
    permissions:
      contents: read
    uses: ./.github/workflows/ci.yml
    with:
      all: true

  archive:
    needs: test
    runs-on: ubuntu-26.04
    timeout-minutes: 45
    permissions:
      contents: read
    outputs:
      version: ${{ steps.names.outputs.version }}
      image: ${{ steps.names.outputs.image }}
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      # A release uses no dependency cache, because other workflow runs can write to it.
      - uses: ./.github/actions/toolchain
      - name: Check that the tag names the project's version
        id: names
        run: |
          version=$(mvn -B -q -N help:evaluate -Dexpression=project.version -DforceStdout)
          if [ "$GITHUB_REF_NAME" != "v$version" ]; then
            echo "::error::The tag is $GITHUB_REF_NAME, but the version in pom.xml is $version."
            exit 1
          fi
          echo "version=$version" >> "$GITHUB_OUTPUT"
          echo "image=ghcr.io/${GITHUB_REPOSITORY,,}" >> "$GITHUB_OUTPUT"
      - run: mvn -B install -Psbom
      # The archive holds no platform-specific files outside its jars, so it serves both architectures.
      - name: Collect the release's files
        env:
          VERSION: ${{ steps.names.outputs.version }}
        run: |
          mkdir release && cd release
          cp "../distribution/target/ottla-$VERSION".{tar.gz,cdx.json} .
          tar --create --gzip --file "ottla-$VERSION-maven.tar.gz" --directory ~/.m2/repository \
            --exclude _remote.repositories io/ottla/{ottla,ottla-server,ottla-test}/"$VERSION"
          sha256sum ottla-* > SHA256SUMS
      - uses: actions/upload-artifact@v7
        with:
          name: archive
          if-no-files-found: error
          path: release

  # The Java runtime and the AOT caches are specific to an architecture, so each image is built on a native runner.
  image:
    needs: archive
    strategy:
      matrix:
        include:
          - {architecture: amd64, runner: ubuntu-26.04}
          - {architecture: arm64, runner: ubuntu-26.04-arm}
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 30
    permissions:
      contents: read
      packages: write
    env:
      VERSION: ${{ needs.archive.outputs.version }}
      IMAGE: ${{ needs.archive.outputs.image }}:${{ needs.archive.outputs.version }}-${{ matrix.architecture }}
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - name: Build the image
        run: |
          docker build --pull --tag "$IMAGE" \
            --label "org.opencontainers.image.source=$GITHUB_SERVER_URL/$GITHUB_REPOSITORY" \
            --label "org.opencontainers.image.revision=$GITHUB_SHA" \
            --label "org.opencontainers.image.version=$VERSION" .
      - run: docker/smoke-test "$IMAGE"
      - name: Push the image
        env:
          TOKEN: ${{ github.token }}
        run: |
          docker login ghcr.io --username "$GITHUB_ACTOR" --password-stdin <<< "$TOKEN"
          docker push "$IMAGE"

  publish:
    needs: [archive, image]
    runs-on: ubuntu-26.04
    timeout-minutes: 10
    permissions:
      contents: write
      packages: write
    env:
      VERSION: ${{ needs.archive.outputs.version }}
      IMAGE: ${{ needs.archive.outputs.image }}:${{ needs.archive.outputs.version }}
    steps:
      - uses: actions/download-artifact@v8
        with:
          name: archive
      - name: Combine the images under one tag
        env:
          TOKEN: ${{ github.token }}
        run: |
          docker login ghcr.io --username "$GITHUB_ACTOR" --password-stdin <<< "$TOKEN"
          docker buildx imagetools create --tag "$IMAGE" "$IMAGE-amd64" "$IMAGE-arm64"
      - name: Create the release
        env:
          GH_TOKEN: ${{ github.token }}
          GH_REPO: ${{ github.repository }}
        run: |
          changelog=$GITHUB_SERVER_URL/$GITHUB_REPOSITORY/blob/$GITHUB_REF_NAME/CHANGELOG.md
          gh release create "$GITHUB_REF_NAME" --verify-tag --title "Ottla $VERSION" \
            --notes "See the [changelog]($changelog). The container image is \`$IMAGE\`." \
            ottla-* SHA256SUMS
