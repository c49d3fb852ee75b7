//! Threads that work on a table until their share is done, the time is over, or an interrupt asks
//! for the end.
//!
//! In: a [`Table`]. Out: go-ycsb's lines every interval, and the counts in its tally. A
//! record that cannot be loaded ends the load for all threads; a failed operation of a run is
//! counted as an error.

use super::table::Table;
use run::interrupt::{Interrupt, Urgency};
use std::{
    sync::{
        Arc,
        atomic::{AtomicU64, Ordering},
    },
    time::Duration,
};
use tokio::{
    sync::SetOnce,
    task::JoinSet,
    time::{Instant, interval_at, sleep_until, timeout_at},
};

/// The attempts for one record in a load if no property sets them: TiKV's clients for Go try for 20
/// s by themselves.
const INSERT_TRIES: u32 = 15;
/// The pause before the next attempt, times the number of attempts.
const TRY_AGAIN_AFTER: Duration = Duration::from_millis(100);

/// The state that all threads share.
struct Shared {
    table: Arc<Table>,
    /// The next record of a load.
    next: AtomicU64,
    /// Set when no further operation may begin.
    end: SetOnce<()>,
}

/// Loads the table, or runs the workload on it. Returns the time that it took.
pub async fn drive(table: &Arc<Table>, interrupt: &Interrupt) -> Duration {
    let (settings, begun) = (&table.settings, Instant::now());
    let next = AtomicU64::new(settings.insert_start);
    let shared = Arc::new(Shared { table: Arc::clone(table), next, end: SetOnce::new() });
    let work = |thread| Arc::clone(&shared).work(thread, begun);
    let mut threads: JoinSet<()> = (0..settings.threads).map(work).collect();
    let mut reports = interval_at(begun + settings.interval, settings.interval);
    loop {
        let goes_on = !shared.end.initialized();
        let limit = settings.max_execution_time.filter(|_| goes_on);
        tokio::select! {
            ended = threads.join_next() => if ended.is_none() { break },
            _ = reports.tick() => report(table, begun.elapsed()),
            () = sleep_until(begun + limit.unwrap_or_default()), if limit.is_some() => shared.end(),
            () = interrupt.at_least(Urgency::Early), if goes_on => shared.end(),
            () = interrupt.at_least(Urgency::Now) => break,
        }
    }
    begun.elapsed()
}

/// Prints go-ycsb's lines.
pub fn report(table: &Table, elapsed: Duration) {
    table.tally().measurement.lines(elapsed).iter().for_each(text::result);
}

impl Shared {
    fn end(&self) {
        let _ = self.end.set(());
    }

    async fn work(self: Arc<Self>, thread: u64, begun: Instant) {
        let settings = &self.table.settings;
        let (operations, threads) = (settings.operation_count, settings.threads);
        let share = operations / threads + u64::from(thread < operations % threads);
        let every_s = settings.target.map_or(0.0, |target| threads as f64 / target as f64);
        for done in 0..if operations == 0 { u64::MAX } else { share } {
            if self.ends_before(begun + Duration::from_secs_f64(every_s * done as f64)).await {
                break;
            }
            if settings.loads {
                self.load(self.next.fetch_add(1, Ordering::Relaxed)).await;
            } else {
                self.count(self.table.transact().await);
            }
        }
    }

    /// Inserts a record, with retries. A record that cannot be inserted ends the load.
    async fn load(&self, record: u64) {
        let settings = &self.table.settings;
        let tries_max = settings.insert_retries.map_or(INSERT_TRIES, |retries| retries + 1);
        for tries in 1..=tries_max {
            let Err(error) = self.table.insert(record).await else { return self.count(Ok(())) };
            self.count(Err(format!("{}: {error}", self.table.shown(record))));
            let pause = match settings.insert_retries {
                // Varied as in go-ycsb: up to a fifth shorter or longer.
                Some(_) => settings.insert_retry_interval.mul_f64(rand::random_range(0.8..1.2)),
                None => TRY_AGAIN_AFTER * tries,
            };
            if tries == tries_max || self.ends_before(Instant::now() + pause).await {
                return self.end();
            }
        }
    }

    fn count(&self, result: Result<(), String>) {
        match result {
            Ok(()) => self.table.tally().succeeded += 1,
            Err(error) => {
                if !self.table.settings.silence {
                    text::result(format_args!("operation err: {error}"));
                }
                self.table.tally().last_error = Some(error);
            }
        }
    }

    /// Waits until a moment, unless it has passed. Returns true as soon as the work is ended.
    async fn ends_before(&self, moment: Instant) -> bool {
        self.end.initialized()
            || Instant::now() < moment && timeout_at(moment, self.end.wait()).await.is_ok()
    }
}
