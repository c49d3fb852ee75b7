//! The other side of `--client-command`, with the direct client: the program for tests, and one to
//! compare one's own with.
//!
//! In: the session and operations on stdin. Out: a line for each on stdout. Ends with stdin.

use crate::failure::{Exit, Failure};
use client::{DirectClient, DirectOptions, RawKv, RequestOutcome};
use histories::{Outcome, jsonl::exchange};
use proto::kvrpcpb::ApiVersion;
use std::{
    io::{BufRead, Write},
    time::Duration,
};

#[derive(serde::Deserialize)]
struct Session {
    pd: Vec<String>,
    atomic: bool,
    timeout_ms: u64,
    api_version: u32,
}

/// Carries out operations until stdin ends.
pub fn command() -> Result<Exit, Failure> {
    let runtime = tokio::runtime::Runtime::new().map_err(Failure::software)?;
    let (stdin, mut stdout) = (std::io::stdin().lock(), std::io::stdout().lock());
    let mut lines = stdin.split(b'\n').map_while(Result::ok);
    let session =
        lines.next().ok_or_else(|| Failure::usage("this command is internal to the tester"))?;
    let session: Session = serde_json::from_slice(&session).map_err(Failure::usage)?;
    let is_v2 = session.api_version == 2;
    let api_version = if is_v2 { ApiVersion::V2 } else { ApiVersion::V1 };
    let options = DirectOptions { atomic: session.atomic, api_version, ..DirectOptions::default() };
    let client = DirectClient::new(session.pd, options);
    let timeout = Duration::from_millis(session.timeout_ms);
    let mut say =
        |line: &[u8]| stdout.write_all(&[line, b"\n"].concat()).and_then(|()| stdout.flush());
    say(br#"{"protocol":1,"arguments":["reverse","key_only"]}"#).map_err(Failure::software)?;
    for line in lines {
        let operation = exchange::read_request(&line).map_err(Failure::usage)?;
        let (outcome, error) = match runtime.block_on(client.execute(&operation, timeout)).outcome {
            RequestOutcome::Ok(answer) => (Outcome::Ok(answer), None),
            RequestOutcome::NotApplied(error) => (Outcome::Fail, Some(error.message)),
            RequestOutcome::Unknown(error) => (Outcome::Info, Some(error.message)),
        };
        let reply = exchange::write_reply(&operation, &outcome, error.as_deref());
        say(&reply).map_err(Failure::software)?;
    }
    Ok(Exit::Valid)
}
