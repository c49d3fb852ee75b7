//! A client that writes a few keys of its own and deletes them as a range, again and again.

use super::observer::{Client, Observer, Step};
use crate::stage::{session::Session, transaction_features, transactional_options};
use client::{DirectTransactions, direct::TransactionFeatures};
use futures::{
    FutureExt,
    future::{BoxFuture, ok},
};
use parking_lot::Mutex;
use std::{sync::Arc, time::Duration};
use tokio::{
    sync::watch,
    task::JoinSet,
    time::{sleep, timeout},
};
use transactions::TransactionOption::RangeDeletes;

const BETWEEN_DELETES: Duration = Duration::from_millis(500);
/// On a healed cluster, the last range delete has ended by then and removed its locks.
const ENDS_WITHIN: Duration = Duration::from_mins(1);

pub(super) struct RangeDeleter<'a> {
    session: &'a Session<'a>,
    task: Arc<Mutex<JoinSet<()>>>,
}

impl<'a> RangeDeleter<'a> {
    /// Returns one if the plan has range deletes.
    pub fn new(session: &'a Session<'a>) -> Option<Self> {
        let options =
            transaction_features::options(session.stage.plan, &session.stage.cluster.builds());
        options.contains(&RangeDeletes).then(|| Self { session, task: Arc::default() })
    }
}

impl<'a> Observer<'a> for RangeDeleter<'a> {
    fn client(&self, stop: watch::Receiver<bool>) -> Step<'a, Option<Client<'a>>> {
        let (stage, recording) = (self.session.stage, Arc::clone(self.session.recording));
        let config = &stage.plan.config;
        let client = DirectTransactions::with_features(
            stage.direct_library(),
            transactional_options(config, stage.idle_op_timeout()),
            Arc::default(),
            TransactionFeatures { seed: config.seed, ..TransactionFeatures::default() },
        );
        let (prefix, task) = (config.workload.prefix.clone(), Arc::clone(&self.task));
        let work = async move {
            for number in (0_u64..).take_while(|_| !*stop.borrow()) {
                let prefix = format!("{prefix}deleted:{number:06}/");
                if let Some(deleted) = client.delete_own_range(prefix.as_bytes()).await {
                    recording.note(&deleted);
                }
                sleep(BETWEEN_DELETES).await;
            }
        };
        // It outlasts the other clients, because it may have to wait until the faults are healed.
        ok(Some(async move { _ = task.lock().spawn(work) }.boxed())).boxed()
    }

    fn settled(&self, _is_whole: bool) -> BoxFuture<'_, ()> {
        let task = std::mem::take(&mut *self.task.lock());
        timeout(self.session.patience(ENDS_WITHIN), task.join_all()).map(drop).boxed()
    }
}
