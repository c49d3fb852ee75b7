//! Garbage collection while the clients work, and long-running snapshots that read across it.
//!
//! The safe point stays behind every running transaction. Each client's transaction has a deadline,
//! so a timestamp that was taken longer ago than that is old enough. The age is measured on our own
//! monotonic clock, because faults move PD's. A long-running snapshot holds the safe point back to
//! just before its own start, where a GC that removes too much is noticed first.

use crate::recording::Recording;
use client::{DirectTransactions, direct::LATE_BY_MAX};
use futures::future::join_all;
use histories::{Key, Outcome, fault::ModeEffect};
use parking_lot::Mutex;
use std::{
    collections::{BTreeSet, VecDeque},
    sync::Arc,
    time::Duration,
};
use targets::under_test::UnderTest;
use tokio::{
    sync::watch,
    time::{Instant, sleep, timeout},
};
use workload::transactions::Draft;

/// Stores give raw writes cached timestamps of up to this age.
pub(crate) const RAW_TIMESTAMP_AGE: Duration = Duration::from_secs(3);
/// The time between two compactions of raw keys.
const COMPACT_EVERY: Duration = Duration::from_secs(3);
/// How often different stores compact their commit records, followers first. GC removes versions
/// while a store compacts, so a leader's snapshot can bring back what its receiver has removed.
const COMPACTION_PERIODS: [Duration; 3] =
    [Duration::from_secs(10), Duration::from_secs(15), Duration::from_secs(40)];
/// The first pass drops the versions that a delete hides, and the second hands the delete to GC.
const COMPACTION_PASSES: usize = 2;
/// The time between two rounds.
const ROUND_EVERY: Duration = Duration::from_secs(1);
/// The time limit of a round, and of each half of a long-running snapshot.
const WITHIN: Duration = Duration::from_secs(10);
/// The time for which a snapshot outlives the safe point's arrival: TiKV polls the safe point every
/// 10 s, and then needs some time to collect.
const COLLECTED_WITHIN: Duration = Duration::from_secs(15);
/// The most keys that a long-running snapshot reads.
const SNAPSHOT_KEYS_MAX: usize = 200;
/// A timestamp counts milliseconds above this bit.
const LOGICAL_BITS: u32 = 18;

/// The garbage collector of a run.
pub(crate) struct Collector {
    client: Arc<DirectTransactions>,
    recording: Arc<Recording>,
    /// The range of all of the workload's keys.
    range: (Key, Key),
    /// The longest time from the start of a client's transaction to the arrival of its last request.
    life: Duration,
    /// The age of the snapshots of stale reads, or of the timestamps of raw writes.
    staleness: Duration,
    state: Mutex<State>,
}

#[derive(Debug, Default)]
struct State {
    /// Timestamps, each with the time at which we had it; the oldest first.
    timestamps: VecDeque<(Instant, u64)>,
    /// The times at which the running snapshots began.
    snapshots: BTreeSet<Instant>,
    safe_point: u64,
    advances: u64,
    /// The snapshots that read their keys again after the safe point had advanced.
    rereads: u64,
    last_error: Option<String>,
}

impl State {
    /// Returns the newest timestamp that precedes all running snapshots and is at least `life` old.
    fn old_enough(&mut self, now: Instant, life: Duration) -> Option<u64> {
        let limit = now.checked_sub(life)?;
        let limit = self.snapshots.first().map_or(limit, |began| limit.min(*began));
        let old = self.timestamps.partition_point(|(taken, _)| *taken <= limit);
        self.timestamps.drain(..old).next_back().map(|(_, timestamp)| timestamp)
    }
}

impl Collector {
    /// `longest` is the longest deadline of a client's transaction.
    pub(crate) fn new(
        client: Arc<DirectTransactions>,
        recording: Arc<Recording>,
        range: (Key, Key),
        longest: Duration,
        staleness: Duration,
    ) -> Self {
        let life = longest + LATE_BY_MAX;
        Self { client, recording, range, life, staleness, state: Mutex::default() }
    }

    /// Collects until the clients stop, and records how often that took effect.
    pub(crate) async fn run(&self, stop: &watch::Receiver<bool>) {
        let offset = (self.life + COLLECTED_WITHIN) / 2;
        tokio::join!(
            self.advance(stop),
            self.snapshots(ROUND_EVERY * 2, stop),
            self.snapshots(offset, stop)
        );
        let rereads = self.state.lock().rereads;
        self.record("--gc (snapshots reread)", rereads);
    }

    /// Like [`Self::run`] for raw keys. They have no snapshots, and only compactions collect them.
    pub(crate) async fn run_raw(&self, cluster: &UnderTest, stop: &watch::Receiver<bool>) {
        let compactions = async {
            loop {
                sleep(COMPACT_EVERY).await;
                // A store that is paused or down catches up in a later round.
                let _ = timeout(WITHIN, cluster.compact_raw_keys()).await;
            }
        };
        tokio::select! {
            biased;
            () = self.advance(stop) => {}
            () = compactions => {}
        }
    }

