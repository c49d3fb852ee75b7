//! Forces a compaction through a store's debug service, and observes its result.

use crate::under_test::{UnderTest, failed};
use client::{DirectOptions, direct::Connection};
use futures::{
    FutureExt,
    future::{BoxFuture, join_all},
};
use nemesis::{Cluster, Region, RegionId, StoreId, TargetError};
use proto::debugpb::{
    BottommostLevelCompaction, CompactRequest, Db, GetRegionPropertiesRequest,
    debug_client::DebugClient,
};
use std::{collections::BTreeSet, time::Duration};
use tokio::time::timeout;
use tonic::{Response, Status};

const COLUMN_FAMILIES: [&str; 4] = ["default", "write", "lock", "raft"];
const CONNECTS_WITHIN: Duration = Duration::from_secs(5);
const COMPACTS_WITHIN: Duration = Duration::from_mins(1);
/// The number of regions whose files are compared.
const REGIONS_MAX: usize = 8;

impl UnderTest {
    /// Compacts the column family of raw keys on all stores that respond.
    pub fn compact_raw_keys(&self) -> BoxFuture<'_, ()> {
        let stores: Vec<StoreId> = self.places.lock().keys().copied().collect();
        let compact =
            |store| async move { compact_family(&mut self.debug_client(store)?, "default").await };
        join_all(stores.into_iter().map(compact)).map(drop).boxed()
    }

    /// Compacts the commit records of a store, if one has this rank. The first leads the fewest of
    /// the workload's regions.
    pub fn compact_commit_records(&self, rank: usize) -> BoxFuture<'_, Result<(), TargetError>> {
        async move {
            let stores = followers_first(&self.regions().await?);
            let Some(&store) = stores.get(rank) else { return Ok(()) };
            compact_family(&mut self.debug_client(store)?, "write").await
        }
        .boxed()
    }

    /// Has a store write all its data to sorted files.
    pub(crate) async fn compact_families(&self, store: StoreId) -> Result<(), TargetError> {
        let mut debug = self.debug_client(store)?;
        for cf in COLUMN_FAMILIES {
            compact_family(&mut debug, cf).await?;
        }
        Ok(())
    }

    /// Compacts a store. Returns the result in words, if the workload's data is in new files.
    pub(super) async fn compact(&self, store: StoreId) -> Result<Option<String>, TargetError> {
        let mut debug = self.debug_client(store)?;
        let regions = self.regions().await?.into_iter().filter(|it| it.voters.contains(&store));
        let mut regions: Vec<RegionId> = regions.map(|it| it.id).take(REGIONS_MAX).collect();
        let before = sst_files(&mut debug, &mut regions).await?;
        self.compact_families(store).await?;
        let after = sst_files(&mut debug, &mut regions).await?;
        let (removed, new) = (before.difference(&after).count(), after.difference(&before).count());
        Ok((new > 0).then(|| {
            format!("store-{store} was compacted, SST files: {removed} removed, {new} new")
        }))
    }

    fn debug_client(&self, store: StoreId) -> Result<DebugClient<Connection>, TargetError> {
        let address = self.places.lock().get(&store).map(|place| place.address.clone());
        let address = address.ok_or(TargetError::NoSuchStore(store))?;
        let connector = DirectOptions::default().with_security(self.security()).connector;
        Ok(DebugClient::new(connector.connect(&address, CONNECTS_WITHIN).map_err(failed)?))
    }
}

async fn compact_family(debug: &mut DebugClient<Connection>, cf: &str) -> Result<(), TargetError> {
    let request = CompactRequest {
        db: Db::Kv.into(),
        cf: cf.to_owned(),
        threads: 1,
        bottommost_level_compaction: BottommostLevelCompaction::Force.into(),
    };
    in_time(debug.compact(request)).await.map(drop)
}

/// Returns the names of the files with data of these regions. Leaves out the regions that the store
/// cannot describe, because they are empty or have moved away, and fails if none is left.
async fn sst_files(
    debug: &mut DebugClient<Connection>,
    regions: &mut Vec<RegionId>,
) -> Result<BTreeSet<String>, TargetError> {
    let (mut files, mut failure) = (BTreeSet::new(), None);
    for region_id in std::mem::take(regions) {
        let response = debug.get_region_properties(GetRegionPropertiesRequest { region_id });
        let properties = match timeout(COMPACTS_WITHIN, response).await.map_err(failed)? {
            Ok(response) => response.into_inner().props,
            Err(status) => {
                failure = Some(failed(status.message()));
                continue;
            }
        };
        regions.push(region_id);
        for list in properties.iter().filter(|it| it.name.ends_with("cf.sst_files")) {
            files.extend(list.value.split(", ").filter(|it| !it.is_empty()).map(str::to_owned));
        }
    }
    failure.filter(|_| regions.is_empty()).map_or(Ok(files), Err)
}

async fn in_time<T>(
    call: impl Future<Output = Result<Response<T>, Status>>,
) -> Result<T, TargetError> {
    let response = timeout(COMPACTS_WITHIN, call).await.map_err(failed)?;
    response.map(Response::into_inner).map_err(|status| failed(status.message()))
}

/// The stores with a voter of these regions, by the number of regions that they lead.
fn followers_first(regions: &[Region]) -> Vec<StoreId> {
    let mut voters: BTreeSet<StoreId> = BTreeSet::new();
    for region in regions {
        voters.extend(&region.voters);
    }
    let regions_led_by =
        |store: &StoreId| regions.iter().filter(|region| region.leader == Some(*store)).count();
    let mut stores = Vec::from_iter(voters);
    stores.sort_by_cached_key(regions_led_by);
    stores
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_store_that_leads_most_regions_comes_last() {
        let region = |leader| Region { leader, voters: vec![1, 4, 5], ..Region::default() };
        assert_eq!(followers_first(&[region(Some(1))]), [4, 5, 1]);
        assert_eq!(followers_first(&[Some(4), Some(4), Some(1), None].map(region)), [5, 1, 4]);
        assert!(followers_first(&[]).is_empty());
    }
}
