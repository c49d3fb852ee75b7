//! Finds the operations that faults met: those in flight while a step was in force.
//!
//! In: the events of a history in order, each completion with the time of its invocation, and the
//! samples and logs of the cluster. Out: a [`RunCoverage`].

use super::{
    CoverageCell, OperationFate, RegionState, RunCoverage, ServerEvent, Sometimes, VictimRole,
    lease::LeaseFinder, samples::ClusterSamples, server_events::ServerEventTimes,
};
use crate::measurements::fault_effect::FaultJudged;
use histories::{
    EventRef, FaultEvent, FaultStep, OperationRef, OutcomeRef, StepKind, WhatRef,
    fault::field::{self, Cut, KeyBounds, NetworkPlace, StoreRole},
};
use run_directory::RunDirectory;
use std::collections::{BTreeMap, BTreeSet};

/// Region errors that a store answers to a client with an old route, by TiKV's names.
const OLD_ROUTE: [&str; 4] = ["NotLeader", "EpochNotMatch", "RegionNotFound", "KeyNotInRegion"];

/// The number of steps, of stores and of requests that may be in force at one time, and are
/// counted. No nemesis has nearly as many, and each end looks at all of them.
const IN_FORCE_MAX: usize = 1_000;

/// A step of a fault, from its begin until it was healed or done.
#[derive(Debug)]
struct StepSpan {
    begin_ns: u64,
    end_ns: u64,
    fault: u64,
    step: FaultStep,
    stores: Vec<u64>,
    victim: VictimRole,
    region: RegionState,
    /// The keys of its region; `None` = every key.
    bounds: Option<KeyBounds>,
    /// The number of operations that it met, by kind and fate.
    met: Vec<(&'static str, OperationFate, u64)>,
    /// True if a write on its region was in flight when it began.
    began_under_write: bool,
}

/// Collects the coverage of a history.
#[derive(Debug, Default)]
pub(crate) struct CoverageFinder {
    samples: ClusterSamples,
    server_events: Option<ServerEventTimes>,
    lease: LeaseFinder,
    /// The time in which clients were asked to work, nanoseconds since the run's start.
    load_ns: Option<(u64, u64)>,
    in_force: Vec<StepSpan>,
    /// The spans that are over, in the order of their ends.
    over: Vec<StepSpan>,
    /// Stores that are down or cut off, with their fault.
    away: BTreeSet<(u64, u64)>,
    /// Requests to PD that have not ended, with their faults and regions; no region = all.
    under_way: Vec<(FaultStep, Option<u64>, Vec<u64>)>,
    used_old_route: bool,
    write_is_unknown: bool,
    snapshot_under_load: Option<bool>,
}

impl CoverageFinder {
    /// A finder with the samples and the logs of a run.
    pub fn of(run: &RunDirectory) -> Self {
        let samples = ClusterSamples::open(&run.samples());
        Self { samples, server_events: ServerEventTimes::read(run), ..Self::default() }
    }

    /// Takes one event of the history, in order. `invoked_ns` is the begin of the operation that a
    /// completion ends.
    pub fn observe(&mut self, event: EventRef<'_>, invoked_ns: Option<u64>) {
        match event.what {
            WhatRef::Invoke(_) => {}
            WhatRef::Complete(operation, outcome) => {
                self.completed(event, operation, outcome, invoked_ns);
            }
            WhatRef::FaultInvoke(step) => self.begun(step, event.time_ns),
            WhatRef::FaultComplete(step) => self.ended(step, event.time_ns),
        }
    }

