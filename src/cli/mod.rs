//! The command line: the arguments of the [`commands`], the [`flags`] that they share, their
//! [`parsing`], and the [`help`].
//!
//! In: the arguments. Out: a [`Command`]. Wrong usage is one sentence and exit code 64, never a
//! run.

mod applicable;
mod commands;
pub mod flags;
mod help;
pub mod parsing;
mod running;
#[cfg(test)]
mod tests;
pub mod values;

pub(crate) use commands::{
    clusters::{
        cluster::{
            ChosenArgs, CleanArgs, ClusterArgs, ClusterCommand, DownArgs, StatusArgs, UpArgs,
        },
        count::CountArgs,
        heal::HealArgs,
        ycsb::YcsbArgs,
    },
    preflight::{doctor::DoctorArgs, target_check::TargetCheckArgs},
    results::{
        check::{CheckArgs, EngineName},
        coverage::CoverageArgs,
        export::ExportArgs,
        minimize::MinimizeArgs,
        report::ReportArgs,
        serve::ServeArgs,
        verify::VerifyArgs,
    },
    running::{
        monitor::MonitorArgs,
        plan::PlanArgs,
        replay::ReplayArgs,
        scenario::ScenarioArgs,
        simulate::SimulateArgs,
        test::{RUNS_TRIED, TestArgs},
    },
    searching::{
        bisect::BisectArgs,
        fuzz::FuzzArgs,
        nightly::{NightlyArgs, NightlyCommand},
        self_test::SelfTestArgs,
        shrink::ShrinkArgs,
        when::WhenArgs,
    },
    shell::{CompletionsArgs, ManArgs},
};
pub use flags::{ending::EndingArgs, pd::PdFlags, reading::ReadArgs, target::on_path};
#[cfg(test)]
pub use parsing::arguments::parse_from;
pub use plan::config::times::parse_ms;

use campaigns::attempts::Handover;
use clap::{Args, Parser, Subcommand};
use std::path::PathBuf;
use values::suggested;

/// The version, with the commit if the build knew it.
pub const VERSION: &str = env!("VERSION_WITH_COMMIT");

/// The parsed command line.
#[derive(Debug, Parser)]
#[command(name = "jepsen-tikv", version = VERSION)]
#[command(about = "Jepsen-style tester for TiKV: injects faults and checks that it stays correct")]
pub struct Cli {
    /// The amount of messages beside the results
    #[command(flatten)]
    pub verbosity: Verbosity,
    /// TOML file with flag defaults, one table per command: `[test] stores = 3`
    #[arg(long, global = true, value_name = "FILE", help_heading = "Global options")]
    #[arg(hide_short_help = true)]
    pub config: Option<PathBuf>,
    /// The subcommand.
    #[command(subcommand)]
    pub command: Command,
}

/// The amount and form of messages beside the results.
#[derive(Debug, Args)]
pub struct Verbosity {
    /// Log more to stderr: -v for the tester, -vv also for its libraries
    #[arg(short, long, global = true, action = clap::ArgAction::Count, conflicts_with = "quiet")]
    #[arg(help_heading = "Output")]
    pub verbose: u8,
    /// Print only results and errors
    #[arg(short, long, global = true, help_heading = "Output")]
    pub quiet: bool,
    /// Format of log lines on stderr
    #[arg(long, global = true, value_enum, value_name = "FORMAT", default_value = "text")]
    #[arg(help_heading = "Global options", hide_short_help = true)]
    pub log_format: LogFormat,
}

/// The form of log lines.
#[derive(Debug, Clone, Copy, PartialEq, Eq, clap::ValueEnum)]
pub enum LogFormat {
    /// Human-readable text
    Text,
    /// One JSON object per line
    Json,
}

