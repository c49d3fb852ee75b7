//! Keeps the table of docs/track-record.md equal to the registry. `BLESS_GOLDENS=1` rewrites it.

use super::{KnownBug, REGISTRY};
use std::path::Path;

const HEAD: &str = "| Name | Effect | Cause | Affects | Workaround | Upstream |\n";

fn row(bug: &KnownBug<'_>, docs: &Path) -> String {
    let KnownBug { name, meaning, cause, affected, .. } = bug;
    let report = format!("reports/{}.md", name.replace("merged-gets", "batched-reads"));
    let name =
        if docs.join(&report).is_file() { format!("[{name}]({report})") } else { (*name).into() };
    let link = |address: &str| {
        let parts: Vec<&str> = address.rsplit('/').collect();
        format!("[{}#{}]({address})", parts[2], parts[0])
    };
    let upstream = bug.upstream.map_or_else(|| "–".to_owned(), link);
    let workaround = bug.workaround.unwrap_or("–");
    format!("| {name} | {meaning} | {cause} | {affected} | {workaround} | {upstream} |\n")
}

#[test]
fn the_track_record_lists_the_registry() {
    let docs = Path::new(env!("CARGO_MANIFEST_DIR")).join("../../docs");
    let page = std::fs::read_to_string(docs.join("track-record.md")).expect("the page");
    let (before, rest) = page.split_once(HEAD).expect("the table");
    let (_, after) = rest.split_once("\n\n").expect("text after the table");
    let mut bugs: Vec<&KnownBug<'_>> = REGISTRY.iter().collect();
    bugs.sort_by_key(|bug| (bug.affected.component.starts_with("tikv-client"), bug.severity));
    let rows: String = bugs.iter().map(|bug| row(bug, &docs)).collect();
    let expected = format!("{before}{HEAD}|---|---|---|---|---|---|\n{rows}\n{after}");
    if std::env::var_os("BLESS_GOLDENS").is_some() {
        std::fs::write(docs.join("track-record.md"), &expected).expect("written");
    }
    assert_eq!(page, expected, "BLESS_GOLDENS=1 rewrites the table");
}
