//! Checks a history, and returns its verdict. [`check_history`] has these steps:
//!
//! 1. It reads the file once, and shows each event to the checker and to the [`Listeners`].
//! 2. The checker decides whether the operations are consistent.
//! 3. The checks turn that result and the measurements into findings, and excuses are applied.
//! 4. Evidence and explanations are added. They never change a finding.
//!
//! Steps 2 to 4 read the file again only if a failure needs operations that were not kept.

use super::{
    assumptions,
    consistency::{self, Consistency},
    finders::Finders,
};
use crate::{
    JudgeError, Verdict,
    checks::{
        self,
        check::{self, Check},
        requests,
    },
    coverage::CoverageFinder,
    evidence::{
        explaining::{self, Gathered},
        failed_transactions,
        raft_episodes::EpisodeFinder,
        servers, stale_or_lost,
    },
    excuses::Operations,
    input::{Detail, Input, Judging, Rejection},
    measurements::{
        clock_drift::DriftFinder, foreign_faults::NemesisFinder, region_service::OutageFinder,
        transaction_evidence,
    },
    verdict::Places,
};
use checker::{HistoryVerdict, Model, Validity};
use evidence::Header;
use histories::{
    Attempt, EventRef, Process, WhatRef,
    import::{FilePositions, NilReads},
};
use std::{collections::BTreeSet, path::Path};

/// Checks the history in a file, on rayon's current pool.
pub fn check_history(path: &Path, judging: &Judging) -> Result<Verdict, JudgeError> {
    check_history_with(path, judging, &mut |_, _| {})
}

