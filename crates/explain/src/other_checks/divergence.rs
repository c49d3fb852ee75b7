//! Explains replicas that hold different data. The history decides which copies are wrong
//! ([`Copies`]). They are compared with the others as if a client had read them.

use super::{
    checksum,
    copies::{Copies, shown},
};
use crate::{
    Evidence, Explanation,
    causes::{
        blame,
        circumstance::{Fact, REWRITES, Side},
        conclusion::dated,
        contrast::Tally,
        missed_writes::{self, MissedWrite},
    },
    evidence,
    scene::{Request, Scene, Sighting, spread},
    timeline::{Event, Responder},
    words::stores,
};
use findings::Kind;
use histories::fault::{ReplicaComparison, ReplicaDifference, ReplicaEntry};
use std::collections::{BTreeMap, BTreeSet};
use text::words::{counted, listed};

const NAMED_MAX: usize = 3;
const COMPARED_MAX: usize = 400;
/// The number of a wrong replica's events that the conclusion names.
const EVENTS_MAX: usize = 3;

/// Adds the divergence to the explanations of wrong responses, which may be its symptoms.
pub(crate) fn add(scene: &Scene<'_>, all: &mut Vec<Explanation>) {
    let Some(diverged) = explain(scene) else { return };
    let case = scene.case;
    let differs =
        |key| case.comparison.is_some_and(|it| it.differences.iter().any(|it| it.key.0 == key));
    let was_read = case.traces.iter().any(|it| it.first_wrong().is_some() && differs(it.key));
    let is_symptom = |it: &Explanation| {
        it.store.iter().chain(&it.suspects).any(|store| Some(*store) == diverged.store)
    };
    if all.iter().any(is_symptom) {
        all.insert(0, diverged);
    } else if let Some(first) = all.first_mut()
        && was_read
    {
        // The wrong responses say more than a divergence that names no store, or another.
        let key = diverged.key.map_or_default(|key| format!(", such as {key}"));
        first.also.push(format!("{}{key}: {}", diverged.headline, diverged.sentence));
        first.findings.extend(diverged.findings);
        first.details.extend(diverged.details);
    } else {
        all.push(diverged);
    }
}

fn explain(scene: &Scene<'_>) -> Option<Explanation> {
    let case = scene.case;
    let own = || case.troubles.iter().filter(|it| it.finding.kind == Kind::ReplicaDivergence);
    let finding = own().next()?.finding;
    let mut it = Explanation {
        name: "diverged-replicas".into(),
        headline: finding.sentence.clone(),
        findings: [finding.identity.clone()].into(),
        sentence: finding.sentence.clone(),
        details: own().flat_map(|it| it.details.clone()).collect(),
        ..Explanation::default()
    };
    let exit = own().find_map(|it| match &it.evidence {
        Evidence::Exit(exit) => Some(exit),
        _ => None,
    });
    match (case.comparison.filter(|it| !it.differences.is_empty()), exit) {
        (Some(comparison), _) => {
            of_keys(scene, &mut it, comparison, exit.map(|it| it.logged_ns(case.timeline)));
        }
        (None, Some(exit)) => checksum::add(scene, &mut it, exit),
        (None, None) => {}
    }
    Some(it)
}

/// `a on store-1, but nothing on store-4 and store-5`, with the rarest state first.
fn states(difference: &ReplicaDifference) -> String {
    let mut copies: Vec<(&ReplicaEntry, Vec<u64>)> = Vec::new();
    for (store, entry) in &difference.replicas {
        match copies.iter_mut().find(|it| it.0 == entry) {
            Some(copy) => copy.1.push(*store),
            None => copies.push((entry, vec![*store])),
        }
    }
    copies.sort_by_key(|it| (it.1.len(), it.1.contains(&difference.leader)));
    let each =
        copies.into_iter().map(|(entry, all)| format!("{} on {}", shown(entry), stores(all)));
    each.collect::<Vec<_>>().join(", but ")
}

