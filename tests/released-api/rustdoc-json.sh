#!/bin/sh
# A rustdoc that writes JSON, for Cargo's variable RUSTDOC. It still checks the comments.
# Setting RUSTC_BOOTSTRAP for Cargo itself would compile the dependencies again.
# Hidden items are included, because a visible type may be defined in a hidden module.
RUSTC_BOOTSTRAP=1 exec rustdoc -Z unstable-options --output-format json --document-hidden-items "$@"
