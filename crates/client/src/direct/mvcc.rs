//! Reads the MVCC records of a key with `MvccGetByKey`, which changes nothing and resolves no lock.

use super::{DirectClient, Refusal, StoreClient};
use crate::{Cause, ClientError, attempts::AttemptLog};
use futures::{FutureExt, future::BoxFuture};
pub use proto::kvrpcpb::{MvccInfo, MvccLock, MvccValue, MvccWrite, Op};
use proto::{
    keys::{self, KeyMode},
    kvrpcpb::{ApiVersion, MvccGetByKeyRequest},
};
use std::time::Duration;

/// The response of a region's leader.
#[derive(Debug, Clone)]
pub struct MvccResponse {
    /// The key's region.
    pub region: u64,
    /// The leader's store.
    pub store: u64,
    /// The lock, the write records and the long values.
    pub info: MvccInfo,
}

/// Returns true if the store lacks the call, as the embedded cluster does.
pub fn is_unsupported(error: &ClientError) -> bool {
    error.cause == Cause::Grpc(tonic::Code::Unimplemented)
}

impl DirectClient {
    /// Requests all MVCC records of a transactional key, once.
    pub fn mvcc<'a>(
        &'a self,
        key: &'a [u8],
        timeout: Duration,
    ) -> BoxFuture<'a, Result<MvccResponse, ClientError>> {
        async move {
            let key = match self.options.api_version {
                ApiVersion::V2 => KeyMode::Transactional.prefixed(key),
                _ => key.to_vec(),
            };
            let located = if self.decodes_bounds { key.clone() } else { keys::encoded(&key) };
            let (route, log) = (self.route(&located).await?, AttemptLog::default());
            let send = async |mut store: StoreClient<_>, context| {
                let request = MvccGetByKeyRequest { context: Some(context), key };
                store.mvcc_get_by_key(request).await.map(tonic::Response::into_inner)
            };
            let call = self.attempt(&route, &log, send, |response| {
                Refusal::of(&mut response.region_error, &mut response.error)
            });
            let (region, store) = (route.region.id, route.leader.store_id);
            let Ok(response) = tokio::time::timeout(timeout, call).await else {
                self.regions().forget(region);
                let message = format!("region {region} did not respond");
                return Err(ClientError::new(Cause::Deadline, message));
            };
            Ok(MvccResponse { region, store, info: response?.info.unwrap_or_default() })
        }
        .boxed()
    }
}
