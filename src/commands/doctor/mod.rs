//! `doctor`: checks that this machine can run tests, and finds what limits them.
//!
//! In: the machine. Out: a table of findings, or JSON, and an exit code: 74 if something is missing
//! that every run needs, otherwise 0. Everything it starts (a process to signal, a file to sync) it
//! ends and removes. A limit is not an error: the finding says which runs suffer, and how.

mod disk;
mod faults;
mod limits;
mod processes;
mod programs;

use crate::{
    cli::DoctorArgs,
    commands::check_list::CheckResult,
    failure::{Exit, Failure},
};

/// Examines everything and prints the findings.
pub fn command(args: &DoctorArgs) -> Result<Exit, Failure> {
    let looks: [fn(&DoctorArgs) -> Vec<CheckResult>; 5] = [
        |_| limits::look(),
        |args| disk::look(&args.runs_dir),
        |_| processes::look(),
        |_| faults::look(),
        |_| programs::look(),
    ];
    let findings: Vec<CheckResult> = looks.iter().flat_map(|look| look(args)).collect();
    if args.json {
        let json = serde_json::to_string_pretty(&findings).map_err(Failure::software)?;
        terminal::data(json);
    } else {
        let width = findings.iter().map(|finding| finding.what.len()).max().unwrap_or_default();
        for finding in &findings {
            terminal::result(finding.line(width, ["good", "LIMITS", "BAD"]));
        }
    }
    match findings.iter().find(|finding| finding.is_bad()) {
        Some(bad) => Err(Failure::target_or_disk(format!(
            "no run can be made here: {}: {}",
            bad.what, bad.said
        ))),
        None => Ok(Exit::Valid),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn this_machine_can_run_the_tests_that_it_is_running() {
        let runs = tempfile::tempdir().expect("a directory");
        let args = DoctorArgs { runs_dir: runs.path().join("runs"), json: false };
        assert_eq!(command(&args).expect("nothing is missing"), Exit::Valid);
        let left = std::fs::read_dir(runs.path()).expect("there").count();
        assert_eq!(left, 0, "what was made is removed");
    }
}
