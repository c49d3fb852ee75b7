//! The faults of a run as its history describes them: the time in force and the observed effects.
//!
//! In: the nemesis's events. Out: one [`FaultSeen`] for each fault that began. There is no other
//! source, so a history sent by a colleague gives the same result as the run itself.

mod overlaps;

use crate::measurements::traffic::Window;
use histories::{
    EventRef, FaultEvent, FaultStep, Process, StepKind, WhatRef,
    cluster_sample::ProcessWord,
    fault::field::{self, RegionChange, StoreRole, StoreSaid},
};
use liveness::FaultSpan;
use plan::{Confirmation, Family, Fault};
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};
use text::words::seconds;

/// The number of effects, and of errors, shown for a fault.
const EFFECTS_SHOWN_MAX: usize = 5;
/// The number of stores named: more than a test cluster has.
const STORES_SHOWN_MAX: usize = 50;

/// One fault.
#[expect(
    clippy::struct_excessive_bools,
    reason = "each is a fact of its own, and a field of verdict.json"
)]
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub struct FaultSeen {
    /// The fault's index in the plan.
    pub fault: u64,
    /// The name by which the user asked for the fault.
    pub name: String,
    /// The time when the fault began, in nanoseconds since the run's start.
    pub begin_ns: u64,
    /// The time when everything was healed, or of the last event of a fault that never was.
    pub end_ns: u64,
    /// The time when a paused store was resumed while others stayed paused, in nanoseconds since
    /// the run's start.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub ran_alone_ns: Option<u64>,
    /// The time when the fault last resumed a store.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub last_resume_ns: Option<u64>,
    /// The stores that the fault paused or killed.
    pub stores: BTreeSet<u64>,
    /// True if all pauses, kills and requests to PD were observed to take effect.
    pub confirmed: bool,
    /// The observed changes of the cluster; empty = none.
    pub effects: Vec<String>,
    /// The errors of the fault's steps.
    pub errors: Vec<String>,
    /// The region that the fault was about.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub region: Option<u64>,
    /// The number of voters that region had when the fault began.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub voters: Option<u64>,
    /// The number of regions of the workload.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub(crate) workload_regions: Option<u64>,
    /// True if the fault paused or killed the store that led the region.
    #[serde(skip_serializing_if = "std::ops::Not::not", default)]
    pub hit_leader: bool,
    /// The fault's steps on stores, in order.
    #[serde(skip_serializing_if = "Vec::is_empty", default)]
    pub steps: Vec<StoreFaultStep>,
    /// Leaders that moved while the fault was in force, each move once.
    #[serde(skip_serializing_if = "Vec::is_empty", default)]
    pub leader_moves: Vec<LeaderMove>,
    /// Regions whose number of voters the fault changed.
    #[serde(skip_serializing_if = "Vec::is_empty", default)]
    pub voter_changes: Vec<VoterChange>,
    /// True if the fault changed the number of replicas, and nothing else.
    #[serde(skip_serializing_if = "std::ops::Not::not", default)]
    pub only_replicas: bool,
    /// The number of voters among its stores, if some had no role in the region.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    voters_hit: Option<u64>,
    /// True if its stores and those of overlapping faults were a majority of the region's voters.
    #[serde(skip_serializing_if = "std::ops::Not::not", default)]
    lost_majority_in_overlap: bool,
    /// The stores with the region's voters when the fault began.
    #[serde(skip)]
    voter_stores: Vec<u64>,
    /// Its times so far.
    #[serde(skip)]
    span: FaultSpan,
    /// The effects so far, each once; they become `effects` at the end.
    #[serde(skip)]
    seen: BTreeSet<String>,
    /// The stores paused now.
    #[serde(skip)]
    paused: BTreeSet<u64>,
    /// True if some steps were not confirmed.
    #[serde(skip)]
    doubtful: bool,
    /// True if regions were seen to merge, or a merge to be rolled back.
    #[serde(skip)]
    has_merged: bool,
    /// True if a failpoint was hit.
    #[serde(skip)]
    was_hit: bool,
    /// True if a resumed store was seen to read a clock that had stood still.
    #[serde(skip)]
    has_stopped_clock: bool,
}

