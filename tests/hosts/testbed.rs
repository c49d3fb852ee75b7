//! The hosts of `testbed.sh` with stand-ins on them, and a bystander that must not be harmed.

use crate::{
    needs,
    place::{Place, STAND_IN},
};
use client::PdHttp;
use nix::sched::{CloneFlags, setns};
use serde_json::{Value, json};
use std::{
    fs::{self, File},
    io::{BufRead, BufReader},
    path::PathBuf,
    process::{Child, Command, Stdio},
    time::Duration,
};
use tikv_client::RawClient;
use tokio::runtime::Runtime;

pub const HOSTS: [u32; 4] = [1, 2, 3, 4];
pub const TOPOLOGY: &str = "--topology bed/tiup/storage/cluster/clusters/testbed/meta.yaml";
const PD: &str = "198.18.50.1:2379";
const FOREIGN_TABLE: &str = "table inet other {\n}\n";
/// Prints whatever a fault has left on a host.
const LEFTOVERS: &str = "nft list ruleset; ls -d /run/jepsen-tikv-* /run/blkio/jepsen-tikv-*; \
    cat /sys/fs/cgroup/system.slice/*/io.max; grep -l '^State:.T' /proc/[0-9]*/status; \
    systemctl is-active $(systemctl show --value -p Wants default.target) | grep -vx active";

pub struct Testbed {
    script: Child,
    runtime: Runtime,
    pub place: Place,
}

/// Runs a test on a thread that is in the hosts' network, like everything that it starts.
pub fn with_testbed(test: impl FnOnce(&Testbed) + Send) {
    needs::root();
    std::thread::scope(|scope| {
        let run = scope.spawn(|| {
            let testbed = Testbed::start();
            test(&testbed);
            testbed.assert_unharmed();
        });
        run.join().unwrap_or_else(|panic| std::panic::resume_unwind(panic));
    });
}

impl Testbed {
    fn start() -> Self {
        let place = Place::new();
        let bed = place.0.path().join("bed");
        let mut script =
            Command::new(concat!(env!("CARGO_MANIFEST_DIR"), "/tests/hosts/testbed.sh"));
        script.arg(&bed).args([STAND_IN, STAND_IN]).stdin(Stdio::piped()).stdout(Stdio::piped());
        let (mut script, mut line) = (script.spawn().expect("bash"), String::new());
        BufReader::new(script.stdout.take().expect("a pipe")).read_line(&mut line).expect("read");
        assert_eq!(line, "ready\n", "this test needs systemd, sshd, cgroups and loop devices");
        setns(File::open(bed.join("net")).expect("a link"), CloneFlags::CLONE_NEWNET)
            .expect("root");
        let testbed = Self { script, runtime: Runtime::new().expect("a runtime"), place };
        let pd = PdHttp::new(PD, Duration::from_secs(5)).expect("a client");
        testbed.place.await_that("five stores", || {
            let stores = testbed.runtime.block_on(pd.tikv_stores()).unwrap_or_default();
            stores.iter().filter(|store| store.state == "Up").count() == 5
        });
        testbed.place.await_that("the bystander's write", || {
            let put = async { RawClient::new(vec![PD]).await?.put("app".to_owned(), "data").await };
            testbed.runtime.block_on(put).is_ok()
        });
        for host in HOSTS {
            testbed.on(host, "nft add table inet other");
        }
        testbed
    }

    pub fn path(&self, name: &str) -> PathBuf {
        self.place.0.path().join(name)
    }

    /// A command of the tester, with the flags that reach the hosts.
    pub fn command(&self, arguments: &str) -> Command {
        let mut command = self.place.command(arguments);
        command.args(["--allow-faults", "--ssh-command", "ssh -F bed/ssh_config"]);
        command.env("TIUP_HOME", self.path("bed/tiup"));
        command
    }

    /// Gives every store a replica, so that each writes to its disk and talks to the leader.
    pub fn replicate_everywhere(&self) {
        let pd = PdHttp::new(PD, Duration::from_mins(1)).expect("a client");
        self.runtime.block_on(pd.set_max_replicas(5)).expect("set");
        self.place.await_that("five replicas", || {
            let regions = self.runtime.block_on(pd.regions()).unwrap_or_default();
            regions.first().is_some_and(|it| it.voter_stores().len() == 5)
        });
    }

    /// Replays a schedule of `[name, entry, overlaps]` for at most an hour.
    pub fn replay(&self, nemesis: &str, faults: &[(&str, Value, bool)]) -> Child {
        let flags = "--workload register --keys 10 --concurrency 4 --rate 40 --value-bytes 2000";
        let draw = format!("plan draw --target attach {TOPOLOGY} --nemesis {nemesis} {flags}");
        let drawn =
            self.command(&format!("{draw} --time 3600 --seed 1")).output().expect("it runs");
        let mut plan: Value = serde_json::from_slice(&drawn.stdout)
            .unwrap_or_else(|_| panic!("{}", String::from_utf8_lossy(&drawn.stderr)));
        let mut next_ms = 500;
        let planned = faults.iter().zip(1..).map(|((name, entry, overlaps), number)| {
            // A fault that begins late is delayed further, so the plan leaves time for recovery.
            let (begin_ms, length_ms) = (next_ms, entry["length-ms"].as_u64().expect("a length"));
            next_ms += if *overlaps { 500 } else { length_ms + 1_500 };
            let mut entry = entry.clone();
            entry["begin-ms"] = json!(begin_ms);
            entry["fault"] = json!(name);
            entry["overlaps"] = json!(overlaps);
            entry["draw"] = json!(number);
            entry
        });
        plan["faults"] = planned.collect();
        fs::write(self.path("plan.json"), plan.to_string()).expect("written");
        self.place.spawn(&mut self.command("replay plan.json --tiup-cluster testbed"))
    }

    /// Runs a shell command on a host, and returns its output.
    pub fn on(&self, host: u32, script: &str) -> String {
        let key = "bed/tiup/storage/cluster/clusters/testbed/ssh/id_rsa";
        let mut ssh = Command::new("ssh");
        ssh.args(["-F", "bed/ssh_config", "-i", key, &format!("root@198.18.50.{host}"), script]);
        let output = ssh.current_dir(self.path("")).stdin(Stdio::null()).output().expect("ssh");
        assert_ne!(output.status.code(), Some(255), "{output:?}");
        String::from_utf8_lossy(&output.stdout).into_owned()
    }

    /// Returns true if no host has a trace of a fault, and each still has the bystander's table.
    pub fn is_clean(&self) -> bool {
        HOSTS.iter().all(|host| self.on(*host, LEFTOVERS) == FOREIGN_TABLE)
    }

    fn assert_unharmed(&self) {
        for host in HOSTS {
            assert_eq!(self.on(host, LEFTOVERS), FOREIGN_TABLE, "host {host}");
        }
        let mut keys = Vec::new();
        self.place.await_that("the bystander's scan", || {
            let scan = async {
                RawClient::new(vec![PD]).await?.scan("a".to_owned().."q".to_owned(), 9).await
            };
            self.runtime.block_on(scan).map(|found| keys = found).is_ok()
        });
        assert_eq!(keys, [("app".to_owned(), "data").into()]);
    }
}

impl Drop for Testbed {
    fn drop(&mut self) {
        // This closes the script's input.
        let _ = self.script.wait();
    }
}
