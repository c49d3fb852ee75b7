//! Clients from the registries, unmodified, against the cluster: every operation, and a load while
//! its leader is stopped.
//!
//! The same clients carry out the operations of a run by the programs in `clients/`.
//!
//! The other programs are in `tests/stock_clients/`. Python's libraries are installed into a venv
//! below `target/tmp`, which is used again; Go's program is built there. Where Python, Go or their
//! registries are absent, a line says so.

use super::cluster::{Cluster, PATIENCE, until};
use client::PdHttp;
use std::{
    io::{BufRead, BufReader},
    path::{Path, PathBuf},
    process::{Child, Command, Output, Stdio},
    sync::{
        Arc, Mutex,
        atomic::{AtomicUsize, Ordering},
    },
    thread::{self, JoinHandle},
    time::Duration,
};
use tokio::runtime::Runtime;

const PYTHON_LIBRARIES: [&str; 2] = ["tikv-client==0.0.4", "tikv-python==0.1.1"];
/// The number of acknowledged puts that show a client's progress.
const PROGRESS: usize = 20;
/// Held while a client is installed or built: the tests share a venv and Go's cache.
static BUILDING: Mutex<()> = Mutex::new(());

fn programs() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/stock_clients")
}

/// The programs for `--client-command`.
fn workers() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("clients")
}

fn folder(name: &str) -> PathBuf {
    let folder = Path::new(env!("CARGO_TARGET_TMPDIR")).join("stock-clients").join(name);
    std::fs::create_dir_all(&folder).expect("the build's own folder");
    folder
}

/// Runs a program. Returns the reason if it cannot be run or fails.
fn succeed(command: &mut Command) -> Result<Output, String> {
    let done = command.stdin(Stdio::null()).output();
    let done = done.map_err(|error| format!("{}: {error}", command.get_program().display()))?;
    if done.status.success() {
        return Ok(done);
    }
    let said = String::from_utf8_lossy(&done.stderr).trim().to_owned();
    Err(format!("{} {}: {said}", command.get_program().display(), done.status))
}

/// Returns a Python with both libraries, or the reason why there is none.
fn python() -> Result<PathBuf, String> {
    let _turn = BUILDING.lock();
    let venv = folder("venv");
    let python = venv.join("bin/python");
    let has_both =
        |python: &Path| succeed(Command::new(python).args(["-c", "import tikv, tikv_client"]));
    if has_both(&python).is_err() {
        succeed(Command::new("python3").args(["-m", "venv", "--clear"]).arg(&venv))?;
        let pip = ["-m", "pip", "install", "--quiet", "--retries", "1", "--timeout", "15"];
        succeed(Command::new(&python).args(pip).args(PYTHON_LIBRARIES))?;
        has_both(&python)?;
    }
    Ok(python)
}

/// Returns the Go program of this source, or the reason why there is none. A program that does not
/// compile is a failure.
fn go(source: &Path) -> Result<PathBuf, String> {
    let _turn = BUILDING.lock();
    let folder = folder("go");
    let name = if source.starts_with(workers()) { "worker" } else { "stock-client" };
    let program = folder.join(name);
    let go = |arguments: &[&str]| {
        let mut go = Command::new("go");
        // Go uses no other toolchain, and does not change go.mod.
        go.env("GOTOOLCHAIN", "local").env("GOFLAGS", "-mod=readonly");
        go.current_dir(source).args(arguments);
        succeed(&mut go)
    };
    go(&["mod", "download"])?;
    // Without optimisation and debug information, which cost more than these short runs.
    let out = program.display().to_string();
    let built = go(&["build", "-gcflags=all=-N -l -dwarf=false", "-ldflags=-w", "-o", &out, "."]);
    built.expect("the Go program compiles");
    Ok(program)
}

/// Returns the command of the Java program, or the reason why there is none.
fn java() -> Result<String, String> {
    succeed(Command::new("java").arg("-version"))?;
    // Maven builds beside the sources, which belong to the user.
    let (source, built) = (workers().join("java"), folder("java"));
    std::fs::create_dir_all(built.join("src")).expect("the build's own folder");
    for name in ["pom.xml", "src/Worker.java"] {
        std::fs::copy(source.join(name), built.join(name)).expect("a copy");
    }
    succeed(Command::new("mvn").args(["-q", "-B", "package"]).current_dir(&built))?;
    Ok(format!("java -cp '{}/*' Worker", built.join("target/jars").display()))
}

/// A client that writes until it is told to stop.
struct Load {
    name: &'static str,
    process: Child,
    acknowledged: Arc<AtomicUsize>,
    last_line: Arc<Mutex<String>>,
    reader: JoinHandle<()>,
}

impl Load {
    fn start(name: &'static str, command: &mut Command) -> Self {
        let mut process = command
            .stdin(Stdio::piped())
            .stdout(Stdio::piped())
            .spawn()
            .expect("it was found before");
        let stdout = BufReader::new(process.stdout.take().expect("it is piped"));
        let acknowledged = Arc::new(AtomicUsize::new(0));
        let last_line = Arc::new(Mutex::new(String::new()));
        let (counter, line_kept) = (Arc::clone(&acknowledged), Arc::clone(&last_line));
        let reader = thread::spawn(move || {
            for line in stdout.lines().map_while(Result::ok) {
                match line.strip_prefix("acknowledged ").map(str::parse) {
                    Some(Ok(number)) => counter.store(number, Ordering::Relaxed),
                    _ if line.contains(" lost") => *line_kept.lock().expect("unpoisoned") = line,
                    _ => {}
                }
            }
        });
        Self { name, process, acknowledged, last_line, reader }
    }

