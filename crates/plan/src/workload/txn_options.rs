//! The options of the transaction protocol that a plan may have.

use crate::{
    Plan, PlanError,
    config::{ClientName, TransactionMode, WorkloadName},
};
use transactions::TransactionOption;

impl Plan {
    /// The options that its target and its kind of run can have, without those that add a load.
    pub fn all_txn_options(&self) -> impl Iterator<Item = TransactionOption> {
        TransactionOption::ALL
            .iter()
            .copied()
            .filter(|it| !it.is_load() && self.txn_obstacle(*it).is_none())
    }

    fn txn_obstacle(&self, option: TransactionOption) -> Option<String> {
        let name = option.name();
        if !option.is_embedded() && !self.config.target.capabilities().real_tikv {
            return Some(format!(
                "the embedded cluster lacks --txn-options {name}: use it with real TiKV"
            ));
        }
        let is_intrusive = option.is_load() || option == TransactionOption::OpenBounds;
        if is_intrusive && self.config.target.capabilities().shared {
            let risk = match option {
                TransactionOption::ShortWaits => "hang a store",
                TransactionOption::RangeDeletes => "delete files on the stores",
                _ => "read other applications' keys",
            };
            return Some(format!(
                "--txn-options {name} can {risk}, so it needs a cluster that the tester starts"
            ));
        }
        if option.is_load() && self.config.workload.client != ClientName::Direct {
            return Some(format!("--txn-options {name} needs --client direct"));
        }
        let why = "needs --interleave, which can tell client-go's bugs from TiKV's";
        (option == TransactionOption::ClientGo && !self.traits().schedules_transactions)
            .then(|| format!("--txn-options {name} {why}"))
    }

    /// Names what the workload lacks for any of its transactions to use an option.
    pub(crate) fn need_of(&self, option: TransactionOption) -> Option<&'static str> {
        use TransactionOption as O;
        use WorkloadName::{Append, Bank, Counter, Table};
        let workload = &self.config.workload;
        let transactions = &workload.transactions;
        let commits_quickly = transactions.async_commit
            || transactions.one_pc
            || self
                .config
                .workload
                .txn_options
                .iter()
                .any(|other| matches!(other, O::AsyncCommit | O::OnePc));
        Some(match (option, workload.name) {
            // Episodes generate transactions for every option.
            _ if !self.traits().runs_workload() => return None,
            (O::LockWaits, _) if workload.client == ClientName::Direct => {
                "--interleave; concurrent transactions always wait for locks"
            }
            (
                O::FairLocking
                | O::SharedLocks
                | O::BatchLocks
                | O::LockIfExists
                | O::LockWaits
                | O::NewLockTs
                | O::StatementRetries
                | O::LazyInserts
                | O::MixedLocks
                | O::ShortWaits,
                _,
            ) if transactions.mode == TransactionMode::Optimistic => {
                "--txn-mode pessimistic or both"
            }
            (O::Pipelined, _) if transactions.mode == TransactionMode::Pessimistic => {
                "--txn-mode optimistic or both"
            }
            (O::Causal, _) if !commits_quickly => "--async-commit or --1pc",
            (O::SharedLocks | O::LazyInserts | O::OpenBounds, name) if name != Table => {
                "--workload table"
            }
            (O::LockIfExists, Bank | Append | Counter)
            | (O::BatchLocks | O::StatementRetries, Append | Counter)
            | (O::MixedLocks | O::SmallBatches, Counter) => {
                "transactions that write several keys, as those of --workload table do"
            }
            _ => return None,
        })
    }

    pub(crate) fn check_txn_options(&self) -> Result<(), PlanError> {
        let workload = &self.config.workload;
        let can_choose = workload.name.is_transactional()
            && matches!(workload.client, ClientName::Direct | ClientName::Command);
        let why =
            match self.config.workload.txn_options.iter().find_map(|it| self.txn_obstacle(*it)) {
                Some(why) => why,
                None if self.config.workload.txn_options.is_empty() || can_choose => return Ok(()),
                None => "--txn-options needs a transactional workload, and --client direct or \
                     --client-command"
                    .into(),
            };
        Err(PlanError::Config(why))
    }
}
