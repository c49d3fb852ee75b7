//! The row `why?` for a history of another tool: what its nemesis did around a violation.

use super::{cause::Span, figures::about, frame::cut};
use judge::foreign_faults::NemesisOperation;

/// The most earlier operations that are named. Faults overlap, so the last one may not be the cause.
const BEFORE_MAX: usize = 3;
/// The most characters of an operation's value.
const VALUE_MAX: usize = 40;

/// Returns the last operations before a request, those while it was open, and the first one after
/// its response; `None` if there are no operations.
pub fn around(nemesis: &[NemesisOperation], span: Span) -> Option<String> {
    let (until, after) =
        nemesis.split_at(nemesis.partition_point(|it| it.at_ns <= span.answered_ns));
    let (before, during) = until.split_at(until.partition_point(|it| it.at_ns <= span.invoked_ns));
    let next = after.first().map(described);
    let earlier = match (before, during) {
        ([], []) => {
            return next.map(|next| format!("the nemesis had not acted yet; it began with {next}"));
        }
        ([], _) => format!("during it, the nemesis ran {}", last(during)),
        (_, []) => format!("before it, the nemesis ran {}", last(before)),
        _ => format!("before it, the nemesis ran {}; during it, {}", last(before), last(during)),
    };
    Some(format!("{earlier}; after it, {}", next.as_deref().unwrap_or("nothing")))
}

fn last(operations: &[NemesisOperation]) -> String {
    let last = &operations[operations.len().saturating_sub(BEFORE_MAX)..];
    last.iter().map(described).collect::<Vec<_>>().join(", then ")
}

fn described(operation: &NemesisOperation) -> String {
    let value = operation.value.as_deref().unwrap_or_default();
    // Jepsen's partitioner calls its operations only start and stop.
    let is_partition =
        ["[:isolated", "[\"isolated", "\"Cut off"].iter().any(|it| value.starts_with(it));
    let detail = match value {
        "" => String::new(),
        _ if is_partition => format!(" (a partition: {})", cut(value, VALUE_MAX)),
        _ => format!(" ({})", cut(value, VALUE_MAX)),
    };
    format!("{}{detail} at {}", operation.name, about(operation.at_ns))
}
