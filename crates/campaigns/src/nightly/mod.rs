//! `nightly`: runs a night of tests in a time budget, for CI and for machines that are idle at
//! night.
//!
//! In: flags, `nightly.toml`, and the results of earlier nights. Out: a table, one exit code, and
//! in the night's folder `index.html`, `summary.json`, `summary.md`, `junit.xml` and an archive of every run that
//! was not valid. The order: the self-test, because a tester that catches nothing tonight must call
//! nothing valid; then what the agenda hands out, and the triage of what failed. A failure does not
//! end the night. Every step is in the journal first, so that the same command continues after a reboot.

pub(crate) mod fuzzed;
#[cfg(test)]
mod ledger_tests;
mod merge;
mod migrate;
pub(crate) mod records;
mod scheduling;
#[cfg(test)]
mod sequence_tests;
mod settings;
mod start;
mod steps;
mod triage;
mod views;

pub use merge::{MergeOptions, merge_shards};
pub use migrate::has_old_secrets;
pub use views::page::{is_artifact, night_at, page_of, write_page};
pub use settings::{ChosenSettings, GivenTarget, NightSettings, NightlyOptions, Span, matrix};

use crate::{CampaignError, CommandEnd, agenda::{Agenda, Series}, attempts::Attempts, executor::Executor, fuzz::Fix, ledger::{Builds, Role, SelfTested}, spare_jobs};
use parking_lot::Mutex;
use records::{failing_plans::FailingPlans, journal::NightHeader, nights::{Nights, Stored, disk_limit, earlier::Earlier}, results::Results};
use scheduling::{agenda::Sources, client_tests, dry_run, known_bugs, night::Night, rotation};
use settings::{matrix::{Matrix, ReadPlan}, named_files, targets::Targets, unused_flags};
use std::{collections::BTreeSet, path::Path, sync::Arc};
use steps::{Steps, evidence::Evidence, issues::Issues};
use targets::undo::heal;
use text::{progress::Progress, words::counted};
use triage::Triage;

fn header_of(args: &NightlyOptions, seed: u64) -> NightHeader {
    let mut header = NightHeader::now(seed, args.settings.clone());
    header.shard = args.shard;
    header.fixed.clone_from(&args.fixed);
    header.disk_limit = args.disk_limit;
    header
}

