//! The other end of an episode: a range is deleted with whatever its clients have left there.

use super::Scheduler;
use crate::{
    episode::{KeyName, RangeDelete},
    testbed::{RangeRequest, Trouble},
    trace::{Event, RangeDeleted, Record, Records},
};
use transactions::TransactionOption;

impl Scheduler<'_> {
    /// The episode's range delete, if it applies. Subscriptions and tables need their data to the end.
    pub(super) fn range_delete(&self) -> Option<RangeDelete> {
        let is_possible = self.bed.abilities().options.contains(&TransactionOption::RangeDeletes);
        let is_plain = self.keys.tables().is_empty() && !self.episode.subscribes();
        self.episode.range_delete.filter(|_| is_possible && is_plain)
    }

    /// The trace keeps the records from before it, by which the clients' responses are checked.
    pub(super) fn delete_range(
        &mut self,
        delete: RangeDelete,
        before: Records,
    ) -> Result<(), Trouble> {
        let RangeDelete { from, until, destroys, is_open } = delete;
        let lane = |key: KeyName| self.episode.regions[key.index()];
        let until = until.filter(|it| *it > from && lane(*it) == lane(from) && !is_open);
        let range =
            self.keys.key(from)..until.map_or(self.keys.range(from).1, |it| self.keys.key(it));
        let keys = self.keys.between(&range.start, &range.end).into_iter().collect();
        self.state.trace.records = before;
        let is_open = is_open && !destroys;
        let error = self.bed.delete_range(RangeRequest { range, destroys, is_open })?;
        let after = self.records()?;
        let has_locks = after.values().flatten().any(Record::is_lock);
        self.state.trace.events.push(Event::RangeDeleted(Box::new(RangeDeleted {
            keys,
            destroys,
            is_open,
            error,
            after,
        })));
        if has_locks { Ok(()) } else { self.inspect_safe_ts() }
    }
}
