//! Groups the wrong responses to non-transactional operations into failures, and explains each.

use crate::{
    Explanation,
    circumstance::{Circumstance, Circumstances, Fact, Side, Weight},
    contrast::{Difference, Tally},
    evidence, example,
    scene::{Scene, Sighting, spread},
    symptom::{Incident, Symptom},
    words::counted,
};
use checker::{
    Validity,
    trace::{Access, KeyTrace},
};
use histories::jsonl::Text;
use std::collections::{BTreeMap, BTreeSet};

/// The sizes of the samples that are compared.
const WRONG_MAX: usize = 200;
const CORRECT_MAX: usize = 400;

/// Incidents that are taken for one failure.
struct Group<'a> {
    /// Each with its own symptom, in the order of time.
    incidents: Vec<(Symptom, Incident<'a>)>,
    tally: Tally,
    differences: Vec<Difference>,
    /// The kinds of operation that got wrong responses.
    reads: BTreeSet<&'static str>,
    /// True if most of the missed writes may have gone to another store than the inferred one.
    has_uncertain_writers: bool,
}

pub(crate) fn explain(scene: &Scene<'_>) -> Vec<Explanation> {
    let case = scene.case;
    let traced = case.traces.iter().filter(|it| it.wrong().next().is_some());
    let traced: BTreeSet<&[u8]> = traced.map(|it| it.key).collect();
    let stored = case.checked.findings.iter().filter(|it| {
        it.kind != checker::FindingKind::NonMonotonicRead && !traced.contains(&it.key.0[..])
    });
    let stored: Vec<KeyTrace<'_>> = stored.map(KeyTrace::of_finding).collect();
    let mut by_symptom: BTreeMap<Symptom, Vec<_>> = BTreeMap::new();
    for incident in case.traces.iter().chain(&stored).flat_map(incidents) {
        let symptom = incident.symptom(scene);
        by_symptom.entry(symptom).or_default().push((symptom, incident));
    }
    if by_symptom.is_empty() {
        return Vec::new();
    }
    let correct = correct_reads(scene);
    let groups = by_symptom.into_values().map(|it| Group::of(scene, it, &correct)).collect();
    let groups = merged(scene, groups, &correct);
    let mut all: Vec<_> = groups.iter().map(|it| it.explained(scene, &correct)).collect();
    let examined = traced.len() + stored.iter().map(|it| it.key).collect::<BTreeSet<_>>().len();
    let invalid = case.checked.keys.iter().filter(|it| it.validity == Validity::Invalid).count();
    if let more @ 1.. = invalid.saturating_sub(examined) {
        all[0].also.push(format!("{} with no valid order", counted(more, "more key")));
    }
    all
}

fn incidents<'a>(trace: &'a KeyTrace<'a>) -> Vec<Incident<'a>> {
    let mut wrong: Vec<_> = trace.wrong().filter(|(_, it, _)| it.found.is_some()).collect();
    wrong.sort_by_key(|(_, it, _)| it.finish_ns);
    let mut all = BTreeMap::new();
    for (at, access, wrong) in wrong {
        let new = || Incident { trace, responses: Vec::new(), wrong };
        all.entry((access.found, wrong.last_write, wrong.rival))
            .or_insert_with(new)
            .responses
            .push(at);
    }
    all.into_values().collect()
}

/// Samples the correct reads. Scans have at most half of the sample, although they read most keys.
fn correct_reads(scene: &Scene<'_>) -> Tally {
    let (mut scanned, mut others) = (Vec::new(), Vec::new());
    for trace in scene.case.traces.iter().filter(|it| it.is_complete) {
        for it in trace.accesses.iter().filter(|it| it.wrong.is_none() && it.source.is_some()) {
            let is_scan = it.call == checker::CallKind::ScanKeys;
            if is_scan { &mut scanned } else { &mut others }.push((trace, it));
        }
    }
    let scanned: Vec<_> = spread(&scanned, CORRECT_MAX / 2).collect();
    let others = spread(&others, CORRECT_MAX - scanned.len());
    let sightings = scanned.into_iter().chain(others).map(|(trace, read)| {
        let request = |it: &Access| scene.access(trace.key, it);
        let write = read.source.map(|at| request(&trace.accesses[at]));
        Sighting { key: trace.key, read: request(read), write, confirmed: None }
    });
    Tally::of(scene, sightings)
}

