#!/bin/sh
# Stands in for jepsen-tikv in the pod of kubectl.sh.
[ "$1" != --version ] || exec cat "$MOCK/version"
exec sh "$MOCK/tester" "$@"
