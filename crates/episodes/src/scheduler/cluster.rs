//! The steps that change the cluster or its clock.

use super::Scheduler;
use crate::{
    episode::{KeyName, Kind, Step},
    testbed::{ClusterEvent, Trouble},
    trace::{End, Event, KeyOp, Record, Records},
    wire,
};
use std::{collections::BTreeSet, time::Duration};

impl Scheduler<'_> {
    pub(super) fn change_cluster(&mut self, step: &Step) -> Result<(), Trouble> {
        self.release()?;
        let (abilities, state) = (self.bed.abilities(), &self.state);
        let (change, event) = match *step {
            Step::SkipTimestamp => return self.bed.timestamp(None).map(drop),
            Step::Wait { ms } => {
                (ClusterEvent::Wait(Duration::from_millis(ms.into())), Event::Wait(ms))
            }
            // With a leader elsewhere, both halves would have to move back.
            Step::Split { key } if !state.splits.contains(&key) && state.moved.is_empty() => {
                self.state.splits.insert(key);
                (ClusterEvent::Split(self.keys.key(key)), Event::Split(key))
            }
            Step::Merge { key } if state.splits.contains(&key) && state.moved.is_empty() => {
                self.state.splits.remove(&key);
                (ClusterEvent::Merge(self.keys.key(key)), Event::Merge(key))
            }
            Step::Transfer { key } if abilities.has_followers => {
                let region = self.first_in_region(key);
                if !self.state.moved.remove(&region) {
                    self.state.moved.insert(region);
                }
                (ClusterEvent::Transfer(self.keys.key(key)), Event::Transfer(key))
            }
            Step::Restart { key } => {
                // Their connections end with the process.
                self.receive_all(true)?;
                self.state.delayed.clear();
                self.state.moved.clear();
                (ClusterEvent::Restart(self.keys.key(key)), Event::Restart(key))
            }
            Step::Subscribe { key, held } if abilities.has_change_feed => {
                return self.subscribe(key, held);
            }
            Step::SafeTs { always } if abilities.shows_safe_ts() => {
                return self.advance_safe_ts(always);
            }
            Step::Collect if abilities.has_gc() && state.is_quiet() => return self.collect(),
            _ => return Ok(()),
        };
        self.state.trace.events.push(event);
        // Requests that wait for a lock have timed out before any of these is over.
        self.receive_all(true)?;
        self.bed.change(change)?;
        self.settle()
    }

    /// The first of the episode's keys in the region of a key.
    pub(super) fn first_in_region(&self, key: KeyName) -> KeyName {
        let lane = |key: &KeyName| self.episode.regions[key.index()];
        let mut before = self.episode.keys().filter(|it| lane(it) == lane(&key) && *it <= key);
        let split = before.clone().filter(|it| self.state.splits.contains(it)).last();
        split.or(before.next()).unwrap_or(key)
    }

    pub(super) fn records(&mut self) -> Result<Records, Trouble> {
        let records = self.bed.records(&self.keys.all())?;
        Ok(self.episode.keys().zip(records.iter().map(wire::records)).collect())
    }

    fn advance_safe_ts(&mut self, always: bool) -> Result<(), Trouble> {
        let records = self.records()?;
        let changes =
            |it: &Record| it.is_lock() && matches!(it.op, Some(KeyOp::Put | KeyOp::Delete));
        let locked = records.iter().filter(|(_, records)| records.iter().any(changes));
        let locked: Vec<KeyName> = locked.map(|(key, _)| self.first_in_region(*key)).collect();
        let mut untracked = Vec::new();
        for region in BTreeSet::from_iter(locked) {
            untracked.extend(
                (self.bed.tracked_locks(&self.keys.key(region))? == Some(0)).then_some(region),
            );
        }
        if !always && !untracked.is_empty() && !self.is_thorough {
            let now = self.bed.timestamp(None)?;
            let keys =
                self.episode.keys().filter(|key| untracked.contains(&self.first_in_region(*key)));
            self.state
                .trace
                .events
                .push(Event::Untracked(keys.map(|key| (key, now)).collect(), records));
        } else if always || !untracked.is_empty() {
            self.receive_all(true)?;
            let safe_ts = self.bed.advance_safe_ts(&self.keys.all())?;
            let event = Event::SafeTs(self.episode.keys().zip(safe_ts).collect(), self.records()?);
            self.state.trace.events.push(event);
        }
        Ok(())
    }

    fn collect(&mut self) -> Result<(), Trouble> {
        let client = self.resolve_locks(Kind::Gc)?;
        if matches!(self.state.trace.clients[client].end, End::Committed(_)) {
            let before = self.records()?;
            self.bed.change(ClusterEvent::SafePoint)?;
            self.tables.oldest_ts = self.bed.timestamp(None)?;
            self.bed.change(ClusterEvent::Compact)?;
            let event = Event::Collected(before, self.records()?);
            self.state.trace.events.push(event);
        }
        Ok(())
    }
}
