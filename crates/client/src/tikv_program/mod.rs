//! The crate tikv-client as a client program for interleavings and raw sequences.
//!
//! In: the lines of the client protocol (`docs/clients.md`). Out: what the crate tells its
//! application. Unlike [`crate::TikvClient`] and [`crate::TransactionalClient`], this works around
//! none of the crate's bugs, and a panic in a call ends the process.

#![expect(clippy::result_large_err, reason = "the error is tikv-client's")]

mod runtime;
mod transactions;

use crate::{
    Cause,
    tikv::{Handles, call, crate_config, line},
};
use histories::{Outcome, jsonl::exchange};
use proto::kvrpcpb::ApiVersion;
use runtime::HurriedRuntime;
use serde::Deserialize;
use serde_json::{Value as Json, json};
use std::{
    io::{self, BufRead, Write},
    time::Duration,
};
use tikv_client::{RawClient, TransactionClient};
use tokio::sync::mpsc::{UnboundedReceiver, unbounded_channel};
use transactions::Transactions;

/// Only the tester lets a call time out, however often the runtime's clock jumps.
const NEVER: Duration = Duration::from_hours(24 * 365);

type Lines = UnboundedReceiver<Vec<u8>>;

#[derive(Deserialize)]
struct Handshake {
    protocol: u8,
    pd: Vec<String>,
    atomic: bool,
    api_version: u8,
    #[serde(default)]
    scheduled: bool,
}

/// The field that all requests have.
#[derive(Deserialize)]
struct Head {
    f: String,
}

enum Library {
    Raw(Box<Handles>),
    Transactional(Box<Transactions>),
}

/// Why a session is over.
enum End {
    Reset,
    InputClosed,
}

/// Serves the requests on stdin until it closes.
pub fn serve_tikv_client() -> io::Result<()> {
    // A runtime cannot be dropped while one of its threads reads stdin.
    let (sender, mut lines) = unbounded_channel();
    std::thread::Builder::new().spawn(move || {
        let mut input = io::stdin().lock().split(b'\n').map_while(Result::ok);
        input.try_for_each(|line| sender.send(line))
    })?;
    let Some(first) = lines.blocking_recv() else { return Ok(()) };
    let handshake: Handshake = serde_json::from_slice(&first)?;
    if !handshake.scheduled {
        // Its calls never time out, so it would hang under the faults of a workload.
        return respond(br#"{"error":"this program has only a scheduled mode"}"#);
    }
    let mut greeting = abilities(handshake.protocol);
    // The crate's background tasks end with their runtime.
    while let End::Reset =
        HurriedRuntime::new()?.block_on(session(&handshake, &greeting, &mut lines))?
    {
        greeting = json!({ "type": "reset" });
    }
    Ok(())
}

fn abilities(protocol: u8) -> Json {
    json!({
        "protocol": protocol, "library": "tikv-client", "library-version": "0.4.0",
        "scheduled": true, "reset": true,
        "arguments": ["reverse", "key_only"],
        "modes": ["optimistic", "pessimistic"],
        "statements": transactions::STATEMENTS,
        "options": ["async-commit", "one-pc"],
    })
}

/// Connects, sends the greeting, and executes requests.
async fn session(handshake: &Handshake, greeting: &Json, lines: &mut Lines) -> io::Result<End> {
    let mut library = match Library::connect(handshake).await {
        Ok(library) => library,
        Err(error) => {
            respond(json!({ "error": line(&error) }).to_string().as_bytes())?;
            return Err(io::Error::other(error));
        }
    };
    respond(greeting.to_string().as_bytes())?;
    let (work, mut queue) = unbounded_channel();
    let read = async {
        while let Some(request) = lines.recv().await {
            match serde_json::from_slice::<Head>(&request)?.f.as_str() {
                "reset" => return Ok(End::Reset),
                // The crate asks PD for the time whenever it meets a lock.
                "clock" => {}
                _ => work.send(request).map_err(io::Error::other)?,
            }
        }
        Ok(End::InputClosed)
    };
    let execute = async {
        while let Some(request) = queue.recv().await {
            respond(&library.execute(&request).await?)?;
        }
        Ok(End::InputClosed)
    };
    tokio::select! { biased; end = read => end, end = execute => end }
}

fn respond(response: &[u8]) -> io::Result<()> {
    let mut output = io::stdout().lock();
    output.write_all(&[response, b"\n"].concat())?;
    output.flush()
}

impl Library {
    async fn connect(handshake: &Handshake) -> Result<Self, tikv_client::Error> {
        let api_version = if handshake.api_version == 2 { ApiVersion::V2 } else { ApiVersion::V1 };
        let config = crate_config(NEVER, None, api_version);
        if handshake.protocol == 1 {
            let client = RawClient::new_with_config(handshake.pd.clone(), config).await?;
            let client = if handshake.atomic { client.with_atomic_for_cas() } else { client };
            return Ok(Self::Raw(Box::new(Handles::as_shipped(client))));
        }
        let client = TransactionClient::new_with_config(handshake.pd.clone(), config).await?;
        Ok(Self::Transactional(Box::new(Transactions::new(client))))
    }

    async fn execute(&mut self, request: &[u8]) -> io::Result<Vec<u8>> {
        let handles = match self {
            Self::Raw(handles) => handles,
            Self::Transactional(transactions) => {
                let response = transactions.execute(serde_json::from_slice(request)?).await?;
                return Ok(response.to_string().into_bytes());
            }
        };
        let operation = exchange::read_request(request).map_err(io::Error::other)?;
        let (outcome, error) = match call(handles, &operation).await {
            Ok(answer) => (Outcome::Ok(answer), None),
            Err(error) if operation.is_read() || error.cause == Cause::RefusedByClient => {
                (Outcome::Fail, Some(error.message))
            }
            // The crate does not say whether a raw write that failed was applied.
            Err(error) => (Outcome::Info, Some(error.message)),
        };
        Ok(exchange::write_reply(&operation, &outcome, error.as_deref()))
    }
}
