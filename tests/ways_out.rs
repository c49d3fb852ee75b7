//! What signals do to a run: the first skips no check, the second always ends the tester, and no
//! process of the cluster stays running or paused.

mod surroundings;

use crate::{
    excerpt,
    place::{
        Place, history_lines,
        tested::{LONG_TIME, await_assessment, is_tested, is_tested_once_healed},
    },
};
use insta::assert_snapshot;
use nix::{
    pty::openpty,
    sys::{
        signal::{Signal, kill},
        termios::{FlowArg, LocalFlags, tcflow, tcgetattr},
    },
    unistd::Pid,
};
use std::{
    fs::{self, File},
    io::{self, BufRead, BufReader},
    process::{Child, Stdio},
};

const SMALL: &str = "test --seed 1 --keys 20 --concurrency 4 --rate 100";
const ONE_STORE: &str = "--stores 1 --replicas 1 --nemesis none";
const LONG_PAUSE: &str =
    "--nemesis pause-one --pause-ms-min 300000 --pause-ms-max 300000 --nemesis-interval 1";

/// A started command, which is killed if its test fails.
struct Tester<'a>(&'a Place, Child);

impl<'a> Tester<'a> {
    fn start(place: &'a Place, arguments: &str) -> Self {
        Self(place, place.start(arguments))
    }

    fn with_a_store_paused(place: &'a Place) -> Self {
        let tester = Self::start(place, &format!("{SMALL} --stores 3 {LONG_PAUSE} {LONG_TIME}"));
        place.await_that("a paused store", || has_paused(place));
        tester
    }

    fn send(&self, signal: Signal) {
        kill(Pid::from_raw(self.1.id().cast_signed()), signal).expect("the tester runs");
    }

    fn await_output(&self, text: &str) {
        self.0.await_that(text, || self.0.said().contains(text));
    }

    fn await_step(&self, step: &str) {
        self.0.await_that(step, || {
            history_lines(&self.0.latest()).iter().any(|it| it["f"] == step && it["type"] == "info")
        });
    }

    fn exit_code(&mut self) -> Option<i32> {
        self.0.await_that("the exit", || self.1.try_wait().expect("a status").is_some());
        self.1.wait().expect("a status").code()
    }

    #[track_caller]
    fn assert_clean_exit(&mut self, code: i32) {
        assert_eq!(self.exit_code(), Some(code), "{}", self.0.said());
        assert_eq!(self.0.servers(), Vec::<String>::new());
    }
}

impl Drop for Tester<'_> {
    fn drop(&mut self) {
        let _ = self.1.kill().and_then(|()| self.1.wait());
    }
}

fn has_paused(place: &Place) -> bool {
    let status = |(pid, _)| fs::read_to_string(format!("/proc/{pid}/status"));
    place.processes().into_iter().flat_map(status).any(|it| it.contains("State:\tT"))
}

fn signal_pd(place: &Place, signal: Signal) {
    let pd = place.processes().into_iter().find(|it| it.1.contains("internal-pd")).expect("a PD");
    kill(Pid::from_raw(pd.0), signal).expect("PD runs");
}

/// Asserts that the regions were probed after healing, and that no other check is missing.
#[track_caller]
fn assert_checked_after_healing(place: &Place) {
    let history = history_lines(&place.latest());
    assert!(history.iter().any(|it| it["value"]["served"].as_u64() > Some(0)), "{}", place.said());
    let findings = format!("{:?}", place.judgement().findings);
    assert!(!findings.contains("did not finish"), "{findings}");
}

/// Signals the tester as soon as it prints this. Returns its error.
fn interrupted_at(place: &Place, arguments: &str, text: &str, signal: Signal) -> String {
    let child = place.command(arguments).stdout(Stdio::null()).stderr(Stdio::piped()).spawn();
    let mut tester = Tester(place, child.expect("it starts"));
    let stderr = BufReader::new(tester.1.stderr.take().expect("a pipe"));
    let mut lines = stderr.lines().map_while(Result::ok);
    assert!(lines.any(|line| line.contains(text)), "no {text:?}");
    tester.send(signal);
    tester.assert_clean_exit(130);
    excerpt::error(&lines.collect::<Vec<_>>().join("\n"))
}

#[test]
fn one_signal_heals_and_skips_no_check() {
    let place = Place::new();
    let mut tester = Tester::with_a_store_paused(&place);
    await_assessment(&place.latest(), &mut tester.1, is_tested_once_healed).expect("clients work");
    tester.send(Signal::SIGINT);
    tester.assert_clean_exit(2);
    assert_eq!(place.apart_from_interruption(Some(2)), Some(0), "{}", place.said());
    let headline = excerpt::message(&place.said(), "UNKNOWN ");
    assert_snapshot!("interrupted_headline", excerpt::without_numbers(&headline));
    assert_checked_after_healing(&place);
}

#[test]
#[ignore = "long: runs real clusters"]
fn one_signal_during_the_checks_does_not_cut_them() {
    let place = Place::new();
    let mut tester = Tester::start(&place, &format!("{SMALL} {ONE_STORE} --time 3"));
    tester.await_output("clients and faults");
    // The checks cannot end without PD.
    signal_pd(&place, Signal::SIGSTOP);
    tester.await_step("clients-work");
    tester.send(Signal::SIGTERM);
    tester.await_output("interrupted:");
    signal_pd(&place, Signal::SIGCONT);
    tester.exit_code();
    assert_checked_after_healing(&place);
    assert_snapshot!(
        "interrupted_after_the_clients",
        excerpt::message(&place.said(), "interrupted:")
    );
}

