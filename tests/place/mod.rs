//! The harness: every test starts the tester through this module.
//!
//! A [`Place`] is a folder in which a test runs commands, with the runs and processes that they
//! start. A test that needs none of that takes a bare command from [`tester`].

mod admission;
pub mod cluster;
mod launch;
mod processes;
pub mod tested;

pub use launch::{BINARY, tester, wrapper};
pub use processes::end_by;

use judge::Verdict;
use run_directory::RunDirectory;
use serde_json::Value;
use std::{
    ffi::OsStr,
    fs::{self, File},
    os::unix::fs::symlink,
    path::{Path, PathBuf},
    process::{Child, Command, Output},
    time::{Duration, Instant},
};
use tempfile::TempDir;

/// The binary that serves as PD or TiKV if it is called `pd-server` or `tikv-server`.
pub const STAND_IN: &str = env!("CARGO_BIN_EXE_stand-in");
/// The longest wait for anything here before it counts as hanging.
pub const PATIENCE: Duration = Duration::from_mins(4);

/// The folder.
pub struct Place(pub TempDir);

impl Place {
    /// An empty folder.
    pub fn new() -> Self {
        admission::admit();
        Self(tempfile::tempdir().expect("a directory"))
    }

    /// Returns the folder's path.
    pub fn path(&self) -> &Path {
        self.0.path()
    }

    /// Returns the path of a file in the folder.
    pub fn at(&self, name: &str) -> PathBuf {
        self.path().join(name)
    }

    /// Returns a command of the binary, which keeps its state here.
    pub fn command(&self, arguments: &str) -> Command {
        let mut command = self.wrapper(BINARY);
        command.args(arguments.split_whitespace());
        command
    }

    /// Like [`wrapper`], for a program that works and keeps its state here.
    pub fn wrapper(&self, program: impl AsRef<OsStr>) -> Command {
        let mut command = wrapper(program);
        command.current_dir(self.path()).env("XDG_STATE_HOME", self.at("state"));
        command
    }

    /// Runs a command to its end. Returns its exit code and output.
    pub fn run(&self, arguments: &str) -> (Option<i32>, String) {
        outcome(&mut self.command(arguments))
    }

    /// Runs a command that must exit with this code. Returns its output.
    #[track_caller]
    pub fn expect(&self, arguments: &str, code: i32) -> String {
        let (ended, said) = self.run(arguments);
        assert_eq!(ended, Some(code), "{arguments}: {said}");
        said
    }

    /// Like [`Self::run`], in a private mount namespace after `mount` with these arguments. Needs
    /// root.
    pub fn run_with_mount(&self, mount: &str, arguments: &str) -> (Option<i32>, String) {
        let script = format!("mount {mount} && exec \"$0\" {arguments} 2>&1");
        outcome(self.wrapper("unshare").args(["-m", "sh", "-c", &script, BINARY]))
    }

    /// Starts a command, whose output is that of [`Self::said`].
    pub fn start(&self, arguments: &str) -> Child {
        self.spawn(&mut self.command(arguments))
    }

    /// Like [`Self::start`], for a command from [`Self::command`].
    pub fn spawn(&self, command: &mut Command) -> Child {
        let said = File::create(self.0.path().join("said.txt")).expect("a file");
        command.stdout(said.try_clone().expect("a second handle")).stderr(said);
        command.spawn().expect("it starts")
    }

    /// Makes stand-ins for real programs here. Returns the flags of their target.
    pub fn programs(&self) -> String {
        let program = |name: &str| {
            let path = self.0.path().join(name);
            symlink(STAND_IN, &path).expect("a link");
            path.display().to_string()
        };
        let (tikv, pd) = (program("tikv-server"), program("pd-server"));
        format!("--target binaries --tikv-server {tikv} --pd-server {pd}")
    }

    /// Returns the output so far of the last started command.
    pub fn said(&self) -> String {
        fs::read_to_string(self.0.path().join("said.txt")).unwrap_or_default()
    }

    /// Returns the latest run directory.
    pub fn latest(&self) -> PathBuf {
        self.0.path().join("runs/latest")
    }

    /// Returns the run that began last. After a replay, that is not the one of [`Self::latest`].
    pub fn newest(&self) -> PathBuf {
        let list = |it: PathBuf| std::fs::read_dir(it).into_iter().flatten().flatten();
        let runs = list(self.at("runs")).flat_map(|test| list(test.path())).map(|it| it.path());
        // Stored runs may be dated later than this machine's clock.
        let begun =
            |run: PathBuf| Some((run.join("plan.json").metadata().ok()?.modified().ok()?, run));
        runs.filter_map(begun).max().expect("a run").1.canonicalize().expect("a directory")
    }

    /// Makes the [newest](Self::newest) run the latest.
    pub fn follow_newest(&self) {
        let run = run_directory::RunDirectory::at(self.newest());
        run.become_latest(&self.at("runs")).expect("a link");
    }

    /// Returns the verdict of the latest run.
    pub fn judgement(&self) -> Verdict {
        judgement(&self.latest())
    }

    /// Like [`Self::judgement`], as its file has it.
    pub fn verdict_json(&self) -> Value {
        latest_verdict(self.path())
    }

    /// Returns the faults of the latest run.
    pub fn faults(&self) -> Vec<Value> {
        self.verdict_json()["faults"].as_array().expect("faults").clone()
    }

