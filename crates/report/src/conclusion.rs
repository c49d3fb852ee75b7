//! Concludes a run: prints its summary, and writes its verdict, counterexamples and page.

use crate::{
    ReportError,
    html::{self, Focus, Gathered},
    terminal::{
        context::{Extent, RunContext},
        details, ending,
        frame::Form,
    },
};
use judge::{JudgeError, KeysListed, RunVerdict, Verdict, diagnosis::counterexamples};
use run_directory::{RunDirectory, shown, shown_path, write_whole};
use std::io::IsTerminal;
use text::complain;

/// The parts of a verdict that are printed, and kept.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
#[expect(clippy::struct_excessive_bools, reason = "they are independent options")]
pub struct Output {
    /// Everything, before the ending.
    pub details: bool,
    /// The head of verdict.json, in place of the ending.
    pub json: bool,
    /// verdict.json lists every key.
    pub per_key: bool,
    /// Advice names the fields of the plan instead of flags.
    pub is_replay: bool,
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

/// Tells what a run was judged to be, and returns the verdict. `troubles` are the target's own,
/// `repeat` is the command that repeats the run. The verdict is printed before any file is
/// written, and is returned even if a file beside it cannot be written.
/// A checked history gets its `report.html` only if there is a `page`, which may have been gathered
/// during the check.
pub fn conclude(
    run: &RunDirectory,
    judged: Result<Verdict, JudgeError>,
    troubles: &[String],
    repeat: &str,
    output: Output,
    page: Option<Gathered>,
) -> Result<Verdict, ReportError> {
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
    let has_page = page.is_some();
    if let Some(gathered) = page {
        complain(html::write_focused(run, Ok(&judged), &Focus::default(), gathered));
    }
    if output.json {
        text::data(judged.json(KeysListed::None)?);
    } else {
        let around = RunContext {
            run: Some(shown(run)),
            report: has_page.then(|| shown_path(&run.html())),
            repeat: Some(repeat.to_owned()),
            is_replay: output.is_replay,
            troubles: troubles.to_vec(),
            ..RunContext::default()
        };
        print_summary(&judged, &around, output);
    }
    match (judged.result(), troubles.first()) {
        // A target that was in trouble of its own did not just keep its promises.
        (RunVerdict::Valid, Some(trouble)) => Err(ReportError::TargetTrouble(trouble.clone())),
        _ => Ok(judged),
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
        let verdict = conclude(
            &run,
            judge::check_recorded(&run, &judging),
            &["a trouble".into()],
            "",
            Output::default(),
            Some(Gathered::default()),
        );
        assert_eq!(verdict.expect("a verdict").result(), RunVerdict::Invalid);
        std::fs::remove_dir_all(run.verdict()).expect("removed");
        conclude(&run, judge::check_recorded(&run, &judging), &[], "", Output::default(), None)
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
            conclude(&run, judged, &[], "", Output::default(), Some(Gathered::default()))
        };
        let refused = concluded(format!("{header}{{\"index\":7}}\n")).expect_err("refused");
        assert!(matches!(refused, ReportError::Judge(JudgeError::MalformedHistory(_))));
        let text = std::fs::read_to_string(run.refusal()).expect("the reason");
        assert!(text.contains("reason") && !run.verdict().exists(), "{text}");
        concluded(header.to_owned()).expect("judged");
        assert!(!run.refusal().exists() && run.verdict().exists());
    }
}
