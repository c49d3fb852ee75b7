name: Toolchains
description: Installs the languages besides Rust that .ci/run needs.

runs:
  using: composite
  steps:
    - uses: actions/setup-go@v7
      with:
        go-version: "1.27"
        cache: false
    - uses: actions/setup-node@v7
      with:
        node-version: 26
    # The last version becomes the default. PyPI's tikv-client needs the other.
    - uses: actions/setup-python@v7
      with:
        python-version: |
          3.11
          3.15
    - uses: actions/setup-java@v6
      with:
        distribution: temurin
        java-version: 25
    - name: Maven
      shell: bash
      env:
        VERSION: 3.10.3
      run: |
        releases=https://repo.maven.apache.org/maven2/org/apache/maven/apache-maven
        curl -fsSL "$releases/$VERSION/apache-maven-$VERSION-bin.tar.gz" | tar -xz -C "$RUNNER_TEMP"
        echo "$RUNNER_TEMP/apache-maven-$VERSION/bin" >> "$GITHUB_PATH"
