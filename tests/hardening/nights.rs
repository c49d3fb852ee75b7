//! A night whose machine goes down: the same command continues it, and finished runs are not
//! repeated.

use super::tester::{Ended, jepsen_tikv};
use crate::{
    excerpt,
    place::{Place, end_by},
};
use insta::assert_snapshot;
use nix::sys::signal::Signal;
use std::{fs::OpenOptions, io::Write, os::unix::fs::PermissionsExt, path::Path};

const SETTINGS: &str =
    "budget = \"60\"\ntime = \"5\"\nworkloads = [\"register --keys 20 --rate 20 --concurrency 4\"]\nnemeses = [\"none\"]
targets = [\"embedded --stores 3\"]\nprofiles = [\"fast\"]\nclients = [\"direct\"]\n";

const NIGHT: &str = "nightly --config nightly.toml --seed 7 --out nights";

fn journal(dir: &Path) -> String {
    std::fs::read_to_string(dir.join("nights/latest/journal.jsonl")).unwrap_or_default()
}

/// Starts the night, and kills it with SIGKILL once its self-test has a cluster.
fn killed_in_its_self_test(place: &Place) {
    let mut first = place.start(NIGHT);
    place.await_during(&mut first, "a store", || place.servers().len() > 1);
    end_by(Signal::SIGKILL, &mut first);
    place.await_that("the end of its processes", || place.all_processes().is_empty());
}

#[test]
#[ignore = "long: runs real clusters"]
fn a_night_that_was_killed_goes_on_and_does_nothing_twice() {
    let place = Place::new();
    std::fs::write(place.path().join("nightly.toml"), SETTINGS).expect("written");
    killed_in_its_self_test(&place);
    assert!(journal(place.path()).ends_with("{\"begun\":\"self-test-1\"}\n"));

    // The journal is extended to look like a later interruption: the self-test had ended, and the
    // machine went down while a line was written.
    let row = r#"{"ended":{"label":"self-test-1","kind":"self-test","command":"jepsen-tikv self-test --quick --seed 7",
        "seed":7,"outcome":"valid","exit_code":0,"reasons":[],"seconds":1.0,"measured":null,"run":null,"archive":null}}"#;
    let row = row.split_whitespace().collect::<Vec<_>>().join(" ");
    let path = std::fs::canonicalize(place.path().join("nights/latest")).expect("a night");
    let mut file =
        OpenOptions::new().append(true).open(path.join("journal.jsonl")).expect("a journal");
    write!(file, "{row}\n{{\"begun\":\"regis").expect("written");

    let Ended { code, said } = jepsen_tikv(&place, NIGHT);
    assert_snapshot!("resumed", excerpt::message(&said, "interruption"));
    assert_eq!(code, Some(0), "{said}");
    let journal = journal(place.path());
    assert_eq!(journal.matches("\"begun\":\"self-test-1\"").count(), 1, "{journal}");
    assert_eq!(journal.matches("\"ended\":").count(), 2, "{journal}");
    let last = journal.lines().last().expect("lines");
    let last: serde_json::Value = serde_json::from_str(last).expect("JSON");
    assert!(last.get("over").is_some(), "{journal}");
    let summary = std::fs::read(path.join("summary.json")).expect("a summary");
    let summary: serde_json::Value = serde_json::from_slice(&summary).expect("JSON");
    assert_eq!(summary["rows"].as_array().map(Vec::len), Some(2), "{summary}");
    let coverage = std::fs::read(place.path().join("runs/coverage.json")).expect("it is counted");
    let coverage: serde_json::Value = serde_json::from_slice(&coverage).expect("JSON");
    assert_eq!(coverage["targets"]["embedded"]["runs"], 1, "{coverage}");

    // The night's folder alone gives a merge its coverage.
    place.expect("nightly merge nights --out merged", 0);
    let read = |folder: &str| std::fs::read(place.path().join(folder).join("coverage.json")).ok();
    assert_eq!([read("merged"), read("merged/latest")], [read("runs"), read("runs")]);
}

