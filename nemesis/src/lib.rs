//! Faults: their kinds, times and victims, and the healing that always follows.
//!
//! Flow: fault names → [`Deck`] → [`Deck::deal`] (pure, seeded, part of plan.json) → [`run_with`],
//! which chooses victims at the moment of injection, acts through a [`Cluster`] and
//! gives one [`FaultRecord`] per fault. Events of a history go to the [`Observer`].
//!
//! A [`Fault`] is a value, and a name is one row of `table`.
//!
//! This crate does not know which cluster it hurts, what the clients do, or how a history is
//! judged.

pub mod awake;
mod cluster;
mod disturbance;
mod fault;
pub mod gate;
mod injection;
pub mod polling;
mod schedule;
mod view;

pub use cluster::{ChangeSteps, Churn, ChurnCounts, Cluster};
pub use disturbance::{ClockError, Disturbance, Scope, clock_off, clock_pace};
pub use fault::{
    Fault, Pool, Scheduled, Server, Verb, Who,
    capability::{Capabilities, Capability, Possible},
    deck::{Deck, FaultsError, did_you_mean},
    failpoint::{Failpoint, Requests},
    forms::{BackupFault, DiskErrors, FailingOperation, Shape},
    operation::{ChangeState, Operation},
    spec::{FaultSpec, Layer, Search, Topology, Victim, Victims},
    traits::{Confirmation, Family, VotersLost},
};
pub use gate::limits::Limits;
pub use histories::fault::field::NetworkPlace;
pub use injection::{
    StepRequest,
    observer::Observer,
    options::{Options, PauseHooks, RegionReport, RegionWatch},
    record::{FaultRecord, RegionChange, StoreRole, VictimRecord, region_change},
    run::{NemesisReport, run_with},
    shared_state::SharedState,
    steps::{PATIENCE_FIELD, TAKES_MAJORITY_FIELD},
};
pub use schedule::{FAULTS_MAX, Pace, Stalls, schedule_with_races, standard_schedule};
pub use view::{
    Pds, Pending, ProcessState, Region, RegionId, SeenProcess, Store, StoreId, TargetError,
    membership::Membership,
};
