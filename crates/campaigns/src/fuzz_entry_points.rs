//! Entry points of this crate's readers, only for fuzz targets and their seeds.

use crate::{fuzz, journal::Format, nightly, shrink};
use serde::de::DeserializeOwned;

/// Reads bytes as each kind of journal. Nothing panics, a journal that is accepted is still
/// accepted after a cut, and a nightly one can be summarized and resumed.
pub fn journal(bytes: &[u8]) {
    accepts(&shrink::journal::FORMAT, bytes);
    accepts(&fuzz::regressions::FORMAT, bytes);
    if accepts(&nightly::records::journal::FORMAT, bytes) {
        nightly::fuzzed::summarize_and_resume(bytes);
    }
}

fn accepts<H: DeserializeOwned, R: DeserializeOwned>(format: &Format<H, R>, bytes: &[u8]) -> bool {
    let Ok(Some(whole)) = format.parse(bytes) else { return false };
    let header = bytes.iter().position(|byte| *byte == b'\n').unwrap_or(bytes.len());
    let cut = &bytes[..header.midpoint(bytes.len())];
    // A cut can make JSON of another type from a last line that was none, such as `1` from `1x`.
    if bytes.ends_with(b"\n") {
        let kept = format.parse(cut).expect("a cut is no damage").expect("the header is kept");
        assert!(kept.records.len() <= whole.records.len());
    }
    true
}
