//! Run directories, plans and settings of the releases.

use super::{
    AFTER_FIRST, FIRST, RELEASES, WITH_EXPLANATIONS, WITH_RECORDS,
    fixture::{Fixture, http_get},
    json_fields::{assert_documented_kept, assert_fields_kept, assert_metrics_kept},
};
use serde_json::{Value, json};
use std::{fs, process::Child};

/// Fields of old plans and history headers that are read, but not written.
const REPLACED: [&str; 3] = [".config.workload.client-retries", ".client-retries", ".schedule"];

/// Returns the recorded runs of all releases.
fn recorded_runs() -> impl Iterator<Item = Fixture> {
    let raw = RELEASES.into_iter().flat_map(|it| [(it, "valid"), (it, "invalid"), (it, "real")]);
    let transactional = AFTER_FIRST.iter().map(|it| (*it, "transactions"));
    let folders = ["valid", "invalid", "transactions", "requests"];
    let recent =
        WITH_RECORDS.into_iter().flat_map(move |release| folders.map(|own| (release, own)));
    raw.chain(transactional).chain(recent).map(|(release, folder)| Fixture::of(release, folder))
}

/// A command that serves pages until this is dropped.
struct Server(Child);

impl Server {
    /// Starts the command. Returns it with the first address that it prints.
    fn start(fixture: &Fixture, arguments: &str) -> (Self, String) {
        let server = Self(fixture.place.start(arguments));
        let address = || {
            let output = fixture.place.said();
            Some(output.split_once("http://")?.1.split_once('/')?.0.to_owned())
        };
        fixture.place.await_that("an address", || address().is_some());
        (server, address().expect("it was printed"))
    }
}

impl Drop for Server {
    fn drop(&mut self) {
        let _ = self.0.kill();
        let _ = self.0.wait();
    }
}

#[test]
fn old_runs_get_the_same_verdict_with_all_its_fields() {
    for fixture in recorded_runs() {
        let code = fixture.recorded_code("run");

        let old = fixture.text("runs/latest/verdict.json");
        let new = fixture.run("check runs/latest --json", code);
        // Only a run adds the servers' log lines, not `check`: the replay below compares them.
        assert_documented_kept(fixture.release, &old, &new, &[".servers"]);
        let [old, new] = [old, new].map(|it| serde_json::from_str::<Value>(&it).expect("JSON"));
        assert_eq!(old["operations"], new["operations"], "{}", fixture.release);
        assert_eq!(old["validity"], new["validity"]);
    }
}

#[test]
fn every_old_verdict_is_converted_with_all_its_fields() {
    for release in RELEASES.into_iter().chain(WITH_RECORDS) {
        let verdicts = Fixture::verdicts(release);
        let files = verdicts.files(|name| name == "verdict.json");
        assert!(files.len() >= 8, "{release}");
        for file in files {
            let what = format!("{release}: {}", file.display());
            let old = verdicts.json(&file);
            let new = json!(judge::Verdict::read_named(&file).expect(&what));
            for (name, value) in old.as_object().expect("fields") {
                if name == "experiment" && new.get(name).is_none() {
                    // It had only copies of violations.
                    let reasons = new["reasons"].as_array().expect("reasons");
                    let copies = value.as_array().expect("results");
                    assert!(copies.iter().all(|copy| reasons.contains(&copy["said"])), "{what}");
                } else {
                    let [old, new] =
                        [value, &new[name]].map(|part| json!({ name: part }).to_string());
                    assert_fields_kept(&what, &old, &new);
                }
            }
            assert_eq!((&new["version"], &new["validity"]), (&json!(1), &old["validity"]));
            assert_eq!(new["reasons"], old["reasons"], "{what}");
        }
    }
}

