//! Any text as a nightly.toml: it is accepted or rejected, without a panic.
#![no_main]

use libfuzzer_sys::fuzz_target;

fuzz_target!(|text: &str| jepsen_tikv::fuzz_entry_points::nightly(text));
