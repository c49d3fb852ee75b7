//! How much of a search's time is used, and for what.
//!
//! The limit is wall-clock time. Shares of it are *job time*, of which each job adds a second per
//! second. Pure: the caller reads the clock.

use crate::ledger::{Role, RunOutcome, Step};

/// The assumed time of a run beyond its plan's, until one was measured.
const OVERHEAD_MS: u64 = 8_000;
/// The same for a round, which ends with an audit.
const ROUND_OVERHEAD_MS: u64 = 20_000;
/// So many runs in a row without a verdict mean that the machine or the target is broken.
const ERRORS_MAX: usize = 10;

/// What the time of a step counts as.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Share {
    SelfTest,
    /// Earlier failures and known issues.
    Repeats,
    /// Declared fixes, the standard test, and the tests of the user's client.
    EveryNight,
    /// Probes, or the cells of a matrix.
    Probes,
    Rounds,
}

/// What the agenda needs to know of a step that has ended.
#[derive(Debug, Clone)]
pub struct Ended {
    pub label: String,
    pub step: Step,
    pub outcome: RunOutcome,
    /// True if it has no verdict for a harmless reason.
    pub is_tolerated: bool,
    pub took_ms: u64,
    /// The part of that in which clients worked, if it is known.
    pub worked_ms: Option<u64>,
    /// What it has found, from 0 to 1.
    pub gain: f64,
}

/// A step that has not ended.
#[derive(Debug, Clone)]
pub(super) struct Running {
    pub job: usize,
    pub label: String,
    pub step: Step,
    pub began_ms: u64,
    /// When its job is expected to be free.
    pub until_ms: u64,
}

/// The steps of a search at one moment.
#[derive(Clone, Copy)]
pub(super) struct Usage<'a> {
    pub ended: &'a [Ended],
    pub running: &'a [Running],
    pub jobs: u64,
    /// The time since the search began, without its interruptions.
    pub now_ms: u64,
    /// The wall-clock time until the limit.
    pub left_ms: u64,
}

impl Share {
    pub fn of(step: &Step) -> Self {
        match step.role {
            Role::SelfTest => Self::SelfTest,
            Role::EarlierFailure { .. }
            | Role::Triage { .. }
            | Role::KnownIssue { .. }
            | Role::Missing => Self::Repeats,
            Role::Fix { .. } | Role::StandardTest | Role::ClientTest { .. } => Self::EveryNight,
            Role::Probe { .. } | Role::Cell { .. } | Role::Random => Self::Probes,
            Role::Round { .. } => Self::Rounds,
        }
    }

    pub fn assumed_overhead_ms(self) -> u64 {
        if self == Self::Rounds { ROUND_OVERHEAD_MS } else { OVERHEAD_MS }
    }
}

impl Usage<'_> {
    pub fn has_begun(&self, label: &str) -> bool {
        self.ended.iter().any(|it| it.label == label)
            || self.running.iter().any(|it| it.label == label)
    }

    /// Returns true if so many runs on a target have ended with an error that it gets no more.
    pub fn has_given_up(&self, target: &str) -> bool {
        let own = self.ended.iter().rev().filter(|it| it.step.target == target);
        own.take_while(|it| it.outcome == RunOutcome::Crash).count() >= ERRORS_MAX
    }

    /// Returns the job time that the steps of a share have taken, or are expected to.
    pub fn spent_ms(&self, share: Share) -> u64 {
        self.spent_on_ms(|it| Share::of(it) == share)
    }

    /// The same, for any steps.
    pub fn spent_on_ms(&self, is_meant: impl Fn(&Step) -> bool) -> u64 {
        let running = self.running.iter().filter(|it| is_meant(&it.step));
        let ended = self.ended.iter().filter(|it| is_meant(&it.step)).map(|it| it.took_ms);
        ended.chain(running.map(|it| it.until_ms - it.began_ms)).sum()
    }

    /// Returns the job time that no step has claimed.
    pub fn free_ms(&self) -> u64 {
        let claimed = self.running.iter().map(|it| it.until_ms.saturating_sub(self.now_ms));
        self.left_ms.saturating_mul(self.jobs).saturating_sub(claimed.sum())
    }

    /// Returns the usual time of a run beyond its plan's: the median, as one stall takes minutes.
    pub fn overhead_ms(&self, share: Share) -> u64 {
        let of_rounds = share == Share::Rounds;
        let is_alike = |it: &&Ended| it.step.is_new_test() && it.step.is_round() == of_rounds;
        let beyond = |it: &Ended| Some(it.took_ms.saturating_sub(it.worked_ms?));
        let mut all: Vec<u64> = self.ended.iter().filter(is_alike).filter_map(beyond).collect();
        // A single round may have waited minutes for a stalled cluster.
        if of_rounds && all.len() == 1 {
            all.push(3 * ROUND_OVERHEAD_MS);
        }
        all.sort_unstable();
        all.get(all.len().saturating_sub(1) / 2).copied().unwrap_or(share.assumed_overhead_ms())
    }
}

pub(super) fn sum_ms(ended: &[Ended], share: Share) -> u64 {
    ended.iter().filter(|it| Share::of(&it.step) == share).map(|it| it.took_ms).sum()
}
