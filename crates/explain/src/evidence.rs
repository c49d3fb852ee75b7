//! Completes an explanation with its replicas' events, the pattern, and where the two point.

use crate::{
    Explanation, Happening,
    circumstance::{Circumstance, Circumstances, Fact, REWRITES, Side, Weight},
    contrast::{Difference, Tally},
    scene::{Request, SECOND_NS, Scene, Sighting},
    words::{self, moment},
};
use std::{collections::BTreeSet, ops::RangeInclusive};
use timeline::{Event, Kind};

/// The numbers of events and of differences that fit a screen.
const EVENTS_MAX: usize = 6;
const DIFFERENCES_MAX: usize = 3;
/// The number of splits and merges that are stored.
const REGION_CHANGES_MAX: usize = 100;
const DISTURBED_READER: Circumstance = (Fact::Disturbed, Side::Read);

/// Wrong reads beside correct ones.
pub(crate) struct Comparison<'a> {
    pub differences: &'a [Difference],
    pub wrong: &'a Tally,
    pub correct: &'a Tally,
    /// What a wrong read and its write are called.
    pub nouns: [&'a str; 2],
    /// True if the replica that was read is known to lack the write.
    pub is_loss: bool,
}

pub(crate) fn add(
    scene: &Scene<'_>,
    to: &mut Explanation,
    example: &Sighting<'_>,
    comparison: &Comparison<'_>,
) {
    let own = Circumstances::of(scene, example);
    let lead = comparison.lead(&own);
    let shown = comparison.shown(&own, lead);
    let trigger = lead.and_then(|it| own.event(it).or(own.event((Fact::Disturbed, it.1))));
    let mut cited: Vec<&Event> = shown.iter().filter_map(|it| own.event(it.circumstance)).collect();
    // A leader without a majority may have another idea of who the members are.
    if let Some((Fact::Alone | Fact::ElectedAlone, side)) = lead {
        cited.extend(own.event((Fact::ChangedMembers, side)));
    }
    let responder =
        |side| if side == Side::Read { Some(&example.read) } else { example.write.as_ref() };
    to.store = lead.and_then(|it| responder(it.1)?.store());
    to.at_ns = Some(example.read.end_ns);
    to.region = example.read.region();
    to.pattern = shown.iter().map(|it| it.sentence(comparison.nouns)).collect();

    let stores = to.example.iter().filter_map(|it| Some(it.server?.store));
    let mut stores: BTreeSet<u64> = stores.chain(example.read.store()).collect();
    let from_ns =
        example.write.iter().map(|it| it.invoke_ns).fold(example.read.invoke_ns, u64::min);
    follow_key(scene, to, example, from_ns);
    let voters = lead
        .and_then(|it| responder(it.1))
        .and_then(|it| Some(scene.case.timeline.voters(it.region()?, it.end_ns)));
    let is_of_quorum = matches!(lead, Some((Fact::Alone | Fact::ElectedAlone, _)));
    stores.extend(voters.filter(|_| is_of_quorum).unwrap_or_default());
    let concerns = |it: &Event| {
        let is_own = it.store.is_none_or(|it| stores.is_empty() || stores.contains(&it));
        (is_own || it.kind == Kind::Elected) && scene.concerns(it, example)
    };
    let mut events = during(scene, from_ns..=example.read.end_ns, concerns);
    // The election that deposed a leader precedes the write that it missed.
    if let Some((Fact::Role(_) | Fact::Superseded | Fact::SharedTerm, _)) = lead {
        let terms = example
            .write
            .iter()
            .chain([&example.read])
            .filter_map(|it| it.region().zip(it.by.as_ref()?.term));
        for winners in terms.filter_map(|it| scene.elections.get(&it)) {
            // Two winners of one term are the cause itself, even if one won before the run.
            if winners.len() > 1 {
                cited.extend(winners);
            } else {
                events.extend(winners.iter().filter(|it| it.at_ns > 0));
            }
        }
    }
    // The checker describes only the first few anomalies of transactions, which share their time.
    let is_burst =
        to.is_of_transactions() && matches!(lead, Some((Fact::After(_) | Fact::Before(_), _)));
    to.conclusion = match (lead, to.store) {
        (Some(lead), Some(store)) if comparison.supports(lead, &shown) && !is_burst => {
            format!("the evidence points to store-{store}, which {}", part(lead, &own))
        }
        (Some(lead), Some(store)) => {
            format!("the evidence is weak, but store-{store} {}", part(lead, &own))
        }
        _ => nowhere(scene, example, comparison, events.is_empty() && to.region_changes.is_empty()),
    };
    let is_killed = matches!(lead, Some((Fact::Before(Kind::Killed), _)));
    if let Some(restart) =
        own.event((Fact::Since(Kind::Restarted), Side::Read)).filter(|_| is_killed)
    {
        to.conclusion = format!(
            "{}, or to the recovery when {restart} at {}",
            to.conclusion,
            moment(restart.at_ns)
        );
        cited.push(restart);
    }
    to.gaps.extend(doubt(example));
    list(to, trigger, cited, events);
    // Without a lead, a fault is involved only if it may have left the write unfinished.
    if lead.is_none() && example.write.as_ref().is_none_or(|it| it.is_acknowledged) {
        to.faults.clear();
    }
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
    read.inferred.then(|| "the client records no stores; --client direct would confirm them".into())
}