    async fn advance(&self, stop: &watch::Receiver<bool>) {
        tokio::select! {
            biased;
            () = stopped(stop) => {}
            () = self.rounds() => {}
        }
        let advances = self.state.lock().advances;
        if let Some(error) = self.state.lock().last_error.take().filter(|_| advances == 0) {
            text::note(format_args!("warning: --gc never advanced the safe point: {error}"));
        }
        self.record("--gc (safe point)", advances);
    }

    fn record(&self, name: &str, times: u64) {
        self.recording.nemesis_all((ModeEffect { name: name.into(), times, tries: None }).events());
    }

    async fn rounds(&self) {
        loop {
            // A round that fails is repeated with a later timestamp.
            let _ = timeout(WITHIN, self.round()).await;
            sleep(ROUND_EVERY).await;
        }
    }

    async fn round(&self) {
        self.take_timestamp().await;
        let Some(old) = self.state.lock().old_enough(Instant::now(), self.life) else { return };
        let wanted = old.saturating_sub((self.staleness.as_millis() as u64) << LOGICAL_BITS);
        let (start, end) = &self.range;
        loop {
            match self.client.collect_garbage((start, end), wanted).await {
                Ok(safe_point) => {
                    let mut state = self.state.lock();
                    state.advances += u64::from(safe_point > state.safe_point);
                    state.safe_point = safe_point;
                    return;
                }
                Err(error) => self.state.lock().last_error = Some(error.to_string()),
            }
            sleep(ROUND_EVERY).await;
        }
    }

    async fn take_timestamp(&self) {
        let timestamp = self.client.current_timestamp().await;
        self.state.lock().timestamps.push_back((Instant::now(), timestamp));
    }

    /// Runs one long snapshot after the other. Each reads its keys, waits, and reads them again.
    async fn snapshots(&self, first_after: Duration, stop: &watch::Receiver<bool>) {
        let (mut client, mut pause) = (self.recording.client(), first_after);
        let length = self.life + COLLECTED_WITHIN;
        while timeout(pause, stopped(stop)).await.is_err() {
            pause = ROUND_EVERY;
            let keys = self.recording.written_keys();
            if keys.is_empty() || timeout(ROUND_EVERY, self.take_timestamp()).await.is_err() {
                continue;
            }
            let every = keys.len().div_ceil(SNAPSHOT_KEYS_MAX);
            let draft = Draft::rereads(keys.into_iter().step_by(every));
            let began = Instant::now();
            self.state.lock().snapshots.insert(began);
            let advances = self.state.lock().advances;
            let wait = async { _ = timeout(length, stopped(stop)).await };
            let (_, outcome) = client
                .transact_with_pause(&self.client, "SNAPSHOT", &draft, length + WITHIN, wait)
                .await;
            let mut state = self.state.lock();
            state.snapshots.remove(&began);
            state.rereads +=
                u64::from(matches!(outcome, Outcome::Ok(_)) && state.advances > advances);
        }
    }
}

/// Has some stores compact their commit records, each at its own pace, until the clients stop.
pub(crate) async fn compact_unevenly(cluster: &UnderTest, stop: &watch::Receiver<bool>) {
    let compactions = COMPACTION_PERIODS.into_iter().enumerate().map(async |(rank, period)| {
        loop {
            sleep(period).await;
            for _ in 0..COMPACTION_PASSES {
                // A store that is paused or down catches up later.
                let _ = timeout(WITHIN, cluster.compact_commit_records(rank)).await;
            }
        }
    });
    tokio::select! {
        biased;
        () = stopped(stop) => {}
        _ = join_all(compactions) => {}
    }
}

async fn stopped(stop: &watch::Receiver<bool>) {
    // Without a sender nobody works any more either.
    let _ = stop.clone().wait_for(|stop| *stop).await;
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test(start_paused = true)]
    async fn the_safe_point_stays_behind_deadlines_and_running_snapshots() {
        let start = Instant::now();
        let at = |seconds| start + Duration::from_secs(seconds);
        let life = Duration::from_secs(5);
        let mut state = State::default();
        state.timestamps.extend((0..20).map(|second| (at(second), 100 + second)));
        assert_eq!(state.old_enough(at(4), life), None);
        assert_eq!(state.old_enough(at(7), life), Some(102));
        state.snapshots.extend([at(6), at(9)]);
        assert_eq!(state.old_enough(at(20), life), Some(106));
        assert_eq!(state.old_enough(at(30), life), None);
        state.snapshots.remove(&at(6));
        assert_eq!(state.old_enough(at(30), life), Some(109));
    }
}
