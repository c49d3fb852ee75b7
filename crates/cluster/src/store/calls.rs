//! TiKV's single calls over gRPC, with one codec for all of them: gRPC's code is compiled once, not
//! for each pair of messages.
//!
//! In: messages, and the kind of the call. Out: requests and responses of the node's types.

use super::node::requests::{RequestKind, StoreRequest, StoreResponse};
use bytes::{Buf, BufMut};
use futures::{FutureExt, future::BoxFuture};
use http::uri::PathAndQuery;
use tonic::{
    Request, Response, Status,
    client::Grpc,
    codec::{Codec, CompressionEncoding, DecodeBuf, Decoder, EncodeBuf, Encoder},
    transport::Channel,
};

/// The largest message, bytes.
pub(crate) const MESSAGE_BYTES_MAX: usize = 64 << 20;

/// Sends a request to a store. Returns its response.
pub fn forward(
    store: Channel,
    request: StoreRequest,
) -> BoxFuture<'static, Result<StoreResponse, Status>> {
    let kind = request.kind();
    async move {
        let mut grpc = Grpc::new(store)
            .accept_compressed(CompressionEncoding::Gzip)
            .max_decoding_message_size(MESSAGE_BYTES_MAX);
        grpc.ready().await.map_err(|error| Status::unavailable(error.to_string()))?;
        let path = PathAndQuery::from_static(kind.path());
        grpc.unary(Request::new(request), path, Asking(kind)).await.map(Response::into_inner)
    }
    .boxed()
}

/// The codec of a server for one call.
#[derive(Debug, Clone, Copy)]
pub(super) struct Serving(pub(super) RequestKind);

/// The codec of a client for one call.
#[derive(Debug, Clone, Copy)]
struct Asking(RequestKind);

macro_rules! codec {
    ($codec:ident: $sent:ident, $received:ident by $decode:ident) => {
        impl Codec for $codec {
            type Encode = $sent;
            type Decode = $received;
            type Encoder = Self;
            type Decoder = Self;

            fn encoder(&mut self) -> Self {
                *self
            }

            fn decoder(&mut self) -> Self {
                *self
            }
        }

        impl Encoder for $codec {
            type Item = $sent;
            type Error = Status;

            fn encode(&mut self, item: $sent, to: &mut EncodeBuf<'_>) -> Result<(), Status> {
                to.put_slice(&item.encode());
                Ok(())
            }
        }

        impl Decoder for $codec {
            type Item = $received;
            type Error = Status;

            fn decode(&mut self, from: &mut DecodeBuf<'_>) -> Result<Option<$received>, Status> {
                let message = from.copy_to_bytes(from.remaining());
                let decoded = self.0.$decode(message);
                decoded.map(Some).map_err(|error| Status::internal(error.to_string()))
            }
        }
    };
}

codec!(Serving: StoreResponse, StoreRequest by request);
codec!(Asking: StoreRequest, StoreResponse by response);
