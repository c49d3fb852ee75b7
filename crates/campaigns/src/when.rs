//! `when`: the chance of failing over the time of a failed run, and the moment where it jumps.
//!
//! In: a run that failed. Out: a line for each moment, `chances.json` in the run's directory, and
//! the report with them. In virtual time a run is repeated exactly until the moment, and goes on
//! with another seed: what happens before the jump leaves the failure to luck, what happens after
//! it only shows it. Real processes cannot be rewound, so there shorter runs of the same plan are
//! tried. Moments are first tried at equal distances, then between the neighbours that differ most.

use crate::{CampaignError, attempts::Attempts};
use findings::Failure;
use judge::{
    RunVerdict, Verdict,
    diagnosis::chances::{Chances, Moment, Way},
};
use parking_lot::Mutex;
use plan::{Branch, Plan};
use run::preflight::consent;
use run_directory::RunDirectory;
use std::{
    path::PathBuf,
    sync::atomic::{AtomicU32, Ordering},
    thread::available_parallelism,
};
use targets::{preflight::survey::survey, undo::heal};

/// The part of the moments that is tried at equal distances.
const EVEN_PART: u32 = 3;
/// Moments closer than this are not told apart, nanoseconds.
const APART_NS: u64 = 100_000;
/// The width of the bar of a moment that always fails.
const BAR: f64 = 40.0;

/// A search for the moment where a run began to fail.
#[derive(Debug, Clone)]
pub struct Search {
    /// The directory of the failed run.
    pub run: PathBuf,
    /// Its plan, on the target that the flags name.
    pub plan: Plan,
    /// The number of runs for each moment.
    pub branches: u32,
    /// The number of moments.
    pub moments: u32,
    /// The folder for run directories.
    pub runs_dir: PathBuf,
}

/// Measures the chances, and writes them.
pub fn command(search: &Search) -> Result<RunVerdict, CampaignError> {
    let run = RunDirectory::at(search.run.clone());
    let Some((original, judged)) = Verdict::read(&run)?.and_then(|it| Some((it.failure()?, it)))
    else {
        return Err(CampaignError::Unsuited(format!(
            "{} is not the directory of a failed run: pass one, such as runs/latest",
            search.run.display()
        )));
    };
    let way = if search.plan.config.target.capabilities().virtual_time {
        Way::Branches
    } else {
        Way::ShorterRuns
    };
    let (_, survey) = survey(search.plan.config.clone())?;
    let search = &Search { plan: consent::obtain(&search.plan, &survey)?, ..search.clone() };
    if way == Way::ShorterRuns {
        heal::before_a_run()?;
    }
    let attempts = Attempts::new()?;
    let mut chances = Chances::new(way, vec![search.end(&judged)]);
    let last_ns = shown_ns(&judged).unwrap_or(chances.moments[0].at_ns);
    while (chances.moments.len() as u32) <= search.moments {
        let even = (search.moments / EVEN_PART).max(2);
        let Some(at_ns) = next_ns(&chances.moments, last_ns, even) else { break };
        let failed = search.failed(way, at_ns, &original, &attempts)?;
        if attempts.are_interrupted() {
            break;
        }
        let moment = Moment { at_ns, runs: search.branches, failed };
        text::note(line(&moment));
        let moments = chances.moments.iter().copied().chain([moment]).collect();
        chances = Chances::new(way, moments);
    }
    chances.write(&run)?;
    text::complain(report::html::write_report(&run, Ok(&judged)));
    chances.moments.iter().map(line).for_each(text::result);
    text::result(conclusion(&chances, &judged));
    text::result(format_args!("report   {}", run_directory::shown_path(&run.html())));
    if attempts.are_interrupted() {
        let said = format!("interrupted: {} of {} moments", chances.moments.len(), search.moments);
        return Err(CampaignError::Interrupted(said));
    }
    Ok(RunVerdict::Valid)
}

impl Search {
    /// The end of the run, where nothing can change any more.
    fn end(&self, judged: &Verdict) -> Moment {
        let at_ns = judged.workload.ended_ns.unwrap_or(self.plan.config.time_ms * 1_000_000);
        Moment { at_ns, runs: 1, failed: 1 }
    }

    /// Tries a moment, and returns the number of runs that failed as the original did.
    fn failed(
        &self,
        way: Way,
        at_ns: u64,
        original: &Failure,
        attempts: &Attempts,
    ) -> Result<u32, CampaignError> {
        let (begun, failed) = (AtomicU32::new(0), AtomicU32::new(0));
        let broken = Mutex::new(None);
        let work = || {
            while !attempts.are_interrupted()
                && let number = begun.fetch_add(1, Ordering::Relaxed)
                && number < self.branches
            {
                let plan = self.plan_at(way, at_ns, number);
                match attempts.run_apart(&plan, &self.runs_dir) {
                    Ok(attempt) => {
                        if attempt.shows(original) {
                            failed.fetch_add(1, Ordering::Relaxed);
                        }
                        attempt.discard();
                    }
                    Err(failure) => {
                        begun.store(self.branches, Ordering::Relaxed);
                        *broken.lock() = Some(failure);
                    }
                }
            }
        };
        // Real clusters beside each other would disturb each other.
        let threads = match way {
            Way::Branches => available_parallelism().map_or(1, usize::from),
            Way::ShorterRuns => 1,
        };
        std::thread::scope(|scope| (0..threads).for_each(|_| drop(scope.spawn(work))));
        match broken.into_inner() {
            Some(failure) if !attempts.are_interrupted() => Err(failure),
            _ => Ok(failed.into_inner()),
        }
    }

