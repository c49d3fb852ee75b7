//! A run under `nohup`, with stalled or closed output, and suspended.

use super::{LONG_PAUSE, ONE_STORE, SMALL, Tester, has_paused};
use crate::place::{
    BINARY, Place,
    cluster::{pd_address, port_offset},
    tested::{LONG_TIME, await_assessment, is_tested},
};
use nix::{
    fcntl::{FcntlArg, FdFlag, fcntl},
    pty::openpty,
    sys::{
        signal::Signal::{SIGCONT, SIGHUP, SIGINT, SIGSTOP, SIGTERM, SIGTSTP},
        termios::{FlowArg, tcflow},
    },
};
use procfs::process::Process;
use std::{
    io::{self, Read, Write},
    os::fd::OwnedFd,
    process::Stdio,
    time::Duration,
};
use targets::process::signals::is_ignored;

impl<'a> Tester<'a> {
    fn writing_to(place: &'a Place, output: &OwnedFd, flags: &str) -> Self {
        let mut command = place.command(&format!("{SMALL} {ONE_STORE} {LONG_TIME} {flags}"));
        let output = || output.try_clone().expect("a handle");
        command.env("TERM", "xterm").stdout(output()).stderr(output());
        Self(place, command.spawn().expect("it starts"))
    }

    fn ignoring(place: &'a Place, signals: &str, arguments: &str) -> Self {
        let script = format!("trap '' {signals}; exec \"$0\" {arguments}");
        Self(place, place.spawn(place.wrapper("sh").args(["-c", &script, BINARY])))
    }

    fn await_work(&mut self) {
        await_assessment(&self.0.latest(), &mut self.1, is_tested).expect("clients work");
    }

    fn await_report(&self) {
        self.0.await_that("the report", || self.0.latest().join("report.html").exists());
    }

    #[track_caller]
    fn assert_only_interrupted(&mut self) {
        let code = self.exit_code();
        assert_eq!(self.0.apart_from_interruption(code), Some(0), "{}", self.0.said());
        assert!(self.0.latest().join("report.html").exists());
    }
}

#[test]
fn a_full_pipe_delays_only_the_printing() {
    let (place, (mut reader, mut writer)) = (Place::new(), io::pipe().expect("a pipe"));
    let size = fcntl(&writer, FcntlArg::F_GETPIPE_SZ).expect("a size");
    writer.write_all(&vec![b'\n'; size as usize]).expect("it fits");
    let mut tester = Tester::writing_to(&place, &writer.into(), "-v");
    tester.await_work();
    tester.send(SIGINT);
    tester.await_report();
    let mut printed = String::new();
    reader.read_to_string(&mut printed).expect("text");
    assert!(printed.contains("\nUNKNOWN "), "{}", printed.trim());
    tester.assert_only_interrupted();
}

#[test]
fn a_terminal_that_freezes_and_closes_leaves_a_verdict() {
    for flags in ["", "--tui"] {
        let (place, pty) = (Place::new(), openpty(None, None).expect("a terminal"));
        fcntl(&pty.master, FcntlArg::F_SETFD(FdFlag::FD_CLOEXEC)).expect("set");
        tcflow(&pty.slave, FlowArg::TCOOFF).expect("stopped");
        let mut tester = Tester::writing_to(&place, &pty.slave, flags);
        tester.await_work();
        drop(pty);
        // Further hangups reach the healing and the checks.
        place.await_that("the exit", || {
            tester.send(SIGHUP);
            tester.1.try_wait().expect("a status").is_some()
        });
        tester.assert_only_interrupted();
    }
}

#[test]
fn ignored_signals_stay_ignored_and_a_campaign_still_stops_its_run() {
    let place = Place::new();
    let flags = SMALL.trim_start_matches("test ");
    place.plan(&format!("{flags} {ONE_STORE} {LONG_TIME}"), &serde_json::json!([]));
    let mut tester = Tester::ignoring(&place, "HUP INT TERM", "replay plan.json --times 2");
    place.await_during(&mut tester.1, "a server", || !place.servers().is_empty());
    let run = place.all_processes().into_iter().find(|it| it.1.contains("internal-run"));
    for pid in [tester.1.id(), run.expect("a subprocess").0.cast_unsigned()] {
        assert_eq!([SIGHUP, SIGINT, SIGTERM].map(|it| is_ignored(pid, it)), [true; 3]);
    }
    tester.send(targets::process::signals::request_to_end(tester.1.id()));
    tester.assert_clean_exit(130);
}

#[test]
fn ctrl_z_heals_an_attached_cluster_and_ends_the_run() {
    let place = Place::new();
    let cluster =
        Tester::start(&place, &format!("cluster up --kv 3 --port-offset {}", port_offset()));
    cluster.await_output("PD client endpoints:");
    let pd = pd_address(&place.said()).expect("an address");
    let attach = format!("--target attach --pd {pd} --allow-faults {LONG_PAUSE} {LONG_TIME}");
    let mut tester = Tester::start(&place, &format!("{SMALL} {attach}"));
    tester.await_step("pause");
    tester.send(SIGTSTP);
    assert_eq!(tester.exit_code(), Some(2), "{}", place.said());
    assert!(!has_paused(&place) && place.judgement().has(findings::Kind::Interrupted));
}

#[test]
fn a_suspension_is_recorded_and_reported() {
    let place = Place::new();
    let mut tester = Tester::start(&place, &format!("{SMALL} {ONE_STORE} {LONG_TIME}"));
    tester.await_work();
    tester.send(SIGSTOP);
    std::thread::sleep(Duration::from_secs(3));
    tester.send(SIGCONT);
    tester.await_step("tester-suspended");
    tester.send(SIGINT);
    tester.assert_only_interrupted();
    assert!(place.said().contains("the tester was suspended for "), "{}", place.said());
}

/// A campaign's subprocess blocks while it waits for a request, as a stuck clean-up would.
#[test]
#[ignore = "long: waits for the forced exit"]
fn a_second_signal_ends_a_stuck_tester() {
    let place = Place::new();
    let child = place.spawn(place.command("internal-runs .").stdin(Stdio::piped()));
    let process = Process::new(child.id().cast_signed()).expect("it runs");
    let mut tester = Tester(&place, child);
    // The handler of SIGHUP is installed after those of the two signals below.
    place.await_during(&mut tester.1, "the signal handlers", || {
        process.status().is_ok_and(|it| it.sigcgt & (1 << (SIGHUP as u32 - 1)) != 0)
    });
    tester.send(SIGINT);
    tester.send(SIGTERM);
    tester.assert_clean_exit(130);
    assert!(place.said().contains("the clean-up did not finish within 30 s"), "{}", place.said());
}
