//! The evidence of runs that have no `membership` records, as those of release 5e5c1e61 and before.
//!
//! A fault's first step has PD's view of one region, without its epoch. That view counts for as long
//! as no change was requested, and every other view in the history and the samples agrees with it.
//! One of those must come well afterwards, when no fault kept news from PD.

use super::{MajorityCheck, epochs::Epoch};
use crate::{
    coverage::ClusterSamples,
    measurements::outages::{Loss, Outage},
};
use histories::{
    FaultEvent, FaultStep, Header, StepKind,
    cluster_sample::{ProcessWord, Sample},
    fault::field::{self, KeyBounds},
};
use liveness::Observation;
use nemesis::{Membership, RegionId, StoreId};
use proto::{keys::KeyMode, kvrpcpb::ApiVersion};
use std::{
    collections::{BTreeMap, BTreeSet},
    ops::Range,
    path::{Path, PathBuf},
};

/// A leader reports a change at once, so an undisturbed PD is not later than this.
const LAG_NS: u64 = 2_000_000_000;
/// The time that taking a sample can take, and that a change needs to reach all followers.
const SLACK_NS: u64 = 1_000_000_000;
/// The most views that are compared with one epoch: hours of samples.
const VIEWS_MAX: usize = 10_000;

/// PD's view of a region at some time.
#[derive(Debug, Clone)]
enum View {
    Voters {
        voters: BTreeSet<StoreId>,
        bounds: Option<KeyBounds>,
    },
    /// These two can only contradict a membership.
    Cached(BTreeSet<StoreId>),
    Count(u64),
    /// It had learners, or regions were split or merged.
    Changing,
}

/// The times at which at least one of some steps was in progress, in order.
#[derive(Debug, Clone, Default)]
struct Busy {
    open: u64,
    spans: Vec<Range<u64>>,
}

#[derive(Debug, Clone, Default)]
pub(super) struct EarlierRun {
    samples: Option<PathBuf>,
    is_attached: bool,
    views: BTreeMap<RegionId, BTreeMap<u64, Vec<View>>>,
    changes: Busy,
    disturbances: Busy,
    /// The times at which each store was seen running.
    running: BTreeMap<StoreId, BTreeSet<u64>>,
}

impl Busy {
    fn note(&mut self, is_end: bool, at_ns: u64) {
        if self.open == 0 {
            self.spans.push(at_ns..u64::MAX);
        }
        self.open = if is_end { self.open.saturating_sub(1) } else { self.open + 1 };
        if let Some(last) = self.spans.last_mut().filter(|_| self.open == 0) {
            last.end = at_ns;
        }
    }

