//! Connections of the direct client, over which gRPC calls reach an address.
//!
//! In: an address. Out: a [`Connection`], made when the first call goes over it. [`Tcp`] is the
//! real one; a simulation brings its own, and the client does not notice. [`Dialed`] lets somebody
//! stand between the client and a process.

use super::frames;
use crate::Security;
use futures::future::BoxFuture;
use hyper_util::rt::TokioIo;
use std::{fmt::Debug, io, sync::Arc, time::Duration};
use tokio::io::DuplexStream;
use tonic::body::Body;
use tonic::transport::{Channel, ClientTlsConfig, Endpoint};
use tower::{ServiceExt, service_fn, util::BoxCloneSyncService};

/// An error of a connection, in the words of its source.
#[derive(Debug, thiserror::Error)]
#[error("{0}")]
pub struct ConnectionError(#[from] Box<dyn std::error::Error + Send + Sync>);

/// Carries gRPC calls to one process.
pub type Connection =
    BoxCloneSyncService<http::Request<Body>, http::Response<Body>, ConnectionError>;

/// Makes connections.
pub trait Connector: Debug + Send + Sync {
    /// A connection to `host:port`, with or without `http://` before it. A malformed address is
    /// refused, in one line; a process that does not answer shows with the first call.
    fn connect(&self, address: &str, connect_timeout: Duration) -> Result<Connection, String>;
}

/// Connections over TCP.
#[derive(Debug, Clone, Copy, Default)]
pub struct Tcp;

impl Connector for Tcp {
    fn connect(&self, address: &str, connect_timeout: Duration) -> Result<Connection, String> {
        Ok(carried_by(endpoint(address, None, connect_timeout)?.connect_lazy()))
    }
}

/// Connections over TCP and TLS.
#[derive(Debug, Clone)]
pub struct Tls {
    config: ClientTlsConfig,
}

impl Tls {
    /// Connections that use these certificates.
    pub fn new(security: &Security) -> Self {
        Self { config: security.grpc() }
    }
}

impl Connector for Tls {
    fn connect(&self, address: &str, connect_timeout: Duration) -> Result<Connection, String> {
        let endpoint = endpoint(address, Some(&self.config), connect_timeout)?;
        Ok(carried_by(endpoint.connect_lazy()))
    }
}

/// Opens the byte streams below a connection.
pub trait Dial: Debug + Send + Sync {
    /// Opens a stream to `host:port`.
    fn dial(&self, address: String) -> BoxFuture<'static, io::Result<DuplexStream>>;
}

/// Connections over streams that somebody else opens, with or without TLS.
#[derive(Debug, Clone)]
pub struct Dialed {
    tls: Option<ClientTlsConfig>,
    dial: Arc<dyn Dial>,
}

impl Dialed {
    /// Connections over the streams of `dial`, with these certificates if there are any.
    pub fn new(dial: Arc<dyn Dial>, security: Option<&Security>) -> Self {
        Self { tls: security.map(Security::grpc), dial }
    }
}

impl Connector for Dialed {
    fn connect(&self, address: &str, connect_timeout: Duration) -> Result<Connection, String> {
        let endpoint = endpoint(address, self.tls.as_ref(), connect_timeout)?;
        let (dial, address) = (Arc::clone(&self.dial), bare(address).to_owned());
        let open = move |_: http::Uri| {
            let stream = dial.dial(address.clone());
            async { stream.await.map(TokioIo::new) }
        };
        Ok(carried_by(endpoint.connect_with_connector_lazy(service_fn(open))))
    }
}

fn endpoint(
    address: &str,
    tls: Option<&ClientTlsConfig>,
    connect_timeout: Duration,
) -> Result<Endpoint, String> {
    let scheme = if tls.is_some() { "https" } else { "http" };
    let mut endpoint = Endpoint::from_shared(format!("{scheme}://{}", bare(address)))
        .map_err(|error| format!("{address} is not a valid address: {error}"))?;
    if let Some(tls) = tls {
        let with_tls = endpoint.tls_config(tls.clone());
        endpoint = with_tls.map_err(|error| format!("TLS to {address}: {error}"))?;
    }
    Ok(endpoint.connect_timeout(connect_timeout).tcp_nodelay(true))
}

fn carried_by(channel: Channel) -> Connection {
    let channel =
        channel.map_request(frames::accepting_compression).map_response(frames::decompressed);
    BoxCloneSyncService::new(channel.map_err(|error| ConnectionError(error.into())))
}

/// An address without scheme and slash.
pub(super) fn bare(address: &str) -> &str {
    let http = address.strip_prefix("http://");
    let address = http.or_else(|| address.strip_prefix("https://")).unwrap_or(address);
    address.trim_end_matches('/')
}
