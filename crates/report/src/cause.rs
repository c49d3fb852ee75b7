//! Causes of an invalid verdict: violations in groups, each with one example in full and the number
//! of the others.
//!
//! In: an invalid assessment. Out: the reason in a few words, and rows for the answer, the place,
//! the time and the preceding events, with a drawing of the example. Everything about the example
//! is about one and the same finding. No store is accused: its events are named as preceding the
//! answer, not as its cause.

use super::{
    crashes, drawing,
    figures::{
        about, count, counted, fine_moment, length, lengths, listed, moment, moments, ranges, value,
    },
    foreign_faults,
    frame::{EndingRow, JOINT, cut},
    transactions,
};
use checker::{
    CallKind, Content, Finding, FindingKind, FindingRole, KeyVerdict, Participant, Validity,
};
use findings::{Kind, Severity};
use histories::{FaultStep, StepKind, jsonl::Text};
use judge::{
    Assessment,
    counterexamples::{places, size_note},
    faults_seen::{FaultSeen, StoreFaultStep},
    progress::LIVENESS,
    servers::Elected,
};
use std::collections::{BTreeMap, BTreeSet};

/// Steps of a fault are named if they happened this long before an answer or later.
const BEFORE_NS: u64 = 5_000_000_000;
/// If a history takes at most this time a line, its times are only numbers of lines.
const LINE_NS_MAX: u64 = 2;
/// The maximal number of ranges of clients named.
const RANGES_MAX: usize = 6;
/// The maximal number of keys named that a scan lacks.
const KEYS_MAX: usize = 3;
/// The maximal number of characters shown of a sentence of the checker.
const SENTENCE_MAX: usize = 300;

/// The clock of a history. In histories of other projects times may be only the order of the lines.
#[derive(Debug, Clone, Copy)]
struct Clock {
    /// True if its times are times, and not only the order of the lines.
    is_real: bool,
    /// True if the whole history takes less than a second.
    is_fine: bool,
}

impl Clock {
    fn of(judged: &Assessment) -> Self {
        let lines = 2 * (judged.operation_count() + 1);
        Self {
            is_real: !judged.lacks_times()
                && judged.ended_ns().is_none_or(|ns| ns > lines * LINE_NS_MAX),
            is_fine: judged.ended_ns().is_some_and(|ns| ns < 1_000_000_000),
        }
    }

    /// Returns the start and the end of an operation, or an empty text without a clock.
    fn between(self, invoke_ns: u64, finish_ns: Option<u64>) -> String {
        let Some(finish_ns) = finish_ns.filter(|_| self.is_real) else { return self.at(invoke_ns) };
        let [from, to] = if self.is_fine {
            [invoke_ns, finish_ns].map(|ns| format!("{:.6}", ns as f64 / 1e9))
        } else {
            moments(invoke_ns, finish_ns)
        };
        if from == to { self.at(invoke_ns) } else { format!(" between {from} and {to}{JOINT}s") }
    }

    /// Returns "at" and a moment, or an empty text without a clock.
    fn at(self, ns: u64) -> String {
        match (self.is_real, self.is_fine) {
            (false, _) => String::new(),
            (true, false) => format!(" at {}", moment(ns)),
            (true, true) => format!(" at {}", fine_moment(ns)),
        }
    }
}

/// The time from a request to its response.
#[derive(Debug, Clone, Copy)]
pub struct Span {
    /// The time of the request.
    pub invoked_ns: u64,
    /// The time of the response.
    pub answered_ns: u64,
}

impl Span {
    fn of(finding: &Finding) -> Self {
        Self { invoked_ns: finding.invoke_ns, answered_ns: answered_ns(finding) }
    }
}

/// Returns true if a history's times are more than the order of its lines.
pub fn has_clock(judged: &Assessment) -> bool {
    Clock::of(judged).is_real
}

/// The keys with the same kind of anomaly.
pub struct Group<'a> {
    /// The anomaly.
    pub kind: FindingKind,
    /// The first finding of that kind of each key.
    pub findings: Vec<&'a Finding>,
}

