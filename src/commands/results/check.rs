//! `check`: judges recorded histories again, offline.
//!
//! In: run directories or history files, and the options for judging them. Out: a report for one, a
//! table for several, or JSON; counterexamples as files; and the exit code of the worst verdict. A
//! malformed history is refused, and its exit code outranks every verdict.

use super::named_run;
use crate::{
    cli::{CheckArgs, EngineName, ReadArgs},
    failure::{Exit, Failure},
};
use campaigns::{
    next::{Next, path_word},
    redacted_run::RedactedRun,
};
use histories::Source;
pub use judge::can_reread;
use judge::{Judging, Verdict, diagnosis::counterexamples, merge::parts::kept};
use plan::{Plan, config::shell_word};
use report::{Output, RunContext, budget_flags};
use run_directory::{OutputKind, RunDirectory};
use std::{
    collections::BTreeSet,
    env,
    ffi::OsString,
    path::{Component, Path, PathBuf},
};
use text::{complain, reading_progress};

/// Each judged path with its judgement.
type Judged = Vec<(PathBuf, Verdict)>;

/// Judges each of the paths that were named.
pub fn command(args: &CheckArgs) -> Result<Exit, Failure> {
    if args.merge {
        return merge(args);
    }
    if let Some(file) = &args.proof {
        OutputKind::Proof.check_path(file, &args.paths)?;
    }
    let pool = rayon::ThreadPoolBuilder::new()
        .num_threads(args.threads.map_or(0, usize::from))
        .build()
        .map_err(Failure::software)?;
    let mut judgements = Vec::new();
    let mut refused = Vec::new();
    let (paths, mut recorded) = opened(&args.paths)?;
    for path in &paths {
        // A verdict quotes its history, which in an earlier release's run may have private data.
        let redacted = RunDirectory::open(path).and_then(|run| RedactedRun::of(&run).ok());
        let source = redacted.as_ref().map_or(path.as_path(), |run| run.directory().path());
        let judged = named_run::history(source).and_then(|history| {
            Ok(reading_progress::during(path, |position| {
                let judging = Judging { position, ..args.judging(path) };
                pool.install(|| judge::check_history(&history, &judging))
            })?)
        });
        match judged {
            Ok(judgement) => judgements.push((path.clone(), judgement)),
            Err(failure) if paths.len() > 1 => refused.push((path.clone(), failure)),
            Err(failure) => return Err(failure),
        }
    }
    let judged_paths: Vec<&Path> = judgements.iter().map(|(path, _)| path.as_path()).collect();
    let directories = directories(args, &judged_paths);
    let proof = args
        .proof
        .as_ref()
        .map(|file| proof(args, &judged_paths).map(|it| (file, it)))
        .transpose()?;
    let judged_here = judgements.len();
    if args.json {
        judgements.append(&mut recorded);
        print_json(&judgements)?;
    } else if let ([], []) = (judgements.as_slice(), refused.as_slice()) {
        // All paths are runs in parts of which only the recorded verdicts are left.
    } else if let ([(path, judgement)], []) = (judgements.as_slice(), refused.as_slice()) {
        let check_again = again(args, judgement, env::args_os());
        let around = RunContext { check_again, ..around(path, judgement) };
        let output = Output { details: args.details, ..Output::default() };
        report::print_summary(judgement, &around, output);
    } else {
        print_table(&judgements, &refused);
    }
    // The verdict stands even if the proof or the counterexamples cannot be written.
    if let Some((file, proof)) = proof {
        complain(OutputKind::Proof.write(file, &proof, &paths));
    }
    for ((path, judgement), directory) in judgements.iter().take(judged_here).zip(directories) {
        let again = || reopen(path, args.reading);
        if let Some(directory) = directory
            && let Some(number) =
                complain(counterexamples::write_with_faults(judgement, &directory, &paths, again))
            && args.counterexamples.is_some()
        {
            say_where(path, judgement, number, &directory, args.json);
        }
    }
    let failed = judgements.iter().find(|(_, it)| it.failure().is_some());
    if let Some((path, judgement)) = failed.filter(|(path, _)| !args.json && can_reread(path)) {
        let next = next(args, path, judgement);
        // Scripts read the table, which has a line for each history.
        if paths.len() > 1 { next.note() } else { next.print() }
    }
    if let Some((_, failure)) = refused.into_iter().next() {
        return Err(failure);
    }
    judgements.append(&mut recorded);
    Ok(worst(&judgements))
}

/// Returns the steps after a history that failed.
fn next(args: &CheckArgs, path: &Path, judgement: &Verdict) -> Next {
    let run = RunDirectory::open(path).or_else(|| named_run::run_of(path));
    let words = path_word(path) + &args.reading.flags();
    // `minimize` has no flags for these.
    let is_usual = args.initial.is_none() && args.real_time && args.session_order;
    match (run, named_run::is_counterexample(path)) {
        (Some(run), true) => Next::default().list(path).shrink(run.path()),
        (None, true) => Next::default().list(path),
        (Some(run), false) => Next::after_check(&run, judgement),
        (None, false) if is_usual && report::html::example(judgement).is_some() => {
            let arguments = format!("minimize {words}");
            Next::default().step("Extract the conflicting operations and their faults:", &arguments)
        }
        (None, false) => Next::default()
            .step("List the operations and faults:", &format!("report {words} --list")),
    }
}

