//! Removes the data from the message of a crash, which leaves the words of its format string.
//!
//! Data is dropped and not replaced, because it can be empty, as a key or a protobuf message can.

/// Later words are dropped, so that a signature fits into a title.
const LENGTH_MAX: usize = 160;
/// Messages that quote source code, which is no data.
const OF_CODE: [&str; 3] = ["assertion failed: ", "called `Option::", "terminate called "];
const UNWRAPPED_ERROR: &str = "called `Result::unwrap()` on an `Err` value";
/// Values and units that look like words.
const VALUES: [&str; 14] = [
    "true", "false", "nil", "null", "none", "None", "Some", "Ok", "Err", "inf", "s", "ms", "us",
    "ns",
];
/// Words that look like hexadecimal numbers.
const NOT_HEX: [&str; 9] = ["a", "add", "added", "bad", "be", "cf", "db", "dead", "feed"];
const COLUMN_FAMILIES: [&str; 4] = ["default", "lock", "write", "raft"];
const OPERATORS: [&str; 6] = ["<", "<=", "==", "!=", ">=", ">"];

/// Returns the words of a message.
pub(crate) fn words(message: &str) -> String {
    let message = message.split_whitespace().collect::<Vec<_>>().join(" ");
    let all = of_assertion(&message).or_else(|| of_runtime(&message));
    let mut kept = String::new();
    for word in all.unwrap_or_else(|| of_format(&message)).split_whitespace() {
        if kept.len() + word.len() > LENGTH_MAX {
            break;
        }
        kept += word;
        kept.push(' ');
    }
    kept.trim_end_matches([' ', ':', ',', ';', '.', '!']).to_owned()
}

/// Reads the message of `assert_eq!` and `assert_ne!`, in the formats before and since Rust 1.73.
fn of_assertion(message: &str) -> Option<String> {
    let (head, values) = message.split_once(" left: ")?;
    let (comparison, own) = if let Some(head) = head.strip_prefix("assertion failed: `(") {
        (head.strip_suffix(")`")?, values.rsplit_once("`: ").map_or("", |(_, own)| own))
    } else {
        head.strip_prefix("assertion `")?.split_once("` failed")?
    };
    // Only the type of the values tells two assertions without a message apart.
    let left = values.trim_start_matches('`').split_once(" {").map(|(name, _)| name);
    let name = left.filter(|name| name.chars().all(char::is_alphabetic)).unwrap_or_default();
    Some(format!("assertion `{comparison}` failed: {} {name}", of_format(own)))
}

/// Reads the messages that runtimes, and not the servers' authors, have written.
fn of_runtime(message: &str) -> Option<String> {
    if OF_CODE.iter().any(|start| message.starts_with(start)) {
        let is_plain = |it: char| it.is_ascii_graphic() && !it.is_ascii_digit() && it != '\\';
        let code = message.split(' ').filter(|word| word.chars().all(is_plain));
        return Some(code.collect::<Vec<_>>().join(" "));
    }
    if let Some(error) = message.strip_prefix(UNWRAPPED_ERROR) {
        // Only the kind of error tells two calls apart.
        let error = error.trim_start_matches([':', ' ']);
        let name = error.split([' ', '(']).next().filter(|name| is_word(name) && is_type(name));
        return Some(format!("{UNWRAPPED_ERROR}: {}", name.unwrap_or_default()));
    }
    // PD logs the value of a recovered panic as JSON.
    let recovered = message.strip_prefix("panic: \"")?;
    let recovered = recovered.strip_suffix('"').unwrap_or(recovered).replace("\\\"", "\"");
    Some(of_format(&format!("panic: {recovered}")))
}

fn of_format(message: &str) -> String {
    let tokens = tokens(message);
    let mut kept: Vec<&str> = Vec::new();
    let mut at = 0;
    while at < tokens.len() {
        let fields = protobuf_length(&tokens[at..]);
        if fields > 0 {
            at += fields;
            continue;
        }
        // Of `name=value`, only the name is constant.
        let token = tokens[at];
        let name = token.split_once('=').filter(|(name, _)| is_word(name));
        let token = name.map_or(token, |(name, _)| name);
        let previous = at.checked_sub(1).map(|at| tokens[at]);
        let is_constant = if is_type(token) {
            kept.is_empty() || begins_sentence(previous, tokens.get(at + 1).copied())
        } else {
            previous != Some("cf") || !COLUMN_FAMILIES.contains(&bare(token))
        };
        if is_word(token) && is_constant || OPERATORS.contains(&token) || is_error_code(token) {
            kept.push(token);
        }
        at += 1;
    }
    kept.join(" ")
}

