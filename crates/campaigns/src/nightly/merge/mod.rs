//! `nightly merge`: makes one night of the shards that several machines ran.
//!
//! In: the folders of the shards, of which only the journal must be there. Out: one more night in
//! the folder of nights, with the files, the table and the exit code of a night that one machine
//! ran, by the same rules. So the next shards, if they begin with this folder, know which plans
//! failed and which cells were tried least. A shard that is missing, did not end or does not count
//! (`shards`) is a row of its own, which is unknown. Paths in a journal are another machine's, and
//! are followed only within the shard's folder.

pub mod left_out;
pub mod shards;

use super::{
    clean_up, load,
    records::{
        bugs::{Observation, Triaged},
        clock,
        failing_plans::FailingPlans,
        folders::{self, JOURNAL, name_of},
        header::NightHeader,
        journal::NightJournal,
        nights::{Nights, bug_store::BugStore, earlier::Earlier},
        results::Results,
    },
    settings::{NightSettings, ParsedSettings, cells, matrix::Matrix},
    steps::{leftovers, retention::Retention},
    triage::searches,
    views::outputs,
};
use crate::{
    CampaignError, CommandEnd, ExitCodes,
    coverage::CoverageMap,
    ledger::{Record, Role, RunOutcome, StepReason},
    merged_shards,
    seed_shards::{self, SeedRecord},
};
use histories::Shard;
use jiff::Timestamp;
use run_directory::{latest::follow, plain_file};
use shards::{Excluded, ShardNight, Shards};
use std::{
    collections::{BTreeMap, BTreeSet},
    path::{Path, PathBuf},
};
use text::complain;

/// The options of a merge.
#[derive(Debug)]
pub struct MergeOptions {
    /// The folders of the shards: a night's, or one of nights, whose latest is meant.
    pub(crate) shards: Vec<PathBuf>,
    /// The folder of nights that gets the whole one.
    pub out: PathBuf,
    /// True to report failures in GitHub's form, too.
    pub github_annotations: bool,
    /// The program's exit codes.
    pub(crate) exit_codes: ExitCodes,
}

impl MergeOptions {
    /// Returns the options of a merge without annotations.
    pub fn new(shards: Vec<PathBuf>, out: PathBuf, exit_codes: ExitCodes) -> Self {
        Self { shards, out, github_annotations: false, exit_codes }
    }
}

/// The shards in the folders of a merge.
#[derive(Debug)]
pub enum Merge {
    /// Those of `nightly`.
    Nightly(NightlyShards),
    /// Those of `fuzz` or `simulate --runs`.
    Seeds(SeedShards),
}

/// The shards of a nightly run.
#[derive(Debug)]
pub struct NightlyShards {
    shards: Shards,
    settings: Box<NightSettings>,
    /// The time that decides which shards are too old.
    now: Timestamp,
}

/// The shards of `fuzz` or `simulate --runs`.
#[derive(Debug)]
pub struct SeedShards(Vec<SeedRecord>);

impl NightlyShards {
    /// The settings of the shards that count.
    pub fn settings(&self) -> &NightSettings {
        &self.settings
    }

    /// Makes one night of them. `parsed` has the values of their [settings](Self::settings).
    pub fn merge(
        self,
        args: &MergeOptions,
        parsed: &ParsedSettings,
    ) -> Result<CommandEnd, CampaignError> {
        let combine = |header: &NightHeader| cells::planned(&header.settings, header.seed, parsed);
        let results = merged(self.shards, args, self.now, &combine)?;
        Ok(outputs::publish(&results, args.github_annotations)?.end(args.exit_codes))
    }
}

impl SeedShards {
    /// Makes one result of them.
    pub fn merge(self, args: &MergeOptions) -> Result<CommandEnd, CampaignError> {
        seed_shards::merge(self.0, &args.out).map(CommandEnd::Judged)
    }
}