    fn completed(
        &mut self,
        event: EventRef<'_>,
        operation: OperationRef<'_>,
        outcome: OutcomeRef<'_>,
        invoked_ns: Option<u64>,
    ) {
        let fate = match outcome {
            OutcomeRef::Ok(_) => OperationFate::Ok,
            OutcomeRef::Fail => OperationFate::Failed,
            OutcomeRef::Info => OperationFate::Unknown,
        };
        if fate == OperationFate::Ok {
            if self.snapshot_under_load != Some(true) {
                let waits = self.samples.snapshot_waits(event.time_ns);
                // PD also calls the replica on a store that is away pending.
                let waits = waits.map(|waits| waits && self.away.is_empty());
                self.snapshot_under_load = waits.or(self.snapshot_under_load);
            }
        } else {
            self.write_is_unknown |= fate == OperationFate::Unknown && !operation.is_read();
            self.used_old_route |=
                event.error.is_some_and(|error| OLD_ROUTE.iter().any(|it| error.contains(it)));
        }
        let Some(invoked_ns) = invoked_ns else { return };
        self.lease.completed(operation, fate == OperationFate::Ok, (invoked_ns, event.time_ns));
        let over = self.over.iter_mut().rev().take_while(|span| span.end_ns >= invoked_ns);
        for span in over.chain(&mut self.in_force) {
            if span.begin_ns <= event.time_ns
                && span.bounds.as_ref().is_none_or(|bounds| bounds.touched_by(operation))
            {
                span.began_under_write |= !operation.is_read() && invoked_ns <= span.begin_ns;
                span.meet(operation.name(), fate);
            }
        }
    }

    fn begun(&mut self, step: &FaultEvent, at_ns: u64) {
        self.lease.begun(step, at_ns);
        if step.step == FaultStep::ClientsWork {
            self.load_ns.get_or_insert((at_ns, u64::MAX));
        }
        let kind = step.step.kind();
        let region = step.get(field::REGION);
        let regions: Vec<u64> = region.into_iter().chain(step.get(field::INTO)).collect();
        // Another fault may have taken the stores that a step was about to hurt.
        let has_effect = match kind {
            StepKind::Hurts => !stores(step).is_empty(),
            _ => matches!(kind, StepKind::Disturbs | StepKind::AsksPd),
        };
        let has_room = self.in_force.len() < IN_FORCE_MAX;
        if let Some(fault) = step.get(field::FAULT).filter(|_| has_effect && has_room) {
            let bounds = step.get(field::BOUNDS);
            // The region of an operation is not known without bounds, unless all are alike.
            let region = match region {
                Some(_) if bounds.is_none() => RegionState::NotKnown,
                _ => self.state(step, at_ns, region),
            };
            self.in_force.push(StepSpan {
                begin_ns: at_ns,
                end_ns: u64::MAX,
                fault,
                step: step.step.clone(),
                stores: stores(step),
                victim: victim(step),
                region,
                bounds,
                met: Vec::new(),
                began_under_write: false,
            });
        }
        if kind == StepKind::AsksPd && self.under_way.len() < IN_FORCE_MAX {
            self.under_way.push((step.step.clone(), of_fault(step), regions));
        }
        let fault = step.get(field::FAULT).unwrap_or(u64::MAX);
        let room = IN_FORCE_MAX.saturating_sub(self.away.len());
        self.away.extend(sent_away(step).into_iter().take(room).map(|store| (store, fault)));
    }

    fn ended(&mut self, step: &FaultEvent, at_ns: u64) {
        if let (Some((_, end_ns)), FaultStep::ClientsWork) = (&mut self.load_ns, &step.step) {
            *end_ns = at_ns;
        }
        let (kind, fault) = (step.step.kind(), of_fault(step));
        let back = stores(step);
        match kind {
            StepKind::AsksPd => {
                self.under_way.retain(|(begun, of, _)| (begun, *of) != (&step.step, fault));
            }
            StepKind::Heals => self.away.retain(|(store, _)| !back.contains(store)),
            StepKind::Restores => self.away.retain(|(_, of)| Some(*of) != fault),
            _ => return,
        }
        let is_over = |span: &mut StepSpan| match kind {
            StepKind::Heals => span.stores.iter().any(|store| back.contains(store)),
            StepKind::Restores => {
                span.step.kind() == StepKind::Disturbs && Some(span.fault) == fault
            }
            _ => span.step == step.step && Some(span.fault) == fault,
        };
        let over = self.in_force.extract_if(.., is_over);
        self.over.extend(over.map(|span| StepSpan { end_ns: at_ns, ..span }));
    }