/// Runs a night, or continues the last one.
pub fn run(args: &NightlyOptions, read: ReadPlan<'_>) -> Result<CommandEnd, CampaignError> {
    let attempts = &Attempts::new()?;
    let seed = args.seed.unwrap_or_else(|| u64::from(rand::random::<u32>()));
    // Settings that cannot be run are refused before any file is created.
    named_files::NamedFiles::of(&args.settings)?;
    reject_unused_baseline(args)?;
    let mut matrix = matrix::combine(&args.settings, seed, read)?;
    args.fixed.iter().try_for_each(|bug| Fix::registered(bug).map(drop))?;
    warn_of_watched_rounds(&matrix);
    let targets = Targets::of(&args.settings, read);
    if args.dry_run {
        return list(args, &header_of(args, seed), (matrix, &targets), read);
    }
    heal::before_a_run()?;
    let nights = Nights::open(&args.out)?;
    migrate::hide_in_saved_plans(&FailingPlans::of(nights.path()))?;
    let mut stored = Stored::read(nights.path())?;
    stored.store.bugs.keep_declared(&args.settings.known_issues);
    if let Some(bytes_max) = args.disk_limit {
        // The end of the night reports what is still over the limit.
        disk_limit::enforce(nights.path(), None, &stored.store.bugs, bytes_max);
    }
    let mut header = header_of(args, seed);
    header.server_settings = targets.server_settings();
    header.proven = known_bugs::proven(&stored.store.bugs, &targets);
    let tonight = || builds(args, &matrix, &targets, read);
    let mut results = start::begin(args, &nights, header, stored, tonight)?;
    let header = results.journal.header.clone();
    let mut whole = header.clone();
    whole.settings = header.settings.with_commands_of(&args.settings);
    if (header.seed, &whole.settings) != (seed, &args.settings) {
        matrix = matrix::combine(&whole.settings, header.seed, read)?;
    }
    client_tests::fit(&mut matrix, header.shard, &results, attempts.interrupt());
    let earlier = Earlier::of(&results.past);
    arrange(&mut matrix, &header, &earlier);
    let (rows, past, failing) =
        (&results.journal.rows, &results.past, &FailingPlans::of(nights.path()));
    let bugs = &results.store.bugs;
    let sources = Sources {
        header: &whole,
        rows,
        matrix: &matrix,
        targets: &targets,
        past,
        bugs,
        failing,
        read,
    };
    let (mut agenda, skipped) = sources.agenda()?;
    let crowding = set_jobs(&mut agenda, &matrix, args);
    let self_tested = SelfTested::of_this_binary(header.settings.self_test_extent());
    let reused =
        self_tested.as_ref().and_then(|it| earlier.reusable(it)).filter(|_| rows.is_empty());
    let triage = triage(args, &mut results, &targets, read);
    results = Results { matrix, skipped, crowding, ..results };
    results.write()?;
    // Each plan says whether it fails fast.
    let executor = Executor { policy: header.policy(), ..Executor::new(attempts) };
    let steps = Steps {
        evidence: Evidence::of(&results.folder, &results.journal),
        known: Issues::of(&header.settings, nights.path()).with_bugs(&results.store.bugs),
        children: attempts.children(),
        exit_codes: args.exit_codes,
        runs_dir: args.runs_dir.clone(),
        header,
        targets,
        self_tested,
        untested: Mutex::default(),
    };
    let results = Arc::new(Mutex::new(results));
    let progress = Progress::new();
    let mut night = Night::new(&steps, &results, agenda, triage, &progress);
    if let Some(row) = reused {
        night.ended(row, None)?;
    }
    let ended = night.run(executor);
    progress.finish();
    ended?;
    night.conclude(args.github_annotations, args.disk_limit)
}

/// Prepares the triage. A baseline that cannot be used is left out, with a warning now and a note in
/// the summary.
fn triage(
    args: &NightlyOptions,
    results: &mut Results,
    targets: &Targets,
    read: ReadPlan<'_>,
) -> Option<Triage> {
    if !args.triage {
        return None;
    }
    let mut triage =
        Triage::new(&results.folder, &results.journal.header, &results.store.bugs, targets);
    if let Some(text) = &args.baseline
        && let Err(sentence) = triage.set_baseline(text, read)
    {
        text::note(format_args!("warning: {sentence}"));
        results.notes.push(sentence);
    }
    Some(triage)
}

fn reject_unused_baseline(args: &NightlyOptions) -> Result<(), CampaignError> {
    let Some(baseline) = &args.baseline else { return Ok(()) };
    if !args.triage {
        return Err(CampaignError::Settings(
            "only triage uses the baseline: remove it, or remove triage = false".into(),
        ));
    }
    if args.settings.budget.ms < triage::LIMIT_MS_MIN {
        return Err(CampaignError::Settings(format!(
            "only triage uses the baseline, and it needs a time limit of {} s or more: raise the \
             limit, or remove the baseline",
            triage::LIMIT_MS_MIN / 1_000
        )));
    }
    unused_flags::reject_in_baseline(baseline)
}

fn warn_of_watched_rounds(matrix: &Matrix) {
    if matrix.rounds.iter().flat_map(Series::planned).any(|it| it.cell.plan.execution.is_watched())
    {
        text::note("warning: with --live or --metrics, each round starts a new cluster");
    }
}