/// Puts the judgements of one history's shards together.
fn merge(args: &CheckArgs) -> Result<Exit, Failure> {
    let judgement = judge::merge::shards::merge(&args.paths, &args.options())?;
    if let Some(folder) = &args.counterexamples {
        counterexamples::write_with_faults(&judgement, folder, &args.paths, || None)?;
    }
    let exit = Exit::from(judgement.result());
    if args.json {
        print_json(&[(PathBuf::new(), judgement)])?;
    } else {
        let output = Output { details: args.details, ..Output::default() };
        report::print_summary(&judgement, &RunContext::default(), output);
    }
    Ok(exit)
}

/// Returns the proof of the verdict on one history, a line for each key.
fn proof(args: &CheckArgs, paths: &[&Path]) -> Result<Vec<u8>, Failure> {
    let [path] = paths else {
        return Err(Failure::usage("--proof needs a single history: pass one path"));
    };

    let mut lines = Vec::new();
    for proof in judge::prove(&named_run::history(path)?, &args.judging(path))? {
        serde_json::to_writer(&mut lines, &proof).map_err(Failure::software)?;
        lines.push(b'\n');
    }
    Ok(lines)
}

/// Returns the paths, with each run in parts replaced by the parts that it kept; and, for each run
/// in parts, the judgement over all its parts.
fn opened(paths: &[PathBuf]) -> Result<(Vec<PathBuf>, Judged), Failure> {
    let (mut opened, mut recorded) = (Vec::new(), Vec::new());
    for path in paths {
        let Some(run) = kept::open(path) else {
            opened.push(path.clone());
            continue;
        };
        let (parts, verdict) = (kept::parts(&run), Verdict::read(&run)?);
        let said = match &verdict {
            Some(verdict) => report::verdict_lines(verdict).concat(),
            None => "It did not finish, so there is no overall verdict.".into(),
        };
        let (run, kept) = (path.display(), parts.len());
        text::note(format_args!(
            "{run} is a run in parts, each checked when it finished. {said} Parts kept and \
             rechecked: {kept}."
        ));
        if verdict.is_none() && parts.is_empty() {
            let sentence = format!("{run}: no part was kept, and there is no verdict");
            return Err(Failure::new(Exit::NoInput, sentence));
        }
        opened.extend(parts);
        recorded.extend(verdict.map(|verdict| (path.clone(), verdict)));
    }
    Ok((opened, recorded))
}

/// Returns the files that belong to a judged path: a run's report and the command that repeats it,
/// or the history file.
fn around(path: &Path, judgement: &Verdict) -> RunContext {
    let shown = path.display().to_string();
    let Some(run) = RunDirectory::open(path) else {
        return RunContext { history: Some(shown), ..RunContext::default() };
    };
    let repeat = Plan::read(&run.plan()).and_then(|plan| plan.repeated_by(&run.plan()));
    let flag = if campaigns::replay::failed_fast(judgement) { " --fail-fast" } else { "" };
    let repeat = repeat.map(|it| it + flag);
    let report = run.html().is_file().then(|| run.html().display().to_string());
    RunContext { run: Some(shown), report, repeat: repeat.ok(), ..RunContext::default() }
}

/// Returns the command of this process with a larger budget, or with the engine that can decide
/// everything; `None` if neither helps. All other flags stay: without them the history would mean
/// something else.
fn again(
    args: &CheckArgs,
    judgement: &Verdict,
    command: impl Iterator<Item = OsString>,
) -> Option<String> {
    let cannot_search = args.engine == EngineName::NearLinear;
    let larger = if cannot_search {
        None
    } else {
        Some(budget_flags(&judgement.checked, &args.options().budget)?)
    };
    let is_replaced = |flag: &str| match &larger {
        Some(larger) => larger.split(' ').any(|word| word == flag),
        None => flag == "--engine",
    };
    let mut words = vec!["jepsen-tikv".to_owned()];
    let mut given = command.skip(1).map(|word| word.to_string_lossy().into_owned());
    while let Some(word) = given.next() {
        let (flag, has_value) = word.split_once('=').map_or((&*word, false), |(it, _)| (it, true));
        if is_replaced(flag) {
            if !has_value {
                given.next();
            }
            continue;
        }
        words.push(shell_word(&word));
    }
    words.extend(larger);
    Some(words.join(" "))
}

fn worst(judgements: &[(PathBuf, Verdict)]) -> Exit {
    let exits: Vec<Exit> =
        judgements.iter().map(|(_, judgement)| Exit::from(judgement.result())).collect();
    let order = [Exit::Invalid, Exit::Stuck, Exit::Unknown];
    order.into_iter().find(|exit| exits.contains(exit)).unwrap_or(Exit::Valid)
}

