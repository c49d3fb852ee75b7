//! The library in a real process, `reader.c`. Each altered reading is compared with true readings
//! before and after it, so no test depends on the machine's speed.

use super::*;
use crate::faults::clocks::Clocks;
use nemesis::Disturbance;
use std::{
    io::{BufRead, BufReader},
    process::{Child, Command},
};
use tempfile::TempDir;

const WALL: u8 = 0;
const MONOTONIC: u8 = 1;
const RAW: u8 = 4;
const MILLION: i64 = 1_000_000;

fn compiled(flags: &[&str]) -> (TempDir, PathBuf) {
    let dir = tempfile::tempdir().expect("a directory");
    let (source, program) = (dir.path().join("reader.c"), dir.path().join("reader"));
    std::fs::write(&source, include_str!("reader.c")).expect("written");
    let mut cc = Command::new("cc");
    cc.arg(source).args(flags).args(["-std=gnu2x", "-pthread", "-o"]).arg(&program);
    assert!(cc.status().expect("a C compiler").success());
    (dir, program)
}

struct Reader {
    child: Child,
    _dir: TempDir,
}

impl Reader {
    fn start() -> (Self, Preloaded) {
        let (preloaded, (dir, program)) = (Preloaded::new().expect("memory"), compiled(&[]));
        let words = preloaded.command();
        let mut command = Command::new(&words[0]);
        command.args(&words[1..]).arg(program).stdin(Stdio::piped()).stdout(Stdio::piped());
        let mut reader = Self { child: command.spawn().expect("it starts"), _dir: dir };
        reader.run("read", MONOTONIC);
        (reader, preloaded)
    }

    fn run(&mut self, command: &str, clock: u8) -> [i64; 3] {
        writeln!(self.child.stdin.as_mut().expect("piped"), "{command} {clock}").expect("it runs");
        let mut lines = BufReader::new(self.child.stdout.as_mut().expect("piped")).lines();
        let line = lines.next().expect("it runs").expect("text");
        let times: Vec<i64> = line.split(' ').map(|it| it.parse().expect("a time")).collect();
        times.try_into().expect("three times")
    }

    #[track_caller]
    fn assert_offset(&mut self, command: &str, clock: u8, offset_ms: i64, unit_ns: i64) {
        let [before, shown, after] = self.run(command, clock);
        let [least, most] = [before, after].map(|it| (it + offset_ms * MILLION) / unit_ns);
        assert!((least..=most).contains(&(shown / unit_ns)), "{command} {clock} {offset_ms}");
    }
}

impl Drop for Reader {
    fn drop(&mut self) {
        let _ = self.child.kill();
        let _ = self.child.wait();
    }
}

#[test]
fn an_offset_moves_only_the_wall_clock_and_waits_keep_their_length() {
    let (mut reader, preloaded) = Reader::start();
    for offset_ms in [3_600_999, -3_600_999, -64, 0] {
        preloaded.set(Bend { drift_ppm: 0, wall_offset_ms: offset_ms }).expect("set");
        for command in ["read", "timedwait", "clockwait", "futex"] {
            reader.assert_offset(command, WALL, offset_ms, 1);
            reader.assert_offset(command, MONOTONIC, 0, 1);
        }
        reader.assert_offset("gettimeofday", WALL, offset_ms, 1_000);
        reader.assert_offset("time", WALL, offset_ms, 1_000 * MILLION);
        reader.assert_offset("read", RAW, 0, 1);
    }
}

#[test]
fn the_raw_clock_changes_its_rate_without_a_jump() {
    let assert_rate = |from: [i64; 3], to: [i64; 3], drifts: [i32; 2]| {
        let scaled = |ns: i64, ppm: i32| ns + ns * i64::from(ppm) / MILLION;
        // Each of four divisions may round by a nanosecond.
        let least = scaled(to[0] - from[2], drifts[0].min(drifts[1])) - 4;
        let most = scaled(to[2] - from[0], drifts[0].max(drifts[1])) + 4;
        assert!((least..=most).contains(&(to[1] - from[1])), "{from:?} {to:?} {drifts:?}");
    };
    let (mut reader, preloaded) = Reader::start();
    let (mut last, mut last_ppm) = (reader.run("read", RAW), 0);
    for drift_ppm in [900_000, 50_000, -900_000, 0] {
        preloaded.set(Bend { drift_ppm, wall_offset_ms: 0 }).expect("set");
        let first = reader.run("read", RAW);
        assert_rate(last, first, [last_ppm, drift_ppm]);
        reader.assert_offset("futex", MONOTONIC, 0, 1);
        reader.assert_offset("read", WALL, 0, 1);
        (last, last_ppm) = (reader.run("read", RAW), drift_ppm);
        assert_rate(first, last, [drift_ppm; 2]);
    }
}

