#!/usr/bin/env bash
# Builds and checks the release for this machine's architecture: a static binary, its archive, and
# an image of the same binary. It publishes nothing. docs/releases.md describes the results.
#
#   packaging/release.sh [TAG]
#
# If Buildah reports "cgroups in hybrid mode not supported", install runc and set BUILDAH_RUNTIME=runc.
#
# TAG, if given, must be `v` and the version in Cargo.toml. The results go to target/dist.
#   CONTAINER_ENGINE   docker, podman or buildah (default: the first one that is installed)
#   BASE_IMAGE         replaces the Dockerfile's Debian image, for example with a mirror's
set -euo pipefail
umask 022

main() {
  if (($# > 1)) || [[ ${1:-} = -* ]]; then fail "usage: packaging/release.sh [TAG]"; fi
  cd "$(dirname "$0")/.."
  version=$(sed -n '/^\[workspace\.package\]/,/^$/s/^version = "\(.*\)"$/\1/p' Cargo.toml)
  [ "${1:-v$version}" = "v$version" ] || fail "the tag is $1, but Cargo.toml has version $version"
  target=$(uname -m)-unknown-linux-musl
  engine=${CONTAINER_ENGINE:-$(installed_engine)}
  check_requirements

  # File names have no version, so that the address of the latest release stays the same.
  # cargo-binstall looks for this name, both as the archive and as the directory in it.
  name=jepsen-tikv-$target
  # Without a registry in the name, docker and podman would each add a different one.
  image=localhost/jepsen-tikv:$version
  build_dir=${CARGO_TARGET_DIR:-target}
  work=$(mktemp -d)
  trap 'rm -rf "$work"' EXIT
  contents=$work/$name
  binary=$contents/jepsen-tikv
  # A failed build must not leave an earlier one's files to be taken for its own.
  rm -f "$build_dir"/dist/jepsen-tikv-*"$target".tar*

  build_archive
  build_image
  smoke_test
  save_image "$work/dist/jepsen-tikv-image-$target.tar"

  (cd "$work/dist" && for file in *.tar; do sha256sum "$file" >"$file.sha256"; done)
  mkdir -p "$build_dir/dist"
  echo "Built $("$binary" --version), the image $image, and these files:"
  for file in "$work"/dist/*; do
    mv "$file" "$build_dir/dist"
    echo "  $build_dir/dist/${file##*/}"
  done
}

fail() {
  echo "error: $1" >&2
  exit 1
}

installed_engine() {
  type -P docker podman buildah | head -n 1 || true
}

# Reports what is missing before the compilation has taken its time.
check_requirements() {
  local program
  [[ $(uname -s) = Linux && $target =~ ^(x86_64|aarch64)- ]] ||
    fail "a release is built on Linux, on x86-64 or 64-bit Arm"
  for program in cargo python3 readelf strip; do
    command -v "$program" >/dev/null || fail "install $program"
  done
  # It compiles the parts that are written in C: zstd, ring and the clock library.
  command -v musl-gcc >/dev/null || fail "install musl-gcc, which is in Debian's musl-tools"
  [ -d "$(rustc --print target-libdir --target "$target")" ] ||
    fail "Rust lacks the target $target; run: rustup target add $target"
  [[ ${engine##*/} =~ ^(docker|podman|buildah)$ ]] ||
    fail "install docker, podman or buildah, and name one of them if you set CONTAINER_ENGINE"
  "$engine" info >/dev/null || fail "$engine does not work; CONTAINER_ENGINE selects another engine"
}

# Unpacks the archive again, so that the image and the checks get what a user downloads.
build_archive() {
  local headers
  # By default musl-gcc wraps the distribution's compiler, which may be too old for C23.
  REALGCC=${REALGCC:-gcc} cargo build --release --locked --features parquet --target "$target"
  packaging/archive.sh "$build_dir/$target/release/jepsen-tikv" "$target" "$work/dist" >/dev/null
  tar --extract --file "$work/dist/$name.tar.gz" --directory "$work"
  headers=$(readelf --program-headers --dynamic "$binary")
  if grep -E 'INTERP|NEEDED' <<<"$headers"; then fail "the binary is not static"; fi
}

build_image() {
  "$engine" build --file "$PWD/Dockerfile" --tag "$image" --build-context "binary=$contents" \
    ${BASE_IMAGE:+--build-arg "BASE_IMAGE=$BASE_IMAGE"} "$contents"
}

# Tests the archive's binary and the image at once.
smoke_test() {
  local checksum
  checksum=$(sha256sum <"$binary")
  in_image "
    echo '${checksum%% *}  /usr/local/bin/jepsen-tikv' | sha256sum --check
    for program in kubectl nft ip ss nsenter ssh tar gzip; do
      command -v \$program >/dev/null || { echo \"the image lacks \$program\"; exit 1; }
    done
    jepsen-tikv simulate --time 20 --seed 1
    # A slow machine may complete too few operations for a verdict.
    jepsen-tikv test --nemesis pause-one --time 15 --seed 1 || test \$? = 2
  " || fail "the smoke test failed in $image"
}

# in_image SCRIPT
in_image() {
  local container code=0
  if [ "${engine##*/}" = buildah ]; then
    container=$("$engine" from --pull-never "$image") || return
    "$engine" run "$container" -- sh -ec "$1" || code=$?
    "$engine" rm "$container" >/dev/null
    return "$code"
  fi
  "$engine" run --rm --network none --entrypoint sh "$image" -ec "$1"
}

# save_image FILE: uncompressed and in Docker's format, which `ctr images import` reads too.
save_image() {
  if [ "${engine##*/}" = buildah ]; then
    "$engine" push "$image" "docker-archive:$1:$image"
  else
    "$engine" save --output "$1" "$image"
  fi
  # Docker creates the file for its owner only.
  chmod 644 "$1"
}

main "$@"
