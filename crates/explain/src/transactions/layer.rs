//! Decides whether a breach is the fault of the transaction layer, or of the replica below it.
//!
//! A replica that loses a lock or a commit record breaks the same rules as a wrong prewrite does.

use super::{rules::Breach, versions::Versions};
use crate::{
    Component, Explanation, Trigger,
    attribution::{copies_agree, has_one_leader},
    causes::{
        antecedents::Antecedents,
        circumstance::{Fact, Side},
        contrast::Tally,
    },
    scene::Scene,
    timeline::Role,
};

/// `wrong` are the reads that broke the example's rule, and `correct` a sample of the others.
pub(super) fn component(
    scene: &Scene<'_>,
    versions: &Versions<'_>,
    failure: &Explanation,
    example: &Breach,
    [wrong, correct]: [&Tally; 2],
) -> Option<Component> {
    // A historical read needs no lease, and trusts a timestamp that another component resolves.
    if versions.log.all[example.wrong].is_historical() {
        return failure.component.filter(|component| *component != Component::LeaseReads);
    }
    if failure.component.is_some() {
        return failure.component;
    }
    let antecedents = Antecedents::of(scene, failure);
    let from_follower = (Fact::Role(Role::Follower), Side::Read);
    if wrong.is_set_apart(from_follower, correct) {
        let is_copy_sound = copies_agree(scene) && antecedents.is_undisturbed();
        return (is_copy_sound && was_read(versions, example)).then_some(Component::ReplicaReads);
    }
    let is_rebuilt =
        [Trigger::Restart, Trigger::Snapshot].iter().any(|own| antecedents.last(*own).is_some());
    // Splits and merges move no data, so another writer's rollback is the likelier cause.
    let is_copy_sound = !is_rebuilt
        && (antecedents.rewrites().is_empty() || has_failed_writer(scene, versions, example));
    (is_copy_sound && has_one_leader(scene, failure, &antecedents))
        .then_some(Component::Transactions)
}

/// Returns true if any read returned the write that the example missed.
fn was_read(versions: &Versions<'_>, example: &Breach) -> bool {
    let all = &versions.log.all;
    let write = example.key.and_then(|key| all[example.other].written(key));
    let mut reads = all.iter().flat_map(|txn| &txn.reads);
    write.is_some_and(|write| reads.any(|read| read.state == write.state))
}

/// Returns true if a third writer of the key failed between the example's two transactions.
fn has_failed_writer(scene: &Scene<'_>, versions: &Versions<'_>, example: &Breach) -> bool {
    let all = &versions.log.all;
    let between = all[example.other].invoke_ns..=all[example.wrong].invoke_ns;
    let failed = all.iter().enumerate().filter(|(number, txn)| {
        let is_writer = example.key.is_some_and(|key| txn.written(key).is_some());
        txn.has_failed && is_writer && *number != example.other
    });
    let mut ends =
        failed.filter_map(|(_, txn)| scene.case.timeline.operation(txn.event)?.finish_ns);
    ends.any(|ns| between.contains(&ns))
}
