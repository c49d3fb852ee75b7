//! A folder in which tests run the built binary, and the processes that it starts there.

pub mod cluster;
pub mod tested;

use judge::Assessment;
use run_directory::RunDirectory;
use serde_json::Value;
use std::{
    fs::{self, DirEntry, File},
    os::unix::fs::symlink,
    path::{Path, PathBuf},
    process::{Child, Command, Stdio},
    time::{Duration, Instant},
};
use tempfile::TempDir;

/// The built binary.
pub const BINARY: &str = env!("CARGO_BIN_EXE_jepsen-tikv");
/// The binary that serves as PD or TiKV if it is called `pd-server` or `tikv-server`.
pub const STAND_IN: &str = env!("CARGO_BIN_EXE_stand-in");
/// The longest wait for anything here before it counts as hanging.
const PATIENCE: Duration = Duration::from_mins(4);

/// The folder.
pub struct Place(pub TempDir);

impl Place {
    /// An empty folder.
    pub fn new() -> Self {
        Self(tempfile::tempdir().expect("a directory"))
    }

    /// Returns a command of the binary, which keeps its state here.
    pub fn command(&self, arguments: &str) -> Command {
        let mut command = Command::new(BINARY);
        command.args(arguments.split_whitespace()).current_dir(self.0.path()).stdin(Stdio::null());
        command.env("XDG_STATE_HOME", self.0.path().join("state"));
        command
    }

    /// Runs a command to its end. Returns its exit code and output.
    pub fn run(&self, arguments: &str) -> (Option<i32>, String) {
        let output = self.command(arguments).output().expect("it runs");
        let said = [output.stdout, output.stderr].concat();
        (output.status.code(), String::from_utf8_lossy(&said).into_owned())
    }

    /// Like [`Self::run`], in a private mount namespace after `mount` with these arguments. Needs
    /// root.
    pub fn run_with_mount(&self, mount: &str, arguments: &str) -> (Option<i32>, String) {
        let script = format!("mount {mount} && exec \"$0\" {arguments} 2>&1");
        let mut command = Command::new("unshare");
        command.args(["-m", "sh", "-c", &script, BINARY]).current_dir(self.0.path());
        command.env("XDG_STATE_HOME", self.0.path().join("state"));
        let output = command.output().expect("it runs");
        (output.status.code(), String::from_utf8_lossy(&output.stdout).into_owned())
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

    /// Returns the verdict of the latest run.
    pub fn judgement(&self) -> Assessment {
        judgement(&self.latest())
    }

    /// Returns the faults of the latest run.
    pub fn faults(&self) -> Vec<Value> {
        let verdict = fs::read(self.latest().join("verdict.json")).expect("a verdict");
        let verdict: Value = serde_json::from_slice(&verdict).expect("JSON");
        verdict["faults"].as_array().expect("faults").clone()
    }

    /// Returns the effects, as text, of each confirmed fault of a kind in the latest run.
    pub fn confirmed(&self, kind: &str) -> Vec<String> {
        let faults = self.faults().into_iter();
        let faults = faults.filter(|it| it["name"] == kind && it["confirmed"] == true);
        faults.map(|it| it["effects"].to_string()).collect()
    }

    /// Draws a plan without faults, gives it this schedule, and replays it.
    pub fn replay(&self, arguments: &str, schedule: &Value) -> (Option<i32>, String) {
        self.plan(arguments, schedule);
        self.run("replay plan.json")
    }

    /// Draws a plan and gives it this schedule. It is in `plan.json`.
    pub fn plan(&self, arguments: &str, schedule: &Value) {
        let (code, drawn) = self.run(&format!("plan draw --nemesis clock-jump {arguments}"));
        assert_eq!(code, Some(0), "{drawn}");
        let mut plan: Value = serde_json::from_str(&drawn).expect("a plan");
        plan["schedule"] = schedule.clone();
        fs::write(self.0.path().join("plan.json"), plan.to_string()).expect("written");
    }

    /// Returns the command lines of this place's PD and stores.
    pub fn servers(&self) -> Vec<String> {
        self.processes().into_iter().map(|(_, line)| line).collect()
    }

    /// Returns the id and the command line of each process of this place's PD and stores.
    pub fn processes(&self) -> Vec<(String, String)> {
        let needle = self.0.path().to_string_lossy().into_owned();
        let server = |entry: DirEntry| {
            let line = fs::read(entry.path().join("cmdline")).ok()?;
            let line = String::from_utf8_lossy(&line).replace('\0', " ");
            let here = fs::read_link(entry.path().join("cwd"));
            let is_here = here.is_ok_and(|it| it.to_string_lossy().starts_with(&needle));
            let pid = entry.file_name().to_string_lossy().into_owned();
            (line.contains("--data-dir") && (is_here || line.contains(&needle)))
                .then_some((pid, line))
        };
        fs::read_dir("/proc").expect("/proc").flatten().filter_map(server).collect()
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
}

/// Returns the verdict in a run directory.
pub fn judgement(run: &Path) -> Assessment {
    Assessment::read(&RunDirectory::at(run.to_owned())).expect("a verdict")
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
