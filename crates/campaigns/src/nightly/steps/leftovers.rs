//! What an interrupted or killed nightly run has left: failures without a final row, and the data of
//! dead clusters. The next nightly run records the former and removes the latter.

use super::{evidence::Evidence, issues::Issues, recorder};
use crate::{
    CampaignError, CommandEnd, ExitCodes,
    attempts::{Attempt, held::folder},
    ledger::{Record, RunOutcome},
    nightly::records::{folders, header::NightHeader, results::Results},
};
use judge::{Judging, KeysListed, RunVerdict, Verdict};
use plan::Plan;
use run_directory::{RunDirectory, latest};
use std::{fs, path::Path};
use targets::undo::heal;

/// After a second signal, only a history that takes about a second is checked.
const HURRIED_BYTES_MAX: u64 = 16 << 20;
/// The depth of a job's clusters below `runs`, and of the self-test's runs below its folder.
const DEPTH_MAX: u32 = 8;

/// Judges the runs of a nightly run that were cut short.
pub struct Salvage<'a> {
    pub header: &'a NightHeader,
    pub known: &'a Issues,
    pub codes: ExitCodes,
    pub is_hurried: bool,
}

impl Salvage<'_> {
    /// Returns the row of a run that was cut short, if it had failed by then.
    pub fn failure(&self, begun: &Record, run: &RunDirectory) -> Option<Record> {
        let plan = Plan::read(&run.plan()).ok()?;
        let judged = text::complain(Verdict::read(run)).flatten().or_else(|| self.assess(run))?;
        let (findings, verdict) = (self.known.marked(&begun.step, &plan, &judged), judged.result());
        let mut row = begun.of_run(&plan, run);
        row.exit_code = Some(self.codes.of(CommandEnd::Judged(verdict)).into());
        (row.outcome, row.reasons) = (RunOutcome::of_code(row.exit_code, self.codes), Vec::new());
        let attempt = Attempt { run: run.clone(), judged: Ok(judged), troubles: Vec::new() };
        row.add_verdict(Record::of(&attempt, Some(&plan), findings, &self.header.policy()), &plan);
        row.reasons.push("a signal cut the run short".into());
        (row.outcome == RunOutcome::Invalid).then_some(row)
    }

    /// Only wrong data counts without a verdict: the run could not see whether its cluster recovered.
    fn assess(&self, run: &RunDirectory) -> Option<Verdict> {
        if self.is_hurried && fs::metadata(run.history()).ok()?.len() > HURRIED_BYTES_MAX {
            return None;
        }
        let judged = judge::check_recorded(run, &Judging::default()).ok();
        let mut judged = judged.filter(|it| it.result() == RunVerdict::Invalid)?;
        text::complain(judged.write(&run.verdict(), KeysListed::Remarkable));
        Some(judged)
    }
}

/// Gives each failure of a nightly run that has stopped its final row, plan and archive.
pub fn record_failures(results: &mut Results) -> Result<(), CampaignError> {
    let (night, header) = (results.folder.clone(), results.journal.header.clone());
    let known = Issues::of(&header.settings, night.parent().unwrap_or(&night));
    let known = &known.with_bugs(&results.store.bugs);
    let salvage = Salvage { header: &header, known, codes: results.codes, is_hurried: false };
    let evidence = Evidence::of(&night, &results.journal);
    for begun in results.journal.open.clone().into_values() {
        let run = run_of(&night, &begun.label);
        let failed = Some(begun.clone()).filter(|it| it.outcome == RunOutcome::Invalid);
        let Some(mut row) = failed.or_else(|| salvage.failure(&begun, run.as_ref()?)) else {
            continue;
        };
        if let Some(run) = run.filter(|_| row.archive.is_none()) {
            evidence.keep(&run, &mut row, |_| Ok(()))?;
        }
        text::note(format_args!("{} had failed before the interruption", row.label));
        recorder::ended(results, row)?;
    }
    Ok(())
}

/// Returns the run of a step, unless its link leads out of the step's folder.
fn run_of(night: &Path, label: &str) -> Option<RunDirectory> {
    let folder = Some(folders::run(night, label).ok()?).filter(|it| !it.is_symlink())?;
    let run = fs::canonicalize(latest::follow(&folder.join("latest"))).ok()?;
    run.starts_with(fs::canonicalize(folder).ok()?).then(|| RunDirectory::at(run))
}

/// Removes the data of the clusters that ran when a nightly run stopped. The caller has locked the
/// folder of nights, so none of them has an owner.
pub fn remove_data<'a>(
    night: &Path,
    cut_short: impl Iterator<Item = &'a String>,
) -> Result<(), CampaignError> {
    // A file system of a disk fault may still be mounted there.
    if heal::left_in(night)?.troubles().next().is_some() {
        return Ok(());
    }
    let is_data = |it: &Path| it.ends_with("data") && it.with_file_name("plan.json").is_file();
    for label in cut_short {
        remove_below(&folders::run(night, label)?, DEPTH_MAX, &is_data);
    }
    remove_below(&night.join("runs"), DEPTH_MAX, &folder::is_one);
    Ok(())
}

/// Follows no link. A folder that cannot be removed is harmless.
fn remove_below(parent: &Path, depth: u32, is_meant: &dyn Fn(&Path) -> bool) {
    if depth == 0 || parent.is_symlink() {
        return;
    }
    let entries = fs::read_dir(parent).into_iter().flatten().flatten();
    for path in entries.filter(|it| it.file_type().is_ok_and(|it| it.is_dir())).map(|it| it.path())
    {
        if is_meant(&path) {
            let _ = fs::remove_dir_all(path);
        } else {
            remove_below(&path, depth - 1, is_meant);
        }
    }
}
