//! Lets any file of a run name that run: its history, plan, verdict, counterexample or archive.
//!
//! A command reads either a history or a plan. Before it starts, its path is replaced by one that
//! has what it reads. If there is none, the error names the command that takes the path.

use crate::{
    cli::Command,
    failure::{Exit, Failure},
};
use campaigns::{next::path_word, shrink::SMALLEST_PLAN};
use plan::Plan;
use run_directory::{RunDirectory, latest, plain_file, unpacking::unpack};
use std::{
    io::Read,
    path::{Path, PathBuf},
};

/// The files of a run that are neither a history nor a plan.
const RESULTS: [&str; 3] = ["verdict.json", "report.html", "bug-report.md"];
/// The extensions that tell a history from a damaged plan.
const OF_HISTORIES: [&str; 6] = ["jsonl", "edn", "log", "txt", "gz", "zst"];
/// The number of bytes in which a file of ours names its format.
const HEAD_BYTES: u64 = 200;

/// Replaces the paths by which a command names runs.
pub fn resolve(command: &mut Command) -> Result<(), Failure> {
    match command {
        Command::Check(it) if !it.merge => it.paths.iter_mut().try_for_each(find_history),
        Command::Report(it) => find_history(&mut it.run),
        Command::Minimize(it) => find_history(&mut it.history),
        Command::Export(it) => {
            it.typed.clone_from(&it.history);
            find_history(&mut it.history)
        }
        Command::Verify(it) => find_history(&mut it.history),
        Command::Replay(it) => find_plan(&mut it.run),
        Command::Shrink(it) => find_plan(&mut it.run),
        Command::When(it) => find_plan(&mut it.run),
        Command::Bisect(it) => find_plan(&mut it.run),
        Command::Simulate(it) => it.plan.iter_mut().try_for_each(find_plan),
        _ => Ok(()),
    }
}

/// Returns the run that wrote this file. Other files may lie next to a plan by chance.
pub fn run_of(file: &Path) -> Option<RunDirectory> {
    let name = file.file_name()?.to_str()?;
    let is_ours = name == "plan.json"
        || RESULTS.contains(&name)
        || (name.starts_with("history.") || name.starts_with("counterexample-"))
            && name.contains(".jsonl");
    let folder = file.parent().filter(|it| !it.as_os_str().is_empty()).unwrap_or(Path::new("."));
    let run = RunDirectory::open(folder).or_else(|| judge::merge::parts::kept::open(folder));
    run.filter(|run| is_ours && file.is_file() && run.plan().is_file())
}

/// Returns the run that has this directory or this history.
pub fn whole_run(path: &Path) -> Option<RunDirectory> {
    RunDirectory::open(path)
        .or_else(|| judge::merge::parts::kept::open(path))
        .or_else(|| run_of(path).filter(|_| path.ends_with("history.jsonl")))
}

/// Returns true if a file is a counterexample.
pub fn is_counterexample(file: &Path) -> bool {
    head(file).contains("\"counterexample-of\"")
}

/// Returns the history that a path names: the file itself, or the history of a run directory or of
/// another project's folder.
pub fn history(path: &Path) -> Result<PathBuf, Failure> {
    if !path.is_dir() {
        return Ok(path.to_owned());
    }
    if let Some(run) = RunDirectory::open(path) {
        return Ok(run.history());
    }
    let compressed = ["history.jsonl.gz", "history.jsonl.zst"].map(|name| path.join(name));
    if let Some(file) = compressed.into_iter().find(|file| file.is_file()) {
        return Ok(file);
    }
    if histories::source::is_history_folder(path) {
        return Ok(path.to_owned());
    }
    Err(Failure::new(
        Exit::NoInput,
        format!(
            "{} contains no history: pass a run directory, a history file, a Jepsen directory \
             (with history.edn) or an etcd report directory (with client-*/operations.json)",
            path.display()
        ),
    ))
}

fn find_history(path: &mut PathBuf) -> Result<(), Failure> {
    open_container(path)?;
    let is_plan = is_plan(path);
    if let Some(run) = run_of(path)
        && (is_plan || RESULTS.iter().any(|name| path.ends_with(name)))
    {
        run.path().clone_into(path);
    } else if is_plan {
        let word = path_word(path);
        let sentence =
            format!("{word} is a plan, not a history: run it with `jepsen-tikv replay {word}`");
        return Err(Failure::new(Exit::Malformed, sentence));
    }
    Ok(())
}

fn find_plan(path: &mut PathBuf) -> Result<(), Failure> {
    open_container(path)?;
    if path.ends_with("plan.json") || is_plan(path) {
        return Ok(());
    }
    if let Some(run) = run_of(path) {
        run.path().clone_into(path);
        return Ok(());
    }
    let (is_history, exit) = if path.is_dir() {
        let lacks_plan = path.join("plan.json").symlink_metadata().is_err();
        (lacks_plan && history(path).is_ok(), Exit::NoInput)
    } else {
        let head = head(path);
        let is_named = path.extension().is_some_and(|it| OF_HISTORIES.iter().any(|own| it == *own));
        let is_like = head.contains("\"jepsen-tikv history\"") || is_named && !head.is_empty();
        (is_like && Plan::read(path).is_err(), Exit::Malformed)
    };
    if !is_history {
        return Ok(());
    }
    let word = path_word(path);
    let sentence = format!(
        "{word} is a history without a plan, so it cannot be run again: pass the directory of its \
         run, use `jepsen-tikv check {word}`, or step through it with \
         `jepsen-tikv report {word} --open`"
    );
    Err(Failure::new(exit, sentence))
}

/// Replaces an archive by its run, and the directory of `shrink` by its plan.
fn open_container(path: &mut PathBuf) -> Result<(), Failure> {
    *path = latest::follow(path);
    if head(path).starts_with("PK\x03\x04") {
        let word = path_word(path);
        *path = unpack(path).map_err(|error| {
            if error.raw_os_error().is_some() {
                return Failure::new(Exit::TargetOrDisk, format!("cannot unpack {word}: {error}"));
            }
            // The "end of central directory" is an archive's last record, which unzip needs too.
            let advice = if error.to_string().contains("find EOCD") {
                "the file is truncated, so copy it again".to_owned()
            } else {
                format!("run `unzip {word}`, and pass the run's directory")
            };
            Failure::new(Exit::Malformed, format!("cannot unpack {word}: {error}; {advice}"))
        })?;
        text::note(format_args!("{word} is unpacked in {}", path_word(path)));
    } else if path.join("journal.jsonl").is_file() && is_plan(&path.join(SMALLEST_PLAN)) {
        path.push(SMALLEST_PLAN);
    }
    Ok(())
}

fn is_plan(file: &Path) -> bool {
    let head = head(file);
    head.contains("\"jepsen-tikv plan\"") && !head.contains("\"jepsen-tikv history\"")
}

/// Returns the beginning of a plain file. A pipe is not opened, because it can be read only once.
fn head(file: &Path) -> String {
    let mut head = Vec::new();
    if file.is_file() {
        // The command itself reports a file that it cannot read.
        let _ = plain_file::open(file).and_then(|it| it.take(HEAD_BYTES).read_to_end(&mut head));
    }
    String::from_utf8_lossy(&head).into_owned()
}