/// The subcommands of the program.
#[derive(Debug, Subcommand)]
pub enum Command {
    /// Run clients and faults against a cluster, then check the history
    Test(Box<TestArgs>),
    /// Start, inspect, pause, kill and stop an embedded cluster for other clients
    Cluster(ClusterArgs),
    /// Load records as `go-ycsb load tikv` does
    Load(YcsbArgs),
    /// Run a workload as `go-ycsb run tikv` does
    Ycsb(YcsbArgs),
    /// Count the distinct keys in all regions
    Count(CountArgs),
    /// Run a scenario of TiKV's fault tolerance walk-through, and check its result
    Scenario(Box<ScenarioArgs>),
    /// Write a plan, validate an edited one, or print the format's schema
    Plan(PlanArgs),
    /// Run the plan of an earlier run again
    Replay(ReplayArgs),
    /// Run random plans until one fails
    Fuzz(Box<FuzzArgs>),
    /// Run a plan as a deterministic simulation, in virtual time
    Simulate(Box<SimulateArgs>),
    /// Find the smallest plan that reproduces a run's failure
    Shrink(ShrinkArgs),
    /// Find the first version of TiKV on which a plan fails
    Bisect(BisectArgs),
    /// Find the moment at which a run's failure became inevitable
    When(WhenArgs),
    /// Find the smallest part of a history that is still not linearizable
    Minimize(MinimizeArgs),
    /// Write the report of a run or a history, or list its operations and faults
    Report(ReportArgs),
    /// Browse and compare runs in a browser
    Serve(ServeArgs),
    /// Check recorded histories offline
    #[command(alias = "analyze")]
    Check(CheckArgs),
    /// Verify the proof of a verdict, independently of the checker
    Verify(VerifyArgs),
    /// Export a run as a .zip, or a history as EDN for Jepsen and Knossos, or as Parquet
    Export(ExportArgs),
    /// Clean up after a killed tester: undo its faults, stop leftover processes
    Heal(HealArgs),
    /// Try each operation and fault that a target supports, once
    TargetCheck(Box<TargetCheckArgs>),
    /// List the faults: what each does, what it needs, and on which targets it works
    Nemeses {
        /// Print a table of faults by target, with and without root (Markdown)
        #[arg(long)]
        matrix: bool,
        /// Print the manual's reference page of all faults (Markdown)
        #[arg(long, conflicts_with = "matrix")]
        reference: bool,
    },
    /// List the embedded cluster's defects, or show the run that catches one
    Defects {
        /// Show the details of this defect
        #[arg(value_parser = suggested::Suggested(suggested::defect_names))]
        #[arg(hide_possible_values = true)]
        name: Option<String>,
    },
    /// Show that the tester catches every defect, without false positives
    SelfTest(SelfTestArgs),
    /// Check whether this machine can run tests, and what limits them
    Doctor(DoctorArgs),
    /// Print a shell completion script
    Completions(CompletionsArgs),
    /// Print the manual page, or write one for every command
    Man(ManArgs),
    /// Show which faults, operations and outcomes were and were not tested
    Coverage(CoverageArgs),
    /// Run the self-test, earlier failures and a broad set of tests, within a time limit
    Nightly(Box<NightlyArgs>),
    /// Check a running cluster continuously, with few operations and no faults
    Monitor(Box<MonitorArgs>),
    /// Measure what recording costs (docs/benchmarks.md)
    #[command(hide = true)]
    BenchRecording(Box<TestArgs>),
    /// Supervise a detached cluster
    #[command(hide = true)]
    InternalSupervisor(InternalSupervisorArgs),
    /// Execute the plan of a run directory
    #[command(hide = true)]
    InternalRun(InternalRunArgs),
    /// Execute the runs listed on standard input, reusing one cluster where possible
    #[command(hide = true)]
    InternalRuns(InternalRunArgs),
    /// Execute a tester's operations with the direct client
    #[command(hide = true)]
    InternalClient,
    /// Execute the requests of episodes with tikv-client
    #[command(hide = true)]
    InternalTikvClient,
    /// Exec another program, which exits when the tester does
    #[command(hide = true)]
    InternalExec(targets::kinds::local_cluster::internal::ExecArgs),
    /// Try to mount a disk
    #[command(hide = true)]
    InternalProbe(targets::kinds::local_cluster::internal::ProbeArgs),
    /// Serve as a PD of the embedded cluster
    #[command(hide = true)]
    InternalPd(targets::kinds::local_cluster::internal::PdArgs),
    /// Serve as a store of the embedded cluster
    #[command(hide = true)]
    InternalStore(targets::kinds::local_cluster::internal::StoreArgs),
}

impl Command {
    /// Returns true for a process of the embedded cluster, whose log is its stderr.
    pub fn logs_by_itself(&self) -> bool {
        matches!(self, Self::InternalPd(_) | Self::InternalStore(_))
    }
}

/// The argument of `internal-run` and `internal-runs`.
#[derive(Debug, Clone, Args)]
pub struct InternalRunArgs {
    /// A run directory that contains only its plan, or the directory for the runs' clusters.
    pub directory: PathBuf,
    /// What the plan's file leaves out, and the options of the output.
    #[arg(long, value_name = "JSON", value_parser = |text: &str| serde_json::from_str::<Handover>(text))]
    pub unstored: Option<Handover>,
}

/// The argument of `internal-supervisor`: the rest comes through its standard input.
#[derive(Debug, Args)]
pub struct InternalSupervisorArgs {
    /// The cluster's directory, which identifies this process in process listings.
    pub directory: PathBuf,
}
