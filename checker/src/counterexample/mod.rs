//! A counterexample: the smallest part of a key's history that is still not linearizable, as a
//! person reads it and as a history that can be judged again.
//!
//! In: a key that was judged invalid. Out: a [`Counterexample`]. It is *1-minimal*: taking away any
//! one operation (a write together with everything that observed its value) makes it linearizable;
//! where the work for finding it out is used up, it is not, and says so. It does not judge; it asks
//! the engines.
//!
//! The remaining operations prove something of the whole key: none of them is unexplained only
//! because a write was left out.

mod abbreviation;
mod core;
mod culprit;
mod drawing;
mod events;
mod explained;
mod minimize;
mod sentence;
mod support;
#[cfg(test)]
mod tests;

pub(crate) use minimize::minimize as minimized;
pub(crate) use support::supported;

use std::cell::Cell;

use histories::jsonl::Text;

use crate::call::Call;
use crate::engine;
use crate::engine::Decision;
use crate::history::History;
use crate::key_history::KeyHistory;
use crate::options::{Budget, Engine};
use crate::padding::unpadded;
use crate::verdict::{Counterexample, DecidedBy, Explained};

/// Finds a counterexample in a key that is not linearizable, which took `explored` configurations
/// to find out. A part that a search cannot decide within a few times that work counts as
/// linearizable, so the counterexample may be larger than it has to be.
pub(crate) fn find(
    history: &History,
    key: &KeyHistory,
    budget: &Budget,
    explored: u64,
) -> Counterexample {
    let key = &*history.with_all_deletes(key);
    let share = |part: u64, times: u64| budget.configurations / part + times * explored;
    let left = Cell::new(share(50, 16));
    let decide = |calls: &[Call]| {
        let configurations = left.get().min(share(1_024, 8));
        let budget = Budget { configurations, ..*budget };
        let judgement = engine::judge(calls, Engine::Auto, &budget);
        if judgement.decided_by == DecidedBy::Search {
            left.set(left.get().saturating_sub(judgement.explored));
        }
        judgement.decision
    };
    let is_invalid = |calls: &[Call]| decide(calls) == Decision::NotLinearizable;
    // The check that needs no search comes first, and is repeated: a part that a look at the values
    // refutes becomes small by that alone.
    let decide_at_once = |calls: &[Call]| {
        let nothing = Budget { configurations: 0, ..*budget };
        engine::judge(calls, Engine::Auto, &nothing).decision
    };
    let is_invalid_at_once = |calls: &[Call]| decide_at_once(calls) == Decision::NotLinearizable;
    let minimal_of = |calls: &[Call]| {
        let mut candidate = core::candidate(calls, &is_invalid, &is_invalid_at_once);
        if is_invalid_at_once(&candidate) {
            candidate = minimize::shrunk(&candidate, calls, &decide_at_once);
        }
        minimize::minimize(&candidate, calls, &decide)
    };
    let (mut minimal, mut is_minimal) = minimal_of(&key.calls);
    let names = Names::new(history, key);
    let suspect = sentence::sentence(&minimal, key, &names).1;
    if let Some(calls) = culprit::other_than(suspect, &minimal, &key.calls, &is_invalid) {
        (minimal, is_minimal) = minimal_of(&calls);
    }
    described(&minimal, is_minimal, None, key, &names)
}

