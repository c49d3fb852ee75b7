//! Latches, which let commands that share a key run one after another.
//!
//! In: commands with their keys. Out: the commands that may run now. A command keeps its latches
//! from before it reads until what it writes is applied. It waits until it is the first at each of
//! its keys, and takes its place at all of them at once, so there is no deadlock.

use super::super::requests::StoreRequest;
use std::collections::{BTreeMap, BTreeSet, VecDeque};

/// The latches of one region.
#[derive(Debug, Default)]
pub struct Latches {
    /// The commands at each key, the one that runs first.
    queues: BTreeMap<Vec<u8>, VecDeque<u64>>,
    keys: BTreeMap<u64, BTreeSet<Vec<u8>>>,
    waiting: BTreeMap<u64, StoreRequest>,
}

impl Latches {
    /// Queues a command at its keys. Returns it if it may run at once.
    pub fn acquire(
        &mut self,
        id: u64,
        keys: BTreeSet<Vec<u8>>,
        request: StoreRequest,
    ) -> Option<StoreRequest> {
        for key in &keys {
            self.queues.entry(key.clone()).or_default().push_back(id);
        }
        self.keys.insert(id, keys);
        if self.is_first(id) {
            return Some(request);
        }
        self.waiting.insert(id, request);
        None
    }

    /// Removes a command from its keys. Returns those that may run now.
    pub fn release(&mut self, id: u64) -> Vec<(u64, StoreRequest)> {
        let mut next = BTreeSet::new();
        for key in self.keys.remove(&id).unwrap_or_default() {
            let Some(queue) = self.queues.get_mut(&key) else { continue };
            queue.retain(|other| *other != id);
            match queue.front() {
                Some(first) => drop(next.insert(*first)),
                None => drop(self.queues.remove(&key)),
            }
        }
        next.retain(|id| self.is_first(*id));
        next.into_iter().filter_map(|id| Some((id, self.waiting.remove(&id)?))).collect()
    }

    /// Takes out the commands that wait.
    pub fn take_waiting(&mut self) -> BTreeMap<u64, StoreRequest> {
        std::mem::take(&mut self.waiting)
    }

    /// The number of commands that run or wait.
    pub fn len(&self) -> usize {
        self.keys.len()
    }

    fn is_first(&self, id: u64) -> bool {
        self.keys.get(&id).is_some_and(|keys| {
            keys.iter().all(|key| self.queues.get(key).is_none_or(|queue| queue[0] == id))
        })
    }
}