/// Settings whose runs end at once, because their servers do.
const SHARED: &str = r#"{"budget":"600","time":"1","workloads":["register"],"nemeses":["none","kill-one"],
    "targets":["binaries --tikv-server ./ends --pd-server ./ends"],"profiles":["fast"],"clients":["direct","tikv-client"]}"#;

/// Begins a night in a folder of its own, behind its self-test, and returns the night's folder.
fn past_its_self_test(dir: &Path, out: &str, shard: &str) -> String {
    let night = format!("{out}/20000101T000000.000Z");
    std::fs::create_dir_all(dir.join(&night)).expect("made");
    let header = format!(
        r#"{{"format":"jepsen-tikv night","version":1,"tool-version":"0","seed":7,"began":"2000-01-01T00:00:00Z",
            "shard":"{shard}","settings":{SHARED}}}"#
    );
    let row = r#"{"ended":{"label":"self-test-1","kind":"self-test","command":"","seed":7,"outcome":"valid",
        "exit_code":0,"reasons":[],"seconds":1.0,"measured":null,"run":null,"archive":null}}"#;
    let journal = [header.replace('\n', " "), row.replace('\n', " "), String::new()].join("\n");
    std::fs::write(dir.join(&night).join("journal.jsonl"), journal).expect("written");
    night
}

#[test]
#[ignore = "long: runs real clusters"]
fn shards_of_a_night_say_together_what_one_machine_says() {
    let place = Place::new();
    let dir = place.path();
    std::fs::write(dir.join("ends"), "#!/bin/sh\nexit 1\n").expect("written");
    std::fs::set_permissions(dir.join("ends"), std::fs::Permissions::from_mode(0o755))
        .expect("executable");
    let settings: serde_json::Map<String, serde_json::Value> =
        serde_json::from_str(SHARED).expect("JSON");
    // Strings and lists of them are written alike in TOML.
    let lines: Vec<String> = settings.iter().map(|(name, it)| format!("{name} = {it}")).collect();
    std::fs::write(dir.join("nightly.toml"), lines.join("\n")).expect("written");
    let run = |arguments: &str| jepsen_tikv(&place, arguments);
    let summary = |night: &str| -> serde_json::Value {
        let text = std::fs::read(dir.join(night).join("summary.json")).expect("a summary");
        serde_json::from_slice(&text).expect("JSON")
    };
    let runs = |summary: &serde_json::Value| -> Vec<String> {
        let rows = summary["rows"].as_array().expect("rows");
        let runs = rows.iter().filter(|row| row["kind"] == "matrix");
        let fields = ["label", "command", "seed", "outcome", "exit-code"];
        runs.map(|row| fields.map(|field| row[field].to_string()).join(" ")).collect()
    };

    let mut nights = Vec::new();
    let mut codes = Vec::new();
    for (out, shard) in [("whole", "1/1"), ("one", "1/2"), ("two", "2/2")] {
        nights.push(past_its_self_test(dir, out, shard));
        let night = format!("nightly --config nightly.toml --seed 7 --shard {shard} --out {out}");
        let Ended { code, said } = run(&night);
        assert_snapshot!(format!("resumed_{out}"), excerpt::message(&said, "interruption"));
        codes.push(code);
    }
    let whole = summary(&nights[0]);
    assert_eq!(runs(&whole).len(), 4, "{whole}");
    let [one, two] = [&nights[1], &nights[2]].map(|night| runs(&summary(night)));
    assert_eq!((one.len(), two.len()), (2, 2));

    let Ended { code, said } =
        run(&format!("nightly merge {} {} --out merged", nights[2], nights[1]));
    let merged = summary("merged/latest");
    assert_eq!((code, runs(&merged)), (codes[0], runs(&whole)), "{said}");
    for field in ["outcome", "exit-code", "trusted", "not-run", "impossible", "never-reached"] {
        assert_eq!(merged[field], whole[field], "{field}");
    }
    let Ended { said, .. } = run(&format!("nightly merge {} --out half", nights[1]));
    assert_snapshot!("missing_shard", excerpt::message(&said, "2/2"));
    assert_eq!(summary("half/latest")["not-run"].as_array().map(Vec::len), Some(2), "{said}");
}
