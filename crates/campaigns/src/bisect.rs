//! `bisect`: finds the first version of a cluster on which a plan fails, although it fails only now
//! and then.
//!
//! In: a plan, and versions from the oldest to the newest. Out: the first bad one, the rate at
//! which the plan fails on it, and the certainty; or the reason why that cannot be told. `statistics`
//! tells good versions from bad ones. One whose runs mostly have no verdict is skipped, which can leave a range as the answer.
//! If a version that has run before no longer does, the machine is at fault, and the search stops.

use crate::{
    CampaignError,
    attempts::{
        Attempts, Streak,
        held::{HeldCluster, Reuse},
    },
    bug_report,
    statistics::{ERROR_PROBABILITY_MAX, FAILURES, Runs},
};
use checker::Validity;
use findings::{Failure, Finding, RunVerdict};
use plan::{
    Plan,
    config::{DefectSpec, TargetConfig},
};
use run_directory::RunDirectory;
use std::path::Path;
use targets::undo::heal;

/// A version of a cluster.
#[derive(Debug, Clone)]
pub struct Version {
    /// Its name: the line that names it.
    pub name: String,
    /// The cluster to start.
    pub target: TargetConfig,
    /// The embedded cluster's defects.
    pub defects: Vec<DefectSpec>,
}

/// The result of a search.
#[derive(Debug, Clone, PartialEq)]
enum Found {
    /// The first bad version, and the failures and runs on it.
    FirstBad { place: usize, failed: u32, runs: u32 },
    /// The first bad version is `bad`, or one of the skipped ones from `first` on.
    Range { first: usize, bad: usize },
    /// No version could be judged.
    AllSkipped,
    /// The number of runs after which it could not be told, and on which version.
    Unclear { place: usize, runs: u32 },
    /// An interrupt ended the search.
    Interrupted,
}

/// Searches for the first version with a failure, and prints a line for each run and the result.
/// Without an `original`, the first failure that the newest version shows is followed.
pub fn search(
    plan: &Plan,
    mut original: Option<Failure>,
    versions: &[Version],
    runs_max: u32,
    runs_dir: &Path,
) -> Result<RunVerdict, CampaignError> {
    let plans = versions.iter().map(|version| of_version(plan, version));
    let plans = plans.collect::<Result<Vec<Plan>, CampaignError>>()?;
    heal::before_a_run()?;
    let attempts = Attempts::new()?;
    let (mut held, mut failure) = (HeldCluster::default(), None);
    let mut repeat = |plan: &Plan| {
        let run = RunDirectory::create_apart(runs_dir, &plan.config.name)?;
        attempts.repeat(&mut held, Reuse::AfterPass, plan, run)
    };
    let mut streaks: Vec<Option<Streak>> = vec![None; versions.len()];
    let mut last_gap = String::new();
    let found = first_bad(versions.len(), runs_max, |place| {
        let attempt = match repeat(&plans[place]) {
            Ok(result) => result.attempt,
            Err(error) => {
                failure = Some(error);
                return None;
            }
        };
        if attempts.are_interrupted() && attempt.validity() != Validity::Invalid {
            return None;
        }
        if attempt.validity() == Validity::Invalid {
            text::complain(bug_report::write(&attempt.run));
        }
        text::result(format_args!("{}: {}", versions[place].name, attempt.describe()));
        if !attempt.has_verdict() {
            last_gap = format!("; the last reason was: {}", attempt.gap().1);
        }
        if attempt.judged.is_ok() {
            streaks[place] = Some(Streak::default());
        } else if let Some(Err(error)) = streaks[place].as_mut().map(|streak| streak.add(&attempt))
        {
            failure = Some(error);
            return None;
        }
        Some(towards(&mut original, attempt.validity(), attempt.findings()))
    });
    if let Some(failure) = failure {
        return Err(failure);
    }
    match found {
        Found::FirstBad { place, failed, runs } => {
            let first = if place == 0 { ", the oldest" } else { "" };
            text::result(format_args!(
                "first bad: {}{first}; the plan failed in {failed} of {runs} runs on it; {:.0} % confidence",
                versions[place].name,
                (1.0 - ERROR_PROBABILITY_MAX) * 100.0
            ));
            Ok(RunVerdict::Valid)
        }
        Found::Range { first, bad } => {
            let skipped: Vec<&str> = versions[first..bad].iter().map(|it| &*it.name).collect();
            text::result(format_args!(
                "the first bad version is between {} and {}, which is bad; too few runs had a verdict on {}",
                skipped[0],
                versions[bad].name,
                skipped.join(", ")
            ));
            Ok(RunVerdict::Unknown)
        }
        Found::AllSkipped => {
            text::result(format_args!(
                "inconclusive: too few runs had a verdict on every version{last_gap}"
            ));
            Ok(RunVerdict::Unknown)
        }
        Found::Unclear { place, runs } => {
            text::result(format_args!(
                "inconclusive after {runs} runs on {}: raise --runs, or use a plan that fails more often",
                versions[place].name
            ));
            Ok(RunVerdict::Unknown)
        }
        Found::Interrupted => Err(CampaignError::Interrupted(
            "interrupted before the first bad version was found".into(),
        )),
    }
}

