//! What a run writes into its history so that the checks know what it promised, and that it ended.

pub use super::{
    end::{FIELD as END_FIELD, NAME as END_CHECK, events as end_events, stop_events},
    expiry::{FIELD as EXPIRY_FIELD, LOCAL_GRACE as EXPIRY_GRACE},
    guarantees::{RECOVERY_FIELD, SCENARIO_CHECK, TIMESTAMPS_FIELD},
    paused_count::NAME as PAUSED_COUNT,
    vacuity::MODES_FIELD,
};
