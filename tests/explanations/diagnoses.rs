//! Scores an explanation's name, component and trigger against the defect that caused it.

use super::text;
use cluster_settings::defects::Defect;
use serde_json::Value;

/// These say only that a read returned an older state, which is true of a loss too.
const CAUTIOUS: &str = "stale-read non-monotonic-read conflicting-reads not-linearizable";
const LOSSES: &str = "lost-writes lost-keys resurrected-keys";

/// What is true of a defect. Several words are alternatives.
struct Truth {
    /// Empty if the name depends on the transactions that happen to run, or on a check.
    names: &'static str,
    components: &'static str,
    /// Empty if the defect needs no event.
    trigger: &'static str,
}

fn truth(defect: Defect) -> Truth {
    let [names, components, trigger] = match defect {
        Defect::StaleRead | Defect::LongLease | Defect::StaleCas => [CAUTIOUS, "lease-reads", ""],
        // A deposed leader is one of the peers that serve reads.
        Defect::FollowerRead => [CAUTIOUS, "replica-reads lease-reads", ""],
        Defect::AckBeforeCommit | Defect::TornMembership => [LOSSES, "raft", ""],
        Defect::LostOnLeaderChange => [LOSSES, "raft", "leader-change"],
        Defect::AckBeforeFsync | Defect::VoteTwice => [LOSSES, "raft recovery", "restart"],
        Defect::ApplyTwice | Defect::DeleteResurrects => [LOSSES, "recovery", "restart"],
        Defect::ForgetfulSnapshot => [LOSSES, "snapshots", "snapshot"],
        Defect::KeyLostInSplit => [LOSSES, "splits-and-merges", "split"],
        Defect::MergeBeforeCatchUp | Defect::ForgetfulRollback => {
            [LOSSES, "splits-and-merges", "merge"]
        }
        Defect::ScanSkipsBoundary => ["incomplete-scan", "raw-requests", ""],
        Defect::FailedCasWrites => ["failed-cas-applied", "raw-requests", ""],
        Defect::CasRace => ["double-cas lost-update", "raw-requests", ""],
        Defect::PutReportsFailureButApplies => ["failed-write-applied", "raw-requests raft", ""],
        Defect::TimestampsGoBack => ["timestamps-went-back", "pd", ""],
        Defect::ReadSkipsLock
        | Defect::SecondaryCommitsEarly
        | Defect::CommittedRolledBack
        | Defect::CommitInThePast
        | Defect::GarbageTooEarly
        | Defect::ConflictUnchecked
        | Defect::RollbackCommits => ["", "transactions", ""],
        Defect::ReadsForgotten => ["", "transactions", "leader-change"],
        Defect::LockLostInSplit => ["", "splits-and-merges", "split"],
        Defect::LockLostInSnapshot => ["", "snapshots", "snapshot"],
        Defect::SafeTsIgnored => ["", "replica-reads", ""],
        Defect::CommitWithoutMajority | Defect::NoFailover => ["", "raft", ""],
    };
    Truth { names, components, trigger }
}

/// How often a field was right, left open, or wrong.
#[derive(Debug, Default)]
pub(super) struct Counts {
    pub right: usize,
    pub open: usize,
    pub wrong: usize,
}

/// The counts for the first explanations of some runs.
#[derive(Debug, Default)]
pub(super) struct Score {
    pub names: Counts,
    pub components: Counts,
    /// A trigger is right if it comes first, and wrong if it is missing.
    pub triggers: Counts,
}

impl Counts {
    /// Returns true if it counted a mistake.
    fn add(&mut self, is_right: bool, is_open: bool) -> bool {
        match (is_right, is_open) {
            (true, _) => self.right += 1,
            (_, true) => self.open += 1,
            _ => self.wrong += 1,
        }
        !is_right && !is_open
    }
}

impl Score {
    pub fn add(&mut self, defect: Defect, seed: u64, failure: &Value) {
        let is_among = |word: &str, all: &str| all.split(' ').any(|own| own == word);
        let Truth { names, components, trigger } = truth(defect);
        let (name, component) = (text(&failure["name"]), failure["component"].as_str());
        let preceded_by = failure["preceded-by"].as_array().expect("triggers");
        let place = preceded_by.iter().position(|own| own == trigger);

        let is_right = component.is_some_and(|own| is_among(own, components));
        let mut has_mistake = self.components.add(is_right, component.is_none());
        // The other checks name their failures themselves.
        if !names.is_empty() && !super::score::OTHER_KINDS.contains(&name) {
            has_mistake |= self.names.add(is_among(name, names), is_among(name, CAUTIOUS));
        }
        if !trigger.is_empty() {
            has_mistake |= self.triggers.add(place == Some(0), place.is_some());
        }
        if has_mistake {
            println!("  Mistaken {}-{seed}: {name}, {component:?}, {preceded_by:?}", defect.name());
        }
    }
}
