//! Every link of every card on a nightly run's page leads to the bug that the card names.
//!
//! The nights are merged from written journals, and all their runs share one report with every bug.

use super::{axe, browser::Browser, busy, look_at, make_run, processes::Server, reader};
use crate::place::tester;
use findings::{Finding, Kind};
use serde_json::{Value, json};
use std::{
    collections::BTreeSet,
    fs,
    path::{Path, PathBuf},
    process::Command,
};

/// Ten quiet nights close a bug of the first.
const NIGHTS: u32 = 11;
const KNOWN: &str = "key-ttl-panic";
/// The name of each bug, its state in the last night, and the nights that show it.
const BUGS: [(&str, &str, &[u32]); 7] = [
    ("alpha", "new", &[11]),
    ("beta", "back", &[1, 11]),
    ("gamma", "ongoing", &[9, 10, 11]),
    ("delta", "not seen", &[10]),
    ("epsilon", "closed", &[1]),
    ("zeta", "fixed", &[1]),
    (KNOWN, "ongoing", &[10, 11]),
];
/// The bugs of the run `alpha`. Every other run has one.
const OF_ONE_RUN: [&str; 3] = ["alpha", "gamma", KNOWN];
/// The bugs that get a reproducer in the first night, and the night that proves each fixed.
const FIXES: [(&str, u32); 2] = [("beta", 2), ("zeta", NIGHTS)];

fn finding(name: &str) -> Finding {
    let signature = format!("tikv a.rs: {name}");
    let finding =
        Finding::new(Kind::Crash, format!("server crash ({signature})"), "a store crashed");
    let known = (name == KNOWN).then(|| name.to_owned());
    Finding { cause: known.clone(), known, ..finding.distinguished_by(&signature) }
}

/// Returns the run whose report has all bugs.
fn run_with_every_bug(place: &Path) -> PathBuf {
    let run = make_run(place, "all", &busy(40, false));
    let mut verdict = judge::Verdict::of_findings(BUGS.map(|(name, ..)| finding(name)).into());
    verdict.write(&run.join("verdict.json"), judge::KeysListed::All).expect("written");
    tester().arg("report").arg(&run).output().expect("it runs");
    run
}

/// Writes the journal and the files of one night. An archive's contents are the names of its bugs.
fn write_night(shard: &Path, night: u32, report: &Path) {
    let version = format!("8.5.{night}");
    let began = format!("2026-{night:02}-01T02:00:00Z");
    fs::create_dir_all(shard.join("failing")).expect("made");
    let archive = |label: &str, name: &str| {
        let file = format!("failing/{label}.zip");
        fs::write(shard.join(&file), name).expect("written");
        fs::hard_link(report, shard.join(&file).with_extension("html")).expect("linked");
        file
    };
    let row = |label: &str, outcome: &str| {
        json!({
            "label": label, "kind": "matrix", "step": {"role": "probe", "name": label},
            "builds": [{"program": "tikv", "version": version}], "command": "jepsen-tikv test",
            "outcome": outcome, "reasons": [], "seconds": 1.0,
        })
    };
    let found = |name: &str| {
        let finding = finding(name);
        json!({
            "identity": findings::BugId::of(&finding), "reason": finding.sentence,
            "title": finding.bug_name().unwrap_or(&finding.name), "known": name == KNOWN, "severity": "crash",
        })
    };
    let settings = json!({"time": "5", "workloads": ["register"], "nemeses": ["none"],
        "targets": ["embedded"], "profiles": ["fast"], "clients": ["direct"]});
    let mut lines =
        vec![json!({"format": "jepsen-tikv night", "version": 1, "tool-version": "0.1.0",
        "seed": night, "began": began, "settings": settings})];
    let mut warned = row("warned", "valid");
    warned["warnings"] = json!([{"name": "stray replica", "sentence": "store-2 kept a replica"}]);
    if night == NIGHTS {
        warned["archive"] = archive("warned", "warned").into();
    }
    lines.push(json!({"ended": warned}));
    for (name, ..) in BUGS.iter().filter(|(.., nights)| nights.contains(&night)) {
        let mut failed = row(name, if *name == KNOWN { "known" } else { "invalid" });
        let bugs = if *name == "alpha" { &OF_ONE_RUN[..] } else { std::slice::from_ref(name) };
        failed["findings"] = bugs.iter().copied().map(found).collect();
        failed["archive"] = archive(name, &bugs.join(" ")).into();
        lines.push(json!({"ended": failed}));
    }
    for (name, proved) in FIXES.into_iter().filter(|(_, proved)| [1, *proved].contains(&night)) {
        let identity = finding(name).identity;
        let key = format!("crash-{}", plan::hash(identity.as_bytes()));
        let tested = json!({"programs": {"tikv": plan::hash(version.as_bytes())}, "versions": {"tikv": version}});
        let mut step = json!({"label": format!("triage.{key}"), "key": key, "tested": tested, "finished": true});
        if night == proved {
            step["rechecked-plan"] = name.into();
            step["rechecked"] = json!({"valid": 30, "failed": 0, "unknown": 0});
        } else {
            let sought = json!({"failure": {"severity": "crash", "identities": [identity]},
                "focus": {"cause": "any", "runs-to-end": false, "is-brief": false}});
            step["plan"] = json!({"id": name, "plan": {}, "rounds": {}, "sought": sought, "trigger": [], "search": ""});
            step["reproducer"] = json!({"archive": archive(&format!("reproducer.{key}"), name),
                "plan": "1 fault", "runs": {"valid": 0, "failed": 3, "unknown": 0}, "found": found(name)});
        }
        lines.push(json!({"triaged": step}));
    }
    lines.push(json!({"over": began}));
    let lines: Vec<String> = lines.iter().map(Value::to_string).collect();
    fs::write(shard.join("journal.jsonl"), lines.join("\n") + "\n").expect("written");
}