    fn count(&self) -> usize {
        self.acknowledged.load(Ordering::Relaxed)
    }

    fn progress(&self, when: &str) {
        let from = self.count();
        until(&format!("{} goes on {when}", self.name), || {
            (self.count() >= from + PROGRESS).then_some(())
        });
    }

    /// Ends the client, and returns its result.
    fn end(mut self) -> String {
        drop(self.process.stdin.take());
        let name = self.name;
        let mut process = self.process;
        let status = until_exit(&mut process, name);
        self.reader.join().expect("it only reads");
        let said = self.last_line.lock().expect("unpoisoned").clone();
        assert!(status.success(), "{name}: {status}: {said}");
        said
    }
}

fn until_exit(process: &mut Child, name: &str) -> std::process::ExitStatus {
    let deadline = std::time::Instant::now() + PATIENCE;
    loop {
        if let Some(status) = process.try_wait().expect("it is ours") {
            return status;
        }
        if std::time::Instant::now() >= deadline {
            let _ = process.kill();
            let _ = process.wait();
            panic!("{name} does not end");
        }
        thread::sleep(Duration::from_millis(50));
    }
}

#[test]
fn stock_clients_do_everything_and_lose_nothing_while_a_leader_is_stopped() {
    let (python, go) = (python(), go(&programs().join("go")));
    for (what, program) in [("PyPI's clients", &python), ("client-go", &go)] {
        if let Err(reason) = program {
            eprintln!("skipped: {what}: {reason}");
        }
    }
    if python.is_err() && go.is_err() {
        return;
    }
    let cluster = Cluster::start();
    let mut loads = Vec::new();
    let of_python = |script: &str| {
        let mut command = Command::new(python.as_ref().expect("asked only if it is there"));
        command.arg(programs().join(script));
        command
    };
    if python.is_ok() {
        let smoke = succeed(of_python("python_smoke.py").arg(&cluster.pd));
        smoke.expect("every answer as expected");
        for library in ["tikv-client", "tikv-python"] {
            let mut command = of_python("python_load.py");
            loads.push(Load::start(library, command.arg(library).arg(&cluster.pd)));
        }
    }
    if let Ok(go) = &go {
        let smoke = succeed(Command::new(go).args(["smoke", &cluster.pd]));
        smoke.expect("every answer as expected");
        loads.push(Load::start("client-go", Command::new(go).args(["load", &cluster.pd])));
    }
    for load in &loads {
        load.progress("before the fault");
    }

    let runtime = Runtime::new().expect("a runtime");
    let pd = PdHttp::new(&cluster.pd, PATIENCE).expect("a client");
    let leader = || runtime.block_on(pd.region_of_key(b"stock:")).ok()??.leader_store();
    let paused = until("a leader", leader);
    cluster.act("pause", &[&paused.to_string()]);
    until("another leader", || leader().filter(|store| *store != paused));
    for load in &loads {
        load.progress("while the old leader is stopped");
    }
    cluster.act("resume", &[&paused.to_string()]);
    for load in &loads {
        load.progress("after it was resumed");
    }
    for load in loads {
        println!("{}", load.end());
    }
}

#[test]
fn stock_clients_carry_out_a_run_in_which_a_leader_is_paused() {
    let worker = workers().join("python/worker.py");
    let of_python = |library: &str| {
        let python = python()?;
        Ok(format!("{} {} {library}", python.display(), worker.display()))
    };
    let commands = [
        ("tikv-client", of_python("tikv-client")),
        ("tikv-python", of_python("tikv-python")),
        ("client-go", go(&workers().join("go")).map(|it| it.display().to_string())),
        ("client-java", java()),
    ];
    for (name, command) in commands {
        let command: String = match command {
            Ok(command) => command,
            Err(reason) => {
                eprintln!("skipped: {name}: {reason}");
                continue;
            }
        };
        // A client that breaks a promise is found; these keep theirs where every value is unique.
        let line = "--nemesis pause-leader --nemesis-interval 2 --time 12";
        let (code, said) = carried_out(line, &command);
        assert_eq!(code, Some(0), "{name}: {said}");
        println!("{name}: {said}");
        let (code, said) = carried_out("--nemesis none --time 3 --api-version 2", &command);
        if matches!(name, "client-go" | "client-java") {
            assert_eq!(code, Some(0), "{name}: {said}");
        } else {
            assert_eq!(code, Some(74), "{name}: {said}");
            assert!(said.contains("speaks version 1 of TiKV's API only"), "{name}: {said}");
        }
    }
}

/// Runs a test whose clients are this program. Returns its exit code and output.
fn carried_out(flags: &str, command: &str) -> (Option<i32>, String) {
    let dir = tempfile::tempdir().expect("a directory");
    let line = "--stores 3 --keys 50 --concurrency 4 --rate 100 --seed 1 --client-command";
    let mut test = Command::new(env!("CARGO_BIN_EXE_jepsen-tikv"));
    test.arg("test").args(flags.split(' ')).args(line.split(' ')).arg(command);
    test.env("XDG_STATE_HOME", dir.path().join("state")).stdin(Stdio::null());
    let ended = test.current_dir(dir.path()).output().expect("it runs");
    let said = String::from_utf8_lossy(&[ended.stdout, ended.stderr].concat()).into_owned();
    (ended.status.code(), said)
}
