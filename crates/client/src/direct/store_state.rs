//! Read-only requests about a real store's replicas, and about a key's TTL.
//!
//! Nothing is retried, and no deadline is set.

use super::{DirectClient, Refusal, StoreClient, grpc_line, unary};
use crate::{Cause, ClientError, attempts::AttemptLog};
use futures::{FutureExt, TryFutureExt, future::BoxFuture};
use prost::Message;
use proto::{
    debugpb::{GetRegionReadProgressRequest, GetRegionReadProgressResponse},
    keys::KeyMode,
    kvrpcpb::{ApiVersion, RawGetKeyTtlRequest},
};
use tonic::Code;

#[derive(Message)]
struct AllRegions {
    #[prost(uint64, repeated, tag = "1")]
    regions: Vec<u64>,
}

#[derive(Message)]
struct StoreSafeTs {
    #[prost(uint64, tag = "1")]
    safe_ts: u64,
}

/// The response of `RegionInfo`, whose request is like that of `GetRegionReadProgress`.
#[derive(Message)]
struct RegionInfo {
    #[prost(message, optional, tag = "2")]
    apply_state: Option<ApplyState>,
}

#[derive(Message)]
struct ApplyState {
    #[prost(uint64, tag = "1")]
    applied_index: u64,
}

impl DirectClient {
    /// The last log entry that a store has applied to its replica of a region, or 0 if it has no
    /// such replica. Returns `None` if the store has no debug service.
    pub fn applied_index(
        &self,
        store: u64,
        region_id: u64,
    ) -> BoxFuture<'_, Result<Option<u64>, ClientError>> {
        async move {
            let unknown_call = Cause::Grpc(Code::Unimplemented);
            match self.read_progress(store, region_id).await {
                Err(error) if error.cause == unknown_call => {}
                progress => return Ok(Some(progress?.applied_index)),
            }
            // Old releases show only the index on disk, which is ahead while a snapshot is applied.
            let request = GetRegionReadProgressRequest { region_id };
            match self.ask_store(store, "/debugpb.Debug/RegionInfo", request).await {
                Ok(RegionInfo { apply_state }) => {
                    Ok(Some(apply_state.map_or(0, |state| state.applied_index)))
                }
                Err(error) if error.cause == Cause::Grpc(Code::NotFound) => Ok(Some(0)),
                Err(error) if error.cause == unknown_call => Ok(None),
                Err(error) => Err(error),
            }
        }
        .boxed()
    }

    /// The regions that a store has on its disk, including the tombstones of former replicas.
    pub fn stored_regions(&self, store: u64) -> BoxFuture<'_, Result<Vec<u64>, ClientError>> {
        let call = self.ask_store(store, "/debugpb.Debug/GetAllRegionsInStore", ());
        call.map_ok(|it: AllRegions| it.regions).boxed()
    }

    /// The lowest safe-ts of a store's replicas. Those that have none yet do not count.
    pub fn store_safe_ts(&self, store: u64) -> BoxFuture<'_, Result<u64, ClientError>> {
        let call = self.ask_store(store, "/tikvpb.Tikv/GetStoreSafeTS", ());
        call.map_ok(|it: StoreSafeTs| it.safe_ts).boxed()
    }

    /// Waits for a store's list of the requests that wait for a lock.
    pub fn list_waiters(&self, store: u64) -> BoxFuture<'_, Result<(), ClientError>> {
        self.ask_store(store, "/tikvpb.Tikv/GetLockWaitInfo", ()).boxed()
    }

    /// A replica's safe-ts and, on the leader, the number of locks that hold it back.
    pub fn read_progress(
        &self,
        store: u64,
        region_id: u64,
    ) -> BoxFuture<'_, Result<GetRegionReadProgressResponse, ClientError>> {
        let request = GetRegionReadProgressRequest { region_id };
        self.ask_store(store, "/debugpb.Debug/GetRegionReadProgress", request).boxed()
    }

    /// Returns true if a raw key has a value without a TTL. The cluster must have TTLs enabled.
    pub fn is_permanent<'a>(&'a self, key: &'a [u8]) -> BoxFuture<'a, Result<bool, ClientError>> {
        async move {
            let key = match self.options.api_version {
                ApiVersion::V2 => KeyMode::Raw.prefixed(key),
                _ => key.to_vec(),
            };
            let (route, log) = (self.route(&key).await?, AttemptLog::default());
            let send = async |mut store: StoreClient<_>, context| {
                let request =
                    RawGetKeyTtlRequest { context: Some(context), key, cf: String::new() };
                store.raw_get_key_ttl(request).await.map(tonic::Response::into_inner)
            };
            let call = self.attempt(&route, &log, send, |response| {
                Refusal::of(&mut response.region_error, &mut response.error)
            });
            call.await.map(|it| !it.not_found && it.ttl == 0)
        }
        .boxed()
    }

    async fn ask_store<R: Message + Default + 'static>(
        &self,
        store: u64,
        path: &'static str,
        request: impl Message + 'static,
    ) -> Result<R, ClientError> {
        unary::call(self.store(store).await?, path, request).await.map_err(|status| {
            self.stores().remove(&store);
            let message = format!("store-{store}: {}", grpc_line(&status));
            ClientError::new(Cause::of_status(&status), message)
        })
    }
}
