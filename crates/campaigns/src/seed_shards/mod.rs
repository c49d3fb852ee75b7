//! The shards of `fuzz` and `simulate --runs`: the record that each one leaves, and their merge.
//!
//! `seeds-I-of-N.json` in a shard's runs directory, and `seeds.json` for all of them, version 1:
//!
//! | field | meaning |
//! |---|---|
//! | `format`, `version` | `jepsen-tikv seeds`, 1 |
//! | `campaign` | everything that decides the seeds and their plans; equal in all shards |
//! | `shard`, `over` | the part, and true if it ran to its end |
//! | `builds` | the tester and the servers, as in a nightly summary; absent in files of earlier releases |
//! | `records` | the ledger, of which the next three rows are views; absent in files of earlier releases |
//! | `valid`, `unknown` | the numbers of such runs |
//! | `failed` | `seed`, `what`, `wrong` (false = it only did not recover), `run` (its directory: relative to the runs directory, and in a merge below the shard's folder as it was named) |
//! | `gaps` | `unknown-runs`, each with `gap`, `reason` and `run`; and `not-tested`, what the user named and no run tested |
//! | `coverage` | as in [`crate::coverage`], of these runs alone |

pub(crate) mod merge;
mod migrate;

pub(crate) use merge::merge;

use crate::{
    CampaignError,
    coverage::CoverageMap,
    ledger::{Build, Gap, Ledger, Record, RunOutcome, Scope},
};
use histories::Shard;
use plan::config::Config;
use run_directory::{
    plain_file::{self, VERDICT_BYTES_MAX},
    write_whole,
};
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};
use std::{
    collections::BTreeSet,
    path::{Path, PathBuf},
};
use text::shell::shell_word;

const FORMAT: &str = "jepsen-tikv seeds";
const VERSION: u32 = 1;

/// The results of one shard's seeds, or of all.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub struct SeedRecord {
    format: String,
    version: u32,
    campaign: Value,
    shard: Shard,
    over: bool,
    /// The number of valid runs.
    pub valid: u64,
    /// The number of runs without a verdict.
    pub unknown: u64,
    /// The number of those that showed known bugs, and nothing else.
    #[serde(default)]
    known: u64,
    /// The runs that failed.
    pub failed: Vec<FailedSeed>,
    #[serde(default)]
    gaps: Gaps,
    #[serde(default, deserialize_with = "migrate::records")]
    records: Vec<Record>,
    #[serde(default)]
    builds: Vec<Build>,
    pub(crate) coverage: CoverageMap,
    #[serde(skip)]
    runs_dir: PathBuf,
}

/// A run that failed.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub struct FailedSeed {
    /// The run's seed.
    pub seed: u64,
    what: String,
    #[serde(rename = "wrong")]
    is_invalid: bool,
    run: PathBuf,
}

#[derive(Debug, Clone, Default, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case", default)]
struct Gaps {
    unknown_runs: Vec<UnknownRun>,
    not_tested: BTreeSet<String>,
}

#[derive(Debug, Clone, Serialize, Deserialize)]
struct UnknownRun {
    gap: Gap,
    reason: String,
    run: PathBuf,
}

impl SeedRecord {
    /// Begins a record, which replaces that of an earlier campaign. `options` are those that all
    /// shards share. A campaign on one machine leaves no file.
    pub(crate) fn begin(options: &Value, shard: Shard, runs_dir: &Path) -> Self {
        let record = Self {
            format: FORMAT.into(),
            version: VERSION,
            campaign: json!({ "tool-version": env!("CARGO_PKG_VERSION"), "options": options }),
            shard,
            over: false,
            valid: 0,
            unknown: 0,
            known: 0,
            failed: Vec::new(),
            gaps: Gaps::default(),
            records: Vec::new(),
            builds: Vec::from_iter((!shard.is_whole()).then(Build::of_tester)),
            coverage: CoverageMap::default(),
            runs_dir: runs_dir.to_owned(),
        };
        record.save();
        record
    }

    /// Notes the programs that a shard tests.
    pub(crate) fn identify(&mut self, config: &Config) {
        if !self.shard.is_whole() {
            self.builds = Build::all_of(config, config.target.name());
            self.save();
        }
    }

    /// Stores the ledger of a running shard if it has grown, so that a failure is on disk at once.
    pub(crate) fn keep_up(&mut self, ledger: &Ledger, scope: &Scope) {
        if !self.shard.is_whole() && ledger.records().len() > self.records.len() {
            self.store(ledger, &Scope { is_incomplete: true, ..scope.clone() });
        }
    }

