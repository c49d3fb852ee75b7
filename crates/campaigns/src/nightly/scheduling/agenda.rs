//! Lists what a nightly run has to run, for the [`Agenda`]: declared fixes, earlier failures, known
//! issues, and the matrix with its rounds.

use super::known_bugs;
use crate::{
    CampaignError,
    agenda::{Agenda, Costs, Cut, Limit, Test, Tests},
    attempts::{OtherSettings, on_build},
    ledger::{Build, Record, Role, Skip, Skipped, Step},
    nightly::{
        records::{
            bugs::{Bug, Bugs},
            failing_plans::{FailingPlan, FailingPlans},
            header::NightHeader,
            nights::{earlier::Earlier, past::PastNight},
            summarize::probes::{ProbedBuild, earlier_rows},
        },
        settings::{Origin, ParsedSettings, cells, matrix::Matrix, swept, targets::Targets},
    },
};
use plan::{
    Plan,
    config::{ServerSetting, TargetConfig},
};
use std::collections::BTreeSet;

/// What the steps of a nightly run follow from.
pub struct Sources<'a> {
    /// Its settings have the user's whole commands.
    pub header: &'a NightHeader,
    /// The rows before an interruption.
    pub rows: &'a [Record],
    pub matrix: &'a Matrix,
    pub targets: &'a Targets,
    pub past: &'a [PastNight],
    pub bugs: &'a Bugs,
    pub failing: &'a FailingPlans,
    pub parsed: &'a ParsedSettings,
    /// The names of the saved plans whose bugs triage runs, so that they need no test.
    pub triaged_plans: &'a BTreeSet<String>,
}

/// The circumstances in which a saved plan has failed.
#[derive(Default)]
struct Failed {
    origin: Option<Origin>,
    /// The known issue that it was to show.
    issue: Option<String>,
    /// Each list of server settings that the user had then.
    settings: Vec<Vec<ServerSetting>>,
}

