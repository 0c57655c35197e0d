name: Toolchain
description: Installs JDK 25, Maven 3.10 and Node.js 26.

inputs:
  cache:
    description: The value `maven` caches the downloaded libraries between runs.
    default: ""

runs:
  using: composite
  steps:
    - uses: actions/setup-java@v6
      with:
        distribution: temurin
        java-version: "25"
        cache: ${{ inputs.cache }}
    - uses: actions/setup-node@v7
      with:
        node-version: "26"
    # The runner's own Maven is too old for the project, so it only downloads the required version.
    - shell: bash
      working-directory: ${{ runner.temp }}
      env:
        VERSION: 3.10.3
      run: |
        mvn -B -q dependency:copy "-Dartifact=org.apache.maven:apache-maven:$VERSION:tar.gz:bin" -DoutputDirectory=.
        tar --extract --file "apache-maven-$VERSION-bin.tar.gz"
        echo "$PWD/apache-maven-$VERSION/bin" >> "$GITHUB_PATH"
