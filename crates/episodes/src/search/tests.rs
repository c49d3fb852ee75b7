//! Runs on a scripted testbed whose clients fail at once: what is counted, found and shrunk.

use super::{Goal, run};
use crate::observer::Observer;
use crate::{
    Abilities, CallId, ClusterEvent, Finding, InterleavingObserver, Job, News, Patience, Testbed,
    Totals, Trouble,
};
use bytes::Bytes;
use histories::{Key, Outcome};
use plan::episodes::Episode;
use proto::kvrpcpb::MvccInfo;
use serde_json::{Value, json};
use std::{collections::BTreeMap, time::Duration};

#[derive(Default)]
struct Scripted {
    abilities: Abilities,
    /// What a split at the key with this name fails with.
    of_splits: BTreeMap<u8, Trouble>,
    /// What the episode with this number fails with.
    of_episodes: BTreeMap<u64, Trouble>,
    /// What the reset with this number fails with.
    of_resets: BTreeMap<u64, Trouble>,
    feed_gap: Option<String>,
    finished: Vec<News>,
    resets: u64,
}

impl Testbed for Scripted {
    fn abilities(&self) -> &Abilities {
        &self.abilities
    }
    fn lane(&self, lane: u8) -> Key {
        vec![b'0' + lane]
    }
    fn now_ns(&self) -> u64 {
        self.resets * 1_000_000
    }
    fn record(&mut self, _: Vec<histories::Event>) {}
    fn start(&mut self, client: u8, job: Job) -> Result<(), Trouble> {
        let is_gc = matches!(job, Job::Gc(..));
        let outcome = if is_gc { Outcome::Info } else { Outcome::Fail };
        self.finished.push(News::Finished(client, outcome, None));
        Ok(())
    }
    fn settle(&mut self) -> Vec<News> {
        std::mem::take(&mut self.finished)
    }
    fn kill(&mut self, _: u8) {}
    fn respond(&mut self, _: CallId, _: Option<Bytes>) {}
    fn timestamp(&mut self, _: Option<CallId>) -> Result<u64, Trouble> {
        Ok(1)
    }
    fn send(&mut self, _: CallId) {}
    fn receive(&mut self, _: CallId, _: Patience) -> Result<Option<Bytes>, Trouble> {
        unreachable!("no client sends a request")
    }
    fn change(&mut self, event: ClusterEvent) -> Result<(), Trouble> {
        let ClusterEvent::Split(key) = event else { return Ok(()) };
        self.of_splits.get(&key[key.len() - 1]).cloned().map_or(Ok(()), Err)
    }
    fn records(&mut self, keys: &[Key]) -> Result<Vec<MvccInfo>, Trouble> {
        let records = vec![MvccInfo::default(); keys.len()];
        self.of_episodes.get(&self.resets).cloned().map_or(Ok(records), Err)
    }
    fn tracked_locks(&mut self, _: &Key) -> Result<Option<u64>, Trouble> {
        Ok(None)
    }
    fn advance_safe_ts(&mut self, _: &[Key]) -> Result<Vec<u64>, Trouble> {
        unreachable!("it is no TiKV")
    }
    fn check_feed(
        &mut self,
        _: &[Key],
        _: bool,
    ) -> Result<Vec<transactions::change_feed::Violation>, Trouble> {
        Ok(Vec::new())
    }
    fn feed_gap(&self) -> Option<String> {
        self.feed_gap.clone()
    }
    fn reset(&mut self, _: &[Key], _: bool) -> Result<(), Trouble> {
        self.resets += 1;
        self.of_resets.remove(&(self.resets - 1)).map_or(Ok(()), Err)
    }
}

#[derive(Default)]
struct Found(BTreeMap<u32, Finding>);

impl InterleavingObserver for Found {
    fn found(&mut self, finding: &Finding, _: bool) {
        self.0.insert(finding.number(), finding.clone());
    }
}

impl Observer for Found {
    fn should_stop(&self) -> bool {
        false
    }
}

impl Scripted {
    /// Returns the totals, and the crash message and episode of each finding.
    fn run(mut self, goal: &Goal) -> (Totals, Vec<(String, Episode)>) {
        let mut found = Found::default();
        let totals = run(goal, &mut self, &mut found);
        let crash = |it: Finding| {
            let report = it.report().expect("a valid trace").expect("a violation");
            (report.crash.expect("a crash"), it.episode)
        };
        (totals, found.0.into_values().map(crash).collect())
    }
}

fn episode(steps: &Value) -> Episode {
    let clients = json!([{"kind": "optimistic"}, {"kind": "pessimistic"}]);
    serde_json::from_value(json!({"regions": [0, 0], "clients": clients, "steps": steps}))
        .expect("an episode")
}

/// A search of 40 episodes, in which these fail.
fn search(failing: impl IntoIterator<Item = u64>, trouble: &Trouble) -> Totals {
    let of_episodes = failing.into_iter().map(|number| (number, trouble.clone())).collect();
    let bed = Scripted { of_episodes, ..Scripted::default() };
    bed.run(&Goal::Search(1, Duration::from_millis(40))).0
}

fn counts(totals: &Totals) -> (u64, u64, u64, u64) {
    (totals.episodes, totals.crashed, totals.abandoned, totals.incomplete)
}

#[test]
fn only_an_episode_without_an_excuse_is_incomplete() {
    let totals = search([3], &Trouble::Other("no response".into()));
    assert_eq!(counts(&totals), (39, 0, 0, 1));
    assert_eq!((totals.trouble.as_deref(), totals.stopped_by), (Some("no response"), None));

    let totals = search([3], &Trouble::Abandoned("no split".into()));
    assert_eq!(counts(&totals), (39, 0, 0, 1));
    assert_eq!((totals.trouble.as_deref(), totals.stopped_by), (Some("no split"), None));

    let totals = search([39], &Trouble::Crash("panic".into()));
    assert_eq!((totals.crashed, totals.incomplete, totals.stopped_by), (1, 0, None));
}

