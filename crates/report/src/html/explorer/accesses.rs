//! Fills the tables from the checker's traces, the timeline, and the accesses that no trace has.

use super::{
    packing::Dictionary,
    reading::Read,
    tables::{self, ABSENT, AccessRow, FIRST_VALUE, OperationRow, PRESENT, Tables},
    words::{self, Content, Touch},
};
use checker::{
    CallKind,
    trace::{Access, Blame, KeyTrace, State, Transition},
};
use explain::timeline::{Operation, Outcome, Timeline};
use histories::{Key, import::INITIAL_CLIENT};
use judge::Verdict;
use serde_json::{Value, json};
use std::collections::BTreeMap;

/// Beyond this number of accesses, valid keys are left out.
const ACCESSES_MAX: usize = 8_000_000;

pub fn tabulate(read: &mut Read, judged: &Verdict) -> Tables {
    let mut filling = Filling::of(&read.timeline, judged);
    for (place, request, response) in read.notes.drain(..) {
        filling.tables.notes.push(&(filling.ranks[place], request, response));
    }
    filling.add_missed_by_transactions(&mut read.touches);
    let mut misses = misses(judged);
    for (trace, order) in read.history.ordered_traces(&judged.checked.keys) {
        if filling.tables.accesses > ACCESSES_MAX && trace.first_wrong().is_none() {
            read.is_cut = true;
            continue;
        }
        let status = if order.is_some() { "ordered" } else { "unordered" };
        filling.add_trace(&trace, &order.unwrap_or_default());
        filling.add_misses(trace.key, &misses.remove(trace.key).unwrap_or_default());
        let touches = read.touches.remove(trace.key).unwrap_or_default();
        filling.end_key(trace.key, status, trace.names(), touches);
    }
    for (key, touches) in std::mem::take(&mut read.touches) {
        filling.end_key(&key, "untraced", Vec::new(), touches);
    }
    for place in 0..filling.ranks.len() {
        if filling.last_keys[place] == 0 {
            filling.add(None, place, AccessRow::default());
        }
    }
    filling.tables.end_key(None, "untraced", Vec::new());
    filling.tables
}

/// Tables in the making. A *place* is an index of the timeline, and a *rank* one of the tables.
struct Filling<'a> {
    tables: Tables,
    timeline: &'a Timeline,
    ranks: Vec<usize>,
    /// The event of each place. Searching these touches far less memory than the operations do.
    events: Vec<u64>,
    /// The number of the current key, from 1, and for each place that of its latest access.
    key: usize,
    last_keys: Vec<usize>,
    /// The operations that the verdict calls wrong, each with its key if it names one.
    blamed: BTreeMap<u64, Option<Vec<u8>>>,
}

impl<'a> Filling<'a> {
    fn of(timeline: &'a Timeline, judged: &Verdict) -> Self {
        let operations = timeline.operations();
        let mut sorted: Vec<(usize, &Operation)> = operations.iter().enumerate().collect();
        sorted.sort_by_key(|it| it.1.invoke_ns);
        let (mut tables, mut clients) = (Tables::default(), Dictionary::default());
        let mut ranks = vec![0; sorted.len()];
        for (rank, (place, it)) in sorted.into_iter().enumerate() {
            ranks[place] = rank;
            tables.add_operation(OperationRow {
                event: it.event,
                client: clients.number(it.client),
                kind: (it.name, it.outcome, it.error.clone(), it.is_read),
                invoke_ns: it.invoke_ns,
                finish_ns: it.finish_ns,
            });
        }
        let name =
            |it: i64| if it as u64 == INITIAL_CLIENT { "initial".into() } else { it.to_string() };
        tables.clients = clients.items().into_iter().map(name).collect();
        let last_keys = vec![0; ranks.len()];
        let events = operations.iter().map(|operation| operation.event).collect();
        Self { tables, timeline, ranks, events, key: 1, last_keys, blamed: blamed(judged) }
    }