impl FaultSeen {
    /// The readable names of the affected stores, limited to the first few of very many.
    pub fn store_names(&self) -> Vec<String> {
        let names = self.stores.iter().map(|store| format!("store-{store}"));
        some_of(names, self.stores.len(), STORES_SHOWN_MAX)
    }

    /// Its name, which calls its store what all other output does.
    pub fn shown_name(&self) -> String {
        histories::fault::shown_name(&self.name, self.stores.iter().copied())
    }

    /// The readable effects, limited to the first few.
    pub fn effects_shown(&self) -> Vec<String> {
        some_of(self.effects.iter().cloned(), self.effects.len(), EFFECTS_SHOWN_MAX)
    }

    /// The readable errors, limited to the first few.
    pub fn errors_shown(&self) -> Vec<String> {
        some_of(self.errors.iter().cloned(), self.errors.len(), EFFECTS_SHOWN_MAX)
    }

    /// Returns true if the stores that the fault paused or killed in one instant left its region a
    /// majority of running voters. None if that is not known, as for faults of several steps.
    /// Stores that overlapping faults held down do not count as running.
    pub fn leaves_majority(&self) -> Option<bool> {
        if self.lost_majority_in_overlap {
            return Some(false);
        }
        let hurts = |step: &&StoreFaultStep| step.f.kind() == StepKind::Hurts;
        let voters = self.voters.filter(|_| self.steps.iter().filter(hurts).count() == 1)?;
        let left = voters.saturating_sub(self.voters_hit.unwrap_or(self.stores.len() as u64));
        Some(left * 2 > voters)
    }

    /// Returns true if its region got a new leader in place of the one that it took down last.
    pub(crate) fn has_replaced_leader(&self) -> bool {
        let last = self.steps.iter().rfind(|it| it.f.kind() == StepKind::Hurts);
        last.is_some_and(|step| {
            let was_hit = |store| step.stores.contains(&store);
            self.leader_moves
                .iter()
                .any(|it| Some(it.region) == self.region && it.from.is_some_and(was_hit))
        })
    }

    /// Returns true if the fault bends clocks, and with them the times in logs.
    pub(crate) fn bends_clocks(&self) -> bool {
        self.requested().is_some_and(|it| it.family() == Family::Clock)
    }

    /// Returns the action and victim that were asked for. Foreign histories may not tell.
    pub fn requested(&self) -> Option<Fault> {
        Fault::named(&self.name)
    }

    /// The time when the fault was healed and the elections that it caused had been seen.
    pub fn settled_ns(&self) -> u64 {
        self.leader_moves.iter().map(|it| it.seen_ns).fold(self.end_ns, u64::max)
    }

    /// The time from the end of its injection to the start of its healing. Verdicts do not store it.
    pub(crate) fn active(&self) -> Window {
        let (begin_ns, end_ns) = self.span.active();
        Window { begin_ns, end_ns }
    }

    /// The time in which the fault was in force.
    pub fn window(&self) -> Window {
        Window { begin_ns: self.begin_ns, end_ns: self.end_ns }
    }
}

/// The first `most` of `count` items, and the number of the others.
fn some_of(all: impl Iterator<Item = String>, count: usize, most: usize) -> Vec<String> {
    let mut shown: Vec<String> = all.take(most).collect();
    if count > most {
        shown.push(format!("and {} more, in verdict.json", count - most));
    }
    shown
}

