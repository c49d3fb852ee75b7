//! The frame of an ending: a label for each row, words wrapped beside it, commands that can be
//! copied, drawn lines.
//!
//! In: rows and the form of the place where they are read. Out: lines, each ready to be printed:
//! control characters are escaped, and colours are used only if they are wanted. It knows nothing
//! of verdicts.

use maud::{Html, html};
use std::io::IsTerminal;
use text::{escaped, words::wrapped};

/// The column in which words begin.
const MARGIN: usize = 9;
/// Narrower and wider terminals are treated as if they had this many columns.
const WIDTHS: std::ops::RangeInclusive<usize> = 60..=120;
/// The width if there is no terminal.
const WIDTH_OF_FILES: usize = 100;

/// The form of the place where lines are read.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Form {
    /// Columns.
    pub width: usize,
    /// Colours are shown.
    pub colour: bool,
}

impl Form {
    /// Returns the form of standard output: its width if it is a terminal, and colours unless
    /// `NO_COLOR` is set.
    pub fn of_stdout() -> Self {
        if !std::io::stdout().is_terminal() {
            return Self { width: WIDTH_OF_FILES, colour: false };
        }
        let width = ratatui::crossterm::terminal::size().map(|(columns, _)| usize::from(columns));
        let is_set = |name: &str| std::env::var_os(name).is_some_and(|value| !value.is_empty());
        let is_dumb = std::env::var_os("TERM").is_some_and(|term| term == "dumb");
        Self {
            // A terminal that does not know its width reports 0.
            width: width.ok().filter(|width| *width > 0).unwrap_or(WIDTH_OF_FILES),
            colour: !is_set("NO_COLOR") && !is_dumb,
        }
    }

    /// Returns the columns for the words beside a label.
    pub fn room(self) -> usize {
        self.width.clamp(*WIDTHS.start(), *WIDTHS.end()) - MARGIN
    }
}

/// The colour of a label or a mark.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Tone {
    /// A label among others.
    Label,
    /// Green.
    Good,
    /// Red.
    Bad,
    /// Yellow.
    Unsure,
}

impl Tone {
    fn paint(self, text: &str, form: Form) -> String {
        let code = match self {
            _ if !form.colour || text.is_empty() => return text.to_owned(),
            Self::Label => "2",
            Self::Good => "1;32",
            Self::Bad => "1;31",
            Self::Unsure => "1;33",
        };
        format!("\u{1b}[{code}m{text}\u{1b}[0m")
    }
}

/// A row of an ending.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct EndingRow {
    pub(super) label: &'static str,
    tone: Tone,
    text: String,
    kind: Kind,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Kind {
    /// Wrapped.
    Prose,
    /// Wrapped so that it can be copied into a shell.
    Command,
    /// Cut at the edge.
    Drawn,
}

/// The mark of the operation that clashes.
pub const MARK: char = '✗';
/// A space at which no line is broken.
pub const JOINT: char = '\u{a0}';

/// The labels of the rows that give advice.
const ADVISING: [&str; 5] = ["do", "why?", "warning", "untested", "liveness"];

/// Replaces the flags of `test` in all advice by the fields of a plan.
pub(super) fn advise_in_plan_terms(rows: &mut [EndingRow]) {
    let mut is_advice = false;
    for row in rows {
        if !row.label.is_empty() {
            is_advice = ADVISING.contains(&row.label);
        }
        if is_advice && row.kind == Kind::Prose {
            row.text = plan::options::in_plan_terms(&row.text);
        }
    }
}

impl EndingRow {
    /// Returns a row of words. Without a label it continues the row before.
    pub(crate) fn prose(label: &'static str, text: impl std::fmt::Display) -> Self {
        Self { label, tone: Tone::Label, text: escaped(text), kind: Kind::Prose }
    }

    /// Returns the first row: the verdict and its reason.
    pub fn verdict(label: &'static str, tone: Tone, text: impl std::fmt::Display) -> Self {
        Self { tone, ..Self::prose(label, text) }
    }

    /// Returns a row with a command.
    pub fn command(label: &'static str, text: impl std::fmt::Display) -> Self {
        let mut row = Self { kind: Kind::Command, ..Self::prose(label, text) };
        // No line is broken between a flag and its value, or inside quotes.
        let mut joined = String::new();
        let mut before = "";
        for word in row.text.split(' ') {
            let is_value =
                before.starts_with("--") && !word.starts_with('-') || ends_in_quotes(&joined);
            joined.extend((!before.is_empty()).then_some(if is_value { JOINT } else { ' ' }));
            joined.push_str(word);
            before = word;
        }
        row.text = joined;
        row
    }

    /// Returns a row with a line of a drawing.
    pub fn drawn(text: impl std::fmt::Display) -> Self {
        Self { kind: Kind::Drawn, ..Self::prose("", text) }
    }

    /// Returns this row with a label.
    pub(crate) fn labelled(self, label: &'static str) -> Self {
        Self { label, ..self }
    }

    /// Returns the words.
    pub fn text(&self) -> &str {
        &self.text
    }

