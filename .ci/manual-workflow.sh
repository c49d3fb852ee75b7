#!/bin/sh
# Prints the workflow of docs/ci.md, and fails if there is none.
awk '/^```/ { inside = $0 == "```yaml"; next } inside { print; found = 1 } END { exit !found }' "${0%/*}/../docs/ci.md"
