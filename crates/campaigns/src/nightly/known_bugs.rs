//! Follows the known bugs that a folder has seen: their plans run on each new build, and one that is
//! proved fixed is no longer excused.

use super::{
    bugs::{Bug, Bugs, OnTarget, TestedBuild},
    journal::NightHeader,
    matrix::ReadPlan,
    swept,
    targets::{Origin, Targets},
};
use crate::{
    agenda::Test,
    fuzz::Fix,
    known::{LABEL, Reproducer},
    ledger::{Role, Step},
};

/// Returns the known bugs that fail tonight's job. One that is fixed is still excused on a build
/// that had it, or on an older one.
pub fn proven(bugs: &Bugs, targets: &Targets) -> Vec<String> {
    let has_fix = |bug: &Bug| {
        let is_later = |(origin, build): &(Origin, TestedBuild)| {
            let own = bug.on(origin).map_or(&bug.targets[..], std::slice::from_ref);
            own.iter().all(|target| build.is_later_than(&target.shown_on))
        };
        bug.fixed().is_some() && targets.real_builds().iter().all(is_later)
    };
    let has_returned = |bug: &Bug| bug.returned.is_some() && !bug.shown.found.known;
    let proven = registered(bugs).filter(|bug| has_returned(bug) || has_fix(bug));
    proven.map(|bug| bug.shown.found.identity.clone()).collect()
}

/// Returns the runs of the plans that have not failed on tonight's builds.
pub fn tests(
    bugs: &Bugs,
    header: &NightHeader,
    targets: &Targets,
    read: ReadPlan<'_>,
) -> Vec<Test> {
    let settings = &header.settings;
    let is_due = |bug: &&Bug| {
        bug.shown.found.known
            && !header.fixed.contains(&bug.shown.found.identity)
            && header.shard.has_name(bug.key.as_bytes())
    };
    let mut all = Vec::new();
    for bug in registered(bugs).filter(is_due) {
        let name = &bug.shown.found.identity;
        for (origin, build) in targets.real_builds() {
            let runs = bug.on(&origin).map_or(0, |target| runs_due(bug, target, &build));
            let space =
                (runs > 0).then(|| swept::space(&settings.targets[origin.number], read).ok());
            let fix = space.flatten().and_then(|(space, _)| {
                Fix::new(name, &space, settings.client_program(), header.seed, read).ok()
            });
            let Some(plan) = fix.and_then(|fix| fix.plan.ok()) else { continue };
            let target = settings.target_name(origin.number);
            let step = Step::new(Role::KnownIssue { name: name.clone() }, &target);
            for number in 1..=runs {
                let label = format!("{LABEL}{name}.{target}.{number}");
                all.push(Test::of_plan(label, step.clone(), plan.clone()));
            }
        }
    }
    all
}

/// One run tells whether a build still has the bug. After a pass, the rest of the proof follows.
fn runs_due(bug: &Bug, target: &OnTarget, build: &TestedBuild) -> u32 {
    let has_passed = target.passed_on.as_ref().is_some_and(|passed| build.is_same(passed));
    match bug.passes_needed(target) {
        _ if target.fixed.is_some() || !target.reproduced_before(build) => 0,
        Some(needed) if target.passes > 0 => needed.saturating_sub(target.passes),
        _ => (!has_passed).into(),
    }
}

fn registered(bugs: &Bugs) -> impl Iterator<Item = &Bug> {
    bugs.0.values().filter(|bug| Reproducer::is_plan(&bug.shown.found.identity))
}