    /// The state of a step's region before the step.
    fn state(&mut self, step: &FaultEvent, at_ns: u64, region: Option<u64>) -> RegionState {
        let concerns = |regions: &[u64]| {
            regions.is_empty() || region.is_none_or(|region| regions.contains(&region))
        };
        let pending = self.under_way.iter().find(|(.., regions)| concerns(regions));
        match pending.map(|(step, ..)| step) {
            Some(FaultStep::Split) => return RegionState::Splitting,
            Some(FaultStep::Merge) => return RegionState::Merging,
            Some(FaultStep::MoveReplica | FaultStep::MaxReplicas) => return RegionState::Members,
            _ => {}
        }
        let away = self.away.iter().map(|(store, _)| *store).collect();
        self.samples.state(at_ns, region, step.get(field::LEADER), &away)
    }

    /// The coverage, given the faults of the history.
    pub fn finish(self, faults: &[FaultJudged]) -> RunCoverage {
        let confirmed: BTreeMap<u64, &FaultJudged> =
            faults.iter().filter(|it| it.seen.confirmed).map(|it| (it.seen.fault, it)).collect();
        let spans = self.over.iter().chain(&self.in_force);
        let spans: Vec<(&StepSpan, &FaultJudged)> =
            spans.filter_map(|it| Some((it, *confirmed.get(&it.fault)?))).collect();
        let mut cells = BTreeMap::new();
        for (span, fault) in &spans {
            for (operation, fate, met) in &span.met {
                let cell = CoverageCell {
                    fault: fault.seen.name.clone(),
                    victim: span.victim,
                    region: span.region,
                    operation: (*operation).to_owned(),
                    fate: *fate,
                };
                *cells.entry(cell).or_default() += met;
            }
        }
        let hit_writing_leader = |steps: &[FaultStep]| {
            spans.iter().any(|(it, _)| {
                let of_leader = matches!(it.victim, VictimRole::Leader | VictimRole::Both);
                let is_sure = it.bounds.is_some() && it.began_under_write;
                of_leader && is_sure && steps.contains(&it.step)
            })
        };
        let served = |is: fn(&StepSpan) -> bool| {
            spans.iter().any(|(span, fault)| is(span) && fault.ok_during > 0)
        };
        let any = |is: fn(&FaultJudged) -> bool| confirmed.values().any(|fault| is(fault));
        let mut times: Vec<(u64, u64)> =
            confirmed.values().map(|it| (it.seen.begin_ns, it.seen.end_ns)).collect();
        times.sort_unstable();
        let overlap = times.windows(2).any(|pair| pair[0].0 < pair[1].0 && pair[1].0 < pair[0].1);
        let changes_members =
            |it: &StepSpan| matches!(it.step, FaultStep::MoveReplica | FaultStep::MaxReplicas);
        let bends_clocks = faults.iter().any(|it| it.seen.bends_clocks());
        let logged = self.server_events.as_ref().filter(|_| !bends_clocks);
        let snapshot_applied = logged.zip(self.load_ns).map(|(logged, (begin_ns, end_ns))| {
            logged.between(ServerEvent::Snapshot, begin_ns, end_ns) > 0
        });
        let server_events =
            logged.map(|logged| logged.under(confirmed.values().map(|it| &it.seen)));
        let sometimes = Sometimes::looked_for().filter_map(|situation| {
            let reached = match situation {
                Sometimes::WriteAtPausedLeader => {
                    hit_writing_leader(&[FaultStep::Pause, FaultStep::StartFreeze])
                }
                Sometimes::WriteAtKilledLeader => hit_writing_leader(&[
                    FaultStep::Kill,
                    FaultStep::PowerFailure,
                    FaultStep::DiskError,
                ]),
                Sometimes::WriteUnknown => self.write_is_unknown,
                Sometimes::OldLeaderResumed => any(resumed_an_old_leader),
                Sometimes::OldLeaderAlone => any(|fault| fault.seen.ran_alone_ns.is_some()),
                Sometimes::OldRoute => self.used_old_route,
                Sometimes::SnapshotUnderLoad => snapshot_applied.or(self.snapshot_under_load)?,
                Sometimes::SplitUnderLoad => served(|it| it.step == FaultStep::Split),
                Sometimes::MergeUnderLoad => served(|it| it.step == FaultStep::Merge),
                Sometimes::MembersUnderLoad => served(changes_members),
                Sometimes::NoMajority => any(|it| it.seen.leaves_majority() == Some(false)),
                Sometimes::PdAway => served(|it| {
                    let is_away =
                        [FaultStep::PausePd, FaultStep::KillPd, FaultStep::StartPartition];
                    it.victim == VictimRole::Pd && is_away.contains(&it.step)
                }),
                Sometimes::Overlap => overlap,
                Sometimes::Other => return None,
            };
            Some((situation, reached))
        });
        RunCoverage {
            cells,
            sometimes: sometimes.collect(),
            server_events: server_events.unwrap_or_default(),
            lease: self.lease.finish(),
        }
    }
}

impl StepSpan {
    fn meet(&mut self, operation: &'static str, fate: OperationFate) {
        let known = self.met.iter_mut().find(|it| (it.0, it.1) == (operation, fate));
        match known {
            Some((.., met)) => *met += 1,
            None => self.met.push((operation, fate, 1)),
        }
    }
}

/// The stores that a step names.
fn stores(step: &FaultEvent) -> Vec<u64> {
    step.stores().iter().filter_map(|store| store.id).collect()
}

/// The fault that a step belongs to or prepares.
fn of_fault(step: &FaultEvent) -> Option<u64> {
    step.get(field::FAULT).or_else(|| step.get(field::PREPARES))
}

/// Returns true if a fault paused a leader, and resumed it after another store led the region.
fn resumed_an_old_leader(fault: &FaultJudged) -> bool {
    let paused = fault.seen.steps.iter().filter(|it| it.f == FaultStep::Pause && it.leader);
    let old: Vec<u64> = paused.flat_map(|step| step.stores.iter().copied()).collect();
    let replaced = |store: Option<u64>| store.is_some_and(|store| old.contains(&store));
    fault.seen.last_resume_ns.is_some()
        && fault.seen.leader_moves.iter().any(|it| replaced(it.from) && it.to.is_some())
}

/// The part of a step's victims in its region.
fn victim(step: &FaultEvent) -> VictimRole {
    let stores = step.stores();
    let has = |role| stores.iter().any(|store| store.role == Some(role));
    match (has(StoreRole::Leader), has(StoreRole::Follower)) {
        (true, false) => VictimRole::Leader,
        (false, true) => VictimRole::Follower,
        (true, true) => VictimRole::Both,
        (false, false) if !stores.is_empty() => VictimRole::NotKnown,
        (false, false) => match step.step {
            FaultStep::TransferLeader => VictimRole::Leader,
            FaultStep::MoveReplica => VictimRole::Follower,
            FaultStep::PausePd
            | FaultStep::KillPd
            | FaultStep::TransferPdLeader
            | FaultStep::StartClockJump
            | FaultStep::StartSlowDisk
            | FaultStep::StartHungDisk
            | FaultStep::StartPartition => VictimRole::Pd,
            _ => VictimRole::Nobody,
        },
    }
}

/// The stores that a step takes down or cuts off from PD.
fn sent_away(step: &FaultEvent) -> Vec<u64> {
    let mut stores = stores(step);
    let is_out = matches!(
        step.step,
        FaultStep::StartFreeze | FaultStep::StartHungDisk | FaultStep::StartFlipBit
    );
    let is_stopped = step
        .get(field::OPERATION)
        .is_some_and(|it| matches!(&*it, "restart" | "upgrade" | "replace"));
    if is_out || is_stopped || step.step.kind() == StepKind::Hurts {
        return stores;
    }
    let cuts = step.get(field::CUTS).unwrap_or_default();
    let is_cut_off = |store: &u64| {
        let of_pd = Cut(NetworkPlace::Store(*store), NetworkPlace::Pd);
        cuts.contains(&of_pd) || cuts.contains(&Cut(of_pd.1, of_pd.0))
    };
    stores.retain(is_cut_off);
    stores
}
