//! Unary gRPC calls by path, for the messages that the generated clients lack.

use super::{ANSWER_BYTES_MAX, Connection, encoded::Encoded};
use bytes::Bytes;
use futures::future::BoxFuture;
use http::uri::PathAndQuery;
use prost::Message;
use tonic::{Request, Status, client::Grpc};

/// Calls the method with this path, such as `/tikvpb.Tikv/KvGet`.
pub async fn call<Q: Message + 'static, R: Message + Default + 'static>(
    connection: Connection,
    path: &'static str,
    request: Q,
) -> Result<R, Status> {
    let response = exchange(connection, path, request.encode_to_vec().into()).await?;
    R::decode(response).map_err(|error| Status::internal(error.to_string()))
}

/// It is not generic, so tonic's call path is compiled once for all messages.
fn exchange(
    connection: Connection,
    path: &'static str,
    request: Bytes,
) -> BoxFuture<'static, Result<Bytes, Status>> {
    Box::pin(async move {
        let mut grpc = Grpc::new(connection).max_decoding_message_size(ANSWER_BYTES_MAX);
        grpc.ready().await.map_err(|error| Status::unknown(format!("not ready: {error}")))?;
        let response = grpc.unary(Request::new(request), PathAndQuery::from_static(path), Encoded);
        response.await.map(tonic::Response::into_inner)
    })
}
