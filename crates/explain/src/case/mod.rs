//! [`Case`]: the input of an explanation.

pub(crate) mod request_record;
pub(crate) mod transaction_log;
pub(crate) mod trouble;

use crate::{RequestRecord, TransactionLog, Trouble, timeline::Timeline};
use checker::{HistoryVerdict, trace::KeyTrace};
use findings::Finding;
use histories::fault::ReplicaComparison;

/// Everything that an explanation may use.
#[derive(Debug)]
pub struct Case<'a> {
    /// The findings about the clients' operations.
    pub anomalies: Vec<&'a Finding>,
    /// The findings of all other checks.
    pub troubles: Vec<Trouble<'a>>,
    /// The checker's results.
    pub checked: &'a HistoryVerdict,
    /// The invalid keys, and valid ones to compare them with. Empty without the history.
    pub traces: &'a [KeyTrace<'a>],
    /// The transactions. Empty without the history.
    pub transactions: &'a TransactionLog,
    /// The requests of the transactions, if the history belongs to a run.
    pub requests: Option<&'a dyn RequestRecord>,
    /// What the cluster went through.
    pub timeline: &'a Timeline,
    /// False if the history's times are only the order of its lines.
    pub has_clock: bool,
    /// The comparison of replicas after healing.
    pub comparison: Option<&'a ReplicaComparison>,
    /// When the run ended, which is just after that comparison.
    pub ended_ns: Option<u64>,
}
