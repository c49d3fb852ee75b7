//! Runs in which clients administer the cluster.

use super::{
    Admin, RAW_SEQUENCES, RunKind, Traits, interleave,
    standard::FRUGAL,
    stored_episodes::{EPISODES_MAX, saved},
};
use crate::episodes::admin::{Fault, STEPS_MAX, Step};
use crate::{
    Plan,
    config::{ClientName, Config, DiskMode, TargetConfig},
};

/// The error for a target whose servers the tester does not own.
pub const NEEDS_BINARIES: &str = "--workload admin changes the settings of real servers, restarts them \
                              and deletes their data: use test --target binaries";

/// TiKV writes an online change to its file. Any setting gives the first store a file of its own.
pub(crate) const OWN_FILE: &str = "1:abort-on-panic=false";
/// The others shorten starts and elections, which take most of an episode's time.
const SETTINGS: [&str; 5] = [
    OWN_FILE,
    "storage.scheduler-concurrency=64",
    "pd:tick-interval=100ms",
    "pd:election-interval=1s",
    "pd:lease=3",
];

/// Episodes of changes to settings, rules, schedulers and stores, with restarts and elections.
pub const ADMIN: Traits = Traits {
    flag: Some("workload admin"),
    implies: &[("stores", "2"), ("pd-count", "3"), ("nemesis", "none")],
    own_workload: Some("admin"),
    lists_episodes: |plan| !listed(plan).is_empty(),
    is_destructive: true,
    not_simulated: Some(NEEDS_BINARIES),
    run_name: Some("admin"),
    uses_keys: false,
    requested: || RunKind::Admin(Admin::default()),
    check,
    settings: |_| [SETTINGS, FRUGAL].concat(),
    describe: |plan| interleave::describe(plan, "administration", listed(plan).len()),
    found: |plan, run| {
        saved(run, listed).map(|it| (!it.is_empty()).then(|| plan.with_admin_episodes(it)))
    },
    ..RAW_SEQUENCES
};

impl Plan {
    /// The same plan with these episodes of administration, or without any for a search.
    #[must_use]
    pub fn with_admin_episodes(&self, episodes: Vec<Vec<Step>>) -> Self {
        Self { kind: RunKind::Admin(Admin { episodes, shrink: false }), ..self.clone() }
    }
}

pub(crate) fn check_administered(target: &TargetConfig) -> Result<(), String> {
    if matches!(target, TargetConfig::Binaries(_)) { Ok(()) } else { Err(NEEDS_BINARIES.into()) }
}

fn listed(plan: &Plan) -> &[Vec<Step>] {
    if let RunKind::Admin(listed) = &plan.kind { &listed.episodes } else { &[] }
}

fn check(plan: &Plan) -> Result<(), String> {
    let Config { target, cluster, workload, nemesis, .. } = &plan.config;
    check_administered(target)?;
    let mut steps = listed(plan).iter().flatten();
    let unfit = match () {
        () if !nemesis.faults.is_empty() || !plan.faults.is_empty() => {
            "chooses its own faults: omit --nemesis"
        }
        () if workload.client != ClientName::Direct
            || workload.lie.is_some()
            || workload.operations.is_some()
            || interleave::has_workload_flags(workload)
            || plan.config.workload.change_feed
            || plan.config.workload.boundary_values =>
        {
            "reads and writes no keys: omit the flags of clients and their operations"
        }
        () if matches!(cluster.disk_faults, DiskMode::Fuse | DiskMode::System)
            || cluster.small_disks
            || cluster.regions != 1
            || plan.config.cluster.zones > 0
            || plan.is_round() =>
        {
            "starts its own clusters: omit --disk-faults, --regions and --zones"
        }
        () if cluster.pds == 1 && steps.clone().any(|it| it.fault == Some(Fault::Election)) => {
            "needs several members of PD for an election"
        }
        () if listed(plan).len() > EPISODES_MAX
            || listed(plan).iter().any(|it| it.len() > STEPS_MAX) =>
        {
            "takes at most 1000 episodes of 5000 steps"
        }
        () => {
            return steps
                .try_for_each(Step::check)
                .map_err(|it| format!("kind.admin.episodes: {it}"));
        }
    };
    Err(format!("--workload admin {unfit}"))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::episodes::admin::Change;
    use crate::{Request, config::BinariesConfig, fixtures::attached};

    fn requested() -> Plan {
        let (tikv_server, pd_server) = ("tikv".into(), "pd".into());
        let binaries = BinariesConfig { tikv_server, pd_server, ..Default::default() };
        let mut config = Config { target: TargetConfig::Binaries(binaries), ..Config::default() };
        config.nemesis.faults.clear();
        let request = Request { kind: (ADMIN.requested)(), ..Request::default() };
        request.plan(request.config(config).expect("usable")).expect("a plan")
    }

    #[test]
    fn a_stored_plan_keeps_its_kind_and_is_rejected_on_other_targets() {
        let mut plan = Plan::parse(&requested().to_json().expect("JSON")).expect("a plan");
        assert!(plan.command_line().expect("a command").contains(" --workload admin"));
        for target in [attached(), TargetConfig::Simulated, Config::default().target] {
            plan.config.target = target;
            assert_eq!(plan.check_options().expect_err("not ours").to_string(), NEEDS_BINARIES);
        }
    }

    #[test]
    fn a_plan_cannot_write_a_path_an_address_or_a_quote() {
        for (item, value, is_allowed) in [
            ("pd.replication.location-labels", "zone,host", true),
            ("pd.replication.location-labels", "it's", false),
            ("pd.pd-server.metric-storage", "a", false),
            ("tikv.resource-metering.receiver-address", "a", false),
            ("tikv.storage.data_dir", "a", false),
            ("tikv.security.redact-info-log", "true", false),
            ("scheduler.a/b", "a", false),
        ] {
            let plan = requested().with_admin_episodes(vec![vec![Change::new(item, value).into()]]);
            assert_eq!(plan.check_options().is_ok(), is_allowed, "{item}");
        }
    }
}
