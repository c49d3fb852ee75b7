//! Infers which stores were the voters of a region, for a history without `membership` records, as
//! release 5e5c1e61 and earlier ones wrote.
//!
//! The *majority check* needs this: it reports requests that succeeded while a majority of their
//! region's voters was down. To avoid false positives, only what is certain is inferred.
//!
//! A *view* is what PD reported about one region at one time. A fault's first event has a view, but
//! no epoch. That membership is taken to last for as long as no change was requested, and every
//! other view in the history and in the periodic samples of the cluster agrees with it. PD can lag,
//! so one of those views must come well afterwards, at a time when no fault kept heartbeats from
//! PD.

use crate::{
    Header,
    outages::{Loss, Outage},
};
use histories::{
    FaultEvent, FaultStep, StepKind,
    cluster_sample::{ProcessWord, Sample},
    fault::field::{self, KeyBounds},
};
use liveness::Observation;
use nemesis::{Membership, RegionId, StoreId};
use proto::{keys::KeyMode, kvrpcpb::ApiVersion};
use serde::Deserialize;
use std::{
    collections::{BTreeMap, BTreeSet},
    ops::Range,
};

/// How far PD's view can lag while no fault is active. A leader reports a change at once.
const LAG_NS: u64 = 2_000_000_000;
/// The time that taking a sample can take, and that a change needs to reach all followers.
const SLACK_NS: u64 = 1_000_000_000;
/// The most views that are compared with one membership. It is enough for hours of samples.
const VIEWS_MAX: usize = 10_000;

/// PD's view of a region at some time.
#[derive(Debug, Clone)]
enum View {
    /// The region's voters, and its key range if the source has it. Only this view can confirm a
    /// membership.
    Voters { voters: BTreeSet<StoreId>, bounds: Option<KeyBounds> },
    /// The voters that a liveness probe knew, which may be out of date. It can only contradict a
    /// membership.
    Cached(BTreeSet<StoreId>),
    /// The number of voters after a change. It can only contradict a membership.
    Count(u64),
    /// The region had learners, or regions were split or merged. It contradicts any membership.
    Changing,
}

/// The time spans in which at least one of a set of nemesis steps was in progress.
#[derive(Debug, Clone, Default)]
struct Busy {
    /// The number of steps that have begun and not ended.
    open: u64,
    /// In nanoseconds and in order. A span that has not ended reaches to `u64::MAX`.
    spans: Vec<Range<u64>>,
}

/// What the faults' steps and the cluster samples show of the regions' voters and the stores' state.
///
/// Pass every nemesis event to [`observe`](Self::observe), and then the samples to
/// [`add_samples`](Self::add_samples). Only then can it confirm epochs and outages.
#[derive(Debug, Clone, Default)]
pub struct InferredMemberships {
    /// The cluster's API version, as far as the events so far show it.
    pub api: ApiVersion,
    /// The stores' lease, if the events so far show it.
    pub lease_ms: Option<u64>,
    is_attached: bool,
    /// The views of each region, by their time in nanoseconds.
    views: BTreeMap<RegionId, BTreeMap<u64, Vec<View>>>,
    /// When a requested split, merge or change of replicas was in progress.
    changes: Busy,
    /// When a fault was active, which may have kept heartbeats from PD.
    disturbances: Busy,
    /// The times at which each store was seen running.
    running: BTreeMap<StoreId, BTreeSet<u64>>,
}

impl Busy {
    /// Takes the start or the end of one step. The calls must come in the order of time.
    fn note(&mut self, is_end: bool, at_ns: u64) {
        if self.open == 0 {
            self.spans.push(at_ns..u64::MAX);
        }
        self.open = if is_end { self.open.saturating_sub(1) } else { self.open + 1 };
        if self.open == 0
            && let Some(last) = self.spans.last_mut()
        {
            last.end = at_ns;
        }
    }

    /// Returns the start of the first span that has not ended before `at_ns`, or `u64::MAX`.
    fn next_start_ns(&self, at_ns: u64) -> u64 {
        let next = self.spans.partition_point(|span| span.end < at_ns);
        self.spans.get(next).map_or(u64::MAX, |span| span.start)
    }

    /// Returns true if no step was in progress between the two times.
    fn is_idle_between(&self, from_ns: u64, to_ns: u64) -> bool {
        self.next_start_ns(from_ns) >= to_ns
    }
}

impl View {
    fn agrees_with(&self, members: &Membership) -> bool {
        match self {
            Self::Voters { bounds: Some(KeyBounds(start, end)), .. }
                if (start, end) != (&members.start, &members.end) =>
            {
                false
            }
            Self::Voters { voters, .. } | Self::Cached(voters) => *voters == members.voters,
            Self::Count(count) => *count == members.voters.len() as u64,
            Self::Changing => false,
        }
    }
}

impl InferredMemberships {
    /// Begins with no events.
    pub fn new(header: &Header) -> Self {
        Self { is_attached: header.cluster.is_attached, ..Self::default() }
    }

