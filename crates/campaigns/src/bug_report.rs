//! `bug-report.md`: a failed run in the form that TiKV's issue tracker asks for.
//!
//! All text from servers and plans stands in indented code blocks, where Markdown has no markup.

use crate::{CampaignError, attempts::PlanAttempt};
use judge::Judgement;
use plan::Plan;
use report::{Form, RunContext};
use run_directory::{RunDirectory, write_whole};
use std::{
    fs::File,
    io::{BufRead, BufReader},
    path::PathBuf,
};

/// The number of lines quoted from each log, and the number of characters from each line.
const LOG_LINES_MAX: usize = 3;
const LINE_CHARS_MAX: usize = 400;

pub fn path(run: &RunDirectory) -> PathBuf {
    run.path().join("bug-report.md")
}

/// Writes the report of a failed attempt into its run directory.
pub fn write(attempt: &PlanAttempt) -> Result<(), CampaignError> {
    let Ok(judgement) = &attempt.judged else { return Ok(()) };
    // The plan in the directory has the key prefix that the run used.
    let plan = Plan::read(&attempt.run.plan())?;
    let text = text(&plan, judgement, &log_lines(&attempt.run));
    Ok(write_whole(&path(&attempt.run), text.as_bytes())?)
}

pub fn text(plan: &Plan, judgement: &Judgement, log_lines: &[String]) -> String {
    let target = &plan.config.target;
    let stress = target.stress_groups().iter().flat_map(|group| &group.settings);
    let settings = stress.chain(target.settings()).map(ToString::to_string);
    let failpoints = target.failpoints().iter().map(|point| format!("failpoint {point}"));
    let form = Form { width: 100, colour: false };
    let sections = [
        ("Versions", "", judgement.versions.iter().map(ToString::to_string).collect()),
        (
            "Settings",
            "The tester's defaults (small caches, 100 ms Raft ticks), and these. `N:` is the N-th store.",
            settings.chain(failpoints).collect(),
        ),
        (
            "Steps to reproduce",
            "The attached `plan.json` failed in its only run, and has not been shrunk. \
             `replay` measures how often it fails, and `shrink` makes it smaller.",
            vec![
                plan.describe(),
                "jepsen-tikv replay plan.json --times 10 --tikv-server PATH --pd-server PATH"
                    .into(),
                "jepsen-tikv shrink plan.json --tikv-server PATH --pd-server PATH".into(),
            ],
        ),
        ("What happened", "", report::ending(judgement, &RunContext::default(), form)),
        ("Logs", "The last errors of each server.", log_lines.to_vec()),
    ];
    let mut lines = vec!["# Bug report".to_owned()];
    for (heading, introduction, block) in sections {
        lines.extend([String::new(), format!("## {heading}"), String::new()]);
        if !introduction.is_empty() {
            lines.extend([introduction.to_owned(), String::new()]);
        }
        let block = if block.is_empty() { vec!["none".to_owned()] } else { block };
        lines.extend(block.iter().map(|line| format!("    {}", terminal::escaped(line))));
    }
    lines.join("\n") + "\n"
}

/// Returns the last fatal and error lines of each server's log.
fn log_lines(run: &RunDirectory) -> Vec<String> {
    let logs = std::fs::read_dir(run.path().join("logs")).into_iter().flatten().flatten();
    // A link is the second name of a store's log.
    let logs = logs.filter(|log| log.file_type().is_ok_and(|kind| kind.is_file()));
    let mut logs: Vec<PathBuf> = logs.map(|log| log.path()).collect();
    logs.sort();
    let mut quoted = Vec::new();
    for log in logs {
        let (Ok(file), Some(name)) = (File::open(&log), log.file_name()) else { continue };
        let lines = BufReader::new(file).split(b'\n').map_while(Result::ok);
        let errors: Vec<String> = lines
            .map(|line| String::from_utf8_lossy(&line).into_owned())
            .filter(|line| line.contains("] [FATAL] [") || line.contains("] [ERROR] ["))
            .map(|line| format!("{}: {line:.LINE_CHARS_MAX$}", name.display()))
            .collect();
        quoted.extend_from_slice(&errors[errors.len().saturating_sub(LOG_LINES_MAX)..]);
    }
    quoted
}