/// A step of a fault on stores.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub struct StoreFaultStep {
    /// The time of the signal, in nanoseconds since the run's start; without a signal, of the
    /// step's begin.
    pub at_ns: u64,
    /// `pause`, `resume`, `kill`, `start`, `disk-error` or `power-failure`.
    pub f: FaultStep,
    /// The stores.
    pub stores: Vec<u64>,
    /// True if the step was about the store that led the region.
    #[serde(skip_serializing_if = "std::ops::Not::not", default)]
    pub leader: bool,
}

/// A leader that moved.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub struct LeaderMove {
    /// The region.
    pub region: u64,
    /// The store that led it before.
    pub from: Option<u64>,
    /// The store that led it afterwards.
    pub to: Option<u64>,
    /// The time when the move was first observed, in nanoseconds since the run's start.
    pub seen_ns: u64,
}

/// A region whose number of voters changed.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub struct VoterChange {
    /// The region.
    pub region: u64,
    /// The number of voters before.
    pub from: u64,
    /// The number of voters afterwards.
    pub to: u64,
}

/// Collects the faults of a history.
#[derive(Debug, Clone, Default)]
pub struct FaultFinder {
    faults: BTreeMap<u64, FaultSeen>,
}

impl FaultFinder {
    /// Takes one event of the history, in order.
    pub fn observe(&mut self, event: EventRef<'_>) {
        if event.process != Process::Nemesis {
            return;
        }
        let (WhatRef::FaultInvoke(step) | WhatRef::FaultComplete(step)) = event.what else {
            return;
        };
        let Some(number) = step.get(field::FAULT) else { return };
        let fault = self.faults.entry(number).or_insert_with(|| FaultSeen {
            fault: number,
            span: FaultSpan::beginning(event.time_ns),
            ..FaultSeen::default()
        });
        let is_completion = matches!(event.what, WhatRef::FaultComplete(_));
        fault.span.observe(&step.step, is_completion, event.time_ns);
        (fault.begin_ns, fault.end_ns) = fault.span.whole();
        match event.what {
            WhatRef::FaultInvoke(_) => {
                fault.begun(step);
                fault.pauses_or_resumes(step, event.time_ns);
                fault.note_step(step, event.time_ns);
            }
            _ => fault.completed(step, event.time_ns),
        }
    }

    /// The faults in the plan's order.
    pub fn finish(self) -> Vec<FaultSeen> {
        let finished = |mut fault: FaultSeen| {
            fault.effects = std::mem::take(&mut fault.seen).into_iter().collect();
            // A store that lags is not the fault yet: the run may end before the merge begins.
            let confirmation = fault.requested().map(|it| it.confirmed_by());
            fault.confirmed &= fault.has_merged || confirmation != Some(Confirmation::Merge);
            // Nor is a held replica change, before its pauses have taken the majority.
            if fault.requested().is_some_and(|it| matches!(it.action, plan::Verb::PauseInChange(_)))
            {
                fault.confirmed &= fault.lost_majority_in_overlap;
            }
            if fault.requested().is_some_and(|it| it.action == plan::Verb::PauseVm) {
                fault.confirmed &= fault.has_stopped_clock;
            }
            if confirmation == Some(Confirmation::Failpoint) {
                fault.confirmed = fault.was_hit;
            }
            fault
        };
        let mut all: Vec<_> = self.faults.into_values().map(finished).collect();
        overlaps::note_lost_majorities(&mut all);
        all
    }
}

impl FaultSeen {
    fn begun(&mut self, step: &FaultEvent) {
        if let Some(name) = step.get(field::NAME) {
            self.name = name;
        }
        self.lost_majority_in_overlap |= step.value()[nemesis::TAKES_MAJORITY_FIELD] == true;
        let kind = step.step.kind();
        if kind == StepKind::Hurts || kind.is_disturbance() {
            self.stores.extend(ids(step));
        }
    }

