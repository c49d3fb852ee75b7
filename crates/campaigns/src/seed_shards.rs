//! The shards of `fuzz` and `simulate --runs`: the record that each one leaves, and their merge.
//!
//! `seeds-I-of-N.json` in a shard's runs directory, and `seeds.json` for all of them, version 1:
//!
//! | field | meaning |
//! |---|---|
//! | `format`, `version` | `jepsen-tikv seeds`, 1 |
//! | `campaign` | everything that decides the seeds and their plans; equal in all shards |
//! | `shard`, `over` | the part, and true if it ran to its end |
//! | `valid`, `unknown` | the numbers of such runs |
//! | `failed` | `seed`, `what`, `wrong` (false = it only did not recover), `run` (its directory: relative to the runs directory, and in a merge below the shard's folder as it was named) |
//! | `gaps` | `unknown-runs`, each with `gap`, `reason` and `run`; and `not-tested`, what the user named and no run tested |
//! | `coverage` | as in [`crate::coverage`], of these runs alone |

use crate::{
    CampaignError, attempts::Attempt, coverage::CoverageMap, gaps::Gaps, merged_shards,
    plural::counted,
};
use histories::Shard;
use judge::RunVerdict;
use plan::Plan;
use run_directory::{
    plain_file::{self, VERDICT_BYTES_MAX},
    write_whole,
};
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};
use std::path::{Path, PathBuf};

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
    pub(crate) known: u64,
    /// The runs that failed.
    pub failed: Vec<FailedSeed>,
    #[serde(default)]
    pub(crate) gaps: Gaps,
    coverage: CoverageMap,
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

impl SeedRecord {
    /// Begins a record, which replaces that of an earlier campaign. `options` are those that all
    /// shards share. A campaign on one machine leaves no file.
    pub fn begin(options: &Value, shard: Shard, runs_dir: &Path) -> Self {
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
            coverage: CoverageMap::default(),
            runs_dir: runs_dir.to_owned(),
        };
        record.save();
        record
    }

    /// Counts a run. A failure is on disk at once.
    pub(crate) fn add(&mut self, seed: u64, plan: &Plan, attempt: &Attempt) {
        let Ok(judged) = &attempt.judged else { return self.add_unknown(plan, attempt) };
        self.coverage.count(plan, judged.coverage());
        match judged.verdict() {
            RunVerdict::Valid => self.valid += 1,
            RunVerdict::Unknown => self.add_unknown(plan, attempt),
            _ => self.add_failed(seed, plan, attempt, attempt.failures_in_short()),
        }
    }

    pub(crate) fn add_failed(&mut self, seed: u64, plan: &Plan, attempt: &Attempt, what: String) {
        let is_invalid = findings::verdict(attempt.findings()) != RunVerdict::Stuck;
        self.failed.push(FailedSeed { seed, what, is_invalid, run: relative(plan, attempt) });
        self.save();
    }

    pub(crate) fn add_unknown(&mut self, plan: &Plan, attempt: &Attempt) {
        self.unknown += 1;
        self.gaps.add(attempt.gap(), relative(plan, attempt));
    }

    /// Counts a run whose checks all finished, and whose failures are all known bugs.
    pub(crate) fn add_known(&mut self) {
        (self.unknown, self.known) = (self.unknown + 1, self.known + 1);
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
    pub fn describe(&self) -> String {
        let Self { valid, known, failed, .. } = self;
        let unknown = self.unknown.saturating_sub(*known);
        let known = if *known == 0 { String::new() } else { format!("{known} with known bugs, ") };
        format!(
            "{}: {valid} valid, {known}{unknown} unknown{}, {} failed",
            counted(self.runs(), "run"),
            self.gaps.breakdown(),
            failed.len()
        )
    }

    /// Returns the verdict. Runs that could not be judged tested nothing.
    pub fn verdict(&self) -> RunVerdict {
        match self.failed.iter().map(|it| it.is_invalid).max() {
            Some(true) => RunVerdict::Invalid,
            Some(false) => RunVerdict::Stuck,
            None if self.over && self.objections().is_empty() => RunVerdict::Valid,
            None => RunVerdict::Unknown,
        }
    }

    /// Prints why a search without a failure does not pass.
    pub(crate) fn print_objections(&self) {
        if self.over && self.failed.is_empty() {
            self.gaps.print(&self.objections(), &self.runs_dir);
        }
    }

    fn objections(&self) -> Vec<String> {
        let decided = self.valid.saturating_add(self.known);
        self.gaps.objections(
            decided,
            self.unknown.saturating_sub(self.known),
            self.shard.is_whole(),
        )
    }

    fn save(&self) {
        if !self.shard.is_whole() {
            let Shard { number, of } = self.shard;
            terminal::complain(self.write(&self.runs_dir, &format!("seeds-{number}-of-{of}.json")));
        }
    }

    fn write(&self, folder: &Path, name: &str) -> Result<(), CampaignError> {
        std::fs::create_dir_all(folder)
            .map_err(|error| CampaignError::File("create", folder.into(), error))?;
        let text = serde_json::to_string_pretty(self)? + "\n";
        Ok(write_whole(&folder.join(name), text.as_bytes())?)
    }

    /// Reads the records in a folder. One that cannot be read is left out with a note.
    pub fn all_in(folder: &Path) -> Vec<Self> {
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
            terminal::note(format_args!("skipped: {}: {why}", path.display()));
            None
        };
        entries.map(|entry| entry.path()).filter_map(read).collect()
    }
}