/// Splits a message into words, quoted strings, and brackets with all that is inside.
fn tokens(mut rest: &str) -> Vec<&str> {
    let mut tokens = Vec::new();
    while let Some(first) = rest.chars().next() {
        let length = match first {
            '"' | '`' => quoted_length(rest, first),
            '\'' if rest[1..].contains('\'') => quoted_length(rest, first),
            '(' | '[' | '{' => bracketed_length(rest),
            ' ' => 1,
            _ => rest.find([' ', '(', '[', '{', '"', '`']).unwrap_or(rest.len()),
        };
        let (token, later) = rest.split_at(length);
        if token != " " {
            tokens.push(token);
        }
        rest = later;
    }
    tokens
}

/// What is not closed lasts to the end.
fn quoted_length(text: &str, quote: char) -> usize {
    let mut characters = text.char_indices().skip(1);
    while let Some((at, character)) = characters.next() {
        if character == quote {
            return at + 1;
        }
        if character == '\\' {
            characters.next();
        }
    }
    text.len()
}

/// Any bracket closes any other, as in the range `[a, b)`.
fn bracketed_length(text: &str) -> usize {
    let mut depth = 0;
    let mut at = 0;
    while let Some(byte) = text.as_bytes().get(at) {
        match byte {
            b'"' => at += quoted_length(&text[at..], '"') - 1,
            b'(' | b'[' | b'{' => depth += 1,
            b')' | b']' | b'}' => depth -= 1,
            _ => {}
        }
        at += 1;
        if depth == 0 {
            break;
        }
    }
    at
}

/// Returns the number of tokens of a protobuf message at the start, such as `id: 2 peers { id: 3 }`.
/// It has no brackets of its own, and which fields it shows depends on their values.
fn protobuf_length(tokens: &[&str]) -> usize {
    let is_name = |name: &str| {
        name.starts_with(|it: char| it.is_ascii_lowercase())
            && name.chars().all(|it| it.is_ascii_lowercase() || it.is_ascii_digit() || it == '_')
    };
    let is_scalar = |value: &str| {
        !value.ends_with(':') && !value.starts_with('{') && (!is_word(value) || is_type(value))
    };
    let is_nested = |field: &[&str]| is_name(field[0]) && field[1].starts_with("{ ");
    let mut fields = 0;
    for field in tokens.as_chunks::<2>().0 {
        let is_named = field[0].strip_suffix(':').is_some_and(is_name);
        let is_empty = fields > 0 && is_name(field[0]) && field[1] == "{}";
        if !(is_named && is_scalar(field[1]) || is_nested(field) || is_empty) {
            break;
        }
        fields += 1;
        if field[1].ends_with(',') {
            break;
        }
    }
    // A single `name: value` is more often the end of a sentence.
    if fields > 1 || fields == 1 && is_nested(tokens) { 2 * fields } else { 0 }
}

/// Returns a token without the punctuation that follows it.
fn bare(token: &str) -> &str {
    token.trim_end_matches([':', ',', ';', '.', '!'])
}

fn is_word(token: &str) -> bool {
    let word = bare(token);
    let is_hex = word.chars().all(|it| it.is_ascii_hexdigit() || it == '-');
    word.starts_with(|it: char| it.is_ascii_alphabetic())
        && word.chars().all(|it| it.is_ascii_alphabetic() || "_-'.:".contains(it))
        && !VALUES.contains(&word)
        && (!is_hex || NOT_HEX.contains(&word))
}

/// Returns true for what can be the name of a structure or of a variant.
fn is_type(token: &str) -> bool {
    token.starts_with(|it: char| it.is_ascii_uppercase())
        && token.contains(|it: char| it.is_ascii_lowercase())
        && !bare(token).contains(['.', ':'])
}

fn begins_sentence(previous: Option<&str>, next: Option<&str>) -> bool {
    previous.is_some_and(|previous| previous.ends_with([':', '.']))
        && next.is_some_and(|next| is_word(next) && !is_type(next))
}

/// Returns true for a code such as `[PD:leveldb:ErrLevelDBOpen]`.
fn is_error_code(token: &str) -> bool {
    let code = token.strip_prefix("[PD:").and_then(|code| code.strip_suffix(']'));
    code.is_some_and(|code| code.chars().all(|it| it.is_ascii_alphanumeric() || it == ':'))
}
