//! Formats the result of a bug's triage as lines for reports, including the work that is left.
//!
//! *Triage* searches for a bug's reproducer (a small plan that shows it), or reruns that to prove a
//! fix. It also runs the reproducer on the *baseline*, a build that is thought to be good.

use crate::nightly::records::bugs::{ReproducerReport, Triaged};
use text::words::counted;

/// A labelled line about a bug.
#[derive(Debug, PartialEq, Eq)]
pub struct Line {
    pub label: &'static str,
    pub text: String,
}

/// Returns the lines about one triage.
pub fn of(result: &Triaged) -> Vec<Line> {
    let mut lines = Vec::new();
    let mut add = |label, text| lines.push(Line { label, text });
    if let Some(reproducer) = &result.reproducer {
        add("plan", reproducer.plan.clone());
        add("rate", rate(reproducer, &result.title));
    } else if let Some(runs) = result.passed {
        let proof = if result.fixed { ", so it is fixed" } else { "" };
        let all = counted(runs.all(), "run");
        add("repeated", format!("its reproducer passed {} of {all}{proof}", runs.valid));
    } else if result.recurred {
        add("rate", format!("recurred in {}, but not yet on a fresh cluster", tries(result.tries)));
    } else if result.tries > 0 {
        add("rate", format!("did not recur in {}", tries(result.tries)));
    }
    if let Some(baseline) = &result.baseline {
        add("baseline", baseline.sentence());
    }
    if let Some(why) = &result.begun_anew
        && !result.is_another_bug
    {
        add("triage", format!("begun anew: {why}"));
    }
    if let Some(sentence) = unfinished(result) {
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

/// Returns why the triage did not finish and what happens next, or `None` if it finished.
fn unfinished(result: &Triaged) -> Option<String> {
    let sentence = match &result.error {
        Some(error) => return Some(format!("stopped: {error}")),
        None if result.finished => return None,
        None if result.lacks_time => "no step of its search fitted; it needs a longer --time-limit",
        None if result.tries == 0 => "no time was left; the next nightly run begins it",
        None => "the next nightly run continues it",
    };
    Some(sentence.into())
}

fn tries(number: u32) -> String {
    format!("{number} {}", if number == 1 { "try" } else { "tries" })
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::path::Path;

    fn text(result: &Triaged) -> String {
        let lines = of(result).into_iter().map(|line| format!("{}: {}", line.label, line.text));
        lines.collect::<Vec<_>>().join("\n")
    }

    #[test]
    fn a_failure_that_does_not_recur_has_its_tries_and_no_command() {
        let unbegun = Triaged::default();
        assert_eq!(text(&unbegun), "triage: no time was left; the next nightly run begins it");
        let finished = Triaged { tries: 12, finished: true, ..unbegun };
        assert_eq!(text(&finished), "rate: did not recur in 12 tries");
        assert_eq!(finished.command(Path::new("night")), None);
    }
}