    /// The plan of a run that tries a moment.
    fn plan_at(&self, way: Way, at_ns: u64, number: u32) -> Plan {
        let mut plan = self.plan.clone();
        match way {
            Way::Branches => {
                plan.branch = Some(Branch { at_us: at_ns / 1_000, seed: number.into() });
            }
            Way::ShorterRuns => {
                let time_ms = (at_ns / 1_000_000).max(1);
                plan.config.time_ms = plan.config.time_ms.min(time_ms);
                plan.faults.retain(|fault| fault.begin_ms < time_ms);
            }
        }
        plan
    }
}

/// The time when the run first showed that it failed.
fn shown_ns(judged: &Verdict) -> Option<u64> {
    let checked = &judged.checked;
    let counts = checked.key_counts.iter();
    let counts = counts.filter(|it| !it.missing.is_empty() || !it.unexpected.is_empty());
    let findings = checked.findings.iter().map(|finding| finding.invoke_ns);
    findings.chain(counts.map(|count| count.finish_ns)).min()
}

/// The next moment to try: `even` ones at equal distances up to `last_ns`, then the middle of the
/// neighbours that differ most. None if no two differ that are apart.
fn next_ns(tried: &[Moment], last_ns: u64, even: u32) -> Option<u64> {
    let evenly = (0..even).map(|place| last_ns / u64::from(even - 1) * u64::from(place));
    let is_tried = |at_ns: u64| tried.iter().any(|moment| moment.at_ns.abs_diff(at_ns) < APART_NS);
    if let Some(at_ns) = evenly.into_iter().find(|at_ns| !is_tried(*at_ns)) {
        return Some(at_ns);
    }
    let differs = |pair: &&[Moment]| (pair[1].chance() - pair[0].chance()).abs();
    let apart = tried.windows(2).filter(|pair| pair[1].at_ns - pair[0].at_ns > 2 * APART_NS);
    let pair = apart.max_by(|one, other| differs(one).total_cmp(&differs(other)))?;
    (differs(&pair) > 0.0).then(|| pair[0].at_ns.midpoint(pair[1].at_ns))
}

fn line(moment: &Moment) -> String {
    let bar = "█".repeat((moment.chance() * BAR).round() as usize);
    format!("{:>10} s  {:>3.0} %  {bar}", at_s(moment.at_ns), moment.chance() * 100.0)
}

fn at_s(at_ns: u64) -> String {
    format!("{:.4}", at_ns as f64 / 1e9)
}

/// Says where the chance jumps, and what was in force there.
fn conclusion(chances: &Chances, judged: &Verdict) -> String {
    let Some([from, to]) = chances.jump() else {
        return "the failure probability is constant over the run: no moment is decisive".into();
    };
    let faults = judged.nemesis.faults.iter().map(|it| &it.seen);
    let in_force = faults.filter(|it| it.begin_ns <= to.at_ns && it.end_ns >= from.at_ns);
    let in_force: Vec<String> =
        in_force.map(|it| format!("{} since {} s", it.name, at_s(it.begin_ns))).collect();
    let in_force = if in_force.is_empty() { "no fault".into() } else { in_force.join(", ") };
    format!(
        "the failure probability rises from {:.0} to {:.0} % between {} and {} s; active: {in_force}",
        from.chance() * 100.0,
        to.chance() * 100.0,
        at_s(from.at_ns),
        at_s(to.at_ns)
    )
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_search_closes_in_on_the_jump() {
        let mut moments = vec![Moment { at_ns: 20_000_000_000, runs: 1, failed: 1 }];
        while let Some(at_ns) = next_ns(&moments, 16_000_000_000, 5) {
            let failed = if at_ns < 7_123_000_000 { 2 } else { 10 };
            moments.push(Moment { at_ns, runs: 10, failed });
            moments.sort_by_key(|moment| moment.at_ns);
        }
        let [from, to] = Chances::new(Way::Branches, moments.clone()).jump().expect("a jump");
        assert!(from.at_ns < 7_123_000_000 && to.at_ns >= 7_123_000_000);
        assert!(to.at_ns - from.at_ns <= 2 * APART_NS, "{from:?} {to:?}");
        assert!(moments.len() < 30, "{}", moments.len());
    }
}
