//! The options that shape the cluster.

use super::{
    Evidence,
    declaration::{Declaration, Printed, because, field, typed, when},
    goal,
};
use crate::{
    Plan,
    config::{ClusterShape, Config, DefectSpec, DiskMode, NetworkMode, WorkloadName},
};
use nemesis::Family;
use serde_json::Value;

/// With this many regions on six stores, most pauses hit a leader and followers at once.
const STANDARD_REGIONS: u32 = 4;
/// With these, most transactions of the workload `table` span regions, and so do its scans.
const TABLE_REGIONS: u32 = 3;

pub(super) const OPTIONS: &[Declaration] = &[
    field!("--stores", config.cluster.stores, goal::none),
    Declaration { default: replicas, ..field!("--replicas", config.cluster.replicas, goal::none) },
    Declaration {
        printed: |plan| Printed::never_if(plan.config.target.capabilities().inventory),
        ..field!("--pd-count", config.cluster.pds, goal::none)
    },
    Declaration {
        default: regions,
        standard_default: |plan| {
            let has_keys = plan.config.workload.keys >= STANDARD_REGIONS.into();
            when(plan.has_chasers() && has_keys, STANDARD_REGIONS)
        },
        ..field!("--regions", config.cluster.regions, |it, plan| {
            it.goal(plan, Evidence::Traffic).only_if(plan.config.cluster.regions > 1)
        })
    },
    Declaration {
        moot: never_splits,
        ..field!("--region-max-keys", config.cluster.region_max_keys, goal::splits)
            .not_searched("the fault split makes the same splits at planned times")
    },
    field!("--zones", config.cluster.zones, goal::traffic)
        .not_searched("only aimed faults use them"),
    Declaration {
        printed: |plan| Printed::always_if(plan.requires_api_v1()),
        ..field!("--api-version", config.cluster.api_version, goal::traffic)
    },
    field!("--enable-ttl", config.cluster.enable_ttl, goal::traffic),
    field!("--profile", config.cluster.profile, goal::none)
        .not_searched("an election with TiKV's default timing takes longer than a short run"),
    Declaration {
        moot: |plan| because(!plan.config.target.is_ours(), "the run starts no PD process"),
        ..field!("--pd-port", config.cluster.pd_port, goal::none)
            .not_searched("does not affect behaviour")
    },
    Declaration {
        moot: |plan| {
            because(!plan.config.target.is_started_here(), "the run starts no store process itself")
        },
        ..field!("--store-port", config.cluster.store_port, goal::none)
            .not_searched("does not affect behaviour")
    },
    Declaration {
        moot: |plan| {
            in_simulation(plan).filter(|_| plan.config.cluster.network != NetworkMode::Direct)
        },
        ..field!("--network", config.cluster.network, goal::none)
            .not_searched("follows from the faults")
    },
    Declaration {
        moot: |plan| {
            let is_unused = plan.config.cluster.disk_faults != DiskMode::Off
                && !plan.has_fault(|it| it.family() == Family::Disk)
                // Its episodes fill and slow down the disks.
                && plan.raft_faults().is_none();
            in_simulation(plan).or(because(
                is_unused,
                "it only prepares the disks, and no disk fault is scheduled",
            ))
        },
        ..field!("--disk-faults", config.cluster.disk_faults, goal::none)
            .not_searched("follows from the faults")
    },
    Declaration {
        moot: |plan| {
            let why = "only the embedded cluster has a choice of how leaders read";
            because(plan.config.target.capabilities().real_tikv, why)
        },
        ..field!("--read", config.cluster.read, goal::traffic)
    },
    Declaration {
        set: |plan, names| {
            let names: Vec<String> = typed("--defect", names)?;
            DefectSpec::parse_all(&names).map(|all| plan.config.cluster.defects = all)
        },
        ..field!("--defect", config.cluster.defects, goal::none)
            .not_searched("the user chooses what is under test")
    },
];

fn replicas(plan: &Plan) -> Option<Value> {
    let stores = plan.config.cluster.stores;
    when(!plan.traits().runs_workload(), stores)
        .or(when(plan.is_standard_test(), ClusterShape::default().replicas.min(stores)))
}

fn regions(plan: &Plan) -> Option<Value> {
    let Config { target, workload, .. } = &plan.config;
    let is_table = workload.name == WorkloadName::Table && !plan.traits().has_clients_per_region;
    // On an attached cluster, a split needs the user's consent.
    let can_split = !target.capabilities().shared && workload.keys >= TABLE_REGIONS.into();
    when(is_table && can_split, TABLE_REGIONS)
}

pub(super) fn in_simulation(plan: &Plan) -> Option<String> {
    because(plan.config.target.capabilities().virtual_time, "it cannot be simulated")
}

fn never_splits(plan: &Plan) -> Option<String> {
    let Config { target, cluster, workload, .. } = &plan.config;
    if target.capabilities().real_tikv {
        return Some("real TiKV splits regions by --region-split-size or its own settings".into());
    }
    // Transactions also leave old versions, and some workloads add keys.
    let has_few_keys = !workload.name.is_transactional()
        && cluster.region_max_keys.is_some_and(|most| most > workload.keys + 100);
    because(has_few_keys, "there are fewer keys, so no region is split")
}