#[test]
fn a_search_that_mostly_abandons_or_crashes_is_stopped() {
    let shortfall = |abandoned| {
        let (episodes, abandoned_because) = (40 - abandoned, Some("a skipped check".into()));
        super::totals::shortfall(&Totals {
            episodes,
            abandoned,
            abandoned_because,
            ..Totals::default()
        })
    };
    assert_eq!(shortfall(20), None);
    assert_eq!(
        shortfall(30).as_deref(),
        Some("of 40 episodes, 0 crashed a server and 30 were abandoned: a skipped check")
    );
    let abandoned = Trouble::Abandoned("no split".into());
    assert_eq!(search(30..35, &abandoned).stopped_by.as_deref(), Some("no split"));
    let crashing = search(0..1_000, &Trouble::Crash("panic".into()));
    assert!(crashing.stopped_by.is_some_and(|it| it.contains("crashed a server")));
}

#[test]
fn a_replay_is_incomplete_without_its_split_but_not_after_a_crash() {
    let goal =
        Goal::Replay(vec![episode(&json!([{"step": "split", "key": "a"}])), episode(&json!([]))]);
    let replay = |trouble| {
        Scripted { of_splits: [(b'a', trouble)].into(), ..Scripted::default() }.run(&goal).0
    };
    let totals = replay(Trouble::Abandoned("no split".into()));
    assert_eq!((counts(&totals), totals.trouble.is_some()), ((1, 0, 0, 1), true));
    let totals = replay(Trouble::Crash("panic".into()));
    assert_eq!((counts(&totals), totals.stopped_by), ((2, 1, 0, 0), None));
}

#[test]
fn an_episode_whose_feed_was_checked_in_part_is_incomplete() {
    let goal = Goal::Replay(vec![episode(&json!([{"step": "subscribe"}]))]);
    for (feed_gap, expected) in [(None, (1, 0, 0, 0)), (Some("a gap".into()), (0, 0, 0, 1))] {
        let abilities = Abilities { has_change_feed: true, ..Abilities::default() };
        let (totals, _) = Scripted { abilities, feed_gap, ..Scripted::default() }.run(&goal);
        assert_eq!(counts(&totals), expected);
    }
}

#[test]
fn a_crash_that_the_reset_notices_belongs_to_the_episode_before_it() {
    for timeout in [None, Some((0, Trouble::Other("no response".into())))] {
        let of_resets = [(0, Trouble::Crash("panic".into()))].into();
        let bed = Scripted {
            of_resets,
            of_episodes: timeout.into_iter().collect(),
            ..Scripted::default()
        };
        let (totals, found) = bed.run(&Goal::Replay(vec![episode(&json!([]))]));
        assert_eq!((counts(&totals), totals.stopped_by), ((1, 1, 0, 0), None));
        assert_eq!(found, [("panic".into(), episode(&json!([])))]);
    }
}

#[test]
fn a_cluster_that_is_not_restored_stops_the_run_and_keeps_the_finding() {
    for (trouble, stopped_by) in [
        (Trouble::Other("no response".into()), Some("no response")),
        (Trouble::Abandoned("no split".into()), None),
    ] {
        let of_episodes = [(0, Trouble::Crash("panic".into()))].into();
        let bed = Scripted { of_episodes, of_resets: [(0, trouble)].into(), ..Scripted::default() };
        let (totals, found) = bed.run(&Goal::Replay(vec![episode(&json!([]))]));
        assert_eq!((totals.stopped_by.as_deref(), found.len()), (stopped_by, 1));
    }
}

#[test]
fn shrinking_follows_its_own_crash_and_reports_another_separately() {
    let steps = json!([{"step": "wait", "ms": 1}, {"step": "split", "key": "a"}]);
    let crash = |message: &str| Trouble::Crash(message.into());
    // Every attempt without the split gets far enough to crash in another way.
    let of_episodes = (0..1_000).map(|number| (number, crash("second"))).collect();
    let bed =
        Scripted { of_splits: [(b'a', crash("first"))].into(), of_episodes, ..Scripted::default() };
    let (totals, found) = bed.run(&Goal::Shrink(vec![episode(&steps)], Duration::from_secs(1)));
    let smallest =
        json!({"regions": [0], "clients": [{"kind": "optimistic"}], "steps": [steps[1]]});
    assert_eq!(found[0], ("first".into(), serde_json::from_value(smallest).expect("an episode")));
    assert_eq!(found.iter().map(|it| &*it.0).collect::<Vec<_>>(), ["first", "second"]);
    assert_eq!((totals.incomplete, totals.stopped_by), (0, None));
}

#[test]
fn an_anomaly_has_the_names_of_the_episodes_clients() {
    let sentence = "T2 missed T1.1, which T1 wrote before T2's read (T12), and so did T2";
    assert_eq!(
        super::with_names(sentence, &["S3", "T1"]),
        "T1 missed T1.1, which S3 wrote before T1's read (T12), and so did T1"
    );
}

#[test]
fn transactions_that_fail_although_no_store_refused_them_count_against_the_client() {
    let (totals, _) = Scripted::default().run(&Goal::Search(1, Duration::from_millis(40)));
    let attempts = totals.attempts.iter();
    let mut failing =
        attempts.filter(|own| own.progress() == findings::progress::Progress::ClientFails);
    assert!(failing.any(|own| own.request == "optimistic transaction"), "{:?}", totals.attempts);
}
