//! Turns the nemesis's lines of a history into facts.

mod wording;

use crate::timeline::{
    Kind, RegionBounds,
    alignment::Silence,
    clock::Skew,
    fact::{Fact, What},
    region::Members,
    requests::Request,
    units::{MS, cut},
};
use histories::{FaultEvent, FaultStep, StepKind, cluster_sample::ProcessWord, fault::field};
use std::collections::BTreeMap;
use text::words::seconds;

const FACTS_MAX: usize = 200_000;
const OPEN_STEPS_MAX: usize = 1_000;
const SKEWS_MAX: usize = 2_000;

#[derive(Debug, Clone, Default, PartialEq)]
pub(crate) struct Faults {
    pub facts: Vec<Fact>,
    pub requests: Vec<Request>,
    pub skews: Vec<Skew>,
    pub silences: Vec<Silence>,
    /// Since when each paused store has certainly been so.
    paused: BTreeMap<u64, u64>,
    pub gap: Option<String>,
    /// The steps that have begun, with their times, by fault.
    open: BTreeMap<(Option<u64>, FaultStep), (u64, FaultEvent)>,
    /// The victims of each fault's disturbance, which its last step does not name.
    victims: BTreeMap<Option<u64>, Vec<Option<u64>>>,
    /// The step of another tool that has had only the first of Jepsen's two lines.
    open_foreign: Option<FaultStep>,
}

impl Faults {
    pub fn observe(&mut self, at_ns: u64, line: &FaultEvent, is_completion: bool) {
        if self.facts.len() >= FACTS_MAX || self.open.len() >= OPEN_STEPS_MAX {
            let gap = || format!("the faults after {} are left out", seconds(at_ns / 1_000_000));
            self.gap.get_or_insert_with(gap);
            return;
        }
        // Importers keep the value of another tool's step as text.
        if !line.value().is_object() {
            return self.foreign(at_ns, line);
        }
        let key = (fault_of(line), line.step.clone());
        match (line.step.kind(), is_completion) {
            (StepKind::Observes, true) if line.step == FaultStep::EndedByItself => {
                self.crash(at_ns, line);
            }
            (StepKind::Observes | StepKind::Unknown, _) => {}
            (_, true) => match self.open.remove(&key) {
                Some((begin_ns, begun)) => self.step((begin_ns, at_ns), &begun, line),
                None => self.step((at_ns, at_ns), line, line),
            },
            (_, false) => {
                if let Some((begin_ns, earlier)) = self.open.insert(key, (at_ns, line.clone())) {
                    self.step((begin_ns, at_ns), &earlier, &earlier);
                }
            }
        }
        self.reports_of_pd(at_ns, line);
    }

    /// Adds the steps that never completed.
    pub fn finish(mut self) -> Self {
        for (begin_ns, begun) in std::mem::take(&mut self.open).into_values() {
            self.step((begin_ns, u64::MAX), &begun, &begun);
        }
        self
    }

    fn step(&mut self, (begin_ns, end_ns): (u64, u64), begun: &FaultEvent, ended: &FaultEvent) {
        let fault = fault_of(begun);
        let event = |at_ns, store: Option<u64>| {
            let (kind, text) = wording::of_step(begun, store.is_some());
            let is_healing = begun.step.kind() == StepKind::Restores;
            Fact { fault, is_healing, ..Fact::new(at_ns, store, None, What::Event(kind, text)) }
        };
        let has_failed = ended.get(field::ERROR).is_some();
        match begun.step.kind() {
            kind @ (StepKind::Hurts | StepKind::Heals) => {
                let seen = ended.stores();
                for store in if seen.is_empty() && !has_failed { begun.stores() } else { seen } {
                    let runs = store.state.map(|it| it == ProcessWord::Running);
                    // A store serves until it meets the disk's error.
                    let is_late = begun.step == FaultStep::DiskError && end_ns != u64::MAX;
                    let at_ns =
                        store.signalled_ns.unwrap_or(if is_late { end_ns } else { begin_ns });
                    let id = store.id;
                    if id.is_some() && runs != Some(kind == StepKind::Hurts) {
                        self.facts.push(event(at_ns, id));
                    }
                    if let Some(id) = id {
                        let since_ns = self.paused.remove(&id).filter(|_| !has_failed);
                        self.silences
                            .extend(since_ns.map(|ns| Silence { store: id, during: ns..at_ns }));
                        if begun.step == FaultStep::Pause && !has_failed && runs != Some(true) {
                            self.paused.insert(id, end_ns.max(at_ns));
                        }
                    }
                }
            }
            StepKind::Disturbs if !has_failed => {
                let victims = victims_of(begun);
                self.facts.extend(victims.iter().map(|it| event(begin_ns, *it)));
                self.skew(begin_ns, begun, &victims);
                self.victims.insert(fault, victims);
            }
            StepKind::Restores if !has_failed => {
                let victims = self.victims.remove(&fault).unwrap_or_default();
                self.facts.extend(victims.iter().map(|it| event(begin_ns, *it)));
                if matches!(begun.step, FaultStep::StopClockSkew | FaultStep::StopClockJump) {
                    for skew in self.skews.iter_mut().filter(|it| victims.contains(&it.store)) {
                        skew.end_ns = skew.end_ns.min(end_ns);
                    }
                }
            }
            StepKind::AsksPd => {
                let region = begun.get(field::REGION);
                self.facts.push(Fact { region, ..event(begin_ns, None) });
                self.requests
                    .extend(fault.map(|it| Request::of(it, begin_ns..end_ns, begun, ended)));
            }
            _ => {}
        }
    }

