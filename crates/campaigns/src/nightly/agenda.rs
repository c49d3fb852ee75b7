//! Lists what a nightly run has to run, for the [`Agenda`]: declared fixes, earlier failures, known
//! issues, and the matrix with its rounds.

use super::{
    bugs,
    earlier::{Earlier, PastNight},
    failing_plans::{FailingPlan, FailingPlans},
    journal::NightHeader,
    matrix::{self, Matrix, ReadPlan},
    open_bugs,
    outcome::NightRow,
    swept,
    targets::{Origin, Targets},
};
use crate::{
    CampaignError,
    agenda::{Agenda, Cut, Limit, Test, Tests},
    attempts::on_build,
    ledger::{Role, Skip, Skipped, Step},
};
use plan::{Plan, config::TargetConfig};

/// The shortest limit that repeats the registry's bugs of clients. They say nothing about TiKV.
const REGISTRY_FROM_MS: u64 = 3_600_000;

/// What the steps of a nightly run follow from.
pub struct Sources<'a> {
    /// Its settings have the user's whole commands.
    pub header: &'a NightHeader,
    /// The rows before an interruption.
    pub rows: &'a [NightRow],
    pub matrix: &'a Matrix,
    pub targets: &'a Targets,
    pub past: &'a [PastNight],
    pub failing: &'a FailingPlans,
    pub read: ReadPlan<'a>,
}

impl Sources<'_> {
    /// Returns the agenda, and the steps that cannot be on it.
    pub fn agenda(&self) -> Result<(Agenda, Vec<Skipped>), CampaignError> {
        let Self { header, rows, matrix, read, .. } = *self;
        let (settings, earlier) = (&header.settings, Earlier::of(self.past));
        let mut tests = Tests {
            tried: earlier.tried.clone(),
            rounds: matrix.rounds.clone(),
            ..Tests::default()
        };
        let (mut all, mut skipped) =
            (swept::fixes(settings, &header.fixed, header.seed, read)?, Vec::new());
        let (mut saved, bugs) = (self.failing.all(), bugs::of(self.past));
        saved.sort_by_cached_key(|it| earlier.last_pass(&it.label()));
        for plan in saved.iter().filter(|it| self.is_due(it)) {
            if open_bugs::is_fixed(plan, self.past, &bugs) {
                all.push(self.retry(plan, true));
                continue;
            }
            tests
                .unresolved
                .extend(earlier.last_pass(&plan.label()).is_none().then(|| plan.label()));
            all.push(self.retry(plan, false));
        }
        let mut known = matrix::known_tests(settings, header.seed, read)?;
        let is_declared = |step: &Step| {
            settings.known_issues.iter().any(|it| Some(&*it.name) == step.reproduces())
        };
        known.retain(|it| is_declared(&it.step) || settings.budget.ms >= REGISTRY_FROM_MS);
        known.sort_by_key(|it| earlier.last_run(&it.cell.label));
        for it in all {
            match it {
                Ok(test) => tests.listed.push(test),
                Err(it) => skipped.push(it),
            }
        }
        tests.listed.extend(known.into_iter().chain(matrix.tests()));
        let limit = Limit { ms: settings.budget.ms, shard: header.shard, cut: Cut::None };
        Ok((Agenda::new(limit, tests, rows.iter().map(NightRow::ended).collect()), skipped))
    }

    fn is_due(&self, saved: &FailingPlan) -> bool {
        let label = saved.label();
        if !self.header.shard.has_name(saved.name.as_bytes()) {
            text::note(format_args!("{label} belongs to another shard"));
            return false;
        }
        // A plan that failed first in this very night is not an earlier failure.
        !self.rows.iter().any(|row| row.plan_name() == saved.first_run() || row.label == label)
    }

    /// Returns the replay of a saved plan on the target that showed its failure. That of a fixed bug
    /// takes its turn among the probes.
    fn retry(&self, saved: &FailingPlan, is_fixed: bool) -> Result<Test, Skipped> {
        let first = self.past.iter().find_map(|night| {
            Some((night, night.rows.iter().find(|row| row.plan_name() == saved.first_run())?))
        });
        let origin = first.and_then(|(PastNight { settings, .. }, row)| {
            let number = (0..settings.targets.len())
                .find(|it| settings.target_name(*it) == row.step.target)?;
            Some(Origin { targets: &settings.targets, number })
        });
        let issue = first.and_then(|(_, row)| row.step.reproduces()).map(Into::into);
        let step = Step::from(Role::EarlierFailure { issue });
        let unusable = |why| {
            let skipped =
                Skipped { label: saved.label(), step: step.clone(), reason: Skip::Unusable(why) };
            text::note(format_args!("{} {}", skipped.label, skipped.reason));
            skipped
        };
        let mut plan = Plan::read(&saved.path).map_err(|it| unusable(it.to_string()))?;
        let retry = self.targets.retry(&plan.config, origin).map_err(unusable)?;
        let target = retry.target.map_or("", |it| &it.name);
        let defects = origin.and_then(|it| self.targets.defects_after(it));
        if is_fixed || defects.is_some() {
            let build = self.targets.build_for(&plan.config, origin).map_err(unusable)?;
            let mut plan = on_build(&plan, &build).map_err(unusable)?;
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
