//! [`Sweep`]: the probes and rounds on one target, as tests for the agenda.

use super::{
    plans::{self, Step},
    probes::{FIRST_PASS, has_rounds},
};
use crate::{
    CampaignError,
    agenda::{Planner, Series, Test},
    fuzz::Space,
    ledger::{self, Role, Skip, Skipped},
};
use harness::OutputOptions;
use plan::{Execution, config::TargetConfig};
use std::{collections::VecDeque, ops::Range, sync::Arc};
use targets::servers::has_failpoints;

const FIRST_LATER: u64 = FIRST_PASS.len() as u64;

/// What the plans of one target are made from.
#[derive(Debug, Clone)]
pub struct Sweep {
    pub(super) seed: u64,
    pub(in crate::fuzz) space: Space,
    /// The name of the target, which ends each label unless it is empty.
    target: String,
    /// The probes that the user has named; none for the default ones.
    pub(in crate::fuzz) names: Vec<String>,
    /// The number of steps after which it ends.
    pub(in crate::fuzz) steps_max: usize,
    /// How its plans are run, if the user has chosen that.
    pub execution: Option<Execution>,
    /// The options of its runs' output.
    pub options: OutputOptions,
    /// True if plans without episodes end at their first violation.
    pub fails_fast: bool,
}

/// A step of a sweep.
pub struct Planned {
    /// The number of its cluster.
    pub cluster: u64,
    pub name: &'static str,
    /// True if only delays at failpoints provoke its race, and the build lacks them.
    pub lacks_delays: bool,
    pub test: Result<Test, Impossible>,
}

/// A step that the machine or the build cannot run.
#[derive(Debug, Clone)]
pub struct Impossible {
    pub label: String,
    pub step: ledger::Step,
    pub why: String,
}

impl Sweep {
    pub fn new(seed: u64, space: &Space, target: &str) -> Self {
        Self {
            seed,
            space: inspected(space),
            target: target.into(),
            names: Vec::new(),
            steps_max: usize::MAX,
            execution: None,
            options: OutputOptions::default(),
            fails_fast: false,
        }
    }

    /// Returns the fixed probes.
    pub fn first_pass(&self) -> Result<Vec<Planned>, CampaignError> {
        self.planned(0..FIRST_LATER)
    }

    /// Returns the steps of these clusters after the first pass, counted from 0: rounds, or random
    /// combinations on a target without rounds.
    pub fn later(&self, clusters: Range<u64>) -> Result<Vec<Planned>, CampaignError> {
        self.planned(FIRST_LATER + clusters.start..FIRST_LATER + clusters.end)
    }

    /// Returns its rounds, of which none is planned yet; `None` if its target can have none.
    pub fn series(&self) -> Option<Series> {
        has_rounds(&self.space).then(|| Series {
            waiting: VecDeque::new(),
            planner: Some(Arc::new(self.clone())),
            next_place: 0,
        })
    }

    /// Returns further passes through the probes, each with the next seed.
    pub fn further_passes(&self) -> Series {
        let planner = Arc::new(FurtherPasses(self.clone()));
        Series { waiting: VecDeque::new(), planner: Some(planner), next_place: 0 }
    }

    /// Returns a test on its target, or why there can be none.
    pub fn test(
        &self,
        name: &str,
        role: Role,
        plan: Result<plan::Plan, String>,
    ) -> Result<Test, Impossible> {
        let label =
            if self.target.is_empty() { name.into() } else { format!("{name}.{}", self.target) };
        let step = ledger::Step::new(role, &self.target);
        match plan {
            Ok(mut plan) => {
                plan.execution = self.execution.unwrap_or(plan.execution);
                plan.execution.fail_fast |=
                    self.fails_fast && !plan.traits().continues_after_failure;
                let mut test = Test::of_plan(label, step, plan);
                test.cell.options = self.options;
                Ok(test)
            }
            Err(why) => Err(Impossible { label, step, why }),
        }
    }

    fn planned(&self, clusters: Range<u64>) -> Result<Vec<Planned>, CampaignError> {
        let steps = plans::chosen_steps(self.seed, &self.space, &self.names).take(self.steps_max);
        let steps = steps.take_while(|it| it.cluster < clusters.end).enumerate();
        let planned = |(number, step): (usize, Step)| {
            let name = step.probe.name;
            let (unique, role) = match step.round {
                Some(number) => (format!("round-{number}"), Role::Round { number }),
                None if step.cluster >= FIRST_LATER => (format!("{name}-{number}"), Role::Random),
                None => (name.to_owned(), Role::Probe { name: name.into() }),
            };
            Ok(Planned {
                cluster: step.cluster,
                name,
                lacks_delays: self.space.target.capabilities().build_lacks_failpoints()
                    && step.probe.faults.is_empty()
                    && !step.probe.load.delays.is_empty(),
                test: self.test(&unique, role, step.possible_plan(&self.space)?),
            })
        };
        steps.filter(|(_, it)| it.cluster >= clusters.start).map(planned).collect()
    }
}

impl Planner for Sweep {
    fn group(&self, place: u64) -> Result<Vec<Result<Test, String>>, CampaignError> {
        Ok(self
            .later(place..place + 1)?
            .into_iter()
            .map(|it| it.test.map_err(|it| it.why))
            .collect())
    }
}

/// Plans one group for each pass after the first.
#[derive(Debug)]
struct FurtherPasses(Sweep);

impl Planner for FurtherPasses {
    fn group(&self, place: u64) -> Result<Vec<Result<Test, String>>, CampaignError> {
        let earlier_passes = place + 1;
        let mut sweep = self.0.clone();
        let earlier_steps = earlier_passes as usize * sweep.names.len();
        sweep.seed = sweep.seed.wrapping_add(earlier_passes);
        sweep.steps_max = sweep.steps_max.saturating_sub(earlier_steps);
        let mut tests = Vec::new();
        for mut test in sweep.first_pass()?.into_iter().filter_map(|probe| probe.test.ok()) {
            test.cell.label = format!("{}.{}", test.cell.label, earlier_passes + 1);
            tests.push(Ok(test));
        }
        Ok(tests)
    }
}

impl From<Impossible> for Skipped {
    fn from(Impossible { label, step, why }: Impossible) -> Self {
        Self { label, step, reason: Skip::Impossible(why) }
    }
}

/// Notes in a space whether TiKV has failpoints.
fn inspected(space: &Space) -> Space {
    let mut space = space.clone();
    if let TargetConfig::Binaries(binaries) = &mut space.target {
        binaries.lacks_failpoints = !has_failpoints(&binaries.tikv_server);
        // With `--stress` the groups are absent, and every round draws them.
        binaries.stress.get_or_insert_with(|| plan::stress::Stress {
            tikv_version: None,
            groups: Some(Vec::new()),
        });
    }
    space
}
