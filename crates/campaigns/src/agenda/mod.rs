//! The one scheduler of `nightly` and of the sweep of `fuzz`: what a job does next.
//!
//! In: the tests, triage's open questions, the steps that have ended, and the time. Out: the next
//! test or question, and at the end the tests that were left out. It starts nothing and reads no
//! clock, so `--dry-run` and the model tests use it too.
//!
//! `value` has the rule. `offers` describes the `waiting` tests and the `rounds` for it, from their
//! `costs` and from the `usage` so far. A *job* is one parallel worker.

pub mod cell;
mod costs;
mod limit;
mod offers;
mod rounds;
mod test;
mod usage;
mod value;
mod waiting;

pub use costs::Costs;
pub use limit::{Cut, Limit};
#[cfg(test)]
pub use offers::ROUND_MS_MIN;
pub use rounds::{Group, Planner, Series};
pub use test::Test;
pub use usage::Ended;
pub use value::{Candidate, Need, Purpose};
pub use waiting::Tests;

use crate::{
    CampaignError,
    ledger::{Role, Skip, Skipped},
};
use cell::Cell;
use offers::{Offer, Situation, Source};
use plan::config::{ClusterShape, TargetConfig};
use rounds::Rounds;
use std::collections::BTreeMap;
use usage::{Account, Running, Usage};
use value::Chosen;
use waiting::{Entry, Waiting};

/// The most rounds that begin after the time limit.
const OVERTIME_ROUNDS_MAX: u32 = 2;

/// The steps that are left.
pub struct Agenda {
    limit: Limit,
    jobs: usize,
    waiting: Waiting,
    rounds: Rounds,
    usage: Usage,
    costs: Costs,
    /// The cluster that each job has.
    clusters: BTreeMap<usize, HeldCluster>,
    /// True once triage has had a question about a bug that is not declared.
    has_open_bug: bool,
    /// The number of rounds that began after the limit.
    overtime_rounds: u32,
}

/// What a job should do.
pub enum Next {
    Test(ChosenTest),
    /// A step on the question with this index.
    Question(usize),
}

/// A test that [`Agenda::begin`] can take.
pub struct ChosenTest {
    source: Source,
    length_ms: u64,
    is_overtime: bool,
}

enum HeldCluster {
    /// The long-lived one of the series of rounds with this index.
    OfRounds(usize),
    Other(Box<(TargetConfig, ClusterShape)>),
}

impl Agenda {
    /// `costs` are those of earlier searches. `ended` has the steps before an interruption, which do
    /// not run again.
    pub fn new(
        limit: Limit,
        tests: Tests,
        rounds: Vec<Series>,
        costs: Costs,
        ended: Vec<Ended>,
    ) -> Self {
        let mut agenda = Self {
            limit,
            jobs: 1,
            waiting: Waiting::new(tests, &ended),
            rounds: Rounds::new(rounds, limit.shard),
            usage: Usage::default(),
            costs,
            clusters: BTreeMap::new(),
            has_open_bug: false,
            overtime_rounds: 0,
        };
        for step in ended {
            agenda.learn(step, None);
        }
        agenda
    }