/// Returns the folder of all nights.
fn nights(place: &Path, run: &Path) -> PathBuf {
    for night in 1..=NIGHTS {
        let shard = place.join(format!("shard-{night}"));
        write_night(&shard, night, &run.join("report.html"));
        let merged = tester().args(["nightly", "merge"]).arg(shard).current_dir(place).output();
        let merged = merged.expect("it runs");
        assert!(matches!(merged.status.code(), Some(0..=3)), "{merged:?}");
    }
    place.join("nights")
}

fn copy(from: &Path, to: &Path) {
    assert!(Command::new("cp").arg("-RH").args([from, to]).status().expect("cp runs").success());
}

/// Returns the address of each link in the first element that a script yields.
fn links_in(browser: &mut Browser, element: &str) -> BTreeSet<String> {
    let links =
        browser.evaluate(&format!("[...{element}.querySelectorAll('a[href]')].map(it => it.href)"));
    serde_json::from_value(links).expect("addresses")
}

fn text_of(browser: &mut Browser, element: &str) -> String {
    browser.evaluate(&format!("{element}.textContent")).as_str().expect(element).to_owned()
}

/// Follows one link of a bug's card, and returns what kind of page it has found.
fn follow(
    browser: &mut Browser,
    url: &str,
    name: &str,
    read: &dyn Fn(&str) -> String,
) -> &'static str {
    if url.starts_with("https:") {
        assert_eq!(Some(url), findings::known::named(name).and_then(|bug| bug.upstream));
        return "issue";
    }
    let (file, fragment) = url.split_once('#').unwrap_or((url, ""));
    let extension = file.rsplit('.').next();
    if extension == Some("zip") {
        assert!(read(url).contains(name), "{url}");
        return "archive";
    }
    // An address that differs from the last only in its fragment would load nothing.
    browser.open("about:blank", 1280, false);
    browser.open(url, 1280, false);
    let (kind, naming) = if extension == Some("md") {
        ("issue", "document.body")
    } else if fragment.starts_with("bug=") {
        browser.wait_for(reader::READY);
        ("report", "document.getElementById('linked-bug')")
    } else {
        browser.wait_for("document.querySelector(':target').checkVisibility()");
        ("night", "document.querySelector('.bug:has(:target) b')")
    };
    let text = text_of(browser, naming);
    let text = text.lines().next().unwrap_or_default();
    assert!(kind != "report" || text.starts_with("This link leads to"), "{url}: {text}");
    let named: Vec<&str> = BUGS.iter().map(|bug| bug.0).filter(|bug| text.contains(bug)).collect();
    assert_eq!(named, [name], "{url}: {text}");
    kind
}

