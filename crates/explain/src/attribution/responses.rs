//! The component behind a wrong response, from the ground on which its store is blamed.

use super::{copies_agree, has_divergence, has_one_leader};
use crate::{
    Component, Explanation, Trigger,
    causes::{
        antecedents::Antecedents,
        blame::Ground,
        circumstance::{Circumstances, Fact, Side},
    },
    scene::{Request, Scene, Sighting},
    symptom::Symptom,
    timeline::Role,
};

/// Names the component of a replica that had no right to respond as it did.
pub(crate) fn of_authority(
    scene: &Scene<'_>,
    failure: &Explanation,
    example: &Sighting<'_>,
    own: &Circumstances<'_>,
    ground: Ground<'_>,
) -> Option<Component> {
    let is_inferred = example.read.by.is_none_or(|by| by.inferred);
    if is_inferred || !Antecedents::of(scene, failure).is_undisturbed() {
        return None;
    }
    match ground {
        Ground::SharedTerm(_)
        | Ground::ElectedAlone(_)
        | Ground::UnsafeVote(_)
        | Ground::Authority((_, Side::Write)) => Some(Component::Raft),
        // A deposed leader that misses one of its own writes has another problem than its lease.
        Ground::Authority((Fact::Role(Role::StaleLeader), _)) => {
            let region = example.write.as_ref().and_then(Request::region);
            (own.has((Fact::Superseded, Side::Read)) && region == example.read.region())
                .then_some(Component::LeaseReads)
        }
        Ground::Authority((Fact::Role(Role::Follower | Role::Learner), _)) => (copies_agree(scene)
            && !scene.witnesses(example).is_empty())
        .then_some(Component::ReplicaReads),
        _ => None,
    }
}

/// Names the component of the marked event, which must set the wrong reads apart from correct ones.
pub(crate) fn of_event(scene: &Scene<'_>, failure: &Explanation) -> Option<Component> {
    let trigger = Trigger::of(failure.trigger()?.kind)?;
    let has_wrong_copy = Symptom::named(&failure.name).is_some_and(Symptom::is_loss)
        || failure.is_of_transactions()
        || has_divergence(scene);
    let is_only = Antecedents::of(scene, failure).rewrites().into_iter().eq([trigger]);
    if has_wrong_copy && is_only { trigger.component() } else { None }
}

/// Names the execution of requests, if one leader got a CAS or a scan wrong all by itself.
pub(crate) fn of_execution(
    scene: &Scene<'_>,
    failure: &Explanation,
    symptom: Symptom,
) -> Option<Component> {
    if !matches!(symptom, Symptom::FailedCas | Symptom::DoubleCas | Symptom::ScanMiss) {
        return None;
    }
    let antecedents = Antecedents::of(scene, failure);
    (antecedents.is_undisturbed() && has_one_leader(scene, failure, &antecedents))
        .then_some(Component::RawRequests)
}
