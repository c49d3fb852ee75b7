//! Decides which raw puts the feed had to deliver.
//!
//! The initial scan of a raw subscription sends only the newest version of each key. An older put
//! is due only if live subscriptions covered every timestamp that it can have had.

use crate::subscription::Subscription;
use histories::Key;
use std::{collections::HashMap, ops::Range};

/// The timestamps that the subscriptions have covered.
#[derive(Debug, Default)]
pub(crate) struct Covered(Vec<Span>);

#[derive(Debug)]
struct Span {
    keys: Range<Key>,
    checkpoint: u64,
    resolved: u64,
    scanned: HashMap<Key, u64>,
}

impl Covered {
    pub fn add(&mut self, subscription: &Subscription) {
        let Subscription { range, checkpoint, resolved, scanned, .. } = subscription;
        if resolved > checkpoint {
            let (keys, scanned) = (range.clone(), scanned.clone());
            self.0.push(Span { keys, checkpoint: *checkpoint, resolved: *resolved, scanned });
        }
    }

    /// Returns true if any version of the key in `(after, until]` had to be delivered.
    pub fn includes(&self, key: &Key, after: u64, until: u64) -> bool {
        let live = |it: &Span| (it.scanned.get(key).map_or(it.checkpoint, |ts| *ts), it.resolved);
        let mut spans: Vec<_> =
            self.0.iter().filter(|it| it.keys.contains(key)).map(live).collect();
        spans.sort_unstable();
        let extend =
            |reached: u64, (from, to)| if from <= reached { reached.max(to) } else { reached };
        spans.into_iter().fold(after, extend) >= until
    }
}
