//! The columns of a listing.

use std::{io::IsTerminal, sync::LazyLock};

/// The room that 100 columns leave for the text and its remark.
const ROOM: usize = 67;
/// Remarks begin here if they can, which is after a get or a put of a YCSB key.
const REMARK_AT: usize = 49;
const GUTTER: usize = 2;

static IS_TERMINAL: LazyLock<bool> = LazyLock::new(|| std::io::stdout().is_terminal());

/// One entry. Its further lines leave the first three columns empty.
#[derive(Clone, Copy, Default)]
pub(super) struct Row<'a> {
    pub time: &'a str,
    pub process: &'a str,
    pub kind: &'a str,
    pub text: &'a str,
}

impl Row<'_> {
    /// Prints an event of the history. For programs such as grep, its text stays on one line.
    pub fn print(self, remark: &str) {
        self.print_lines(
            if *IS_TERMINAL { wrapped(self.text) } else { vec![self.text.into()] },
            remark,
        );
    }

    /// Prints the row within 100 columns.
    pub fn print_prose(self, remark: &str) {
        self.print_lines(wrapped(self.text), remark);
    }

    fn print_lines(mut self, mut lines: Vec<String>, remark: &str) {
        for remark in wrapped(remark) {
            let latest = ROOM.saturating_sub(remark.chars().count());
            let before =
                lines.pop_if(|it| it.chars().count() + GUTTER <= latest).unwrap_or_default();
            let at = REMARK_AT.max(before.chars().count() + GUTTER).min(latest);
            lines.push(format!("{before:at$}{remark}"));
        }
        for line in lines {
            let Self { time, process, kind, .. } = std::mem::take(&mut self);
            terminal::result(format_args!("{time:>11}  {process:<10}  {kind:<6}  {line}"));
        }
    }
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
