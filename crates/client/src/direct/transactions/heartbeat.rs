//! Heartbeats, which extend the TTL of a transaction's primary lock while it runs.

use super::{
    Open,
    features::{Pace, SHORT_TTL, TransactionEffect},
};
use crate::attempts::AttemptLog;
use histories::Key;
use proto::kvrpcpb::TxnHeartBeatRequest;
use std::sync::Arc;
use tokio::{task::JoinSet, time::sleep};

impl Open {
    /// Starts the heartbeats of a transaction that needs them. They end when it is dropped.
    pub(super) fn keep_alive(&mut self, primary: &Key) {
        if self.pace != Pace::KeptAlive || self.heartbeats.is_some() {
            return;
        }
        let (client, primary) = (Arc::clone(&self.client), primary.clone());
        let (start_version, began) = (self.start_ts, self.began);
        self.heartbeats.insert(JoinSet::new()).spawn(async move {
            loop {
                sleep(SHORT_TTL / 3).await;
                let request = TxnHeartBeatRequest {
                    primary_lock: primary.clone(),
                    start_version,
                    advise_lock_ttl: (began.elapsed() + SHORT_TTL * 2).as_millis() as u64,
                    ..Default::default()
                };
                let response = client.ask(&primary, &AttemptLog::default(), &request).await;
                if response.error.is_some() {
                    return;
                }
                if response.lock_ttl >= request.advise_lock_ttl {
                    client.features.count(TransactionEffect::Heartbeat);
                }
            }
        });
    }

    /// Makes a transaction with heartbeats outlast the first TTL of its locks.
    pub(super) async fn outlast_ttl(&self) {
        if self.pace == Pace::KeptAlive {
            sleep(SHORT_TTL * 2).await;
        }
    }
}
