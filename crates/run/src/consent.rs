//! Consent to a run on an attached cluster, including the ways in which it can crash a store.
//!
//! The risks follow from the cluster's versions and timers. A run reads both again when it starts,
//! and takes no risk that the user has not accepted by name.

use crate::{interrupt::protect_cluster_of, known_crashes, pace};
use client::pd_http::ServerBuild;
use plan::{Plan, PlanError};
use targets::{
    UnderTestError,
    consent::{Risk, obtain_with_risks},
    survey,
};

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
    let builds = builds_for(plan)?;
    let has_disks = plan.config.target.supports(nemesis::Capability::Fuse);
    let timing = if has_disks { survey::timing(&plan.config)? } else { None };
    let risks_of = |plan: &Plan| {
        let mut risks = known_crashes::risks(plan, &builds);
        risks.extend(timing.as_ref().and_then(|timing| pace::fatal_hang(plan, timing)));
        risks
    };
    obtain_with_risks(plan, parts, &risks_of).inspect(protect_cluster_of)
}

/// Fits a search's plan to an attached cluster, so that the search counts only what it can test.
/// Returns the lines that announce what was left out, and the risks that were accepted.
pub fn fit_to_cluster(plan: &mut Plan) -> Vec<String> {
    // A run that cannot connect reports why.
    let Ok(builds) = builds_for(plan) else { return Vec::new() };
    let mut lines = known_crashes::leave_out(plan, &builds);
    let risks = known_crashes::risks(plan, &builds);
    lines.extend(risks.iter().filter(|risk| risk.is_accepted(&plan.config.target)).map(Risk::line));
    lines
}

/// Returns the names that `--allow-crash` takes.
pub fn crash_names() -> Vec<&'static str> {
    known_crashes::names().chain([pace::FATAL_HANG]).collect()
}

/// Reads the cluster's builds, unless the plan is harmless to all.
fn builds_for(plan: &Plan) -> Result<Vec<ServerBuild>, UnderTestError> {
    if known_crashes::may_apply(plan) { survey::builds(&plan.config) } else { Ok(Vec::new()) }
}
