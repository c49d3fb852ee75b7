//! Describes the tests that a job could run as candidates for [`choose`](super::value::choose): their
//! lengths, their costs, and how much the search needs each. Pure.

use super::{
    costs::Costs,
    limit::{Cut, Limit},
    test::Test,
    usage::{Account, Usage},
    value::{Candidate, Need, Purpose, TimeLeft},
    waiting::Entry,
};
use crate::ledger::Role;

/// A round is not cut shorter than this.
pub const ROUND_MS_MIN: u64 = 20_000;
/// Nor is any other schedule of faults.
pub const SCHEDULE_MS_MIN: u64 = 4_000;
/// Probes that generate their own requests or faults have no natural end. They have their whole
/// length in a search of this much job time, and less in a shorter one.
const WHOLE_PROBES_FROM_MS: u64 = 4 * 3_600_000;
/// They keep a quarter of their length, and at least this.
const GENERATED_DIVISOR: u64 = 4;
const GENERATED_MS_MIN: u64 = 20_000;
/// The time that coverage leaves to the standard test and rounds.
const BESIDE_COVERAGE_MS: u64 = 900_000;

/// A test as a candidate.
pub(super) struct Offer {
    pub source: Source,
    pub candidate: Candidate,
    /// The part of its time in which no clients work.
    pub overhead_ms: u64,
}

/// Where a test waits.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) enum Source {
    /// Among the listed tests, under this label.
    Label(String),
    /// In the series of rounds with this index.
    Series(usize),
}

/// The state of a search at one moment.
pub(super) struct Situation<'a> {
    pub limit: Limit,
    pub jobs: usize,
    pub left: TimeLeft,
    pub usage: &'a Usage,
    pub costs: &'a Costs,
}

impl Situation<'_> {
    pub fn test(&self, Entry { purpose, step, cell }: Entry<'_>) -> Offer {
        let is_probe = matches!(purpose, Purpose::MissingProbe | Purpose::OtherProbe);
        let is_generated = is_probe && !cell.plan.traits().has_schedule;
        let length_ms = if is_generated { self.generated_ms(cell.time_ms) } else { cell.time_ms };
        let overhead_ms = self.costs.overhead_ms(&cell.label, step);
        let spent_ms = self.usage.spent_ms(&Account::of(purpose, step));
        let mut candidate = Candidate::new(purpose, spent_ms, length_ms + overhead_ms);
        if purpose == Purpose::Required {
            let is_unconditional = step.needs_verdict() || matches!(step.role, Role::Fix { .. });
            candidate.need = if is_unconditional { Need::Always } else { Need::Verdict };
        }
        if self.limit.cut == Cut::Named && matches!(step.role, Role::Probe { .. }) {
            candidate.step_ms_min = length_ms.min(SCHEDULE_MS_MIN) + overhead_ms;
        }
        Offer { source: Source::Label(cell.label.clone()), candidate, overhead_ms }
    }

    /// Returns the length of a probe that generates its own requests or faults.
    fn generated_ms(&self, whole_ms: u64) -> u64 {
        let shards = u64::from(self.limit.shard.of);
        let search_ms = self.job_ms().saturating_mul(shards).min(WHOLE_PROBES_FROM_MS);
        let least_ms = (whole_ms / GENERATED_DIVISOR).max(GENERATED_MS_MIN);
        let length_ms = (whole_ms * search_ms / WHOLE_PROBES_FROM_MS).max(least_ms);
        (length_ms / 1_000 * 1_000).min(whole_ms)
    }

    /// Describes the next round of a series. The rounds of `targets` targets share their worth.
    pub fn round(&self, series: usize, Test { step, cell }: &Test, targets: usize) -> Offer {
        let overhead_ms = self.costs.overhead_ms(&cell.label, step);
        let own_ms = self.usage.spent_ms(&Account::of(Purpose::Round, step));
        let spent_ms = own_ms.saturating_mul(targets as u64);
        let candidate = Candidate {
            step_ms_min: cell.time_ms.min(ROUND_MS_MIN) + overhead_ms,
            ..Candidate::new(Purpose::Round, spent_ms, cell.time_ms + overhead_ms)
        };
        Offer { source: Source::Series(series), candidate, overhead_ms }
    }

    /// Lets time be kept for the probes that the build lacks, if the limit is long enough for three
    /// quarters of them. All of them tell the user more than their sum: that none is missing.
    pub fn complete_coverage(&self, offers: &mut [Offer]) {
        let candidates = offers.iter_mut().map(|offer| &mut offer.candidate);
        let missing: Vec<&mut Candidate> =
            candidates.filter(|candidate| candidate.purpose == Purpose::MissingProbe).collect();
        let missing_ms: u64 = missing.iter().map(|probe| probe.step_ms).sum();
        let spent_ms = self.usage.spent_ms(&Account::Queue(Purpose::MissingProbe));
        let available_ms = self.job_ms().saturating_sub(BESIDE_COVERAGE_MS);
        if spent_ms.saturating_add(missing_ms) / 4 * 3 > available_ms {
            return;
        }
        let mut room_ms = available_ms.saturating_sub(spent_ms);
        for probe in missing {
            if probe.step_ms <= room_ms {
                room_ms -= probe.step_ms;
                probe.need = Need::Coverage;
            }
        }
    }

    /// Returns the limit, summed over all jobs.
    fn job_ms(&self) -> u64 {
        self.limit.ms.saturating_mul(self.jobs as u64)
    }
}
