//! Every fault, workload, read mode and lie on real TiKV and PD, each with its effect asserted.
//!
//! ```text
//! TIKV_SERVER=… PD_SERVER=… \
//!   cargo test --test program real_tikv:: -- --ignored --test-threads 2
//! ```
//!
//! `cases` is the table, `case` turns a row into a plan, `execution` runs it, and `effects` checks
//! the run directory. The tests that are not ignored need no TiKV: they keep the tables complete.

mod admin;
mod aimed;
mod audit;
mod case;
mod cases;
mod churn;
mod effects;
mod execution;
mod failpoints;
mod go_programs;
mod interleavings;
mod maintenance;
mod majorities;
mod options;
mod plans;
mod raw_sequences;
mod rounds;

pub use execution::{binary, kept_on_failure};

use crate::place::Place;
use clap::ValueEnum;
use plan::{
    Plan,
    config::{
        ApiVersion, ClientName, DiskMode, Lie, NetworkMode, OperationName, ReplicaRead,
        TransactionMode, WorkloadName,
    },
};
use std::fmt::Debug;

fn assert_covered<T: PartialEq + Debug>(all: &[T], used: impl Iterator<Item = T>) {
    let used: Vec<T> = used.collect();
    let missing: Vec<&T> = all.iter().filter(|it| !used.contains(it)).collect();
    assert!(missing.is_empty(), "no case in tests/real_tikv has {missing:?}");
}

#[test]
fn the_cases_cover_every_fault() {
    let faults = cases::ALL
        .iter()
        .chain([&failpoints::DELAYS])
        .chain(maintenance::ALL)
        .flat_map(|case| case.faults);
    let all: Vec<_> = nemesis::FaultSpec::searchable().map(|spec| spec.name).collect();
    assert_covered(&all, faults.map(|(kind, ..)| *kind));
}

/// Draws the plan of every case, and asserts that together they use every option.
pub fn assert_options_are_covered() {
    let place = Place::new();
    let target = place.programs();
    let plans: Vec<Plan> = cases::ALL.iter().map(|case| case.write_plan(&place, &target)).collect();
    let workloads = || plans.iter().map(|plan| &plan.config.workload);
    assert_covered(WorkloadName::value_variants(), workloads().map(|it| it.name));
    assert_covered(&OperationName::ALL, workloads().flat_map(effects::requested_operations));
    assert_covered(ReplicaRead::value_variants(), workloads().map(|it| it.replica_read));
    assert_covered(Lie::value_variants(), workloads().filter_map(|it| it.lie));
    assert_covered(&[ClientName::TikvClient, ClientName::Direct], workloads().map(|it| it.client));

    let transactions =
        || workloads().filter(|it| it.name.is_transactional()).map(|it| &it.transactions);
    assert_covered(TransactionMode::value_variants(), transactions().map(|it| it.mode));
    assert!(transactions().any(|it| it.read_staleness_ms > 0));
    assert!(transactions().any(|it| it.async_commit) && transactions().any(|it| it.one_pc));

    let shapes = || plans.iter().map(|plan| plan.started().cluster);
    assert_covered(&[ApiVersion::V1, ApiVersion::V2], shapes().map(|it| it.api_version));
    assert_covered(&[NetworkMode::Proxy, NetworkMode::Namespaces], shapes().map(|it| it.network));
    assert_covered(&[DiskMode::Fuse, DiskMode::System], shapes().map(|it| it.disk_faults));
}
