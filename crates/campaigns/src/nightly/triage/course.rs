//! One night's work on one case: shrink its plan, confirm the result, and run that on the baseline.
//!
//! Every figure that it reports was measured on tonight's builds. So a reproducer of an earlier
//! night must first fail again.

use super::{
    baseline,
    cases::Case,
    result::{OnBaseline, Reproducer, Triaged},
};
use crate::{
    CampaignError,
    attempts::{Attempt, held::Reuse},
    earlier_rounds::{EarlierRounds, SMALLEST_PLAN},
    shrink::{Confirmed, Depth, JOURNAL, Runner, Search, ShrinkJournal, Stop, Trial},
    statistics::{Comparison, FAILURES, Runs},
};
use plan::{Plan, config::Config, kind::Reduction};
use std::{collections::BTreeSet, path::Path, time::Duration};

const ATTEMPTS_PER_STEP: u32 = 3;
/// The runs on fresh clusters that confirm a step, and the most that measure the last one's rate.
const CONFIRMING_RUNS: u32 = 3;
const RATE_RUNS_MAX: u32 = 10;
/// The fewest and the most runs that pass before an earlier night's reproducer is given up.
const RECHECKS: [u32; 2] = [5, 20];
/// The most runs in one night that are to prove a fix.
const FIX_RUNS_MAX: u32 = 60;
/// The baseline gets time for so many runs, which clear it of a reproducer that nearly always fails.
const BASELINE_RUNS: u32 = 6;

/// The work on a case.
pub struct Course<'a> {
    pub case: &'a mut Case,
    /// It has tonight's build.
    pub runner: &'a mut Runner,
    pub baseline: Option<&'a Config>,
    /// Takes a line about each step.
    pub say: &'a mut dyn FnMut(&str),
    pub result: &'a mut Triaged,
}

/// The best plan so far, and its runs on fresh clusters of tonight's build.
#[derive(Debug)]
pub struct Best {
    pub plan: Plan,
    pub earlier: EarlierRounds,
    confirmed: Confirmed,
    /// The last of them that failed.
    pub evidence: Option<Attempt>,
}

impl Best {
    fn read(file: &Path, case: &Case) -> Result<Self, CampaignError> {
        let (mut plan, first) = (Plan::read(file)?, Plan::read(&case.plan())?);
        // The settings have allowed only the first plan's client program.
        let own = &plan.config.workload.client_command;
        if own.is_some() && *own != first.config.workload.client_command {
            return Err(CampaignError::Malformed(format!("{} has another client", file.display())));
        }
        case.wanted.sought.aim(&mut plan);
        let earlier = EarlierRounds::read(file, &plan)?;
        Ok(Self { plan, earlier, confirmed: Confirmed::default(), evidence: None })
    }

    /// A run that did not fail counts as valid, which can only lower the rate.
    fn runs(&self) -> Runs {
        let counts = self.confirmed.counts;
        Runs { valid: counts.passed(), failed: counts.failed, unknown: 0 }
    }

    /// Returns what a user is told of it, once it has failed.
    pub fn reproducer(&self, archive: String) -> Reproducer {
        let (runs, plan) = (self.runs(), &self.plan);
        let rounds = Some(&self.earlier).filter(|it| !it.is_empty());
        let rounds = rounds.map(|it| format!(", {}", it.describe())).unwrap_or_default();
        Reproducer {
            archive,
            plan: plan.describe() + &rounds,
            shows: self.evidence.as_ref().map(Attempt::failures_in_short).unwrap_or_default(),
            faults: plan.faults.len(),
            clients: if plan.traits().runs_workload() {
                plan.config.workload.concurrency
            } else {
                1
            },
            runs,
            seconds: self.confirmed.failed_after.as_secs_f64() / f64::from(runs.failed.max(1)),
        }
    }

    fn keep(&mut self, failed: Option<Attempt>) {
        if let Some(earlier) = failed.and_then(|it| self.evidence.replace(it)) {
            earlier.discard();
        }
    }
}

