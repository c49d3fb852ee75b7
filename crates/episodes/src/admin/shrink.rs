//! Smaller episodes. Each attempt needs a new cluster, so likely ones come before bisection.

use super::{
    Change, Family, Fault, Server, Step, Trace, finding::Explained, fits, model::Symptom,
    values::is_zero,
};
use episode_search::runs;
use std::time::Duration;

/// The items that have to do with each other, besides the settings of one section.
const TOPICS: [&str; 5] = [
    "rule.* label.*",
    "pd.replication.* rule.pd.default group.* state.*",
    "eviction.* state.*",
    "scheduler.* option.* eviction.*",
    "label.* weight.* limit.* state.*",
];

#[derive(Debug, Clone)]
pub(super) struct Episode {
    pub steps: Vec<Step>,
    /// Parts of it that may fail in the same way, the shortest first.
    guesses: Vec<Vec<Step>>,
}

#[derive(Clone)]
pub(super) struct Failure {
    pub episode: Episode,
    /// It ends with the violation.
    pub trace: Trace,
    pub explained: Explained,
}

impl From<Vec<Step>> for Episode {
    fn from(steps: Vec<Step>) -> Self {
        Self { steps, guesses: Vec::new() }
    }
}

impl Failure {
    pub fn new(mut trace: Trace, explained: Explained) -> Self {
        if !explained.violation.item.is_empty() {
            trace.entries.truncate(explained.violation.entry + 1);
            trace.end = None;
        }
        let episode = Episode { steps: trace.steps(), guesses: guesses(&trace, &explained) };
        Self { episode, trace: trace.pruned(), explained }
    }

    pub fn symptom(&self) -> Symptom {
        self.explained.violation.symptom
    }

    /// Returns true if it ended its episode.
    pub fn is_fatal(&self) -> bool {
        self.trace.end.is_some()
    }

    /// The items that later episodes leave alone, so that they are not ended in the same way.
    pub fn culprits(&self) -> Vec<String> {
        let sent = self.episode.steps.iter().rev().flat_map(|it| &it.changes);
        match self.explained.cause {
            _ if !self.is_fatal() => Vec::new(),
            Some(cause) => vec![cause.items.into()],
            None => sent.take(2).map(|it| it.item.clone()).collect(),
        }
    }
}

fn guesses(trace: &Trace, Explained { violation, cause }: &Explained) -> Vec<Vec<Step>> {
    let Some((last, earlier)) = trace.entries.split_last() else { return Vec::new() };
    let item = &*violation.item;
    let sent = earlier.iter().flat_map(|it| {
        let changes = it.step.changes.iter().zip(&it.replies);
        changes.filter(|(_, reply)| reply.is_ok() || reply.is_unclear()).map(|it| it.0)
    });
    let sent: Vec<&Change> = sent.chain(&last.step.changes).collect();
    let only = |keeps: &dyn Fn(&Change) -> bool| -> Vec<&Change> {
        sent.iter().copied().filter(|it| keeps(it)).collect()
    };
    let mut lists = if item.is_empty() {
        // A message often names the setting, and a panic takes a moment to end its process.
        let message = violation.seen.to_string().replace('_', "-");
        let is_named = |it: &Change| match cause {
            Some(cause) => fits(cause.items, &it.item),
            None => {
                it.item.rsplit('.').next().is_some_and(|it| it.len() > 6 && message.contains(it))
            }
        };
        let named = only(&is_named);
        let zeros = only(&|it| is_zero(&it.value));
        vec![tail(&named, 1), named, zeros, tail(&sent, 1), tail(&sent, 8), tail(&sent, 40)]
    } else {
        let section = item.rsplit_once('.').map_or(item, |it| it.0).to_owned() + ".*";
        let topic = TOPICS.into_iter().find(|it| fits(it, item)).unwrap_or(&section);
        let related = only(&|it| fits(topic, &it.item));
        let is_sibling = |it: &Change| it.item != item && Family::of(&it.item) == Family::of(item);
        let own = only(&|it| it.item == item);
        let others = only(&|it| fits(topic, &it.item) && !is_sibling(it));
        let is_setting = Family::of(item).is_some_and(Family::is_setting);
        let near = if is_setting { only(&|it| fits(&section, &it.item)) } else { others };
        let single = tail(if own.is_empty() { &sent } else { &own }, 1);
        vec![
            single,
            latest(&near, item),
            related,
            only(&|it| Server::of(&it.item) == Server::of(item)),
        ]
    };
    lists.retain(|it| !it.is_empty() && it.len() < earlier.len());
    lists.dedup();
    // A member that has not led before loads its state just as a restarted one does.
    let fault = last.step.fault.map(|it| if it == Fault::Election { Fault::RestartPd } else { it });
    let steps = |list: Vec<&Change>| {
        list.into_iter().cloned().map(Step::from).chain(fault.map(Step::from)).collect()
    };
    lists.into_iter().map(steps).collect()
}

fn tail<'a>(all: &[&'a Change], count: usize) -> Vec<&'a Change> {
    all[all.len().saturating_sub(count)..].to_vec()
}

/// Keeps the changes that make the state at the last change of an item, and the state at the end.
fn latest<'a>(all: &[&'a Change], item: &str) -> Vec<&'a Change> {
    let split = all.iter().rposition(|it| it.item == item).map_or(0, |at| at + 1);
    let is_last = |at: &usize| {
        let end = if *at < split { split } else { all.len() };
        all[at + 1..end].iter().all(|it| it.item != all[*at].item)
    };
    (0..all.len()).filter(is_last).map(|at| all[at]).collect()
}

impl episode_search::Failure for Failure {
    type Episode = Episode;

    fn episode(&self) -> &Episode {
        &self.episode
    }

    fn smaller(Episode { steps, guesses }: &Episode) -> Vec<Episode> {
        // A failure that a fault shows still needs it.
        let count = steps.len() - usize::from(steps.last().is_some_and(|it| it.fault.is_some()));
        let shorter = runs(count).skip(1).take(64);
        let shorter = shorter.map(|run| [&steps[..run.start], &steps[run.end..]].concat());
        guesses.iter().cloned().chain(shorter).map(Episode::from).collect()
    }

    fn is_like(&self, other: &Self) -> bool {
        self.explained.signature() == other.explained.signature()
    }

    fn can_replace(&self, _: &Self) -> bool {
        true
    }

    fn matters_beside(&self, _: &Self) -> bool {
        true
    }

    fn merge_into(&self, like: &mut [&mut Self]) -> Option<usize> {
        let first = like.first_mut()?;
        if self.episode.steps.len() < first.episode.steps.len() {
            **first = self.clone();
        }
        Some(0)
    }

    fn shrink_time(&self) -> Duration {
        Duration::from_secs(match self.explained.cause {
            _ if self.symptom() == Symptom::Race => 0,
            Some(_) => 20,
            None => 120,
        })
    }
}
