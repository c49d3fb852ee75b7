//! A night's journal: the steps begun and their results, so that a night can continue after a
//! reboot.
//!
//! `journal.jsonl` in the night's directory, format version 1: a header line
//! `{"format":"jepsen-tikv night","version":1,"tool-version":…,"seed":…,"began":…,"settings":{…}}`
//! (and `"shard":"I/N"`, if it is one of several), then a line for each step: `{"begun":LABEL}`,
//! `{"ended":ROW}` ([`super::outcome::NightRow`]), at last `{"over":TIME}`. [`crate::journal`]
//! reads and writes the lines.

use super::{outcome::NightRow, settings::NightSettings};
use crate::{
    CampaignError,
    journal::{Contents, Format, Journal},
};
use histories::Shard;
use run_directory::plain_file::{self, SMALL_BYTES_MAX};
use serde::{Deserialize, Serialize};
use std::{collections::BTreeSet, fs::File, marker::PhantomData, path::Path};

pub const FORMAT: Format<NightHeader, Line> = Format {
    name: "jepsen-tikv night",
    version: 1,
    oldest_version: 1,
    bytes_max: SMALL_BYTES_MAX,
    noun: "nightly journal",
    advice: "pass --fresh to start a new nightly run",
    types: PhantomData,
};

/// A step's duration is clamped to a year, so that sums cannot overflow. Rejecting the row would
/// hide its verdict.
const SECONDS_MAX: f64 = 365.0 * 86_400.0;

/// The first line.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub struct NightHeader {
    format: String,
    version: u32,
    /// The version of the tool that wrote it.
    pub tool_version: String,
    /// The night's seed.
    pub seed: u64,
    /// The time of the beginning, UTC.
    pub began: String,
    /// The night's settings.
    pub settings: NightSettings,
    /// The part of the night that this machine has.
    #[serde(default, skip_serializing_if = "Shard::is_whole")]
    pub shard: Shard,
    /// The known bugs that were declared fixed.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub fixed: Vec<String>,
}

impl NightHeader {
    /// The header of a whole night that begins now.
    pub fn now(seed: u64, settings: NightSettings) -> Self {
        let began = now();
        let (format, tool_version) = (FORMAT.name.into(), env!("CARGO_PKG_VERSION").into());
        let shard = Shard::default();
        Self {
            format,
            version: FORMAT.version,
            tool_version,
            seed,
            began,
            settings,
            shard,
            fixed: Vec::new(),
        }
    }
}

#[derive(Debug, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Line {
    Begun(String),
    Ended(Box<NightRow>),
    Over(String),
}

/// The journal of one night.
#[derive(Debug)]
pub struct NightJournal {
    file: Journal<Line>,
    /// The first line.
    pub header: NightHeader,
    /// The rows of the steps that have ended, in order.
    pub rows: Vec<NightRow>,
    /// The labels of steps that were begun and interrupted.
    pub interrupted: BTreeSet<String>,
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
        let Some(Contents { header, records }) = FORMAT.read(path)? else { return Ok(None) };
        let mut journal = Self::empty(path, header)?;
        for line in records {
            journal.take(line);
        }
        Ok(Some(journal))
    }

    fn empty(path: &Path, header: NightHeader) -> Result<Self, CampaignError> {
        let (rows, interrupted, over) = Default::default();
        Ok(Self { file: Journal::at(path, &header)?, header, rows, interrupted, over })
    }

    fn take(&mut self, line: Line) {
        match line {
            Line::Begun(label) => {
                self.interrupted.insert(label);
            }
            Line::Ended(row) => {
                self.interrupted.remove(&row.label);
                let clamped = |seconds: f64| seconds.clamp(0.0, SECONDS_MAX);
                let (seconds, ended_after_s) =
                    (clamped(row.seconds), row.ended_after_s.map(clamped));
                self.rows.push(NightRow { seconds, ended_after_s, ..*row });
            }
            Line::Over(at) => self.over = Some(at),
        }
    }

    /// Records that a step begins.
    pub fn begun(&mut self, label: &str) -> Result<(), CampaignError> {
        self.note(Line::Begun(label.to_owned()))
    }

    /// Records the row of a step that ended.
    pub fn ended(&mut self, row: NightRow) -> Result<(), CampaignError> {
        self.note(Line::Ended(Box::new(row)))
    }

    /// Records that the night is over.
    pub fn is_over(&mut self) -> Result<(), CampaignError> {
        self.note(Line::Over(now()))
    }

    fn note(&mut self, line: Line) -> Result<(), CampaignError> {
        self.file.append(&line).map_err(|error| cannot_write(self.file.path(), error))?;
        self.take(line);
        Ok(())
    }
}

/// Returns the rows in the journal of an earlier night. They only spare work and affect its order,
/// so an unreadable journal silently counts as empty.
pub fn ended_rows(path: &Path) -> Vec<NightRow> {
    let bytes = plain_file::read(path, FORMAT.bytes_max).unwrap_or_default();
    let Ok(Some(Contents { records, .. })) = FORMAT.parse(&bytes) else { return Vec::new() };
    let row = |line| match line {
        Line::Ended(row) => Some(*row),
        _ => None,
    };
    records.into_iter().filter_map(row).collect()
}

#[expect(clippy::disallowed_methods, reason = "a date for people to read")]
fn now() -> String {
    jiff::Timestamp::now().strftime("%Y-%m-%dT%H:%M:%SZ").to_string()
}

fn cannot_write(path: &Path, error: std::io::Error) -> CampaignError {
    CampaignError::NightJournal(path.into(), error)
}

#[cfg(test)]
mod tests {
    use super::{
        super::{outcome::RunOutcome, summary},
        *,
    };
    use crate::nightly::outcome::StepReason;

    fn row(label: &str) -> NightRow {
        let row = summary::tests::row(label, StepReason::Matrix, RunOutcome::Valid, Some(0));
        NightRow { seconds: 1.5, ..row }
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
        assert_eq!(ended_rows(&path), ["a", "b"].map(row));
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
