//! The shapes of etcd's `operations.json`, as its robustness tests write them: names as in Go,
//! absent fields as zero.
//!
//! In: JSON. Out: a [`Record`] for each operation. Knows nothing of their meaning for a history.

use serde::de::Error as _;
use serde::{Deserialize, Deserializer};
use serde_json::value::RawValue;

/// One operation: the request, its times, and the answer.
#[derive(Debug, Deserialize)]
#[serde(rename_all = "PascalCase")]
pub(super) struct Record {
    #[serde(rename = "ClientId", alias = "ClientID")]
    pub(super) client_id: i64,
    pub(super) input: Request,
    #[serde(deserialize_with = "call")]
    pub(super) call: i64,
    pub(super) output: Option<Response>,
    #[serde(rename = "Return", deserialize_with = "finish")]
    pub(super) finish: i64,
}

fn call<'de, D: Deserializer<'de>>(field: D) -> Result<i64, D::Error> {
    time("Call", field)
}

fn finish<'de, D: Deserializer<'de>>(field: D) -> Result<i64, D::Error> {
    time("Return", field)
}

/// A time in nanoseconds. The error names the field, and tells a time that is too large from what
/// is no time.
fn time<'de, D: Deserializer<'de>>(name: &str, field: D) -> Result<i64, D::Error> {
    let written = <&RawValue>::deserialize(field)?.get();
    written.parse().map_err(|_| {
        let is_number = written.trim_start_matches('-').bytes().all(|it| it.is_ascii_digit());
        D::Error::custom(if is_number {
            format!(
                "its {name} {written} exceeds the maximum (2^63 - 1 ns, 292 years): times count \
                 from the test's start, so subtract the file's first Call from all of them"
            )
        } else {
            format!("its {name} {written} is not an integer number of nanoseconds")
        })
    })
}

#[derive(Debug, Deserialize)]
#[serde(rename_all = "PascalCase")]
pub(super) struct Request {
    #[serde(rename = "Type")]
    pub(super) kind: String,
    #[serde(default)]
    pub(super) range: Option<RangeRequest>,
    #[serde(default)]
    pub(super) txn: Option<TxnRequest>,
}

#[derive(Debug, Deserialize)]
#[serde(rename_all = "PascalCase")]
pub(super) struct RangeRequest {
    #[serde(flatten)]
    pub(super) options: RangeOptions,
    #[serde(default)]
    pub(super) revision: i64,
    /// A member answers from its own state, which may be old.
    #[serde(default)]
    serializable: bool,
}

impl RangeRequest {
    /// Returns true if it need not see the newest state.
    pub(super) fn is_old(&self) -> bool {
        self.revision != 0 || self.serializable
    }
}

#[derive(Debug, Default, Deserialize)]
#[serde(rename_all = "PascalCase", default)]
pub(super) struct RangeOptions {
    pub(super) start: String,
    pub(super) end: String,
    pub(super) limit: i64,
    pub(super) keys_only: bool,
}

#[derive(Debug, Deserialize)]
#[serde(rename_all = "PascalCase")]
pub(super) struct TxnRequest {
    #[serde(default)]
    conditions: Option<Vec<Condition>>,
    #[serde(default, deserialize_with = "named")]
    operations_on_success: Named<Vec<EtcdOperation>>,
    #[serde(default, deserialize_with = "named")]
    operations_on_failure: Named<Vec<EtcdOperation>>,
}

/// A comparison of a key's `ModRevision`, or of its version if that is positive.
#[derive(Debug, Default, Deserialize)]
#[serde(rename_all = "PascalCase", default)]
pub(super) struct Condition {
    pub(super) key: String,
    expected_revision: Option<i64>,
    expected_version: i64,
}

impl Condition {
    /// The expected `ModRevision`, which is 0 for an absent key; `None` for other comparisons.
    pub(super) fn revision(&self) -> Option<i64> {
        self.expected_revision.filter(|_| self.expected_version == 0)
    }
}

/// A field that may be absent, null, or present.
type Named<T> = Option<Option<T>>;

fn named<'de, D: Deserializer<'de>, T: Deserialize<'de>>(field: D) -> Result<Named<T>, D::Error> {
    Deserialize::deserialize(field).map(Some)
}

impl TxnRequest {
    /// Returns true if the record has a field for its operations, empty or not. Other versions name
    /// that field differently.
    pub(super) fn names_operations(&self) -> bool {
        self.operations_on_success.is_some() || self.operations_on_failure.is_some()
    }
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Deserialize)]
pub(super) enum OperationKind {
    #[serde(rename = "range-operation")]
    Range,
    #[serde(rename = "put-operation")]
    Put,
    #[serde(rename = "delete-operation")]
    Delete,
}

#[derive(Debug, Deserialize)]
#[serde(rename_all = "PascalCase")]
pub(super) struct EtcdOperation {
    #[serde(rename = "Type")]
    pub(super) kind: OperationKind,
    #[serde(default)]
    pub(super) range: RangeOptions,
    #[serde(default)]
    pub(super) put: PutOptions,
    #[serde(default)]
    pub(super) delete: KeyOptions,
}

