//! Runs raw sequences until a goal is met.
//!
//! A search takes the storage formats in turn. Each turn has a new cluster with its own settings,
//! whose data ages from wave to wave.

use super::{
    Bed, Flag, Format, Library, RawObserver, Sequence, Verb,
    finding::is_slow,
    generate::Generator,
    library::LibraryGenerator,
    runner::{Runner, reading_episodes},
};
use crate::searching::{Bench, Failure, Findings};
use crate::{Totals, Trouble};
use std::time::Duration;

const TURN_MAX: Duration = Duration::from_secs(100);
/// It restarts the stores twice.
const LAST_WAVE_TAKES: Duration = Duration::from_secs(12);
/// The number of sequences in a wave, and in one whose shared steps take seconds.
const WAVE: usize = 12;
const WAVE_MAX: usize = 24;
/// The most sequences that are drawn for each that a wave needs.
const DRAWS_MAX: usize = 8;
/// A search gives up after this many sequences that did not end.
const INCOMPLETE_MAX: u64 = 3 * WAVE_MAX as u64;
/// The same for a library, whose waves have one sequence.
const LIBRARY_INCOMPLETE_MAX: u64 = 6;

/// What to run.
#[derive(Debug, Clone)]
pub enum Goal {
    /// Sequences from a seed, under these formats, for a time.
    Search(u64, Vec<Format>, Duration),
    /// These sequences, and then for a time smaller ones that fail in the same way.
    Replay(Vec<Sequence>, Duration),
}

/// Runs sequences on a cluster.
pub fn run(goal: &Goal, bed: &mut dyn Bed, observer: &mut dyn RawObserver) -> Totals {
    let library = bed.library().map(|library| (library.name, library.version));
    let mut findings = Findings::on(Runner::new(bed, observer));
    let result = match goal {
        Goal::Search(seed, formats, time) => match findings.bench.bed.library() {
            Some(library) => search_library(&mut findings, &library, *seed, formats[0], *time),
            None => search(&mut findings, *seed, formats, *time),
        },
        Goal::Replay(sequences, time) => findings.replay(sequences, *time),
    };
    let elapsed_ms = findings.bench.elapsed().as_millis() as u64;
    let totals = findings.finish().totals;
    Totals {
        elapsed_ms,
        library,
        stopped_by: result.err().map(|it| it.to_string()).or(totals.stopped_by),
        ..totals
    }
}

fn search(
    findings: &mut Findings<Runner<'_>>,
    seed: u64,
    formats: &[Format],
    time: Duration,
) -> Result<(), Trouble> {
    let rounds = time.as_millis().div_ceil(TURN_MAX.as_millis() * formats.len() as u128).max(1);
    let turns = rounds as u32 * formats.len() as u32;
    for (turn, format) in (0..turns).zip(formats.iter().cycle()) {
        let now = findings.bench.elapsed();
        // Every format gets a turn, even if the time is over.
        if findings.bench.should_stop() || now >= time && turn as usize >= formats.len() {
            break;
        }
        let mut generator = Generator::new(seed, turn.into(), findings.bench.bed.is_tikv());
        let mut cluster = generator.cluster(*format);
        // The cluster that the run has started serves as the one with default settings.
        if turn == 0 && turns > 1 {
            cluster.setup.settings.clear();
        }
        let mut explore = |findings: &mut Findings<Runner<'_>>, is_last| {
            let shared = generator.wave(&cluster, is_last);
            let size = match () {
                () if is_last => WAVE / 3,
                () if is_slow(&shared) => WAVE_MAX,
                () => WAVE,
            };
            let drawn = (0..size * DRAWS_MAX).map(|_| generator.sequence(&shared));
            let is_new = |it: &Sequence| !findings.bench.would_crash_again(it);
            let wave: Vec<_> = drawn.filter(is_new).take(size).collect();
            run_wave(findings, &wave, is_last, time)
        };
        findings.bench.discard_data();
        let weights =
            formats.iter().cycle().take(turns as usize).skip(turn as usize).map(|it| weight(*it));
        let share = time.saturating_sub(now) * weight(*format) / weights.sum();
        let until = now + share.saturating_sub(LAST_WAVE_TAKES).max(share / 2);
        findings.search(until, |findings| explore(findings, false))?;
        explore(findings, true)?;
        // A crash may have ended every wave so far.
        for _ in 0..DRAWS_MAX {
            if !has_tested(&findings.bench.totals, *format) {
                explore(findings, false)?;
            }
        }
    }
    conclude(&mut findings.bench, formats)
}