    /// Takes the next nemesis event. Returns the members of a region, if it shows all of them.
    pub fn observe(
        &mut self,
        step: &FaultEvent,
        is_completion: bool,
        at_ns: u64,
    ) -> Option<Membership> {
        use FaultStep::{MaxReplicas, Merge, MoveReplica, Split};
        match (&step.step, step.step.kind(), is_completion) {
            (MaxReplicas | Merge | MoveReplica | Split, ..) => {
                self.changes.note(is_completion, at_ns);
            }
            // A fault is active from the invocation of its step to the completion of its undoing.
            (_, StepKind::Disturbs, false) | (_, StepKind::Restores, true) => {
                self.disturbances.note(is_completion, at_ns);
            }
            // A record, which may be an observation of the liveness checks.
            (_, StepKind::Unknown, true) => self.observe_liveness(step, at_ns),
            _ => {}
        }
        for change in step.regions() {
            if let Some((region, count)) = change.region.zip(change.voters_after) {
                self.add_view(region, at_ns, View::Count(count));
            }
        }
        self.observe_voters(step, at_ns)
    }

    /// Takes the samples of the cluster, after the last event.
    pub fn add_samples(&mut self, samples: impl IntoIterator<Item = Sample>) {
        let mut last_ids = None;
        for Sample { run_ns, pd_error, stores, regions, .. } in samples {
            let at_ns = run_ns.unwrap_or_default();
            for store in &stores {
                if store.answers || store.process == Some(ProcessWord::Running) {
                    self.running.entry(store.id).or_default().insert(at_ns);
                }
            }
            if pd_error.is_some() {
                continue;
            }
            let ids: BTreeSet<RegionId> = regions.iter().map(|region| region.id).collect();
            let were_split_or_merged =
                last_ids.replace(ids.clone()).is_some_and(|last| last != ids);
            for region in regions {
                let view = if were_split_or_merged || !region.learners.is_empty() {
                    View::Changing
                } else {
                    View::Voters { voters: region.voters.into_iter().collect(), bounds: None }
                };
                if self.views.contains_key(&region.id) {
                    self.add_view(region.id, at_ns, view);
                }
            }
        }
    }

    /// Returns the last time at which a region still had the members that it had at `reported_ns`,
    /// or `None` if no view confirms them.
    pub fn confirmed_ns(&self, members: &Membership, reported_ns: u64) -> Option<u64> {
        let from_ns = reported_ns.saturating_sub(SLACK_NS);
        let next_change_ns = self.changes.next_start_ns(from_ns);
        let views = self.views.get(&members.region)?.range(from_ns..).take(VIEWS_MAX);
        // Stop at the next requested change, or at the first view that disagrees.
        let agreeing = views.take_while(|(at_ns, views)| {
            **at_ns <= next_change_ns && views.iter().all(|view| view.agrees_with(members))
        });
        // A view confirms the members only if no fault was active during the `LAG_NS` before it.
        // Even then, it shows the region as it was up to `LAG_NS` earlier.
        let confirming = agreeing.filter(|(at_ns, views)| {
            views.iter().any(|view| matches!(view, View::Voters { .. }))
                && self.disturbances.is_idle_between(at_ns.saturating_sub(LAG_NS), **at_ns)
        });
        let (last_ns, _) = confirming.last()?;
        last_ns.checked_sub(LAG_NS)
    }

    /// Returns true if a store stayed down until the tester brought it back.
    pub fn stayed_down(&self, outage: &Outage) -> bool {
        let store = match outage.loss {
            Loss::Links(_) => return false,
            // A supervisor may have restarted it.
            Loss::Killed(_) if self.is_attached => return false,
            Loss::Killed(store) | Loss::Paused(store) => store,
        };
        let from_ns = outage.begin_ns.saturating_add(SLACK_NS);
        let next_seen_ns = self.running.get(&store).and_then(|times| times.range(from_ns..).next());
        next_seen_ns.is_none_or(|seen_ns| seen_ns.saturating_add(SLACK_NS) > outage.end_ns)
    }

    /// The liveness checks record the lease, and the voters of a region that did not serve.
    fn observe_liveness(&mut self, step: &FaultEvent, at_ns: u64) {
        // Samples of the service are most of these events, and are expensive to decode.
        if step.value().get("service").is_some() {
            return;
        }
        match Observation::deserialize(step.value()) {
            Ok(Observation::Setup(setup)) => {
                let timing = setup.timing;
                self.lease_ms = if timing.is_assumed { None } else { Some(timing.lease_ms) };
            }
            Ok(Observation::Outage(outage)) => {
                for voters in outage.voters {
                    self.add_view(outage.region, at_ns, View::Cached(voters));
                }
            }
            _ => {}
        }
    }

    /// Adds the view of a step that names a region's voters. Returns them as a membership without
    /// an epoch, if the step also has the region's key range.
    fn observe_voters(&mut self, step: &FaultEvent, at_ns: u64) -> Option<Membership> {
        let region = step.get(field::REGION)?;
        let voters = BTreeSet::from_iter(step.get(field::VOTERS)?);
        let bounds = step.get(field::BOUNDS);
        let view = View::Voters { voters: voters.clone(), bounds: bounds.clone() };
        self.add_view(region, at_ns, view);
        let KeyBounds(start, end) = bounds?;
        // Only under API V2 does a region of the workload begin in the default keyspace.
        let modes = [KeyMode::Raw, KeyMode::Transactional];
        if modes.iter().any(|mode| start.0.starts_with(&mode.prefix())) {
            self.api = ApiVersion::V2;
        }
        Some(Membership {
            region,
            version: 0,
            conf_ver: 0,
            start,
            end,
            voters,
            outgoing: BTreeSet::new(),
            learners: BTreeSet::new(),
        })
    }

    fn add_view(&mut self, region: RegionId, at_ns: u64, view: View) {
        self.views.entry(region).or_default().entry(at_ns).or_default().push(view);
    }
}
