//! Scores `why?`, the name and the component against what the simulated stores really did.
//!
//! With an odd seed every store has the defect, and with an even one only store-2. The variables
//! are in docs/testing.md.

use super::{diagnoses::Score, explanations, scored_runs, step, text};
use crate::place::Place;
use cluster::simulation::truth::{Act, Misbehaviour};
use cluster_settings::defects::Defect;
use run_directory::RunDirectory;
use serde_json::{Value, json};
use std::{collections::BTreeSet, env, fs, path::Path};

/// The defects that are scored by default: of a reader, a writer, a copy and a transaction.
const QUICK: &str = "stale-read,ack-before-commit,key-lost-in-split,conflict-unchecked";

/// These add a request without a majority, and a stall.
const OF_OTHER_KINDS: &str = "commit-without-majority,no-failover";
/// The failures that have no wrong read. All of these in a run are graded.
pub(super) const OTHER_KINDS: [&str; 5] =
    ["diverged-replicas", "violation", "stall", "not-recovered", "crash"];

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
fn recorded(place: &Place, folder: &Path, defect: Defect, seed: u64) -> Vec<Misbehaviour> {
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
    let is_of_read = !OTHER_KINDS.contains(&text(&explanation["name"]));
    let wrong = step(explanation, "first-wrong").filter(|_| is_of_read);
    let (Some(_), Some(key)) = (wrong, explanation["key"].as_str()) else {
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

/// The grades of a run's failures.
#[derive(Default)]
struct Graded {
    /// That of the first, if it has a wrong read, or that the run passed.
    first: Option<Grade>,
    /// Those of the other kinds, with their names.
    others: Vec<(String, Grade)>,
    /// The first explanation.
    failure: Option<Value>,
}

fn graded(place: &Place, folder: &Path, truth: &[Misbehaviour]) -> Graded {
    let checked = place.command("-q check --json").arg(folder).output().expect("run");
    if matches!(checked.status.code(), Some(0 | 2)) {
        return Graded { first: Some(Grade::Passed), ..Graded::default() };
    }
    let all = explanations(&String::from_utf8_lossy(&checked.stdout));
    let is_other = |it: &&Value| OTHER_KINDS.contains(&text(&it["name"]));
    let others = all.iter().filter(is_other);
    Graded {
        failure: all.first().cloned(),
        first: all.first().filter(|it| !is_other(it)).map(|it| grade(it, folder, truth)),
        others: others.map(|it| (text(&it["name"]).into(), grade(it, folder, truth))).collect(),
    }
}

fn grade(it: &Value, folder: &Path, truth: &[Misbehaviour]) -> Grade {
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
    let chosen = env::var("SCORE_DEFECTS")
        .ok()
        .or_else(|| seeds.is_none().then(|| format!("{QUICK},{OF_OTHER_KINDS}")));
    let is_chosen = |it: &Defect| {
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
    let (mut all, mut others) = (Vec::new(), Vec::new());
    let mut score = Score::default();
    for defect in Defect::every().filter(is_chosen) {
        let first = all.len();
        for seed in 1..=seeds.unwrap_or(2) {
            let folder = runs.join(format!("{}-{seed}", defect.name()));
            let run = graded(&place, &folder, &recorded(&place, &folder, defect, seed));
            if let Some(failure) = &run.failure {
                score.add(defect, seed, failure);
            }
            all.extend(run.first);
            others.extend(run.others);
        }
        row(defect.name(), &all[first..]);
    }
    let [named, suspected, silent, innocent, ..] = row("all", &all);
    let failed = named + suspected + silent + innocent;
    let of_kind = |name| others.iter().filter(move |it| it.0 == name).map(|it| it.1);
    let kinds = OTHER_KINDS.map(|name| row(name, &of_kind(name).collect::<Vec<_>>()));
    println!("{score:#?}");
    for counts in [score.names, score.components, score.triggers] {
        assert!(counts.wrong * 100 <= counts.right + counts.open, "{counts:?}");
        assert!(seeds.is_some() || counts.right > 0, "{counts:?}");
    }
    assert!(named > 0 && named * 10 >= failed * 9 && innocent * 100 <= failed);
    // A stall often leaves two suspects, since either of two voters may have failed to act.
    let [named, suspected, innocent] =
        [0, 1, 3].map(|at| kinds.iter().map(|it| it[at]).sum::<usize>());
    assert!((named + suspected) * 10 >= others.len() * 9 && innocent * 100 <= others.len());
    assert!(seeds.is_some() || named > 0 && suspected > 0);
}
