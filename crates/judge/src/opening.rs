//! Opens a history as the user asked, for its first reading and for later ones.

use crate::{Assumptions, JudgeError, Judging};
use checker::{Collector, History};
use histories::{Attempt, Event, EventRef, Format, Key, MalformedReason, ReadError, Source};
use std::{collections::BTreeSet, path::Path};

/// A history's path, and how to read it.
pub type Input<'a> = (&'a Path, &'a Judging, Assumptions);

/// The reason why a history is not judged.
#[derive(Debug, thiserror::Error)]
pub(crate) enum Refusal {
    #[error(transparent)]
    Read(#[from] ReadError),
    #[error("{0}")]
    Event(MalformedReason),
    #[error("{0}")]
    Observation(String),
    #[error("event {event}: the model does not support {operation}")]
    Model { event: u64, operation: &'static str },
}

pub(crate) fn refused(path: &Path, refusal: &Refusal) -> JudgeError {
    match refusal {
        Refusal::Read(error) => unreadable(path, error),
        _ => JudgeError::MalformedHistory(format!("{}: {refusal}", path.display())),
    }
}

/// The failure of a history that cannot be read, whoever reads it.
pub fn unreadable(history: &Path, error: &ReadError) -> JudgeError {
    match error {
        ReadError::Io(_) => JudgeError::UnreadableHistory(error.in_history(history)),
        _ => JudgeError::MalformedHistory(error.in_history(history)),
    }
}

pub(crate) fn opened(
    path: &Path,
    judging: &Judging,
    assumptions: Assumptions,
) -> Result<Source, JudgeError> {
    let open =
        if judging.named { histories::source::stream } else { histories::source::stream_found };
    let mut conventions = assumptions.conventions;
    conventions.literal_values = true;
    let source = open(path, judging.reading).map(|source| source.assuming(conventions));
    source.map_err(|error| refused(path, &Refusal::Read(error)))
}

pub(crate) fn reopened(path: &Path, judging: &Judging, assumptions: Assumptions) -> Option<Source> {
    can_reread(path).then(|| opened(path, judging, assumptions).ok())?
}

/// Reads all events, with their attempts.
pub(crate) fn events(source: Source) -> Option<Vec<Event>> {
    let mut events = Vec::new();
    let read = source.visit_with_attempts(|event, attempts| {
        events.push(Event { attempts: attempts.to_vec(), ..event.to_event() });
        Ok::<(), ReadError>(())
    });
    read.ok().map(|_| events)
}

/// A collector that knows how to take the events of a source.
pub(crate) fn prepared(
    collector: Collector,
    source: &Source,
    assumptions: Assumptions,
) -> Collector {
    collector
        .with_impossible(source.impossible_responses())
        .lacking_times(source.lacks_times())
        .with_literal_values(matches!(source.format, Format::Edn | Format::Json | Format::Log))
        .ignoring_sessions(assumptions.ignores_sessions)
}

/// A pipe can be read only once.
pub(crate) fn can_reread(path: &Path) -> bool {
    (path.is_file() || path.is_dir()) && path != Path::new("-")
}

/// Reads the calls on some keys, and shows every event to a listener.
pub(crate) fn read_keys(
    (path, judging, assumptions): Input<'_>,
    keys: &BTreeSet<Key>,
    mut listener: impl FnMut(EventRef<'_>, &[Attempt]) + Send,
) -> Result<History, JudgeError> {
    let mut source = opened(path, judging, assumptions)?;
    let initial = judging.initial.as_ref().and_then(|initial| source.initial(initial));
    let collector =
        initial.map_or_else(|| Collector::of_keys(keys.iter().cloned()), Collector::with_initial);
    let mut collector = prepared(collector, &source, assumptions);
    let visited = source.visit_with_attempts(|event, attempts| {
        listener(event, attempts);
        collector.observe(event).map_err(Refusal::Event)
    });
    visited.map(|_| collector.finish()).map_err(|refusal| refused(path, &refusal))
}
