//! The two streams that stay open: timestamps, and region heartbeats with the steps that answer
//! them.

use super::{
    PdService,
    answers::{header_error, not_leader},
};
use crate::pd::{core::Refusal, shell::StepSender};
use proto::pdpb;
use std::time::Duration;
use tokio::{sync::mpsc, time};
use tonic::{Status, Streaming};

/// The interval between two looks whether this PD still leads.
const LEADERSHIP_POLL_INTERVAL: Duration = Duration::from_millis(100);

impl PdService {
    /// Gives timestamps until the client's stream ends.
    pub(super) async fn give_timestamps(
        self,
        mut requests: Streaming<pdpb::TsoRequest>,
        send: mpsc::Sender<Result<pdpb::TsoResponse, Status>>,
    ) {
        while let Ok(Some(request)) = requests.message().await {
            let count = request.count;
            let answer = self.check_cluster(request.header.as_ref()).and_then(|()| {
                let timestamp = self.shell.timestamp(count);
                timestamp.map_err(|refusal| {
                    // Stock clients look for the leader when they read these words.
                    let reason = match refusal {
                        Refusal::NotLeader => "requested pd is not leader of cluster".to_owned(),
                        other => other.to_string(),
                    };
                    let said = "[PD:tso:ErrGenerateTimestamp]generate timestamp failed";
                    Status::unknown(format!("{said}, {reason}"))
                })
            });
            let answer = answer.map(|timestamp| pdpb::TsoResponse {
                header: self.header(None),
                count,
                timestamp: Some(timestamp),
            });
            let failed = answer.is_err();
            if send.send(answer).await.is_err() || failed {
                break;
            }
        }
    }

    /// Serves one store's heartbeats until its stream ends.
    pub(super) async fn receive_region_heartbeats(
        self,
        mut beats: Streaming<pdpb::RegionHeartbeatRequest>,
        steps: StepSender,
    ) {
        loop {
            let beat = tokio::select! {
                beat = beats.message() => beat,
                () = self.deposed() => {
                    let _ = steps.try_send(Err(not_leader()));
                    break;
                }
            };
            let Ok(Some(beat)) = beat else { break };
            if let Err(status) = self.check(beat.header.as_ref()) {
                let _ = steps.send(Err(status)).await;
                break;
            }
            let leader = beat.leader;
            let region_id = beat.region.as_ref().map_or(0, |region| region.id);
            if let Some(leader) = &leader {
                self.shell.bind(leader.store_id, &steps);
            }
            if let Err(refusal) = self.shell.act(|core, now| core.region_heartbeat(now, beat)) {
                tracing::debug!(region_id, %refusal, "heartbeat refused");
                // Not waited for: a store that does not read its steps must not stop its
                // heartbeats.
                let _ = steps.try_send(Ok(pdpb::RegionHeartbeatResponse {
                    header: self.header(Some(header_error(&refusal))),
                    region_id,
                    target_peer: leader,
                    ..Default::default()
                }));
            }
        }
        self.shell.unbind(&steps);
    }

    /// Waits until this PD does not lead, so that stores look for the one that does.
    async fn deposed(&self) {
        if self.shell.group().is_none() {
            std::future::pending::<()>().await;
        }
        while self.shell.leads() {
            time::sleep(LEADERSHIP_POLL_INTERVAL).await;
        }
    }
}
