//! Administration alongside a data workload and its nemesis.
//!
//! A deposed leader of PD may show old values, so the items are read only before the faults and
//! after healing. They then get their first values again.

use super::{
    Change, Family, Trace, bed::Servers, execution::BOTH, fits, listing::Listing, trace::Entry,
    values,
};
use plan::episodes::admin::STEPS_MAX;
use rand::{SeedableRng, seq::IndexedRandom};
use rand_chacha::ChaCha8Rng;
use serde_json::{Value, json};
use std::{collections::BTreeSet, time::Duration};

/// Items on which no check, bound or fault depends. Their quantities only grow.
/// `store-pool-size` is not among them, because of `pool-resize-deadlock`.
const HARMLESS: &str = "tikv.raftstore.apply-pool-size \
    tikv.raftstore.*-max-batch-size tikv.raftstore.messages-per-tick \
    tikv.raftstore.raft-max-inflight-msgs tikv.raftstore.raft-max-size-per-msg \
    tikv.raftstore.snap-generator-pool-size tikv.raftstore.apply-yield-write-size \
    tikv.storage.block-cache.capacity tikv.rocksdb.*.write-buffer-size tikv.gc.batch-keys \
    tikv.server.raft-msg-max-batch-size weight.* label.*.rack group.own";
const READY_WITHIN: Duration = Duration::from_secs(10);
const RESTORED_WITHIN: Duration = Duration::from_secs(30);

/// The changes that an operator makes to a cluster during one round of a workload.
pub struct Round {
    random: ChaCha8Rng,
    first: Listing,
    choices: Vec<Change>,
    trace: Trace,
}

impl Round {
    /// The error says why the servers cannot be read.
    pub fn begin(servers: &mut dyn Servers, seed: u64) -> Result<Self, String> {
        let first = read(servers)?;
        let mut choices = Vec::new();
        for item in first.items.keys().filter(|it| Family::of(it).is_some_and(Family::is_setting)) {
            let larger = values::nearby(item, &first.items).into_iter().take(2);
            choices.extend(larger.map(|it| Change::new(item, it)));
        }
        for store in first.ids.keys() {
            choices.extend([
                Change::new(format!("weight.{store}"), json!({ "leader": 1.5, "region": 1.0 })),
                Change::new(format!("label.{store}.rack"), format!("r{}", seed % 100)),
                Change::new("group.own", json!({ "index": store })),
            ]);
        }
        choices.retain(|it| it.check().is_ok());
        let trace = Trace { first: first.items.clone(), amid_faults: true, ..Trace::default() };
        Ok(Self { random: ChaCha8Rng::seed_from_u64(seed), first, choices, trace })
    }

    /// Sends one random change, and records the response.
    pub fn change(&mut self, servers: &mut dyn Servers) {
        if self.trace.entries.len() + 1 < STEPS_MAX
            && let Some(change) = self.choices.choose(&mut self.random)
            && let Some(request) = self.first.request(change)
        {
            let (at_ms, step) = (servers.elapsed().as_millis() as u64, change.clone().into());
            let replies = vec![servers.send(&request).shortened()];
            self.trace.entries.push(Entry { at_ms, step, replies, ..Entry::default() });
        }
    }

    /// Reads the items of a healed cluster, and restores them. Also returns those that it could not.
    pub fn conclude(mut self, servers: &mut dyn Servers) -> (Trace, BTreeSet<String>) {
        let mut entry = Entry { at_ms: servers.elapsed().as_millis() as u64, ..Entry::default() };
        let mut last = read(servers).unwrap_or_default();
        last.read.retain(|it| self.first.read.contains(it));
        entry.note(&last, &self.first.items);
        let written = self.trace.entries.iter().flat_map(Entry::acknowledged).map(|it| &it.item);
        let unread = written.filter(|it| Family::of(it).is_none_or(|of| !entry.read.contains(&of)));
        let mut left: BTreeSet<_> = unread.chain(entry.changed.keys()).cloned().collect();
        let deadline = servers.elapsed() + RESTORED_WITHIN;
        left.retain(|item| {
            let first = self.first.items.get(item).cloned().unwrap_or(Value::Null);
            let request = self.first.request(&Change::new(item, first));
            servers.elapsed() > deadline || !request.is_some_and(|it| servers.send(&it).is_ok())
        });
        self.trace.entries.push(entry);
        (self.trace, left)
    }
}

fn read(servers: &mut dyn Servers) -> Result<Listing, String> {
    let deadline = servers.elapsed() + READY_WITHIN;
    loop {
        // A new leader of PD may wait for minutes before it loads its schedulers.
        let is_late = servers.elapsed() > deadline;
        match Listing::read(servers, if is_late { &[super::Server::Store] } else { BOTH }) {
            Ok(mut listing) => {
                listing.items.retain(|item, _| fits(HARMLESS, item));
                return Ok(listing);
            }
            Err(it) if is_late => return Err(it.why),
            Err(_) => servers.sleep(READY_WITHIN / 20),
        }
    }
}
