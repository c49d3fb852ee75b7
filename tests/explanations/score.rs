//! Scores `why?` against what the simulated stores really did.
//!
//! With an odd seed every store has the defect, and with an even one only store-2. The variables
//! are in docs/testing.md.

use super::{explanations, scored_runs, step, text};
use crate::place::Place;
use cluster::{
    later_defects::AnyDefect,
    simulation::truth::{Act, Misbehaviour},
};
use run_directory::RunDirectory;
use serde_json::{Value, json};
use std::{collections::BTreeSet, env, fs, path::Path};

/// The defects that are scored by default: of a reader, a writer, a copy and a transaction.
const QUICK: &str = "stale-read,ack-before-commit,key-lost-in-split,conflict-unchecked";

const OF_PD: &str = "timestamps-go-back";

/// How the first explanation of a run compares with the truth.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Grade {
    Named,
    /// A store at fault is among several suspects.
    Suspected,
    Silent,
    /// Only innocent stores are named or suspected.
    Innocent,
    /// PD is at fault, and no store is named.
    Blameless,
    /// The run did not expose the defect.
    Passed,
}

/// Simulates a run, unless the folder has it already. Returns its truth.
fn recorded(place: &Place, folder: &Path, defect: AnyDefect, seed: u64) -> Vec<Misbehaviour> {
    let kept = folder.with_extension("truth.json");
    if let Ok(truth) = fs::read(&kept) {
        return serde_json::from_slice(&truth).expect("the truth");
    }
    let (name, flags) = (defect.name(), scored_runs::flags(defect));
    let store = if seed.is_multiple_of(2) && name != OF_PD { "@2" } else { "" };
    let draw = format!("-q plan draw --client direct --defect {name}{store} {flags} --seed {seed}");
    let drawn = place.command(&draw).output().expect("run");
    let mut plan: Value =
        serde_json::from_slice(&drawn.stdout).unwrap_or_else(|_| panic!("{drawn:?}"));
    plan["config"]["target"] = json!({ "kind": "simulated" });
    let mut plan = plan::Plan::parse(plan.to_string().as_bytes()).expect("a plan");
    plan.execution.fail_fast = true;
    let files = RunDirectory::at(folder.to_owned());
    // An interrupted test may have left a part.
    let _ = fs::remove_dir_all(folder);
    fs::create_dir_all(folder.join("logs")).expect("made");
    fs::write(files.plan(), plan.to_json().expect("JSON")).expect("written");
    let truth = run::simulate::record_with_truth(&plan, &files).expect("a run");
    fs::write(kept, serde_json::to_vec(&truth).expect("JSON")).expect("written");
    truth
}

/// The stores that misbehaved on the example's key: in one of its responses, by damaging the data
/// between its write and its wrong response, or by damaging Raft's state at any earlier time.
fn at_fault(explanation: &Value, truth: &[Misbehaviour]) -> BTreeSet<u64> {
    let (Some(_), Some(key)) = (step(explanation, "first-wrong"), explanation["key"].as_str())
    else {
        return truth.iter().map(|it| it.store).collect();
    };
    let steps = explanation["example"].as_array().expect("steps");
    let until_ns = steps.iter().filter_map(|it| it["finish-ns"].as_u64()).max().unwrap_or(u64::MAX);
    let begin = |step: &Value| step["invoke-ns"].as_u64().expect("a time");
    let span = |step: &Value| begin(step)..=step["finish-ns"].as_u64().unwrap_or(until_ns);
    let from_ns = steps.iter().map(begin).min().unwrap_or(0);
    // The write of an outdated value is no part of the failure, unless it should have failed.
    let is_failed = text(&explanation["name"]).starts_with("failed");
    let decisive = || steps.iter().filter(|it| is_failed || it["part"] != "source");
    let is_transactional =
        explanation["operations"].as_array().expect("names").contains(&json!("txn"));
    // An anomaly of transactions has several keys.
    let words = text(&explanation["sentence"])
        .split([' ', ','])
        .filter(|it| is_transactional && it.contains(':'));
    let keys: Vec<&[u8]> = words.chain([key]).map(str::as_bytes).collect();
    let on_key =
        truth.iter().filter(|it| keys.iter().any(|key| it.concerns(key, is_transactional)));
    let involved = on_key.filter(|it| match it.act() {
        Act::Response | Act::UnconfirmedRead { .. } => decisive()
            .any(|step| step["server"]["store"] == it.store && span(step).contains(&it.at_ns)),
        Act::Data => (from_ns..=until_ns).contains(&it.at_ns),
        Act::Raft | Act::Vote { .. } => it.at_ns <= until_ns,
    });
    involved.map(|it| it.store).collect()
}

fn grade(place: &Place, folder: &Path, truth: &[Misbehaviour]) -> Grade {
    let checked = place.command("-q check --json").arg(folder).output().expect("run");
    if matches!(checked.status.code(), Some(0 | 2)) {
        return Grade::Passed;
    }
    let it = &explanations(&String::from_utf8_lossy(&checked.stdout))[0];
    let guilty = at_fault(it, truth);
    let suspects = it["suspects"].as_array().into_iter().flatten().chain([&it["store"]]);
    let suspects: BTreeSet<u64> = suspects.filter_map(Value::as_u64).collect();
    let grade = match suspects.len() {
        0 if folder.to_string_lossy().contains(OF_PD) => Grade::Blameless,
        0 => Grade::Silent,
        _ if suspects.is_disjoint(&guilty) => Grade::Innocent,
        1 if !it["store"].is_null() => Grade::Named,
        _ => Grade::Suspected,
    };
    if !matches!(grade, Grade::Named | Grade::Blameless) {
        println!("  {grade:?} {}: {guilty:?} misbehaved; {}", folder.display(), it["conclusion"]);
    }
    grade
}

#[test]
fn why_names_the_store_at_fault_and_no_innocent_one() {
    use Grade::{Blameless, Innocent, Named, Passed, Silent, Suspected};
    let place = Place::new();
    let seeds = env::var("SCORE_SEEDS").ok().map(|it| it.parse::<u64>().expect("a number"));
    let chosen = env::var("SCORE_DEFECTS").ok().or_else(|| seeds.is_none().then(|| QUICK.into()));
    let is_chosen = |it: &AnyDefect| {
        chosen.as_ref().is_none_or(|all| all.split(',').any(|name| name == it.name()))
    };
    let runs = env::var_os("SCORE_RUNS").map_or_else(|| place.at("runs"), Into::into);
    let row = |name: &str, grades: &[Grade]| {
        let counts = [Named, Suspected, Silent, Innocent, Blameless, Passed]
            .map(|grade| grades.iter().filter(|it| **it == grade).count());
        println!("{name:32}{counts:4?}");
        counts
    };
    println!("named, suspected, silent, innocent, blameless, passed");
    let mut all = Vec::new();
    for defect in AnyDefect::every().filter(is_chosen) {
        let first = all.len();
        for seed in 1..=seeds.unwrap_or(2) {
            let folder = runs.join(format!("{}-{seed}", defect.name()));
            all.push(grade(&place, &folder, &recorded(&place, &folder, defect, seed)));
        }
        row(defect.name(), &all[first..]);
    }
    let [named, suspected, silent, innocent, ..] = row("all", &all);
    let failed = named + suspected + silent + innocent;
    assert!(named > 0 && named * 10 >= failed * 9 && innocent * 100 <= failed);
}
