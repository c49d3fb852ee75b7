//! Faults: their kinds, times and victims, and the healing that always follows.
//!
//! Flow: fault names → [`Faults`] → [`schedule()`] (pure, seeded, part of plan.json) → [`run()`],
//! which picks stores by role at the moment of injection, hurts a [`Target`] and gives one
//! [`FaultRecord`] per fault. Events of a history go to the [`Observer`].
//!
//! Each fault is defined once, by a [`FaultSpec`] next to its injection code in `families`.
//!
//! A target pauses local processes with [`PausedProcesses`], which writes a journal first and
//! resumes on every way out; [`heal()`] does it for a tester that was killed.
//!
//! This crate does not know which cluster it hurts, what the clients do, or how a history is
//! judged.

mod action;
mod capability;
mod compat;
mod disturb;
mod disturbance;
mod draw;
mod failpoint;
mod families;
mod fault;
mod faults;
mod injection;
mod journal;
mod kind;
mod limits;
mod machine;
mod options;
mod paused;
mod process;
mod record;
mod remote;
mod run;
mod schedule;
mod select;
mod shared_state;
pub mod shell;
mod spec;
mod target;

pub use action::{Action, DiskErrors, FailingOperation, PlannedFault, Shape, Whom};
pub use capability::{Capability, DisksToHurt, Possible};
#[expect(deprecated, reason = "exported for programs of earlier releases")]
pub use compat::{Place, Role};
pub use disturbance::{ClockError, Disturbance, NetworkPlace, clock_off, clock_pace};
pub use failpoint::{Failpoint, Requests};
pub use families::{FaultKind, Operation};
pub use fault::{AimedFault, Aims, Scope, Server};
pub use faults::{Faults, FaultsError, did_you_mean};
pub use injection::StepRequest;
pub use journal::{HealReport, JournalError, heal, left_paused};
pub use limits::Limits;
pub use machine::{Machine, Whereabouts};
pub use options::{Options, PauseHooks};
pub use paused::{PauseError, PausedProcesses, Signalled};
pub use process::{ProcessIdentity, ProcessState, SignalError};
pub use record::{FaultRecord, Hurt, RegionChange, StoreRole, region_change};
pub use remote::RemoteHost;
pub use run::{NemesisReport, Observer, run, run_with, run_within};
pub use schedule::{FAULTS_MAX, ScheduleConfig, schedule, standard_schedule};
pub use shared_state::SharedState;
pub use spec::{
    Confirmation, Family, FaultSpec, Layer, Search, Topology, Victim, Victims, VotersLost,
};
pub use target::{
    BendableClocks, Capabilities, FailureDomain, Pds, Pending, Region, RegionId, SeenProcess,
    Store, StoreId, Target, TargetError,
};
