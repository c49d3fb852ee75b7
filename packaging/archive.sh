#!/usr/bin/env bash
# Makes the archive of a release, and its sha256: the binary, licences, the manual, man pages, completions, systemd units.
#   packaging/archive.sh BINARY TARGET FOLDER
set -euo pipefail
(($# >= 3)) || { echo "usage: packaging/archive.sh BINARY TARGET FOLDER" >&2 && exit 1; }
binary=$(realpath "$1") target=$2
mkdir -p "$3"
out=$(realpath "$3")
cd "$(dirname "$0")/.."

version=$("$binary" --version | cut -d' ' -f2)
# The name has no version, so that the address of the latest release's archive stays the same.
name="jepsen-tikv-$target"
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
folder="$work/$name"

mkdir -p "$folder/completions"
install --strip "$binary" "$folder/jepsen-tikv"
cp -r LICENSE README.md CHANGELOG.md docs "$folder/"
cp -r packaging/*.service packaging/*.timer "$folder/"
packaging/licences.py "$target" >"$folder/LICENSES-OF-DEPENDENCIES.txt"
"$binary" man --out "$folder/man"
for shell in bash fish zsh; do
  "$binary" completions "$shell" >"$folder/completions/jepsen-tikv.$shell"
done

# Owner, order and times do not depend on the machine.
tar --create --gzip --file "$out/$name.tar.gz" --directory "$work" \
  --owner=0 --group=0 --numeric-owner --sort=name --mtime="@$(git log -1 --format=%ct 2>/dev/null || echo 0)" "$name"
(cd "$out" && sha256sum "$name.tar.gz" >"$name.tar.gz.sha256")
echo "jepsen-tikv $version: $out/$name.tar.gz"
