//! Announces the changes to a cluster that somebody else started, and asks for confirmation.
//!
//! In: a plan. Out: sentences on stdout, and the confirmation: from the flag, or typed at the
//! terminal.

use crate::{
    UnderTestError, hosts,
    impact::{Impact, already_down, replica_change},
    running::RunningCluster,
    survey,
};
use nemesis::{Capability, Family, Fault, Limits, Server};
use plan::{
    Plan, PlanError,
    config::{AttachConfig, TargetConfig},
    scenario::ScenarioName,
};
use std::{
    collections::BTreeSet,
    io::{BufRead, IsTerminal},
};

/// A way in which a plan can crash a store.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub struct Risk {
    /// The name by which `--allow-crash` accepts it.
    pub name: &'static str,
    /// The cause, in a sentence.
    pub sentence: String,
}

impl Risk {
    /// Returns true if the user has accepted it by name.
    pub fn is_accepted(&self, target: &TargetConfig) -> bool {
        target.accepted_crashes().iter().any(|name| name == self.name)
    }

    /// The line that announces it.
    pub fn line(&self) -> String {
        format!("risk: {}", self.sentence)
    }

    /// The error for a plan that takes it without consent.
    pub fn refusal(&self) -> UnderTestError {
        let Self { name, sentence } = self;
        UnderTestError::Unsuited(format!(
            "{sentence}: leave that out, or pass --allow-crash {name} to accept the risk"
        ))
    }
}

/// Announces the changes by a plan, and asks for confirmation if needed. Returns the plan with the
/// announced limits, which its runs then enforce. Our own targets need neither.
pub fn obtain(plan: &Plan) -> Result<Plan, UnderTestError> {
    obtain_for_parts(plan, &mut std::iter::once(Ok(plan.clone())))
}

/// Like [`obtain`], for a plan that runs as these parts in turn.
pub fn obtain_for_parts(
    plan: &Plan,
    parts: &mut dyn Iterator<Item = Result<Plan, PlanError>>,
) -> Result<Plan, UnderTestError> {
    obtain_with_risks(plan, parts, &|_| Vec::new())
}

/// Like [`obtain_for_parts`]. `risks_of` describes how a plan can crash a store, which consent to
/// faults does not cover.
pub fn obtain_with_risks(
    plan: &Plan,
    parts: &mut dyn Iterator<Item = Result<Plan, PlanError>>,
    risks_of: &dyn Fn(&Plan) -> Vec<Risk>,
) -> Result<Plan, UnderTestError> {
    let mut agreed = plan.clone();
    let TargetConfig::Attach(attach) = &plan.config.target else { return Ok(agreed) };
    let (mut impact, servers) = (Impact::default(), victims(plan, attach)?);
    let mut risks = BTreeSet::from_iter(risks_of(plan));
    for part in parts {
        let part = part?;
        impact.add(&part, &servers);
        risks.extend(risks_of(&part));
    }
    impact.faults.extend(Fault::named("pause@store").filter(|_| plan.scenario().is_some()));
    hosts::reject_outage(attach, impact.limits.fault_ms)?;
    sentences(plan, attach, &impact).iter().for_each(text::result);
    hosts::consent(attach, &impact.faults)?.iter().for_each(text::result);
    if plan.is_destructive() || !impact.faults.is_empty() {
        impact.limits = announce_outages(plan, impact.limits)?;
    }
    risks.iter().map(Risk::line).for_each(text::result);
    for risk in &risks {
        accept(risk, attach, &mut agreed.config.target)?;
    }
    if !attach.allow_faults && plan.is_destructive() {
        typed()?;
    }
    agreed.execution.limits = Some(impact.limits);
    Ok(agreed)
}

/// Names the servers that are already down, and returns the limits that accept them.
fn announce_outages(plan: &Plan, limits: Limits) -> Result<Limits, UnderTestError> {
    let outages = survey::outages(&plan.config)?;
    let limits = limits.despite(&outages);
    already_down(&outages, limits).iter().for_each(text::result);
    Ok(limits)
}

/// Returns the cluster's servers, and rejects an aimed fault whose victim is not among them.
fn victims(plan: &Plan, attach: &AttachConfig) -> Result<Vec<Server>, UnderTestError> {
    let aims = plan.faults.iter().map(|it| it.fault).filter(Fault::has_aim).collect::<Vec<_>>();
    if aims.is_empty() {
        return Ok(Vec::new());
    }
    let security = super::security(&plan.config.target)?;
    let runtime = tokio::runtime::Runtime::new().map_err(UnderTestError::System)?;
    let servers = runtime.block_on(RunningCluster::find(attach, security.as_ref()))?.victims();
    for aim in aims {
        aim.check(&servers).map_err(|why| {
            PlanError::Config(format!("nemesis {} cannot be used here: {why}", aim.name))
        })?;
    }
    Ok(servers)
}

/// Announces the faults of `target-check`, and asks for confirmation.
pub fn ask_for_check(plan: &Plan) -> Result<(), UnderTestError> {
    ask_for_check_of(plan, true)
}

