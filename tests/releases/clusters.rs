//! Embedded clusters that a release created, loaded and shut down, and what it left to undo.

use super::{
    AFTER_FIRST, FIRST, RELEASES,
    fixture::{Fixture, http_get},
    json_fields::{assert_documented_kept, assert_fields_kept, assert_metrics_kept},
};
use client::{DirectClient, DirectOptions, RawKv, RequestOutcome};
use histories::{Answer, Operation};
use serde_json::{Value, json};
use std::{
    fs::{self, File, Permissions},
    os::unix::fs::{PermissionsExt, symlink},
    process::{Command, Stdio},
    time::Duration,
};

const DIRECTORY: &str = "runs/clusters/old";
const UNKNOWN: i32 = 2;
/// The number of keys that `load` wrote.
const LOADED: usize = 50;

/// The recorded cluster. It is shut down when this is dropped.
struct Cluster(Fixture);

impl Cluster {
    fn of(release: &'static str) -> Self {
        Self(Fixture::of(release, "cluster"))
    }

    #[track_caller]
    fn up(&self, code: i32) {
        let host = self.0.host;
        self.0.run(&format!("cluster up --tag old --host {host} --without-monitor --detach"), code);
    }

    fn status(&self) -> Value {
        serde_json::from_str(&self.0.run("cluster status --tag old --json", 0)).expect("JSON")
    }

    fn pd(&self) -> String {
        self.status()["pd"].as_str().expect("an address").to_owned()
    }

    /// Executes an operation, again if it fails: leaders may still be moving after the start.
    fn execute(&self, operation: &Operation) -> Answer {
        let runtime = tokio::runtime::Runtime::new().expect("a runtime");
        let _entered = runtime.enter();
        let client = DirectClient::new(vec![self.pd()], DirectOptions::default());
        let mut answer = None;
        self.0.place.await_that("a response", || {
            let reply = runtime.block_on(client.execute(operation, Duration::from_secs(10)));
            if let RequestOutcome::Ok(ok) = reply.outcome {
                answer = Some(ok);
            }
            answer.is_some()
        });
        answer.expect("it came")
    }

    /// Returns the values of the keys that begin with a prefix.
    fn values(&self, prefix: &str) -> Vec<Vec<u8>> {
        let (start, end) = (prefix.into(), Some(format!("{prefix}~").into()));
        let scan = Operation::Scan { start, end, limit: 1000, reverse: false, key_only: false };
        let Answer::Scanned(pairs) = self.execute(&scan) else { panic!("not a scan's response") };
        pairs.into_iter().map(|(_, value)| value).collect()
    }

    fn edit(&self, file: &str, change: impl FnOnce(&mut Value)) {
        let path = self.0.at(format!("{DIRECTORY}/{file}"));
        let mut document = self.0.json(&path);
        change(&mut document);
        fs::write(path, document.to_string()).expect("written");
    }
}

impl Drop for Cluster {
    fn drop(&mut self) {
        let _ = self.0.place.run("cluster down --tag old");
    }
}

#[test]
fn an_old_cluster_starts_with_its_data_fields_and_metrics() {
    for release in RELEASES {
        let cluster = Cluster::of(release);
        let fixture = &cluster.0;
        let read = |file| fixture.text(format!("{DIRECTORY}/{file}"));
        let files = ["spec.json", "cluster.json"].map(|file| (file, read(file)));
        assert_eq!(cluster.status()["life"], "down", "{release}");
        fixture.run("cluster down --tag old", 0);

        cluster.up(0);
        let values = cluster.values("usertable");
        assert_eq!(values.len(), LOADED, "{release}");
        assert!(values.iter().all(|value| value.len() >= 16), "{release}");
        for (file, old) in files {
            assert_documented_kept(file, &old, &read(file), &[]);
        }
        let status = cluster.status();
        let spec = fixture.json(format!("{DIRECTORY}/spec.json"));
        assert_eq!(spec["supervisor"]["pid"], status["supervisor_pid"]);
        assert_documented_kept(release, &fixture.text("status.out"), &status.to_string(), &[]);
        let names = |status: &serde_json::Value| -> Vec<serde_json::Value> {
            let instances = status["instances"].as_array().expect("instances").iter();
            instances.map(|it| json!([it["name"], it["store_id"]])).collect()
        };
        assert_eq!(names(&status), names(&fixture.json("status.out")), "{release}");
        let store = status["instances"][1]["status_address"].as_str().expect("an address");
        for (file, address) in [("pd-metrics.out", &*cluster.pd()), ("store-metrics.out", store)] {
            let metrics = http_get(address, "/metrics").expect("metrics");
            assert_metrics_kept(file, &fixture.text(file), &metrics);
        }
    }
}

