//! A line of TiKV's log, which the embedded stores write too:
//!
//! ```text
//! [2026/12/21 07:47:47.611 +00:00] [INFO] [raft.rs:1228] ["became leader at term 6"] [term=6] [region_id=48]
//! ```

use histories::log_fields::{group, unquoted};
use jiff::Timestamp;

/// The maximal number of characters kept of a message.
const MESSAGE_MAX: usize = 300;

/// A line of a store's log.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct LogLine {
    /// The time, milliseconds since 1970.
    pub at_ms: u64,
    /// The message.
    pub message: String,
    /// The region that it is about, if it is about one.
    pub region: Option<u64>,
    /// The store that it names.
    store: Option<u64>,
}

impl LogLine {
    /// Reads a line; `None` if it is not in this form.
    pub fn parse(line: &str) -> Option<Self> {
        let mut rest = line;
        let time = group(&mut rest)?;
        let at = Timestamp::strptime("%Y/%m/%d %H:%M:%S%.f %:z", time).ok()?;
        let (_level, _source) = (group(&mut rest)?, group(&mut rest)?);
        let message: String = unquoted(group(&mut rest)?).chars().take(MESSAGE_MAX).collect();
        let (mut region, mut store) = (None, None);
        while let Some(field) = group(&mut rest) {
            match field.split_once('=') {
                Some(("region_id", id)) => region = id.parse().ok(),
                Some(("store_id", id)) => store = id.parse().ok(),
                _ => {}
            }
        }
        let at_ms = u64::try_from(at.as_millisecond()).ok()?;
        Some(Self { at_ms, message, region, store })
    }

    /// Returns a line in this form, with its line end. `at_ms` counts from 1970.
    pub fn text(at_ms: u64, message: &str, region: Option<u64>) -> String {
        let at = Timestamp::from_millisecond(at_ms as i64).unwrap_or_default();
        let (at, message) = (at.strftime("%Y/%m/%d %H:%M:%S%.3f"), serde_json::json!(message));
        let region = region.map_or_else(String::new, |id| format!(" [region_id={id}]"));
        format!("[{at} +00:00] [INFO] [<unknown>] [{message}]{region}\n")
    }

    /// Returns the term if the line says that the store became leader.
    pub fn elected(&self) -> Option<u64> {
        self.message.strip_prefix("became leader at term ")?.parse().ok()
    }

    /// Returns the id of the store that writes the log, from the line that begins its work.
    pub fn own_store(&self) -> Option<u64> {
        self.store.filter(|_| self.message == "start raft store thread")
    }
}
