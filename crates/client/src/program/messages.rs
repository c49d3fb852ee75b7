//! The requests and responses of version 2 of the client protocol, as `docs/clients.md` specifies
//! them. A response whose reads do not fit its request is invalid.

use super::reported;
use crate::process::excerpt::excerpt;
use crate::process::protocol::not_understood;
use crate::transaction_steps::seen;
use crate::{Cause, ClientError, RequestOutcome};
use histories::{Answer, Committed, Key, Mode, Seen, Step, jsonl::Text};
use serde::Deserialize;
use serde_json::{Value as Json, json};
use std::time::Duration;
use transactions::{Options, Statement};

/// A valid response.
#[derive(Debug, Deserialize)]
pub(super) struct Response {
    #[serde(rename = "type")]
    kind: Kind,
    error: Option<String>,
    #[serde(default)]
    reads: Vec<Read>,
    start_ts: Option<u64>,
    commit_ts: Option<u64>,
    for_update_ts: Option<u64>,
    /// The options that changed a request.
    #[serde(default)]
    pub(super) used: Options,
    #[serde(skip)]
    seen: Vec<Seen>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "kebab-case")]
enum Kind {
    Ok,
    Fail,
    Info,
}

#[derive(Debug, Deserialize)]
#[serde(untagged)]
enum Read {
    Value(Option<Text>),
    Pairs(Vec<(Text, Text)>),
}

pub(super) fn begin(
    (mode, options): (Mode, &Options),
    statements: &[Statement],
    timeout: Option<Duration>,
) -> Vec<u8> {
    let (mode, staleness_ms) = match mode {
        Mode::Stale(ms) => (json!("stale"), ms),
        mode => (json!(mode), 0),
    };
    line(&json!({
        "f": "begin", "mode": mode, "staleness_ms": staleness_ms, "options": options,
        "timeout_ms": timeout.map(|it| (it.as_millis() as u64).max(1)),
        "statements": statements.iter().map(statement).collect::<Json>(),
    }))
}

pub(super) fn commit(statements: &[Statement]) -> Vec<u8> {
    line(
        &json!({ "f": "commit", "statements": statements.iter().map(statement).collect::<Json>() }),
    )
}

pub(super) fn rollback() -> Vec<u8> {
    line(&json!({ "f": "rollback" }))
}

pub(super) fn resolve_locks(ranges: &[(Key, Key)], options: &Options) -> Vec<u8> {
    let ranges: Vec<_> = ranges.iter().map(|(start, end)| [text(start), text(end)]).collect();
    line(&json!({ "f": "resolve-locks", "ranges": ranges, "options": options }))
}

pub(super) fn clock(advance: Duration) -> Vec<u8> {
    line(&json!({ "f": "clock", "advance_ms": advance.as_millis() as u64 }))
}

pub(super) fn reset() -> Vec<u8> {
    line(&json!({ "f": "reset" }))
}

pub(super) fn confirms_reset(line: &[u8]) -> bool {
    serde_json::from_slice::<Json>(line).is_ok_and(|response| response["type"] == "reset")
}

impl Response {
    /// Reads the response to a request with these statements. With `lists` values are lists.
    pub(super) fn read(line: &[u8], statements: &[Statement], lists: bool) -> Result<Self, String> {
        let invalid = |reason: &str| excerpt(&format!("{}: {reason}", not_understood(line)));
        let mut response: Self =
            serde_json::from_slice(line).map_err(|error| invalid(&error.to_string()))?;
        if response.kind != Kind::Ok {
            return Ok(response);
        }
        let reads = |it: &&Statement| matches!(it, Statement::Step(step) if step.is_read());
        let asked: Vec<&Statement> = statements.iter().filter(reads).collect();
        if asked.len() != response.reads.len() {
            return Err(invalid(&format!("the request has {} reads", asked.len())));
        }
        for (statement, read) in asked.into_iter().zip(std::mem::take(&mut response.reads)) {
            response.seen.push(match (matches!(statement, Statement::Step(Step::Scan(_))), read) {
                (false, Read::Value(value)) => seen(value.map(|it| it.0), lists),
                (true, Read::Pairs(pairs)) => {
                    Seen::Pairs(pairs.into_iter().map(|(key, value)| (key.0, value.0)).collect())
                }
                _ => return Err(invalid("a scan returns pairs, and any other read a value")),
            });
        }
        Ok(response)
    }