/// A library is tested on one cluster, whose settings do not concern it.
fn search_library(
    findings: &mut Findings<Runner<'_>>,
    library: &Library,
    seed: u64,
    format: Format,
    time: Duration,
) -> Result<(), Trouble> {
    let mut generator = LibraryGenerator::new(seed, library.clone(), format);
    // Its sequences run one after the other, so a larger wave would only delay the end.
    findings.search(time, |findings| run_wave(findings, &[generator.sequence()], false, time))?;
    let result = conclude(&mut findings.bench, &[format]);
    let flags = [(Flag::Reverse, "reverse scans"), (Flag::KeyOnly, "key-only scans")];
    let lacking = flags.into_iter().filter(|(flag, _)| !library.flags.contains(flag));
    findings.bench.totals.untested.extend(lacking.map(|(_, name)| name.to_owned()));
    result
}

/// Each API gets half of the time, and V1 has two formats.
fn weight(format: Format) -> u32 {
    if format == Format::V2 { 2 } else { 1 }
}

fn run_wave(
    findings: &mut Findings<Runner<'_>>,
    wave: &[Sequence],
    is_last: bool,
    time: Duration,
) -> Result<(), Trouble> {
    if wave.is_empty() || findings.bench.should_stop() {
        return Ok(());
    }
    let mut failures = findings.bench.check(wave, is_last)?.concat();
    findings.bench.count_attempts(wave);
    failures.sort_by_key(|it| (it.violation.symptom, it.violation.known, it.sequence.steps.len()));
    // A shared step can fail every sequence of its wave. The shortest one stands for them.
    let is_library = findings.bench.bed.library().is_some();
    failures.dedup_by(|it, first| {
        !is_library
            && it.violation.known.is_none()
            && it.is_like(first)
            && it.violation.symptom == first.violation.symptom
    });
    for failure in failures {
        // After a stop, further forms of a bug could not be shrunk to tell them from the first.
        if findings.bench.should_stop() && findings.bench.seen.iter().any(|it| it.is_like(&failure))
        {
            continue;
        }
        let shrinks = findings.bench.elapsed() < time || findings.bench.seen.is_empty();
        findings.add(vec![failure], shrinks)?;
    }
    // An incomplete search cannot pass, and each further wave might wait for another minute.
    let incomplete_max = if findings.bench.elapsed() >= time {
        1
    } else if is_library {
        LIBRARY_INCOMPLETE_MAX
    } else {
        INCOMPLETE_MAX
    };
    match &findings.bench.totals {
        Totals { incomplete, trouble: Some(why), .. } if *incomplete >= incomplete_max => {
            Err(Trouble::Other(why.clone()))
        }
        _ => Ok(()),
    }
}

fn has_tested(totals: &Totals, format: Format) -> bool {
    totals.events.contains_key(&reading_episodes(format))
}

/// Lists the steps that never took effect, and fails if a format was not tested.
fn conclude(runner: &mut Runner<'_>, formats: &[Format]) -> Result<(), Trouble> {
    let unused =
        Verb::ALL.map(Verb::name).into_iter().filter(|it| !runner.totals.events.contains_key(*it));
    let lacking = (!runner.bed.is_tikv() || runner.bed.library().is_some())
        .then_some("column families, changed settings");
    runner.totals.untested = unused.chain(lacking).map(str::to_owned).collect();
    if runner.totals.abandoned > runner.totals.episodes {
        return Err(Trouble::Abandoned(
            "most sequences ended at a write of unknown outcome".into(),
        ));
    }
    match formats.iter().find(|it| !has_tested(&runner.totals, **it) && !runner.should_stop()) {
        Some(it) => {
            Err(Trouble::Other(format!("no sequence read a value back under {}", it.name())))
        }
        None => Ok(()),
    }
}