/// Returns the groups, the largest first. A key counts for its gravest anomaly only. A read against
/// the order that its own client saw is named in addition to other anomalies.
pub fn groups(judged: &Assessment) -> Vec<Group<'_>> {
    let mut keys: BTreeMap<&Text, &Finding> = BTreeMap::new();
    for finding in &judged.checked().findings {
        keys.entry(&finding.key)
            .and_modify(|first| {
                if first.kind == FindingKind::NonMonotonicRead && finding.kind != first.kind {
                    *first = finding;
                }
            })
            .or_insert(finding);
    }
    let mut groups: BTreeMap<FindingKind, Vec<&Finding>> = BTreeMap::new();
    for finding in keys.into_values() {
        groups.entry(finding.kind).or_default().push(finding);
    }
    let mut groups: Vec<Group<'_>> =
        groups.into_iter().map(|(kind, findings)| Group { kind, findings }).collect();
    groups.sort_by_key(|group| std::cmp::Reverse(group.findings.len()));
    groups
}

/// Returns an anomaly's name for this number of keys.
pub fn plural(kind: FindingKind, number: usize) -> String {
    match kind {
        _ if number == 1 => kind.to_string(),
        FindingKind::Dirty => "dirty reads (failed write observed)".to_owned(),
        _ => format!("{kind}s"),
    }
}

/// Returns the reason of an invalid verdict, in a few words.
pub fn headline(judged: &Assessment) -> String {
    let mut parts = Vec::new();
    let groups = groups(judged);
    let keys = judged.keys_judged();
    let explained: usize = groups.iter().map(|group| group.findings.len()).sum();
    let unexplained = keys.invalid.saturating_sub(explained as u64);
    let total = match keys.total {
        // A verdict on parts does not count keys.
        0 => String::new(),
        _ => format!(" of {}", crate::tested::keys(judged)),
    };
    match groups.as_slice() {
        [] => {}
        [only] if unexplained == 0 => {
            let number = count(explained as u64);
            parts.push(format!("{} on {number}{total}", plural(only.kind, explained)));
        }
        several => {
            let each = several.iter().map(|group| {
                let number = group.findings.len();
                format!("{} on {}", plural(group.kind, number), count(number as u64))
            });
            parts.push(format!("{}{total}", each.collect::<Vec<_>>().join(", ")));
        }
    }
    if unexplained > 0 {
        let more = if explained > 0 { " more" } else { &total };
        parts.push(format!("{}{more} not linearizable", count(unexplained)));
    }
    let missing: BTreeSet<&Text> =
        judged.checked().key_counts.iter().flat_map(|scan| &scan.missing).collect();
    let unexpected: BTreeSet<&Text> =
        judged.checked().key_counts.iter().flat_map(|scan| &scan.unexpected).collect();
    for (keys, what) in [(missing, "missing from scans"), (unexpected, "unexpected in scans")] {
        if !keys.is_empty() {
            parts.push(format!("{} {what}", counted(keys.len() as u64, "key")));
        }
    }
    let contradictions = judged.checked().contradictions.len() as u64;
    if contradictions > 0 {
        let verb = if contradictions == 1 { "is impossible" } else { "are impossible" };
        parts.push(format!("{} {verb}", counted(contradictions, "response")));
    }
    parts.extend(judged.checked().transactions.as_ref().and_then(transactions::headline));
    let first = |kind| judged.details.of_kind(kind).next();
    let named = [Kind::Violation, Kind::Episode].into_iter().filter_map(first);
    parts.extend(named.map(|it| format!("{}: {}", it.name, it.sentence)));
    parts.extend(first(Kind::Scenario).map(|_| "the scenario violated a guarantee".to_owned()));
    if let Some(broken) = judged.timestamps().map(|it| it.broken).filter(|it| *it > 0) {
        parts.push(format!("{} from PD went backwards or repeated", counted(broken, "timestamp")));
    }
    let endless = judged.endless_calls().iter();
    let endless = endless.map(|it| format!("{} calls hang", it.operation));
    parts.extend(endless);
    parts.extend(judged.replicas_differ());
    parts.extend(crashes::headline(judged));
    let is_only_stuck = judged.details.severity() == Some(Severity::Stall);
    if judged.details.severity() == Some(Severity::Crash) {
        let stall = first(Kind::Stall).map(|it| format!("stuck ({})", it.name));
        parts.extend(stall);
        return format!("{}; no wrong response was found", parts.join("; "));
    }
    if let Some(stall) = first(Kind::Stall).filter(|_| is_only_stuck) {
        let without_bound = judged.details.liveness.as_ref().and_then(crate::progress::headline);
        return without_bound.filter(|_| stall.check == LIVENESS).unwrap_or(stall.sentence.clone());
    }
    if is_only_stuck && judged.has(Kind::NotRecovered) && !judged.has(Kind::EndlessCalls) {
        return "the cluster did not recover after the faults were healed; no response was wrong"
            .to_owned();
    }
    if judged.parts().is_some() {
        parts.push("a guarantee was violated in the last part".to_owned());
    }
    if parts.is_empty() { "a guarantee was violated".to_owned() } else { parts.join("; ") }
}