/// Finds a counterexample that shows the response to `wrong`. It lies within `part` if that is
/// invalid, and otherwise among the calls that were known when the response arrived.
pub(crate) fn find_about(
    history: &History,
    key: &KeyHistory,
    budget: &Budget,
    wrong: &Call,
    part: Vec<Call>,
) -> Option<Counterexample> {
    let key = &*history.with_all_deletes(key);
    let left = Cell::new(budget.configurations / 200);
    let decide = |calls: &[Call]| {
        let budget = Budget { configurations: left.get() / 4, ..*budget };
        let result = engine::judge(calls, Engine::Auto, &budget);
        if result.decided_by == DecidedBy::Search {
            left.set(left.get().saturating_sub(result.explored));
        }
        result.decision
    };
    let is_invalid = |calls: &[Call]| decide(calls) == Decision::NotLinearizable;
    let invalid = |part| Some(support::supported(part, &key.calls)).filter(|it| is_invalid(it));
    let part = invalid(part).or_else(|| {
        let is_known =
            |it: &&Call| (if it.is_read() { it.finish } else { it.invoke }) <= wrong.finish;
        let known = invalid(key.calls.iter().filter(is_known).copied().collect())?;
        Some(core::candidate(&known, &is_invalid, &is_invalid))
    })?;
    let (minimal, is_minimal) = minimize::minimize(&part, &key.calls, &decide);
    let about = minimal.iter().position(|it| it == wrong)?;
    Some(described(&minimal, is_minimal, Some(about), key, &Names::new(history, key)))
}

/// One of a key's values without its padding, cut so that it still differs from the others.
pub(crate) fn abbreviated(value: u32, values: &[&[u8]]) -> String {
    if values[value as usize].is_empty() {
        return "\"\"".to_owned();
    }
    let text = |bytes: &&[u8]| Text(bytes.to_vec()).to_string();
    abbreviation::of(unpadded(&text(&values[value as usize])), values.iter().map(text))
}

fn described(
    minimal: &[Call],
    is_minimal: bool,
    marked: Option<usize>,
    key: &KeyHistory,
    names: &Names<'_>,
) -> Counterexample {
    let (sentence, about) = sentence::sentence(minimal, key, names);
    let about = marked.or(about).or_else(|| culprit::last_observer(minimal));
    // Nobody asked for the value that the history began with.
    let invoked = minimal.iter().filter(|call| call.finish != 0);
    Counterexample {
        sentence,
        about: about.map(|index| u64::from(minimal[index].event)),
        operations: invoked.map(|call| u64::from(call.event)).collect(),
        may_be_smaller: !is_minimal,
        drawing: drawing::draw(minimal, about, names),
        explained: explained(minimal, names),
        events: events::events(minimal, names.history, key, names),
    }
}

/// The longest beginning that can be explained, in words.
fn explained(calls: &[Call], names: &Names<'_>) -> Vec<Explained> {
    let step = |(index, after): (usize, u32)| Explained {
        operation: u64::from(calls[index].event),
        label: drawing::label(&calls[index], names),
        state: names.value(after),
    };
    explained::longest(calls).into_iter().map(step).collect()
}

/// The names of clients and values in sentences and drawings.
pub(crate) struct Names<'a> {
    history: &'a History,
    values: Vec<&'a [u8]>,
}

impl<'a> Names<'a> {
    pub(crate) fn new(history: &'a History, key: &KeyHistory) -> Self {
        Self { history, values: history.values_of(key) }
    }

    /// A call with its client and times.
    pub(crate) fn long(&self, call: &Call) -> String {
        sentence::long(call, self)
    }

    /// A value's bytes; empty for absence.
    pub(crate) fn bytes(&self, value: u32) -> &'a [u8] {
        self.values[value as usize]
    }

    /// A value as a person reads it.
    pub(crate) fn value(&self, value: u32) -> String {
        match value {
            crate::call::ABSENT => "nothing".to_owned(),
            value => {
                let cut = abbreviated(value, &self.values);
                let text = Text(self.values[value as usize].to_vec()).to_string();
                let value = unpadded(&text);
                if self.history.has_literal_values || text.is_empty() {
                    return cut;
                }
                // Imports quote a string that would otherwise look like a number.
                if value.len() > 1 && value.starts_with('"') && value.ends_with('"') {
                    return format!("the string {cut}");
                }
                format!("\"{cut}\"")
            }
        }
    }

    /// Names the caller: a client, or "initially" for the value that the history began with.
    fn caller(&self, call: &Call) -> String {
        if self.history.is_initial(call) {
            "initially".to_owned()
        } else {
            format!("client {}", self.history.client(call.client))
        }
    }
}
