//! A night's journal: the steps begun and their results, so that a night can continue after a
//! reboot.
//!
//! `journal.jsonl` in the night's directory, format version 1: a header line
//! `{"format":"jepsen-tikv night","version":1,"tool-version":…,"seed":…,"began":…,"settings":{…}}`
//! (with `"shard":"I/N"` if it is one of several, the checksums of named `"files"`, and the
//! `"server-settings"` of each target), then a line for each step: `{"begun":LABEL}`,
//! `{"ended":ROW}` ([`Record`]), at last `{"over":TIME}`. Until a run has ended,
//! `{"so-far":ROW}` has what is known of it: its step and builds, and later its failure. The triage
//! of a bug ends with `{"triaged":RESULT}` ([`super::triage::Triaged`]). The header
//! of a merge has `"merged":true`. [`crate::journal`] reads and writes the lines.

use crate::{CampaignError, journal::{Contents, Format, Journal}, ledger::{Builds, Policy, Record, RunOutcome, Tolerated}, nightly::{migrate, settings::{NightSettings, named_files::NamedFiles}, triage::Triaged}};
use histories::Shard;
use plan::config::ServerSetting;
use run_directory::plain_file::{self, VERDICT_BYTES_MAX};
use serde::{Deserialize, Serialize};
use std::{collections::{BTreeMap, BTreeSet}, fs::File, marker::PhantomData, path::Path};
use super::{bugs::Observation, rows::clock_ms};

pub const FORMAT: Format<NightHeader, Line> = Format {
    name: "jepsen-tikv night",
    version: 1,
    oldest_version: 1,
    bytes_max: VERDICT_BYTES_MAX,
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
    /// The night's settings, without the arguments of commands.
    pub settings: NightSettings,
    /// The files that they name, as they were at the beginning.
    #[serde(default, skip_serializing_if = "NamedFiles::is_empty")]
    pub files: NamedFiles,
    /// The user's server settings of each target, unless none has any.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub server_settings: Vec<Vec<ServerSetting>>,
    /// The part of the night that this machine has.
    #[serde(default, skip_serializing_if = "Shard::is_whole")]
    pub shard: Shard,
    /// The known bugs that were declared fixed.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub fixed: Vec<String>,
    /// The known bugs that their records prove fixed.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub proven: Vec<String>,
    /// The bytes above which old nights lose their runs and archives, here and in a merge.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub disk_limit: Option<u64>,
    /// True if `nightly merge` made it of shards.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub merged: bool,
}

impl NightHeader {
    /// The header of a whole night that begins now.
    #[expect(clippy::needless_pass_by_value, reason = "the header owns their hidden form")]
    pub(crate) fn now(seed: u64, settings: NightSettings) -> Self {
        let began = date(now());
        let (format, tool_version) = (FORMAT.name.into(), env!("CARGO_PKG_VERSION").into());
        let shard = Shard::default();
        Self {
            format,
            version: FORMAT.version,
            tool_version,
            seed,
            began,
            settings: settings.hidden(),
            files: NamedFiles::default(),
            server_settings: Vec::new(),
            shard,
            fixed: Vec::new(),
            proven: Vec::new(),
            disk_limit: None,
            merged: false,
        }
    }

    /// Returns a text that only this nightly run or shard has.
    pub(crate) fn identity(&self) -> String {
        format!("{} {} {}", self.began, self.seed, self.shard)
    }

    /// Returns the user's server settings of the target with this number.
    pub(crate) fn settings_of(&self, number: usize) -> Vec<ServerSetting> {
        self.server_settings.get(number).cloned().unwrap_or_default()
    }

