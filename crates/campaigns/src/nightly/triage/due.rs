//! [`Due`]: one bug that the scheduler hands to triage, with its target and time allowance.
//!
//! *Triage* searches for a bug's reproducer (a small plan that shows it), or reruns that to prove a
//! fix. A *search* shrinks a failed plan, and can continue over several nightly runs (*nights*).

use super::searches;
use crate::{
    CampaignError,
    ledger::Record,
    nightly::{
        records::{
            bugs::{Bug, Search, Triaged},
            folders,
        },
        settings::{NightSettings, Origin},
    },
};
use run_directory::RunDirectory;
use std::{path::Path, time::Duration};

/// A bug whose turn it is on one target.
#[derive(Debug)]
pub struct Due {
    pub bug: Bug,
    /// The target in tonight's settings.
    pub origin: Origin,
    /// The name of that target.
    pub target: String,
    /// The results of tonight's runs that showed the bug there, the quickest to show it first.
    pub rows: Vec<Record>,
    /// The time allowed. If it is zero, the search is only prepared for the next nightly run.
    pub time: Duration,
}

impl Due {
    /// Returns the work on a bug, with no time allotted yet.
    pub fn new(bug: &Bug, origin: Origin, rows: Vec<Record>, settings: &NightSettings) -> Self {
        let target = settings.target_name(origin.number);
        Self { bug: bug.clone(), origin, target, rows, time: Duration::ZERO }
    }

    /// Returns the initial result, which names the bug and the target and has no attempts yet.
    pub fn first_result(&self) -> Triaged {
        let Self { bug, target, .. } = self;
        let suffix = if bug.targets.len() > 1 { format!(".{target}") } else { String::new() };
        Triaged {
            label: format!("triage.{}{suffix}", bug.key),
            key: bug.key.clone(),
            target: target.clone(),
            identity: bug.shown.found.undeclared_identity().clone(),
            title: bug.shown.found.title.clone(),
            rechecked_plan: bug.plan().map(|plan| plan.id.clone()),
            ..Triaged::default()
        }
    }

    /// Returns the run that showed it soonest tonight.
    pub fn row(&self) -> Option<&Record> {
        self.rows.first()
    }

    /// Returns true if no test has shown it tonight, so that its reproducer may prove a fix.
    pub fn is_proof(&self) -> bool {
        self.rows.is_empty() && self.bug.plan().is_some()
    }

    /// Returns an earlier night's search, if it is unfinished, still has its files, and is not the
    /// one that produced the current reproducer.
    pub(super) fn earlier_search(&self, night: &Path) -> Option<Search> {
        let search_of_reproducer = self.bug.plan().map(|plan| &plan.search);
        let can_go_on = |search: &Search| {
            let gave_reproducer = Some(&search.folder) == search_of_reproducer;
            !search.is_over && !gave_reproducer && searches::folder(search, night).is_some()
        };
        self.bug.search.clone().filter(can_go_on)
    }

    /// Begins a search from one of tonight's runs. Its hints about what triggers the bug come from
    /// all of the bug's failures, and not only from this run.
    pub(super) fn search_from(&self, row: &Record, night: &Path) -> Result<Search, CampaignError> {
        let gone = || CampaignError::Unsuited("its run is gone".into());
        let run = row.run.as_ref().and_then(|run| folders::inside(night, run)).ok_or_else(gone)?;
        let found = row.findings.iter().find(|found| self.bug.goes_by(found)).ok_or_else(gone)?;
        let mut search =
            searches::begin(found.undeclared_identity(), &RunDirectory::at(run), night)?;
        if let Some(clue) = &mut search.wanted.clue {
            clue.trigger = self.bug.diagnosis(&[]).trigger.or(clue.trigger);
            clue.preceded_by = self.bug.shown.failures.suspects();
        }
        Ok(search)
    }
}
