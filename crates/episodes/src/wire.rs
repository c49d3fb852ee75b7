//! Decodes TiKV's requests, responses and MVCC records into those of a trace.

mod requests;
mod responses;
mod tables;

use crate::{
    trace::{KeyOp, Record, Ts},
    transactions::label,
};
use proto::kvrpcpb::{MvccInfo, Op};
pub(crate) use requests::request;
pub(crate) use responses::response;
use std::collections::BTreeMap;
pub(crate) use tables::{method_of, of_error, of_query, of_rows};

/// Merges the three column families of a key: the lock first, then the newest record first.
pub(crate) fn records(info: &MvccInfo) -> Vec<Record> {
    let mut long: BTreeMap<u64, String> =
        info.values.iter().map(|it| (it.start_ts, label(&it.value))).collect();
    let mut record = |op: Op, start_ts, short_value: &[u8]| {
        let value = match (op, short_value) {
            (Op::Put, []) => Some(long.remove(&start_ts).unwrap_or_else(|| "(missing)".into())),
            (Op::Put, value) => Some(label(value)),
            _ => None,
        };
        Record {
            op: Some(key_op(op)),
            start_ts,
            commit_ts: 0,
            value,
            has_overlapped_rollback: false,
        }
    };
    let mut records = Vec::new();
    records.extend(info.lock.iter().map(|it| record(it.r#type(), it.start_ts, &it.short_value)));
    records.extend(info.writes.iter().map(|it| Record {
        commit_ts: it.commit_ts,
        has_overlapped_rollback: it.has_overlapped_rollback,
        ..record(it.r#type(), it.start_ts, &it.short_value)
    }));
    records.extend(long.into_iter().map(|(start_ts, value)| Record {
        op: None,
        start_ts,
        commit_ts: 0,
        value: Some(value),
        has_overlapped_rollback: false,
    }));
    records
}

fn key_op(op: Op) -> KeyOp {
    match op {
        Op::Put => KeyOp::Put,
        Op::Del => KeyOp::Delete,
        Op::Lock => KeyOp::Lock,
        Op::Rollback => KeyOp::Rollback,
        Op::Insert => KeyOp::Insert,
        Op::PessimisticLock => KeyOp::PessimisticLock,
        Op::CheckNotExists => KeyOp::CheckNotExists,
        Op::SharedLock => KeyOp::SharedLock,
        Op::SharedPessimisticLock => KeyOp::SharedPessimisticLock,
    }
}

/// The timestamps that are set.
fn timestamps<const N: usize>(all: [(Ts, u64); N]) -> BTreeMap<Ts, u64> {
    all.into_iter().filter(|(_, ts)| *ts != 0).collect()
}
