//! The rows of a listing, in the order of time.
//!
//! On a terminal, a row wraps within 100 columns. For programs such as grep, it is one line.

use std::{collections::BTreeMap, io::IsTerminal};

/// The room that 100 columns leave for the text and its remark.
const ROOM: usize = 67;
/// Remarks begin here if they can, which is after a get or a put of a YCSB key.
const REMARK_AT: usize = 49;
const GUTTER: usize = 2;
/// An event may be recorded after later ones, so this many rows wait for it.
const WAITING_MAX: usize = 50_000;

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
    /// The lines of each row, by its time and its number.
    waiting: BTreeMap<(u64, u64), Vec<String>>,
    added: u64,
}

impl Rows {
    pub fn new() -> Self {
        Self { is_terminal: std::io::stdout().is_terminal(), waiting: BTreeMap::new(), added: 0 }
    }

    pub fn add(&mut self, at: u64, row: Row<'_>) {
        let lines = if self.is_terminal { row.wrapped() } else { vec![row.in_one_line()] };
        self.waiting.insert((at, self.added), lines);
        self.added += 1;
        if self.waiting.len() > WAITING_MAX {
            self.waiting.pop_first().into_iter().flat_map(|it| it.1).for_each(terminal::result);
        }
    }

    pub fn flush(&mut self) {
        std::mem::take(&mut self.waiting).into_values().flatten().for_each(terminal::result);
    }
}

impl Row<'_> {
    fn in_one_line(self) -> String {
        let notes = self.notes.iter().map(|it| format!("  {} {}", it.kind, it.text));
        [self.line(&with_remark(self.text, self.remark))].into_iter().chain(notes).collect()
    }

    /// Further lines leave the first three columns empty.
    fn wrapped(self) -> Vec<String> {
        let mut texts = wrapped(self.text);
        for remark in wrapped(self.remark) {
            let room = ROOM.saturating_sub(remark.chars().count());
            let before = texts.pop_if(|it| it.chars().count() + GUTTER <= room);
            texts.push(with_remark(&before.unwrap_or_default(), &remark));
        }
        let heads = [self].into_iter().chain(std::iter::repeat(Self::default()));
        let notes = self.notes.iter().flat_map(|it| {
            Row { time: self.time, kind: it.kind, text: &it.text, ..Row::default() }.wrapped()
        });
        heads.zip(texts).map(|(head, text)| head.line(&text)).chain(notes).collect()
    }

    fn line(self, text: &str) -> String {
        format!("{:>11}  {:<10}  {:<6}  {text}", self.time, self.process, self.kind)
    }
}

fn with_remark(text: &str, remark: &str) -> String {
    if remark.is_empty() {
        return text.to_owned();
    }
    let gutter = if text.is_empty() { 0 } else { GUTTER };
    let at = REMARK_AT.min(ROOM.saturating_sub(remark.chars().count()));
    let spaces = at.saturating_sub(text.chars().count()).max(gutter);
    format!("{text}{:spaces$}{remark}", "")
}

fn wrapped(text: &str) -> Vec<String> {
    let mut lines: Vec<String> = Vec::new();
    for word in text.split_terminator(' ') {
        match lines.last_mut() {
            Some(line) if line.chars().count() + word.chars().count() < ROOM => {
                line.extend([" ", word]);
            }
            _ => lines.push(word.to_owned()),
        }
    }
    lines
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
        assert!(lines.join(" ").split_whitespace().eq(row.in_one_line().split_whitespace()));
    }
}
