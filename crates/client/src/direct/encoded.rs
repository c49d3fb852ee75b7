//! gRPC calls whose messages the caller encodes and decodes.

use super::{ANSWER_BYTES_MAX, Connection};
use bytes::{Buf, BufMut, Bytes};
use futures::{TryStreamExt, future::BoxFuture};
use tonic::{
    Request, Status,
    client::Grpc,
    codec::{Codec, DecodeBuf, Decoder, EncodeBuf, Encoder},
};

/// Calls the method with this path, and returns all messages of its response.
pub fn call(
    connection: Connection,
    path: &str,
    request: Bytes,
) -> BoxFuture<'_, Result<Vec<Vec<u8>>, Status>> {
    stream(connection, path, vec![request])
}

/// The same for a request of several messages.
pub fn stream(
    connection: Connection,
    path: &str,
    request: Vec<Bytes>,
) -> BoxFuture<'_, Result<Vec<Vec<u8>>, Status>> {
    Box::pin(async move {
        let mut grpc = Grpc::new(connection).max_decoding_message_size(ANSWER_BYTES_MAX);
        let path = path.parse().map_err(|_| Status::unimplemented(path))?;
        grpc.ready().await.map_err(|error| Status::unavailable(error.to_string()))?;
        let response =
            grpc.streaming(Request::new(futures::stream::iter(request)), path, Encoded).await?;
        response.into_inner().map_ok(Vec::from).try_collect().await
    })
}

/// The codec of messages that are encoded already, so that a request reaches its store unchanged.
#[derive(Debug, Clone, Copy)]
pub struct Encoded;

impl Codec for Encoded {
    type Encode = Bytes;
    type Decode = Bytes;
    type Encoder = Self;
    type Decoder = Self;

    fn encoder(&mut self) -> Self {
        Self
    }

    fn decoder(&mut self) -> Self {
        Self
    }
}

impl Encoder for Encoded {
    type Item = Bytes;
    type Error = Status;

    fn encode(&mut self, message: Bytes, buffer: &mut EncodeBuf<'_>) -> Result<(), Status> {
        buffer.put(message);
        Ok(())
    }
}

impl Decoder for Encoded {
    type Item = Bytes;
    type Error = Status;

    fn decode(&mut self, buffer: &mut DecodeBuf<'_>) -> Result<Option<Bytes>, Status> {
        Ok(Some(buffer.copy_to_bytes(buffer.remaining())))
    }
}
