//! The region operations of an episode. All are PD operators, so that TiKV sees only commands and
//! sequences that a real PD can produce.

use super::range::Range;
use crate::testbeds::raft::Cast;
use client::pd_http::{PdHttpError, PdRegion};
use histories::Key;
use nemesis::Cluster;
use plan::episodes::raft::RaftStep;
use std::time::Duration;
use tokio::time::sleep;

/// More regions in a range would only cost CPU time.
const REGIONS_MAX: usize = 3;
const SPLIT_LOOKS: u32 = 10;
const SPLIT_LOOK_EVERY: Duration = Duration::from_millis(100);

impl Range<'_> {
    /// The range's regions, which the proxy learns of too.
    async fn regions(&self) -> Vec<PdRegion> {
        let (start, end) = self.workload.range();
        let regions = self
            .shared
            .target()
            .pd()
            .regions_of_range(&start, Some(&end))
            .await
            .unwrap_or_default();
        for region in &regions {
            self.shared.traffic.assign(region.id, self.number);
        }
        regions
    }

    /// Gives the range the regions that an episode needs, and chooses the main one.
    pub(super) async fn cast(&self, episode: &[RaftStep]) -> Option<Cast> {
        let pd = self.shared.target().pd();
        let mut regions = self.regions().await;
        let is_merge = |step: &RaftStep| matches!(step, RaftStep::MergeAway | RaftStep::MergeIn);
        let first = episode.iter().find(|step| is_merge(step) || **step == RaftStep::Split);
        match &regions[..] {
            [only] if first.is_some_and(is_merge) => {
                let _ = pd.split_region(only.id, &[self.middle(only)?]).await;
                for _ in 0..SPLIT_LOOKS {
                    sleep(SPLIT_LOOK_EVERY).await;
                    regions = self.regions().await;
                    if regions.len() > 1 {
                        break;
                    }
                }
            }
            [source, target, ..] if regions.len() >= REGIONS_MAX => {
                let _ = pd.merge_regions(source.id, target.id).await;
                regions.drain(..2);
            }
            _ => {}
        }
        let main = regions.iter().max_by_key(|it| self.keys_of(it).len())?;
        let replicas = main.leader_store().into_iter().chain(main.voter_stores());
        let mut stores = Vec::new();
        for store in replicas.chain(self.shared.stores.iter().copied()) {
            stores.extend((!stores.contains(&store)).then_some(store));
        }
        Some(Cast::new(main.id, stores))
    }

    /// Cancels the operators of episodes that are still running, unless the plan leaves them to PD.
    pub(super) async fn withdraw_operators(&self) {
        for region in self.regions().await {
            // The liveness checks wait for an operator that stays.
            let _ = self.shared.target().withdraw_request(region.id).await;
        }
    }

    fn keys_of(&self, region: &PdRegion) -> Vec<Key> {
        let mut keys = self.workload.keys_of_regions();
        keys.retain(|key| {
            region.start_key <= *key && region.end_key.as_ref().is_none_or(|end| key < end)
        });
        keys
    }

    fn middle(&self, region: &PdRegion) -> Option<Key> {
        let mut keys = self.keys_of(region);
        (keys.len() > 1).then(|| keys.swap_remove(keys.len() / 2))
    }

    /// Requests an operation. If another operator is in the way, it is cancelled, as an
    /// administrator may. An operation that PD still refuses is left out.
    pub(super) async fn operate(&self, step: &RaftStep, cast: &Cast) {
        let (pd, regions) = (self.shared.target().pd(), self.regions().await);
        // The main region may have been merged away.
        let at = regions.iter().position(|it| it.id == cast.region).unwrap_or_default();
        let Some(main) = regions.get(at) else { return };
        let neighbour =
            regions.get(at + 1).or_else(|| regions.get(at.checked_sub(1)?)).map(|it| it.id);
        let request = async || match (step, neighbour) {
            (RaftStep::Split, _) if regions.len() <= REGIONS_MAX => {
                pd.split_region(main.id, self.middle(main).as_slice()).await
            }
            (RaftStep::MergeAway, Some(other)) => pd.merge_regions(main.id, other).await,
            (RaftStep::MergeIn, Some(other)) => pd.merge_regions(other, main.id).await,
            (RaftStep::Transfer(to), _) => pd.transfer_leader(main.id, cast.store(*to)).await,
            (RaftStep::Add(on), _) => pd.add_peer(main.id, cast.store(*on)).await,
            (RaftStep::Remove(from), _) => pd.remove_peer(main.id, cast.store(*from)).await,
            (RaftStep::Move(from, to), _) => {
                pd.transfer_peer(main.id, cast.store(*from), cast.store(*to)).await
            }
            _ => Ok(()),
        };
        // PD would remove a second voter of three, and one fault could then lose the region's data.
        if matches!(step, RaftStep::Remove(_)) && main.voter_stores().len() < 3 {
            return;
        }
        if let Err(refused @ PdHttpError::Refused { .. }) = request().await
            && refused.to_string().contains("already have")
        {
            let is_merge = matches!(step, RaftStep::MergeAway | RaftStep::MergeIn);
            for region in neighbour.filter(|_| is_merge).into_iter().chain([main.id]) {
                let _ = pd.cancel_operator(region).await;
            }
            let _ = request().await;
        }
    }
}
