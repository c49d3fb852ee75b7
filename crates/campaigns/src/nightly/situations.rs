//! The situations that a night must reach in order to count.
//!
//! In: a night's journal and matrix. Out: an unknown row for each situation that was due and that
//! no run reached. The settings name them; otherwise they follow from the faults of valid cells.
//! Only a whole night that is over owes any: another shard or a later run may still reach them.

use super::{
    journal::NightJournal,
    matrix::Matrix,
    outcome::{NightRow, RunOutcome, StepReason},
};
use judge::coverage::Sometimes;
use nemesis::{Fault, Verb, Who};
use plan::{Plan, config::ClientName};
use std::collections::BTreeSet;

/// Returns a row for each situation that the night owes.
pub fn missed(journal: &NightJournal, matrix: &Matrix) -> Vec<NightRow> {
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
        let command = format!("jepsen-tikv nightly --seed {} …", header.seed);
        let reason = format!(
            "no run reached this situation ({}): test more, or set must-reach",
            situation.description()
        );
        NightRow::new(situation.name().into(), StepReason::Situation, command, vec![reason])
    };
    due.into_iter().map(row).collect()
}

/// Returns the situations that the faults named by a plan are for, as far as its files can tell.
fn purposes(plan: &Plan) -> impl Iterator<Item = Sometimes> {
    let (config, workload) = (&plan.config, &plan.config.workload);
    // Other clients follow a moved leader without a word.
    let shows_routes = workload.client == ClientName::Direct && !workload.name.is_transactional();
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
            NightSettings,
            journal::NightHeader,
            matrix::Cell,
            summary::{Summary, tests::row},
        },
    };
    use judge::RunVerdict;
    use plan::config::Config;

    /// The end of a night whose one cell paused leaders, and reached only this situation.
    fn exit(settings: &str, shard: &str, reached: Sometimes) -> CommandEnd {
        let folder = tempfile::tempdir().expect("a folder");
        let mut header = NightHeader::now(7, NightSettings::parse(settings).expect("settings"));
        header.shard = shard.parse().expect("a shard");
        let mut journal = NightJournal::create(&folder.path().join("j"), header).expect("begun");
        for (label, kind) in [("self-test-1", StepReason::SelfTest), ("a", StepReason::Matrix)] {
            let row = row(label, kind, RunOutcome::Valid, Some(0));
            journal.ended(NightRow { reached: [reached].into(), ..row }).expect("noted");
        }
        journal.is_over().expect("noted");
        let mut config = Config::default();
        config.nemesis.faults = vec!["pause-leader".into()];
        let (plan, label) = (Plan::draw(config).expect("a plan"), "a".into());
        let mut matrix = Matrix::default();
        matrix.cells =
            vec![Cell { label, arguments: vec![], seed: 1, plan, time_ms: 1, place: vec![] }];
        Summary::of(&journal, &matrix, Vec::new(), &[], ExitCodes::EXAMPLE).end(ExitCodes::EXAMPLE)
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
