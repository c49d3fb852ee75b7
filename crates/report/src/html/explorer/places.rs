//! Finds an operation's place in the timeline by the event that invoked it.

use explain::timeline::Operation;

/// A table is used if the page has at least one operation for so many events.
const EVENTS_PER_OPERATION_MAX: u64 = 16;
const NO_PLACE: u32 = u32::MAX;

/// Each access of a trace is looked up once, in the order of keys, and so at random.
pub enum Places {
    /// The place for each event.
    Table(Vec<u32>),
    /// The event of each place, for an excerpt of a long history.
    Sorted(Vec<u64>),
}

impl Places {
    pub fn of(operations: &[Operation]) -> Self {
        let events = operations.iter().map(|operation| operation.event);
        let length = operations.last().map_or(0, |last| last.event + 1);
        if length > EVENTS_PER_OPERATION_MAX * operations.len() as u64 {
            return Self::Sorted(events.collect());
        }
        let mut table = vec![NO_PLACE; length as usize];
        for (place, event) in (0..).zip(events) {
            table[event as usize] = place;
        }
        Self::Table(table)
    }

    pub fn find(&self, event: u64) -> Option<usize> {
        match self {
            Self::Table(table) => {
                let place = *table.get(usize::try_from(event).ok()?)?;
                (place != NO_PLACE).then_some(place as usize)
            }
            Self::Sorted(events) => events.binary_search(&event).ok(),
        }
    }
}