#[derive(Debug, Default, Deserialize)]
#[serde(rename_all = "PascalCase", default)]
pub(super) struct PutOptions {
    pub(super) key: String,
    pub(super) value: ValueOrHash,
    #[serde(rename = "LeaseID")]
    pub(super) lease_id: i64,
}

#[derive(Debug, Default, Deserialize)]
#[serde(rename_all = "PascalCase", default)]
pub(super) struct KeyOptions {
    pub(super) key: String,
}

#[derive(Debug, Default, Deserialize)]
#[serde(rename_all = "PascalCase", default)]
pub(super) struct ValueOrHash {
    pub(super) value: String,
    pub(super) hash: u32,
}

#[derive(Debug, Deserialize)]
#[serde(rename_all = "PascalCase")]
pub(super) struct Response {
    #[serde(default)]
    txn: Option<TxnResponse>,
    #[serde(default)]
    pub(super) range: Option<RangeResult>,
    #[serde(default)]
    pub(super) revision: i64,
    #[serde(default)]
    error: String,
    #[serde(default)]
    client_error: String,
    /// Older files: the answer was lost, and only its revision is known.
    #[serde(default, rename = "PartialResponse")]
    is_partial: bool,
    /// Newer files: there was no answer, but the operation is known to have taken effect.
    #[serde(default)]
    persisted: bool,
}

#[derive(Debug, Deserialize)]
#[serde(rename_all = "PascalCase")]
struct TxnResponse {
    #[serde(default)]
    failure: bool,
    #[serde(default)]
    results: Option<Vec<OperationResult>>,
}

#[derive(Debug, Deserialize)]
pub(super) struct OperationResult {
    #[serde(flatten)]
    pub(super) range: RangeResult,
    #[serde(default, rename = "Deleted")]
    pub(super) deleted: i64,
}

#[derive(Debug, Default, Deserialize)]
#[serde(default)]
pub(super) struct RangeResult {
    #[serde(rename = "KVs")]
    pub(super) kvs: Option<Vec<KeyValue>>,
    /// The number of keys in the range, returned or not.
    #[serde(rename = "Count")]
    pub(super) count: i64,
}

impl RangeResult {
    /// Returns true if there may be more keys than were returned.
    pub(super) fn is_cut(&self, limit: i64) -> bool {
        let returned = self.kvs.as_ref().map_or(0, Vec::len) as i64;
        self.count > returned || limit > 0 && returned >= limit
    }
}

#[derive(Debug, Deserialize)]
#[serde(rename_all = "PascalCase")]
pub(super) struct KeyValue {
    pub(super) key: String,
    #[serde(default)]
    pub(super) value: ValueOrHash,
    #[serde(default)]
    pub(super) mod_revision: i64,
}

/// Operations of a transaction, and their results if there was an answer.
type Branch<'a> = (&'a [EtcdOperation], Option<&'a [OperationResult]>);

impl Record {
    /// The answer, if a client got one.
    pub(super) fn answer(&self) -> Option<&Response> {
        self.output.as_ref().filter(|it| {
            it.error.is_empty() && it.client_error.is_empty() && !it.is_partial && !it.persisted
        })
    }

    /// The conditions of a transaction.
    pub(super) fn conditions(&self) -> &[Condition] {
        self.input.txn.as_ref().and_then(|it| it.conditions.as_deref()).unwrap_or_default()
    }

    /// Whether an answered transaction took its failure branch; `None` for other operations.
    pub(super) fn has_failed(&self) -> Option<bool> {
        Some(self.answer()?.txn.as_ref()?.failure)
    }

    /// The operations of an answered transaction, with their results.
    pub(super) fn results(&self) -> impl Iterator<Item = (&EtcdOperation, &OperationResult)> {
        let branches = self.branches().into_iter();
        branches.flat_map(|(branch, results)| branch.iter().zip(results.unwrap_or_default()))
    }

    /// The keys that its ranges returned.
    pub(super) fn returned(&self) -> impl Iterator<Item = &KeyValue> {
        let own = self.answer().and_then(|it| it.range.as_ref());
        let ranges = own.into_iter().chain(self.results().map(|(_, result)| &result.range));
        ranges.flat_map(|it| it.kvs.as_deref().unwrap_or_default())
    }

    /// The taken branch of a transaction with its results, or both branches without results if that
    /// is unknown. Empty for other operations.
    pub(super) fn branches(&self) -> Vec<Branch<'_>> {
        let Some(txn) = &self.input.txn else { return Vec::new() };
        let success = txn.operations_on_success.as_ref().and_then(|it| it.as_deref());
        let failure = txn.operations_on_failure.as_ref().and_then(|it| it.as_deref());
        let (success, failure) = (success.unwrap_or_default(), failure.unwrap_or_default());
        match self.answer().and_then(|answer| answer.txn.as_ref()) {
            Some(answer) => {
                let taken = if answer.failure { failure } else { success };
                vec![(taken, Some(answer.results.as_deref().unwrap_or_default()))]
            }
            None => vec![(success, None), (failure, None)],
        }
    }
}
