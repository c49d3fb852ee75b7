//! Which stores the faults of a history affected, how and when.
//!
//! An impairment lasts from the invocation of its step to the completion of the step that heals it,
//! so it is never shorter than the real one. An unknown fault counts as affecting everything.
//! Faults of background work impair no store, so every region must serve during them.

use crate::{intervals::Intervals, timing::Check};
use histories::{
    FaultEvent, FaultStep, StepKind,
    cluster_sample::ProcessWord,
    fault::field::{self, Cut, NetworkPlace},
};
use nemesis::Pool;
use std::collections::{BTreeMap, BTreeSet};

/// What a fault does.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) enum Effect {
    /// The stores are silent for all others, so their regions must fail over.
    Down(BTreeSet<u64>),
    /// The stores work badly. TiKV does not promise that such a leader steps down.
    Degraded(BTreeSet<u64>),
    /// No region need serve.
    Everything,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct Impairment {
    pub(crate) fault: Option<u64>,
    pub(crate) effect: Effect,
    /// The members of PD that are down.
    pub(crate) members: BTreeSet<u32>,
    /// The members that work badly, as with a hung disk.
    pub(crate) slow_members: BTreeSet<u32>,
    /// The store that led the fault's region when it began.
    pub(crate) leader: Option<u64>,
    pub(crate) begin_ns: u64,
    /// `u64::MAX` if it was never healed.
    pub(crate) end_ns: u64,
    /// The time for which its fault would have waited for a successor to serve.
    pub(crate) patience_ms: u64,
    /// True if resuming or starting its store heals it.
    is_of_process: bool,
}

/// The stall of threads that no request waits for, unless they were stopped with a lock.
#[derive(Debug, Clone)]
struct BackgroundStall {
    stores: BTreeSet<u64>,
    begin_ns: u64,
    /// `None` if it was never healed.
    end_ns: Option<u64>,
}

#[derive(Debug, Clone, Default)]
pub(crate) struct Impairments {
    pub(crate) all: Vec<Impairment>,
    /// By fault.
    background_stalls: BTreeMap<Option<u64>, BackgroundStall>,
    /// The name of each fault.
    pub(crate) names: BTreeMap<u64, String>,
    /// When churn first began. Its operators and stray replicas outlast it, so it has no end.
    pub(crate) churn_ns: Option<u64>,
    /// The indexes of those that are not healed.
    open: BTreeSet<usize>,
    index: Intervals,
}

impl Impairment {
    /// When it would have ended if no successor had served.
    pub(crate) fn latest_end_ns(&self) -> u64 {
        self.end_ns.max(self.begin_ns.saturating_add(self.patience_ms.saturating_mul(1_000_000)))
    }

    pub(crate) fn hits_members(&self) -> bool {
        !self.members.is_empty() || !self.slow_members.is_empty()
    }

    pub(crate) fn affects(&self, store: u64) -> bool {
        match &self.effect {
            Effect::Down(stores) | Effect::Degraded(stores) => stores.contains(&store),
            Effect::Everything => true,
        }
    }
}

