//! How much of a nightly run's time is used, and for what.
//!
//! The limit is wall-clock time. Shares of it are *job time*, of which each job adds a second per
//! second. Pure: the caller reads the clock.

use super::{
    outcome::{NightRow, StepReason},
    swept::{is_round, is_standard_test},
};

/// The assumed time of a run beyond its plan's, until one was measured.
pub const OVERHEAD_MS: u64 = 8_000;
/// The same for a round, which ends with an audit.
pub const ROUND_OVERHEAD_MS: u64 = 20_000;

/// What the time of a step counts as.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Share {
    SelfTest,
    /// Earlier failures and known issues.
    Repeats,
    /// Declared fixes and the standard test.
    EveryNight,
    /// Probes, or the cells of a matrix.
    Probes,
    Rounds,
}

impl Share {
    pub fn of(kind: StepReason, label: &str) -> Self {
        match kind {
            StepReason::SelfTest => Self::SelfTest,
            StepReason::Matrix if is_round(label) => Self::Rounds,
            StepReason::Matrix if !is_standard_test(label) => Self::Probes,
            _ if kind.is_new_test() => Self::EveryNight,
            _ => Self::Repeats,
        }
    }
}

/// A step that has no row yet.
#[derive(Debug, Clone)]
pub struct Running {
    pub job: usize,
    pub label: String,
    pub share: Share,
    pub began_ms: u64,
    /// When its job is expected to be free.
    pub until_ms: u64,
}

/// The steps of a nightly run at one moment.
pub struct Usage<'a> {
    pub rows: &'a [NightRow],
    pub running: &'a [Running],
    pub jobs: u64,
    /// The time on the [clock](clock_ms).
    pub now_ms: u64,
    /// The wall-clock time until the limit.
    pub left_ms: u64,
}

impl Usage<'_> {
    /// Returns the job time that the steps of a share have taken, or are expected to.
    pub fn spent_ms(&self, share: Share) -> u64 {
        self.spent_on_ms(share, |_| true)
    }

    /// The same, for the steps with certain labels.
    pub fn spent_on_ms(&self, share: Share, is_meant: impl Fn(&str) -> bool) -> u64 {
        let running = self.running.iter().filter(|it| it.share == share && is_meant(&it.label));
        sum_ms(of_share(self.rows, share).filter(|it| is_meant(&it.label)))
            + running.map(|it| it.until_ms - it.began_ms).sum::<u64>()
    }

    /// Returns the job time that no step has claimed.
    pub fn free_ms(&self) -> u64 {
        let claimed = self.running.iter().map(|it| it.until_ms.saturating_sub(self.now_ms));
        self.left_ms.saturating_mul(self.jobs).saturating_sub(claimed.sum())
    }

    /// Returns the usual time of a run beyond its plan's: the median, as one stall takes minutes.
    pub fn overhead_ms(&self, share: Share) -> u64 {
        let of_rounds = share == Share::Rounds;
        let is_alike =
            |it: &&NightRow| it.kind == StepReason::Matrix && is_round(&it.label) == of_rounds;
        let beyond =
            |row: &NightRow| Some(((row.seconds - row.measured?.under_test_s) * 1e3) as u64);
        let mut all: Vec<u64> = self.rows.iter().filter(is_alike).filter_map(beyond).collect();
        // A single round may have waited minutes for a stalled cluster.
        if of_rounds && all.len() == 1 {
            all.push(3 * ROUND_OVERHEAD_MS);
        }
        all.sort_unstable();
        all.get(all.len().saturating_sub(1) / 2).copied().unwrap_or(assumed_overhead_ms(share))
    }
}

pub fn assumed_overhead_ms(share: Share) -> u64 {
    if share == Share::Rounds { ROUND_OVERHEAD_MS } else { OVERHEAD_MS }
}

/// Returns how long a nightly run had lasted when the last of these rows ended. A resumed run
/// continues from there. Rows without a time ran one after the other.
pub fn clock_ms(rows: &[NightRow]) -> u64 {
    let after = |clock: f64, row: &NightRow| row.ended_after_s.unwrap_or(clock + row.seconds);
    (rows.iter().fold(0.0, after) * 1e3) as u64
}

pub fn of_share(rows: &[NightRow], share: Share) -> impl Iterator<Item = &NightRow> {
    rows.iter().filter(move |row| Share::of(row.kind, &row.label) == share)
}

pub fn sum_ms<'a>(rows: impl Iterator<Item = &'a NightRow>) -> u64 {
    (rows.map(|row| row.seconds).sum::<f64>() * 1e3) as u64
}
