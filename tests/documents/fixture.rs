//! The folder in which documented commands are run, with everything that they name.
//!
//! In: a shell's command line. Out: its exit code and output.

use super::shortened::Way;
use crate::place::{
    BINARY, Place,
    cluster::{pd_address, port_offset},
    end_by,
    tested::{is_invalid, is_tested, transactions_ok},
};
use nix::sys::signal::Signal;
use std::{
    fs,
    os::unix::fs::{PermissionsExt, symlink},
};

/// A profile for `fuzz` with small plans.
const PROFILE: &str = "stores = [3, 3]\nkeys = [20, 20]\nclients = [2, 2]\nidle-clients = [0, 0]\n\
    rate = [100, 100]\ntime-ms = [3000, 3000]\ninterval-ms = [500, 500]\npause-ms = [300, 500]\n\
    workloads = ['register']\nfaults = ['pause-one']\n";
/// A history of a register, as Jepsen writes it.
const EDN: &str = "{:process 0, :type :invoke, :f :write, :value 1}\n{:process 0, :type :ok, :f :write, :value 1}\n\
                   {:process 1, :type :invoke, :f :read, :value nil}\n{:process 1, :type :ok, :f :read, :value 1}\n";

/// The folder.
pub struct Fixture {
    place: Place,
    /// The run that `runs/latest` is, for every command anew.
    run: std::path::PathBuf,
}

impl Fixture {
    pub fn new() -> Self {
        let place = Place::new();
        let at = |name: &str| place.at(name);
        for folder in
            ["bin", "home/.local/share/bash-completion/completions", "home/.zfunc", "docs"]
        {
            fs::create_dir_all(at(folder)).expect("made");
        }
        symlink(BINARY, at("bin/jepsen-tikv")).expect("a link");
        place.programs();
        let tiup = include_str!("../stand_ins/tiup");
        for (name, text) in [("tiup", tiup), ("xdg-open", "#!/bin/sh\n")] {
            let program = at("bin").join(name);
            fs::write(&program, text).expect("written");
            fs::set_permissions(&program, fs::Permissions::from_mode(0o755)).expect("executable");
        }
        for (name, text) in [
            ("small.toml", PROFILE),
            ("nightly.toml", "workloads = [\"register\"]\n"),
            ("jepsen-tikv.toml", "[test]\nkeys = 50\n"),
            ("history.edn", EDN),
            ("production.toml", "[raftstore]\ncapacity = \"2GB\"\n"),
            ("pd.toml", "[replication]\nmax-replicas = 3\n"),
        ] {
            fs::write(at(name), text).expect("written");
        }
        // `coverage` counts only runs on correct clusters.
        let simulate = "simulate --rate 200 --seed 1 --stores 3";
        place.expect(&format!("{simulate} --nemesis pause-leader --keys 20 --time 16"), 0);
        let defect = "--workload register --defect failed-cas-writes --keys 2 --nemesis none";
        place.expect(&format!("{simulate} {defect} --time 3"), 1);
        let fixture = Self { run: fs::read_link(place.latest()).expect("a link"), place };
        // The plan.json that other commands write.
        fixture.expect("cp runs/latest/plan.json plan.json", 0);
        fixture
    }

    /// Makes everything as a command expects it. Returns PD's address if it needs a cluster.
    pub fn prepare(&self, command: &str) -> Option<String> {
        let _ = fs::remove_file(self.place.latest());
        symlink(&self.run, self.place.latest()).expect("a link");
        self.place.run("cluster down --all");
        let needs_cluster = command.contains(":2379")
            || command.starts_with("jepsen-tikv cluster") && !command.contains(" up ");
        let up = || format!("cluster up --kv 3 --detach --port-offset {}", port_offset());
        let pd = needs_cluster.then(|| pd_address(&self.place.expect(&up(), 0)).expect("PD"));
        if command.starts_with("jepsen-tikv cluster start") {
            self.place.expect("cluster kill store-2", 0);
        } else if command.starts_with("jepsen-tikv check --merge") {
            for shard in [1, 2] {
                let check = format!("jepsen-tikv check runs/latest --json --shard {shard}/2");
                self.execute(&format!("{check} > shard-{shard}.json"), Way::Run);
            }
        }
        pd
    }

    /// Runs a command through a shell, and ends it in this way.
    pub fn execute(&self, command: &str, way: Way) -> (Option<i32>, String) {
        let (place, inherited) = (&self.place, std::env::var("PATH").unwrap_or_default());
        let mut shell = place.wrapper("sh");
        shell.args(["-c", &format!("exec {command}")]);
        shell.env("PATH", format!("{}:{inherited}", place.at("bin").display()));
        let mut child = place.spawn(shell.env("HOME", place.at("home")).env("BIN", place.path()));
        match way {
            Way::Run => place.await_exit(child),
            Way::UntilTested => place.interrupt_when(child, is_tested),
            Way::UntilTransactions(count) => {
                place.interrupt_when(child, |it| is_tested(it) && transactions_ok(it) >= count)
            }
            Way::UntilInvalid => place.interrupt_when(child, is_invalid),
            Way::UntilPrinted(words) => {
                place.await_output(&mut child, words);
                (end_by(Signal::SIGINT, &mut child), place.said())
            }
        }
    }

    fn expect(&self, command: &str, code: i32) {
        let (ended, said) = self.execute(command, Way::Run);
        assert_eq!(ended, Some(code), "{command}: {said}");
    }
}

impl Drop for Fixture {
    fn drop(&mut self) {
        self.place.run("cluster down --all");
    }
}
