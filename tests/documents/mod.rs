//! Executes every command that README and the book show, on the built binary.
//!
//! Each command runs through a shell in a folder with the things that it names ([`fixture`]): runs,
//! settings, a cluster, stand-ins for TiKV's programs. Commands that would take minutes are
//! [shortened](shortened). Commands that go on until somebody ends them are ended by Ctrl-C. Each
//! has one expected exit code. `tests/walkthrough.rs` executes docs/walkthrough.md in order, and
//! compares its output.

mod fixture;
mod shortened;

use fixture::Fixture;
use shortened::{ending, shortened, tested_elsewhere};
use std::{collections::BTreeSet, path::Path};

/// Returns the commands in the code blocks of a document.
fn commands(document: &str) -> Vec<String> {
    let mut found = Vec::new();
    let mut fenced = false;
    // A command may go on in the next lines, which are indented further.
    let mut parts = document.split("\\\n");
    let first = parts.next().unwrap_or_default().to_owned();
    for line in parts.fold(first, |all, part| all + part.trim_start()).lines() {
        if line.starts_with("```") {
            fenced = !fenced;
        } else if (fenced || line.starts_with("    ")) && !line.contains('…') {
            let line = line.trim().trim_start_matches("$ ");
            // Text behind two blanks or a sharp is an explanation.
            let command = line.split("  ").next().and_then(|line| line.split(" # ").next());
            found.extend(command.filter(|it| it.starts_with("jepsen-tikv ")).map(str::to_owned));
        }
    }
    found
}

/// Returns the commands of all documents, each once, without those of the walk-through.
fn documented() -> BTreeSet<String> {
    let root = Path::new(env!("CARGO_MANIFEST_DIR"));
    let pages = std::fs::read_dir(root.join("docs")).expect("there is a book");
    let pages = pages.map(|page| page.expect("an entry").path());
    let pages = pages.filter(|page| {
        page.extension().is_some_and(|it| it == "md") && !page.ends_with("walkthrough.md")
    });
    let read = |page| commands(&std::fs::read_to_string(page).expect("text"));
    let walked = read(root.join("docs/walkthrough.md"));
    let all: BTreeSet<String> = pages.chain([root.join("README.md")]).flat_map(read).collect();
    all.into_iter().filter(|command| !walked.contains(command)).collect()
}

/// The commands that one test runs in order, because some read the files of earlier ones.
#[derive(PartialEq, Clone, Copy)]
enum Group {
    Defects,
    OtherTargets,
    Workloads,
    Faults,
    Searches,
    Others,
}

fn group(command: &str) -> Group {
    match command.split(' ').nth(1).unwrap_or_default() {
        "test" if command.contains("--defect") => Group::Defects,
        "test" if command.contains("--target") => Group::OtherTargets,
        "test" if command.contains("--workload") => Group::Workloads,
        "test" => Group::Faults,
        "fuzz" | "monitor" | "target-check" => Group::Searches,
        _ => Group::Others,
    }
}

fn run_commands(wanted: Group) {
    let mut commands = documented();
    assert!(commands.len() > 60, "only {} commands were found", commands.len());
    commands.retain(|it| group(it) == wanted && tested_elsewhere(it).is_none());
    assert!(!commands.is_empty());
    let (fixture, mut failed) = (Fixture::new(), Vec::new());
    for command in &commands {
        let line = shortened(command, &fixture.prepare(command).unwrap_or_default());
        let ((way, expected), began) = (ending(command), std::time::Instant::now());
        let (code, said) = fixture.execute(&line, way);
        println!("{code:?} after {:.0?}: {line}", began.elapsed());
        if code != Some(expected) || said.contains("panicked") {
            failed.push(format!("{command}\n  as {line}: {code:?}, not {expected}\n{said}"));
        }
    }
    assert!(failed.is_empty(), "{}", failed.join("\n"));
}

#[test]
#[ignore = "long: runs documented commands"]
fn tests_with_defects() {
    run_commands(Group::Defects);
}

#[test]
#[ignore = "long: runs documented commands"]
fn tests_of_other_targets() {
    run_commands(Group::OtherTargets);
}

#[test]
#[ignore = "long: runs documented commands"]
fn tests_of_workloads() {
    run_commands(Group::Workloads);
}

#[test]
#[ignore = "long: runs documented commands"]
fn tests_of_faults() {
    run_commands(Group::Faults);
}

#[test]
#[ignore = "long: runs documented commands"]
fn searches_and_checks_of_targets() {
    run_commands(Group::Searches);
}

#[test]
#[ignore = "long: runs documented commands"]
fn other_commands() {
    run_commands(Group::Others);
}
