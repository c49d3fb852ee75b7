//! Consent to a run on an attached cluster, including the ways in which it can crash a store.
//!
//! The risks follow from the cluster's versions and timers. A run reads both again when it starts,
//! and takes no risk without consent.

use crate::{crash_risk::line, interrupt::protect_cluster_of, known_crashes, pace};
use plan::{Plan, PlanError};
use targets::{UnderTestError, consent::obtain_with_risks, survey};

/// Announces a plan's changes and risks, and asks for confirmation if needed. Returns the plan with
/// what was agreed.
pub fn obtain(plan: &Plan) -> Result<Plan, UnderTestError> {
    obtain_for_parts(plan, &mut std::iter::once(Ok(plan.clone())))
}

/// Like [`obtain`], for a plan that runs as these parts in turn.
pub fn obtain_for_parts(
    plan: &Plan,
    parts: &mut dyn Iterator<Item = Result<Plan, PlanError>>,
) -> Result<Plan, UnderTestError> {
    let risks = risks_on_cluster_of(plan)?;
    warnings(plan).iter().for_each(terminal::result);
    obtain_with_risks(plan, parts, &risks).inspect(protect_cluster_of)
}

/// Returns the lines that announce the crashes which a plan's faults can cause.
fn warnings(plan: &Plan) -> Vec<String> {
    if known_crashes::warnings(plan, &[]).is_empty() {
        return Vec::new();
    }
    // A run that cannot connect reports why.
    let Ok(builds) = survey::builds(&plan.config) else { return Vec::new() };
    known_crashes::warnings(plan, &builds).iter().map(|it| line(it)).collect()
}

/// Returns the lines that announce a plan's risks, for a campaign that was allowed as a whole.
pub fn risks(plan: &Plan) -> Vec<String> {
    // A run that cannot connect either reports why.
    let risks = risks_on_cluster_of(plan).map_or_else(|_| Vec::new(), |risks_of| risks_of(plan));
    [risks, warnings(plan)].concat()
}

fn risks_on_cluster_of(plan: &Plan) -> Result<impl Fn(&Plan) -> Vec<String>, UnderTestError> {
    // An unknown version has every bug.
    let is_harmless = known_crashes::risks(plan, &[]).is_empty();
    let builds = if is_harmless { Vec::new() } else { survey::builds(&plan.config)? };
    let timing =
        if plan.config.target.offers().faults.disks { survey::timing(&plan.config)? } else { None };
    Ok(move |plan: &Plan| {
        let hang = timing.as_ref().and_then(|timing| pace::fatal_hang(plan, timing));
        known_crashes::risks(plan, &builds).iter().chain(&hang).map(|it| line(it)).collect()
    })
}
