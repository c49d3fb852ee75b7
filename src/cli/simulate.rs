//! The flags of `simulate`: those of `test`, or a plan.

use super::TestArgs;
use crate::failure::{Exit, Failure};
use clap::{Arg, ArgMatches, Args, Command, parser::ValueSource};
use histories::Shard;
use plan::{
    Plan, Request,
    config::{ClientName, TargetConfig},
};
use std::path::PathBuf;

/// The flags of `simulate`.
#[derive(Debug, Args)]
#[command(after_long_help = Exit::table())]
pub struct SimulateArgs {
    /// A plan.json or a run directory, in place of the flags below
    ///
    /// Without it, the plan is generated from the flags below. With it, only --seed, --fail-fast
    /// and --runs-dir apply.
    pub plan: Option<PathBuf>,
    /// Number of runs, with consecutive seeds from --seed; prints how many failed
    #[arg(long, value_name = "N", conflicts_with_all = ["json", "details", "per_key"])]
    #[arg(value_parser = clap::value_parser!(u64).range(1..=1_000_000))]
    pub runs: Option<u64>,
    /// Execute the I-th of N equal parts of the runs (docs/many-machines.md)
    #[arg(long, value_name = "I/N", requires_all = ["runs", "seed"], hide_short_help = true)]
    pub shard: Option<Shard>,
    /// The flags that make a plan
    #[command(flatten)]
    pub test: TestArgs,
}

impl SimulateArgs {
    /// Returns the plan.
    pub fn plan(&self) -> Result<Plan, Failure> {
        if let Some(path) = &self.plan {
            let mut it = Request::default();
            (it.simulate, it.seed, it.execution) = (true, self.test.seed, self.test.execution());
            return Ok(it.stored(path)?);
        }
        let (mut request, mut config) = (self.test.request()?, self.test.config()?);
        if config.target != TargetConfig::Embedded {
            return Err(Failure::usage(
                "a simulation uses its own cluster: omit --target, or use jepsen-tikv test",
            ));
        }
        (request.simulate, config.target) = (true, TargetConfig::Simulated);
        config.workload.check_transport(&config.target)?;
        let client = config.workload.client;
        let plan = request.plan(config)?;
        // The defaults are those of the named client, and a released seed must keep its plan.
        let lacks_chasers = matches!(client, ClientName::Command | ClientName::TikvClientStock);
        if lacks_chasers && plan.has_chasers() && self.test.shape.regions.is_none() {
            terminal::note("warning: the client that you named still makes --regions default to 1");
        }
        self.test.warn_of_single_fault(&plan);
        Ok(plan)
    }
}

/// Flags of `test` that make sense only for runs in real time.
const OF_REAL_RUNS: [&str; 5] = ["rotate_keys", "history_segment", "live", "metrics", "tui"];

/// Flags for what a simulation lacks: another target, other clients, sockets, mounts, real TiKV and
/// real performance.
const OF_REAL_CLUSTERS: [&str; 17] = [
    "target",
    "client",
    "client_retries",
    "client_command",
    "lie",
    "transport",
    "pd_port",
    "store_port",
    "disk_faults",
    "zones",
    "keep_operators",
    "change_feed",
    "read_paths",
    "gc",
    "throughput_min",
    "p99_max",
    "recovery_max",
];

/// Returns true if a simulation ignores or rejects a flag that `test` takes for its embedded cluster
/// or its workload.
pub fn lacks(arg: &Arg) -> bool {
    let id = arg.get_id().as_str();
    let mut kinds = plan::kind::ALL.iter().filter_map(|it| it.flag);
    OF_REAL_RUNS.contains(&id)
        || OF_REAL_CLUSTERS.contains(&id)
        || kinds.any(|it| arg.get_long() == Some(it))
}

/// Warns about flags that a simulation ignores. They are no error, because scripts pass the same
/// flags to `test` and `simulate`.
pub fn warn_of_ignored_flags(matches: &ArgMatches) {
    let is_given = |id: &str| matches.value_source(id) == Some(ValueSource::CommandLine);
    let is_given_other_than = |id: &str, value: &str| {
        is_given(id) && matches.get_raw(id).into_iter().flatten().any(|given| given != value)
    };
    if is_given_other_than("client", "direct") || is_given_other_than("client_retries", "off") {
        terminal::note("warning: a simulation always uses --client direct");
    }
    for id in OF_REAL_RUNS.iter().filter(|id| is_given(id)) {
        let flag = id.replace('_', "-");
        terminal::note(format_args!("warning: a simulation ignores --{flag}"));
    }
}

/// Refuses flags that a plan would silently override.
pub fn refuse_flags_with_a_plan(command: &Command, matches: &ArgMatches) -> Result<(), Failure> {
    let is_given = |id: &str| matches.value_source(id) == Some(ValueSource::CommandLine);
    if !is_given("plan") {
        return Ok(());
    }
    let foreign = command.get_arguments().find(|argument| {
        let id = argument.get_id().as_str();
        let is_about_saying = argument.is_global_set();
        let own = [
            "plan",
            "seed",
            "runs_dir",
            "details",
            "json",
            "per_key",
            "runs",
            "shard",
            "fail_fast",
        ];
        !own.contains(&id) && !is_about_saying && is_given(id)
    });
    let Some(flag) = foreign.and_then(Arg::get_long) else { return Ok(()) };
    Err(Failure::usage(format!(
        "--{flag} cannot be used with a plan (only --seed, --fail-fast and --runs-dir can): edit \
         the plan, or omit it"
    )))
}
