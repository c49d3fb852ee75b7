//! Stalls of the embedded store's writer thread, and runs on a machine that forbids them.

use crate::place::{
    BINARY, Place, outcome,
    tested::{LONG_TIME, is_tested},
};
use procfs::process::Process;
use std::process::Command;

const SMALL: &str = "test --stores 3 --keys 20 --rate 60 --seed 1";

/// Runs its arguments under a seccomp filter that fails one system call, as some containers do.
const FORBID: &str = "
import ctypes, os, struct, sys
rules = [(0x20, 0, 0, 0), (0x15, 0, 1, int(sys.argv[1])), (6, 0, 0, 0x50001), (6, 0, 0, 0x7fff0000)]
code = ctypes.create_string_buffer(b''.join(struct.pack('HBBI', *it) for it in rules))
prctl = ctypes.CDLL(None).prctl
assert prctl(38, 1, 0, 0, 0) == prctl(22, 2, struct.pack('HP', 4, ctypes.addressof(code))) == 0
os.execv(sys.argv[2], sys.argv[2:])
";

fn without_ptrace(place: &Place, arguments: &str) -> Command {
    let mut command = place.wrapper("python3");
    command.args(["-c", FORBID, &nix::libc::SYS_ptrace.to_string(), BINARY]);
    command.args(arguments.split(' '));
    command
}

fn stopped_threads(place: &Place) -> Vec<String> {
    let all = place.processes().into_iter().filter_map(|it| Process::new(it.0).ok()?.tasks().ok());
    let all = all.flatten().filter_map(|it| it.ok()?.stat().ok());
    all.filter(|it| it.state.eq_ignore_ascii_case(&'t')).map(|it| it.comm).collect()
}

#[test]
#[ignore = "needs ptrace"]
fn a_stall_stops_one_thread_and_does_not_outlive_a_killed_tester() {
    let place = Place::new();
    let mut tester =
        place.start(&format!("{SMALL} --nemesis stall@leader --fault-length 300 {LONG_TIME}"));
    place.await_output(&mut tester, "stalled store-writer on store-");
    place.await_that("a stopped writer", || stopped_threads(&place) == ["writer"]);
    tester.kill().and_then(|()| tester.wait()).expect("killed");
    place.await_that("the end of the servers", || place.servers().is_empty());
}

#[test]
#[ignore = "needs Python"]
fn without_ptrace_the_standard_test_warns_once_and_a_named_stall_is_rejected() {
    let place = Place::new();
    let tester = place.spawn(&mut without_ptrace(&place, &format!("{SMALL} {LONG_TIME}")));
    let (code, output) = place.interrupt_when(tester, is_tested);
    assert_eq!((code, output.matches("without stalls: ptrace").count()), (Some(0), 1), "{output}");
    assert!(!place.judgement().setup.planned.contains_key("stall"), "{output}");

    let (code, output) = outcome(&mut without_ptrace(&place, &format!("{SMALL} --nemesis stall")));
    assert!(code == Some(64) && output.contains("stall cannot be used here: ptrace"), "{output}");
    let output = place.expect(&format!("{SMALL} --nemesis stall@leader=apply"), 64);
    assert!(output.contains("only store-writer"), "{output}");
}
