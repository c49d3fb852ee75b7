//! The triage of `nightly`: from a failure to a reproducer, over several nights and on a baseline.

use crate::place::{BINARY, Place};
use serde_json::{Value, json};
use std::{fs, os::unix::fs::PermissionsExt, path::Path};

const LOAD: &str =
    "register --stores 3 --concurrency 8 --rate 100 --keys 3 --operations get=1,cas=1";

/// Runs a night of one test, and returns its output and its summary.
fn night(place: &Place, limit: &str, more: &str, code: i32) -> (String, Value) {
    let settings = format!(
        "time-limit = '{limit}'\ntime = 4\nself-test = 'short'\nworkloads = ['{LOAD}']\nprofiles = ['fast']\n{more}"
    );
    fs::write(place.at("nightly.toml"), settings).expect("written");
    let said = place.expect("nightly --config nightly.toml --seed 7", code);
    let summary = fs::read(place.at("nights/latest/summary.json")).expect("a summary");
    (said, serde_json::from_slice(&summary).expect("JSON"))
}

fn only_case(place: &Place) -> std::path::PathBuf {
    let cases = fs::read_dir(place.at("nights/failing-plans/triage")).expect("a folder");
    let [case] = &cases.flatten().collect::<Vec<_>>()[..] else { panic!("one bug") };
    case.path()
}

/// Runs the command of `summary.md` on another machine, which has only the artifact's archives.
fn replayed_from_artifact(night: &Path) -> Place {
    let elsewhere = Place::new();
    fs::create_dir(elsewhere.at("failing")).expect("made");
    for file in fs::read_dir(night.join("failing")).expect("archives").flatten() {
        fs::copy(file.path(), elsewhere.at("failing").join(file.file_name())).expect("copied");
    }
    let text = fs::read_to_string(night.join("summary.md")).expect("a summary");
    let command = text.lines().find_map(|it| it.strip_prefix("    jepsen-tikv ")).expect(&text);
    assert!(command.starts_with("replay failing/reproducer."), "{text}");
    elsewhere.expect(command, 1);
    elsewhere
}

#[test]
#[ignore = "long: has nightly runs"]
fn a_failure_gets_a_small_reproducer_and_is_compared_with_the_baseline() {
    let place = Place::new();
    let faulty = "embedded --defect failed-cas-writes";
    let with = |baseline: &str| {
        format!(
            "targets = ['{faulty}']\nnemeses = ['transfer-leader']\nclients = ['direct']\nbaseline = '{baseline}'"
        )
    };
    // This limit is too short for all questions.
    let (said, first) = night(&place, "66", &with("embedded"), 1);
    assert_eq!(first["triage"][0]["finished"], false, "{said}");
    assert!(first["triage"][0]["seconds"].as_f64() < Some(66.0), "{said}");
    let journal = only_case(&place).join("journal.jsonl");
    let begun = fs::read_to_string(&journal).unwrap_or_default();

    let (said, second) = night(&place, "30m", &with("embedded"), 1);
    let (result, reproducer) = (&second["triage"][0], &second["triage"][0]["reproducer"]);
    assert!(fs::read_to_string(&journal).expect("a journal").starts_with(&begun));
    assert_eq!([&result["finished"], &reproducer["faults"]], [&json!(true), &json!(0)], "{said}");
    assert!(reproducer["clients"].as_u64().is_some_and(|it| it <= 4), "{said}");
    assert_eq!(second["bugs"][0]["triage"]["baseline"]["answer"], "regression", "{said}");
    let issue = said.lines().find_map(|line| line.strip_prefix("issue    ")).expect(&said);
    let issue = fs::read_to_string(place.at(issue)).expect(&said);
    assert!(issue.contains("regression"), "{issue}");
    let elsewhere = replayed_from_artifact(&place.at("nights/latest"));
    let mut unpacked = fs::read_dir(elsewhere.at("failing")).expect("a folder").flatten();
    let report = unpacked.find_map(|it| fs::read_to_string(it.path().join("bug-report.md")).ok());
    let report = report.expect("a report");
    for words in ["smallest-plan.json", "fails in", "baseline: regression", "SHA-256"] {
        assert!(report.contains(words), "{words}: {report}");
    }
    place.expect("nightly merge nights --out merged", 1);
    replayed_from_artifact(&place.at("merged/latest"));

    let searched = fs::read_to_string(&journal).expect("a journal");
    let (said, third) = night(&place, "30m", &with(faulty), 1);
    assert_eq!(third["triage"][0]["baseline"]["answer"], "also-in-baseline", "{said}");
    assert_eq!(fs::read_to_string(&journal).expect("a journal"), searched);
}

