//! A store's own work on transactional data: timestamps from PD, garbage collection, destroyed
//! ranges.
//!
//! In: PD's timestamps and safe point, the range of a request. Out: fewer versions. As in TiKV each
//! store collects its own garbage, without the log: nobody reads what it takes away.

use proto::kvrpcpb::Op;

use crate::store::node::{
    Node,
    command::ColumnFamily,
    transactions::{keys, records::Records},
};

/// The time after which a question to PD is taken for lost.
const ASK_AGAIN_MS: u64 = 1_000;

impl Node {
    /// Asks PD for a timestamp if a region needs one.
    pub(in super::super) fn ask_for_timestamp(&mut self) {
        let shared = &mut self.shared;
        if std::mem::take(&mut shared.wants_timestamp) {
            shared.timestamps_requested += 1;
            shared.ask_again_ms = shared.now.monotonic_ms + ASK_AGAIN_MS;
            shared.out.ask_timestamp = Some(shared.timestamps_requested);
        }
    }

    /// Takes a timestamp that PD gave after a question was asked: all reads on other stores, before
    /// the regions that needed it came here, were at lower ones.
    pub(in super::super) fn take_timestamp(&mut self, question: u64, ts: u64) {
        self.shared.max_ts = self.shared.max_ts.max(ts);
        for (region_id, peer) in &mut self.peers {
            peer.transactions.awaits_timestamp.take_if(|awaited| *awaited <= question);
            peer.advance_safe_ts(ts, &mut self.shared);
            self.touched.insert(*region_id);
        }
    }

    /// Takes over PD's safe point, which never goes back.
    pub(in super::super) fn take_safe_point(&mut self, ts: u64) {
        if ts > self.shared.safe_point {
            self.shared.safe_point = ts;
            self.collect_garbage(ts);
        }
    }

    /// Removes the versions that no reader at or after the safe point sees.
    pub(in super::super) fn collect_garbage(&mut self, safe_point: u64) {
        self.remove_data(|records| {
            let mut garbage = Vec::new();
            for key in records.keys(b"", b"", false) {
                let mut is_hidden = false;
                for (commit_ts, write) in records.writes(&key, safe_point) {
                    let is_newest_value = !is_hidden && write.kind() == Op::Put;
                    if !is_newest_value {
                        garbage.push((ColumnFamily::Write, keys::version(&key, commit_ts)));
                        if write.kind() == Op::Put && write.value.is_none() {
                            let long = keys::version(&key, write.start_ts);
                            garbage.push((ColumnFamily::Default, long));
                        }
                    }
                    is_hidden |= matches!(write.kind(), Op::Put | Op::Del);
                }
            }
            garbage
        });
    }

    /// Removes everything transactional of a range from this store.
    pub(in super::super) fn destroy_range(&mut self, start: &[u8], end: &[u8]) {
        let (first, last) = (keys::encoded(start), keys::encoded(end));
        self.remove_data(|records| {
            let all = records.0.iter().map(|(family, key, _)| (family, key.clone()));
            all.filter(|(_, key)| *key >= first && (end.is_empty() || *key < last)).collect()
        });
    }

    /// Removes the chosen records of each region.
    fn remove_data(&mut self, choose: impl Fn(Records<'_>) -> Vec<(ColumnFamily, Vec<u8>)>) {
        for (region_id, peer) in &mut self.peers {
            let storage = peer.raw.mut_store();
            for (family, key) in choose(Records(&storage.data)) {
                self.shared.batch.delete_data(*region_id, family, &key);
                storage.data.delete(family, &key);
            }
        }
    }
}
