//! Clients from the registries, unmodified, against the cluster: every operation, and a load while
//! its leader is stopped.
//!
//! The same clients carry out the operations of a run by the programs in `clients/`.
//!
//! The other programs are in `tests/stock_clients/`. Each Python library is installed into a venv
//! below `target/tmp`, which is used again; Go's program is built there.

use crate::place::{
    PATIENCE, Place,
    cluster::Cluster,
    outcome,
    tested::{LONG_TIME, has_lasted, is_tested},
    until,
};
use client::PdHttp;
use std::{
    io::{BufRead, BufReader},
    path::{Path, PathBuf},
    process::{Child, Command, Output, Stdio},
    sync::{
        Arc, LazyLock, Mutex,
        atomic::{AtomicUsize, Ordering},
    },
    thread::{self, JoinHandle},
    time::Duration,
};
use tokio::runtime::Runtime;

const PYTHON_LIBRARIES: [PythonLibrary; 2] = [
    // This release has wheels only for Python 3.11, and no source distribution.
    PythonLibrary { name: "tikv-client", version: "0.0.4", module: "tikv_client", python: "3.11" },
    PythonLibrary { name: "tikv-python", version: "0.1.1", module: "tikv", python: "3.15" },
];
/// The number of acknowledged puts that show a client's progress.
const PROGRESS: usize = 20;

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

/// Locks a build against the tests of all processes, so that only the first does the work.
fn lock(name: &str) -> std::fs::File {
    let file = std::fs::File::create(folder("locks").join(name)).expect("a file");
    file.lock().expect("a lock");
    file
}

/// Runs a program. Returns the reason if it cannot be run or fails.
fn succeed(command: &mut Command) -> Result<Output, String> {
    let done = command.stdin(Stdio::null()).output();
    let done = done.map_err(|error| format!("{}: {error}", command.get_program().display()))?;
    if done.status.success() {
        return Ok(done);
    }
    let said = String::from_utf8_lossy(&[done.stdout, done.stderr].concat()).trim().to_owned();
    Err(format!("{} {}: {said}", command.get_program().display(), done.status))
}

/// Runs a program that must succeed.
#[track_caller]
fn must(command: &mut Command) {
    if let Err(reason) = succeed(command) {
        panic!("{reason}");
    }
}

/// A published client, and the version of Python that runs it.
struct PythonLibrary {
    name: &'static str,
    version: &'static str,
    module: &'static str,
    python: &'static str,
}

impl PythonLibrary {
    /// Installs the library if necessary, and returns the interpreter of its venv.
    fn interpreter(&self) -> PathBuf {
        let Self { name, version, module, python } = self;
        let _turn = lock(name);
        let venv = folder(&format!("{name}-{version}-python{python}"));
        let interpreter = venv.join("bin/python");
        let mut import = Command::new(&interpreter);
        import.args(["-c", &format!("import {module}")]);
        if succeed(&mut import).is_err() {
            let requirement = format!("{name}=={version}");
            must(Command::new(format!("python{python}")).args(["-m", "venv", "--clear"]).arg(venv));
            must(Command::new(&interpreter).args(["-m", "pip", "install", "-q", &requirement]));
            must(&mut import);
        }
        interpreter
    }

    /// Returns the command for `--client-command`.
    fn worker(&self) -> String {
        let worker = workers().join("python/worker.py");
        format!("{} {} {}", self.interpreter().display(), worker.display(), self.name)
    }
}

/// Builds the Go program of this source, and returns its path.
pub fn go(source: &Path) -> PathBuf {
    let _turn = lock("go");
    let name = match source.strip_prefix(workers().join("go")) {
        Ok(below) => below.file_name().unwrap_or("worker".as_ref()),
        Err(_) => "stock-client".as_ref(),
    };
    let program = folder("go").join(name);
    let mut go = Command::new("go");
    // A Go that is older than go.mod says fetches that toolchain. It does not change go.mod.
    go.env("GOTOOLCHAIN", "auto")
        .env("GOFLAGS", "-mod=readonly -buildvcs=false")
        .current_dir(source);
    // Without optimisation and debug information, which cost more than these short runs.
    go.args(["build", "-gcflags=all=-N -l -dwarf=false", "-ldflags=-w", "-o"]);
    must(go.arg(&program).arg("."));
    program
}

