//! `nightly merge`: makes one night of the shards that several machines ran.
//!
//! In: the folders of the shards, of which only the journal must be there. Out: one more night in
//! the folder of nights, with the files, the table and the exit code of a night that one machine
//! ran, by the same rules. So the next shards, if they begin with this folder, know which plans
//! failed and which cells were tried least. A shard that is missing or did not end is a row of its
//! own, which is unknown. Paths in a journal are another machine's, and are followed only within
//! the shard's folder.

use super::{
    earlier::Earlier,
    failing_plans::FailingPlans,
    folders,
    journal::NightJournal,
    left_out::LeftOut,
    matrix::{self, Matrix, ReadPlan},
    night::publish,
    nights::{JOURNAL, Nights},
    outcome::{NightRow, StepReason},
    retention::Retention,
    settings::NightSettings,
    summary::Summary,
    swept::round_number,
};
use crate::{
    CampaignError, CommandEnd, ExitCodes,
    coverage::CoverageMap,
    merged_shards,
    plural::counted,
    seed_shards::{self, SeedRecord},
};
use histories::Shard;
use run_directory::latest::follow;
use run_directory::plain_file::{self, Fresh};
use std::{
    io,
    path::{Path, PathBuf},
};
use terminal::complain;

/// The options of a merge.
#[derive(Debug)]
#[non_exhaustive]
pub struct MergeOptions {
    /// The folders of the shards: a night's, or one of nights, whose latest is meant.
    pub shards: Vec<PathBuf>,
    /// The folder of nights that gets the whole one.
    pub out: PathBuf,
    /// True to report failures in GitHub's form, too.
    pub github_annotations: bool,
    /// The program's exit codes.
    pub exit_codes: ExitCodes,
}

impl MergeOptions {
    /// Returns the options of a merge without annotations.
    pub fn new(shards: Vec<PathBuf>, out: PathBuf, exit_codes: ExitCodes) -> Self {
        Self { shards, out, github_annotations: false, exit_codes }
    }
}

/// The night of one machine.
#[derive(Debug)]
struct ShardNight {
    folder: PathBuf,
    journal: NightJournal,
}

impl ShardNight {
    /// Returns the summary if the shard finished. That of an interrupted one lists no runs as left.
    fn summary(&self) -> Option<Summary> {
        let (shard, over) = (self.journal.header.shard, self.journal.over.as_ref()?);
        Summary::read(&self.folder).filter(|it| it.shard == shard && it.over.as_ref() == Some(over))
    }
}

/// Merges the shards of a night, or those of `fuzz` or `simulate`.
pub fn merge_shards(args: &MergeOptions, read: ReadPlan<'_>) -> Result<CommandEnd, CampaignError> {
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
            Ok(Some(journal)) => shards.push(ShardNight { folder, journal }),
            _ if has_seeds => {}
            Ok(None) => {
                terminal::note(format_args!("skipped: {} is missing or empty", file.display()));
            }
            Err(failure) => rejected.push(failure),
        }
    }
    // A rejected journal may hold a failure, so it is skipped only if it counts as a missing shard.
    let lacks_a_shard = shards.iter().any(|it| it.journal.header.shard.of as usize > shards.len());
    for failure in rejected {
        if !lacks_a_shard {
            return Err(failure);
        }
        terminal::note(format_args!("skipped: {failure}"));
    }
    shards.sort_by_key(|shard| shard.journal.header.shard);
    let Some(first) = shards.first() else {
        return seed_shards::merge(of_seeds, &args.out).map(CommandEnd::Judged);
    };
    if !of_seeds.is_empty() {
        return Err(CampaignError::OtherCampaign(
            "these directories mix shards of nightly with shards of fuzz or simulate: merge each kind separately".into(),
        ));
    }
    refuse_other_nights(&shards)?;
    let mut header = first.journal.header.clone();
    header.shard = Shard::default();
    let began = shards.iter().map(|shard| shard.journal.header.began.clone()).min();
    header.began = began.unwrap_or_default();
    let mut matrix = matrix::combine(&header.settings, header.seed, read)?;
    let nights = Nights::open(&args.out)?;
    let (night, mut journal) = nights.begin(header)?;
    let (failing, mut retention) = (FailingPlans::of(nights.path()), Retention::default());
    for shard in &mut shards {
        let of = &shard.journal.header;
        let identity = format!("{} {} {}", of.began, of.seed, of.shard);
        let earlier = merged_shards::note(nights.path(), &identity, Some(&night))?;
        nights.set_aside(&earlier)?;
        if let Some(Some(mut coverage)) = complain(CoverageMap::read(&shard.folder)) {
            complain(coverage.clone().save(&night));
            if earlier.is_empty() {
                complain(coverage.save(nights.path()));
            }
        }
        for row in &mut shard.journal.rows {
            let failing = retention.add(row).is_repeated.then_some(&failing);
            adopt(row, &shard.folder, &night, failing);
        }
    }
    let left_out = LeftOut::of(shards.iter().filter_map(ShardNight::summary).collect(), &matrix);
    matrix.least_tried_first(journal.header.seed, &Earlier::read(&nights.before(&night)).tried);
    let journals: Vec<&NightJournal> = shards.iter().map(|shard| &shard.journal).collect();
    for label in journals.iter().flat_map(|journal| &journal.interrupted) {
        journal.begun(label)?;
    }
    for row in rows(&journals, &matrix) {
        journal.ended(row)?;
    }
    journal.is_over()?;
    let not_run = left_out.apply(&journal.rows, &mut matrix);
    let summary = Summary::of(&journal, &matrix, not_run, &nights.all(), args.exit_codes);
    publish(&summary, &night, args.github_annotations)?;
    Ok(summary.end(args.exit_codes))
}

