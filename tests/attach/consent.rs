//! A run does what it announced, and leaves an operator's own changes alone.

use super::{SMALL, servers::Servers};
use crate::place::{Place, tested::LONG_TIME};
use nix::{
    sys::signal::{Signal, kill},
    unistd::Pid,
};
use plan::Plan;

pub fn announced_schedule_and_operators_change(servers: &Servers) {
    let (place, pd) = (Place::new(), servers.http());
    let target = format!("--target attach --pd {} --allow-faults", servers.pd);
    let mut tester = place.start(&format!("test {target} {SMALL} --nemesis pause-one {LONG_TIME}"));
    place.await_that("the faults", || place.said().contains("clients and faults"));
    servers.runtime.block_on(pd.set_max_replicas(2)).expect("PD agrees");
    kill(Pid::from_raw(tester.id().cast_signed()), Signal::SIGINT).expect("it runs");
    tester.wait().expect("it exits");

    let (said, run) = (place.said(), place.latest());
    let faults = Plan::read(&run.join("plan.json")).expect("a plan").faults.len();
    assert!(said.contains(&format!("  pause-one ×{faults}\n")), "{said}");
    assert!(said.contains("up to 1 of 3 stores paused or killed"), "{said}");
    assert_eq!(servers.runtime.block_on(pd.max_replicas()).expect("a setting"), 2, "{said}");
    let changes = std::fs::read_to_string(run.join("pd-changes.txt")).expect(&said);
    assert!(changes.contains("pd-ctl config set replication.max-replicas 3"), "{changes}");
}
