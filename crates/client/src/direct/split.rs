//! Asks a region's leader for a split, as TiDB does. A request to PD would replace the operator
//! that the region has.

use super::{DirectClient, grpc_line, unary};
use futures::{FutureExt, future::BoxFuture};
use proto::{errorpb, keys, kvrpcpb::Context};

#[derive(Clone, PartialEq, prost::Message)]
struct SplitRequest {
    #[prost(message, optional, tag = "1")]
    context: Option<Context>,
    #[prost(bytes = "vec", repeated, tag = "3")]
    split_keys: Vec<Vec<u8>>,
    #[prost(bool, tag = "4")]
    is_raw_kv: bool,
}

#[derive(Clone, PartialEq, prost::Message)]
struct SplitResponse {
    #[prost(message, optional, tag = "1")]
    region_error: Option<errorpb::Error>,
}

impl DirectClient {
    /// Splits a region at a key in the form of regions' bounds. It tries once, without a deadline.
    pub fn split_at<'a>(&'a self, bound: &'a [u8]) -> BoxFuture<'a, Result<(), String>> {
        async move {
            let route = self.pd.region(bound).await.map_err(|it| it.message)?;
            let store = route.leader.store_id;
            let connection = self.store(store).await.map_err(|it| it.message)?;
            let context = Some(Context {
                region_id: route.region.id,
                region_epoch: route.region.region_epoch,
                peer: Some(route.leader),
                ..Context::default()
            });
            // The store encodes the key again. Only the raw keys of API V1 are bounds as they are.
            let key = keys::decoded_bound(bound);
            let request = SplitRequest { context, is_raw_kv: key == bound, split_keys: vec![key] };
            match unary::call(connection, "/tikvpb.Tikv/SplitRegion", request).await {
                Ok(SplitResponse { region_error }) => {
                    region_error.map_or(Ok(()), |it| Err(it.message))
                }
                Err(status) => {
                    self.stores().remove(&store);
                    Err(grpc_line(&status))
                }
            }
        }
        .boxed()
    }
}
