//! The sweep: what `fuzz` does with real binaries unless its flags narrow the search.
//!
//! Most of the time goes to `rounds` on a long-lived cluster, where many features meet. The rest
//! goes to fixed probes of single mechanisms (`probes`, `loads`). Nothing here knows which bug a
//! build has.

mod background;
mod clients;
mod loads;
mod overlaps;
mod planned;
mod plans;
mod probes;
#[cfg(test)]
mod reference;
#[cfg(test)]
pub(crate) mod round_tests;
mod rounds;
mod stalls;
mod summary;
#[cfg(test)]
mod tests;

pub(crate) use planned::{Impossible, Sweep};
pub(super) use probes::FIRST_PASS;
pub use probes::probe_names;
pub(super) use rounds::NAME as ROUNDS;
pub(super) use summary::Summary;

use crate::ledger::Role;

/// Returns the name of a step for people and for `--probe`.
pub(super) fn name_of(role: &Role) -> &str {
    match role {
        Role::Probe { name } => name,
        Role::Round { .. } => rounds::NAME,
        Role::EarlierFailure { .. } => "regression",
        _ => "random",
    }
}