/// Builds the Go program for `--client-command` once, and returns its command.
pub fn go_worker() -> &'static str {
    static WORKER: LazyLock<String> =
        LazyLock::new(|| go(&workers().join("go")).display().to_string());
    &WORKER
}

/// Builds the Java program, and returns its command.
fn java() -> String {
    let _turn = lock("java");
    // Maven builds beside the sources, which belong to the user.
    let (source, built) = (workers().join("java"), folder("java"));
    std::fs::create_dir_all(built.join("src")).expect("the build's own folder");
    for name in ["pom.xml", "src/Worker.java"] {
        // A copy makes Maven rebuild the jar, which another test may be using.
        if std::fs::read(source.join(name)).ok() != std::fs::read(built.join(name)).ok() {
            std::fs::copy(source.join(name), built.join(name)).expect("a copy");
        }
    }
    must(Command::new("mvn").args(["-q", "-B", "package"]).current_dir(&built));
    format!("java -cp '{}/*' Worker", built.join("target/jars").display())
}

/// Builds all programs of `clients/`, and returns their commands.
pub(super) fn shipped_programs() -> [String; 4] {
    let [tikv_client, tikv_python] = PYTHON_LIBRARIES;
    [tikv_client.worker(), tikv_python.worker(), go_worker().to_owned(), java()]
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
#[ignore = "needs Python, Go and their registries"]
fn stock_clients_do_everything_and_lose_nothing_while_a_leader_is_stopped() {
    let pythons = PYTHON_LIBRARIES.map(|library| (library.name, library.interpreter()));
    let go = go(&programs().join("go"));
    let cluster = Cluster::up("--kv 3 --enable-ttl");
    let mut loads = Vec::new();
    let of_python = |python: &Path, script: &str, library: &str| {
        let mut command = Command::new(python);
        command.arg(programs().join(script)).arg(library).arg(&cluster.pd);
        command
    };
    for (library, python) in &pythons {
        must(&mut of_python(python, "python_smoke.py", library));
    }
    for (library, python) in &pythons {
        loads.push(Load::start(library, &mut of_python(python, "python_load.py", library)));
    }
    must(Command::new(&go).args(["smoke", &cluster.pd]));
    loads.push(Load::start("client-go", Command::new(&go).args(["load", &cluster.pd])));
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
#[ignore = "needs Python and PyPI"]
fn python_clients_execute_a_run_in_which_a_leader_is_paused() {
    for library in PYTHON_LIBRARIES {
        let command = library.worker();
        assert_valid(PAUSED_LEADER, &command);
        let (code, said) = outcome(&mut test(&Place::new(), API_V2, &command));
        assert_eq!(code, Some(74), "{command}: {said}");
        assert!(said.contains("speaks version 1 of TiKV's API only"), "{command}: {said}");
    }
}

#[test]
#[ignore = "needs Go and its module proxy"]
fn client_go_executes_a_run_in_which_a_leader_is_paused() {
    assert_valid(PAUSED_LEADER, go_worker());
    assert_valid(API_V2, go_worker());
}

#[test]
#[ignore = "needs Java, Maven and Maven Central"]
fn client_java_executes_a_run_in_which_a_leader_is_paused() {
    let command = java();
    assert_valid(PAUSED_LEADER, &command);
    assert_valid(API_V2, &command);
}

/// These clients are linearizable where every value is unique.
const PAUSED_LEADER: &str = "--nemesis pause-leader --nemesis-interval 2";
const API_V2: &str = "--nemesis none --api-version 2";

fn assert_valid(flags: &str, command: &str) {
    let place = Place::new();
    let tester = place.spawn(&mut test(&place, flags, command));
    let (code, said) = place.interrupt_when(tester, |it| {
        let has_recovered = it.confirmed_faults().any(|it| it.first_success_after_ns.is_some());
        is_tested(it) && (flags != PAUSED_LEADER || has_recovered && has_lasted(it, 10))
    });
    assert_eq!(code, Some(0), "{command}: {said}");
}

/// Returns the command of a test whose clients are this program.
fn test(place: &Place, flags: &str, program: &str) -> Command {
    let small = "--stores 3 --keys 50 --concurrency 4 --rate 40 --seed 1";
    let mut test = place.command(&format!("test {flags} {small} {LONG_TIME}"));
    test.args(["--client-command", program]);
    test
}
