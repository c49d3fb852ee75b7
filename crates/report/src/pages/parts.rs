//! The parts that several pages have: the header, tables, and the line above panels.
//!
//! In: texts and markup. Out: markup with the classes of `style.css`, the ids that the scripts look
//! for, and the roles that screen readers need.

use maud::{Html, html};

/// A column of a table, with its name.
#[derive(Debug, Clone, Copy)]
pub enum TableColumn<'a> {
    /// Prose, aligned to the left.
    Prose(&'a str),
    /// Numbers, aligned to the right.
    Numbers(&'a str),
}

impl TableColumn<'_> {
    fn name(&self) -> &str {
        let (Self::Prose(name) | Self::Numbers(name)) = self;
        name
    }

    fn class(&self) -> Option<&str> {
        matches!(self, Self::Numbers(_)).then_some("n")
    }
}

/// Returns a page's title with a line below it, and the button that changes the colours.
pub fn header(title: &str, below: &Html) -> Html {
    html! {
        header.bar {
            div { h1 { (title) } div.dim { (below) } }
            button type="button" id="theme" { "Dark" }
        }
    }
}

/// Returns the line that shows the values under the pointer, and the buttons that zoom.
pub fn cursor(hint: &str) -> Html {
    html! { div.cursor.bar { output.dim id="cursor" { (hint) } span id="zoom" {} } }
}

/// Returns a named frame that scrolls sideways, also by keyboard.
pub fn scrolling(label: &str, content: &Html) -> Html {
    html! { div.scroll tabindex="0" role="region" aria-label=(label) { (content) } }
}

/// Returns the cells that name a table's columns.
pub fn heads(columns: &[TableColumn<'_>]) -> Html {
    html! { @for it in columns { th scope="col" class=[it.class()] { (it.name()) } } }
}

/// Returns a table of these `tr` elements, in a frame that scrolls.
pub fn table(label: &str, columns: &[TableColumn<'_>], rows: &Html) -> Html {
    scrolling(label, &html! { table { thead { tr { (heads(columns)) } } tbody { (rows) } } })
}

/// Returns a table whose rows become cards in a narrow window: each cell bears its column's name.
pub(crate) fn cards(
    label: &str,
    columns: &[TableColumn<'_>],
    rows: impl Iterator<Item = Vec<String>>,
) -> Html {
    // Screen readers see cards as a table only because of the explicit roles.
    let table = html! {
        table.cards role="table" {
            thead role="rowgroup" { tr role="row" { @for it in columns {
                th scope="col" role="columnheader" class=[it.class()] { (it.name()) }
            } } }
            tbody role="rowgroup" { @for row in rows {
                tr role="row" { @for (it, cell) in columns.iter().zip(row) {
                    td role="cell" data-name=(it.name()) class=[it.class()] { span { (cell) } }
                } }
            } }
        }
    };
    scrolling(label, &table)
}
