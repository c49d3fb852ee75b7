//! A counterexample of transactions in words: a sentence, and a drawing.
//!
//! In: the smallest part of a history that is wrong, and what is wrong with it. Out: a
//! [`Counterexample`]. Its transactions are called T1, T2 … in the order in which they began.

use histories::jsonl::Text;
use histories::{Scan, Seen, Step, number_in_file};

use crate::call::{ABSENT, NEVER, ValueId};
use crate::padding::{unpadded, with_tag_apart};
use crate::verdict::{AnomalyKind, Counterexample};
use crate::{
    lanes::{self, Drawn},
    transactions::{
        anomaly::{Anomaly, Clock},
        find::Found,
        part::{Part, TakenStep},
        precedence::{Link, NONE, Version, Why},
        recorded::{Fate, Recorded, Saw},
        versions::{accesses::Read, lowering::Via},
    },
};

/// The most elements of a list, or reads of an anomaly, that are shown.
const SHOWN_MAX: usize = 8;
/// The widest drawing, in characters, that shows steps beside each other: a terminal has more.
const WIDTH_MAX: usize = 88;

/// The part as a counterexample, and its transactions as they are drawn. The marked one is most to
/// blame.
pub(super) fn counterexample(
    part: &Part,
    (sentence, marked): (String, Option<u32>),
    may_be_smaller: bool,
) -> (Counterexample, Vec<Drawn>) {
    let order = order(part.0.iter().map(|taken| (taken.txn.invoke, taken.txn.event)));
    let drawn = order.iter().map(|at| {
        let taken = &part.0[*at];
        let mut steps: Vec<String> = taken.steps.chunk_by(is_same_scan).map(step).collect();
        if steps.is_empty() {
            // It is about its timestamps.
            let moments = [("start", taken.txn.start_ts), ("commit", taken.txn.commit_ts)];
            steps.extend(moments.iter().filter_map(|(it, ts)| Some(format!("{it} {}", (*ts)?))));
        }
        let note = match (taken.txn.fate, taken.txn.stale_ms) {
            (Fate::Failed, _) => " (failed)",
            (_, Some(_)) => " (historical read)",
            (_, None) if taken.txn.is_latest => " (maximum timestamp)",
            (_, None) => "",
        };
        Drawn {
            caller: format!("client {}", number_in_file(taken.txn.client)),
            label: format!("{}{note}", steps.join(" · ")),
            invoke: taken.txn.invoke,
            finish: if taken.txn.fate == Fate::Unknown { NEVER } else { taken.txn.finish },
            is_marked: marked == Some(*at as u32),
        }
    });
    let event = |at: usize| part.0[at].txn.event;
    let drawn: Vec<Drawn> = drawn.collect();
    let counterexample = Counterexample {
        sentence,
        about: marked.map(|at| event(at as usize)),
        operations: order.iter().map(|at| event(*at)).collect(),
        may_be_smaller,
        drawing: draw_transactions(&drawn),
        explained: Vec::new(),
        events: part.events(),
    };
    (counterexample, drawn)
}

/// The transactions side by side, with their steps; below them if there is no room.
pub fn draw_transactions(drawn: &[Drawn]) -> Vec<String> {
    let named = |label: &dyn Fn(usize, &str) -> String| {
        let drawn = (1..).zip(drawn);
        let drawn = drawn.map(|(at, it)| Drawn { label: label(at, &it.label), ..it.clone() });
        let mut drawn: Vec<Drawn> = drawn.collect();
        drawn.sort_by_key(|it| it.invoke);
        lanes::draw(&drawn)
    };
    let whole = named(&|at, steps| format!("T{at}: {steps}"));
    if whole.iter().all(|line| line.chars().count() <= WIDTH_MAX) {
        return whole;
    }
    let steps = (1..).zip(drawn).map(|(at, it)| format!("T{at}: {}", it.label));
    named(&|at, _| format!("T{at}")).into_iter().chain(steps).collect()
}

/// The places of the transactions in the order of their beginnings.
fn order(begins: impl Iterator<Item = (u64, u64)>) -> Vec<usize> {
    let mut begins: Vec<_> = begins.zip(0..).collect();
    begins.sort_unstable();
    begins.into_iter().map(|(_, at)| at).collect()
}

