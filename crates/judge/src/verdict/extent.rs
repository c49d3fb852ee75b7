//! Separates what a run tested from what the tester did to prepare and observe it.
//!
//! The checker sees every operation and key. Headlines and measurements leave out the initial load,
//! and the keys that the user did not ask for.

use super::Verdict;
use crate::measurements::traffic::OutcomeCounts;
use checker::{HistoryVerdict, Validity};
use plan::workload::key_range::CountedRange;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// The checked keys that the tester added: the extra key of the count, and all outside its range.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub struct AuxiliaryKeys {
    /// Their number.
    pub total: u64,
    /// Those that are invalid or undecided.
    pub not_valid: u64,
}

impl AuxiliaryKeys {
    pub(crate) fn of(checked: &HistoryVerdict, range: &CountedRange) -> Self {
        let is_users = |key: &[u8]| {
            (range.start.as_bytes()..range.end.as_bytes()).contains(&key)
                && key != range.one_more.as_bytes()
        };
        let others = checked.keys.iter().filter(|it| !is_users(&it.key.0));
        let each = others.map(|it| u64::from(it.validity != Validity::Valid));
        each.map(|not_valid| Self { total: 1, not_valid }).fold(Self::default(), Self::and)
    }

    pub(crate) fn and(self, other: Self) -> Self {
        Self {
            total: self.total.saturating_add(other.total),
            not_valid: self.not_valid.saturating_add(other.not_valid),
        }
    }
}

impl Verdict {
    /// The number of checked keys without the auxiliary ones.
    pub fn user_keys(&self) -> u64 {
        self.keys_judged.total.saturating_sub(self.auxiliary_keys.unwrap_or_default().total)
    }

    /// The number of checked operations, of all outcomes and with the initial load.
    pub fn operation_count(&self) -> u64 {
        let all = self.checked.operations;
        all.ok + all.fail + all.info
    }

    /// The operations of the initial load.
    pub fn load_total(&self) -> OutcomeCounts {
        self.workload.load.values().copied().sum()
    }

    /// The operations after the initial load, by kind.
    pub fn after_load(&self) -> BTreeMap<&str, OutcomeCounts> {
        let kinds = self.workload.operations.iter().map(|(kind, all)| {
            let load = self.workload.load.get(kind).copied().unwrap_or_default();
            let rest = OutcomeCounts {
                ok: all.ok.saturating_sub(load.ok),
                fail: all.fail.saturating_sub(load.fail),
                info: all.info.saturating_sub(load.info),
            };
            (kind.as_str(), rest)
        });
        kinds.filter(|(_, counts)| counts.total() > 0).collect()
    }
}
