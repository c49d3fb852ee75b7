//! Groups the wrong responses to non-transactional operations into failures, and explains each.

pub(crate) mod example;
mod loss;
mod naming;

use crate::{
    Cause, Explanation, attribution,
    causes::{
        blame,
        circumstance::{Circumstance, Circumstances, Fact, Side, Weight},
        contrast::{Difference, Tally},
        missed_writes::{self, MissedWrite},
    },
    ending::Ending,
    evidence,
    scene::{Scene, Sighting, spread},
    symptom::{Incident, Symptom},
};
use checker::{
    Validity,
    trace::{Access, Blame, KeyTrace},
};
use example::Example;
use histories::jsonl::Text;
use loss::Losses;
use naming::Names;
use std::collections::{BTreeMap, BTreeSet};
use text::words::counted;

/// The sizes of the samples that are compared.
const WRONG_MAX: usize = 200;
const CORRECT_MAX: usize = 400;
/// The later accesses that an incident may examine: a fixed number, and its share of the key's.
const LATER_MIN: usize = 256;
const LATER_PER_ACCESS: usize = 32;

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
    // A response that may be correct is no evidence of a cause, unless there is no other.
    let is_certain = by_symptom.values().flatten().any(|it| it.1.is_certain());
    let mut doubtful = Vec::new();
    by_symptom.retain(|_, all| {
        doubtful.extend(all.extract_if(.., |it| is_certain && !it.1.is_certain()));
        !all.is_empty()
    });
    let groups = by_symptom.into_values().map(|it| Group::of(scene, it, &correct)).collect();
    let groups = merged(scene, groups, &correct);
    let mut all: Vec<_> = groups.iter().map(|it| it.explained(scene, &correct)).collect();
    let doubtful = Names::of(&doubtful, Symptom::Old);
    all[0].also.extend(doubtful.symptoms().map(|it| doubtful.headline(it)));
    all[0].findings.extend(doubtful.findings(case));
    let examined = traced.len() + stored.iter().map(|it| it.key).collect::<BTreeSet<_>>().len();
    let invalid = case.checked.keys.iter().filter(|it| it.validity == Validity::Invalid).count();
    if let more @ 1.. = invalid.saturating_sub(examined) {
        all[0].also.push(format!("{} with no valid order", counted(more, "more key")));
    }
    all
}

/// What the searches left undecided.
pub(crate) fn open_questions(scene: &Scene<'_>) -> Option<String> {
    let is_open = |it: &&KeyTrace<'_>| {
        let keys = &scene.case.checked.keys;
        let place = keys.binary_search_by(|own| own.key.0[..].cmp(it.key));
        !it.is_complete && place.is_ok_and(|at| keys[at].validity == Validity::Invalid)
            || it.wrong().any(|it| it.2.blame == Blame::Undecided)
    };
    let keys = scene.case.traces.iter().filter(is_open).count();
    (keys > 0).then(|| {
        format!(
            "on {}, the search did not settle within its budget which responses are wrong",
            counted(keys, "key")
        )
    })
}

fn incidents<'a>(trace: &'a KeyTrace<'a>) -> Vec<Incident<'a>> {
    let mut wrong: Vec<_> = trace.wrong().filter(|(_, it, _)| it.found.is_some()).collect();
    if wrong.is_empty() {
        return Vec::new();
    }
    wrong.sort_by_key(|(_, it, _)| it.finish_ns);
    let ending = Ending::of(&trace.accesses);
    let mut all = BTreeMap::new();
    for (at, access, wrong) in wrong {
        let new = || Incident { trace, responses: Vec::new(), wrong, ending, later_max: 0 };
        all.entry((access.found, wrong.last_write, wrong.rival, wrong.blame == Blame::Certain))
            .or_insert_with(new)
            .responses
            .push(at);
    }
    let later_max = LATER_MIN + LATER_PER_ACCESS * trace.accesses.len() / all.len();
    all.into_values().map(|incident| Incident { later_max, ..incident }).collect()
}

