//! Lists what a nightly run has to run, for the [`Agenda`]: declared fixes, earlier failures, known
//! issues, and the matrix with its rounds.

use super::known_bugs;
use crate::{
    CampaignError,
    agenda::{Agenda, Cut, Limit, Test, Tests},
    attempts::{OtherSettings, on_build},
    ledger::{Record, Role, Skip, Skipped, Step},
    nightly::{
        records::{
            bugs::{Bug, Bugs},
            failing_plans::{FailingPlan, FailingPlans},
            header::NightHeader,
            nights::{earlier::Earlier, past::PastNight},
        },
        settings::{Origin, ParsedSettings, cells, matrix::Matrix, swept, targets::Targets},
    },
};
use plan::{
    Plan,
    config::{ServerSetting, TargetConfig},
};

/// The shortest limit that repeats the registry's bugs of clients. They say nothing about TiKV.
const REGISTRY_FROM_MS: u64 = 3_600_000;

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
        let (settings, earlier) = (&header.settings, Earlier::of(self.past));
        let mut tests = Tests {
            tried: earlier.tried.clone(),
            rounds: matrix.rounds.clone(),
            ..Tests::default()
        };
        let (mut all, mut skipped) =
            (swept::fixes(settings, &header.fixed, header.seed, parsed)?, Vec::new());
        let mut saved = self.failing.all();
        saved.sort_by_cached_key(|it| earlier.last_pass(&it.label()));
        for plan in saved.iter().filter(|it| self.is_due(it)) {
            let label = plan.label();
            let is_fixed = self.bugs.are_resolved(&plan.name);
            if !is_fixed && self.bugs.0.get(&plan.name).is_some_and(Bug::is_followed) {
                tests.reproducers.push(label);
            } else if !is_fixed && earlier.last_pass(&label).is_none() {
                tests.unresolved.push(label);
            }
            all.push(self.retry(plan, is_fixed));
        }
        let mut known = cells::known_tests(settings, header.seed, parsed)?;
        let is_declared = |step: &Step| {
            settings.known_issues.iter().any(|it| Some(&*it.name) == step.reproduces())
        };
        known.retain(|it| is_declared(&it.step) || settings.budget.ms >= REGISTRY_FROM_MS);
        known.extend(known_bugs::tests(self.bugs, header, self.targets, parsed));
        known.sort_by_key(|it| earlier.last_run(&it.cell.label));
        for it in all {
            match it {
                Ok(test) => tests.listed.push(test),
                Err(it) => skipped.push(it),
            }
        }
        tests.listed.extend(known.into_iter().chain(matrix.tests()));
        let limit = Limit { ms: settings.budget.ms, shard: header.shard, cut: Cut::None };
        Ok((Agenda::new(limit, tests, rows.iter().map(Record::ended).collect()), skipped))
    }

    fn is_due(&self, saved: &FailingPlan) -> bool {
        let label = saved.label();
        if !self.header.shard.has_name(saved.name.as_bytes()) {
            text::note(format_args!("{label} belongs to another shard"));
            return false;
        }
        // A plan that failed first in this very night is not an earlier failure.
        !self.rows.iter().any(|row| {
            row.saved.as_ref() == Some(&saved.name)
                || row.plan_name() == saved.first_run()
                || row.label == label
        })
    }

    fn failure_of(&self, saved: &FailingPlan) -> Failed {
        if let Some(bug) = self.bugs.of_plan(&saved.name).min_by_key(|bug| bug.key != saved.name) {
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
    /// server settings. That of a fixed bug takes its turn among the probes.
    fn retry(&self, saved: &FailingPlan, is_fixed: bool) -> Result<Test, Skipped> {
        let Failed { origin, issue, settings } = self.failure_of(saved);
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
