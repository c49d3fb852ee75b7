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

use super::check_list::Check;
use crate::{
    cli::DoctorArgs,
    failure::{Exit, Failure},
};

/// Examines everything and prints the findings.
pub fn command(args: &DoctorArgs) -> Result<Exit, Failure> {
    let groups = [
        limits::look(),
        disk::look(&args.runs_dir),
        processes::look(),
        faults::look(),
        programs::look(),
    ];
    let findings: Vec<Check> = groups
        .into_iter()
        .flatten()
        .map(|(what, result)| Check { what: what.into(), result })
        .collect();
    if args.json {
        let json = serde_json::to_string_pretty(&findings).map_err(Failure::software)?;
        text::data(json);
    } else {
        let width = findings.iter().map(|finding| finding.what.len()).max().unwrap_or_default();
        for finding in &findings {
            finding.print(width, ["good", "LIMITS", "BAD"]);
        }
    }
    match findings.iter().find_map(Check::failed) {
        Some((what, why)) => {
            Err(Failure::target_or_disk(format!("this machine cannot run tests: {what}: {why}")))
        }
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
