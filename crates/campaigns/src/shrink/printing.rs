//! What `shrink` prints before and after its search.

use super::{
    SMALLEST_PLAN,
    deadline::Deadline,
    episodes,
    journal::ShrinkJournal,
    odds::Counts,
    runner::{Effort, Stop},
    search::Search,
    suspects::Suspects,
    trial::Trial,
};
use crate::{
    CampaignError,
    attempts::{Attempt, held::Reuse},
    bug_report, earlier_rounds,
    next::Next,
    replay::runs,
};
use plan::Plan;
use report::{Form, Output, RunContext};
use run_directory::{shown, shown_path};
use std::path::Path;
use text::words::counted;

fn print(sentence: &str) {
    text::words::wrapped(sentence, Form::of_stdout().width).iter().for_each(text::result);
}

pub fn beginning(plan: &Plan, journal: &ShrinkJournal, file: &Path, deadline: Deadline) {
    print(&format!("shrinking {}", plan.describe()));
    let mut first = None;
    if let Some(clue) = journal.clue() {
        let seconds = f64::from(clue.at_ms) / 1e3;
        let begun = plan.faults.iter().copied().take(clue.lengths_ms.len()).enumerate().next_back();
        let when = if clue.quiet_ms == 0 { "during" } else { "after" };
        let fault = begun.map(|(at, it)| format!(", {when} fault {at} ({})", it.fault.name));
        print(&format!(
            "it first failed {seconds:.1} s into the plan{}",
            fault.unwrap_or_default()
        ));
        first = Suspects::new(plan, clue).short().into_iter().next();
    }
    let cost = deadline.cost(first.as_ref().unwrap_or(plan), false);
    if !cost.is_zero() {
        let room = deadline.left().map_or_else(
            || "a whole search takes a hundred or more, so consider --for".to_owned(),
            |left| format!("there is time for about {}", left.as_millis() / cost.as_millis()),
        );
        print(&format!("an attempt takes about {} s; {room}", cost.as_secs()));
    }
    let steps = counted(journal.len(), "step");
    text::result(format_args!("journal {}, {steps} so far", shown_path(file)));
}

/// Prints a failed run of the smallest plan, the plan, its rate and the next steps.
pub fn result(search: Search<'_>, original: &Path, end: &str) -> Result<(), CampaignError> {
    let Search { mut trial, best, folder, .. } = search;
    let file = &folder.join(SMALLEST_PLAN);
    let target = best.config.target.capabilities();
    let evidence = match trial.evidence(&best) {
        None if target.virtual_time => simulated_again(&mut trial, &best)?,
        evidence => evidence,
    };
    let flag = if best.execution.fail_fast { " --fail-fast" } else { "" };
    let replay = format!("replay {}{flag}", best.named_again(file));
    let mut next = Next::default();
    if let Some(Attempt { run, judged: Ok(judged), troubles }) = &evidence {
        let repeat = format!("jepsen-tikv {replay}");
        if target.virtual_time {
            harness::report_later(run, troubles, repeat)?;
        } else {
            let report = run.html().is_file().then(|| shown_path(&run.html()));
            let repeat = Some(repeat);
            let around = RunContext { run: Some(shown(run)), report, repeat, ..Default::default() };
            report::print_summary(judged, &around, Output::default());
        }
        text::result("");
        next = next.examine(run, judged);
    }
    let recorded = trial.journal.rate(&trial.hash(&best)?);
    let counts = recorded.unwrap_or(trial.confirmed_now(&best)?.counts);
    let fresh = if target.shared { "" } else { " on fresh clusters" };
    let rate = match counts.attempts {
        _ if target.virtual_time && evidence.is_some() => {
            "failed again, and always will: the run is deterministic".to_owned()
        }
        all @ 1.. => format!("failed in {} of {}{fresh}", counts.failed, runs(all)),
        0 if recorded.is_some() => format!("had no verdict{fresh}"),
        0 if evidence.is_some() => "was not confirmed within the time limit".to_owned(),
        0 => "was not run within the time limit".to_owned(),
    };
    let earlier = trial.earlier();
    let noted = bug_report::note_smallest(original, &best, earlier, std::slice::from_ref(&rate));
    bug_report::announce(noted);
    print(end);
    if !target.virtual_time && trial.runner.effort.attempts > 0 {
        print(&effort(trial.runner.effort));
    }
    text::result(format_args!("smallest plan: {}", shown_path(file)));
    print(&format!("it has {}", best.describe()));
    if best.faults.is_empty() && best.traits().has_schedule && !target.virtual_time {
        print("with --fail-fast it ends at its failure, so its length is only an upper limit");
    }
    if !earlier.is_empty() {
        let folder = earlier_rounds::SMALLEST_ROUNDS;
        print(&format!("it runs {}, from {folder}/ beside it", earlier.describe()));
    }
    print(&format!("the smallest plan {rate}"));
    let times =
        if target.virtual_time { String::new() } else { format!(" --times {}", replays(counts)) };
    next = next.step("Run the smallest plan again:", &format!("{replay}{times}"));
    let file = &folder.join(episodes::FILE);
    if let Some(episode) = episodes::read(file, &best.config).filter(|_| best.traits().has_schedule)
    {
        let purpose = "Run a few requests that also fail, perhaps for another reason:";
        next = next.step(purpose, &format!("replay {}", episode.named_again(file)));
    }
    next.print();
    Ok(())
}

fn effort(Effort { attempts, took, worked }: Effort) -> String {
    let share = 100.0 * worked.as_secs_f64() / took.as_secs_f64().max(1e-3);
    let attempts = counted(attempts, "attempt");
    format!("{attempts} took {} s, and clients worked for {share:.0} % of that", took.as_secs())
}

/// Returns a number of runs in which a failure at this rate shows with a probability of 95 %.
fn replays(Counts { attempts, failed, .. }: Counts) -> u32 {
    attempts.saturating_mul(3).div_ceil(failed.max(1)).max(5)
}

/// Simulates a plan that failed in an earlier process, if there is time.
fn simulated_again(trial: &mut Trial<'_>, plan: &Plan) -> Result<Option<Attempt>, CampaignError> {
    match trial.runner.run_anyway(plan, Reuse::Never).map(|it| it.attempt) {
        Ok(attempt) if attempt.validity() == checker::Validity::Invalid => Ok(Some(attempt)),
        Ok(attempt) => {
            attempt.discard();
            Err(CampaignError::NotReproduced(
                "the smallest plan does not fail in this simulation: it failed on real processes or \
                 with another version of this program".into(),
            ))
        }
        Err(Stop::Failure(failure)) => Err(failure),
        Err(Stop::TimeIsOver | Stop::Interrupted) => Ok(None),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_rare_failure_gets_more_replays() {
        let of = |(failed, attempts)| replays(Counts { attempts, failed, ..Counts::default() });
        assert_eq!([(0, 0), (4, 4), (1, 5), (2, 5)].map(of), [5, 5, 15, 8]);
    }
}