fn of_keys<'a>(
    scene: &Scene<'a>,
    to: &mut Explanation,
    comparison: &'a ReplicaComparison,
    crashed_ns: Option<u64>,
) {
    let case = scene.case;
    let traces: BTreeMap<&[u8], _> = case.traces.iter().map(|it| (it.key, it)).collect();
    let copies = |it: &'a ReplicaDifference| {
        Copies::of(scene, traces.get(&it.key.0[..]).copied(), it, it.at_ns.unwrap_or(u64::MAX))
    };
    let all: Vec<_> = comparison.differences.iter().map(copies).collect();
    // The example has the commonest wrong copies. A write before the first crash shows how it began.
    let is_late = |it: &Copies<'_>| {
        it.last.as_ref().zip(crashed_ns).is_some_and(|(write, ns)| write.0.invoke_ns > ns)
    };
    let alike = |it: &Copies<'_>| all.iter().filter(|other| other.wrong == it.wrong).count();
    let rank = |it: &&Copies<'_>| (it.wrong.is_empty(), std::cmp::Reverse(alike(it)), is_late(it));
    let Some(example) = all.iter().min_by_key(rank) else { return };
    let ReplicaDifference { key, region, replicas, .. } = example.difference;
    to.headline = format!("replicas differ on {}", counted(comparison.differing_keys, "key"));
    to.sentence = format!("the key holds {}", states(example.difference));
    (to.key, to.region, to.at_ns) = (Some(key.clone()), Some(*region), case.ended_ns);
    to.example = example.last.iter().map(|it| it.0.clone()).collect();
    let others = all.iter().map(|it| &it.difference.key).filter(|it| *it != key);
    let others: Vec<_> = others.take(NAMED_MAX - 1).map(ToString::to_string).collect();
    to.also.extend(
        (!others.is_empty()).then(|| format!("they differ on {} as well", listed(&others))),
    );

    let elsewhere = all.iter().flat_map(|it| &it.wrong).filter(|it| !example.wrong.contains(it));
    let elsewhere = stores(elsewhere.copied().collect::<BTreeSet<_>>());
    to.also.extend((!elsewhere.is_empty()).then(|| format!("other keys are wrong on {elsewhere}")));

    let Some(end_ns) = case.ended_ns.filter(|_| !case.timeline.operations().is_empty()) else {
        return;
    };
    // What followed a wrong copy's crash is listed nowhere.
    let written_ns = example.last.as_ref().map_or(0, |it| it.0.invoke_ns);
    let mut failed_checks: Vec<_> = case.timeline.checksums().iter().collect();
    failed_checks.retain(|it| {
        it.mismatch.is_some() && example.wrong.contains(&it.store) && it.at_ns > written_ns
    });
    let end_ns = failed_checks.first().map_or(end_ns, |it| it.at_ns - 1);
    to.at_ns = Some(end_ns);
    if let Some(first) = failed_checks.first() {
        let crashed = stores(failed_checks.iter().map(|it| it.store).collect::<BTreeSet<_>>());
        to.gaps.push(format!("the restart of {crashed} after the crash may have changed the key"));
        to.also.extend(checksum::other_outlier(case.timeline, first.store, &example.wrong));
    }
    let sighting = |it: &Copies<'a>, store| read_at(end_ns, it, store);
    let wrong_reads =
        all.iter().filter_map(|copies| Some(sighting(copies, *copies.wrong.first()?)));
    let missed = wrong_reads.take(missed_writes::EXAMINED_MAX);
    let missed = missed.map(|read| MissedWrite::of(scene, read));
    to.cause = Some(missed_writes::cause(scene, missed.collect()));
    if let [store] = example.wrong[..] {
        let wrong = all.iter().filter_map(|it| Some(sighting(it, *it.wrong.first()?)));
        let wrong = Tally::of(scene, wrong).among(comparison.differing_keys as usize);
        let correct = agreeing(scene, comparison, example.difference, end_ns);
        compare(scene, to, &sighting(example, store), &wrong, &correct);
        let is_only = since_write(scene, &sighting(example, store), store).len() == 1;
        if to.store == Some(store) && to.trigger().is_some() && (is_only || !to.pattern.is_empty())
        {
            return;
        }
    }
    if example.wrong.is_empty() {
        let all: BTreeSet<u64> = replicas.iter().map(|it| it.0).collect();
        let since = sighting(example, example.difference.leader);
        let events = all.iter().flat_map(|it| since_write(scene, &since, *it)).collect();
        evidence::list(to, None, Vec::new(), events);
        return blame::point(to, &all, "the history does not show which copy is right");
    }
    of_wrong_copies(scene, to, &sighting(example, example.wrong[0]), &example.wrong);
}

