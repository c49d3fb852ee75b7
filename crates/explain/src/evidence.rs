//! Completes an explanation with its replicas' events, the pattern, and where the two point.

use crate::{
    Explanation, Happening, attribution,
    causes::{
        blame::{Blame, Ground, either},
        circumstance::{Circumstance, Circumstances, Fact, REWRITES, Side, Weight},
        conclusion::{Conclusion, NO_EVENT},
        contrast::{Difference, Tally},
    },
    scene::{Request, SECOND_NS, Scene, Sighting},
    timeline::{Event, Kind, Role},
    words::moment,
};
use std::{collections::BTreeSet, ops::RangeInclusive};

/// The numbers of events and of differences that fit a screen.
const EVENTS_MAX: usize = 6;
const DIFFERENCES_MAX: usize = 3;
/// The number of further events that are stored.
const FURTHER_EVENTS_MAX: usize = 100;
/// The number of splits and merges that are stored.
const REGION_CHANGES_MAX: usize = 100;

/// Wrong reads beside correct ones.
pub(crate) struct Comparison<'a> {
    pub differences: &'a [Difference],
    pub wrong: &'a Tally,
    pub correct: &'a Tally,
    /// What a wrong read and its write are called.
    pub nouns: [&'a str; 2],
    /// True if the wrong responses are those of commits, and not of reads.
    pub is_of_commit: bool,
    /// True if the replica that was read is known to lack the write.
    pub is_loss: bool,
}

/// If the conclusion says that no event stands out, returns it without that remark, for a caller
/// that may still find one.
pub(crate) fn add(
    scene: &Scene<'_>,
    to: &mut Explanation,
    example: &Sighting<'_>,
    comparison: &Comparison<'_>,
) -> Option<String> {
    let own = Circumstances::of(scene, example);
    let blame = Blame::of(scene, example, &own, comparison.is_loss);
    let lead = blame.as_ref().and_then(|it| comparison.lead(example, &own, it));
    let shown = comparison.shown(&own, lead);
    let trigger = match blame.as_ref().map(|it| it.ground) {
        Some(Ground::SharedTerm(it) | Ground::ElectedAlone(it) | Ground::UnsafeVote(it)) => {
            Some(it)
        }
        _ => lead.and_then(|it| own.event(it).or(own.event((Fact::Disturbed, it.1)))),
    };
    let mut cited: Vec<&Event> = shown.iter().filter_map(|it| own.event(it.circumstance)).collect();
    // Both winners of one term are the cause itself, even if one won before the run.
    let term = trigger.filter(|it| it.kind == Kind::Elected).and_then(|it| it.region.zip(it.term));
    cited.extend(term.and_then(|it| scene.elections.get(&it)).into_iter().flatten().take(2));
    // A leader without a majority may have another idea of who the members are.
    for side in [Side::Write, Side::Read] {
        let is_alone = own.has((Fact::ElectedAlone, side)) || lead == Some((Fact::Alone, side));
        cited.extend(own.event((Fact::ChangedMembers, side)).filter(|_| is_alone));
    }
    to.at_ns = Some(example.read.end_ns);
    to.region = example.read.region();
    to.pattern = shown.iter().map(|it| it.sentence(comparison.nouns)).collect();
    let from_ns =
        example.write.iter().map(|it| it.invoke_ns).fold(example.read.invoke_ns, u64::min);
    follow_key(scene, to, example, from_ns);

    let stores =
        to.example.iter().filter_map(|it| Some(it.server?.store)).chain(example.read.store());
    let stores: BTreeSet<u64> =
        stores.chain(blame.iter().flat_map(|it| it.stores.clone())).collect();
    let events = events_of(scene, example, &stores, from_ns);
    let is_backed = lead.is_some_and(|lead| comparison.sets_apart(lead));
    let served = comparison.deed(example);
    let conclusion = Conclusion { scene, example, own: &own, lead, is_backed, served };
    let mut without_remark = None;
    match &blame {
        None => {
            to.conclusion =
                conclusion.without_stores(events.is_empty() && to.region_changes.is_empty());
        }
        // A client that hides its attempts may also repeat or reorder them.
        Some(it)
            if example.read.by.is_some_and(|it| it.inferred)
                && lead.is_none()
                && trigger.is_none() =>
        {
            let all: BTreeSet<_> = it.stores.iter().copied().chain(example.read.store()).collect();
            to.suspects = all.iter().copied().collect();
            to.conclusion = format!(
                "the evidence is weak: the fault may lie with {}, or with the client",
                either(all)
            );
        }
        Some(it) => {
            let (sentence, lacks_event) = conclusion.of(it);
            to.store = it.store();
            to.conclusion = sentence;
            if lacks_event {
                without_remark = Some(to.conclusion.clone());
                to.conclusion.push_str(NO_EVENT);
            }
            to.suspects = it.stores.iter().copied().filter(|_| it.store().is_none()).collect();
        }
    }
    to.gaps.extend(doubt(example));
    // Other stores' faults are listed as context, and are involved only if they took the majority.
    let is_of_quorum =
        matches!(lead, Some((Fact::Alone, _))) || lead.is_none() && trigger.is_some();
    let is_own = |it: &&&Event| {
        is_of_quorum || stores.is_empty() || it.store.is_none_or(|it| stores.contains(&it))
    };
    let involved: BTreeSet<u64> = events
        .iter()
        .filter(is_own)
        .chain(&trigger)
        .chain(&cited)
        .filter_map(|it| it.fault)
        .collect();
    list(to, trigger, cited, events);
    // Without a lead, a fault is involved only if it may have left the write unfinished.
    let is_unfinished =
        to.suspects.len() > 1 || example.write.as_ref().is_some_and(|it| !it.is_acknowledged);
    to.faults.retain(|it| {
        involved.contains(it) && (lead.is_some() || trigger.is_some() || is_unfinished)
    });
    to.component = match blame.map(|blame| blame.ground) {
        // A role does not explain a failure that replicas in other roles share.
        Some(Ground::Authority(role @ (_, Side::Read))) if !comparison.wrong.is_typical(role) => {
            None
        }
        Some(ground) if ground.is_of_authority() => {
            attribution::responses::of_authority(scene, to, example, &own, ground)
        }
        _ if is_backed => attribution::responses::of_event(scene, to),
        _ => None,
    };
    without_remark
}

