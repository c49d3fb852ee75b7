//! Explains replicas that hold different data. The copy that differs from most is compared with the
//! others as if it had been read at the end of the run.

use crate::{
    Explanation, Part, Server, Step,
    circumstance::{Fact, Side},
    contrast::Tally,
    evidence, label,
    scene::{Request, Scene, Sighting, spread},
    spans::before,
    words::{counted, listed},
};
use checker::trace::{Access, KeyTrace};
use findings::Kind;
use histories::fault::{ExitKind, ReplicaDifference, ReplicaEntry};
use std::collections::{BTreeMap, BTreeSet};
use timeline::Responder;

const NAMED_MAX: usize = 3;
const COMPARED_MAX: usize = 400;
const VALUE_MAX: usize = 24;

pub(crate) fn explain(scene: &Scene<'_>) -> Option<Explanation> {
    let case = scene.case;
    let finding = case.others.iter().find(|it| it.kind == Kind::ReplicaDivergence)?;
    let mut explanation = Explanation {
        name: "diverged-replicas".into(),
        headline: finding.sentence.clone(),
        findings: [finding.identity.clone()].into(),
        sentence: finding.sentence.clone(),
        ..Explanation::default()
    };
    let exit = case.exits.iter().find(|it| it.diagnosis.kind == ExitKind::Divergence);
    match (case.comparison.filter(|it| !it.differences.is_empty()), exit) {
        (Some(it), _) => {
            explanation.headline =
                format!("replicas differ on {}", counted(it.differing_keys as usize, "key"));
            of_keys(scene, &mut explanation, &it.differences, exit.map(|it| it.at_ns));
        }
        (None, Some(exit)) => {
            let unread = case.comparison.iter().flat_map(|it| &it.not_compared);
            let why = match (case.comparison, unread.min_by_key(|it| it.store != exit.store)) {
                (None, _) => "the run did not compare the replicas".into(),
                (_, Some(it)) => format!("its copy could not be read ({})", it.reason),
                (_, None) => "the copies that were left at the end agree".into(),
            };
            explanation.headline = format!("{} found diverged replicas", exit.process);
            explanation.sentence = format!(
                "{}'s copy has another checksum than its leader's; no key can be named, because {why}",
                exit.process
            );
            explanation.region = exit.region();
            before(scene, &mut explanation, exit.store, 0..=exit.at_ns);
        }
        (None, None) => {}
    }
    Some(explanation)
}

/// The stores that have each state of a key, the fewest first.
fn copies(difference: &ReplicaDifference) -> Vec<(String, Vec<u64>)> {
    let mut copies: Vec<(&ReplicaEntry, Vec<u64>)> = Vec::new();
    for (store, entry) in &difference.replicas {
        match copies.iter_mut().find(|it| it.0 == entry) {
            Some(copy) => copy.1.push(*store),
            None => copies.push((entry, vec![*store])),
        }
    }
    copies.sort_by_key(|it| (it.1.len(), it.1.contains(&difference.leader)));
    let named = |entry: &ReplicaEntry| match entry {
        ReplicaEntry::Absent => "nothing".to_owned(),
        ReplicaEntry::Value(it) => {
            format!("{:.VALUE_MAX$}", it.to_string().trim_end_matches(['.', '…']))
        }
        ReplicaEntry::Locked(start_ts) => format!("a lock of transaction {start_ts}"),
    };
    copies.into_iter().map(|(entry, stores)| (named(entry), stores)).collect()
}

fn last_write<'a>(trace: &'a KeyTrace<'_>) -> Option<&'a Access> {
    trace.accesses.iter().rfind(|it| it.wrote.is_some() && !it.has_failed && it.finish_ns.is_some())
}

