//! Judges an experiment from its history alone.
//!
//! In: the history's header and events. Out: [`ExperimentResult`]s, each with its weight. Only a
//! broken promise makes a run invalid: a forbidden gap in experiment 2 (`crate::measurements::experiment::gap`).
//! Throughput that does not recover in experiment 1 makes it stuck. Missing observations are
//! unknown. The checker judges keys and values, not this file.

mod gap;

use crate::measurements::{
    faults_seen::number,
    key_count::CountFinder,
    traffic::{Traffic, Window},
};
use evidence::Header;
use gap::{Gap, Held};
use histories::{
    EventRef, FaultEvent, FaultStep, WhatRef,
    cluster_sample::ProcessWord,
    fault::field::{self, RegionChange, StoreRole, StoreSaid, ThroughputMeasured, WindowNs},
};
use plan::kind::scenario::{ScenarioConfig, ScenarioName};
use serde::Serialize;

/// The weight of a finding in the verdict.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, serde::Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Weight {
    /// The experiment's expectation was met.
    Good,
    /// An unexpected result that breaks no promise.
    Note,
    /// The result could not be decided.
    Unknown,
    /// The service did not recover.
    Stuck,
    /// A promise was broken.
    Invalid,
}

/// One result of an experiment.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, serde::Deserialize)]
pub struct ExperimentResult {
    /// The weight in the verdict.
    pub weight: Weight,
    /// The result as a sentence.
    pub said: String,
}

/// A change of the number of replicas.
#[derive(Debug)]
struct Replicas {
    to: u64,
    waited: bool,
    error: Option<String>,
}

/// Collects the events of the script.
#[derive(Debug)]
pub(crate) struct ExperimentFinder {
    config: ScenarioConfig,
    keys: Option<u64>,
    /// Takes only events during the pause of stores.
    counts: Option<CountFinder>,
    paused_at_ns: Option<u64>,
    resumed_at_ns: Option<u64>,
    /// The time of the last event of the run, which a kill may have cut off.
    last_ns: u64,
    stores: Vec<String>,
    confirmed: bool,
    moves: Vec<(u64, String)>,
    replicas: Vec<Replicas>,
    measured: ThroughputMeasured,
    quiet: Option<Window>,
}

impl ExperimentFinder {
    /// The finder for a history whose header names a scenario; None for others.
    pub fn of(header: &Header) -> Option<Self> {
        Some(Self {
            config: header.scenario.get()?.clone(),
            keys: header.keys.get().copied(),
            counts: header.key_count.get().cloned().map(CountFinder::new),
            paused_at_ns: None,
            resumed_at_ns: None,
            last_ns: 0,
            stores: Vec::new(),
            confirmed: false,
            moves: Vec::new(),
            replicas: Vec::new(),
            measured: ThroughputMeasured::default(),
            quiet: None,
        })
    }

    /// Takes one event of the history, in order.
    pub fn observe(&mut self, event: EventRef<'_>) {
        if self.paused_at_ns.is_some()
            && self.resumed_at_ns.is_none()
            && let Some(counts) = &mut self.counts
        {
            counts.observe(event);
        }
        let at_ns = event.time_ns;
        self.last_ns = self.last_ns.max(at_ns);
        match event.what {
            WhatRef::FaultInvoke(fault) => self.begun(fault, at_ns),
            WhatRef::FaultComplete(fault) => self.ended(fault, at_ns),
            _ => {}
        }
    }

    fn begun(&mut self, fault: &FaultEvent, at_ns: u64) {
        match fault.step {
            FaultStep::Pause => {
                self.paused_at_ns = Some(at_ns);
                self.stores = fault.stores().iter().map(named).collect();
            }
            FaultStep::Resume => {
                self.resumed_at_ns.get_or_insert(at_ns);
                if let Some(measured) = fault.get(field::MEASURED) {
                    self.measured = measured;
                }
            }
            _ => {}
        }
    }

    fn ended(&mut self, fault: &FaultEvent, at_ns: u64) {
        match fault.step {
            FaultStep::Pause => {
                let stores = fault.stores();
                let paused = |store: &StoreSaid| store.state == Some(ProcessWord::Paused);
                self.confirmed = !stores.is_empty() && stores.iter().all(paused);
            }
            FaultStep::Quiet => self.quiet = fault.get(field::WINDOW_NS).map(window),
            FaultStep::LeaderMoved => {
                for RegionChange { region, leader_before, leader_after, .. } in fault.regions() {
                    let said = format!(
                        "the leader of region {} moved from store-{} to store-{}",
                        number(region),
                        number(leader_before),
                        number(leader_after)
                    );
                    self.moves.push((at_ns, said));
                }
            }
            FaultStep::MaxReplicas => self.replicas.push(Replicas {
                to: fault.get(field::TO).unwrap_or_default(),
                waited: fault.get(field::WAITED) == Some(true),
                error: fault.get(field::ERROR),
            }),
            _ => {}
        }
    }

