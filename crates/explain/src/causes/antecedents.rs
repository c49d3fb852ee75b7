//! What the suspected replicas went through before a failure: the field `preceded_by`.
//!
//! It works from a finished explanation, so every kind of failure is treated alike. The lists of a
//! bug's runs are intersected later, so a possible trigger is rather included than left out.

use crate::{
    Component, Explanation, Happening, Part, Trigger,
    scene::{SECOND_NS, Scene},
    timeline::{Campaign, Event, Kind},
};
use std::collections::BTreeSet;

/// An event this long before a failure may have triggered it.
const BEFORE_FAILURE_NS: u64 = 10 * SECOND_NS;
/// The same for a failure that may have been noticed late, such as a stall.
const BEFORE_LATE_FAILURE_NS: u64 = 30 * SECOND_NS;
/// A write may be lost when it is made, because of an event this long before it.
const BEFORE_WRITE_NS: u64 = 5 * SECOND_NS;
/// The beginning of a stall, and the time of a crash, are only this exact.
const ONSET_NS: u64 = 3 * SECOND_NS;
/// A snapshot or an election this soon after a restart is probably its consequence.
const CATCH_UP_NS: u64 = 10 * SECOND_NS;

/// The events that may have triggered a failure.
pub(crate) struct Antecedents<'a> {
    /// In order of time.
    events: Vec<(Trigger, &'a Event)>,
    /// When the example's data was last known to be right, if it has a write.
    written_ns: Option<u64>,
    /// The suspects, or else the example's stores.
    stores: BTreeSet<u64>,
}

impl<'a> Antecedents<'a> {
    pub fn of(scene: &Scene<'a>, failure: &Explanation) -> Self {
        let (stores, written_ns) = (stores(failure), written_ns(failure));
        let Some(until_ns) = failed_ns(failure) else {
            return Self { events: Vec::new(), written_ns, stores };
        };
        let is_crash = failure.name == findings::Kind::Crash.id();
        let before_ns = if written_ns.is_none() && !is_crash {
            BEFORE_LATE_FAILURE_NS
        } else {
            BEFORE_FAILURE_NS
        };
        let from_ns = until_ns
            .saturating_sub(before_ns)
            .min(written_ns.map_or(u64::MAX, |ns| ns.saturating_sub(BEFORE_WRITE_NS)))
            .min(failure.trigger().map_or(u64::MAX, |event| event.at_ns))
            // Whatever preceded the run has the time zero.
            .max(1);

        let is_located = failure.key.is_some() || failure.region.is_some();
        let is_experienced = |event: &Event| {
            let is_own = stores.is_empty() || event.store.is_some_and(|id| stores.contains(&id));
            // A replica that crashes while it applies a change never logs that, but the others do.
            let is_unlogged = is_crash && until_ns - event.at_ns <= ONSET_NS;
            let is_shared = is_located && event.kind == Kind::Elected || is_unlogged;
            is_own || is_shared && event.region.is_some()
        };
        let all = scene.case.timeline.events();
        let earlier = all[..all.partition_point(|event| event.at_ns <= until_ns)].iter().rev();
        let lineage = failure.key.as_ref().and_then(|key| scene.case.timeline.lineage(&key.0));
        let mut regions = BTreeSet::from_iter(failure.region);
        let mut events = Vec::new();
        for event in earlier.take_while(|event| event.at_ns >= from_ns) {
            let Some(trigger) = Trigger::of(event.kind) else { continue };
            let concerns_data = match lineage {
                Some(lineage) => lineage.concerns(event),
                None => trace_back(&mut regions, event),
            };
            if concerns_data && is_experienced(event) {
                events.push((trigger, event));
            }
        }
        events.reverse();
        Self { events, written_ns, stores }
    }