#[test]
#[ignore = "long: starts a cluster twice"]
fn an_adopted_cluster_accepts_a_ttl_and_starts_again() {
    let cluster = Cluster::of(FIRST);
    cluster.up(0);
    cluster.0.run("cluster down --tag old", 0);
    assert_eq!(cluster.0.json(format!("{DIRECTORY}/spec.json")).get("supervisor"), None);
    cluster.up(0);
    cluster.execute(&Operation::Put { key: b"ttl".into(), value: b"v".into(), ttl_s: Some(3600) });
    assert_eq!(cluster.values("ttl"), [b"v"]);
    assert_eq!(cluster.values("usertable").len(), LOADED);
}

#[test]
fn an_old_cluster_can_be_removed() {
    for release in RELEASES {
        let fixture = Fixture::of(release, "cluster");
        fixture.run("cluster clean --tag old", 0);
        assert!(!fixture.at(DIRECTORY).exists(), "{release}");
    }
}

#[test]
fn adoption_signals_no_process_that_the_directory_names() {
    let cluster = Cluster::of(FIRST);
    // It exits when its input closes, however the test ends.
    let mut bystander = Command::new("cat").stdin(Stdio::piped()).spawn().expect("cat starts");
    let identity = targets::process::ProcessIdentity::of(bystander.id()).expect("it runs");
    cluster.edit("spec.json", |spec| spec["supervisor"] = json!(identity));
    cluster.edit("cluster.json", |file| file["pd"]["process"] = json!(identity));
    cluster.0.run("cluster down --tag old", 0);
    cluster.up(0);
    cluster.0.run("cluster down --tag old", 0);
    assert_eq!(identity.state(), nemesis::ProcessState::Running);
    assert!(bystander.wait().expect("it exits").success());
}

#[test]
fn a_directory_that_is_unsafe_or_in_use_is_not_adopted() {
    type Change = fn(&Cluster) -> Option<File>;
    let changes: [Change; 5] = [
        |Cluster(it)| {
            symlink(it.at("count.out"), it.at(DIRECTORY).join("data/store-1/link")).ok().and(None)
        },
        |Cluster(it)| {
            fs::hard_link(it.at("count.out"), it.at(DIRECTORY).join("logs/link.log")).ok().and(None)
        },
        |Cluster(it)| {
            fs::set_permissions(it.at(DIRECTORY), Permissions::from_mode(0o777)).ok().and(None)
        },
        |cluster| {
            // Not an address, so that nothing can be contacted even if the check fails.
            cluster.edit("data/pd1/state.json", |pd| pd["stores"][0]["address"] = json!("?"));
            None
        },
        // The release's supervisor holds this lock while the cluster runs.
        |Cluster(it)| File::open(it.at(DIRECTORY).join("lock")).ok().filter(|it| it.lock().is_ok()),
    ];
    for change in changes {
        let cluster = Cluster::of(FIRST);
        let _held = change(&cluster);
        let spec = cluster.0.text(format!("{DIRECTORY}/spec.json"));
        cluster.up(UNKNOWN);
        assert_eq!(cluster.0.text(format!("{DIRECTORY}/spec.json")), spec);
    }
}

#[test]
fn an_undo_record_in_a_run_directory_is_reported() {
    let fixture = Fixture::of(FIRST, "undo");
    let record = fixture.json("runs/latest/attached.json");
    let report = fixture.run("heal", UNKNOWN);
    for field in ["pd-endpoints", "max-replicas", "prefix"] {
        assert!(report.contains(&record[field].to_string()), "{field}: {report}");
    }
}

#[test]
fn an_undo_record_in_the_state_directory_is_executed() {
    for release in AFTER_FIRST {
        let cluster = Cluster::of(release);
        cluster.up(0);
        let killed = cluster.0.sibling("undo");
        assert_eq!(killed.json("runs/latest/attached.json")["pd-endpoints"][0], cluster.pd());
        assert!(!cluster.values("undo/").is_empty());
        killed.run("heal", 0);
        assert!(cluster.values("undo/").is_empty());
        assert_eq!(cluster.values("usertable").len(), LOADED);
        assert!(killed.files(|name| name == "record.json").is_empty());
    }
}

#[test]
#[ignore = "long: monitors a cluster for one part"]
fn a_monitor_continues_its_old_counts() {
    for release in AFTER_FIRST {
        let cluster = Cluster::of(release);
        cluster.up(0);
        let monitor = cluster.0.sibling("monitor");
        let old = monitor.json("monitor/monitor.json");
        let arguments = format!(
            "monitor --target attach --pd {} --concurrency 1 --part 9 --parts 1",
            cluster.pd()
        );
        let (code, output) = monitor.place.run(&arguments);
        assert_eq!(code, Some(0), "{output}");
        let new = monitor.json("monitor/monitor.json");
        assert_fields_kept(release, &old.to_string(), &new.to_string());
        assert_eq!((&new["seed"], &new["parts"]), (&old["seed"], &json!(2)));
    }
}
