//! Deletes a range of an episode's keys.

use super::{Cluster, regions::LANES};
use crate::testbeds::{
    gate::Call,
    stores::{POLL, decoded},
};
use episodes::{RangeRequest, Trouble};
use histories::Key;
use nemesis::awake::Instant;
use prost::Message;
use proto::{
    errorpb,
    keys::decoded_bound,
    kvrpcpb::{
        ApiVersion, DeleteRangeRequest, DeleteRangeResponse, UnsafeDestroyRangeRequest,
        UnsafeDestroyRangeResponse,
    },
};
use std::{ops::Range, time::Duration};
use tokio::time::sleep;
use tonic::Status;
use transactions::evidence::is_undetermined;

const SERVES_WITHIN: Duration = Duration::from_secs(30);

/// The words of the first store that refused.
type Refusal = Option<String>;

impl Cluster {
    pub(crate) async fn delete_range(&self, request: RangeRequest) -> Result<Refusal, Trouble> {
        let range = self.stored(&request.range.start)..self.stored(&request.range.end);
        if request.destroys {
            return self.checked(self.destroy(range).await).await;
        }
        let refusal = self.checked(self.delete_by_region(range).await).await?;
        // Under API V2 a client ends every range with its keyspace.
        if refusal.is_some() || !request.is_open || self.api_version == ApiVersion::V2 {
            return Ok(refusal);
        }
        // The other lanes have keys that are still to be checked, and the last region has none.
        self.checked(self.delete_by_region(self.end_of_lane(LANES)..Key::new()).await).await
    }

    async fn destroy(&self, range: Range<Key>) -> Result<Refusal, Status> {
        for address in self.stores.addresses().values() {
            let (start_key, end_key) = (range.start.clone(), range.end.clone());
            let request = UnsafeDestroyRangeRequest { context: None, start_key, end_key };
            let UnsafeDestroyRangeResponse { error, .. } =
                self.stores.call(address, "/tikvpb.Tikv/UnsafeDestroyRange", request).await?;
            if !error.is_empty() {
                return Ok(Some(error));
            }
        }
        Ok(None)
    }

    /// An empty end is open.
    async fn delete_by_region(
        &self,
        Range { mut start, end }: Range<Key>,
    ) -> Result<Refusal, Status> {
        let deadline = Instant::now() + SERVES_WITHIN;
        loop {
            let route = self.stores.route(&start).await?;
            let bound = decoded_bound(&route.region.end_key);
            let is_last = bound.is_empty() || !end.is_empty() && end <= bound;
            let request = DeleteRangeRequest {
                context: Some(self.context(&route)),
                start_key: start.clone(),
                end_key: if is_last { end.clone() } else { bound.clone() },
            };
            let (address, path) =
                (self.stores.address(&route).into(), "/tikvpb.Tikv/KvDeleteRange".into());
            let call = Call { address, path, message: request.encode_to_vec().into() };
            let DeleteRangeResponse { region_error, error } =
                decoded(self.stores.forward(&call).await?)?;
            match region_error {
                Some(it) if is_of_apply(&it) => return Ok(Some(it.message)),
                Some(_) if Instant::now() < deadline => sleep(POLL).await,
                Some(it) => return Err(Status::unavailable(it.message)),
                // A retry would be a second delete, which the episode does not have.
                None if is_undetermined(&error) => return Err(Status::unavailable(error)),
                None if !error.is_empty() => return Ok(Some(error)),
                None if is_last => return Ok(None),
                None => start = bound,
            }
        }
    }
}

/// A command that fails when it is applied gets a region error too, which no retry cures.
fn is_of_apply(error: &errorpb::Error) -> bool {
    error.message.contains("fsm/apply.rs")
}
