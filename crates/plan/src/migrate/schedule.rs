//! The three lists in which version 1 stored its faults.
//!
//! - `schedule` had a `kind`, which is a name without `@`, and the steps in `what`.
//! - An aimed fault was stored there as its basis. `aims` had its name, under its `draw`. Without
//!   `aims`, the faults took the configured names in turn.
//! - `named-faults` had churn. Each came before the other faults of the same time.

use super::Version1;
use crate::{Plan, faults::parsed};
use nemesis::{Fault, FaultSpec, Scheduled, Shape, Verb, Who};
use serde::{Deserialize, Serialize};
use serde_json::{Map, Value, json};
use std::collections::{BTreeMap, BTreeSet, VecDeque};

/// The values of `whom`.
const WHOM: [(&str, Who); 5] = [
    ("leader", Who::Leader),
    ("one", Who::One),
    ("two", Who::Two),
    ("two-followers", Who::TwoFollowers),
    ("all", Who::All),
];

#[derive(Serialize, Deserialize)]
#[serde(rename_all = "kebab-case", deny_unknown_fields)]
pub(super) struct Entry {
    begin_ms: u64,
    kind: String,
    what: Map<String, Value>,
    overlaps: bool,
    required: bool,
    draw: u32,
}

#[derive(Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct Aim {
    draw: u32,
    fault: String,
}

#[derive(Serialize, Deserialize)]
#[serde(rename_all = "kebab-case", deny_unknown_fields)]
pub(super) struct NamedFault {
    begin_ms: u64,
    name: String,
    length_ms: u64,
    overlaps: bool,
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    required: bool,
    draw: u32,
}

/// Returns the faults of the three lists as one.
pub(super) fn faults(old: &Version1) -> Result<Vec<Scheduled>, String> {
    let mut named = VecDeque::new();
    for (index, entry) in old.named_faults.iter().enumerate() {
        let NamedFault { begin_ms, length_ms, overlaps, required, draw, .. } = *entry;
        let Some(fault) = Fault::named(&entry.name).filter(Fault::is_background) else {
            return Err(format!("named-faults[{index}].name: {:?} is not churn", entry.name));
        };
        let fault = fault.lasting(length_ms);
        named.push_back(Scheduled { begin_ms, fault, overlaps, required, draw });
    }
    let mut aims = Aims::of(old)?;
    let mut all = Vec::new();
    for (index, entry) in old.schedule.iter().enumerate() {
        let Entry { begin_ms, overlaps, required, draw, .. } = *entry;
        let basis = entry.basis().map_err(|why| format!("schedule[{index}].{why}"))?;
        while named.front().is_some_and(|churn| churn.begin_ms <= begin_ms) {
            all.extend(named.pop_front());
        }
        all.push(Scheduled { begin_ms, fault: aims.aim(entry, basis), overlaps, required, draw });
    }
    all.extend(named);
    Ok(all)
}

/// The names that the entries of `schedule` take in turn.
enum Aims {
    ByDraw(BTreeMap<u32, VecDeque<FaultSpec>>),
    ByKind(BTreeMap<&'static str, VecDeque<FaultSpec>>),
}

impl Aims {
    fn of(old: &Version1) -> Result<Self, String> {
        if old.aims.is_empty() {
            let configured = parsed(&old.config.nemesis.faults, &old.config.target);
            let mut by_kind: BTreeMap<_, VecDeque<_>> = BTreeMap::new();
            for spec in configured.unwrap_or_default().specs {
                by_kind.entry(spec.basis().name).or_default().push_back(spec);
            }
            return Ok(Self::ByKind(by_kind));
        }
        let mut by_draw: BTreeMap<_, VecDeque<_>> = BTreeMap::new();
        for (index, Aim { draw, fault }) in old.aims.iter().enumerate() {
            let spec = FaultSpec::named(fault)
                .ok_or_else(|| format!("aims[{index}].fault: unknown fault {fault:?}"))?;
            by_draw.entry(*draw).or_default().push_back(spec);
        }
        Ok(Self::ByDraw(by_draw))
    }

