//! Executes every command that README and the book show, on the built binary.
//!
//! Each command runs through a shell in a folder with the things that it names ([`fixture`]): runs,
//! settings, a cluster, stand-ins for TiKV's programs. Commands that would take minutes are
//! [shortened](shortened). Commands that go on until somebody ends them are ended by Ctrl-C. A
//! command passes if it was carried out: its exit code is a verdict that it may give, and nothing
//! panicked. `tests/walkthrough.rs` executes docs/walkthrough.md in order, and compares its output.

mod fixture;
mod shortened;

use fixture::Place;
use shortened::{Way, shortened};
use std::{collections::BTreeSet, path::Path};

/// The exit codes on a correct cluster: valid, or unknown because the run was shortened.
const OF_CORRECT: &[i32] = &[0, 2];
/// The exit codes of a command with a defect or a failing run, which a shortened run may miss.
const OF_FAULTY: &[i32] = &[0, 1, 2];
/// The exit code of a command that was ended before it had a verdict.
const INTERRUPTED: i32 = 130;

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

#[test]
#[ignore = "long: runs every documented command"]
fn every_command_of_the_documents_is_carried_out() {
    let documented = documented();
    assert!(documented.len() > 60, "only {} commands were found", documented.len());
    let mut place = Place::new();
    let mut failed = Vec::new();
    for (number, command) in documented.iter().enumerate() {
        let (line, way) = shortened(command, &place.pd, number);
        place.before(command);
        let ended = match way {
            Way::Run => place.run(&line),
            Way::Interrupt => place.interrupt(&line),
            Way::Elsewhere(test) => {
                println!("{command}: {test}");
                continue;
            }
        };
        place.after(command);
        println!("{command}\n  as {line}: {:?}", ended.code);
        let is_interrupted = matches!(way, Way::Interrupt) && ended.code == Some(INTERRUPTED);
        let is_faulty = ["--defect", "--lie", "runs/latest", "--merge", "replay"]
            .iter()
            .any(|it| command.contains(it));
        let expected = if is_faulty { OF_FAULTY } else { OF_CORRECT };
        let carried_out = is_interrupted || ended.code.is_some_and(|code| expected.contains(&code));
        if !carried_out || ended.said.contains("panicked") {
            failed.push(format!("{command}\n  as {line}: {:?}\n{}", ended.code, ended.said));
        }
    }
    assert!(failed.is_empty(), "{}", failed.join("\n"));
}
