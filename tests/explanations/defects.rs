//! The right explanation of each defect. `EXPLANATION_SEED` tries other runs.

use super::{assert_one_example, read, step, stored, text, trigger};
use crate::place::Place;
use cluster_settings::defects::Defect;

/// The store at fault, among those that the client recorded for the example.
#[derive(Debug, Clone, Copy)]
enum Store {
    Reader,
    Writer,
    /// Both have the defect, and went through the same event.
    Either,
    /// PD is at fault, or an episode shows the requests themselves.
    Nobody,
}

/// The name, the store at fault and the event that exposes it; then the flags of the run. Several
/// words are alternatives, since an anomaly's name depends on the transactions that happen to run.
#[expect(clippy::too_many_lines, clippy::match_same_arms, reason = "a table")]
fn expected(defect: Defect) -> Option<((&'static str, Store, &'static str), &'static str)> {
    use Store::{Either, Nobody, Reader, Writer};
    Some(match defect {
        Defect::StaleRead => (("stale-read", Reader, "resumed"), "--keys 200"),
        Defect::LongLease => (
            ("stale-read", Reader, "resumed"),
            "--read lease --nemesis pause-overlap --pause-ms-min 2000 --keys 100 --stores 3 --rate 100",
        ),
        Defect::FollowerRead => (
            ("stale-read", Reader, ""),
            "--nemesis pause-overlap --pause-ms-min 2000 --keys 100 --stores 3 --rate 100",
        ),
        Defect::AckBeforeCommit => (
            ("lost-writes", Writer, "elected"),
            "--nemesis kill-followers --pause-ms-max 1000 --op-timeout 15 --stores 3 --keys 500 --rate 100",
        ),
        Defect::LostOnLeaderChange => (
            ("lost-writes", Writer, "deposed"),
            "--nemesis kill-followers --pause-ms-max 1000 --op-timeout 15 --stores 3 --keys 500 --rate 100",
        ),
        Defect::AckBeforeFsync => (
            ("lost-writes", Either, "killed restarted"),
            "--nemesis kill-all --stores 3 --keys 200 --rate 100",
        ),
        Defect::ApplyTwice => (
            ("lost-writes", Either, "killed restarted"),
            "--nemesis kill-all --stores 3 --keys 200 --rate 100",
        ),
        Defect::ForgetfulSnapshot => (("lost-keys", Reader, "snapshot-applied"), "--keys 200"),
        Defect::TornMembership => (
            ("lost-writes", Either, "elected"),
            "--nemesis move-replica,pause-overlap --nemesis-interval 1 --pause-ms-min 2500 --stores 4 --rate 100 --keys 100",
        ),
        Defect::VoteTwice => (
            ("lost-writes", Either, "elected"),
            "--nemesis kill-leader-last --nemesis-interval 3 --pause-ms-min 100 --pause-ms-max 1000 --op-timeout 2 --stores 3 --regions 8 --concurrency 64 --rate 300 --keys 1000",
        ),
        Defect::KeyLostInSplit => (
            ("lost-keys", Reader, "split"),
            "--nemesis split --nemesis-interval 1 --stores 3 --keys 200 --rate 100",
        ),
        Defect::MergeBeforeCatchUp => (
            ("lost-writes", Reader, "merged"),
            "--nemesis merge-lagging --nemesis-interval 1 --stores 3 --rate 100 --keys 300",
        ),
        Defect::ForgetfulRollback => (
            ("lost-keys", Reader, "merge-rolled-back"),
            "--nemesis merge-rollback --nemesis-interval 1 --stores 3 --rate 100 --keys 300",
        ),
        Defect::DeleteResurrects => (
            ("resurrected-keys", Either, "killed restarted"),
            "--workload register --keys 100 --nemesis kill-all --pause-ms-max 1000 --stores 3 --concurrency 8 --rate 100",
        ),
        Defect::ScanSkipsBoundary => (
            ("incomplete-scan", Either, ""),
            "--nemesis none --regions 4 --stores 3 --keys 50 --rate 100 --time 5",
        ),
        Defect::FailedCasWrites => (
            ("failed-cas-applied", Either, ""),
            "--workload register --nemesis none --stores 3 --concurrency 8 --rate 100",
        ),
        Defect::CasRace => (
            ("double-cas", Either, ""),
            "--workload register --operations get=1,cas=4 --keys 2 --nemesis none --stores 3 --concurrency 8",
        ),
        Defect::PutReportsFailureButApplies => (
            ("failed-write-applied", Either, ""),
            "--nemesis none --regions 4 --stores 3 --keys 100 --rate 100",
        ),
        Defect::TimestampsGoBack => (
            ("timestamps-went-back", Nobody, "pd"),
            "--nemesis kill-pd --nemesis-interval 2 --stores 3 --keys 50 --rate 50 --time 12",
        ),
        Defect::ReadSkipsLock => (
            ("lost-update read-skew", Either, ""),
            "--workload bank --nemesis none --stores 3 --concurrency 8 --time 4",
        ),
        Defect::GarbageTooEarly => (
            ("read-skew stale-read long-fork", Either, ""),
            "--workload bank --nemesis none --stores 3 --concurrency 8 --time 8",
        ),
        Defect::CommitInThePast => (
            ("timestamps lost-update read-skew", Either, ""),
            "--workload txn-register --async-commit --1pc --nemesis none --stores 3 --concurrency 8 --time 8",
        ),
        Defect::ConflictUnchecked => (
            ("lost-update", Either, ""),
            "--workload counter --txn-mode optimistic --nemesis none --stores 3 --concurrency 8 --time 4",
        ),
        Defect::RollbackCommits => (
            ("read-skew lost-update aborted-read", Either, ""),
            "--workload bank --txn-mode optimistic --nemesis abandon-transaction --nemesis-interval 1 --stores 3 --concurrency 8 --time 10",
        ),
        Defect::LockLostInSplit => (
            ("read-skew stale-read", Reader, "split"),
            "--workload txn-register --txn-mode optimistic --max-txn-length 8 --nemesis abandon-transaction,split --nemesis-interval 100ms --pause-ms-min 1000 --pause-ms-max 1000 --stores 3 --regions 2 --keys 1000 --rate 20 --concurrency 8 --time 25",
        ),
        Defect::LockLostInSnapshot => (
            ("read-skew stale-read", Reader, "snapshot-applied"),
            "--workload txn-register --txn-mode optimistic --max-txn-length 8 --nemesis abandon-transaction,move-replica,transfer-leader --nemesis-interval 100ms --pause-ms-min 1000 --pause-ms-max 1000 --stores 3 --replicas 2 --regions 2 --keys 2000 --rate 20 --concurrency 8 --time 50",
        ),
        Defect::ReadsForgotten => (
            ("lost-update timestamps", Either, "elected"),
            "--workload counter --txn-mode optimistic --1pc --nemesis transfer-leader --nemesis-interval 0 --stores 3 --keys 1 --concurrency 3 --idle-clients 0 --time 40",
        ),
        Defect::SafeTsIgnored => (
            ("timestamps stale-read", Reader, "disturbed"),
            "--workload txn-register --max-txn-length 1 --keys 30 --read-staleness 1 --nemesis partition-one --nemesis-interval 1 --pause-ms-min 5000 --stores 3 --time 18 --rate 100",
        ),
        Defect::SecondaryCommitsEarly | Defect::CommittedRolledBack => {
            (("episode", Nobody, ""), "--interleave --time 10")
        }
        // `score` grades their explanations.
        Defect::CommitWithoutMajority | Defect::NoFailover | Defect::StaleCas => return None,
    })
}