    /// Notes a step on stores. Its time is that of its begin until a signal's time is known.
    fn note_step(&mut self, step: &FaultEvent, at_ns: u64) {
        self.only_replicas = (self.steps.is_empty() && self.region.is_none())
            && match step.step {
                FaultStep::MaxReplicas => true,
                FaultStep::LeaderMoved => self.only_replicas,
                _ => false,
            };
        if self.region.is_none() {
            self.region = step.get(field::REGION);
        }
        if self.voters.is_none() {
            self.voter_stores = step.get(field::VOTERS).into_iter().flatten().collect();
            let voters = step.get(field::VOTERS).map(|voters| voters.len() as u64);
            self.voters = voters.or_else(|| step.get(field::VOTER_COUNT));
        }
        if !step.step.kind().is_on_stores() {
            return;
        }
        let leader = step.stores().iter().any(|store| store.role == Some(StoreRole::Leader));
        self.hit_leader |= leader;
        if let Some(voters) = step.get(field::VOTERS)
            && step.stores().iter().any(|it| it.role.is_none())
        {
            self.voters_hit = Some(ids(step).filter(|id| voters.contains(id)).count() as u64);
        }
        let stores = ids(step).collect();
        self.steps.push(StoreFaultStep { at_ns, f: step.step.clone(), stores, leader });
    }

    /// Takes the first signal's time for the last step's, and notes the changes of regions.
    fn note_seen(&mut self, ended: &FaultEvent, at_ns: u64) {
        let signalled = ended.stores().iter().filter_map(|store| store.signalled_ns).min();
        let step = self.steps.iter_mut().rev().find(|step| step.f == ended.step);
        if let (Some(step), Some(signalled)) = (step, signalled) {
            step.at_ns = signalled;
        }
        let regions = ended.get(field::REGIONS);
        if let Some(regions) = regions.iter().find(|_| ended.step != FaultStep::LeaderMoved) {
            self.workload_regions = self.workload_regions.max(Some(regions.len() as u64));
        }
        for change in regions.into_iter().flatten() {
            let Some(region) = change.region else { continue };
            let (from, to) = (change.leader_before, change.leader_after);
            let same = |it: &LeaderMove| (it.region, it.from, it.to) == (region, from, to);
            if from != to && !self.leader_moves.iter().any(same) {
                self.leader_moves.push(LeaderMove { region, from, to, seen_ns: at_ns });
            }
            let (from, to) = (change.voters_before, change.voters_after);
            if self.region == Some(region) && self.voters.is_none() {
                self.voters = from;
            }
            if let (Some(from), Some(to)) = (from, to)
                && from != to
            {
                self.voter_changes.push(VoterChange { region, from, to });
            }
        }
    }

    fn pauses_or_resumes(&mut self, step: &FaultEvent, at_ns: u64) {
        match step.step {
            FaultStep::Pause => self.paused.extend(ids(step)),
            FaultStep::Resume => {
                ids(step).for_each(|id| _ = self.paused.remove(&id));
                self.last_resume_ns = Some(at_ns);
                if !self.paused.is_empty() {
                    self.ran_alone_ns = Some(at_ns);
                }
            }
            _ => {}
        }
    }

    fn completed(&mut self, step: &FaultEvent, at_ns: u64) {
        self.note_seen(step, at_ns);
        if let Some(error) = step.get(field::ERROR) {
            self.errors.push(format!("{}: {error}", step.step.name()));
            self.doubtful = true;
        }
        self.seen.extend(step.regions().iter().flat_map(changes));
        let changed = step.get(field::CHANGED);
        let moved = changed.is_some();
        self.seen.extend(changed);
        match step.step {
            FaultStep::MoveReplica | FaultStep::Merge | FaultStep::TransferPdLeader => {
                self.confirmed = !self.doubtful && moved;
                self.has_merged |= step.step == FaultStep::Merge && moved;
            }
            FaultStep::TransferLeader | FaultStep::MaxReplicas => {
                self.confirmed = !self.doubtful && !self.seen.is_empty();
            }
            FaultStep::Split => {
                let before = step.get(field::COUNT_BEFORE).unwrap_or_default();
                let after = step.get(field::COUNT_AFTER).unwrap_or_default();
                self.confirmed = !self.doubtful && after > before;
                if self.confirmed {
                    let region = number(step.get(field::REGION));
                    self.seen.insert(format!(
                        "region {region} was split, regions: {before} before, {after} after"
                    ));
                }
            }
            _ => self.completed_by_kind(step),
        }
    }