    /// The findings.
    pub fn finish(self, traffic: &Traffic) -> Vec<ExperimentResult> {
        let Some(begin_ns) = self.paused_at_ns else {
            let mut findings = self.before_the_pause();
            findings.push(finding(Weight::Unknown, "no store was paused"));
            return findings;
        };
        let end_ns = self.resumed_at_ns.unwrap_or(self.last_ns).max(begin_ns);
        let during = Window { begin_ns, end_ns };
        let mut findings = self.before_the_pause();
        findings.push(self.during_the_pause(during));
        match self.config.name {
            ScenarioName::OneStore => {
                findings.extend(self.moved(begin_ns));
                let gap_s = seconds(traffic.longest_gap_ns(during));
                let said =
                    format!("longest time without a success while it was paused: {gap_s:.1} s");
                findings.push(finding(Weight::Good, said));
                findings.push(self.speed(traffic));
            }
            ScenarioName::TwoStores => {
                findings.push(self.gap(during, traffic));
                findings.push(self.counted());
                findings.push(self.restored());
            }
        }
        findings
    }

    /// A window of measured load.
    fn window(&self, name: &str) -> Option<Window> {
        self.measured.windows_ns.get(name).copied().map(window)
    }

    fn before_the_pause(&self) -> Vec<ExperimentResult> {
        if self.config.name == ScenarioName::OneStore {
            return Vec::new();
        }
        vec![match self.replicas.first() {
            None => finding(Weight::Unknown, "the number of replicas was not raised"),
            Some(Replicas { error: Some(error), .. }) => {
                finding(Weight::Unknown, format!("the number of replicas was not raised: {error}"))
            }
            Some(Replicas { waited: true, to, .. }) => finding(
                Weight::Good,
                format!("every region had {to} voters, caught up, before a store was paused"),
            ),
            Some(Replicas { waited: false, .. }) => finding(
                Weight::Note,
                "the pause deliberately raced with the new replicas: a region may have lost its \
                 majority",
            ),
        }]
    }

    fn during_the_pause(&self, during: Window) -> ExperimentResult {
        let stores = self.stores.join(" and ");
        if !self.confirmed || self.resumed_at_ns.is_none() {
            return finding(Weight::Unknown, format!("{stores}: pause and resume not confirmed"));
        }
        let for_s = seconds(during.end_ns - during.begin_ns);
        finding(Weight::Good, format!("{stores} confirmed paused, resumed after {for_s:.1} s"))
    }

    fn moved(&self, paused_at_ns: u64) -> Vec<ExperimentResult> {
        if self.moves.is_empty() {
            let waited_s = self.config.patience_ms / 1000;
            let said =
                format!("no other leader was seen before it was resumed (--patience {waited_s})");
            return vec![finding(Weight::Unknown, said)];
        }
        let said = |(at_ns, said): &(u64, String)| {
            let after_s = seconds(at_ns.saturating_sub(paused_at_ns));
            finding(Weight::Good, format!("{said}, {after_s:.1} s after it was paused"))
        };
        self.moves.iter().map(said).collect()
    }

    /// Judges if the load is back while the store is still paused.
    fn speed(&self, traffic: &Traffic) -> ExperimentResult {
        let per_s = |window: Option<Window>| {
            let window = window?;
            let ns = awake_ns(window, traffic);
            (ns > 0).then(|| traffic.completed_ok_in(window) as f64 / seconds(ns))
        };
        let before = per_s(self.window("before")).filter(|rate| *rate > 0.0);
        let (Some(before), Some(moved)) = (before, per_s(self.window("moved"))) else {
            return finding(
                Weight::Unknown,
                "throughput was not measured both before and after the pause",
            );
        };
        let percent = moved / before * 100.0;
        let wanted = self.config.ops_back_percent;
        let said = format!(
            "{before:.0} operations per second before, {moved:.0} with the store paused: \
             {percent:.0} % ({wanted} % expected)"
        );
        if percent >= wanted as f64 {
            return finding(Weight::Good, said);
        }
        match per_s(self.quiet) {
            Some(after) if moved * 100.0 >= after * wanted as f64 => finding(
                Weight::Unknown,
                format!(
                    "{said}; but only {after:.0} after it was resumed, so the machine may be the cause"
                ),
            ),
            _ => finding(Weight::Stuck, format!("throughput did not recover: {said}")),
        }
    }

