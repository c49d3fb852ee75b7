//! Compatibility with released commits: their files open, and their names and JSON fields remain.
//!
//! The folder of each release holds what its binary wrote (`record.py`). Never edit or record it
//! again to make a test pass: only additions are allowed. `src/cli/released.rs` checks the commands
//! and flags. docs/files.md states the guarantees.

mod campaigns;
mod clusters;
mod fixture;
mod json_fields;
mod public_items;
mod runs;

/// The release that kept no records in the user's state directory.
const FIRST: &str = "0b92a08d";
/// The released commits, oldest first.
const RELEASES: [&str; 3] = [FIRST, "52cc0916", "df8dd1ec"];
/// The releases that have transactions, shards, coverage, the monitor and state records.
const AFTER_FIRST: &[&str] = RELEASES.split_at(1).1;
