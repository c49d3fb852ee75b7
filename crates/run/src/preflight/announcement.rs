//! What the user of an attached cluster is told before a run, and what they must confirm.
//!
//! In: a plan and a survey. Out: an [`Announcement`]. It prints nothing and asks nobody.

use super::{risk::Risk, risks};
use nemesis::{Capability, Family, Fault, Limits, Server};
use plan::{Plan, PlanError, config::AttachConfig, kind::scenario::ScenarioName};
use std::collections::BTreeSet;
use targets::{
    UnderTestError,
    preflight::{
        impact::{Impact, already_down, replica_change},
        survey::Survey,
    },
};

/// What a run will do to an attached cluster.
#[derive(Debug)]
pub(super) struct Announcement {
    /// The changes, the servers that are already down, and the risks.
    pub lines: Vec<String>,
    /// The limits that the lines state.
    pub limits: Limits,
    /// The risks that no `--allow-crash` names. Consent to faults does not cover them.
    pub unaccepted_risks: Vec<Risk>,
    /// True if the run disturbs the cluster without `--allow-faults`.
    pub needs_confirmation: bool,
}

impl Announcement {
    /// Describes a plan that runs as these parts in turn. Fails if no consent could make it safe.
    pub fn of(
        plan: &Plan,
        attach: &AttachConfig,
        parts: &mut dyn Iterator<Item = Result<Plan, PlanError>>,
        survey: &Survey,
    ) -> Result<Self, UnderTestError> {
        let servers = victims(plan, survey)?;
        let mut impact = Impact::default();
        let mut all_risks = BTreeSet::from_iter(risks(plan, survey));
        for part in parts {
            let part = part?;
            impact.add(&part, servers);
            all_risks.extend(risks(&part, survey));
        }
        if plan.scenario().is_some() {
            impact.faults.extend(Fault::named("pause@store"));
        }

        let mut limits = impact.limits;
        let mut lines = introduction(plan, attach);
        lines.extend(changes(plan, attach, &impact));
        if let Some(hosts) = &survey.hosts {
            hosts.reject_outage(limits.fault_ms)?;
            lines.extend(hosts.describe(&impact.faults));
        }
        if plan.is_destructive() || !impact.faults.is_empty() {
            limits = limits.despite(&survey.outages);
            lines.extend(already_down(&survey.outages, limits));
        }
        lines.extend(all_risks.iter().map(Risk::line));
        all_risks.retain(|risk| !risk.is_accepted(&plan.config.target));
        Ok(Self {
            lines,
            limits,
            unaccepted_risks: all_risks.into_iter().collect(),
            needs_confirmation: plan.is_destructive() && !attach.allow_faults,
        })
    }

    /// Describes `target-check`, which tries each capability once.
    pub fn of_check(
        plan: &Plan,
        attach: &AttachConfig,
        transactions: bool,
        survey: &Survey,
    ) -> Self {
        let mut lines = introduction(plan, attach);
        let can_pause = plan.config.target.supports(Capability::Pause);
        let pause = if can_pause { "pause one store briefly, and " } else { "" };
        lines.push(format!("will {pause}move one leader"));
        let replicas = plan.config.cluster.replicas;
        if plan.config.cluster.stores >= replicas + 2 {
            lines.extend(replica_change(replicas, replicas + 2));
        }
        lines.extend(kill_commands(attach));
        if let Some(hosts) = &survey.hosts {
            lines.extend(hosts.describe(Fault::named("kill@store").as_slice()));
        }
        lines.extend(lasting_effects(attach, transactions, true));
        let one_store = Limits { stores_down: 1, stores_killed: 1, ..Limits::default() };
        let limits = one_store.despite(&survey.outages);
        lines.extend(already_down(&survey.outages, limits));
        let needs_confirmation = !attach.allow_faults;
        Self { lines, limits, unaccepted_risks: Vec::new(), needs_confirmation }
    }
}

