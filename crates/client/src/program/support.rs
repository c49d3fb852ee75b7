//! Asks a client program whether it can execute a kind of run, by a handshake alone.

use super::{Program, ProgramNeeds, ProgramOptions, ScheduledApi, process::Handshake};
use futures::future::BoxFuture;
use std::io;

/// What a run asks of a program.
#[derive(Debug, Clone)]
pub enum ProgramUse {
    /// A workload of raw operations.
    Raw,
    /// A workload of transactions.
    Transactions(ProgramNeeds),
    /// Raw sequences or interleavings.
    Scheduled(ScheduledApi),
}

/// Why a process cannot be used.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum HandshakeError {
    /// Its response is valid, and does not offer what the run needs.
    #[error("{0}")]
    Unsupported(String),
    /// It responded with this error, which may mean a lack or a failure.
    #[error("the client program reported an error: {0}")]
    Rejected(String),
    /// It did not start, exited, hung or violated the protocol.
    #[error("{0}")]
    Failed(String),
}

impl ProgramUse {
    /// Shakes hands with a new process, and then ends it.
    pub fn offer_to(
        self,
        program: io::Result<Program>,
        options: &ProgramOptions,
    ) -> BoxFuture<'static, Result<(), HandshakeError>> {
        let handshake = self.handshake(options);
        Box::pin(async move { handshake.exchange(program).await.map(drop) })
    }

    pub(super) fn handshake(self, options: &ProgramOptions) -> Handshake {
        match self {
            Self::Raw => Handshake::new(options, None),
            Self::Transactions(needs) => Handshake::new(options, Some(needs)),
            Self::Scheduled(api) => {
                let needs = (api == ScheduledApi::Transactional).then(ProgramNeeds::of_scheduler);
                Handshake::new(options, needs).scheduled()
            }
        }
    }
}
