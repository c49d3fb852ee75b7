//! The summary of a run on the terminal. `ending` puts it together from rows, which `frame` lays out.
//! Most other modules give the rows of one topic. `report.html` shows the same rows.

pub(crate) mod audit;
pub(crate) mod clock_drift;
pub(crate) mod context;
pub(crate) mod details;
pub(crate) mod ending;
pub(crate) mod failures;
pub(crate) mod faults;
pub(crate) mod figures;
pub(crate) mod frame;
#[cfg(test)]
mod goldens;
pub(crate) mod interleavings;
pub(crate) mod internals;
pub(crate) mod known;
pub(crate) mod larger_budget;
pub(crate) mod observers;
pub(crate) mod pauses;
pub(crate) mod progress;
pub(crate) mod protocol;
pub(crate) mod requests;
pub(crate) mod service;
pub(crate) mod stored_text;
pub(crate) mod tested;
pub(crate) mod times;
pub(crate) mod transactions;
pub(crate) mod warnings;
