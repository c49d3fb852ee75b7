//! Formats what triage has found as lines: one for each step, and a few for each bug.
//!
//! *Triage* finds a bug's reproducer (a plan that shows it), reruns that to prove a fix, and runs it
//! on the *baseline*, a build that is thought to be good.

use crate::{
    nightly::records::bugs::{Bug, BugView, QUIET_DAYS, QuestionKind, ReproducerReport, Triaged},
    statistics::Runs,
};
use text::words::counted;

/// A labelled line about a bug.
#[derive(Debug, PartialEq, Eq)]
pub struct Line {
    pub label: &'static str,
    pub text: String,
}

/// Returns the line about a step that has ended. `bug` has counted it.
pub fn of_step(step: &Triaged, bug: Option<&Bug>) -> String {
    let progress = match (&step.error, bug) {
        (Some(error), _) => format!("stopped: {error}"),
        _ if step.lacks_time => "no time is left for its next run".into(),
        _ if step.is_another_bug => "another plan fails now, so this is another bug".into(),
        (None, Some(bug)) => progress(step, bug),
        (None, None) => "its record is gone".into(),
    };
    step_line(step.seconds, &step.key, &progress)
}

/// Returns the line about a step whose question a test has answered meanwhile.
pub fn of_needless_step(key: &str) -> String {
    step_line(0.0, key, "a test has answered this question")
}

/// Bugs with different causes can have one title, so the line has the bug's key.
fn step_line(seconds: f64, key: &str, progress: &str) -> String {
    format!("{:8}{seconds:>4.0} s  {key}: {progress}", "triage")
}

/// Returns the counts of the step's question so far.
fn progress(step: &Triaged, bug: &Bug) -> String {
    if let Some(baseline) = &step.baseline {
        return baseline.sentence();
    }
    if let Some(report) = &step.reproducer {
        let stage = match step.question {
            Some(QuestionKind::CanBeSmaller) => "a smaller plan",
            _ => "its reproducer",
        };
        return format!("{stage} {}", report.rate());
    }
    if step.question == Some(QuestionKind::CanBeSmaller) {
        return format!("no smaller plan in {}", tries(step.tries));
    }
    if let Some(proof) = bug.fixed() {
        return format!("fixed: its reproducer passed {}", counted(proof.runs.valid, "run"));
    }
    if let Some(why) = &step.undecided {
        return format!("a run decided nothing: {why}");
    }
    if step.rechecked.all() > 0 {
        return passes(step, bug);
    }
    if step.candidates.is_empty() {
        return format!("the search found no reproducer in {}", tries(step.tries));
    }
    if bug.plan().is_some() && bug.follow_up.candidates.is_empty() {
        return "it was merged with a record that has a reproducer".into();
    }
    let candidates = bug.follow_up.candidates.iter();
    let runs = candidates.map(|candidate| candidate.runs).fold(Runs::default(), Runs::merge);
    format!("no reproducer yet: its plans failed in {}", share(runs))
}

/// Describes a pass of the reproducer.
fn passes(step: &Triaged, bug: &Bug) -> String {
    let mut proving = bug.targets.iter().filter(|target| {
        target.fixed.is_none() && target.passes > 0 && target.showed_before(&step.tested)
    });
    match proving.find_map(|target| Some((target.passes, bug.passes_needed(target)?))) {
        Some((passes, needed)) => format!("{passes} of the {needed} passes that prove a fix"),
        None => format!("its reproducer passed; with the bug it failed in {}", share(bug.rate())),
    }
}

