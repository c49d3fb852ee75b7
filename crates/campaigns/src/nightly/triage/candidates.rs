//! Derives *candidates*, the plans that may become a bug's reproducer, from its failed runs.
//!
//! A failed plan that is cut after its failure needs no search. A plan that only repeats the event
//! which the evidence blames is less likely to fail, but much shorter. Each step runs the candidate
//! that is expected to fail soonest.

use super::{Case, searches};
use crate::{
    CampaignError,
    ledger::Record,
    nightly::records::{
        bugs::{Candidate, CandidateForm, Search},
        folders,
    },
    shrink::{self, Deadline},
    statistics::Runs,
};
use plan::Plan;
use run_directory::RunDirectory;
use std::path::Path;

/// So many of tonight's failed runs give candidates, the quickest first.
const RUNS_MAX: usize = 3;

/// Returns the candidates that the bug's record lacks. `night` is tonight's directory.
pub fn new(case: &Case, night: &Path) -> Result<Vec<Candidate>, CampaignError> {
    let known = &case.bug.follow_up.candidates;
    let mut all = Vec::new();
    let mut error = None;
    for row in case.failed_tests().take(RUNS_MAX) {
        let source = format!("{}/{}", case.night, row.label);
        if known.iter().any(|candidate| candidate.source == source) {
            continue;
        }
        match search_from(case, row, night) {
            Ok(search) => all.extend(of_search(&search, &source, night)),
            Err(reason) => error = Some(reason),
        }
    }
    // An earlier release, or a cache, has kept only the search.
    if let Some(search) = case.search_for_plan()
        && known.iter().chain(&all).all(|candidate| candidate.search.folder != search.folder)
    {
        all.extend(of_search(search, "", night));
    }
    // The runs of one bug mostly blame the same event, so one such plan is enough.
    let is_trigger = |candidate: &Candidate| candidate.form == CandidateForm::Trigger;
    let mut has_trigger = known.iter().any(|own| is_trigger(own) && has_files(own, night));
    all.retain(|own| !is_trigger(own) || !std::mem::replace(&mut has_trigger, true));
    match error {
        Some(error) if all.is_empty() && known.is_empty() => Err(error),
        _ => Ok(all),
    }
}

/// Returns the candidate that is expected to fail soonest, among the record's and the `new` ones.
pub fn best(case: &Case, new: &[Candidate], night: &Path) -> Option<Candidate> {
    let all = case.bug.follow_up.candidates.iter().chain(new);
    let usable = all.filter(|candidate| has_files(candidate, night));
    let best = usable
        .min_by(|one, other| one.seconds_per_failure().total_cmp(&other.seconds_per_failure()));
    best.cloned()
}

/// Returns the plan of a search in one form, if it has that form.
pub fn plan(search: &Search, form: CandidateForm, night: &Path) -> Option<Plan> {
    let mut failed = Plan::read(&searches::folder(search, night)?.join("plan.json")).ok()?;
    search.wanted.sought.aim(&mut failed);
    let clue = search.wanted.clue.as_ref();
    match form {
        CandidateForm::Cut => Some(shrink::cut(&failed, clue)),
        CandidateForm::Trigger => shrink::trigger_alone(&failed, clue?),
    }
}

fn has_files(candidate: &Candidate, night: &Path) -> bool {
    searches::folder(&candidate.search, night).is_some()
}

fn of_search(search: &Search, source: &str, night: &Path) -> Vec<Candidate> {
    let of_form = |(form, runs)| {
        let seconds = Deadline::within(None).cost(&plan(search, form, night)?, true).as_secs_f64();
        Some(Candidate { search: search.clone(), source: source.into(), form, runs, seconds })
    };
    let forms =
        [(CandidateForm::Cut, Runs::ONE_FAILURE), (CandidateForm::Trigger, Runs::default())];
    forms.into_iter().filter_map(of_form).collect()
}

/// Begins a search from one of tonight's runs. Its hints about what triggers the bug come from all
/// of the bug's failures, and not only from this run.
fn search_from(case: &Case, row: &Record, night: &Path) -> Result<Search, CampaignError> {
    let gone = || CampaignError::Unsuited("its run is gone".into());
    let run = row.run.as_ref().and_then(|run| folders::inside(night, run)).ok_or_else(gone)?;
    let found = row.findings.iter().find(|found| case.bug.goes_by(found)).ok_or_else(gone)?;
    let mut search = searches::begin(found.undeclared_identity(), &RunDirectory::at(run), night)?;
    if let Some(clue) = &mut search.wanted.clue {
        clue.trigger = case.bug.trigger().or(clue.trigger);
        clue.preceded_by = case.bug.shown.failures.suspects();
    }
    Ok(search)
}
