//! Explains a time without progress: who had to act, what had happened to it, and what it logged.
//!
//! Progress often needs two servers, such as a leader and a follower. Both remain suspects unless
//! the evidence clears one.

use crate::{
    Awaited, Explanation, Part, Server, Stall, Step,
    causes::{blame, conclusion::dated},
    evidence,
    scene::{SECOND_NS, Scene},
    spans,
    timeline::{Event, Kind, Outcome, Repetition, Role},
    words::stores,
};
use std::{collections::BTreeSet, ops::RangeInclusive};
use text::words::{counted, listed, shortened};

/// The events of this much time before a stall are listed too.
const BEFORE_NS: u64 = 5 * SECOND_NS;
/// The numbers of repeated messages that are shown, and of characters of an error.
const REPEATED_MAX: usize = 2;
const ERROR_MAX: usize = 40;

struct Inquiry<'a, 'b> {
    scene: &'b Scene<'a>,
    stall: &'b Stall,
    /// When the bound was exceeded. The cluster's state at that time decides who had to act.
    at_ns: u64,
    /// The faults that were active then.
    active: Vec<&'a Event>,
}

/// The stores that may be at fault, and why.
#[derive(Default)]
struct Suspects<'a> {
    stores: BTreeSet<u64>,
    reason: String,
    trigger: Option<&'a Event>,
}

pub(crate) fn add(scene: &Scene<'_>, to: &mut Explanation, stall: &Stall) {
    let at_ns = to.at_ns.unwrap_or(stall.until_ns).min(stall.until_ns);
    let active = evidence::during(scene, at_ns..=at_ns, |it| it.region.is_none());
    let inquiry = Inquiry { scene, stall, at_ns, active };
    let found = match (stall.awaited, to.region) {
        (Awaited::Region, Some(region)) => inquiry.of_region(region),
        (Awaited::Replica, Some(region)) => inquiry.of_replica(region),
        (Awaited::Replica | Awaited::Store, _) if !stall.stores.is_empty() => inquiry.of_stores(),
        _ => Suspects { reason: "any server may have caused this".into(), ..Suspects::default() },
    };
    blame::point(to, &found.stores, &found.reason);
    if stall.awaited == Awaited::Pd {
        to.conclusion = inquiry.of_pd();
    }
    to.repeated = inquiry.repeated(&found.stores, to.region);
    to.example = Vec::from_iter(to.region.and_then(|it| inquiry.unserved(it)));

    let cited = to.store.map_or_default(|it| inquiry.last_restart(it));
    let events = evidence::during(scene, inquiry.listed_span(), |it| match it.region {
        None => true,
        Some(_) => it.region == to.region,
    });
    // The events around the beginning matter most.
    to.at_ns = Some(stall.since_ns);
    evidence::list(to, found.trigger, cited, events);
    let first_line = to.repeated.iter().map(|it| it.since_ns);
    to.since_ns = Some(first_line.fold(stall.since_ns, u64::min));
    (to.at_ns, to.until_ns) = (Some(at_ns), Some(stall.until_ns));
    let recent = evidence::during(scene, at_ns.saturating_sub(spans::BEFORE_NS)..=at_ns, |_| true);
    let last = recent.iter().rev().find_map(|it| it.fault);
    to.faults = inquiry.active.iter().filter_map(|it| it.fault).chain(last).collect();
}