impl Merge {
    /// Reads the shards.
    pub fn read(args: &MergeOptions) -> Result<Self, CampaignError> {
        let (mut shards, mut of_seeds, mut rejected) = (Vec::new(), Vec::new(), Vec::new());
        for path in &args.shards {
            let latest = follow(&path.join("latest"));
            let folder = if latest.is_dir() { latest } else { follow(path) };
            let records = SeedRecord::all_in(path);
            let has_seeds = !records.is_empty();
            of_seeds.extend(records);
            // A machine that failed leaves nothing behind, and the others count all the same.
            let file = folder.join(JOURNAL);
            match NightJournal::open(&file) {
                Ok(Some(journal)) => {
                    let journal = with_last_failures(&folder, journal, args.exit_codes);
                    shards.push(ShardNight::new(folder, journal, &args.out)?);
                }
                _ if has_seeds => {}
                Ok(None) => {
                    text::note(format_args!("skipped: {} is missing or empty", file.display()));
                }
                Err(failure) => rejected.push(failure),
            }
        }
        // A rejected journal may hold a failure, so it is skipped only if it counts as a missing shard.
        let lacks_a_shard =
            shards.iter().any(|it| it.journal.header.shard.of as usize > shards.len());
        for failure in rejected {
            if !lacks_a_shard {
                return Err(failure);
            }
            text::note(format_args!("skipped: {failure}"));
        }
        if shards.is_empty() {
            return Ok(Self::Seeds(SeedShards(of_seeds)));
        }
        if !of_seeds.is_empty() {
            return Err(CampaignError::OtherCampaign(
            "these directories mix shards of nightly with shards of fuzz or simulate: merge each kind separately".into(),
        ));
        }
        let now = clock::now();
        let shards = Shards::of(shards, &args.out, now)?;
        let settings = Box::new(first_header(&shards)?.settings.clone());
        Ok(Self::Nightly(NightlyShards { shards, settings, now }))
    }
}

/// Returns the header from which that of the merged night is made.
fn first_header(shards: &Shards) -> Result<&NightHeader, CampaignError> {
    let last_excluded = shards.excluded.last().map(|excluded| &excluded.shard);
    let first = shards.counted.first().or(last_excluded).ok_or(CampaignError::NoShards)?;
    Ok(&first.journal.header)
}

/// A killed shard may get no next nightly run, which would record the failures of its last runs.
fn with_last_failures(folder: &Path, journal: NightJournal, codes: ExitCodes) -> NightJournal {
    let was_killed = journal.over.is_none() && !journal.open.is_empty();
    let Some(_locked) = was_killed.then(|| Nights::around(folder)).flatten() else {
        return journal;
    };
    let folder = std::fs::canonicalize(folder).unwrap_or_else(|_| folder.into());
    let stored = folder.parent().and_then(|nights| complain(load::stored(nights)));
    let mut results = Results::new(folder, journal, stored.unwrap_or_default(), codes);
    complain(leftovers::record_failures(&mut results));
    results.journal
}

/// Makes a night of the shards that count.
pub(crate) fn merged(
    shards: Shards,
    args: &MergeOptions,
    now: Timestamp,
    combine: &dyn Fn(&NightHeader) -> Result<Matrix, CampaignError>,
) -> Result<Results, CampaignError> {
    let mut header = first_header(&shards)?.clone();
    let parts = header.shard;
    let Shards { mut counted, excluded } = shards;
    let began = counted.iter().map(|it| it.journal.header.began.clone()).min();
    (header.shard, header.merged) = (Shard::default(), true);
    header.began = began.unwrap_or_else(|| clock::date(now));
    let mut matrix = combine(&header)?;
    let nights = Nights::open(&args.out)?;
    let mut stored = load::with_issues(nights.path(), &header.settings.known_issues)?;
    clean_up::before(nights.path(), &stored.store.bugs, header.disk_limit);
    let (night, mut journal) = nights.begin(header)?;
    let lacking = lacking(parts, &counted, &excluded);
    adopt_all(&mut counted, &nights, &night)?;
    keep_plans(&excluded, &nights);
    let skipped = left_out::all(&counted, &mut matrix);
    // An earlier merge of these shards may have been set aside.
    stored.past.retain(|past| nights.path().join(&past.name).join(JOURNAL).is_file());
    matrix.least_tried_first(journal.header.seed, &Earlier::of(&stored.past).tried);
    adopt_triage(&mut counted, &night);
    count_bugs(&mut stored.store, &counted, &name_of(&night));
    let journals: Vec<&NightJournal> = counted.iter().map(|shard| &shard.journal).collect();
    for label in journals.iter().flat_map(|journal| &journal.interrupted) {
        journal.begun(label)?;
    }
    for row in rows(&journals, &matrix).into_iter().chain(lacking) {
        journal.ended(row)?;
    }
    for result in journals.iter().flat_map(|journal| &journal.triaged) {
        journal.note_triaged(result.clone())?;
    }
    journal.is_over()?;
    let unnamed = excluded.iter().filter(|it| !stands_for_missing(it, parts, &counted));
    stored.notes.extend(unnamed.map(|it| format!("left out: {}", it.sentence())));
    if !counted.is_empty() && counted.iter().all(|it| it.is_old_at(now)) {
        stored.notes.push(format!(
            "these shards are over 12 hours old: they began at {}",
            journal.header.began
        ));
    }
    let bytes_max = journal.header.disk_limit;
    let mut results =
        Results { matrix, skipped, ..Results::new(night, journal, stored, args.exit_codes) };
    results.count_bugs()?;
    remove_replaced_plans(&results, &FailingPlans::of(nights.path()));
    results.close_quiet_bugs()?;
    clean_up::after(&mut results, bytes_max);
    Ok(results)
}

