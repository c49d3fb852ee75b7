# What lands or rejects a change: the same script that a person runs.
name: ci

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

concurrency:
  group: ci-${{ github.ref }}
  cancel-in-progress: true

jobs:
  ci:
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v7
      - name: Rust
        run: rustup toolchain install 1.100 --profile minimal --component rustfmt,clippy && rustup default 1.100
      - uses: ./.github/toolchains
      - uses: actions/cache@v6
        with:
          path: |
            ~/.cargo/registry
            ~/.cargo/git
            target
          key: ci-${{ runner.os }}-${{ hashFiles('Cargo.lock') }}
          restore-keys: ci-${{ runner.os }}-
      - name: cargo-deny and cargo-nextest
        uses: taiki-e/install-action@v2
        with:
          tool: cargo-deny@0.22.3,cargo-nextest@0.9.155
      - name: Everything that a change must pass
        # The long tier needs root. Variables go through env, because sudo-rs ignores --preserve-env.
        run: sudo env "PATH=$PATH" "HOME=$HOME" "JAVA_HOME=$JAVA_HOME" ADVISORIES=1 .ci/run
      - name: Give the build back to the runner's user, for the cache
        run: sudo chown -R "$USER" target ~/.cargo
