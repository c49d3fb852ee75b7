//! `nightly`: runs a night of tests in a time budget, for CI and for machines that are idle at
//! night.
//!
//! In: flags, `nightly.toml`, and the results of earlier nights. Out: a table, one exit code, and
//! in the night's folder `summary.json`, `summary.md`, `junit.xml` and an archive of every run that
//! was not valid. The order: the self-test, because a tester that catches nothing tonight must call
//! nothing valid; plans that failed in earlier nights; the matrix; rounds. A failure does not end
//! the night. Every step is in the journal first, so that the same command continues after a reboot.

mod agenda;
#[cfg(test)]
mod agenda_tests;
mod annotations;
mod blame;
mod classify;
mod dry_run;
mod earlier;
mod failing_plans;
mod folders;
mod found;
pub(crate) mod fuzzed;
mod goals;
mod ignored_flags;
pub(crate) mod journal;
mod junit;
mod known;
#[cfg(test)]
mod ledger_tests;
mod left_out;
mod markdown;
pub mod matrix;
mod merge;
mod night;
mod nights;
mod outcome;
mod retention;
mod rounds;
mod second_check;
mod settings;
mod situations;
mod steps;
mod summary;
mod swept;
mod table;
mod usage;

#[expect(deprecated, reason = "released paths")]
pub use crate::compat::{Merging, Nightly, command, known_crashes, merge};
pub use merge::{MergeOptions, merge_shards};
#[doc(hidden)]
pub use settings::ChosenSettings;
pub use settings::{NightSettings, Span};

use crate::{
    CampaignError, CommandEnd, ExitCodes,
    attempts::Attempts,
    executor::Executor,
    fuzz::Fix,
    ledger::{Policy, Tolerated},
    plural::counted,
    spare_jobs,
};
use agenda::Agenda;
use earlier::Earlier;
use failing_plans::FailingPlans;
use histories::Shard;
use journal::{NightHeader, NightJournal};
use matrix::{Matrix, ReadPlan};
use night::Night;
use nights::Nights;
use outcome::SelfTested;
use settings::Keep;
use std::path::{Path, PathBuf};
use steps::Steps;
use targets::heal;
use terminal::progress::Progress;

/// The options of a night.
#[derive(Debug)]
#[non_exhaustive]
#[expect(clippy::struct_excessive_bools, reason = "each is a flag")]
pub struct NightlyOptions {
    /// The settings of the runs.
    pub settings: NightSettings,
    /// True if the user chose some of the settings.
    pub has_chosen: bool,
    /// The seed of all random choices; `None` = drawn.
    pub seed: Option<u64>,
    /// The folder of all nights.
    pub out: PathBuf,
    /// The folder whose `coverage.json` counts the night's runs.
    pub runs_dir: PathBuf,
    /// True to begin a new night even if the last one was interrupted.
    pub fresh: bool,
    /// The part of the night that this machine has.
    pub shard: Shard,
    /// True to report failures in GitHub's form, too.
    pub github_annotations: bool,
    /// The program's exit codes.
    pub exit_codes: ExitCodes,
    /// The known bugs that were declared fixed.
    pub fixed: Vec<String>,
    /// True to list the runs instead of running them.
    pub dry_run: bool,
    /// The number of clusters that run at once.
    #[doc(hidden)]
    pub jobs: usize,
}

impl NightlyOptions {
    /// Returns the options of a whole nightly run with a random seed.
    pub fn new(
        settings: NightSettings,
        out: PathBuf,
        runs_dir: PathBuf,
        exit_codes: ExitCodes,
    ) -> Self {
        let (has_chosen, seed, fresh, shard, github_annotations) = Default::default();
        Self {
            settings,
            has_chosen,
            seed,
            out,
            runs_dir,
            fresh,
            shard,
            github_annotations,
            exit_codes,
            fixed: Vec::new(),
            dry_run: false,
            jobs: 1,
        }
    }
}