    fn completed_by_kind(&mut self, step: &FaultEvent) {
        match step.step.kind() {
            StepKind::Hurts => {
                let down = |store: &StoreSaid| {
                    matches!(store.state, Some(ProcessWord::Paused | ProcessWord::Gone))
                };
                self.doubtful |= !step.stores().iter().all(down);
                self.confirmed = !self.doubtful && !self.stores.is_empty();
            }
            // A disturbance without an effect was no fault.
            StepKind::Disturbs | StepKind::Restores => {
                let touched = step.get(field::TOUCHED);
                self.confirmed |= !self.doubtful && touched.is_some();
                self.was_hit |= step.step == FaultStep::StopFailpoint && touched.is_some();
                self.seen.extend(touched);
            }
            StepKind::Heals => {
                if let Some(ms) = step.get(field::CLOCK_STOPPED_MS) {
                    self.has_stopped_clock = true;
                    self.seen.insert(format!("its clock stood still for {}", seconds(ms)));
                }
            }
            StepKind::AsksPd | StepKind::Observes | StepKind::Unknown => {}
        }
    }
}

/// The ids of the stores that a step names.
fn ids(step: &FaultEvent) -> impl Iterator<Item = u64> {
    step.stores().into_iter().filter_map(|store| store.id)
}

/// A number of a history as text; `null` if the history has none.
pub(crate) fn number(number: Option<u64>) -> String {
    number.map_or_else(|| "null".to_owned(), |number| number.to_string())
}

/// The changes of one region, in words.
fn changes(change: &RegionChange) -> Vec<String> {
    let region = number(change.region);
    let mut changes = Vec::new();
    let (before, after) = (change.leader_before, change.leader_after);
    if before != after {
        let place = |store: Option<u64>| match store {
            Some(store) => format!("store-{store}"),
            None => "nowhere".into(),
        };
        changes.push(format!(
            "leader of region {region} moved from {} to {}",
            place(before),
            place(after)
        ));
    }
    let (before, after) = (change.voters_before, change.voters_after);
    if before != after {
        let (before, after) = (number(before), number(after));
        changes.push(format!("region {region} went from {before} to {after} voters"));
    }
    changes
}

#[cfg(test)]
mod tests {
    use super::*;
    use histories::{Event, What};
    use serde_json::{Value, json};

    fn seen(events: Vec<(u64, What)>) -> Vec<FaultSeen> {
        let mut finder = FaultFinder::default();
        for (time_ns, what) in events {
            let process = Process::Nemesis;
            let event = Event { index: 0, time_ns, process, what, error: None, attempts: vec![] };
            finder.observe(event.borrowed());
        }
        finder.finish()
    }

    fn invoke(f: &str, value: Value) -> What {
        What::FaultInvoke(FaultEvent::read(f, value))
    }

    fn complete(f: &str, value: Value) -> What {
        What::FaultComplete(FaultEvent::read(f, value))
    }

    #[test]
    fn a_pause_is_in_force_from_its_beginning_until_it_is_healed() {
        let change = json!([{ "region": 15, "leader_before": 1, "leader_after": 2,
            "voters_before": 3, "voters_after": 3 }]);
        let begun = json!({ "fault": 0, "name": "pause-leader", "stores": [{ "id": 1 }] });
        let paused = json!({ "fault": 0, "stores": [{ "id": 1, "state": "stopped" }] });
        let resumed = json!({ "fault": 0, "stores": [{ "id": 1, "state": "running" }],
            "regions": change });
        let faults = seen(vec![
            (5, invoke("pause", begun)),
            (6, complete("pause", paused)),
            (90, invoke("resume", json!({ "fault": 0, "stores": [{ "id": 1 }] }))),
            (91, complete("resume", resumed)),
        ]);
        let [fault] = &faults[..] else { panic!("one fault: {faults:?}") };
        assert_eq!(fault.window(), Window { begin_ns: 5, end_ns: 91 });
        assert_eq!((fault.last_resume_ns, fault.ran_alone_ns), (Some(90), None));
        assert!(fault.confirmed);
        assert_eq!(fault.name, "pause-leader");
        assert_eq!(fault.effects, ["leader of region 15 moved from store-1 to store-2"]);
    }

