//! Counts which raw writes succeed, for the rule of [`findings::progress`].
//!
//! Reads need no count, because `check` reports any that fails without an injected error.

use super::{Call, Response, Sequence, Trace, Verb};
use crate::episode::is_default;
use findings::progress::{Attempts, Scope};
use std::collections::BTreeMap;

/// Counts each kind of write once for a sequence, because its calls tend to share one outcome. Of a
/// library that is its first call. Other sequences have invalid requests, so any success counts.
pub(super) fn count(all: &mut Vec<Attempts>, sequence: &Sequence, trace: &Trace) {
    let is_library = trace.library.is_some();
    // The error of each kind and scope, or `None` for a success.
    let mut outcomes = BTreeMap::new();
    for call in trace.calls.iter().filter(|call| call.verb.is_write()) {
        let Some(request) = call.verb.operation() else { continue };
        let is_across = is_library && spans_regions(sequence, call);
        let class = (request, if is_across { Scope::Across } else { Scope::Any });
        // TiKV cannot delete a range in atomic mode, and tikv-client refuses a batch too.
        let may_refuse =
            sequence.is_atomic() && matches!(call.verb, Verb::BatchDelete | Verb::DeleteRange);
        match &call.response {
            _ if is_library && outcomes.contains_key(&class) => {}
            Response::Done | Response::Swap { .. } => _ = outcomes.insert(class, None),
            Response::Refused(_) if may_refuse => {}
            Response::Refused(error) | Response::Unknown(error) if is_default(&call.errors) => {
                outcomes.entry(class).or_insert(Some(error));
            }
            _ => {}
        }
    }
    for ((request, scope), error) in outcomes {
        let attempts = Attempts::entry(all, request, scope);
        match error {
            Some(error) => attempts.count_failure(error, is_library),
            None => attempts.ok += 1,
        }
    }
}

/// A library's sequence has at most one split, which a merge may undo.
fn spans_regions(sequence: &Sequence, call: &Call) -> bool {
    let mut earlier = sequence.steps.iter().take(call.step);
    let change = earlier.rfind(|step| matches!(step.verb, Verb::Split | Verb::Merge));
    change.is_some_and(|step| {
        step.verb == Verb::Split && call.keys.start < step.key && step.key < call.keys.end
    })
}