/// A value without the dots that pad it to its length.
fn read_by_people(value: &[u8]) -> String {
    if value.is_empty() {
        return "\"\"".to_owned();
    }
    with_tag_apart(unpadded(&Text(value.to_vec()).to_string()))
}

/// Returns true if two steps are parts of one scan.
fn is_same_scan(one: &TakenStep, next: &TakenStep) -> bool {
    let Some(Step::Scan(scan)) = &one.original else { return false };
    let (key, next_key) = (one.step.key(), next.step.key());
    one.original == next.original && if scan.reverse { key > next_key } else { key < next_key }
}

/// The result of a scan: all of it, or of a scan in parts the keys that matter.
fn scanned(parts: &[TakenStep]) -> String {
    let mut results = Vec::new();
    for part in parts {
        let Some(Seen::Pairs(pairs)) = &part.seen else { continue };
        let pair = |(key, value): &(Vec<u8>, Vec<u8>)| {
            format!("{} = {}", Text(key.clone()), read_by_people(value))
        };
        results.extend(pairs.iter().map(pair));
        results.extend(pairs.is_empty().then(|| format!("no {}", Text(part.step.key().clone()))));
    }
    results.extend(parts[0].original.is_some().then(|| "…".to_owned()));
    results.join(", ")
}

/// One step of the history, from its parts.
fn step(parts: &[TakenStep]) -> String {
    let TakenStep { step, seen, original, .. } = &parts[0];
    let text = |bytes: &Vec<u8>| read_by_people(bytes);
    let key = Text(step.key().clone()).to_string();
    let saw = match seen {
        None => String::new(),
        Some(Seen::Pairs(_)) => format!(" → {}", scanned(parts)),
        Some(Seen::Value(None)) => " → nothing".to_owned(),
        Some(Seen::Value(Some(value))) => format!(" → {}", text(value)),
        Some(Seen::List(_)) => format!(" → {}", list_seen(&parts[0]).unwrap_or_default()),
    };
    match original.as_ref().unwrap_or(step) {
        Step::Read(_) => format!("read {key}{saw}"),
        Step::ReadLocked(_) => format!("lock {key}{saw}"),
        Step::Write(_, value) => format!("write {key} = {}", text(value)),
        Step::Append(_, value) => format!("append {} to {key}", text(value)),
        Step::Delete(_) => format!("delete {key}"),
        Step::Scan(scan) => format!("{}{saw}", range(scan)),
        Step::Insert(_, value) => format!("insert {key} = {}", text(value)),
        Step::AssertAbsent(_) => format!("assert no {key}"),
        Step::WriteUnlocked(_, value) => format!("write {key} = {} unlocked", text(value)),
        Step::Lock(_) => format!("lock {key}"),
    }
}

/// A scan without its result: `reverse scan [a, f) limit 3`.
fn range(scan: &Scan) -> String {
    let reverse = if scan.reverse { "reverse " } else { "" };
    let limit = if scan.limit > 0 { format!(" limit {}", scan.limit) } else { String::new() };
    let end =
        if scan.end.is_empty() { "∞".to_owned() } else { Text(scan.end.clone()).to_string() };
    format!("{reverse}scan [{}, {end}){limit}", Text(scan.start.clone()))
}

/// The list that a step saw in the history. Of a long one only the ends are shown, and the last
/// elements that the part's transactions appended.
fn list_seen(step: &TakenStep) -> Option<String> {
    let (Some(Seen::List(kept)), Some(whole)) = (&step.seen, &step.whole_list) else { return None };
    let kept = &kept[kept.len().saturating_sub(SHOWN_MAX - 2)..];
    let mut words: Vec<String> = Vec::new();
    for (at, element) in whole.iter().enumerate() {
        if whole.len() <= SHOWN_MAX || at == 0 || at + 1 == whole.len() || kept.contains(element) {
            words.push(read_by_people(element));
        } else if words.last().is_some_and(|word| word != "…") {
            words.push("…".to_owned());
        }
    }
    Some(format!("[{}]", words.join(" ")))
}

/// The transaction that observed an anomaly, if its form names one.
pub(crate) fn observer(anomaly: &Anomaly) -> Option<u32> {
    if anomaly.circle.is_empty() {
        return anomaly.txns.first().copied().filter(|_| anomaly.kind != AnomalyKind::NoOrder);
    }
    let missed = anomaly.circle.iter().find(|link| matches!(link.why, Why::Missed(_)));
    missed.or(anomaly.circle.iter().find(|link| reader(link).is_some())).and_then(reader)
}

