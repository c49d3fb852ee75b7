//! Follows the known bugs that a folder has seen: their plans run on each new build, and one that is
//! proved fixed is no longer excused. The plans of the bugs that upstream has fixed run on builds
//! that are no releases, because a search may take long to meet their return.

use crate::{
    agenda::Test,
    fuzz::Fix,
    known::{LABEL, Reproducer},
    ledger::{Build, Program, Role, Step},
    nightly::{
        records::{
            bugs::{Bug, Bugs, OnTarget, TestedBuild},
            header::NightHeader,
        },
        settings::{Origin, ParsedSettings, swept, targets::Targets},
    },
};
use findings::known;
use plan::config::Config;

/// The shortest limit that tests upstream's fixes, and the part of the limit that admits each.
const FIXES_FROM_MS: u64 = 300_000;
const LIMIT_MS_PER_FIX: u64 = 60_000;
/// Upstream has removed this bug's scheduler, so its plan has no verdict there.
const REMOVED: &str = "pd-resets-split-bucket";

/// Returns the known bugs that fail tonight's job. One that is fixed is still excused on a build
/// that had it, or on an older one.
pub fn proven(bugs: &Bugs, targets: &Targets) -> Vec<String> {
    let has_fix = |bug: &Bug| {
        let is_later = |(origin, build): &(Origin, TestedBuild)| {
            let own = bug.on(origin).map_or(&bug.targets[..], std::slice::from_ref);
            own.iter().all(|target| build.is_later_than(&target.shown_on))
        };
        bug.fixed().is_some() && tested_builds(targets).iter().all(is_later)
    };
    let has_returned = |bug: &Bug| bug.returned.is_some() && !bug.shown.found.known;
    let proven = registered(bugs).filter(|bug| has_returned(bug) || has_fix(bug));
    proven.map(|bug| bug.shown.found.identity.to_string()).collect()
}

/// Returns the runs of the plans that have not failed on tonight's builds.
pub fn tests(
    bugs: &Bugs,
    header: &NightHeader,
    targets: &Targets,
    parsed: &ParsedSettings,
) -> Vec<Test> {
    let settings = &header.settings;
    let is_due = |bug: &&Bug| {
        bug.shown.found.known
            && !header.fixed.contains(&bug.shown.found.identity.to_string())
            && header.shard.has_name(bug.key.as_bytes())
    };
    let mut all = Vec::new();
    for bug in registered(bugs).filter(is_due) {
        let name = bug.shown.found.identity.as_str();
        for (origin, build) in tested_builds(targets) {
            let runs = bug.on(&origin).map_or(0, |target| runs_due(bug, target, &build));
            let space = (runs > 0).then(|| swept::space(settings, origin.number, parsed).ok());
            let fix = space.flatten().and_then(|space| {
                Fix::new(name, &space, settings.client_program(), header.seed, None).ok()
            });
            let Some(plan) = fix.and_then(|fix| fix.plan.ok()) else { continue };
            let target = settings.target_name(origin.number);
            let step = Step::new(Role::KnownIssue { name: name.into() }, &target);
            for number in 1..=runs {
                let label = format!("{LABEL}{name}.{target}.{number}");
                all.push(Test::of_plan(label, step.clone(), plan.clone()));
            }
        }
    }
    all.extend(upstream_fixes(header, targets, parsed));
    all
}

/// Returns the plans of the bugs whose fixes tonight's builds should have. If the limit is too short
/// for all, the seed chooses among them.
fn upstream_fixes(header: &NightHeader, targets: &Targets, parsed: &ParsedSettings) -> Vec<Test> {
    let settings = &header.settings;
    if settings.budget.ms < FIXES_FROM_MS {
        return Vec::new();
    }
    let mut all = Vec::new();
    for (origin, _) in targets.real_builds() {
        let Ok(space) = swept::space(settings, origin.number, parsed) else { continue };
        let config = Config { target: space.target.clone(), ..Config::default() };
        let servers = Build::all_of(&config, "");
        let target = settings.target_name(origin.number);
        for bug in should_be_fixed(&servers) {
            let is_declared = header.fixed.iter().any(|declared| declared == bug);
            if is_declared || !header.shard.has_name(bug.as_bytes()) {
                continue;
            }
            let Ok(Fix { plan: Ok(plan), .. }) = Fix::new(bug, &space, None, header.seed, None)
            else {
                continue;
            };
            let step = Step::new(Role::Fix { bug: bug.into() }, &target);
            all.push(Test::of_plan(format!("fixed.{bug}.{target}"), step, plan));
        }
    }
    let first = header.seed.checked_rem(all.len() as u64).unwrap_or_default();
    all.rotate_left(first as usize);
    all.truncate((settings.budget.ms / LIMIT_MS_PER_FIX) as usize);
    all
}

/// Returns the bugs that a plan can test, and that upstream has fixed in unchecked ones of these programs.
fn should_be_fixed(programs: &[Build]) -> Vec<&'static str> {
    let unchecked = |program: &Build| {
        let component = match program.program {
            // No plan could tell anything about a server that does not even report a version.
            _ if program.version.is_empty() => return None,
            Program::Tikv => "tikv",
            Program::Pd => "pd",
            _ => return None,
        };
        let build = known::Build::new(component, &program.version, &program.commit);
        (!build.is_checked()).then_some(build)
    };
    let builds: Vec<known::Build> = programs.iter().filter_map(unchecked).collect();
    let fixed = known::REGISTRY.iter().filter(|bug| bug.affected.presence(&builds).has_fix());
    let is_testable = |bug: &&str| Reproducer::decisive_plan(bug).is_some() && *bug != REMOVED;
    fixed.map(|bug| bug.name).filter(is_testable).collect()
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

fn tested_builds(targets: &Targets) -> Vec<(Origin, TestedBuild)> {
    let all = targets.real_builds().into_iter();
    all.map(|(origin, builds)| (origin, TestedBuild::of(&builds, ""))).collect()
}

fn registered(bugs: &Bugs) -> impl Iterator<Item = &Bug> {
    bugs.0.values().filter(|bug| Reproducer::is_plan(bug.shown.found.identity.as_str()))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn upstreams_fixes_are_tested_on_the_builds_that_should_have_them() {
        let release = Build::reported("tikv", "8.5.7", "3f446cfa");
        let pd = |version| Build::reported("pd", version, "bce57a87");
        let tikv = |version| Build::reported("tikv", version, "53f21a71");
        for (programs, expected) in [
            (vec![release.clone(), Build::reported("pd", "v8.5.7", "6dce4a68")], ""),
            (vec![release.clone(), pd("v9.0.0-beta.2.pre-482-gbce57a87")], ""),
            (
                vec![release.clone(), pd("v9.0.0-beta.2.pre-483-gbce57a87")],
                "pd-forgets-store-limit",
            ),
            (
                vec![release, pd("v9.0.0-beta.2.pre-748-gbce57a87")],
                "pd-leveldb-manifest pd-raw-resource-group pd-negative-hot-history \
                 pd-forgets-store-limit",
            ),
            (vec![tikv("")], ""),
            (vec![tikv("8.5.9")], "shared-lock-on-primary"),
            (
                vec![tikv("9.0.0-beta.2")],
                "foreign-rollback repeated-shared-lock shared-lock-on-primary overlapped-rollback \
                 shared-locks-panic online-duration-truncated",
            ),
        ] {
            assert_eq!(should_be_fixed(&programs).join(" "), expected, "{programs:?}");
        }
    }
}