/// Refuses folders that are not of one night, and a shard that is named twice.
fn refuse_other_nights(shards: &[ShardNight]) -> Result<(), CampaignError> {
    for pair in shards.windows(2) {
        let [one, other] = [&pair[0], &pair[1]];
        let (a, b) = (&one.journal.header, &other.journal.header);
        let [one, other] = [one.folder.display(), other.folder.display()];
        // Each machine may have a budget of its own.
        let shared = [a, b].map(|it| {
            let settings = NightSettings { budget: a.settings.budget, ..it.settings.clone() };
            (it.seed, settings, it.shard.of, &it.tool_version, &it.fixed)
        });
        if shared[0] != shared[1] {
            return Err(CampaignError::OtherCampaign(format!(
                "{one} and {other} are not shards of the same nightly run: version, seed, settings and N of --shard I/N must match"
            )));
        }
        if a.shard == b.shard {
            return Err(CampaignError::OtherCampaign(format!(
                "{one} and {other} are both shard {} of the nightly run: pass only one of them",
                a.shard
            )));
        }
    }
    Ok(())
}

/// Copies the files of a shard's run that a night keeps outside of its run directories, and changes
/// the row so that it names the copies. Its plan goes to `failing`.
fn adopt(row: &mut NightRow, from: &Path, night: &Path, failing: Option<&FailingPlans>) {
    let run = row.run.take().and_then(|run| folders::inside(from, &run));
    if let Some(plan) = run.map(|run| run.join("plan.json")).filter(|plan| plan.is_file())
        && row.kind == StepReason::Matrix
        && let Some(failing) = failing
    {
        complain(failing.keep(&plan, &row.plan_name(), row.outcome));
    }
    let Some(archive) = row.archive.take().and_then(|it| folders::inside(from, &it)) else {
        return;
    };
    let Some(to) = complain(folders::archive(night, &row.label)) else { return };
    let copy = || {
        let mut source = plain_file::open(&archive)?;
        let mut copied = Fresh::next_to(&to)?;
        io::copy(&mut source, &mut copied)?;
        copied.keep(&to)
    };
    match copy() {
        Ok(()) => row.archive = to.strip_prefix(night).ok().map(|it| it.display().to_string()),
        Err(error) => terminal::note(format_args!("cannot copy {}: {error}", archive.display())),
    }
}

/// Returns the rows of the whole night, in the order in which one machine would have them. Of
/// several tries of a self-test the last one counts, so the worst of the shards' last tries is put
/// there.
pub(super) fn rows(shards: &[&NightJournal], matrix: &Matrix) -> Vec<NightRow> {
    let (mut earlier_tries, mut last_tries, mut runs) = (Vec::new(), Vec::new(), Vec::new());
    for journal in shards {
        let shard = journal.header.shard;
        let (tries, others): (Vec<NightRow>, Vec<NightRow>) =
            journal.rows.iter().cloned().partition(|row| row.kind == StepReason::SelfTest);
        runs.extend(others);
        let named = |row: NightRow| NightRow {
            label: format!("shard-{}.{}", shard.number, row.label),
            ..row
        };
        let mut tries = tries.into_iter().map(named);
        last_tries.extend(tries.next_back());
        earlier_tries.extend(tries);
    }
    last_tries.sort_by_key(|row| row.outcome);
    let place = |row: &NightRow| matrix.cells.iter().position(|cell| cell.label == row.label);
    runs.sort_by_cached_key(|row| {
        (row.kind == StepReason::Matrix, round_number(&row.label), place(row))
    });
    let lacking = lacking(shards);
    earlier_tries.into_iter().chain(last_tries).chain(runs).chain(lacking).collect()
}