    /// Plans for this many jobs. Returns the reason why there can be only one, if there is any.
    pub fn set_jobs(&mut self, jobs: usize) -> Option<&'static str> {
        let listed = self.waiting.in_order(None).into_iter().map(|entry| entry.cell);
        let reason = listed.chain(self.rounds.planned().map(|test| &test.cell)).find_map(why_alone);
        self.jobs = if reason.is_some() { 1 } else { jobs.max(1) };
        reason
    }

    pub fn jobs(&self) -> usize {
        self.jobs
    }

    /// Begins a job's next test in a search without triage.
    pub fn next(&mut self, job: usize, now_ms: u64) -> Result<Option<Test>, CampaignError> {
        Ok(match self.choose(job, now_ms, &[])? {
            Some(Next::Test(chosen)) => self.begin(job, now_ms, &chosen),
            Some(Next::Question(_)) | None => None,
        })
    }

    /// Returns the best of the tests and of triage's questions, or `None` if nothing fits any more.
    pub fn choose(
        &mut self,
        job: usize,
        now_ms: u64,
        questions: &[Candidate],
    ) -> Result<Option<Next>, CampaignError> {
        self.usage.free(job, now_ms);
        self.rounds.prepare(job, &self.usage)?;
        self.has_open_bug |= questions.iter().any(|open| open.purpose != Purpose::DeclaredBug);
        let situation = Situation {
            limit: self.limit,
            jobs: self.jobs,
            left: self.usage.time_left(now_ms, self.left_ms(now_ms), self.jobs),
            usage: &self.usage,
            costs: &self.costs,
        };
        let offers = self.offers(job, &situation);
        let tests = offers.iter().map(|offer| offer.candidate);
        let mut candidates: Vec<Candidate> = questions.iter().copied().chain(tests).collect();
        // A search that has failed cannot pass anyway.
        if self.usage.has_failed() {
            for needed in candidates.iter_mut().filter(|open| open.need == Need::Verdict) {
                needed.need = Need::Optional;
            }
        }
        Ok(match value::choose(&candidates, situation.left) {
            Some(Chosen { index, .. }) if index < questions.len() => Some(Next::Question(index)),
            Some(Chosen { index, step_ms }) => {
                let Offer { source, overhead_ms, .. } = &offers[index - questions.len()];
                let length_ms = step_ms - overhead_ms;
                Some(Next::Test(ChosenTest {
                    source: source.clone(),
                    length_ms,
                    is_overtime: false,
                }))
            }
            None => {
                let first = self.first_test(&offers, situation.left.clock_ms);
                first.or_else(|| self.overtime_round(job)).map(Next::Test)
            }
        })
    }

    fn offers(&self, job: usize, situation: &Situation<'_>) -> Vec<Offer> {
        let (cluster, last_series) = match self.clusters.get(&job) {
            Some(HeldCluster::Other(cluster)) => (Some(&**cluster), None),
            Some(HeldCluster::OfRounds(series)) => (None, Some(*series)),
            None => (None, None),
        };
        let mut listed = self.waiting.in_order(cluster);
        listed.retain(|entry| !self.usage.has_given_up(&entry.step.target));
        let mut offers: Vec<Offer> =
            listed.into_iter().map(|entry| situation.test(entry)).collect();
        // Complete coverage says little about a build whose bugs are still being followed.
        if !self.has_open_bug && !self.usage.has_failed() {
            situation.complete_coverage(&mut offers);
        }
        let rounds = self.upcoming_rounds(job);
        for &(series, round) in &rounds {
            let mut offer = situation.round(series, round, rounds.len());
            offer.candidate.has_same_cluster =
                last_series == Some(series) && !self.usage.has_failing_rounds(&round.step.target);
            offers.push(offer);
        }
        offers
    }

    fn upcoming_rounds(&self, job: usize) -> Vec<(usize, &Test)> {
        let all = self.rounds.upcoming(job);
        all.filter(|(_, round)| !self.usage.has_given_up(&round.step.target)).collect()
    }

    /// Returns a test for a search that would otherwise have none. Its overhead exceeds the limit.
    fn first_test(&self, offers: &[Offer], left_ms: u64) -> Option<ChosenTest> {
        if self.usage.has_begun_a_test() {
            return None;
        }
        offers.iter().find_map(|Offer { source, candidate, overhead_ms }| {
            let whole_ms = candidate.step_ms - overhead_ms;
            let least_ms = match source {
                Source::Series(_) => offers::ROUND_MS_MIN,
                Source::Label(_) => offers::SCHEDULE_MS_MIN,
            };
            let may_begin = self.limit.cut != Cut::None || whole_ms <= left_ms;
            let length_ms = whole_ms.min(left_ms.max(least_ms));
            may_begin.then(|| ChosenTest { source: source.clone(), length_ms, is_overtime: false })
        })
    }

    /// Returns a whole round beyond the limit, for a target on which most rounds were only unlucky.
    /// A short search has one or two, and would otherwise not pass for a single busy minute.
    fn overtime_round(&self, job: usize) -> Option<ChosenTest> {
        if self.usage.has_failed() || self.overtime_rounds >= OVERTIME_ROUNDS_MAX {
            return None;
        }
        let mut rounds = self.upcoming_rounds(job).into_iter();
        let (series, round) =
            rounds.find(|(_, round)| self.usage.has_unlucky_rounds(&round.step.target))?;
        let length_ms = round.cell.time_ms;
        Some(ChosenTest { source: Source::Series(series), length_ms, is_overtime: true })
    }

    /// Takes the test that was just chosen for a job, cut to its time.
    pub fn begin(&mut self, job: usize, now_ms: u64, chosen: &ChosenTest) -> Option<Test> {
        let (mut test, cluster) = match &chosen.source {
            Source::Series(series) => {
                (self.rounds.take(job, *series)?, HeldCluster::OfRounds(*series))
            }
            Source::Label(label) => {
                let test = self.waiting.take(label)?;
                let cluster = Box::new(test.cell.plan.cluster_needed());
                (test, HeldCluster::Other(cluster))
            }
        };
        test.cell.shorten(chosen.length_ms);
        self.clusters.insert(job, cluster);
        self.overtime_rounds += u32::from(chosen.is_overtime);
        let label = test.cell.label.clone();
        let account = Account::of(self.waiting.purpose_of(&label, &test.step)?, &test.step);
        let until_ms = now_ms + self.cost_ms(&test);
        self.usage.begin(Running { job, label, account, began_ms: now_ms, until_ms });
        Some(test)
    }

    /// Takes the result of a step, which has a cell unless it is the self-test.
    pub fn learn(&mut self, ended: Ended, cell: Option<&Cell>) {
        let purpose = self.waiting.purpose_of(&ended.label, &ended.step);
        let account = purpose.map(|purpose| Account::of(purpose, &ended.step));
        self.waiting.learn(&ended, cell);
        self.costs.add(&ended);
        self.usage.end(ended, account);
    }

    /// Notes that a job stops its cluster, and makes a step on the question that was just chosen.
    pub fn begin_question(&mut self, job: usize, now_ms: u64, question: &Candidate) {
        self.clusters.remove(&job);
        self.usage.begin_question(job, now_ms.saturating_add(question.step_ms));
    }

    /// Returns every test that has not begun. Random plans only fill spare time, so they are omitted.
    pub fn left_out(&self) -> Vec<Skipped> {
        let mut all = self.waiting.in_order(None);
        all.retain(|entry| entry.step.role != Role::Random);
        let skipped = |Entry { step, cell, .. }: Entry<'_>| {
            let has_given_up = self.usage.has_given_up(&step.target);
            let reason = if has_given_up { Skip::GaveUp } else { Skip::NoTime };
            Skipped { label: cell.label.clone(), step: step.clone(), reason }
        };
        all.into_iter().map(skipped).collect()
    }

    /// Returns the expected time of a test, with the start of its cluster and its checks.
    pub fn cost_ms(&self, Test { step, cell }: &Test) -> u64 {
        cell.time_ms + self.costs.overhead_ms(&cell.label, step)
    }

    /// Returns the used part of the limit.
    pub fn used_ms(&self, now_ms: u64) -> u64 {
        self.limit.used_ms(now_ms, self.usage.self_test_ms())
    }

    pub fn left_ms(&self, now_ms: u64) -> u64 {
        self.limit.ms.saturating_sub(self.used_ms(now_ms))
    }
}

/// Returns the reason why a cell cannot run alongside others like it.
fn why_alone(Cell { plan, options, .. }: &Cell) -> Option<&'static str> {
    let target = plan.config.target.capabilities();
    if target.shared {
        Some("an attached cluster takes one run at a time")
    } else if !target.own_processes && !target.virtual_time {
        Some("playgrounds would compete for their ports")
    } else {
        let has_port = plan.config.cluster.pd_port != 0 || options.is_watched();
        has_port.then_some("runs with --pd-port, --live or --metrics would compete for a port")
    }
}
