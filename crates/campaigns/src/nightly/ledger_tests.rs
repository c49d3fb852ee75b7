//! The same runs give the same result in memory, through the files of shards, and through nightly
//! journals that were interrupted, resumed and merged.

use super::{
    merge::rows,
    records::{
        header::NightHeader,
        journal::NightJournal,
        summary::tests::{row, summary},
    },
    settings::{NightSettings, matrix::Matrix},
};
use crate::{
    CommandEnd, ExitCodes,
    ledger::{Ledger, Record, RunOutcome, Scope, StepReason, Tally, tests::record},
    markdown_text::tests::seeded,
    seed_shards::{SeedRecord, merge::joined},
};
use findings::{Finding, Kind};
use histories::Shard;
use proptest::{collection::vec, prelude::*, sample::select};
use std::{fmt::Debug, path::Path};

#[derive(Debug, Clone)]
struct Run {
    findings: Vec<Finding>,
    goal: &'static str,
    /// True if a first try of it is interrupted.
    is_interrupted: bool,
}

fn any_run() -> impl Strategy<Value = Run> {
    use Kind::*;
    let kinds = [OldValue, MissingKey, Episode, Crash, Stall, Vacuous, DoubtfulStall, Unhealthy];
    let bugs = select(vec![None, Some("a"), Some("b")]);
    let finding = (select(kinds.to_vec()), bugs).prop_map(|(kind, bug)| {
        let mut it = Finding::new(kind, kind.id(), "");
        it.known = bug.filter(|_| it.severity.is_failure()).map(Into::into);
        it
    });
    (prop_oneof![Just(Vec::new()), vec(finding, 1..4)], select(vec!["x", "y"]), any::<bool>())
        .prop_map(|(findings, goal, is_interrupted)| Run { findings, goal, is_interrupted })
}

fn result(tally: &Tally) -> impl PartialEq + Debug + use<> {
    let bugs = tally.bugs.iter().cloned();
    let bugs: Vec<_> =
        bugs.map(|it| (it.found.identity, it.found.severity, it.runs.len())).collect();
    (tally.verdict, tally.describe(), bugs, tally.objections.clone())
}

fn part(runs: &[Run], shard: Shard) -> impl Iterator<Item = (u64, &Run)> {
    (0..).zip(runs).filter(move |it| shard.has_place(it.0))
}

fn ledger(runs: &[Run], shard: Shard) -> Ledger {
    let mut ledger = Ledger::default();
    for (_, it) in part(runs, shard) {
        ledger.append(Record { tested: [it.goal.into()].into(), ..record(it.findings.clone()) });
    }
    ledger
}

fn night_row(label: &str, run: &Run) -> Record {
    let codes = ExitCodes::EXAMPLE;
    let code = Some(codes.of(CommandEnd::Judged(findings::verdict(&run.findings))).into());
    let mut row = row(label, StepReason::Matrix, RunOutcome::of_code(code, codes), code);
    row.findings.clear();
    let plan = plan::Plan::draw(plan::config::Config::default()).expect("a plan");
    row.add_verdict(record(run.findings.clone()), &plan);
    row
}

fn night(runs: &[Run], shard: Shard, folder: &Path) -> NightJournal {
    let file = folder.join(format!("journal-{}", shard.number));
    let open = || NightJournal::open(&file).expect("readable").expect("a journal");
    let mut header = NightHeader::now(1, NightSettings::default());
    header.shard = shard;
    let mut journal = NightJournal::create(&file, header).expect("created");
    for (number, run) in part(runs, shard) {
        let label = &number.to_string();
        if run.is_interrupted {
            journal.begun(label).expect("written");
            drop(journal);
            journal = open();
        }
        journal.begun(label).expect("written");
        journal.ended(night_row(label, run)).expect("written");
    }
    journal.is_over().expect("written");
    drop(journal);
    open()
}

proptest! {
    #![proptest_config(seeded(64))]

    #[test]
    fn sharding_a_search_changes_no_result(runs in vec(any_run(), 0..8), of in 2..5_u32) {
        let folder = tempfile::tempdir().expect("a directory");
        let scope = Scope { required: ["x", "y"].map(Into::into).into(), ..Scope::default() };
        for shard in (Shard { number: 1, of }).all() {
            let mut file = SeedRecord::begin(&1.into(), shard, folder.path());
            file.store(&ledger(&runs, shard), &scope);
        }
        let (merged, of_shards) = joined(&SeedRecord::all_in(folder.path()));
        let whole = ledger(&runs, Shard::default()).tally(&scope);
        prop_assert_eq!(result(&merged.tally(&of_shards)), result(&whole));
    }

    #[test]
    fn resuming_or_sharding_a_night_changes_no_result(runs in vec(any_run(), 0..8), of in 1..4_u32) {
        let folder = tempfile::tempdir().expect("a directory");
        let shards = Shard { number: 1, of }.all();
        let journals: Vec<_> = shards.map(|it| night(&runs, it, folder.path())).collect();
        let merged = summary(rows(&Vec::from_iter(&journals), &Matrix::default()));
        let whole = ledger(&runs, Shard::default()).tally(&Scope::default());
        prop_assert_eq!(result(&merged.tally), result(&whole));
        prop_assert_eq!(merged.end(ExitCodes::EXAMPLE), CommandEnd::Judged(whole.verdict));
    }
}
