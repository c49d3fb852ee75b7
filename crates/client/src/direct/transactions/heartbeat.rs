//! Heartbeats, which extend the TTL of a transaction's primary lock while it runs.

use super::{
    MANAGED_TTL,
    calls::Session,
    features::{Pace, SHORT_TTL},
    open::Open,
};
use crate::logs::effects::TransactionEffect;
use histories::Key;
use proto::kvrpcpb::{TxnHeartBeatRequest, TxnStatus};
use tokio::{task::JoinSet, time::sleep};

impl Open {
    /// Starts the heartbeats of a transaction that needs them. They end when it is dropped or has
    /// another primary key.
    pub(super) fn keep_alive(&mut self, primary: &Key) {
        let (interval, ttl) = match self.pace {
            Pace::KeptAlive => (SHORT_TTL / 3, SHORT_TTL * 2),
            Pace::ClientGo => (MANAGED_TTL / 2, MANAGED_TTL),
            Pace::Normal | Pace::Stalling => return,
        };
        if self.heartbeats.as_ref().is_some_and(|(key, _)| key == primary) {
            return;
        }
        let session = Session::new(&self.session.client, self.session.options.clone());
        let (start_ts, began, is_pipelined) = (self.start_ts, self.began, self.is_pipelined());
        let (_, task) = self.heartbeats.insert((primary.clone(), JoinSet::new()));
        let primary = primary.clone();
        task.spawn(async move {
            loop {
                sleep(interval).await;
                // This lets the resolved timestamp pass the locks of a long transaction.
                let min_commit_ts = if is_pipelined { session.client.timestamp().await } else { 0 };
                let request = TxnHeartBeatRequest {
                    context: None,
                    primary_lock: primary.clone(),
                    start_version: start_ts,
                    advise_lock_ttl: (began.elapsed() + ttl).as_millis() as u64,
                    min_commit_ts,
                };
                let response = session.ask(&primary, &request).await;
                if response.error.is_some() {
                    return;
                }
                if response.lock_ttl >= request.advise_lock_ttl {
                    session.client.features.count(TransactionEffect::Heartbeat);
                }
                if is_pipelined {
                    let status = TxnStatus { start_ts, min_commit_ts, ..Default::default() };
                    session.broadcast(&primary, status).await;
                }
            }
        });
    }

    /// Makes a transaction with short heartbeats outlast the first TTL of its locks.
    pub(super) async fn outlast_ttl(&mut self, primary: &Key) {
        if self.pace == Pace::KeptAlive {
            self.keep_alive(primary);
            sleep(SHORT_TTL * 2).await;
        }
    }
}
