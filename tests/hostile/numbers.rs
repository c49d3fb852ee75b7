//! Nonsensical numbers in flags, plans and settings: each is refused with a sentence, and nothing
//! is allocated or drawn for it.

use super::{assert_ended_well, run};
use serde_json::{Value, json};
use std::fs;

const USAGE: i32 = 64;
const MALFORMED: i32 = 65;

#[test]
fn extreme_flags_are_refused_by_whoever_draws_a_plan() {
    let dir = tempfile::tempdir().expect("a directory");
    for flags in [
        "--keys 18446744073709551615",
        "--keys 4000000000",
        "--value-bytes 1099511627776",
        "--concurrency 4294967295",
        "--stores 4294967295",
        "--regions 4294967295",
        "--op-timeout-ms 18446744073709551615",
        "--pause-ms-max 18446744073709551615",
        "--pause-ms-min 0 --pause-ms-max 0 --nemesis-interval 0 --time 1h",
        "--rate 0",
        "--rate 1e300",
        "--rate NaN",
        "--time 99999999999999999999s",
    ] {
        for command in ["plan draw", "test", "simulate"] {
            let words: Vec<&str> = command.split(' ').chain(flags.split(' ')).collect();
            let output = run(dir.path(), &words);
            assert_ended_well(&output, &format!("{words:?}"));
            assert_eq!(output.status.code(), Some(USAGE), "{words:?}: {output:?}");
        }
    }
    // A pause may end at once, but the time in which faults are drawn still passes.
    let words = "plan draw --pause-ms-min 0 --pause-ms-max 1 --nemesis-interval 0 --time 10m --nemesis mix --seed 1";
    let output = run(dir.path(), &words.split(' ').collect::<Vec<_>>());
    assert_ended_well(&output, words);
    assert_eq!(output.status.code(), Some(0), "{output:?}");
    assert!(!dir.path().join("runs").exists(), "nothing was begun");
}

#[test]
fn the_name_of_a_plan_is_no_way_out_of_the_runs_folder() {
    let dir = tempfile::tempdir().expect("a directory");
    let work = dir.path().join("a/b/c");
    fs::create_dir_all(&work).expect("made");
    let draw = "plan draw --workload register --nemesis none --time 1 --seed 1 --keys 2";
    let drawn = run(&work, &draw.split(' ').collect::<Vec<_>>());
    let mut plan: Value = serde_json::from_slice(&drawn.stdout).expect("a plan");
    let absolute = dir.path().join("elsewhere").display().to_string();
    for name in ["../../../x", &absolute, "k\u{1b}[2J\nVALID", "", ".hidden", "latest", "clusters"]
    {
        plan["config"]["name"] = json!(name);
        fs::write(work.join("plan.json"), plan.to_string()).expect("written");
        for command in [&["plan", "check"][..], &["replay"], &["replay", "--simulate"], &["shrink"]]
        {
            let output = run(&work, &[command, &["plan.json"]].concat());
            let what = format!("{command:?}, {name:?}");
            assert_ended_well(&output, &what);
            assert_eq!(output.status.code(), Some(MALFORMED), "{what}: {output:?}");
            assert!(String::from_utf8_lossy(&output.stderr).contains("config.name"), "{what}");
        }
    }
    let left: Vec<_> = fs::read_dir(dir.path()).expect("there").flatten().collect();
    assert!(left.len() == 1 && !work.join("runs").exists(), "{left:?}");
}

#[test]
fn extreme_numbers_in_a_plan_are_malformed() {
    let dir = tempfile::tempdir().expect("a directory");
    let draw = "plan draw --workload register --nemesis pause-one --time 5 --seed 1";
    let drawn = run(dir.path(), &draw.split(' ').collect::<Vec<_>>());
    let plan: Value = serde_json::from_slice(&drawn.stdout).expect("a plan");
    let most = u64::MAX;
    for (pointer, value) in [
        ("/config/workload/keys", json!(most)),
        ("/config/workload/keys", json!(4_000_000_000_u64)),
        ("/config/workload/value-bytes", json!(1_u64 << 40)),
        ("/config/workload/concurrency", json!(u32::MAX)),
        ("/config/workload/idle-clients", json!(u32::MAX)),
        ("/config/workload/op-timeout-ms", json!(most)),
        ("/config/workload/rate", json!(1e300)),
        ("/config/cluster/stores", json!(u32::MAX)),
        ("/config/cluster/regions", json!(u32::MAX)),
        ("/config/nemesis/pause-ms-max", json!(most)),
        ("/config/nemesis/interval-ms", json!(most)),
        ("/config/time-ms", json!(most)),
        ("/faults/0/begin-ms", json!(most)),
        ("/faults/0/length-ms", json!(most)),
    ] {
        let mut plan = plan.clone();
        *plan.pointer_mut(pointer).unwrap_or_else(|| panic!("{pointer}")) = value;
        fs::write(dir.path().join("plan.json"), plan.to_string()).expect("written");
        for command in [&["plan", "check"][..], &["replay"], &["replay", "--simulate"]] {
            let output = run(dir.path(), &[command, &["plan.json"]].concat());
            let what = format!("{command:?}, {pointer}");
            assert_ended_well(&output, &what);
            assert_eq!(output.status.code(), Some(MALFORMED), "{what}: {output:?}");
        }
    }
    assert!(!dir.path().join("runs").exists(), "nothing was begun");
}

