//! Runs episodes until a goal is met: a search for some time, or given episodes once.

mod aims;
mod collection;
mod coverage;
mod explorer;
mod findings;
mod generate;
mod guide;
mod subscriptions;
mod tables;
#[cfg(test)]
mod tests;
mod totals;

use crate::{
    check::{self, Severity},
    episode::Episode,
    finding::{Finding, Totals},
    scheduler::{self, AsWritten, Chooser, Completion, Executed},
    sequence::{self, SequenceRow},
    testbed::{Testbed, Trouble},
};
use collection::Collection;
use findings::Findings;
use guide::Guide;
use std::time::Duration;

/// A search gives up after this many incomplete episodes in a row.
const TROUBLES_MAX: u32 = 5;

/// What to run.
#[derive(Debug, Clone)]
#[non_exhaustive]
pub enum Goal {
    /// Generated episodes from a seed, for a time.
    Search(u64, Duration),
    /// These episodes, once each.
    Replay(Vec<Episode>),
    /// These episodes, and for a time smaller ones that fail in the same way.
    Shrink(Vec<Episode>, Duration),
}

/// Follows a run.
pub trait Observer {
    /// A finding is new, or has its final episode and count.
    fn found(&mut self, finding: &Finding, is_new: bool);

    /// A given episode has run, with these requests and responses.
    fn replayed(&mut self, _sequence: &[SequenceRow]) {}

    /// Returns true if the run should end now.
    fn should_stop(&self) -> bool;
}

struct Runner<'a> {
    bed: &'a mut dyn Testbed,
    observer: &'a mut dyn Observer,
    began_ns: u64,
    /// The number of the next episode's keys.
    number: u64,
    totals: Totals,
    /// True if episodes with wrong data go into the history, too.
    records_all: bool,
    /// Why the cluster was not restored. The episode before that still counts.
    unrestored: Option<Trouble>,
}

/// Runs episodes on a testbed.
pub fn run(goal: &Goal, bed: &mut dyn Testbed, observer: &mut dyn Observer) -> Totals {
    let (began_ns, totals) = (bed.now_ns(), Totals::default());
    let records_all = matches!(goal, Goal::Replay(_));
    let mut runner =
        Runner { bed, observer, began_ns, number: 0, totals, records_all, unrestored: None };
    let mut findings = Findings::default();
    let result = match goal {
        Goal::Search(seed, time) => runner.search(*seed, *time, &mut findings),
        Goal::Replay(episodes) => runner.replay(episodes, Duration::ZERO, &mut findings),
        Goal::Shrink(episodes, time) => runner.replay(episodes, *time, &mut findings),
    };
    runner.totals.elapsed_ms = runner.elapsed().as_millis() as u64;
    findings.report(runner.observer);
    let trouble = runner.unrestored.take().or(result.err());
    runner.totals.stopped_by = trouble.map(|trouble| trouble.to_string());
    runner.totals
}

impl Runner<'_> {
    fn elapsed(&self) -> Duration {
        Duration::from_nanos(self.bed.now_ns() - self.began_ns)
    }

    fn search(
        &mut self,
        seed: u64,
        time: Duration,
        findings: &mut Findings,
    ) -> Result<(), Trouble> {
        self.totals.untested = totals::untested(self.bed.abilities());
        let (mut guide, mut collection) =
            (Guide::new(self.bed.abilities(), seed), Collection::default());
        let (mut troubles, mut searched) = (0, Totals::default());
        while self.elapsed() < time && !self.observer.should_stop() {
            let (episode, mut explorer) = guide.propose();
            let executed = self.execute(&episode, &mut explorer, false)?;
            totals::count(&mut searched, &executed);
            troubles = if executed.trace.trouble.is_some() { troubles + 1 } else { 0 };
            if let Some(trouble) =
                executed.trace.trouble.clone().filter(|_| troubles == TROUBLES_MAX)
            {
                return Err(Trouble::Other(trouble));
            }
            let has_failed = findings.add(self, &executed, findings::SHRINK_NEW)?;
            guide.learn(&executed, has_failed);
            self.totals.situations = guide.situations() as u64;
            for collected in collection.advance(self, (!has_failed).then_some(executed))? {
                findings.add(self, &collected, Duration::ZERO)?;
            }
        }
        findings.finish(self)?;
        // The totals include shrinking, which repeats crashes on purpose.
        let unused = || totals::unused_path(&searched, self.bed.abilities());
        totals::shortfall(&searched)
            .or_else(unused)
            .map_or(Ok(()), |why| Err(Trouble::Abandoned(why)))
    }

    fn replay(
        &mut self,
        episodes: &[Episode],
        shrink_for: Duration,
        findings: &mut Findings,
    ) -> Result<(), Trouble> {
        let mut result = Ok(());
        for episode in episodes {
            if self.observer.should_stop() {
                return Err(Trouble::Other("it was interrupted".into()));
            }
            let executed = self.execute(episode, &mut AsWritten, true)?;
            self.observer.replayed(&sequence::rows(&executed.trace, None));
            findings.add(self, &executed, Duration::ZERO)?;
            if let Completion::Abandoned(why) = &executed.completion {
                result =
                    Err(Trouble::Abandoned(format!("an episode of the plan was abandoned: {why}")));
            }
        }
        findings.shrink_all(self, shrink_for)?;
        result
    }

    /// Executes an episode, has the history checker check it, and adds it to the history.
    fn execute(
        &mut self,
        episode: &Episode,
        chooser: &mut dyn Chooser,
        is_thorough: bool,
    ) -> Result<Executed, Trouble> {
        self.unrestored.clone().map_or(Ok(()), Err)?;
        let (mut executed, restored) =
            scheduler::execute(self.bed, (episode, self.number), chooser, is_thorough);
        self.unrestored = restored.err();
        self.number += 1;
        totals::count(&mut self.totals, &executed);
        let history = std::mem::take(&mut executed.history);
        let is_wrong = |it: &check::Violation| it.symptom.severity() == Severity::WrongData;
        let has_wrong_data = check::violations(&executed.trace).iter().any(is_wrong);
        if !has_wrong_data {
            note_anomaly(&history, &mut executed);
        }
        // The finding has the trace. In the history, the episode would hide later anomalies.
        if self.records_all || !has_wrong_data && executed.trace.anomaly.is_none() {
            self.bed.record(history);
        }
        Ok(executed)
    }
}

/// Adds what the history checker finds in an episode's operations to its trace.
fn note_anomaly(history: &[histories::Event], Executed { keys, trace, .. }: &mut Executed) {
    let mut collector = checker::Collector::new();
    if history.iter().try_for_each(|event| collector.observe(event.borrowed())).is_err() {
        return;
    }
    let verdict = checker::check(&collector.finish(), &checker::Options::default());
    let Some(anomaly) = verdict.transactions.and_then(|it| it.anomalies.into_iter().next()) else {
        return;
    };
    let (sentence, keys) =
        keys.shorten(format!("{}: {}", anomaly.kind, anomaly.counterexample.sentence));
    let operations = anomaly.counterexample.operations.iter();
    trace.anomalous_clients =
        operations.filter_map(|it| scheduler::client_of(history, *it)).collect();
    (trace.anomaly, trace.anomalous_keys) = (Some(sentence), keys);
}
