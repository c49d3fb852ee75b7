//! A night's journal: the steps begun and their results, so that a night can continue after a
//! reboot.
//!
//! `journal.jsonl` in the night's directory, format version 1: a header line
//! `{"format":"jepsen-tikv night","version":1,"tool-version":…,"seed":…,"began":…,"settings":{…}}`
//! (with `"shard":"I/N"` if it is one of several, the checksums of named `"files"`, and the
//! `"server-settings"` of each target), then a line for each step: `{"begun":LABEL}`,
//! `{"ended":ROW}` ([`Record`]), at last `{"over":TIME}`. Until a run has ended,
//! `{"so-far":ROW}` has what is known of it: its step and builds, and later its failure. Each step
//! of a bug's triage ends with `{"triaged":RESULT}` ([`Triaged`]). The header
//! of a merge has `"merged":true`. [`crate::journal`] reads and writes the lines.

use super::{
    bugs::{Observation, Triaged},
    clock,
    header::{self, NightHeader},
    migrate,
    rows::clock_ms,
};
use crate::{
    CampaignError,
    journal::{Contents, Format, Journal},
    ledger::{Builds, Record, RunOutcome},
};
use run_directory::plain_file::{self, VERDICT_BYTES_MAX};
use serde::{Deserialize, Serialize};
use std::{
    collections::{BTreeMap, BTreeSet},
    fs::File,
    marker::PhantomData,
    path::Path,
};

pub const FORMAT: Format<NightHeader, Line> = Format {
    name: header::FORMAT_NAME,
    version: header::FORMAT_VERSION,
    oldest_version: 1,
    bytes_max: VERDICT_BYTES_MAX,
    noun: "nightly journal",
    advice: "pass --fresh to start a new nightly run",
    types: PhantomData,
};

/// A step's duration is clamped to a year, so that sums cannot overflow. Rejecting the row would
/// hide its verdict.
const SECONDS_MAX: f64 = 365.0 * 86_400.0;

#[derive(Debug, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Line {
    Begun(String),
    SoFar(Box<Record>),
    Ended(Box<Record>),
    Triaged(Box<Triaged>),
    Over(String),
}

/// The journal of one night.
#[derive(Debug)]
pub struct NightJournal {
    file: Journal<Line>,
    /// The first line.
    pub header: NightHeader,
    /// The rows of the steps that have ended, in order.
    pub rows: Vec<Record>,
    /// The labels of steps that were begun and interrupted.
    pub interrupted: BTreeSet<String>,
    /// What is known of the runs that have not ended, by label.
    pub open: BTreeMap<String, Record>,
    /// The results of the steps of triage, in order.
    pub(crate) triaged: Vec<Triaged>,
    /// The number of all such results, also of those that a resumed night has dropped.
    triages: u64,
    /// The time of the end, once the night is over.
    pub over: Option<String>,
}

impl NightJournal {
    /// Creates the journal of a new night.
    pub fn create(path: &Path, header: NightHeader) -> Result<Self, CampaignError> {
        let journal = Self::empty(path, header)?;
        let begun = File::create_new(path).and_then(|_| journal.file.begin());
        begun.map_err(|error| cannot_write(path, error))?;
        Ok(journal)
    }

    /// Opens a journal; `None` if it is missing or was cut in its header. The file is unchanged
    /// until something is recorded.
    pub fn open(path: &Path) -> Result<Option<Self>, CampaignError> {
        FORMAT.read(path)?.map(|contents| Self::of(path, contents)).transpose()
    }

    /// Opens the journal of an earlier night. That only spares work and affects its order, so an
    /// unreadable one is silently left out.
    pub(crate) fn open_quietly(path: &Path) -> Option<Self> {
        let bytes = plain_file::read(path, FORMAT.bytes_max).ok()?;
        Self::of(path, FORMAT.parse(&bytes).ok()??).ok()
    }

    fn of(
        path: &Path,
        Contents { mut header, mut records }: Contents<NightHeader, Line>,
    ) -> Result<Self, CampaignError> {
        migrate::take_secrets(&mut header.settings).hide_in_record(&mut records);
        let mut journal = Self::empty(path, header)?;
        for line in records {
            journal.take(line);
        }
        Ok(journal)
    }

    fn empty(path: &Path, header: NightHeader) -> Result<Self, CampaignError> {
        Ok(Self {
            file: Journal::at(path, &header)?,
            header,
            rows: Vec::new(),
            interrupted: BTreeSet::new(),
            open: BTreeMap::new(),
            triaged: Vec::new(),
            triages: 0,
            over: None,
        })
    }

    fn take(&mut self, line: Line) {
        match line {
            Line::Begun(label) => {
                self.interrupted.insert(label);
            }
            Line::SoFar(row) => {
                self.open.insert(row.label.clone(), self.completed(*row));
            }
            Line::Ended(row) => {
                self.interrupted.remove(&row.label);
                self.open.remove(&row.label);
                self.rows.push(self.completed(*row));
            }
            Line::Triaged(mut result) => {
                self.interrupted.remove(&result.label);
                result.seconds = clamped(result.seconds);
                result.baseline_seconds = clamped(result.baseline_seconds);
                result.ended_after_s = clamped(result.ended_after_s);
                self.triages += 1;
                result.number = self.triages;
                self.triaged.push(*result);
            }
            Line::Over(at) => self.over = Some(at),
        }
    }

