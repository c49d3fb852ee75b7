//! Where a client reports that a transaction has locked a key again.

/// Receives repeated locks. A store's change feed may keep the value that the key had at the first.
pub trait RelockLog: Send + Sync {
    /// Records that a transaction has locked a key again. The key is as its requests have it.
    fn record_relock(&self, key: &[u8], start_ts: u64, locked_ts: u64);
}
