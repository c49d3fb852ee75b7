//! Read-only requests that show what an API v1 cluster stores.
//!
//! A raw scan can read all three column families. Unlike a transactional read, it resolves no
//! locks and does not advance a store's `max_ts`, so other applications cannot notice it.

use super::{DirectClient, Refusal, StoreClient};
use crate::{Cause, ClientError, attempts::AttemptLog};
use futures::{FutureExt, future::BoxFuture};
use histories::Key;
use proto::kvrpcpb::RawScanRequest;
use std::time::Duration;

/// A paused leader accepts a request and never responds.
const SCAN_TIMEOUT: Duration = Duration::from_secs(3);

impl DirectClient {
    /// The store that PD lists at `host:port`.
    pub(crate) async fn store_at(&self, address: &str) -> Result<Option<u64>, ClientError> {
        self.pd.store_at(address).await
    }

    /// The cluster's GC safe point; 0 if nobody has set one.
    pub fn gc_safe_point(&self) -> BoxFuture<'_, Result<u64, ClientError>> {
        self.pd.gc_safe_point().boxed()
    }

    /// Reads up to `limit` keys of a column family, from `start` to the end of its region, in
    /// one request.
    pub fn scan_family<'a>(
        &'a self,
        family: &'a str,
        start: &'a [u8],
        limit: u32,
    ) -> BoxFuture<'a, Result<Vec<Key>, ClientError>> {
        async move {
            let (route, log) = (self.route(start).await?, AttemptLog::default());
            let request = RawScanRequest {
                start_key: start.to_vec(),
                end_key: route.region.end_key.clone(),
                limit,
                key_only: true,
                cf: family.to_owned(),
                ..Default::default()
            };
            let send = async |mut store: StoreClient<_>, context| {
                let request = RawScanRequest { context: Some(context), ..request };
                store.raw_scan(request).await.map(tonic::Response::into_inner)
            };
            let scan = self.attempt(&route, &log, send, |response| {
                Refusal::of_pairs(&mut response.region_error, &response.kvs)
            });
            let Ok(response) = tokio::time::timeout(SCAN_TIMEOUT, scan).await else {
                self.regions().forget(route.region.id);
                let message = format!("region {} did not respond", route.region.id);
                return Err(ClientError::new(Cause::Deadline, message));
            };
            Ok(response?.kvs.into_iter().map(|pair| pair.key).collect())
        }
        .boxed()
    }
}
