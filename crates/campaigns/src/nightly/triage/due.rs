//! [`Due`]: what the scheduler hands to the triage, and the searches with which the work can begin.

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
    /// Tonight's target, and its name.
    pub origin: Origin,
    pub target: String,
    /// The runs that showed it there tonight, the soonest first.
    pub rows: Vec<Record>,
    /// Without any time, its search is only prepared for the next nightly run.
    pub time: Duration,
}

impl Due {
    /// Returns a turn without time.
    pub fn new(bug: &Bug, origin: Origin, rows: Vec<Record>, settings: &NightSettings) -> Self {
        let target = settings.target_name(origin.number);
        Self { bug: bug.clone(), origin, target, rows, time: Duration::ZERO }
    }

    /// Returns its result before the first attempt.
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

    /// Returns the search of an earlier night, if it can go on without the reproducer.
    pub(super) fn earlier_search(&self, night: &Path) -> Option<Search> {
        let found_by = self.bug.plan().map(|plan| &plan.search);
        let can_go_on = |search: &Search| {
            !search.is_over
                && Some(&search.folder) != found_by
                && searches::folder(search, night).is_some()
        };
        self.bug.search.clone().filter(can_go_on)
    }

    /// Begins a search from one of tonight's runs, with the triggers that all failures suggest.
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