/// What some stores' replicas of the key went through, and every fault during the write or the read.
fn events_of<'a>(
    scene: &Scene<'a>,
    example: &Sighting<'_>,
    stores: &BTreeSet<u64>,
    from_ns: u64,
) -> Vec<&'a Event> {
    let requests = || example.write.iter().chain([&example.read]);
    let active = requests()
        .flat_map(|it| during(scene, it.end_ns..=it.end_ns, |it| fault_edge(it).is_some()));
    let active: BTreeSet<_> = active.map(|it| (it.store, it.fault)).collect();
    let mut events = during(scene, from_ns..=example.read.end_ns, |it| {
        let is_own = it.store.is_none_or(|it| stores.is_empty() || stores.contains(&it));
        let is_active = it.region.is_none() && active.contains(&(it.store, it.fault));
        (is_own || is_active || it.kind == Kind::Elected) && scene.concerns(it, example)
    });
    // The election that deposed a leader precedes the write that it missed.
    if requests().any(|it| it.role().is_some_and(|it| it != Role::Leader)) {
        let terms = requests().filter_map(|it| it.region().zip(it.by?.term));
        events.extend(
            terms.filter_map(|it| scene.elections.get(&it)).flatten().filter(|it| it.at_ns > 0),
        );
    }
    events
}

/// Lists the splits and merges of the key's regions between the example's write and its read.
fn follow_key(scene: &Scene<'_>, to: &mut Explanation, example: &Sighting<'_>, from_ns: u64) {
    let Some(lineage) = scene.case.timeline.lineage(example.key) else { return };
    // Of two conflicting transactions, either may end last.
    let conflict = example.write.iter().filter(|_| to.is_of_transactions());
    let to_ns = conflict.map(|it| it.end_ns).fold(example.read.end_ns, u64::max);
    let mut changes = lineage.changes(&(from_ns..=to_ns));
    let earlier = changes.len().saturating_sub(REGION_CHANGES_MAX);
    (to.region_changes, to.earlier_region_changes) = (changes.split_off(earlier), earlier as u64);
}

/// Says why the stores of an example may be wrong.
fn doubt(example: &Sighting<'_>) -> Option<String> {
    let read = example.read.by?;
    let has_no_leader = |it: &&Request<'_>| it.is_acknowledged && it.by.is_none() && it.end_ns > 0;
    if let Some(write) = example.write.as_ref().filter(has_no_leader) {
        return Some(format!(
            "no log shows which store led at {}; one may be cut",
            moment(write.end_ns)
        ));
    }
    read.inferred.then(|| "the client did not record which store responded".into())
}