    /// The start of the first span that has not ended before a time.
    fn next_ns(&self, at_ns: u64) -> u64 {
        let next = self.spans.partition_point(|it| it.end < at_ns);
        self.spans.get(next).map_or(u64::MAX, |it| it.start)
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

impl EarlierRun {
    pub fn of(header: &Header, history: &Path) -> Self {
        // These headers have no typed field for the kind of target.
        let target = header.fields.get("target").and_then(|it| it.as_str());
        let run = history.parent().filter(|_| history.is_file());
        Self {
            samples: run.map(|it| run_directory::RunDirectory::at(it.to_owned()).samples()),
            is_attached: target.is_some_and(|it| it.starts_with("attached")),
            ..Self::default()
        }
    }

    fn see(&mut self, region: RegionId, at_ns: u64, view: View) {
        self.views.entry(region).or_default().entry(at_ns).or_default().push(view);
    }

    fn read_samples(&mut self) {
        let Some(path) = self.samples.take() else { return };
        let mut last_ids = None;
        for Sample { run_ns, pd_error, stores, regions, .. } in ClusterSamples::open(&path).all() {
            let at_ns = run_ns.unwrap_or_default();
            for store in
                stores.iter().filter(|it| it.answers || it.process == Some(ProcessWord::Running))
            {
                self.running.entry(store.id).or_default().insert(at_ns);
            }
            if pd_error.is_some() {
                continue;
            }
            let ids: BTreeSet<_> = regions.iter().map(|it| it.id).collect();
            let is_reshaped = last_ids.replace(ids.clone()).is_some_and(|last| last != ids);
            for region in regions {
                let view = if is_reshaped || !region.learners.is_empty() {
                    View::Changing
                } else {
                    View::Voters { voters: region.voters.into_iter().collect(), bounds: None }
                };
                if self.views.contains_key(&region.id) {
                    self.see(region.id, at_ns, view);
                }
            }
        }
    }

    /// The last time at which a region still had an epoch's members.
    fn confirmed_ns(&self, epoch: &Epoch) -> Option<u64> {
        let from_ns = epoch.reported_ns.saturating_sub(SLACK_NS);
        let change_ns = self.changes.next_ns(from_ns);
        let views = self.views.get(&epoch.members.region)?.range(from_ns..).take(VIEWS_MAX);
        let agreeing = views.take_while(|(at_ns, views)| {
            **at_ns <= change_ns && views.iter().all(|it| it.agrees_with(&epoch.members))
        });
        let fresh = agreeing.filter(|(at_ns, views)| {
            views.iter().any(|it| matches!(it, View::Voters { .. }))
                && self.disturbances.next_ns(at_ns.saturating_sub(LAG_NS)) >= **at_ns
        });
        fresh.last()?.0.checked_sub(LAG_NS)
    }

    /// Returns true if a store stayed down until the tester brought it back.
    fn stayed_down(&self, outage: &Outage) -> bool {
        let store = match outage.loss {
            Loss::Links(_) => return false,
            // A supervisor may have restarted it.
            Loss::Killed(_) if self.is_attached => return false,
            Loss::Killed(store) | Loss::Paused(store) => store,
        };
        let from_ns = outage.begin_ns.saturating_add(SLACK_NS);
        let seen_ns = self.running.get(&store).and_then(|it| it.range(from_ns..).next());
        seen_ns.is_none_or(|it| it.saturating_add(SLACK_NS) > outage.end_ns)
    }
}

impl MajorityCheck {
    pub(super) fn observe_earlier_run(
        &mut self,
        step: &FaultEvent,
        is_completion: bool,
        at_ns: u64,
    ) {
        use FaultStep::{MaxReplicas, Merge, MoveReplica, Split};
        let Some(run) = &mut self.earlier_run else { return };
        match (&step.step, step.step.kind(), is_completion) {
            (MaxReplicas | Merge | MoveReplica | Split, ..) => {
                run.changes.note(is_completion, at_ns);
            }
            (_, StepKind::Disturbs, false) | (_, StepKind::Restores, true) => {
                run.disturbances.note(is_completion, at_ns);
            }
            // Samples of the service are most of these events, and are large.
            (_, StepKind::Unknown, true) if step.value().get("service").is_none() => {
                match serde::Deserialize::deserialize(step.value()) {
                    Ok(Observation::Setup(it)) => {
                        self.lease_ms = (!it.timing.is_assumed).then_some(it.timing.lease_ms);
                    }
                    Ok(Observation::Outage(it)) => {
                        for voters in it.voters {
                            run.see(it.region, at_ns, View::Cached(voters));
                        }
                    }
                    _ => {}
                }
            }
            _ => {}
        }
        for (region, count) in step.regions().iter().filter_map(|it| it.region.zip(it.voters_after))
        {
            run.see(region, at_ns, View::Count(count));
        }
        let Some((region, voters)) = step.get(field::REGION).zip(step.get(field::VOTERS)) else {
            return;
        };
        let (voters, bounds) = (BTreeSet::from_iter(voters), step.get(field::BOUNDS));
        run.see(region, at_ns, View::Voters { voters: voters.clone(), bounds: bounds.clone() });
        let Some(KeyBounds(start, end)) = bounds else { return };
        // Only under API V2 does a region of the workload begin in the default keyspace.
        if [KeyMode::Raw, KeyMode::Transactional].iter().any(|it| start.0.starts_with(&it.prefix()))
        {
            self.api = ApiVersion::V2;
        }
        let (outgoing, learners) = Default::default();
        let members =
            Membership { region, version: 0, conf_ver: 0, start, end, voters, outgoing, learners };
        self.epochs.add(members, at_ns, Some(at_ns));
    }

    /// Confirms the epochs and outages of the trials, once the whole history has been read.
    pub(super) fn confirm_earlier_run(&mut self) {
        let Some(run) = self.earlier_run.as_mut().filter(|_| !self.trials.is_empty()) else {
            return;
        };
        run.read_samples();
        for index in self.trials.iter().map(|it| it.epoch).collect::<BTreeSet<_>>() {
            let epoch = &mut self.epochs.all[index];
            epoch.confirmed_ns = run.confirmed_ns(epoch).unwrap_or_default();
        }
        for outage in self.outages.all.iter_mut().filter(|it| run.stayed_down(it)) {
            outage.seen_until_ns = outage.end_ns;
        }
    }
}
