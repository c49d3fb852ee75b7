//! Announces the changes to a cluster that somebody else started, and asks for confirmation.
//!
//! In: a plan. Out: sentences on stdout, and the confirmation: from the flag, or typed at the
//! terminal.

use crate::{UnderTestError, hosts};
use nemesis::{Capability, FaultKind};
use plan::{
    Plan,
    config::{AttachConfig, TargetConfig},
};
use std::io::{BufRead, IsTerminal};

/// Announces the changes by a plan, and asks for confirmation if needed. Our own targets need none.
pub fn ask(plan: &Plan) -> Result<(), UnderTestError> {
    let TargetConfig::Attach(attach) = &plan.config.target else { return Ok(()) };
    for sentence in sentences(plan, attach) {
        terminal::result(sentence);
    }
    let mut kinds: Vec<FaultKind> = plan.schedule.iter().map(|fault| fault.kind).collect();
    kinds.extend(plan.scenario.as_ref().map(|_| FaultKind::PauseOne));
    hosts::consent(attach, &kinds)?.iter().for_each(terminal::result);
    if !plan.is_destructive() || attach.allow_faults {
        return Ok(());
    }
    typed()
}

/// Announces the faults of `target-check`, and asks for confirmation.
pub fn ask_for_check(plan: &Plan) -> Result<(), UnderTestError> {
    ask_for_check_of(plan, true)
}

/// Like [`ask_for_check`], for a check that may leave `transactions` out.
pub fn ask_for_check_of(plan: &Plan, transactions: bool) -> Result<(), UnderTestError> {
    let TargetConfig::Attach(attach) = &plan.config.target else { return Ok(()) };
    let mut lines = sentences(plan, attach);
    lines.truncate(2);
    lines.push("will pause one store briefly, move one leader, and raise max-replicas by two and restore it".into());
    lines.extend(kill_commands(attach));
    lines.extend(hosts::consent(attach, &[FaultKind::KillOne])?);
    lines.extend(lasting_effects(attach, transactions, true));
    lines.iter().for_each(terminal::result);
    if attach.allow_faults { Ok(()) } else { typed() }
}

fn typed() -> Result<(), UnderTestError> {
    if is_given("faults and splits affect every user of this cluster", "to continue")? {
        return Ok(());
    }
    Err(UnderTestError::NoConsent)
}

/// Announces `what` and asks for confirmation at the terminal. Returns false if it is refused or
/// there is no terminal.
pub fn is_given(what: &str, for_what: &str) -> Result<bool, UnderTestError> {
    if !std::io::stdin().is_terminal() {
        return Ok(false);
    }
    terminal::result(format_args!("{what}. Type yes {for_what}:"));
    let mut answer = String::new();
    std::io::stdin().lock().read_line(&mut answer).map_err(UnderTestError::System)?;
    Ok(answer.trim() == "yes")
}

fn sentences(plan: &Plan, attach: &AttachConfig) -> Vec<String> {
    let (config, shape) = (&plan.config, &plan.config.cluster);
    let mut said = vec![format!(
        "attached to the cluster at {}: {} {}, max-replicas {}",
        attach.pd.join(","),
        shape.stores,
        if shape.stores == 1 { "store" } else { "stores" },
        shape.replicas
    )];
    said.push(format!(
        "will write only keys that begin with {:?}, and {} them afterwards",
        config.workload.prefix,
        if attach.keep_keys { "leave" } else { "delete" }
    ));
    let changes_replicas = plan.schedule.iter().any(|it| it.kind.requires(Capability::MaxReplicas));
    let restored = if changes_replicas { " and max-replicas is restored" } else { "" };
    match &plan.scenario {
        Some(scenario) => said.push(format!(
            "will inject faults: scenario {} {}; paused processes are resumed and max-replicas is \
             restored",
            scenario.name.name(),
            scenario.name.hurts()
        )),
        None if plan.schedule.is_empty() => said.push("will inject no faults".into()),
        None => said.push(format!(
            "will inject {} {} ({}) in {} s; paused processes are resumed{restored}",
            plan.schedule.len(),
            if plan.schedule.len() == 1 { "fault" } else { "faults" },
            config.nemesis.faults.join(", "),
            config.time_ms / 1000
        )),
    }
    let kills = |fault: &FaultKind| fault.kills();
    if plan.schedule.iter().any(|fault| kills(&fault.kind)) {
        said.extend(kill_commands(attach));
    }
    if shape.regions > 1 {
        said.push(format!("will split these keys into {} regions", shape.regions));
    }
    said.push(
        "will merge back the regions split among these keys, and report any that remain".into(),
    );
    let transactions = config.workload.name.is_transactional();
    said.extend(lasting_effects(attach, transactions, plan.is_destructive()));
    if let Some(found) = &attach.found {
        if let Some(why_not) = &found.why_not {
            said.push(format!("cannot pause stores: {why_not}"));
        }
        if !found.max_replicas {
            said.push(
                "cannot change the replica count: PD's placement rules are customised".into(),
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
