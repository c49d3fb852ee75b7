//! One process of a client program: its handshake, and the lines to and from it.

use super::{
    abilities::{Abilities, CommonAbilities, ProgramNeeds, RawAbilities},
    excerpt::excerpt,
    launch::{ChildProcess, LIBRARY_SHARE, Program, ProgramOptions},
};
use HandshakeError::{Failed, Rejected, Unsupported};
use proto::kvrpcpb::ApiVersion;
use serde::Deserialize;
use serde_json::json;
use std::{any::Any, io, path::PathBuf, process::ExitStatus, time::Duration};
use tokio::{
    io::{AsyncBufReadExt, AsyncRead, AsyncReadExt, AsyncWrite, AsyncWriteExt, BufReader},
    time::timeout,
};

/// The keyspace of clients that name none; every cluster with API V2 has it.
const KEYSPACE: &str = "DEFAULT";
/// The time in which a process must be ready: a virtual machine starts slowly on a busy computer.
const READY_WITHIN: Duration = Duration::from_mins(1);
/// The largest reply that is taken, bytes.
const REPLY_BYTES_MAX: u64 = 64 << 20;

/// The first line to a process, and what its response must offer.
#[derive(Clone)]
pub(crate) struct Handshake {
    line: serde_json::Value,
    is_scheduled: bool,
    /// `None` for raw operations.
    needs: Option<ProgramNeeds>,
    pub(crate) log: PathBuf,
}

pub(crate) struct Process {
    pub(crate) requests: Requests,
    pub(crate) replies: Replies,
    pub(crate) abilities: Abilities,
    pub(crate) running: Box<dyn Any + Send>,
    /// True if it has received a whole request, and has not responded.
    pub(crate) owes_response: bool,
    /// True if it has ever reported an error for a raw operation.
    pub(crate) has_failed: bool,
    has_closed_pipe: bool,
}

/// A process's stdin.
pub(crate) struct Requests(Box<dyn AsyncWrite + Send + Unpin>);

/// A process's stdout.
pub(crate) struct Replies(BufReader<Box<dyn AsyncRead + Send + Unpin>>);

/// The program's response to its first line.
#[derive(Deserialize)]
#[serde(untagged)]
enum Ready {
    Serves { protocol: u64 },
    Refuses { error: String },
}

impl Handshake {
    /// Version 2 keeps all fields of version 1, so that older programs get as far as their response.
    pub(crate) fn new(options: &ProgramOptions, needs: Option<ProgramNeeds>) -> Self {
        let tls = options.security.as_ref();
        let tls = tls.map(|it| json!({ "ca": it.ca, "cert": it.cert, "key": it.key }));
        let is_v2 = options.api_version == ApiVersion::V2;
        let mut line = json!({
            "protocol": 1, "pd": options.pd_endpoints, "atomic": options.atomic, "tls": tls,
            "timeout_ms": options.op_timeout.mul_f64(LIBRARY_SHARE).as_millis() as u64,
            "api_version": if is_v2 { 2 } else { 1 }, "keyspace": is_v2.then_some(KEYSPACE),
        });
        if needs.is_some() {
            line["protocol"] = 2.into();
            line["scheduled"] = false.into();
        }
        Self { line, is_scheduled: false, needs, log: options.log.clone() }
    }

    /// The same for a process behind the tester's proxy.
    pub(crate) fn scheduled(mut self) -> Self {
        self.line["scheduled"] = true.into();
        Self { is_scheduled: true, ..self }
    }

    fn check(&self, response: &[u8]) -> Result<Abilities, HandshakeError> {
        let protocol = match serde_json::from_slice(response) {
            Ok(Ready::Serves { protocol }) => protocol,
            Ok(Ready::Refuses { error }) => return Err(Rejected(excerpt(&error))),
            Err(_) => return Err(Failed(not_understood(response))),
        };
        let invalid = |error| Failed(excerpt(&format!("{}: {error}", not_understood(response))));
        let common: CommonAbilities = serde_json::from_slice(response).map_err(invalid)?;
        if self.is_scheduled {
            common.check_library().map_err(Failed)?;
        }
        match (protocol, &self.needs) {
            (1, None) if self.is_scheduled && !common.scheduled => Err(Unsupported(
                "the client program lacks what this run needs: a scheduled mode".to_owned(),
            )),
            (1, None) => {
                let raw: RawAbilities = serde_json::from_slice(response).map_err(invalid)?;
                let mut abilities = raw.checked().map_err(Unsupported)?;
                abilities.common = common;
                Ok(abilities)
            }
            (2, Some(needs)) => {
                let mut abilities: Abilities = serde_json::from_slice(response).map_err(invalid)?;
                abilities.common = common;
                needs.check(&abilities, self.is_scheduled).map_err(Unsupported)?;
                Ok(abilities)
            }
            (_, None) => Err(Unsupported(format!(
                "the client program uses protocol version {protocol}, not 1"
            ))),
            (_, Some(_)) => Err(Unsupported(format!(
                "the client program uses protocol version {protocol}, and transactions need version 2"
            ))),
        }
    }

