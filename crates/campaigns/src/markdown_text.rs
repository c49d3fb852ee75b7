//! Puts untrusted text into Markdown, so that it is shown as it is and never becomes markup.
//!
//! All but ordinary words becomes code. Backslash escapes would not do: GitHub finds `@name`, `#1`
//! and URLs after it has removed them, and then notifies or links.

/// GitHub links so many hexadecimal digits to a commit.
const COMMIT_DIGITS_MIN: usize = 7;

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

/// Returns one line of Markdown that shows a sentence, with only its unusual words as code.
pub fn prose(text: &str) -> String {
    let text = text::escaped(text);
    let words: Vec<&str> = text.split_whitespace().collect();
    // At the start of a line, `1.` and `1)` would begin a list.
    let begins_list = words.first().is_some_and(|word| {
        word.starts_with(|first: char| first.is_ascii_digit()) && word.ends_with(['.', ')'])
    });
    let words: Vec<(bool, &str)> = (words.into_iter().enumerate())
        .map(|(place, word)| (is_ordinary(word) && !(place == 0 && begins_list), word))
        .collect();
    let parts = words.chunk_by(|one, next| one.0 == next.0).map(|alike| {
        let part = alike.iter().map(|(_, word)| *word).collect::<Vec<_>>().join(" ");
        if alike[0].0 {
            return part;
        }
        let (code, punctuation) = part.split_at(part.trim_end_matches([',', ';', ':', '.']).len());
        literal(code, Place::Inline) + punctuation
    });
    parts.collect::<Vec<_>>().join(" ")
}

/// Returns true for a word such as `store-5's`, `(8.5.7),` or `12:30`.
fn is_ordinary(word: &str) -> bool {
    let bare = word.trim_start_matches('(').trim_end_matches([')', ',', ';', ':', '.']);
    let is_plain = |part: &str| {
        let is_commit =
            part.len() >= COMMIT_DIGITS_MIN && part.bytes().all(|it| it.is_ascii_hexdigit());
        !part.is_empty() && part.bytes().all(|it| it.is_ascii_alphanumeric()) && !is_commit
    };
    let is_issue = bare.to_ascii_lowercase().contains("gh-");
    // A dot or a colon before a letter could be part of an address or an emoji.
    let mut after_stops = bare.split(['.', ':', ',']).skip(1);
    let joins_numbers = after_stops.all(|part| part.starts_with(|it: char| it.is_ascii_digit()));
    let has_only_plain_parts = bare.split(['-', '\'', '.', ':', ',']).all(is_plain);
    let is_address = bare.to_ascii_lowercase().contains("www.");
    ["=", "→", "·"].contains(&bare)
        || has_only_plain_parts && joins_numbers && !is_issue && !is_address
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

    /// Returns the structure of a document, without its words and its inline code.
    pub fn markup(markdown: &str) -> Vec<String> {
        let mut rest = code_and_rest(markdown).1;
        rest.retain(|event| !event.starts_with("Text("));
        rest
    }

    #[test]
    fn prose_has_only_what_could_be_markup_or_a_link_as_code() {
        let plain = "T1's write (at 2.5 s) on store-5 = 1,000 keys: lost at 2027-01-08T12:18:39Z.";
        assert_eq!(prose(plain), plain);
        assert_eq!(prose("to_commit [last 9], then"), "`to_commit [last 9]`, then");
        for word in ["@name", "#1", "GH-1", "www.1a", "a.org", ":tada:x", "3f446cfa", "1)"] {
            assert_eq!(prose(&format!("{word} a")), format!("`{word}` a"));
        }
    }

    proptest! {
        #![proptest_config(seeded(1_000))]

        #[test]
        fn prose_keeps_every_word_and_adds_no_markup(text in any_text()) {
            let page = |text: &str| format!("# {0}\n\n{0}\n\n- {0}\n", prose(text));
            prop_assert_eq!(markup(&page(&text)), markup(&page("plain")));
            let line = prose(&text);
            let shown = Parser::new(&line).filter_map(|event| match event {
                Event::Text(text) | Event::Code(text) => Some(text.replace(r"`\u{60}", "``")),
                _ => None,
            });
            let words: Vec<_> = text::escaped(&text).split_whitespace().map(String::from).collect();
            prop_assert_eq!(shown.collect::<String>(), words.join(" "));
        }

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
