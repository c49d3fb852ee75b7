//! Keeps the track record, the reports and the README in step with the registry. `BLESS_GOLDENS=1`
//! rewrites the tables and the counts.

use super::{
    KnownBug, Need, REGISTRY,
    claims::{Class, claim_of},
};
use std::path::{Path, PathBuf};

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
    let name = match bug {
        "merged-gets" => "batched-reads",
        "tikv-client-skips-writes" => "tikv-client-unsent-batch",
        other => other,
    };
    format!("reports/{name}.md")
}

fn is_counted(bug: &KnownBug<'_>) -> bool {
    !matches!(claim_of(bug.name).0, Class::NotCounted(_))
}

/// Replaces the rest of the paragraph or table that has `start`.
fn with_block(page: &str, start: &str, block: &str) -> String {
    let (before, rest) = page.split_once(start).expect(start);
    let (_, after) = rest.split_once("\n\n").expect("text after the block");
    format!("{before}{start}{block}\n\n{after}")
}

fn counted_in(component: &str) -> impl Iterator<Item = &'static KnownBug<'static>> {
    REGISTRY.iter().filter(move |bug| is_counted(bug) && bug.affected.component == component)
}

/// Replaces the paragraph with the count of TiKV's bugs, and ends it with `rest`.
fn with_headline(page: &str, rest: &str) -> String {
    let tikv = counted_in("tikv").count();
    let count = format!("{tikv} bugs in TiKV** that a user could meet with sensible settings.");
    with_block(page, "lists **", &format!("{count}{rest}"))
}

fn fixed_count() -> String {
    let fixed = counted_in("tikv").filter(|bug| bug.affected.master.is_some()).count();
    format!(" Upstream's master has fixed {fixed} of them.")
}

/// The counts that only the track record gives.
fn further_counts() -> String {
    let [tikv, pd, go, rust] =
        ["tikv", "pd", "client-go", "tikv-client"].map(|name| counted_in(name).count());
    let counted = REGISTRY.iter().filter(|bug| is_counted(bug)).count();
    assert_eq!(tikv + pd + go + rust, counted, "a component is not counted");
    let is_new = |bug: &&KnownBug<'_>| bug.upstream.is_none() && bug.affected.master.is_none();
    let new = counted_in("tikv").filter(is_new).count();
    format!(
        "{} For {new}, we could find neither a fix nor a report.\nIt also lists {pd} in PD, {go} \
         in client-go and {rust} in the Rust client.",
        fixed_count()
    )
}

fn row(bug: &KnownBug<'_>) -> String {
    let KnownBug { name, meaning, cause, affected, .. } = bug;
    let (class, first) = claim_of(name);
    let mut remarks = bug.needs.iter().map(Need::to_string).collect::<Vec<_>>().join("; ");
    if let Class::NotCounted(reason) = class {
        remarks = format!("{remarks} | {reason}");
    }
    let report = report_of(name);
    let (name, effect) = if docs().join(&report).is_file() {
        (format!("[{name}]({report})"), (*meaning).to_owned())
    } else {
        ((*name).to_owned(), format!("{meaning}. {cause}"))
    };
    let link = |address: &str| {
        let parts: Vec<&str> = address.rsplit('/').collect();
        format!("[{}#{}]({address})", parts[2], parts[0])
    };
    let fix = affected.master.map(|merge| merge.pull);
    let report = bug.upstream.filter(|address| Some(*address) != fix).map(link);
    let links: Vec<String> =
        report.into_iter().chain(fix.map(|pull| format!("fix: {}", link(pull)))).collect();
    let upstream = if links.is_empty() { "–".to_owned() } else { links.join(", ") };
    let workaround = bug.workaround.unwrap_or("–");
    format!(
        "\n| {name} | {effect} | {remarks} | {affected} | {workaround} | {upstream} | {first:?} |"
    )
}

