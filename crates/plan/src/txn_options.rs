//! The options of the transaction protocol that a plan may have.

use crate::{Plan, PlanError, config::ClientName};
use script::TransactionOption;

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
        (option == TransactionOption::ClientGo && !self.kind().schedules_transactions)
            .then(|| format!("--txn-options {name} {why}"))
    }

    pub(crate) fn check_txn_options(&self) -> Result<(), PlanError> {
        let workload = &self.config.workload;
        let can_choose = workload.name.is_transactional()
            && matches!(workload.client, ClientName::Direct | ClientName::Command);
        let why = match self.txn_options.iter().find_map(|it| self.txn_obstacle(*it)) {
            Some(why) => why,
            None if self.txn_options.is_empty() || can_choose => return Ok(()),
            None => "--txn-options needs a transactional workload, and --client direct or \
                     --client-command"
                .into(),
        };
        Err(PlanError::Config(why))
    }
}
