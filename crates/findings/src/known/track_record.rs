//! Keeps the track record, the reports and the README in step with the registry. `BLESS_GOLDENS=1`
//! rewrites the table and the counts.

use super::{KnownBug, REGISTRY};
use std::path::{Path, PathBuf};

const HEAD: &str = "| Name | Effect | Cause | Affects | Workaround | Upstream |\n";

fn docs() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("../../docs")
}

fn read(page: &str) -> String {
    std::fs::read_to_string(docs().join(page)).expect(page)
}

fn assert_page(page: &str, expected: &str) {
    if std::env::var_os("BLESS_GOLDENS").is_some() {
        std::fs::write(docs().join(page), expected).expect("written");
    }
    assert_eq!(read(page), expected, "BLESS_GOLDENS=1 rewrites {page}");
}

fn report_of(bug: &str) -> String {
    format!("reports/{}.md", bug.replace("merged-gets", "batched-reads"))
}

/// Returns a page with the current counts, which stand between "lists **" and "**".
fn with_counts(page: &str) -> String {
    let [tikv, pd, go, client, misuse] =
        ["tikv", "pd", "client-go", "tikv-client 0.4.0", "TiKV, if misused"]
            .map(|of| REGISTRY.iter().filter(|bug| bug.affected.component == of).count());
    assert_eq!(tikv + pd + go + client + misuse, REGISTRY.len(), "a component is not counted");
    let (before, rest) = page.split_once("lists **").expect("the counts");
    let (_, after) = rest.split_once("**").expect("the end of the counts");
    let others = format!("{go} in client-go and {client} in the Rust client");
    format!("{before}lists **{tikv} bugs in TiKV, {pd} in PD, {others}**{after}")
}

fn row(bug: &KnownBug<'_>, docs: &Path) -> String {
    let KnownBug { name, meaning, cause, affected, .. } = bug;
    let report = report_of(name);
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
    let (docs, page) = (docs(), with_counts(&read("track-record.md")));
    let (before, rest) = page.split_once(HEAD).expect("the table");
    let (_, after) = rest.split_once("\n\n").expect("text after the table");
    let mut bugs: Vec<&KnownBug<'_>> = REGISTRY.iter().collect();
    bugs.sort_by_key(|bug| (bug.affected.component.starts_with("tikv-client"), bug.severity));
    let rows: String = bugs.iter().map(|bug| row(bug, &docs)).collect();
    let expected = format!("{before}{HEAD}|---|---|---|---|---|---|\n{rows}\n{after}");
    assert_page("track-record.md", &expected);
}

#[test]
fn the_readme_counts_the_registry() {
    assert_page("../README.md", &with_counts(&read("../README.md")));
}

#[test]
fn every_report_agrees_with_the_track_record() {
    for bug in REGISTRY.iter().filter(|bug| bug.matcher.traced) {
        let (name, report) = (bug.name, read(&report_of(bug.name)));
        let versions = report.split("## ").find(|it| it.starts_with("Versions")).expect(name);
        let mut sentences = versions.lines().flat_map(|line| line.split(". "));
        let was_run = sentences.any(|it| it.contains("TiKV 8.5.7") && !it.contains("not run"));
        assert_eq!(was_run, name != "feed-lock-panic", "{name}");
        assert!(versions.contains("track-record.md#tested-builds"), "{name}");
        assert!(bug.upstream.is_none_or(|address| report.contains(address)), "{name}");
        assert_eq!(report.contains(&format!("docs/plans/{name}.json")), name != "merged-gets");
    }
    let page = read("track-record.md");
    for file in std::fs::read_dir(docs().join("reports")).expect("the reports").flatten() {
        let link = format!("(reports/{})", file.file_name().display());
        assert!(file.path().is_dir() || page.contains(&link), "the track record lacks {link}");
    }
}