#[test]
fn a_report_names_the_damaged_part_of_a_verdict_and_rejects_a_later_version() {
    let fixture = Fixture::of(FIRST, "valid");
    let mut verdict = fixture.json("runs/latest/verdict.json");
    for (field, value, code, message) in [
        ("liveness", json!(7), 0, "verdict.json: liveness: invalid type"),
        ("version", json!(2), 65, "verdict.json has format version 2"),
    ] {
        verdict[field] = value;
        fs::write(fixture.at("runs/latest/verdict.json"), verdict.to_string()).expect("written");
        let output = fixture.place.expect("report runs/latest", code);
        assert!(output.contains(message), "{output}");
    }
}

#[test]
fn old_runs_get_a_report_and_an_export() {
    for fixture in recorded_runs() {
        fixture.run("report runs/latest", 0);
        assert!(fixture.at("runs/latest/report.html").is_file());
        fixture.run("export runs/latest --out edn", 0);
    }
}

#[test]
fn old_counterexamples_are_still_invalid() {
    for release in RELEASES.into_iter().chain(WITH_RECORDS) {
        let fixture = Fixture::of(release, "invalid");
        let counterexamples = fixture.files(|name| name.starts_with("counterexample-"));
        assert!(!counterexamples.is_empty());
        for file in counterexamples {
            fixture.run(&format!("check {}", file.display()), 1);
        }
    }
}

#[test]
fn old_runs_are_served_on_the_same_routes() {
    for release in RELEASES {
        let fixture = Fixture::of(release, "real");
        let (_server, address) = Server::start(&fixture, "serve runs --port 0");
        let get = |path: &str| http_get(&address, path).unwrap_or_else(|| panic!("{path} failed"));
        assert_documented_kept(
            "/runs.json",
            &fixture.text("runs.json.out"),
            &get("/runs.json"),
            &[],
        );
        let run = fs::read_link(fixture.at("runs/latest")).expect("a link");
        let run = run.display();
        for path in [
            "/".to_owned(),
            format!("/runs/{run}/"),
            format!("/runs/{run}/verdict.json"),
            format!("/archive/{run}"),
            format!("/panels/{run}"),
            format!("/compare?a={run}&b={run}"),
        ] {
            get(&path);
        }
    }
}

/// Up to `ab5fe04a` the throughput had a series for each operation, and in `5e5c1e61` only totals.
#[test]
fn the_panels_have_the_series_of_every_release() {
    let list = |it: &Value| it.as_array().expect("a list").clone();
    let throughput = |text: &str| {
        let panels = list(&serde_json::from_str::<Value>(text).expect("JSON")["panels"]);
        list(&panels.iter().find(|it| it["id"] == "throughput").expect("a panel")["series"])
    };
    for release in WITH_EXPLANATIONS {
        let fixture = Fixture::of(release, "real");
        let (_server, address) = Server::start(&fixture, "serve runs --port 0");
        let run = fs::read_link(fixture.at("runs/latest")).expect("a link");
        let new = http_get(&address, &format!("/panels/{}", run.display())).expect("panels");
        let old = fixture.text("panels.out");
        assert_documented_kept(release, &old, &new, &[]);
        let series = throughput(&new);
        let named = |name: &str| series.iter().find(|it| it["name"] == name).expect(name);
        for recorded in throughput(&old) {
            let name = recorded["name"].as_str().expect("a name");
            assert_eq!(named(name)["values"], recorded["values"], "{name}");
        }
        // Puts are this workload's only writes.
        assert_eq!(named("put ok")["values"], named("writes")["values"]);
        assert_eq!(named("get ok")["detail"], true);
        assert_eq!(named("reads").get("detail"), None);
    }
}

/// Replays a run, and compares the files of both. Their histories differ, so optional fields may.
fn assert_replay_keeps_fields(fixture: &Fixture, files: &[&str], replay: impl FnOnce()) {
    let read = |file: &&str| fixture.text(format!("runs/latest/{file}"));
    let old: Vec<String> = files.iter().map(read).collect();
    let faults = || plan::Plan::named(&fixture.at("runs/latest")).expect("a plan").faults;
    let old_faults = faults();
    replay();
    fixture.place.follow_newest();
    assert_eq!(faults(), old_faults);
    for (file, old) in files.iter().zip(&old) {
        let what = format!("{file} of {}", fixture.release);
        assert_documented_kept(&what, old, &read(file), &REPLACED);
    }
}

