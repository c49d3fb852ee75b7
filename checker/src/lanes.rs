//! Operations as a drawing: a lane for each client, time from left to right.
//!
//! In: operations with their words. Out: lines of text. Columns are in the order of time, not to
//! scale: each operation is as wide as its words, and operations that overlap in time overlap in
//! columns. One of unknown outcome ends in an arrow.

use std::collections::BTreeMap;

use crate::call::NEVER;

/// An operation to be drawn.
#[derive(Debug, Clone, PartialEq, Eq)]
#[expect(missing_docs, reason = "the names of the fields explain them")]
pub struct Drawn {
    pub caller: String,
    pub label: String,
    pub invoke: u64,
    /// The time of the return; `u64::MAX` if the outcome is unknown.
    pub finish: u64,
    pub is_marked: bool,
}

/// The most operations in a drawing, whose size is the square of their number.
const DRAWN_MAX: usize = 100;

/// Draws the operations, which are in the order of invocation. Of very many, it prefers the marked
/// one, those of known outcome, and the last.
pub(crate) fn draw(operations: &[Drawn]) -> Vec<String> {
    let omitted = operations.len().saturating_sub(DRAWN_MAX);
    let mut ranked: Vec<usize> = (0..operations.len()).collect();
    ranked.sort_by_key(|at| (operations[*at].is_marked, operations[*at].finish != NEVER));
    let mut shown = ranked.split_off(omitted);
    shown.sort_unstable();
    let shown: Vec<Drawn> = shown.into_iter().map(|at| operations[at].clone()).collect();
    let mut lines = lanes(&shown);
    lines.extend((omitted > 0).then(|| format!("… and {omitted} more, which are not drawn")));
    lines
}

fn lanes(operations: &[Drawn]) -> Vec<String> {
    let columns = columns(operations);
    let end = columns.values().max().map_or(0, |last| last + 12);
    let mut lanes: Vec<(&str, Vec<&Drawn>)> = Vec::new();
    for drawn in operations {
        let column = columns[&(drawn.invoke, false)];
        let fits = |lane: &&mut (&str, Vec<&Drawn>)| {
            lane.0 == drawn.caller
                && lane
                    .1
                    .iter()
                    .all(|other| other.finish != NEVER && columns[&(other.finish, true)] < column)
        };
        match lanes.iter_mut().find(fits) {
            Some((_, lane)) => lane.push(drawn),
            None => lanes.push((&drawn.caller, vec![drawn])),
        }
    }
    let width = lanes.iter().map(|(caller, _)| caller.chars().count()).max().unwrap_or(0);
    let lane = |(caller, operations): &(&str, Vec<&Drawn>)| {
        let mut line = format!("{caller:width$}  ");
        let margin = width + 2;
        for drawn in operations {
            let from = margin + columns[&(drawn.invoke, false)];
            line.extend(std::iter::repeat_n(' ', from.saturating_sub(line.chars().count())));
            let is_unknown = drawn.finish == NEVER;
            let to = if is_unknown { end } else { columns[&(drawn.finish, true)] };
            let room = to - columns[&(drawn.invoke, false)] - 1;
            let label = format!("├ {} ", drawn.label);
            line += &label;
            let dashes = (room + 1).saturating_sub(label.chars().count());
            line.extend(std::iter::repeat_n('─', dashes));
            line.push(if is_unknown { '→' } else { '┤' });
            if drawn.is_marked {
                line.push_str(" ✗");
            }
        }
        line
    };
    lanes.iter().map(lane).collect()
}

/// A column for every moment; invocations and returns at the same time have one each, invocations
/// first.
fn columns(operations: &[Drawn]) -> BTreeMap<(u64, bool), usize> {
    let mut moments: BTreeMap<(u64, bool), Vec<&Drawn>> = BTreeMap::new();
    for drawn in operations {
        moments.entry((drawn.invoke, false)).or_default();
        moments.entry((drawn.finish, true)).or_default().push(drawn);
    }
    let mut columns: BTreeMap<(u64, bool), usize> = BTreeMap::new();
    let mut next = 0;
    for (moment, returning) in moments {
        let mut column = next;
        for drawn in returning {
            let from = columns[&(drawn.invoke, false)];
            column = column.max(from + drawn.label.chars().count() + 3);
        }
        columns.insert(moment, column);
        next = column + 2;
    }
    columns
}