/// The transaction whose read a link rests on.
fn reader(link: &Link) -> Option<u32> {
    match link.why {
        Why::Missed(_) => Some(link.from),
        Why::Saw(_) => Some(link.to),
        _ => None,
    }
}

/// A sentence on an anomaly of a whole part. It begins with the marked transaction if it can.
pub(crate) fn sentence(
    (part, recorded): (&Part, &Recorded),
    found: &Found,
    anomaly: &Anomaly,
    marked: Option<u32>,
) -> String {
    let order = order(recorded.all.iter().map(|txn| (txn.invoke, txn.event)));
    let names = Names { part, recorded, found, order };
    if let Some(clock) = anomaly.clock {
        let said = names.of_clock(clock, anomaly);
        if found.versions.unsure > 0 || clock == Clock::IgnoredLock {
            return said;
        }
        return format!(
            "the results are consistent with some order, but not with timestamp order: {said}"
        );
    }
    if !anomaly.circle.is_empty() {
        // What the marked transaction missed comes first, or else what it saw.
        let rank = |at: &usize| {
            let link = &anomaly.circle[*at];
            (reader(link) != marked, !matches!(link.why, Why::Missed(_)))
        };
        let begin = (0..anomaly.circle.len()).min_by_key(rank).unwrap_or(0);
        let links = anomaly.circle[begin..].iter().chain(&anomaly.circle[..begin]);
        let links: Vec<String> = links.map(|link| names.link(link)).collect();
        let so = match anomaly.kind {
            AnomalyKind::WriteSkew => "; snapshot isolation allows this",
            AnomalyKind::LostUpdate if found.anomalies.is_empty() => {
                "; this is allowed when a pessimistic transaction reads without a lock"
            }
            AnomalyKind::ReadSkew if found.anomalies.is_empty() => {
                "; this is allowed because a pessimistic transaction sees the latest value of a \
                 key it locks"
            }
            AnomalyKind::Timestamps => "; so the timestamps contradict the observed order",
            _ => "",
        };
        let said = match links.split_first() {
            Some((first, rest @ [_, ..])) => format!("{first}, but {}", rest.join(", and ")),
            _ => links.concat(),
        };
        return format!("{said}{so}");
    }
    let mut anomaly = anomaly.clone();
    let is_symmetric =
        matches!(anomaly.kind, AnomalyKind::IncompatibleOrder | AnomalyKind::LostUpdate);
    if is_symmetric && marked.is_some() && anomaly.txns.get(1).copied() == marked {
        anomaly.txns.swap(0, 1);
    }
    names.single(&anomaly)
}

/// A sentence on two reads of one transaction, each of which saw another writer of both keys.
pub(crate) fn fractured(
    (part, recorded): (&Part, &Recorded),
    found: &Found,
    reads: [u32; 2],
) -> String {
    let order = order(recorded.all.iter().map(|txn| (txn.invoke, txn.event)));
    let (names, versions) = (Names { part, recorded, found, order }, &found.versions);
    let [one, other] = reads.map(|number| {
        let read = &versions.accesses.reads[number as usize];
        let writer = versions.writer(versions.seen[number as usize]).unwrap_or(read.txn);
        format!("{}, which {} wrote", names.observed(read), names.txn(writer))
    });
    format!(
        "{one}, and {other}; both wrote both keys, so whichever committed last was seen only in part"
    )
}

struct Names<'a> {
    part: &'a Part,
    recorded: &'a Recorded,
    found: &'a Found,
    order: Vec<usize>,
}

