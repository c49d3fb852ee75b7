//! The transactional client: its options, and the state that all its transactions share.

use std::{
    collections::BTreeMap,
    sync::{Arc, OnceLock, Weak},
};

use histories::Step;
use parking_lot::Mutex;
use transactions::{Options, TransactionOption};

use super::{
    abandoning::Abandoning,
    features::{Features, TransactionFeatures},
    wait_log,
};
use crate::{
    direct::DirectClient, logs::relocks::RelockLog, transaction_steps::TransactionalOptions,
};

/// The commit timestamps of transactions by their start timestamps; 0 = rolled back.
pub(super) type DecidedTransactions = Mutex<BTreeMap<u64, u64>>;

/// The direct client's transactions.
#[derive(Debug)]
pub struct DirectTransactions {
    pub(super) client: DirectClient,
    pub(super) options: TransactionalOptions,
    pub(super) abandoning: Arc<Abandoning>,
    pub(super) features: Arc<Features>,
    pub(super) decided: DecidedTransactions,
    pub(super) logger: OnceLock<wait_log::Logger>,
    /// The feed whose record gets the repeated locks. Its end must not wait for this client.
    pub(super) relock_log: OnceLock<Weak<dyn RelockLog>>,
    /// For background tasks.
    pub(super) itself: Weak<Self>,
}

impl DirectTransactions {
    /// Transactions over a client with its own connections and region cache.
    pub fn new(
        client: DirectClient,
        options: TransactionalOptions,
        abandoning: Arc<Abandoning>,
    ) -> Arc<Self> {
        Self::with_features(client, options, abandoning, TransactionFeatures::default())
    }

    /// Like [`Self::new`], with optional behaviour.
    pub fn with_features(
        mut client: DirectClient,
        options: TransactionalOptions,
        abandoning: Arc<Abandoning>,
        features: TransactionFeatures,
    ) -> Arc<Self> {
        // Routes are asked by encoded keys here.
        client.decodes_bounds = false;
        client.options.api_version = options.api_version;
        Arc::new_cyclic(|itself| Self {
            client,
            options,
            abandoning,
            features: Arc::new(Features::new(features)),
            decided: DecidedTransactions::default(),
            logger: OnceLock::new(),
            relock_log: OnceLock::new(),
            itself: itself.clone(),
        })
    }

    /// Draws the options of a workload's transaction from those that the stores are known to have.
    pub(super) fn draw_options(&self, steps: &[Step]) -> Options {
        let mut options = self.features.options();
        options.retain(|option| self.client.support().has(*option));
        options.extend(self.options.async_commit.then_some(TransactionOption::AsyncCommit));
        options.extend(self.options.one_phase.then_some(TransactionOption::OnePc));
        // A scan would miss the flushed writes.
        if steps.iter().any(|step| matches!(step, Step::Scan(_))) {
            options.remove(&TransactionOption::Pipelined);
        }
        options
    }
}
