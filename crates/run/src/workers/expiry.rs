//! Lets one value expire undisturbed, because a busy workload overwrites most before they do.

use super::{Workers, request};
use crate::recording::WAIT_AFTER_FAILURE;
use histories::{Operation, Outcome};
use plan::config::OperationName;
use std::time::Duration;
use tokio::time::{Instant, sleep};
use workload::Request;

/// How late a value may expire if all stores use the tester's clock, which NTP may still adjust.
pub(crate) const EXPIRY_GRACE: Duration = Duration::from_secs(2);
const TTL_S: u64 = 1;
const SUCCEEDS_WITHIN: Duration = Duration::from_secs(15);

impl Workers {
    /// If the workload wrote TTLs, writes one more, outwaits it, and uses each kind of read.
    pub(crate) async fn read_expired(&self) {
        let (served, put) = (self.tally.served(), OperationName::PutTtl.name());
        if !served.contains(put) || !self.complete(put).await {
            return;
        }
        sleep(Duration::from_secs(TTL_S) + EXPIRY_GRACE + Duration::from_millis(10)).await;
        for read in OperationName::READS.map(OperationName::name) {
            if served.contains(read) {
                self.complete(read).await;
            }
        }
    }

    /// Sends requests of one kind until one succeeds. Returns false if none did in time.
    async fn complete(&self, kind: &str) -> bool {
        let (began, library) = (Instant::now(), &*self.busy_instances()[0]);
        while began.elapsed() < SUCCEEDS_WITHIN {
            let mut client = self.recording.client();
            let Some(mut next) = self.workload.request_of(kind, client.id()) else { break };
            if let Request::Single(Operation::Put { ttl_s, .. }) = &mut next {
                *ttl_s = Some(TTL_S);
            }
            let (_, outcome) =
                request(&mut client, library, None, next, self.idle_op_timeout).await;
            if matches!(outcome, Outcome::Ok(_)) {
                return true;
            }
            sleep(WAIT_AFTER_FAILURE).await;
        }
        false
    }
}