/// Returns the reason in fewer words, for a list: "stale reads, 44 keys".
pub fn in_short(judged: &Assessment) -> String {
    let groups = groups(judged);
    let explained: usize = groups.iter().map(|group| group.findings.len()).sum();
    let unexplained = judged.keys_judged().invalid.saturating_sub(explained as u64);
    let mut parts: Vec<String> = groups
        .iter()
        .map(|group| {
            let keys = group.findings.len();
            format!("{}, {}", plural(group.kind, keys), counted(keys as u64, "key"))
        })
        .collect();
    if unexplained > 0 {
        parts.push(format!("not linearizable, {}", counted(unexplained, "key")));
    }
    let short = if parts.is_empty() { headline(judged) } else { parts.join("; ") };
    short.replace(JOINT, " ")
}

/// Returns the rows of each cause. `room` is the width of a drawing in columns.
pub fn rows(judged: &Assessment, room: usize) -> Vec<EndingRow> {
    let (groups, clock) = (groups(judged), Clock::of(judged));
    let mut rows = Vec::new();
    let undrawn = || judged.checked().keys.iter().find(|key| key.validity == Validity::Invalid);
    if let Some(group) = groups.first() {
        rows.extend(of_group(judged, group, room));
    } else if let Some(key) = undrawn() {
        rows.extend(of_key(judged, key));
    }
    for group in groups.iter().skip(1).take(2) {
        let example = example(judged, group);
        let number = group.findings.len();
        rows.push(EndingRow::prose(
            "also",
            format!(
                "{} on {}, e.g. {}",
                plural(group.kind, number),
                counted(number as u64, "key"),
                example.key
            ),
        ));
    }
    rows.extend(transactions::rows(judged, room, if rows.is_empty() { "what" } else { "also" }));
    rows.extend(of_scans(judged, if rows.is_empty() { "what" } else { "also" }));
    for contradiction in judged.checked().contradictions.iter().take(2) {
        let label = if rows.is_empty() { "what" } else { "also" };
        let at = clock.at(contradiction.finish_ns);
        let sentence = &contradiction.sentence;
        rows.push(EndingRow::prose(
            label,
            format!("client {}{at}: {sentence}", contradiction.client),
        ));
    }
    rows
}