    fn add_trace(&mut self, trace: &KeyTrace<'_>, order: &[Transition]) {
        let operations = self.timeline.operations();
        let place = |access: &Access| self.events.binary_search(&access.operation).ok();
        let places: Vec<Option<usize>> = trace.accesses.iter().map(place).collect();
        let mut is_added = vec![false; places.len()];
        let sources = sources(trace, order);
        let ordered = order.iter().map(|it| (it.access, code(it.before), code(it.after)));
        for (at, before, after) in ordered.chain((0..places.len()).map(|at| (at, 0, 0))) {
            let (access, Some(place)) = (&trace.accesses[at], places[at]) else { continue };
            let is_expiry = access.call == CallKind::Expiry;
            // A CAS that did not swap is shown as the read that it was.
            let is_unswapped = access.has_failed && operations[place].outcome == Outcome::Ok;
            if std::mem::replace(&mut is_added[at], true) || is_unswapped || is_expiry && after == 0
            {
                continue;
            }
            let rank = |at: Option<usize>| Some(self.ranks[places[at?]?]);
            if let Some(mut it) = objection(access, &rank) {
                it["access"] = self.tables.accesses.into();
                self.tables.wrongs.push(&it);
            }
            let flags = tables::TRACED
                + i64::from(access.wrong.is_some()) * tables::WRONG
                + i64::from(access.is_negated) * tables::NEGATED
                + i64::from(!access.is_source_certain) * tables::POSSIBLE_SOURCE
                + i64::from(is_expiry) * tables::EXPIRY;
            let (found, wrote) = (access.found.map_or(0, code), access.wrote.map_or(0, code));
            let row = AccessRow { flags, found, wrote, before, after, ..AccessRow::default() };
            let row = AccessRow { source: rank(sources[at]), ..row };
            self.add(Some(trace.key), place, row);
        }
    }

    /// Adds the scans that missed a key, and that its trace did not have.
    fn add_misses(&mut self, key: &[u8], scans: &[u64]) {
        for event in scans {
            if let Ok(place) = self.events.binary_search(event)
                && self.last_keys[place] != self.key
            {
                let row = AccessRow { flags: tables::WRONG, found: ABSENT, ..AccessRow::default() };
                self.add(Some(key), place, row);
            }
        }
    }

    /// Gives a transaction a read of its wrong key if its scan missed that key, and so has none.
    fn add_missed_by_transactions(&self, touches: &mut BTreeMap<Key, Vec<(usize, Touch)>>) {
        let mut missed: BTreeMap<usize, &Key> = BTreeMap::new();
        for (event, key) in &self.blamed {
            if let (Ok(place), Some(key)) = (self.events.binary_search(event), key) {
                missed.insert(place, key);
            }
        }
        let mut scans = BTreeMap::new();
        for (key, of_key) in &*touches {
            for (place, touch) in of_key {
                if missed.get(place) == Some(&key) {
                    missed.remove(place);
                } else if touch.step.1 == "scan" && missed.contains_key(place) {
                    scans.insert(*place, touch.step);
                }
            }
        }
        for (place, key) in missed {
            if let Some(&step) = scans.get(&place) {
                let touch = Touch { step, found: Some(Content::Absent), wrote: None, last: None };
                touches.entry(key.clone()).or_default().push((place, touch));
            }
        }
    }

    /// Adds the touches that the key's trace did not have. A value's only writer is its source.
    fn end_key(
        &mut self,
        key: &[u8],
        status: &str,
        mut values: Vec<String>,
        mut touches: Vec<(usize, Touch)>,
    ) {
        touches.retain(|it| self.last_keys[it.0] != self.key);
        let mut writers: BTreeMap<&str, Option<usize>> = BTreeMap::new();
        for (place, touch) in &touches {
            if let Some(Content::Value(text)) = &touch.wrote {
                writers.entry(text).and_modify(|it| *it = None).or_insert(Some(self.ranks[*place]));
            }
        }
        let (mut more, first) = (Dictionary::<&str>::default(), FIRST_VALUE + values.len() as i64);
        for (place, touch) in &touches {
            let [found, wrote] = [&touch.found, &touch.wrote].map(|it| match it {
                None => 0,
                Some(Content::Absent) => ABSENT,
                Some(Content::Present) => PRESENT,
                Some(Content::Value(text)) => first + more.number(text),
            });
            let seen = if let Some(Content::Value(it)) = &touch.found { Some(&**it) } else { None };
            let source = touch.last.as_deref().or(seen).and_then(|it| *writers.get(it)?);
            let row = AccessRow { step: touch.step, found, wrote, source, ..AccessRow::default() };
            self.add(Some(key), *place, row);
        }
        values.extend(more.items().into_iter().map(str::to_owned));
        self.tables.end_key(Some(words::key(key)), status, values);
        self.key += 1;
    }

