//! The report of a run on the terminal: an ending that fits a screen, and all details on demand.
//!
//! In: a [`Judgement`], and the paths of its run's files. Out: lines for stdout, and the page
//! ([`html`]). It decides nothing.

mod cause;
mod clock_drift;
mod compat;
mod crashes;
mod details;
mod drawing;
mod ending;
mod error;
mod faults;
mod figures;
mod foreign_faults;
mod frame;
#[cfg(test)]
mod goldens;
pub mod html;
mod interleavings;
mod internals;
mod known;
mod larger_budget;
mod observers;
mod pauses;
mod progress;
mod service;
mod tested;
mod transactions;

#[expect(deprecated, reason = "their released paths")]
pub use compat::{conclude, ending, headline, in_short, print, verdict};
use ending::{Extent, html as ending_html};
pub use ending::{
    RunContext, ending_with, finding_lines, headline as headline_with, in_short as in_short_with,
};
pub use error::ReportError;
pub use frame::{Form, wrapped};
pub use known::{bug_lines, command_lines};
pub use larger_budget::larger_budget;

use checker::Validity;
use findings::Kind;
use judge::{
    Assessment, Details, JudgeError, Judgement, KeysListed, RunVerdict, counterexamples,
    experiment::{ExperimentResult, Weight},
};
use run_directory::{RunDirectory, shown, shown_path, write_whole};
use std::io::IsTerminal;
use terminal::complain;

/// The maximal number of reasons listed; the rest is in verdict.json.
const LISTED_MAX: usize = 10;

/// The parts of a judgement that are printed, and kept.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct Output {
    /// Everything, before the ending.
    pub details: bool,
    /// The head of verdict.json, in place of the ending.
    pub json: bool,
    /// verdict.json lists every key.
    pub per_key: bool,
}

/// Prints the ending to stdout, after everything else if that is wanted.
pub fn print_with(judgement: &Judgement, more: &Details, around: &RunContext, output: Output) {
    let more = &more.of(judgement);
    if output.details {
        details::lines(judgement, more, Form::of_stdout()).into_iter().for_each(terminal::result);
    }
    // A terminal has lines on how it went above it.
    if std::io::stdout().is_terminal() {
        terminal::result("");
    }
    let extent = if output.details { Extent::Everything } else { Extent::of(judgement) };
    for line in ending::of_extent(judgement, more, around, Form::of_stdout(), extent) {
        terminal::prepared(&line);
    }
}

/// A finding of an experiment, as one line.
pub fn experiment(finding: &ExperimentResult) -> String {
    let mark = match finding.weight {
        Weight::Good => "seen",
        Weight::Note => "note",
        Weight::Unknown => "not seen",
        Weight::Invalid => "violated",
    };
    format!("{mark}: {}", finding.said)
}

/// The number of parts of a long run, in words.
fn counted_parts(judgement: &Judgement) -> String {
    let total = judgement.parts.unwrap_or_default().total();
    format!("{total} part{}", if total == 1 { "" } else { "s" })
}

/// The verdict in words, and its reasons.
pub fn verdict_with(judgement: &Judgement, details: &Details) -> Vec<String> {
    let number = tested::operations(judgement, details);
    let total = format!("{number} operation{}", if number == 1 { "" } else { "s" });
    let (about, headline) = (&judgement.target, || headline_with(judgement, details));
    let mut lines = match judgement.validity {
        Validity::Invalid
            if !judgement.crashes.is_empty() || details.of_kind(Kind::Stall).next().is_some() =>
        {
            vec![format!("{}: {}. Target: {about}.", ending::word(details), headline())]
        }
        Validity::Valid if judgement.parts.is_some() => vec![format!(
            "VALID: {}, each checked separately, {total}. Target: {about}.",
            counted_parts(judgement)
        )],
        Validity::Unknown if details.of_kind(Kind::Interrupted).next().is_some() => {
            vec![format!("UNKNOWN: {}. Target: {about}.", headline())]
        }
        Validity::Unknown if judgement.parts.is_some() => vec![format!(
            "UNKNOWN: at least one of {} could not be decided. Target: {about}.",
            counted_parts(judgement)
        )],
        Validity::Invalid if judgement.parts.is_some() => vec![format!(
            "INVALID: a guarantee was violated in the last of {}. Target: {about}.",
            counted_parts(judgement)
        )],
        Validity::Valid if judgement.checked.transactions.is_some() => {
            vec![format!("VALID: {}. Target: {about}.", headline())]
        }
        Validity::Valid => {
            let counts = judgement.key_counts;
            let are_counted = counts.before.is_some() && counts.after.is_some();
            let counted = if are_counted { ", and every key is accounted for" } else { "" };
            let keys = details.user_keys(judgement);
            let keys = format!("{keys} key{}", if keys == 1 { "" } else { "s" });
            let are = if number == 1 { "is" } else { "are" };
            vec![format!("VALID: {total} on {keys} {are} linearizable{counted}. Target: {about}.")]
        }
        Validity::Unknown if judgement.vacuous => {
            vec![format!("UNKNOWN: the run tested too little for a verdict. Target: {about}.")]
        }
        Validity::Unknown => vec![format!("UNKNOWN: the check was inconclusive. Target: {about}.")],
        Validity::Invalid if details.verdict() == RunVerdict::Stuck => vec![format!(
            "INVALID: the cluster did not recover. No response was wrong, but it stayed \
             unavailable after the faults were healed. Target: {about}."
        )],
        Validity::Invalid => vec![format!("INVALID: a guarantee was violated. Target: {about}.")],
    };
    let more_keys = judgement.checked.more_invalid_keys();
    let mut reasons = judgement.reasons.iter().filter(|reason| Some(*reason) != more_keys.as_ref());
    lines.extend(reasons.by_ref().take(LISTED_MAX).map(|reason| format!("  - {reason}")));
    match reasons.count() {
        0 => {}
        more => lines.push(format!("  - and {more} more, in verdict.json")),
    }
    lines.extend(more_keys.map(|more| format!("  - {more}")));
    lines
}

