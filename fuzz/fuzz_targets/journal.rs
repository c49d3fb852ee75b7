//! Any bytes as the journal of `nightly` or `shrink`, or as `fuzz-regressions.jsonl`. A nightly
//! journal that is accepted goes through a temporary file, so a TMPDIR in memory is faster.
#![no_main]

use libfuzzer_sys::fuzz_target;

fuzz_target!(|bytes: &[u8]| campaigns::fuzz_entry_points::journal(bytes));
