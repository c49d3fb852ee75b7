//! The subscribers of a run with `--change-feed`, and the file of what they receive.
//!
//! One follows all of the workload's keys from the start. It leaves now and then and continues from
//! its checkpoints, so that it is not always a region's first subscriber. Two others keep joining
//! with a part of the range and an old checkpoint, and some of them read slowly.
//!
//! On an attached cluster they stay within the workload's own regions, and after the run's beginning.

#![expect(clippy::disallowed_methods, reason = "only real runs do this")]

use super::observer::{Observer, Step};
use crate::{
    RunError,
    stage::{Stage, session::Session, transactional_options},
};
use client::{
    DirectTransactions, ScriptClient,
    direct::{ChangeFeed, FeedProgress, LATE_BY_MAX},
};
use futures::{
    FutureExt,
    future::{BoxFuture, ready},
};
use histories::Key;
use nemesis::awake::Instant;
use proto::keys::KeyMode;
use rand::{RngExt, SeedableRng};
use rand_chacha::ChaCha8Rng;
use std::{
    convert::Infallible,
    fs::File,
    io::{self, BufWriter, Write},
    sync::{Arc, mpsc},
    thread::JoinHandle,
    time::Duration,
};
use targets::{
    UnderTestError,
    observe::observed_cluster::ObservedCluster,
    redaction::{OwnKeys, REDACTED, Redaction},
    under_test::UnderTest,
};
use text::progress::Progress;
use tokio::{
    sync::watch,
    time::{sleep, timeout},
};
use transactions::change_feed::{HEADER, REPEATS_OF_A_STALL, Record};

const LOOK_EVERY: Duration = Duration::from_millis(100);
/// The time for resolving the last locks, and then for the feed to catch up.
const CATCHES_UP_WITHIN: Duration = Duration::from_mins(1);
/// A resolved timestamp that is only repeated is given up after this time.
const STALLED_AFTER: Duration = Duration::from_secs(15);
/// A late subscriber's checkpoint is at most this old.
const CHECKPOINT_AGE_MS_MAX: u64 = 10_000;
const SPLIT_AGAIN_EVERY: Duration = Duration::from_secs(10);
const LOGICAL_BITS: u32 = 18;

pub(crate) struct Subscribers<'a> {
    stage: &'a Stage<'a, UnderTest>,
    terminal: &'a Progress,
    feed: Arc<ChangeFeed>,
    range: (Key, Key),
    /// The oldest checkpoint of any subscription.
    first_ts: u64,
    progress: FeedProgress,
    /// True once the main subscriber must stay, and the others leave.
    is_ending: watch::Sender<bool>,
    writer: JoinHandle<io::Result<()>>,
}

impl<'a> Subscribers<'a> {
    /// Creates the file, if the plan has a change feed.
    pub async fn begin(session: &'a Session<'a>) -> Result<Option<Self>, RunError> {
        let (stage, path) = (session.stage, session.run.change_feed());
        if !stage.plan.config.workload.change_feed {
            return Ok(None);
        }
        let first_ts = first_ts(stage).await?;
        let file = BufWriter::new(File::create_new(path).map_err(RunError::System)?);
        let (records, received) = mpsc::channel();
        let keys = Redaction::of(&stage.plan.config).and_then(|redaction| redaction.keys);
        let writer = std::thread::spawn(move || write(file, &received, keys.as_ref()));
        let mode =
            if stage.workload.is_transactional() { KeyMode::Transactional } else { KeyMode::Raw };
        // Records after the last one have no reader.
        let mut feed =
            ChangeFeed::new(stage.direct_library(), mode, move |it| _ = records.send(it));
        let range = stage.counted_range();
        let range = (range.start.into_bytes(), range.end.into_bytes());
        if stage.plan.confines_change_feed() {
            feed = feed.confined_to((&range.0, &range.1));
            feed.record(Record::Attached(first_ts));
        }
        let feed = Arc::new(feed);
        let libraries = &session.workers.libraries;
        for library in libraries.lone.iter().chain([&libraries.busy]) {
            library.log_relocks(feed.clone());
        }
        let progress = FeedProgress::new([range.clone()], first_ts);
        let (terminal, is_ending) = (session.progress, watch::Sender::new(false));
        Ok(Some(Self { stage, terminal, feed, range, first_ts, progress, is_ending, writer }))
    }

    /// Subscribes until it is dropped.
    async fn run(&self) -> Infallible {
        let mut is_ending = self.is_ending.subscribe();
        let late = async {
            tokio::select! {
                _ = is_ending.wait_for(|it| *it) => {}
                _ = futures::future::join(self.join_late(1), self.join_late(2)) => {}
            }
        };
        tokio::join!(self.follow_all(), late, self.keep_own_regions()).0
    }

    /// Splits the workload's keys off again if PD merges them with their neighbours.
    async fn keep_own_regions(&self) {
        let bounds: [Key; 2] = self.stage.workload.range().into();
        while self.stage.plan.confines_change_feed() {
            sleep(SPLIT_AGAIN_EVERY).await;
            // It fails during some faults. If it never succeeds, the record is incomplete.
            let _ = self.stage.cluster.split_at(&bounds, SPLIT_AGAIN_EVERY).await;
        }
    }

    fn random(&self, subscriber: u64) -> ChaCha8Rng {
        ChaCha8Rng::seed_from_u64(self.stage.plan.config.seed ^ subscriber << 32)
    }

