//! A gRPC proxy before one store. It passes Raft messages through [`Traffic`], and all other calls
//! on as they are.
//!
//! It works on the frames of HTTP bodies, so a message reaches its store with its original bytes.
//! Compressed messages are forwarded uncompressed.

use crate::testbeds::raft::{
    message::Message,
    traffic::{Delivery, Traffic},
};
use bytes::Bytes;
use client::direct::{
    Connection, Connector, Tcp,
    frames::{self, HEADER_BYTES},
};
use futures::{
    Stream, StreamExt,
    channel::mpsc,
    stream::{self, BoxStream},
};
use http_body_util::StreamBody;
use parking_lot::Mutex;
use prost::Message as _;
use std::{
    collections::HashMap,
    convert::Infallible,
    io,
    net::SocketAddr,
    sync::{
        Arc,
        atomic::{AtomicU64, Ordering},
    },
    time::Duration,
};
use tokio::{net::TcpListener, sync::oneshot, task::JoinSet};
use tonic::{
    Status,
    body::Body,
    transport::{Server, server::TcpIncoming},
};
use tower::{ServiceExt, service_fn};

const CONNECT_WITHIN: Duration = Duration::from_secs(2);

/// `tikvpb.BatchRaftMessage`, with its messages still encoded.
#[derive(Clone, PartialEq, prost::Message)]
struct Batch {
    #[prost(bytes = "bytes", repeated, tag = "1")]
    messages: Vec<Bytes>,
    #[prost(uint64, tag = "13")]
    last_observed_time: u64,
}

/// The first `raft_serverpb.SnapshotChunk` of a snapshot.
#[derive(Clone, PartialEq, prost::Message)]
struct FirstChunk {
    #[prost(bytes = "bytes", tag = "1")]
    message: Bytes,
}

/// A proxy that accepts connections until it is dropped.
#[derive(Debug)]
pub struct Proxy {
    address: SocketAddr,
    _server: JoinSet<()>,
}

struct Forwarder {
    traffic: Arc<Traffic>,
    store: Connection,
    streams: AtomicU64,
    /// The newest stream from each store, which also takes the messages that were kept.
    late: Mutex<HashMap<u64, mpsc::UnboundedSender<Bytes>>>,
}

impl Proxy {
    /// Listens on 127.0.0.1 for calls to the store at this address.
    pub async fn before(store: SocketAddr, traffic: Arc<Traffic>) -> io::Result<Self> {
        let store = Tcp.connect(&store.to_string(), CONNECT_WITHIN).map_err(io::Error::other)?;
        let (streams, late) = Default::default();
        let forwarder = Arc::new(Forwarder { traffic, store, streams, late });
        let listener = TcpListener::bind("127.0.0.1:0").await?;
        let (address, mut server) = (listener.local_addr()?, JoinSet::new());
        let incoming = TcpIncoming::from(listener).with_nodelay(Some(true));
        let service = service_fn(move |request| Arc::clone(&forwarder).forward(request));
        server.spawn(async move {
            if let Err(error) = Server::builder().serve_with_incoming(service, incoming).await {
                tracing::warn!(%error, "a Raft proxy stopped");
            }
        });
        Ok(Self { address, _server: server })
    }

    /// The address at which it listens.
    pub fn address(&self) -> SocketAddr {
        self.address
    }
}

impl Forwarder {
    async fn forward(
        self: Arc<Self>,
        request: http::Request<Body>,
    ) -> Result<http::Response<Body>, Infallible> {
        let (mut head, body) = request.into_parts();
        let body = match head.uri.path() {
            "/tikvpb.Tikv/BatchRaft" => {
                Some(Arc::clone(&self).batches(messages(&mut head.headers, body)))
            }
            "/tikvpb.Tikv/Snapshot" => self.snapshot(messages(&mut head.headers, body)).await,
            _ => Some(body),
        };
        let Some(body) = body else { return Ok(Status::unavailable("dropped").into_http()) };
        let response = self.store.clone().oneshot(http::Request::from_parts(head, body)).await;
        Ok(response.unwrap_or_else(|error| Status::unavailable(error.to_string()).into_http()))
    }

    fn batches(self: Arc<Self>, batches: BoxStream<'static, Bytes>) -> Body {
        let stream = self.streams.fetch_add(1, Ordering::Relaxed);
        let (late, kept) = mpsc::unbounded();
        let passing = batches.map(move |frame| Some(self.filtered(frame, stream, &late)));
        let all = stream::select(passing.chain(stream::iter([None])), kept.map(Some));
        body_of(
            all.take_while(|it| std::future::ready(it.is_some())).filter_map(std::future::ready),
        )
    }

