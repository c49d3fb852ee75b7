//! `report RUN`: writes report.html, prints its path, and opens it if asked to.

use super::{check, listing, named_run};
use crate::{
    cli::ReportArgs,
    failure::{Exit, Failure},
};
use campaigns::redacted_run::RedactedRun;
use judge::Verdict;
use report::{
    Output, RunContext,
    html::{Focus, Gathered, assessed_with, key_name, link, of_history, write_focused},
};
use run_directory::{OutputKind, RunDirectory};
use std::path::{Path, PathBuf};
use text::complain;

const NS_PER_MS: u64 = 1_000_000;

/// `report RUN`: writes the page, prints its path, and opens it if asked to.
pub fn command(args: &ReportArgs) -> Result<Exit, Failure> {
    let run = named_run::whole_run(&args.run);
    // A counterexample is a history of its own, with the header and the faults of its run.
    let owner = run.clone().or_else(|| named_run::run_of(&args.run));
    let redacted = owner.as_ref().map(RedactedRun::of).transpose()?;
    let copy = redacted.as_ref().filter(|redacted| redacted.is_copy());
    let path = match (copy.map(|copy| copy.directory().path()), &run) {
        (None, _) => args.run.clone(),
        (Some(copy), Some(_)) => copy.to_owned(),
        (Some(copy), None) => copy.join(args.run.file_name().unwrap_or_default()),
    };
    let args = &ReportArgs { run: path, ..args.clone() };
    if args.lists() {
        return listing::command(args);
    }
    if let Some(night) = campaigns::nightly::night_at(&args.run) {
        show(&campaigns::nightly::write_page(&night)?, None, args);
        return Ok(Exit::Valid);
    }
    let focus = &focus(args);
    let Some(run) = run else {
        let (path, judged) = write_for_history(args, focus)?;
        show(&path, view(args, focus, &judged), args);
        return Ok(Exit::Valid);
    };
    let source = copy.map_or(&run, RedactedRun::directory);
    let mut gathered = Gathered::default();
    let judged = match assessed_with(source, &mut gathered) {
        // The page of the later release stays.
        Err(later @ judge::JudgeError::LaterVerdict { .. }) => return Err(later.into()),
        judged => judged,
    };
    let written = write_focused(source, judged.as_ref(), focus, gathered).map_err(Failure::from);
    let written = written.and_then(|page| match copy {
        Some(copy) => keep_page(&page, copy, &run),
        None => Ok(page),
    });
    let path = match (written, &judged) {
        (Ok(path), _) => path,
        (Err(failure), Ok(judgement)) => {
            // Without the page there is still the verdict to print.
            let around =
                RunContext { run: Some(run_directory::shown(&run)), ..RunContext::default() };
            report::print_summary(judgement, &around, Output::default());
            return Err(failure);
        }
        (written, Err(_)) => {
            complain(written);
            return Ok(judged.map(|_| Exit::Valid)?);
        }
    };
    show(&path, judged.as_ref().ok().and_then(|it| view(args, focus, it)), args);
    Ok(judged.map(|_| Exit::Valid)?)
}

/// Takes the page of a redacted copy, and returns where it is now. It replaces no file of the run.
fn keep_page(page: &Path, copy: &RedactedRun, run: &RunDirectory) -> Result<PathBuf, Failure> {
    let page = std::fs::read_to_string(page).map_err(Failure::target_or_disk)?;
    let mut file = run.html();
    if file.symlink_metadata().is_ok() {
        let name = copy.directory().path().file_name().unwrap_or_default().display();
        file = Path::new(".").join(format!("{name}.report.html"));
        text::note(
            "the run's own files, its report.html among them, have private data of an earlier \
             release: publish only this page, or the archive that `export` writes",
        );
    }
    OutputKind::Report.write(&file, copy.with_original_path(&page).as_bytes(), &[])?;
    Ok(file)
}

/// Writes the page of a history without a run. It goes to the working directory, because the
/// history's own may belong to another project.
fn write_for_history(args: &ReportArgs, focus: &Focus) -> Result<(PathBuf, Verdict), Failure> {
    let path = &args.run;
    if !check::can_reread(path) {
        if !path.exists() && path != Path::new("-") {
            return Err(no_run(path));
        }
        let sentence = "a page cannot be made from a pipe: save the history to a file, or use \
                        `jepsen-tikv check` or `jepsen-tikv report --list`";
        return Err(Failure::new(Exit::NoInput, sentence));
    }
    let history = named_run::history(path).map_err(|_| no_run(path))?;
    let (page, judged) = of_history(&history, &args.reading.judging(path), focus)?;
    let name = path.file_name().unwrap_or("history".as_ref()).display();
    let file = Path::new(".").join(format!("{name}.report.html"));
    OutputKind::Report.write(&file, page.as_bytes(), &[history])?;
    Ok((file, judged))
}

