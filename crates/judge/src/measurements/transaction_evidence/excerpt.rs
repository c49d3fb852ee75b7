//! Selects the MVCC records of a key that concern a counterexample.
//!
//! In: all saved records of the key, and the counterexample's transactions. Out: the records that
//! they wrote or should have read, with one neighbour on each side, and the key's lock.

use super::{Involved, TransactionOutcome};
use evidence::records::mvcc::{ColumnFamily, KeyRecords, MvccRecord, Ts, shortened};
use histories::{Key, Mode, Step, jsonl::Text};
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;

/// The most records of one excerpt.
const ROWS_MAX: usize = 40;

/// The records of a key near the transactions of a counterexample. These are numbered from 1.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub struct Excerpt {
    /// The key.
    pub key: Text,
    /// Its region at the end of the run.
    pub region: u64,
    /// The store that had the records.
    pub store: u64,
    /// The number of saved records.
    pub saved: usize,
    /// The selected records, newest first.
    pub rows: Vec<ExcerptRow>,
    /// The transactions that committed, but whose write of the key has no commit record.
    #[serde(skip_serializing_if = "Vec::is_empty", default)]
    pub missing: Vec<usize>,
}

/// A record, and its relation to the transactions.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub struct ExcerptRow {
    /// Its position among the saved records; 0 is the newest.
    pub position: usize,
    /// The record.
    #[serde(flatten)]
    pub record: MvccRecord,
    /// The transaction that wrote it.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub written_by: Option<usize>,
    /// The transactions at whose start timestamp it is the newest version.
    #[serde(skip_serializing_if = "Vec::is_empty", default)]
    pub newest_at_start: Vec<usize>,
    /// The transactions at whose for-update timestamp it is the newest version.
    #[serde(skip_serializing_if = "Vec::is_empty", default)]
    pub newest_at_for_update: Vec<usize>,
}

pub(super) fn excerpt(saved: &KeyRecords, transactions: &[Involved]) -> Excerpt {
    let (key, records) = (&saved.key.0, &saved.records);
    let newest_at = |ts: Option<Ts>| {
        let ts = ts?;
        records.iter().position(|it| is_version(it) && it.commit_ts.is_some_and(|it| it <= ts))
    };
    let (mut written, mut at_start, mut at_for_update) = (Vec::new(), Vec::new(), Vec::new());
    let mut missing = Vec::new();
    for (number, txn) in (1..).zip(transactions) {
        let own: Vec<usize> =
            (0..records.len()).filter(|at| wrote(txn, key, &records[*at])).collect();
        if writes(txn, key).next().is_some()
            && txn.commit_ts.is_some_and(|ts| covers(saved, ts))
            && !own
                .iter()
                .any(|at| is_version(&records[*at]) || records[*at].cf == ColumnFamily::Lock)
        {
            missing.push(number);
            // The version that stands where the missing one belongs.
            at_start.extend(newest_at(txn.commit_ts).map(|at| (at, None)));
        }
        written.extend(own.into_iter().map(|at| (at, Some(number))));
        if txn.mode != Mode::Latest && txn.steps.iter().any(|step| reads(step, key)) {
            at_start.extend(newest_at(txn.start_ts).map(|at| (at, Some(number))));
            at_for_update.extend(newest_at(txn.for_update_ts).map(|at| (at, Some(number))));
        }
    }
    let anchors = written.iter().chain(&at_start).chain(&at_for_update).map(|(at, _)| *at);
    let mut shown: BTreeSet<usize> = anchors.flat_map(|at| at.saturating_sub(1)..=at + 1).collect();
    if shown.is_empty() || records.first().is_some_and(|it| it.cf == ColumnFamily::Lock) {
        shown.insert(0);
    }
    let row = |position: usize| {
        let here = |all: &[(usize, Option<usize>)]| -> Vec<usize> {
            all.iter().filter(|(at, _)| *at == position).filter_map(|(_, txn)| *txn).collect()
        };
        Some(ExcerptRow {
            position,
            record: records.get(position)?.clone(),
            written_by: here(&written).pop(),
            newest_at_start: here(&at_start),
            newest_at_for_update: here(&at_for_update),
        })
    };
    let rows = shown.into_iter().filter_map(row).take(ROWS_MAX).collect();
    let KeyRecords { region, store, .. } = *saved;
    Excerpt { key: saved.key.clone(), region, store, saved: records.len(), rows, missing }
}

/// Gives a transaction of unknown outcome the timestamps of its commit record on any of the keys.
pub(super) fn with_found_commit(txn: &Involved, saved: &[&KeyRecords]) -> Involved {
    let commit = saved.iter().find_map(|of_key| {
        let mut own =
            of_key.records.iter().filter(|it| is_version(it) && wrote(txn, &of_key.key.0, it));
        // A value that occurs twice identifies no writer.
        own.next().xor(own.next())
    });
    match commit {
        Some(record) if txn.outcome == TransactionOutcome::Info => {
            Involved { start_ts: Some(record.start_ts), commit_ts: record.commit_ts, ..txn.clone() }
        }
        _ => txn.clone(),
    }
}

/// Returns true for a record that a read can return, unlike a rollback or a lock.
fn is_version(record: &MvccRecord) -> bool {
    record.cf == ColumnFamily::Write && matches!(&*record.kind, "Put" | "Del")
}

/// Returns true if a record committed at this timestamp would be among the saved ones.
fn covers(saved: &KeyRecords, ts: Ts) -> bool {
    !saved.truncated || saved.records.iter().filter_map(|it| it.commit_ts).any(|it| it < ts)
}

fn reads(step: &Step, key: &Key) -> bool {
    match step {
        Step::Scan(scan) => (&scan.start..&scan.end).contains(&key),
        Step::Read(of) | Step::ReadLocked(of) | Step::Insert(of, _) | Step::AssertAbsent(of) => {
            of == key
        }
        _ => false,
    }
}

fn writes<'a>(txn: &'a Involved, key: &'a Key) -> impl Iterator<Item = &'a Step> {
    txn.steps.iter().filter(move |step| step.is_write() && step.key() == key)
}

/// A history has no timestamps of failed and unknown transactions, but their values are unique.
fn wrote(txn: &Involved, key: &Key, record: &MvccRecord) -> bool {
    if let Some(start_ts) = txn.start_ts {
        return record.start_ts == start_ts;
    }
    let Some(Text(stored)) = &record.value else { return false };
    writes(txn, key).any(|step| {
        let Some(Text(value)) = step.value().map(|it| shortened(it)) else { return false };
        let is_appended = |rest: &[u8]| matches!(step, Step::Append(..)) && rest.ends_with(b" ");
        stored.strip_suffix(&value[..]).is_some_and(|rest| rest.is_empty() || is_appended(rest))
    })
}
