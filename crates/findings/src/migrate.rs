//! The crash signatures of earlier releases, which stored files and users' settings still have.
//!
//! Such a signature has the file's name without its directories, and the first 16 words of the
//! message up to any `{`. Each number is `N` there, and each word with a slash is `_`.

use crate::{BugId, Failure, Finding, Kind, signature};
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;

const WORDS_MAX: usize = 16;

/// The crashes of a stored failure that have an earlier release's signature. Such a signature cannot
/// be converted, because it lacks a part of today's.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct EarlierCrashes(BTreeSet<BugId>);

impl EarlierCrashes {
    pub(crate) fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    pub(crate) fn include(&self, finding: &Finding) -> bool {
        self.0.iter().any(|earlier| names(earlier.as_str(), finding))
    }
}

/// Whether a stored identity may have an earlier release's signature. The default is today's form.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct IdentityForm(bool);

impl IdentityForm {
    /// Returns the form of an identity that an earlier release has stored.
    pub fn of_earlier(identity: &BugId) -> Self {
        Self(identity.has_kind(Kind::Crash) || identity.has_kind(Kind::Episode))
    }

    /// Returns true for today's form, which files leave out.
    pub fn is_current(&self) -> bool {
        !self.0
    }

    /// Returns true if an identity of this form is an earlier name for one of today.
    pub fn is_earlier_name(self, stored: &BugId, today: &BugId) -> bool {
        self.0 && is_same_crash(stored.as_str(), today.as_str())
    }
}

/// Returns true if an identity that an earlier release stored can be that of a crash of today, or
/// equals it. The earlier one lacks the file's directories, so it can name several crashes.
pub(crate) fn is_same_crash(earlier: &str, identity: &str) -> bool {
    if earlier == identity {
        return true;
    }
    let (Some(old), Some(new)) = (Parts::of(earlier), Parts::of(identity)) else { return false };
    let is_same_place = old.kind == new.kind
        && old.component == new.component
        && Some(old.file) == new.file.rsplit('/').next();
    is_same_place && can_begin(old.message, new.message)
}

/// Converts a failure that an earlier release stored, so that it recurs in the same crashes.
pub fn failure(mut earlier: Failure) -> Failure {
    let (crashes, others): (BTreeSet<_>, _) =
        earlier.identities.into_iter().partition(|identity| Parts::of(identity.as_str()).is_some());
    earlier.identities = others;
    earlier.earlier_crashes.0.extend(crashes);
    earlier
}

/// Returns true if a converted failure is this one, which may know its crashes more exactly.
pub fn is_same_failure(converted: &Failure, today: &Failure) -> bool {
    let is_named = |identity: &BugId| {
        converted.identities.contains(identity)
            || converted
                .earlier_crashes
                .0
                .iter()
                .any(|earlier| is_same_crash(earlier.as_str(), identity.as_str()))
    };
    converted.severity == today.severity
        && converted.identities.is_subset(&today.identities)
        && today.identities.iter().all(is_named)
}

/// Returns the signature that earlier releases gave the crash of a finding.
pub fn earlier_signature(finding: &Finding) -> Option<String> {
    let Parts { component, file, .. } = Parts::of(&finding.identity)?;
    let evidence = finding.evidence.first().map_or("", String::as_str);
    let message =
        if finding.kind == Kind::Episode { signature::split_quote(evidence).0 } else { evidence };
    let start = message.split('{').next().unwrap_or_default();
    let words: Vec<String> = start.split_whitespace().take(WORDS_MAX).map(masked).collect();
    let place = format!("{component} {}", file.rsplit('/').next().unwrap_or_default());
    Some(format!("{}: {}", place.trim_end(), words.join(" ")))
}

/// Returns true if earlier releases gave this identity to a finding's crash, or to its like.
pub(crate) fn names(earlier: &str, finding: &Finding) -> bool {
    let own = earlier_signature(finding).map(|own| format!("{}/{own}", finding.kind.id()));
    own.as_deref() == Some(earlier) || is_same_crash(earlier, &finding.identity)
}

/// Returns a crash with the name and the identity that earlier releases gave it.
pub(crate) fn as_named_earlier(finding: &Finding) -> Option<Finding> {
    let signature = earlier_signature(finding)?;
    let name = finding.name.replace(finding.detail()?, &signature);
    Some(Finding { name, ..finding.clone() }.distinguished_by(&signature))
}

