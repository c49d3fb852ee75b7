//! Converts between the bytes of a unary call and those of a command in `BatchCommands`.
//!
//! A command is a message with one field: the unary request or response, under a number that
//! depends on the method (`tikvpb.proto`). Requests and responses are never decoded here.

use bytes::{BufMut, Bytes, BytesMut};
use http::{HeaderMap, HeaderValue};
use http_body_util::{BodyExt, Full};
use prost::encoding::{WireType, decode_key, decode_varint, encode_key, encode_varint};
use tonic::{Status, body::Body};

/// The bytes before a gRPC message: a compression flag and a length.
const FRAME_HEADER_BYTES: usize = 5;

/// `BatchCommandsRequest` or `BatchCommandsResponse`, with its commands still encoded.
#[derive(Clone, PartialEq, prost::Message)]
pub(super) struct Batch {
    #[prost(bytes = "bytes", repeated, tag = "1")]
    pub(super) commands: Vec<Bytes>,
    #[prost(uint64, repeated, tag = "2")]
    pub(super) ids: Vec<u64>,
}

/// The number of a method's field in a command; `None` if `BatchCommands` lacks the method.
pub(super) fn field(path: &str) -> Option<u32> {
    Some(match path.strip_prefix("/tikvpb.Tikv/")? {
        "KvGet" => 1,
        "KvScan" => 2,
        "KvPrewrite" => 3,
        "KvCommit" => 4,
        "KvCleanup" => 6,
        "KvBatchGet" => 7,
        "KvBatchRollback" => 8,
        "KvScanLock" => 9,
        "KvResolveLock" => 10,
        "RawGet" => 13,
        "RawBatchGet" => 14,
        "RawPut" => 15,
        "RawBatchPut" => 16,
        "RawDelete" => 17,
        "RawBatchDelete" => 18,
        "RawScan" => 19,
        "RawDeleteRange" => 20,
        "RawBatchScan" => 21,
        "KvPessimisticLock" => 23,
        "KVPessimisticRollback" => 24,
        "KvCheckTxnStatus" => 25,
        "KvTxnHeartBeat" => 26,
        "KvCheckSecondaryLocks" => 33,
        "KvFlush" => 37,
        "KvBufferBatchGet" => 38,
        _ => return None,
    })
}

/// Wraps the body of a unary request.
pub(super) fn command(field: u32, body: &[u8]) -> Result<Bytes, Status> {
    let Some(([0, ..], request)) = body.split_first_chunk::<FRAME_HEADER_BYTES>() else {
        return Err(Status::internal("BatchCommands needs an uncompressed request"));
    };
    let mut command = BytesMut::new();
    encode_key(field, WireType::LengthDelimited, &mut command);
    encode_varint(request.len() as u64, &mut command);
    command.put_slice(request);
    Ok(command.freeze())
}

/// Unwraps a response. One of another kind is an error: decoded as the expected kind, it could
/// read as a success.
pub(super) fn unary_response(
    field: u32,
    mut command: Bytes,
) -> Result<http::Response<Body>, Status> {
    let is_expected = decode_key(&mut command).ok() == Some((field, WireType::LengthDelimited));
    let length = decode_varint(&mut command).ok().and_then(|it| u32::try_from(it).ok());
    let Some(length) = length.filter(|it| is_expected && *it as usize <= command.len()) else {
        return Err(Status::internal("the BatchCommands response does not match its request"));
    };
    let mut body = BytesMut::new();
    body.put_u8(0);
    body.put_u32(length);
    body.put_slice(&command[..length as usize]);
    let trailers = HeaderMap::from_iter([(Status::GRPC_STATUS, HeaderValue::from_static("0"))]);
    let body = Full::new(body.freeze()).with_trailers(std::future::ready(Some(Ok(trailers))));
    Ok(http::Response::new(Body::new(body)))
}
