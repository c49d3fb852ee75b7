//! Tests: an attached store runs again however the run ends, and is not paused where it could not.

use super::{AttachedCluster, LocalTimer, SshMachines, SshStores};
use crate::{
    faults::pauses::PausedProcesses,
    kinds::{
        deployment::StorePlace,
        machines::{Control, Machines},
    },
    process::ProcessIdentity,
    remote::host_shell::{RecordedHost, Shell},
    under_test::own_processes::OwnProcesses,
    undo::state::OwnRecord,
};
use nemesis::{
    NetworkPlace,
    ProcessState::{self, Paused, Running},
};
use std::{
    fs,
    net::TcpListener,
    os::fd::OwnedFd,
    process::{Child, Command},
    sync::Arc,
};
use tempfile::TempDir;

const ALL: [NetworkPlace; 3] =
    [NetworkPlace::Store(1), NetworkPlace::Store(2), NetworkPlace::Store(3)];

/// A process that holds a listening socket.
struct Store {
    child: Child,
    port: u16,
}

impl Store {
    fn start() -> Self {
        let listener = TcpListener::bind("127.0.0.1:0").expect("a port");
        let port = listener.local_addr().expect("bound").port();
        let child = Command::new("sleep").arg("600").stdin(OwnedFd::from(listener)).spawn();
        Self { child: child.expect("it starts"), port }
    }

    fn identity(&self) -> ProcessIdentity {
        ProcessIdentity::of(self.child.id()).expect("it runs")
    }
}

impl Drop for Store {
    fn drop(&mut self) {
        let _ = (self.child.kill(), self.child.wait());
    }
}

/// Store 2 is on this machine, and the others are behind ssh.
struct Bed {
    stores: [Store; 3],
    directory: TempDir,
    has_timer: bool,
}

impl Bed {
    fn new(has_timer: bool) -> Self {
        Self {
            stores: ALL.map(|_| Store::start()),
            directory: tempfile::tempdir().expect("a directory"),
            has_timer,
        }
    }

    /// While the file `lossy` exists, calls take effect and then fail.
    fn join(&self) -> (SshMachines, Arc<OwnProcesses>) {
        // Not even root can create a directory in /proc.
        let records = if self.has_timer { "" } else { "AGENT_RECORDS=/proc" };
        let ssh =
            format!("{records} sh -s && [ ! -e '{}/lossy' ]", self.directory.path().display());
        let ssh = SshStores::reach(&["sh".into(), "-c".into(), ssh], &["127.0.0.1".into()]);
        let stores = Arc::new(ssh.expect("reached"));
        let timer = Some(LocalTimer::new().map(Arc::new));
        let mut cluster =
            AttachedCluster { ssh: stores.clone(), timer, ..AttachedCluster::default() };
        for (id, store) in (1..).zip(&self.stores) {
            let address = format!("127.0.0.1:{}", store.port);
            let process = match id {
                2 => Some(store.identity()),
                _ => cluster.find_process(id, &address).expect("found"),
            };
            cluster.stores.insert(id, StorePlace { address, status: None, process });
        }
        let record = OwnRecord::of_run(self.directory.path()).expect("a record");
        let paused =
            PausedProcesses::create(&self.directory.path().join("journal")).expect("a journal");
        let own = Arc::new(OwnProcesses::new(
            crate::kinds::parts::Parts::attached(cluster, record).expect("joined"),
            paused,
        ));
        (SshMachines { stores, here: own.clone() }, own)
    }

    fn states(&self) -> [ProcessState; 3] {
        self.stores.each_ref().map(|it| it.identity().state())
    }
}