/// Says what happened to the wrong copies since the write.
fn of_wrong_copies(scene: &Scene<'_>, to: &mut Explanation, example: &Sighting<'_>, wrong: &[u64]) {
    let events: BTreeMap<u64, Vec<&Event>> =
        wrong.iter().map(|it| (*it, since_write(scene, example, *it))).collect();
    // A copy that came in a snapshot from another wrong one is no fault of its store.
    let is_inherited = |store: &u64| {
        let snapshot =
            events[store].iter().rfind(|it| it.kind == crate::timeline::Kind::SnapshotApplied);
        snapshot.and_then(|it| it.other).is_some_and(|it| it != *store && wrong.contains(&it))
    };
    let mut origins: BTreeSet<u64> = wrong.iter().copied().filter(|it| !is_inherited(it)).collect();
    if origins.is_empty() {
        origins.extend(wrong);
    }
    let last = |store| &events[store][events[store].len().saturating_sub(EVENTS_MAX)..];
    let trigger = match wrong {
        [store] => checksum::last_own_rewrite(&events[store]),
        _ => None,
    };
    let deeds = origins.iter().map(|store| match last(store) {
        [] => format!("store-{store} had no restart, snapshot, split or merge"),
        all => {
            format!("store-{store} {}", listed(&all.iter().map(|it| dated(it)).collect::<Vec<_>>()))
        }
    });
    let has_more = origins.iter().any(|it| events[it].len() > EVENTS_MAX);
    let more = if has_more { ", among other events" } else { "" };
    let (copy, is) = if wrong.len() == 1 { ("copy", "is") } else { ("copies", "are") };
    let since = deeds.collect::<Vec<_>>().join("; ");
    let lead = format!("the {copy} of {} {is} wrong", stores(wrong.iter().copied()));
    let cited: Vec<&Event> = origins.iter().flat_map(last).copied().collect();
    blame::point(to, &origins, "");
    to.conclusion = format!("{lead} by the history; since the write, {since}{more}");
    let faults = std::mem::take(&mut to.faults);
    evidence::list(to, trigger, cited, events.values().flatten().copied().collect());
    to.faults.extend(faults);
}

/// The events that can have changed a store's copy since the example's write, in order of time.
fn since_write<'a>(scene: &Scene<'a>, example: &Sighting<'_>, store: u64) -> Vec<&'a Event> {
    use crate::timeline::Kind::{Crashed, Killed};
    let span = example.write.as_ref().map_or(0, |it| it.invoke_ns)..=example.read.end_ns;
    let kinds = REWRITES.into_iter().chain([Killed, Crashed]);
    let mut all: Vec<&Event> = kinds
        .flat_map(|kind| scene.possible_events((store, kind), span.clone(), example))
        .collect();
    all.sort_by_key(|it| it.at_ns);
    // A crash is both logged and noticed, and a merge has an event for each of its regions.
    all.dedup_by_key(|it| it.kind);
    all
}

/// The comparison's read of one replica.
fn read_at<'a>(end_ns: u64, copies: &Copies<'a>, store: u64) -> Sighting<'a> {
    let ReplicaDifference { key, region, .. } = copies.difference;
    let write = copies.last.as_ref().map(|it| it.1.clone());
    Sighting { key: &key.0, read: scan(end_ns, store, *region), write, confirmed: None }
}

fn scan<'a>(end_ns: u64, store: u64, region: u64) -> Request<'a> {
    let (region, alternative) = (Some(region), None);
    let by =
        Some(Responder { store, region, role: None, term: None, inferred: false, alternative });
    let (name, error) = ("scan", None);
    Request { operation: 0, name, invoke_ns: end_ns, end_ns, is_acknowledged: false, error, by }
}

/// Samples the keys on which the replicas agree.
fn agreeing(
    scene: &Scene<'_>,
    comparison: &ReplicaComparison,
    like: &ReplicaDifference,
    end_ns: u64,
) -> Tally {
    let differing: BTreeSet<&[u8]> =
        comparison.differences.iter().map(|it| &it.key.0[..]).collect();
    // Only the first differences are listed, so later keys are not known to agree.
    let is_cut = comparison.differing_keys > comparison.differences.len() as u64;
    let agrees =
        |key: &[u8]| !differing.contains(key) && (!is_cut || Some(&key) < differing.last());
    let mut traces: Vec<_> = scene.case.traces.iter().filter(|it| agrees(it.key)).collect();
    traces.sort_by_key(|it| it.key);
    let stores = like.replicas.iter().map(|it| it.0).cycle();
    let sightings = spread(&traces, COMPARED_MAX).zip(stores).map(|(trace, store)| {
        let mut writes = trace.accesses.iter().filter(|it| it.wrote.is_some() && !it.has_failed);
        let write = writes.rfind(|it| it.finish_ns.is_some()).map(|it| scene.access(trace.key, it));
        Sighting { key: trace.key, read: scan(end_ns, store, like.region), write, confirmed: None }
    });
    Tally::of(scene, sightings)
}

fn compare(
    scene: &Scene<'_>,
    to: &mut Explanation,
    example: &Sighting<'_>,
    wrong: &Tally,
    correct: &Tally,
) {
    let mut differences = wrong.against(correct);
    differences.retain(|it| {
        !matches!(it.circumstance, (Fact::After(_) | Fact::Prompt | Fact::Concurrent, Side::Read))
    });
    let (differences, nouns) = (&differences, ["wrong value", "missing write"]);
    let comparison = evidence::Comparison {
        differences,
        wrong,
        correct,
        nouns,
        is_of_commit: false,
        is_loss: true,
    };
    evidence::add(scene, to, example, &comparison);
}
