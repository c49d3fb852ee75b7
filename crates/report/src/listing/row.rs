//! The rows of a listing, in the order of time.
//!
//! On a terminal, a row wraps within 100 columns. For programs such as grep, it is one line.

use std::{collections::VecDeque, io::IsTerminal};
use text::words::wrapped;

/// The room that 100 columns leave for the text and its remark.
const ROOM: usize = 67;
/// Remarks begin here if they can, which is after a get or a put of a YCSB key.
const REMARK_AT: usize = 49;
const GUTTER: usize = 2;
/// The width of the first three columns.
const HEAD_BYTES: usize = 33;
/// As many as the widest gap, which is that before a remark.
const SPACES: &str = "                                                 ";
/// An event may be recorded after later ones, so this many rows wait for it.
const WAITING_MAX: usize = 50_000;
/// Lines are printed in chunks of this size, because each print is a system call.
const CHUNK_BYTES: usize = 1 << 16;

/// One event.
#[derive(Clone, Copy, Default)]
pub(super) struct Row<'a> {
    pub time: &'a str,
    pub process: &'a str,
    pub kind: &'a str,
    pub text: &'a str,
    /// The stores that responded, or the place of a log line.
    pub remark: &'a str,
    pub notes: &'a [Note],
}

/// What the checker says about a response.
pub(super) struct Note {
    pub kind: &'static str,
    pub text: String,
}

/// Sorts rows and prints them.
pub(super) struct Rows {
    is_terminal: bool,
    /// The time and the escaped lines of each row, in the order of time.
    waiting: VecDeque<(u64, String)>,
    /// The lines that are due, each with its line break.
    due: String,
    /// The memory of the last row that became due, for the next one.
    spare: String,
}

impl Rows {
    pub fn new() -> Self {
        let is_terminal = std::io::stdout().is_terminal();
        Self { is_terminal, waiting: VecDeque::new(), due: String::new(), spare: String::new() }
    }

    pub fn add(&mut self, at: u64, row: Row<'_>) {
        let lines = if self.is_terminal {
            row.wrapped().into_iter().map(escaped).collect::<Vec<_>>().join("\n")
        } else {
            escaped(row.in_one_line(std::mem::take(&mut self.spare)))
        };
        if self.waiting.back().is_none_or(|last| last.0 <= at) {
            self.waiting.push_back((at, lines));
        } else {
            self.waiting.insert(self.waiting.partition_point(|row| row.0 <= at), (at, lines));
        }
        if self.waiting.len() > WAITING_MAX {
            self.release_first();
        }
    }

    pub fn flush(&mut self) {
        while !self.waiting.is_empty() {
            self.release_first();
        }
        self.print();
    }

    fn release_first(&mut self) {
        if let Some((_, lines)) = self.waiting.pop_front() {
            self.due.push_str(&lines);
            self.due.push('\n');
            self.spare = lines;
        }
        if self.due.len() >= CHUNK_BYTES {
            self.print();
        }
    }

    fn print(&mut self) {
        if let Some(lines) = self.due.strip_suffix('\n') {
            text::prepared(lines);
        }
        self.due.clear();
    }
}

/// Most lines are printable ASCII and our own arrows, which need no copy.
fn escaped(line: String) -> String {
    if is_plain(line.as_bytes()) { line } else { text::escaped(line) }
}

fn is_plain(mut rest: &[u8]) -> bool {
    while let Some(other) = rest.iter().position(|byte| !matches!(byte, b' '..=b'~')) {
        let Some(after) = rest[other..].strip_prefix("→".as_bytes()) else { return false };
        rest = after;
    }
    true
}

impl Row<'_> {
    /// Replaces the text of a line.
    fn in_one_line(self, mut line: String) -> String {
        line.clear();
        line.reserve(HEAD_BYTES + self.text.len());
        self.write_head(&mut line);
        write_with_remark(&mut line, self.text, self.remark);
        for note in self.notes {
            line.extend(["  ", note.kind, " ", &note.text]);
        }
        line
    }

    /// Further lines leave the first three columns empty.
    fn wrapped(self) -> Vec<String> {
        let mut texts = wrapped(self.text, ROOM);
        for remark in wrapped(self.remark, ROOM).into_iter().filter(|line| !line.is_empty()) {
            let room = ROOM.saturating_sub(remark.chars().count());
            let before = texts.pop_if(|it| it.chars().count() + GUTTER <= room);
            let mut both = String::new();
            write_with_remark(&mut both, &before.unwrap_or_default(), &remark);
            texts.push(both);
        }
        let heads = [self].into_iter().chain(std::iter::repeat(Self::default()));
        let notes = self.notes.iter().flat_map(|it| {
            Row { time: self.time, kind: it.kind, text: &it.text, ..Row::default() }.wrapped()
        });
        heads.zip(texts).map(|(head, text)| head.line(&text)).chain(notes).collect()
    }

    fn line(self, text: &str) -> String {
        let mut line = String::new();
        self.write_head(&mut line);
        line + text
    }

    fn write_head(self, line: &mut String) {
        // The columns are ASCII. `format!` would pad them one character at a time.
        let padding = |column: &str, width: usize| width.saturating_sub(column.len());
        let Self { time, process, kind, .. } = self;
        line.push_str(&SPACES[..padding(time, 11)]);
        line.push_str(time);
        line.push_str("  ");
        line.push_str(process);
        line.push_str(&SPACES[..padding(process, 10) + GUTTER]);
        line.push_str(kind);
        line.push_str(&SPACES[..padding(kind, 6) + GUTTER]);
    }
}

fn write_with_remark(line: &mut String, text: &str, remark: &str) {
    line.push_str(text);
    if remark.is_empty() {
        return;
    }
    let gutter = if text.is_empty() { 0 } else { GUTTER };
    let at = REMARK_AT.min(ROOM.saturating_sub(remark.chars().count()));
    line.push_str(&SPACES[..at.saturating_sub(text.chars().count()).max(gutter)]);
    line.push_str(remark);
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_terminal_gets_the_words_of_the_single_line_within_100_columns() {
        let (text, remark) = (&"word ".repeat(25), &"store-1 leader, ".repeat(6));
        let notes = &[Note { kind: "WRONG", text: "value ".repeat(20) }];
        let row = Row { time: "", process: "client 1", kind: "ok", text, remark, notes };
        let lines = row.wrapped();
        assert!(lines.iter().all(|it| it.len() <= 100), "{lines:#?}");
        assert!(
            lines
                .join(" ")
                .split_whitespace()
                .eq(row.in_one_line(String::new()).split_whitespace())
        );
    }
}
