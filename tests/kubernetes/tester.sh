#!/bin/sh
# Stands in for jepsen-tikv in the pod of kubectl.sh.
exec sh "$MOCK/tester" "$@"