    /// Returns what fails a run.
    pub(crate) fn policy(&self) -> Policy {
        Policy { tolerated: Tolerated::KnownBugs, fixed: [&self.fixed[..], &self.proven].concat() }
    }
}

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
    /// The results of the bugs that have been triaged.
    pub(crate) triaged: Vec<Triaged>,
    /// The number of all such results, also of those that a later one has replaced.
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
        FORMAT.read(path)?.map(|it| Self::of(path, it)).transpose()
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
        let (rows, interrupted, open, triaged, over) = Default::default();
        Ok(Self {
            file: Journal::at(path, &header)?,
            header,
            rows,
            interrupted,
            open,
            triaged,
            triages: 0,
            over,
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
            Line::Triaged(mut it) => {
                self.interrupted.remove(&it.label);
                (it.seconds, it.ended_after_s) = (clamped(it.seconds), clamped(it.ended_after_s));
                self.triages += 1;
                it.number = self.triages;
                self.triaged.retain(|own| own.label != it.label);
                self.triaged.push(*it);
            }
            Line::Over(at) => self.over = Some(at),
        }
    }

    fn completed(&self, mut row: Record) -> Record {
        (row.seconds, row.ended_after_s) = (clamped(row.seconds), row.ended_after_s.map(clamped));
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
        let failed = self.open.values().filter(|it| it.outcome == RunOutcome::Invalid);
        self.rows.iter().chain(failed).cloned().collect()
    }

    /// Returns the builds of those.
    pub(crate) fn builds(&self) -> Builds {
        Builds::of(self.rows_so_far().iter().flat_map(|it| &it.builds))
    }

    /// Returns true if it has runs of a release that recorded no builds.
    pub(crate) fn has_unidentified_runs(&self) -> bool {
        self.rows.iter().any(|it| it.kind.is_run() && it.builds.is_empty())
    }

    /// Records the row of a step that ended.
    pub fn ended(&mut self, row: Record) -> Result<(), CampaignError> {
        self.note(Line::Ended(Box::new(row)))
    }

    /// Records the result of a bug's triage.
    pub(crate) fn note_triaged(&mut self, result: Triaged) -> Result<(), CampaignError> {
        self.note(Line::Triaged(Box::new(result)))
    }

    /// Returns what these of its runs, and its triage, have shown about bugs. They count for the
    /// night of this name.
    pub(crate) fn observations(&self, rows: &[Record], night: &str) -> Vec<Observation> {
        let of_triage =
            self.triaged.iter().map(|it| Observation::of_triage(&self.header, it, night));
        Observation::of_runs(&self.header, rows, night).into_iter().chain(of_triage).collect()
    }

    /// Returns how long the night had lasted at its last result. A resumed one continues from there.
    pub(crate) fn clock_ms(&self) -> u64 {
        let of_triage = self.triaged.iter().map(|it| (it.ended_after_s * 1e3) as u64);
        of_triage.fold(clock_ms(&self.rows), u64::max)
    }

    /// Records that the night is over.
    pub(crate) fn is_over(&mut self) -> Result<(), CampaignError> {
        self.note(Line::Over(date(now())))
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

#[expect(clippy::disallowed_methods, reason = "a night has a date")]
pub fn now() -> jiff::Timestamp {
    let now = jiff::Timestamp::now();
    #[cfg(test)]
    let now = now + tests::AHEAD.get();
    now
}

pub fn date(time: jiff::Timestamp) -> String {
    time.strftime("%Y-%m-%dT%H:%M:%SZ").to_string()
}

fn cannot_write(path: &Path, error: std::io::Error) -> CampaignError {
    CampaignError::NightJournal(path.into(), error)
}

#[cfg(test)]
pub mod tests {
    use crate::{ledger::{RunOutcome, StepReason}, nightly::records::summary};
    use super::*;

    thread_local! {
        pub(crate) static AHEAD: std::cell::Cell<jiff::SignedDuration> = const { std::cell::Cell::new(jiff::SignedDuration::ZERO) };
    }

    /// Advances the dates of this thread's journals. The name of a night has milliseconds.
    pub fn pass_a_day() {
        AHEAD.set(AHEAD.get() + jiff::SignedDuration::from_hours(24));
        std::thread::sleep(std::time::Duration::from_millis(2));
    }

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
