//! Large changes of a plan, each of which would take the `trees` many steps.
//!
//! Attempts on real processes take seconds, so these are tried first. Pure.

use super::trees::with_stores;
use nemesis::Scheduled;
use plan::{Plan, config::ReplicaRead};
use transactions::TransactionOption;
use workload::Workload;

/// The most clients and keys of a small load.
const CLIENTS: u32 = 4;
const KEYS: u64 = 8;
/// A plan is not lengthened beyond this, so that it ends within a minute with its cluster's start.
pub const LONG_MS: u64 = 40_000;

/// Changes a plan. The result may make no sense, or be the same.
pub type Edit = fn(&mut Plan);

/// The edits that make every later attempt cheaper.
pub const CLUSTER: &[Edit] = &[fewest_stores, one_pd, default_settings, ordinary];
/// The same for a plan without faults.
pub const ONE_STORE: &[Edit] = &[one_store, one_pd, default_settings, ordinary];
/// Few clients meet as often as many did if they work faster, and on fewer keys.
pub const LOAD: &[Edit] = &[contended_keys, few_clients, few_keys];
pub const OPTIONS: &[Edit] = &[without_observers, without_protocol_options, plain_requests];

/// Returns a plan with those of the edits that leave it valid.
pub fn edited(plan: &Plan, edits: &[Edit]) -> Plan {
    edits.iter().fold(plan.clone(), |before, edit| {
        let mut after = before.clone();
        edit(&mut after);
        if after.check().is_ok() { after } else { before }
    })
}

/// Returns plans of this length without faults: the simplest of all, and one that keeps the clients,
/// the replicas and the settings.
pub fn without_faults(plan: &Plan, time_ms: u64) -> [Plan; 2] {
    let mut calm = plan.clone();
    calm.faults.clear();
    calm.name_its_faults();
    calm.config.time_ms = time_ms;
    let least = [ONE_STORE, &[contended_keys, few_keys]].concat();
    [edited(&calm, &least), edited(&calm, &[fewest_stores, one_pd, few_keys])]
}

/// Returns a plan that repeats its faults for as long as it may. It ends at its failure, so this
/// costs time only where the shorter one would have passed.
pub fn repeated(plan: &Plan) -> Option<Plan> {
    let once_ms = plan.config.time_ms;
    let times = Some(LONG_MS / once_ms).filter(|it| *it > 1 && plan.traits().has_schedule)?;
    let (background, others): (Vec<Scheduled>, Vec<_>) =
        plan.faults.iter().copied().partition(|it| it.fault.is_background());
    let mut longer = plan.clone();
    longer.config.time_ms = once_ms * times;
    let mut faults = Vec::from_iter(background.first().copied());
    for it in &mut faults {
        (it.begin_ms, it.fault.length_ms) = (0, once_ms * times);
    }
    for mut it in (0..times).flat_map(|at| others.iter().map(move |it| (at, *it))) {
        it.1.begin_ms += it.0 * once_ms;
        faults.push(it.1);
    }
    longer.faults = faults;
    longer.check().is_ok().then_some(longer)
}

fn one_store(plan: &mut Plan) {
    (plan.config.cluster.replicas, plan.config.cluster.zones) = (1, 0);
    plan.config.workload.replica_read = ReplicaRead::Leader;
    plan.config.workload.txn_options.remove(&TransactionOption::FollowerReads);
    fewest_stores(plan);
}

fn fewest_stores(plan: &mut Plan) {
    *plan = with_stores(plan, plan.config.cluster.replicas);
}

fn one_pd(plan: &mut Plan) {
    plan.config.cluster.pds = 1;
}

fn default_settings(plan: &mut Plan) {
    let target = &mut plan.config.target;
    target.remove_stress();
    target.settings_mut().into_iter().for_each(Vec::clear);
}

fn ordinary(plan: &mut Plan) {
    plan.leave_rounds();
}

