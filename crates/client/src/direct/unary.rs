//! Unary gRPC calls by path, for the messages that the generated clients lack.

use super::{ANSWER_BYTES_MAX, Connection};
use http::uri::PathAndQuery;
use prost::Message;
use tonic::{Request, Status, client::Grpc};
use tonic_prost::ProstCodec;

/// Calls the method with this path, such as `/tikvpb.Tikv/KvGet`.
pub async fn call<Q: Message + 'static, R: Message + Default + 'static>(
    connection: Connection,
    path: &'static str,
    request: Q,
) -> Result<R, Status> {
    let mut grpc = Grpc::new(connection).max_decoding_message_size(ANSWER_BYTES_MAX);
    grpc.ready().await.map_err(|error| Status::unknown(format!("not ready: {error}")))?;
    let path = PathAndQuery::from_static(path);
    let response = grpc.unary(Request::new(request), path, ProstCodec::default()).await;
    response.map(tonic::Response::into_inner)
}
