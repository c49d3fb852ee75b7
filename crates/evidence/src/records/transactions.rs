//! The records of a transactional workload: waits for locks, range deletes, and the options used.
//!
//! The client fills in the first two, so their types are in the lower crate `transactions`.

use crate::Record;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use transactions::evidence::{DeletedRange, LockRecord};

impl Record for LockRecord {
    const NAME: &str = "lock-waits";
}

impl Record for DeletedRange {
    const NAME: &str = "range-deletes";
}

/// The number of requests that used each option of transactions, by the option's name.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
#[serde(transparent)]
pub struct OptionsUsed(pub BTreeMap<String, u64>);

impl Record for OptionsUsed {
    const NAME: &str = "txn-options-used";
}
