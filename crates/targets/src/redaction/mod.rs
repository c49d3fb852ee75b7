//! Keeps what is not ours out of a run: the keys and values of other applications on a shared
//! cluster, and the arguments that a client program repeats.
//!
//! In: responses, events, errors, region bounds and log lines, before they are stored or printed.
//! Out: the same with bounds clamped to our prefix, and a placeholder for any other key or value.

mod log_line;
mod own_keys;
mod responses;
mod stored;
#[cfg(test)]
pub(crate) mod tests;
mod text;
mod tokens;

pub use self::text::REDACTED;
pub use own_keys::OwnKeys;
pub use responses::ResponseFilter;

use histories::{FaultEvent, Process, RecordedEvent, What};
use plan::config::{ClientName, Config, UserCommand};

/// What must be removed from a run.
#[derive(Debug, Clone)]
pub struct Redaction {
    /// Our keys, if the cluster has others.
    pub keys: Option<OwnKeys>,
    /// The client program.
    pub client: Option<UserCommand>,
    /// True if the workload uses the direct client, whose errors have known forms.
    is_direct: bool,
}

impl Redaction {
    /// Returns `None` if a run has nothing to remove.
    pub fn of(config: &Config) -> Option<Self> {
        let keys = config.target.capabilities().shared.then(|| OwnKeys::of(config));
        let client = config.workload.client_command.clone();
        let is_direct = config.workload.client == ClientName::Direct;
        (keys.is_some() || client.is_some()).then_some(Self { keys, client, is_direct })
    }

    /// Redacts the error of the workload's client.
    pub fn error(&self, error: &mut String) {
        *error = if self.is_direct { self.own_error(error) } else { self.client_text(error) };
    }

    /// Redacts the text of a client library or program. Like a server's log, it may quote keys in
    /// any form.
    pub fn client_text(&self, text: &str) -> String {
        let text = self.without_arguments(text);
        self.keys.as_ref().map(|keys| keys.redact_log(&text)).unwrap_or(text)
    }

    /// Redacts an event before it is recorded.
    pub fn event(&self, event: &mut RecordedEvent) {
        let is_of_client = matches!(event.process, Process::Client(_));
        let of_attempts = event.attempts.iter_mut().flat_map(|attempt| &mut attempt.error);
        for error in event.error.iter_mut().chain(of_attempts) {
            if is_of_client {
                self.error(error);
            } else {
                *error = self.own_error(error);
            }
        }
        if let What::FaultInvoke(step) | What::FaultComplete(step) = &mut event.what {
            let mut value = step.value().clone();
            self.json(&mut value);
            *step = FaultEvent::read(step.step.clone(), value);
        }
    }

    /// Redacts the error of one of the tester's own requests.
    fn own_error(&self, error: &str) -> String {
        let error = self.without_arguments(error);
        self.keys.as_ref().map(|keys| keys.redact_error(&error)).unwrap_or(error)
    }

    fn without_arguments(&self, text: &str) -> String {
        self.client.as_ref().map_or_else(|| text.to_owned(), |client| client.hide_in(text))
    }
}