    /// Replaces the results by those of a ledger.
    pub(crate) fn store(&mut self, ledger: &Ledger, scope: &Scope) {
        let stored = |record: &Record| Record {
            run: record.run.as_ref().map(|run| self.relative(run)),
            ..record.clone()
        };
        self.records = ledger.records().iter().filter(|it| it.runs > 0).map(stored).collect();
        (self.failed, self.gaps) = Default::default();
        for record in &self.records {
            let reason = record.reason().to_owned();
            let run = record.run.clone().unwrap_or_default();
            if record.outcome == RunOutcome::Invalid {
                let seed = record.seed.unwrap_or_default();
                self.failed.push(FailedSeed {
                    seed,
                    what: reason,
                    is_invalid: !record.is_stuck,
                    run,
                });
            } else if let Some(gap) = record.gap {
                self.gaps.unknown_runs.push(UnknownRun { gap, reason, run });
            }
        }
        let tally = ledger.tally(scope);
        let [valid, known, unknown, _, errors] = RunOutcome::ALL.map(|it| tally.count(it));
        (self.valid, self.known, self.gaps.not_tested) = (valid, known, tally.not_tested);
        self.unknown = unknown.saturating_add(known).saturating_add(errors);
        self.end(scope.is_incomplete);
    }

    /// A run is two levels below the runs directory. A merge has none, and keeps whole paths.
    fn relative(&self, run: &Path) -> PathBuf {
        let has_folder = !self.runs_dir.as_os_str().is_empty();
        let above = if has_folder { run.iter().count().saturating_sub(2) } else { 0 };
        run.iter().skip(above).collect()
    }

    /// Returns the stored ledger, with the paths of its runs on this machine.
    pub(crate) fn ledger(&self) -> Ledger {
        let placed = |mut record: Record| {
            let run = self.runs_dir.join(record.run.unwrap_or_default());
            for bug in &mut record.findings {
                bug.command = format!("jepsen-tikv check {}", shell_word(&run.to_string_lossy()));
            }
            Record { run: Some(run), ..record }
        };
        self.all_records().into_iter().map(placed).collect()
    }

    pub(crate) fn scope(&self) -> Scope {
        let required = self.gaps.not_tested.clone();
        Scope {
            required,
            is_shard: !self.shard.is_whole(),
            is_incomplete: !self.over,
            ..Scope::default()
        }
    }

    /// Ends the record.
    pub fn end(&mut self, is_interrupted: bool) {
        self.over = !is_interrupted;
        self.save();
    }

    /// Returns the number of runs.
    pub fn runs(&self) -> u64 {
        self.valid.saturating_add(self.unknown).saturating_add(self.failed.len() as u64)
    }

    /// Returns the numbers of runs by outcome, in words.
    pub(crate) fn describe(&self) -> String {
        self.ledger().tally(&self.scope()).describe()
    }

    fn save(&self) {
        if !self.shard.is_whole() {
            let Shard { number, of } = self.shard;
            text::complain(self.write(&self.runs_dir, &format!("seeds-{number}-of-{of}.json")));
        }
    }

    fn write(&self, folder: &Path, name: &str) -> Result<(), CampaignError> {
        std::fs::create_dir_all(folder)
            .map_err(|error| CampaignError::File("create", folder.into(), error))?;
        let text = serde_json::to_string_pretty(self)? + "\n";
        Ok(write_whole(&folder.join(name), text.as_bytes())?)
    }

    /// Reads the records in a folder. One that cannot be read is left out with a note.
    pub(crate) fn all_in(folder: &Path) -> Vec<Self> {
        let entries = std::fs::read_dir(folder).into_iter().flatten().flatten();
        let entries = entries.filter(|it| it.file_name().to_string_lossy().starts_with("seeds-"));
        let read = |path: PathBuf| {
            let why = match plain_file::json::<Self>(&path, VERDICT_BYTES_MAX) {
                Ok(record) if (&*record.format, record.version) == (FORMAT, VERSION) => {
                    return Some(Self { runs_dir: folder.to_owned(), ..record });
                }
                Ok(_) => "written by another version".to_owned(),
                Err(error) => error.to_string(),
            };
            text::note(format_args!("skipped: {}: {why}", path.display()));
            None
        };
        entries.map(|entry| entry.path()).filter_map(read).collect()
    }
}