    /// Sends the first line to a new process, and checks its response.
    pub(crate) async fn exchange(
        &self,
        program: io::Result<Program>,
    ) -> Result<(Requests, Replies, Abilities, Box<dyn Any + Send>), HandshakeError> {
        let refused = |error| Failed(format!("cannot start the client program: {error}"));
        let Program { requests, replies, process } = program.map_err(refused)?;
        let mut requests = Requests(requests);
        let mut replies = Replies(BufReader::new(replies));
        // A program that exits at once may not take the line. What it printed says more.
        let line = self.line.to_string();
        let greet = async { (requests.send(line.as_bytes()).await, replies.receive().await) };
        let late = |_| Failed(format!("the client program was not ready within {READY_WITHIN:?}"));
        let (sent, response) = timeout(READY_WITHIN, greet).await.map_err(late)?;
        let abilities = self.check(&response.map_err(Failed)?)?;
        sent.map_err(Failed)?;
        Ok((requests, replies, abilities, process))
    }
}

impl Process {
    /// Shakes hands with a new process. The error is a sentence that names its log.
    pub(crate) async fn start(
        program: io::Result<Program>,
        handshake: &Handshake,
    ) -> Result<Self, String> {
        let with_log = |error| format!("{error}; its log is {}", handshake.log.display());
        let (requests, replies, abilities, running) =
            handshake.exchange(program).await.map_err(with_log)?;
        Ok(Self {
            requests,
            replies,
            abilities,
            running,
            owes_response: false,
            has_failed: false,
            has_closed_pipe: false,
        })
    }

    pub(crate) async fn ask(&mut self, line: &[u8]) -> Result<Vec<u8>, String> {
        self.requests.send(line).await.inspect_err(|_| self.has_closed_pipe = true)?;
        self.owes_response = true;
        let response = self.replies.receive().await;
        (self.owes_response, self.has_closed_pipe) = (false, response.is_err());
        response
    }

    pub(crate) fn status(&self) -> Option<ExitStatus> {
        self.running.downcast_ref::<Box<dyn ChildProcess>>()?.status()
    }

    pub(crate) fn has_exited(&self) -> bool {
        self.has_closed_pipe || self.status().is_some()
    }
}

impl Requests {
    pub(crate) async fn send(&mut self, line: &[u8]) -> Result<(), String> {
        let broken = |error: io::Error| format!("cannot write to the client program: {error}");
        self.0.write_all(&[line, b"\n"].concat()).await.map_err(broken)?;
        self.0.flush().await.map_err(broken)
    }
}

impl Replies {
    pub(crate) async fn receive(&mut self) -> Result<Vec<u8>, String> {
        let mut reply = Vec::new();
        let read = (&mut self.0).take(REPLY_BYTES_MAX).read_until(b'\n', &mut reply).await;
        read.map_err(|error| format!("cannot read from the client program: {error}"))?;
        match reply.pop() {
            Some(b'\n') => Ok(reply),
            // The caller rejects the truncated response.
            Some(_) if reply.len() as u64 + 1 == REPLY_BYTES_MAX => Ok(reply),
            _ => Err("the client program exited".to_owned()),
        }
    }
}

pub(crate) fn not_understood(line: &[u8]) -> String {
    let line = String::from_utf8_lossy(line);
    format!(
        "the client program sent an invalid response: {:?}",
        line.chars().take(80).collect::<String>()
    )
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

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_library_whose_name_is_no_plain_word_is_rejected() {
        let line = serde_json::json!({});
        let handshake = Handshake { line, is_scheduled: true, needs: None, log: "log".into() };
        let check = |name: &str| {
            let response = serde_json::json!({ "protocol": 1, "scheduled": true, "library": name });
            handshake.check(response.to_string().as_bytes()).map(|it| it.common.library)
        };
        assert_eq!(check("client-java"), Ok("client-java".to_owned()));
        for name in ["client go", "client-go\n", &"a".repeat(41)] {
            assert!(check(name).expect_err(name).to_string().contains("`library` must be"));
        }
    }
}