/// Returns the lines about a bug's reproducer, baseline and fix. `totals` has the steps under each of
/// its keys in the night of the name `night`, its own key first.
pub fn of_bug(bug: &BugView, totals: &[&Triaged], night: &str) -> Vec<Line> {
    let tonight = totals.first();
    let mut lines = Vec::new();
    let mut add = |label, text| lines.push(Line { label, text });
    if let Some(reproduced) = &bug.triage
        && let Some(report) = &reproduced.result.reproducer
    {
        let runs = bug.rate.unwrap_or(report.runs);
        let is_of_tonight = reproduced.night == night;
        add("plan", report.plan.clone());
        if is_of_tonight {
            add("rate", rate(&ReproducerReport { runs, ..report.clone() }, &bug.found.title));
        } else {
            add("rate", format!("failed in {} on builds with the bug", share(runs)));
        }
        if let Some(baseline) = &reproduced.result.baseline {
            let was_asked_tonight = totals.iter().any(|total| total.baseline.is_some());
            let age = if was_asked_tonight { "" } else { "(from an earlier night) " };
            add("baseline", format!("{age}{}", baseline.sentence()));
        }
    } else if let Some(total) = tonight.filter(|total| total.tries > 0 && total.passed.is_none()) {
        add("rate", recurrence(total));
    }
    if let Some(proof) = &bug.fixed {
        let runs = counted(proof.runs.valid, "run");
        add("proof", format!("its reproducer passed {runs}, the last on {}", proof.on.words()));
        return lines;
    }
    if bug.closed.is_some() {
        let quiet = format!("it has not shown for {QUIET_DAYS} days, which proves no fix");
        add("no proof", format!("{quiet}; it reopens if it shows again"));
    }
    for sentence in &bug.unproven {
        add("no proof", sentence.clone());
    }
    for sentence in tonight.into_iter().flat_map(|total| remarks(total, bug)) {
        add("triage", sentence);
    }
    lines
}

/// Returns the failure rate, and names the last failure if that is not the bug's title.
fn rate(reproducer: &ReproducerReport, title: &str) -> String {
    let ReproducerReport { found, shows, .. } = reproducer;
    let has_title = found.as_ref().is_some_and(|found| found.title == title);
    if has_title || shows.is_empty() || shows.contains(title) {
        return reproducer.rate();
    }
    format!("{}, the last time with {shows}", reproducer.rate())
}

/// Describes tonight's tries for a bug without a reproducer.
fn recurrence(total: &Triaged) -> String {
    if total.recurred {
        format!("recurred in {}, but no plan has been confirmed", tries(total.tries))
    } else {
        format!("did not recur in {}", tries(total.tries))
    }
}

/// Returns what else tonight's triage has done, and what it has left.
fn remarks(total: &Triaged, bug: &BugView) -> Vec<String> {
    let mut all = Vec::new();
    if let Some(runs) = total.passed.filter(|_| bug.state.has_shown()) {
        all.push(format!("its reproducer passed {} of {}", runs.valid, counted(runs.all(), "run")));
    }
    if let Some(why) = total.begun_anew.as_ref().filter(|_| !total.is_another_bug) {
        all.push(format!("begun anew: {why}"));
    }
    // The row `no proof` says what is left for a bug that did not show.
    let is_left = !total.finished && bug.unproven.is_empty();
    match &total.error {
        Some(error) => all.push(format!("stopped: {error}")),
        None if is_left && total.tries == 0 => all.push("no time was left for it".into()),
        None if is_left => all.push("the next nightly run continues it".into()),
        None => {}
    }
    all
}

fn share(runs: Runs) -> String {
    format!("{} of {}", runs.failed, counted(runs.decided(), "run"))
}

fn tries(number: u32) -> String {
    format!("{number} {}", if number == 1 { "try" } else { "tries" })
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::path::Path;

    fn text(tonight: &Triaged) -> String {
        let lines = of_bug(&BugView::default(), &[tonight], "night").into_iter();
        lines.map(|line| format!("{}: {}", line.label, line.text)).collect::<Vec<_>>().join("\n")
    }

    #[test]
    fn a_failure_that_does_not_recur_has_its_tries_and_no_command() {
        let unbegun = Triaged::default();
        assert_eq!(text(&unbegun), "triage: no time was left for it");
        let finished = Triaged { tries: 12, finished: true, ..unbegun };
        assert_eq!(text(&finished), "rate: did not recur in 12 tries");
        assert_eq!(finished.command(Path::new("night")), None);
    }
}
