//! `minimize`: writes the smallest part of a history that is still not linearizable, as a history
//! file.
//!
//! In: a history. Out: a file that `check` judges invalid and that a person can read, its drawing,
//! and the reason. Removing any operation from the file makes it linearizable, unless the work was
//! used up before all were looked at, which is said. Of several invalid keys (the first hundred)
//! and anomalies of transactions the one with the fewest operations is taken.

use crate::{
    cli::MinimizeArgs,
    commands::check,
    failure::{Exit, Failure},
};
use judge::{Judging, counterexamples};
use std::sync::OnceLock;
use terminal::complain;

/// At most this many invalid keys are minimized.
const KEYS_MAX: u32 = 100;

/// Minimizes a history. Ends like `check`: with the code for invalid if a counterexample was found.
pub fn command(args: &MinimizeArgs) -> Result<Exit, Failure> {
    if args.output.exists() {
        return Err(Failure::usage(format!(
            "{} already exists: pass another --output",
            args.output.display()
        )));
    }
    let mut judging = Judging {
        reading: args.reading.options(),
        named: !args.history.is_dir(),
        ..Judging::default()
    };
    judging.options.counterexamples_max = KEYS_MAX;
    let (history, assumptions) = (check::history(&args.history)?, args.reading.assumptions());
    let judgement = judge::assess_assuming(&history, &judging, assumptions, &OnceLock::new())?;
    let all = counterexamples::all(&judgement);
    let Some((of, found)) = all.into_iter().min_by_key(|(_, found)| found.events.len()) else {
        terminal::result(format_args!(
            "{}: no violation found, so there is nothing to minimize (verdict: {})",
            args.history.display(),
            judgement.validity
        ));
        return Ok(Exit::from(judgement.verdict()));
    };
    let key = judgement.checked.keys.iter().find(|key| key.key.to_string() == of);
    let what = if key.is_some() { "key " } else { "" };
    let sentence = format!("{what}{of}: {}", found.sentence);
    report::wrapped(&sentence, report::Form::of_stdout().width).iter().for_each(terminal::result);
    for line in &found.drawing {
        terminal::result(format_args!("  {line}"));
    }
    if let Some(places) = counterexamples::places(found, &judgement.places) {
        terminal::result(places);
    }
    if let Some(note) = counterexamples::size_note(found) {
        terminal::result(note);
    }
    let written =
        counterexamples::write_one(&of, found, &judgement.places, &args.output).map_err(|error| {
            Failure::target_or_disk(format!("cannot write {}: {error}", args.output.display()))
        });
    if complain(written).is_some() {
        let count = found.operations.len();
        let operations = judgement.checked.operations;
        let all = key.map_or(operations.ok + operations.fail + operations.info, |key| key.calls);
        terminal::result(format_args!(
            "{count} operation{} instead of {}: {}",
            if count == 1 { "" } else { "s" },
            all,
            args.output.display()
        ));
    }
    Ok(Exit::Invalid)
}