/// Returns the summary if its explanation is not the expected one.
fn mistake(defect: Defect) -> Option<String> {
    let ((names, store, events), flags) = expected(defect)?;
    let first: u64 = std::env::var("EXPLANATION_SEED").map_or(1, |it| it.parse().expect("a seed"));
    let (place, name) = (Place::new(), defect.name());
    let command = if names == "episode" { "test" } else { "simulate" };
    let run =
        |seed| place.run(&format!("{command} --defect {name} {flags} --fail-fast --seed {seed}"));
    // Not every seed exposes a defect.
    let (_, summary) = (first..first + 10).map(run).find(|it| it.0 == Some(1)).expect(name);
    let it = &stored(&place)[0];
    let is_of = |part| step(it, part).is_some_and(|step| step["server"]["store"] == it["store"]);
    let has_store = match store {
        Store::Reader => is_of("first-wrong"),
        Store::Writer => is_of("last-write"),
        Store::Either => ["first-wrong", "last-write", "conflict"].into_iter().any(is_of),
        Store::Nobody => it["store"].is_null(),
    };
    let is_among = |word: &str, all: &str| all.split(' ').any(|it| it == word);
    let event = trigger(it).map_or("", |it| text(&it["kind"]));
    // The score limits how often two suspects remain.
    let is_open =
        matches!(store, Store::Either) && it["suspects"].as_array().is_some_and(|it| it.len() == 2);
    if !(is_among(text(&it["name"]), names) && (is_open || has_store && is_among(event, events))) {
        return Some(format!("{name}: expected {names}, {store:?}, {events}:\n{summary}"));
    }
    assert_one_example(&place, summary);
    None
}

#[test]
#[ignore = "long: a run for each defect"]
fn every_defect_gets_its_name_its_store_and_its_event() {
    let mistakes: Vec<String> = Defect::every().filter_map(mistake).collect();
    assert!(mistakes.is_empty(), "{}", mistakes.join("\n"));
}

fn explained(place: &Place, defect: Defect, seed: u64) -> serde_json::Value {
    let (name, flags) = (defect.name(), expected(defect).expect("a row").1);
    place.expect(&format!("simulate --defect {name} {flags} --fail-fast --seed {seed}"), 1);
    stored(place).remove(0)
}

#[test]
#[ignore = "long: a run of transactions"]
fn the_split_that_moved_the_key_is_blamed_and_no_later_one() {
    let place = Place::new();
    let it = explained(&place, Defect::LockLostInSplit, 2);
    let cited = &trigger(&it).expect("a split")["log"];
    let log = read(&place, text(&cited["file"]));
    let mut lines = log.lines().skip(cited["line"].as_u64().expect("a line") as usize - 1).take(2);
    let creation = format!("insert new region; region id: {} ", it["region"]);
    assert!(lines.any(|line| line.contains(&creation)), "{it:#}");
}

#[test]
#[ignore = "long: a run with many clients"]
fn both_winners_of_a_term_are_listed() {
    let it = explained(&Place::new(), Defect::VoteTwice, 7731);
    let words = text(&trigger(&it).expect("an election")["text"]).split(' ');
    let won = &words.skip(1).take(5).collect::<Vec<_>>().join(" ");
    let events = it["events"].as_array().expect("events");
    assert_eq!(events.iter().filter(|it| text(&it["text"]).contains(won)).count(), 2, "{it:#}");
}