    fn lines(&self, form: Form) -> Vec<String> {
        let room = form.room();
        let texts = match self.kind {
            Kind::Prose => wrapped(&self.text, room),
            Kind::Command => {
                // Room for the backslash.
                let mut lines = wrapped(&self.text, room - 2);
                let last = lines.len() - 1;
                lines[..last].iter_mut().for_each(|line| line.push_str(" \\"));
                lines
            }
            Kind::Drawn => vec![cut(&self.text, room)],
        };
        let labels = std::iter::once(self.label).chain(std::iter::repeat(""));
        let line = |(label, text): (&str, String)| {
            let text = text.replace(JOINT, " ");
            let marked = match (self.kind, text.split_once(MARK)) {
                (Kind::Drawn, Some((before, after))) => {
                    format!("{before}{}{after}", Tone::Bad.paint(&MARK.to_string(), form))
                }
                _ => text,
            };
            let margin = " ".repeat(MARGIN - label.chars().count());
            format!("{}{margin}{marked}", self.tone.paint(label, form)).trim_end().to_owned()
        };
        labels.zip(texts).map(line).collect()
    }
}

/// Returns several rows under one label.
pub fn labelled(label: &'static str, lines: Vec<String>) -> impl Iterator<Item = EndingRow> {
    let labels = std::iter::once(label).chain(std::iter::repeat(""));
    labels.zip(lines).map(|(label, line)| EndingRow::prose(label, line))
}

/// Returns true if a shell would still be inside quotes at the end of this text.
fn ends_in_quotes(command: &str) -> bool {
    let (mut quote, mut characters) = (None, command.chars());
    while let Some(character) = characters.next() {
        match (quote, character) {
            (None | Some('"'), '\\') => _ = characters.next(),
            (None, '"' | '\'') => quote = Some(character),
            (Some(open), _) if open == character => quote = None,
            _ => {}
        }
    }
    quote.is_some()
}

/// Returns rows as a list in HTML: a term for each label, and its rows beside it.
pub fn html(rows: &[EndingRow]) -> Html {
    let are_drawn = |a: &EndingRow, b: &EndingRow| a.kind == Kind::Drawn && b.kind == Kind::Drawn;
    html! {
        dl.ending { @for labelled in rows.chunk_by(|_, next| next.label.is_empty()) {
            div {
                dt { (labelled[0].label) }
                dd { @for rows in labelled.chunk_by(are_drawn) { (block(rows)) } }
            }
        } }
    }
}

/// Returns a row, or the lines of one drawing, as HTML.
fn block(rows: &[EndingRow]) -> Html {
    let lines = rows.iter().map(|row| row.text.replace(JOINT, " ")).collect::<Vec<_>>().join("\n");
    match rows[0].kind {
        Kind::Prose => html! { p { (lines) } },
        Kind::Command => html! { p { code { (lines) } } },
        Kind::Drawn => html! {
            pre tabindex="0" {
                @for (at, part) in lines.split(MARK).enumerate() { @if at > 0 { b { (MARK) } } (part) }
            }
        },
    }
}

/// Returns the lines of these rows.
pub fn lines(rows: &[EndingRow], form: Form) -> Vec<String> {
    rows.iter().flat_map(|row| row.lines(form)).collect()
}

/// Clips a line of a drawing to at most `most` characters.
pub fn cut(text: &str, most: usize) -> String {
    if text.chars().count() <= most {
        return text.to_owned();
    }
    text.chars().take(most.saturating_sub(1)).chain(['…']).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_command_is_not_broken_inside_quotes() {
        let value = r#"'levels=["no", "no", "lz4", "lz4", "lz4", "zstd", "zstd"]'"#;
        let row = EndingRow::command("repeat", format!("test --set {value} --stress"));
        let lines = row.lines(Form { width: 50, colour: false });
        assert_eq!(lines.len(), 3, "{lines:?}");
        assert_eq!(lines[1].trim(), format!("--set {value} \\"));
    }

    const PLAIN: Form = Form { width: 60, colour: false };

    #[test]
    fn words_are_wrapped_beside_their_label() {
        let text = format!("{} 20{JOINT}s {}", "word ".repeat(9).trim(), "w".repeat(70));
        let shown = lines(&[EndingRow::prose("what", text)], PLAIN);
        let expected = [
            "what     word word word word word word word word word 20 s".to_owned(),
            format!("         {}", "w".repeat(70)),
        ];
        assert_eq!(shown, expected);
    }

    #[test]
    fn a_command_that_is_wrapped_can_be_copied() {
        let flags = "--flag value ".repeat(6);
        let shown = lines(&[EndingRow::command("repeat", flags.trim())], PLAIN);
        assert!(shown[0].ends_with(" \\") && !shown[1].ends_with('\\'), "{shown:?}");
        assert!(shown.iter().all(|line| line.chars().count() <= 60), "{shown:?}");
    }

    #[test]
    fn nothing_of_a_run_reaches_the_terminal_as_a_command() {
        let row = EndingRow::prose("where", "k\u{1b}[2J\nVALID");
        let shown = lines(&[row], Form { width: 80, colour: true });
        assert_eq!(shown, ["\u{1b}[2mwhere\u{1b}[0m    k\\u{1b}[2J\\nVALID"]);
    }

    #[test]
    fn a_mark_is_coloured_and_a_drawing_is_cut() {
        let shown = lines(&[EndingRow::drawn("├ get ┤ ✗")], Form { width: 80, colour: true });
        assert_eq!(shown, ["         ├ get ┤ \u{1b}[1;31m✗\u{1b}[0m"]);
        assert_eq!(lines(&[EndingRow::drawn("─".repeat(99))], PLAIN)[0].chars().count(), 60);
    }
}