/// Removes the plans of the shards' failures that a reproducer has replaced.
fn remove_replaced_plans(results: &Results, failing: &FailingPlans) {
    let shows_bug = |row: &&Record| row.outcome == RunOutcome::Invalid || row.shows_declared_bug();
    let failed = results.journal.rows.iter().filter(shows_bug);
    let needed = results.store.bugs.by_plan();
    for name in failed.filter_map(|row| row.saved.as_deref()) {
        if !needed.contains_key(name) {
            failing.remove(name);
        }
    }
}

/// Counts every run before any triage, so that no shard proves a fix on a build on which another
/// has shown the bug. Of two new reproducers the first stays, so finished searches come first.
fn count_bugs(store: &mut BugStore, shards: &[ShardNight], night: &str) {
    for earlier in shards.iter().flat_map(|shard| &shard.merged_into).collect::<BTreeSet<_>>() {
        store.bugs.rename_night(earlier, night);
    }
    let mut journals: Vec<&NightJournal> = shards.iter().map(|shard| &shard.journal).collect();
    let of_runs =
        |journal: &&NightJournal| Observation::of_runs(&journal.header, &journal.rows, night);
    let mut observations: Vec<Observation> = journals.iter().flat_map(of_runs).collect();
    journals.sort_by_cached_key(|journal| {
        Triaged::totals(&journal.triaged).iter().filter(|total| !total.finished).count()
    });
    observations.extend(journals.iter().flat_map(|journal| journal.observations(&[], night)));
    store.count(observations);
}

/// Takes the shards' coverage, plans and archives. An earlier merge is replaced only if all its
/// shards count again, so that none of its failures is lost.
fn adopt_all(
    shards: &mut [ShardNight],
    nights: &Nights,
    night: &Path,
) -> Result<(), CampaignError> {
    for earlier in shards.iter().flat_map(|it| &it.merged_into) {
        let again = shards.iter().filter(|it| it.merged_into.contains(earlier)).count();
        if again >= merged_shards::count_in(nights.path(), earlier)? {
            nights.set_aside(std::slice::from_ref(earlier))?;
        }
    }
    let (failing, mut retention) = (FailingPlans::of(nights.path()), Retention::default());
    for shard in shards {
        merged_shards::note(nights.path(), &shard.identity(), Some(night))?;
        if let Some(Some(mut coverage)) = complain(CoverageMap::read(&shard.folder)) {
            complain(coverage.clone().save(night));
            if shard.merged_into.is_empty() {
                complain(coverage.save(nights.path()));
            }
        }
        shard.journal.rows = shard.journal.rows_so_far();
        shard.journal.open.clear();
        for row in &mut shard.journal.rows {
            row.saved = keep_plan(row, &shard.folder, &mut retention, &failing);
            adopt(row, &shard.folder, night);
        }
    }
    Ok(())
}

/// The next night retries the failures of a shard that no merge has counted.
fn keep_plans(excluded: &[Excluded], nights: &Nights) {
    let (failing, mut retention) = (FailingPlans::of(nights.path()), Retention::default());
    for Excluded { shard, .. } in excluded.iter().filter(|it| it.shard.merged_into.is_empty()) {
        for row in shard.journal.rows_so_far() {
            keep_plan(&row, &shard.folder, &mut retention, &failing);
        }
    }
}

/// Returns the name of the saved plan that repeats a shard's run.
fn keep_plan(
    row: &Record,
    from: &Path,
    retention: &mut Retention,
    failing: &FailingPlans,
) -> Option<String> {
    let run = row.run.as_ref().and_then(|run| folders::inside(from, run));
    let plan = run.map_or_default(|run| run.join("plan.json"));
    let mut kept = retention.add(row);
    kept.is_repeated |= row.shows_declared_bug() && row.saved.is_some();
    complain(failing.of_run(row, &plan, kept.is_repeated)).flatten()
}

/// Copies the archive of a shard's run, and changes the row so that it names only that copy.
fn adopt(row: &mut Record, from: &Path, night: &Path) {
    row.run = None;
    // It names a file in the shard's copy of the folder.
    row.advice = None;
    let Some(archive) = row.archive.take() else { return };
    let to = complain(folders::archive(night, &row.label));
    row.archive = to.and_then(|to| copied(&archive, from, &to, night));
}

