//! Follows the snapshots in one store's log: which failed, and what else tells their known bugs from
//! new ones. It knows no files, and decides nothing.

use evidence::records::audit::FailedSnapshot;
use explain::timeline::Line;
use std::collections::BTreeMap;

const ROTATION: &str = "encryption: rotate data key.";
const RECEIVED: &str = "saving all snapshot files";
/// A peer waits for a snapshot from here on. One that a restart resumes has no such line.
const AWAITED: &str = "begin to apply snapshot";
const FAILED: &str = "failed to apply snap!!!";
const DESTROYED: &str = "peer destroy itself";
const STARTED: &str = "start raft store thread";
const MESSAGES: [&str; 6] = [ROTATION, RECEIVED, AWAITED, FAILED, DESTROYED, STARTED];

const ERROR_CHARS_MAX: usize = 300;
/// The number of failures that are recorded for one store.
const FAILURES_MAX: usize = 20;
/// A line gets its time when the logging thread writes it, which can be this much later.
const LOG_DELAY_MS: u64 = 50;

#[derive(Debug, Default)]
pub(super) struct SnapshotLog {
    store: u64,
    /// The times of the data key's rotations.
    rotations_ms: Vec<u64>,
    /// For each received snapshot, the time from the last rotation to the creation of its files.
    since_rotation_ms: BTreeMap<String, u64>,
    /// The peer of each region that last began to wait for a snapshot.
    waiting_peers: BTreeMap<u64, u64>,
    pub failures: Vec<FailedSnapshot>,
}

impl SnapshotLog {
    pub fn new(store: u64) -> Self {
        Self { store, ..Self::default() }
    }

    /// Takes the next line.
    pub fn observe(&mut self, text: &str) {
        if !MESSAGES.iter().any(|message| text.contains(message)) {
            return;
        }
        let Some(line) = Line::parse(text) else { return };
        let peer = line.field("peer_id").and_then(|id| id.parse().ok());
        match line.message() {
            ROTATION => self.rotations_ms.extend(line.at_ms()),
            RECEIVED => self.since_rotation_ms.extend(self.receipt(&line)),
            AWAITED => self.waiting_peers.extend(line.region().zip(peer)),
            FAILED if self.failures.len() < FAILURES_MAX => {
                self.failures.extend(self.failure(&line));
            }
            DESTROYED => self.stop_waiting(|waiting| Some(waiting) == peer),
            STARTED => self.stop_waiting(|_| true),
            _ => {}
        }
    }

    fn stop_waiting(&mut self, is_gone: impl Fn(u64) -> bool) {
        self.waiting_peers.retain(|_, peer| !is_gone(*peer));
        for failed in &mut self.failures {
            failed.waiting_peer.take_if(|peer| is_gone(*peer));
        }
    }

    /// A store measures the receipt of a snapshot from the moment at which it has created its files.
    fn receipt(&self, line: &Line<'_>) -> Option<(String, u64)> {
        let created_ms = line.at_ms()?.saturating_sub(milliseconds(&line.field("takes")?)?);
        let rotation_ms = self.rotations_ms.iter().rfind(|ms| **ms <= created_ms + LOG_DELAY_MS)?;
        Some((line.field("snap_key")?.into_owned(), created_ms.saturating_sub(*rotation_ms)))
    }

    fn failure(&self, line: &Line<'_>) -> Option<FailedSnapshot> {
        let (region, error) = (line.region()?, line.field("err")?);
        // Each layer adds its place in the source, and quotes the rest.
        let error = error.rsplit("]: ").next()?.trim_end_matches(['"', '\\']);
        // A received file is called `rev_KEY_CF.sst`.
        let names_file = |key: &str| error.contains(&format!("rev_{key}_"));
        let receipt = self.since_rotation_ms.iter().find(|(key, _)| names_file(key));
        (error != "abort").then(|| FailedSnapshot {
            store: self.store,
            region,
            error: text::words::shortened(error, ERROR_CHARS_MAX),
            waiting_peer: self.waiting_peers.get(&region).copied(),
            since_rotation_ms: receipt.map(|(_, ms)| *ms),
        })
    }
}

/// Reads the whole milliseconds of a duration as Rust prints it, such as `1.25s` or `830.1µs`.
fn milliseconds(duration: &str) -> Option<u64> {
    let (number, unit) = duration.split_at(duration.find(char::is_alphabetic)?);
    let (whole, fraction) = number.split_once('.').unwrap_or((number, ""));
    match unit {
        "s" => format!("{whole}{fraction:0<3.3}").parse().ok(),
        "ms" => whole.parse().ok(),
        _ => Some(0),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The one failure in a log. Each line is given as its second, its message and its fields.
    fn failure(lines: &[(&str, &str, &str)]) -> FailedSnapshot {
        let mut log = SnapshotLog::new(4);
        for (second, message, fields) in lines {
            let time = format!("2027/01/03 16:40:{second} +00:00");
            log.observe(&format!(r#"[{time}] [INFO] [a.rs:1] ["{message}"] {fields}"#));
        }
        let [failed] = log.failures.try_into().expect("one failure");
        failed
    }

    const CORRUPT: (&str, &str, &str) = (
        "20.000",
        FAILED,
        r#"[err="[snap.rs:294]: invalid checksum 7 for snapshot cf file /d/snap/rev_2_6_10_lock.sst"] [region_id=2]"#,
    );

    #[test]
    fn a_rotation_counts_up_to_the_creation_of_the_failed_files() {
        let since = |rotation: &str, receipt: &str| {
            failure(&[(rotation, ROTATION, ""), ("15.000", RECEIVED, receipt), CORRUPT])
                .since_rotation_ms
        };
        assert_eq!(since("13.700", "[takes=1.25s] [snap_key=2_6_10]"), Some(50));
        assert_eq!(since("10.000", "[takes=12.9ms] [snap_key=2_6_10]"), Some(4_988));
        assert_eq!(since("14.999", "[takes=830.1µs] [snap_key=2_6_10]"), Some(1));
        assert_eq!(since("14.000", "[takes=1.25s] [snap_key=2_6_10]"), None, "during the transfer");
        assert_eq!(since("14.990", "[takes=1ms] [snap_key=2_6_1]"), None, "another snapshot");
        assert_eq!(failure(&[("19.999", ROTATION, ""), CORRUPT]).since_rotation_ms, None);
    }

    #[test]
    fn a_peer_waits_until_it_is_destroyed_or_its_store_restarts() {
        let awaited = ("19.000", AWAITED, "[peer_id=9] [region_id=2]");
        let destroyed = |fields| ("21.000", DESTROYED, fields);
        let started = ("21.000", STARTED, "[store_id=4]");
        for (lines, expected) in [
            (vec![awaited, CORRUPT], Some(9)),
            (vec![awaited, CORRUPT, destroyed("[peer_id=8] [region_id=3]")], Some(9)),
            (vec![awaited, CORRUPT, destroyed("[peer_id=9] [region_id=2]")], None),
            (vec![awaited, CORRUPT, started], None),
            (vec![awaited, started, CORRUPT], None),
            (vec![CORRUPT], None),
        ] {
            assert_eq!(failure(&lines).waiting_peer, expected, "{lines:?}");
        }
    }
}
