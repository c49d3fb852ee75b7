//! The flags of `replay`.

use crate::{
    cli::{
        EndingArgs,
        flags::{named::NamedArgs, watching::WatchingArgs},
    },
    failure::{Exit, Failure},
};
use clap::Args;
use harness::OutputOptions;
use judge::Verdict;
use plan::{Plan, PlanSource, Request};
use run_directory::RunDirectory;
use std::path::{Path, PathBuf};
use targets::preflight::survey::{Survey, survey_plan};

/// The flags of `replay`.
#[derive(Debug, Args)]
#[command(after_long_help = Exit::table())]
pub struct ReplayArgs {
    /// A run (its directory, one of its files or its archive), or a plan
    pub run: PathBuf,
    /// Number of runs; prints how many of them failed, and whether in the same way as the given run
    #[arg(long, value_name = "N", value_parser = clap::value_parser!(u32).range(1..=10_000))]
    #[arg(alias = "test-count", conflicts_with_all = ["live", "metrics", "tui"])]
    pub times: Option<u32>,
    /// Run in virtual time, regardless of the plan's target
    #[arg(long, conflicts_with_all = ["live", "metrics", "tui"])]
    pub simulate: bool,
    /// Stop at the first failure; =false to run the whole plan [default: as the given run did, or
    /// with --times at its failure]
    #[arg(long, value_name = "BOOL", num_args = 0..=1, require_equals = true)]
    #[arg(default_missing_value = "true")]
    #[arg(value_parser = clap::builder::BoolishValueParser::new())]
    pub fail_fast: Option<bool>,
    /// Programs and hosts of the plan
    #[command(flatten)]
    pub named: NamedArgs,
    /// The live page, the terminal screen and the metrics
    #[command(flatten)]
    pub watching: WatchingArgs,
    /// The ending's form
    #[command(flatten)]
    pub ending: EndingArgs,
    /// Directory for runs
    #[arg(long, value_name = "DIR", default_value = "runs", help_heading = None)]
    pub runs_dir: PathBuf,
}

impl ReplayArgs {
    /// Returns true if the replay stops at its first failure. Episodes are all replayed.
    fn fails_fast(&self, plan: &Plan, original: Option<&Verdict>) -> bool {
        self.fail_fast.unwrap_or_else(|| {
            !plan.traits().continues_after_failure
                && original.is_some_and(campaigns::replay::failed_fast)
        })
    }

    /// Returns the options of the output. With `--times` no single run is shown.
    pub fn output_options(&self) -> OutputOptions {
        match self.times {
            None => self.watching.output_options(self.ending),
            Some(_) => OutputOptions::default(),
        }
    }

    /// Returns the plan to execute, and the survey of its target.
    pub fn plan(&self) -> Result<(Plan, Survey), Failure> {
        let (mut plan, survey) = survey_plan(stored(&self.run, self.simulate, &self.named)?)?;
        plan.execution.source = PlanSource::Replay;
        let original = text::complain(Verdict::read(&RunDirectory::at(self.run.clone()))).flatten();
        plan.execution.fail_fast = self.fails_fast(&plan, original.as_ref());
        plan.execution.stops_at_known =
            original.as_ref().is_some_and(campaigns::replay::has_only_known_bugs);
        if self.times.is_some() && self.fail_fast != Some(false) {
            campaigns::replay::aim(&mut plan, &self.run);
            plan.execution.fail_fast |= self.fail_fast.is_some();
        }
        Ok((plan, survey))
    }
}

/// Returns the plan's path of a run directory, or the file itself.
pub fn plan_file(path: &Path) -> PathBuf {
    if path.is_dir() { path.join("plan.json") } else { path.to_owned() }
}

/// Returns a stored plan, with the programs and hosts that the flags name.
pub fn stored(path: &Path, simulate: bool, named: &NamedArgs) -> Result<Plan, Failure> {
    let request = Request { simulate, ..Request::default() };
    let mut plan = request.stored(path)?;
    named.name_in(&mut plan)?;
    Ok(plan)
}