impl Names<'_> {
    fn txn(&self, txn: u32) -> String {
        let number = self.order.iter().position(|at| *at == txn as usize).unwrap_or(0) + 1;
        format!("T{number}")
    }

    fn key(&self, key: u32) -> String {
        Text(self.recorded.key_bytes(key).to_vec()).to_string()
    }

    fn value(&self, value: ValueId) -> String {
        match value {
            ABSENT => "nothing".to_owned(),
            value => read_by_people(self.recorded.value_bytes(value)),
        }
    }

    /// The result of a read as the history has it: a list with the elements that the part lacks.
    fn saw(&self, read: &Read) -> String {
        let kept = self.recorded.list(read.saw).iter().map(|it| self.recorded.value_bytes(*it));
        let is_it = |it: &&TakenStep| {
            it.step.key() == self.recorded.key_bytes(read.key)
                && match &it.seen {
                    Some(Seen::List(list)) => list.iter().take(kept.len()).eq(kept.clone()),
                    seen => seen.is_some() && kept.len() == 0,
                }
        };
        let list = self.part.0[read.txn as usize].steps.iter().find(is_it).and_then(list_seen);
        list.unwrap_or_else(|| match read.saw {
            Saw::Value(value) => self.value(value),
            Saw::Unsaid | Saw::List { .. } => "something".to_owned(),
        })
    }

    /// A transaction's read of a key, as the beginning of a sentence.
    fn read(&self, txn: u32, key: u32) -> String {
        let reads = &self.found.versions.accesses.reads;
        let read = reads.iter().find(|read| read.txn == txn && read.key == key);
        let unknown = || format!("{} saw {} = something", self.txn(txn), self.key(key));
        read.map_or_else(unknown, |read| self.observed(read))
    }

    /// A read in the words of the step that it comes from.
    fn observed(&self, read: &Read) -> String {
        let (txn, key, saw) = (self.txn(read.txn), self.key(read.key), self.saw(read));
        match read.via {
            Via::Get => format!("{txn} saw {key} = {saw}"),
            Via::Scan if read.saw == Saw::Value(ABSENT) => format!("{txn}'s scan found no {key}"),
            Via::Scan => format!("{txn}'s scan returned {key} = {saw}"),
            Via::Insert => format!("{txn} inserted {key} as a new key"),
            Via::Assertion => format!("{txn} asserted that {key} was absent"),
            Via::Lock => format!("{txn} locked {key}"),
        }
    }

    /// The timestamp at which a transaction read a key.
    fn read_ts(&self, txn: u32, key: u32) -> String {
        let mut reads = self.found.versions.accesses.reads.iter();
        let read = reads.find(|read| read.txn == txn && read.key == key);
        self.ts(txn, read.is_some_and(|read| read.at_commit))
    }

    fn written(&self, version: Version) -> String {
        let write = self.found.versions.accesses.writes.get(version as usize);
        write.map_or_else(|| "nothing".to_owned(), |write| self.value(write.last))
    }

    fn link(&self, link: &Link) -> String {
        let (from, to) = (self.txn(link.from), self.txn(link.to));
        let versions = &self.found.versions;
        match link.why {
            Why::Saw(read) => {
                let read = versions.accesses.reads[read as usize];
                format!("{}, which {from} wrote", self.observed(&read))
            }
            Why::Missed(number) => {
                let read = versions.accesses.reads[number as usize];
                let missed = versions.accesses.write_of(link.to, read.key);
                let is_removal =
                    missed.is_some_and(|it| versions.accesses.writes[it as usize].last == ABSENT);
                let missed =
                    missed.map_or_else(String::new, |write| format!(" {}", self.written(write)));
                let observed = self.observed(&read);
                let next = versions.next[versions.seen[number as usize] as usize];
                let is_next = next == NONE || versions.writer(next) == Some(link.to);
                let when = if is_next { "next" } else { "later" };
                if is_removal {
                    return format!("{observed} and missed that {to} deleted it {when}");
                }
                format!("{observed} and missed{missed}, which {to} wrote {when}")
            }
            Why::Replaced(version) => {
                let key = self.key(versions.key(version));
                format!("{to} wrote {key} after {from}, overwriting {}", self.written(version))
            }
            Why::RealTime => format!("{from} was acknowledged before {to} began"),
            Why::Timestamp => format!("{from} has an earlier timestamp than {to}"),
            Why::Own | Why::Clock => format!("{from} comes before {to}"),
        }
    }

    fn ts(&self, txn: u32, is_commit: bool) -> String {
        let txn = &self.recorded.all[txn as usize];
        let ts = if is_commit { txn.commit_ts } else { txn.start_ts };
        ts.map_or_else(|| "an unknown time".to_owned(), |ts| ts.to_string())
    }

    fn of_clock(&self, clock: Clock, anomaly: &Anomaly) -> String {
        let key = anomaly.key.map_or_else(String::new, |key| self.key(key));
        let [first, second] = [0, 1].map(|at| anomaly.txns.get(at).copied());
        let Some(first) = first else { return String::new() };
        let (start, own_commit) = (self.ts(first, false), self.ts(first, true));
        let (name, second) = (self.txn(first), second.unwrap_or(first));
        let (other, commit) = (self.txn(second), self.ts(second, true));
        let read = |txn: u32| self.read(txn, anomaly.key.unwrap_or(0));
        let read_at =
            |txn: u32| format!("{} at {}", read(txn), self.read_ts(txn, anomaly.key.unwrap_or(0)));
        match clock {
            Clock::Read => format!("{}, and {other} wrote {key} at {commit}", read_at(first)),
            Clock::Changed => format!(
                "{}, but {}, and no transaction wrote that in between",
                read_at(second),
                read_at(first)
            ),
            Clock::Lock => format!(
                "{name} locked {key} from {start} to {own_commit}, but {other} wrote it at {commit}"
            ),
            Clock::IgnoredLock => format!(
                "{name} started at {start} and committed {key} at {own_commit}, although {other} committed a lock on it at {commit}"
            ),
            Clock::Unplaced => format!(
                "{}, which contradicts the other reads wherever the transactions without \
                 timestamps are placed",
                read(first)
            ),
            Clock::Write => format!(
                "{name} started at {start} and committed {key} at {own_commit}, although {other} committed it at {commit}"
            ),
            Clock::Backwards => format!("{name} started at {start} and committed at {own_commit}"),
            Clock::Acknowledged => {
                let may = self.recorded.all[first as usize].stale_ms;
                let may = may
                    .map_or_else(String::new, |ms| format!(" with a staleness bound of {ms} ms"));
                let of = self.recorded.all[second as usize].commit_ts.is_some();
                let of = self.ts(second, of);
                format!(
                    "{name} started at {start}{may}, but {other}, which was acknowledged earlier, \
                     has timestamp {of}"
                )
            }
            Clock::List => {
                format!("the elements of {key} are not in commit order")
            }
        }
    }

    fn single(&self, anomaly: &Anomaly) -> String {
        let key = anomaly.key.unwrap_or(0);
        let [first, second] = [0, 1].map(|at| anomaly.txns.get(at).copied().unwrap_or(0));
        let (name, other) = (self.txn(first), self.txn(second));
        let read = || self.read(first, key);
        let key = self.key(key);
        match anomaly.kind {
            AnomalyKind::Internal => {
                format!(
                    "{name} saw a value of {key} that contradicts its own earlier read or write"
                )
            }
            AnomalyKind::MalformedScan => {
                let mut scans = self.recorded.scans.iter();
                let why = scans.find_map(|scan| {
                    scan.malformed.filter(|(at, _)| Some(scan.pairs[*at].0) == anomaly.key)
                });
                format!("{name}'s scan returned {key} {}", why.map_or("wrongly", |(_, why)| why))
            }
            AnomalyKind::Phantom => format!("{}, which no transaction wrote", read()),
            AnomalyKind::AbortedRead => {
                format!("{}, which was written by the failed transaction {other}", read())
            }
            AnomalyKind::IntermediateRead => {
                format!(
                    "{}, an intermediate value: {other} wrote the key again before it committed",
                    read()
                )
            }
            AnomalyKind::Duplicate => {
                format!("{}: {other} appended an element once, but it appears twice", read())
            }
            AnomalyKind::IncompatibleOrder => {
                format!(
                    "{}, but {}: neither list is a prefix of the other",
                    read(),
                    self.read(second, anomaly.key.unwrap_or(0))
                )
            }
            AnomalyKind::TornWrite => {
                format!(
                    "{}: the elements that {other} appended are incomplete or not adjacent",
                    read()
                )
            }
            AnomalyKind::LostUpdate => {
                format!("{}, and {name} and {other} both overwrote that version of {key}", read())
            }
            _ => self.without_order(),
        }
    }

    /// Lists the reads that no order explains together.
    fn without_order(&self) -> String {
        let reads = &self.found.versions.accesses.reads;
        let mut shown: Vec<_> = reads.iter().take(SHOWN_MAX).map(|it| self.observed(it)).collect();
        shown.extend((reads.len() > SHOWN_MAX).then(|| "…".to_owned()));
        let colon = if shown.is_empty() { "" } else { ": " };
        format!("no order of the writes is consistent with all reads{colon}{}", shown.join(", "))
    }
}
