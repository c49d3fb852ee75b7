//! The flags of `nightly`.

use crate::{
    cli::{flags::target_words::TargetWords, parse_ms},
    failure::{Exit, Failure},
};
use campaigns::{
    ExitCodes,
    nightly::{ChosenSettings, MergeOptions, NightSettings, NightlyOptions, Span},
};
use clap::{Args, Subcommand};
use histories::Shard;
use std::path::PathBuf;

/// The flags of `nightly`.
#[derive(Debug, Args)]
#[command(after_long_help = Exit::table(), args_conflicts_with_subcommands = true)]
pub struct NightlyArgs {
    /// The subcommand, if it is not a night that is wanted.
    #[command(subcommand)]
    pub command: Option<NightlyCommand>,
    /// Settings file (docs/nightly-reference.md)
    #[arg(long, value_name = "FILE")]
    pub config: Option<PathBuf>,
    /// Total time limit, including the self-test except with --shard (seconds, or with a unit: 10m,
    /// 6h) [default: 1h]
    #[arg(long = "time-limit", alias = "budget", value_name = "TIME", value_parser = parse_ms)]
    pub budget: Option<u64>,
    /// Number of clusters that run at once; allow two cores for each [default: as many as the idle
    /// cores and the memory allow, up to 8]
    #[arg(long, value_name = "N", value_parser = clap::value_parser!(u16).range(1..=64))]
    pub jobs: Option<u16>,
    /// Random seed of the order and of every run [default: random, and printed]
    #[arg(long)]
    pub seed: Option<u64>,
    /// Output directory, with one subdirectory per nightly run; failed plans are kept here and
    /// retried first
    #[arg(long, value_name = "DIR", default_value = "nights")]
    pub out: PathBuf,
    /// Directory that also records the coverage
    #[arg(long, value_name = "DIR", default_value = "runs")]
    pub runs_dir: PathBuf,
    /// Run the I-th of N equal parts of the tests (docs/many-machines.md)
    #[arg(long, value_name = "I/N", requires = "seed")]
    pub shard: Option<Shard>,
    /// Start a new nightly run instead of resuming an interrupted one
    #[arg(long)]
    pub fresh: bool,
    /// Also print failures as GitHub Actions annotations
    #[arg(long)]
    pub github_annotations: bool,
    /// Known bugs that this build fixes, separated by commas: run their plans first, and fail if one
    /// appears (docs/track-record.md)
    #[arg(long, value_name = "BUGS", value_delimiter = ',')]
    pub fixed: Vec<String>,
    /// Also test this client program, with interleavings and raw sequences (docs/clients.md)
    #[arg(long, value_name = "COMMAND", hide_short_help = true)]
    pub client_command: Option<String>,
    /// A good build, on which each new failure's reproducer also runs
    ///
    /// It is a directory with tikv-server and pd-server, a release (v8.5.7), a target as in
    /// --config, or an older client program.
    #[arg(long, value_name = "TARGET")]
    pub baseline: Option<String>,
    /// List the runs that would fit in the time limit, and run nothing
    #[arg(long)]
    pub dry_run: bool,
    /// The cluster under test: --target replaces the targets of --config, other flags add to them
    #[command(flatten)]
    pub target: TargetWords,
}

/// The subcommands of `nightly`.
#[derive(Debug, Subcommand)]
pub enum NightlyCommand {
    /// Merge the shards of `nightly`, `fuzz` or `simulate --runs` into one result
    Merge(MergeArgs),
}

/// The flags of `nightly merge`.
#[derive(Debug, Args)]
#[command(after_long_help = Exit::table())]
pub struct MergeArgs {
    /// Shard directories: a nightly run, the --out of `nightly` (its latest run is used), or the
    /// --runs-dir of `fuzz` or `simulate`
    #[arg(required = true, value_name = "DIR")]
    pub shards: Vec<PathBuf>,
    /// Output directory; its coverage.json records the merged runs
    #[arg(long, value_name = "DIR", default_value = "nights")]
    pub out: PathBuf,
    /// Also print failures as GitHub Actions annotations
    #[arg(long)]
    pub github_annotations: bool,
}

/// The codes that a night reads from its runs, and writes into its summary.
const EXIT_CODES: ExitCodes = ExitCodes(|end| Exit::from(end).code());

impl NightlyArgs {
    /// Returns the night with checked settings.
    pub fn options(&self) -> Result<NightlyOptions, Failure> {
        let ChosenSettings { mut settings, fixed, jobs, triage, baseline, disk_limit } =
            NightSettings::chosen(self.config.as_deref(), &self.target.0)?;
        if let Some(ms) = self.budget {
            settings.budget = Span { ms };
        }
        settings.client_command = self.client_command.clone().or(settings.client_command);
        settings.check()?;
        let mut options =
            NightlyOptions::new(settings, self.out.clone(), self.runs_dir.clone(), EXIT_CODES);
        options.fixed = [fixed, self.fixed.clone()].concat();
        options.fixed.sort();
        options.fixed.dedup();
        options.jobs = self.jobs.map(usize::from).or(jobs);
        options.triage = triage.unwrap_or(true);
        options.baseline = self.baseline.clone().or(baseline).filter(|it| !it.trim().is_empty());
        options.disk_limit = disk_limit;
        options.dry_run = self.dry_run;
        options.seed = self.seed;
        options.fresh = self.fresh;
        options.shard = self.shard.unwrap_or_default();
        options.github_annotations = self.github_annotations;
        Ok(options)
    }
}

impl MergeArgs {
    /// Returns the options of the merge.
    pub fn options(&self) -> MergeOptions {
        let mut options = MergeOptions::new(self.shards.clone(), self.out.clone(), EXIT_CODES);
        options.github_annotations = self.github_annotations;
        options
    }
}