/// Returns what a run says about the followed failure. One that failed otherwise may have stopped
/// before it could show that, so it makes its version neither good nor bad.
fn towards(followed: &mut Option<Failure>, validity: Validity, findings: &[Finding]) -> Validity {
    let Some(own) = Failure::of(findings) else { return validity };
    if followed.get_or_insert(own).recurs_in(findings) {
        Validity::Invalid
    } else {
        Validity::Unknown
    }
}

/// Returns the same plan on a version.
fn of_version(plan: &Plan, version: &Version) -> Result<Plan, CampaignError> {
    let mut plan = plan.clone();
    // A plan in virtual time stays there: the logic of the embedded cluster is the same.
    if !plan.config.target.capabilities().virtual_time || version.target.capabilities().real_tikv {
        plan.config.target = version.target.clone();
    }
    plan.config.cluster.defects.clone_from(&version.defects);
    plan.check().map_err(|reason| {
        CampaignError::Unsuited(format!("the plan cannot run on {}: {reason}", version.name))
    })?;
    Ok(plan)
}

/// Searches for the first of some versions that is bad. `run` runs the plan once on one of them;
/// `None` ends the search.
fn first_bad(
    versions: usize,
    runs_max: u32,
    mut run: impl FnMut(usize) -> Option<Validity>,
) -> Found {
    let mut runs = vec![Runs::default(); versions];
    let mut once = |place: usize, runs: &mut [Runs]| run(place).map(|it| runs[place].add(it));
    let mut newest = versions - 1;
    while runs[newest].failed < FAILURES && !is_spent(runs[newest], runs_max) {
        if once(newest, &mut runs).is_none() {
            return Found::Interrupted;
        }
        if runs[newest].cannot_be_judged(runs_max) {
            let Some(before) = newest.checked_sub(1) else { return Found::AllSkipped };
            newest = before;
        }
    }
    if runs[newest].failed == 0 {
        return Found::Unclear { place: newest, runs: runs[newest].valid };
    }
    // The failure for which the user chose this plan came before these runs.
    let rate = Runs::ONE_FAILURE.merge(runs[newest]);
    let decisions = versions.next_power_of_two().ilog2();
    let valid_needed = rate.passes_for_bisection(decisions).unwrap_or(u32::MAX);
    let (mut good_below, mut bad) = (0, newest);
    loop {
        let open: Vec<_> =
            (good_below..bad).filter(|it| !runs[*it].cannot_be_judged(runs_max)).collect();
        let Some(&place) = open.get(open.len() / 2) else { break };
        if runs[place].failed > 0 {
            bad = place;
        } else if runs[place].valid >= valid_needed {
            good_below = place + 1;
        } else if is_spent(runs[place], runs_max) {
            return Found::Unclear { place, runs: runs[place].valid };
        } else if once(place, &mut runs).is_none() {
            return Found::Interrupted;
        }
    }
    if good_below < bad {
        return Found::Range { first: good_below, bad };
    }
    Found::FirstBad {
        place: bad,
        failed: runs[bad].failed,
        runs: runs[bad].failed + runs[bad].valid,
    }
}

