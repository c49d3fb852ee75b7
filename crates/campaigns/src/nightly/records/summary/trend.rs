//! [`Trend`]: the figures by which nightly runs are compared.

use crate::ledger::{Record, RunOutcome, StepReason};
use liveness::Spread;
use serde::{Deserialize, Serialize};

/// The figures of one nightly run (a *night*). A figure is `None` if no run measured it.
///
/// The times to failover and recovery come from all runs, and the other figures from regular tests.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub struct Trend {
    /// The time of the beginning.
    pub began: String,
    /// The outcome of the night.
    pub outcome: RunOutcome,
    /// The number of regular test runs, without the self-test and reruns of failures or known bugs.
    pub runs: usize,
    /// The most jobs that shared a machine, if there were several. They lower the other figures.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub jobs: Option<usize>,
    /// The median of the runs' throughput.
    pub ok_per_second: Option<f64>,
    /// The longest time without a successful operation that overlapped a fault.
    pub longest_gap_ms: Option<f64>,
    /// The median time to check a run's history.
    pub check_ms: Option<f64>,
    /// The median of the runs' median times to failover, and the worst time.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub failover_ms: Option<(u64, u64)>,
    /// The median of the runs' median times to full recovery, and the worst time.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub recovery_ms: Option<(u64, u64)>,
}

impl Trend {
    pub fn of(began: &str, outcome: RunOutcome, all: &[Record]) -> Self {
        let regular = all.iter().filter(|row| row.kind == StepReason::Matrix);
        let measured: Vec<_> = regular.clone().filter_map(|row| row.measured).collect();
        let of_all_runs = || all.iter().filter_map(|row| row.measured);
        let median = |mut values: Vec<f64>| {
            values.sort_by(f64::total_cmp);
            values.get(values.len() / 2).copied()
        };
        let median_and_worst = |spreads: Vec<Spread>| {
            Some((
                Spread::of(spreads.iter().map(|spread| spread.median_ms))?.median_ms,
                spreads.iter().map(|spread| spread.worst_ms).max()?,
            ))
        };
        // Some episodes record no operations.
        let with_operations = measured.iter().filter(|run| run.operations > 0);
        Self {
            failover_ms: median_and_worst(of_all_runs().filter_map(|run| run.failover).collect()),
            recovery_ms: median_and_worst(of_all_runs().filter_map(|run| run.recovery).collect()),
            began: began.into(),
            outcome,
            runs: regular.count(),
            jobs: all.iter().filter_map(|row| row.jobs).max(),
            ok_per_second: median(with_operations.map(|run| run.ok_per_second).collect()),
            longest_gap_ms: measured.iter().map(|run| run.longest_gap_ms).max_by(f64::total_cmp),
            check_ms: median(measured.iter().map(|run| run.check_ms).collect()),
        }
    }
}
