//! Smaller episodes. Each attempt needs a new cluster, so likely ones come before bisection.

use super::{
    Change, Family, Fault, Reply, Server, Step, Trace,
    finding::Explained,
    fits,
    model::Symptom,
    trace::Entry,
    values::{is_negative, is_zero},
};
use plan::episodes::runs;
use std::time::Duration;

/// The time for shrinking a new finding, if the search has that much left.
pub(super) const NEW_SECONDS: u64 = 300;
const PLACEMENT: &str = "rule.* group.* label.* pd.replication.*";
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
    /// The item that fails; empty if a whole server does.
    item: String,
    /// Parts of it that may fail in the same way, the shortest first.
    guesses: Vec<Vec<Step>>,
    /// The shrinker goes on at the position of the guess that it has accepted, so the largest
    /// removal must stand there.
    first_edit: usize,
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
        Self { steps, item: String::new(), guesses: Vec::new(), first_edit: 0 }
    }
}

impl Episode {
    /// The sets of steps to try without, the largest first. Changes are bisected by their names,
    /// because the few that matter tend to share a section, and not a time.
    fn removals(&self) -> impl Iterator<Item = Vec<usize>> {
        let steps = &self.steps;
        // A failure that a fault shows still needs it.
        let count = steps.len() - usize::from(steps.last().is_some_and(|it| it.fault.is_some()));
        let is_own = |at: &usize| {
            steps[*at].fault.is_some() || steps[*at].changes.iter().any(|it| it.item == self.item)
        };
        let (own, mut others): (Vec<_>, Vec<_>) = (0..count).partition(is_own);
        others.sort_by_key(|at| steps[*at].changes.first().map(|it| &it.item));
        let parts = |all: Vec<usize>| runs(all.len()).map(move |run| all[run].to_vec());
        parts(others).take(64).chain(parts(own)).filter(|it| it.len() < steps.len())
    }
}

impl Failure {
    pub fn new(mut trace: Trace, explained: Explained) -> Self {
        if !explained.violation.item.is_empty() {
            trace.entries.truncate(explained.violation.entry + 1);
            trace.end = None;
        }
        let (item, guesses) = (explained.violation.item.clone(), guesses(&trace, &explained));
        let episode = Episode { item, guesses, ..trace.steps().into() };
        Self { episode, trace: trace.pruned(), explained }
    }

    pub(crate) fn symptom(&self) -> Symptom {
        self.explained.violation.symptom
    }

    /// Returns true if it ended its episode.
    pub(crate) fn is_fatal(&self) -> bool {
        self.trace.end.is_some()
    }

    /// The items that later episodes leave alone, so that they are not ended in the same way.
    pub(crate) fn culprits(&self) -> Vec<String> {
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
        let lowest = only(&|it| is_zero(&it.value) || is_negative(&it.value));
        vec![tail(&named, 1), named, lowest, tail(&sent, 1), tail(&sent, 8), tail(&sent, 40)]
    } else {
        let section = item.rsplit_once('.').map_or(item, |it| it.0).to_owned() + ".*";
        let topic = TOPICS.into_iter().find(|it| fits(it, item)).unwrap_or(&section);
        let related = only(&|it| fits(topic, &it.item));
        let is_sibling = |it: &Change| it.item != item && Family::of(&it.item) == Family::of(item);
        let own = only(&|it| it.item == item);
        let others = only(&|it| fits(topic, &it.item) && !is_sibling(it));
        let is_setting = Family::of(item).is_some_and(Family::is_setting);
        // A scheduler has its settings only once it has been added.
        let owner = item.strip_prefix("option.").and_then(|it| it.split('.').next());
        let is_owner = |it: &Change| owner.is_some() && it.item.strip_prefix("scheduler.") == owner;
        let in_section = |it: &Change| fits(&section, &it.item) || is_owner(it);
        let near = if is_setting { only(&in_section) } else { others };
        let added = tail(&only(&is_owner), 1);
        let single = [added, tail(if own.is_empty() { &sent } else { &own }, 1)].concat();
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
    // A start can damage the stored state, which only the next start shows.
    let since_change = earlier.iter().rev().take_while(|it| !it.changed.contains_key(item));
    let has_survived = violation.symptom == Symptom::Lost
        && fault.is_some()
        && since_change.filter_map(|it| it.step.fault).any(|it| hits(it, item));
    let steps = |list: &[&Change], faults: usize| -> Vec<Step> {
        let changes = list.iter().map(|it| Step::from((*it).clone()));
        changes.chain(fault.into_iter().cycle().take(faults).map(Step::from)).collect()
    };
    let faults = 1..=1 + usize::from(has_survived);
    let all = lists.iter().flat_map(|list| faults.clone().map(|count| steps(list, count)));
    let all = all.chain(in_order(trace, item));
    all.filter(|it| !it.is_empty() && it.len() < trace.entries.len()).collect()
}

/// Returns true if the fault concerns the server that has this item.
fn hits(fault: Fault, item: &str) -> bool {
    (fault == Fault::RestartStore) == (Server::of(item) == Server::Store)
}

/// The faults of an item's server in their places, among the changes of placement, and then among
/// all changes of that server. A request that PD rejects can have an effect too.
fn in_order(trace: &Trace, item: &str) -> Vec<Vec<Step>> {
    let only = |keeps: &dyn Fn(&Change, &Reply) -> bool| -> Vec<Step> {
        let step = |Entry { step, replies, .. }: &Entry| {
            let own = step.changes.iter().zip(replies).filter(|it| keeps(it.0, it.1));
            let fault = step.fault.filter(|it| hits(*it, item));
            Step { changes: own.map(|it| it.0.clone()).collect(), fault }
        };
        trace.entries.iter().map(step).filter(|it| *it != Step::default()).collect()
    };
    let of_pd = only(&|it, _| Server::of(&it.item) == Server::Pd);
    match Server::of(item) {
        _ if item.is_empty() => Vec::new(),
        Server::Pd if fits(PLACEMENT, item) => {
            vec![only(&|it, _| fits(PLACEMENT, &it.item)), of_pd]
        }
        Server::Pd => vec![of_pd],
        Server::Store => vec![only(&|it, reply| {
            Server::of(&it.item) == Server::Store && (reply.is_ok() || reply.is_unclear())
        })],
    }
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

impl crate::searching::Failure for Failure {
    type Episode = Episode;

    fn episode(&self) -> &Episode {
        &self.episode
    }

    fn smaller(episode: &Episode) -> Vec<Episode> {
        let Episode { steps, item, guesses, first_edit } = episode;
        let of =
            |steps, first_edit| Episode { item: item.clone(), first_edit, ..Episode::from(steps) };
        let mut all: Vec<_> = (0..).zip(guesses).map(|(at, it)| of(it.clone(), at)).collect();
        all.extend(episode.removals().map(|removed| {
            let kept = steps.iter().enumerate().filter(|it| !removed.contains(&it.0));
            of(kept.map(|it| it.1.clone()).collect(), *first_edit)
        }));
        if *first_edit < all.len() {
            all.rotate_right(*first_edit);
        }
        all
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
            None if self.is_fatal() => 120,
            None => NEW_SECONDS,
        })
    }
}
