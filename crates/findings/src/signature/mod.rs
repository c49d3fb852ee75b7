//! The signature of a crash: a text that is equal for one panic on every build and in every run.
//!
//! It is `COMPONENT PATH: WORDS`, as in `tikv src/storage/mod.rs: expect index but got`. The path is
//! that of the source file in its repository. It has no line, because lines move between builds. The
//! words are those of the message without its data.

mod message;
mod path;
#[cfg(test)]
mod tests;

pub(crate) use message::words;

/// Separates the start of a shortened message from the words of the whole one.
const IN_SHORT: &str = "… in short: ";

/// Returns the signature of a crash of `tikv` or `pd` at a location `FILE:LINE`.
pub fn of(component: &str, location: Option<&str>, message: &str) -> String {
    let path = location.map(|location| format!(" {}", path::in_repository(location)));
    let words = match message.rsplit_once(IN_SHORT) {
        Some((_, words)) => words.to_owned(),
        None => words(message.trim_end_matches('…')),
    };
    format!("{component}{}: {words}", path.unwrap_or_default())
}

/// Returns the signature of a crash that is quoted as `MESSAGE (LOCATION)`.
pub fn of_quote(quote: &str) -> String {
    let (message, location) = split_quote(quote);
    let is_go = location.is_some_and(|location| location.contains(".go:"));
    of(if is_go { "pd" } else { "tikv" }, location, message)
}

/// Returns the first characters of a message. If the rest has words of its signature, as after a long
/// list, these follow, so that the length of its data does not change the signature.
pub fn shortened(message: &str, length_max: usize) -> String {
    let start: String = message.chars().take(length_max).collect();
    if start.len() == message.len() {
        return start;
    }
    let whole = words(message);
    if words(&start) == whole { start + "…" } else { format!("{start}{IN_SHORT}{whole}") }
}

/// Returns the message of the panic that PD caught, if this is its HTTP response to one. The core
/// API sends the message and the stack. The resource manager sends nothing.
pub fn caught_panic(status: u16, body: &str) -> Option<&str> {
    match (status, body) {
        (500, "") => Some("its message is in PD's output"),
        (500, _) => body.strip_prefix("PANIC: ")?.lines().next(),
        _ => None,
    }
}

/// Splits a quote into its message and its location.
pub fn split_quote(quote: &str) -> (&str, Option<&str>) {
    let is_location = |text: &str| {
        text.rsplit_once(':').is_some_and(|(file, line)| {
            file.contains('.') && !file.contains(": ") && line.parse::<u32>().is_ok()
        })
    };
    match quote.strip_suffix(')').and_then(|quote| quote.rsplit_once(" (")) {
        Some((message, location)) if is_location(location) => (message, Some(location)),
        _ => (quote, None),
    }
}
