//! The signature of a crash: a text that is equal for crashes with the same cause.
//!
//! It has the component, the source file and the start of the message. Line numbers, ids, paths,
//! keys and dumped structures are left out, since they differ between runs and builds.

use histories::fault::{ExitDiagnosis, ExitKind};

/// The number of words kept of a message. Later ones tend to be data.
const WORDS_MAX: usize = 16;

/// Returns the signature of a crash of `tikv` or `pd`.
pub(crate) fn of(component: &str, diagnosis: &ExitDiagnosis) -> String {
    if diagnosis.kind == ExitKind::Divergence {
        // The message quotes two binary hashes.
        return format!("{component}: replicas diverged");
    }
    let file =
        diagnosis.location.as_deref().and_then(|it| it.rsplit('/').next()?.split(':').next());
    let file = file.map(|file| format!(" {file}")).unwrap_or_default();
    let message = diagnosis.message.as_deref().and_then(|it| it.split('{').next());
    let words = message.unwrap_or_default().split_whitespace().take(WORDS_MAX);
    format!("{component}{file}: {}", words.map(masked).collect::<Vec<_>>().join(" "))
}

/// Returns the signature of a server's crash from its [`ExitDiagnosis::quote`].
pub(crate) fn of_quote(quote: &str) -> String {
    let parts = quote.strip_suffix(')').and_then(|it| it.rsplit_once(" ("));
    let parts = parts.filter(|(_, location)| location.contains(':') && !location.contains(' '));
    let message = Some(crate::ended_processes::quoted(parts.map_or(quote, |it| it.0)));
    let location = parts.map(|(_, location)| location.to_owned());
    let component = if parts.is_some_and(|it| it.1.contains(".go:")) { "pd" } else { "tikv" };
    of(component, &ExitDiagnosis { message, location, ..ExitDiagnosis::default() })
}

/// Replaces a path or an escaped key by `_`, and each token that has a digit by `N`.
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

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_quote_tells_its_server_by_the_language_of_its_source() {
        assert_eq!(of_quote("oops (time/tick.go:67)"), "pd tick.go: oops");
        assert_eq!(of_quote("oops (src/lib.rs:1)"), "tikv lib.rs: oops");
    }

    #[test]
    fn ids_paths_and_line_numbers_do_not_change_a_signature() {
        let signature = |message: &str, location: &str| {
            let (message, location) = (Some(message.into()), Some(location.into()));
            of("tikv", &ExitDiagnosis { message, location, ..ExitDiagnosis::default() })
        };
        let one = signature("[region 6] 7 lacks 7A31 in /a/1.sst { id: 1 }", "/x/src/peer.rs:10");
        assert_eq!(one, "tikv peer.rs: [region N] N lacks N in _");
        assert_eq!(one, signature("[region 48] 51 lacks FF02 in /b/c.sst {}", "peer.rs:977:3"));
        assert_ne!(one, signature("[region 6] 7 is stale", "peer.rs:10"));
        assert_eq!(one, of_quote("[region 1] 2 lacks 3 in /a { b (c) } (src/peer.rs:4)"));
        assert_eq!(of_quote("it failed (no location)"), "tikv: it failed (no location)");
        assert_eq!(of_quote("it failed (badly)"), "tikv: it failed (badly)");
    }
}
