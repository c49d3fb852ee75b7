//! The names of the checks that the summary treats specially.

pub use super::{
    end::NAME as END_CHECK, guarantees::scenario::NAME as SCENARIO_CHECK,
    paused_count::NAME as PAUSED_COUNT,
};
