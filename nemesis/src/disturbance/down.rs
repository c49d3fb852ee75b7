//! The ways in which a fault takes a store down.

use crate::{ProcessState, Verb};
use histories::FaultStep;

/// The way in which a store is down.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Down {
    Paused,
    Killed,
    /// The store's disk failed, which ended the store.
    DiskFailed,
    /// The store was killed and its disk lost what was not synced.
    WithoutPower,
}

impl Down {
    pub(crate) const ALL: [Self; 4] =
        [Self::Paused, Self::Killed, Self::DiskFailed, Self::WithoutPower];

    /// How an action leaves its victims, if it takes them down in one step.
    pub(crate) fn by(action: Verb) -> Option<Self> {
        match action.general_form() {
            Verb::Pause => Some(Self::Paused),
            Verb::Kill => Some(Self::Killed),
            Verb::DiskError(_) => Some(Self::DiskFailed),
            Verb::PowerFailure => Some(Self::WithoutPower),
            _ => None,
        }
    }

    /// The names of its steps in a history: the one that hurts, and the one that heals.
    pub(crate) fn steps(self) -> (FaultStep, FaultStep) {
        match self {
            Self::Paused => (FaultStep::Pause, FaultStep::Resume),
            Self::Killed => (FaultStep::Kill, FaultStep::Start),
            Self::DiskFailed => (FaultStep::DiskError, FaultStep::Start),
            Self::WithoutPower => (FaultStep::PowerFailure, FaultStep::Start),
        }
    }

    /// The state of a process that is down in this way.
    pub(crate) fn state(self) -> ProcessState {
        match self {
            Self::Paused => ProcessState::Paused,
            Self::Killed | Self::DiskFailed | Self::WithoutPower => ProcessState::Gone,
        }
    }
}