impl Comparison<'_> {
    /// The circumstance that points to a store.
    fn lead(&self, example: &Circumstances<'_>) -> Option<Circumstance> {
        let telling = || self.differences.iter().filter(|it| example.has(it.circumstance));
        let of = |weight| {
            telling()
                .find(|it| it.circumstance.0.weight() == weight && (self.is_loss || it.is_rare()))
        };
        let best = |weight| of(weight).map(|it| it.circumstance);
        // The first that is about as rare as any: a restart often comes with a snapshot or a merge.
        let rewrites = || self.wrong.rewrites().filter(|it| example.has(*it));
        let rarest = rewrites().map(|it| self.correct.share(it)).fold(1.0, f64::min);
        let rewrite = rewrites().find(|it| self.correct.share(*it) <= 2.0 * rarest);
        let event = match best(Weight::Event) {
            it @ Some((Fact::Since(_), _)) => rewrite.or(it),
            it @ Some((Fact::After(_), _)) if self.is_loss => rewrite.or(it),
            // The write has survived, so its store's events say less than a fault of the reader.
            Some((_, Side::Write))
                if !self.is_loss
                    && example.has((Fact::Follower, Side::Read))
                    && telling().any(|it| it.circumstance == DISTURBED_READER && it.is_rare()) =>
            {
                Some(DISTURBED_READER)
            }
            it => it,
        };
        best(Weight::Authority).or(event).or(rewrite).or(best(Weight::Succession))
    }

    /// Returns false for a lead that merely fits. Some event is often near one or two operations.
    fn supports(&self, lead: Circumstance, shown: &[Difference]) -> bool {
        let may_be_chance =
            self.wrong.reads < 3 && matches!(lead.0, Fact::After(_) | Fact::Before(_));
        let mut shown = shown.iter().map(|it| it.circumstance);
        !may_be_chance && shown.any(|it| it == lead || it.0 == Fact::MissedWrite)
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

/// What the store of a lead did.
fn part((fact, side): Circumstance, example: &Circumstances<'_>) -> String {
    let did = if side == Side::Read { "served the read" } else { "responded to the write" };
    let dated =
        |fact| example.event((fact, side)).map(|it| format!("{} at {}", it.text, moment(it.at_ns)));
    let event = dated(fact).unwrap_or_default();
    match fact {
        Fact::SharedTerm => format!("{did} in a term that had two leaders"),
        Fact::ElectedAlone => {
            let change = dated(Fact::ChangedMembers).map(|it| format!(", after it {it}"));
            format!("{event} without a running majority{}", change.unwrap_or_default())
        }
        Fact::Role(timeline::Role::StaleLeader) | Fact::Superseded => {
            format!("{did} after another store had been elected")
        }
        Fact::Role(role) => format!("{did} as a {}", words::role(role)),
        Fact::Alone if side == Side::Write => {
            "acknowledged the write without a running majority".into()
        }
        Fact::Alone => format!("{did} without a running majority"),
        Fact::Follower => "followed the leader that acknowledged the write, but lacked it".into(),
        Fact::Across(_) => format!("{event}, while the write was in progress"),
        Fact::Before(_) => format!("{event}, just after it {did}"),
        Fact::After(_) => format!("{event}, just before it {did}"),
        Fact::Disturbed => format!("{event}, and {did} during that fault"),
        _ => format!("{event}, after the last write"),
    }
}

fn nowhere(
    scene: &Scene<'_>,
    example: &Sighting<'_>,
    comparison: &Comparison<'_>,
    is_quiet: bool,
) -> String {
    let witness = example.confirmed.as_ref().and_then(Request::store);
    let is_pending = example
        .write
        .as_ref()
        .is_some_and(|it| !it.is_acknowledged || it.end_ns > example.read.invoke_ns);
    if let Some((ahead, behind)) =
        witness.zip(example.read.store()).filter(|it| is_pending && it.0 != it.1)
    {
        return format!(
            "store-{ahead} showed the pending write, and store-{behind} then served a read without it"
        );
    }
    let reason = if scene.case.timeline.operations().is_empty() {
        "only the verdict was read, not the history"
    } else if example.read.store().is_none() && is_quiet {
        "the history records no store, and no fault at that time"
    } else if example.read.store().is_none() {
        "the history does not say which store responded"
    } else if is_quiet && example.write.as_ref().and_then(Request::store) == example.read.store() {
        "one replica served the whole example, with no fault or change in between"
    } else if comparison.correct.is_basis() {
        "no role or event sets the wrong responses apart"
    } else {
        "there are too few correct responses to compare with"
    };
    format!("the evidence points to no store or event: {reason}")
}

/// The events of a span of time, and the faults that had begun before it and were still active.
pub(crate) fn during<'a>(
    scene: &Scene<'a>,
    span: RangeInclusive<u64>,
    concerns: impl Fn(&Event) -> bool,
) -> Vec<&'a Event> {
    let mut all: Vec<&Event> = Vec::new();
    let events = scene.case.timeline.events();
    let (before, rest) = events.split_at(events.partition_point(|it| it.at_ns < *span.start()));
    let mut ended = BTreeSet::new();
    for it in before.iter().rev() {
        let (fault, is_begin) = match it.kind {
            Kind::Paused | Kind::Killed | Kind::Crashed => ((it.store, None), true),
            Kind::Resumed | Kind::Restarted => ((it.store, None), false),
            Kind::Disturbed => ((it.store, it.fault), true),
            Kind::Restored => ((it.store, it.fault), false),
            _ => continue,
        };
        all.extend((ended.insert(fault) && is_begin).then_some(it));
    }
    // Another tool does not say which of its operations ends a fault.
    all.extend(before.iter().rev().filter(|it| it.kind == Kind::Foreign).take(2));
    all.extend(rest.iter().take_while(|it| it.at_ns <= *span.end()));
    all.retain(|it| {
        it.kind != Kind::Operator && (it.at_ns > 0 || it.log.is_none()) && concerns(it)
    });
    all
}

/// Lists the trigger, the cited events, and as many others as fit: the weightiest, then the nearest.
pub(crate) fn list<'a>(
    to: &mut Explanation,
    trigger: Option<&'a Event>,
    cited: Vec<&'a Event>,
    mut others: Vec<&'a Event>,
) {
    let focus_ns = trigger.map(|it| it.at_ns).or(to.at_ns).unwrap_or(u64::MAX);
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
    let all = trigger.into_iter().chain(cited).chain(others);
    let mut all: Vec<&Event> = all.filter(|it| seen.insert(std::ptr::from_ref(*it))).collect();
    to.more_events = all.len().saturating_sub(EVENTS_MAX) as u64;
    all.truncate(EVENTS_MAX);
    // All are in the timeline's one list, whose order also settles equal times.
    all.sort_by_key(|it| std::ptr::from_ref(*it));
    to.faults = all.iter().filter_map(|it| it.fault).collect();
    to.events =
        all.into_iter().map(|it| Happening::of(it, Some(it) == trigger, to.region)).collect();
}
