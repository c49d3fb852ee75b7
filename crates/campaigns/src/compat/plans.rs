//! Adapters for what described a run by less than its plan.

use crate::{
    CampaignError, CommandEnd, ExitCodes,
    attempts::{
        children::{ChildEnd, Children},
        held::{HeldCluster, Request},
    },
    nightly::{
        self, MergeOptions, NightSettings, NightlyOptions,
        matrix::{self, Cell, Matrix},
    },
};
use histories::Shard;
use plan::{Execution, Plan, config::Config};
use run_directory::RunDirectory;
use serde::{Deserialize, Serialize};
use std::{path::PathBuf, time::Duration};

/// Parses a command line that begins with `test` into a configuration, without the plan's options.
#[deprecated(note = "use `ReadPlan`, which loses no option")]
pub type ReadFlags = fn(&[String]) -> Result<Config, String>;

fn planning(read: ReadFlags) -> impl Fn(&[String]) -> Result<Plan, String> {
    move |words| {
        let mut plan = Plan::draw(read(words)?).map_err(|error| error.to_string())?;
        let has = |flag| words.iter().any(|word| word.starts_with(flag));
        plan.execution.fail_fast = has("--fail-fast");
        plan.execution.free_interval = !has("--nemesis-interval");
        plan.execution.free_pause_max = !has("--pause-ms-max");
        Ok(plan)
    }
}

/// The options of a nightly run.
#[derive(Debug)]
#[deprecated(note = "use `NightlyOptions`")]
pub struct Nightly {
    /// The settings of the runs.
    pub settings: NightSettings,
    /// True if the user chose some of the settings.
    pub has_chosen: bool,
    /// The seed of all random choices; `None` = drawn.
    pub seed: Option<u64>,
    /// The folder of all nightly runs.
    pub out: PathBuf,
    /// The folder whose `coverage.json` counts the runs.
    pub runs_dir: PathBuf,
    /// True to start anew even if the last nightly run was interrupted.
    pub fresh: bool,
    /// This machine's part.
    pub shard: Shard,
    /// True to report failures in GitHub's form, too.
    pub github_annotations: bool,
    /// The parser of a cell's flags.
    pub read_flags: ReadFlags,
    /// The program's exit codes.
    pub exit_codes: ExitCodes,
}

/// Starts or resumes a nightly run.
#[deprecated(note = "use `nightly::run`")]
pub fn command(args: &Nightly) -> Result<CommandEnd, CampaignError> {
    let Nightly { has_chosen, seed, fresh, shard, github_annotations, exit_codes, .. } = *args;
    let (settings, out, runs_dir) =
        (args.settings.clone(), args.out.clone(), args.runs_dir.clone());
    let options = NightlyOptions {
        settings,
        has_chosen,
        seed,
        out,
        runs_dir,
        fresh,
        shard,
        github_annotations,
        exit_codes,
        fixed: Vec::new(),
        dry_run: false,
        jobs: 1,
        triage: true,
        baseline: None,
        disk_limit: None,
    };
    nightly::run(&options, &planning(args.read_flags))
}

/// The options of a merge.
#[derive(Debug)]
#[deprecated(note = "use `MergeOptions`")]
pub struct Merging {
    /// The folders of the shards.
    pub shards: Vec<PathBuf>,
    /// The folder of nightly runs that gets the merged one.
    pub out: PathBuf,
    /// True to report failures in GitHub's form, too.
    pub github_annotations: bool,
    /// The parser of a cell's flags.
    pub read_flags: ReadFlags,
    /// The program's exit codes.
    pub exit_codes: ExitCodes,
}

/// Merges the shards of `nightly`, `fuzz` or `simulate`.
#[deprecated(note = "use `nightly::merge_shards`")]
pub fn merge(args: &Merging) -> Result<CommandEnd, CampaignError> {
    let mut options = MergeOptions::new(args.shards.clone(), args.out.clone(), args.exit_codes);
    options.github_annotations = args.github_annotations;
    nightly::merge_shards(&options, &planning(args.read_flags))
}

/// Combines the axes of the settings.
#[deprecated(note = "use `matrix::combine`")]
pub fn of(settings: &NightSettings, seed: u64, read: ReadFlags) -> Result<Matrix, CampaignError> {
    matrix::combine(settings, seed, &planning(read))
}

/// Returns the runs that show known issues.
#[deprecated(note = "use `matrix::known_cells`")]
pub fn of_known(
    settings: &NightSettings,
    seed: u64,
    read: ReadFlags,
) -> Result<Vec<Cell>, CampaignError> {
    matrix::known_cells(settings, seed, &planning(read))
}

/// Returns the flags for what a plan may not choose.
#[deprecated(note = "use `matrix::replay_flags`")]
pub fn named_words(
    settings: &NightSettings,
    config: &Config,
    read: ReadFlags,
) -> Option<Vec<String>> {
    matrix::replay_flags(settings, config, &planning(read))
}

/// A run for a [`HeldCluster`].
#[derive(Debug, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case", deny_unknown_fields)]
#[deprecated(note = "use `Attempts::make_held`, with `Plan::execution`")]
pub struct Order {
    /// The run directory, which has a plan.
    pub run: PathBuf,
    /// The file for the run's output.
    pub output: PathBuf,
    /// True to end the run at its first violation.
    pub fail_fast: bool,
    /// True if the time between faults may follow the target's pace.
    pub free_interval: bool,
    /// True if the longest pause may follow the target's pace.
    pub free_pause_max: bool,
}

impl Order {
    /// The order to run a plan as it is.
    pub fn of(run: &RunDirectory, output: PathBuf) -> Self {
        let run = run.path().to_owned();
        Self { run, output, fail_fast: false, free_interval: false, free_pause_max: false }
    }
}

impl HeldCluster {
    /// Executes a run. `None` if this program was interrupted before or meanwhile.
    #[deprecated(note = "use `Attempts::make_held`")]
    pub fn run(
        &mut self,
        children: &Children,
        order: &Order,
        time_max: Duration,
    ) -> Result<Option<ChildEnd>, CampaignError> {
        let mut execution = Execution::default();
        (execution.fail_fast, execution.free_interval, execution.free_pause_max) =
            (order.fail_fast, order.free_interval, order.free_pause_max);
        let (run, output) = (order.run.clone(), order.output.clone());
        self.execute(
            children,
            &Request { run, output, unstored: execution.into(), reuse: None },
            time_max,
        )
    }
}