/// Returns the builds that tonight's tests would have.
fn builds(
    args: &NightlyOptions,
    matrix: &Matrix,
    targets: &Targets,
    read: ReadPlan<'_>,
) -> Result<Builds, CampaignError> {
    let (mut all, mut seen) = (Builds::default(), BTreeSet::new());
    for test in matrix.tests().chain(matrix::known_tests(&args.settings, 0, read)?) {
        if seen.insert((targets.subject(&test), test.cell.plan.config.workload.client_words())) {
            all.add(&Builds::of(&targets.builds(&test)));
        }
    }
    Ok(all)
}

/// Prints the steps of a new nightly run, and changes no file.
fn list(
    args: &NightlyOptions,
    header: &NightHeader,
    (mut matrix, targets): (Matrix, &Targets),
    read: ReadPlan<'_>,
) -> Result<CommandEnd, CampaignError> {
    let mut stored = Stored::read(&args.out)?;
    stored.store.bugs.keep_declared(&args.settings.known_issues);
    let Stored { past, store, .. } = &stored;
    let (bugs, failing) = (&store.bugs, &FailingPlans::of(&args.out));
    let earlier = Earlier::of(past);
    arrange(&mut matrix, header, &earlier);
    let self_tested = SelfTested::of_this_binary(args.settings.self_test_extent());
    let rows = Vec::from_iter(self_tested.and_then(|it| earlier.reusable(&it)));
    let mut whole = header.clone();
    whole.settings = args.settings.clone();
    let sources = Sources {
        header: &whole,
        rows: &rows,
        matrix: &matrix,
        targets,
        past,
        bugs,
        failing,
        read,
    };
    let (mut agenda, _) = sources.agenda()?;
    set_jobs(&mut agenda, &matrix, args);
    let forecast = dry_run::Forecast::of(&mut agenda, header, rows)?;
    forecast.print(&matrix, &header.settings);
    if header.shard.is_whole() {
        if let Some(rotation) = rotation::Rotation::of(&mut matrix, header, args.jobs)? {
            text::result(rotation);
        }
        forecast.warn_of_untested(&header.settings);
    }
    Ok(CommandEnd::Judged(judge::RunVerdict::Valid))
}

/// Gives the agenda its jobs, and tells the user if there must be fewer or could be more. Returns
/// a sentence if the machine is too small for them.
fn set_jobs(agenda: &mut Agenda, matrix: &Matrix, args: &NightlyOptions) -> Option<String> {
    let is_tikv = args.settings.real_target().is_some();
    match agenda.set_jobs(args.jobs) {
        Some(reason) if args.jobs > 1 => {
            text::note(format_args!("warning: using 1 job, not {}: {reason}", args.jobs));
        }
        None if matrix.cells_and_rounds().count() > args.jobs => {
            spare_jobs::note(args.jobs, is_tikv);
        }
        _ => {}
    }
    spare_jobs::crowding(agenda.jobs())
}

/// Keeps this shard's cells, puts those first that earlier runs neglected, and prints their kind.
fn arrange(matrix: &mut Matrix, header: &NightHeader, earlier: &Earlier) {
    matrix.keep(header.shard);
    matrix.least_tried_first(header.seed, &earlier.tried);
    matrix.longest_waiting_first(|label| earlier.last_run(label));
    let count =
        matrix.cells.iter().filter(|it| matrix.step_of(&it.label).role != Role::Random).count();
    let tests = match header.settings.sweep {
        Some(true) if !matrix.rounds.is_empty() => {
            format!("the sweep of {}, and rounds on a long-lived cluster", counted(count, "plan"))
        }
        Some(true) => format!("the sweep of {}, then random combinations", counted(count, "plan")),
        _ => format!("a matrix of {}", counted(count, "plan")),
    };
    text::result(format_args!("{} s for {tests}", header.settings.budget.ms / 1_000));
}

/// Formats a path as a person would type it.
fn shown(path: &Path) -> String {
    let here = std::env::current_dir().unwrap_or_default();
    path.strip_prefix(here).unwrap_or(path).display().to_string()
}
