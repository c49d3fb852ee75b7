//! The list of all checks, and those that need no more than the facts of a [`crate::Judgement`].

pub(crate) mod end;
pub(crate) mod exits;
pub(crate) mod guarantees;
pub(crate) mod operations;
#[cfg(test)]
mod samples;
#[cfg(test)]
mod tests;
#[cfg(test)]
mod tests_of_merges;

use crate::{
    Details,
    change_feed::FeedCheck,
    check::{Check, Facts, Outcome},
    interleavings::InterleavingFinder,
    internals, observers, progress, vacuity,
};
use histories::Header;
use std::path::Path;

/// Returns every check of a history. Among findings of equal rank, earlier checks come first.
pub(crate) fn all(header: &Header, history: &Path) -> Vec<Box<dyn Check>> {
    vec![
        Box::new(operations::CHECK),
        Box::new(exits::CHECK),
        Box::new(guarantees::SCENARIO),
        Box::new(guarantees::RECOVERY),
        Box::new(guarantees::CLIENT_CALLS),
        Box::new(guarantees::TIMESTAMPS),
        Box::new(vacuity::TRAFFIC),
        Box::new(vacuity::FAULTS),
        Box::new(vacuity::KEY_COUNT),
        Box::new(guarantees::TRANSACTIONS),
        Box::new(vacuity::MODES),
        Box::new(internals::CHECK),
        Box::new(InterleavingFinder::of(header)),
        Box::new(observers::RaftFinder::of(header)),
        Box::new(progress::LivenessCheck::default()),
        Box::new(FeedCheck::of(header, history)),
        Box::new(end::EndCheck::default()),
    ]
}

/// A check that reads no events of its own.
pub(crate) struct OfFacts {
    pub name: &'static str,
    pub obliged: fn(&Header) -> Option<&'static str>,
    pub outcome: fn(&Facts<'_>) -> Outcome,
}

impl Check for OfFacts {
    fn name(&self) -> &'static str {
        self.name
    }

    fn obliged(&self, header: &Header) -> Option<&'static str> {
        (self.obliged)(header)
    }

    fn finish(self: Box<Self>, facts: &Facts<'_>, _: &mut Details) -> Outcome {
        (self.outcome)(facts)
    }
}

/// Returns `evidence` if the header has this field.
pub(crate) fn announced(
    header: &Header,
    field: &str,
    evidence: &'static str,
) -> Option<&'static str> {
    header.fields.contains_key(field).then_some(evidence)
}
