//! Tells the known bugs around a failed snapshot from others, by what its store has logged.
//!
//! - `data-key-race`: a file that is created while the data key rotates is decrypted with the wrong
//!   key. A store verifies a snapshot when it receives it, and decrypts it only to apply it.
//! - `failed-snapshot-keeps-peer`: a peer waits for its failed snapshot until its store restarts, and
//!   so never learns of its removal.

use evidence::records::audit::{Discrepancy, FailedSnapshot, Flaw};
use findings::{Finding, Kind};

/// A store checks a file's size first, so this error means that only its contents differ.
const WRONG_CONTENTS: &str = "invalid checksum";
/// The log has the start of a rotation and the end of the files' creation. Each syncs a few files.
const RACE_MS_MAX: u64 = 1_000;

/// Gives the finding of a failed snapshot its cause, if a rotation raced with its files.
pub(crate) fn trace_key_race(failed: &FailedSnapshot, finding: &mut Finding) {
    if let Some(ms) = failed.since_rotation_ms
        && ms <= RACE_MS_MAX
        && failed.error.starts_with(WRONG_CONTENTS)
    {
        finding.cause = Some("data-key-race".into());
        finding.evidence.push(format!(
            "store-{} received the snapshot intact, into files that it created {ms} ms after it \
             began to rotate its data key",
            failed.store
        ));
    }
}

/// Gives the finding of a stray peer its cause, if that peer still waits for this snapshot.
pub(crate) fn trace_kept_peer(
    failed: &FailedSnapshot,
    discrepancy: &Discrepancy,
    finding: &mut Finding,
) {
    if let Some(peer) = failed.waiting_peer
        && finding.kind == Kind::Stall
        && discrepancy.flaw == Flaw::StrayReplica
        && discrepancy.store == Some(failed.store)
        && discrepancy.region == Some(failed.region)
    {
        finding.cause = Some("failed-snapshot-keeps-peer".into());
        finding.evidence.push(format!("peer {peer} still waits for its snapshot: {failed}"));
    }
}

#[cfg(test)]
pub(crate) mod tests;
