//! The requests that switch PD's schedulers on, and show what they have done.

use super::{PdHttp, PdHttpError, text};
use futures::future::join_all;
use serde_json::{Value, json};
use std::time::Duration;

impl PdHttp {
    /// With these settings at 0, PD moves no leader or replica for the sake of balance.
    pub const BALANCING_LIMITS: [&str; 3] =
        ["leader-schedule-limit", "region-schedule-limit", "hot-region-schedule-limit"];

    /// The section `schedule` of the leader's settings.
    pub async fn schedule(&self) -> Result<Value, PdHttpError> {
        self.page("config/schedule").await
    }

    /// The names of the running schedulers.
    pub async fn schedulers(&self) -> Result<Vec<String>, PdHttpError> {
        Ok(serde_json::from_value(self.page("schedulers").await?).unwrap_or_default())
    }

    /// Adds a scheduler that takes no arguments, unless PD runs it.
    pub async fn add_scheduler(&self, name: &str) -> Result<(), PdHttpError> {
        match self.post("schedulers", &json!({ "name": name })).await {
            Err(PdHttpError::Refused { message, .. }) if message.contains("existed") => Ok(()),
            response => response,
        }
    }

    /// Changes several settings of the section `schedule` at once.
    pub async fn set_schedule(&self, settings: &Value) -> Result<(), PdHttpError> {
        self.post("config/schedule", settings).await
    }

    /// The page of metrics of each member that responds in time, in the order of the addresses.
    pub async fn metrics_of_members(&self, timeout: Duration) -> Vec<Option<String>> {
        let urls = self.bases.iter().map(|it| it.replace("/pd/api/v1", "/metrics"));
        let read = |url: String| async move {
            text(&url, self.http.get(&url).timeout(timeout)).await.ok()
        };
        join_all(urls.map(read).collect::<Vec<_>>()).await
    }
}
