//! Links to views of the explorer, as `explorer/scripts/view.js` reads them.

use judge::Verdict;
use percent_encoding::{AsciiSet, NON_ALPHANUMERIC, percent_encode};

const ESCAPED: &AsciiSet =
    &NON_ALPHANUMERIC.remove(b':').remove(b'.').remove(b'-').remove(b'_').remove(b'/');

/// Escapes a part of a URL.
pub fn escaped(bytes: &[u8]) -> String {
    percent_encode(bytes, ESCAPED).to_string()
}

/// The fragment of a view of the run's own history. Without it, a page opens at its first episode.
pub fn in_run(judged: &Verdict, fields: &[(&str, String)]) -> String {
    let run = has_episodes(judged).then(|| "episode=0".to_owned());
    let fields = fields.iter().map(|(name, text)| format!("{name}={}", escaped(text.as_bytes())));
    format!("#{}", run.into_iter().chain(fields).collect::<Vec<_>>().join("&"))
}

/// Names an event among those of its time.
pub(super) fn event(it: &explain::Happening) -> String {
    it.log.as_ref().map_or_else(|| it.text.clone(), |log| format!("{}:{}", log.file, log.line))
}

/// A time in seconds, without loss.
pub fn seconds(ns: u64) -> String {
    let text = text::words::decimal_seconds(ns, 9);
    text.trim_end_matches('0').trim_end_matches('.').to_owned()
}

pub(super) fn has_episodes(judged: &Verdict) -> bool {
    judged.reports.interleavings.as_ref().is_some_and(|it| !it.findings.is_empty())
}
