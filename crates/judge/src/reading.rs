//! Reads a history file and passes each event to the checker and to every finder.

use crate::{
    Assessment, Assumptions, JudgeError, Places, assumptions,
    check::{self, Explanation},
    checks,
    clock_drift::DriftFinder,
    coverage::CoverageFinder,
    excuses::Operations,
    explaining::{self, Gathered},
    failed_transactions,
    foreign_faults::NemesisFinder,
    measuring::Finders,
    opening::{Refusal, can_reread, opened, prepared, refused, reopened},
    raft_episodes::EpisodeFinder,
    region_service::OutageFinder,
    servers, stale_or_lost,
    transaction_evidence::{self, Evidence},
};
use checker::{
    Collector, Engine, History, Model, Options, ProofLine, ReadAgain, Validity, Verdict,
};
use histories::{
    Attempt, EventRef, Header, Process, ReadOptions, Shard, Source, Value, WhatRef,
    import::{Assumed, FilePositions, NilReads},
    jsonl::Position,
};
use std::{
    collections::BTreeSet,
    path::{Path, PathBuf},
    sync::OnceLock,
};

/// Settings for reading and judging a history.
#[derive(Debug, Clone, Default)]
pub struct Judging {
    /// The engine that decides, and its budget.
    pub options: Options,
    /// The model that the history must satisfy.
    pub model: Model,
    /// The part of the keys that is judged.
    pub shard: Shard,
    /// The user's options for reading the file; without them the file itself decides.
    pub reading: ReadOptions,
    /// The initial value of every key, as the user writes it; absent otherwise.
    pub initial: Option<String>,
    /// True if the user named the file itself, which may then be a pipe or a link; false if it was
    /// found in a run directory.
    pub named: bool,
}

/// Judges the history of a run. A run whose directory somebody removed is a failure that says so.
pub fn assess_run(
    run: &run_directory::RunDirectory,
    judging: &Judging,
) -> Result<Assessment, JudgeError> {
    if !run.history().exists() {
        return Err(JudgeError::HistoryLost(run.history()));
    }
    let input = (&*run.history(), judging, Assumptions::default());
    let (mut assessment, timeline) =
        assess_with_timeline(input, &OnceLock::new(), Some(Gathered::of(input.0)))?;
    assessment.set_servers(servers::of_timeline(run, &assessment, &timeline));
    Ok(assessment)
}

/// Judges the history in a file. It is read once, on rayon's current pool.
pub fn assess_file(path: &Path, judging: &Judging) -> Result<Assessment, JudgeError> {
    assess(path, judging, &OnceLock::new())
}

/// Judges the history in a file, and puts the reading position into `watch`.
pub fn assess(
    path: &Path,
    judging: &Judging,
    watch: &OnceLock<Position>,
) -> Result<Assessment, JudgeError> {
    assess_assuming(path, judging, Assumptions::default(), watch)
}

/// Like [`assess`], with further settings.
pub fn assess_assuming(
    path: &Path,
    judging: &Judging,
    assumptions: Assumptions,
    watch: &OnceLock<Position>,
) -> Result<Assessment, JudgeError> {
    Ok(assess_with_timeline((path, judging, assumptions), watch, Some(Gathered::of(path)))?.0)
}

/// Like [`assess_file`], without explanations. It is the baseline of their benchmark.
pub fn assess_unexplained(path: &Path, judging: &Judging) -> Result<Assessment, JudgeError> {
    Ok(assess_with_timeline((path, judging, Assumptions::default()), &OnceLock::new(), None)?.0)
}

