//! The errors of this crate. The program gives each its exit code.

use std::{io, net::SocketAddr};

/// The reason why a page is not served.
#[derive(Debug, thiserror::Error)]
pub enum PageError {
    /// Browsers refuse the port of this service.
    #[error(
        "browsers block port {1}, which is reserved for another protocol: choose another port for \
         {0}, or 0 for any"
    )]
    BlockedPort(String, u16),
    /// A service cannot listen at an address, for this reason.
    #[error("{0} cannot be served at {1}: {2}; choose another port, or 0 for any")]
    Bind(String, SocketAddr, String),
    /// A socket does not tell its address.
    #[error(transparent)]
    Socket(io::Error),
    /// The machine's clock is not set.
    #[error(transparent)]
    Clock(#[from] cluster_settings::server_checks::wall_clock::Before1970),
}