impl<'a> Inquiry<'a, '_> {
    fn span(&self) -> RangeInclusive<u64> {
        self.stall.since_ns..=self.at_ns
    }

    fn listed_span(&self) -> RangeInclusive<u64> {
        self.stall.since_ns.saturating_sub(BEFORE_NS)..=self.at_ns
    }

    fn fault_on(&self, store: u64) -> Option<&'a Event> {
        self.active.iter().copied().find(|it| it.store == Some(store))
    }

    fn leader(&self, region: u64, at_ns: u64) -> Option<u64> {
        let mut leaders = self.scene.case.timeline.leaders(at_ns);
        Some(leaders.find(|it| (it.0, it.2) == (region, Role::Leader))?.1)
    }

    fn of_region(&self, region: u64) -> Suspects<'a> {
        let timeline = self.scene.case.timeline;
        let voters = timeline.voters(region, self.at_ns);
        let is_healthy =
            |it: &u64| self.fault_on(*it).is_none() && !timeline.is_down(*it, self.at_ns);
        let healthy: BTreeSet<u64> = voters.iter().copied().filter(is_healthy).collect();
        if healthy.is_empty() {
            let reason = format!("the run does not show the voters of region {region}");
            return Suspects { reason, ..Suspects::default() };
        }
        let is_election = |it: &&Event| {
            it.kind == Kind::Elected && it.region == Some(region) && self.span().contains(&it.at_ns)
        };
        let elections = timeline.events().iter().filter(is_election).count();
        let (stores, reason) = match self.leader(region, self.at_ns).filter(is_healthy) {
            None if elections == 0 => return self.of_vacancy(region, healthy),
            Some(leader) if elections <= 1 && healthy.len() - 1 > voters.len() / 2 => (
                [leader].into(),
                format!(
                    "it led region {region} and did not serve, and no single follower could have blocked it"
                ),
            ),
            Some(leader) if elections <= 1 => (
                healthy,
                format!(
                    "store-{leader} led region {region}, and needed every other voter without a fault"
                ),
            ),
            _ => {
                let elections = counted(elections, "election");
                (
                    healthy,
                    format!("region {region} had {elections} meanwhile, and no leader served"),
                )
            }
        };
        Suspects { stores, reason, trigger: None }
    }

    /// No voter without a fault has become leader.
    fn of_vacancy(&self, region: u64, healthy: BTreeSet<u64>) -> Suspects<'a> {
        let timeline = self.scene.case.timeline;
        let former = [self.at_ns, self.stall.since_ns, *self.listed_span().start()];
        let former = former.into_iter().find_map(|ns| self.leader(region, ns));
        let trigger = former.and_then(|it| self.fault_on(it));
        let after = trigger
            .map(|it| format!(" after the leader, store-{}, {}", it.store.unwrap_or(0), dated(it)));
        let after = after.unwrap_or_default();
        let has = |store: &u64| timeline.has_campaigned(*store, region, &self.span());
        let candidates: Vec<u64> =
            healthy.iter().copied().filter(|it| has(it) == Some(true)).collect();
        let reason = if !candidates.is_empty() {
            format!("{} sought votes{after}, but no election was won", stores(candidates))
        } else if healthy.iter().all(|it| has(it).is_some()) {
            format!("no election began{after}")
        } else {
            format!("no new leader was seen{after}")
        };
        Suspects { stores: healthy, reason, trigger }
    }

    fn of_replica(&self, region: u64) -> Suspects<'a> {
        let (case, leader) = (self.scene.case, self.leader(region, self.at_ns));
        let is_about = |it: &&Repetition| it.region == Some(region);
        // Earlier releases did not record the store, but its replica may have been unreadable.
        let unread = case.comparison.iter().flat_map(|it| &it.not_compared);
        let unread = unread.filter(|it| it.region == Some(region)).filter_map(|it| it.store);
        let mut behind: BTreeSet<u64> = self.stall.stores.iter().copied().collect();
        if behind.is_empty() {
            behind.extend(unread);
        }
        if behind.is_empty() {
            let reason =
                format!("the run does not show which replica of region {region} was awaited");
            return Suspects { reason, ..Suspects::default() };
        }
        // A replica that keeps logging about the region hears its leader, unless it seeks votes.
        let hears_leader = |store: u64| {
            self.stall.repeated.iter().filter(is_about).any(|it| it.store == Some(store))
                && case.timeline.has_campaigned(store, region, &self.span()) != Some(true)
        };
        match (Vec::from_iter(behind.clone()).as_slice(), leader) {
            (&[store], _) if leader == Some(store) || hears_leader(store) => {
                let restart = self.last_restart(store).pop();
                let is_later = |it: &Event| restart.is_some_and(|own| it.at_ns > own.at_ns);
                let mut events =
                    case.timeline.events().iter().take_while(|it| it.at_ns <= self.at_ns);
                let has_moved = events
                    .any(|it| (it.store, it.region) == (Some(store), Some(region)) && is_later(it));
                let trigger = restart.filter(|_| !has_moved);
                let since =
                    trigger.map(|it| format!(", and has no event since the store {}", dated(it)));
                let since = since.unwrap_or_default();
                let reason = format!("its replica of region {region} made no progress{since}");
                Suspects { stores: behind, reason, trigger }
            }
            (_, leader) => {
                let lagging = stores(behind.iter().copied());
                let other = leader.filter(|it| !behind.contains(it));
                let doubt =
                    other.map(|it| format!(", and its leader, store-{it}, may be the cause"));
                let doubt = doubt.unwrap_or_default();
                behind.extend(leader);
                let reason = format!("region {region} made no progress on {lagging}{doubt}");
                Suspects { stores: behind, reason, trigger: None }
            }
        }
    }

    fn of_stores(&self) -> Suspects<'a> {
        let stores: BTreeSet<u64> = self.stall.stores.iter().copied().collect();
        let restart = stores.iter().find_map(|it| self.last_restart(*it).pop());
        let reason = match (stores.len(), restart) {
            (1, Some(it)) => format!("it {}, and later got stuck", dated(it)),
            (1, None) => "it got stuck, and the run shows no restart of it".into(),
            _ => "they got stuck".into(),
        };
        Suspects { stores, reason, trigger: None }
    }

    fn of_pd(&self) -> String {
        let events = evidence::during(self.scene, self.listed_span(), |it| it.kind == Kind::Pd);
        let faults = events.iter().filter(|it| it.fault.is_some() && self.active.contains(it));
        let faults: Vec<String> = faults.map(|it| dated(it)).collect();
        match faults.len() {
            0 => "the evidence points to PD, which made no progress without a fault on any member"
                .into(),
            _ => format!(
                "the evidence points to PD's other members, which made no progress after {}",
                listed(&faults)
            ),
        }
    }

    /// A store's last stop and start before the bound was exceeded.
    fn last_restart(&self, store: u64) -> Vec<&'a Event> {
        let events = self.scene.case.timeline.events().iter();
        let own =
            events.filter(|it| it.store == Some(store) && (1..=self.at_ns).contains(&it.at_ns));
        let mut own = own.rev().skip_while(|it| it.kind != Kind::Restarted);
        let start = own.next();
        own.find(|it| matches!(it.kind, Kind::Killed | Kind::Crashed))
            .into_iter()
            .chain(start)
            .collect()
    }

    /// The messages of the suspects, or of any server if there is none. Other regions' do not count.
    fn repeated(&self, suspects: &BTreeSet<u64>, region: Option<u64>) -> Vec<Repetition> {
        let is_suspect = |it: &&Repetition| match (self.stall.awaited, it.store) {
            (Awaited::Pd, store) => store.is_none(),
            (_, store) => suspects.is_empty() || store.is_some_and(|it| suspects.contains(&it)),
        };
        let is_own = |it: &Repetition| region.is_some() && it.region == region;
        // A lagging replica is noticed late, so its message need only follow a fault on its store.
        let is_new = |it: &Repetition| {
            let mut earlier =
                self.scene.case.timeline.events().iter().take_while(|own| own.at_ns <= it.since_ns);
            let is_fault =
                |own: &Event| own.at_ns > 0 && own.store == it.store && own.region.is_none();
            it.since_ns >= *self.listed_span().start()
                || self.stall.awaited == Awaited::Replica && is_own(it) && earlier.any(is_fault)
        };
        let is_routine = |it: &Repetition| {
            self.stall
                .repeated
                .iter()
                .any(|other| !is_suspect(&other) && other.log.text == it.log.text)
        };
        let is_related = |it: &&Repetition| {
            let is_general = it.region.is_none() && it.is_warning
                || region.is_none()
                    && !suspects.is_empty()
                    && (it.is_warning || it.region.is_none());
            (is_own(it) || is_general) && is_new(it) && !is_routine(it)
        };
        let mut all: Vec<_> =
            self.stall.repeated.iter().filter(is_suspect).filter(is_related).collect();
        all.sort_by_key(|it| (!is_own(it), !it.is_warning, std::cmp::Reverse(it.times)));
        // Each of several suspects is heard.
        let mut heard = BTreeSet::new();
        all.retain(|it| heard.insert(&it.server) || suspects.len() == 1);
        all.into_iter().take(REPEATED_MAX).cloned().collect()
    }

    /// The first request to the region that did not succeed, if the client records its attempts.
    fn unserved(&self, region: u64) -> Option<Step> {
        let timeline = self.scene.case.timeline;
        let all = timeline.operations();
        let later = &all[all.partition_point(|it| it.invoke_ns < self.stall.since_ns)..];
        let failed = later.iter().take_while(|it| it.invoke_ns <= self.at_ns);
        let mut failed =
            failed.filter(|it| it.outcome != Outcome::Ok && self.stall.awaited == Awaited::Region);
        let (it, store) = failed.find_map(|it| Some((it, timeline.last_asked(it, region)?)))?;
        let belief = timeline.role(store, region, it.finish_ns.unwrap_or(it.invoke_ns));
        let outcome = if it.outcome == Outcome::Fail { "failed" } else { "unknown" };
        let error = it.error.as_deref().and_then(|it| it.split(':').next());
        let error = error.map_or_default(|it| format!(": {}", shortened(it, ERROR_MAX)));
        Some(Step {
            part: Part::Context,
            operation: it.event,
            client: Some(it.client),
            text: format!("{} ({outcome}{error})", it.name),
            invoke_ns: it.invoke_ns,
            finish_ns: it.finish_ns,
            server: Some(Server {
                store,
                role: belief.map(|it| it.0),
                term: belief.and_then(|it| it.1),
                inferred: false,
            }),
        })
    }
}