/// The timeline is empty unless the run failed.
fn assess_with_timeline(
    (path, judging, assumptions): crate::opening::Input<'_>,
    watch: &OnceLock<Position>,
    mut gathered: Option<Gathered>,
) -> Result<(Assessment, explain::timeline::Timeline), JudgeError> {
    let mut source = opened(path, judging, assumptions)?;
    let judging = &fitted(judging, &source);
    watch.get_or_init(|| source.position.clone());
    let header = with_target(source.header.clone(), path);
    let format = source.format;
    let initial = judging.initial.as_ref().and_then(|initial| source.initial(initial));
    let mut collector = prepared(collector(path, judging, initial), &source, assumptions);
    let mut finders =
        Finders::of(&header, coverage_finder_for(path, judging), source.lacks_times());
    let mut checks = checks::all(&header, path);
    let mut explanations: [Box<dyn Explanation>; 3] = [
        Box::new(NemesisFinder::of(&header)),
        Box::new(EpisodeFinder::default()),
        Box::new(DriftFinder::of(&header)),
    ];
    let mut outages = OutageFinder::default();
    let (mut of_operations, mut others): (Vec<_>, Vec<_>) =
        checks.iter_mut().partition(|it| it.reads_operations());
    let observe = |event: EventRef<'_>, attempts: &[Attempt]| {
        if let WhatRef::Invoke(operation) = event.what
            && !judging.model.admits(operation)
        {
            return Err(Refusal::Model { event: event.index, operation: operation.name() });
        }
        finders.observe(event);
        outages.observe(event, attempts);
        if let Some(gathered) = &mut gathered {
            gathered.observe(event, attempts);
        }
        of_operations
            .iter_mut()
            .try_for_each(|it| it.observe(event))
            .map_err(Refusal::Observation)?;
        if !attempts.is_empty() {
            for check in &mut of_operations {
                check.observe_attempts(event, attempts);
            }
        }
        if event.process != Process::Nemesis {
            return Ok(());
        }
        others.iter_mut().try_for_each(|it| it.observe(event)).map_err(Refusal::Observation)?;
        explanations.iter_mut().try_for_each(|it| it.observe(event)).map_err(Refusal::Observation)
    };
    let visited =
        source.visit_both(observe, |event, _| collector.observe(event).map_err(Refusal::Event));
    let (positions, assumed) = visited.map_err(|refusal| refused(path, &refusal))?;
    finders.interpret(format, &assumed);
    let (mut measured, traffic) = finders.finish(&header);
    let (mut checked, whole) = checked(path, judging, assumptions, collector, gathered.as_mut())?;
    if assumptions::rests_on_nil(&assumed, &checked) && can_reread(path) {
        // Other violations may remain if reads of nil assert nothing. Those hold for both meanings.
        let mut lenient = assumptions;
        lenient.conventions.nil_reads = Some(NilReads::Unchecked);
        let gathered = gathered.as_ref().map(|_| Gathered::of(path));
        let second = assess_with_timeline((path, judging, lenient), watch, gathered)?;
        if second.0.checked().validity == Validity::Invalid {
            return Ok(second);
        }
    }
    stale_or_lost::rename(&mut checked, measured.faults(), || reopened(path, judging, assumptions));
    measured.set_checked(judging.shard, checked);
    measured.set_transaction_evidence(evidence(path, judging, measured.checked()));
    let events = || crate::opening::events(reopened(path, judging, assumptions)?);
    let operations = Operations { events: &events, options: &judging.options, is_growing: false };
    let assessment = check::conclude(checks, &header, &traffic, measured, &operations);
    let mut assessment = explained((path, judging, assumptions), assessment, (&header, assumed))?;
    outages.finish(&mut assessment);
    for explanation in explanations {
        explanation.finish(&mut assessment);
    }
    let timeline = gathered.map(|it| {
        explaining::add(&mut assessment, (path, judging, assumptions), &header, it, whole)
    });
    crate::requests::blame(&mut assessment, &header);
    assessment.set_places(places_of(&assessment, &positions));
    Ok((assessment.concluded(), timeline.unwrap_or_default()))
}

