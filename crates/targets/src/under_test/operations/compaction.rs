//! Forces a compaction through a store's debug service, and observes its result.

use crate::{
    locks::lock,
    under_test::{UnderTest, faults::failed},
};
use nemesis::{RegionId, StoreId, Target, TargetError};
use proto::debugpb::{
    BottommostLevelCompaction, CompactRequest, Db, GetRegionPropertiesRequest,
    debug_client::DebugClient,
};
use std::{collections::BTreeSet, time::Duration};
use tonic::transport::{Channel, Endpoint};

const COLUMN_FAMILIES: [&str; 4] = ["default", "write", "lock", "raft"];
const CONNECTS_WITHIN: Duration = Duration::from_secs(5);
const COMPACTS_WITHIN: Duration = Duration::from_mins(1);
/// The number of regions whose files are compared.
const REGIONS_MAX: usize = 8;

impl UnderTest {
    /// Compacts a store. Returns the result in words, if the workload's data is in new files.
    pub(super) async fn compact(&self, store: StoreId) -> Result<Option<String>, TargetError> {
        let address = lock(&self.places).get(&store).map(|place| place.address.clone());
        let address = address.ok_or(TargetError::NoSuchStore(store))?;
        let endpoint = Endpoint::from_shared(format!("http://{address}")).map_err(failed)?;
        let endpoint = endpoint.connect_timeout(CONNECTS_WITHIN).timeout(COMPACTS_WITHIN);
        let mut debug = DebugClient::new(endpoint.connect().await.map_err(failed)?);
        let regions = self.regions().await?.into_iter().filter(|it| it.voters.contains(&store));
        let regions: Vec<RegionId> = regions.map(|it| it.id).take(REGIONS_MAX).collect();
        let before = sst_files(&mut debug, &regions).await?;
        for cf in COLUMN_FAMILIES {
            let request = CompactRequest {
                db: Db::Kv.into(),
                cf: cf.to_owned(),
                threads: 1,
                bottommost_level_compaction: BottommostLevelCompaction::Force.into(),
            };
            debug.compact(request).await.map_err(|status| failed(status.message()))?;
        }
        let after = sst_files(&mut debug, &regions).await?;
        let (removed, new) = (before.difference(&after).count(), after.difference(&before).count());
        Ok((new > 0).then(|| {
            format!("store-{store} was compacted, SST files: {removed} removed, {new} new")
        }))
    }
}

/// Returns the names of the files with data of these regions.
async fn sst_files(
    debug: &mut DebugClient<Channel>,
    regions: &[RegionId],
) -> Result<BTreeSet<String>, TargetError> {
    let mut files = BTreeSet::new();
    for &region_id in regions {
        let response = debug.get_region_properties(GetRegionPropertiesRequest { region_id }).await;
        let properties = response.map_err(|status| failed(status.message()))?.into_inner().props;
        for list in properties.iter().filter(|it| it.name.ends_with("cf.sst_files")) {
            files.extend(list.value.split(", ").filter(|it| !it.is_empty()).map(str::to_owned));
        }
    }
    Ok(files)
}
