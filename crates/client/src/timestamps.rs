//! A client that asks one member of PD for timestamps.
//!
//! In: the member's address. Out: one timestamp after the other, over a stream that stays open as
//! long as the member gives any. A member that does not lead gives none. It follows nobody: whoever
//! wants to know what every member says asks each of them.

use crate::{
    Security,
    direct::{Connector, PdIntroduction, Tcp, Tls, timestamps},
};
use proto::pdpb::{RequestHeader, TsoResponse, pd_client::PdClient};
use std::{sync::Arc, time::Duration};
use tokio::{sync::mpsc, time::timeout};
use tokio_stream::wrappers::ReceiverStream;
use tonic::Streaming;

/// Asks a member for timestamps.
#[derive(Debug)]
pub struct TimestampClient {
    address: String,
    connector: Arc<dyn Connector>,
    within: Duration,
    open: Option<Open>,
}

/// An open stream.
#[derive(Debug)]
struct Open {
    requests: mpsc::Sender<()>,
    answers: Streaming<TsoResponse>,
}

impl TimestampClient {
    /// A client of the member at `host:port`. Each answer may take `within`.
    pub fn new(address: &str, security: Option<&Security>, within: Duration) -> Self {
        let connector: Arc<dyn Connector> = match security {
            Some(security) => Arc::new(Tls::new(security)),
            None => Arc::new(Tcp),
        };
        Self { address: address.to_owned(), connector, within, open: None }
    }

    /// The next timestamp, its physical and its logical part; `None` if the member gives none now.
    pub async fn next(&mut self) -> Option<(i64, i64)> {
        // A stream that did not answer in time is not asked again: its answer would be taken for
        // that to the next question.
        let open = self.open.take();
        let fetch = async {
            match open {
                Some(mut open) => {
                    open.requests.send(()).await.ok()?;
                    let answer = open.answers.message().await.ok()??;
                    Some((open, answer))
                }
                None => self.connect().await,
            }
        };
        let (open, answer) = timeout(self.within, fetch).await.ok()??;
        self.open = Some(open);
        answer.timestamp.map(|given| (given.physical, given.logical))
    }

    /// Opens a stream. A server may open its side only after the first question.
    async fn connect(&self) -> Option<(Open, TsoResponse)> {
        let connection = self.connector.connect(&self.address, self.within).ok()?;
        let cluster_id = PdIntroduction::ask(connection.clone()).await.ok()?.cluster_id;
        let header = Some(RequestHeader { cluster_id, sender_id: 0 });
        let (requests, queue) = mpsc::channel(1);
        requests.send(()).await.ok()?;
        let (pd, ticks) = (PdClient::new(connection), ReceiverStream::new(queue));
        let mut answers = timestamps(pd, header, ticks).await.ok()?;
        let answer = answers.message().await.ok()??;
        Some((Open { requests, answers }, answer))
    }
}