/// Completes an assessment with what its file adds to it, or rejects it if the file is ambiguous.
fn explained(
    (path, judging, assumptions): (&Path, &Judging, Assumptions),
    mut assessment: Assessment,
    (header, assumed): (&Header, Assumed),
) -> Result<Assessment, JudgeError> {
    if let Some(ambiguity) = assumptions::ambiguity(&assumed, assessment.checked()) {
        return Err(JudgeError::MalformedHistory(format!("{}: {ambiguity}", path.display())));
    }
    if let Some(transactions) = &mut assessment.checked_mut().transactions {
        let again = || reopened(path, judging, assumptions);
        failed_transactions::add_errors(&mut transactions.anomalies, again);
    }
    assumptions::disclose(header, assumed, &mut assessment);
    Ok(assessment)
}

/// Completes the name of the target in the header of an imported history.
fn with_target(mut header: Header, path: &Path) -> Header {
    if !header.fields.get("target").is_some_and(serde_json::Value::is_string) {
        header.fields.insert("target".into(), file_name(path).into());
    }
    if let Some(left_out) = assumptions::left_out(&header) {
        let target = format!("{}, imported without {left_out}", file_name(path));
        header.fields.insert("target".into(), target.into());
    }
    header
}

/// A finder of coverage, with the samples and logs in the history's run directory.
fn coverage_finder_for(path: &Path, judging: &Judging) -> CoverageFinder {
    match path.parent() {
        Some(run) if !judging.named => {
            CoverageFinder::of(&run_directory::RunDirectory::at(run.to_owned()))
        }
        _ => CoverageFinder::default(),
    }
}

/// The evidence for anomalies of transactions, from the history and its run directory.
fn evidence(path: &Path, judging: &Judging, checked: &Verdict) -> Vec<Evidence> {
    let Some(transactions) = &checked.transactions else { return Vec::new() };
    let run = path.parent().filter(|_| !judging.named);
    let run = run.map(|it| run_directory::RunDirectory::at(it.to_owned()));
    // A pipe can be read only once.
    let history = (path.is_file() && path != Path::new("-")).then_some(path);
    transaction_evidence::collect(transactions, history, run.as_ref())
}

/// The name of the target if the history itself does not name one.
fn file_name(path: &Path) -> String {
    if path == Path::new("-") {
        return "standard input".to_owned();
    }
    // The path "." has no file name.
    let named = path.file_name().map(PathBuf::from).or_else(|| path.canonicalize().ok());
    named.as_deref().unwrap_or(path).display().to_string()
}

/// The places of the counterexamples' operations.
fn places_of(run: &Assessment, all: &FilePositions) -> Places {
    let checked = run.checked();
    let examples =
        run.details.explanations.iter().flat_map(|it| &it.example).map(|it| &it.operation);
    let found = checked.keys.iter().filter_map(|key| key.counterexample.as_ref());
    let transactions = checked.transactions.iter().flat_map(|it| &it.anomalies);
    let found = found.chain(transactions.map(|it| &it.counterexample));
    let operations: BTreeSet<&u64> =
        found.flat_map(|found| &found.operations).chain(examples).collect();
    if operations.is_empty() {
        return Places::new();
    }
    all.find(|event| operations.contains(&event)).into_iter().collect()
}

/// The settings for a source. Real time cannot be demanded of a file that has none.
fn fitted(judging: &Judging, source: &Source) -> Judging {
    let mut judging = judging.clone();
    judging.options.real_time &= !source.lacks_real_time();
    judging
}

/// The collector of the calls. It forgets judged calls on the way if the history can be read again
/// when more of it is needed, and if the engine allows it.
fn collector(path: &Path, judging: &Judging, initial: Option<Value>) -> Collector {
    let collector = match initial {
        Some(value) => Collector::with_initial(value),
        None if !can_reread(path) || judging.options.engine != Engine::Auto => Collector::new(),
        None => Collector::settling(Collector::HELD_CALLS),
    };
    collector.of_shard(judging.shard)
}