    /// Returns the frame with the messages that pass now; it is empty if none does.
    fn filtered(
        self: &Arc<Self>,
        frame: Bytes,
        stream: u64,
        late: &mpsc::UnboundedSender<Bytes>,
    ) -> Bytes {
        let Some(mut batch) = decoded::<Batch>(&frame) else { return frame };
        let (count, last_observed_time) = (batch.messages.len(), batch.last_observed_time);
        batch.messages.retain(|bytes| {
            let Some(message) = Message::decode(bytes.clone(), stream) else { return true };
            let (from, mut streams) = (message.from.store, self.late.lock());
            if streams.get(&from).is_none_or(mpsc::UnboundedSender::is_closed) {
                streams.insert(from, late.clone());
            }
            drop(streams);
            self.traffic.pass(&message, || {
                let (forwarder, messages) = (Arc::clone(self), vec![bytes.clone()]);
                Box::new(move || forwarder.deliver(from, &Batch { messages, last_observed_time }))
            })
        });
        match batch.messages.len() {
            0 => Bytes::new(),
            left if left == count => frame,
            _ => framed(&batch),
        }
    }

    fn deliver(&self, from: u64, batch: &Batch) {
        if let Some(stream) = self.late.lock().get(&from) {
            // A message to a store that is down is lost.
            let _ = stream.unbounded_send(framed(batch));
        }
    }

    /// Returns the body once the snapshot may pass, or `None` if it is dropped.
    async fn snapshot(&self, mut chunks: BoxStream<'static, Bytes>) -> Option<Body> {
        let first = chunks.next().await?;
        let message = decoded::<FirstChunk>(&first).and_then(|it| Message::decode(it.message, 0));
        let (release, released) = oneshot::channel();
        let later = || -> Delivery { Box::new(move || _ = release.send(())) };
        if message.is_some_and(|it| !self.traffic.pass(&it, later)) {
            released.await.ok()?;
        }
        Some(body_of(stream::iter([first]).chain(chunks)))
    }
}

/// Splits a body into gRPC frames. An error ends it.
fn messages(headers: &mut http::HeaderMap, body: Body) -> BoxStream<'static, Bytes> {
    let all = frames::messages(headers, body);
    all.filter_map(|it| std::future::ready(it.ok().and_then(|it| it.into_data().ok()))).boxed()
}

fn body_of(frames: impl Stream<Item = Bytes> + Send + 'static) -> Body {
    let frames = frames.filter(|it| std::future::ready(!it.is_empty()));
    Body::new(StreamBody::new(frames.map(|it| Ok::<_, Infallible>(http_body::Frame::data(it)))))
}

fn decoded<T: prost::Message + Default>(frame: &Bytes) -> Option<T> {
    T::decode(frame.slice(HEADER_BYTES..)).ok()
}

fn framed(batch: &Batch) -> Bytes {
    frames::framed(&batch.encode_to_vec())
}

#[cfg(test)]
mod tests {
    use super::*;
    use http_body_util::BodyExt;
    use proto::{metapb::Peer, raft_serverpb::RaftMessage};
    use tonic::{client::Grpc, codec::CompressionEncoding};

    #[tokio::test]
    async fn compressed_messages_are_decoded_and_reach_the_store() {
        let peer = |id| Some(Peer { id, store_id: id, ..Peer::default() });
        let message = RaftMessage {
            region_id: 1,
            from_peer: peer(1),
            to_peer: peer(2),
            ..Default::default()
        };
        let batch = Batch { messages: vec![message.encode_to_vec().into()], last_observed_time: 7 };
        let echo = service_fn(|request: http::Request<Body>| async {
            assert!(!request.headers().contains_key("grpc-encoding"));
            let body = request.collect().await.expect("a body").to_bytes();
            let trailers = Status::ok("").into_http::<()>().headers().clone();
            let body =
                body_of(stream::iter([body])).with_trailers(std::future::ready(Some(Ok(trailers))));
            Ok(http::Response::new(Body::new(body)))
        });
        let (traffic, (streams, late)) = (Arc::new(Traffic::new(1)), Default::default());
        traffic.assign(1, 0);
        let forwarder =
            Arc::new(Forwarder { traffic, store: Connection::new(echo), streams, late });
        let proxy = service_fn(|request| Arc::clone(&forwarder).forward(request));
        let mut sender = Grpc::new(proxy).send_compressed(CompressionEncoding::Gzip);
        let path = http::uri::PathAndQuery::from_static("/tikvpb.Tikv/BatchRaft");
        let codec = tonic_prost::ProstCodec::<Batch, Batch>::default();
        let response = sender.unary(tonic::Request::new(batch.clone()), path, codec).await;
        assert_eq!(response.expect("a response").into_inner(), batch);
        assert_eq!(forwarder.traffic.counts()["messages"], 1);
    }
}
