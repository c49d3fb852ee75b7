use super::*;
use crate::{
    PlanError, Request,
    config::{Config, WorkloadName},
    episodes::raft::RaftStep,
};

fn requested(request: &Request) -> Result<Plan, PlanError> {
    let mut config = Config::default();
    config.nemesis.faults.clear();
    request.plan(request.config(config)?)
}

fn of(kind: &'static Traits) -> Request {
    let mut request = Request { kind: (kind.requested)(), ..Request::default() };
    request.given.set("workload", WorkloadName::TxnRegister);
    request
}

#[test]
fn a_kind_with_a_flag_keeps_it_in_its_file_its_name_and_its_command() {
    for (kind, flag) in
        ALL.into_iter().filter(|it| it.records_operations).filter_map(|it| Some((it, it.flag?)))
    {
        let drawn = requested(&of(kind)).expect(flag);
        let plan = Plan::parse(&drawn.to_json().expect("JSON")).expect(flag);
        assert_eq!((plan.traits().flag, &*plan.config.name), (Some(flag), flag));
        assert!(plan.command_line().expect(flag).ends_with(&format!(" --{flag}")));
        assert!(!(kind.lists_episodes)(&plan));
        let simulated = requested(&Request { simulate: true, ..of(kind) });
        assert_eq!(simulated.err().map(|it| it.to_string()).as_deref(), kind.not_simulated);
    }
}

#[test]
fn given_values_override_the_defaults_of_a_kind_and_those_the_built_in_ones() {
    let keys = |request| requested(&request).expect("a plan").config.workload.keys;
    assert_eq!(keys(of(&SCHEDULE)), WorkloadName::TxnRegister.default_keys());
    assert_eq!(keys(of(&RAFT_FAULTS)), 16);
    let mut seven = of(&RAFT_FAULTS);
    seven.given.set("keys", 7);
    assert_eq!(keys(seven), 7);
}

#[test]
fn only_a_raft_search_that_asks_for_stalls_has_them() {
    let new = requested(&of(&RAFT_FAULTS)).expect("a plan");
    let mut stored = serde_json::json!(new);
    stored["kind"]["raft-faults"] = serde_json::json!({});
    let old = Plan::parse(stored.to_string().as_bytes()).expect("a plan");
    for (plan, stalls, command) in [(new, true, " test "), (old, false, " replay ")] {
        assert!(plan.repeated_by("plan.json".as_ref()).expect("a command").contains(command));
        assert_eq!(plan.raft_faults().map(|it| it.stalls), Some(stalls));
    }
}

#[test]
fn raft_episodes_shrink_to_the_steps_that_a_failure_needs() {
    use RaftStep::{Heal, Idle, Split};
    use proptest::strategy::ValueTree;
    let plan = requested(&of(&RAFT_FAULTS)).expect("a plan");
    let Reduction::OfEpisodes(smaller) = plan.traits().reduction else { panic!() };
    let large = plan.with_raft_episodes(vec![vec![Heal], vec![Idle, Split, Heal], vec![Idle]]);
    let mut tree = crate::episodes::Shrinker::new(large, smaller);
    let mut has_more = tree.simplify();
    while has_more {
        let steps = tree.current().raft_faults().expect("episodes").episodes.concat();
        has_more = if steps.contains(&Split) { tree.simplify() } else { tree.complicate() };
    }
    assert_eq!(tree.current(), plan.with_raft_episodes(vec![vec![Split]]));
}
