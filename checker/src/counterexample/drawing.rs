//! A counterexample as a drawing.
//!
//! ```text
//! client 3  ├ put "a" ┤                           ├ get → "a" ┤ ✗
//! client 5              ├ put "b" ┤ ├ get → "b" ┤
//! ```
//!
//! In: calls. Out: lines of text, from [`crate::lanes`].

use super::Names;
use crate::call::{ABSENT, ANYTHING, Call, IMPOSSIBLE, NOTHING, PRESENT, UNLIKE};
use crate::lanes::{self, Drawn};

/// Draws the calls, one of them marked.
pub(super) fn draw(calls: &[Call], marked: Option<usize>, names: &Names<'_>) -> Vec<String> {
    let drawn = calls.iter().enumerate().map(|(index, call)| Drawn {
        caller: names.caller(call),
        label: label(call, names),
        invoke: call.invoke,
        finish: call.finish,
        is_marked: marked == Some(index),
    });
    lanes::draw(&drawn.collect::<Vec<_>>())
}

/// Describes a call in a few words.
pub(super) fn label(call: &Call, names: &Names<'_>) -> String {
    let value = |value| names.value(value);
    match (call.expects, call.writes) {
        (IMPOSSIBLE, _) => "cas with a contradictory response".to_owned(),
        (PRESENT, _) => "scan → present".to_owned(),
        (expected, UNLIKE) => format!("cas → not {}", value(expected)),
        (seen, NOTHING) => format!("get → {}", value(seen)),
        (ANYTHING, ABSENT) => "delete".to_owned(),
        (ANYTHING, written) if names.history.is_initial(call) => value(written),
        (ANYTHING, written) => format!("put {}", value(written)),
        (expired, ABSENT) => format!("{} expires", value(expired)),
        (expected, written) => format!("cas {} → {}", value(expected), value(written)),
    }
}