    fn add(&mut self, key: Option<&[u8]>, place: usize, mut row: AccessRow) {
        let operation = &self.timeline.operations()[place];
        if let Some(key) = key {
            row.responder = self.timeline.responder(operation, key);
            let served = row.responder.and_then(|it| it.region);
            row.region = served.or_else(|| self.timeline.region_of(key, operation.invoke_ns));
        }
        if self.blamed.get(&operation.event).is_some_and(|it| it.is_none() || it.as_deref() == key)
        {
            row.flags |= tables::WRONG;
        }
        (row.operation, self.last_keys[place]) = (self.ranks[place], self.key);
        self.tables.add_access(&row);
    }
}

/// What contradicts a response. `rank` finds the operation of another access.
fn objection(access: &Access, rank: &dyn Fn(Option<usize>) -> Option<usize>) -> Option<Value> {
    let Some(it) = &access.wrong else {
        return Some(json!({ "allowed": [], "otherSide": [rank(access.contested_by)?] }));
    };
    let (reads, assumed) = match &it.blame {
        Blame::Either { reads, assumed } => (&reads[..], *assumed),
        Blame::Certain | Blame::Undecided => (&[][..], None),
    };
    Some(json!({
        "allowed": it.allowed.iter().copied().map(code).collect::<Vec<_>>(),
        "mayAllowMore": !it.is_allowed_exact,
        "lastWrite": rank(it.last_write),
        "isLastWriteCertain": it.is_last_write_certain,
        "lastCorrect": rank(it.last_correct),
        "rival": rank(it.rival),
        "otherSide": reads.iter().filter_map(|at| rank(Some(*at))).collect::<Vec<_>>(),
        "assumed": rank(assumed),
        "isUndecided": it.blame == Blame::Undecided,
    }))
}

/// The write that each access saw. Where values repeat, the order decides.
fn sources(trace: &KeyTrace<'_>, order: &[Transition]) -> Vec<Option<usize>> {
    let mut sources: Vec<_> = trace.accesses.iter().map(|it| it.source).collect();
    let mut last_write = None;
    for it in order {
        let access = &trace.accesses[it.access];
        if access.is_negated || [Some(it.before), Some(State::Present)].contains(&access.found) {
            sources[it.access] = last_write;
        }
        last_write = access.wrote.map(|_| it.access).or(last_write);
    }
    sources
}

/// For each key, the scans that name it as missing.
fn misses(judged: &Verdict) -> BTreeMap<&[u8], Vec<u64>> {
    let mut misses: BTreeMap<&[u8], Vec<u64>> = BTreeMap::new();
    for scan in &judged.checked.key_counts {
        for key in &scan.missing {
            misses.entry(&key.0).or_default().push(scan.event);
        }
    }
    misses
}

fn blamed(judged: &Verdict) -> BTreeMap<u64, Option<Vec<u8>>> {
    let (checked, failures) = (&judged.checked, judged.explained());
    let anomalies = checked.transactions.iter().flat_map(|it| &it.anomalies);
    let proven = || failures.iter().flat_map(|it| &it.protocol.wrong_transactions);
    let guessed = anomalies.filter_map(|it| it.counterexample.about);
    let observers = guessed.filter(|_| proven().next().is_none());
    let whole = observers.chain(checked.contradictions.iter().map(|it| it.event));
    let on_keys = proven().map(|wrong| (wrong.operation, wrong.key.clone().map(|key| key.0)));
    let examples = failures.iter().filter_map(|it| {
        let key = it.key.as_ref().filter(|_| !it.is_of_transactions());
        Some((it.wrong()?.operation, key.map(|key| key.0.clone())))
    });
    let marked =
        failures.iter().flat_map(|it| &it.marked).map(|it| (it.operation, Some(it.key.0.clone())));
    whole.map(|event| (event, None)).chain(marked).chain(examples).chain(on_keys).collect()
}

fn code(state: State) -> i64 {
    match state {
        State::Absent => ABSENT,
        State::Present => PRESENT,
        State::Value(number) => FIRST_VALUE - 1 + i64::from(number),
    }
}
