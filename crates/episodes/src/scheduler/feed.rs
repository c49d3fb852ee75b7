//! Subscriptions to the change feed, as steps and at the end of an episode.

use super::{Completion, Scheduler};
use crate::{
    episode::{KeyName, Kind, Op},
    testbed::{ClusterEvent, Trouble},
    trace::{Event, FeedViolation, LAST_WRITER, Record},
};
use std::collections::BTreeSet;

/// One episode in so many waits for a resolved timestamp although all rows have come.
const RESOLVED_ONE_IN: u64 = 8;

impl Scheduler<'_> {
    pub(super) fn subscribe(&mut self, key: Option<KeyName>, is_held: bool) -> Result<(), Trouble> {
        let of_key = |key| (self.keys.key(key), [self.keys.key(key), b"0".to_vec()].concat());
        let ranges: BTreeSet<_> = match key {
            Some(key) => [of_key(key)].into(),
            None => self.episode.keys().map(|key| self.keys.range(key)).collect(),
        };
        self.state.trace.events.push(Event::Subscribed(key, is_held));
        self.bed.change(ClusterEvent::Subscribe(ranges.into_iter().collect(), is_held))
    }

    /// Checks the subscriptions once no key is locked. Those that are held, or have stopped, may
    /// have a wrong view of the locks, so every key is written once more before they go on.
    pub(super) fn check_feed(&mut self) -> Result<(), Trouble> {
        let events = &self.state.trace.events;
        if !events.iter().any(|it| matches!(it, Event::Subscribed(..))) {
            return Ok(());
        }
        if events.iter().any(|it| matches!(it, Event::Collected(..))) {
            self.completion = Completion::Abandoned(
                "GC removed the versions that its change feed is compared with".into(),
            );
            return Ok(());
        }
        if !events.iter().any(|it| matches!(it, Event::Subscribed(_, true))) {
            self.note_feed()?;
            if self.state.trace.feed.iter().all(|it| !it.is_stall) {
                return Ok(());
            }
        }
        self.run_alone(LAST_WRITER, Kind::Optimistic, Op::Write)?;
        self.state.trace.records = self.records()?;
        if self.state.trace.records.values().flatten().any(Record::is_lock) {
            if self.state.trace.is_resolver_stopped() {
                self.completion =
                    Completion::Abandoned("its last write was stopped, to avoid a crash".into());
            }
            return Ok(());
        }
        self.note_feed()
    }

    fn note_feed(&mut self) -> Result<(), Trouble> {
        let awaits_resolved = self.is_thorough || self.number.is_multiple_of(RESOLVED_ONE_IN);
        for it in self.bed.check_feed(&self.keys.all(), awaits_resolved)? {
            let (sentence, keys) = self.keys.shorten(it.sentence);
            let found = &mut self.state.trace.feed;
            if found.iter().all(|known| known.name != it.name || known.keys != keys) {
                let (name, is_stall) = (it.name.into(), it.is_stall);
                found.push(FeedViolation { name, sentence, is_stall, keys });
            }
        }
        if let Some(gap) = self.bed.feed_gap() {
            self.completion =
                Completion::Incomplete(format!("the change feed was checked only in part: {gap}"));
        }
        Ok(())
    }
}
