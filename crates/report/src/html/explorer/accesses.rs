//! Fills the tables from the checker's traces, the timeline, and the accesses that no trace has.

use super::{
    packing::Dictionary,
    places::Places,
    reading::Read,
    tables::{self, ABSENT, AccessRow, FIRST_VALUE, OperationRow, PRESENT, Tables},
    words::{self, Content, Texts, Touch},
};
use checker::{
    CallKind,
    trace::{Access, Blame, KeyTrace, State, Transition},
};
use explain::timeline::{Outcome, Timeline};
use histories::{Key, import::INITIAL_CLIENT};
use judge::Verdict;
use rustc_hash::FxBuildHasher;
use serde::Serialize;
use std::collections::{BTreeMap, HashMap};

/// Beyond this number of accesses, valid keys are left out.
const ACCESSES_MAX: usize = 8_000_000;

pub fn tabulate(read: &mut Read, judged: &Verdict) -> Tables {
    let mut filling = Filling::of(&read.timeline, &read.texts, judged);
    for (place, note) in std::mem::take(&mut read.notes) {
        let (request, response) = (&read.texts[note.request], &read.texts[note.response]);
        filling.tables.notes.push(&(filling.slots[place].rank, request, response));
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
        filling.end_key(trace.key, status, &trace.names(), touches);
    }
    for (key, touches) in std::mem::take(&mut read.touches) {
        filling.end_key(&key, "untraced", &[], touches);
    }
    for place in 0..filling.slots.len() {
        if filling.slots[place].last_key == 0 {
            filling.add(None, place, AccessRow::default());
        }
    }
    filling.tables.end_key(None, "untraced", &[]);
    filling.tables
}

/// Tables in the making. A *place* is an index of the timeline, and a *rank* one of the tables.
struct Filling<'a> {
    tables: Tables,
    timeline: &'a Timeline,
    texts: &'a Texts,
    slots: Vec<Slot>,
    places: Places,
    /// The number of the current key, from 1.
    key: u32,
    /// The places that the verdict calls wrong, each with its key if it names one.
    blamed: BTreeMap<usize, Option<Vec<u8>>>,
}

/// What is known of a place. Keys visit the places at random, so both share a cache line.
#[derive(Clone, Copy, Default)]
struct Slot {
    rank: u32,
    /// The number of the key of its latest access, or 0.
    last_key: u32,
}

