//! Prepares the matrix and the agenda for this machine, and tells the user what they have.
//!
//! The *matrix* is the list of tests, and a *cell* is one of them. The *agenda* chooses the most
//! valuable test that fits. A *shard* is one machine's share of the tests, and a *job* is one
//! parallel worker.

use crate::{
    agenda::Agenda,
    jobs::{self, Demand},
    ledger::Role,
    nightly::{
        records::{header::NightHeader, nights::earlier::Earlier},
        settings::{NightlyOptions, matrix::Matrix},
    },
};
use text::words::counted;

/// Keeps only this shard's tests, moves those that earlier nightly runs neglected to the front, and
/// prints the time limit and what will run.
pub fn arrange(matrix: &mut Matrix, header: &NightHeader, earlier: &Earlier) {
    matrix.keep(header.shard);
    matrix.least_tried_first(header.seed, &earlier.tried);
    matrix.longest_waiting_first(|label| earlier.last_run(label));
    let roles = matrix.cells.iter().map(|cell| matrix.step_of(&cell.label).role);
    let plans = counted(roles.filter(|role| *role != Role::Random).count(), "plan");
    let tests = match header.settings.sweep {
        Some(true) if !matrix.rounds.is_empty() => {
            format!("the sweep of {plans}, and rounds on a long-lived cluster")
        }
        Some(true) => format!("the sweep of {plans}, then random combinations"),
        _ => format!("a matrix of {plans}"),
    };
    text::result(format_args!("{} s for {tests}", header.settings.budget.ms / 1_000));
}

/// Gives the agenda the user's number of jobs, or as many as fit on this machine. Returns a sentence
/// if the machine is too small for them.
pub fn set_jobs(agenda: &mut Agenda, matrix: &Matrix, options: &NightlyOptions) -> Option<String> {
    let demand = Demand {
        asked: options.jobs,
        is_tikv: options.settings.real_target().is_some(),
        tests: matrix.cells_and_rounds().count(),
    };
    jobs::choose(demand, |jobs| agenda.set_jobs(jobs));
    jobs::crowding(agenda.jobs())
}