/// Samples the correct reads. Scans have at most half of the sample, although they read most keys.
fn correct_reads(scene: &Scene<'_>) -> Tally {
    let (mut scanned, mut others) = (Vec::new(), Vec::new());
    for trace in scene.case.traces.iter().filter(|it| it.is_complete) {
        for it in trace
            .accesses
            .iter()
            .filter(|it| it.wrong.is_none() && it.contested_by.is_none() && it.is_source_certain)
        {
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
        let responses = incidents.iter().map(|it| it.1.responses.len()).sum();
        let tally = tally.among(incidents.len()).shown_by(responses);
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
            (Fact::After(_) | Fact::Since(crate::timeline::Kind::Elected), Side::Read) => {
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

    fn symptom(&self) -> Symptom {
        Names::of(&self.incidents, self.older_states()).main()
    }

    /// Whether older states are losses or stale reads, going by those that the evidence decides.
    fn older_states(&self) -> Symptom {
        let times = |symptom| self.incidents.iter().filter(|it| it.0 == symptom).count();
        let all: BTreeSet<Symptom> = self.incidents.iter().map(|it| it.0).collect();
        let decided =
            all.into_iter().filter(|it| (Symptom::ScanMiss..=Symptom::Stale).contains(it));
        let is_rewritten = self.tally.rewrites().next().is_some();
        let has_cause = is_rewritten || self.lead().is_some();
        let is_of_scans = self.reads.iter().eq(&["scan"]) && self.loss() == Symptom::LostKey;
        match decided.rev().max_by_key(|it| times(*it)).unwrap_or(Symptom::Old) {
            Symptom::Old if self.is_unreplicated() => Symptom::LostWrite,
            Symptom::Old if is_rewritten => self.loss(),
            Symptom::Old | Symptom::LostKey if is_of_scans && !has_cause => Symptom::ScanMiss,
            symptom if symptom.is_loss() => self.loss(),
            symptom => symptom,
        }
    }

    /// Returns true if no majority can have had the writes. They were lost, even if read only once.
    fn is_unreplicated(&self) -> bool {
        // Either of two leaders may have taken the writes, so their role proves no loss.
        let is_guess = |fact| matches!(fact, Fact::Role(_)) && self.has_uncertain_writers;
        self.lead().is_some_and(|(fact, side)| {
            fact.is_forbidden()
                || side == Side::Write
                    && !is_guess(fact)
                    && (fact.weight() == Weight::Authority || matches!(fact, Fact::Across(_)))
        })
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

    fn cause(&self, scene: &Scene<'a>) -> Cause {
        let all = self.incidents.iter().map(|(_, incident)| incident);
        let older: Vec<_> = all.filter(|incident| incident.shape() == Symptom::Old).collect();
        let sample = spread(&older, missed_writes::EXAMINED_MAX);
        let missed = sample.map(|incident| MissedWrite::of(scene, incident.sighting(scene)));
        missed_writes::cause(scene, missed.collect())
    }

    fn explained(&self, scene: &Scene<'a>, correct: &Tally) -> Explanation {
        // A replica that lacked a write is blamed alike, whether or not another one has kept it.
        let lacked = Names::of(&self.incidents, self.older_states());
        let is_loss = lacked.main().is_loss();
        let has_cause = self.is_unreplicated() || self.tally.rewrites().next().is_some();
        let losses = Losses::of(scene, &lacked.losses(), has_cause);
        let stays_missing = |incident: &Incident<'a>| losses.includes(scene, incident);
        let named = Names::with_losses(&self.incidents, self.older_states(), stays_missing);
        let symptom = named.main();
        let main = named.incidents(symptom).iter().copied();
        // The example is an early response that shows both the symptom and its circumstance.
        let is_typical = |it: &&Incident<'a>| {
            self.lead().is_none_or(|lead| Circumstances::of(scene, &it.sighting(scene)).has(lead))
        };
        let is_conclusive =
            |it: &&Incident<'a>| blame::is_conclusive(scene, &it.sighting(scene), is_loss);
        let early = || main.clone().take(WRONG_MAX);
        let example = Example::among(early().filter(is_typical).filter(is_conclusive))
            .or_else(|| Example::among(early().filter(is_conclusive)))
            .or_else(|| Example::among(main.clone().filter(is_typical)))
            .or_else(|| Example::among(main));
        let example = example.expect("a group has an incident");
        let (first, others) = (example.incident, named.symptoms().filter(|it| *it != symptom));
        let sighting = first.sighting(scene);
        let kinds = self.reads.iter().copied().chain(sighting.write.as_ref().map(|it| it.name));
        let mut explanation = Explanation {
            name: symptom.name().into(),
            headline: named.headline(symptom),
            keys: named.keys(symptom),
            times: named.incidents(symptom).len(),
            also: named.caveat().into_iter().chain(others.map(|it| named.headline(it))).collect(),
            findings: named.findings(scene.case),
            sentence: example::sentence(scene, &example, symptom),
            gaps: Vec::from_iter(example.gap()),
            key: Some(Text(first.trace.key.into())),
            example: example::steps(scene, &example),
            operations: kinds.map(str::to_owned).collect(),
            cause: Some(self.cause(scene)),
            ..Explanation::default()
        };
        let comparison = evidence::Comparison {
            differences: &self.differences,
            wrong: &self.tally,
            correct,
            nouns: ["first wrong response", symptom.write_noun()],
            is_of_commit: false,
            is_loss,
        };
        evidence::add(scene, &mut explanation, &sighting, &comparison);
        if let Some(other) = first.other_side(scene).and_then(|it| it.read.store()) {
            blame::widen(&mut explanation, other);
        }
        if explanation.component.is_none() {
            explanation.component =
                attribution::responses::of_execution(scene, &explanation, symptom);
        }
        if losses.returned > 0 {
            let writes = counted(losses.returned, "missed write");
            explanation.also.push(format!("{writes} came back in later reads"));
        }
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