impl<'a> Filling<'a> {
    fn of(timeline: &'a Timeline, texts: &'a Texts, judged: &Verdict) -> Self {
        let operations = timeline.operations();
        let mut sorted: Vec<(u64, usize)> =
            operations.iter().map(|it| it.invoke_ns).zip(0..).collect();
        sorted.sort_by_key(|(invoke_ns, _)| *invoke_ns);
        let (mut tables, mut clients) = (Tables::default(), Dictionary::default());
        let mut slots = vec![Slot::default(); sorted.len()];
        for (rank, (_, place)) in (0..).zip(sorted) {
            let it = &operations[place];
            slots[place].rank = rank;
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
        let places = Places::of(operations);
        let blamed = blamed(judged).into_iter();
        let blamed = blamed.filter_map(|(event, key)| Some((places.find(event)?, key))).collect();
        Self { tables, timeline, texts, slots, places, key: 1, blamed }
    }

    fn add_trace(&mut self, trace: &KeyTrace<'_>, order: &[Transition]) {
        let operations = self.timeline.operations();
        let place = |access: &Access| self.places.find(access.operation);
        let places: Vec<Option<usize>> = trace.accesses.iter().map(place).collect();
        // These lookups miss the cache, and overlap only in a loop of their own.
        let ranks: Vec<Option<u32>> =
            places.iter().map(|at| Some(self.slots[(*at)?].rank)).collect();
        let rank = |at: Option<usize>| Some(ranks[at?]? as usize);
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
            if let Some(objection) = Objection::of(access, self.tables.accesses, &rank) {
                self.tables.wrongs.push(&objection);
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
            if let Some(place) = self.places.find(*event)
                && self.slots[place].last_key != self.key
            {
                let row = AccessRow { flags: tables::WRONG, found: ABSENT, ..AccessRow::default() };
                self.add(Some(key), place, row);
            }
        }
    }

    /// Gives a transaction a read of its wrong key if its scan missed that key, and so has none.
    fn add_missed_by_transactions(&self, touches: &mut BTreeMap<Key, Vec<(usize, Touch)>>) {
        let on_keys = self.blamed.iter().filter_map(|(place, key)| Some((*place, key.as_ref()?)));
        let mut missed: BTreeMap<usize, &Key> = on_keys.collect();
        if missed.is_empty() {
            return;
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
        values: &[String],
        mut touches: Vec<(usize, Touch)>,
    ) {
        touches.retain(|(place, _)| self.slots[*place].last_key != self.key);
        let texts = self.texts;
        let mut writers: HashMap<&str, Option<usize>, FxBuildHasher> = HashMap::default();
        for (place, touch) in &touches {
            if let Some(Content::Value(text)) = touch.wrote {
                let rank = self.slots[*place].rank as usize;
                writers.entry(&texts[text]).and_modify(|it| *it = None).or_insert(Some(rank));
            }
        }
        let (mut more, first) = (Dictionary::<&str>::default(), FIRST_VALUE + values.len() as i64);
        for (place, touch) in &touches {
            let [found, wrote] = [touch.found, touch.wrote].map(|it| match it {
                None => 0,
                Some(Content::Absent) => ABSENT,
                Some(Content::Present) => PRESENT,
                Some(Content::Value(text)) => first + more.number(&texts[text]),
            });
            let seen = if let Some(Content::Value(it)) = touch.found { Some(it) } else { None };
            let source = touch.last.or(seen).and_then(|it| *writers.get(&texts[it])?);
            let row = AccessRow { step: touch.step, found, wrote, source, ..AccessRow::default() };
            self.add(Some(key), *place, row);
        }
        let values: Vec<&str> = values.iter().map(String::as_str).chain(more.items()).collect();
        self.tables.end_key(Some(words::key(key)), status, &values);
        self.key += 1;
    }

    fn add(&mut self, key: Option<&[u8]>, place: usize, mut row: AccessRow) {
        if let Some(key) = key
            && self.timeline.locates_operations()
        {
            let operation = &self.timeline.operations()[place];
            row.responder = self.timeline.responder(operation, key);
            let served = row.responder.and_then(|it| it.region);
            row.region = served.or_else(|| self.timeline.region_of(key, operation.invoke_ns));
        }
        if self.blamed.get(&place).is_some_and(|it| it.is_none() || it.as_deref() == key) {
            row.flags |= tables::WRONG;
        }
        let slot = &mut self.slots[place];
        (row.operation, slot.last_key) = (slot.rank as usize, self.key);
        self.tables.add_access(&row);
    }
}

/// What contradicts a response. Operations are named by their ranks.
#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
struct Objection {
    allowed: Vec<i64>,
    #[serde(flatten)]
    of_wrong: Option<OfWrong>,
    other_side: Vec<usize>,
    access: usize,
}

/// What is known only of a wrong response, and not of one that a later response contests.
#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
struct OfWrong {
    may_allow_more: bool,
    last_write: Option<usize>,
    is_last_write_certain: bool,
    last_correct: Option<usize>,
    rival: Option<usize>,
    assumed: Option<usize>,
    is_undecided: bool,
}

impl Objection {
    /// `row` is the access's own in the tables, and `rank` finds the operation of another access.
    fn of(
        access: &Access,
        row: usize,
        rank: &dyn Fn(Option<usize>) -> Option<usize>,
    ) -> Option<Self> {
        let Some(it) = &access.wrong else {
            let other_side = vec![rank(Some(access.contested_by?))?];
            return Some(Self { allowed: Vec::new(), of_wrong: None, other_side, access: row });
        };
        let (reads, assumed) = match &it.blame {
            Blame::Either { reads, assumed } => (&reads[..], *assumed),
            Blame::Certain | Blame::Undecided => (&[][..], None),
        };
        let of_wrong = OfWrong {
            may_allow_more: !it.is_allowed_exact,
            last_write: rank(it.last_write),
            is_last_write_certain: it.is_last_write_certain,
            last_correct: rank(it.last_correct),
            rival: rank(it.rival),
            assumed: rank(assumed),
            is_undecided: it.blame == Blame::Undecided,
        };
        Some(Self {
            allowed: it.allowed.iter().copied().map(code).collect(),
            of_wrong: Some(of_wrong),
            other_side: reads.iter().filter_map(|at| rank(Some(*at))).collect(),
            access: row,
        })
    }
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
