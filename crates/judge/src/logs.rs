//! The released view of a line of a store's log. The crate `timeline` reads the logs.

/// A line of a store's log.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct LogLine {
    /// The time, milliseconds since 1970.
    pub at_ms: u64,
    /// The message.
    pub message: String,
    /// The region that it is about, if it is about one.
    pub region: Option<u64>,
    /// The store that begins its work with this line.
    store: Option<u64>,
}

impl LogLine {
    /// Reads a line; `None` if it is not in TiKV's format.
    pub fn parse(line: &str) -> Option<Self> {
        let line = explain::timeline::Line::parse(line)?;
        let (at_ms, message) = (line.at_ms()?, line.message().to_owned());
        Some(Self { at_ms, message, region: line.region(), store: line.own_store() })
    }

    /// Returns a line in TiKV's text format, with its line end. `at_ms` counts from 1970.
    pub fn text(at_ms: u64, message: &str, region: Option<u64>) -> String {
        explain::timeline::format_line(at_ms, message, region)
    }

    /// Returns the term if the line says that the store became leader.
    pub fn elected(&self) -> Option<u64> {
        self.message.strip_prefix("became leader at term ")?.parse().ok()
    }

    /// Returns the id of the store that writes the log, from the line that begins its work.
    pub fn own_store(&self) -> Option<u64> {
        self.store
    }
}