    /// The latest event of a kind.
    pub fn last(&self, trigger: Trigger) -> Option<&'a Event> {
        self.events.iter().rfind(|(own, _)| *own == trigger).map(|(_, event)| *event)
    }

    /// The kinds of event that can have changed the data since the write.
    pub fn rewrites(&self) -> BTreeSet<Trigger> {
        let triggers = self.since_write().map(|(trigger, _)| *trigger);
        triggers.filter(|trigger| trigger.component().is_some()).collect()
    }

    /// Returns true if nothing rewrote the data since the write, and no restart preceded that.
    pub fn is_undisturbed(&self) -> bool {
        self.rewrites().is_empty() && self.last(Trigger::Restart).is_none()
    }

    /// Returns true if another store than this one took over since the write. A transfer does not
    /// count, because it passes the whole log on.
    pub fn has_failover(&self, store: u64) -> bool {
        self.since_write().any(|(_, event)| {
            event.kind == Kind::Elected
                && event.store != Some(store)
                && event.campaign != Some(Campaign::Transfer)
        })
    }

    /// Returns true if a store restarted within seconds of the write or of the failure.
    pub fn has_prompt_restart(&self, failure: &Explanation) -> bool {
        let moments = || self.written_ns.into_iter().chain(failure.at_ns);
        self.since_write().any(|(trigger, event)| {
            *trigger == Trigger::Restart
                && moments().any(|ns| ns.abs_diff(event.at_ns) <= BEFORE_FAILURE_NS)
        })
    }

    /// Sets `preceded_by`, and lists the last event of each kind that can have changed the data.
    pub fn add_to(&self, failure: &mut Explanation) {
        // The stores' events have no bearing on PD, and an episode has named its own steps.
        if failure.component != Some(Component::Pd) && failure.preceded_by.is_empty() {
            failure.preceded_by = self.ranked(failure.trigger().map(|event| event.kind));
            if !self.stores.is_empty() && failure.until_ns.is_none() {
                self.list_rewrites(failure);
            }
        }
        let known = failure.further_events.len();
        let listed = &failure.events;
        failure.further_events.retain(|event| !listed.iter().any(|own| own.is_same(event)));
        let promoted = (known - failure.further_events.len()) as u64;
        failure.more_events = failure.more_events.saturating_sub(promoted);
    }

    fn since_write(&self) -> impl Iterator<Item = &(Trigger, &'a Event)> {
        self.events.iter().filter(|(_, event)| Some(event.at_ns) >= self.written_ns)
    }

    /// The kind that the evidence points to comes first, then those since the write, the rarest first.
    fn ranked(&self, marked: Option<Kind>) -> Vec<Trigger> {
        let marked = match marked {
            Some(Kind::Killed) if self.last(Trigger::Restart).is_some() => Some(Trigger::Restart),
            kind => kind.and_then(Trigger::of),
        };
        let recent: BTreeSet<Trigger> = self.since_write().map(|(trigger, _)| *trigger).collect();
        let all = self.events.iter().map(|(trigger, _)| *trigger).chain(marked);
        let mut all = Vec::from_iter(all.collect::<BTreeSet<_>>());
        all.sort_by_key(|trigger| (Some(*trigger) != marked, !recent.contains(trigger)));
        if let Some(restart) = all.iter().position(|trigger| *trigger == Trigger::Restart)
            && let Some(first) = all[..restart].iter().position(|own| self.follows_restart(*own))
        {
            all[first..=restart].rotate_right(1);
        }
        all
    }

    fn follows_restart(&self, trigger: Trigger) -> bool {
        let (Some(restart), Some(event)) = (self.last(Trigger::Restart), self.last(trigger)) else {
            return false;
        };
        matches!(trigger, Trigger::Snapshot | Trigger::LeaderChange)
            && event.at_ns.checked_sub(restart.at_ns).is_some_and(|ns| ns <= CATCH_UP_NS)
    }

    fn list_rewrites(&self, failure: &mut Explanation) {
        for trigger in self.rewrites() {
            let is_listed = failure.events.iter().any(|event| {
                Trigger::of(event.kind) == Some(trigger)
                    && event.store.is_some_and(|id| self.stores.contains(&id))
            });
            if !is_listed && let Some(event) = self.last(trigger) {
                let shown = Happening::of(event, false, failure.region);
                if !failure.events.iter().any(|own| own.is_same(&shown)) {
                    let place = failure.events.partition_point(|own| own.at_ns <= event.at_ns);
                    failure.events.insert(place, shown);
                }
            }
        }
    }
}

fn stores(failure: &Explanation) -> BTreeSet<u64> {
    let suspects: BTreeSet<u64> = failure.suspects.iter().copied().chain(failure.store).collect();
    if suspects.is_empty() {
        failure.example.iter().filter_map(|step| Some(step.server?.store)).collect()
    } else {
        suspects
    }
}

/// The last moment at which an event can have caused a failure.
fn failed_ns(failure: &Explanation) -> Option<u64> {
    let at_ns = failure.at_ns?;
    Some(match (failure.since_ns, failure.until_ns) {
        (Some(since_ns), Some(_)) => at_ns.min(since_ns.saturating_add(ONSET_NS)),
        _ => at_ns.saturating_add(delay_ns(failure)),
    })
}

/// The beginning of the example's write, or of the suspect's last read that returned it. A checksum
/// has no write, but knows since when its copy went unchecked.
fn written_ns(failure: &Explanation) -> Option<u64> {
    if failure.until_ns.is_some() {
        return None;
    }
    let first_of = |parts: &[Part]| {
        let steps = failure.example.iter().filter(|step| parts.contains(&step.part));
        steps.map(|step| step.invoke_ns).min()
    };
    let confirmed = failure.example.iter().find(|step| {
        step.part == Part::LastCorrect
            && step.server.is_some_and(|by| Some(by.store) == failure.store)
    });
    let is_crash = failure.name == findings::Kind::Crash.id();
    let unchecked_ns = if is_crash { None } else { failure.since_ns };
    confirmed
        .map(|step| step.invoke_ns)
        .or_else(|| first_of(&[Part::LastWrite, Part::Conflict, Part::OtherSide]))
        .or_else(|| first_of(&[Part::Context, Part::FirstWrong]))
        .or(unchecked_ns)
}

/// Returns true if an event concerns some regions, and adds the region from which it brought them
/// data. Events must come latest first. Without regions, every event counts.
fn trace_back(regions: &mut BTreeSet<u64>, event: &Event) -> bool {
    let Some(region) = event.region else { return true };
    let is_own = regions.contains(&region);
    if is_own && matches!(event.kind, Kind::Split | Kind::Merged) {
        regions.extend(event.other);
    }
    is_own || regions.is_empty()
}

pub(crate) const LATE_CHANGE: &str = "late change";

/// How long after its write a failure may have happened, since a feed's record has no times. A change
/// is late only because of a timestamp that was resolved while its write was running.
pub(crate) fn delay_ns(failure: &Explanation) -> u64 {
    let is_later = !failure.protocol.feed.is_empty() && failure.plain_name != LATE_CHANGE;
    if is_later { 3 * SECOND_NS } else { 0 }
}