/// The checker's verdict, and the history of the keys to explain unless their calls were forgotten.
/// If the verdict needs those, the history is read a second time, for both.
fn checked(
    path: &Path,
    judging: &Judging,
    assumptions: Assumptions,
    collector: Collector,
    gathered: Option<&mut Gathered>,
) -> Result<(Verdict, Option<History>), JudgeError> {
    let history = collector.finish();
    let verdict = checker::check(&history, &judging.options);
    let again = history.read_again(&verdict, &judging.options);
    let whole = Some(history).filter(|it| again.is_none() && it.is_whole());
    let collect = |collector| read_again(path, judging, assumptions, collector);
    match again {
        None => Ok((verdict, whole)),
        Some(ReadAgain::Keys(keys)) => {
            let keys = BTreeSet::from_iter(keys);
            let history = match gathered {
                Some(it) => it.read_with((path, judging, assumptions), &verdict, keys.clone())?,
                None => collect(Collector::of_keys(keys.clone()))?,
            };
            let mut again = checker::check(&history, &judging.options);
            again.keys.retain(|it| keys.contains(&it.key.0));
            again.findings.retain(|it| keys.contains(&it.key.0));
            Ok((verdict.with_keys_of(again, &judging.options), Some(history)))
        }
        Some(ReadAgain::Everything) => {
            let history = collect(Collector::new().of_shard(judging.shard))?;
            Ok((
                checker::check(&history, &judging.options),
                Some(history).filter(|it| it.key_count() > 0),
            ))
        }
    }
}

fn read_again(
    path: &Path,
    judging: &Judging,
    assumptions: Assumptions,
    collector: Collector,
) -> Result<History, JudgeError> {
    let source = opened(path, judging, assumptions)?;
    let mut collector = prepared(collector, &source, assumptions);
    let visited = source
        .visit(|event| collector.observe(event).map_err(Refusal::Event))
        .map_err(|refusal| refused(path, &refusal));
    visited.map(|()| collector.finish())
}

/// Returns the proof of each key's verdict, and of that on transactions. The history is read and
/// judged once more, and nothing of it is forgotten on the way.
pub fn prove(path: &Path, judging: &Judging) -> Result<Vec<ProofLine>, JudgeError> {
    prove_assuming(path, judging, Assumptions::default())
}

/// Like [`prove`], with further settings.
pub fn prove_assuming(
    path: &Path,
    judging: &Judging,
    assumptions: Assumptions,
) -> Result<Vec<ProofLine>, JudgeError> {
    let source = opened(path, judging, assumptions)?;
    let judging = fitted(judging, &source);
    let mut collector = prepared(Collector::new(), &source, assumptions);
    source
        .visit(|event| collector.observe(event).map_err(Refusal::Event))
        .map_err(|refusal| refused(path, &refusal))?;
    let history = collector.finish();
    let verdict = checker::check(&history, &judging.options);
    Ok(checker::prove(&history, &verdict, &judging.options))
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::fmt::Write;

    #[test]
    fn a_failed_history_that_is_read_twice_has_all_operations_in_its_timeline() {
        let others = (0..20_000).map(|it| ("put", it % 100 + 1, it));
        let stale = [("put", 0, 1), ("put", 0, 2), ("get", 0, 1)];
        let mut text = "{\"format\":\"jepsen-tikv history\",\"version\":2}\n".to_owned();
        for (at, (f, key, value)) in others.chain(stale).enumerate() {
            for (index, kind) in [(2 * at, "invoke"), (2 * at + 1, "ok")] {
                let is_null = (f, kind) == ("get", "invoke");
                let value = if is_null { "null".into() } else { format!("\"{value}\"") };
                let head = format!(r#""index":{index},"time":{index},"process":0,"type":"{kind}""#);
                writeln!(text, r#"{{{head},"f":"{f}","key":"{key}","value":{value}}}"#)
                    .expect("a line");
            }
        }
        let file = tempfile::NamedTempFile::new().expect("a file");
        std::fs::write(&file, text).expect("written");
        let input = (file.path(), &Judging::default(), Assumptions::default());
        let (run, timeline) =
            assess_with_timeline(input, &OnceLock::new(), Some(Gathered::default()))
                .expect("well formed");
        assert_eq!(timeline.operations().len(), 20_000 + stale.len());
        assert_eq!(run.details.explanations[0].example.len(), stale.len());
    }
}