/// `read` returns the contents at an address.
fn follow_every_link(browser: &mut Browser, page: &str, read: &dyn Fn(&str) -> String) {
    browser.open(page, 1280, false);
    let own_page = browser.evaluate("location.href").as_str().expect("an address").to_owned();
    let cards = BUGS.map(|(name, state, _)| {
        let card = format!("[...document.querySelectorAll('.bug')].find(it => it.querySelector('b').textContent.includes('{name}'))");
        assert_eq!(text_of(browser, &format!("{card}.querySelector('span')")), state, "{name}");
        (name, links_in(browser, &card))
    });
    let warning = "[...document.querySelectorAll('li')].find(it => it.textContent.startsWith('stray replica'))";
    let mut others = links_in(browser, warning);
    assert_eq!(others.len(), 2, "the warning's report and archive: {others:?}");
    others.extend(links_in(browser, "document.querySelector('header')"));
    others.extend(links_in(browser, "document.querySelector('.grid')"));
    for url in others {
        assert!(!read(&url).is_empty(), "{url}");
    }
    for (name, links) in cards {
        let (relatives, links): (Vec<_>, Vec<_>) =
            links.iter().partition(|url| url.starts_with(&own_page));
        let relative = [("alpha", "gamma"), ("gamma", "alpha")].into_iter().find(|it| it.0 == name);
        assert_eq!(relatives.len(), relative.iter().len(), "{name}: {relatives:?}");
        for (url, (_, other)) in relatives.into_iter().zip(relative) {
            follow(browser, url, other, read);
        }
        let kinds: BTreeSet<_> = links.iter().map(|url| follow(browser, url, name, read)).collect();
        let mut expected = BTreeSet::from(["archive", "issue", "report"]);
        expected.extend((name != "alpha").then_some("night"));
        assert_eq!(kinds, expected, "{name}");
    }
}

fn read_file(url: &str) -> String {
    fs::read_to_string(url.trim_start_matches("file://").split('#').next().expect("a path"))
        .expect(url)
}

#[test]
#[ignore = "needs Chromium and npm"]
fn every_link_of_every_card_leads_to_its_bug() {
    let place = tempfile::tempdir().expect("a directory");
    let place = place.path();
    let run = run_with_every_bug(place);
    let copied = place.join("copied");
    fs::rename(nights(place, &run), &copied).expect("moved");
    // Many ways of copying leave out an empty file.
    fs::remove_file(copied.join("lock")).expect("removed");
    let mut browser = Browser::start();
    let page = format!("file://{}/latest/index.html", copied.display());
    follow_every_link(&mut browser, &page, &read_file);
    for (width, is_dark) in [(390, true), (1280, false)] {
        browser.open(&page, width, is_dark);
        axe::assert_accessible(&mut browser, "cards");
        look_at(&mut browser, "cards", width, &page);
    }

    // An artifact keeps the links to its own files, and has no dead one.
    copy(&copied.join("latest"), &place.join("artifact"));
    browser.open(&format!("file://{}/artifact/index.html", place.display()), 1280, false);
    let links = links_in(&mut browser, "document");
    assert!(links.iter().any(|url| url.contains("/issues/")), "{links:?}");
    assert!(links.iter().all(|url| url.starts_with("https:") || !read_file(url).is_empty()));

    // A merge keeps no run directory, and a nightly run has a copy of only some reports.
    let night = fs::canonicalize(copied.join("latest")).expect("a night");
    fs::create_dir_all(night.join("runs/alpha")).expect("made");
    copy(run.parent().expect("a folder"), &night.join("runs/alpha/all"));
    fs::remove_file(night.join("failing/alpha.html")).expect("removed");
    let mut summary: Value =
        serde_json::from_str(&read_file(&format!("{}/summary.json", night.display())))
            .expect("JSON");
    let mut rows = summary["rows"].as_array_mut().expect("rows").iter_mut();
    rows.find(|row| row["label"] == "alpha").expect("a row")["run"] =
        "runs/alpha/all/20260101T000000.000Z".into();
    fs::write(night.join("summary.json"), summary.to_string()).expect("written");

    let server = Server::start(&copied);
    let home = format!("http://{}", server.addr);
    follow_every_link(&mut browser, &home, &|url| server.read(url.trim_start_matches(&home)));
    browser.open(&home, 1280, false);
    browser.evaluate("[...document.links].find(it => it.textContent.startsWith('Browse')).click()");
    browser.wait_for(
        "document.querySelector('#runs td a')?.textContent.endsWith('runs/alpha/all') === true",
    );
}