/// Like [`check_history`], and shows each event to a listener once, which saves the caller a reading.
pub fn check_history_with(
    path: &Path,
    judging: &Judging,
    listener: &mut (dyn FnMut(EventRef<'_>, &[Attempt]) + Send),
) -> Result<Verdict, JudgeError> {
    let input = Input { path, judging };
    let mut source = input.open()?;
    judging.position.get_or_init(|| source.position.clone());
    let header = assumptions::with_target(Header::read(&source.header), path);
    let options = consistency::options(judging, &source);
    let format = source.format;

    // 1. Read.
    let mut collector = consistency::collector(input, &mut source);
    let mut listeners = Listeners::new(input, &header, source.lacks_times());
    let visited = source.visit_both(
        |event, attempts| listeners.observe(event, attempts),
        |event, attempts| {
            listener(event, attempts);
            collector.observe(event).map_err(Rejection::Event)
        },
    );
    let (positions, assumed) = visited.map_err(|rejection| input.rejected(&rejection))?;
    let Listeners { mut finders, checks, context, mut gathered, .. } = listeners;
    finders.interpret(format, &assumed);
    let (mut verdict, traffic) = finders.finish(&header);

    // 2. Check the operations.
    let Consistency { checked, history } =
        consistency::check(input, &options, collector, gathered.as_mut())?;
    if assumptions::rests_on_nil(&assumed, &checked)
        && let Some(verdict) = invalid_without_nil_reads(input)?
    {
        return Ok(verdict);
    }
    if let Some(ambiguity) = assumptions::ambiguity(&assumed, &checked) {
        return Err(JudgeError::MalformedHistory(format!("{}: {ambiguity}", path.display())));
    }
    store_checked(&mut verdict, checked, input);

    // 3. Run the checks.
    let operations =
        Operations { events: &|| input.events(), options: &options, is_growing: false };
    let mut verdict = check::conclude(checks, &header, &traffic, verdict, &operations);

    // 4. Explain.
    if let Some(transactions) = &mut verdict.checked.transactions {
        failed_transactions::add_errors(&mut transactions.anomalies, || input.reopen());
    }
    assumptions::disclose(&header, assumed, &mut verdict);
    context.finish(&mut verdict);
    if let Some(gathered) = gathered {
        let timeline = explaining::add(&mut verdict, input, &options, &header, gathered, history);
        if judging.detail == Detail::ServerLogs
            && let Some(run) = input.run()
        {
            verdict.servers = servers::of_timeline(&run, &verdict, &timeline);
        }
    }
    requests::blame(&mut verdict, &header);
    verdict.places = places_of(&verdict, &positions);
    Ok(verdict.concluded())
}

/// Everything besides the checker that sees the events.
struct Listeners {
    model: Model,
    finders: Finders,
    checks: Vec<Box<dyn Check>>,
    /// The indexes of the checks that need the clients' events too.
    readers_of_operations: Vec<usize>,
    context: Context,
    /// The operations and faults for explanations, unless none are wanted.
    gathered: Option<Gathered>,
}

impl Listeners {
    fn new(input: Input<'_>, header: &Header, lacks_times: bool) -> Self {
        let coverage = input.run().map_or_default(|run| CoverageFinder::of(&run));
        let checks = checks::all(header, input.path);
        Self {
            model: input.judging.model,
            finders: Finders::of(header, coverage, lacks_times),
            readers_of_operations: (0..checks.len())
                .filter(|index| checks[*index].reads_operations())
                .collect(),
            checks,
            context: Context::of(header),
            gathered: (input.judging.detail != Detail::Findings).then(|| Gathered::of(input)),
        }
    }

    fn observe(&mut self, event: EventRef<'_>, attempts: &[Attempt]) -> Result<(), Rejection> {
        if let WhatRef::Invoke(operation) = event.what
            && !self.model.admits(operation)
        {
            return Err(Rejection::Model { event: event.index, operation: operation.name() });
        }
        self.finders.observe(event);
        if let Some(gathered) = &mut self.gathered {
            gathered.observe(event, attempts);
        }
        if event.process == Process::Nemesis {
            for check in &mut self.checks {
                check.observe(event).map_err(Rejection::Observation)?;
            }
        } else {
            for index in &self.readers_of_operations {
                let check = &mut self.checks[*index];
                check.observe(event).map_err(Rejection::Observation)?;
                if !attempts.is_empty() {
                    check.observe_attempts(event, attempts);
                }
            }
        }
        self.context.observe(event, attempts).map_err(Rejection::Observation)
    }
}

/// The measurements that no check reads. They only help a reader to understand the findings.
struct Context {
    outages: OutageFinder,
    foreign_faults: NemesisFinder,
    raft_episodes: EpisodeFinder,
    drift: DriftFinder,
}

impl Context {
    fn of(header: &Header) -> Self {
        Self {
            outages: OutageFinder::default(),
            foreign_faults: NemesisFinder::of(header),
            raft_episodes: EpisodeFinder::default(),
            drift: DriftFinder::of(header),
        }
    }

    fn observe(&mut self, event: EventRef<'_>, attempts: &[Attempt]) -> Result<(), String> {
        self.outages.observe(event, attempts);
        if event.process == Process::Nemesis {
            self.foreign_faults.observe(event);
            self.drift.observe(event);
            self.raft_episodes.observe(event)?;
        }
        Ok(())
    }

    fn finish(self, verdict: &mut Verdict) {
        verdict.region_service = self.outages.finish(&verdict.faults);
        verdict.excessive_drift = self.drift.finish();
        verdict.nemesis = self.foreign_faults.finish();
        if verdict.faults.is_empty() && !verdict.nemesis.is_empty() {
            // The checker takes all events of one name for one long fault, even those of a `stop`.
            for finding in &mut verdict.checked.findings {
                finding.faults.clear();
            }
        }
        self.raft_episodes.finish(verdict);
    }
}

/// Checks an imported file again as if its reads of `nil` asserted nothing. A violation that
/// remains holds for both meanings of `nil`.
fn invalid_without_nil_reads(input: Input<'_>) -> Result<Option<Verdict>, JudgeError> {
    if !input.can_reread() {
        return Ok(None);
    }
    let mut lenient = input.judging.clone();
    lenient.conventions.nil_reads = Some(NilReads::Unchecked);
    let verdict = check_history(input.path, &lenient)?;
    Ok((verdict.checked.validity == Validity::Invalid).then_some(verdict))
}

/// Stores the checker's result, with what only the faults and the run's files can add to it.
fn store_checked(verdict: &mut Verdict, mut checked: HistoryVerdict, input: Input<'_>) {
    stale_or_lost::rename(&mut checked, &verdict.faults, || input.reopen());
    if let Some(transactions) = &checked.transactions {
        let file = (input.can_reread() && input.path.is_file()).then_some(input.path);
        verdict.transaction_evidence =
            transaction_evidence::collect(transactions, file, input.run().as_ref());
    }
    verdict.shard = input.judging.shard;
    verdict.set_checked(checked);
}

/// The places in an imported file of the operations that counterexamples and explanations show.
fn places_of(verdict: &Verdict, positions: &FilePositions) -> Places {
    let mut operations: BTreeSet<u64> = BTreeSet::new();
    for (_, counterexample) in crate::evidence::counterexamples::of(&verdict.checked) {
        operations.extend(&counterexample.operations);
    }
    for explanation in &verdict.explanations {
        operations.extend(explanation.example.iter().map(|row| row.operation));
    }
    if operations.is_empty() {
        return Places::new();
    }
    positions.find(|event| operations.contains(&event)).into_iter().collect()
}