#[test]
#[ignore = "long: has nightly runs"]
fn a_bug_is_new_then_ongoing_then_fixed_and_can_come_back() {
    let place = Place::new();
    let on = |target: &str, code| {
        let more = format!("targets = ['{target}']\nnemeses = ['none']\nclients = ['direct']");
        let (said, summary) = night(&place, "30m", &more, code);
        let page = fs::read_to_string(place.at("nights/latest/index.html")).expect("a page");
        let answer = said.lines().find(|it| it.starts_with("VALID") || it.starts_with("FAILED"));
        let answer = answer.expect(&said)[9..].to_owned();
        assert!(page.contains(&format!(": {answer}</strong>")), "{answer}");
        (answer, summary)
    };
    let faulty = "embedded --defect failed-cas-writes";
    assert_eq!(on(faulty, 1).0, "1 new bug");
    let (answer, summary) = on(faulty, 1);
    assert_eq!(answer, "1 ongoing bug");
    let key = summary["bugs"][0]["key"].as_str().expect("a key");
    let is_rerun =
        |row: &Value| row["kind"] == "earlier-failure" && row["label"].to_string().contains(key);
    let rows = summary["rows"].as_array().expect("rows");
    assert!(rows.iter().any(is_rerun), "its reproducer runs: {summary}");

    fs::create_dir(place.at("nights/2000")).expect("made");
    fs::write(place.at("nights/2000/journal.jsonl"), "somebody else's\n").expect("written");
    let (answer, summary) = on("embedded", 0);
    assert_eq!(answer, "no new bug, 1 fixed");
    assert_eq!(
        summary["notes"],
        json!(["skipped the night 2000: its files are damaged or foreign"])
    );
    let (_, later) = on("embedded", 0);
    let retry = later["rows"]
        .as_array()
        .into_iter()
        .flatten()
        .find(|it| it["label"].to_string().contains("again."));
    assert_eq!(retry.expect("the saved plan")["step"]["role"], "probe", "{later}");

    let page = place.expect("report nights", 0);
    let page = fs::read_to_string(place.at(page.trim())).expect("a page");
    assert!(
        page.contains(">fixed</span> <b>failed CAS applied") && page.contains("href=\"../2"),
        "{page}"
    );

    assert_eq!(on(faulty, 1).0, "1 returned bug");
    assert_eq!(on("embedded", 0).0, "no new bug, 1 fixed");
}

#[test]
#[ignore = "long: has nightly runs"]
fn a_saved_plan_runs_with_tonights_server_settings() {
    let place = Place::new();
    let faulty = "for flag; do case $flag in --config=*)\n\
                  grep -q 'apply-pool-size = 7' \"${flag#*=}\" && defect=--defect=failed-cas-writes\n\
                  esac; done";
    let stand_in = include_str!("../../.ci/engines/server.sh");
    for server in ["tikv-server", "pd-server"].map(|name| place.at(name)) {
        let script = format!("#!/bin/bash\ntester='{BINARY}'\n{faulty}\n{stand_in}");
        fs::write(&server, script).expect("written");
        fs::set_permissions(server, fs::Permissions::from_mode(0o755)).expect("set");
    }
    let more = "triage = false\nnemeses = ['none']\nclients = ['direct']\ntargets = ['binaries \
                --tikv-server ./tikv-server --pd-server ./pd-server --tikv-config tikv.toml']";
    fs::write(place.at("tikv.toml"), "raftstore.apply-pool-size = 7").expect("written");
    let (said, _) = night(&place, "30m", more, 1);
    assert!(said.contains("server configuration of binaries: SHA-256"), "{said}");

    fs::write(place.at("tikv.toml"), "raftstore.store-pool-size = 1").expect("written");
    let (said, summary) = night(&place, "30m", more, 0);
    let again = &summary["rows"][1];
    assert_eq!([&again["kind"], &again["outcome"]], ["earlier-failure", "valid"], "{said}");
    assert!(said.contains("repeat   jepsen-tikv replay"), "{said}");
}

#[test]
#[ignore = "long: has nightly runs"]
fn a_failure_that_does_not_recur_still_fails_the_job() {
    let place = Place::new();
    // It reports swaps as failed, but only on the first cluster that it meets. The handshakes of
    // one cluster agree up to the end of PD's addresses, and then differ in their timeouts.
    let client = format!(
        "#!/bin/sh\nread -r hello\ncluster=${{hello%%]*}}\n\
         [ -e \"$0.first\" ] || echo \"$cluster\" >> \"$0.first\"\nlie=\n\
         grep -qxF \"$cluster\" \"$0.first\" && lie='s/\"type\":\"ok\",\"f\":\"cas\"/\"type\":\"fail\",\"f\":\"cas\"/'\n\
         {{ echo \"$hello\"; cat; }} | '{BINARY}' internal-client | sed -u \"$lie\"\n"
    );
    fs::write(place.at("client"), client).expect("written");
    fs::set_permissions(place.at("client"), fs::Permissions::from_mode(0o755)).expect("set");
    let more = "targets = ['embedded']\nnemeses = ['none']\nclients = ['--client-command \"./client --token=a\"']\n\
                baseline = 'no/such/build'";
    let (said, summary) = night(&place, "30m", more, 1);
    assert!(said.contains("warning: the baseline \"no/such/build\" is left out"), "{said}");
    let result = &summary["triage"][0];
    assert!(said.contains(&format!("did not recur in {} tries", result["tries"])), "{said}");
    assert_eq!([&result["finished"], &result["reproducer"]], [&json!(true), &Value::Null]);

    let case = only_case(&place);
    for plan in fs::read_dir(place.at("nights/failing-plans")).expect("a folder").flatten() {
        let _ = fs::remove_file(plan.path());
    }
    let (said, summary) = night(&place, "30m", more, 0);
    assert!(summary.get("triage").is_none() && !case.exists(), "{summary}");
    assert!(said.contains("no saved plan repeats it"), "{said}");
}