fn focus(args: &ReportArgs) -> Focus {
    // The page selects all keys that an ambiguous part matches.
    let key = args.key.as_deref().filter(|_| check::can_reread(&args.run));
    let key = key.map(|part| listing::resolve_key(args, part).unwrap_or_else(|_| part.into()));
    let during_ns = args.during.as_ref().map(|it| {
        it.start().saturating_mul(NS_PER_MS)..=it.end().saturating_add(1).saturating_mul(NS_PER_MS)
    });
    Focus { key, during_ns }
}

/// The fragment of the URL that shows the selection, if there is one.
fn view(args: &ReportArgs, focus: &Focus, judged: &Verdict) -> Option<String> {
    let clients: Vec<_> =
        args.client.iter().filter_map(|it| Some(it.number?.to_string())).collect();
    let during = focus.during_ns.as_ref().filter(|_| judged.has_clock());
    let fields = [
        ("key", focus.key.as_deref().map(key_name)),
        ("client", (!clients.is_empty()).then(|| clients.join(","))),
        ("store", args.store.map(|it| it.to_string())),
        ("from", during.map(|it| link::seconds(*it.start()))),
        ("to", during.map(|it| *it.end()).filter(|ns| *ns < u64::MAX).map(link::seconds)),
    ];
    let fields: Vec<_> = fields.into_iter().filter_map(|(name, it)| Some((name, it?))).collect();
    (!fields.is_empty()).then(|| link::in_run(judged, &fields))
}

/// Prints the page's path, or the URL of a view.
fn show(path: &Path, view: Option<String>, args: &ReportArgs) {
    let url = view.zip(path.canonicalize().ok()).map(|(fragment, file)| {
        format!("file://{}{fragment}", link::escaped(file.as_os_str().as_encoded_bytes()))
    });
    let path = url.as_ref().map_or(path, Path::new);
    text::result(path.display());
    if args.open
        && let Err(sentence) = open(path)
    {
        // The page is written: a machine without a browser is no failure of the report.
        text::note(sentence);
    }
}

fn no_run(path: &Path) -> Failure {
    let (shown, run) = (path.display(), RunDirectory::at(path.to_owned()));
    Failure::new(
        Exit::NoInput,
        if run.verdict().exists() {
            format!(
                "the history in {shown} has been deleted, as a search does with valid runs: read \
                 its verdict.json, or replay its plan.json"
            )
        } else if run.plan().exists() {
            format!("the run in {shown} ended before it had a history: pass an earlier run")
        } else {
            format!(
                "there is no run in {shown}: pass a run directory or a history, or run \
                 `jepsen-tikv test`"
            )
        },
    )
}

/// Asks the desktop to show a file. The error is a sentence that tells what to open.
fn open(path: &Path) -> Result<(), String> {
    let opener = if cfg!(target_os = "macos") { "open" } else { "xdg-open" };
    let cannot = |why: String| format!("{why}; open {} in a browser yourself", path.display());
    let status = std::process::Command::new(opener)
        .arg(path)
        // It complains about each browser that it did not find.
        .stderr(std::process::Stdio::null())
        .status();
    match status {
        Ok(status) if status.success() => Ok(()),
        Ok(_) => Err(cannot(format!("{opener} found no browser"))),
        Err(error) => Err(cannot(format!("{opener} cannot be run: {error}"))),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn without_a_browser_the_path_is_in_the_sentence() {
        // No desktop opens a file that is not there, and none may be installed.
        let path = Path::new("no-such-folder/report.html");
        let sentence = open(path).expect_err("it cannot be opened");
        assert!(sentence.contains("open no-such-folder/report.html in a browser"), "{sentence}");
    }

    #[test]
    fn a_deleted_history_is_told_from_one_that_never_began() {
        let folder = tempfile::tempdir().expect("a folder");
        for (file, words) in [("plan.json", "ended before"), ("verdict.json", "has been deleted")] {
            std::fs::write(folder.path().join(file), "{}").expect("written");
            assert!(no_run(folder.path()).sentence.contains(words), "{file}");
        }
    }
}