impl Comparison<'_> {
    /// What the store of a wrong response did.
    fn deed(&self, example: &Sighting<'_>) -> &'static str {
        if self.is_of_commit {
            "allowed the commit"
        } else if example.read.name == "cas" {
            "served the CAS"
        } else {
            "served the read"
        }
    }

    fn sets_apart(&self, circumstance: Circumstance) -> bool {
        self.differences.iter().any(|difference| difference.circumstance == circumstance)
    }

    /// The circumstance that best explains what the blamed store did.
    fn lead(
        &self,
        example: &Sighting<'_>,
        own: &Circumstances<'_>,
        blame: &Blame<'_>,
    ) -> Option<Circumstance> {
        let store = blame.store()?;
        match blame.ground {
            Ground::Authority(it) => return Some(it),
            Ground::SharedTerm(_)
            | Ground::ElectedAlone(_)
            | Ground::UnsafeVote(_)
            | Ground::Rejected => return None,
            _ => {}
        }
        let fits = |it: &Circumstance| {
            let request =
                if it.1 == Side::Read { Some(&example.read) } else { example.write.as_ref() };
            own.has(*it) && request.and_then(Request::store) == Some(store)
        };
        let telling = self.differences.iter().filter(|it| self.is_loss || it.is_rare());
        let event =
            telling.map(|it| it.circumstance).find(|it| it.0.weight() == Weight::Event && fits(it));
        // The first that is about as rare as any: a restart often comes with a snapshot or a merge.
        let rewrites = || self.wrong.rewrites().filter(fits);
        let rarest = rewrites().map(|it| self.correct.share(it)).fold(1.0, f64::min);
        let rewrite = rewrites().find(|it| self.correct.share(*it) <= 2.0 * rarest);
        // A busy replica has always just split or merged. Without a pattern, an event is named only
        // if two of three things hold: the copy has changed, it has no rival, and it recurs.
        let signs = [self.is_loss, rewrites().count() == 1, self.wrong.reads > 1];
        let is_plausible = signs.into_iter().filter(|sign| *sign).count() >= 2;
        let unbacked = if is_plausible { rewrite } else { None };
        // One event seldom sets reads apart, but it is worth naming if nearly all of them share it.
        let shared = [Fact::Disturbed, Fact::After(Kind::Elected), Fact::Since(Kind::Elected)]
            .map(|it| (it, Side::Read));
        let shared = shared.into_iter().find(|it| {
            // Leaders change so often that one read after an election shows nothing, unless it came
            // at once, and the write had gone to another leader.
            let is_successor = own.has((Fact::Follower, Side::Read));
            let is_coincidence = self.wrong.reads == 1
                && (it.0 == Fact::Since(Kind::Elected)
                    || it.0 == Fact::After(Kind::Elected) && !is_successor);
            !self.is_loss
                && !is_coincidence
                && fits(it)
                && self.wrong.share(*it) > 0.9
                && self.correct.share(*it) < 0.5
        });
        match event {
            Some((Fact::Since(_), _)) => rewrite.or(event),
            Some((Fact::After(_), _)) if self.is_loss => rewrite.or(event),
            _ => event.or(unbacked).or(shared),
        }
    }

    /// The lead, and the best difference of each other weight that adds something to it.
    fn shown(&self, example: &Circumstances<'_>, lead: Option<Circumstance>) -> Vec<Difference> {
        let mut shown = Vec::from_iter(
            self.differences.iter().copied().find(|it| Some(it.circumstance) == lead),
        );
        for it in self.differences.iter().filter(|it| example.has(it.circumstance)) {
            let (fact, side) = it.circumstance;
            let event = example.event(it.circumstance);
            let repeats = |other: &Difference| {
                other.circumstance.0.weight() == fact.weight()
                    || event.is_some() && example.event(other.circumstance) == event
            };
            let is_relevant = lead
                .is_none_or(|lead| lead.1 == side || matches!(fact, Fact::Named(_) | Fact::Prompt));
            let is_telling = match fact {
                Fact::Store(_) => true,
                Fact::ChangedMembers => matches!(lead, Some((Fact::Alone | Fact::ElectedAlone, _))),
                Fact::Follower | Fact::Superseded | Fact::Since(Kind::Elected) => false,
                Fact::MissedWrite if matches!(lead, Some((Fact::Role(_), _))) => false,
                _ => it.is_rare(),
            };
            if is_telling && is_relevant && !shown.iter().any(repeats) {
                shown.push(*it);
            }
        }
        shown.truncate(DIFFERENCES_MAX);
        shown
    }
}