/// Gives all clients of the standard test the work of the few that send every kind of operation.
fn contended_keys(plan: &mut Plan) {
    if plan.has_contended_keys() {
        plan.config = Workload::contended(&plan.config);
    }
}

/// For a load that has to be larger than [`CLIENTS`].
pub fn half_the_clients(plan: &mut Plan) {
    let workload = &mut plan.config.workload;
    if workload.concurrency > 2 * CLIENTS {
        workload.concurrency /= 2;
        workload.idle_clients /= 2;
    }
}

fn few_clients(plan: &mut Plan) {
    let has_faults = !plan.faults.is_empty();
    let workload = &mut plan.config.workload;
    if workload.concurrency > CLIENTS {
        workload.idle_clients = workload.idle_clients.min(has_faults.into());
        (workload.concurrency, workload.rate) = (CLIENTS, None);
    }
}

/// Rounds have a light load, under which most races are rare.
pub fn few_keys(plan: &mut Plan) {
    let workload = &mut plan.config.workload;
    (workload.keys, workload.rate) = (workload.keys.min(KEYS), None);
}

fn without_observers(plan: &mut Plan) {
    plan.config.workload.change_feed = false;
    plan.config.workload.read_paths.clear();
    let needs_log = |fault: &nemesis::Fault| fault.family() == nemesis::Family::LogBackup;
    if plan.has_fault(needs_log) {
        *plan = plan.without_faults(needs_log);
        plan.name_its_faults();
    }
}

fn without_protocol_options(plan: &mut Plan) {
    plan.config.workload.txn_options.clear();
    plan.config.workload.transactions.features.clear();
}

fn plain_requests(plan: &mut Plan) {
    let workload = &mut plan.config.workload;
    (workload.transport, workload.replica_read) = Default::default();
    (workload.transactions.read_staleness_ms, plan.config.workload.boundary_values) = (0, false);
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::fuzz::sweep::round_tests::some_rounds;

    #[test]
    fn any_round_becomes_an_ordinary_plan_on_one_store_with_default_settings() {
        for round in some_rounds() {
            let [least, calm] = without_faults(&round, 10_000);
            let (cluster, target) = (&least.config.cluster, &least.config.target);
            assert_eq!((least.check(), calm.check()), (Ok(()), Ok(())));
            assert_eq!([cluster.stores, cluster.pds, calm.config.cluster.stores], [1, 1, 3]);
            assert!(target.settings().is_empty() && target.stress_groups().is_empty());
            assert!(!least.is_round() && least.faults.len() + calm.faults.len() == 0);
            assert_eq!(calm.config.workload.replica_read, round.config.workload.replica_read);
            assert_eq!(edited(&round, LOAD).config.workload.concurrency, CLIENTS);
        }
    }

    #[test]
    fn a_small_standard_test_keeps_every_kind_of_operation() {
        let mut config = plan::config::Config::default();
        config.nemesis.faults = vec!["pause-two".into()];
        let standard = plan::Request::default().plan(config).expect("a plan");
        let [least, _] = without_faults(&standard, 10_000);
        for small in [least, edited(&standard, LOAD)] {
            assert_eq!(small.config.workload.name, plan::config::WorkloadName::Register);
        }
    }

    #[test]
    fn a_repeated_plan_has_each_fault_again_and_its_churn_throughout() {
        let is_churn = |it: &Scheduled| it.fault.is_background();
        let mut plan = some_rounds().swap_remove(0);
        assert_eq!(repeated(&plan), None);
        plan.shorten_round(10_000);
        let (faults, longer) = (plan.faults.clone(), repeated(&plan).expect("it is short").faults);
        assert_eq!(longer.len() - 1, (faults.len() - 1) * 4);
        let churn: Vec<_> = longer.into_iter().filter(is_churn).collect();
        assert_eq!((churn.len(), churn[0].fault.length_ms), (1, LONG_MS));
    }
}
