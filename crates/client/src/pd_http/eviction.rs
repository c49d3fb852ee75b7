//! The scheduler with which operators move all leaders off a store.

use super::{PdHttp, PdHttpError};
use serde_json::json;

const SCHEDULER: &str = "evict-leader-scheduler";

impl PdHttp {
    /// Asks PD to keep leaders off a store until [`Self::end_evictions`].
    pub async fn evict_leaders(&self, store: u64) -> Result<(), PdHttpError> {
        self.post("schedulers", &json!({ "name": SCHEDULER, "store_id": store })).await
    }

    /// Ends all requested evictions, if there are any.
    pub async fn end_evictions(&self) -> Result<(), PdHttpError> {
        self.remove_scheduler(SCHEDULER).await
    }
}
