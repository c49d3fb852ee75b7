//! The settings of a check, and the history that it reads.
//!
//! A history is read once for the verdict, and again if a failure needs operations that the first
//! reading forgot. [`Input`] opens it in the same way each time. A pipe can be read only once.

use crate::JudgeError;
use checker::{Collector, History, Model, Options};
use evidence::MalformedRecord;
use histories::{
    Attempt, Event, EventRef, Format, Key, MalformedReason, ReadError, ReadOptions, Shard, Source,
    import::Conventions, jsonl::Position,
};
use run_directory::RunDirectory;
use std::{
    collections::BTreeSet,
    path::Path,
    sync::{Arc, OnceLock},
};

/// Settings for reading and checking a history.
#[derive(Debug, Clone, Default)]
pub struct Judging {
    /// The engine that decides, and its budget.
    pub options: Options,
    /// The model that the history must satisfy.
    pub model: Model,
    /// The part of the keys that is checked.
    pub shard: Shard,
    /// The only key that is checked, if there is one.
    pub only_key: Option<Key>,
    /// The user's options for reading the file; without them the file itself decides.
    pub reading: ReadOptions,
    /// The meaning of an imported file.
    pub conventions: Conventions,
    /// True if, without real time, a transaction need not see its own client's earlier ones.
    pub ignores_sessions: bool,
    /// The initial value of every key, as the user writes it; absent otherwise.
    pub initial: Option<String>,
    /// True if the user named the file itself, which may then be a pipe or a link; false if it was
    /// found in a run directory.
    pub named: bool,
    /// How much the verdict says about its failures.
    pub detail: Detail,
    /// Receives the reading position once the file is open, for a progress bar.
    pub position: Arc<OnceLock<Position>>,
}

/// How much a verdict says about its failures. It never changes the findings.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub enum Detail {
    /// Only the findings.
    Findings,
    /// Also an explanation of each failure.
    #[default]
    Explanations,
    /// Also the elections and log lines of the servers in the history's run directory.
    ServerLogs,
}

/// A history's path, and how to read it.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Input<'a> {
    pub path: &'a Path,
    pub judging: &'a Judging,
}

/// The reason why a history is rejected.
#[derive(Debug, thiserror::Error)]
pub(crate) enum Rejection {
    #[error(transparent)]
    Read(#[from] ReadError),
    #[error("{0}")]
    Event(MalformedReason),
    #[error(transparent)]
    Malformed(#[from] MalformedRecord),
    #[error("event {event}: the model does not support {operation}")]
    Model { event: u64, operation: &'static str },
}

/// The failure of a history that cannot be read, whoever reads it.
pub fn unreadable(history: &Path, error: &ReadError) -> JudgeError {
    match error {
        ReadError::Io(_) => JudgeError::UnreadableHistory(error.in_history(history)),
        _ => JudgeError::MalformedHistory(error.in_history(history)),
    }
}

impl Judging {
    /// Opens a history as its check does, so that values are spelled as in the verdict.
    pub fn open(&self, path: &Path) -> Result<Source, JudgeError> {
        let Self { named, reading, mut conventions, .. } = *self;
        let open = if named { histories::source::stream } else { histories::source::stream_found };
        let source = open(path, reading).map_err(|error| unreadable(path, &error))?;
        conventions.literal_values = true;
        Ok(source.assuming(conventions))
    }
}

/// Returns false for a pipe, which can be read only once.
pub fn can_reread(history: &Path) -> bool {
    (history.is_file() || history.is_dir()) && history != Path::new("-")
}

impl Input<'_> {
    pub fn open(self) -> Result<Source, JudgeError> {
        self.judging.open(self.path)
    }

    /// Returns false for a pipe.
    pub fn can_reread(self) -> bool {
        can_reread(self.path)
    }

    /// Opens the history again, if that is possible.
    pub fn reopen(self) -> Option<Source> {
        if self.can_reread() { self.open().ok() } else { None }
    }

    /// The directory in which the history was found; `None` if the user named the file.
    pub fn run(self) -> Option<RunDirectory> {
        if self.judging.named {
            return None;
        }
        Some(RunDirectory::at(self.path.parent()?.to_owned()))
    }

    pub fn rejected(self, rejection: &Rejection) -> JudgeError {
        match rejection {
            Rejection::Read(error) => unreadable(self.path, error),
            _ => JudgeError::MalformedHistory(format!("{}: {rejection}", self.path.display())),
        }
    }

    /// Reads all events again, with their attempts, if that is possible.
    pub fn events(self) -> Option<Vec<Event>> {
        let mut events = Vec::new();
        let read = self.reopen()?.visit_with_attempts(|event, attempts| {
            events.push(Event { attempts: attempts.to_vec(), ..event.to_event() });
            Ok::<(), ReadError>(())
        });
        read.ok().map(|_| events)
    }

    /// Tells a collector what the events of this source mean.
    pub fn prepare(self, collector: Collector, source: &Source) -> Collector {
        collector
            .with_impossible(source.impossible_responses())
            .lacking_times(source.lacks_times())
            .with_literal_values(matches!(source.format, Format::Edn | Format::Json | Format::Log))
            .ignoring_sessions(self.judging.ignores_sessions)
    }

    /// Passes all events of a source to a collector.
    pub fn collect(self, source: Source, collector: Collector) -> Result<History, JudgeError> {
        let mut collector = self.prepare(collector, &source);
        let visited = source.visit(|event| collector.observe(event).map_err(Rejection::Event));
        visited.map_err(|rejection| self.rejected(&rejection))?;
        Ok(collector.finish())
    }

    /// Reads the calls on some keys, and shows every event to a listener.
    pub fn read_keys(
        self,
        keys: &BTreeSet<Key>,
        mut listener: impl FnMut(EventRef<'_>, &[Attempt]) + Send,
    ) -> Result<History, JudgeError> {
        let mut source = self.open()?;
        let collector = match self.judging.initial.as_ref().and_then(|text| source.initial(text)) {
            Some(initial) => Collector::with_initial(initial),
            None => Collector::of_keys(keys.iter().cloned()),
        };
        let mut collector = self.prepare(collector, &source);
        let visited = source.visit_with_attempts(|event, attempts| {
            listener(event, attempts);
            collector.observe(event).map_err(Rejection::Event)
        });
        visited.map_err(|rejection| self.rejected(&rejection))?;
        Ok(collector.finish())
    }
}
