//! Turns the queries and results of read paths into requests and responses.

use super::{responses::key_errors, timestamps};
use crate::{
    episode::KeyName,
    trace::{Flag, IN_MEMORY, KeyError, Method, Read, Record, Records, Request, Response, Ts},
    transactions::{Keys, label},
};
use proto::kvrpcpb as kv;
use proto::read_paths::{Error, Layout, Query, ReadOption, Seen, Table, Via};

pub(crate) fn method_of(via: Via, table: Layout) -> Method {
    match via {
        Via::Scan if table.is_index => Method::IndexScan,
        Via::Scan => Method::TableScan,
        Via::Lookup => Method::IndexLookUp,
        Via::Checksum => Method::Checksum,
        Via::Backup => Method::Backup,
        Via::LogBackup => Method::LogBackup,
        Via::KvScan => Method::Scan,
    }
}

pub(crate) fn of_query(request: Request, query: &Query) -> Request {
    let ts = timestamps([(Ts::Read, query.ts), (Ts::Since, query.since)]);
    Request { ts, options: query.options.clone(), ..request }.with([
        (Flag::PassesLocks, !query.resolved_locks.is_empty()),
        (Flag::ReadsThroughLocks, !query.committed_locks.is_empty()),
    ])
}

/// `records` are those at the time of the read, if its isolation level is not the usual one.
pub(crate) fn of_rows(request: &Request, seen: &Seen, records: &Records) -> Response {
    let of_key = |key: KeyName| records.get(&key).into_iter().flatten();
    let ignores_locks = request.options.contains(&ReadOption::ReadCommitted);
    let read = |key: KeyName| {
        let row = seen.rows.get(&Table::handle_of(key.letter()));
        let value = row.and_then(|it| it.as_deref()).map(label);
        Read { key, exists: row.is_some(), value, commit_ts: 0 }
    };
    let keys = request.keys.iter().map(|it| it.key);
    let newest = keys.clone().flat_map(of_key).filter(|it| it.is_version()).map(|it| it.commit_ts);
    let checks_ts = request.options.contains(&ReadOption::CheckTs);
    Response {
        ts: timestamps([
            (Ts::Checkpoint, if seen.ts < request.ts(Ts::Read) { seen.ts } else { 0 }),
            (Ts::Newest, newest.filter(|it| checks_ts && *it > seen.ts).max().unwrap_or(0)),
            (Ts::Cached, seen.cached_at.unwrap_or(0)),
        ]),
        // A read that ignores a lock promises nothing about that key.
        reads: keys
            .filter(|it| !(ignores_locks && of_key(*it).any(Record::is_lock)))
            .map(read)
            .collect(),
        note: seen.is_in_memory.then(|| IN_MEMORY.into()),
        ..Response::default()
    }
}

/// Returns `None` if the error says nothing about the store.
pub(crate) fn of_error(error: &Error, keys: &Keys) -> Option<Response> {
    let named =
        |name: &str, reason| vec![KeyError { name: name.into(), reason, ..KeyError::default() }];
    let errors = match error {
        Error::Wrong(flaw) => {
            return Some(Response { flaw: Some(flaw.clone()), ..Response::default() });
        }
        Error::Locked(lock) => {
            key_errors(&kv::KeyError { locked: Some((**lock).clone()), ..Default::default() }, keys)
        }
        Error::Conflict => named("WriteConflict", None),
        Error::Rejected(message) => {
            // Numbers would make each occurrence a finding of its own.
            let words = message.split_whitespace().filter(|it| !it.contains(char::is_numeric));
            named("an error", Some(format!("{:.120}", words.collect::<Vec<_>>().join(" "))))
        }
        _ => return None,
    };
    Some(Response { errors, ..Response::default() })
}
