//! The subscribers of a run with `--change-feed`, and the file of what they receive.
//!
//! One follows all of the workload's keys from the start. It leaves now and then and continues from
//! its checkpoints, so that it is not always a region's first subscriber. Two others keep joining
//! with a part of the range and an old checkpoint, and some of them read slowly.

#![expect(clippy::disallowed_methods, reason = "only real runs do this")]

use crate::{
    RunError,
    stage::{Stage, transactional_options},
};
use change_feed::{HEADER, REPEATS_OF_A_STALL, Record};
use client::{
    DirectTransactions, ScriptClient,
    direct::{ChangeFeed, FeedProgress, LATE_BY_MAX},
};
use histories::Key;
use proto::keys::KeyMode;
use rand::{RngExt, SeedableRng};
use rand_chacha::ChaCha8Rng;
use std::{
    convert::Infallible,
    fs::File,
    io::{self, BufWriter, Write},
    path::Path,
    sync::{Arc, mpsc},
    thread::JoinHandle,
    time::Duration,
};
use targets::under_test::UnderTest;
use tokio::{
    sync::watch,
    time::{Instant, sleep, timeout},
};

const LOOK_EVERY: Duration = Duration::from_millis(100);
/// The time for resolving the last locks, and then for the feed to catch up.
const CATCHES_UP_WITHIN: Duration = Duration::from_mins(1);
/// A resolved timestamp that is only repeated is given up after this time.
const STALLED_AFTER: Duration = Duration::from_secs(15);
/// A late subscriber's checkpoint is at most this old.
const CHECKPOINT_AGE_MS_MAX: u64 = 10_000;
const LOGICAL_BITS: u32 = 18;

pub(crate) struct Subscribers<'a> {
    stage: &'a Stage<'a, UnderTest>,
    feed: ChangeFeed,
    range: (Key, Key),
    progress: FeedProgress,
    /// True once the main subscriber must stay, and the others leave.
    is_ending: watch::Sender<bool>,
    writer: JoinHandle<io::Result<()>>,
}

impl<'a> Subscribers<'a> {
    /// Creates the file, if the plan has a change feed.
    pub fn begin(stage: &'a Stage<'a, UnderTest>, path: &Path) -> Result<Option<Self>, RunError> {
        if !stage.plan.change_feed {
            return Ok(None);
        }
        let file = BufWriter::new(File::create_new(path).map_err(RunError::System)?);
        let (records, received) = mpsc::channel();
        let writer = std::thread::spawn(move || write(file, &received));
        let mode =
            if stage.workload.is_transactional() { KeyMode::Transactional } else { KeyMode::Raw };
        // Records after the last one have no reader.
        let feed = ChangeFeed::new(stage.direct_library(), mode, move |it| _ = records.send(it));
        let range = stage.counted_range();
        let range = (range.start.into_bytes(), range.end.into_bytes());
        let progress = FeedProgress::new([range.clone()], 0);
        Ok(Some(Self {
            stage,
            feed,
            range,
            progress,
            is_ending: watch::Sender::new(false),
            writer,
        }))
    }

    /// Subscribes until it is dropped.
    pub async fn run(&self) -> Infallible {
        let mut is_ending = self.is_ending.subscribe();
        let late = async {
            tokio::select! {
                _ = is_ending.wait_for(|it| *it) => {}
                _ = futures::future::join(self.join_late(1), self.join_late(2)) => {}
            }
        };
        tokio::join!(self.follow_all(), late).0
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
            let progress = FeedProgress::new([range], now.saturating_sub(age));
            let pause = Duration::from_millis(if random.random_ratio(1, 3) { 50 } else { 0 });
            let stays = Duration::from_millis(random.random_range(200..3_000));
            let _ = timeout(stays, self.feed.follow(&progress, pause)).await;
        }
    }

    /// Resolves the locks that are left, and waits until the main subscriber has all writes or
    /// stands still. The clients must have stopped, and [`Self::run`] must go on meanwhile.
    pub async fn catch_up(&self) {
        self.is_ending.send_replace(true);
        let options = transactional_options(&self.stage.plan.config, CATCHES_UP_WITHIN);
        let client = DirectTransactions::new(self.stage.direct_library(), options, Arc::default());
        let settle = async {
            sleep(LATE_BY_MAX).await;
            let (ranges, options) = ([self.range.clone()], script::Options::new());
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

    /// Ends the record while the subscriptions are still open.
    pub fn end(&self) {
        self.feed.record(Record::End);
    }

    /// Waits until the file is written.
    pub fn finish(self) -> Result<(), RunError> {
        drop(self.feed);
        self.writer
            .join()
            .unwrap_or_else(|it| std::panic::resume_unwind(it))
            .map_err(RunError::System)
    }
}

fn write(mut file: impl Write, records: &mpsc::Receiver<Record>) -> io::Result<()> {
    writeln!(file, "{HEADER}")?;
    for record in records {
        serde_json::to_writer(&mut file, &record)?;
        writeln!(file)?;
        if record == Record::End {
            break;
        }
    }
    file.flush()
}
