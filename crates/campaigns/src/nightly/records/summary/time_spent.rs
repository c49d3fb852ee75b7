//! [`TimeSpent`]: where the time of a nightly run went.
//!
//! A *row* is the stored result of one step, such as a test or the self-test. *Triage* runs a bug's
//! plans again, on the tested build or on the *baseline*, a build that is thought good.

use crate::{
    ledger::{Record, Role},
    nightly::records::bugs::Triaged,
};
use serde::Serialize;

/// Seconds, summed over all jobs and shards. The other fields add up to `all_s`.
#[derive(Debug, Clone, Copy, Default, PartialEq, Serialize)]
#[serde(rename_all = "kebab-case")]
#[expect(clippy::struct_field_names, reason = "they end with their unit")]
pub struct TimeSpent {
    pub all_s: f64,
    /// The [phases](crate::ledger::Phases) of the tests.
    pub starting_s: f64,
    pub working_s: f64,
    pub healing_s: f64,
    /// The rest of those tests: checking their histories, stopping clusters and writing reports.
    pub checking_s: f64,
    /// Triage on the tested builds, and on the baseline.
    pub triage_s: f64,
    pub baseline_s: f64,
    pub self_test_s: f64,
    /// The runs whose phases are unknown, such as errors, simulations and those of earlier releases.
    pub other_s: f64,
}

impl TimeSpent {
    pub fn of(rows: &[Record], triage: &[Triaged]) -> Self {
        let mut time = Self::default();
        for row in rows {
            time.all_s += row.seconds;
            match row.phases.filter(|phases| phases.are_durations()) {
                _ if row.step.role == Role::SelfTest => time.self_test_s += row.seconds,
                Some(phases) => {
                    // The phases have other clocks than the row, so they can exceed it a little.
                    let scale = (row.seconds / phases.sum_s()).min(1.0);
                    time.starting_s += phases.starting_s * scale;
                    time.working_s += phases.working_s * scale;
                    time.healing_s += phases.healing_s * scale;
                    time.checking_s += (row.seconds - phases.sum_s()).max(0.0);
                }
                None => time.other_s += row.seconds,
            }
        }
        for step in triage {
            time.all_s += step.seconds;
            let on_baseline_s = step.baseline_seconds.min(step.seconds);
            time.baseline_s += on_baseline_s;
            time.triage_s += step.seconds - on_baseline_s;
        }
        time
    }
}