impl Impairments {
    /// Unless the run `watches_pd`, a fault on any of its members affects everything.
    pub(crate) fn invoked(&mut self, step: &FaultEvent, at_ns: u64, watches_pd: bool) {
        let fault = step.get(field::FAULT);
        self.names.extend(fault.zip(step.get(field::NAME)));
        if step.step == FaultStep::StartChurn {
            self.churn_ns.get_or_insert(at_ns);
            return;
        }
        let stores: BTreeSet<u64> = step.stores().iter().filter_map(|store| store.id).collect();
        let pool = step.value()["pool"].as_str().and_then(Pool::named);
        if step.step == FaultStep::StartCpuPressure && pool.is_some_and(Pool::is_background) {
            let stall = BackgroundStall { stores, begin_ns: at_ns, end_ns: None };
            self.background_stalls.insert(fault, stall);
            return;
        }
        let is_of_process = step.step.kind() == StepKind::Hurts;
        let is_link = step.value()["scope"]["link"].is_array();
        let down = with_members(step).filter(|_| watches_pd && !is_link);
        let (cut_off, members) = down.unwrap_or_default();
        let is_confined = watches_pd && !is_link && step.get(field::SHARED_DISK) != Some(true);
        let slow_members = named_members(step).filter(|_| is_confined && members.is_empty());
        let effects = match step.step {
            _ if !members.is_empty() => vec![Effect::Down(cut_off)],
            _ if step.step.kind() == StepKind::Disturbs && step.get(field::MEMBER).is_some() => {
                vec![Effect::Everything]
            }
            // The store may survive the error.
            FaultStep::DiskError => {
                stores.iter().map(|it| Effect::Degraded([*it].into())).collect()
            }
            _ if is_of_process => stores.iter().map(|it| Effect::Down([*it].into())).collect(),
            FaultStep::StartFreeze => vec![Effect::Down(stores)],
            FaultStep::StartPartition if !is_link => {
                Vec::from_iter(of_partition(&step.get(field::CUTS).unwrap_or_default()))
            }
            FaultStep::StartAbandoning | FaultStep::StartBackupFault => Vec::new(),
            _ if step.step.kind() != StepKind::Disturbs => Vec::new(),
            _ if stores.is_empty() || step.get(field::SHARED_DISK) == Some(true) => {
                vec![Effect::Everything]
            }
            _ => vec![Effect::Degraded(stores)],
        };
        for effect in effects {
            self.open.insert(self.all.len());
            self.all.push(Impairment {
                fault,
                effect,
                members: members.clone(),
                slow_members: slow_members.clone().unwrap_or_default(),
                leader: step.get(field::LEADER),
                begin_ns: at_ns,
                end_ns: u64::MAX,
                patience_ms: step.value()[nemesis::PATIENCE_FIELD].as_u64().unwrap_or_default(),
                is_of_process,
            });
        }
    }

    pub(crate) fn completed(&mut self, step: &FaultEvent, at_ns: u64) {
        let (kind, is_repair) = (step.step.kind(), step.step.name() == Check::SelfRepair.name());
        if !is_repair && !matches!(kind, StepKind::Heals | StepKind::Restores)
            || step.get(field::ERROR).is_some()
        {
            return;
        }
        let runs =
            |it: &field::StoreSaid| it.state.is_none_or(|state| state == ProcessWord::Running);
        let running: Vec<u64> =
            step.stores().into_iter().filter(runs).filter_map(|it| it.id).collect();
        let fault = step.get(field::FAULT);
        if let Some(stall) = self.background_stalls.get_mut(&fault) {
            stall.end_ns = Some(at_ns);
        }
        self.open.retain(|index| {
            let it = &mut self.all[*index];
            let is_healed = if kind == StepKind::Heals {
                it.is_of_process && running.iter().any(|store| it.affects(*store))
            } else if is_repair {
                fault == it.fault
            } else {
                // The healing at the end of a run names no fault.
                !it.is_of_process && (fault.is_none() || fault == it.fault)
            };
            if is_healed {
                it.end_ns = at_ns;
            }
            !is_healed
        });
    }

    /// Prepares [`Self::during`] and [`Self::next_after`], once the history has been read.
    pub(crate) fn close(&mut self) {
        self.all.sort_by_key(|it| it.begin_ns);
        self.open.clear();
        self.index = Intervals::new(self.all.iter().map(|it| (it.begin_ns, it.end_ns)));
    }

    /// Those that are active at some time of a window, which includes its end.
    pub(crate) fn during(&self, window: (u64, u64)) -> impl Iterator<Item = &Impairment> {
        self.index.overlapping(window).map(|at| &self.all[at])
    }

    /// The longest part of a window for which one stall of background work lasted on a store that
    /// `matters`. Its threads may have held a lock of the whole store, such as RocksDB's.
    pub(crate) fn background_stall_ns(
        &self,
        (from_ns, to_ns): (u64, u64),
        matters: impl Fn(&u64) -> bool,
    ) -> u64 {
        let stalls = self.background_stalls.values().filter(|it| it.stores.iter().any(&matters));
        let overlap_ns = |stall: &BackgroundStall| {
            stall.end_ns.unwrap_or(to_ns).min(to_ns).saturating_sub(stall.begin_ns.max(from_ns))
        };
        stalls.map(overlap_ns).max().unwrap_or(0)
    }

