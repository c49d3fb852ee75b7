//! The workloads, each defined once.
//!
//! Flags, validation, fuzzing, shrinking and the clients read a workload's properties from its
//! [`WorkloadSpec`]. Its operations are generated in the crate `workload`.

use super::AtomicMode;
use crate::PlanError;
use clap::ValueEnum;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// The workload of the clients.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, JsonSchema, ValueEnum)]
#[serde(rename_all = "kebab-case")]
pub enum WorkloadName {
    /// go-ycsb's workload A: load the keys, then half reads, half updates.
    YcsbA,
    /// Few keys, every kind of operation: get, put, cas, delete, scan, and batches.
    Register,
    /// Transactions: transfers between accounts, and reads of all balances, whose total never
    /// changes.
    Bank,
    /// Transactions: appends to lists, and reads of them.
    #[value(alias = "list-append")]
    Append,
    /// Transactions: reads and writes of several keys.
    #[value(alias = "rw-register")]
    TxnRegister,
    /// Transactions: reads of a number, and writes of the next one.
    Counter,
    /// Transactions: inserts of new keys, all of which must exist at the end.
    Set,
    /// Transactions: scans, inserts, deletes, locks and index writes, as a SQL layer issues them.
    Table,
}

/// The definition of a workload. No field has a default.
#[expect(clippy::struct_excessive_bools, reason = "each is an independent property")]
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct WorkloadSpec {
    /// The name on the command line and in plans.
    pub name: &'static str,
    /// True if clients use transactions, false if they use the raw API.
    pub(crate) transactional: bool,
    /// True if some operations are CAS, for which all writes need TiKV's atomic mode.
    pub(crate) uses_cas: bool,
    /// True if `--operations` sets the mix of operations.
    pub weighted_operations: bool,
    /// True if every key is written before the faults begin.
    pub loads: bool,
    /// True if values are lists that transactions append to.
    pub lists: bool,
    /// True if tikv-client lacks some of its operations.
    pub needs_direct_client: bool,
    /// The default of `--keys`.
    pub(crate) keys_default: u64,
    /// The fewest keys that its operations need.
    pub keys_min: u64,
    /// The most keys that its operations can handle.
    pub keys_max: u64,
    /// True if `fuzz` draws it when the profile names no workloads.
    pub(crate) fuzzed_by_default: bool,
}

const YCSB_A: WorkloadSpec = WorkloadSpec {
    name: "ycsb-a",
    transactional: false,
    uses_cas: false,
    weighted_operations: false,
    loads: true,
    lists: false,
    needs_direct_client: false,
    keys_default: 10_000,
    keys_min: 1,
    keys_max: u64::MAX,
    fuzzed_by_default: true,
};

const REGISTER: WorkloadSpec = WorkloadSpec {
    name: "register",
    transactional: false,
    uses_cas: true,
    weighted_operations: true,
    loads: false,
    lists: false,
    needs_direct_client: false,
    keys_default: 10,
    keys_min: 1,
    keys_max: u64::MAX,
    fuzzed_by_default: true,
};

const BANK: WorkloadSpec = WorkloadSpec {
    name: "bank",
    transactional: true,
    uses_cas: false,
    weighted_operations: false,
    loads: true,
    lists: false,
    needs_direct_client: false,
    keys_default: 10,
    // A transfer needs two accounts, and one transaction reads all of them.
    keys_min: 2,
    keys_max: 1_000,
    fuzzed_by_default: false,
};

const APPEND: WorkloadSpec = WorkloadSpec {
    name: "append",
    transactional: true,
    uses_cas: false,
    weighted_operations: false,
    loads: false,
    lists: true,
    needs_direct_client: false,
    keys_default: 10,
    keys_min: 1,
    keys_max: u64::MAX,
    fuzzed_by_default: false,
};