/// Returns the rows of one example of a group in full.
fn of_group(judged: &Assessment, group: &Group<'_>, room: usize) -> Vec<EndingRow> {
    let example = example(judged, group);
    let clock = Clock::of(judged);
    let mut rows = vec![EndingRow::prose("what", what(example, clock))];
    let region = region(judged).map_or_else(String::new, |region| format!(", region {region}"));
    let like = match group.findings.len() as u64 - 1 {
        0 => String::new(),
        1 => "; and 1 similar key".to_owned(),
        more => format!("; and {} similar keys", count(more)),
    };
    rows.push(EndingRow::prose("where", format!("key {}{region}{like}", example.key)));
    let key = judged.checked().keys.iter().find(|key| key.key == example.key);
    let found = key.and_then(|key| key.counterexample.as_ref());
    rows.extend(
        found.and_then(|it| places(it, judged.places())).map(|it| EndingRow::prose("", it)),
    );
    rows.extend(found.and_then(size_note).map(|note| EndingRow::prose("", note)));
    if clock.is_real {
        rows.push(EndingRow::prose("when", when(judged, group)));
        rows.push(EndingRow::prose("why?", why(judged, Span::of(example))));
        rows.extend(servers(judged, example).map(|it| EndingRow::prose("servers", it)));
    }
    rows.extend(drawing::draw(example, room).into_iter().map(EndingRow::drawn));
    rows
}

/// Returns the finding that is explained in full, preferably one that is easy to understand.
pub fn example<'a>(judged: &Assessment, group: &Group<'a>) -> &'a Finding {
    let is_drawn = |finding: &Finding| {
        let key = judged.checked().keys.iter().find(|key| key.key == finding.key);
        let found = key.and_then(|key| key.counterexample.as_ref());
        found.map(|found| finding.operations.iter().all(|it| found.operations.contains(it)))
    };
    let seen = |finding: &Finding| {
        let older = finding.older_state.unwrap_or_default();
        older.newer_seen_before && older.newer_seen_afterwards
    };
    let best = |finding: &&&Finding| {
        // Findings whose picture has the same operations come first, then findings with a picture
        // at all.
        let drawn = is_drawn(finding);
        (
            drawn.is_none(),
            drawn == Some(false),
            !seen(finding),
            finding.participants.len() < 3,
            finding.invoke_ns,
        )
    };
    group.findings.iter().min_by_key(best).copied().unwrap_or(group.findings[0])
}

/// Returns the rows of a key that is not linearizable and shows no anomaly with a name.
fn of_key(judged: &Assessment, key: &KeyVerdict) -> Vec<EndingRow> {
    let found = key.counterexample.as_ref();
    let sentence = found.map(|found| &found.sentence).or(key.reason.as_ref());
    let mut rows = Vec::new();
    rows.extend(sentence.map(|sentence| EndingRow::prose("what", cut(sentence, SENTENCE_MAX))));
    let like = match judged.keys_judged().invalid {
        0 | 1 => String::new(),
        invalid => format!("; and {}", counted(invalid - 1, "more key")),
    };
    rows.push(EndingRow::prose("where", format!("key {}{like}", key.key)));
    rows.extend(
        found.and_then(|it| places(it, judged.places())).map(|it| EndingRow::prose("", it)),
    );
    rows.extend(found.and_then(size_note).map(|note| EndingRow::prose("", note)));
    rows.extend(found.iter().flat_map(|found| &found.drawing).map(EndingRow::drawn));
    rows
}

/// Returns the rows of scans that lack keys, or return keys that cannot exist.
fn of_scans(judged: &Assessment, label: &'static str) -> Vec<EndingRow> {
    let mut scans = judged.checked().key_counts.iter();
    let violated = scans.find(|it| !it.missing.is_empty() || !it.unexpected.is_empty());
    let Some(scan) = violated else { return Vec::new() };
    let (keys, verb, state) = match scan.missing.as_slice() {
        [] => (&scan.unexpected, "returned", "absent"),
        _ => (&scan.missing, "missed", "present"),
    };
    let were = if keys.len() == 1 { "was" } else { "were" };
    let named: Vec<String> = keys.iter().take(KEYS_MAX).map(ToString::to_string).collect();
    let more = if keys.len() > KEYS_MAX { ", …" } else { "" };
    vec![EndingRow::prose(
        label,
        format!(
            "the scan{} {verb} {} that {were} known to be {state}: {}{more}",
            Clock::of(judged).between(scan.invoke_ns, Some(scan.finish_ns)),
            counted(keys.len() as u64, "key"),
            named.join(", ")
        ),
    )]
}