/// Returns the directory of a run, relative to the runs directory.
fn relative(plan: &Plan, attempt: &Attempt) -> PathBuf {
    Path::new(&run_directory::file_name::of(&plan.config.name))
        .join(attempt.run.path().file_name().unwrap_or_default())
}

/// Merges shards: prints their summary, writes `seeds.json` in `out`, and adds their coverage to
/// that folder's. A shard that is missing or did not end makes the whole unknown at best.
pub fn merge(mut shards: Vec<SeedRecord>, out: &Path) -> Result<RunVerdict, CampaignError> {
    shards.sort_by_key(|record| record.shard);
    refuse_other_campaigns(&shards)?;
    let Some(first) = shards.first() else {
        return Err(CampaignError::NoShards);
    };
    let mut whole = SeedRecord::begin(&Value::Null, Shard::default(), Path::new(""));
    whole.gaps = Gaps::merged(shards.iter().map(|it| (&it.gaps, &*it.runs_dir)));
    (whole.campaign, whole.over) = (first.campaign.clone(), true);
    for shard in first.shard.all() {
        let Some(record) = shards.iter().find(|record| record.shard == shard) else {
            terminal::result(format_args!("shard {shard} is missing"));
            whole.over = false;
            continue;
        };
        let ending = if record.over { "" } else { " did not finish" };
        terminal::result(format_args!("shard {shard}{ending}: {}", record.describe()));
        for failed in &record.failed {
            let run = record.runs_dir.join(&failed.run);
            terminal::result(format_args!("    seed {}: {}", failed.seed, failed.what));
            terminal::result(format_args!("        {}", run.display()));
            whole.failed.push(FailedSeed { run, ..failed.clone() });
        }
        whole.over &= record.over;
        whole.valid = whole.valid.saturating_add(record.valid);
        whole.unknown = whole.unknown.saturating_add(record.unknown);
        whole.known = whole.known.saturating_add(record.known);
        whole.coverage.add(&record.coverage);
    }
    let rest = if whole.over { "" } else { "; the other seeds are unknown" };
    terminal::result(format_args!("{}{rest}", whole.describe()));
    whole.print_objections();
    if terminal::complain(whole.write(out, "seeds.json")).is_some() {
        terminal::result(format_args!("summary: {}", out.join("seeds.json").display()));
        let mut new = CoverageMap::default();
        for record in &shards {
            if merged_shards::note(out, &format!("{} {}", record.campaign, record.shard), None)?
                .is_empty()
            {
                new.add(&record.coverage);
            }
        }
        terminal::complain(new.save(out));
    }
    Ok(whole.verdict())
}

/// Refuses shards that are not of one campaign, and a shard that is named twice.
fn refuse_other_campaigns(shards: &[SeedRecord]) -> Result<(), CampaignError> {
    for (a, b) in shards.iter().zip(shards.iter().skip(1)) {
        let why = if (&a.campaign, a.shard.of) != (&b.campaign, b.shard.of) {
            "come from different commands: all flags except I of --shard I/N must match"
        } else if a.shard == b.shard {
            "are the same shard: pass only one of them"
        } else {
            continue;
        };
        let [a, b] = [a, b].map(|it| format!("shard {} in {}", it.shard, it.runs_dir.display()));
        return Err(CampaignError::OtherCampaign(format!("{a} and {b} {why}")));
    }
    Ok(())
}
