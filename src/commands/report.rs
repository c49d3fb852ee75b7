//! `report RUN`: writes report.html, prints its path, and opens it if asked to.

use crate::{
    cli::ReportArgs,
    failure::{Exit, Failure},
};
use report::{
    Output, RunContext,
    html::{assessed, write_report},
};
use run_directory::RunDirectory;
use std::path::Path;
use terminal::complain;

/// `report RUN`: writes the page, prints its path, and opens it if asked to.
pub fn command(args: &ReportArgs) -> Result<Exit, Failure> {
    let run = RunDirectory::open(&args.run)
        .or_else(|| judge::parts::kept::open(&args.run))
        .ok_or_else(|| no_run(&args.run))?;
    let judged = assessed(&run);
    let path = match (write_report(&run, judged.as_ref()), &judged) {
        (Ok(path), _) => path,
        (Err(failure), Ok(judgement)) => {
            // Without the page there is still the verdict to print.
            let around =
                RunContext { run: Some(run_directory::shown(&run)), ..RunContext::default() };
            report::print_with(judgement, &judgement.details, &around, Output::default());
            return Err(failure.into());
        }
        (written, Err(_)) => {
            complain(written);
            return Ok(judged.map(|_| Exit::Valid)?);
        }
    };
    terminal::result(path.display());
    if args.open
        && let Err(sentence) = open(&path)
    {
        // The page is written: a machine without a browser is no failure of the report.
        terminal::note(sentence);
    }
    Ok(judged.map(|_| Exit::Valid)?)
}

fn no_run(path: &Path) -> Failure {
    let shown = path.display();
    Failure::new(
        Exit::NoInput,
        if RunDirectory::at(path.to_owned()).plan().exists() {
            format!("the run in {shown} ended before it had a history: pass an earlier run")
        } else {
            format!(
                "there is no run in {shown}: pass a directory with a history.jsonl, or run \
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
}