#[test]
#[ignore = "long: simulates 20 seconds for each recorded run"]
fn old_simulations_replay_and_write_the_same_fields() {
    for release in RELEASES {
        for folder in ["valid", "invalid"] {
            let fixture = Fixture::of(release, folder);
            let old_servers = fixture.json("runs/latest/verdict.json").get("servers").cloned();
            assert_replay_keeps_fields(&fixture, &["plan.json", "history.jsonl"], || {
                fixture.run("replay runs/latest", fixture.recorded_code("run"));
            });
            if let Some(old) = old_servers {
                let new = &fixture.json("runs/latest/verdict.json")["servers"];
                assert_documented_kept("servers", &old.to_string(), &new.to_string(), &[]);
            }
        }
    }
}

#[test]
#[ignore = "long: a run on real processes for each release"]
fn old_runs_replay_on_real_processes_with_the_same_metrics() {
    for release in RELEASES {
        let fixture = Fixture::of(release, "real");
        assert_replay_keeps_fields(
            &fixture,
            &["plan.json", "cluster.json", "cluster-samples.jsonl"],
            || {
                let (mut run, address) = Server::start(&fixture, "replay runs/latest --metrics");
                let mut metrics = String::new();
                fixture.place.await_that("the end of the run", || {
                    metrics.extend(http_get(&address, "/metrics"));
                    run.0.try_wait().expect("a child").is_some()
                });
                // The plan has 300 operations and two pauses of one store; a verdict needs 40.
                let code = run.0.wait().expect("it exited").code();
                assert_eq!(code, Some(0), "{}", fixture.place.said());
                assert_metrics_kept(release, &fixture.text("metrics.out"), &metrics);
            },
        );
    }
}

#[test]
fn old_plans_are_accepted() {
    for release in RELEASES {
        let fixture = Fixture::of(release, "plans");
        for plan in ["mix.out", "retries.out"] {
            fixture.run(&format!("plan check {plan}"), 0);
        }
    }
}

#[test]
fn client_retries_work_as_a_flag_a_variable_and_in_a_plan() {
    let fixture = Fixture::of(FIRST, "plans");
    let client = |plan: &[u8]| {
        let plan: Value = serde_json::from_slice(plan).expect("a plan");
        plan["config"]["workload"]["client"].clone()
    };
    let by_flag = fixture.run("plan draw --client-retries on", 0);
    assert_eq!(client(by_flag.as_bytes()), "tikv-client-stock");
    let mut command = fixture.place.command("plan draw");
    let by_variable = command.env("JEPSEN_TIKV_CLIENT_RETRIES", "on").output().expect("it runs");
    assert_eq!(client(&by_variable.stdout), "tikv-client-stock");
    let old_plan = plan::Plan::named(&fixture.at("retries.out")).expect("a plan");
    assert_eq!(client(&old_plan.to_json().expect("JSON")), "tikv-client-stock");
}

#[test]
fn old_settings_give_the_same_configuration() {
    for release in RELEASES {
        let fixture = Fixture::of(release, "plans");
        let configuration = || {
            let config = &fixture.json("runs/latest/plan.json")["config"];
            let (cluster, workload) = (&config["cluster"], &config["workload"]);
            json!([config["seed"], config["nemesis"], cluster, workload["keys"], workload["rate"]])
        };
        let old = configuration();
        fs::remove_dir_all(fixture.at("runs")).expect("removed");
        // The file's own time has no room for its second fault.
        fixture.run("simulate --config jepsen-tikv.toml --time 10", 0);
        assert_eq!(configuration(), old, "{release}");
    }
}

#[test]
fn doctor_prints_the_same_fields() {
    let new = Fixture::of(FIRST, "real").run("doctor --json", 0);
    for release in RELEASES {
        assert_documented_kept(
            release,
            &Fixture::of(release, "real").text("doctor.out"),
            &new,
            // The manual never named this entry.
            &["[].what = libfaketime"],
        );
    }
}