/// The identity of a crash, in the form of any release.
struct Parts<'a> {
    kind: &'a str,
    component: &'a str,
    file: &'a str,
    message: &'a str,
}

impl<'a> Parts<'a> {
    fn of(identity: &'a str) -> Option<Self> {
        let (kind, signature) = identity.split_once('/')?;
        let (place, message) = signature.split_once(": ")?;
        let (component, file) = place.split_once(' ').unwrap_or((place, ""));
        matches!(component, "tikv" | "pd").then_some(Self { kind, component, file, message })
    }
}

/// Returns true if an earlier signature's message can be the start of one with these words.
fn can_begin(earlier: &str, words: &str) -> bool {
    // `_` may have swallowed the opening of a string or a bracket, and then all that follows is data.
    let intact = match earlier.split_once(" _ ") {
        Some((start, rest)) if rest.contains(['"', ')', ']']) => start,
        _ => earlier,
    };
    let message: String =
        intact.split_inclusive(|it: char| !it.is_alphanumeric()).map(unmasked).collect();
    let known = signature::words(&message);
    let mut known = plain_words(&known);
    // The last word may be the name of a structure, or of a field, whose value was cut off.
    let is_in_structure = earlier.split(' ').count() == WORDS_MAX
        || earlier.contains(": N ")
        || earlier.rsplit(' ').next().is_some_and(|last| last.contains('_'));
    if is_in_structure && known.len() > 1 {
        known.pop();
    }
    plain_words(words).starts_with(&known)
}

fn plain_words(text: &str) -> Vec<&str> {
    text.split([' ', ':', ',', ';', '.', '!']).filter(|word| !word.is_empty()).collect()
}

fn masked(word: &str) -> String {
    if word.contains(['/', '\\']) {
        return "_".into();
    }
    let mask = |token: &str| {
        if token.contains(|it: char| it.is_ascii_digit()) {
            format!("N{}", token.trim_start_matches(char::is_alphanumeric))
        } else {
            token.to_owned()
        }
    };
    word.split_inclusive(|it: char| !it.is_alphanumeric()).map(mask).collect()
}

fn unmasked(token: &str) -> String {
    match token.strip_prefix('N') {
        Some(rest) if !rest.starts_with(char::is_alphanumeric) => format!("0{rest}"),
        _ => token.to_owned(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const EARLIER: &str = "tikv peer.rs: [region N] N lacks N in _";

    fn crash(location: &str, message: &str) -> Finding {
        let signature = signature::of("tikv", Some(location), message);
        let crash = Finding::new(Kind::Crash, format!("server crash ({signature})"), "");
        crash.distinguished_by(&signature).shown_by(vec![message.into()])
    }

    #[test]
    fn a_stored_failure_recurs_in_its_crash_and_in_no_other() {
        let stored = Finding::new(Kind::Crash, "", "").distinguished_by(EARLIER);
        let converted = failure(Failure::of(&[stored]).expect("a failure"));
        let text = serde_json::to_string(&converted).expect("JSON");
        let converted: Failure = serde_json::from_str(&text).expect("a failure");
        let message = "[region 6] 7 lacks 7A31 in /a/1.sst { id: 1 }";
        assert!(converted.recurs_in(&[crash("/x/src/peer.rs:10", message)]));
        assert!(!converted.recurs_in(&[crash("/x/src/apply.rs:10", message)]));
        assert!(!converted.recurs_in(&[crash("/x/src/peer.rs:10", "[region 6] 7 is stale")]));
    }

    #[test]
    fn an_issue_that_quotes_an_earlier_signature_still_matches() {
        use crate::known::{Circumstances, KnownBug, Matcher, mark};
        let identity = format!("crash/{EARLIER}");
        let name = format!("server crash ({EARLIER})");
        let matcher = |crash, called| {
            let mut matcher = Matcher::NOTHING;
            matcher.crash = crash;
            matcher.called = called;
            matcher
        };
        for matcher in [
            matcher(Some(EARLIER), None),
            matcher(None, Some(&*identity)),
            matcher(None, Some(&*name)),
        ] {
            let mut crashes = ["src/store/peer.rs:1", "src/store/apply.rs:1"]
                .map(|location| crash(location, "[region 6] 7 lacks 7A31 in /a/1.sst"));
            mark(&mut crashes, &[KnownBug::declared("old", matcher)], &Circumstances::default());
            assert_eq!(crashes.map(|crash| crash.known.is_some()), [true, false], "{matcher:?}");
        }
    }
}
