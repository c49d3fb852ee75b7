//! The build on which a case runs tonight, and whether it is another than that of its last failure.

use super::cases::Case;
use crate::{
    CampaignError,
    ledger::{Build, Program},
    nightly::targets::{Origin, Targets},
    statistics::FAILURES,
};
use plan::{Plan, config::Config};

/// Returns the build for a case. `tonight` is the target on which a test has just shown its bug.
pub fn build_for(
    case: &Case,
    tonight: Option<Origin<'_>>,
    targets: &Targets,
) -> Result<Config, CampaignError> {
    let first = Plan::read(&case.plan())?.config;
    // Defects follow the target that had them first.
    let tonight = tonight.filter(|_| first.target.capabilities().real_tikv);
    targets.build_for(&first, tonight.or(case.origin())).map_err(CampaignError::Unsuited)
}

/// Names a build for people.
pub fn build_name(build: &Config) -> String {
    match Build::all_of(build, "").into_iter().find(|it| it.program == Program::Tikv) {
        Some(tikv) => format!("TiKV {}", tikv.identity()),
        None => build.target.described() + &build.cluster.defects_shown(),
    }
}

/// Returns a text that differs between builds.
pub fn programs(build: &Config) -> String {
    let is_real = build.target.capabilities().real_tikv;
    let all =
        Build::all_of(build, "").into_iter().filter(|it| !is_real || it.program != Program::Tester);
    all.map(|it| it.identity()).collect::<Vec<_>>().join("; ") + &build.cluster.defects_shown()
}

/// Returns true if a case has a measured rate, and tonight's build is another than the one that failed.
pub fn may_be_fixed(case: &Case, targets: &Targets) -> bool {
    case.has_reproducer
        && case.runs.failed >= FAILURES
        && build_for(case, None, targets).is_ok_and(|it| programs(&it) != case.failed_on)
}
