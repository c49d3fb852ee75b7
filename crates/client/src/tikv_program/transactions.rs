//! Version 2 of the client protocol on tikv-client's transactions.
//!
//! Every error of a commit is a definite failure unless the crate calls it undetermined, and a
//! failed transaction is rolled back, as an application would do.

use crate::tikv::line;
use histories::{Key, jsonl::Text};
use serde::Deserialize;
use serde_json::{Value as Json, json};
use std::{collections::BTreeMap, io};
use tikv_client::{
    CheckLevel, Error, KvPair, TimestampExt, Transaction, TransactionClient, TransactionOptions,
    transaction::{HeartbeatOption, ResolveLocksOptions},
};

pub(super) const STATEMENTS: [&str; 8] =
    ["r", "r-locked", "w", "delete", "scan", "insert", "assert-absent", "lock"];
/// The limit of a scan that has none. No episode has so many keys.
const UNLIMITED: u32 = 1_000;

#[derive(Deserialize)]
#[serde(tag = "f", rename_all = "kebab-case")]
pub(super) enum Request {
    Begin { mode: String, options: Vec<String>, statements: Vec<Statement> },
    Commit { statements: Vec<Statement> },
    Rollback,
    ResolveLocks { ranges: Vec<(Text, Text)> },
}

/// A name, a key and an argument.
#[derive(Deserialize)]
pub(super) struct Statement(String, Text, Json);

#[derive(Deserialize)]
struct ScanArgument {
    end: Text,
    limit: u32,
    reverse: bool,
}

pub(super) struct Transactions {
    client: TransactionClient,
    open: Option<Transaction>,
}

impl Transactions {
    pub(super) fn new(client: TransactionClient) -> Self {
        Self { client, open: None }
    }

    /// Returns the response. The error is a violation of the protocol.
    pub(super) async fn execute(&mut self, request: Request) -> io::Result<Json> {
        let result = match request {
            Request::Begin { mode, options, statements } => {
                self.begin(&mode, &options, &statements).await
            }
            Request::Commit { statements } => {
                let open = self.open.as_mut().ok_or(io::Error::other("no transaction is open"))?;
                commit(open, &statements).await
            }
            Request::Rollback => {
                self.roll_back();
                Ok(json!({ "type": "ok" }))
            }
            Request::ResolveLocks { ranges } => self.resolve_locks(ranges).await,
        };
        Ok(match result {
            Ok(response) => response,
            Err(error @ Error::UndeterminedError(_)) => {
                json!({ "type": "info", "error": line(&error) })
            }
            Err(error) => {
                self.roll_back();
                json!({ "type": "fail", "error": line(&error) })
            }
        })
    }

    async fn begin(
        &mut self,
        mode: &str,
        names: &[String],
        statements: &[Statement],
    ) -> Result<Json, Error> {
        self.open = None;
        let mut options = match mode {
            "pessimistic" => TransactionOptions::new_pessimistic(),
            _ => TransactionOptions::new_optimistic(),
        };
        for name in names {
            options = match name.as_str() {
                "async-commit" => options.use_async_commit(),
                "one-pc" => options.try_one_pc(),
                _ => options,
            };
        }
        // Heartbeats would follow the jumps of the runtime's clock, not those of PD's.
        let options =
            options.heartbeat_option(HeartbeatOption::NoHeartbeat).drop_check(CheckLevel::None);
        let open = self.open.insert(self.client.begin_with_options(options).await?);
        Ok(json!({ "type": "ok", "reads": execute_all(open, statements).await? }))
    }

    /// Removes the locks in the background. Those that are left expire.
    fn roll_back(&mut self) {
        if let Some(mut open) = self.open.take() {
            tokio::spawn(async move { open.rollback().await });
        }
    }

    async fn resolve_locks(&mut self, ranges: Vec<(Text, Text)>) -> Result<Json, Error> {
        self.open = None;
        let safe_point = self.client.current_timestamp().await?;
        for (start, end) in ranges {
            let options = ResolveLocksOptions::default();
            self.client.cleanup_locks(start.0..end.0, &safe_point, options).await?;
        }
        Ok(json!({ "type": "ok" }))
    }
}

async fn commit(open: &mut Transaction, statements: &[Statement]) -> Result<Json, Error> {
    let reads = execute_all(open, statements).await?;
    let commit_ts = open.commit().await?.map(|timestamp| timestamp.version());
    let start_ts = open.start_timestamp().version();
    Ok(json!({ "type": "ok", "reads": reads, "start_ts": start_ts, "commit_ts": commit_ts }))
}

/// Returns the results of the reads. Consecutive plain reads are one batch.
async fn execute_all(open: &mut Transaction, statements: &[Statement]) -> Result<Vec<Json>, Error> {
    let mut reads = Vec::new();
    for part in statements.chunk_by(|one, next| one.0 == "r" && next.0 == "r") {
        if let [only] = part {
            reads.extend(execute_one(open, only).await?);
            continue;
        }
        let keys: Vec<Key> = part.iter().map(|Statement(_, key, _)| key.0.clone()).collect();
        let found = open.batch_get(keys.clone()).await?;
        let found: BTreeMap<Key, _> = found.map(|pair| (pair.0.into(), Text(pair.1))).collect();
        reads.extend(keys.iter().map(|key| json!(found.get(key))));
    }
    Ok(reads)
}

async fn execute_one(open: &mut Transaction, statement: &Statement) -> Result<Option<Json>, Error> {
    let Statement(name, Text(key), argument) = statement;
    let key = key.clone();
    let malformed = |error: serde_json::Error| Error::StringError(error.to_string());
    let value = || serde_json::from_value::<Text>(argument.clone());
    match name.as_str() {
        "r" => return Ok(Some(json!(open.get(key).await?.map(Text)))),
        "r-locked" => return Ok(Some(json!(open.get_for_update(key).await?.map(Text)))),
        "scan" => {
            let within = serde_json::from_value(argument.clone()).map_err(malformed)?;
            return scan(open, key, within).await.map(Some);
        }
        "w" => open.put(key, value().map_err(malformed)?.0).await?,
        "insert" => open.insert(key, value().map_err(malformed)?.0).await?,
        "delete" => open.delete(key).await?,
        "lock" => open.lock_keys([key]).await?,
        // The crate checks a key that was inserted and then deleted.
        "assert-absent" => {
            open.insert(key.clone(), b"absent".to_vec()).await?;
            open.delete(key).await?;
        }
        _ => return Err(Error::StringError(format!("there is no statement {name}"))),
    }
    Ok(None)
}

async fn scan(open: &mut Transaction, start: Key, within: ScanArgument) -> Result<Json, Error> {
    let limit = if within.limit == 0 { UNLIMITED } else { within.limit };
    let range = start..within.end.0;
    let pairs: Vec<KvPair> = if within.reverse {
        open.scan_reverse(range, limit).await?.collect()
    } else {
        open.scan(range, limit).await?.collect()
    };
    Ok(pairs.into_iter().map(|pair| json!([Text(pair.0.into()), Text(pair.1)])).collect())
}