    fn aim(&mut self, entry: &Entry, basis: Fault) -> Fault {
        let (turns, takes_size) = match self {
            Self::ByDraw(all) => (all.get_mut(&entry.draw), false),
            Self::ByKind(all) => (all.get_mut(entry.kind.as_str()), true),
        };
        let Some(turns) = turns else { return basis };
        let spec = turns[0];
        if spec.basis().name != entry.kind {
            return basis;
        }
        turns.rotate_left(1);
        if spec.fault.has_aim() {
            aimed(&spec, if takes_size { spec.sized(basis) } else { basis })
        } else {
            basis
        }
    }
}

/// Gives a stored basis the name and the victim of its aim.
fn aimed(spec: &FaultSpec, basis: Fault) -> Fault {
    let own = spec.fault.lasting(basis.length_ms);
    let is_stored_as = |action| own.action == action || own.action.general_form() == action;
    let cuts_pd = basis.action == Verb::Partition(Some(Shape::Pd)) && own.victim.is_pd();
    if own.is_stall() || cuts_pd || is_stored_as(basis.action) {
        return own;
    }
    if is_same_action(own.action, basis.action) {
        return Fault { action: basis.action, ..own };
    }
    // An edit of `what` overrode the action of the name, but not its victim.
    let victim = spec.name.split(['@', '=']).nth(1);
    let word = Verb::WORDS.iter().find(|(_, action, _)| is_same_action(*action, basis.action));
    let renamed =
        word.zip(victim).and_then(|((word, ..), victim)| Fault::named(&format!("{word}@{victim}")));
    renamed
        .map_or(basis, |renamed| Fault { action: basis.action, ..renamed.lasting(basis.length_ms) })
}

/// Returns true if two actions differ at most in their sizes.
fn is_same_action(one: Verb, other: Verb) -> bool {
    one.with_parameters(other.parameters()) == Ok(other)
}

impl Entry {
    /// Returns the fault without its aim. The error begins with the wrong field.
    fn basis(&self) -> Result<Fault, String> {
        let kind = Fault::named(&self.kind).filter(|kind| !kind.has_aim());
        let kind = kind.ok_or_else(|| format!("kind: unknown fault {:?}", self.kind))?;
        let fault = steps(self.what.clone()).map_err(|why| format!("what: {why}"))?;
        // After an edit, `kind` could name another action or victim than the one that ran.
        let describes =
            |row: &Fault| is_same_action(row.action, fault.action) && row.may_hit(fault.victim);
        let own = FaultSpec::of(fault.action, fault.victim).map(|spec| spec.fault);
        let rows = FaultSpec::all().iter().map(|spec| spec.fault);
        // No row pauses every store.
        let mut names =
            [kind].into_iter().chain(own).chain(rows).chain(Fault::named("pause@stores"));
        let name = names.find(describes).map_or(fault.name, |row| row.name);
        Ok(Fault { name, ..fault })
    }
}

/// Reads `what`, and names it after a row with its action.
fn steps(mut what: Map<String, Value>) -> Result<Fault, String> {
    let action: String = take(&mut what, "action")?;
    let name = match action.as_str() {
        "pause" | "kill" => format!("{action}-one"),
        "pause-pd" | "kill-pd" if take::<Option<bool>>(&mut what, "leader")? == Some(true) => {
            format!("{action}-leader")
        }
        "partition" => format!("partition-{}", take::<String>(&mut what, "shape")?),
        "operate" => match take::<String>(&mut what, "operation")?.as_str() {
            rolling @ ("restart" | "upgrade") => format!("rolling-{rolling}"),
            "compact" => "compact".into(),
            other => format!("{other}-store"),
        },
        "max-replicas" => "replicas".into(),
        "abandon-transactions" => "abandon-transaction".into(),
        _ => action.clone(),
    };
    let row = Fault::named(&name).filter(|row| !row.has_aim() && action_word(row) == action);
    let mut fault = row.ok_or_else(|| format!("unknown action {name:?}"))?;
    if has_whom(&fault) {
        fault.victim = match take::<Option<String>>(&mut what, "whom")? {
            Some(whom) => match WHOM.iter().find(|(word, _)| *word == whom) {
                Some((_, victim)) => *victim,
                None => return Err(format!("whom: unknown victim {whom:?}")),
            },
            None if matches!(&*action, "slow-disk" | "hung-disk" | "clock-jump") => Who::PdLeader,
            None => return Err("missing field `whom`".into()),
        };
    }
    if !fault.is_change_at_pd() {
        fault.length_ms = take(&mut what, "length_ms")?;
    }
    let sizes = what.into_iter().map(|(field, value)| (field.replace('_', "-"), value));
    fault.action = fault.action.with_parameters(sizes.collect())?;
    Ok(fault)
}

fn take<T: serde::de::DeserializeOwned>(
    what: &mut Map<String, Value>,
    field: &str,
) -> Result<T, String> {
    let value = what.shift_remove(field).unwrap_or_default();
    serde_json::from_value(value).map_err(|error| format!("{field}: {error}"))
}

fn has_whom(fault: &Fault) -> bool {
    fault.victim != Who::Cluster
        && !fault.victim.is_pd()
        && !matches!(fault.action, Verb::Partition(_) | Verb::Operate(_))
}

/// The value of `action` for a fault without an aim.
fn action_word(fault: &Fault) -> String {
    match fault.action {
        Verb::Pause if fault.victim.is_pd() => "pause-pd".into(),
        Verb::Kill if fault.victim.is_pd() => "kill-pd".into(),
        Verb::Partition(_) => "partition".into(),
        Verb::Operate(_) => "operate".into(),
        Verb::Delay { .. } => "delay-messages".into(),
        Verb::Loss { .. } => "lose-messages".into(),
        other => match serde_json::to_value(other).unwrap_or_default() {
            Value::Object(tagged) => tagged.keys().cloned().collect(),
            word => word.as_str().unwrap_or_default().into(),
        },
    }
}

/// Returns the victims in `what` by their draws. An aimed fault has one that nothing uses.
pub(super) fn stored_victims(old: &Version1) -> BTreeMap<u32, Who> {
    let victim = |entry: &Entry| Some((entry.draw, entry.basis().ok()?.victim));
    old.schedule.iter().filter_map(victim).collect()
}

/// Writes a plan's faults into the three lists.
pub(super) fn store(plan: &Plan, stored_victims: &BTreeMap<u32, Who>, old: &mut Version1) {
    let kind = |fault: &Fault| fault.spec().basis().fault;
    let aimed = plan.faults.iter().filter(|scheduled| scheduled.fault.has_aim());
    let aimed_kinds: BTreeSet<_> = aimed.map(|scheduled| kind(&scheduled.fault).name).collect();
    for &Scheduled { begin_ms, fault, overlaps, required, draw } in &plan.faults {
        let name = fault.name.to_owned();
        if fault.is_background() {
            let length_ms = fault.length_ms;
            let entry = NamedFault { begin_ms, name, length_ms, overlaps, required, draw };
            old.named_faults.push(entry);
            continue;
        }
        let kind = kind(&fault);
        if aimed_kinds.contains(kind.name) || plan.config.liveness.has_service_bounds() {
            old.aims.push(Aim { draw, fault: name });
        }
        let mut basis = Fault { action: fault.action.general_form(), ..fault };
        if fault.has_aim() {
            basis.victim = stored_victims.get(&draw).copied().unwrap_or(kind.victim);
        }
        let (kind, what) = (kind.name.into(), what(&basis));
        old.schedule.push(Entry { begin_ms, kind, what, overlaps, required, draw });
    }
}

/// The inverse of [`steps`], with the fields in their old order.
fn what(fault: &Fault) -> Map<String, Value> {
    let mut what = Map::new();
    what.insert("action".into(), json!(action_word(fault)));
    let own = match (fault.action, fault.victim) {
        (Verb::Partition(Some(shape)), _) => Some(("shape", json!(shape))),
        (Verb::Partition(None), Who::Leader) => Some(("shape", json!("leader"))),
        (Verb::Partition(None), Who::Pd) => Some(("shape", json!("pd"))),
        (Verb::Partition(None), _) => Some(("shape", json!("one"))),
        (Verb::Operate(operation), _) => Some(("operation", json!(operation.name()))),
        (Verb::Pause | Verb::Kill, Who::PdLeader) => Some(("leader", json!(true))),
        (Verb::Failpoint { point, .. }, _) => Some(("point", json!(point))),
        _ => None,
    };
    what.extend(own.map(|(field, value)| (field.to_owned(), value)));
    if has_whom(fault) {
        let whom = WHOM.iter().find(|(_, victim)| *victim == fault.victim);
        what.insert("whom".into(), json!(whom.map_or("one", |(word, _)| word)));
    }
    for (field, value) in fault.action.parameters() {
        if field != "almost" || value == true {
            what.insert(field.replace('-', "_"), value);
        }
    }
    if !fault.is_change_at_pd() {
        what.insert("length_ms".into(), json!(fault.length_ms));
    }
    what
}