#[test]
fn every_way_out_resumes_the_stores() {
    for way in ["resume", "undo", "terminate", "drop", "heal"] {
        let bed = Bed::new(true);
        let (machines, own) = bed.join();
        let seen = machines.control(Control::Pause, &ALL).expect("paused");
        let seen: Vec<_> = seen.iter().map(|it| (it.pid, it.state)).collect();
        assert_eq!(seen, bed.stores.each_ref().map(|it| (Some(it.child.id()), Paused)));
        assert_eq!((bed.states(), own.cluster.deployment.lock().paused().len()), ([Paused; 3], 3));
        assert_eq!(own.paused.resume_all(), [bed.stores[1].identity()]);
        match way {
            "resume" => drop(machines.control(Control::Resume, &ALL).expect("resumed")),
            "drop" => drop((machines, own)),
            "heal" => {
                let left =
                    crate::undo::state::of_directory(bed.directory.path()).expect("a record");
                assert_eq!(left.record.hosts[0].undo(None).expect("undone").len(), 2);
            }
            _ => {
                if way == "undo" {
                    machines.undo_now();
                } else {
                    own.cluster.deployment.lock().terminate();
                }
                assert!(machines.control(Control::Pause, &ALL[..1]).is_err(), "{way}");
            }
        }
        assert_eq!(bed.states(), [Running; 3], "{way}");
    }
}

#[test]
fn a_pause_without_a_response_is_taken_back() {
    let bed = Bed::new(true);
    let (machines, _own) = bed.join();
    let lossy = bed.directory.path().join("lossy");
    fs::write(&lossy, "").expect("written");
    assert!(machines.control(Control::Pause, &ALL).is_err());
    fs::remove_file(lossy).expect("removed");
    assert_eq!(bed.states(), [Running; 3]);
}

#[test]
fn a_host_without_a_timer_gets_no_pause() {
    let bed = Bed::new(false);
    let (machines, _own) = bed.join();
    let why = machines.control(Control::Pause, &ALL).expect_err("refused");
    assert!(why.contains("the undo timer needs a writable /proc"), "{why}");
    assert_eq!(bed.states(), [Running; 3]);
}

#[test]
fn the_timer_here_resumes_a_local_store_only_while_the_tester_has_it_paused() {
    for is_ours in [true, false] {
        let bed = Bed::new(true);
        let (machines, _own) = bed.join();
        let store = bed.stores[1].identity();
        machines.control(Control::Pause, &ALL[1..2]).expect("paused");
        if !is_ours {
            machines.control(Control::Resume, &ALL[1..2]).expect("resumed");
            store.signal(nix::sys::signal::SIGSTOP).expect("the operator pauses it");
            store.await_state(|state| state == Paused, std::time::Duration::from_secs(5));
        }
        // This is what the timer does when its lease expires.
        let left = crate::undo::state::of_directory(bed.directory.path()).expect("a record");
        left.record.hosts[1].undo(None).expect("undone");
        assert_eq!(store.state(), if is_ours { Running } else { Paused });
    }
}

#[test]
fn a_pause_that_an_earlier_release_recorded_without_a_timer_is_healed() {
    let store = Store::start();
    let shell = Shell::local();
    let found = shell.call(&["find_by_port", &store.port.to_string()]).expect("a reply");
    let process = found.processes().next().expect("the store");
    store.identity().signal(nix::sys::signal::SIGSTOP).expect("paused");
    let stored = serde_json::json!({ "login": shell.login, "servers": {}, "paused": { "store-1": process } });
    let host: RecordedHost = serde_json::from_value(stored).expect("an entry");
    assert_eq!(host.undo(None).expect("undone"), ["resumed store-1 on here"]);
    assert_eq!(store.identity().state(), Running);
}

#[test]
fn a_store_is_found_without_ss_and_without_lsof() {
    let store = Store::start();
    for missing in ["ss() { false; }", "ss() { false; }; lsof() { false; }"] {
        let code = format!("{missing}; find_by_port {}", store.port);
        let reply = Shell::local().call(&["eval", &code]).expect("a reply");
        let pids: Vec<_> = reply.processes().map(|it| it.pid).collect();
        assert_eq!(pids, [store.child.id().to_string()], "{missing}");
    }
}

#[test]
fn a_dead_timer_is_replaced_by_one_that_ends_the_pause() {
    let (store, shell) = (Store::start(), Shell::local());
    let code = format!(
        r#"mkdir "$dir"; sh -c 'echo $$' >"$dir/timer"; is_leased 0; write_lease
        identify {0}; pause s {0} $start; rm "$dir/lease"
        within 600 test ! -e "$dir" && state {0} $start"#,
        store.child.id()
    );
    assert_eq!(shell.call(&["eval", &code]).expect("a reply").states(), [Paused, Running]);
}
