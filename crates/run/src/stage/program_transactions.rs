//! Maps a plan's workload to what its transactions need from a client program.

use client::{
    ProgramNeeds, ProgramOptions, ProgramTransactions, StartProgram, TransactionalOptions,
};
use plan::config::{Config, TransactionMode};

/// Returns the client that executes the workload's transactions in a program.
pub(crate) fn of(
    config: &Config,
    (start, program): (StartProgram, ProgramOptions),
    options: &TransactionalOptions,
) -> ProgramTransactions {
    // The stage allows only the options that all stores have.
    ProgramTransactions::new(
        (start, &program),
        (options, needs(config, options)),
        config.seed,
        None,
    )
}

/// Returns what a program must declare to execute them.
pub(crate) fn needs(config: &Config, options: &TransactionalOptions) -> ProgramNeeds {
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
    needs
}
