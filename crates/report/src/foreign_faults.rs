//! The row `why?` for a history of another tool: what its nemesis did around a violation.

use super::{figures::about, frame::cut};
use judge::foreign_faults::NemesisOperation;

/// The most earlier operations that are named. Faults overlap, so the last one may not be the cause.
const BEFORE_MAX: usize = 3;
/// The most characters of an operation's value.
const VALUE_MAX: usize = 40;

/// Returns the last operations before a response and the first one after it; `None` if there are
/// no operations.
pub fn around(nemesis: &[NemesisOperation], answered_ns: u64) -> Option<String> {
    let (before, after) = nemesis.split_at(nemesis.partition_point(|it| it.at_ns <= answered_ns));
    let next = after.first().map(described);
    if before.is_empty() {
        return next.map(|next| format!("the nemesis had not acted yet; it began with {next}"));
    }
    let last: Vec<String> =
        before[before.len().saturating_sub(BEFORE_MAX)..].iter().map(described).collect();
    let next = next.unwrap_or_else(|| "nothing".to_owned());
    Some(format!("before it, the nemesis ran {}; after it, {next}", last.join(", then ")))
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