/// Runs a night, or continues the last one.
pub fn run(args: &NightlyOptions, read: ReadPlan<'_>) -> Result<CommandEnd, CampaignError> {
    let settings = args.settings.clone();
    let attempts = &Attempts::new()?;

    let seed = args.seed.unwrap_or_else(|| u64::from(rand::random::<u32>()));
    // Settings that cannot be run are refused before any file is created.
    let mut matrix = matrix::combine(&settings, seed, read)?;
    args.fixed.iter().try_for_each(|bug| Fix::registered(bug).map(drop))?;
    for (target, flags) in matrix::ignored_by_sweep(&settings) {
        terminal::note(format_args!(
            "warning: the sweep ignores {} in the target {target:?}; a matrix (sweep = false) does not",
            flags.join(", ")
        ));
    }
    swept::overridden_settings(&settings, read).iter().for_each(terminal::note);
    ignored_flags::warnings(&settings).iter().for_each(terminal::note);
    let mut moot: Vec<_> = matrix.cells.iter().flat_map(|it| it.plan.request_warnings()).collect();
    moot.sort();
    moot.dedup();
    for warning in moot {
        terminal::note(format_args!("warning: in some runs, {warning}"));
    }
    if matrix.rounds.iter().flat_map(rounds::Series::cells).any(|it| it.plan.execution.is_watched())
    {
        terminal::note("warning: with --live or --metrics, each round starts a new cluster");
    }
    if args.dry_run {
        return list(args, seed, matrix, read);
    }
    heal::before_a_run()?;
    let nights = Nights::open(&args.out)?;
    crate::compat::note_unused_corpus(nights.path());
    let (path, journal) = begin(args, &nights, seed, settings)?;
    let header = &journal.header;
    if (header.seed, &header.settings) != (seed, &args.settings) {
        matrix = matrix::combine(&header.settings, header.seed, read)?;
    }
    let (earlier, failing) =
        (Earlier::read(&nights.before(&path)), FailingPlans::of(nights.path()));
    arrange(&mut matrix, header, &earlier);
    let mut agenda = Agenda::new((header, &journal.rows), &matrix, (&earlier, &failing), read)?;
    set_jobs(&mut agenda, &matrix, args);
    let self_tested = SelfTested::of_this_binary(header.settings.self_test_extent());
    let reused = self_tested.as_ref().and_then(|it| earlier.reusable(it));
    let reused = reused.filter(|_| journal.rows.is_empty());
    let steps = Steps {
        night: path,
        children: attempts.children(),
        exit_codes: args.exit_codes,
        failing,
        self_tested,
        keep_all: header.settings.keep == Keep::All,
        retention: retention::Retention::after(&journal.rows).into(),
        known: known::Issues::of(&header.settings, nights.path()),
        runs_dir: args.runs_dir.clone(),
    };
    let policy = Policy { tolerated: Tolerated::KnownBugs, fixed: header.fixed.clone() };
    let (mut ledger, _) = goals::ledger(&journal, &matrix, args.exit_codes);
    let progress = Progress::new();
    let mut night = Night::new(&steps, journal, matrix, agenda, &progress);
    if let Some(row) = reused {
        night.ended(row)?;
    }
    // Each plan says whether it fails fast.
    let ended = night.run(Executor { policy, ..Executor::new(attempts) }, &mut ledger);
    progress.finish();
    ended?;
    night.conclude(&nights, args.github_annotations)
}

/// Prints the steps of a new nightly run, and changes no file.
fn list(
    args: &NightlyOptions,
    seed: u64,
    mut matrix: Matrix,
    read: ReadPlan<'_>,
) -> Result<CommandEnd, CampaignError> {
    let (header, failing) = (new_header(args, seed), FailingPlans::of(&args.out));
    let earlier = Earlier::read(&nights::all_in(&args.out));
    arrange(&mut matrix, &header, &earlier);
    let mut agenda = Agenda::new((&header, &[]), &matrix, (&earlier, &failing), read)?;
    let self_tested = SelfTested::of_this_binary(args.settings.self_test_extent());
    set_jobs(&mut agenda, &matrix, args);
    let reused = Vec::from_iter(self_tested.and_then(|it| earlier.reusable(&it)));
    let forecast = dry_run::Forecast::of(&mut agenda, reused)?;
    forecast.print(&agenda, &matrix, &args.settings);
    if header.shard.is_whole() {
        dry_run::warn_of_untested(&forecast.rows, &header.settings);
    }
    Ok(CommandEnd::Judged(judge::RunVerdict::Valid))
}

