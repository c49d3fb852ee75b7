//! The report of a run on the terminal: an ending that fits a screen, and all details on demand.
//!
//! In: a [`Verdict`], and the paths of its run's files. Out: lines for stdout, and the page
//! ([`html`]). It decides nothing.

mod audit;
mod clock_drift;

mod details;
mod ending;
mod error;
mod failures;
mod faults;
mod figures;
mod frame;
#[cfg(test)]
mod goldens;
pub mod html;
mod interleavings;
mod internals;
mod known;
mod larger_budget;
mod observers;
pub mod pages;
mod pauses;
mod progress;
mod protocol;
mod requests;
mod service;
mod stored_text;
mod tested;
mod times;
mod transactions;

use ending::{Extent, html as ending_html};
pub use ending::{
    RunContext, finding_lines, headline as headline_of, in_short as in_short_of, summary,
};
pub use error::ReportError;
pub use failures::failure_lines;
pub use frame::Form;
pub use known::{bug_lines, command_lines};
pub use larger_budget::budget_flags;

use findings::Kind;
use judge::{
    JudgeError, KeysListed, RunVerdict, Verdict, counterexamples,
    experiment::{ExperimentResult, Weight},
};
use run_directory::{RunDirectory, shown, shown_path, write_whole};
use std::io::IsTerminal;
use text::complain;

/// The maximal number of reasons listed; the rest is in verdict.json.
const LISTED_MAX: usize = 10;

/// The parts of an assessment that are printed, and kept.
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
pub fn print_summary(judged: &Verdict, around: &RunContext, output: Output) {
    if output.details {
        details::lines(judged, Form::of_stdout()).into_iter().for_each(text::result);
    }
    // A terminal has lines on how it went above it.
    if std::io::stdout().is_terminal() {
        text::result("");
    }
    let extent = if output.details { Extent::Everything } else { Extent::of(judged) };
    for line in ending::of_extent(judged, around, Form::of_stdout(), extent) {
        text::prepared(&line);
    }
}

/// A finding of an experiment, as one line.
pub fn experiment(finding: &ExperimentResult) -> String {
    let mark = match finding.weight {
        Weight::Good => "seen",
        Weight::Note => "note",
        Weight::Unknown => "not seen",
        Weight::Stuck | Weight::Invalid => "violated",
    };
    format!("{mark}: {}", finding.said)
}

/// The verdict in words, and its reasons.
pub fn verdict_lines(judged: &Verdict) -> Vec<String> {
    use RunVerdict::{Invalid, Stuck, Unknown, Valid};
    let plain =
        |number: u64, noun| format!("{number} {noun}{}", if number == 1 { "" } else { "s" });
    let number = tested::operations(judged);
    let total = plain(number, "operation");
    let is_stuck_too = !judged.crashes.is_empty() || judged.has(Kind::Stall);
    let reason = match (judged.result(), judged.parts.map(|it| plain(it.total(), "part"))) {
        (Stuck, _) | (Invalid, None) => headline_of(judged),
        (Invalid, _) if is_stuck_too => headline_of(judged),
        (Invalid, Some(parts)) => format!("a guarantee was violated in the last of {parts}"),
        (Unknown, _) if judged.has(Kind::Interrupted) => headline_of(judged),
        (Unknown, Some(parts)) => format!("at least one of {parts} could not be decided"),
        (Unknown, None) if judged.has_gap() => "the run tested too little for a verdict".into(),
        (Unknown, None) => "the check was inconclusive".into(),
        (Valid, Some(parts)) => format!("{parts}, each checked separately, {total}"),
        (Valid, None) if judged.checked.transactions.is_some() => headline_of(judged),
        (Valid, None) if judged.interleavings.is_some() => headline_of(judged),
        (Valid, None) => {
            let counts = judged.key_counts.before.and(judged.key_counts.after);
            let counted = counts.map_or("", |_| ", and every key is accounted for");
            let are = if number == 1 { "is" } else { "are" };
            format!("{total} on {} {are} linearizable{counted}", plain(judged.user_keys(), "key"))
        }
    };
    let first = format!("{}: {reason}. Target: {}.", ending::word(judged), judged.target);
    let reasons = listed_reasons(judged).into_iter().map(|reason| format!("  - {reason}"));
    std::iter::once(first).chain(reasons).collect()
}

/// The first reasons of a verdict, and the number of the others.
fn listed_reasons(judged: &Verdict) -> Vec<String> {
    // The checker lists every anomaly of transactions, of which an explanation has only one.
    let has_transactions = judged.checked.transactions.is_some();
    let mut reasons =
        if has_transactions { judged.reasons.clone() } else { judged.accounts() }.into_iter();
    let mut lines: Vec<String> = reasons.by_ref().take(LISTED_MAX).collect();
    if let more @ 1.. = reasons.count() {
        lines.push(format!("and {more} more, in verdict.json"));
    }
    lines
}

/// Tells what a run was judged to be, and returns the verdict. `troubles` are the target's own,
/// `repeat` is the command that repeats the run. The verdict is printed before any file is
/// written, and is returned even if a file beside it cannot be written.
pub fn conclude_with(
    run: &RunDirectory,
    judged: Result<Verdict, JudgeError>,
    troubles: &[String],
    repeat: &str,
    output: Output,
) -> Result<RunVerdict, ReportError> {
    conclude_paged(run, judged, troubles, repeat, output, true)
}

/// The same, but writes `report.html` for a checked history only if `has_page`.
pub fn conclude_paged(
    run: &RunDirectory,
    judged: Result<Verdict, JudgeError>,
    troubles: &[String],
    repeat: &str,
    output: Output,
    has_page: bool,
) -> Result<RunVerdict, ReportError> {
    let mut judged = match judged {
        Ok(judged) => judged,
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
    // An earlier judge may have refused the history.
    let _ = std::fs::remove_file(run.refusal());
    let listed = if output.per_key { KeysListed::All } else { KeysListed::Remarkable };
    complain(judged.write(&run.verdict(), listed));
    complain(counterexamples::write_with_faults(&judged, run.path(), &[], || html::open(run).ok()));
    if has_page {
        complain(html::write_report(run, Ok(&judged)));
    }
    if output.json {
        text::data(judged.json(KeysListed::None)?);
    } else {
        let around = RunContext {
            run: Some(shown(run)),
            report: has_page.then(|| shown_path(&run.html())),
            repeat: Some(repeat.to_owned()),
            troubles: troubles.to_vec(),
            ..RunContext::default()
        };
        print_summary(&judged, &around, output);
    }
    match (judged.result(), troubles.first()) {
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
            judge::check_recorded(&run, &judging),
            &["a trouble".into()],
            "",
            Output::default(),
        );
        assert_eq!(verdict.expect("a verdict"), RunVerdict::Invalid);
        std::fs::remove_dir_all(run.verdict()).expect("removed");
        conclude_with(&run, judge::check_recorded(&run, &judging), &[], "", Output::default())
            .expect("a verdict");
        assert!(Verdict::read(&run).expect("readable").is_some());
    }

    #[test]
    fn a_refusal_is_a_file_until_the_history_is_judged() {
        let folder = tempfile::tempdir().expect("a folder");
        let run = RunDirectory::at(folder.path().to_owned());
        let header = "{\"format\":\"jepsen-tikv history\",\"version\":1}\n";
        let concluded = |history: String| {
            std::fs::write(run.history(), history).expect("written");
            let judged = judge::check_history(&run.history(), &Judging::default());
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
