#!/bin/bash
# A stand-in store that listens on 127.0.0.2, and leaves its own address to the test's front.
for argument; do
  [[ $argument != --addr=* ]] || ln -s "${argument#*=}" "${0%/*}/store-address"
done
exec "${0%/*}/tikv-server" "${@/#--addr=127.0.0.1/--addr=127.0.0.2}"
