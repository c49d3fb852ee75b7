use proptest::prelude::*;
use proptest::test_runner::{Config, RngSeed};

use super::*;
use crate::limits::{DEPTH_MAX, ELEMENTS_MAX, Limit};
use crate::window::Window;

fn canonical(text: &str, dialect: Dialect) -> Result<String, EdnError> {
    let mut tape = Tape::default();
    let value = Parser::new(text.as_bytes(), dialect).value(&mut tape)?;
    Ok(String::from_utf8(tape.get(value).text()).expect("UTF-8"))
}

fn read(text: &str) -> Result<String, EdnError> {
    canonical(text, Dialect::Edn)
}

#[test]
fn values_of_every_kind_are_read_and_shown() {
    let text =
        "{:a [1 -2.5 nil], :b \"x\\\"y\" ; comment\n :c\u{a0}#{:k} #_(dropped) :d #inst \"2026\"}";
    let shown = "{:a [1 -2.5 nil], :b \"x\\\"y\", :c #{:k}, :d \"2026\"}";
    assert_eq!(read(text).as_deref(), Ok(shown));
}

#[test]
fn json_has_null_and_no_symbols() {
    let read = |text| canonical(text, Dialect::Json);
    assert_eq!(
        read(r#"{"a":[null,true,1.50,"\/"]}"#).as_deref(),
        Ok(r#"{"a" [nil true 1.5 "/"]}"#)
    );
    assert!(matches!(read("[nil]"), Err(EdnError::Unexpected(_))));
    assert_eq!(read("[nul"), Err(EdnError::Torn));
}

#[test]
fn torn_and_wrong_texts_are_told_apart() {
    for torn in ["{:a 1", "[", "\"a", "\"a\\", "", "#inst"] {
        assert_eq!(read(torn), Err(EdnError::Torn), "{torn}");
    }
    for malformed in ["]", "{:a}", "[)", r#""\ud800""#, r#""\u12""#] {
        assert!(matches!(read(malformed), Err(EdnError::Unexpected(_))), "{malformed}");
    }
}

#[test]
fn nesting_is_bounded_whatever_is_nested() {
    for opening in ["[", "(", "{", "#{", "#_", "#_[", "#a ", "#_#a [", "{[#_(", "#_ ", "[#_"] {
        for times in [DEPTH_MAX + 2, 10_000, 1_000_000] {
            let deep = opening.repeat(times);
            assert_eq!(read(&deep), Err(EdnError::Exceeds(Limit::Depth)), "{opening}");
            assert_eq!(read(&format!("[{deep}")), Err(EdnError::Exceeds(Limit::Depth)));
        }
    }
    let dropped = "#_".repeat(DEPTH_MAX - 1) + &"1 ".repeat(DEPTH_MAX - 1) + "2";
    assert_eq!(read(&dropped).as_deref(), Ok("2"));
}

#[test]
fn only_stored_elements_are_limited() {
    let long = format!("[{}]", "1 ".repeat(ELEMENTS_MAX));
    assert_eq!(read(&long), Err(EdnError::Exceeds(Limit::Elements)));
    assert_eq!(Parser::new(long.as_bytes(), Dialect::Edn).skip().map(<[u8]>::len), Ok(long.len()));
}

#[test]
fn numbers_and_characters_are_read_as_clojure_writes_them() {
    let text = "[5N 5M +5 -0 -7N 5.0 1/2 N ##Inf \\[ \\newline \"\\u00e9\" 12345678901234567890N]";
    let shown = "[5 5 5 0 -7 5.0 1/2 N ##Inf \\[ \\newline \"é\" 12345678901234567890]";
    assert_eq!(read(text).as_deref(), Ok(shown));
}

#[test]
fn values_are_alike_only_if_clojure_says_so() {
    let read = |text: &str| read(text).expect("EDN");
    for (one, same) in [
        ("#:a{:b 1, :_/c 2}", "{:a/b 1 :c 2}"),
        ("#{1 2}", "#{2 1}"),
        ("(1 2)", "[1 2]"),
        (r#""\ud83d\ude00""#, "\"😀\""),
    ] {
        assert_eq!(read(one), read(same));
    }
    for (one, other) in [
        (r#""\b""#, "\"b\""),
        ("#{1 2}", "[1 2]"),
        ("#:a{:b 1}", "#:c{:b 1}"),
        (r#""\ud83d\ude00""#, r#""\ud83d\ude01""#),
    ] {
        assert_ne!(read(one), read(other));
    }
}

#[test]
fn one_number_has_one_spelling() {
    for (written, plain) in [
        ("0x10", "16"),
        ("010", "8"),
        ("2r101", "5"),
        ("-0x0", "0"),
        ("1.50", "1.5"),
        ("1e3", "1000.0"),
        ("15E-1", "1.5"),
        ("5.0", "5.0"),
        // A decimal of exact precision is another value; these are no numbers.
        ("1.5M", "1.5M"),
        ("08", "08"),
        ("1/2", "1/2"),
        ("-2/4", "-1/2"),
        ("4/2", "2"),
        ("1/0", "1/0"),
        ("-0.0", "0.0"),
        ("0x", "0x"),
        ("99r1", "99r1"),
    ] {
        assert_eq!(read(written).as_deref(), Ok(plain), "{written}");
    }
}

/// The maps of a text with their lines, and its error, read through a window of this size.
fn streamed(text: &str, dialect: Dialect, window_bytes: usize) -> Vec<String> {
    let mut forms = Forms::new(Window::of_size(text.as_bytes(), window_bytes), dialect);
    let mut results = Vec::new();
    loop {
        let next = forms.next(|parser, line| {
            if !parser.enter_map()? {
                return Err(EdnError::Unexpected("not a map".to_owned()));
            }
            let (mut tape, mut fields) = (Tape::default(), Vec::new());
            while let Some(name) = parser.field()? {
                let value = parser.value(&mut tape)?;
                fields.push((name.to_vec(), tape.get(value).text()));
            }
            Ok(format!("{line}: {fields:?}"))
        });
        match next {
            Ok(Some(map)) => results.push(map),
            end => return [results, vec![format!("{end:?}")]].concat(),
        }
    }
}

const PIECES: [&str; 24] = [
    "{:a 1}",
    "{:a [nil 0x10 \\a]}",
    "{\"a\":[null,2]}",
    "#op{:b #{2 1}}",
    "{:c \"\\ud83d\\ude00\"}",
    "{:a",
    "}",
    "[",
    "]",
    "\n",
    "\n",
    " ",
    ",",
    "\u{2028}",
    "\u{a0}",
    "; c\n",
    "#_{:x 1}",
    "#_",
    "#",
    "\"",
    "\\",
    "é",
    "nil",
    "{}",
];

proptest! {
    #![proptest_config(Config {
        cases: 5_000, rng_seed: RngSeed::Fixed(1), failure_persistence: None, ..Config::default()
    })]

    #[test]
    fn the_size_of_the_window_changes_nothing(
        pieces in prop::collection::vec(prop::sample::select(&PIECES[..]), 0..12),
        window_bytes in 1..24_usize,
    ) {
        let text = pieces.concat();
        for dialect in [Dialect::Edn, Dialect::Json] {
            let whole = streamed(&text, dialect, 1 << 12);
            prop_assert_eq!(streamed(&text, dialect, window_bytes), whole, "{:?}", text);
        }
    }
}
