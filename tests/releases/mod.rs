//! Compatibility with released commits: their files open, and their documented fields remain.
//!
//! The folder of each release holds what its binary wrote (`record.py`). Never edit or record it
//! again to make a test pass. docs/files.md states the guarantees.

mod bug_records;
mod bugs;
mod campaigns;
mod clusters;
mod episodes;
mod experiments;
mod explanations;
mod fixture;
mod json_fields;
mod nights;
mod plans;
mod requests;
mod rounds;
mod runs;

/// The release that kept no records in the user's state directory.
const FIRST: &str = "0b92a08d";
/// The released commits, oldest first.
const RELEASES: [&str; 9] = [
    FIRST, "52cc0916", "df8dd1ec", "f8bc7652", "3a542091", "ab5fe04a", "5e5c1e61", "ac74eb01",
    "4468dfc0",
];
/// The releases that have transactions, shards, coverage, the monitor and state records.
const AFTER_FIRST: &[&str] = RELEASES.split_at(1).1;
/// The releases that have interleavings, Raft faults, the change feed, liveness checks and hosts.
const WITH_EPISODES: &[&str] = RELEASES.split_at(3).1;
/// The releases that have aimed faults, zones, read paths, Kubernetes, end records and findings.
const WITH_EXPERIMENTS: &[&str] = RELEASES.split_at(4).1;
/// The releases that have raw sequences, the standard test and requests.
const WITH_REQUESTS: &[&str] = RELEASES.split_at(5).1;
/// The releases that have stalls, races, suspensions, explanations and the ledger's records.
const WITH_EXPLANATIONS: &[&str] = RELEASES.split_at(6).1;
/// The releases that have rounds, administration, and nightly runs with several jobs.
const WITH_ROUNDS: &[&str] = RELEASES.split_at(7).1;
/// The releases that have triage, and follow each bug from night to night.
const WITH_BUGS: &[&str] = RELEASES.split_at(8).1;

/// The releases that have plans of version 2, verdicts of version 1, and records of bugs and of
/// requests. Their fixtures have only the steps `runs`, `plans`, `later_plans`, `bug_records` and
/// `request_record`.
const WITH_RECORDS: [&str; 1] = ["70e89669"];

/// Returns the releases whose interrupted nightly runs resume. Later ones record the tester's
/// build, and resume only with that.
fn resumable(releases: &[&'static str]) -> impl Iterator<Item = &'static str> {
    releases.iter().copied().filter(|release| !WITH_BUGS.contains(release))
}