/// Returns one sentence: a client, its answer, and the reason why that answer is impossible.
fn what(finding: &Finding, clock: Clock) -> String {
    let Some(observer) = finding.participant(FindingRole::Observer) else {
        return cut(&finding.sentence, SENTENCE_MAX);
    };
    let saw = saw(observer, clock);
    let replaced = |newer: &Participant| {
        let client = newer.client;
        let wrote = newer.wrote.as_ref().map(value).unwrap_or_default();
        match (newer.call, observer.found.as_ref()) {
            (CallKind::Expiry, _) => "it had expired".to_owned(),
            (CallKind::Delete, _) => format!("client {client} had deleted it"),
            (_, Some(Content::Nothing) | None) => format!("client {client} had written {wrote}"),
            _ => format!("client {client} had overwritten it with {wrote}"),
        }
    };
    let acknowledged = |newer: &Participant| match newer.finish_ns {
        Some(_) if !clock.is_real => " earlier".to_owned(),
        Some(at_ns) if at_ns <= observer.invoke_ns => {
            format!(", acknowledged {}", how_much_earlier(observer.invoke_ns - at_ns))
        }
        _ => ", which other clients had already seen".to_owned(),
    };
    let newer = finding.participant(FindingRole::NewerWrite);
    match (finding.kind, newer) {
        (_, Some(initial)) if initial.is_initial() => {
            let wrote = initial.wrote.as_ref().map(value).unwrap_or_default();
            format!("{saw}, but the key started with {wrote} and no client had deleted it")
        }
        (FindingKind::StaleRead | FindingKind::LostUpdate, Some(newer)) => {
            format!("{saw}; {}{}", replaced(newer), acknowledged(newer))
        }
        (FindingKind::LostWrite, Some(newer)) => {
            format!(
                "{saw}; {}{}, but no client ever saw that write",
                replaced(newer),
                acknowledged(newer)
            )
        }
        (FindingKind::Resurrected, Some(newer)) => {
            format!("{saw}; {}{}; the old state persisted", replaced(newer), acknowledged(newer))
        }
        (FindingKind::Phantom, Some(newer)) if !clock.is_real => {
            format!("{saw}, before client {} began to write it", newer.client)
        }
        (FindingKind::Phantom, Some(newer)) => format!(
            "{saw}, but client {} only began to write that value {} later",
            newer.client,
            length(newer.invoke_ns.saturating_sub(observer.finish_ns.unwrap_or(0)))
        ),
        (FindingKind::Phantom, None) => {
            let alike = finding.participant(FindingRole::OlderWrite).map(|it| {
                let wrote = it.wrote.as_ref().map(value).unwrap_or_default();
                if it.is_initial() {
                    return format!("; the initial value {wrote} is of another type");
                }
                format!("; client {} wrote {wrote}, which is of another type", it.client)
            });
            format!("{saw}, but no client wrote that value{}", alike.unwrap_or_default())
        }
        (FindingKind::Dirty, _) => match finding.participant(FindingRole::FailedWrite) {
            Some(failed) => format!(
                "{saw}; the only write of that value, by client {}, was reported as failed",
                failed.client
            ),
            None => saw,
        },
        (FindingKind::LostUpdate, None) => match finding.participant(FindingRole::OtherCas) {
            Some(other) => format!(
                "{saw}; client {}'s CAS from {} to {} also succeeded, but only one of them can",
                other.client,
                other.found.as_ref().map(value).unwrap_or_default(),
                other.wrote.as_ref().map(value).unwrap_or_default()
            ),
            None => saw,
        },
        (FindingKind::NonMonotonicRead, _) => {
            match finding.participant(FindingRole::SawNewerBefore) {
                Some(before) => format!(
                    "{saw}, after it had read the newer value {}{}",
                    before.found.as_ref().map(value).unwrap_or_default(),
                    clock.between(before.invoke_ns, before.finish_ns)
                ),
                None => saw,
            }
        }
        _ => saw,
    }
}