/// Returns the servers among which a plan's aimed faults choose, and rejects a fault whose victim
/// is not among them.
fn victims<'a>(plan: &Plan, survey: &'a Survey) -> Result<&'a [Server], PlanError> {
    if !plan.has_fault(Fault::has_aim) {
        return Ok(&[]);
    }
    for fault in plan.faults.iter().map(|scheduled| scheduled.fault).filter(Fault::has_aim) {
        fault.check(&survey.servers).map_err(|why| {
            PlanError::Config(format!("nemesis {} cannot be used here: {why}", fault.name))
        })?;
    }
    Ok(&survey.servers)
}

/// Names the cluster, and the keys that will be written.
fn introduction(plan: &Plan, attach: &AttachConfig) -> Vec<String> {
    let shape = &plan.config.cluster;
    let is_setting = attach.found.as_ref().is_none_or(|found| found.max_replicas);
    let cluster = format!(
        "attached to the cluster at {}: {} {}, {} {}",
        attach.location(),
        shape.stores,
        if shape.stores == 1 { "store" } else { "stores" },
        if is_setting { "max-replicas" } else { "voters per region" },
        shape.replicas
    );
    let keys = format!(
        "will write only keys of its own under {:?}, and {} them afterwards",
        plan.config.workload.prefix,
        if attach.keep_keys { "leave" } else { "delete" }
    );
    vec![cluster, keys]
}

/// Describes the faults and splits, their lasting effects, and what the cluster does not allow.
fn changes(plan: &Plan, attach: &AttachConfig, impact: &Impact) -> Vec<String> {
    let config = &plan.config;
    let shape = &config.cluster;
    let mut lines = Vec::new();
    if let Some(scenario) = plan.scenario() {
        let name = scenario.name;
        lines.push(format!("will inject faults: scenario {} {}", name.name(), name.hurts()));
        if name == ScenarioName::TwoStores {
            lines.extend(replica_change(shape.replicas, 5));
        }
    } else {
        lines.extend(impact.sentences(plan));
    }
    if impact.faults.iter().any(|it| it.requires(Capability::Kill)) {
        lines.extend(kill_commands(attach));
    }
    if plan.confines_change_feed() {
        lines.push(
            "will split these keys off from all others, and subscribe to their changes".into(),
        );
    }
    if shape.regions > 1 {
        lines.push(format!("will split these keys into {} regions", shape.regions));
    }
    lines.push(
        "will merge back the regions split among these keys, and report any that remain".into(),
    );
    let transactions = config.workload.name.is_transactional();
    lines.extend(lasting_effects(attach, transactions, plan.is_destructive()));
    let cuts_stores = config.target.supports(Capability::Network);
    let has = |family| impact.faults.iter().any(|it| it.family() == family);
    if has(Family::Disk) || cuts_stores && has(Family::Network) {
        lines.push(
            "lasting effect: PD may keep leaders off a slow store, by default for 30 minutes"
                .into(),
        );
    }
    if let Some(found) = &attach.found {
        if let Some(why_not) = &found.why_not {
            lines.push(format!("cannot pause stores: {why_not}"));
        }
        if !found.max_replicas {
            lines.push(
                "cannot change the replica count: PD has custom placement rules, or too few stores"
                    .into(),
            );
        }
    }
    lines
}

fn kill_commands(attach: &AttachConfig) -> Option<String> {
    let (kill, start) = (attach.kill_command.as_ref()?, attach.start_command.as_ref()?);
    Some(format!("will kill stores with `{kill}` and restart them with `{start}`"))
}

/// The effects that are not undone.
fn lasting_effects(attach: &AttachConfig, transactions: bool, faults: bool) -> Vec<String> {
    let effects = [
        (attach.keep_keys, "the keys stay (--keep-keys)"),
        (transactions, "old versions of the keys stay until the cluster's own GC removes them"),
        (faults, "leaders and replicas may end up on other stores, and region ids may change"),
        (
            attach.allow_mixed_apis,
            "data of the other API may become unreadable (--allow-mixed-apis)",
        ),
    ];
    let applying = effects.into_iter().filter(|(applies, _)| *applies);
    applying.map(|(_, effect)| format!("lasting effect: {effect}")).collect()
}
