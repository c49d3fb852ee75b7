//! Executes docs/walkthrough.md: every command of its `console` blocks, in order, and compares what
//! it shows.
//!
//! A line `$ jepsen-tikv …` is run unchanged, in an empty directory, with this build's binary. A
//! line `$ echo $?` after it shows its exit code. The line with `lsof` goes to a shell. Its port is
//! replaced if another program took 20180 before, because that program must not be stopped. The
//! lines below a command must appear in its output in this order; `…` stands for anything. Commands
//! that would take minutes are shortened by [`SHORTER`]; nothing else is changed. Taken ports do no
//! harm: a process takes the next free one, and later commands find the cluster by its directory.

use crate::place::tester;
use std::{
    path::Path,
    process::{Command, Output},
};

/// Words of the document, and their replacements for shorter runs. A bound on time fails on a busy
/// machine, so the gap and the throughput are only stated.
const SHORTER: [(&str, &str); 3] = [
    ("operationcount=1000000", "operationcount=2000"),
    ("scenario one-store", "scenario one-store --window 2 --ops-back 1"),
    ("scenario two-stores", "scenario two-stores --window 2 --gap-max 5m"),
];

/// A command of the document and the lines that it must show.
#[derive(Debug, Default)]
struct Step {
    command: String,
    shows: Vec<String>,
}

/// Returns the steps of the `console` blocks.
fn steps(document: &str) -> Vec<Step> {
    let mut steps: Vec<Step> = Vec::new();
    let mut inside = false;
    for line in document.lines() {
        match line {
            "```console" => inside = true,
            "```" => inside = false,
            _ if !inside => {}
            _ => match (line.strip_prefix("$ "), steps.last_mut()) {
                (Some(command), _) => {
                    steps.push(Step { command: command.to_owned(), shows: Vec::new() });
                }
                (None, Some(step)) => step.shows.push(line.trim_end().to_owned()),
                (None, None) => panic!("output without a command: {line}"),
            },
        }
    }
    steps
}

/// Returns true if a line matches the document's line, in which `…` stands for anything.
fn is_like(line: &str, pattern: &str) -> bool {
    let mut parts = pattern.split('…');
    let Some(mut rest) = parts.next().and_then(|first| line.strip_prefix(first)) else {
        return false;
    };
    let mut open = false;
    for part in parts {
        open = part.is_empty();
        match rest.find(part) {
            Some(at) => rest = &rest[at + part.len()..],
            None => return false,
        }
    }
    open || rest.trim_end().is_empty()
}

/// Returns the first line that the output lacks, if any.
fn missing<'a>(output: &str, shows: &'a [String]) -> Option<&'a str> {
    let mut lines = output.lines();
    shows
        .iter()
        .filter(|pattern| pattern.as_str() != "…" && !pattern.is_empty())
        .find(|pattern| !lines.any(|line| is_like(line, pattern)))
        .map(String::as_str)
}

fn run(directory: &Path, command: &str) -> Output {
    let mut words = command.split_whitespace();
    assert_eq!(words.next(), Some("jepsen-tikv"), "{command}");
    tester().args(words).current_dir(directory).output().expect("the binary runs")
}

/// Runs the document's own line with the store's port.
fn pause_by_hand(directory: &Path, line: &str) -> Output {
    let status = run(directory, "jepsen-tikv cluster status --json");
    let status: serde_json::Value = serde_json::from_slice(&status.stdout).expect("JSON");
    let instances = status["instances"].as_array().expect("a list");
    let first = instances.iter().find(|it| it["name"] == "store-1").expect("the first store");
    let port = first["status_address"].as_str().and_then(|it| it.rsplit(':').next());
    let line = line.replace("20180", port.expect("a port"));
    Command::new("lsof").arg("-v").output().expect("this test needs lsof");
    println!("$ {line}");
    Command::new("sh").args(["-c", &line]).current_dir(directory).output().expect("a shell")
}

/// Ends the cluster when it is dropped, even after a failure.
struct Down<'a>(&'a Path);

impl Drop for Down<'_> {
    fn drop(&mut self) {
        run(self.0, "jepsen-tikv cluster down --all");
    }
}

#[test]
#[ignore = "long, and needs lsof"]
fn every_command_of_the_walk_through_shows_what_it_says() {
    let document = include_str!("../docs/walkthrough.md");
    let steps = steps(document);
    assert!(steps.len() >= 10, "the document has lost its commands");
    let directory = tempfile::tempdir().expect("a directory");
    let _down = Down(directory.path());
    let mut last_code = None;
    for Step { command, shows } in steps {
        let (output, code) = if command == "echo $?" {
            (format!("{}\n", last_code.expect("a command before it")), last_code)
        } else if command.starts_with("kill -STOP $(lsof ") {
            let output = pause_by_hand(directory.path(), &command);
            assert!(output.status.success(), "{output:?}");
            (String::from_utf8_lossy(&output.stdout).into_owned(), output.status.code())
        } else {
            let shorter =
                SHORTER.iter().fold(command, |command, (long, short)| command.replace(long, short));
            println!("$ {shorter}");
            let output = run(directory.path(), &shorter);
            let text = String::from_utf8_lossy(&output.stdout).into_owned();
            println!("{text}{}", String::from_utf8_lossy(&output.stderr));
            (text, output.status.code())
        };
        if let Some(line) = missing(&output, &shows) {
            panic!("the output lacks {line:?} (exit code {code:?}):\n{output}");
        }
        last_code = code;
    }
}

#[test]
fn patterns_are_compared_strictly() {
    assert!(is_like("10000", "10000") && !is_like("100001", "10000") && !is_like("10000", "1000"));
    assert!(is_like("INSERT - Takes(s): 3.1, Count: 10000, OPS: 9", "INSERT - …, Count: 10000, …"));
    assert!(!is_like("INSERT - Takes(s): 3.1, Count: 9999, OPS: 9", "INSERT - …, Count: 10000, …"));
    let shows = ["a…".to_owned(), "…".into(), "c".into()];
    assert_eq!(missing("ab\nx\nc\n", &shows), None);
    assert_eq!(missing("c\nab\n", &shows), Some("c"), "in this order");
}
