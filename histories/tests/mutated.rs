//! Imported histories with a few characters changed: every reader ends without a panic, and what
//! it makes of them obeys the rules of every history.
//!
//! `PROPTEST_CASES=1000000 cargo test -p histories --test library mutated` looks longer.

use histories::{
    Event, ReadError, ReadOptions,
    import::{read_edn, read_etcd, read_json, read_text_log, read_tipocket},
    order::EventOrder,
    source,
};
use proptest::{prelude::*, sample::Index, test_runner::Config};
use std::{path::PathBuf, sync::LazyLock};

/// Characters of several bytes, blanks that are none in ASCII, and whatever the formats use.
const PIECES: [&str; 32] = [
    "\u{a0}",
    "\u{2028}",
    "\u{3000}",
    "\u{feff}",
    "é",
    "🦀",
    "\0",
    "\r",
    "\n",
    "\t",
    " ",
    ":",
    ",",
    "-",
    "\"",
    "\\",
    "\\ud800",
    "[",
    "]",
    "{",
    "}",
    "#_",
    "#",
    ";",
    "nil",
    "null",
    "-1",
    "9223372036854775808",
    "1e999",
    ":invoke",
    ":ok",
    ":info",
];

static TEXTS: LazyLock<Vec<String>> = LazyLock::new(|| {
    let folder = PathBuf::from(env!("CARGO_MANIFEST_DIR")).join("imported");
    let entries = |path: PathBuf| std::fs::read_dir(path).expect("a folder").flatten();
    let kinds = entries(folder).map(|kind| kind.path()).filter(|path| path.is_dir());
    let files = kinds.flat_map(|kind| entries(kind).map(|entry| entry.path()));
    let texts = files.filter_map(|file| std::fs::read_to_string(file).ok());
    // Long files are long for reasons that a changed character does not concern.
    texts.filter(|text| text.len() < 4_000).collect()
});

fn is_well_formed(events: impl IntoIterator<Item = Result<Event, ReadError>>) {
    let mut order = EventOrder::new();
    for event in events.into_iter().map_while(Result::ok) {
        order.event(&event).expect("an importer obeys the rules");
    }
}

/// Puts a piece in the place of so many characters.
fn change(text: &mut String, at: Index, removed: usize, piece: &str) {
    let places: Vec<usize> = text.char_indices().map(|(at, _)| at).chain([text.len()]).collect();
    let first = at.index(places.len());
    let last = (first + removed).min(places.len() - 1);
    text.replace_range(places[first]..places[last], piece);
}

proptest! {
    #![proptest_config(Config { failure_persistence: None, ..Config::default() })]

    #[test]
    fn changed_characters_end_no_reader(
        text in any::<Index>(),
        changes in prop::collection::vec((any::<Index>(), 0..4_usize, any::<Index>()), 1..5),
    ) {
        let mut text = text.get(TEXTS.as_slice()).clone();
        for (at, removed, piece) in changes {
            change(&mut text, at, removed, PIECES[piece.index(PIECES.len())]);
        }
        for independent in [None, Some(true), Some(false)] {
            is_well_formed(read_edn(&text, independent).events);
            is_well_formed(read_json(&text, independent).events);
            is_well_formed(read_text_log(&text, independent).events);
        }
        is_well_formed(read_tipocket(&text).events);
        is_well_formed(read_etcd(&text).events);
        let file = tempfile::NamedTempFile::new().expect("a file");
        std::fs::write(file.path(), &text).expect("written");
        let Ok(source) = source::stream(file.path(), ReadOptions::default()) else { return Ok(()) };
        let _ = source.visit(|_| Ok::<(), ReadError>(()));
    }
}
