//! The situations that a night must reach in order to count.
//!
//! In: a night's journal and matrix. Out: an unknown row for each situation that was due and that
//! no run reached. The settings name them; otherwise they follow from the faults of valid cells.
//! Only a whole night that is over owes any: another shard or a later run may still reach them.

use crate::{
    ledger::{Record, RunOutcome, StepReason},
    nightly::{records::journal::NightJournal, settings::matrix::Matrix},
};
use judge::coverage::Sometimes;
use nemesis::{Capability, Fault, Scheduled, Verb, Who};
use plan::{Plan, config::ClientName};
use std::collections::BTreeSet;

/// Returns a row for each situation that the night owes.
pub fn missed(journal: &NightJournal, matrix: &Matrix) -> Vec<Record> {
    let header = &journal.header;
    if journal.over.is_none() || !header.shard.is_whole() {
        return Vec::new();
    }
    let runs = || journal.rows.iter().filter(|row| row.kind != StepReason::SelfTest);
    let is_valid =
        |label: &str| runs().any(|it| it.label == label && it.outcome == RunOutcome::Valid);
    let valid = matrix.cells.iter().filter(|cell| is_valid(&cell.label));
    let mut due: BTreeSet<Sometimes> = match &header.settings.must_reach {
        Some(named) => named.iter().copied().collect(),
        None => valid.flat_map(|cell| purposes(&cell.plan)).collect(),
    };
    due.retain(|situation| runs().all(|row| !row.reached.contains(situation)));
    let row = |situation: Sometimes| {
        let reason = format!(
            "no run reached this situation ({}): test more, or set must-reach",
            situation.description()
        );
        Record::missing(situation.name().into(), StepReason::Situation, reason)
    };
    due.into_iter().map(row).collect()
}

/// Returns the situations that no run reached; none if nothing was run.
pub fn never_reached(rows: &[Record]) -> Vec<Sometimes> {
    let runs = || rows.iter().filter(|row| row.kind != StepReason::SelfTest);
    let is_missing = |it: &Sometimes| runs().all(|row| !row.reached.contains(it));
    Sometimes::looked_for().filter(|it| runs().next().is_some() && is_missing(it)).collect()
}

/// Returns those of them that the faults of the night's cells can reach.
pub fn missed_within_reach(rows: &[Record], matrix: &Matrix) -> Vec<Sometimes> {
    let cells =
        matrix.cells_and_rounds().filter(|cell| rows.iter().any(|it| it.label == cell.label));
    let reachable: BTreeSet<Sometimes> = cells.flat_map(|it| within_reach(&it.plan)).collect();
    never_reached(rows).into_iter().filter(|it| reachable.contains(it)).collect()
}

fn within_reach(plan: &Plan) -> impl Iterator<Item = Sometimes> {
    let (faults, voters) = (plan.faults.clone(), plan.config.cluster.replicas);
    let shows_routes = shows_routes(plan);
    let can_reach = move |situation, &Scheduled { fault, overlaps, .. }: &Scheduled| {
        let (action, lost) = (fault.action, fault.voters_lost().of(voters));
        let hits_leader = lost > 0 && !matches!(fault.victim, Who::Follower | Who::TwoFollowers);
        match situation {
            Sometimes::WriteAtPausedLeader | Sometimes::OldLeaderResumed => {
                hits_leader && matches!(action, Verb::Pause | Verb::PauseOverlap { .. })
            }
            Sometimes::WriteAtKilledLeader => hits_leader && fault.requires(Capability::Kill),
            Sometimes::WriteUnknown => hits_leader,
            Sometimes::OldLeaderAlone => matches!(action, Verb::PauseOverlap { .. }),
            Sometimes::OldRoute => shows_routes && (hits_leader || action == Verb::TransferLeader),
            Sometimes::SnapshotUnderLoad | Sometimes::MembersUnderLoad => {
                matches!(action, Verb::MaxReplicas { .. } | Verb::MoveReplica)
            }
            Sometimes::SplitUnderLoad => action == Verb::Split,
            Sometimes::MergeUnderLoad => action == Verb::Merge,
            Sometimes::NoMajority => 2 * lost >= voters,
            Sometimes::PdAway => fault.impairs_pd(),
            Sometimes::Overlap => overlaps,
            Sometimes::Other => false,
        }
    };
    Sometimes::looked_for().filter(move |it| faults.iter().any(|fault| can_reach(*it, fault)))
}

/// Other clients follow a moved leader without a word.
fn shows_routes(Plan { config, .. }: &Plan) -> bool {
    config.workload.client == ClientName::Direct && !config.workload.name.is_transactional()
}