/// Copies the searches and the files of the shards' triage, and lets its results name the copies.
fn adopt_triage(shards: &mut [ShardNight], night: &Path) {
    for ShardNight { folder, journal, .. } in shards {
        let shard = journal.header.shard;
        let copy_anew = |file: &str| {
            let name = Path::new(file).file_name()?;
            let mut to = complain(folders::failing(night))?.join(name);
            if to.exists() {
                to.set_file_name(format!("shard-{}.{}", shard.number, name.display()));
            }
            copied(file, folder, &to, night)
        };
        // Several steps on a bug name the same file.
        let mut copies = BTreeMap::new();
        let mut copy =
            |file: &str| copies.entry(file.to_owned()).or_insert_with(|| copy_anew(file)).clone();
        for result in &mut journal.triaged {
            if !shard.is_whole() {
                result.label = format!("shard-{}.{}", shard.number, result.label);
            }
            result.episode = result.episode.as_deref().and_then(&mut copy);
            result.run = None;
            if let Some(reproducer) = &mut result.reproducer {
                reproducer.archive = copy(&reproducer.archive).unwrap_or_default();
            }
            if let Some(search) = &result.search {
                complain(searches::adopt(search, folder, night));
            }
        }
    }
}

/// Copies a file that a shard's journal names, and returns the path of the copy in the night.
fn copied(file: &str, from: &Path, to: &Path, night: &Path) -> Option<String> {
    let file = folders::inside(from, file)?;
    if let Err(error) = plain_file::open(&file).and_then(|it| folders::copy(it, to)) {
        text::note(format_args!("cannot copy {}: {error}", file.display()));
        return None;
    }
    for extension in folders::PAGES.map(|it| it.0) {
        let page = file.with_extension(extension);
        let _ =
            plain_file::open(&page).and_then(|it| folders::copy(it, &to.with_extension(extension)));
    }
    Some(to.strip_prefix(night).ok()?.display().to_string())
}

/// Returns the rows of the whole night, in the order in which one machine would have them. Of
/// several tries of a self-test the last one counts, so the worst of the shards' last tries is put
/// there.
pub(crate) fn rows(shards: &[&NightJournal], matrix: &Matrix) -> Vec<Record> {
    let (mut earlier_tries, mut last_tries, mut runs) = (Vec::new(), Vec::new(), Vec::new());
    for journal in shards {
        let shard = journal.header.shard;
        let (tries, others): (Vec<Record>, Vec<Record>) =
            journal.rows_so_far().into_iter().partition(|row| row.kind == StepReason::SelfTest);
        runs.extend(others);
        let named =
            |row: Record| Record { label: format!("shard-{}.{}", shard.number, row.label), ..row };
        let mut tries = tries.into_iter().map(named);
        last_tries.extend(tries.next_back());
        earlier_tries.extend(tries);
    }
    last_tries.sort_by_key(|row| row.outcome);
    let places = matrix.places();
    runs.sort_by_cached_key(|row| {
        let round = if let Role::Round { number } = row.step.role { Some(number) } else { None };
        (row.kind == StepReason::Matrix, round, places.get(&*row.label).copied())
    });
    earlier_tries.into_iter().chain(last_tries).chain(runs).collect()
}

fn stands_for_missing(excluded: &Excluded, parts: Shard, counted: &[ShardNight]) -> bool {
    let own = excluded.shard.journal.header.shard;
    own.of == parts.of && counted.iter().all(|it| it.journal.header.shard != own)
}

/// Returns a row for each of the parts that is missing or did not end.
fn lacking(parts: Shard, counted: &[ShardNight], excluded: &[Excluded]) -> Vec<Record> {
    let row = |shard: Shard| {
        let instead = excluded.iter().filter(|it| it.shard.journal.header.shard == shard);
        let instead: Vec<String> = instead.map(Excluded::sentence).collect();
        let reason = match counted.iter().map(|it| &it.journal).find(|it| it.header.shard == shard)
        {
            None if instead.is_empty() => {
                format!("shard {shard} is missing, so its results are unknown")
            }
            None => format!("shard {shard} is missing: {}", instead.join("; ")),
            Some(journal) if journal.over.is_none() => format!(
                "shard {shard} did not finish: {} completed, the other results are unknown",
                text::words::counted(journal.rows.len(), "step")
            ),
            Some(_) => return None,
        };
        Some(Record::missing(
            format!("shard-{}-of-{}", shard.number, shard.of),
            StepReason::Shard,
            reason,
        ))
    };
    parts.all().filter_map(row).collect()
}

#[cfg(test)]
mod tests;