#[test]
fn no_thread_sees_the_raw_clock_go_back() {
    let (mut reader, preloaded) = Reader::start();
    for _ in 0..3 {
        reader.run("poll", RAW);
    }
    // There are more changes than slots.
    for drift_ppm in [900_000, i32::MIN, 0].repeat(100) {
        preloaded.set(Bend { drift_ppm, wall_offset_ms: 0 }).expect("set");
        reader.run("read", RAW);
    }
}

#[test]
fn the_raw_clock_misses_a_pause_that_is_subtracted() {
    use nix::sys::signal::Signal::{SIGCONT, SIGSTOP};
    let (mut reader, preloaded) = Reader::start();
    let process = ProcessIdentity::of(reader.child.id()).expect("it runs");
    let clock = preloaded.clock(process.clone());
    let missed = Duration::from_millis(30);
    assert!(clock.subtract_pause(missed).expect_err("it runs").contains("not paused"));
    for total_ms in [30, 60] {
        process.signal(SIGSTOP).expect("sent");
        process.await_state(|state| state == ProcessState::Paused, STARTS_WITHIN);
        std::thread::sleep(missed * 2);
        clock.subtract_pause(missed).expect("it is paused");
        process.signal(SIGCONT).expect("sent");
        reader.assert_offset("read", WALL, 0, 1);
        assert!(!clock.has_missed_pause());
        reader.assert_offset("read", RAW, -total_ms, 1);
        assert!(clock.has_missed_pause());
    }
}

#[test]
fn an_update_that_the_tester_abandons_changes_nothing() {
    let (mut reader, preloaded) = Reader::start();
    preloaded.set(Bend { drift_ppm: 0, wall_offset_ms: 5_000 }).expect("set");
    preloaded.control.prepare(Bend { drift_ppm: 900_000, wall_offset_ms: -1 }).expect("written");
    drop(preloaded);
    reader.assert_offset("read", WALL, 5_000, 1);
    reader.assert_offset("read", RAW, 0, 1);
}

/// Returns the effect of a skew on a process that reads only these clocks.
fn effect(read: &[u8], wall_offset_ms: i64) -> Option<String> {
    let (mut reader, preloaded) = Reader::start();
    let mut clock = preloaded.clock(ProcessIdentity::of(reader.child.id()).expect("it runs"));
    clock.read_within = Duration::ZERO;
    if read.contains(&WALL) {
        clock.read_within = Duration::MAX;
        reader.run("poll", WALL);
    }
    let clocks = Clocks::default();
    clocks.name(1, 1);
    clocks.born(1, clock);
    let skew = Disturbance::Clock { store: 1, drift_ppm: -500_000, wall_offset_ms };
    assert_eq!(clocks.disturb(0, &skew).is_ok(), read.contains(&WALL));
    for clock in read.repeat(2) {
        reader.run("futex", MONOTONIC);
        reader.run("read", clock);
    }
    clocks.end(0).expect("healed")
}

#[test]
fn a_fault_is_confirmed_only_for_the_clocks_that_were_read() {
    assert_eq!(effect(&[MONOTONIC], 64), None);
    assert_eq!(effect(&[WALL], 0), None);
    assert_eq!(effect(&[WALL], 64).as_deref(), Some("store-1's wall clock was 64 ms ahead"));
    let both = effect(&[WALL, RAW], 64).expect("confirmed");
    assert!(both.ends_with(" behind, its wall clock was 64 ms ahead"), "{both}");
}

#[test]
#[ignore = "needs a static C library"]
fn a_static_program_is_rejected_but_only_for_clock_faults() {
    let is_accepted = |program: &Path, fault: &str| {
        let programs =
            plan::config::BinariesConfig { tikv_server: program.into(), ..Default::default() };
        let mut config = Config { target: TargetConfig::Binaries(programs), ..Config::default() };
        config.nemesis.faults = vec![fault.into()];
        refuse_without_library(&config).is_ok()
    };
    let (dynamic, fixed) = (compiled(&[]), compiled(&["-static"]));
    assert!(is_accepted(&dynamic.1, "clock-jump") && is_accepted(&fixed.1, "kill-one"));
    assert!(!is_accepted(&fixed.1, "clock-jump"));
}
