//! Chooses the record to which a failure belongs, by its cause and its identity. Pure.
//!
//! [`findings::BugId::matches`] compares two identities. A record knows more: the cause and the
//! other symptoms of its bug, the faults that its reproducer needs, and whether it is fixed.
//!
//! Each bug has one record. An *identity* is a known bug's name or a symptom, and a *sighting* is
//! one failure in one run. A *known issue* is a bug that the user has declared in the settings, so
//! that it does not fail the run.

use super::{
    Bug,
    causes::Kinship,
    observation::{Observation, Sighting},
};

/// How well a failure fits a record. Earlier fields take priority, and true is better.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
#[expect(clippy::struct_excessive_bools, reason = "each is a criterion of an order")]
struct Fit {
    /// A run of one of the record's plans has decided the cause that the record lacked.
    decides_cause: bool,
    has_cause: bool,
    /// The identities match, including the failure that a known issue covers, since one issue can
    /// cover several bugs. Also true if a newly declared issue covers the record's bug.
    is_exact: bool,
    /// The identities match, whatever a known issue covers.
    has_identity: bool,
    /// The failed run was a run of the record's reproducer.
    is_own_plan: bool,
    is_unfixed: bool,
    /// The reproducer has not stopped failing on this target.
    is_current: bool,
    /// The run had all the faults that the reproducer needs.
    has_trigger: bool,
}

/// Returns the record that a failure fits best. A tie goes to the bug that showed most recently.
pub fn among<'a>(
    bugs: impl Iterator<Item = &'a Bug>,
    sighting: &Sighting,
    observation: &Observation,
) -> Option<&'a Bug> {
    let fitting = bugs.filter_map(|bug| Some((fit(bug, sighting, observation)?, bug)));
    fitting.max_by_key(|&(fit, bug)| (fit, &bug.shown.last.began)).map(|(_, bug)| bug)
}

/// Returns `None` if the failure cannot be this bug.
fn fit(bug: &Bug, sighting: &Sighting, observation: &Observation) -> Option<Fit> {
    let recorded = &bug.shown.found;
    let found = &sighting.found;

    // The failure can be this bug in four ways. First, it has the same identity, apart from the
    // form in which an earlier release stored it, and from whether a crash was in an episode.
    let has_identity = recorded.has_identity_of(found);

    // Second, the user has declared the bug as a known issue since it last showed. The failure then
    // has the identity, and its former one in `covers`. The bug must keep its record.
    let is_newly_declared = !recorded.known
        && found.covers.as_ref() == Some(&recorded.identity)
        && bug.shown.last.night != observation.at.night;

    // Third, it is an unexcused symptom of the bug, in a run with the faults that the bug needs.
    // While a bug is neither fixed nor excused, one transaction anomaly can stand for any other.
    let is_listed_symptom = bug.symptoms.contains_key(&found.identity);
    let resembles_bug = is_listed_symptom || (bug.is_open() && recorded.is_like(found));
    let has_trigger = bug.plan().is_none_or(|plan| plan.fits(&sighting.actions));
    let is_symptom = resembles_bug && has_trigger && !found.known;

    // Fourth, it has the bug's cause. A new symptom does not bring a fixed bug back, though.
    let kinship = if found.known { Kinship::BySymptom } else { bug.kinship(found) };
    let has_cause = kinship == Kinship::Same;
    let is_other_symptom = has_cause && (is_listed_symptom || bug.fixed().is_none());

    // If only one of the two has a decided cause, it takes the bug's own plan to connect them.
    let ran_its_plan = sighting.repeats.as_ref().is_some_and(|name| bug.plans.contains(name))
        || sighting.triaged.as_ref() == Some(&bug.key);
    let is_ruled_out = kinship == Kinship::Different || (kinship == Kinship::Open && !ran_its_plan);
    let is_same_cause = bug.cause.as_ref() == found.cause();

    let has_symptom = has_identity || is_newly_declared || is_symptom;
    let can_be_this_bug = (has_symptom || is_other_symptom) && !is_ruled_out;
    can_be_this_bug.then(|| Fit {
        decides_cause: ran_its_plan && bug.would_take_cause_of(found),
        has_cause: has_cause || (found.known && found.mechanism().is_some() && is_same_cause),
        is_exact: (has_identity && recorded.covers == found.covers) || is_newly_declared,
        has_identity,
        is_own_plan: sighting.repeats.as_ref() == Some(&bug.key),
        is_unfixed: bug.fixed().is_none(),
        is_current: !bug.is_stale_on(&observation.origin),
        has_trigger,
    })
}
