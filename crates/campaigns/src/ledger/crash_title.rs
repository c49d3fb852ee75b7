//! The title of a server crash: its message, with placeholders for the data.
//!
//! A crash's *signature* drops that data, because it must be equal in every run. That can leave a
//! text which nobody recognises, so reports show this title instead.

use findings::{Finding, Kind, signature::split_quote};
use text::words::shortened;

/// With the source file, a title then fits the 120 characters of an issue's title in most cases.
const MESSAGE_MAX: usize = 80;

/// Returns `None` for another finding, and for a crash that left no message.
pub(super) fn of(finding: &Finding) -> Option<String> {
    if !finding.name.starts_with("server crash") {
        return None;
    }
    let (place, _) = finding.detail()?.split_once(": ")?;
    let line = finding.evidence.first()?.lines().next()?;
    let message = with_placeholders(match finding.kind {
        Kind::Crash => line,
        Kind::Episode => split_quote(line).0,
        _ => return None,
    });
    Some(format!("server crash ({place}: {})", shortened(&message, MESSAGE_MAX)))
}

/// Replaces each quoted string by `"…"`, and each decimal or hexadecimal number by `N`.
fn with_placeholders(message: &str) -> String {
    let is_separator = |letter: char| !letter.is_ascii_alphanumeric() && letter != '_';
    let mut text = String::new();
    for (place, part) in message.replace("\\\"", "").split('"').enumerate() {
        if place % 2 == 1 {
            text.push_str("\"…\"");
            continue;
        }
        for piece in part.split_inclusive(is_separator) {
            let word = piece.trim_end_matches(is_separator);
            let digits = word.strip_prefix("0x").unwrap_or(word);
            let is_number = word.contains(|letter: char| letter.is_ascii_digit())
                && digits.chars().all(|letter| letter.is_ascii_hexdigit());
            text.push_str(if is_number { "N" } else { word });
            text.push_str(&piece[word.len()..]);
        }
    }
    text
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_title_has_the_message_with_placeholders() {
        let crash = Finding::new(Kind::Crash, "server crash (tikv a.rs: is beyond)", "")
            .distinguished_by("tikv a.rs: is beyond");
        assert_eq!(of(&crash), None);
        let message = r#"[region 6] 7A31 is beyond "k\"1", u64: 0x1f"#;
        assert_eq!(
            of(&crash.shown_by(vec![message.into()])).as_deref(),
            Some(r#"server crash (tikv a.rs: [region N] N is beyond "…", u64: N)"#)
        );
    }

    #[test]
    fn a_crash_has_the_same_title_in_an_episode() {
        let title = |kind, quote: &str| {
            let crash = Finding::new(kind, "server crash", "").distinguished_by("tikv a.rs: bad");
            of(&crash.shown_by(vec![quote.into()]))
        };
        let expected = Some("server crash (tikv a.rs: bad N)".to_owned());
        assert_eq!(title(Kind::Crash, "bad 7"), expected);
        assert_eq!(title(Kind::Episode, "bad 8 (/src/a.rs:12)"), expected);
    }
}