/// The beginning or the end of a fault.
struct FaultEdge {
    /// The store, and the index of a fault that can overlap others.
    fault: (Option<u64>, Option<u64>),
    is_begin: bool,
}

fn fault_edge(event: &Event) -> Option<FaultEdge> {
    let (index, is_begin) = match event.kind {
        Kind::Paused | Kind::Killed | Kind::Crashed => (None, true),
        Kind::Resumed | Kind::Restarted => (None, false),
        Kind::Disturbed => (event.fault, true),
        Kind::Restored => (event.fault, false),
        Kind::Pd => (Some(event.fault?), !event.is_healing),
        _ => return None,
    };
    Some(FaultEdge { fault: (event.store, index), is_begin })
}

/// The beginnings of the faults that have no end among some events, which are in order of time.
fn unended<'a>(events: impl DoubleEndedIterator<Item = &'a Event>) -> Vec<&'a Event> {
    let mut seen = BTreeSet::new();
    let is_open =
        |it: &&Event| fault_edge(it).is_some_and(|it| seen.insert(it.fault) && it.is_begin);
    events.rev().filter(is_open).collect()
}

/// The events of a span of time, and the faults that had begun before it and were still active.
pub(crate) fn during<'a>(
    scene: &Scene<'a>,
    span: RangeInclusive<u64>,
    concerns: impl Fn(&Event) -> bool,
) -> Vec<&'a Event> {
    let events = scene.case.timeline.events();
    let (before, rest) = events.split_at(events.partition_point(|it| it.at_ns < *span.start()));
    let mut all = unended(before.iter());
    // Another tool does not say which of its operations ends a fault.
    all.extend(before.iter().rev().filter(|it| it.kind == Kind::Foreign).take(2));
    all.extend(rest.iter().take_while(|it| it.at_ns <= *span.end()));
    all.retain(|it| {
        it.kind != Kind::Operator && (it.at_ns > 0 || it.log.is_none()) && concerns(it)
    });
    all
}

/// Lists the trigger, the cited events, the faults that are still active, and as many others as fit:
/// the weightiest, then the nearest.
pub(crate) fn list<'a>(
    to: &mut Explanation,
    trigger: Option<&'a Event>,
    cited: Vec<&'a Event>,
    mut others: Vec<&'a Event>,
) {
    let focus_ns = trigger.map(|it| it.at_ns).or(to.at_ns).unwrap_or(u64::MAX);
    others.sort_by_key(|it| std::ptr::from_ref(*it));
    let active = unended(others.iter().copied());
    others.sort_by_key(|it| {
        let is_routine =
            matches!(it.kind, Kind::Requested | Kind::MembershipChanged | Kind::Deposed);
        let is_others = to.store.is_some() && it.store != to.store;
        let is_data = REWRITES.contains(&it.kind) && !is_others && trigger.is_none();
        (
            !is_data,
            is_routine,
            is_others && it.at_ns.abs_diff(focus_ns) > 5 * SECOND_NS,
            it.at_ns.abs_diff(focus_ns),
        )
    });
    let mut seen = BTreeSet::new();
    let all = trigger.into_iter().chain(cited).chain(active.iter().copied()).chain(others);
    let mut all: Vec<&Event> = all.filter(|it| seen.insert(std::ptr::from_ref(*it))).collect();
    let most = (active.len() + EVENTS_MAX / 2).clamp(EVENTS_MAX, 2 * EVENTS_MAX);
    to.more_events = all.len().saturating_sub(most) as u64;
    let mut further = all.split_off(most.min(all.len()));
    further.truncate(FURTHER_EVENTS_MAX);
    to.faults = all.iter().filter_map(|it| it.fault).collect();
    let region = to.region;
    let in_order = |mut events: Vec<&Event>| -> Vec<Happening> {
        // All are in the timeline's one list, whose order also settles equal times.
        events.sort_by_key(|event| std::ptr::from_ref(*event));
        let shown = events.into_iter().map(|event| {
            let mut shown = Happening::of(event, Some(event) == trigger, region);
            if event.fault.is_some() && active.contains(&event) {
                shown.text += "; still active";
            }
            shown
        });
        shown.collect()
    };
    to.events = in_order(all);
    to.further_events = in_order(further);
}
