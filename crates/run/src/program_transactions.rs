//! Maps a plan's workload to what its transactions need from a client program.

use client::{
    ProgramNeeds, ProgramOptions, ProgramTransactions, StartProgram, TransactionalOptions,
    pd_http::ServerBuild,
};
use plan::config::{Config, TargetConfig, TransactionMode};
use script::Release;

/// Returns the client that executes the workload's transactions in a program.
pub(crate) fn of(
    config: &Config,
    (start, program): (StartProgram, ProgramOptions),
    options: &TransactionalOptions,
    builds: &[ServerBuild],
) -> ProgramTransactions {
    let workload = &config.workload;
    let mut needs = ProgramNeeds::of_workload(options);
    if workload.transactions.mode != TransactionMode::Optimistic {
        needs = needs.with_pessimistic();
    }
    if workload.transactions.read_staleness_ms > 0 {
        needs = needs.with_stale_reads();
    }
    if workload.name.spec().needs_direct_client {
        needs = needs.with_all_steps();
    }
    // The plan has only options that the embedded cluster supports, whatever its version is.
    let is_tikv = config.target != TargetConfig::Embedded;
    let stores = builds.iter().filter(|build| is_tikv && build.component == "tikv");
    let oldest = stores.filter_map(|build| Release::parse(&build.version)).min();
    ProgramTransactions::new((start, &program), (options, needs), config.seed, oldest)
}