impl Sources<'_> {
    /// Returns the agenda, and the steps that cannot be on it.
    pub fn agenda(&self) -> Result<(Agenda, Vec<Skipped>), CampaignError> {
        let Self { header, rows, matrix, parsed, .. } = *self;
        let settings = &header.settings;
        let earlier = Earlier::of(self.past);
        let mut tests = Tests { had: self.probes_had(), ..Tests::default() };
        let mut skipped = Vec::new();
        for fix in swept::fixes(settings, &header.fixed, header.seed, parsed)? {
            match fix {
                Ok(test) => tests.required.push(test),
                Err(impossible) => skipped.push(impossible),
            }
        }
        matrix.add_to(&mut tests);

        let mut known = cells::known_tests(settings, header.seed, parsed)?;
        let is_declared = |step: &Step| {
            settings.known_issues.iter().any(|issue| Some(&*issue.name) == step.reproduces())
        };
        // The runs of the registry's bugs are among the built-in tests, which a matrix replaces.
        known.retain(|test| is_declared(&test.step) || settings.sweep == Some(true));
        known.extend(known_bugs::tests(self.bugs, header, self.targets, parsed));
        let (upstream_fixes, known): (Vec<_>, Vec<_>) =
            known.into_iter().partition(|test| matches!(test.step.role, Role::Fix { .. }));
        tests.required.extend(upstream_fixes);

        let mut saved = self.failing.all();
        saved.sort_by_cached_key(|plan| earlier.last_pass(&plan.label()));
        let bugs_by_plan = self.bugs.by_plan();
        for plan in saved.iter().filter(|plan| self.is_due(plan)) {
            let bugs = bugs_by_plan.get(&*plan.name).map_or_default(Vec::as_slice);
            let is_fixed = !bugs.is_empty() && bugs.iter().all(|bug| bug.is_resolved());
            let is_reproducer = self.bugs.0.get(&plan.name).is_some_and(Bug::is_followed);
            // Otherwise a failed job would pass the next time only because other tests ran.
            let is_open = is_reproducer || earlier.last_pass(&plan.label()).is_none();
            match self.retry(plan, self.failure_of(plan, bugs), is_fixed) {
                Ok(test) if is_open && !is_fixed => tests.required.push(test),
                Ok(test) => tests.repetitions.push(test),
                Err(unusable) => skipped.push(unusable),
            }
        }
        tests.repetitions.extend(known);
        tests.repetitions.sort_by_key(|test| earlier.last_run(&test.cell.label));
        tests.tried = earlier.tried;

        let limit = Limit { ms: settings.budget.ms, shard: header.shard, cut: Cut::None };
        let ended = rows.iter().map(Record::ended).collect();
        Ok((Agenda::new(limit, tests, matrix.rounds.clone(), self.costs(), ended), skipped))
    }

    /// Returns what the runs of earlier nights have cost.
    pub fn costs(&self) -> Costs {
        let mut costs = Costs::default();
        for row in earlier_rows(self.past) {
            costs.add(&row.ended());
        }
        costs
    }

    /// Returns the labels of the probes that tonight's builds have had in earlier nights.
    fn probes_had(&self) -> BTreeSet<String> {
        let mut had = BTreeSet::new();
        if self.past.is_empty() {
            return had;
        }
        let mut targets = BTreeSet::new();
        for test in self.matrix.tests() {
            let is_probe = matches!(test.step.role, Role::Probe { .. });
            if is_probe && targets.insert(test.step.target.clone()) {
                let builds = [self.targets.builds(&test), Build::all_wrapped()].concat();
                let build =
                    ProbedBuild::of(&builds, &test.cell.plan.config.cluster.defects_shown());
                had.extend(build.probes_had(&test.step.target, earlier_rows(self.past)));
            }
        }
        had
    }

    fn is_due(&self, saved: &FailingPlan) -> bool {
        let label = saved.label();
        if !self.header.shard.has_name(saved.name.as_bytes()) {
            text::note(format_args!("{label} belongs to another shard"));
            return false;
        }
        if self.triaged_plans.contains(&saved.name) {
            return false;
        }
        // A plan that failed first in this very night is not an earlier failure.
        !self.rows.iter().any(|row| {
            row.saved.as_ref() == Some(&saved.name)
                || row.plan_name() == saved.first_run()
                || row.label == label
        })
    }

    /// `bugs` are those that the plan has shown.
    fn failure_of(&self, saved: &FailingPlan, bugs: &[&Bug]) -> Failed {
        if let Some(bug) = bugs.iter().min_by_key(|bug| bug.key != saved.name) {
            let is_gone = |origin| self.targets.successor(origin).is_none();
            let target =
                bug.targets.iter().min_by_key(|it| (it.fixed.is_some(), is_gone(&it.origin)));
            let origin = target.map(|target| target.origin.clone());
            return Failed { origin, issue: bug.issue.clone(), settings: bug.settings.clone() };
        }
        // The plan of an error has no record.
        let is_own =
            |row: &&Record| row.plan_name() == saved.first_run() || row.label == saved.label();
        let last = self.past.iter().rev().find_map(|night| {
            let step = &night.rows.iter().find(is_own)?.step;
            let origin =
                (!step.target.is_empty()).then(|| Origin::named(&night.settings, &step.target));
            let settings =
                origin.iter().map(|own| night.header().settings_of(own.number)).collect();
            Some(Failed { origin, issue: step.reproduces().map(Into::into), settings })
        });
        last.unwrap_or_default()
    }

    /// Returns the replay of a saved plan on the target that showed its failure, with tonight's
    /// server settings. That of a fixed bug counts as a probe.
    fn retry(&self, saved: &FailingPlan, failed: Failed, is_fixed: bool) -> Result<Test, Skipped> {
        let Failed { origin, issue, settings } = failed;
        let origin = origin.as_ref();
        let step = Step::from(Role::EarlierFailure { issue });
        let unusable = |why| {
            let skipped =
                Skipped { label: saved.label(), step: step.clone(), reason: Skip::Unusable(why) };
            text::note(format_args!("{} {}", skipped.label, skipped.reason));
            skipped
        };
        let mut plan = Plan::read(&saved.path).map_err(|it| unusable(it.to_string()))?;
        let retry = self.targets.retry(&plan.config, origin).map_err(unusable)?;
        let successor = origin.and_then(|it| self.targets.successor(it));
        let name = successor.map_or_default(|it| self.header.settings.target_name(it.number));
        let target = retry.target.map_or(&name, |it| &it.name);
        let defects = origin.and_then(|it| self.targets.defects_after(it, &plan.config));
        let current = retry.target.map_or(&[][..], |target| target.config.settings());
        let tonight = OtherSettings::between(&settings, current).applied_to(plan.clone());
        if is_fixed || defects.is_some() || tonight != plan {
            let build = self.targets.build_for(&plan.config, origin).map_err(unusable)?;
            let mut plan = on_build(&tonight, &build).map_err(unusable)?;
            plan.execution.fail_fast = self.header.settings.fails_fast(&plan);
            let role = if is_fixed { Role::Probe { name: saved.label() } } else { step.role };
            return Ok(Test::of_plan(saved.label(), Step::new(role, target), plan));
        }
        // The replay reads the file, and takes from the flags all but a playground's version.
        if let Some(own) =
            retry.target.filter(|it| !matches!(it.config, TargetConfig::Playground(_)))
        {
            plan.config.target = own.config.clone();
        }
        plan.config.workload.client_command = retry.client;
        let mut arguments = vec!["replay".into(), saved.path.display().to_string()];
        arguments.extend(self.header.settings.fails_fast(&plan).then(|| "--fail-fast".into()));
        let mut test = Test::of_plan(saved.label(), Step::new(step.role, target), plan);
        test.cell.arguments = [arguments, retry.flags].concat();
        Ok(test)
    }
}