    #[test]
    fn a_store_runs_alone_from_its_resume_while_others_are_stopped() {
        let some = |ids: &[u64]| {
            let stores: Vec<Value> = ids.iter().map(|id| json!({ "id": id })).collect();
            json!({ "fault": 0, "name": "pause-overlap", "stores": stores })
        };
        let faults = seen(vec![
            (5, invoke("pause", some(&[1]))),
            (6, invoke("resume", some(&[1]))),
            (7, invoke("pause", some(&[1]))),
            (8, invoke("pause", some(&[2, 3]))),
            (9, invoke("resume", some(&[1]))),
            (10, invoke("resume", some(&[2, 3]))),
        ]);
        assert_eq!((faults[0].ran_alone_ns, faults[0].last_resume_ns), (Some(9), Some(10)));
    }

    #[test]
    fn of_many_effects_the_first_are_shown_and_the_others_counted() {
        let effects: Vec<String> = (0..1000).map(|region| format!("leader of {region}")).collect();
        let few = FaultSeen { effects: effects[..5].to_vec(), ..FaultSeen::default() };
        assert_eq!(few.effects_shown(), effects[..5]);
        let shown = FaultSeen { effects, ..FaultSeen::default() }.effects_shown();
        assert_eq!((shown.len(), shown[5].as_str()), (6, "and 995 more, in verdict.json"));
    }

    #[test]
    fn what_was_not_seen_is_not_confirmed() {
        let begun =
            json!({ "fault": 1, "name": "pause-two", "stores": [{ "id": 1 }, { "id": 2 }] });
        let half = json!({ "fault": 1, "stores": [{ "id": 1, "state": "stopped" },
            { "id": 2, "state": "running" }] });
        let half = seen(vec![(5, invoke("pause", begun.clone())), (6, complete("pause", half))]);
        assert!(!half[0].confirmed);
        let failed = json!({ "fault": 1, "error": "no such process" });
        let failed = seen(vec![(5, invoke("pause", begun)), (6, complete("pause", failed))]);
        assert!(!failed[0].confirmed);
        assert_eq!(failed[0].errors, ["pause: no such process"]);
    }

    #[test]
    fn the_pause_of_a_vm_is_confirmed_only_by_its_clock() {
        let fault = |clock_stopped_ms: Option<u64>| {
            let paused = json!({ "fault": 0, "name": "pause-vm",
                "stores": [{ "id": 1, "state": "stopped" }] });
            seen(vec![
                (5, invoke("pause", paused.clone())),
                (6, complete("pause", paused)),
                (90, invoke("resume", json!({ "fault": 0, "clock_stopped_ms": 3_200 }))),
                (
                    91,
                    complete("resume", json!({ "fault": 0, "clock_stopped_ms": clock_stopped_ms })),
                ),
            ])
            .remove(0)
        };
        assert!(fault(Some(3_200)).confirmed && !fault(None).confirmed);
        assert_eq!(fault(Some(3_200)).effects, ["its clock stood still for 3.2 s"]);
    }