    fn skew(&mut self, begin_ns: u64, begun: &FaultEvent, victims: &[Option<u64>]) {
        let Some(offset_ms) = begun.get(field::WALL_OFFSET_MS) else { return };
        let drift_ppm =
            begun.get(field::WALL_DRIFT_PPM).or(begun.get(field::DRIFT_PPM)).unwrap_or(0);
        for &store in victims.iter().take(SKEWS_MAX - self.skews.len()) {
            self.skews.push(Skew { store, begin_ns, end_ns: u64::MAX, offset_ms, drift_ppm });
        }
    }

    /// Keeps what the nemesis saw of regions, for runs without logs or samples.
    fn reports_of_pd(&mut self, at_ns: u64, line: &FaultEvent) {
        let leads = |region: Option<u64>, store: Option<u64>| {
            Some(Fact::seen(at_ns, Some(store?), region?, What::SeenLeading))
        };
        self.facts.extend(line.regions().iter().filter_map(|it| leads(it.region, it.leader_after)));
        let Some(id) = line.get(field::REGION) else { return };
        self.facts.extend(leads(Some(id), line.get(field::LEADER)));
        if line.get(field::MOVED) == Some(true) {
            self.facts.extend(leads(Some(id), line.get(field::TO)));
        }
        if let Some(voters) = line.get(field::VOTERS) {
            self.facts.push(Fact::of_members(at_ns, id, Members { voters, learners: Vec::new() }));
        }
        if let Some(field::KeyBounds(start, end)) = line.get(field::BOUNDS) {
            self.facts.push(Fact::of_bounds(at_ns, RegionBounds { id, version: 0, start, end }));
        }
    }

    fn crash(&mut self, at_ns: u64, line: &FaultEvent) {
        let at_ns = at_ns.saturating_sub(line.get(field::AGO_MS).unwrap_or(0).saturating_mul(MS));
        let process = line.get(field::PROCESS).unwrap_or_else(|| "a server".to_owned());
        let store = line.get(field::STORE).or_else(|| process.strip_prefix("store-")?.parse().ok());
        let predicate = line.get(field::DIAGNOSIS).unwrap_or_default().kind.predicate();
        let kind = if process.starts_with("pd") { Kind::Pd } else { Kind::Crashed };
        let text = match store {
            Some(_) => predicate.to_owned(),
            None => format!("{} {predicate}", cut(&process)),
        };
        self.facts.push(Fact::new(at_ns, store, None, What::Event(kind, text)));
    }

    fn foreign(&mut self, at_ns: u64, line: &FaultEvent) {
        let value = line.value().as_str().map_or_default(|it| format!(" ({})", cut(it)));
        let text = format!("the nemesis ran {}{value}", cut(line.step.name()));
        let what = What::Event(Kind::Foreign, text);
        let is_second = self.open_foreign.take().is_some_and(|it| it == line.step);
        match self.facts.last_mut().filter(|it| matches!(it.what, What::Event(Kind::Foreign, _))) {
            Some(_) if is_second && value.is_empty() => {}
            Some(first) if is_second => first.what = what,
            _ => {
                self.facts.push(Fact::new(at_ns, None, None, what));
                self.open_foreign = Some(line.step.clone());
            }
        }
    }
}

fn fault_of(line: &FaultEvent) -> Option<u64> {
    line.get(field::FAULT).or_else(|| line.get(field::PREPARES))
}

/// The stores that a disturbance affects, or one None if it is not about particular stores.
fn victims_of(begun: &FaultEvent) -> Vec<Option<u64>> {
    let stores = begun.stores();
    let is_elsewhere =
        matches!(begun.step, FaultStep::PausePd | FaultStep::KillPd | FaultStep::StartAbandoning);
    if is_elsewhere || stores.is_empty() {
        return vec![None];
    }
    stores.iter().map(|it| it.id).collect()
}