/// The heading of each table, and the titles of its columns after the second.
const TABLES: [(&str, &str); 4] = [
    ("TiKV with default settings", "Needs"),
    ("TiKV with a special setting", "Needs"),
    ("PD and clients", "Needs"),
    ("Not counted", "Needs | Reason"),
];

fn table_of(bug: &KnownBug<'_>) -> (&'static str, &'static str) {
    let [defaults, special, others, not_counted] = TABLES;
    match claim_of(bug.name).0 {
        Class::NotCounted(_) => not_counted,
        _ if bug.affected.component != "tikv" => others,
        Class::Defaults => defaults,
        Class::Special => special,
    }
}

#[test]
fn the_track_record_lists_the_registry() {
    let mut page = with_headline(&read("track-record.md"), &further_counts());
    let mut bugs: Vec<&KnownBug<'_>> = REGISTRY.iter().collect();
    bugs.sort_by_key(|bug| (bug.affected.component.starts_with("tikv-client"), bug.severity));
    for table @ (heading, column) in TABLES {
        let rows: String =
            bugs.iter().filter(|it| table_of(it) == table).map(|it| row(it)).collect();
        let rule = "---|".repeat(column.matches('|').count());
        let block = format!(
            "| Name | Effect | {column} | Affects | Workaround | Upstream | First |\n\
             |---|---|---|---|---|---|---|{rule}{rows}"
        );
        page = with_block(&page, &format!("### {heading}\n\n"), &block);
    }
    assert_page("track-record.md", &page);
}

#[test]
fn the_readme_counts_the_registry() {
    assert_page("../README.md", &with_headline(&read("../README.md"), &fixed_count()));
}

#[test]
fn every_report_agrees_with_the_track_record() {
    for bug in REGISTRY {
        let name = bug.name;
        let is_required = bug.matcher.traced || (is_counted(bug) && bug.upstream.is_none());
        if !is_required && !docs().join(report_of(name)).is_file() {
            continue;
        }
        let report = read(&report_of(name));
        let versions = report.split("## ").find(|it| it.starts_with("Versions")).expect(name);
        assert!(bug.upstream.is_none_or(|address| report.contains(address)), "{name}");
        assert!(bug.affected.master.is_none_or(|merge| report.contains(merge.pull)), "{name}");
        if is_counted(bug) {
            assert!(versions.contains(&format!("It needs {}.", bug.needs[0])), "{name}");
        }
        if bug.matcher.traced {
            let mut sentences = versions.lines().flat_map(|line| line.split(". "));
            let was_run = sentences.any(|it| it.contains("TiKV 8.5.7") && !it.contains("not run"));
            let is_unreleased = bug.affected.since == Some("9.0.0");
            let is_only_read = name == "feed-lock-panic";
            assert_eq!(was_run, !is_only_read && !is_unreleased, "{name}");
            assert!(versions.contains("from source"), "{name}");
            let races = [
                "merged-gets",
                "pd-heartbeat-reverts-store",
                "destroy-races-with-split",
                "lock-waiter-deadlock",
                "busy-store-after-merge",
                "feed-stale-old-value",
                "data-key-race",
                "failed-snapshot-keeps-peer",
            ];
            let has_plan = !races.contains(&name);
            assert_eq!(report.contains(&format!("docs/plans/{name}.json")), has_plan);
        }
    }
}

#[test]
fn every_report_is_listed_and_has_no_link_that_breaks_in_an_issue() {
    let page = read("track-record.md");
    let files = std::fs::read_dir(docs().join("reports")).expect("the reports").flatten();
    for file in files.filter(|it| it.path().is_file()) {
        let path = format!("reports/{}", file.file_name().display());
        assert!(page.contains(&format!("({path})")), "the track record lacks {path}");
        let report = read(&path);
        let prose: String = report.split("```").step_by(2).collect();
        assert!(prose.split("](").skip(1).all(|it| it.starts_with("https://")), "{path}");
    }
}
