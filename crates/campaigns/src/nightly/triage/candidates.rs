//! Derives *candidates*, the plans that may become a bug's reproducer, from its failed runs.
//!
//! A failed plan that is cut after its failure needs no search. A plan with only its last faults, or
//! with only the event that the evidence blames, is less likely to fail, but much shorter. Each step
//! runs the candidate that is expected to fail soonest.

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
use std::{collections::BTreeSet, path::Path};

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
    let usable = known.iter().filter(|own| has_files(own, night));
    keep_one_of_each_short_form(&mut all, usable.map(|own| own.form).collect());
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
        CandidateForm::LastFaults => shrink::last_faults(&failed, clue?),
    }
}

/// The runs of one bug mostly point to the same faults, so more short plans would only delay the
/// cut ones. `taken` has the forms of the earlier candidates.
fn keep_one_of_each_short_form(new: &mut Vec<Candidate>, mut taken: BTreeSet<CandidateForm>) {
    new.retain(|candidate| candidate.form == CandidateForm::Cut || taken.insert(candidate.form));
}

fn has_files(candidate: &Candidate, night: &Path) -> bool {
    searches::folder(&candidate.search, night).is_some()
}

fn of_search(search: &Search, source: &str, night: &Path) -> Vec<Candidate> {
    let of_form = |(form, runs)| {
        let seconds = Deadline::within(None).cost(&plan(search, form, night)?, true).as_secs_f64();
        Some(Candidate { search: search.clone(), source: source.into(), form, runs, seconds })
    };
    let forms = [
        (CandidateForm::Cut, Runs::ONE_FAILURE),
        (CandidateForm::Trigger, Runs::default()),
        (CandidateForm::LastFaults, Runs::default()),
    ];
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

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{
        attempts::sought,
        nightly::records::failing_plans::FailingPlans,
        shrink::{Clue, SoughtWithClue},
    };
    use CandidateForm::{Cut, LastFaults};
    use plan::config::Config;

    /// Returns the candidates of a run that failed after a minute, with no event to blame.
    fn of_late_failure() -> Vec<Candidate> {
        let mut config = Config { seed: 3, time_ms: 300_000, ..Config::default() };
        config.nemesis.faults = vec!["pause-one".into()];
        let failed = Plan::draw(config).expect("a plan");
        let at_ms = 60_000;
        let begun = failed.faults.iter().filter(|fault| fault.begin_ms <= u64::from(at_ms));
        let clue = Clue { at_ms, lengths_ms: vec![2_000; begun.count()], ..Clue::default() };

        let nights = tempfile::tempdir().expect("a folder");
        let folder = FailingPlans::of(nights.path()).path().join("triage/search");
        std::fs::create_dir_all(&folder).expect("a folder");
        std::fs::write(folder.join("plan.json"), failed.to_json().expect("JSON")).expect("a file");
        let wanted = SoughtWithClue { sought: sought::tests::any(), clue: Some(clue) };
        let search = Search { folder: "search".into(), wanted, is_over: false };
        of_search(&search, "1/standard", &nights.path().join("1"))
    }

    #[test]
    fn the_last_faults_of_a_late_failure_get_a_few_runs_before_the_cut_plan() {
        let [cut, mut short] = of_late_failure().try_into().expect("two candidates");
        assert_eq!([cut.form, short.form], [Cut, LastFaults]);
        assert!(short.seconds_per_failure() < cut.seconds_per_failure());
        short.runs.valid = 3;
        assert!(short.seconds_per_failure() > cut.seconds_per_failure());
    }

    #[test]
    fn only_the_cut_plans_of_further_runs_become_candidates() {
        let forms = |taken: &[CandidateForm]| {
            let mut new = [of_late_failure(), of_late_failure()].concat();
            keep_one_of_each_short_form(&mut new, taken.iter().copied().collect());
            Vec::from_iter(new.iter().map(|candidate| candidate.form))
        };
        assert_eq!(forms(&[]), [Cut, LastFaults, Cut]);
        assert_eq!(forms(&[Cut, LastFaults]), [Cut, Cut]);
    }
}