    /// The first one that begins after a time.
    pub(crate) fn next_after(&self, at_ns: u64) -> Option<&Impairment> {
        self.all.get(self.all.partition_point(|it| it.begin_ns <= at_ns))
    }

    /// The name of its fault.
    pub(crate) fn name(&self, it: &Impairment) -> Option<&str> {
        self.names.get(&it.fault?).map(String::as_str)
    }

    /// An impairment in words, such as `pause-leader of store-4`.
    pub(crate) fn describe(&self, it: &Impairment) -> String {
        let name = self.name(it).unwrap_or("a fault");
        match &it.effect {
            Effect::Down(stores) | Effect::Degraded(stores) => {
                // The number in a name is the store's order of start, and not its id.
                let name = name.split_once("@store-").map_or(name, |(action, _)| action);
                let stores = stores.iter().map(|id| format!("store-{id}"));
                let stores: Vec<_> =
                    stores.chain(it.members.iter().map(|it| format!("pd{it}"))).collect();
                format!("{name} of {}", stores.join(", "))
            }
            Effect::Everything => name.to_owned(),
        }
    }
}

fn named_members(step: &FaultEvent) -> Option<BTreeSet<u32>> {
    step.get(field::MEMBER)?.split(", ").map(|it| it.strip_prefix("pd")?.parse().ok()).collect()
}

/// The stores and members that a step takes down, if it is of some of PD's members. Of a partition
/// into two sides, that is the side with fewer members.
fn with_members(step: &FaultEvent) -> Option<(BTreeSet<u64>, BTreeSet<u32>)> {
    if matches!(step.step, FaultStep::PausePd | FaultStep::KillPd) {
        return Some((BTreeSet::new(), named_members(step)?));
    }
    let cuts = step.get(field::CUTS).filter(|_| step.step == FaultStep::StartPartition)?;
    let Cut(one, other) = *cuts.first()?;
    let sides = [one, other].map(|from| {
        let (mut stores, mut members) = (BTreeSet::new(), BTreeSet::new());
        for Cut(_, to) in cuts.iter().filter(|it| it.0 == from) {
            match *to {
                NetworkPlace::Store(id) => stores.insert(id),
                NetworkPlace::Member(number) => members.insert(number),
                NetworkPlace::Pd | NetworkPlace::Client => false,
            };
        }
        (stores, members)
    });
    let is_clean =
        sides.iter().map(|it| it.0.len() + it.1.len()).product::<usize>() * 2 == cuts.len();
    sides.into_iter().min_by_key(|it| it.1.len()).filter(|it| is_clean && !it.1.is_empty())
}

/// Stores are down if they are cut off both ways from PD and from every other store that the
/// partition names, and nothing else is cut.
fn of_partition(cuts: &[Cut]) -> Option<Effect> {
    let cuts: BTreeSet<_> = cuts.iter().map(|Cut(from, to)| (*from, *to)).collect();
    let places: BTreeSet<NetworkPlace> = cuts.iter().flat_map(|(from, to)| [*from, *to]).collect();
    if places.contains(&NetworkPlace::Client) {
        return None;
    }
    let store = |place: &NetworkPlace| match place {
        NetworkPlace::Store(id) => Some(*id),
        _ => None,
    };
    let lacks_pd = |place: &&NetworkPlace| {
        store(place).is_some()
            && (cuts.contains(&(**place, NetworkPlace::Pd))
                || cuts.contains(&(NetworkPlace::Pd, **place)))
    };
    let (outside, inside): (BTreeSet<_>, BTreeSet<_>) = places.iter().partition(lacks_pd);
    let clean =
        outside.iter().flat_map(|out| inside.iter().flat_map(|it| [(*out, *it), (*it, *out)]));
    let stores: BTreeSet<u64> = outside.iter().filter_map(store).collect();
    Some(match stores.len() {
        0 => Effect::Everything,
        _ if cuts == clean.collect() => Effect::Down(stores),
        1 if cuts.iter().all(|(from, to)| outside.contains(from) || outside.contains(to)) => {
            Effect::Degraded(stores)
        }
        _ => Effect::Everything,
    })
}
