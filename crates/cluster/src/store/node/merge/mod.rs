//! Region merges: one region, the *source*, becomes part of its neighbour, the *target*.
//!
//! In: PD's order to the source's leader. Out: one region that covers the range of both. As in
//! TiKV, the two logs take turns, and the epochs tell everybody how far the merge is:
//!
//! ```text
//! source's log   PrepareMerge   no writes and no reads any more; version and conf_ver + 1
//! target's log   CommitMerge    carries the entries that a peer of the source may lack;
//!                               version = the greater of both + 1; the source is gone
//! source's log   RollbackMerge  instead, if the target has changed meanwhile; version + 1
//! ```
//!
//! The peers of both regions lie on the same stores, which PD sees to before. So each store merges
//! its own two peers: `source` has the part of the first, `target` that of the second, `stale` is
//! about peers of a source whose region is gone.
//!
//! Invariants:
//! - a target takes a source in only when its peer here has applied everything up to
//!   `PrepareMerge`;
//! - a source goes on only if a majority of its stores has seen the target in another state than
//!   the one in which it could take the source in;
//! - whatever a peer may still lack of the source stays in the logs until the merge is over.

mod source;
mod stale;
mod target;

use super::Node;
use proto::{
    metapb::{Region, RegionEpoch},
    pdpb,
};

/// The number of Raft ticks between two checks of a merge that has not ended (TiKV's
/// `merge-check-tick-interval`, in units of its ticks).
const CHECK_TICKS: u64 = 2;

/// The state, on a store, of the region that shall take in one of its regions.
enum Outlook {
    /// Its peer here is as the merge wants it.
    Ready,
    /// Its peer here lags.
    Behind,
    /// It has changed, so that it cannot take the source in any more.
    Changed,
}

impl Node {
    /// Follows PD's order to a source's leader, or drops it.
    pub(super) fn begin_merge(&mut self, order: &pdpb::RegionHeartbeatResponse, target: &Region) {
        let here = self.peers.get(&target.id).map(super::peer::Peer::region);
        let target_is_here = here == Some(target);
        let Some(source) = self.peers.get_mut(&order.region_id) else { return };
        if !source.is_leader() || source.region().region_epoch != order.region_epoch {
            return;
        }
        let result = if target_is_here {
            source.prepare_merge(target, &self.shared)
        } else {
            Err("the target is not here in the state that PD knows")
        };
        if let Err(reason) = result {
            let (source, target) = (order.region_id, target.id);
            self.shared.out.note(source, format!("merge into {target}: {reason}"));
        }
    }

    /// Tries to move a prepared merge forward: commits it if the target leads here, or asks for its
    /// end if the target has changed.
    pub(super) fn check_merge(&mut self, source_id: u64) {
        let Some(source) = self.peers.get(&source_id) else { return };
        let Some(merging) = source.raw.store().merging.clone() else { return };
        match self.outlook(&merging.target) {
            Outlook::Behind => {}
            Outlook::Ready => {
                let target_leads =
                    self.peers.get(&merging.target.id).is_some_and(super::peer::Peer::is_leader);
                if !target_leads {
                    return;
                }
                let Some(merge) = source.commit_merge(&merging) else { return };
                if let Some(target) = self.peers.get_mut(&merging.target.id) {
                    target.propose_commit(merge, &mut self.shared);
                    self.touched.insert(merging.target.id);
                }
            }
            Outlook::Changed => {
                if let Some(source) = self.peers.get_mut(&source_id) {
                    source.want_rollback(&merging, &mut self.shared);
                    self.touched.insert(source_id);
                }
            }
        }
    }

    /// Looks at merges that have not ended; called with every tick.
    pub(super) fn check_merges(&mut self) {
        let again_ms = CHECK_TICKS * self.shared.config.timing.raft_tick_ms;
        let now_ms = self.shared.now.monotonic_ms;
        let mut waiting = Vec::new();
        for (region_id, peer) in &mut self.peers {
            if peer.awaited_merge.is_some() {
                waiting.push(Ok(*region_id));
            }
            if peer.raw.store().merging.is_some() && now_ms >= peer.next_merge_check_ms {
                peer.next_merge_check_ms = now_ms + again_ms;
                waiting.push(Err(*region_id));
            }
        }
        for region_id in waiting {
            match region_id {
                Ok(target_id) => self.complete_merge(target_id),
                Err(source_id) => self.check_merge(source_id),
            }
        }
    }

    /// Compares the target of a merge with this store's peer of it.
    fn outlook(&self, target: &Region) -> Outlook {
        let wanted = target.region_epoch.unwrap_or_default();
        match self.peers.get(&target.id) {
            Some(peer) if peer.is_initialized() => {
                let known = peer.region().region_epoch.unwrap_or_default();
                if is_older(wanted, known) {
                    Outlook::Changed
                } else if is_older(known, wanted) {
                    Outlook::Behind
                } else {
                    Outlook::Ready
                }
            }
            _ if self.lost_target(target) => Outlook::Changed,
            _ => Outlook::Behind,
        }
    }

    /// Returns true if this store had the peer of the target that the merge needs, and has it no
    /// more.
    fn lost_target(&self, target: &Region) -> bool {
        let store_id = self.shared.config.store_id;
        let needed = target.peers.iter().find(|peer| peer.store_id == store_id);
        let Some(needed) = needed.map(|peer| peer.id) else { return true };
        self.peers.get(&target.id).is_some_and(|peer| peer.peer_id() > needed)
            || self.tombstones.get(&target.id).is_some_and(|record| record.peer_id >= needed)
    }
}

/// Returns true if an epoch is behind another one in either part.
fn is_older(epoch: RegionEpoch, other: RegionEpoch) -> bool {
    epoch.version < other.version || epoch.conf_ver < other.conf_ver
}
