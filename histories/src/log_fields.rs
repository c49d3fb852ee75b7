//! Splits a line of TiKV's and PD's unified log format: `[time] [LEVEL] [file:1] ["text"] [k=v]`.

/// Takes the next group in brackets off a line. Brackets in quotes do not end it.
pub fn group<'a>(rest: &mut &'a str) -> Option<&'a str> {
    let inside = rest.trim_start().strip_prefix('[')?;
    let (mut quoted, mut escaped) = (false, false);
    for (at, byte) in inside.bytes().enumerate() {
        match byte {
            _ if escaped => escaped = false,
            b'\\' if quoted => escaped = true,
            b'"' => quoted = !quoted,
            b']' if !quoted => {
                *rest = &inside[at + 1..];
                return Some(&inside[..at]);
            }
            _ => {}
        }
    }
    None
}

/// Returns a text without its quotes, if it has any.
pub fn unquoted(text: &str) -> String {
    serde_json::from_str(text).unwrap_or_else(|_| text.to_owned())
}
