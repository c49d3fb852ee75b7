//! Splits the text of servers and client libraries into tokens, and reads the notations of keys.

const SEPARATORS: &str = "\"'`[](){}<>‹›,;=&";

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Token<'a> {
    /// A string. In a string within a string, backslashes belong to the quote.
    Quoted {
        quote: &'a str,
        inner: &'a str,
    },
    /// The inside of `[116, 128]`, `[116 128]` or `[74, 8A]`.
    Bytes(&'a str),
    /// A word with the colon that makes it a label, if it has one.
    Word(&'a str),
    Separator(char),
}

/// Returns the first token and the text after it. A string without an end reaches to the end.
pub fn first(text: &str) -> Option<(Token<'_>, &str)> {
    let character = text.chars().next()?;
    if let Some(quote) = quote_at(text) {
        let (inner, rest) = until_closing(&text[quote.len()..], quote);
        return Some((Token::Quoted { quote, inner }, rest));
    }
    if let Some(list) = text.strip_prefix('[') {
        let is_listed = |next: char| next.is_ascii_hexdigit() || next == ',' || next == ' ';
        let (items, rest) = list.split_at(list.find(|next| !is_listed(next)).unwrap_or(list.len()));
        // A line may have been cut in the list.
        let rest = if rest.is_empty() { Some(rest) } else { rest.strip_prefix(']') };
        if let Some(rest) = rest.filter(|_| !listed_bytes(items).is_empty()) {
            return Some((Token::Bytes(items), rest));
        }
    }
    if is_separator(character) {
        return Some((Token::Separator(character), &text[character.len_utf8()..]));
    }
    let word = &text[..text.find(is_separator).unwrap_or(text.len())];
    let word = if text[word.len()..].starts_with('"') { word.trim_end_matches('\\') } else { word };
    Some((Token::Word(word), &text[word.len()..]))
}

fn is_separator(character: char) -> bool {
    character.is_whitespace() || SEPARATORS.contains(character)
}

fn quote_at(text: &str) -> Option<&str> {
    let backslashes = text.len() - text.trim_start_matches('\\').len();
    text[backslashes..].starts_with('"').then(|| &text[..=backslashes])
}

/// Each level of nesting doubles the backslashes, and adds one before a quote.
fn until_closing<'a>(text: &'a str, quote: &str) -> (&'a str, &'a str) {
    let own = quote.len() - 1;
    for (at, _) in text.match_indices('"') {
        let backslashes = at - text[..at].trim_end_matches('\\').len();
        if backslashes % (2 * own + 2) == own {
            return (&text[..at - own], &text[at + 1..]);
        }
    }
    (text, "")
}

/// Returns the bytes of a list as decimal and as hexadecimal numbers, as far as it is either.
pub fn listed_bytes(items: &str) -> Vec<Vec<u8>> {
    let read = |radix| {
        let items = items.split([',', ' ']).filter(|item| !item.is_empty());
        items.map(|item| u8::from_str_radix(item, radix).ok()).collect::<Option<Vec<u8>>>()
    };
    [10, 16].into_iter().filter_map(read).filter(|bytes| !bytes.is_empty()).collect()
}

/// Returns the bytes of a word in hexadecimal. One of lower-case letters is taken for English.
pub fn hex_bytes(word: &str) -> Option<Vec<u8>> {
    let is_english = word.bytes().all(|byte| byte.is_ascii_lowercase());
    if is_english { None } else { hex::decode(word).ok() }
}

/// Returns the bytes of a string with octal or hexadecimal escapes, however deeply it is nested.
pub fn unescaped(text: &str) -> Vec<u8> {
    let mut parts = text.split('\\');
    let mut bytes = Vec::from(parts.next().unwrap_or_default());
    for part in parts {
        let (digits, radix) =
            if part.starts_with('x') { (part.get(1..3), 16) } else { (part.get(..3), 8) };
        match digits.and_then(|digits| u8::from_str_radix(digits, radix).ok()) {
            Some(byte) => bytes.extend(std::iter::once(byte).chain(part[3..].bytes())),
            None => bytes.extend(part.bytes()),
        }
    }
    bytes
}
