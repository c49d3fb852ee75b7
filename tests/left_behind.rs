//! Kill -9 of every command that starts or disturbs processes, followed by `heal`, after which
//! everything is as before.
//!
//! An embedded cluster, started separately and with a state directory of its own, stands for one
//! that somebody else started: its stores do not end with the tester that stopped them. Each test
//! asserts that `heal`, without arguments and in another folder, resumes the stores, sets
//! `max-replicas` back and deletes the keys; that it reports this once; and that no process is
//! left.

use crate::{
    excerpt,
    place::{
        BINARY, Place,
        cluster::{Cluster, port_offset},
        end_by, outcome,
        tested::LONG_TIME,
    },
    transcript::Transcript,
};
use insta::assert_snapshot;
use nix::{
    sys::signal::{Signal, kill},
    unistd::Pid,
};
use serde_json::Value;
use std::{
    fs::{self, File},
    ops::Deref,
    os::unix::fs::PermissionsExt,
    path::PathBuf,
    process::{Child, Command},
};

/// Flags for faults that begin soon and last long.
const HURT: &str = "--nemesis pause-one --pause-ms-min 60000 --pause-ms-max 90000 --nemesis-interval 1 --keys 20 --rate 30 --concurrency 4";

/// The tester's place, and a foreign cluster.
struct Attached {
    place: Place,
    cluster: Cluster,
}

impl Deref for Attached {
    type Target = Place;

    fn deref(&self) -> &Place {
        &self.place
    }
}

impl Attached {
    fn new() -> Self {
        Self { place: Place::new(), cluster: Cluster::up("--kv 3") }
    }

    /// Returns a command in which `ATTACH` stands for the cluster's flags.
    fn tester(&self, arguments: &str) -> Command {
        self.command(
            &arguments.replace("ATTACH", &format!("--target attach --pd {}", self.cluster.pd)),
        )
    }

    fn start(&self, arguments: &str) -> Child {
        self.spawn(&mut self.tester(arguments))
    }

    fn paused(&self) -> usize {
        self.cluster.place.paused()
    }

    /// Kills a tester once a store is stopped.
    fn kill_when_paused(&self, tester: &mut Child) {
        self.await_during(tester, "a pause", || self.paused() > 0);
        end_by(Signal::SIGKILL, tester);
        await_no_process(self);
        assert!(self.paused() > 0, "the timer has not resumed it yet");
    }

    /// The files of the undo records.
    fn records(&self) -> Vec<PathBuf> {
        let folders = fs::read_dir(self.at("state/jepsen-tikv")).expect("there").flatten();
        let files = folders.map(|folder| folder.path().join("record.json"));
        files.filter(|file| file.exists()).collect()
    }

    /// Keeps the timer of a killed tester from running `heal`, as a reboot would.
    fn disarm_heal(&self) {
        let record = fs::read_to_string(&self.records()[0]).expect("a record");
        let record: Value = serde_json::from_str(&record).expect("JSON");
        let run = record["hosts"][0]["login"]["run"].as_str().expect("this machine");
        let removed = ["/run", "/tmp", "/dev/shm"]
            .map(|folder| fs::remove_file(format!("{folder}/jepsen-tikv-{run}/tester.fault")));
        assert!(removed.iter().any(Result::is_ok), "the timer was not armed: {removed:?}");
    }

    fn max_replicas(&self) -> u64 {
        self.http("GET", "/pd/api/v1/config/replicate", "")["max-replicas"]
            .as_u64()
            .expect("a number")
    }

    fn http(&self, method: &str, path: &str, body: &str) -> Value {
        use std::io::{Read, Write};
        let mut stream = std::net::TcpStream::connect(&self.cluster.pd).expect("PD listens");
        let length = body.len();
        write!(
            stream,
            "{method} {path} HTTP/1.0\r\nHost: {}\r\nContent-Length: {length}\r\n\r\n{body}",
            self.cluster.pd
        )
        .expect("it hears");
        let mut answer = String::new();
        stream.read_to_string(&mut answer).expect("it answers");
        let (_, body) = answer.split_once("\r\n\r\n").expect("an answer");
        serde_json::from_str(body).unwrap_or_default()
    }

    fn keys(&self) -> String {
        self.run(&format!("count --pd {} --prefix jepsen-tikv/", self.cluster.pd))
            .1
            .trim()
            .to_owned()
    }