/// Returns the observer's answer, and the times of its request and response.
fn saw(observer: &Participant, clock: Clock) -> String {
    let found = observer.found.as_ref().map(value).unwrap_or_default();
    let at = clock.between(observer.invoke_ns, observer.finish_ns);
    let client = observer.client;
    match (observer.call, &observer.wrote) {
        (CallKind::Cas, Some(wrote)) => {
            format!("client {client}'s CAS from {found} to {} succeeded{at}", value(wrote))
        }
        (CallKind::ScanKeys, _) if found == "nothing" => {
            format!("client {client}'s scan did not find it{at}")
        }
        (CallKind::ScanKeys, _) => format!("client {client}'s scan found it{at}"),
        _ => format!("client {client} read {found}{at}"),
    }
}

/// Returns the workload's region if there is exactly one.
fn region(judged: &Assessment) -> Option<u64> {
    let seen = || judged.faults().iter().map(|fault| &fault.seen);
    let is_single = judged.split_at().is_empty()
        && seen().all(|fault| fault.workload_regions.is_none_or(|regions| regions == 1));
    let regions: BTreeSet<u64> = seen().filter_map(|fault| fault.region).collect();
    let is_known = seen().any(|fault| fault.workload_regions.is_some());
    regions.first().copied().filter(|_| is_single && is_known && regions.len() == 1)
}

/// Returns the row "when" of a group: the moments of its findings, the time since the last step of
/// a fault on a store, and the clients that observed them.
fn when(judged: &Assessment, group: &Group<'_>) -> String {
    let observers = || group.findings.iter().filter_map(|it| it.participant(FindingRole::Observer));
    let invoked = group.findings.iter().map(|finding| finding.invoke_ns);
    let first_ns = invoked.clone().min().unwrap_or(0);
    let last_ns = invoked.max().unwrap_or(0);
    let [first, last] = moments(first_ns, last_ns);
    let mut parts = vec![match group.findings.len() {
        1 => format!("began at {first}{JOINT}s"),
        2 if first == last => format!("both began at {first}{JOINT}s"),
        number if first == last => format!("all {} began at {first}{JOINT}s", count(number as u64)),
        2 => format!("began at {first} and {last}{JOINT}s"),
        number => format!("all {} began between {first} and {last}{JOINT}s", count(number as u64)),
    }];
    parts.extend(after_steps(judged, observers().map(|it| it.finish_ns)));
    let clients: BTreeSet<i64> = observers().map(|it| it.client).collect();
    let is_idle = |client: &i64| judged.idle_clients().contains(&client.cast_unsigned());
    let word = if clients.len() == 1 { "client" } else { "clients" };
    parts.push(
        match ranges(clients.iter().copied(), RANGES_MAX) {
            Some(ranges) => format!("by {word} {ranges}"),
            None => format!("by {} {word}", count(clients.len() as u64)),
        } + if clients.iter().all(is_idle) { " (idle)" } else { "" },
    );
    parts.join(", ")
}

/// Returns the time from a step on a store to the answers, if all answers followed the same kind of
/// step.
pub fn after_steps(
    judged: &Assessment,
    answers_ns: impl Iterator<Item = Option<u64>>,
) -> Option<String> {
    let mut steps: BTreeMap<u64, &StoreFaultStep> = BTreeMap::new();
    let (mut shortest_ns, mut longest_ns) = (u64::MAX, 0);
    for answered_ns in answers_ns {
        let answered_ns = answered_ns?;
        let step = last_step(judged, answered_ns)?;
        steps.insert(step.at_ns, step);
        shortest_ns = shortest_ns.min(answered_ns - step.at_ns);
        longest_ns = longest_ns.max(answered_ns - step.at_ns);
    }
    let after = lengths(shortest_ns, longest_ns);
    let first = *steps.values().next()?;
    let did = done(&first.f);
    if steps.len() == 1 {
        return Some(format!("completed {after} after store-{} was {did}", first.stores.first()?));
    }
    let alike = steps.values().all(|step| step.f == first.f);
    let times = counted(steps.len() as u64, "time");
    alike.then(|| format!("completed {after} after a store was {did} ({times})"))
}