    fn completed(&self, mut row: Record) -> Record {
        row.seconds = clamped(row.seconds);
        row.ended_after_s = row.ended_after_s.map(clamped);
        migrate::complete_row(&mut row, &self.header.settings);
        row
    }

    /// Records that a step begins.
    pub(crate) fn begun(&mut self, label: &str) -> Result<(), CampaignError> {
        self.note(Line::Begun(label.to_owned()))
    }

    /// Records what is known of a run that has not ended.
    pub(crate) fn so_far(&mut self, row: Record) -> Result<(), CampaignError> {
        self.note(Line::SoFar(Box::new(row)))
    }

    /// Returns the rows, and those of the runs that have failed but not ended.
    pub(crate) fn rows_so_far(&self) -> Vec<Record> {
        let failed = self.open.values().filter(|row| row.outcome == RunOutcome::Invalid);
        self.rows.iter().chain(failed).cloned().collect()
    }

    /// Returns the builds of those.
    pub(crate) fn builds(&self) -> Builds {
        Builds::of(self.rows_so_far().iter().flat_map(|row| &row.builds))
    }

    /// Records the row of a step that ended.
    pub fn ended(&mut self, row: Record) -> Result<(), CampaignError> {
        self.note(Line::Ended(Box::new(row)))
    }

    /// Records the result of a step of triage.
    pub(crate) fn note_triaged(&mut self, result: Triaged) -> Result<(), CampaignError> {
        self.note(Line::Triaged(Box::new(result)))
    }

    /// Returns what these of its runs, and its triage, have shown about bugs. They count for the
    /// night of this name.
    pub(crate) fn observations(&self, rows: &[Record], night: &str) -> Vec<Observation> {
        let of_triage =
            self.triaged.iter().map(|result| Observation::of_triage(&self.header, result, night));
        Observation::of_runs(&self.header, rows, night).into_iter().chain(of_triage).collect()
    }

    /// Returns how long the night had lasted at its last result. A resumed one continues from there.
    pub(crate) fn clock_ms(&self) -> u64 {
        let of_triage = self.triaged.iter().map(|result| (result.ended_after_s * 1e3) as u64);
        of_triage.fold(clock_ms(&self.rows), u64::max)
    }

    /// Records that the night is over.
    pub(crate) fn is_over(&mut self) -> Result<(), CampaignError> {
        self.note(Line::Over(clock::date(clock::now())))
    }

    fn note(&mut self, line: Line) -> Result<(), CampaignError> {
        self.file.append(&line).map_err(|error| cannot_write(self.file.path(), error))?;
        self.take(line);
        Ok(())
    }
}

fn clamped(seconds: f64) -> f64 {
    seconds.clamp(0.0, SECONDS_MAX)
}

fn cannot_write(path: &Path, error: std::io::Error) -> CampaignError {
    CampaignError::NightJournal(path.into(), error)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{
        ledger::{RunOutcome, StepReason},
        nightly::{records::summary, settings::NightSettings},
    };

    fn row(label: &str) -> Record {
        let row = summary::tests::row(label, StepReason::Matrix, RunOutcome::Valid, Some(0));
        Record { seconds: 1.5, ..row }
    }

    #[test]
    fn a_journal_is_continued_where_a_crash_tore_it() {
        let directory = tempfile::tempdir().expect("a directory");
        let path = directory.path().join("journal.jsonl");
        let header = NightHeader::now(7, NightSettings::default());
        let mut journal = NightJournal::create(&path, header.clone()).expect("created");
        for label in ["a", "b"] {
            journal.begun(label).expect("noted");
        }
        journal.ended(row("a")).expect("noted");
        drop(journal);
        let torn = std::fs::read_to_string(&path).expect("there") + "{\"begun\":\"→";
        std::fs::write(&path, &torn.as_bytes()[..torn.len() - 1]).expect("torn");

        let mut journal = NightJournal::open(&path).expect("readable").expect("begun");
        assert_eq!((journal.header.clone(), journal.rows.clone()), (header, vec![row("a")]));
        assert_eq!(
            (&journal.interrupted, journal.rows[0].seconds),
            (&BTreeSet::from(["b".to_owned()]), 1.5)
        );
        journal.ended(row("b")).expect("noted");
        journal.is_over().expect("noted");
        let again = NightJournal::open(&path).expect("readable").expect("begun");
        assert_eq!(again.rows.len(), 2);
        assert!(again.interrupted.is_empty() && again.over.is_some());
        assert_eq!(NightJournal::open_quietly(&path).expect("begun").rows, ["a", "b"].map(row));
    }

    #[test]
    fn another_version_is_refused_and_left_as_it_is() {
        let file = tempfile::NamedTempFile::new().expect("a file");
        for text in ["{}\n", "{\"format\":\"jepsen-tikv night\",\"version\":2}\n"] {
            std::fs::write(file.path(), text).expect("written");
            let refused = NightJournal::open(file.path()).expect_err("refused");
            assert!(matches!(refused, CampaignError::Malformed(..)));
            assert_eq!(std::fs::read_to_string(file.path()).expect("there"), text);
        }
    }
}
