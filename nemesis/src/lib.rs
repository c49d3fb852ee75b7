//! Faults: their kinds, times and victims, and the healing that always follows.
//!
//! Flow: fault names → [`Deck`] → [`Deck::deal`] (pure, seeded, part of plan.json) → [`run_with`],
//! which chooses victims at the moment of injection, acts through a [`Cluster`] and
//! gives one [`FaultRecord`] per fault. Events of a history go to the [`Observer`].
//!
//! A [`Fault`] is a value, and a name is one row of `table`.
//!
//! A target pauses local processes with [`PausedProcesses`], which writes a journal first and
//! resumes on every way out; [`heal()`] does it for a tester that was killed.
//!
//! This crate does not know which cluster it hurts, what the clients do, or how a history is
//! judged.

mod action;
mod admission;
pub mod awake;
mod capability;
mod choice;
mod cluster;
mod disturb;
mod disturbance;
mod draw;
mod failpoint;
mod families;
mod fault;
mod faults;
pub mod gate;
mod injection;
mod journal;
mod limits;
mod machine;
mod membership;
mod options;
mod paused;
mod process;
mod record;
mod round;
mod run;
mod schedule;
mod select;
mod shared_state;
pub mod shell;
pub mod signals;
mod spec;
mod table;
mod target;

pub use action::{DiskErrors, FailingOperation, Shape};
pub use capability::{Capabilities, Capability, Possible};
pub use cluster::{ChangeSteps, Churn, Cluster};
pub use disturbance::{ClockError, Disturbance, NetworkPlace, clock_off, clock_pace};
pub use failpoint::{Failpoint, Requests};
pub use families::Operation;
pub use families::{ChangeState, ChurnCounts, PATIENCE_FIELD, TAKES_MAJORITY_FIELD};
pub use fault::Pool;
pub use fault::{Fault, Scheduled, Scope, Server, Verb, Who};
pub use faults::{Deck, FaultsError, did_you_mean};
pub use injection::StepRequest;
pub use journal::{HealReport, JournalError, heal, left_paused};
pub use limits::Limits;
pub use machine::{Machine, Whereabouts};
pub use membership::Membership;
pub use options::{Options, PauseHooks};
pub use options::{RegionReport, RegionWatch};
pub use paused::{PauseError, PausedProcesses, Signalled};
pub use process::{ProcessIdentity, ProcessState, SignalError};
pub use record::{FaultRecord, Hurt, RegionChange, StoreRole, region_change};
pub use run::{NemesisReport, Observer, run_with};
pub use schedule::{FAULTS_MAX, Pace, standard_schedule};
pub use schedule::{Stalls, schedule_with_races};
pub use shared_state::SharedState;
pub use spec::{
    Confirmation, Family, FaultSpec, Layer, Search, Topology, Victim, Victims, VotersLost,
};
pub use target::{Pds, Pending, Region, RegionId, SeenProcess, Store, StoreId, TargetError};
