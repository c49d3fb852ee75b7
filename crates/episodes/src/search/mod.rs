//! Runs episodes until a goal is met: a search for some time, or given episodes once.

mod aims;
mod attempts;
mod collection;
mod coverage;
mod error_aims;
mod explorer;
mod findings;
mod generate;
mod guide;
#[cfg(test)]
mod hostile;
mod subscriptions;
mod tables;
#[cfg(test)]
mod tests;
mod totals;

use crate::searching::{Bench, Findings};
use crate::{
    check::{self, Severity, Violation},
    episode::Episode,
    finding::{Finding, Totals},
    observer::Observer,
    scheduler::{self, Chooser, Executed},
    testbed::{Testbed, Trouble},
};
use collection::Collection;
use findings::failures;
use guide::Guide;
use std::time::Duration;

/// A search gives up after this many incomplete episodes in a row.
const TROUBLES_MAX: u32 = 5;

/// What to run.
#[derive(Debug, Clone)]
pub enum Goal {
    /// Generated episodes from a seed, for a time.
    Search(u64, Duration),
    /// These episodes, once each.
    Replay(Vec<Episode>),
    /// These episodes, and for a time smaller ones that fail in the same way.
    Shrink(Vec<Episode>, Duration),
}

/// Follows a search of interleavings.
pub trait InterleavingObserver: Observer {
    /// A finding is new, or has its final episode and count.
    fn found(&mut self, finding: &Finding, is_new: bool);
}

struct Runner<'a> {
    bed: &'a mut dyn Testbed,
    observer: &'a mut dyn InterleavingObserver,
    began_ns: u64,
    /// The number of the next episode's keys.
    number: u64,
    totals: Totals,
    /// True if episodes with wrong data go into the history, too.
    records_all: bool,
    /// Why the cluster was not restored. The episode before that still counts.
    unrestored: Option<Trouble>,
    /// Why the episodes that ran do not meet the goal.
    shortfall: Option<String>,
}

/// Runs episodes on a testbed.
pub fn run(goal: &Goal, bed: &mut dyn Testbed, observer: &mut dyn InterleavingObserver) -> Totals {
    let (began_ns, records_all) = (bed.now_ns(), matches!(goal, Goal::Replay(_)));
    let abilities = bed.abilities();
    let library = abilities.library.clone().map(|name| (name, abilities.library_version.clone()));
    let (number, totals, unrestored, shortfall) = Default::default();
    let runner =
        Runner { bed, observer, began_ns, number, totals, records_all, unrestored, shortfall };
    let mut findings = Findings::on(runner);
    let result = match goal {
        Goal::Search(seed, time) => search(&mut findings, *seed, *time),
        Goal::Replay(episodes) => findings.replay(episodes, Duration::ZERO),
        Goal::Shrink(episodes, time) => findings.replay(episodes, *time),
    };
    let elapsed_ms = findings.bench.elapsed().as_millis() as u64;
    let Runner { totals, unrestored, shortfall, .. } = findings.finish();
    let trouble = unrestored.or(result.err()).or(shortfall.map(Trouble::Abandoned));
    Totals { elapsed_ms, stopped_by: trouble.map(|it| it.to_string()), library, ..totals }
}

fn search(findings: &mut Findings<Runner<'_>>, seed: u64, time: Duration) -> Result<(), Trouble> {
    let abilities = &findings.bench.bed.abilities().clone();
    findings.bench.totals.untested = totals::untested(abilities);
    let (mut guide, mut collection) = (Guide::new(abilities, seed), Collection::default());
    let (mut troubles, mut searched) = (0, Totals::default());
    findings.search(time, |findings| {
        let (episode, mut explorer) = guide.propose();
        let executed = findings.bench.execute(&episode, &mut explorer, false)?;
        totals::count(&mut searched, &executed);
        attempts::count(&mut searched.attempts, &executed);
        troubles = if executed.trace.trouble.is_some() { troubles + 1 } else { 0 };
        if let Some(trouble) = executed.trace.trouble.clone().filter(|_| troubles == TROUBLES_MAX) {
            return Err(Trouble::Other(trouble));
        }
        let failed = failures(&executed.episode, &executed.trace);
        let has_failed = !failed.is_empty();
        findings.add(failed, true)?;
        guide.learn(&executed, has_failed);
        findings.bench.totals.situations = guide.situations() as u64;
        let collected =
            collection.advance(&mut findings.bench, (!has_failed).then_some(executed))?;
        collected.iter().try_for_each(|it| findings.add(failures(&it.episode, &it.trace), false))
    })?;
    // The totals include shrinking, which repeats crashes on purpose.
    findings.bench.totals.attempts = attempts::without_conflicts(&searched.attempts);
    findings.bench.shortfall = totals::shortfall(&searched);
    findings.bench.totals.unused_paths = totals::unused_paths(&searched, abilities);
    findings.shrink_all(|failed| failed.shrink_time_afterwards(time))
}

impl Runner<'_> {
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
        let is_wrong = |it: &Violation| it.symptom.severity() == Severity::WrongData;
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
    let operations = anomaly.counterexample.operations.iter();
    let clients: Vec<_> = operations.filter_map(|it| scheduler::client_of(history, *it)).collect();
    let names: Vec<&str> = clients.iter().map(|client| &*trace.clients[*client].name).collect();
    let sentence = with_names(&anomaly.counterexample.sentence, &names);
    let (sentence, keys) = keys.shorten(format!("{}: {sentence}", anomaly.kind));
    trace.anomalous_clients = clients.into_iter().collect();
    (trace.anomaly, trace.anomalous_keys) = (Some(sentence), keys);
}

/// The checker calls a counterexample's transactions T1, T2 and so on, which are the names of other
/// clients in the episode. Values such as `T1.2` stay as they are.
fn with_names(sentence: &str, names: &[&str]) -> String {
    let is_in_word = |it: char| it.is_alphanumeric() || it == '.';
    let rename = |piece: &str| {
        let word = piece.trim_end_matches(|it| !is_in_word(it));
        let client = (1..).zip(names).find(|(number, _)| word == format!("T{number}"));
        client.map_or_else(|| piece.into(), |(_, name)| piece.replace(word, name))
    };
    sentence.split_inclusive(|it| !is_in_word(it)).map(rename).collect::<Vec<String>>().concat()
}