/// Replaces every number of a JSON value by this one.
fn replace_numbers(value: &mut Value, number: &Value) {
    match value {
        Value::Number(_) => *value = number.clone(),
        Value::Array(values) => values.iter_mut().for_each(|it| replace_numbers(it, number)),
        Value::Object(fields) => {
            fields.values_mut().for_each(|it| replace_numbers(it, number));
        }
        _ => {}
    }
}

/// Replaces every time of a verdict by the next of these.
fn replace_times(value: &mut Value, times: &mut impl Iterator<Item = u64>) {
    match value {
        Value::Array(values) => values.iter_mut().for_each(|it| replace_times(it, times)),
        Value::Object(fields) => {
            for (name, value) in fields {
                if value.is_u64() && (name.ends_with("-ns") || name.ends_with("_ns")) {
                    *value = times.next().into();
                }
                replace_times(value, times);
            }
        }
        _ => {}
    }
}

#[test]
fn shards_with_the_largest_times_are_merged_and_overflow_nothing() {
    let dir = tempfile::tempdir().expect("a directory");
    let run = |line: &str| run(dir.path(), &line.split_whitespace().collect::<Vec<_>>());
    let simulated = run(
        "simulate --workload register --keys 3 --stores 3 --time 8 --nemesis pause-leader --seed 1 \
         --rate 100 --concurrency 4 --defect failed-cas-writes",
    );
    assert_eq!(simulated.status.code(), Some(1), "{simulated:?}");
    let verdict = dir.path().join("runs/latest/verdict.json");
    let original: Value = serde_json::from_slice(&fs::read(&verdict).expect("read")).expect("JSON");
    let most = i64::MAX as u64;
    for times in [[most, most], [0, most], [most, 0], [1_700_000_000_000_000_000; 2]] {
        let mut changed = original.clone();
        replace_times(&mut changed, &mut times.into_iter().cycle());
        fs::write(&verdict, changed.to_string()).expect("written");
        for (line, code) in
            [("check --merge runs/latest/verdict.json", 1), ("report runs/latest", 0)]
        {
            let output = run(line);
            assert_eq!(output.status.code(), Some(code), "{line}, {times:?}: {output:?}");
        }
    }
}

#[test]
fn extreme_numbers_in_a_verdict_or_a_header_overflow_nothing() {
    let dir = tempfile::tempdir().expect("a directory");
    let line = "simulate --workload register --keys 3 --stores 3 --time 8 --nemesis pause-leader --seed 1 \
                --rate 100 --concurrency 4";
    let output = run(dir.path(), &line.split(' ').collect::<Vec<_>>());
    assert_eq!(output.status.code(), Some(0), "{output:?}");
    let latest = dir.path().join("runs/latest");
    let text = fs::read(latest.join("verdict.json")).expect("a verdict");
    let verdict: Value = serde_json::from_slice(&text).expect("JSON");
    for number in [json!(u64::MAX), json!(1_u64 << 63), json!(9_999_999_999_999_999_u64)] {
        for validity in ["valid", "invalid", "unknown"] {
            let mut verdict = verdict.clone();
            verdict["parts"] = json!({ "valid": 1, "unknown": 1, "invalid": 1 });
            verdict["ended-early"] = json!({ "after-ms": 1, "of-ms": 1, "why": "interrupted" });
            replace_numbers(&mut verdict, &number);
            verdict["validity"] = validity.into();
            verdict["version"] = 1.into();
            if validity != "valid" {
                // The findings override it, except in an early release's verdict, which has no checks.
                verdict.as_object_mut().expect("fields").remove("version");
                verdict["checks"] = json!([]);
            }
            fs::write(latest.join("verdict.json"), verdict.to_string()).expect("written");
            let output = run(dir.path(), &["report", "runs/latest"]);
            assert_ended_well(&output, &format!("{validity} {number}"));
            assert_eq!(output.status.code(), Some(0), "{validity} {number}: {output:?}");
        }
    }
    let text = fs::read_to_string(latest.join("history.jsonl")).expect("a history");
    let (header, events) = text.split_once('\n').expect("a header");
    let header: Value = serde_json::from_str(header).expect("JSON");
    for field in ["concurrency", "seed", "keys", "key-count", "planned", "split-at"] {
        let mut header = header.clone();
        match &mut header[field] {
            Value::Object(fields) => {
                fields.values_mut().for_each(|it| replace_numbers(it, &json!(u64::MAX)));
            }
            other => *other = json!(u64::MAX),
        }
        fs::write(latest.join("history.jsonl"), format!("{header}\n{events}")).expect("written");
        assert_ended_well(&run(dir.path(), &["check", "runs/latest"]), field);
    }
}
