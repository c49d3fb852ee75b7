//! Keeps what is not ours out of a run: the keys and values of other applications on a shared
//! cluster, and the arguments that a client program repeats.
//!
//! In: events, errors, region bounds and log lines, before they are stored or printed. Out: the
//! same with bounds clamped to our prefix, and `?` for any other key or value. Pure.

mod log_line;
mod own_keys;
mod stored;
#[cfg(test)]
pub(crate) mod tests;
mod text;
mod tokens;

pub use own_keys::OwnKeys;

use histories::{FaultEvent, RecordedEvent, What};
use plan::config::{Config, UserCommand};

/// What must be removed from a run.
#[derive(Debug, Clone)]
pub struct Redaction {
    /// Our keys, if the cluster has others.
    pub keys: Option<OwnKeys>,
    /// The client program.
    pub client: Option<UserCommand>,
}

impl Redaction {
    /// Returns `None` if a run has nothing to remove.
    pub fn of(config: &Config) -> Option<Self> {
        let keys = config.target.capabilities().shared.then(|| OwnKeys::of(config));
        let client = config.workload.client_command.clone();
        (keys.is_some() || client.is_some()).then_some(Self { keys, client })
    }

    /// Redacts the error of a server, a client library or a client program.
    pub fn error(&self, error: &mut String) {
        if let Some(client) = &self.client {
            *error = client.hide_in(error);
        }
        if let Some(keys) = &self.keys {
            *error = keys.redact_error(error);
        }
    }

    /// Redacts an event before it is recorded.
    pub fn event(&self, event: &mut RecordedEvent) {
        let of_attempts = event.attempts.iter_mut().flat_map(|attempt| &mut attempt.error);
        event.error.iter_mut().chain(of_attempts).for_each(|error| self.error(error));
        if let What::FaultInvoke(step) | What::FaultComplete(step) = &mut event.what {
            let mut value = step.value().clone();
            self.json(&mut value);
            *step = FaultEvent::read(step.step.clone(), value);
        }
    }
}