/// Tells what a run was judged to be, and returns the verdict. `troubles` are the target's own,
/// `repeat` is the command that repeats the run. The verdict is printed before any file is
/// written, and is returned even if a file beside it cannot be written.
pub fn conclude_with(
    run: &RunDirectory,
    judged: Result<Assessment, JudgeError>,
    troubles: &[String],
    repeat: &str,
    output: Output,
) -> Result<RunVerdict, ReportError> {
    let mut judgement = match judged {
        Ok(judgement) => judgement,
        Err(failure) => {
            // A page beside a history that is gone would only hide that.
            if run.history().exists() {
                let refusal = serde_json::json!({ "reason": failure.to_string() }).to_string();
                complain(write_whole(&run.refusal(), refusal.as_bytes()));
                complain(html::write_report(run, Err(&failure)));
            }
            return Err(failure.into());
        }
    };
    if output.json {
        terminal::data(judgement.json(KeysListed::None)?);
    } else {
        let around = RunContext {
            run: Some(shown(run)),
            report: Some(shown_path(&run.html())),
            repeat: Some(repeat.to_owned()),
            troubles: troubles.to_vec(),
            ..RunContext::default()
        };
        print_with(&judgement, &judgement.details, &around, output);
    }
    // An earlier judge may have refused the history.
    let _ = std::fs::remove_file(run.refusal());
    let listed = if output.per_key { KeysListed::All } else { KeysListed::Remarkable };
    complain(judgement.write(&run.verdict(), listed));
    complain(counterexamples::write_with_faults(&judgement, run.path(), || html::open(run).ok()));
    complain(html::write_report(run, Ok(&judgement)));
    match (judgement.verdict(), troubles.first()) {
        // A target that was in trouble of its own did not just keep its promises.
        (RunVerdict::Valid, Some(trouble)) => Err(ReportError::TargetTrouble(trouble.clone())),
        (verdict, _) => Ok(verdict),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use judge::Judging;

    #[test]
    fn files_that_cannot_be_written_hide_no_verdict() {
        let folder = tempfile::tempdir().expect("a folder");
        let run = RunDirectory::at(folder.path().to_owned());
        let history = [
            r#"{"format":"jepsen-tikv history","version":1}"#,
            r#"{"index":0,"time":1,"process":0,"type":"invoke","f":"put","key":"a","value":"1"}"#,
            r#"{"index":1,"time":2,"process":0,"type":"ok","f":"put","key":"a","value":"1"}"#,
            r#"{"index":2,"time":3,"process":0,"type":"invoke","f":"get","key":"a","value":null}"#,
            r#"{"index":3,"time":4,"process":0,"type":"ok","f":"get","key":"a","value":null}"#,
        ];
        std::fs::write(run.history(), history.join("\n") + "\n").expect("written");
        let judging = Judging::default();
        // Folders stand at the paths of the files, because root cannot overwrite a folder either.
        let counterexample = run.path().join("counterexample-a.jsonl");
        for taken in [run.verdict(), run.html(), counterexample] {
            std::fs::create_dir_all(taken.join("in-the-way")).expect("made");
        }
        let verdict = conclude_with(
            &run,
            judge::assess_run(&run, &judging),
            &["a trouble".into()],
            "",
            Output::default(),
        );
        assert_eq!(verdict.expect("a verdict"), RunVerdict::Invalid);
        std::fs::remove_dir_all(run.verdict()).expect("removed");
        conclude_with(&run, judge::assess_run(&run, &judging), &[], "", Output::default())
            .expect("a verdict");
        assert!(Assessment::read(&run).is_some());
    }

    #[test]
    fn a_refusal_is_a_file_until_the_history_is_judged() {
        let folder = tempfile::tempdir().expect("a folder");
        let run = RunDirectory::at(folder.path().to_owned());
        let header = "{\"format\":\"jepsen-tikv history\",\"version\":1}\n";
        let concluded = |history: String| {
            std::fs::write(run.history(), history).expect("written");
            let judged = judge::assess_run(&run, &Judging::default());
            conclude_with(&run, judged, &[], "", Output::default())
        };
        let refused = concluded(format!("{header}{{\"index\":7}}\n")).expect_err("refused");
        assert!(matches!(refused, ReportError::Judge(JudgeError::MalformedHistory(_))));
        let text = std::fs::read_to_string(run.refusal()).expect("the reason");
        assert!(text.contains("reason") && !run.verdict().exists(), "{text}");
        concluded(header.to_owned()).expect("judged");
        assert!(!run.refusal().exists() && run.verdict().exists());
    }
}
