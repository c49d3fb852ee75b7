//! Requests that the caller writes, and the responses by which PD says that it lacks something.

use super::{Ask, PdHttp, PdHttpError};
use reqwest::Method;

impl PdHttp {
    /// Sends a request that may be repeated, and returns the body of the response.
    pub async fn send(
        &self,
        method: Method,
        path: &str,
        body: &str,
    ) -> Result<String, PdHttpError> {
        self.ask(path, &Ask::Text(method, body)).await.map(|(_, text)| text)
    }
}

impl PdHttpError {
    /// Returns true if this build does not know the route, operator or scheduler. A status alone
    /// does not tell: 404 is also the response for a region or rule that does not exist.
    pub fn is_lack(&self) -> bool {
        let Self::Refused { status, message, .. } = self else { return false };
        matches!(
            (status, message.as_str()),
            (404, "404 page not found")
                | (405, _)
                | (400, "unknown operator" | "unknown scheduler")
        )
    }
}
