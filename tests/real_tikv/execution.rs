//! Runs one case on the binaries that `TIKV_SERVER` and `PD_SERVER` name.
//!
//! The directory of a case that fails is kept, and its path is printed.

use super::{case::Case, effects};
use crate::place::Place;
use nix::{
    sys::signal::{Signal, kill},
    unistd::Pid,
};
use serde_json::Value;
use std::{
    fs::{self, File},
    io::{BufRead, BufReader},
    process::Child,
    time::Duration,
};

const POLL: Duration = Duration::from_millis(200);

/// Runs a case and asserts its effects.
pub fn run(case: &Case) {
    let (tikv, pd) = (binary("TIKV_SERVER"), binary("PD_SERVER"));
    let mut binaries = format!("--tikv-server {tikv} --pd-server {pd}");
    let prefix = format!("real-tikv-{}-", case.name);
    let mut place = Place(tempfile::TempDir::with_prefix(prefix).expect("a directory"));
    if case.faults.iter().any(|(kind, ..)| *kind == "rolling-upgrade") {
        // The same build under another name is another executable to the kernel.
        let (first, second) =
            (fs::canonicalize(&tikv).expect("a file"), place.0.path().join("second"));
        fs::hard_link(&first, &second)
            .or_else(|_| fs::copy(&first, &second).map(drop))
            .expect("a copy");
        binaries += " --upgrade-to second";
    }
    let plan = case.write_plan(&place, &format!("--target binaries {binaries}"));
    place.0.disable_cleanup(true);
    let mut tester = place.start(&format!("replay plan.json {binaries}"));
    let interrupts = !case.faults.is_empty() && await_fault(&place, &mut tester, case.faults.len());
    if interrupts {
        kill(Pid::from_raw(tester.id().cast_signed()), Signal::SIGINT).expect("it runs");
    }
    let code = tester.wait().expect("it exits").code();
    let code = if interrupts { place.apart_from_interruption(code) } else { code };
    println!("{}\nrun directory: {}", place.said(), place.latest().display());
    let unmet = effects::unmet(case, &plan, &place.latest(), code);
    assert!(unmet.is_empty(), "{}", unmet.join("\n"));
    assert_eq!(place.servers(), Vec::<String>::new());
    assert_eq!(place.run("heal"), (Some(0), "nothing to heal\n".into()));
    place.0.disable_cleanup(false);
}

/// Runs a test in a new place, and asserts that it leaves no server.
pub fn kept_on_failure(test: impl FnOnce(&Place)) {
    let mut place = Place::new();
    place.0.disable_cleanup(true);
    println!("directory: {}", place.0.path().display());
    test(&place);
    assert_eq!(place.servers(), Vec::<String>::new());
    place.0.disable_cleanup(false);
}

/// The flags that name both binaries.
pub fn programs() -> String {
    format!("--tikv-server {} --pd-server {}", binary("TIKV_SERVER"), binary("PD_SERVER"))
}

/// The absolute path of the binary that a variable names.
pub fn binary(variable: &str) -> String {
    let path = std::env::var(variable).unwrap_or_else(|_| panic!("set {variable} to a binary"));
    assert!(fs::metadata(&path).is_ok_and(|it| it.is_file()), "{variable}: {path} is no file");
    std::path::absolute(path).expect("a path").display().to_string()
}

/// Follows the history until a fault of the plan begins. Returns false if the tester exits first.
fn await_fault(place: &Place, tester: &mut Child, fault: usize) -> bool {
    let open = || File::open(place.latest().join("history.jsonl")).ok().map(BufReader::new);
    let (mut history, mut line) = (None, Vec::new());
    while tester.try_wait().expect("a child").is_none() {
        history = history.or_else(open);
        if let Some(history) = &mut history {
            history.read_until(b'\n', &mut line).expect("readable");
        }
        if !line.ends_with(b"\n") {
            std::thread::sleep(POLL);
            continue;
        }
        let event: Value = serde_json::from_slice(&line).expect("an event");
        if event["process"] == "nemesis" && event["value"]["fault"] == fault {
            return true;
        }
        line.clear();
    }
    false
}
