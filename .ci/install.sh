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

# unpack_from_apt NAME PACKAGE...: provides the programs of Debian packages without installing them,
# so that they add no user and start no service.
unpack_from_apt() {
  local root=$tools/$1 package
  PATH=$root/usr/bin:$root/usr/sbin:$PATH
  [ ! -d "$root" ] || return 0
  rm -rf "$root.new" && mkdir -p "$root.new/packages/partial"
  flock .ci/install.sh apt-get update -qq
  flock .ci/install.sh apt-get install -y -qq --no-install-recommends --download-only --reinstall \
    -o "Dir::Cache::archives=$root.new/packages" "${@:2}" >/dev/null
  for package in "$root.new"/packages/*.deb; do dpkg-deb --extract "$package" "$root.new"; done
  rm -r "$root.new/packages"
  mv "$root.new" "$root"
}

# require NAME VERSION COMMAND...: fails unless COMMAND prints that version or a later one. Debian's
# packages of these toolchains are too old to install instead.
require() {
  local found
  found=$("${@:3}" 2>/dev/null | grep -oE '[0-9]+(\.[0-9]+)*' | sed -n 1p) || true
  printf '%s\n' "$2" "$found" | sort -CV || fail "install $1 $2 or later (found: ${found:-none})"
}

require_go() { require Go 1.27 go version; }

# Maven prefers JAVA_HOME to the Java on the path.
java_of_maven() { mvn --batch-mode --version | grep '^Java version'; }

require_node() { require Node.js 26 node --version; }

# from_go PACKAGE@VERSION
from_go() {
  require_go
  GOBIN=$tools/bin go install "$1"
}

# from_conda PROGRAM PACKAGE...: does nothing if PROGRAM is there.
from_conda() {
  PATH=$PATH:$tools/$1/bin
  command -v "$1" >/dev/null && return
  command -v micromamba >/dev/null && micromamba create -qy -p "$tools/$1" -c conda-forge "${@:2}"
}

# A prebuilt program takes seconds, and compiling one several minutes.
cargo_tool() { from_conda "$1" "$1" || cargo install --locked --debug --root "$tools" "$1"; }
