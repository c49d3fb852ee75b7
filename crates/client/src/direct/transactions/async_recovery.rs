//! Decides an async commit whose client is gone: it is committed if every key is locked.

use super::calls::Session;
use super::errors::refused;
use crate::{Cause, ClientError};
use histories::Key;
use proto::kvrpcpb::{CheckSecondaryLocksRequest, LockInfo};

impl Session {
    /// Returns the commit timestamp (0 = rolled back) and the keys that are still locked. Returns
    /// `None` if a lock is an ordinary one, so that the primary key alone decides.
    pub(super) async fn recover_async_commit(
        &self,
        primary: &LockInfo,
    ) -> Result<Option<(u64, Vec<Key>)>, ClientError> {
        let start_version = primary.lock_version;
        let question = |part: &[Key]| CheckSecondaryLocksRequest {
            start_version,
            keys: part.to_vec(),
            ..Default::default()
        };
        let responses = self.ask_all(&primary.secondaries, &question).await;
        if let Some(error) = responses.iter().find_map(|(_, it)| it.error.as_ref()) {
            return Err(refused(error));
        }
        // A key without its lock is committed already, or was never locked and never will be.
        let (missing, complete): (Vec<_>, Vec<_>) =
            responses.iter().partition(|(part, it)| it.locks.len() < part.len());
        let locks = complete.iter().flat_map(|(_, it)| &it.locks).chain([primary]);
        if locks.clone().any(|lock| !lock.use_async_commit) {
            return Ok(None);
        }
        let decided = missing.first().map(|(_, it)| it.commit_ts);
        if missing.iter().any(|(_, it)| Some(it.commit_ts) != decided) {
            let why = format!("the keys of {start_version} disagree about its commit");
            return Err(ClientError::new(Cause::StoreMessage, why));
        }
        let commit_ts = decided.or(locks.clone().map(|lock| lock.min_commit_ts).max());
        Ok(Some((commit_ts.unwrap_or_default(), locks.map(|lock| lock.key.clone()).collect())))
    }
}
