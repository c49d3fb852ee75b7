//! Makes attempts until a deadline, and measures what they cost.

use super::{deadline::Deadline, odds::Counts};
use crate::{
    CampaignError,
    attempts::{
        Attempt, Attempts, OtherSettings, Sought, Streak,
        held::{HeldCluster, Reuse},
        on_build,
    },
    earlier_rounds::EarlierRounds,
    replay::failed_fast,
};
use checker::Validity;
use plan::{Plan, config::Config};
use run_directory::RunDirectory;
use std::{
    path::PathBuf,
    time::{Duration, Instant},
};

/// Runs plans until the deadline.
#[derive(Debug)]
pub struct Runner {
    held: HeldCluster,
    attempts: Attempts,
    runs_dir: PathBuf,
    pub deadline: Deadline,
    /// The rounds that run before each plan.
    pub earlier: EarlierRounds,
    /// The build on which plans run, if it is not the one that they name.
    pub build: Option<Config>,
    /// How the user's server settings on that build differ from those in the plans.
    pub(crate) settings: OtherSettings,
    pub observer: Option<Box<dyn AttemptObserver>>,
    pub effort: Effort,
    /// The attempts that could not be executed.
    not_executed: Streak,
    /// True if an attempt has failed on the cluster that is held.
    is_cluster_suspect: bool,
}

/// Sees every attempt before its files are removed, whatever the attempt was meant to show.
pub trait AttemptObserver: std::fmt::Debug {
    fn observe(&mut self, plan: &Plan, attempt: &Attempt) -> Result<(), CampaignError>;
}

/// The attempts that came to their end.
#[derive(Debug, Clone, Copy, Default)]
pub struct Effort {
    pub attempts: u32,
    pub took: Duration,
    /// The part of that in which clients worked.
    pub worked: Duration,
}

/// An attempt that came to its end.
#[derive(Debug)]
pub struct Tried {
    pub(crate) attempt: Attempt,
    pub(crate) took: Duration,
    /// False if an earlier failure on its cluster may have caused its result.
    pub(crate) is_independent: bool,
    worked_ms: u64,
}

/// The reason why no further plan is tried.
#[derive(Debug)]
pub enum Stop {
    /// The user interrupted the search.
    Interrupted,
    /// The time is over.
    TimeIsOver,
    /// An attempt could not be made.
    Failure(CampaignError),
}

impl<E: Into<CampaignError>> From<E> for Stop {
    fn from(error: E) -> Self {
        Self::Failure(error.into())
    }
}

impl Tried {
    pub(crate) fn counts(&self, sought: &Sought) -> Counts {
        let has_failed = sought.is_shown_by(&self.attempt);
        let stopped_early =
            (has_failed && self.attempt.judged.as_ref().is_ok_and(failed_fast)).into();
        Counts { attempts: 1, failed: has_failed.into(), stopped_early, worked_ms: self.worked_ms }
    }
}

impl Runner {
    pub fn new(runs_dir: PathBuf, deadline: Deadline) -> Result<Self, CampaignError> {
        let attempts = Attempts::within(deadline.left())?;
        Ok(Self {
            held: HeldCluster::default(),
            attempts,
            runs_dir,
            deadline,
            earlier: EarlierRounds::default(),
            build: None,
            settings: OtherSettings::default(),
            observer: None,
            effort: Effort::default(),
            not_executed: Streak::default(),
            is_cluster_suspect: false,
        })
    }

    /// Runs all later plans on a baseline. Nothing that happens there says anything about the tested
    /// build.
    pub(crate) fn use_baseline(&mut self, baseline: Config) {
        self.held.end();
        self.attempts.leave_tested_build();
        self.build = Some(baseline);
        self.observer = None;
    }

    fn stop(&self) -> Option<Stop> {
        let stop = if self.deadline.has_passed() { Stop::TimeIsOver } else { Stop::Interrupted };
        self.attempts.are_interrupted().then_some(stop)
    }

