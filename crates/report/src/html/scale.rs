//! The time axis of a counterexample's picture: to scale between two marks, cut where nothing was
//! open.
//! In: operations, and further moments that deserve a mark. Out: horizontal places. Neighbouring
//! marks are kept apart, so that every bar is wide enough to be seen.

use super::facts::WholeOperation;
use std::collections::BTreeSet;

/// The picture's width.
pub const WIDTH: f64 = 1_000.0;
/// The width of the area left of the time axis, which holds the names of lanes.
pub const LEFT: f64 = 96.0;
/// The width of the names.
pub const NAMES: f64 = 76.0;
/// The width of the free area at the end.
pub const RIGHT: f64 = 24.0;
/// The approximate width of a letter.
pub const LETTER: f64 = 6.7;
/// A stretch in which nothing was open is cut to this part of the total time in which something
/// was, if it is longer.
const CUT_PART: f64 = 0.6;
/// The least distance of two marks.
const APART_MIN: f64 = 16.0;
/// The maximal number of further moments with a mark.
const EXTRA_MAX: usize = 500;

/// The map from moments to places. It is linear between two neighbouring marks.
pub struct Scale {
    /// Moments and their places, ascending.
    pub marks: Vec<(u64, f64)>,
    /// The places at which time is cut.
    pub cuts: Vec<f64>,
}

impl Scale {
    /// Returns a scale for these operations. The extra moments between them get marks too. `end_ns`
    /// is the run's end.
    pub fn new(operations: &[&WholeOperation], extra: &BTreeSet<u64>, end_ns: u64) -> Self {
        let end = |it: &WholeOperation| it.completed_ns.unwrap_or(end_ns);
        let edges: BTreeSet<u64> =
            operations.iter().flat_map(|it| [it.invoked_ns, end(it)]).collect();
        let (first, last) =
            (edges.first().copied().unwrap_or(0), edges.last().copied().unwrap_or(1));
        let inside: Vec<u64> = extra.range(first..=last).copied().take(EXTRA_MAX + 1).collect();
        // More extra marks than this would be too close to be told apart, so all of them are left
        // out.
        let inside = if inside.len() > EXTRA_MAX { Vec::new() } else { inside };
        let moments: Vec<u64> =
            edges.iter().copied().chain(inside).collect::<BTreeSet<_>>().into_iter().collect();
        // An operation without an end would stretch the picture to the end of the run.
        let busy = |from: u64, to: u64| {
            operations
                .iter()
                .any(|it| it.completed_ns.is_some_and(|done| it.invoked_ns <= from && to <= done))
        };
        let gaps: Vec<(f64, bool)> = moments
            .windows(2)
            .map(|pair| ((pair[1] - pair[0]) as f64, busy(pair[0], pair[1])))
            .collect();
        let busy_total: f64 = gaps.iter().filter(|(_, busy)| *busy).map(|(length, _)| length).sum();
        let limit = (busy_total.max(1.0)) * CUT_PART;
        let lengths: Vec<f64> = gaps
            .iter()
            .map(|(length, busy)| if *busy { *length } else { length.min(limit) })
            .collect();
        let total: f64 = lengths.iter().sum::<f64>().max(1.0);
        let spare = (WIDTH - LEFT - RIGHT - APART_MIN * lengths.len() as f64).max(0.0);
        let (mut x, mut marks, mut cuts) = (LEFT, Vec::new(), Vec::new());
        for (index, moment) in moments.iter().enumerate() {
            marks.push((*moment, x));
            if let Some(length) = lengths.get(index) {
                let wide = APART_MIN + spare * length / total;
                if *length < gaps[index].0 {
                    cuts.push(x + wide / 2.0);
                }
                x += wide;
            }
        }
        // If there are too many marks, everything is squeezed into the picture.
        let factor = ((WIDTH - LEFT - RIGHT) / (x - LEFT).max(1.0)).min(1.0);
        for place in marks.iter_mut().map(|(_, place)| place).chain(&mut cuts) {
            *place = LEFT + (*place - LEFT) * factor;
        }
        Self { marks, cuts }
    }

    /// Returns a moment's place.
    pub fn x(&self, at_ns: u64) -> f64 {
        let after = self.marks.partition_point(|(moment, _)| *moment <= at_ns);
        match (after.checked_sub(1).map(|before| self.marks[before]), self.marks.get(after)) {
            (None, _) => LEFT - 8.0,
            (Some((_, _)), None) if self.marks.last().is_some_and(|(last, _)| at_ns > *last) => {
                WIDTH - RIGHT + 12.0
            }
            (Some((_, x)), None) => x,
            (Some((from, x)), Some((to, next))) => {
                x + (next - x) * (at_ns - from) as f64 / (to - from).max(1) as f64
            }
        }
    }
}

/// Formats a coordinate or a length, to a tenth of a pixel.
pub fn px(value: f64) -> String {
    format!("{value:.1}")
}
