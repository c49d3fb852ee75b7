//! Looks for one linearization instead of all reachable configurations: if it finds one, the calls
//! are linearizable and the rest need not be explored.
//!
//! In: calls, and states in which they begin. Out: true if there is a linearization; false says
//! nothing. It continues the few most promising configurations. At a dead end it goes back some
//! moments and passes that point with more of them; the more often it ends at one point, the
//! further back it goes and the more configurations it takes.
//!
//! A dead end is a call that asks for a state which nobody makes any more. Calls of unknown outcome
//! that make this state may have been spent shortly before, where others would have done, or long
//! before. So there are two [`WAYS`], which take turns. The first one takes all calls for alike,
//! and goes back no further than it must. The second one lets the calls that were lacking cost more
//! from then on, and goes back to the beginning now and then, with few configurations; where many
//! were lost that misleads.

use super::meter::Stop;
use super::reach::Narrow;
use super::slots::{Open, Placed};
use super::unknown::UnknownCalls;
use super::{
    Meter,
    configurations::{self, Configuration, States},
    moments::{Moment, invoke, returned},
    reach,
};
use crate::call::Call;

/// The number of configurations that the first try continues with.
const WIDTH: usize = 1;

/// A way to look for a linearization.
#[derive(Debug)]
pub(super) struct Way {
    /// The tries at one dead end: the number of moments that each goes back, and of configurations
    /// that it continues with.
    tries: &'static [(usize, usize)],
    /// The price that is added to calls of unknown outcome at each dead end that lacks one of them.
    dearer: u32,
}

/// The ways, one to find what was spent shortly before, one for what was spent long before.
pub(super) const WAYS: [Way; 2] = [
    Way {
        tries: &[
            (32, 4),
            (128, 16),
            (512, 64),
            (2_048, 256),
            (8_192, 1_024),
            (32_768, 4_096),
            (131_072, 16_384),
            (524_288, 65_536),
        ],
        dearer: 0,
    },
    Way {
        tries: &[
            (32, 4),
            (128, 16),
            (usize::MAX, 4),
            (512, 64),
            (usize::MAX, 16),
            (2_048, 256),
            (usize::MAX, 64),
            (8_192, 1_024),
            (usize::MAX, 4_096),
            (usize::MAX, 16_384),
            (usize::MAX, 65_536),
        ],
        dearer: 4,
    },
];

/// The number of moments between two places to go back to.
const MARK_EVERY: usize = 8;
/// The most places to go back to that are remembered.
const MARKS_MAX: usize = 1 << 10;

struct Mark<const WORDS: usize> {
    moment: usize,
    frontier: Vec<Configuration<WORDS>>,
    open: Vec<Placed>,
}

/// Returns true if a linearization was found.
pub(super) fn attempt<const WORDS: usize>(
    way: &Way,
    calls: &[Call],
    moments: &[Moment],
    begin: States,
    unknown: &UnknownCalls,
    meter: &mut Meter,
) -> Result<bool, Stop> {
    let mut open = Open::<WORDS>::new();
    let mut frontier = configurations::beginning(begin, unknown);
    let mut marks: Vec<Mark<WORDS>> = Vec::new();
    let mut prices = unknown.no_prices();
    let mut at = 0;
    // The furthest dead end, the number of tries at it, and the width of the present one.
    let (mut end, mut tries, mut width_until_end) = (0, 0, WIDTH);
    while at < moments.len() {
        let width = if at <= end { width_until_end } else { WIDTH };
        if at.is_multiple_of(MARK_EVERY) {
            if marks.len() == MARKS_MAX {
                marks.drain(..MARKS_MAX / 2);
            }
            let open = open.calls().to_vec();
            marks.push(Mark { moment: at, frontier: frontier.clone(), open });
        }
        match moments[at] {
            Moment::Invoke(number) => invoke(&mut open, &mut frontier, number, calls),
            Moment::Return(number) => {
                let narrow = Some(Narrow { width, prices: &prices });
                let (behind, _) = reach::behind(frontier, &open, unknown, meter, narrow)?;
                frontier = configurations::best(behind, width, &prices);
                returned(&mut open, &mut frontier, number);
                if frontier.is_empty() {
                    let lacked = calls[number as usize].expects;
                    for (kind, _) in unknown.making(lacked) {
                        prices[kind as usize] += way.dearer;
                    }
                }
            }
        }
        at += 1;
        if !frontier.is_empty() {
            continue;
        }
        if at > end + MARK_EVERY {
            tries = 0;
        }
        let Some((moments_back, width)) = way.tries.get(tries) else { return Ok(false) };
        (tries, width_until_end) = (tries + 1, *width);
        end = end.max(at);
        let back = at.saturating_sub(*moments_back);
        let kept = marks.partition_point(|mark| mark.moment <= back).max(1);
        marks.truncate(kept);
        let Some(mark) = marks.pop() else { return Ok(false) };
        (at, frontier, open) = (mark.moment, mark.frontier, Open::of(&mark.open));
    }
    Ok(true)
}
