//! The operations of an administrator on real TiKV, each with its effect asserted.

use super::{case::Case, execution};

pub const ALL: [&Case; 4] = [&RESTARTS, &UPGRADE, &MEMBERSHIP, &NEW_STORES_SUFFER_FAULTS];

const RESTARTS: Case = Case {
    name: "restarts",
    flags: "--workload bank --keys 8",
    faults: &[
        ("compact", "", "was compacted"),
        ("rolling-restart", "length-ms=500", "after SIGTERM"),
    ],
};

const UPGRADE: Case = Case {
    name: "upgrade",
    flags: "--workload register",
    faults: &[("rolling-upgrade", "length-ms=500", "now runs"), ("compact", "", "was compacted")],
};

const MEMBERSHIP: Case = Case {
    name: "membership",
    flags: "--workload ycsb-a",
    faults: &[
        ("replace-store", "length-ms=500", "were all rebuilt"),
        ("add-store", "", "joined and votes"),
        ("decommission-store", "", "is a tombstone"),
    ],
};

/// Only new stores are left when the other faults begin. It needs FUSE.
const NEW_STORES_SUFFER_FAULTS: Case = Case {
    name: "new_stores",
    flags: "--workload register --client direct --stores 1 --replicas 1",
    faults: &[
        ("decommission-store", "", "is a tombstone"),
        ("slow-disk", "", "times as long"),
        ("partition-pd", "", "held back"),
        ("kill-all", "length-ms=500", "kill 1, start 1"),
    ],
};

#[test]
#[ignore = "needs real binaries in TIKV_SERVER and PD_SERVER: see docs/real-tikv.md"]
fn stores_are_compacted_and_restarted() {
    execution::run(&RESTARTS);
}

#[test]
#[ignore = "needs real binaries in TIKV_SERVER and PD_SERVER: see docs/real-tikv.md"]
fn stores_are_upgraded() {
    execution::run(&UPGRADE);
}

#[test]
#[ignore = "needs real binaries in TIKV_SERVER and PD_SERVER: see docs/real-tikv.md"]
fn stores_are_replaced_added_and_decommissioned() {
    execution::run(&MEMBERSHIP);
}

#[test]
#[ignore = "needs real binaries in TIKV_SERVER and PD_SERVER: see docs/real-tikv.md"]
fn other_faults_reach_a_new_store() {
    execution::run(&NEW_STORES_SUFFER_FAULTS);
}
