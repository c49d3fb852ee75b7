//! What a step changes in a plan, beyond the sizes in the plan's description.
//!
//! In: the smallest plan so far, and a candidate. Out: words such as `rate 100 → 10`, with the names
//! of `plan.json`. Plans are compared as JSON, so a new way to shrink needs no code here.

use plan::Plan;
use serde_json::Value;

/// The fields that a plan's description has, or that follow from its schedule.
const DESCRIBED: [&str; 8] = [
    "/config/cluster/regions",
    "/config/cluster/replicas",
    "/config/cluster/stores",
    "/config/nemesis/faults",
    "/config/time-ms",
    "/config/workload/concurrency",
    "/config/workload/idle-clients",
    "/config/workload/keys",
];
/// The number of changes that fit in a step's line.
const SHOWN_MAX: usize = 2;

/// Returns the changes in words, which are empty if the candidate's description has them all.
pub fn between(best: &Plan, candidate: &Plan) -> String {
    let [old, new] = [best, candidate].map(|it| serde_json::to_value(it).unwrap_or_default());
    let mut all = changes("", &old, &new);
    if all.len() > SHOWN_MAX {
        all.truncate(SHOWN_MAX);
        all.push("…".to_owned());
    }
    all.join(", ")
}

fn changes(path: &str, old: &Value, new: &Value) -> Vec<String> {
    if old == new || DESCRIBED.contains(&path) {
        return Vec::new();
    }
    let change = match (old, new) {
        (Value::Object(before), Value::Object(after)) => {
            let added = after.keys().filter(|key| !before.contains_key(key.as_str()));
            let keys = before.keys().chain(added);
            return keys
                .flat_map(|key| changes(&format!("{path}/{key}"), &old[key], &new[key]))
                .collect();
        }
        (Value::Array(before), Value::Array(after)) if before.len() == after.len() => {
            let places = 0..before.len();
            return places
                .flat_map(|at| changes(&format!("{path}/{at}"), &old[at], &new[at]))
                .collect();
        }
        (Value::Array(before), Value::Array(after)) if before.len() > after.len() => {
            let first = before.iter().zip(after).take_while(|(one, other)| one == other).count();
            match before.len() - after.len() {
                1 => format!("without {}[{first}]", name(path)),
                removed => format!("without {}[{first}–{}]", name(path), first + removed - 1),
            }
        }
        (_, Value::Null) => format!("without {}", name(path)),
        (Value::Null, _) => format!("{} {new}", name(path)),
        _ => format!("{} {old} → {new}", name(path)),
    };
    vec![change]
}

/// Shortens a path to its lists and its last field: `faults[0].length-ms`.
fn name(path: &str) -> String {
    let mut parts: Vec<String> = Vec::new();
    for part in path.split('/') {
        if part.parse::<usize>().is_ok() {
            let list = parts.pop().unwrap_or_default();
            parts.push(format!("{list}[{part}]"));
        } else {
            parts.retain(|it| it.ends_with(']'));
            parts.push(part.to_owned());
        }
    }
    parts.join(".")
}

#[cfg(test)]
mod tests {
    use super::*;
    use plan::config::Config;
    use serde_json::json;

    #[test]
    fn a_change_is_named_unless_the_description_has_it() {
        let mut best = Plan::draw(Config::default()).expect("a plan");
        best.config.workload.rate = Some(100);
        let mut candidate = best.clone();
        candidate.config.workload.keys = 1;
        assert_eq!(between(&best, &candidate), "");
        candidate.config.workload.rate = Some(10);
        assert_eq!(between(&best, &candidate), "rate 100 → 10");
    }

    #[test]
    fn schedules_of_equal_size_are_told_apart() {
        let plan = |lengths: &[u64]| {
            let faults: Vec<Value> = lengths.iter().map(|it| json!({ "length-ms": it })).collect();
            json!({ "faults": faults })
        };
        let to = |lengths: &[u64]| changes("", &plan(&[7, 8, 9]), &plan(lengths)).concat();
        assert_eq!(to(&[7, 5, 9]), "faults[1].length-ms 8 → 5");
        assert_eq!(to(&[7, 9]), "without faults[1]");
        assert_eq!(to(&[7]), "without faults[1–2]");
        assert_eq!(to(&[9]), "without faults[0–1]");
    }
}