    /// Heals from another folder. Everything but an operator's own change must be as before, and a
    /// second `heal` must find nothing.
    fn heals(&self, what: &str) {
        self.http("POST", "/pd/api/v1/config", r#"{"max-replicas":2}"#);
        let elsewhere = tempfile::tempdir().expect("a directory");
        let heal = || outcome(self.command("heal").current_dir(elsewhere.path()));
        let (code, said) = heal();
        assert_eq!(code, Some(0), "{what}: {said}");
        let resumed = if what.contains("--ssh") { "resumed store-" } else { "resumed process" };
        assert!(said.contains(resumed) && said.contains("deleted the keys"), "{what}: {said}");
        assert_eq!((self.paused(), self.max_replicas()), (0, 2), "{what}: {said}");
        self.http("POST", "/pd/api/v1/config", r#"{"max-replicas":3}"#);
        assert_eq!(self.keys(), "0", "{what}");
        assert_eq!(heal(), (Some(0), "nothing to heal\n".into()), "{what}");
        // A hidden folder is a record that a killed process had begun to write or to remove.
        let names = fs::read_dir(self.at("state/jepsen-tikv")).expect("there").flatten();
        let names = names.map(|entry| entry.file_name().to_string_lossy().into_owned());
        let left: Vec<String> = names.filter(|name| !name.starts_with('.')).collect();
        assert!(left.is_empty(), "{what}: no record is left: {left:?}");
    }
}

/// Waits until the processes that a killed tester started have ended with it.
fn await_no_process(place: &Place) {
    place.await_that("the end of its processes", || place.all_processes().is_empty());
    // An exiting process loses its command line before its files are closed.
    place.await_that("the release of its records", || {
        let records = fs::read_dir(place.at("state/jepsen-tikv")).into_iter().flatten().flatten();
        let mut locks = records.filter_map(|record| File::open(record.path().join("lock")).ok());
        locks.all(|lock| lock.try_lock().is_ok())
    });
}

#[test]
#[ignore = "long: runs real clusters"]
fn heal_puts_back_what_any_killed_command_changed() {
    let place = Attached::new();
    for arguments in [
        format!("test ATTACH --allow-faults --time 120 {HURT}"),
        format!("test ATTACH --allow-faults --time 120 --rotate-keys 60 {HURT}"),
        "fuzz ATTACH --allow-faults --runs 1 --seed 1 --fuzz-profile small.toml".to_owned(),
        "scenario one-store ATTACH --allow-faults --keys 50".to_owned(),
    ] {
        let small = "faults = [\"pause-one\"]\nkeys = [5, 20]\ntime-ms = [60000, 60000]\npause-ms = [50000, 50001]\n\
                     interval-ms = [1000, 1000]\nclients = [2, 4]\nrate = [60, 60]\n";
        fs::write(place.at("small.toml"), small).expect("written");
        let mut tester = place.start(&arguments);
        place.kill_when_paused(&mut tester);
        place.heals(&arguments);
    }
}

#[test]
#[ignore = "long: runs real clusters"]
fn heal_puts_back_what_a_killed_replay_or_shrink_changed() {
    let place = Attached::new();
    let (code, plan) =
        outcome(&mut place.tester(&format!("plan draw ATTACH --allow-faults --time 120 {HURT}")));
    assert_eq!(code, Some(0), "{plan}");
    fs::write(place.at("plan.json"), &plan).expect("written");
    for command in ["replay plan.json", "replay plan.json --times 2", "shrink plan.json"] {
        let mut tester =
            place.start(&format!("{command} --pd {} --allow-faults", place.cluster.pd));
        place.kill_when_paused(&mut tester);
        place.heals(command);
    }
}

#[test]
#[ignore = "long: runs real clusters"]
fn heal_restores_max_replicas_that_a_fault_raised() {
    let place = Attached::new();
    place.http("POST", "/pd/api/v1/config", r#"{"max-replicas":1}"#);
    let faults = HURT.replace("pause-one", "replicas,pause-one");
    let mut tester = place.start(&format!("test ATTACH --allow-faults --time 600 {faults}"));
    place.kill_when_paused(&mut tester);
    place.disarm_heal();
    assert_eq!(place.max_replicas(), 3);
    let (code, said) = place.run("heal");
    assert_eq!((code, place.max_replicas()), (Some(0), 1), "{said}");
}

#[test]
#[ignore = "long: runs real clusters"]
fn only_a_run_on_the_same_cluster_heals_it_and_an_operators_setting_stays() {
    let place = Attached::new();
    place.http("POST", "/pd/api/v1/config", r#"{"max-replicas":1}"#);
    let faults = HURT.replace("pause-one", "replicas,pause-one");
    let mut tester = place.start(&format!("test ATTACH --allow-faults --time 600 {faults}"));
    place.kill_when_paused(&mut tester);
    place.disarm_heal();
    let small = "--nemesis none --keys 5 --rate 20 --time 1";
    let (_, said) = place.run(&format!("test --stores 1 --replicas 1 {small}"));
    assert!(said.contains("left changes on an attached cluster"), "{said}");
    assert_eq!(place.max_replicas(), 3, "{said}");
    place.http("POST", "/pd/api/v1/config", r#"{"max-replicas":2}"#);
    let (_, said) = outcome(&mut place.tester(&format!("plan draw ATTACH {small}")));
    assert!(said.contains("deleted the keys") && said.contains("kept max-replicas at 2"), "{said}");
    assert_eq!(place.max_replicas(), 2, "{said}");
}

/// The user's own commands, which kill and start stores of the foreign cluster.
fn commands(place: &Attached) -> [String; 2] {
    ["kill", "start"].map(|act| {
        let (state, flags) = (place.cluster.place.at("state"), place.cluster.flags());
        format!(
            "env XDG_STATE_HOME={} {BINARY} cluster {act} store-{{store}} {flags}",
            state.display()
        )
    })
}

/// A tester of a foreign cluster with the user's commands for kills.
fn killing(place: &Attached, arguments: &str) -> Command {
    let [kill, start] = commands(place);
    let mut command = place.tester(arguments);
    command.args(["--kill-command", &kill, "--start-command", &start]);
    command
}

#[test]
#[ignore = "long: runs real clusters"]
fn stores_of_others_are_killed_and_started_by_the_users_commands() {
    let place = Attached::new();
    let arguments = "test ATTACH --allow-faults --nemesis kill-one,kill-all --rate 30 --concurrency 4 --keys 20 \
                 --pause-ms-min 1000 --pause-ms-max 2000 --nemesis-interval 1 --seed 1";
    let tester = place.spawn(&mut killing(&place, &format!("{arguments} {LONG_TIME}")));
    let said = place.ends_valid(tester, &[("kill-one", ""), ("kill-all", "")]);
    assert!(said.contains("will kill stores with `env <hidden-"), "{said}");
    // A plan does not choose commands.
    let plan = place.at("runs/latest/plan.json").display().to_string();
    let (code, said) =
        place.run(&format!("replay {plan} --pd {} --allow-faults", place.cluster.pd));
    assert_eq!(code, Some(64), "{said}");
    assert!(said.contains("--kill-command 'env <hidden-") && !said.contains(BINARY), "{said}");
}

/// Kills a tester once `./ctl` has killed stores. That script notes each start in the file `starts`.
/// It fails once if the file `broken` exists.
fn kill_after_kills(place: &Attached, nemesis: &str) {
    let [kill, start] = commands(place).map(|command| command.replace("{store}", "$2"));
    let script = format!(
        "[ $1 = start ] || exec {kill}\n! rm broken || exit 255\necho $2 >>starts\nexec {start}\n"
    );
    fs::write(place.at("ctl"), script).expect("written");
    let mut test = place.tester(&format!(
        "test ATTACH --allow-faults --time 120 {}",
        HURT.replace("pause-one", nemesis)
    ));
    test.args(["--kill-command", "sh ./ctl kill {store}"]);
    // Only the run has this shell on its PATH, and `heal` must find it all the same.
    let programs = place.at("programs");
    fs::create_dir(&programs).expect("created");
    std::os::unix::fs::symlink("/bin/sh", programs.join("own-sh")).expect("linked");
    test.env("PATH", format!("{}:{}", programs.display(), std::env::var("PATH").expect("a PATH")));
    test.args(["--start-command", "own-sh ./ctl start {store}"]);
    let mut tester = place.spawn(&mut test);
    place.await_output(&mut tester, "killed store");
    end_by(Signal::SIGKILL, &mut tester);
}

#[test]
#[ignore = "long: runs real clusters"]
fn heal_starts_what_a_killed_tester_killed_by_the_users_command() {
    let place = Attached::new();
    kill_after_kills(&place, "kill-one");
    let runs = || place.cluster.place.servers().len();
    let before = runs();
    let elsewhere = tempfile::tempdir().expect("a directory");
    let (code, said) = outcome(place.command("heal").current_dir(elsewhere.path()));
    assert_eq!(code, Some(0), "{said}");
    let started = excerpt::message(&said, "restarted store-");
    assert_snapshot!("store_started_by_heal", excerpt::without_numbers(&started));
    assert_eq!(runs(), before + 1, "{said}");
    assert_eq!(place.run("heal"), (Some(0), "nothing to heal\n".into()));
}

#[test]
#[ignore = "long: runs real clusters"]
fn the_timer_starts_killed_stores_unless_they_are_up() {
    let place = Attached::new();
    let servers = place.cluster.place.servers().len();
    kill_after_kills(&place, "kill-all");
    fs::write(place.at("broken"), "").expect("written");
    place.cluster.place.expect(&format!("cluster start store-2 {}", place.cluster.flags()), 0);
    place.await_that("the timer", || place.records().is_empty());
    assert_eq!(place.cluster.place.servers().len(), servers);
    let starts = fs::read_to_string(place.at("starts")).expect("the command has run");
    let mut started: Vec<&str> = starts.lines().collect();
    started.sort_unstable();
    assert_eq!(started, ["1", "3"]);
    assert!(!place.at("broken").exists(), "one start has failed, and was retried");
    assert_eq!(place.keys(), "0");
}

#[test]
fn commands_for_kills_are_refused_without_each_other_or_without_a_store() {
    let test = "test --target attach --pd 127.0.0.1:1 --allow-faults";
    assert_snapshot!(Transcript::of_usage_errors(&[
        &format!("{test} --kill-command 'x {{store}}'"),
        &format!("{test} --kill-command x --start-command 'y {{store}}'"),
        &format!("{test} --kill-command \"'{{store}}\" --start-command 'y {{store}}'"),
    ]));
}

/// The ssh command, which resumes nothing before the file `go` exists. It creates `held` when it
/// holds such a request back.
const SSH: &str = r#"#!/bin/sh
[ "$1" != -G ] || { echo "hostname 127.0.0.1"; exit; }
script=$(cat)
case "$script" in
*" resume store-"*) if [ ! -e FOLDER/go ]; then
    : >FOLDER/held
    while [ ! -e FOLDER/go ]; do sleep 0.1; done
    exit 255
  fi ;;
esac
while [ "$1" != -- ]; do shift; done
shift 2
cd / && printf '%s\n' "$script" | "$@"
"#;

/// Writes that command, and returns the flags that use it.
fn over_ssh(place: &Place) -> String {
    let folder = place.path().display().to_string();
    fs::write(place.at("ssh"), SSH.replace("FOLDER", &folder)).expect("written");
    fs::set_permissions(place.at("ssh"), fs::Permissions::from_mode(0o755)).expect("executable");
    format!("--ssh 127.0.0.1 --ssh-command {folder}/ssh")
}

#[test]
#[ignore = "long: runs real clusters"]
fn a_host_behind_ssh_keeps_a_pause_only_while_the_tester_lives() {
    let place = Attached::new();
    let ssh = over_ssh(&place);
    let mut tester = place.start(&format!("test ATTACH --allow-faults --time 600 {HURT} {ssh}"));
    place.await_during(&mut tester, "a pause", || place.paused() > 0);
    std::thread::sleep(targets::remote::shell::LEASE * 5 / 4);
    assert_eq!(place.paused(), 1, "the lease is renewed");
    place.kill_when_paused(&mut tester);
    place.await_that("the host's timer", || place.paused() == 0);
    assert_healed(&place, "--ssh");
}

#[test]
#[ignore = "long: runs real clusters, and needs root"]
fn a_host_without_a_writable_directory_gets_no_pause() {
    crate::needs::root();
    let place = Attached::new();
    let ssh = over_ssh(&place);
    for (options, cause) in [("ro", "Read-only file system"), ("size=4k", "No space left")] {
        let mounts =
            format!("for it in /run /tmp /dev/shm; do mount -t tmpfs -o {options} none $it; done");
        let login = format!("#!/bin/sh\nexec unshare --mount sh -ec '{mounts}; sh -s'\n");
        fs::write(place.at("ssh"), login).expect("written");
        let test = format!("test ATTACH --allow-faults --time 600 {HURT} {ssh}");
        let (code, said) = outcome(&mut place.tester(&test));
        assert_eq!(code, Some(64), "{said}");
        assert!(said.contains("needs a writable") && said.contains(cause), "{said}");
    }
}

#[test]
#[ignore = "long: runs real clusters"]
fn stores_behind_ssh_are_paused_between_kills_by_the_users_commands() {
    let place = Attached::new();
    fs::write(place.at("go"), "").expect("written");
    let arguments = format!(
        "test ATTACH --allow-faults --nemesis kill-all,pause-two --rate 30 --concurrency 4 --keys 20 \
         --pause-ms-min 1000 --pause-ms-max 2000 --nemesis-interval 1 --seed 1 {LONG_TIME} {}",
        over_ssh(&place)
    );
    let mut tester = place.spawn(&mut killing(&place, &arguments));
    place.await_output(&mut tester, "restarted stores");
    place.await_during(&mut tester, "a pause of new processes", || place.paused() == 2);
    place.ends_valid(tester, &[("kill-all", ""), ("pause-two", "")]);
    assert_eq!(place.run("heal"), (Some(0), "nothing to heal\n".into()));
}

#[test]
#[ignore = "long: runs real clusters"]
fn heal_puts_back_what_a_killed_target_check_changed() {
    let place = Attached::new();
    let arguments = format!("target-check ATTACH --allow-faults {}", over_ssh(&place));
    let mut tester = place.start(&arguments);
    // An ssh command that had only just started would find `go`, and resume the store.
    place.await_during(&mut tester, "the request to resume", || place.at("held").exists());
    end_by(Signal::SIGKILL, &mut tester);
    // Processes that the tester was about to resume stay paused.
    fs::write(place.at("go"), "").expect("written");
    await_no_process(&place);
    assert!(place.paused() > 0, "the timer has not resumed it yet");
    place.heals(&arguments);
}

/// Asserts that no process is left, and that `heal` reports something once at most.
fn assert_healed(place: &Place, what: &str) {
    await_no_process(place);
    place.expect("heal", 0);
    assert_eq!(place.expect("heal", 0), "nothing to heal\n", "{what}");
    assert_eq!(place.all_processes(), [], "{what}");
}

#[test]
#[ignore = "long: runs real clusters"]
fn nothing_is_left_of_what_a_killed_command_started_itself() {
    for arguments in [
        "self-test --only stale-read --jobs 2 --seed 1".to_owned(),
        format!("test --time 120 --stores 3 {HURT}"),
        format!("test --time 120 --rotate-keys 60 --stores 3 {HURT}"),
        format!(
            "test --target binaries --tikv-server ./tikv-server --pd-server ./pd-server --time 120 \
             --stores 3 {HURT}"
        ),
        "scenario one-store --keys 50".to_owned(),
    ] {
        let home = Place::new();
        home.programs();
        let mut tester = home.start(&arguments);
        home.await_during(&mut tester, "a pause", || home.paused() > 0);
        end_by(Signal::SIGKILL, &mut tester);
        assert_healed(&home, &arguments);
    }
}

#[test]
#[ignore = "long: runs real clusters"]
fn nothing_is_left_of_what_was_killed_at_its_start() {
    for arguments in [
        "self-test --quick --jobs 1 --seed 1",
        "target-check --stores 3",
        "target-check --target binaries --tikv-server ./tikv-server --pd-server ./pd-server --stores 3",
        "fuzz --runs 1 --seed 1",
        &format!("cluster up --kv 3 --without-monitor --port-offset {}", port_offset()),
    ] {
        let home = Place::new();
        home.programs();
        let mut tester = home.start(arguments);
        home.await_during(&mut tester, "a store", || home.processes().len() > 1);
        end_by(Signal::SIGKILL, &mut tester);
        assert_healed(&home, arguments);
    }
}

#[test]
#[ignore = "long: runs real clusters"]
fn a_killed_supervisor_takes_its_paused_stores_along() {
    let home = Place::new();
    let run = |arguments: &str| home.expect(arguments, 0);
    run(&format!(
        "cluster up --kv 3 -d --without-monitor --tag own --port-offset {}",
        port_offset()
    ));
    run("cluster pause store-2");
    let status: Value = serde_json::from_str(&run("cluster status --json")).expect("JSON");
    let supervisor = status["supervisor_pid"].as_i64().and_then(|pid| i32::try_from(pid).ok());
    kill(Pid::from_raw(supervisor.expect("a PID")), Signal::SIGKILL).expect("it runs");
    assert_healed(&home, "cluster up --detach");
    run(&format!(
        "cluster up --kv 3 -d --without-monitor --tag own --port-offset {}",
        port_offset()
    ));
    run("cluster down");
    assert_healed(&home, "cluster down");
}

/// The process of the night dies, and the run that it started dies with it.
#[test]
#[ignore = "long: runs real clusters"]
fn a_killed_night_is_healed_by_heal_and_by_the_same_night() {
    let place = Attached::new();
    let settings = format!(
        "budget = \"900\"\ntime = \"120\"\nself-test = \"quick\"\nworkloads = [\"register --keys 20 --rate 30 --concurrency 4\"]\n\
         nemeses = [\"pause-one --pause-ms-min 60000 --pause-ms-max 90000 --nemesis-interval 1\"]\n\
         targets = [\"attach --pd {} --allow-faults\"]\nprofiles = [\"fast\"]\nclients = [\"direct\"]\n",
        place.cluster.pd
    );
    fs::write(place.at("nightly.toml"), settings).expect("written");
    let command = "nightly --config nightly.toml --seed 7 --out nights";
    // The self-test is skipped here: the journal says that it passed.
    let mut night = place.start(command);
    let journal = || place.at("nights/latest/journal.jsonl");
    let begun = || fs::read_to_string(journal()).is_ok_and(|it| it.contains("begun"));
    place.await_that("the journal", begun);
    end_by(Signal::SIGKILL, &mut night);
    await_no_process(&place);
    let row = r#"{"ended":{"label":"self-test-1","kind":"self-test","command":"x","seed":7,"outcome":"valid","exit_code":0,"reasons":[],"seconds":1.0,"measured":null,"run":null,"archive":null}}"#;
    let text = fs::read_to_string(journal()).expect("a journal");
    fs::write(journal(), format!("{text}{row}\n")).expect("written");

    let mut night = place.start(command);
    place.kill_when_paused(&mut night);
    place.heals("nightly");

    // The next night command heals before it removes the record.
    let mut night = place.start(command);
    place.kill_when_paused(&mut night);
    let mut night = place.start(command);
    place.await_output(&mut night, "deleted the keys");
    assert!(place.said().contains("resumed process"), "{}", place.said());
    place.kill_when_paused(&mut night);
    place.heals("nightly again");
}

#[test]
#[ignore = "long: runs real clusters"]
fn another_cluster_at_the_same_address_is_left_as_it_is() {
    let place = Attached::new();
    let mut tester = place.start(&format!("test ATTACH --allow-faults --time 120 {HURT}"));
    place.kill_when_paused(&mut tester);
    // The record is changed as if another cluster had taken the address since.
    let record = place.records().pop().expect("one");
    let text = fs::read_to_string(&record).expect("there");
    let mut said: Value = serde_json::from_str(&text).expect("JSON");
    said["attached"]["cluster-id"] = 1.into();
    fs::write(&record, said.to_string()).expect("written");
    let before = place.keys();
    place.http("POST", "/pd/api/v1/config", r#"{"max-replicas":2}"#);
    let (code, said) = place.run("heal");
    assert_eq!(code, Some(74), "{said}");
    assert_eq!(place.paused(), 0, "{said}");
    let error = excerpt::error(&said.replace(&place.cluster.pd, "[pd]"));
    assert_snapshot!("another_cluster", excerpt::without_numbers(&error));
    assert_eq!((place.keys(), place.max_replicas()), (before, 2));
    assert!(record.exists(), "it is known until somebody decides");
    place.http("POST", "/pd/api/v1/config", r#"{"max-replicas":3}"#);
}

/// Earlier releases recorded the whole prefix, which an edited plan could leave empty.
#[test]
#[ignore = "long: runs real clusters"]
fn an_earlier_releases_record_deletes_no_keys_of_others() {
    let place = Attached::new();
    for prefix in ["", "jepsen-tikv/"] {
        let mut tester = place.start(&format!("test ATTACH --allow-faults --time 120 {HURT}"));
        place.kill_when_paused(&mut tester);
        let file = place.records().pop().expect("one");
        let text = fs::read_to_string(&file).expect("there");
        let mut record: Value = serde_json::from_str(&text).expect("JSON");
        // The killed run's part now stands for that of another run.
        let part = std::mem::replace(&mut record["attached"]["prefix"], prefix.into());
        record.as_object_mut().expect("fields").remove("working-directory");
        fs::write(&file, record.to_string()).expect("written");
        place.expect("heal", 0);
        let part = part.as_str().expect("a prefix");
        let count = place.expect(&format!("count --pd {} --prefix {part}", place.cluster.pd), 0);
        assert_eq!((count.trim(), place.records().len()), ("20", 0), "{prefix:?}");
    }
}

/// The processes that a playground's tiup started do not end with it.
#[test]
#[ignore = "long: runs real clusters"]
fn what_a_killed_playground_left_running_is_ended() {
    let folder = Place::new();
    folder.programs();
    let tiup = folder.path().join("tiup");
    fs::write(&tiup, include_str!("stand_ins/tiup")).expect("written");
    fs::set_permissions(&tiup, fs::Permissions::from_mode(0o755)).expect("executable");
    let inherited = std::env::var("PATH").unwrap_or_default();
    let tester = |arguments: &str| {
        let mut command = folder.command(arguments);
        command.env("PATH", format!("{}:{inherited}", folder.path().display()));
        command.env("BIN", folder.path());
        // The stand-in's data is below this folder, so that it is removed with the rest.
        command.env("TMPDIR", folder.path());
        command
    };
    let left = || folder.servers();
    for stores in [0, 3] {
        let mut run =
            tester("test --target playground --stores 3 --time 120 --nemesis none --keys 10");
        let mut run = folder.spawn(&mut run);
        // The tester is killed while tiup starts PD, or when everything serves.
        folder.await_that("a server", || left().len() > stores);
        if stores > 0 {
            let latest = folder.path().join("runs/latest/history.jsonl");
            folder.await_that("a history", || latest.exists());
        }
        end_by(Signal::SIGKILL, &mut run);
        assert!(!left().is_empty(), "the stand-in's processes go on");
        let output = tester("heal").output().expect("it runs");
        let said = String::from_utf8_lossy(&[output.stdout, output.stderr].concat()).into_owned();
        assert_eq!(output.status.code(), Some(0), "{said}");
        // The kernel kills the servers when the playground dies, which can take a moment.
        folder.await_that("the end of the servers", || left().is_empty());
    }
}

#[test]
fn a_living_tester_is_left_alone_and_its_state_directory_must_be_its_own() {
    let folder = Place::new();
    let tester = |arguments: &str| folder.command(arguments);
    let up = &format!(
        "cluster up --kv 1 -d --without-monitor --tag own --port-offset {}",
        port_offset()
    );
    let up = tester(up).output().expect("it runs");
    assert!(up.status.success(), "{up:?}");
    let heal = tester("heal").output().expect("it runs");
    let said = String::from_utf8_lossy(&heal.stdout).into_owned();
    assert!(heal.status.success(), "{said}");
    assert_snapshot!("living_supervisor", excerpt::message(&said, "supervisor"));
    assert!(tester("cluster pause store-1").output().expect("it runs").status.success());
    let down = tester("cluster down").output().expect("it runs");
    assert!(down.status.success(), "{down:?}");

    let state = folder.path().join("state/jepsen-tikv");
    fs::set_permissions(&state, fs::Permissions::from_mode(0o777)).expect("set");
    for arguments in ["heal", "test --time 1 --keys 5", "cluster up --kv 1 -d"] {
        let refused = tester(arguments).output().expect("it runs");
        let said = String::from_utf8_lossy(&refused.stderr).into_owned();
        assert_eq!(refused.status.code(), Some(74), "{arguments}: {said}");
        assert_snapshot!("open_state_directory", excerpt::error(&said));
    }
}
