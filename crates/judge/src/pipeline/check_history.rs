//! Checks a history, and returns its verdict. [`check_history`] has these steps:
//!
//! 1. It reads the file once, and shows each event to the checker and to the [`Readers`].
//! 2. The checker decides whether the operations are consistent.
//! 3. The checks turn that result and the measurements into findings, and excuses are applied.
//! 4. Evidence and explanations are added. They never change a finding.
//!
//! Steps 2 to 4 read the file again only if a failure needs operations that were not kept.

use super::{
    assumptions,
    conclusion::conclude,
    consistency::{self, Consistency},
    measuring::Measuring,
};
use crate::{
    Calls, JudgeError, Listener, Verdict,
    checks::{self, Listed, requests},
    coverage::CoverageFinder,
    diagnosis::{
        explaining::{self, Gathered},
        failed_transactions,
        raft_episodes::EpisodeFinder,
        servers, stale_or_lost,
    },
    excuses::Operations,
    input::{Detail, Input, Judging, Rejection},
    measurements::transaction_evidence,
    reading::EventReader,
    verdict::Places,
};
use checker::{HistoryVerdict, Validity};
use evidence::{Header, MalformedRecord};
use histories::{
    Attempt, EventRef, Process, WhatRef,
    import::{FilePositions, NilReads},
};
use std::{collections::BTreeSet, path::Path};

/// Checks the history in a file, on rayon's current pool.
pub fn check_history(path: &Path, judging: &Judging) -> Result<Verdict, JudgeError> {
    check_history_with(path, judging, &mut ())
}

/// Like [`check_history`], and shows the history to a listener, which saves the caller a reading.
pub fn check_history_with(
    path: &Path,
    judging: &Judging,
    listener: &mut dyn Listener,
) -> Result<Verdict, JudgeError> {
    let input = Input { path, judging };
    let mut source = input.open()?;
    judging.position.get_or_init(|| source.position.clone());
    let header = assumptions::with_target(Header::read(&source.header), path);
    let options = consistency::options(judging, &source);
    let format = source.format;
    let lacks_times = source.lacks_times();

    // 1. Read.
    listener.begin(&source);
    let mut collector = consistency::collector(input, &mut source);
    let mut readers = Readers::new(input, &header);
    let visited = source.visit_both(
        |event, attempts| {
            if let WhatRef::Invoke(operation) = event.what
                && !judging.model.admits(operation)
            {
                return Err(Rejection::Model { event: event.index, operation: operation.name() });
            }
            Ok(readers.observe(event, attempts)?)
        },
        |event, attempts| {
            listener.observe(event, attempts);
            collector.keep_calls(listener.needs_calls());
            collector.observe(event).map_err(Rejection::Event)
        },
    );
    let (positions, assumed) = visited.map_err(|rejection| input.rejected(&rejection))?;
    let Readers { mut measuring, checks, raft_episodes, mut gathered, .. } = readers;
    measuring.interpret(format, &assumed);
    let (mut verdict, traffic) = measuring.finish(&header);
    verdict.import.lacks_times = lacks_times;

    // 2. Check the operations.
    let Consistency { checked, mut calls } =
        consistency::check(input, &options, collector, gathered.as_mut())?;
    if assumptions::rests_on_nil(&assumed, &checked)
        && let Some(verdict) = invalid_without_nil_reads(input)?
    {
        listener.end(Calls::Forgotten);
        return Ok(verdict);
    }
    if let Some(ambiguity) = assumptions::ambiguity(&assumed, &checked) {
        return Err(JudgeError::MalformedHistory(format!("{}: {ambiguity}", path.display())));
    }
    store_checked(&mut verdict, checked, input);

    // 3. Run the checks.
    let operations =
        Operations { events: &|| input.events(), options: &options, is_growing: false };
    let mut verdict = conclude(checks, &header, &traffic, verdict, &operations);

    // 4. Explain.
    if let Some(transactions) = &mut verdict.checked.transactions {
        failed_transactions::add_errors(&mut transactions.anomalies, || input.reopen());
    }
    assumptions::disclose(&header, assumed, &mut verdict);
    if verdict.nemesis.faults.is_empty() && !verdict.nemesis.foreign.is_empty() {
        // The checker takes all events of one name for one long fault, even those of a `stop`.
        for finding in &mut verdict.checked.findings {
            finding.faults.clear();
        }
    }
    raft_episodes.finish(&mut verdict);
    if let Some(gathered) = gathered {
        let timeline =
            explaining::add(&mut verdict, input, &options, &header, gathered, &mut calls);
        if judging.detail == Detail::ServerLogs
            && let Some(run) = input.run()
        {
            verdict.evidence.servers = servers::of_timeline(&run, &verdict, &timeline);
        }
    }
    requests::blame(&mut verdict.requests, &verdict.explanations, &verdict.nemesis, &header);
    verdict.import.places = places_of(&verdict, &positions);
    listener.end(calls);
    Ok(verdict.concluded())
}

/// Everything besides the checker that reads the events.
struct Readers {
    measuring: Measuring,
    checks: Vec<Listed>,
    /// The indexes of the checks that need the clients' events too.
    checks_of_operations: Vec<usize>,
    raft_episodes: EpisodeFinder,
    /// The operations and faults for explanations, unless none are wanted.
    gathered: Option<Gathered>,
}

impl Readers {
    fn new(input: Input<'_>, header: &Header) -> Self {
        let coverage = input.run().map_or_default(|run| CoverageFinder::of(&run));
        let checks = checks::all(header, input.path);
        Self {
            measuring: Measuring::of(header, coverage),
            checks_of_operations: (0..checks.len())
                .filter(|index| checks[*index].reads_operations())
                .collect(),
            checks,
            raft_episodes: EpisodeFinder::default(),
            gathered: (input.judging.detail != Detail::Findings).then(|| Gathered::of(input)),
        }
    }
}

impl EventReader for Readers {
    fn observe(
        &mut self,
        event: EventRef<'_>,
        attempts: &[Attempt],
    ) -> Result<(), MalformedRecord> {
        self.measuring.observe(event, attempts)?;
        if let Some(gathered) = &mut self.gathered {
            gathered.observe(event, attempts)?;
        }
        if event.process == Process::Nemesis {
            for check in &mut self.checks {
                check.observe(event, attempts)?;
            }
            self.raft_episodes.observe(event, attempts)?;
        } else {
            for index in &self.checks_of_operations {
                self.checks[*index].observe(event, attempts)?;
            }
        }
        Ok(())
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
    stale_or_lost::rename(&mut checked, &verdict.nemesis.faults, || input.reopen());
    if let Some(transactions) = &checked.transactions {
        let file = (input.can_reread() && input.path.is_file()).then_some(input.path);
        verdict.evidence.transactions =
            transaction_evidence::collect(transactions, file, input.run().as_ref());
    }
    verdict.shard = input.judging.shard;
    verdict.set_checked(checked);
}

/// The places in an imported file of the operations that counterexamples and explanations show.
fn places_of(verdict: &Verdict, positions: &FilePositions) -> Places {
    let mut operations: BTreeSet<u64> = BTreeSet::new();
    for (_, counterexample) in crate::diagnosis::counterexamples::of(&verdict.checked) {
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