    async fn follow_all(&self) -> Infallible {
        let mut random = self.random(0);
        loop {
            let stays = Duration::from_millis(random.random_range(2_000..8_000));
            let leaves = async {
                sleep(stays).await;
                if *self.is_ending.borrow() {
                    std::future::pending::<()>().await;
                }
            };
            tokio::select! {
                never = self.feed.follow(&self.progress, Duration::ZERO) => match never {},
                () = leaves => sleep(Duration::from_millis(random.random_range(0..1_000))).await,
            }
        }
    }

    async fn join_late(&self, subscriber: u64) -> Infallible {
        let (mut random, client) = (self.random(subscriber), self.stage.direct_library());
        let mut bounds =
            [self.stage.workload.keys(), &[self.range.0.clone(), self.range.1.clone()]].concat();
        bounds.sort();
        loop {
            sleep(Duration::from_millis(random.random_range(0..1_500))).await;
            let Ok(now) = client.probe_timestamp().await else { continue };
            let first = random.random_range(0..bounds.len() - 1);
            let range = (
                bounds[first].clone(),
                bounds[random.random_range(first + 1..bounds.len())].clone(),
            );
            let age = random.random_range(0..CHECKPOINT_AGE_MS_MAX) << LOGICAL_BITS;
            let progress = FeedProgress::new([range], now.saturating_sub(age).max(self.first_ts));
            let pause = Duration::from_millis(if random.random_ratio(1, 3) { 50 } else { 0 });
            let stays = Duration::from_millis(random.random_range(200..3_000));
            let _ = timeout(stays, self.feed.follow(&progress, pause)).await;
        }
    }

    /// Resolves the locks that are left, and waits until the main subscriber has all writes or
    /// stands still. The clients must have stopped, and [`Self::run`] must go on meanwhile.
    async fn catch_up(&self) {
        self.terminal.phase("waiting for the change feed", None);
        self.is_ending.send_replace(true);
        let client = transactions(self.stage);
        let settle = async {
            sleep(LATE_BY_MAX).await;
            let (ranges, options) = ([self.range.clone()], transactions::Options::new());
            let now = client.current_timestamp().await;
            while self.stage.workload.is_transactional()
                && client.resolve_for_gc(&ranges, &options).await.is_err()
            {
                sleep(LOOK_EVERY).await;
            }
            now
        };
        let Ok(settled) = timeout(CATCHES_UP_WITHIN, settle).await else { return };
        self.feed.record(Record::Settled(settled));
        self.progress.forget_repeats();
        let began = Instant::now();
        while let Some(repeats) = self.progress.behind(settled) {
            let within =
                if repeats > REPEATS_OF_A_STALL { STALLED_AFTER } else { CATCHES_UP_WITHIN };
            if began.elapsed() > within {
                break;
            }
            sleep(LOOK_EVERY).await;
        }
    }
}

impl<'a> Observer<'a> for Subscribers<'a> {
    fn background(&self) -> BoxFuture<'_, Infallible> {
        self.run().boxed()
    }

    fn settled(&self, is_whole: bool) -> BoxFuture<'_, ()> {
        if is_whole { self.catch_up().boxed() } else { ready(()).boxed() }
    }

    /// Ends the record while the subscriptions are still open.
    fn stop(&self) {
        self.feed.record(Record::End);
    }

    /// Waits until the file is written.
    fn finish(self: Box<Self>) -> Step<'a> {
        drop(self.feed);
        let written = self.writer.join().unwrap_or_else(|it| std::panic::resume_unwind(it));
        ready(written.map_err(RunError::System)).boxed()
    }
}

/// Returns a timestamp above the versions that earlier runs left, and below all of this run.
async fn first_ts(stage: &Stage<'_, UnderTest>) -> Result<u64, UnderTestError> {
    // Raw keys are deleted with all their versions. And a store takes timestamps for raw writes in
    // advance, so a later write can have an earlier one.
    if !stage.plan.confines_change_feed() || !stage.workload.is_transactional() {
        return Ok(0);
    }
    timeout(CATCHES_UP_WITHIN, transactions(stage).current_timestamp())
        .await
        .map_err(|_| UnderTestError::NotServing("PD returned no timestamp".into()))
}

fn transactions(stage: &Stage<'_, UnderTest>) -> Arc<DirectTransactions> {
    let options = transactional_options(&stage.plan.config, CATCHES_UP_WITHIN);
    DirectTransactions::new(stage.direct_library(), options, Arc::default())
}

/// Removes what a faulty store, or a region's error, tells of other applications.
fn redact(record: &mut Record, keys: &OwnKeys) {
    match record {
        Record::Row(_, row) if !keys.contains(&row.key.0) => {
            row.key.0 = keys.placeholder(&row.key.0, 0);
            for value in row.value.iter_mut().chain(&mut row.old_value) {
                value.0 = REDACTED.into();
            }
        }
        Record::Ended { why, .. } => *why = keys.redact_error(why),
        _ => {}
    }
}

fn write(
    mut file: impl Write,
    records: &mpsc::Receiver<Record>,
    keys: Option<&OwnKeys>,
) -> io::Result<()> {
    writeln!(file, "{HEADER}")?;
    for mut record in records {
        if let Some(keys) = keys {
            redact(&mut record, keys);
        }
        // In one piece, so that `--fail-fast` finds whole lines in the file.
        file.write_all((serde_json::to_string(&record)? + "\n").as_bytes())?;
        if record == Record::End {
            break;
        }
    }
    file.flush()
}
