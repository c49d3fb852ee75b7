# Pushing the tag `v` + the version of Cargo.toml publishes a release. A manual run only builds it.
# docs/releases.md lists the results.
name: release

on:
  push:
    tags: ["v*"]
  workflow_dispatch:

permissions:
  contents: read

env:
  TAG: ${{ github.ref_type == 'tag' && github.ref_name || '' }}

jobs:
  build:
    strategy:
      matrix:
        include:
          - { arch: x86_64, runner: ubuntu-24.04 }
          - { arch: aarch64, runner: ubuntu-24.04-arm }
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v7
      - name: Rust and musl
        run: |
          rustup toolchain install 1.100 --profile minimal --target ${{ matrix.arch }}-unknown-linux-musl
          rustup default 1.100
          sudo apt-get update && sudo apt-get install -y --no-install-recommends musl-tools
      - uses: actions/setup-python@v7
        with:
          python-version-file: .python-version
      - run: packaging/release.sh "$TAG"
      - uses: actions/upload-artifact@v7
        with:
          name: release-${{ matrix.arch }}
          path: target/dist
          if-no-files-found: error
          retention-days: 7

  publish:
    if: github.event_name == 'push'
    needs: build
    runs-on: ubuntu-24.04
    timeout-minutes: 20
    permissions:
      contents: write
      packages: write
    env:
      GH_TOKEN: ${{ github.token }}
      GH_REPO: ${{ github.repository }}
    steps:
      - uses: actions/download-artifact@v8
        with:
          merge-multiple: true
      - run: sha256sum --check ./*.sha256
      - name: Push one image for both architectures
        run: |
          version=${TAG#v}
          # An image's name has no capitals.
          image=ghcr.io/${GH_REPO,,}:$version
          docker login ghcr.io --username "$GITHUB_ACTOR" --password-stdin <<<"$GH_TOKEN"
          for arch in x86_64 aarch64; do
            docker load --input "jepsen-tikv-image-$arch-unknown-linux-musl.tar"
            docker tag "localhost/jepsen-tikv:$version" "$image-$arch"
            docker push "$image-$arch"
          done
          docker buildx imagetools create --tag "$image" "$image-x86_64" "$image-aarch64"
      # This step is last because it is the only one that cannot be repeated.
      - name: Create the release
        run: gh release create "$TAG" --verify-tag --generate-notes jepsen-tikv-*