/// Joins the groups that are symptoms of one event.
fn merged<'a>(scene: &Scene<'a>, mut groups: Vec<Group<'a>>, correct: &Tally) -> Vec<Group<'a>> {
    groups.sort_by_key(|it| std::cmp::Reverse(it.incidents.len()));
    let mut failures: Vec<Vec<Group<'a>>> = Vec::new();
    for group in groups {
        match failures.iter_mut().find(|it| it[0].explains(&group)) {
            Some(failure) => failure.push(group),
            None => failures.push(vec![group]),
        }
    }
    let joined = |mut parts: Vec<Group<'a>>| match parts.len() {
        1 => parts.remove(0),
        _ => Group::of(scene, parts.into_iter().flat_map(|it| it.incidents).collect(), correct),
    };
    failures.into_iter().map(joined).collect()
}

impl<'a> Group<'a> {
    fn of(scene: &Scene<'a>, mut incidents: Vec<(Symptom, Incident<'a>)>, correct: &Tally) -> Self {
        incidents.sort_by_key(|(_, it)| it.first().finish_ns);
        let tally = Tally::of(scene, spread(&incidents, WRONG_MAX).map(|it| it.1.sighting(scene)));
        let reads = spread(&incidents, WRONG_MAX).flat_map(|(_, it)| {
            spread(&it.responses, 4)
                .map(|at| scene.access(it.trace.key, &it.trace.accesses[*at]).name)
        });
        let writers = spread(&incidents, WRONG_MAX).filter_map(|it| it.1.sighting(scene).write?.by);
        let uncertain = writers.filter(|it| it.inferred && it.alternative.is_some()).count();
        let mut group = Self {
            differences: tally.against(correct),
            reads: reads.collect(),
            has_uncertain_writers: uncertain * 2 > incidents.len().min(WRONG_MAX),
            incidents,
            tally,
        };
        let symptom = group.symptom();
        group.differences.retain(|it| match it.circumstance {
            // When a loss was noticed says nothing about its cause.
            (Fact::After(_) | Fact::Since(timeline::Kind::Elected), Side::Read) => {
                !symptom.is_loss()
            }
            // A write that was read later did reach a majority, whatever store was inferred for it.
            (Fact::Role(_), Side::Write) => symptom != Symptom::Stale,
            (Fact::LastKey | Fact::FirstKey, _) => {
                symptom.is_loss() || symptom == Symptom::ScanMiss
            }
            (Fact::Named(_) | Fact::Concurrent, _) => {
                !matches!(symptom, Symptom::FailedCas | Symptom::DoubleCas | Symptom::Backwards)
            }
            _ => true,
        });
        group
    }

    fn lead(&self) -> Option<Circumstance> {
        self.differences
            .first()
            .map(|it| it.circumstance)
            .filter(|it| it.0.weight() <= Weight::Event)
    }

    fn keys(&self) -> BTreeSet<&[u8]> {
        self.incidents.iter().map(|it| it.1.trace.key).collect()
    }

    /// Returns true if a smaller group has this one's circumstance, or has none of its own and is
    /// alike: on the same keys, or with older states too.
    fn explains(&self, other: &Self) -> bool {
        let shares = |a: &Self, b: &Self| a.lead().is_some_and(|it| b.tally.share(it) >= 0.5);
        let is_old = |it: &Self| it.incidents[0].1.shape() == Symptom::Old;
        let is_alike = || is_old(self) && is_old(other) || other.keys().is_subset(&self.keys());
        let stands_alone = other
            .lead()
            .is_some_and(|it| self.lead().is_some() || it.0.weight() == Weight::Authority);
        // Writes that no majority had are another failure than reads that merely came too soon.
        let is_unreplicated = |it: &Self| {
            it.lead().is_some_and(|it| it.1 == Side::Write && it.0.weight() == Weight::Authority)
        };
        if [(self, other), (other, self)]
            .iter()
            .any(|(a, b)| is_unreplicated(a) && b.symptom() == Symptom::Stale && !shares(a, b))
        {
            return false;
        }
        shares(self, other) || shares(other, self) || !stands_alone && is_alike()
    }

    /// The commonest symptom among those that the evidence decides.
    fn symptom(&self) -> Symptom {
        let times = |symptom| self.incidents.iter().filter(|it| it.0 == symptom).count();
        let all: BTreeSet<Symptom> = self.incidents.iter().map(|it| it.0).collect();
        let rank = |it: &Symptom| (*it != Symptom::Unordered, *it != Symptom::Old, times(*it));
        // Either of two leaders may have taken the writes, so their role proves no loss.
        let is_guess = |fact| matches!(fact, Fact::Role(_)) && self.has_uncertain_writers;
        // A write that no majority can have had was lost, even if it was read only once.
        let is_unreplicated = self.lead().is_some_and(|(fact, side)| {
            fact.is_forbidden()
                || side == Side::Write
                    && !is_guess(fact)
                    && (fact.weight() == Weight::Authority || matches!(fact, Fact::Across(_)))
        });
        let is_rewritten = self.tally.rewrites().next().is_some();
        let has_cause = is_rewritten || self.lead().is_some();
        let is_of_scans = self.reads.iter().eq(&["scan"]) && self.loss() == Symptom::LostKey;
        match all.into_iter().rev().max_by_key(rank).unwrap_or(Symptom::Unordered) {
            Symptom::Old if is_unreplicated => Symptom::LostWrite,
            Symptom::Old if is_rewritten => self.loss(),
            Symptom::Old | Symptom::LostKey if is_of_scans && !has_cause => Symptom::ScanMiss,
            symptom if symptom.is_loss() => self.loss(),
            symptom => symptom,
        }
    }

    /// What was lost. Keys and deletes are named only if few other writes were lost with them.
    fn loss(&self) -> Symptom {
        let old = self.incidents.iter().filter(|it| it.1.shape() == Symptom::Old);
        let all: Vec<Symptom> = old.map(|it| it.1.loss()).collect();
        let prevails =
            |it: &Symptom| all.iter().filter(|own| *own == it).count() * 3 > all.len() * 2;
        [Symptom::LostKey, Symptom::Undeleted]
            .into_iter()
            .find(prevails)
            .unwrap_or(Symptom::LostWrite)
    }

    /// The incidents by symptom. Older states are all losses, or all stale reads, as most are.
    fn by_symptom(&self, main: Symptom) -> BTreeMap<Symptom, Vec<&Incident<'a>>> {
        let mut all: BTreeMap<Symptom, Vec<_>> = BTreeMap::new();
        for (own, incident) in &self.incidents {
            let symptom = match (incident.shape(), main) {
                (Symptom::Old, Symptom::LostWrite) if *own == Symptom::Stale => *own,
                (Symptom::Old, Symptom::LostKey | Symptom::Undeleted) => incident.loss(),
                (Symptom::Old, _) if (Symptom::ScanMiss..=Symptom::Old).contains(&main) => main,
                (Symptom::Old, _) if !own.is_loss() => Symptom::Stale,
                _ => *own,
            };
            all.entry(symptom).or_default().push(incident);
        }
        all
    }

    fn explained(&self, scene: &Scene<'a>, correct: &Tally) -> Explanation {
        let symptom = self.symptom();
        let by_symptom = self.by_symptom(symptom);
        let keys = |all: &[&Incident<'_>]| {
            all.iter().map(|it| it.trace.key).collect::<BTreeSet<_>>().len()
        };
        let headline =
            |(it, all): (&Symptom, &Vec<&Incident<'_>>)| it.headline(keys(all), all.len());
        let (main, others): (Vec<_>, Vec<_>) = by_symptom.iter().partition(|it| *it.0 == symptom);
        // The example is the first response that shows both the symptom and its circumstance.
        let is_typical = |it: &&&Incident<'a>| {
            self.lead().is_none_or(|lead| Circumstances::of(scene, &it.sighting(scene)).has(lead))
        };
        let first = main[0].1.iter().find(is_typical).unwrap_or(&main[0].1[0]);
        let findings = scene.case.anomalies.iter();
        let findings =
            findings.filter(|it| by_symptom.keys().any(|own| own.kinds().contains(&it.kind)));
        let sighting = first.sighting(scene);
        let names = self.reads.iter().copied().chain(sighting.write.as_ref().map(|it| it.name));
        let mut explanation = Explanation {
            name: symptom.name().into(),
            headline: headline(main[0]),
            keys: keys(main[0].1),
            times: main[0].1.len(),
            also: others.into_iter().map(headline).collect(),
            findings: findings.map(|it| it.identity.clone()).collect(),
            sentence: example::sentence(scene, first),
            key: Some(Text(first.trace.key.into())),
            example: example::steps(scene, first),
            operations: names.map(str::to_owned).collect(),
            ..Explanation::default()
        };
        let comparison = evidence::Comparison {
            differences: &self.differences,
            wrong: &self.tally,
            correct,
            nouns: ["wrong response", symptom.write_noun()],
            is_loss: symptom.is_loss(),
        };
        evidence::add(scene, &mut explanation, &sighting, &comparison);
        let earliest_ns = self.incidents[0]
            .1
            .first()
            .finish_ns
            .filter(|ns| scene.case.has_clock && Some(*ns) < first.first().finish_ns);
        explanation.also.extend(earliest_ns.map(|ns| {
            format!("a less typical wrong response came first, at {}", crate::words::moment(ns))
        }));
        explanation
    }
}
