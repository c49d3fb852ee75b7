//! One run, from the plan to the history. Start at [`Runner`].
//!
//! In: a plan, the run's directory, and the listeners. Out: the history, and the target's own
//! troubles. It knows no overall verdict, no report, no page and no flag.
//!
//! A module uses only those below it:
//!
//! | Module | Job |
//! |---|---|
//! | `runner`, [`simulate`] | The steps of a run, on real processes or in virtual time |
//! | [`client_support`] | Asks a client program which plans it can execute |
//! | `kinds` | What each kind of run does between the start and the end of its history |
//! | `faults` | Executes the plan's faults, and prints their progress |
//! | `observers` | Gather evidence during the run, and audit the cluster after it |
//! | `testbeds` | Execute episodes on a cluster |
//! | [`stage`] | A plan on its cluster: the clients' connections and the history's header |
//! | `workers` | The clients' tasks: the load, the workload and the final reads |
//! | [`recording`] | Writes each event to the history, and passes it to listeners |
//! | [`preflight`] | Before a run: its risks, the lengths of its faults, and the user's consent |
//! | [`interrupt`] | Ctrl-C and other signals |

pub mod client_support;
mod error;
mod faults;
pub mod interrupt;
mod kinds;
mod observers;
pub mod preflight;
pub mod recording;
mod runner;
pub mod simulate;
pub mod stage;
mod testbeds;
mod workers;

pub use error::RunError;
pub use runner::{Cluster, FittedPlan, Purpose, Runner};

/// Size in MiB at which a history segment is compressed and the next begun, unless the user sets
/// it.
pub const HISTORY_SEGMENT_MIB: u64 = 256;
