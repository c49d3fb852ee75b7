//! Regions for the audit's tests.

use client::pd_http::{Epoch, PdPeer, PdRegion, PeerRole};

/// A region of all keys with voters on these stores, of which the first leads.
pub(super) fn region(id: u64, stores: &[u64]) -> PdRegion {
    let peer = |store: &u64| PdPeer { id: 100 + store, store_id: *store, role: PeerRole::Voter };
    PdRegion {
        id,
        start_key: Vec::new(),
        end_key: None,
        epoch: Epoch { conf_ver: 5, version: 2 },
        peers: stores.iter().map(peer).collect(),
        leader: stores.first().map(peer),
        pending_peers: Vec::new(),
        keys: 0,
    }
}
