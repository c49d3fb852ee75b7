//! Counts what episodes did. A fault counts only if a store or client saw its effect.

use crate::{
    episode::Fate,
    finding::Totals,
    scheduler::{Completion, Executed},
    testbed::Abilities,
    trace::{Event, Records},
};
use script::TransactionOption;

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
            _ => count_event(totals, event),
        }
    }
}

pub(super) fn count_event(totals: &mut Totals, event: &Event) {
    let size = |records: &Records| records.values().map(Vec::len).sum::<usize>();
    let (name, count) = match event {
        Event::Call(call) if call.errors().any(|error| error.name == "Deadlock") => {
            ("deadlocks", 1)
        }
        Event::Call(call) if call.is_late => ("late requests", 1),
        Event::Call(call) => match call.fate {
            Fate::ResponseLost => ("lost responses", 1),
            Fate::Lost => ("lost requests", 1),
            Fate::ClientDies => ("client deaths", 1),
            Fate::Delivered | Fate::Delayed | Fate::Held(_) => return,
        },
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
        let why = totals.abandoned_because.as_ref().map(|it| format!(": {it}")).unwrap_or_default();
        format!("of {all} episodes, {crashed} crashed a server and {abandoned} were abandoned{why}")
    })
}

/// Names what a search on this testbed leaves out.
pub(super) fn untested(abilities: &Abilities) -> Vec<String> {
    let options = TransactionOption::ALL.iter().filter(|it| !abilities.options.contains(it));
    let events = [
        (abilities.has_followers, "leader transfers (one store)"),
        (abilities.has_failpoints, "held requests (no failpoints)"),
        (abilities.is_tikv, "GC and safe-ts"),
    ];
    let events = events.into_iter().filter(|(is_possible, _)| !is_possible).map(|(_, name)| name);
    events.chain(options.map(|option| option.name())).map(str::to_owned).collect()
}
