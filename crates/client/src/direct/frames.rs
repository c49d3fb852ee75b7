//! Splits the body of a gRPC call into its messages, and decompresses them.
//!
//! `server.grpc-compression-type` compresses Raft messages and responses with gzip or deflate. Some
//! releases do so even if the client does not accept it. Every connection decompresses here, below
//! the codecs, so that no caller needs to know.

use bytes::{Buf, BufMut, Bytes, BytesMut};
use flate2::read::{GzDecoder, ZlibDecoder};
use futures::{Stream, stream};
use http::{HeaderMap, HeaderValue};
use http_body::Frame;
use http_body_util::{BodyExt, StreamBody};
use std::io::Read;
use tonic::{Status, body::Body};

/// The bytes before a gRPC message: a compression flag and a length.
pub const HEADER_BYTES: usize = 5;
/// The largest message, before and after decompression.
const MESSAGE_BYTES_MAX: usize = 512 << 20;
const ENCODING: &str = "grpc-encoding";

/// Returns each message of a body, uncompressed and with its header, and then the trailers.
/// Removes the encoding from the call's headers.
pub fn messages(
    headers: &mut HeaderMap,
    body: Body,
) -> impl Stream<Item = Result<Frame<Bytes>, Status>> + Send + use<> {
    let reader = Reader { encoding: headers.remove(ENCODING), body, buffer: BytesMut::new() };
    stream::try_unfold(reader, |mut reader| async move {
        Ok(reader.next().await?.map(|frame| (frame, reader)))
    })
}

/// Puts the header before an uncompressed message.
pub fn framed(message: &[u8]) -> Bytes {
    [&[0][..], &(message.len() as u32).to_be_bytes(), message].concat().into()
}

pub(super) fn accepting_compression(mut request: http::Request<Body>) -> http::Request<Body> {
    let accepted = HeaderValue::from_static("identity,deflate,gzip");
    request.headers_mut().insert("grpc-accept-encoding", accepted);
    request
}

pub(super) fn decompressed(response: http::Response<Body>) -> http::Response<Body> {
    if response.headers().get(ENCODING).is_none_or(|it| it == "identity") {
        return response;
    }
    let (mut head, body) = response.into_parts();
    let body = Body::new(StreamBody::new(messages(&mut head.headers, body)));
    http::Response::from_parts(head, body)
}

struct Reader {
    encoding: Option<HeaderValue>,
    body: Body,
    buffer: BytesMut,
}

impl Reader {
    async fn next(&mut self) -> Result<Option<Frame<Bytes>>, Status> {
        // `Internal` leaves the outcome of a write unknown.
        let malformed = |why: &str| Status::internal(format!("malformed gRPC message: {why}"));
        loop {
            match self.buffer.get(1..HEADER_BYTES).map(|mut it| it.get_u32() as usize) {
                Some(length) if length > MESSAGE_BYTES_MAX => return Err(malformed("too large")),
                Some(length) if HEADER_BYTES + length <= self.buffer.len() => {
                    let frame = self.buffer.split_to(HEADER_BYTES + length).freeze();
                    let frame = self.uncompressed(frame).map_err(|why| malformed(&why))?;
                    return Ok(Some(Frame::data(frame)));
                }
                _ => {}
            }
            match self.body.frame().await.transpose()?.map(Frame::into_data) {
                Some(Ok(data)) => self.buffer.put(data),
                _ if !self.buffer.is_empty() => return Err(malformed("truncated")),
                end => return Ok(end.and_then(Result::err)),
            }
        }
    }

    fn uncompressed(&self, frame: Bytes) -> Result<Bytes, String> {
        if frame[0] == 0 {
            return Ok(frame);
        }
        let (compressed, mut message) = (&frame[HEADER_BYTES..], Vec::new());
        let decoder: Box<dyn Read> = match self.encoding.as_ref().map(HeaderValue::as_bytes) {
            Some(b"gzip") => Box::new(GzDecoder::new(compressed)),
            Some(b"deflate") => Box::new(ZlibDecoder::new(compressed)),
            _ => return Err("unknown compression".into()),
        };
        match decoder.take(MESSAGE_BYTES_MAX as u64 + 1).read_to_end(&mut message) {
            Ok(..=MESSAGE_BYTES_MAX) => Ok(framed(&message)),
            Ok(_) => Err("too large".into()),
            Err(error) => Err(error.to_string()),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::direct::{Connector, Tcp, unary};
    use flate2::{
        Compression,
        read::{GzEncoder, ZlibEncoder},
    };
    use prost::Message;
    use std::{convert::Infallible, time::Duration};
    use tonic::transport::{Server, server::TcpIncoming};

    fn compressed(encoding: &str, message: &[u8]) -> Vec<u8> {
        let (mut bytes, level) = (Vec::new(), Compression::fast());
        let read = match encoding {
            "gzip" => GzEncoder::new(message, level).read_to_end(&mut bytes),
            _ => ZlibEncoder::new(message, level).read_to_end(&mut bytes),
        };
        read.expect("compressed");
        [&[1], &framed(&bytes)[1..]].concat()
    }

    /// A successful response whose body arrives in pieces of three bytes.
    fn response(encoding: &str, body: &[u8]) -> http::Response<Body> {
        let mut trailers = HeaderMap::new();
        trailers.insert("grpc-status", HeaderValue::from_static("0"));
        let data = body.chunks(3).map(|it| Frame::data(Bytes::copy_from_slice(it)));
        let frames: Vec<_> = data.chain([Frame::trailers(trailers)]).map(Ok::<_, Status>).collect();
        let body = Body::new(StreamBody::new(stream::iter(frames)));
        http::Response::builder().header(ENCODING, encoding).body(body).expect("a response")
    }

    #[tokio::test]
    async fn a_stream_may_mix_compressed_and_plain_messages() {
        let sent = [compressed("gzip", b"one"), framed(b"").into(), compressed("gzip", b"two")];
        let body = decompressed(response("gzip", &sent.concat())).collect().await.expect("a body");
        assert!(body.trailers().is_some());
        assert_eq!(body.to_bytes(), [framed(b"one"), framed(b""), framed(b"two")].concat());
    }

    #[tokio::test]
    async fn a_malformed_message_is_an_internal_error() {
        let gzip = compressed("gzip", b"one");
        for (encoding, body) in
            [("zstd", &gzip[..]), ("deflate", &gzip), ("gzip", &gzip[..9]), ("gzip", &[255; 5])]
        {
            let error = decompressed(response(encoding, body)).collect().await.expect_err(encoding);
            assert_eq!(error.code(), tonic::Code::Internal);
        }
    }

    #[tokio::test]
    async fn a_call_succeeds_on_a_server_that_always_compresses() {
        for encoding in ["gzip", "deflate"] {
            let listener = tokio::net::TcpListener::bind("127.0.0.1:0").await.expect("a port");
            let address = listener.local_addr().expect("an address").to_string();
            let service = tower::service_fn(move |request: http::Request<Body>| async move {
                request.collect().await.expect("a request");
                let body = compressed(encoding, &7_u64.encode_to_vec());
                Ok::<_, Infallible>(response(encoding, &body))
            });
            let incoming = TcpIncoming::from(listener);
            tokio::spawn(Server::builder().serve_with_incoming(service, incoming));
            let connection = Tcp.connect(&address, Duration::from_hours(1)).expect("an address");
            assert_eq!(unary::call::<_, u64>(connection, "/a/b", ()).await.expect(encoding), 7);
        }
    }
}
