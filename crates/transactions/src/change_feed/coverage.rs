//! Which keys and timestamps the subscriptions were obliged to deliver.
//!
//! A subscription covers its keys from its checkpoint to its resolved timestamp. A write that was
//! not delivered is the feed's fault only inside such a span; outside, the record is incomplete.

use crate::change_feed::subscription::Subscription;
use histories::Key;
use std::{collections::HashMap, ops::Range};

/// The spans of the subscriptions.
#[derive(Debug, Default)]
pub(crate) struct Coverage(Vec<Span>);

#[derive(Debug)]
struct Span {
    keys: Range<Key>,
    checkpoint: u64,
    resolved: u64,
    /// The newest raw version of each key in the initial scan, which skips the older ones.
    scanned: HashMap<Key, u64>,
}

/// A set of timestamps: sorted intervals `(after, until]` that do not touch.
#[derive(Debug)]
pub(crate) struct Timestamps(Vec<(u64, u64)>);

/// A set of keys: the start of each range in order, with the highest end so far.
#[derive(Debug)]
pub(crate) struct Keys(Vec<(Key, Key)>);

impl Coverage {
    pub fn add(&mut self, subscription: Subscription) {
        let Subscription { range, checkpoint, resolved, scanned, .. } = subscription;
        if resolved > checkpoint {
            self.0.push(Span { keys: range, checkpoint, resolved, scanned });
        }
    }

    /// The timestamps at which a key had a subscription.
    pub fn subscribed(&self, key: &Key) -> Timestamps {
        self.spans(key).map(|it| (it.checkpoint, it.resolved)).collect()
    }

    /// The same, without those that an initial scan of raw keys may have skipped.
    pub fn live(&self, key: &Key) -> Timestamps {
        let live = |it: &Span| (it.scanned.get(key).map_or(it.checkpoint, |ts| *ts), it.resolved);
        self.spans(key).map(live).collect()
    }

    /// The ranges of the subscriptions that resolved a timestamp.
    pub fn reaching(&self, ts: u64) -> impl Iterator<Item = &Range<Key>> {
        self.0.iter().filter(move |it| it.resolved >= ts).map(|it| &it.keys)
    }

    fn spans(&self, key: &Key) -> impl Iterator<Item = &Span> {
        self.0.iter().filter(|it| it.keys.contains(key))
    }
}

impl Timestamps {
    /// Returns true if it has all of `(after, until]`.
    pub fn includes(&self, after: u64, until: u64) -> bool {
        let begun = &self.0[..self.0.partition_point(|it| it.0 <= after)];
        begun.last().map_or(after, |it| it.1.max(after)) >= until
    }
}

impl FromIterator<(u64, u64)> for Timestamps {
    fn from_iter<I: IntoIterator<Item = (u64, u64)>>(intervals: I) -> Self {
        let mut all: Vec<_> = intervals.into_iter().filter(|it| it.0 < it.1).collect();
        all.sort_unstable();
        all.dedup_by(|next, last| {
            let touches = next.0 <= last.1;
            if touches {
                last.1 = last.1.max(next.1);
            }
            touches
        });
        Self(all)
    }
}

impl Keys {
    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    pub fn contains(&self, key: &Key) -> bool {
        self.0[..self.0.partition_point(|it| it.0 <= *key)].last().is_some_and(|it| *key < it.1)
    }
}

impl<'a> FromIterator<&'a Range<Key>> for Keys {
    fn from_iter<I: IntoIterator<Item = &'a Range<Key>>>(ranges: I) -> Self {
        let mut all: Vec<_> = ranges.into_iter().map(|it| (&it.start, &it.end)).collect();
        all.sort_unstable();
        let widen = |highest: &mut Key, (start, end): (&Key, &Key)| {
            if end > highest {
                highest.clone_from(end);
            }
            Some((start.clone(), highest.clone()))
        };
        Self(all.into_iter().scan(Key::new(), widen).collect())
    }
}