/// Returns the last step on a store, at most a few seconds before a moment.
fn last_step(judged: &Assessment, at_ns: u64) -> Option<&StoreFaultStep> {
    let steps = judged.faults().iter().flat_map(|fault| &fault.seen.steps);
    let before = steps.filter(|step| step.at_ns <= at_ns && at_ns <= step.at_ns + BEFORE_NS);
    before.max_by_key(|step| step.at_ns)
}

/// Returns the participle for a step on a store.
fn done(step: &FaultStep) -> &'static str {
    match step {
        FaultStep::Pause => "paused",
        FaultStep::Resume => "resumed",
        FaultStep::Kill => "killed",
        FaultStep::DiskError => "hit by disk errors",
        FaultStep::PowerFailure => "powered off",
        _ => "restarted",
    }
}

/// Returns a sentence on the store that led until a fault hit it, and on its successor. Returns
/// none if the fault before this finding hit no leader.
pub fn who_led(judged: &Assessment, finding: &Finding) -> Option<String> {
    let span = Span::of(finding);
    let (_, leaders) = led(fault_near(judged, span)?, span.answered_ns)?;
    Some(format!("{leaders}.").replace(JOINT, " "))
}

fn answered_ns(finding: &Finding) -> u64 {
    let observer = finding.participant(FindingRole::Observer);
    observer.and_then(|it| it.finish_ns).unwrap_or(finding.invoke_ns)
}

/// Returns the fault that was in force at an answer or had just ended.
pub fn fault_near(judged: &Assessment, span: Span) -> Option<&FaultSeen> {
    let near = judged.faults().iter().map(|fault| &fault.seen).filter(|seen| {
        let is_unhealed = seen.steps.last().is_some_and(|it| it.f.kind() == StepKind::Hurts);
        seen.begin_ns <= span.answered_ns
            && (is_unhealed || span.invoked_ns <= seen.settled_ns().saturating_add(BEFORE_NS))
    });
    // Of overlapping faults, the one that acted last before the answer. A change of the number of
    // replicas is named only if there is no other.
    let last_act_ns = |seen: &FaultSeen| {
        let steps = seen.steps.iter().map(|step| step.at_ns);
        steps.filter(|at_ns| *at_ns <= span.answered_ns).fold(seen.begin_ns, u64::max)
    };
    near.max_by_key(|seen| (!seen.only_replicas, last_act_ns(seen)))
}

/// Returns the store that gave a finding's answer, where the client recorded it, and the leaders of
/// its region by their own logs.
fn servers(judged: &Assessment, finding: &Finding) -> Option<String> {
    let (servers, at_ns) = (judged.servers(), answered_ns(finding));
    let client = finding.participant(FindingRole::Observer)?.client.cast_unsigned();
    let answered = servers.answered.iter().find(|it| it.client == client && it.finish_ns == at_ns);
    let region = answered
        .map(|it| it.region)
        .or_else(|| fault_near(judged, Span::of(finding)).and_then(|fault| fault.region))?;
    let leads = |it: &Elected| {
        let (store, term) = (it.store, it.term);
        format!("store-{store} has led region {region} since {} (term {term})", about(it.at_ns))
    };
    let led = |it: &Elected| format!("store-{} led it in term {}", it.store, it.term);
    let (now, before) = servers.leaders_at(region, at_ns);
    let sentence = match (answered, now) {
        (None, None) => return None,
        (Some(by), None) => format!("store-{} responded for region {region}", by.store),
        (Some(by), Some(now)) if by.store == now.store => {
            format!(
                "store-{} responded as the leader of region {region} (term {})",
                by.store, now.term
            )
        }
        (Some(by), Some(now)) => format!("store-{} responded; {}", by.store, leads(now)),
        (None, Some(now)) => leads(now),
    };
    let before = before.map_or_else(String::new, |it| format!("; previously {}", led(it)));
    Some(format!("{sentence}{before}"))
}

