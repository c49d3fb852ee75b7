//! One sentence that says why a minimal counterexample has no linearization.
//!
//! In: a minimal set of calls. Out: words. The near-linear check names the clash. If it does not
//! apply, the sentence gives the number of operations that have no common order.

use super::Names;
use super::drawing::label;
use crate::call::{ABSENT, Call, IMPOSSIBLE};
use crate::engine::unique;
use crate::key_history::KeyHistory;
use crate::near_linear::Clash;

/// Returns the reason, and the call that the sentence is about, if there is one.
pub(super) fn sentence(
    calls: &[Call],
    key: &KeyHistory,
    names: &Names<'_>,
) -> (String, Option<usize>) {
    if let [call] = calls
        && call.expects == IMPOSSIBLE
    {
        return (format!("the response to {} contradicts itself", long(call, names)), Some(0));
    }
    let clash = unique::clash(calls).flatten();
    let about = match &clash {
        Some(Clash::Phantom(index) | Clash::Absence(index)) => Some(*index),
        Some(Clash::WithinBlock(_, before)) => Some(*before),
        Some(Clash::Blocks([a_first, a_last], [b_first, b_last])) => {
            let pairs = [
                ([*a_first, *a_last], [*b_first, *b_last]),
                ([*b_first, *b_last], [*a_first, *a_last]),
            ];
            let mut stale_reads = pairs.into_iter();
            stale_reads
                .find(|(old, new)| stale(calls, *old, *new, names).is_some())
                .map(|(old, _)| old[1])
        }
        Some(Clash::TwoSuccessors(..) | Clash::Circle(_)) => None,
        None => (calls.len() == 1).then_some(0),
    };
    (reason(clash.as_ref(), calls, key, names), about)
}

fn reason(clash: Option<&Clash>, calls: &[Call], key: &KeyHistory, names: &Names<'_>) -> String {
    let call = |index: usize| long(&calls[index], names);
    match clash {
        Some(&Clash::Phantom(index)) => {
            let value = calls[index].expects;
            let failed = key.failed.iter().find(|failed| failed.writes == value);
            let origin = failed.map_or_else(
                || "which no client wrote".to_owned(),
                |failed| {
                    format!(
                        "but the only write of that value, {}, was reported as failed",
                        long(failed, names)
                    )
                },
            );
            format!("{} observed {}, {origin}", call(index), names.value(value))
        }
        Some(&Clash::TwoSuccessors(a, b)) => {
            let value = names.value(calls[a].expects);
            format!(
                "{} and {} both replaced {value}, which was written only once",
                call(a),
                call(b)
            )
        }
        Some(&Clash::Circle(index)) => {
            format!(
                "{} is part of a cycle of CAS operations, each of which depends on the previous \
                 one",
                call(index)
            )
        }
        Some(&Clash::WithinBlock(after, before)) => format!(
            "{} observed a state that depends on {}, but completed before that operation began",
            call(before),
            call(after)
        ),
        Some(&Clash::Blocks([a_first, a_last], [b_first, b_last])) => {
            for [old_first, old_last, new_first, new_last] in
                [[a_first, a_last, b_first, b_last], [b_first, b_last, a_first, a_last]]
            {
                if let Some(sentence) =
                    stale(calls, [old_first, old_last], [new_first, new_last], names)
                {
                    return sentence;
                }
            }
            let holds = |first, last| core_value(calls, first, last, names);
            let reason = |first: usize, last: usize| {
                if calls[first].finish < calls[last].invoke {
                    format!("{} completed before {} began", call(first), call(last))
                } else {
                    "the key is initially absent".to_owned()
                }
            };
            format!(
                "{} must come before {} because {}, but also after it because {}",
                holds(a_first, a_last),
                holds(b_first, b_last),
                reason(a_first, b_last),
                reason(b_first, a_last),
            )
        }
        Some(&Clash::Absence(index)) => format!(
            "{} observed a state that the key never had during that operation, in any order of \
             these {} operations",
            call(index),
            calls.len()
        ),
        None if calls.len() == 1 => {
            format!("{} is impossible because no client wrote the key", call(0))
        }
        None => {
            format!("no order of these {} operations is consistent with their results", calls.len())
        }
    }
}

/// A clash of two values, one of which was read after the other had replaced it.
fn stale(
    calls: &[Call],
    [old_first, read]: [usize; 2],
    [new_first, new_last]: [usize; 2],
    names: &Names<'_>,
) -> Option<String> {
    let value = |index: usize| {
        let call = &calls[index];
        if call.is_read() { call.expects } else { call.writes }
    };
    let is_write_and_read = calls[read].is_read()
        && !calls[new_last].is_read()
        && value(old_first) == value(read)
        && value(new_first) == value(new_last);
    let (replaced, invoked) = (calls[new_first].finish, calls[read].invoke);
    let ago = names.history.lasting(invoked.saturating_sub(replaced));
    let (read_text, writer) = (long(&calls[read], names), long(&calls[new_last], names));
    let (seen, new) = (value(read), value(new_first));
    is_write_and_read.then(|| match (seen, new) {
        // A call that could have removed the value would be among the operations.
        (ABSENT, _) => format!(
            "{read_text} found nothing, but {} was present {ago}before the read began and nothing \
             could have deleted it since; the write was {writer}",
            names.value(new)
        ),
        (_, ABSENT) => format!(
            "{read_text} observed {}, but it had been deleted {ago}before the read began: {writer} \
             began after {} completed",
            names.value(seen),
            long(&calls[old_first], names)
        ),
        _ => format!(
            "{read_text} observed {}, but {} had overwritten it {ago}before the read began: \
             {writer} began after {} completed",
            names.value(seen),
            names.value(new),
            long(&calls[old_first], names)
        ),
    })
}

/// The value that a block of operations is about.
fn core_value(calls: &[Call], first: usize, last: usize, names: &Names<'_>) -> String {
    let value = |index: usize| {
        let call = &calls[index];
        if call.is_read() { call.expects } else { call.writes }
    };
    if value(first) == value(last) {
        names.value(value(first))
    } else {
        format!(
            "the sequence of values from {} to {}",
            names.value(value(first)),
            names.value(value(last))
        )
    }
}

/// A call with its client and times. The times are in milliseconds, unless both would look alike.
pub(super) fn long(call: &Call, names: &Names<'_>) -> String {
    if names.history.is_initial(call) {
        return format!("the initial write of {}", label(call, names));
    }
    if names.history.lacks_times {
        let outcome = if call.is_unknown() { ", outcome unknown" } else { "" };
        return format!("{} ({}{outcome})", label(call, names), names.caller(call));
    }
    let seconds = |time: u64| time.saturating_sub(1) as f64 / 1e9;
    let is_short = !call.is_unknown() && call.finish.saturating_sub(call.invoke) < 1_000_000;
    let digits = if is_short { 6 } else { 3 };
    let until = if call.is_unknown() {
        "with unknown outcome".to_owned()
    } else {
        format!("to {:.digits$} s", seconds(call.finish))
    };
    format!(
        "{} ({}, {:.digits$} s {until})",
        label(call, names),
        names.caller(call),
        seconds(call.invoke)
    )
}
