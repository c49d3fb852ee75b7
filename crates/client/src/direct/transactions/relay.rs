//! Routes, connections and lock resolution for readers that build their own requests.
//!
//! The caller sets a deadline.

use super::{
    calls::Session,
    client::DirectTransactions,
    locks::{Resolver, unshared},
};
use crate::{
    Cause, ClientError,
    direct::{RegionCache, encoded, grpc_line},
};
use futures::future::BoxFuture;
use proto::{
    keys,
    kvrpcpb::LockInfo,
    metapb::{Peer, Region},
};
use tonic::{Code, Status};
use transactions::Options;

type Pending<'a, T> = BoxFuture<'a, Result<T, ClientError>>;

/// The failure of a relayed request.
#[derive(Debug)]
pub struct RelayError {
    pub error: ClientError,
    /// True if the server received the request and rejected it.
    pub is_rejection: bool,
}

impl DirectTransactions {
    /// The cluster's id.
    pub fn cluster_id(&self) -> Pending<'_, u64> {
        Box::pin(self.client.pd.cluster_id())
    }

    /// The region of a stored key, and its leader.
    pub fn locate<'a>(&'a self, key: &'a [u8]) -> Pending<'a, (Region, Peer)> {
        Box::pin(async move {
            self.client.route(&keys::encoded(key)).await.map(|it| (it.region, it.leader))
        })
    }

    /// Empties the cache of regions.
    pub fn forget_routes(&self) {
        *self.client.regions() = RegionCache::default();
    }

    /// Sends an encoded request once, to a store or else to PD's leader.
    pub fn relay<'a>(
        &'a self,
        store: Option<u64>,
        path: &'a str,
        request: Vec<u8>,
    ) -> BoxFuture<'a, Result<Vec<Vec<u8>>, RelayError>> {
        Box::pin(async move {
            let connection = match store {
                Some(store) => self.client.store(store).await,
                None => self.client.pd.connection().await,
            };
            let connection =
                connection.map_err(|error| RelayError { error, is_rejection: false })?;
            encoded::call(connection, path, request.into()).await.map_err(|status| {
                self.client.stores().retain(|id, _| Some(*id) != store);
                let error = ClientError::new(Cause::of_status(&status), grpc_line(&status));
                RelayError { error, is_rejection: is_rejection(&status) }
            })
        })
    }

    /// Resolves a lock that a read at `ts` met. Returns the start timestamps of transactions that
    /// cannot commit at or before `ts`, and of those that did.
    pub fn resolve_for_read(&self, lock: LockInfo, ts: u64) -> Pending<'_, [Vec<u64>; 2]> {
        Box::pin(async move {
            let session = Session::new(self, Options::new());
            let resolution = session.resolve(&unshared(vec![lock]), Resolver::Reader(ts)).await?;
            Ok([resolution.invisible, resolution.visible])
        })
    }
}

/// Returns true if the server's handler made this status. An error of the transport can have the
/// same code, but also has a source.
fn is_rejection(status: &Status) -> bool {
    matches!(status.code(), Code::Unknown | Code::NotFound | Code::InvalidArgument)
        && std::error::Error::source(status).is_none()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_status_that_a_handler_made_is_a_rejection() {
        assert!(is_rejection(&Status::unknown("all CFs are empty")));
        assert!(is_rejection(&Status::not_found("region 7")));
        let broken = Status::from_error(Box::new(std::io::Error::other("transport error")));
        assert_eq!(broken.code(), Code::Unknown);
        for status in [broken, Status::unavailable(""), Status::unimplemented("")] {
            assert!(!is_rejection(&status), "{status}");
        }
    }
}