    fn gap(&self, during: Window, traffic: &Traffic) -> ExperimentResult {
        let gap_ms = |window| traffic.longest_gap_ns(window) / 1_000_000;
        let before = self.window("before");
        // A window shorter than the pause says nothing.
        let quiet_ms = self.quiet.filter(|it| awake_ns(*it, traffic) >= awake_ns(during, traffic));
        let quiet_ms = quiet_ms.map(|quiet| gap_ms(quiet).max(before.map_or(0, gap_ms)));
        let late_ms = self.measured.tester_late_ns / 1_000_000;
        let bound_ms = self.config.gap_max_ms;
        let gap = Gap { gap_ms: gap_ms(during), bound_ms, quiet_ms, late_ms };
        let gap_ms = gap.gap_ms;
        let baseline = match quiet_ms {
            Some(quiet_ms) => format!("; {quiet_ms} ms in an equally long period without faults"),
            None => String::new(),
        };
        let said = format!(
            "longest time without a success while both were paused: {gap_ms} ms (bound {bound_ms} ms, --gap-max{baseline})"
        );
        match gap.held() {
            Held::Within => finding(Weight::Good, said),
            _ if !self.config.wait => finding(
                Weight::Note,
                format!("{said}: not a violation, because the race was deliberate"),
            ),
            Held::TesterSlept => finding(
                Weight::Unknown,
                format!("{said}; but the tester itself stalled for {late_ms} ms"),
            ),
            Held::NothingToCompare => finding(
                Weight::Unknown,
                format!(
                    "{said}; but no equally long period without faults was measured, so the \
                     machine may be the cause"
                ),
            ),
            Held::LikeTheMachine => finding(
                Weight::Unknown,
                format!(
                    "{said}: above the bound, but close to the gaps on this machine without faults"
                ),
            ),
            Held::Broken => finding(
                Weight::Invalid,
                format!("{said}, although three of five voters were running"),
            ),
        }
    }

    fn counted(&self) -> ExperimentResult {
        let counts = self.counts.as_ref().map_or_default(CountFinder::counts);
        match (counts.before, counts.after) {
            (Some(before), Some(after))
                if after == before + 1 && self.keys.is_none_or(|keys| keys == before) =>
            {
                finding(
                    Weight::Good,
                    format!("{before} keys, one put, {after} keys while both were paused"),
                )
            }
            (Some(before), Some(after)) => {
                let loaded =
                    self.keys.map_or_else(String::new, |keys| format!(", {keys} were loaded"));
                finding(Weight::Unknown, format!("{before} keys, one put, {after} keys{loaded}"))
            }
            _ => {
                let weight = if self.config.wait { Weight::Unknown } else { Weight::Note };
                finding(
                    weight,
                    "the keys were not counted before and after a put while both were paused",
                )
            }
        }
    }

    fn restored(&self) -> ExperimentResult {
        match self.replicas.get(1) {
            Some(Replicas { error: None, to, .. }) => {
                finding(Weight::Good, format!("replicas in sync again, max-replicas back at {to}"))
            }
            Some(Replicas { error: Some(error), to, .. }) => {
                finding(Weight::Unknown, format!("max-replicas set back to {to}, but {error}"))
            }
            None => finding(Weight::Unknown, "max-replicas was not restored"),
        }
    }
}

fn finding(weight: Weight, said: impl Into<String>) -> ExperimentResult {
    ExperimentResult { weight, said: said.into() }
}

fn named(store: &StoreSaid) -> String {
    let role = store.role.map_or("store", StoreRole::name);
    format!("store-{} ({role})", number(store.id))
}

fn window(WindowNs(begin_ns, end_ns): WindowNs) -> Window {
    Window { begin_ns, end_ns }
}

/// The length of a window without the suspensions of the tester.
fn awake_ns(window: Window, traffic: &Traffic) -> u64 {
    let window = traffic.suspensions().awake(window);
    window.end_ns.saturating_sub(window.begin_ns)
}

fn seconds(ns: u64) -> f64 {
    ns as f64 / 1e9
}

#[cfg(test)]
pub(crate) mod tests;
