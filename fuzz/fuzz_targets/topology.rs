//! Any bytes as a topology, which may be in UTF-16: they are accepted or rejected, without a panic.
#![no_main]

use libfuzzer_sys::fuzz_target;

fuzz_target!(|bytes: &[u8]| {
    _ = targets::kinds::hosts::is_topology(bytes);
});
