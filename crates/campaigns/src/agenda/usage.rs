//! [`Usage`]: the steps of a search so far, and the time that each purpose is charged for them.
//!
//! The limit is wall-clock time. Charges are *job time*, of which each job adds a second per second.
//! A step is charged by what it told the user: nothing if it showed a new failure, and three times
//! its duration if it only repeated earlier ones. Pure: the caller reads the clock.

use super::value::{Purpose, TimeLeft};
use crate::ledger::{Found, Record, Role, RunOutcome, Step};
use std::collections::{BTreeMap, BTreeSet};

const REPEAT_FACTOR: u64 = 3;
/// So many runs in a row without a verdict mean that the machine or the target is broken.
const ERRORS_MAX: usize = 10;

/// What the agenda needs to know of a step that has ended.
#[derive(Debug, Clone)]
pub struct Ended {
    pub label: String,
    pub step: Step,
    pub outcome: RunOutcome,
    /// True if it has no verdict for a harmless reason.
    pub is_tolerated: bool,
    /// Its failures that nothing excuses.
    pub failures: Vec<Found>,
    pub took_ms: u64,
    /// The part of that in which clients worked, if it is known.
    pub worked_ms: Option<u64>,
    /// What it has found, from 0 to 1.
    pub gain: f64,
}

/// What is charged for a step: its queue, or the rounds of its target.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Account {
    Queue(Purpose),
    Rounds(String),
}

/// A step that has not ended.
#[derive(Debug, Clone)]
pub(super) struct Running {
    pub job: usize,
    pub label: String,
    pub account: Account,
    pub began_ms: u64,
    /// When its job is expected to be free.
    pub until_ms: u64,
}

#[derive(Debug, Default)]
pub(super) struct Usage {
    ended: Vec<Ended>,
    running: Vec<Running>,
    /// When each job that works on a question of triage is expected to be free.
    questions_until_ms: BTreeMap<usize, u64>,
    charged_ms: BTreeMap<Account, u64>,
    /// The number of errors since the last verdict, by target.
    errors: BTreeMap<String, usize>,
    /// The labels of all steps that have begun.
    begun: BTreeSet<String>,
}

impl Ended {
    /// Returns the step of a record, which has gained nothing.
    pub fn of(record: &Record) -> Self {
        let has_failed = record.outcome == RunOutcome::Invalid;
        let failures = record.findings.iter().filter(|found| has_failed && !found.known);
        Self {
            label: record.label.clone(),
            step: record.step.clone(),
            outcome: record.outcome,
            is_tolerated: record.is_tolerated(),
            failures: failures.cloned().collect(),
            took_ms: (record.seconds * 1e3) as u64,
            worked_ms: record.measured.map(|measured| (measured.under_test_s * 1e3) as u64),
            gain: 0.0,
        }
    }
}

impl Account {
    pub fn of(purpose: Purpose, step: &Step) -> Self {
        purpose.queue().map_or_else(|| Self::Rounds(step.target.clone()), Self::Queue)
    }
}

impl Usage {
    pub fn begin(&mut self, running: Running) {
        self.begun.insert(running.label.clone());
        self.running.push(running);
    }

    pub fn begin_question(&mut self, job: usize, until_ms: u64) {
        self.questions_until_ms.insert(job, until_ms);
    }

    /// Notes that a job wants more work. Its last test may still be checked.
    pub fn free(&mut self, job: usize, now_ms: u64) {
        self.questions_until_ms.remove(&job);
        for running in self.running.iter_mut().filter(|running| running.job == job) {
            running.until_ms = running.until_ms.min(now_ms);
        }
    }

    /// Notes the end of a step. Only tests have an account.
    pub fn end(&mut self, ended: Ended, account: Option<Account>) {
        self.begun.insert(ended.label.clone());
        self.running.retain(|running| running.label != ended.label);
        if let Some(account) = account {
            let step_ms = self.charge_ms(&ended);
            let charged_ms = self.charged_ms.entry(account).or_default();
            *charged_ms = charged_ms.saturating_add(step_ms);
            let errors = self.errors.entry(ended.step.target.clone()).or_default();
            *errors = if ended.outcome == RunOutcome::Crash { *errors + 1 } else { 0 };
        }
        self.ended.push(ended);
    }

    fn charge_ms(&self, ended: &Ended) -> u64 {
        let earlier = || self.ended.iter().flat_map(|earlier| &earlier.failures);
        let is_repeated = |failure: &Found| earlier().any(|other| other.is_like(failure));
        if ended.failures.is_empty() {
            ended.took_ms
        } else if ended.failures.iter().all(is_repeated) {
            ended.took_ms.saturating_mul(REPEAT_FACTOR)
        } else {
            0
        }
    }

    pub fn has_begun(&self, label: &str) -> bool {
        self.begun.contains(label)
    }

    pub fn has_begun_a_test(&self) -> bool {
        !self.charged_ms.is_empty() || !self.running.is_empty()
    }

    pub fn has_failed(&self) -> bool {
        self.ended.iter().any(|ended| ended.outcome >= RunOutcome::Invalid)
    }

    /// Returns true if so many runs on a target have ended with an error that it gets no more.
    pub fn has_given_up(&self, target: &str) -> bool {
        self.errors.get(target).is_some_and(|errors| *errors >= ERRORS_MAX)
    }

    /// Returns true if the last round that ended on a target has failed, which ends its cluster.
    pub fn has_failing_rounds(&self, target: &str) -> bool {
        self.rounds_on(target).next_back().is_some_and(|round| round.outcome >= RunOutcome::Invalid)
    }

    fn rounds_on(&self, target: &str) -> impl DoubleEndedIterator<Item = &Ended> {
        self.ended.iter().filter(move |ended| ended.step.is_round() && ended.step.target == target)
    }

    /// Returns true if most rounds on a target had no verdict, for harmless reasons.
    pub fn has_unlucky_rounds(&self, target: &str) -> bool {
        let running = self.running_on(&Account::Rounds(target.into())).count();
        let all = self.rounds_on(target).count() + running;
        self.rounds_on(target).filter(|round| round.is_tolerated).count() > all / 2
    }

    /// Returns the charges of an account, and the expected time of its running steps.
    pub fn spent_ms(&self, account: &Account) -> u64 {
        let charged_ms = self.charged_ms.get(account).copied().unwrap_or_default();
        let expected_ms = |running: &Running| running.until_ms.saturating_sub(running.began_ms);
        self.running_on(account).map(expected_ms).fold(charged_ms, u64::saturating_add)
    }

    fn running_on(&self, account: &Account) -> impl Iterator<Item = &Running> {
        self.running.iter().filter(move |running| running.account == *account)
    }

    pub fn self_test_ms(&self) -> u64 {
        let tries = self.ended.iter().filter(|ended| ended.step.role == Role::SelfTest);
        tries.map(|ended| ended.took_ms).sum()
    }

    /// `clock_ms` is the wall-clock time until the limit.
    pub fn time_left(&self, now_ms: u64, clock_ms: u64, jobs: usize) -> TimeLeft {
        let of_tests = self.running.iter().map(|running| running.until_ms);
        let ends_ms = of_tests.chain(self.questions_until_ms.values().copied());
        let claimed_ms: u64 =
            ends_ms.map(|end_ms| end_ms.saturating_sub(now_ms).min(clock_ms)).sum();
        let free_ms = clock_ms.saturating_mul(jobs as u64).saturating_sub(claimed_ms);
        TimeLeft { clock_ms, free_ms }
    }
}
