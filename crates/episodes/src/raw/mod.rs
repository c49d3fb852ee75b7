//! Property-based tests of the raw API: sequences of calls and background work, against one model.
//!
//! `generate` draws sequences, or `library` those of a client program, and a [`Bed`] executes them in *waves*: sequences on separate keys
//! that share their stores' slow steps. `check` compares each [`Trace`] with the `model`, `known`
//! names the cause of a violation, and `search` shrinks and reports those that fail.

mod attempts;
mod check;
mod data;
mod finding;
mod generate;
mod known;
mod library;
mod library_bugs;
mod model;
mod observer;
mod order;
mod overlap;
mod rows;
mod runner;
mod search;
mod shrink;
#[cfg(test)]
mod tests;
mod trace;

pub use data::{Keys, Value};
pub use finding::RawFinding;
pub use library::Library;
pub use observer::RawObserver;
pub use overlap::has_lasting_read;
pub(crate) use plan::episodes::raw::*;
pub use search::{Goal, run};
pub use trace::{Call, Checksum, Pairs, Response, Trace};

use crate::Trouble;
use std::time::Duration;

/// A cluster that executes sequences.
pub trait Bed {
    /// The time since the run began.
    fn elapsed(&self) -> Duration;

    /// Returns true if the stores are real TiKV, which has every step.
    fn is_tikv(&self) -> bool;

    /// What the client library supports, if one sends the calls.
    fn library(&self) -> Option<Library> {
        None
    }

    /// Makes the next wave begin on a cluster without data.
    fn discard_data(&mut self);

    /// Executes sequences that have the same setup and shared steps. Returns their traces, and the trouble
    /// that cut them short. Once `should_stop` is true, it may omit their later steps. It fails only
    /// if no more can run.
    fn execute(
        &mut self,
        wave: &[Sequence],
        should_stop: &dyn Fn() -> bool,
    ) -> Result<(Vec<Trace>, Option<Trouble>), Trouble>;

    /// Says whether later waves hold each [lasting read](has_lasting_read) inside the stores.
    fn hold_reads(&mut self, _holds: bool) {}

    /// Waits a moment for the exit of a store, which can come after its last response.
    fn late_exit(&mut self) -> Option<Trouble>;
}

/// Returns true if two sequences need the same stores, and the same work of them in the same order.
fn share_wave(one: &Sequence, other: &Sequence) -> bool {
    let shared = |it: &Sequence| -> Vec<Step> {
        let steps = it.steps.iter().filter(|it| it.verb.is_shared());
        steps.map(|it| Step { during: None, ..it.clone() }).collect()
    };
    one.setup == other.setup && shared(one) == shared(other)
}
