# A release: push a tag `v` + the version of Cargo.toml. docs/ci.md says what is attached, and what was tried.
name: release

on:
  push:
    tags: ["v*"]

permissions:
  contents: write

env:
  TARGET: x86_64-unknown-linux-musl
  TAG: ${{ github.ref_name }}

jobs:
  release:
    runs-on: ubuntu-latest
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v4
      - name: The tag is the version
        run: grep -qx "version = \"${TAG#v}\"" Cargo.toml || { echo "::error::$TAG is not the version of Cargo.toml"; exit 1; }
      # musl-gcc compiles the parts that are C (zstd, ring).
      - name: Rust and musl
        run: |
          rustup toolchain install 1.95 --profile minimal --target "$TARGET" && rustup default 1.95
          sudo apt-get update && sudo apt-get install -y --no-install-recommends musl-tools
      - name: Build
        run: cargo build --release --locked --features parquet --target "$TARGET"
      # Alpine has no glibc, so a binary that runs there needs nothing of the machine.
      - name: The binary runs anywhere
        run: |
          binary="$PWD/target/$TARGET/release/jepsen-tikv"
          if readelf --dynamic "$binary" | grep NEEDED; then echo "::error::the binary is not static"; exit 1; fi
          docker run --rm --init -v "$binary:/usr/local/bin/jepsen-tikv:ro" -w /tmp alpine:3 sh -ec '
            jepsen-tikv simulate --time 20 --seed 1
            # A slow machine may give too few answers for a verdict.
            jepsen-tikv test --nemesis pause-one --time 15 --seed 1 || test $? = 2
          '
      - name: Archive
        run: packaging/archive.sh "target/$TARGET/release/jepsen-tikv" "$TARGET" dist
      - name: Release
        env:
          GH_TOKEN: ${{ github.token }}
        run: gh release create "$TAG" --verify-tag --generate-notes dist/*
