//! Run directories, histories, plans and settings that somebody made to do harm. A user who opens
//! them loses no file, waits for nothing, and sees their real contents on the terminal.

mod connections;
mod files;
mod large;
mod nightly;
mod numbers;
mod printed;
mod state;

use crate::place::{BINARY, Place, wrapper};
use std::{
    path::Path,
    process::{Output, Stdio},
    time::{Duration, Instant},
};

/// The time after which a command counts as hanging. An unoptimized build on a busy machine needs a
/// minute at most.
const HANGING: Duration = Duration::from_mins(10);
/// The address space of the child, KiB, its threads' stacks included. Reading a file without a
/// bound exceeds it.
const MEMORY_KIB: u64 = 4 << 20;

/// An invalid history: a write that was acknowledged is never read.
pub const LOST_WRITE: &str = r#"{"format":"jepsen-tikv history","version":1}
{"index":0,"time":0,"process":0,"type":"invoke","f":"put","key":"KEY","value":"1"}
{"index":1,"time":1000000,"process":0,"type":"ok","f":"put","key":"KEY","value":"1"}
{"index":2,"time":2000000,"process":1,"type":"invoke","f":"get","key":"KEY","value":null}
{"index":3,"time":3000000,"process":1,"type":"ok","f":"get","key":"KEY","value":null}
"#;

/// A user's file that no command may change.
const PRECIOUS: &str = "precious";

/// Returns a place with the user's file.
fn users_place() -> Place {
    let place = Place::new();
    std::fs::write(place.at(PRECIOUS), "mine").expect("written");
    place
}

fn assert_untouched(place: &Place, what: &str) {
    assert_eq!(std::fs::read_to_string(place.at(PRECIOUS)).expect("there"), "mine", "{what}");
}

/// Runs the program with bounded memory, and ends it if it hangs.
pub fn run(dir: &Path, arguments: &[&str]) -> Output {
    let output = |name: &str| std::fs::File::create(dir.join(name)).expect("a file");
    let mut child = wrapper("sh")
        .args(["-c", &format!("ulimit -v {MEMORY_KIB}; exec \"$0\" \"$@\""), BINARY])
        .args(arguments)
        .current_dir(dir)
        .env("MALLOC_ARENA_MAX", "2")
        .env("XDG_STATE_HOME", dir.join("state"))
        .stdin(Stdio::null())
        .stdout(output("stdout.txt"))
        .stderr(output("stderr.txt"))
        .spawn()
        .expect("it starts");
    let begun = Instant::now();
    let status = loop {
        if let Some(status) = child.try_wait().expect("a child") {
            break status;
        }
        if begun.elapsed() > HANGING {
            let _ = child.kill();
            let _ = child.wait();
            panic!("{arguments:?} hangs");
        }
        std::thread::sleep(Duration::from_millis(20));
    };
    let said = |name: &str| std::fs::read(dir.join(name)).expect("there");
    Output { status, stdout: said("stdout.txt"), stderr: said("stderr.txt") }
}

/// Asserts that a command ended by itself, in one of the documented ways.
pub fn assert_ended_well(output: &Output, what: &str) {
    let said = String::from_utf8_lossy(&output.stderr);
    let code = output.status.code();
    assert!(matches!(code, Some(0..=3 | 64..=66 | 74)), "{what}: {code:?}: {said}");
    assert!(!said.contains("panicked") && !said.contains("memory allocation"), "{what}: {said}");
}