/// Prints where the counterexamples of a history are, and how many invalid keys have none.
fn say_where(path: &Path, judgement: &Verdict, number: usize, directory: &Path, json: bool) {
    let without = judgement.keys_judged.invalid.saturating_sub(number as u64);
    if number == 0 && without == 0 {
        return;
    }
    let more = match without {
        0 => String::new(),
        1 => "; 1 more invalid key has none (--counterexamples-max)".to_owned(),
        _ => format!("; {without} more invalid keys have none (--counterexamples-max)"),
    };
    let (of, into) = (path.display(), directory.display());
    let line = match number {
        0 => format!("no counterexample of {of} is written{more}"),
        1 => format!("1 counterexample of {of} is in {into}{more}"),
        _ => format!("{number} counterexamples of {of} are in {into}{more}"),
    };
    let say = |line: String| if json { text::note(line) } else { text::result(line) };
    say(line);
    for key in judgement.checked.keys.iter().filter(|_| number > 0) {
        if let Some(note) = key.counterexample.as_ref().and_then(counterexamples::size_note) {
            say(format!("key {}: {note}", key.key));
        }
    }
}

/// Returns the folder for the counterexamples of each history. It is the folder that was named, or
/// a subfolder of it for each history if there are several. If none was named, it is the run
/// directory itself, and nothing is written beside a history file.
fn directories(args: &CheckArgs, paths: &[&Path]) -> Vec<Option<PathBuf>> {
    let Some(folder) = &args.counterexamples else {
        // Nothing is written into a folder of another project.
        let own = |path: &&Path| RunDirectory::open(path).map(|run| run.path().to_owned());
        return paths.iter().map(own).collect();
    };
    if let ([named], [judged]) = (args.paths.as_slice(), paths)
        && named == judged
    {
        return vec![Some(folder.clone())];
    }
    let mut taken = BTreeSet::new();
    let mut named = |path: &&Path| {
        let name = counterexamples::distinct(&shortest_name(path, paths), &mut taken);
        Some(folder.join(name))
    };
    paths.iter().map(&mut named).collect()
}

/// A file's name without its last extension. As many of the folders around it precede the name as
/// tell it from the other files.
fn shortest_name(path: &Path, all: &[&Path]) -> String {
    let parts = |path: &Path| -> Vec<String> {
        let stem = path.file_stem().filter(|stem| *stem != "-").unwrap_or("history".as_ref());
        let folders = path.parent().into_iter().flat_map(Path::components);
        let folders = folders.filter_map(|part| match part {
            Component::Normal(name) => Some(name.to_string_lossy().into_owned()),
            _ => None,
        });
        folders.chain([stem.to_string_lossy().into_owned()]).collect()
    };
    let own = parts(path);
    let others: Vec<Vec<String>> =
        all.iter().filter(|other| **other != path).map(|other| parts(other)).collect();
    let is_unique = |length: &usize| {
        let name = &own[own.len() - length..];
        !others.iter().any(|other| other.ends_with(name))
    };
    let length = (1..=own.len()).find(is_unique).unwrap_or(own.len());
    own[own.len() - length..].join("-")
}

fn print_json(judgements: &[(PathBuf, Verdict)]) -> Result<(), Failure> {
    let json = match judgements {
        [(_, judgement)] => serde_json::to_string_pretty(judgement),
        several => {
            let judgements: serde_json::Map<String, serde_json::Value> = several
                .iter()
                .map(|(path, judgement)| {
                    Ok((path.display().to_string(), serde_json::to_value(judgement)?))
                })
                .collect::<Result<_, serde_json::Error>>()
                .map_err(Failure::software)?;
            serde_json::to_string_pretty(&judgements)
        }
    };
    text::data(json.map_err(Failure::software)?);
    Ok(())
}

fn print_table(judgements: &[(PathBuf, Verdict)], refused: &[(PathBuf, Failure)]) {
    text::result(format_args!(
        "{:8} {:>10} {:>7} {:>11}  {:21} history",
        "verdict", "operations", "keys", "explored", "decided by"
    ));
    for (path, judgement) in judgements {
        let checked = &judgement.checked;
        let engines: BTreeSet<String> =
            checked.keys.iter().map(|key| key.decided_by.to_string()).collect();
        text::result(format_args!(
            "{:8} {:>10} {:>7} {:>11}  {:21} {}",
            judgement.validity.to_string(),
            judgement.operation_count(),
            checked.keys.len() as u64 + checked.transactions.as_ref().map_or(0, |it| it.keys),
            checked.explored,
            engines.into_iter().collect::<Vec<_>>().join(", "),
            path.display()
        ));
    }
    for (_, failure) in refused {
        text::result(format_args!("{:8} {failure}", "refused"));
    }
}

/// Opens the history that a path names.
pub fn open(path: &Path, reading: ReadArgs) -> Result<Source, Failure> {
    Ok(reading.judging(path).open(&named_run::history(path)?)?)
}

/// Opens a history that was read before, unless it is a pipe.
pub fn reopen(path: &Path, reading: ReadArgs) -> Option<Source> {
    can_reread(path).then(|| open(path, reading).ok())?
}