/// Returns the situations that the faults named by a plan are for, as far as its files can tell.
fn purposes(plan: &Plan) -> impl Iterator<Item = Sometimes> {
    let (config, workload) = (&plan.config, &plan.config.workload);
    let shows_routes = shows_routes(plan);
    // At a limited rate clients mostly wait, and a write in flight is luck.
    let is_busy = workload.rate.is_none();
    let has_logs = config.target.is_started_here();
    let named = config.nemesis.faults.iter().filter_map(|it| Fault::named(it));
    named.filter_map(move |fault| match fault.action {
        Verb::Pause if fault.victim == Who::Leader && is_busy => {
            Some(Sometimes::WriteAtPausedLeader)
        }
        Verb::Kill if fault.victim == Who::All && is_busy => Some(Sometimes::WriteAtKilledLeader),
        Verb::PauseOverlap { .. } => Some(Sometimes::OldLeaderAlone),
        Verb::TransferLeader if shows_routes => Some(Sometimes::OldRoute),
        Verb::MaxReplicas { .. } | Verb::MoveReplica if has_logs => {
            Some(Sometimes::SnapshotUnderLoad)
        }
        Verb::Split => Some(Sometimes::SplitUnderLoad),
        Verb::Merge => Some(Sometimes::MergeUnderLoad),
        _ => None,
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{
        CommandEnd, ExitCodes,
        nightly::{
            records::{
                header::NightHeader,
                nights::stored::Stored,
                results::Results,
                summarize,
                summary::{Summary, tests::row},
            },
            settings::{NightSettings, matrix::Cell},
        },
    };
    use judge::RunVerdict;
    use plan::config::Config;

    /// The end of a night whose one cell paused leaders, and reached only this situation.
    fn exit(settings: &str, shard: &str, reached: Sometimes) -> CommandEnd {
        night(settings, shard, reached).end(ExitCodes::EXAMPLE)
    }

    fn night(settings: &str, shard: &str, reached: Sometimes) -> Summary {
        let folder = tempfile::tempdir().expect("a folder");
        let mut header = NightHeader::now(7, NightSettings::parse(settings).expect("settings"));
        header.shard = shard.parse().expect("a shard");
        let mut journal = NightJournal::create(&folder.path().join("j"), header).expect("begun");
        for (label, kind) in [("self-test-1", StepReason::SelfTest), ("a", StepReason::Matrix)] {
            let row = row(label, kind, RunOutcome::Valid, Some(0));
            journal.ended(Record { reached: [reached].into(), ..row }).expect("noted");
        }
        journal.is_over().expect("noted");
        let mut config = Config::default();
        config.nemesis.faults = vec!["pause-leader".into()];
        let (plan, label) = (Plan::draw(config).expect("a plan"), "a".into());
        let mut matrix = Matrix::default();
        matrix.cells = vec![Cell {
            label,
            arguments: vec![],
            seed: 1,
            plan,
            options: harness::OutputOptions::default(),
            time_ms: 1,
            place: vec![],
        }];
        summarize::summary(&Results {
            matrix,
            ..Results::new(folder.path().into(), journal, Stored::default(), ExitCodes::EXAMPLE)
        })
    }

    #[test]
    fn only_situations_that_the_faults_can_reach_are_listed_as_never_reached() {
        let listed = night("", "1/1", Sometimes::WriteAtPausedLeader).missed_within_reach;
        assert_eq!(listed, [Sometimes::WriteUnknown, Sometimes::OldLeaderResumed]);
    }

    #[test]
    fn a_night_counts_only_with_the_situations_that_its_faults_are_for() {
        assert_eq!(
            exit("", "1/1", Sometimes::WriteAtPausedLeader),
            CommandEnd::Judged(RunVerdict::Valid)
        );
        assert_eq!(exit("", "1/1", Sometimes::OldRoute), CommandEnd::Judged(RunVerdict::Unknown));
        assert_eq!(
            exit("", "1/2", Sometimes::OldRoute),
            CommandEnd::Judged(RunVerdict::Valid),
            "the merge decides"
        );
    }

    #[test]
    fn the_settings_name_other_situations() {
        let settings = r#"must-reach = ["old-route"]"#;
        assert_eq!(
            exit(settings, "1/1", Sometimes::OldRoute),
            CommandEnd::Judged(RunVerdict::Valid)
        );
        assert_eq!(
            exit(settings, "1/1", Sometimes::WriteAtPausedLeader),
            CommandEnd::Judged(RunVerdict::Unknown)
        );
        let misspelt = NightSettings::parse(r#"must-reach = ["old-rout"]"#).expect("settings");
        assert!(misspelt.check().is_err_and(|it| it.to_string().contains("old-route")));
    }
}
