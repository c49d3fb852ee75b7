use super::*;
use proptest::prelude::*;

fn plan(seed: u64) -> Plan {
    let mut config = plan::config::Config { seed, ..Default::default() };
    config.nemesis.faults = vec!["mix".into()];
    Plan::draw(config).expect("can be drawn")
}

/// Shrinks a plan with a tree as proptest's runner does.
fn shrunk(plan: &Plan, fails: impl Fn(&Plan) -> bool) -> Plan {
    let mut best = plan.clone();
    loop {
        let before = best.clone();
        for part in PlanPart::ALL {
            let mut tree = part.tree(&best);
            let mut goes_on = tree.simplify();
            while goes_on {
                let candidate = tree.current();
                goes_on = if fails(&candidate) {
                    best = candidate;
                    tree.simplify()
                } else {
                    tree.complicate()
                };
            }
        }
        if best == before {
            return best;
        }
    }
}

#[test]
fn churn_stays_only_if_the_failure_needs_it() {
    let mut config = plan(1).config;
    config.target = plan::config::TargetConfig::Binaries(plan::config::BinariesConfig {
        tikv_server: "tikv".into(),
        pd_server: "pd".into(),
        ..Default::default()
    });
    config.nemesis.faults = vec!["churn".into(), "kill-one".into()];
    let plan = Plan::draw(config).expect("can be drawn");
    for name in ["churn", "kill-one"] {
        let smallest = shrunk(&plan, |it| it.check().is_ok() && it.has_fault(|it| it.name == name));
        assert_eq!(smallest.planned(), [(name, 1)].into());
    }
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(24))]

    #[test]
    fn exactly_what_a_failure_needs_is_left(
        seed: u64, needed in proptest::collection::btree_set(0_usize..8, 0..4),
        clients in 1_u32..=4, keys in 1_u64..100, time_ms in 500_u64..50_000,
    ) {
        let plan = plan(seed);
        let needed: Vec<u32> = needed
            .into_iter()
            .filter_map(|place| plan.faults.get(place))
            .map(|fault| fault.draw)
            .collect();
        let smallest = shrunk(&plan, |plan| {
            let has = |draw: &u32| plan.faults.iter().any(|fault| fault.draw == *draw);
            needed.iter().all(has)
                && plan.config.workload.concurrency >= clients
                && plan.config.workload.keys >= keys
                && plan.config.time_ms >= time_ms
        });
        let left: Vec<u32> = smallest.faults.iter().map(|fault| fault.draw).collect();
        prop_assert_eq!(left, needed);
        prop_assert_eq!(smallest.config.workload.concurrency, clients);
        prop_assert_eq!(smallest.config.workload.keys, keys);
        prop_assert_eq!(smallest.config.time_ms, time_ms.next_multiple_of(TIME_STEP_MS));
        prop_assert_eq!(smallest.config.cluster.stores, 1);
        prop_assert!(smallest.faults.iter().all(|it| it.begin_ms <= smallest.config.time_ms));
        prop_assert_eq!(smallest.config.workload.rate, Some(10));
    }
}

#[test]
fn faults_come_early_and_are_as_short_as_the_failure_lets_them() {
    let mut plan = plan(3);
    plan.faults.retain(|fault| fault.fault.no_longer_than(300) != fault.fault);
    plan.faults.truncate(2);
    let draws: Vec<u32> = plan.faults.iter().map(|fault| fault.draw).collect();
    assert_eq!(draws.len(), 2);
    let smallest = shrunk(&plan, |plan| {
        let [first, second] = plan.faults.as_slice() else { return false };
        let gap_ms = second.begin_ms - first.begin_ms;
        let is_long = |fault: &nemesis::Scheduled| fault.fault.no_longer_than(200) != fault.fault;
        is_long(first) && gap_ms >= 400
    });
    let [first, second] = smallest.faults.as_slice() else { panic!("two are needed") };
    assert_eq!([first.draw, second.draw].to_vec(), draws);
    assert!(first.begin_ms <= 50, "{first:?}");
    assert!((400..=500).contains(&(second.begin_ms - first.begin_ms)), "{first:?} {second:?}");
    assert_eq!(first.fault.no_longer_than(250), first.fault);
    assert_eq!(second.fault.no_longer_than(50), second.fault);
    assert!(smallest.config.time_ms <= 1_000, "{}", smallest.config.time_ms);
}

#[test]
fn stale_reads_and_the_second_api_are_left_out_unless_the_failure_needs_them() {
    let mut plan = plan(1);
    plan.config.workload.name = plan::config::WorkloadName::Append;
    plan.config.workload.transactions.read_staleness_ms = 700;
    plan.config.cluster.api_version = ApiVersion::V2;
    let left = |plan: Plan| {
        (plan.config.cluster.api_version, plan.config.workload.transactions.read_staleness_ms)
    };
    assert_eq!(left(shrunk(&plan, |_| true)), (ApiVersion::V1, 0));
    let is_stale = |plan: &Plan| plan.config.workload.transactions.read_staleness_ms > 0;
    assert_eq!(left(shrunk(&plan, is_stale)), (ApiVersion::V1, 700));
    let is_v2 = |plan: &Plan| plan.config.cluster.api_version == ApiVersion::V2;
    assert_eq!(left(shrunk(&plan, is_v2)), (ApiVersion::V2, 0));
}

#[test]
fn nothing_is_offered_where_nothing_is_simpler() {
    let smallest = shrunk(&plan(1), |_| true);
    for part in PlanPart::ALL {
        assert!(!part.tree(&smallest).simplify(), "{part:?}");
    }
}