/// Gives the agenda its jobs, and tells the user if there must be fewer or could be more.
fn set_jobs(agenda: &mut Agenda, matrix: &Matrix, args: &NightlyOptions) {
    match agenda.set_jobs(args.jobs, matrix) {
        Some(reason) if args.jobs > 1 => {
            terminal::note(format_args!("warning: using 1 job, not {}: {reason}", args.jobs));
        }
        None if matrix.cells_and_rounds().count() > args.jobs => {
            spare_jobs::note(args.jobs, args.settings.real_target().is_some());
        }
        _ => {}
    }
}

/// Keeps this shard's cells, puts those first that earlier runs neglected, and prints their kind.
fn arrange(matrix: &mut Matrix, header: &NightHeader, earlier: &Earlier) {
    matrix.keep(header.shard);
    matrix.least_tried_first(header.seed, &earlier.tried);
    matrix.longest_waiting_first(|label| earlier.last_run(label));
    let count = matrix.cells.iter().filter(|it| !swept::is_random(&it.label)).count();
    let tests = match header.settings.sweep {
        Some(true) if !matrix.rounds.is_empty() => {
            format!("the sweep of {}, and rounds on a long-lived cluster", counted(count, "plan"))
        }
        Some(true) => format!("the sweep of {}, then random combinations", counted(count, "plan")),
        _ => format!("a matrix of {}", counted(count, "plan")),
    };
    terminal::result(format_args!("{} s for {tests}", header.settings.budget.ms / 1_000));
}

fn new_header(args: &NightlyOptions, seed: u64) -> NightHeader {
    let mut header = NightHeader::now(seed, args.settings.clone());
    (header.shard, header.fixed) = (args.shard, args.fixed.clone());
    header
}

/// Returns the last night if it was interrupted, otherwise a new one.
fn begin(
    args: &NightlyOptions,
    nights: &Nights,
    seed: u64,
    mut settings: NightSettings,
) -> Result<(PathBuf, NightJournal), CampaignError> {
    let interrupted = if args.fresh { None } else { nights.interrupted()? };
    let Some((path, journal)) = interrupted else {
        let (path, journal) = nights.begin(new_header(args, seed))?;
        let part =
            if args.shard.is_whole() { String::new() } else { format!(", shard {}", args.shard) };
        terminal::result(format_args!("seed {seed}{part}, nightly run {}", shown(&path)));
        return Ok((path, journal));
    };
    let header = &journal.header;
    let has_chosen = args.has_chosen;
    // A night of an older version goes on with its matrix.
    if header.settings.sweep.is_none() {
        settings.sweep = None;
    }
    // The user decides what is run, not a folder, which may be somebody else's.
    let starts =
        |it: &NightSettings| (it.axes().map(|axis| axis.1.to_vec()), it.known_issues.clone());
    let other = starts(&settings) != starts(&header.settings)
        || (has_chosen && settings != header.settings);
    let other = other || args.shard != header.shard || args.fixed != header.fixed;
    if other || args.seed.is_some_and(|it| it != header.seed) {
        return Err(CampaignError::OtherCampaign(format!(
            "the nightly run that started at {} in {} was interrupted and had different settings: \
             resume it with its original flags, or pass --fresh to start a new one",
            header.began,
            shown(&path)
        )));
    }
    let done = counted(journal.rows.len(), "step");
    terminal::result(format_args!(
        "seed {}, nightly run {}: resuming after an interruption, {done} done",
        header.seed,
        shown(&path)
    ));
    for label in &journal.interrupted {
        terminal::note(format_args!("{label} was interrupted and will run again"));
    }
    Ok((path, journal))
}

/// Formats a path as a person would type it.
fn shown(path: &Path) -> String {
    let here = std::env::current_dir().unwrap_or_default();
    path.strip_prefix(here).unwrap_or(path).display().to_string()
}
