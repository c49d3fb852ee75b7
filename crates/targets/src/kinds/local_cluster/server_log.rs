//! The form of the embedded processes' logs: TiKV's own, so that one reader reads both.
//!
//! ```text
//! [2026/12/21 07:47:47.611 +00:00] [INFO] [driver.rs:173] ["became leader at term 6"] [region_id=101]
//! ```

use std::fmt::{Debug, Write as _};
use tracing::{
    Event, Subscriber,
    field::{Field, Visit},
};
use tracing_subscriber::{
    fmt::{FmtContext, FormatEvent, FormatFields, format::Writer},
    registry::LookupSpan,
};

/// The target of events that are written with the level FATAL, which `tracing` lacks.
const FATAL: &str = "FATAL";

/// Logs the error with which a server exits as a FATAL record, as TiKV and PD do.
pub fn fatal(error: &impl std::fmt::Display) {
    tracing::error!(target: FATAL, location = "<unknown>", "{error}");
}

/// Writes an event as a line of TiKV's log.
#[derive(Debug, Clone, Copy, Default)]
pub struct TikvLogFormat;

/// The message of an event, and its fields in brackets.
#[derive(Default)]
struct Parts {
    message: String,
    fields: String,
}

impl Visit for Parts {
    fn record_str(&mut self, field: &Field, value: &str) {
        if field.name() == "message" {
            value.clone_into(&mut self.message);
        } else {
            // Writing into a string cannot fail.
            let _ = write!(self.fields, " [{}={}]", field.name(), quoted(value));
        }
    }

    fn record_debug(&mut self, field: &Field, value: &dyn Debug) {
        self.record_str(field, &format!("{value:?}"));
    }
}

/// Returns a value as TiKV writes it: in quotes if it has a character that ends a value.
fn quoted(value: &str) -> String {
    let is_plain = |byte: u8| byte.is_ascii_graphic() && !b"\"=[]".contains(&byte);
    if !value.is_empty() && value.bytes().all(is_plain) {
        return value.to_owned();
    }
    serde_json::Value::from(value).to_string()
}

impl<S, N> FormatEvent<S, N> for TikvLogFormat
where
    S: Subscriber + for<'a> LookupSpan<'a>,
    N: for<'a> FormatFields<'a> + 'static,
{
    #[expect(clippy::disallowed_methods, reason = "the date of a log line")]
    fn format_event(
        &self,
        _: &FmtContext<'_, S, N>,
        mut writer: Writer<'_>,
        event: &Event<'_>,
    ) -> std::fmt::Result {
        let mut parts = Parts::default();
        event.record(&mut parts);
        let about = event.metadata();
        let file = about.file().and_then(|path| path.rsplit('/').next()).unwrap_or("unknown");
        writeln!(
            writer,
            "[{}] [{}] [{file}:{}] [{}]{}",
            jiff::Timestamp::now().strftime("%Y/%m/%d %H:%M:%S%.3f +00:00"),
            if about.target() == FATAL { FATAL } else { about.level().as_str() },
            about.line().unwrap_or(0),
            serde_json::Value::from(parts.message),
            parts.fields
        )
    }
}
