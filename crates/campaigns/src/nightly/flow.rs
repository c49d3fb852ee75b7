//! A nightly run from its options to its exit code.
//!
//! Each step is in the journal before it runs, so the same command resumes after a reboot.
//!
//! A *night* is one nightly run. Its *journal* is an append-only file of its steps. The *matrix* is
//! the list of tests, and a *cell* is one of them. The *agenda* chooses the most valuable work that
//! fits. *Triage* searches for a bug's reproducer (a small plan that shows it), or reruns that
//! to prove a fix.

use super::{
    clean_up, dry_run, load, migrate,
    records::{
        failing_plans::FailingPlans,
        header::NightHeader,
        nights::{Nights, earlier::Earlier},
        results::Results,
    },
    request::Request,
    scheduling::{agenda::Sources, client_tests, known_bugs, night::Night, open_bugs, preparation},
    settings::{NightlyOptions, ParsedSettings, cells, matrix::Matrix},
    start,
    steps::Steps,
    triage::Triage,
    views::outputs,
};
use crate::{CampaignError, CommandEnd, agenda::Agenda, attempts::Attempts};
use parking_lot::Mutex;
use run::interrupt::Interrupt;
use std::sync::Arc;
use targets::undo::heal;

/// Runs a night, or resumes the last one.
pub fn run(options: &NightlyOptions, parsed: &ParsedSettings) -> Result<CommandEnd, CampaignError> {
    let attempts = Attempts::new()?;
    let (request, matrix) = Request::accept(options, parsed)?;
    if options.dry_run {
        return dry_run::list(&request, matrix);
    }

    // Undo the faults that a killed tester left behind, then load the state and plan the work.
    heal::before_a_run()?;
    let nights = Nights::open(&options.out)?;
    let mut results = begin_or_resume(&request, matrix, &nights)?;
    let triage = options.triage.then(|| prepare_triage(&request, &mut results));
    let agenda = plan_tests(&request, &mut results, triage.as_ref(), attempts.interrupt())?;
    outputs::write(&results)?;

    // Run the tests and triage until the time is used up, or a signal arrives.
    let steps = Steps::new(&results, &request.targets, attempts.children(), &options.runs_dir);
    let results = Arc::new(Mutex::new(results));
    Night::new(&steps, &results, agenda, triage.as_ref()).run(&attempts)?;

    // After an interrupt the journal stays open, so that the night can be resumed.
    let mut results = results.lock();
    if !attempts.children().are_interrupted() {
        finish(&mut results, options)?;
    }
    report(&results, options)
}

/// Returns the results of the nightly run that is resumed, or of a new one, with its matrix.
fn begin_or_resume(
    request: &Request<'_>,
    matrix: Matrix,
    nights: &Nights,
) -> Result<Results, CampaignError> {
    let options = request.options;
    migrate::hide_in_saved_plans(&FailingPlans::of(nights.path()))?;
    let stored = load::with_issues(nights.path(), &options.settings.known_issues)?;
    clean_up::before(nights.path(), &stored.store.bugs, options.disk_limit);

    let mut header = NightHeader::of_options(options, request.seed);
    header.server_settings = request.targets.server_settings();
    header.proven = known_bugs::proven(&stored.store.bugs, &request.targets);
    let mut results = start::begin(options, nights, header, stored, || request.builds(&matrix))?;

    // A resumed night keeps its stored seed and its choice of sweep, which may give a different matrix.
    let header = request.with_commands(&results.journal.header);
    results.matrix = if header.seed == request.seed && header.settings == options.settings {
        matrix
    } else {
        cells::combine(&header.settings, header.seed, request.parsed)?
    };
    Ok(results)
}

/// Returns the agenda of the tests that are left, and notes in the results which cannot run.
fn plan_tests(
    request: &Request<'_>,
    results: &mut Results,
    triage: Option<&Triage>,
    interrupt: &Interrupt,
) -> Result<Agenda, CampaignError> {
    let header = request.with_commands(&results.journal.header);
    client_tests::fit(results, interrupt);
    preparation::arrange(&mut results.matrix, &header, &Earlier::of(&results.past));
    let failing = FailingPlans::of(results.nights());
    let triaged_plans =
        triage.map_or_default(|triage| triage.covered_plans(results, &request.targets));
    let sources = Sources {
        header: &header,
        rows: &results.journal.rows,
        matrix: &results.matrix,
        targets: &request.targets,
        past: &results.past,
        bugs: &results.store.bugs,
        failing: &failing,
        parsed: request.parsed,
        triaged_plans: &triaged_plans,
    };
    let (mut agenda, skipped) = sources.agenda()?;
    results.skipped = skipped;
    results.crowding = preparation::set_jobs(&mut agenda, &results.matrix, request.options);
    Ok(agenda)
}

/// Sets up triage with the baseline, a build thought to be good on which reproducers also run. An
/// unusable baseline is left out, with a warning now and a note in the summary.
fn prepare_triage(request: &Request<'_>, results: &mut Results) -> Triage {
    let baseline = request.baseline().unwrap_or_else(|sentence| {
        results.notes.push(sentence);
        None
    });
    Triage::new(&results.folder, baseline)
}

/// Closes the journal of a nightly run that was not interrupted.
fn finish(results: &mut Results, options: &NightlyOptions) -> Result<(), CampaignError> {
    for row in open_bugs::untested(results) {
        results.journal.ended(row)?;
    }
    results.close_quiet_bugs()?;
    results.journal.is_over()?;
    clean_up::after(results, options.disk_limit);
    Ok(())
}

/// Writes the outputs and prints the table.
fn report(results: &Results, options: &NightlyOptions) -> Result<CommandEnd, CampaignError> {
    let summary = outputs::publish(results, options.github_annotations)?;
    if summary.over.is_none() {
        let progress = summary.tally.progress(None, "runs");
        let sentence = format!("{progress}; rerun the same command to resume");
        return Err(CampaignError::Interrupted(sentence));
    }
    Ok(summary.end(results.codes))
}
