//! `--kubernetes` on the three-node Kubernetes of `testbed.sh`, with real TiKV and PD in pods.

use crate::{
    needs,
    place::{
        BINARY, Place,
        tested::{LONG_TIME, has_confirmed, is_tested},
    },
    real_tikv::{binary, kept_on_failure},
};
use judge::{Judging, Verdict};
use nix::{
    sys::signal::{Signal, kill},
    unistd::Pid,
};
use std::{
    fs,
    io::{BufRead, BufReader},
    path::PathBuf,
    process::{Child, Command, Stdio},
    time::Duration,
};

const SCRIPT: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/kubernetes/testbed.sh");
const CLUSTER: &str = "--kubernetes tikv/testbed --image jepsen-tikv:test";
/// Each fault with a part of its effects.
const FAULTS: [(&str, &str); 5] = [
    ("pause@leader", ""),
    ("kill@leader", ""),
    ("delete-pod@follower", ""),
    ("kill@pd-leader", "was down"),
    ("partition@leader", "dropped"),
];
/// Copying and checking the history must leave the cluster most of the CPU.
const LOOK_EVERY: Duration = Duration::from_secs(3);

/// The script, which removes the nodes when its input ends.
struct Bed {
    script: Child,
    directory: PathBuf,
}

impl Bed {
    fn start(place: &Place) -> Self {
        let (directory, mut command) = (place.0.path().join("bed"), Command::new(SCRIPT));
        command.args(["--pds", "1"]).arg(&directory);
        command.args([&binary("TIKV_SERVER"), &binary("PD_SERVER"), BINARY]);
        let script = command.stdin(Stdio::piped()).stdout(Stdio::piped()).spawn();
        let mut bed = Self { script: script.expect("it starts"), directory };
        let mut lines = BufReader::new(bed.script.stdout.as_mut().expect("a pipe")).lines();
        assert!(lines.any(|it| it.expect("text") == "ready"), "testbed.sh failed");
        bed
    }

    /// Starts the tester with the bed's kubectl.
    fn start_tester(&self, place: &Place, arguments: &str) -> Child {
        let path = format!("{}/bin:/usr/bin:/bin", self.directory.display());
        place.spawn(place.command(&format!("{arguments} {CLUSTER}")).env("PATH", path))
    }

    fn kubectl(&self, arguments: &str) -> Result<String, String> {
        let mut kubectl = Command::new(self.directory.join("bin/kubectl"));
        output(kubectl.arg("--namespace=tikv").args(arguments.split(' ')))
    }

    /// Runs a script among each node's mounts, where `/proc` has only that node's processes.
    fn on_nodes(&self, script: &str) -> String {
        let on = |node| {
            let mounts = format!("--mount={}/nodes/node-{node}/mnt", self.directory.display());
            output(Command::new("nsenter").args([&mounts, "sh", "-ec", script])).expect(script)
        };
        (1..=3).map(on).collect()
    }

    fn restart_api(&self) {
        output(Command::new(SCRIPT).arg("--restart-api").arg(&self.directory)).expect("a restart");
    }

    /// Makes each store panic whenever it next starts. TiKV flushes its log after a panic, whereas
    /// it can lose the record of a fatal error.
    fn damage_stores(&self) {
        for store in 0..3 {
            let lock = self.directory.join(format!("volumes/tikv-{store}/raft-engine/LOCK"));
            fs::remove_file(&lock).and_then(|()| fs::create_dir(&lock)).expect("replaced");
        }
    }

    /// The names of all objects of the kinds that the tester creates.
    fn objects(&self) -> String {
        let kinds = "pods,jobs,daemonsets,configmaps,serviceaccounts,roles,rolebindings";
        self.kubectl(&format!("get {kinds} -o name")).expect("objects")
    }

    /// A field of each pod of a component.
    fn pods(&self, component: &str, field: &str) -> String {
        let label = format!("app.kubernetes.io/component={component}");
        self.kubectl(&format!("get pods -l {label} -o jsonpath={{..{field}}}")).expect(field)
    }

