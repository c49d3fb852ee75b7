use super::*;
use crate::{
    ledger::{RunOutcome, builds::tests::tikv},
    nightly::{
        records::{
            bugs::tests::failed,
            summary::{Summary, tests::row},
        },
        settings::NightSettings,
    },
};
use tempfile::TempDir;

const NOW: &str = "2027-01-09T04:00:00Z";

/// The folders of shards, and that of their merges.
struct Folders(TempDir);

/// A shard of a night. Its times are days and hours of January.
struct Given {
    shard: &'static str,
    began: &'static str,
    over: Option<&'static str>,
    build: &'static str,
    rows: Vec<Record>,
}

fn self_test(outcome: RunOutcome) -> Record {
    row("self-test-1", StepReason::SelfTest, outcome, None)
}

fn tonight(shard: &'static str, outcome: RunOutcome) -> Given {
    let rows = vec![self_test(RunOutcome::Valid), row(shard, StepReason::Matrix, outcome, Some(1))];
    Given { shard, began: "09T02", over: Some("09T03"), build: "1", rows }
}

fn valid(shard: &'static str) -> Given {
    tonight(shard, RunOutcome::Valid)
}

fn last_week(shard: &'static str) -> Given {
    Given { began: "02T02", over: Some("02T03"), ..valid(shard) }
}

impl Folders {
    fn new() -> Self {
        Self(tempfile::tempdir().expect("a folder"))
    }

    fn open(&self, folder: PathBuf) -> ShardNight {
        let journal = NightJournal::open(&folder.join(JOURNAL)).expect("readable").expect("begun");
        ShardNight::new(folder, journal, &self.0.path().join("out")).expect("readable")
    }

    fn shard(&self, given: Given) -> ShardNight {
        let date = |time| format!("2027-01-{time}:00:00Z");
        let folder = tempfile::tempdir_in(self.0.path()).expect("a folder").keep();
        let mut header = NightHeader::now(7, NightSettings::default());
        (header.shard, header.began) = (given.shard.parse().expect("a shard"), date(given.began));
        let mut journal = NightJournal::create(&folder.join(JOURNAL), header).expect("begun");
        for row in given.rows {
            journal.ended(Record { builds: vec![tikv("a", given.build)], ..row }).expect("noted");
        }
        let mut shard = self.open(folder);
        shard.journal.over = given.over.map(date);
        shard
    }

    fn results(&self, shards: Vec<ShardNight>) -> Results {
        // The name of a night has milliseconds.
        std::thread::sleep(std::time::Duration::from_millis(2));
        let args = MergeOptions::new(Vec::new(), self.0.path().join("out"), ExitCodes::EXAMPLE);
        let now = NOW.parse().expect("a time");
        let shards = Shards::of(shards, &args.out, now).expect("shards");
        merged(shards, &args, now, &|_| Ok(Matrix::default())).expect("merged")
    }

    fn merge<const N: usize>(&self, given: [Given; N]) -> Summary {
        outputs::write(&self.results(given.map(|it| self.shard(it)).into())).expect("written")
    }
}

#[track_caller]
fn assert_lacks(summary: &Summary, code: u8, words: &str) {
    let lacking = summary.rows.iter().filter(|it| it.kind == StepReason::Shard);
    let reasons = lacking.map(Record::reason).collect::<Vec<_>>().join("\n");
    assert!(
        summary.exit_code == code && reasons.contains(words),
        "{}: {reasons}",
        summary.exit_code
    );
}

#[test]
fn shards_are_judged_by_the_rules_of_one_night() {
    use RunOutcome::{Invalid, Unknown, Valid};
    let with = |tries: &[RunOutcome]| Given {
        rows: tries.iter().copied().map(self_test).collect(),
        ..valid("2/2")
    };
    assert_lacks(&Folders::new().merge([valid("1/2")]), 2, "shard 2/2 is missing");
    let empty = Folders::new().merge([valid("1/2"), with(&[Unknown, Valid])]);
    assert_eq!((empty.exit_code, empty.trusted), (0, true), "a shard may be empty");
    let escaped = Folders::new().merge([with(&[Unknown]), valid("1/2")]);
    assert_eq!((escaped.exit_code, escaped.trusted), (2, false), "each needs its own self-test");
    let cut = Folders::new().merge([valid("1/2"), Given { over: None, ..tonight("2/2", Invalid) }]);
    assert_lacks(&cut, 1, "shard 2/2 did not finish: 2 steps");
}

#[test]
fn a_shard_of_another_night_or_build_is_missing() {
    assert_lacks(&Folders::new().merge([valid("1/2"), last_week("2/2")]), 2, "began at 2027-01-02");
    let other = Given { build: "2", ..tonight("3/3", RunOutcome::Invalid) };
    let mixed = Folders::new().merge([valid("1/3"), valid("2/3"), other]);
    assert_lacks(&mixed, 2, "had other builds than the rest (TiKV of a was");
    assert_lacks(&mixed, 2, "and failed with");
}

#[test]
fn shards_may_wait_for_each_other() {
    let early = Given { began: "08T06", over: Some("08T20"), ..valid("1/2") };
    assert_eq!(Folders::new().merge([early, valid("2/2")]).exit_code, 0);
}

#[test]
fn old_shards_count_once_and_say_their_age() {
    let folders = Folders::new();
    let first = folders.merge([last_week("1/2"), last_week("2/2")]);
    assert!(first.exit_code == 0 && first.notes[0].contains("2027-01-02"), "{:?}", first.notes);
    let again = folders.merge([last_week("1/2"), last_week("2/2")]);
    assert_lacks(&again, 2, "has already counted");
    assert_eq!(again.trend.len(), 2);
}

#[test]
fn a_merge_can_be_repeated_or_completed_but_one_that_passed_lends_no_shard() {
    let (folders, later) = (Folders::new(), || Given { began: "09T03", ..valid("1/2") });
    assert_eq!(folders.merge([valid("1/2")]).exit_code, 2);
    for _ in 0..2 {
        assert_eq!(folders.merge([valid("1/2"), valid("2/2")]).exit_code, 0);
        assert_eq!(crate::nightly::records::nights::all_in(&folders.0.path().join("out")).len(), 1);
    }
    assert_lacks(&folders.merge([later(), valid("2/2")]), 2, "has already counted");
}

#[test]
fn a_copy_of_the_merged_night_stands_for_no_shard() {
    let folders = Folders::new();
    let results = folders.results(vec![folders.shard(valid("1/2")), folders.shard(valid("2/2"))]);
    assert_eq!(outputs::write(&results).expect("written").exit_code, 0);
    let copy = || folders.open(results.folder.clone());
    let started = folders.shard(Given { began: "09T03", ..valid("1/2") });
    for shards in [vec![copy()], vec![copy(), copy()], vec![started, copy()]] {
        assert_lacks(&outputs::write(&folders.results(shards)).expect("written"), 2, "is missing");
    }
}

#[test]
fn a_repeated_merge_counts_each_run_of_many_shards_once() {
    let folders = Folders::new();
    let names: Vec<&str> = (1..=70).map(|number| &*format!("{number}/70").leak()).collect();
    let shard = |name| folders.shard(Given { rows: vec![failed("a")], ..valid(name) });
    for _ in 0..2 {
        let results = folders.results(names.iter().copied().map(shard).collect());
        let bugs = outputs::write(&results).expect("written").bugs;
        assert_eq!((bugs.len(), bugs[0].runs, bugs[0].state.word()), (1, 70, "new"));
    }
}
