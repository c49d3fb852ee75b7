//! Single messages of a command's output, for a snapshot when the rest of the output varies.
//!
//! Temporary directories, timestamps of run directories, loopback ports and PIDs are replaced by
//! placeholders.

/// The shape of a run directory's name; `0` stands for a digit.
const TIMESTAMP: &str = "00000000T000000.000Z";
/// The number of random characters in the name of a temporary directory.
const RANDOM_CHARACTERS: usize = 6;

/// Returns the error with which a command ended.
#[track_caller]
pub fn error(output: &str) -> String {
    let lines: Vec<&str> = output.lines().collect();
    let Some(first) = lines.iter().rposition(|line| line.starts_with("jepsen-tikv: ")) else {
        panic!("no error in: {output}");
    };
    normalized(&lines[first..].join("\n"))
}

/// Returns the first line that contains the keyword. Runs of spaces become one, because the widths
/// of columns vary.
#[track_caller]
pub fn message(output: &str, keyword: &str) -> String {
    let Some(line) = output.lines().find(|line| line.contains(keyword)) else {
        panic!("no {keyword:?} in: {output}");
    };
    normalized(&unwrapped(line))
}

/// Returns the [`message`] of each keyword, one per line.
#[track_caller]
pub fn messages(output: &str, keywords: &[&str]) -> String {
    keywords.iter().map(|keyword| message(output, keyword)).collect::<Vec<_>>().join("\n")
}

/// Returns a text on one line, with single spaces.
pub fn unwrapped(text: &str) -> String {
    text.split_whitespace().collect::<Vec<_>>().join(" ")
}

/// Replaces every number, for a message with measurements or random choices.
pub fn without_numbers(text: &str) -> String {
    let mut masked = replace_digits_after(text, "", "[n]");
    for joined in ["[n].[n]", "[n],[n]"] {
        while masked.contains(joined) {
            masked = masked.replace(joined, "[n]");
        }
    }
    masked
}

/// Replaces the timestamps in the names of run directories.
pub fn without_timestamps(text: &str) -> String {
    let shape = text.replace(|it: char| it.is_ascii_digit(), "0");
    let (mut masked, mut from) = (String::new(), 0);
    for (at, _) in shape.match_indices(TIMESTAMP) {
        masked.extend([&text[from..at], "[timestamp]"]);
        from = at + TIMESTAMP.len();
    }
    masked + &text[from..]
}

fn normalized(text: &str) -> String {
    let mut text = without_timestamps(text);
    let temporary = std::env::temp_dir();
    for parent in [temporary.canonicalize().expect("a temporary directory"), temporary] {
        let prefix = parent.join(".tmp").display().to_string();
        while let Some(at) = text.find(&prefix) {
            text.replace_range(at..at + prefix.len() + RANDOM_CHARACTERS, "[dir]");
        }
    }
    [("127.0.0.1:", "[port]"), ("PID ", "[pid]"), ("process ", "[pid]")]
        .into_iter()
        .fold(text, |text, (prefix, placeholder)| replace_digits_after(&text, prefix, placeholder))
}

fn replace_digits_after(text: &str, prefix: &str, placeholder: &str) -> String {
    let mut masked = String::new();
    let mut characters = text.chars().peekable();
    while let Some(character) = characters.next() {
        if character.is_ascii_digit() && masked.ends_with(prefix) {
            while characters.next_if(char::is_ascii_digit).is_some() {}
            masked.push_str(placeholder);
        } else {
            masked.push(character);
        }
    }
    masked
}