#[test]
#[ignore = "long: runs real clusters"]
fn one_signal_does_not_cut_the_repair_of_a_lost_store() {
    let place = Place::new();
    let mut tester =
        Tester::start(&place, &format!("{SMALL} --stores 4 --nemesis lose-store {LONG_TIME}"));
    tester.await_step("kill");
    tester.send(Signal::SIGHUP);
    tester.exit_code();
    assert_checked_after_healing(&place);
}

#[test]
#[ignore = "long: runs real clusters"]
fn fail_fast_skips_no_check() {
    let place = Place::new();
    let flags =
        "--workload register --operations get=1,cas=1 --defect failed-cas-writes --fail-fast";
    Tester::start(&place, &format!("{SMALL} {ONE_STORE} {flags} {LONG_TIME}")).assert_clean_exit(1);
    assert_checked_after_healing(&place);
}

#[test]
fn a_second_signal_cuts_the_checks_and_the_run_is_not_valid() {
    let place = Place::new();
    let mut tester = Tester::start(&place, &format!("{SMALL} {ONE_STORE} {LONG_TIME}"));
    await_assessment(&place.latest(), &mut tester.1, is_tested).expect("clients work");
    signal_pd(&place, Signal::SIGSTOP);
    tester.send(Signal::SIGTERM);
    tester.await_step("ended-early");
    tester.send(Signal::SIGTERM);
    tester.assert_clean_exit(130);
    let (code, said) = place.run("check runs/latest");
    assert_eq!(code, Some(2), "{said}");
}

#[test]
fn two_signals_heal_and_leave() {
    let place = Place::new();
    let mut tester = Tester::with_a_store_paused(&place);
    tester.send(Signal::SIGTERM);
    tester.send(Signal::SIGINT);
    tester.assert_clean_exit(130);
}

/// A terminal that is stopped, as by Ctrl-S, holds up neither the healing nor the exit.
#[test]
#[ignore = "long: runs real clusters"]
fn two_signals_heal_and_leave_on_a_frozen_terminal() {
    let place = Place::new();
    let cluster = Tester::start(&place, "cluster up --kv 3");
    cluster.await_output("PD client endpoints:");
    let said = place.said();
    let pd = said.split("PD client endpoints:").nth(1).and_then(|it| it.split(['[', ']']).nth(1));
    let attach = format!("--target attach --pd {} --allow-faults {LONG_PAUSE}", pd.expect("a PD"));
    let stuck = |flags: &str, is_ready: &dyn Fn() -> bool| {
        let pty = openpty(None, None).expect("a terminal");
        std::thread::spawn(move || io::copy(&mut File::from(pty.master), &mut io::sink()));
        let terminal = || pty.slave.try_clone().expect("a handle");
        let mut command = place.command(&format!("{SMALL} {flags} {LONG_TIME}"));
        command.stdin(terminal()).stdout(terminal()).stderr(terminal());
        let tester = Tester(&place, command.spawn().expect("it starts"));
        place.await_that(flags, is_ready);
        tcflow(&pty.slave, FlowArg::TCOOFF).expect("stopped");
        (tester, pty.slave)
    };
    let echoes = |it: &_| tcgetattr(it).expect("settings").local_flags.contains(LocalFlags::ECHO);
    let (mut with_screen, screen) =
        stuck(&format!("{ONE_STORE} --tui"), &|| place.latest().join("history.jsonl").exists());
    let (mut attached, _terminal) = stuck(&attach, &|| has_paused(&place));
    assert!(!echoes(&screen));
    for signal in [Signal::SIGINT, Signal::SIGTERM] {
        with_screen.send(signal);
        attached.send(signal);
    }
    assert_eq!([with_screen.exit_code(), attached.exit_code()], [Some(130); 2]);
    assert!(echoes(&screen) && !has_paused(&place));
}

#[test]
fn one_signal_before_anything_could_be_judged_is_enough() {
    for signal in [Signal::SIGTERM, Signal::SIGINT] {
        let test = format!("{SMALL} --stores 3 --nemesis none {LONG_TIME}");
        let error = interrupted_at(&Place::new(), &test, "starting the cluster", signal);
        assert_snapshot!("interrupted_at_the_start", error);
    }
}

#[test]
fn a_killed_tester_takes_its_cluster_along() {
    let place = Place::new();
    let mut tester = Tester::with_a_store_paused(&place);
    tester.send(Signal::SIGKILL);
    assert_eq!(tester.exit_code(), None);
    place.await_that("the servers' exit", || place.servers().is_empty());
    let (code, said) = place.run("heal");
    assert_eq!(code, Some(0), "{said}");
}

#[test]
#[ignore = "long: a large simulation"]
fn a_signal_ends_the_judging_too_and_the_history_stays() {
    let (place, simulate) = (Place::new(), "simulate --nemesis none --time 8 --seed 1 --stores 3");
    let error = interrupted_at(&place, simulate, "checking the history", Signal::SIGINT);
    assert_snapshot!("interrupted_while_checking", error);
    let (code, said) = place.run("check runs/latest");
    assert_eq!(code, Some(0), "{said}");
}

#[test]
#[ignore = "long: runs real clusters"]
fn regions_with_a_majority_are_probed_until_they_serve_although_a_store_has_exited() {
    let place = Place::new();
    let mut tester =
        Tester::start(&place, &format!("{SMALL} --stores 3 --nemesis none {LONG_TIME}"));
    tester.await_output("clients and faults");
    let history = || history_lines(&place.latest());
    place.await_that("a response", || history().iter().any(|event| event["type"] == "ok"));
    assert_eq!(place.signal_servers("--store-id=1", Signal::SIGKILL), 1);
    tester.await_output("store-1 exited");
    // The elections have hardly begun when the last probes are sent.
    tester.send(Signal::SIGINT);
    tester.exit_code();
    assert_checked_after_healing(&place);
}