fn of_keys(
    scene: &Scene<'_>,
    to: &mut Explanation,
    all: &[ReplicaDifference],
    noticed_ns: Option<u64>,
) {
    let (case, first) = (scene.case, &all[0]);
    let holds = |(state, stores): (String, Vec<u64>)| {
        format!(
            "{state} on {}",
            listed(&stores.iter().map(|it| format!("store-{it}")).collect::<Vec<_>>())
        )
    };
    let states: Vec<String> = copies(first).into_iter().map(holds).collect();
    to.sentence = format!("the key holds {}", states.join(", but "));
    to.key = Some(first.key.clone());
    let others =
        all[1..].iter().take(NAMED_MAX - 1).map(|it| it.key.to_string()).collect::<Vec<_>>();
    to.also.extend(
        (!others.is_empty()).then(|| format!("they differ on {} as well", listed(&others))),
    );

    let traces: BTreeMap<&[u8], _> = case.traces.iter().map(|it| (it.key, it)).collect();
    let written = |key: &[u8]| traces.get(key).and_then(|it| Some((*it, last_write(it)?)));
    // The history knows the right copy even if most replicas are wrong.
    let odd = |it: &ReplicaDifference| {
        let right = written(&it.key.0).and_then(|(trace, it)| Some(trace.name(it.wrote?)));
        Some(copies(it).into_iter().find(|copy| Some(&copy.0) != right.as_ref())?.1[0])
    };
    let ended_ns = case.timeline.operations().last().map(|it| it.invoke_ns);
    let (Some(store), Some(end_ns)) = (odd(first), noticed_ns.or(ended_ns)) else { return };
    let sighting = |key, store, region| {
        let by = Responder {
            store,
            region: Some(region),
            role: None,
            term: None,
            inferred: false,
            alternative: None,
        };
        let read = Request {
            operation: 0,
            name: "scan",
            invoke_ns: end_ns,
            end_ns,
            is_acknowledged: false,
            error: None,
            by: Some(by),
        };
        Sighting {
            key,
            read,
            write: written(key).map(|it| scene.access(key, it.1)),
            confirmed: None,
        }
    };
    let wrong = Tally::of(
        scene,
        all.iter().filter_map(|it| Some(sighting(&it.key.0, odd(it)?, it.region))),
    )
    .among(case.comparison.map_or(0, |it| it.differing_keys as usize));
    let differing: BTreeSet<&[u8]> = all.iter().map(|it| &it.key.0[..]).collect();
    // Only the first differences are listed, so later keys are not known to agree.
    let is_cut = case.comparison.is_some_and(|it| it.differing_keys > all.len() as u64);
    let agrees =
        |key: &&[u8]| !differing.contains(key) && (!is_cut || Some(key) < differing.last());
    let agreeing: Vec<&[u8]> = traces.keys().copied().filter(agrees).collect();
    let stores = first.replicas.iter().map(|it| it.0).cycle();
    let correct = spread(&agreeing, COMPARED_MAX).zip(stores);
    let correct = Tally::of(scene, correct.map(|(key, store)| sighting(key, store, first.region)));
    let example = sighting(&first.key.0, store, first.region);
    if let (Some((trace, access)), Some(request)) = (written(&first.key.0), &example.write) {
        let Access { operation, client, invoke_ns, finish_ns, .. } = *access;
        let (text, server) =
            (label(trace, access, request.name), request.by.as_ref().map(Server::from));
        to.example = vec![Step {
            part: Part::LastWrite,
            operation,
            client,
            text,
            invoke_ns,
            finish_ns,
            server,
        }];
    }
    let mut differences = wrong.against(&correct);
    differences.retain(|it| {
        !matches!(it.circumstance, (Fact::After(_) | Fact::Prompt | Fact::Concurrent, Side::Read))
    });
    let (differences, nouns) = (&differences, ["wrong value", "missing write"]);
    let comparison = evidence::Comparison {
        differences,
        wrong: &wrong,
        correct: &correct,
        nouns,
        is_loss: true,
    };
    evidence::add(scene, to, &example, &comparison);
    if written(&first.key.0).is_none() {
        for other in tied(first) {
            crate::blame::widen(to, other);
        }
    }
    if to.trigger().is_none() && to.suspects.is_empty() && to.store == Some(store) {
        to.conclusion = format!("the evidence points to store-{store}'s copy, but to no event");
    }
}

/// Returns all stores if no state of the key is more common than another. A leader can be wrong too.
fn tied(difference: &ReplicaDifference) -> Vec<u64> {
    let all = copies(difference);
    let is_tie = all.iter().all(|it| it.1.len() == all[0].1.len());
    all.into_iter().filter(|_| is_tie).flat_map(|it| it.1).collect()
}

#[cfg(test)]
mod tests {
    use super::*;
    use histories::jsonl::Text;

    #[test]
    fn one_copy_does_not_outvote_another() {
        let replicas = vec![(4, ReplicaEntry::Locked(7)), (5, ReplicaEntry::Absent)];
        let mut it = ReplicaDifference { region: 1, key: Text(vec![]), leader: 5, replicas };
        assert_eq!(tied(&it), [4, 5]);
        it.replicas.push((6, ReplicaEntry::Absent));
        assert!(tied(&it).is_empty());
    }
}