/// Like [`ask_for_check`], for a check that may leave `transactions` out.
pub fn ask_for_check_of(plan: &Plan, transactions: bool) -> Result<(), UnderTestError> {
    obtain_for_check(plan, transactions).map(drop)
}

/// Like [`ask_for_check_of`]. Returns the announced limits; our own targets have none.
pub fn obtain_for_check(plan: &Plan, transactions: bool) -> Result<Option<Limits>, UnderTestError> {
    let TargetConfig::Attach(attach) = &plan.config.target else { return Ok(None) };
    let mut lines = sentences(plan, attach, &Impact::default());
    lines.truncate(2);
    let pause = if plan.config.target.supports(Capability::Pause) {
        "pause one store briefly, and "
    } else {
        ""
    };
    lines.push(format!("will {pause}move one leader"));
    let replicas = plan.config.cluster.replicas;
    if plan.config.cluster.stores >= replicas + 2 {
        lines.extend(replica_change(replicas, replicas + 2));
    }
    lines.extend(kill_commands(attach));
    lines.extend(hosts::consent(attach, Fault::named("kill@store").as_slice())?);
    lines.extend(lasting_effects(attach, transactions, true));
    lines.iter().for_each(text::result);
    let mut limits = Limits::default();
    (limits.stores_down, limits.stores_killed) = (1, 1);
    let limits = announce_outages(plan, limits)?;
    if !attach.allow_faults {
        typed()?;
    }
    Ok(Some(limits))
}

fn typed() -> Result<(), UnderTestError> {
    if is_given("faults and splits affect every user of this cluster", "to continue")? {
        return Ok(());
    }
    Err(UnderTestError::NoConsent)
}

/// Asks at the terminal for a risk that no flag accepts. A command with `--allow-faults` expects no
/// question.
fn accept(
    risk: &Risk,
    attach: &AttachConfig,
    agreed: &mut TargetConfig,
) -> Result<(), UnderTestError> {
    if risk.is_accepted(agreed) {
        return Ok(());
    }
    let what = "a store that crashes affects every user of this cluster";
    if attach.allow_faults || !is_given(what, &format!("to accept {}", risk.name))? {
        return Err(risk.refusal());
    }
    agreed.accept_crashes([agreed.accepted_crashes(), &[risk.name.to_owned()]].concat());
    Ok(())
}

/// Announces `what` and asks for confirmation at the terminal. Returns false if it is refused or
/// there is no terminal.
pub fn is_given(what: &str, for_what: &str) -> Result<bool, UnderTestError> {
    if !std::io::stdin().is_terminal() {
        return Ok(false);
    }
    text::result(format_args!("{what}. Type yes {for_what}:"));
    let mut answer = String::new();
    std::io::stdin().lock().read_line(&mut answer).map_err(UnderTestError::System)?;
    Ok(answer.trim() == "yes")
}

fn sentences(plan: &Plan, attach: &AttachConfig, impact: &Impact) -> Vec<String> {
    let (config, shape) = (&plan.config, &plan.config.cluster);
    let is_setting = attach.found.as_ref().is_none_or(|it| it.max_replicas);
    let mut said = vec![format!(
        "attached to the cluster at {}: {} {}, {} {}",
        attach.location(),
        shape.stores,
        if shape.stores == 1 { "store" } else { "stores" },
        if is_setting { "max-replicas" } else { "voters per region" },
        shape.replicas
    )];
    said.push(format!(
        "will write only keys that begin with {:?}, and {} them afterwards",
        config.workload.prefix,
        if attach.keep_keys { "leave" } else { "delete" }
    ));
    if let Some(scenario) = plan.scenario() {
        let name = scenario.name;
        said.push(format!("will inject faults: scenario {} {}", name.name(), name.hurts()));
        if name == ScenarioName::TwoStores {
            said.extend(replica_change(shape.replicas, 5));
        }
    } else {
        said.extend(impact.sentences(plan));
    }
    if impact.faults.iter().any(|it| it.requires(Capability::Kill)) {
        said.extend(kill_commands(attach));
    }
    if plan.confines_change_feed() {
        said.push(
            "will split these keys off from all others, and subscribe to their changes".into(),
        );
    }
    if shape.regions > 1 {
        said.push(format!("will split these keys into {} regions", shape.regions));
    }
    said.push(
        "will merge back the regions split among these keys, and report any that remain".into(),
    );
    let transactions = config.workload.name.is_transactional();
    said.extend(lasting_effects(attach, transactions, plan.is_destructive()));
    let cuts_stores = config.target.supports(Capability::Network);
    let has = |family| impact.faults.iter().any(|it| it.family() == family);
    if has(Family::Disk) || cuts_stores && has(Family::Network) {
        said.push(
            "lasting effect: PD may keep leaders off a slow store, by default for 30 minutes"
                .into(),
        );
    }
    if let Some(found) = &attach.found {
        if let Some(why_not) = &found.why_not {
            said.push(format!("cannot pause stores: {why_not}"));
        }
        if !found.max_replicas {
            said.push(
                "cannot change the replica count: PD has custom placement rules, or too few stores"
                    .into(),
            );
        }
    }
    said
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