    /// Checks the history that the tester's pod has written so far.
    fn assessment(&self) -> Option<Verdict> {
        let history = self.kubectl("exec job/jepsen-tikv-testbed -- cat runs/latest/history.jsonl");
        let copy = self.directory.join("history.jsonl");
        fs::write(&copy, history.ok()?).expect("written");
        judge::check_history(&copy, &Judging::default()).ok()
    }
}

impl Drop for Bed {
    fn drop(&mut self) {
        // Waiting closes the script's input.
        let _ = self.script.wait();
    }
}

fn output(command: &mut Command) -> Result<String, String> {
    let output = command.output().expect("it runs");
    let text = |bytes| String::from_utf8_lossy(bytes).into_owned();
    if output.status.success() { Ok(text(&output.stdout)) } else { Err(text(&output.stderr)) }
}

#[test]
#[ignore = "needs TIKV_SERVER, PD_SERVER and the programs of tests/kubernetes/testbed.sh"]
fn faults_outlast_a_restart_of_the_api_and_leave_nothing_and_a_damaged_store_is_a_crash() {
    needs::root();
    kept_on_failure(|place| {
        let bed = Bed::start(place);
        let objects = bed.objects();
        let (store_pods, pd) = (bed.pods("tikv", "metadata.uid"), bed.pods("pd", "containerID"));

        let test = format!(
            "test --target attach --allow-faults --nemesis {} --workload register --client direct \
             --keys 20 --rate 30 --concurrency 4 --pause-ms-min 2500 --pause-ms-max 3000 --seed 1 \
             --nemesis-interval 2 {LONG_TIME}",
            FAULTS.map(|it| it.0).join(",")
        );
        let mut tester = bed.start_tester(place, &test);
        place.await_during(&mut tester, "a fault", || {
            std::thread::sleep(LOOK_EVERY);
            bed.assessment().is_some_and(|it| !it.nemesis.faults.is_empty())
        });
        bed.restart_api();
        let is_done = |it: Verdict| {
            is_tested(&it) && FAULTS.iter().all(|(name, effect)| has_confirmed(&it, name, effect))
        };
        while !bed.assessment().is_some_and(is_done) {
            assert_eq!(tester.try_wait().expect("a child"), None, "{}", place.said());
            std::thread::sleep(LOOK_EVERY);
        }
        kill(Pid::from_raw(tester.id().cast_signed()), Signal::SIGINT).expect("it runs");
        let code = tester.wait().expect("it exits").code();
        println!("{}", place.said());
        assert_eq!(place.apart_from_interruption(code), Some(0));
        assert!(is_done(place.judgement()));
        assert!(place.said().contains("reconnecting"));

        assert_ne!(bed.pods("tikv", "metadata.uid"), store_pods);
        assert_ne!(bed.pods("pd", "containerID"), pd);
        assert_eq!(
            [bed.pods("pd", "ready"), bed.pods("tikv", "ready")],
            ["true", "true true true"]
        );
        place.await_that("the removal of the tester's objects", || bed.objects() == objects);
        let processes = bed.on_nodes("cat /proc/[0-9]*/stat || true");
        assert_eq!(processes.matches("(tikv-server)").count(), 3, "{processes}");
        assert!(!processes.contains(") T "), "{processes}");
        let tables = "for pod in /run/netns/*; do nsenter --net=$pod nft list tables; done";
        assert_eq!(bed.on_nodes(tables), "");

        bed.damage_stores();
        let test = test.replace(&FAULTS.map(|it| it.0).join(","), "kill-one");
        let (code, said) = place.await_exit(bed.start_tester(place, &test));
        assert!(code == Some(3) && said.contains("CRASHED"), "{said}");
        let logs = fs::read_dir(place.latest().join("logs")).expect("logs").flatten();
        let logs: String = logs.filter_map(|it| fs::read_to_string(it.path()).ok()).collect();
        assert!(logs.contains("IsADirectory") && said.contains("IsADirectory"), "{said}");
        place.await_that("the removal of the tester's objects", || bed.objects() == objects);

        let group = format!("jepsen-tikv-testbed-{}", bed.script.id());
        drop(bed);
        let find = ["/sys/fs/cgroup", "-ignore_readdir_race", "-name", &group];
        assert_eq!(output(Command::new("find").args(find)), Ok(String::new()));
    });
}
