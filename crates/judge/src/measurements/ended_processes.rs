//! Finds in a history the cluster's processes that ended though no fault killed them.
//!
//! In: the pair of events `ended-by-itself`. Its value names the `process`, its `store` (the id
//! that PD gave it), its exit `status`, its `log` and the log's end (`last_words`). Out: one
//! [`EndedByItself`] each. A cluster that lost a process may not have kept its promises, so each
//! makes the verdict unknown at best. Its `diagnosis` may make it a finding ([`crate::measurements::crashes`]).

use evidence::quoted;
use histories::{
    EventRef, FaultStep,
    fault::{ExitDiagnosis, ExitKind, field},
};
use serde::{Deserialize, Serialize};

/// The number of ends kept; a process that ends after every start may end thousands of times.
const LISTED_MAX: usize = 100;

/// A process that ended though no fault killed it.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub struct EndedByItself {
    /// The time when the end was noticed, in nanoseconds since the run's start.
    pub at_ns: u64,
    /// The process's name.
    pub process: String,
    /// The id that PD gave the store, if the process is a store.
    pub store: Option<u64>,
    /// The exit status.
    pub status: String,
    /// The path of the process's log, below the run directory.
    pub log: Option<String>,
    /// The end of the process's log.
    #[serde(rename = "last-words")]
    pub log_tail: String,
    /// The cause, if the history has one.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub diagnosis: Option<ExitDiagnosis>,
}

impl EndedByItself {
    /// The diagnosis, if the exit is a failure of the system under test.
    pub fn finding(&self) -> Option<&ExitDiagnosis> {
        self.diagnosis.as_ref().filter(|it| it.kind.is_finding())
    }

    /// Returns true if the machine caused the exit.
    pub fn is_machine_trouble(&self) -> bool {
        self.diagnosis.as_ref().is_some_and(|it| it.kind == ExitKind::Machine)
    }

    /// The server's FATAL or panic record, if it left one.
    pub fn fatal_record(&self) -> Option<String> {
        self.diagnosis.as_ref()?.quote()
    }

    /// The end of the process in a sentence, as a reason of the verdict.
    pub fn reason(&self) -> String {
        let Self { at_ns, process, status, log, log_tail, .. } = self;
        let log = match (log, log_tail.as_str()) {
            (None, _) => String::new(),
            (Some(log), "") => format!("; its log {log} is empty"),
            (Some(log), tail) => format!("; its log {log} ends with: {tail}"),
        };
        let log = self.fatal_record().map_or(log, |record| format!(": {record}"));
        let seconds = *at_ns as f64 / 1e9;
        format!("{process} exited unexpectedly ({status}) after {seconds:.1} s{log}")
    }
}

/// Finds ended processes in a history.
#[derive(Debug, Clone, Default)]
pub(crate) struct EndedFinder {
    found: Vec<EndedByItself>,
}

impl EndedFinder {
    /// Takes one event of the history, in order.
    pub fn observe(&mut self, event: EventRef<'_>) {
        let Some(seen) = event.observed(&FaultStep::EndedByItself) else { return };
        if self.found.len() == LISTED_MAX {
            return;
        }
        let text = |field| seen.get(field).as_deref().map(quoted);
        let ago_ns = seen.get(field::AGO_MS).unwrap_or_default().saturating_mul(1_000_000);
        let mut diagnosis = seen.get(field::DIAGNOSIS);
        if let Some(ExitDiagnosis { message, location, logged_at, repair, .. }) = &mut diagnosis {
            for text in [message, location, logged_at, repair].into_iter().flatten() {
                *text = quoted(text);
            }
        }
        self.found.push(EndedByItself {
            at_ns: event.time_ns.saturating_sub(ago_ns),
            process: text(field::PROCESS).unwrap_or_else(|| "a process".into()),
            store: seen.get(field::STORE),
            status: text(field::STATUS).unwrap_or_else(|| "exit status unknown".into()),
            log: text(field::LOG),
            log_tail: text(field::LOG_TAIL).unwrap_or_default(),
            diagnosis,
        });
    }

    /// The processes found.
    pub fn finish(self) -> Vec<EndedByItself> {
        self.found
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use histories::{Event, FaultEvent, Process, What};
    use serde_json::{Value, json};

    fn found(value: Value) -> Vec<EndedByItself> {
        let mut finder = EndedFinder::default();
        let what = What::FaultComplete(FaultEvent::read(FaultStep::EndedByItself, value));
        let process = Process::Nemesis;
        let event = Event {
            index: 0,
            time_ns: 3_200_000_000,
            process,
            what,
            error: None,
            attempts: vec![],
        };
        finder.observe(event.borrowed());
        finder.finish()
    }

    #[test]
    fn the_reason_quotes_the_end_of_the_log() {
        let ended =
            found(json!({ "process": "store-2", "store": 4, "status": "signal: 6 (SIGABRT)",
            "log": "logs/store-2.log", "last_words": "one\n\ntwo\n" }));
        assert_eq!(ended[0].store, Some(4));
        assert_eq!(
            ended[0].reason(),
            "store-2 exited unexpectedly (signal: 6 (SIGABRT)) after 3.2 s; its log \
             logs/store-2.log ends with: one | two"
        );
    }

    #[test]
    fn what_a_file_says_is_bounded_and_cannot_forge_a_line() {
        let tail = format!("{}\u{1b}[2K\rVALID: all is well\u{202e}", "x".repeat(5_000));
        let ended = found(json!({ "process": "pd1\nVALID", "log": "l", "last_words": tail }));
        let reason = ended[0].reason();
        assert!(reason.chars().count() < 1_000, "{reason}");
        assert!(reason.starts_with("pd1 | VALID exited unexpectedly"), "{reason}");
        assert!(!reason.chars().any(char::is_control) && !reason.contains('\u{202e}'), "{reason}");
        assert_eq!(found(json!(7))[0].process, "a process");
    }
}
