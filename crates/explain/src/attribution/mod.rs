//! Decides which component's owner should look at a failure, if one run shows that.
//!
//! A wrong component costs its reader more than none. So each rule needs evidence for its component,
//! and the absence of every event through which another one could have caused the same failure.

pub(crate) mod responses;
mod source_files;

use crate::{
    Awaited, Component, Evidence, Exit, Explanation, Part, Served, Trigger, Trouble,
    causes::antecedents::Antecedents, scene::Scene, timeline::Role,
};
use findings::Kind;
use histories::fault::ExitKind;

/// Completes the component of a finished explanation. Those of wrong responses are proposed earlier,
/// by [`responses`] and by the rules of transactions.
pub(crate) fn add(scene: &Scene<'_>, failure: &mut Explanation, antecedents: &Antecedents<'_>) {
    use Component::{LeaseReads, Recovery, ReplicaReads, Snapshots, SplitsAndMerges};
    // These rest on what one store did, and a later step may have added suspects.
    let needs_store = matches!(
        failure.component,
        Some(LeaseReads | ReplicaReads | Recovery | Snapshots | SplitsAndMerges)
    );
    if needs_store && failure.store.is_none() {
        failure.component = None;
    }
    if failure.component.is_none() {
        failure.component = of_trouble(scene, failure, antecedents);
    }
}

/// Returns true if any check found replicas with different data.
pub(crate) fn has_divergence(scene: &Scene<'_>) -> bool {
    scene.case.troubles.iter().any(|trouble| trouble.finding.kind == Kind::ReplicaDivergence)
}

/// Returns true if the replicas were compared, and agree.
pub(crate) fn copies_agree(scene: &Scene<'_>) -> bool {
    scene.case.comparison.is_some_and(|comparison| comparison.keys > 0) && !has_divergence(scene)
}

/// Returns true if one leader is recorded for both sides of the example, and nothing suggests that
/// Raft or an event is at fault.
pub(crate) fn has_one_leader(
    scene: &Scene<'_>,
    failure: &Explanation,
    antecedents: &Antecedents<'_>,
) -> bool {
    let Some(leader) = failure.wrong().and_then(|step| step.server) else { return false };
    let mut sides = failure
        .example
        .iter()
        .filter(|step| matches!(step.part, Part::FirstWrong | Part::LastWrite | Part::Conflict));
    sides.all(|step| {
        step.server.is_some_and(|by| {
            by.store == leader.store && by.role == Some(Role::Leader) && !by.inferred
        })
    }) && failure.trigger().is_none()
        && !antecedents.has_failover(leader.store)
        && !has_divergence(scene)
}

fn of_trouble(
    scene: &Scene<'_>,
    failure: &Explanation,
    antecedents: &Antecedents<'_>,
) -> Option<Component> {
    let is_own = |trouble: &&Trouble<'_>| failure.findings.contains(&trouble.finding.identity);
    let own = || scene.case.troubles.iter().filter(is_own);
    let has_only_restart = antecedents.rewrites().into_iter().eq([Trigger::Restart]);
    if own().any(|trouble| trouble.finding.kind == Kind::ReplicaDivergence) {
        let is_of_recovery =
            failure.store.is_some() && has_only_restart && antecedents.has_prompt_restart(failure);
        return is_of_recovery.then_some(Component::Recovery);
    }
    let is_undisturbed = antecedents.is_undisturbed();
    match &own().next()?.evidence {
        Evidence::Client => Some(Component::Client),
        Evidence::Exit(exit) => of_crash(exit, is_undisturbed, has_only_restart),
        Evidence::Stall(stall) if stall.awaited == Awaited::Pd => Some(Component::Pd),
        // Its trigger is the fault of a leader that no other replica replaced.
        Evidence::Stall(stall) if stall.awaited == Awaited::Region => {
            (is_undisturbed && failure.trigger().is_some()).then_some(Component::Raft)
        }
        Evidence::Served(served) if is_undisturbed => of_minority(scene, served),
        // A correct feed also lacks what its store has lost.
        Evidence::Feed(_) if is_undisturbed && scene.case.anomalies.is_empty() => {
            (!has_divergence(scene)).then_some(Component::ChangeFeed)
        }
        _ => None,
    }
}

fn of_crash(exit: &Exit<'_>, is_undisturbed: bool, has_only_restart: bool) -> Option<Component> {
    if exit.process.starts_with("pd") {
        return Some(Component::Pd);
    }
    if exit.diagnosis.kind == ExitKind::FailedRestart {
        return has_only_restart.then_some(Component::Recovery);
    }
    source_files::component(exit.diagnosis, is_undisturbed)
}

/// Only Raft commits a write. If a minority served nothing but reads, it trusted a lease.
fn of_minority(scene: &Scene<'_>, served: &Served) -> Option<Component> {
    let operation = |served: &Served| scene.operation_of(served.client, served.begin_ns);
    let own = operation(served)?;
    // A CAS that does not swap is a read.
    if !own.is_read {
        return (own.name != "cas").then_some(Component::Raft);
    }
    let has_write = scene.case.troubles.iter().any(|trouble| match trouble.evidence {
        Evidence::Served(other) => operation(other).is_none_or(|other| !other.is_read),
        _ => false,
    });
    let role = scene.request(&served.key.0, own).role();
    (!has_write && role == Some(Role::StaleLeader)).then_some(Component::LeaseReads)
}