const TXN_REGISTER: WorkloadSpec = WorkloadSpec {
    name: "txn-register",
    transactional: true,
    uses_cas: false,
    weighted_operations: false,
    loads: false,
    lists: false,
    needs_direct_client: false,
    keys_default: 10,
    keys_min: 1,
    keys_max: u64::MAX,
    fuzzed_by_default: false,
};

const COUNTER: WorkloadSpec = WorkloadSpec {
    name: "counter",
    transactional: true,
    uses_cas: false,
    weighted_operations: false,
    loads: true,
    lists: false,
    needs_direct_client: false,
    keys_default: 4,
    keys_min: 1,
    keys_max: u64::MAX,
    fuzzed_by_default: false,
};

const SET: WorkloadSpec = WorkloadSpec {
    name: "set",
    transactional: true,
    uses_cas: false,
    weighted_operations: false,
    loads: false,
    lists: false,
    needs_direct_client: false,
    keys_default: 10,
    keys_min: 1,
    keys_max: u64::MAX,
    fuzzed_by_default: false,
};

const TABLE: WorkloadSpec = WorkloadSpec {
    name: "table",
    transactional: true,
    uses_cas: false,
    weighted_operations: false,
    loads: false,
    lists: false,
    needs_direct_client: true,
    keys_default: 20,
    keys_min: 1,
    keys_max: u64::MAX,
    fuzzed_by_default: false,
};

impl WorkloadName {
    /// Returns the definition of the workload.
    pub fn spec(self) -> &'static WorkloadSpec {
        match self {
            Self::YcsbA => &YCSB_A,
            Self::Register => &REGISTER,
            Self::Bank => &BANK,
            Self::Append => &APPEND,
            Self::TxnRegister => &TXN_REGISTER,
            Self::Counter => &COUNTER,
            Self::Set => &SET,
            Self::Table => &TABLE,
        }
    }

    /// Returns every workload.
    pub fn all() -> &'static [Self] {
        Self::value_variants()
    }

    /// Returns the workloads that use transactions.
    pub fn transactional() -> impl Iterator<Item = Self> {
        Self::all().iter().copied().filter(|name| name.is_transactional())
    }

    /// Returns the workloads that `fuzz` draws by default, ordered by name. The order is part of
    /// what a seed means.
    pub fn fuzzed_by_default() -> Vec<Self> {
        let mut names = Self::all().to_vec();
        names.retain(|name| name.spec().fuzzed_by_default);
        names.sort_by_key(|name| name.name());
        names
    }

    /// Returns the name on the command line.
    pub fn name(self) -> &'static str {
        self.spec().name
    }

    /// Returns true if the clients use transactions.
    pub fn is_transactional(self) -> bool {
        self.spec().transactional
    }

    /// Returns true if some operations of the workload are CAS.
    pub(crate) fn uses_cas(self) -> bool {
        self.spec().uses_cas
    }

    /// Returns the atomic mode that the workload's operations need.
    pub fn atomic(self) -> AtomicMode {
        if self.uses_cas() { AtomicMode::On } else { AtomicMode::Off }
    }

    /// Returns the default of `--keys`.
    pub fn default_keys(self) -> u64 {
        self.spec().keys_default
    }

    /// Rejects a number of keys outside the workload's own bounds. Zero is rejected for all
    /// workloads alike, with the other numbers.
    pub(super) fn check_keys(self, keys: u64) -> Result<(), PlanError> {
        let WorkloadSpec { name, keys_min, keys_max, .. } = *self.spec();
        let needed = match keys {
            1.. if keys < keys_min => format!("{keys_min} or more"),
            _ if keys > keys_max => format!("up to {keys_max}"),
            _ => return Ok(()),
        };
        Err(PlanError::Config(format!("--workload {name} needs --keys {needed}")))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn plans_and_the_command_line_use_the_same_name() {
        for workload in WorkloadName::value_variants() {
            assert_eq!(serde_json::json!(workload), workload.name());
            assert_eq!(WorkloadName::from_str(workload.name(), false), Ok(*workload));
        }
    }
}