/// Runs without a verdict are repeated, and have a limit of their own.
fn is_spent(runs: Runs, runs_max: u32) -> bool {
    (runs.valid + runs.failed).max(runs.unknown) >= runs_max
}

#[cfg(test)]
mod tests {
    use super::*;
    use rand::{RngExt, SeedableRng, rngs::StdRng};

    /// Searches among versions that fail at this rate from a place on. One of ten runs is unknown.
    fn searched(versions: usize, bad_from: usize, rate: f64, seed: u64) -> Found {
        let mut random = StdRng::seed_from_u64(seed);
        first_bad(versions, 200, |place| {
            Some(match (random.random_bool(0.1), random.random_bool(rate)) {
                (true, _) => Validity::Unknown,
                (false, true) if place >= bad_from => Validity::Invalid,
                _ => Validity::Valid,
            })
        })
    }

    #[test]
    fn the_first_bad_version_is_found_as_often_as_is_said() {
        for rate in [0.2, 0.7, 1.0] {
            let searches = (0..400).map(|seed| {
                let bad_from = seed as usize % 12;
                let found = searched(12, bad_from, rate, seed);
                matches!(found, Found::FirstBad { place, .. } if place == bad_from)
            });
            let right = searches.filter(|is_right| *is_right).count();
            assert!(right >= 370, "rate {rate}: {right} of 400");
        }
    }

    #[test]
    fn only_the_followed_failure_makes_a_version_bad() {
        use findings::Kind;
        let found = |kind, detail| [Finding::new(kind, "", "").distinguished_by(detail)];
        let (torn, mut followed) = (found(Kind::Episode, "torn commit"), None);
        assert_eq!(towards(&mut followed, Validity::Valid, &[]), Validity::Valid);
        assert_eq!(towards(&mut followed, Validity::Invalid, &torn), Validity::Invalid);
        for other in [found(Kind::Episode, "wrong read"), found(Kind::Stall, "failover")] {
            assert_eq!(towards(&mut followed, Validity::Invalid, &other), Validity::Unknown);
        }
        assert_eq!(towards(&mut followed, Validity::Invalid, &torn), Validity::Invalid);
    }

    #[test]
    fn a_version_without_verdicts_is_skipped() {
        // Each letter is a version: good, bad, or one that does not start.
        let found = |versions: &str| {
            first_bad(versions.len(), 20, |place| {
                Some(match versions.as_bytes()[place] {
                    b'g' => Validity::Valid,
                    b'b' => Validity::Invalid,
                    _ => Validity::Unknown,
                })
            })
        };
        for (versions, expected) in [("g?gb", 3), ("gb?b", 1), ("ggb??", 2), ("?g??gbb", 5)] {
            assert!(matches!(found(versions), Found::FirstBad { place, .. } if place == expected));
        }
        assert_eq!(found("g??bb"), Found::Range { first: 1, bad: 3 });
        assert_eq!(found("??"), Found::AllSkipped);
    }

    #[test]
    fn a_run_without_a_verdict_is_repeated_and_not_counted() {
        let mut is_lucky = [true; 2];
        let found = first_bad(2, 6, |place| {
            is_lucky[place] = !is_lucky[place];
            let verdict = if place == 0 { Validity::Valid } else { Validity::Invalid };
            Some(if is_lucky[place] { Validity::Unknown } else { verdict })
        });
        assert_eq!(found, Found::FirstBad { place: 1, failed: 3, runs: 3 });
    }

    #[test]
    fn what_hardly_fails_is_not_told() {
        let never = searched(5, 5, 1.0, 1);
        assert_eq!(never, Found::Unclear { place: 4, runs: 200 });
        assert_eq!(first_bad(3, 10, |_| None), Found::Interrupted);
        assert_eq!(
            first_bad(1, 10, |_| Some(Validity::Invalid)),
            Found::FirstBad { place: 0, failed: 3, runs: 3 }
        );
    }
}
