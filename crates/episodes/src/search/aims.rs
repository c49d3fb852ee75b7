//! Aims faults at requests: a request times out, and its region may change before the retry.
//!
//! Every kind of request gets the same number of turns, however rarely episodes send it. Each turn
//! repeats the shortest known way to that request.

use super::{
    coverage::{self, Situation},
    explorer::Extra,
};
use crate::{
    episode::{Episode, Fate, Step},
    scheduler::Executed,
};
use rand::RngExt;
use rand_chacha::ChaCha8Rng;
use std::collections::BTreeMap;

/// For each kind of request, an episode whose last step sends it.
#[derive(Debug, Default)]
pub(super) struct Aims {
    ways: BTreeMap<Situation, Episode>,
    /// The kind of the last turn of each cluster event, and of none.
    turns: BTreeMap<Option<u8>, Situation>,
}

impl Aims {
    /// Keeps the ways to the requests of an episode, up to its first cluster event.
    pub(super) fn learn(&mut self, Executed { episode, trace, positions, .. }: &Executed) {
        let first_event = trace.events.iter().position(coverage::is_cluster_event);
        let calls = trace.calls().take_while(|(at, _)| first_event.is_none_or(|it| *at < it));
        for (event, call) in calls.filter(|(_, call)| coverage::is_change(call)) {
            let steps = &episode.steps[..positions.partition_point(|it| *it <= event)];
            let is_sent = matches!(steps.last(), Some(Step::Send { request, key: Some(_), fate: Fate::Delivered, client })
                if *request == call.request.method && usize::from(*client) == call.client + 1);
            let kind = coverage::kind(&call.request);
            // An equally short way replaces the old one, so that the other clients vary.
            if is_sent && self.ways.get(&kind).is_none_or(|it| steps.len() <= it.steps.len()) {
                self.ways.insert(kind, Episode { steps: steps.to_vec(), ..episode.clone() });
            }
        }
    }

    /// The beginning of an episode, up to a timeout and this event. Returns `None` for an event that
    /// changes no region.
    pub(super) fn next(&mut self, extra: Option<Extra>, rng: &mut ChaCha8Rng) -> Option<Episode> {
        let last = self.turns.entry(extra.map(|it| it as u8)).or_insert_with(|| rng.random());
        let (kind, way) = self.ways.range(last.wrapping_add(1)..).chain(&self.ways).next()?;
        *last = *kind;
        let mut episode = way.clone();
        let Some(Step::Send { key: Some(key), fate, .. }) = episode.steps.last_mut() else {
            return None;
        };
        *fate = if rng.random_bool(0.75) { Fate::Delayed } else { Fate::ResponseLost };
        let Some(extra) = extra else { return Some(episode) };
        let event = match (extra, *key) {
            (Extra::Split | Extra::Merge, key) => Step::Split { key },
            (Extra::Transfer, key) => Step::Transfer { key },
            (Extra::Restart, key) => Step::Restart { key },
            (Extra::SafeTs | Extra::Collect | Extra::Hold, _) => return None,
        };
        episode.steps.push(event);
        Some(episode)
    }
}