/// Returns the preceding events of the fault that was in force or had just ended.
pub fn why(judged: &Assessment, span: Span) -> String {
    let Span { invoked_ns, answered_ns } = span;
    let Some(fault) = fault_near(judged, span) else {
        if let Some(around) = foreign_faults::around(&judged.details.nemesis, span) {
            return around;
        }
        if let Some(faults) = judged.details.unscheduled_faults() {
            return format!("episodes of {faults} were running");
        }
        let when = if judged.faults().is_empty() { "" } else { " at that time or shortly before" };
        // An excerpt or an import may lack the faults of its run.
        return format!("the history records no fault{when}");
    };
    preceded(fault, answered_ns).unwrap_or_else(|| {
        let stores = match fault.store_names().as_slice() {
            [] => String::new(),
            stores => format!(" of {}", listed(stores)),
        };
        if fault.end_ns < invoked_ns {
            let before = how_much_earlier(invoked_ns - fault.end_ns);
            return format!("{}{stores} ended at {}, {before}", fault.name, about(fault.end_ns));
        }
        format!(
            "{}{stores} was active from {} to {}",
            fault.name,
            about(fault.begin_ns),
            about(fault.end_ns)
        )
    })
}

/// Returns the step that hit a leader before a moment, and words on that store and its successor.
fn led(fault: &FaultSeen, until_ns: u64) -> Option<(&StoreFaultStep, String)> {
    let mut before = fault.steps.iter().filter(|step| step.at_ns <= until_ns);
    let (step, region) = before.find(|it| it.leader && it.stores.len() == 1).zip(fault.region)?;
    let (store, did, at) = (step.stores[0], done(&step.f), about(step.at_ns));
    let mut moves = fault.leader_moves.iter();
    let next = moves.find(|it| it.region == region && it.from == Some(store) && it.to.is_some());
    // A move that was first seen after the response may have happened after it.
    let next = next.filter(|it| it.seen_ns <= until_ns);
    let next =
        next.and_then(|it| Some(format!("; store-{} led it by {}", it.to?, about(it.seen_ns))));
    let next = next.unwrap_or_default();
    Some((step, format!("store-{store} led region {region} until it was {did} at {at}{next}")))
}

/// Returns the steps of a fault until a moment, as seen from the store that led.
fn preceded(fault: &FaultSeen, until_ns: u64) -> Option<String> {
    let before = || fault.steps.iter().filter(|step| step.at_ns <= until_ns);
    let names = |stores: &[u64]| {
        listed(&stores.iter().map(|store| format!("store-{store}")).collect::<Vec<_>>())
    };
    let was = |stores: &[u64]| if stores.len() == 1 { "was" } else { "were" };
    let first = before().next()?;
    let mut parts = Vec::new();
    let led = led(fault, until_ns);
    for step in before() {
        let (stores, did, at) = (&step.stores, done(&step.f), about(step.at_ns));
        match &led {
            Some((down, leaders)) if *down == step => parts.push(leaders.clone()),
            _ if step == first => parts.push(match fault.region {
                Some(region) => format!(
                    "{}, with {} of region {region}, {} {did} at {at}",
                    names(stores),
                    if stores.len() == 1 { "a replica" } else { "replicas" },
                    was(stores)
                ),
                None => format!("{} {} {did} at {at}", names(stores), was(stores)),
            }),
            _ => parts.push(format!("{} {} {did} at {at}", names(stores), was(stores))),
        }
    }
    Some(parts.join("; "))
}

/// Says how long one event preceded another. In virtual time, both may have the same time.
fn how_much_earlier(ns: u64) -> String {
    if ns < 500 { "just before".to_owned() } else { format!("{} earlier", length(ns)) }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn no_event_is_zero_milliseconds_earlier() {
        assert_eq!(how_much_earlier(0), "just before");
        assert_eq!(how_much_earlier(400), "just before");
        assert_eq!(how_much_earlier(1_000), format!("0.001{JOINT}ms earlier"));
    }
}