    #[test]
    fn a_move_is_confirmed_by_what_was_seen_of_it() {
        let begun = json!({ "fault": 2, "name": "move-replica", "region": 3 });
        let faults = seen(vec![
            (5, invoke("move-replica", begun.clone())),
            (
                6,
                complete(
                    "move-replica",
                    json!({ "fault": 2, "changed": "region 3 moved from store-1 to store-4" }),
                ),
            ),
        ]);
        assert!(faults[0].confirmed);
        assert_eq!(faults[0].effects, ["region 3 moved from store-1 to store-4"]);
        let nothing = (6, complete("move-replica", json!({ "fault": 2 })));
        assert!(!seen(vec![(5, invoke("move-replica", begun)), nothing])[0].confirmed);
    }

    #[test]
    fn a_partition_is_confirmed_by_what_it_cut_off() {
        let begun = json!({ "fault": 3, "name": "partition-one", "stores": [{ "id": 2 }] });
        let faults = |ended: Value| {
            seen(vec![
                (5, invoke("start-partition", begun.clone())),
                (6, complete("start-partition", json!({ "fault": 3 }))),
                (90, invoke("stop-partition", json!({ "fault": 3 }))),
                (91, complete("stop-partition", ended)),
            ])
        };
        let met = faults(json!({ "fault": 3, "touched": "12 messages were cut off" }));
        assert!(met[0].confirmed);
        assert_eq!(met[0].window(), Window { begin_ns: 5, end_ns: 91 });
        assert_eq!(met[0].effects, ["12 messages were cut off"]);
        assert_eq!(met[0].stores, BTreeSet::from([2]));
        assert!(!faults(json!({ "fault": 3 }))[0].confirmed);
    }

    #[test]
    fn a_request_to_pd_is_confirmed_by_its_effect() {
        let begun = json!({ "fault": 2, "name": "transfer-leader", "region": 3 });
        let still = json!({ "fault": 2, "regions": [{ "region": 3, "leader_before": 1,
            "leader_after": 1, "voters_before": 3, "voters_after": 3 }] });
        let faults = seen(vec![
            (5, invoke("transfer-leader", begun)),
            (6, complete("transfer-leader", still)),
        ]);
        assert!(!faults[0].confirmed);
        assert!(faults[0].effects.is_empty());
    }

    #[test]
    fn a_failpoint_is_confirmed_by_its_hit_and_not_by_its_trigger() {
        let is_confirmed = |count_after: u64, stopped: Value| {
            let split = json!({ "fault": 0, "count_before": 1, "count_after": count_after });
            let events = vec![
                (5, invoke("start-failpoint", json!({ "fault": 0, "name": "failpoint" }))),
                (6, complete("split", split)),
                (7, complete("stop-failpoint", stopped)),
            ];
            seen(events)[0].confirmed
        };
        assert!(is_confirmed(1, json!({ "fault": 0, "touched": "store-1 crashed" })));
        assert!(!is_confirmed(2, json!({ "fault": 0 })));
    }

    #[test]
    fn a_merge_that_never_came_is_no_fault() {
        let moved = json!([{ "region": 15, "leader_before": 1, "leader_after": 2,
            "voters_before": 3, "voters_after": 3 }]);
        let begun = json!({ "fault": 0, "name": "merge-lagging", "stores": [{ "id": 1 }] });
        let paused = json!({ "fault": 0, "stores": [{ "id": 1, "state": "stopped" }] });
        let resumed = json!({ "fault": 0, "stores": [{ "id": 1, "state": "running" }],
            "regions": moved });
        let merge = json!({ "fault": 0, "name": "merge-lagging", "region": 15 });
        let merged = json!({ "fault": 0, "changed": "region 15 was merged into region 16" });
        let until = |merged: Option<Value>| {
            let mut events = vec![
                (5, invoke("pause", begun.clone())),
                (6, complete("pause", paused.clone())),
                (7, invoke("merge", merge.clone())),
            ];
            events.extend(merged.map(|merged| (8, complete("merge", merged))));
            events.push((9, complete("resume", resumed.clone())));
            seen(events)[0].confirmed
        };
        assert!(until(Some(merged)) && !until(None));
    }
}
