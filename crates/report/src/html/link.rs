//! Links to views of the explorer, as `explorer/scripts/view.js` reads them.

use findings::{Finding, Subject};
use judge::Verdict;
use percent_encoding::{AsciiSet, NON_ALPHANUMERIC, percent_encode};
use serde_json::{Value, json};

/// The number of findings that a link can name.
const BUGS_MAX: usize = 200;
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

/// Where `#bug=NAME` leads, for each finding. `NAME` is the name of its known bug, its identity, or
/// `episode-N`. The first finding of a name counts, so those with an episode come first.
pub(super) fn bugs(judged: &Verdict) -> Vec<Value> {
    let failures = judged.explained();
    let episodes = judged.reports.interleavings.as_ref().map_or(&[][..], |it| &it.findings);
    let bug = |finding: &Finding| {
        let mut names = Vec::from_iter(finding.known.iter().chain(&finding.cause).cloned());
        names.push(finding.identity.clone());
        let numbered = (1_usize..).zip(episodes);
        let own = numbered.filter(|(_, it)| finding.subject == Some(Subject::Episode(it.number)));
        if let Some((place, it)) = own.min_by_key(|(_, it)| it.sentence != finding.sentence) {
            names.push(format!("episode-{}", it.number));
            let text = format!("episode {}, in which {}", it.number, it.sentence);
            return json!({ "names": names, "episode": place, "failure": null, "text": text });
        }
        let own = failures
            .iter()
            .zip(0_usize..)
            .filter(|(it, _)| it.findings.contains(&finding.identity));
        let own = own.min_by_key(|(it, _)| it.key.is_none());
        let text = own.map_or(&finding.sentence, |(it, _)| &it.headline);
        json!({ "names": names, "episode": 0, "failure": own.map(|(_, place)| place), "text": text })
    };
    let mut all: Vec<Value> = judged.findings.iter().take(BUGS_MAX).map(bug).collect();
    all.sort_by_key(|bug| bug["episode"] == 0);
    all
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
