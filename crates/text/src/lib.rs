//! Lines for a person: results on stdout, everything else on stderr.
//!
//! Everything that is printed goes through here, and foreign text is never printed unchanged. Keys,
//! values, names and errors may hold dangerous characters. Some move the cursor, change the reading
//! direction, are invisible, or begin a new line that looks like a verdict. Each is shown as an
//! escape (`\u{1b}`, `\n`). So is what GitHub's runner would take for a command.
//!
//! If the reader has gone (a closed pipe or terminal), the run goes on. Such lines are lost,
//! the files of the run directory are not. Lines that are lost in another way, as on a full disk,
//! are complained of.

mod bar_frames;
pub mod outlet;
pub mod progress;
pub mod reading_progress;
pub mod shell;
pub mod units;
pub mod words;

use outlet::Stream;
use std::{
    fmt::{self, Display, Write as _},
    io::{self, Write},
    sync::atomic::{AtomicBool, Ordering},
};

/// True if notes are left out (`-q`).
static NOTES_ARE_SILENCED: AtomicBool = AtomicBool::new(false);

/// True if standard output is for data only (`--json`).
static RESULTS_GO_TO_STDERR: AtomicBool = AtomicBool::new(false);

/// Reserves standard output for data from now on: other results become notes.
pub fn results_to_stderr() {
    RESULTS_GO_TO_STDERR.store(true, Ordering::Relaxed);
}

/// Returns true if only the ending should be printed.
pub(crate) fn is_quiet() -> bool {
    NOTES_ARE_SILENCED.load(Ordering::Relaxed)
}

/// True if more than the pace is printed (`-v`).
static IS_VERBOSE: AtomicBool = AtomicBool::new(false);

/// Prints more from now on.
pub fn say_more() {
    IS_VERBOSE.store(true, Ordering::Relaxed);
}

/// Returns true if more than the pace should be printed.
pub fn is_verbose() -> bool {
    IS_VERBOSE.load(Ordering::Relaxed)
}

/// Leaves notes out from now on, or prints them again.
pub fn silence_notes(silenced: bool) {
    NOTES_ARE_SILENCED.store(silenced, Ordering::Relaxed);
}

/// Returns true if lines for standard output were lost, though somebody wants them.
pub fn output_is_lost() -> bool {
    outlet::is_lost()
}

/// Prints a line on standard output. Returns false once a line was lost.
fn print(line: impl Display) -> bool {
    Stream::Out.send(format!("{line}\n"));
    !outlet::has_failed()
}

/// Prints a line of the result.
pub fn result(line: impl Display) {
    if RESULTS_GO_TO_STDERR.load(Ordering::Relaxed) {
        return note(line);
    }
    print(without_commands(&escaped(line)));
}

/// Prints a command to GitHub's runner, such as `::error::…`. No other function prints one.
pub fn annotation(line: impl Display) {
    let stream =
        if RESULTS_GO_TO_STDERR.load(Ordering::Relaxed) { Stream::Err } else { Stream::Out };
    stream.send(format!("{}\n", Escaped(line)));
}

/// Prints a line of the result that is already escaped, and may have our own colours.
pub fn prepared(line: &str) {
    if !RESULTS_GO_TO_STDERR.load(Ordering::Relaxed) {
        print(without_commands(line));
    } else if !is_quiet() {
        Stream::Err.offer(without_commands(line) + "\n");
    }
}

/// Prints lines in a format whose strings can hold `\u` and four digits, as JSON and EDN. Returns
/// false once lines were lost.
pub fn data(text: impl Display) -> bool {
    print(escaped_data(text))
}

/// Prints a line about the progress.
pub fn note(line: impl Display) {
    if !NOTES_ARE_SILENCED.load(Ordering::Relaxed) {
        Stream::Err.offer(without_commands(&escaped(line)) + "\n");
    }
}

/// Prints the failure that ends the program, even if notes are left out.
pub fn failure(sentence: impl Display) {
    Stream::Err.send(without_commands(&format!("jepsen-tikv: {}\n", Escaped(sentence))));
}

/// Prints a failure whose line breaks are our own, and keeps them.
pub fn failure_in_lines(text: &str) {
    let lines: Vec<String> = text.lines().map(escaped).collect();
    Stream::Err.send(without_commands(&format!("jepsen-tikv: {}\n", lines.join("\n"))));
}

/// Prints on stderr that a file beside the verdict could not be written.
pub fn complain<T>(written: Result<T, impl Display>) -> Option<T> {
    written.map_err(failure).ok()
}

/// A text on one line, with characters that must not reach a terminal as escapes.
pub fn escaped(text: impl Display) -> String {
    Escaped(text).to_string()
}

/// Returns true for characters that a terminal obeys instead of showing them, and for invisible
/// ones.
pub fn is_dangerous(character: char) -> bool {
    character.is_control()
        || matches!(character,
            // Soft hyphen, marks of direction, zero width.
            '\u{ad}' | '\u{61c}' | '\u{180e}' | '\u{200b}'..='\u{200f}'
            // Separators of lines and paragraphs, embeddings, overrides and isolates.
            | '\u{2028}'..='\u{202e}' | '\u{2060}'..='\u{206f}'
            | '\u{feff}' | '\u{fff9}'..='\u{fffb}'
            // XML has no way to write these.
            | '\u{fffe}' | '\u{ffff}'
            // Tags: a hidden alphabet.
            | '\u{e0000}'..='\u{e007f}')
}