    /// Returns the effects, as text, of each confirmed fault of a kind in the latest run.
    pub fn confirmed(&self, kind: &str) -> Vec<String> {
        let faults = self.faults().into_iter();
        let faults = faults.filter(|it| it["name"] == kind && it["confirmed"] == true);
        faults.map(|it| it["effects"].to_string()).collect()
    }

    /// Draws a plan and gives it this schedule. It is in `plan.json`.
    pub fn plan(&self, arguments: &str, schedule: &Value) {
        let (code, drawn) = self.run(&format!("--quiet plan draw {arguments}"));
        assert_eq!(code, Some(0), "{drawn}");
        let mut plan: Value = serde_json::from_str(&drawn).expect("a plan");
        plan["faults"] = schedule.clone();
        fs::write(self.0.path().join("plan.json"), plan.to_string()).expect("written");
    }

    /// Waits until the latest run has recorded events for this much longer. Unlike a sleep, this
    /// does not return while the tester is starved of CPU time.
    pub fn await_history_time(&self, length: Duration) {
        await_history_time(&self.latest(), length);
    }

    /// Waits until this holds.
    pub fn await_that(&self, what: &str, mut holds: impl FnMut() -> bool) {
        let until = Instant::now() + PATIENCE;
        while !holds() {
            assert!(Instant::now() < until, "{what} does not come: {}", self.said());
            std::thread::sleep(Duration::from_millis(100));
        }
    }

    /// Like [`Self::await_that`], but fails at once if the started command exits before.
    pub fn await_during(&self, child: &mut Child, what: &str, mut holds: impl FnMut() -> bool) {
        self.await_that(what, || {
            let (status, holds) = (child.try_wait().expect("a child"), holds());
            assert!(holds || status.is_none(), "{status:?} before {what}: {}", self.said());
            holds
        });
    }

    /// Waits until the started command has printed these words.
    pub fn await_output(&self, child: &mut Child, words: &str) {
        self.await_during(child, words, || self.said().contains(words));
    }

    /// Waits until the started command exits. Returns its exit code and output.
    pub fn await_exit(&self, mut child: Child) -> (Option<i32>, String) {
        self.await_that("its exit", || child.try_wait().expect("a child").is_some());
        (child.wait().expect("it has exited").code(), self.said())
    }
}

/// Runs a command to its end. Returns its exit code, and its stdout followed by its stderr.
pub fn outcome(command: &mut Command) -> (Option<i32>, String) {
    let output = command.output().expect("it runs");
    let said = [output.stdout, output.stderr].concat();
    (output.status.code(), String::from_utf8_lossy(&said).into_owned())
}

/// Runs the binary in a directory that is no [`Place`].
pub fn run_in(dir: &Path, arguments: &[&str]) -> Output {
    tester().args(arguments).current_dir(dir).output().expect("the binary runs")
}

/// Repeats a look until it returns a value.
pub fn until<T>(what: &str, look: impl Fn() -> Option<T>) -> T {
    let deadline = Instant::now() + PATIENCE;
    loop {
        if let Some(found) = look() {
            return found;
        }
        assert!(Instant::now() < deadline, "never: {what}");
        std::thread::sleep(Duration::from_millis(50));
    }
}

/// Returns the verdict in a run directory.
pub fn judgement(run: &Path) -> Verdict {
    Verdict::read(&RunDirectory::at(run.to_owned())).expect("readable").expect("a verdict")
}

/// Returns `verdict.json` of the latest run that a command made in this directory.
pub fn latest_verdict(dir: &Path) -> Value {
    let verdict = fs::read(dir.join("runs/latest/verdict.json")).expect("a verdict");
    serde_json::from_slice(&verdict).expect("JSON")
}

/// Returns the complete lines of the history in a run directory, starting with its header.
pub fn history_lines(run: &Path) -> Vec<Value> {
    let history = fs::read_to_string(run.join("history.jsonl")).unwrap_or_default();
    history.lines().filter_map(|line| serde_json::from_str(line).ok()).collect()
}

/// Waits until the history in a run directory has grown by events that span this much time.
pub fn await_history_time(run: &Path, length: Duration) {
    let last_time = || {
        let history = fs::read_to_string(run.join("history.jsonl")).ok()?;
        let time = |line| serde_json::from_str::<Value>(line).ok()?["time"].as_u64();
        history.lines().rev().find_map(time).map(Duration::from_nanos)
    };
    let (until, mut first) = (Instant::now() + PATIENCE, None);
    while last_time().is_none_or(|last| last < *first.get_or_insert(last) + length) {
        assert!(Instant::now() < until, "the history in {} does not grow", run.display());
        std::thread::sleep(Duration::from_millis(100));
    }
}

/// Asserts that each of these faults was seen in force, with an effect in these words.
pub fn assert_confirmed(place: &Place, kinds: &[(&str, &str)], said: &str) {
    let faults = place.faults();
    for (kind, effect) in kinds {
        let of_kind = faults.iter().filter(|fault| fault["name"] == *kind);
        let confirmed: Vec<_> = of_kind.filter(|fault| fault["confirmed"] == true).collect();
        assert!(!confirmed.is_empty(), "{kind} was not confirmed: {faults:#?}\n{said}");
        let reported = confirmed.iter().any(|fault| fault["effects"].to_string().contains(effect));
        assert!(reported, "{kind}: {confirmed:#?}");
    }
}