    /// The results of the reads, for a request that cannot commit anything.
    pub(super) fn into_seen(self) -> Result<Vec<Seen>, ClientError> {
        if self.kind == Kind::Ok { Ok(self.seen) } else { Err(reported(self.error.as_deref())) }
    }

    /// The outcome of a commit. `seen` has the results of the transaction's earlier reads.
    pub(super) fn into_outcome(self, mut seen: Vec<Seen>) -> RequestOutcome {
        match self.kind {
            Kind::Ok => {
                let Self { start_ts, commit_ts, for_update_ts, .. } = self;
                seen.extend(self.seen);
                let committed = Committed { start_ts, commit_ts, for_update_ts, seen };
                RequestOutcome::Ok(Answer::Committed(Box::new(committed)))
            }
            Kind::Fail => RequestOutcome::NotApplied(reported(self.error.as_deref())),
            Kind::Info => RequestOutcome::Unknown(reported(self.error.as_deref())),
        }
    }
}

/// The error for a process that gave no valid response.
pub(super) fn broken(why: String) -> ClientError {
    ClientError::new(Cause::Other, why)
}

fn statement(statement: &Statement) -> Json {
    match statement {
        Statement::Step(Step::Scan(scan)) => {
            let rest =
                json!({ "end": text(&scan.end), "limit": scan.limit, "reverse": scan.reverse });
            json!(["scan", text(&scan.start), rest])
        }
        Statement::Step(step) => {
            json!([step.name(), text(step.key()), step.value().map(|it| text(it))])
        }
        Statement::SharedLock(key) => json!(["shared-lock", text(key), null]),
        Statement::LockIfExists(key) => json!(["lock-if-exists", text(key), null]),
        Statement::Attempt(keys) => {
            json!(["attempt", null, keys.iter().map(|it| text(it)).collect::<Vec<_>>()])
        }
        Statement::Flush => json!(["flush", null, null]),
    }
}

fn text(bytes: &[u8]) -> Text {
    Text(bytes.to_vec())
}

fn line(request: &Json) -> Vec<u8> {
    request.to_string().into_bytes()
}

#[cfg(test)]
mod tests {
    use super::*;
    use histories::Scan;
    use transactions::TransactionOption;

    fn statements() -> Vec<Statement> {
        let scan = Scan { start: b"a".into(), end: b"z".into(), limit: 2, reverse: true };
        vec![
            Statement::Step(Step::Read(b"a".into())),
            Statement::Attempt(vec![b"b".into()]),
            Statement::Step(Step::Write(b"b".into(), b"\xff".into())),
            Statement::Step(Step::Scan(Box::new(scan))),
        ]
    }

    #[test]
    fn a_request_has_the_documented_shape() {
        let options = Options::from([TransactionOption::OnePc]);
        let request = begin((Mode::Stale(500), &options), &statements(), None);
        let expected = json!({
            "f": "begin", "mode": "stale", "staleness_ms": 500, "options": ["one-pc"],
            "timeout_ms": null,
            "statements": [
                ["r", "a", null], ["attempt", null, ["b"]], ["w", "b", {"hex": "ff"}],
                ["scan", "a", {"end": "z", "limit": 2, "reverse": true}],
            ],
        });
        assert_eq!(serde_json::from_slice::<Json>(&request).expect("JSON"), expected);
    }

    #[test]
    fn the_reads_of_a_response_must_fit_its_request() {
        let read = |line: &str| Response::read(line.as_bytes(), &statements(), false);
        let seen = read(r#"{"type":"ok","reads":[null,[["b","1"]]]}"#).expect("valid").into_seen();
        let expected = [Seen::Value(None), Seen::Pairs(vec![(b"b".into(), b"1".into())])];
        assert_eq!(seen.expect("ok"), expected);
        read(r#"{"type":"info"}"#).expect("valid").into_seen().expect_err("not ok");
        for invalid in [r#"{"type":"ok"}"#, r#"{"type":"ok","reads":[[],null]}"#, "{}", ""] {
            read(invalid).expect_err(invalid);
        }
    }
}