impl Course<'_> {
    /// Returns the case's reproducer, or its first plan, after it has failed tonight or has had its
    /// chances.
    pub fn resume(&mut self) -> Result<Best, Stop> {
        if !self.case.has_reproducer {
            return Ok(Best::read(&self.case.plan(), self.case)?);
        }
        let mut best = Best::read(&self.case.folder.join(SMALLEST_PLAN), self.case)?;
        let own = self.case.runs;
        let most = if own.failed > 0 { own.valid_needed(1) } else { 0 };
        self.measure(&mut best, 1, most.clamp(RECHECKS[0], RECHECKS[1]))?;
        Ok(best)
    }

    /// Runs the reproducer until it fails, or has passed often enough to prove a fix. Returns true
    /// if it failed.
    pub fn look_for_fix(&mut self) -> Result<bool, Stop> {
        let best = Best::read(&self.case.folder.join(SMALLEST_PLAN), self.case)?;
        self.runner.earlier = best.earlier;
        let mut runs = Runs::default();
        while self.case.runs.is_fixed(runs, FIX_RUNS_MAX).is_none() {
            let attempt = self.runner.run(&best.plan, Reuse::AfterPass, Duration::ZERO)?.attempt;
            (self.say)(&format!("the reproducer: {}", attempt.describe()));
            runs.add(self.case.wanted.sought.answer(&attempt));
            attempt.discard();
            self.result.passed = Some(runs).filter(|it| it.failed == 0);
        }
        self.case.is_fixed = self.case.runs.is_fixed(runs, FIX_RUNS_MAX) == Some(true);
        (self.result.fixed, self.result.recurred) = (self.case.is_fixed, runs.failed > 0);
        Ok(runs.failed > 0)
    }

    /// Goes as far as the time allows.
    pub fn run(&mut self, best: &mut Best) -> Result<(), Stop> {
        let reduction = best.plan.traits().reduction;
        let can_shrink = matches!(reduction, Reduction::OfSchedule | Reduction::OfEpisodes(_));
        if can_shrink && !self.case.is_searched {
            self.case.is_searched = in_time(self.shrink(best))?;
        }
        let mut is_finished = self.case.is_searched || !can_shrink;
        if self.result.recurred || !can_shrink {
            is_finished &= in_time(self.measure(best, FAILURES, RATE_RUNS_MAX))?;
        }
        self.case.has_reproducer = best.evidence.is_some();
        if let Some(evidence) = &best.evidence {
            let new = findings::bugs(evidence.findings()).filter(|it| it.is_new_failure());
            let identities = new.map(|it| it.cause.as_ref().unwrap_or(&it.identity).clone());
            self.result.symptoms = identities.collect::<BTreeSet<_>>().into_iter().collect();
            (self.case.runs, self.case.is_fixed) = (best.runs(), false);
            best.earlier.write_smallest(&self.case.folder, &best.plan)?;
        }
        self.result.tries = self.runner.effort.attempts;
        if let Some(baseline) = self.baseline.filter(|_| self.result.tries > 0) {
            self.result.baseline = Some(self.compare(best, baseline)?);
        }
        self.case.is_finished = is_finished;
        Ok(())
    }

    /// Continues the search from its journal, which first repeats the earlier nights' decisions.
    fn shrink(&mut self, best: &mut Best) -> Result<(), Stop> {
        let Case { wanted, folder, .. } = &*self.case;
        let first = Best::read(&self.case.plan(), self.case)?;
        let begin = || Ok(wanted.clone());
        let journal = ShrinkJournal::of_plan(
            &folder.join(JOURNAL),
            &first.plan,
            &self.case.plan(),
            ATTEMPTS_PER_STEP,
            begin,
        )?;
        self.runner.earlier = first.earlier;
        let mut trial = Trial::new(self.runner, journal, wanted.sought.clone(), self.say);
        trial.later_runs = if self.baseline.is_some() { BASELINE_RUNS } else { 0 };
        let mut search = Search { trial, best: first.plan, folder, depth: Depth::Small };
        let ended = search.run(CONFIRMING_RUNS);
        let Search { mut trial, best: plan, .. } = search;
        self.result.recurred |= trial.has_recurred;
        let confirmed = trial.confirmed_now(&plan)?;
        let evidence = trial.evidence(&plan).filter(|_| confirmed.counts.failed > 0);
        let earlier = trial.earlier().clone();
        if plan == best.plan && earlier.len() == best.earlier.len() {
            best.confirmed.add(confirmed);
            best.keep(evidence);
        } else if evidence.is_some() || best.evidence.is_none() {
            best.evidence.take().into_iter().for_each(Attempt::discard);
            *best = Best { plan, earlier, confirmed, evidence };
        }
        ended
    }

    /// Runs a plan on fresh clusters until it has failed so often, or has had `most` runs.
    fn measure(&mut self, best: &mut Best, failures: u32, most: u32) -> Result<(), Stop> {
        self.runner.earlier = best.earlier.clone();
        while best.runs().failed < failures && best.runs().all() < most {
            let tried = self.runner.run(&best.plan, Reuse::Never, Duration::ZERO)?;
            (self.say)(&format!("on a fresh cluster: {}", tried.attempt.describe()));
            let counts = tried.counts(&self.case.wanted.sought);
            best.confirmed.add(Confirmed::of(counts, tried.took));
            self.result.recurred |= counts.failed > 0;
            if counts.failed > 0 {
                best.keep(Some(tried.attempt));
            } else {
                tried.attempt.discard();
            }
        }
        Ok(())
    }

    fn compare(&mut self, best: &Best, baseline: &Config) -> Result<OnBaseline, Stop> {
        if best.evidence.is_none() {
            let (reason, (runs, builds)) =
                (Some("there is no reproducer".into()), Default::default());
            return Ok(OnBaseline { answer: Comparison::Undecided, runs, reason, builds });
        }
        let mut baseline = baseline.clone();
        // A baseline has only servers.
        baseline.workload.client_command =
            self.runner.build.as_ref().and_then(|build| build.workload.client_command.clone());
        let own = self.runner.build.replace(baseline);
        // A failure there says nothing about tonight's build.
        let observer = self.runner.observer.take();
        self.runner.earlier = best.earlier.clone();
        let result =
            baseline::compare(self.runner, &best.plan, &self.case.wanted.sought, best.runs());
        self.runner.build = own;
        self.runner.observer = observer;
        result
    }
}

/// Returns false if the time was over.
fn in_time(ended: Result<(), Stop>) -> Result<bool, Stop> {
    match ended {
        Err(Stop::TimeIsOver) => Ok(false),
        ended => ended.map(|()| true),
    }
}
