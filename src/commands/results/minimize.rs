//! `minimize`: writes the smallest part of a history that is still not linearizable, as a history
//! file.
//!
//! In: a history. Out: a file that `check` judges invalid and that a person can read, its drawing,
//! and the reason. Removing any operation from the file makes it linearizable, unless the work was
//! used up before all were looked at, which is said. Of several invalid keys and anomalies of
//! transactions, the summary's example is taken. The file keeps the faults around its operations.

use super::{check, named_run};
use crate::{
    cli::MinimizeArgs,
    failure::{Exit, Failure},
};
use campaigns::next::Next;
use checker::{Counterexample, Validity};
use judge::{Verdict, diagnosis::counterexamples};
use run_directory::RunDirectory;
use text::{complain, words::counted};

/// The number of counterexamples among which `--key` is looked up first. Each may cost a pass over
/// the history.
const CANDIDATES_MAX: u32 = 50;

/// Minimizes a history. Ends like `check`: with the code for invalid if a counterexample was found.
pub fn command(args: &MinimizeArgs) -> Result<Exit, Failure> {
    if args.output.symlink_metadata().is_ok() {
        return Err(Failure::usage(format!(
            "{} already exists: pass another --output",
            args.output.display()
        )));
    }
    let judgement = judge(args)?;
    let all = counterexamples::of(&judgement.checked);
    let example = report::html::example(&judgement);
    let chosen = all.iter().find(|(of, found)| match &args.key {
        Some(key) => of == key,
        None => example.is_none_or(|it| std::ptr::eq(it, *found)),
    });
    if let (None, Some(key), Some((other, _))) = (chosen, &args.key, all.first()) {
        let other = text::shell::shell_word(other);
        return Err(Failure::usage(format!(
            "no violation was found on {key}: omit --key, or pass another, such as --key {other}"
        )));
    }
    let run = RunDirectory::open(&args.history).or_else(|| named_run::run_of(&args.history));
    let Some((of, found)) = chosen.cloned() else {
        text::result(format_args!(
            "{}: no {} found, so there is nothing to minimize (verdict: {})",
            args.history.display(),
            if judgement.failure().is_some() { "conflicting operations" } else { "violation" },
            judgement.validity
        ));
        run.map_or_default(|run| Next::after_check(&run, &judgement)).print();
        return Ok(Exit::from(judgement.result()));
    };
    let key = judgement.checked.keys.iter().find(|key| key.key.to_string() == of);
    describe(&judgement, &of, found, key.is_some());
    judgement.import.assumed.iter().for_each(text::note);
    let again = || check::reopen(&args.history, args.reading);
    let found = &counterexamples::with_faults(&judgement, &[found], again)[0];
    let written = counterexamples::write_one(&of, found, &judgement.import.places, &args.output)
        .map_err(|error| {
            Failure::target_or_disk(format!("cannot write {}: {error}", args.output.display()))
        });
    if complain(written).is_some() {
        let count = found.operations.len();
        let all = key.map_or(judgement.operation_count(), |key| key.calls);
        text::result(format_args!(
            "{} instead of {}: {}",
            counted(count, "operation"),
            all,
            args.output.display()
        ));
        let next = Next::default().list(&args.output);
        match run {
            Some(run) => next.shrink(run.path()).print(),
            None => next.print(),
        }
    }
    Ok(Exit::Invalid)
}

/// Checks the history. If `--key` is invalid, the verdict has its counterexample.
fn judge(args: &MinimizeArgs) -> Result<Verdict, Failure> {
    let history = named_run::history(&args.history)?;
    let mut judging = args.reading.judging(&args.history);
    let Some(name) = &args.key else { return Ok(judge::check_history(&history, &judging)?) };
    judging.options.counterexamples_max =
        if check::can_reread(&args.history) { CANDIDATES_MAX } else { u32::MAX };
    let verdict = judge::check_history(&history, &judging)?;
    let mut invalid = verdict.checked.keys.iter().filter(|key| key.validity == Validity::Invalid);
    match invalid.find(|key| key.key.to_string() == *name) {
        Some(key) if key.counterexample.is_none() => {
            judging.only_key = Some(key.key.0.clone());
            Ok(judge::check_history(&history, &judging)?)
        }
        _ => Ok(verdict),
    }
}

/// Prints the explanation whose example a counterexample is, or else the counterexample itself.
fn describe(judged: &Verdict, of: &str, found: &Counterexample, is_key: bool) {
    let form = report::Form::of_stdout();
    if let Some(lines) = report::failure_lines(judged, found, form) {
        return lines.iter().for_each(|line| text::prepared(line));
    }
    let sentence = format!("{}{of}: {}", if is_key { "key " } else { "" }, found.sentence);
    text::words::wrapped(&sentence, form.width).iter().for_each(text::result);
    for line in &found.drawing {
        text::result(format_args!("  {line}"));
    }
    counterexamples::places(found, &judged.import.places).into_iter().for_each(text::result);
    counterexamples::size_note(found).into_iter().for_each(text::result);
}
