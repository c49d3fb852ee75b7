//! Puts untrusted text into Markdown, so that it is shown as it is and never becomes markup.
//!
//! The text is always code. Backslash escapes would not do: GitHub finds `@name`, `#1` and URLs
//! after it has removed them, and then notifies or links.

/// Where in a document the text stands.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Place {
    /// In a paragraph, heading or list item.
    Inline,
    /// In a cell of a table.
    Cell,
    /// As a line of an indented code block, which the caller sets off with empty lines.
    Block,
}

/// Returns one line of Markdown that shows the text, with escapes for control characters.
pub fn literal(text: &str, place: Place) -> String {
    let text = text::escaped(text);
    if place == Place::Block {
        return format!("    {text}");
    }
    if text.trim().is_empty() {
        return String::new();
    }
    // A delimiter must differ from every run of backticks in the text, and GitHub ignores long ones.
    let text = text.replace("``", r"`\u{60}");
    let delimiter = if text.contains('`') { "``" } else { "`" };
    // A parser removes one space from each end.
    let pad = if text.starts_with(['`', ' ']) || text.ends_with(['`', ' ']) { " " } else { "" };
    let code = format!("{delimiter}{pad}{text}{pad}{delimiter}");
    if place == Place::Cell { code.replace('|', r"\|") } else { code }
}

#[cfg(test)]
pub mod tests {
    use super::*;
    use proptest::{prelude::*, test_runner::RngSeed};
    use pulldown_cmark::{Event, Options, Parser, Tag, TagEnd};

    /// The settings of a seeded property test.
    pub fn seeded(cases: u32) -> ProptestConfig {
        let rng_seed = RngSeed::Fixed(1);
        ProptestConfig { cases, rng_seed, failure_persistence: None, ..ProptestConfig::default() }
    }

    /// Generates text that is dense in the syntax of Markdown and XML, and is not blank.
    pub fn any_text() -> impl Strategy<Value = String> {
        let piece = prop_oneof![
            3 => "[ -~]",
            4 => r#"[`\\|*_~<>&"' \n\r\t\x00\x1b\u{85}\u{a0}\u{202e}\u{fffe}\u{ffff}]"#,
            2 => r"\\\[a\\\]\(b\)|~~a~~|@name|#1|www\.a\.org|&amp;|<b>|\]\]>|```|\n# |\n\n|\$a\$",
            1 => any::<char>().prop_map(String::from),
        ];
        let text = proptest::collection::vec(piece, 1..12).prop_map(|pieces| pieces.concat());
        text.prop_filter("blank", |text| !text.trim().is_empty())
    }

    /// Parses GitHub's Markdown into the contents of its code, and everything else.
    pub fn code_and_rest(markdown: &str) -> (Vec<String>, Vec<String>) {
        let options = Options::ENABLE_TABLES
            | Options::ENABLE_STRIKETHROUGH
            | Options::ENABLE_FOOTNOTES
            | Options::ENABLE_TASKLISTS
            | Options::ENABLE_MATH;
        let (mut code, mut rest, mut in_block) = (Vec::new(), Vec::new(), false);
        for event in Parser::new_ext(markdown, options) {
            match event {
                Event::Start(Tag::CodeBlock(_)) => in_block = true,
                Event::End(TagEnd::CodeBlock) => in_block = false,
                Event::Text(text) if in_block => code.extend(text.lines().map(str::to_owned)),
                // Undoes the one escape that a terminal does not need.
                Event::Code(text) => code.push(text.replace(r"`\u{60}", "``")),
                other => rest.push(format!("{other:?}")),
            }
        }
        (code, rest)
    }

    proptest! {
        #![proptest_config(seeded(1_000))]

        #[test]
        fn a_parser_finds_the_text_and_no_markup_in_every_place(text in any_text()) {
            let page = |text: &str| {
                let [inline, cell, block] =
                    [Place::Inline, Place::Cell, Place::Block].map(|place| literal(text, place));
                let table = format!("| a | b |\n|---|---|\n| {cell} | {cell} |");
                code_and_rest(&format!("# {inline}\n\n{block}\n\n- {inline}, {inline}\n\n{table}\n"))
            };
            let (code, rest) = page(&text);
            prop_assert_eq!(code, vec![text::escaped(&text); 6]);
            prop_assert_eq!(rest, page("plain").1);
        }
    }
}