    /// Returns a plan as it runs.
    pub(crate) fn on_its_build(&self, plan: &Plan) -> Result<Plan, CampaignError> {
        let Some(build) = &self.build else { return Ok(plan.clone()) };
        on_build(&self.settings.applied_to(plan.clone()), build).map_err(CampaignError::Unsuited)
    }

    /// Returns the time of an attempt that passes, with its earlier rounds.
    pub(crate) fn cost(&self, plan: &Plan, is_fresh: bool) -> Duration {
        let earlier = self.earlier.plans().map(|it| self.deadline.cost(it, true));
        earlier.sum::<Duration>() + self.deadline.cost(plan, is_fresh)
    }

    /// Runs a plan, if it can come to its end and leave the time `spare`.
    pub fn run(&mut self, plan: &Plan, reuse: Reuse, spare: Duration) -> Result<Tried, Stop> {
        let plan = &self.on_its_build(plan)?;
        let is_fresh = !self.earlier.is_empty() || !self.held.can_serve(plan, reuse);
        if !self.deadline.allows(self.cost(plan, is_fresh) + spare) {
            return Err(self.stop().unwrap_or(Stop::TimeIsOver));
        }
        self.run_anyway(plan, reuse)
    }

    /// Runs a plan on its own build until it ends or the time is over.
    pub(crate) fn run_anyway(&mut self, plan: &Plan, reuse: Reuse) -> Result<Tried, Stop> {
        if let Some(stop) = self.stop() {
            return Err(stop);
        }
        let (began, run) =
            (Instant::now(), RunDirectory::create_apart(&self.runs_dir, &plan.config.name)?);
        let is_fresh = !self.held.can_serve(plan, reuse);
        let mut observed = Ok(());
        let mut observe = |attempt: &Attempt| {
            if let Some(observer) = &mut self.observer
                && observed.is_ok()
            {
                observed = observer.observe(plan, attempt);
            }
        };
        let attempt = if self.earlier.is_empty() {
            self.attempts.repeat(&mut self.held, reuse, plan, run.clone()).map(|it| it.attempt)
        } else {
            self.held = HeldCluster::default();
            let discard = |_, earlier: Attempt| {
                observe(&earlier);
                earlier.discard();
            };
            let last = crate::attempts::PlannedRun::new(plan, run.clone());
            self.attempts.repeat_after(&self.earlier, last, &self.runs_dir, discard)
        };
        if let Ok(attempt) = &attempt {
            observe(attempt);
        }
        observed?;
        // An attempt that ended early says nothing about the plan.
        if let Some(stop) = self.stop()
            && !attempt.as_ref().is_ok_and(|it| it.validity() == Validity::Invalid)
        {
            let _ = std::fs::remove_dir_all(run.path());
            return Err(stop);
        }
        let (attempt, took) = (attempt?, began.elapsed());
        let own_ms = self.worked_ms(plan, &attempt)?;
        if self.earlier.is_empty() && attempt.judged.is_ok() {
            self.deadline.measured(took.saturating_sub(Duration::from_millis(own_ms)), is_fresh);
        }
        let worked_ms = own_ms + self.earlier.plans().map(|it| it.config.time_ms).sum::<u64>();
        self.effort.attempts += 1;
        self.effort.took += took;
        self.effort.worked += Duration::from_millis(worked_ms).min(took);
        let is_independent = is_fresh || !self.earlier.is_empty() || !self.is_cluster_suspect;
        self.is_cluster_suspect = !is_independent || attempt.validity() == Validity::Invalid;
        Ok(Tried { attempt, took, is_independent, worked_ms })
    }

    /// Returns how long the clients worked, or an error once too many attempts did not run.
    fn worked_ms(&mut self, plan: &Plan, attempt: &Attempt) -> Result<u64, CampaignError> {
        let Ok(judged) = &attempt.judged else {
            self.not_executed.add(attempt)?;
            return Ok(0);
        };
        self.not_executed = Streak::default();
        Ok(judged.worked_ms(plan.config.time_ms))
    }
}
