//! Every exceeded bound, with the evidence that speaks against it.
//!
//! `judge` applies that evidence to its findings. [`Liveness::violations`] is a view for reports.

use crate::{result::Liveness, violation::Violation};
use findings::{
    Requested,
    excuse::{Effect, Excuse},
};
use std::collections::BTreeMap;

/// A hundred regions of one store fail alike.
const ALIKE_MAX: usize = 3;

/// A bound that was exceeded.
#[derive(Debug, Clone)]
pub struct Exceeded {
    /// The bound, and how it was exceeded.
    pub violation: Violation,
    /// The evidence against it, if there is any.
    pub excuse: Option<Excuse>,
}

/// All that the liveness checks found.
#[derive(Debug)]
pub struct Examined {
    /// The measurements, as the verdict stores them.
    pub liveness: Liveness,
    /// The result of each bound.
    pub results: Vec<Requested>,
    /// The bounds that were exceeded.
    pub exceeded: Vec<Exceeded>,
    /// The required checks and bounds that have no result.
    pub gaps: Vec<crate::gaps::Gap>,
    /// True if the run gave up on a region.
    pub has_abandoned: bool,
    /// The evidence that absent servers left a region or PD without a majority at the end.
    pub lost_majority: Option<String>,
}

impl Exceeded {
    /// The violation as reports show it: with its doubt, and not at all if it does not count.
    pub(crate) fn reported(&self) -> Option<Violation> {
        let excuse = self.excuse.as_ref();
        let doubt = excuse.map(|it| it.evidence.clone());
        let counts = excuse.is_none_or(|it| it.effect != Effect::Dismissed);
        counts.then(|| Violation { doubt, ..self.violation.clone() })
    }
}

/// The first few of each check and kind of excuse, those without one first.
pub(crate) fn first_of_each(mut all: Vec<Exceeded>) -> Vec<Exceeded> {
    let mut counts = BTreeMap::new();
    all.sort_by_key(|it| (it.excuse.is_some(), it.violation.begin_ns));
    all.retain(|it| {
        let excuse = it.excuse.as_ref().map(|it| (it.ground, it.effect));
        let count = counts.entry((it.violation.check, excuse)).or_insert(0);
        *count += 1;
        *count <= ALIKE_MAX
    });
    all
}
