//! Counts what episodes did. A fault counts only if a store or client saw its effect.

use crate::{
    episode::Fate,
    finding::Totals,
    scheduler::{Completion, Executed},
    testbed::Abilities,
    trace::{Call, DEADLINE_EXCEEDED, Event, IN_MEMORY, Records, Ts},
};
use proto::read_paths::ReadPath;
use transactions::TransactionOption;

pub(super) fn count(totals: &mut Totals, Executed { trace, completion, .. }: &Executed) {
    let note = |count: &mut u64, first: &mut Option<String>, why: &String| {
        *count += 1;
        first.get_or_insert_with(|| why.clone());
    };
    match completion {
        Completion::Incomplete(why) => {
            return note(&mut totals.incomplete, &mut totals.trouble, why);
        }
        Completion::Abandoned(why) => {
            return note(&mut totals.abandoned, &mut totals.abandoned_because, why);
        }
        Completion::Crashed => totals.crashed += 1,
        Completion::Checked => {}
    }
    totals.episodes += 1;
    totals.requests += trace.calls().filter(|(_, call)| call.response.is_some()).count() as u64;
    for event in &trace.events {
        match event {
            Event::Returned(call) if matches!(&trace.events[*call], Event::Call(it) if matches!(it.fate, Fate::Held(_))) =>
            {
                *totals.events.entry("requests held".into()).or_default() += 1;
            }
            Event::Call(call) if call.request.method.is_on_table() => {
                effects(call).for_each(|name| *totals.events.entry(name.into()).or_default() += 1);
            }
            _ => count_event(totals, event),
        }
    }
}

/// What a step on a table has tested. One that met a lock returned no data.
fn effects(call: &Call) -> impl Iterator<Item = &'static str> {
    let response = call.response.as_ref().filter(|it| it.is_ok());
    let path = response.and(call.request.read_path());
    let is_cached = response.is_some_and(|it| it.ts(Ts::Cached) != 0);
    let is_in_memory =
        !is_cached && response.is_some_and(|it| it.note.as_deref() == Some(IN_MEMORY));
    let paths = path.into_iter().chain(is_in_memory.then_some(ReadPath::MemoryEngine));
    paths.map(effect_of).chain(is_cached.then_some("cache hits"))
}

fn effect_of(path: ReadPath) -> &'static str {
    match path {
        ReadPath::Backup => "backups restored",
        ReadPath::LogBackup => "log backups restored",
        ReadPath::Flashback => "flashbacks",
        ReadPath::MemoryEngine => "reads from memory",
        ReadPath::Diagnostics => "inspections",
        ReadPath::Coprocessor => "coprocessor reads",
    }
}

impl Totals {
    /// The name of each read path that took effect, with a figure such as `12 backups restored`.
    pub fn used_paths(&self) -> impl Iterator<Item = (&'static str, String)> {
        ReadPath::ALL.iter().filter_map(|path| {
            let effect = effect_of(*path);
            Some((path.name(), format!("{} {effect}", self.events.get(effect)?)))
        })
    }
}

/// Names the read paths of a search that never took effect.
pub(super) fn unused_paths(totals: &Totals, abilities: &Abilities) -> Vec<String> {
    let unused =
        abilities.read_paths.iter().filter(|it| !totals.events.contains_key(effect_of(**it)));
    unused.map(|it| it.name().to_owned()).collect()
}

pub(super) fn count_event(totals: &mut Totals, event: &Event) {
    let size = |records: &Records| records.values().map(Vec::len).sum::<usize>();
    let (name, count) = match event {
        Event::Call(call) if call.errors().any(|error| error.name == "Deadlock") => {
            ("deadlocks", 1)
        }
        Event::Call(call)
            if call
                .response
                .iter()
                .any(|it| it.region_error.as_deref() == Some(DEADLINE_EXCEEDED)) =>
        {
            ("deadlines exceeded", 1)
        }
        Event::Call(call) if call.is_late => ("late requests", 1),
        Event::Call(call) => match call.fate {
            Fate::ResponseLost => ("lost responses", 1),
            Fate::Lost => ("lost requests", 1),
            Fate::ClientDies => ("client deaths", 1),
            Fate::Fails(_) | Fate::FailsLate(_) | Fate::Refused(_) => ("injected errors", 1),
            Fate::Delivered | Fate::Delayed | Fate::Held(_) => return,
        },
        Event::PdRefused(..) => ("refusals by PD", 1),
        Event::Returned(_) => ("waits in a store", 1),
        Event::Split(_) => ("splits", 1),
        Event::Merge(_) => ("merges", 1),
        Event::Transfer(_) => ("leader transfers", 1),
        Event::Subscribed(..) => ("subscriptions", 1),
        Event::Restart(_) => ("restarts", 1),
        Event::SafeTs(..) => ("safe-ts advances", 1),
        Event::Collected(before, after) => {
            ("records collected", size(before).saturating_sub(size(after)))
        }
        Event::RangeDeleted(_) => ("range deletes", 1),
        Event::AllDied => ("deaths of all clients", 1),
        Event::Ended(_) | Event::Wait(_) | Event::Untracked(..) => return,
    };
    if count > 0 {
        *totals.events.entry(name.into()).or_default() += count as u64;
    }
}

/// Says why a search tested too little, if most of its episodes crashed or were abandoned.
pub(super) fn shortfall(totals: &Totals) -> Option<String> {
    let Totals { episodes, crashed, abandoned, .. } = *totals;
    (crashed.saturating_add(abandoned) > episodes.saturating_sub(crashed)).then(|| {
        let all = episodes.saturating_add(abandoned);
        let why = totals.abandoned_because.as_ref().map_or_default(|it| format!(": {it}"));
        format!("of {all} episodes, {crashed} crashed a server and {abandoned} were abandoned{why}")
    })
}

/// Names what a search on this testbed leaves out.
pub(super) fn untested(abilities: &Abilities) -> Vec<String> {
    let options = TransactionOption::ALL.iter().filter(|it| !abilities.options.contains(it));
    // An episode chooses for itself which waits expire.
    let options = options.filter(|it| **it != TransactionOption::ShortWaits);
    // This option only makes the model imitate a library, so no library can lack it.
    let options =
        options.filter(|it| **it != TransactionOption::ClientGo || abilities.library.is_none());
    let events = [
        (abilities.has_followers, "leader transfers (one store)"),
        (abilities.has_failpoints, "held requests (no failpoints)"),
        (abilities.is_tikv, "GC and safe-ts"),
        (!abilities.lacks_latest_reads, "reads at the maximum timestamp"),
        (!abilities.lacks_unlocked_writes, "unlocked writes"),
        (abilities.has_index_lookups || abilities.read_paths.is_empty(), "index lookups"),
    ];
    let events = events.into_iter().filter(|(is_possible, _)| !is_possible).map(|(_, name)| name);
    events.chain(options.map(|option| option.name())).map(str::to_owned).collect()
}