/// Returns a row for each shard that is missing or did not end.
fn lacking(shards: &[&NightJournal]) -> Vec<NightRow> {
    let Some(header) = shards.first().map(|journal| &journal.header) else { return Vec::new() };
    let row = |shard: Shard| {
        let reason = match shards.iter().find(|journal| journal.header.shard == shard) {
            None => format!("shard {shard} is missing, so its results are unknown"),
            Some(journal) if journal.over.is_none() => format!(
                "shard {shard} did not finish: {} completed, the other results are unknown",
                counted(journal.rows.len(), "step")
            ),
            Some(_) => return None,
        };
        let label = format!("shard-{}-of-{}", shard.number, shard.of);
        let command = format!("jepsen-tikv nightly --seed {} --shard {shard} …", header.seed);
        Some(NightRow::new(label, StepReason::Shard, command, vec![reason]))
    };
    header.shard.all().filter_map(row).collect()
}

#[cfg(test)]
mod tests {
    use super::{
        super::{
            journal::NightHeader,
            outcome::RunOutcome,
            summary::{
                tests::{row, summary},
                trusted,
            },
        },
        *,
    };
    use judge::RunVerdict;

    fn shard(folder: &Path, shard: &str, is_over: bool, rows: &[NightRow]) -> NightJournal {
        let path = folder.join(shard.replace('/', "-"));
        let mut header = NightHeader::now(7, NightSettings::default());
        header.shard = shard.parse().expect("a shard");
        let mut journal = NightJournal::create(&path, header).expect("begun");
        for row in rows {
            journal.ended(row.clone()).expect("noted");
        }
        if is_over {
            journal.is_over().expect("noted");
        }
        journal
    }

    #[test]
    fn shards_are_judged_by_the_rules_of_one_night() {
        let folder = tempfile::tempdir().expect("a folder");
        let test = |outcome, code| row("self-test-1", StepReason::SelfTest, outcome, Some(code));
        let (passed, escaped) = (test(RunOutcome::Valid, 0), test(RunOutcome::Unknown, 1));
        let run = |label, outcome, code| row(label, StepReason::Matrix, outcome, Some(code));
        let (valid, invalid) = (run("a", RunOutcome::Valid, 0), run("b", RunOutcome::Invalid, 1));
        let one = shard(folder.path(), "1/3", true, &[passed.clone(), valid]);
        let said = |shards: &[&NightJournal]| {
            let summary = summary(rows(shards, &Matrix::default()));
            let last = summary.rows.last().expect("a row").clone();
            (summary.end(ExitCodes::EXAMPLE), trusted(&summary.rows), last)
        };

        let two = shard(folder.path(), "2/3", true, &[escaped.clone(), passed.clone()]);
        let (exit, is_trusted, last) = said(&[&one, &two]);
        assert_eq!((exit, is_trusted), (CommandEnd::Judged(RunVerdict::Unknown), true));
        assert_eq!((last.label.as_str(), last.kind), ("shard-3-of-3", StepReason::Shard));
        assert!(last.reason().starts_with("shard 3/3 is missing"), "{}", last.reason());

        let three = shard(folder.path(), "3/3", true, std::slice::from_ref(&passed));
        assert_eq!(
            said(&[&one, &two, &three]).0,
            CommandEnd::Judged(RunVerdict::Valid),
            "a shard may be empty"
        );
        drop(three);
        std::fs::remove_file(folder.path().join("3-3")).expect("removed");
        let three = shard(folder.path(), "3/3", false, &[passed, invalid]);
        let (exit, _, last) = said(&[&one, &two, &three]);
        assert_eq!(
            exit,
            CommandEnd::Judged(RunVerdict::Invalid),
            "what was found counts, though the shard did not end"
        );
        assert!(
            last.reason().starts_with("shard 3/3 did not finish: 2 steps"),
            "{}",
            last.reason()
        );

        std::fs::remove_file(folder.path().join("2-3")).expect("removed");
        let two = shard(folder.path(), "2/3", true, &[escaped]);
        assert!(!said(&[&two, &one]).1, "no machine speaks for another's self-test");
    }
}
