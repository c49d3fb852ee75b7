# shellcheck shell=bash
# Installs the programs that a stage of .ci/run lacks.

target=$(realpath -m "${CARGO_TARGET_DIR:-target}")
tools=$target/tools
PATH=$PATH:$tools/bin

fail() { echo ".ci/run: $1" >&2 && exit 64; }

# from_apt PROGRAM:PACKAGE...
from_apt() {
  local missing=() pair
  for pair; do command -v "${pair%:*}" >/dev/null || missing+=("${pair#*:}"); done
  [ ${#missing[@]} = 0 ] || apt_install "${missing[@]}"
}

apt_install() {
  [ "$EUID" = 0 ] || fail "install these packages first: $*"
  echo "installing $*"
  # A stage in the background may be installing too.
  flock .ci/install.sh apt-get update -qq
  DEBIAN_FRONTEND=noninteractive flock .ci/install.sh apt-get install -y -qq --no-install-recommends "$@" >/dev/null
}

# from_conda PROGRAM PACKAGE...: does nothing if PROGRAM is there.
from_conda() {
  PATH=$PATH:$tools/$1/bin
  command -v "$1" >/dev/null && return
  command -v micromamba >/dev/null && micromamba create -qy -p "$tools/$1" -c conda-forge "${@:2}"
}

# A prebuilt program takes seconds, and compiling one several minutes.
cargo_tool() { from_conda "$1" "$1" || cargo install --locked --debug --root "$tools" "$1"; }