/// GitHub's runner obeys a line that begins with `::` after any blanks, or that has `##[` anywhere.
fn without_commands(text: &str) -> String {
    if !text.contains("::") && !text.contains("##[") {
        return text.to_owned();
    }
    let defused = |line: &str| {
        let is_command = line.trim_start().starts_with("::");
        if is_command { line.replacen(':', "\\u{3a}", 1) } else { line.to_owned() }
    };
    text.replace("##[", "#\\u{23}[").split_inclusive('\n').map(defused).collect()
}

/// No line of JSON or EDN begins with `::`, and `##[` can only be in a string.
fn escaped_data(text: impl Display) -> String {
    EscapedData(text).to_string().replace("##[", "#\\u0023[")
}

/// A text, shown on one line.
struct Escaped<T>(T);

impl<T: Display> Display for Escaped<T> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let one = |character: char, out: &mut dyn fmt::Write| match character {
            '\n' => out.write_str("\\n"),
            '\r' => out.write_str("\\r"),
            '\t' => out.write_str("\\t"),
            other => write!(out, "\\u{{{:x}}}", u32::from(other)),
        };
        write!(Escaping { out: f, one }, "{}", self.0)
    }
}

/// Data, shown with its line breaks, so that it still parses to the same.
struct EscapedData<T>(T);

impl<T: Display> Display for EscapedData<T> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let one = |character: char, out: &mut dyn fmt::Write| match character {
            '\n' => out.write_char('\n'),
            other => other
                .encode_utf16(&mut [0; 2])
                .iter()
                .try_for_each(|unit| write!(out, "\\u{unit:04x}")),
        };
        write!(Escaping { out: f, one }, "{}", self.0)
    }
}

/// Passes a text on with dangerous characters in another form.
struct Escaping<'a, W, F> {
    out: &'a mut W,
    one: F,
}

impl<W: fmt::Write, F: Fn(char, &mut dyn fmt::Write) -> fmt::Result> fmt::Write
    for Escaping<'_, W, F>
{
    fn write_str(&mut self, text: &str) -> fmt::Result {
        let mut plain = 0;
        for (at, character) in text.char_indices().filter(|(_, it)| is_dangerous(*it)) {
            self.out.write_str(&text[plain..at])?;
            (self.one)(character, self.out)?;
            plain = at + character.len_utf8();
        }
        self.out.write_str(&text[plain..])
    }
}

/// The log's output: stderr, one line per event.
#[derive(Debug, Clone, Copy)]
pub struct Log {
    /// True if the events are JSON.
    pub json: bool,
}

impl Write for Log {
    /// An event arrives in one piece.
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        let text = String::from_utf8_lossy(bytes);
        let line = text.strip_suffix('\n').unwrap_or(&text);
        let line = if self.json { escaped_data(line) } else { without_commands(&escaped(line)) };
        Stream::Err.offer(line + "\n");
        Ok(bytes.len())
    }

    fn flush(&mut self) -> io::Result<()> {
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn what_a_terminal_obeys_is_shown_and_the_rest_stays() {
        for (text, shown) in [
            ("k1 é 漢 👍 \\ \"", "k1 é 漢 👍 \\ \""),
            ("\u{1b}[2J\u{1b}]0;x\u{7}", "\\u{1b}[2J\\u{1b}]0;x\\u{7}"),
            ("k\nverdict: VALID\r", "k\\nverdict: VALID\\r"),
            ("\u{9b}31m\u{90}\u{7f}\0", "\\u{9b}31m\\u{90}\\u{7f}\\u{0}"),
            ("a\u{202e}b\u{2066}c\u{200f}", "a\\u{202e}b\\u{2066}c\\u{200f}"),
            ("\u{200b}\u{feff}\u{2028}\u{e0041}", "\\u{200b}\\u{feff}\\u{2028}\\u{e0041}"),
        ] {
            assert_eq!(escaped(text), shown);
        }
    }

    #[test]
    fn no_line_is_a_command_to_the_runner() {
        for (text, shown) in [
            ("::stop-commands::x", "\\u{3a}:stop-commands::x"),
            ("a\n \u{a0}:::error::b\n", "a\n \u{a0}\\u{3a}::error::b\n"),
            ("a ###[error]b", "a ##\\u{23}[error]b"),
            ("Option::unwrap at [::1]", "Option::unwrap at [::1]"),
        ] {
            assert_eq!(without_commands(text), shown);
        }
        assert_eq!(escaped_data("\"##[error]\""), "\"#\\u0023[error]\"");
    }

    #[test]
    fn data_says_the_same_as_before() {
        let value = serde_json::json!({ "k": "\u{202e}\u{9b}\u{e0041}\u{1b}\n", "é": 1 });
        let text = serde_json::to_string_pretty(&value).expect("JSON");
        let shown = EscapedData(&text).to_string();
        assert!(!shown.contains(|it| it != '\n' && is_dangerous(it)), "{shown}");
        assert_eq!(serde_json::from_str::<serde_json::Value>(&shown).expect("JSON"), value);
    }
}
