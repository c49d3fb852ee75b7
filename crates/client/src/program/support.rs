//! Asks a client program whether it can execute a kind of run, by a handshake alone.

use super::ScheduledApi;
use crate::process::abilities::ProgramNeeds;
use crate::process::launch::{Program, ProgramOptions};
use crate::process::protocol::{Handshake, HandshakeError};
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
