//! `serve` as a browser and as an attacker see it: the list, the pages behind it, and no other
//! files.

use super::{axe, browser::Browser, busy, look_at, make_run, processes::Server, screenshots};
use crate::place::tester;
use serde_json::json;
use std::{
    io::{Read, Write},
    net::TcpStream,
    time::Duration,
};

const HANGING: Duration = Duration::from_mins(1);

impl Server {
    /// Asks for exactly this path. Returns the answer's status, headers and body.
    fn ask(&self, path: &str, host: &str) -> (u16, String, Vec<u8>) {
        let mut stream = TcpStream::connect(&self.addr).expect("it listens");
        stream.set_read_timeout(Some(HANGING)).expect("set");
        write!(stream, "GET {path} HTTP/1.1\r\nHost: {host}\r\nConnection: close\r\n\r\n")
            .expect("sent");
        let mut answer = Vec::new();
        stream.read_to_end(&mut answer).expect("answered");
        let end = answer.windows(4).position(|part| part == b"\r\n\r\n").expect("a head");
        let head = String::from_utf8_lossy(&answer[..end]).into_owned();
        let status = head.split(' ').nth(1).and_then(|code| code.parse().ok()).expect("a status");
        (status, head.to_lowercase(), answer[end + 4..].to_vec())
    }

    fn get(&self, path: &str) -> (u16, String, Vec<u8>) {
        self.ask(path, &self.addr)
    }

    /// Returns the body at a path, or the headers that redirect it. Any other response fails.
    pub fn read(&self, path: &str) -> String {
        let (status, head, body) = self.get(path);
        assert!(matches!(status, 200 | 307), "{path}: {status}");
        if status == 200 { String::from_utf8_lossy(&body).into_owned() } else { head }
    }
}

#[test]
fn nothing_outside_the_folder_is_reachable() {
    let place = tempfile::tempdir().expect("a directory");
    let runs = place.path().join("runs");
    let run = make_run(&runs, "a", &busy(40, false));
    let secret = place.path().join("secret.txt");
    std::fs::write(&secret, "TOP SECRET").expect("written");
    std::os::unix::fs::symlink(&secret, run.join("link.txt")).expect("made");
    std::os::unix::fs::symlink(place.path(), run.join("out")).expect("made");
    std::os::unix::fs::symlink(place.path(), runs.join("out")).expect("made");
    std::fs::create_dir_all(run.join("data/store-1")).expect("made");
    std::fs::write(run.join("data/store-1/secret"), "TOP SECRET").expect("written");
    let server = Server::start(&runs);
    let at = "/runs/a/20260101T000000.000Z";
    let (status, head, body) = server.get(&format!("{at}/history.jsonl"));
    assert_eq!(status, 200);
    assert!(head.contains("text/plain") && head.contains("nosniff"), "{head}");
    assert_eq!(
        body.len() as u64,
        std::fs::metadata(run.join("history.jsonl")).expect("there").len() + chunked(&head, &body)
    );
    for path in [
        "/../secret.txt".to_owned(),
        "/runs/../secret.txt".into(),
        "/runs/../../secret.txt".into(),
        "/runs/%2e%2e/secret.txt".into(),
        "/runs/%2E%2E%2Fsecret.txt".into(),
        "/runs/..%2fsecret.txt".into(),
        "/runs/%252e%252e/secret.txt".into(),
        format!("/runs/{}", secret.display()),
        format!("/runs/{}", secret.display().to_string().replace('/', "%2f")),
        format!("{at}/../../../secret.txt"),
        format!("{at}/%2e%2e/%2e%2e/%2e%2e/secret.txt"),
        format!("{at}/..%2f..%2f..%2fsecret.txt"),
        format!("{at}/link.txt"),
        format!("{at}/out/secret.txt"),
        format!("{at}/data/store-1/secret"),
        format!("{at}//{}", secret.display()),
        format!("{at}/%00"),
        "/runs/out/secret.txt".into(),
        "/runs/out".into(),
        "/archive/..".into(),
        "/archive/out".into(),
        "/archive/a".into(),
        "/panels/..".into(),
        "/compare?a=..&b=../..".into(),
        "/compare?a=out&b=out".into(),
        "/nothing".into(),
    ] {
        let (status, _, body) = server.get(&path);
        assert!(matches!(status, 400 | 404), "{path}: {status}");
        assert!(!String::from_utf8_lossy(&body).contains("TOP SECRET"), "{path}");
    }
    let (status, _, archive) = server.get("/archive/a/20260101T000000.000Z");
    assert_eq!(status, 200);
    let text = String::from_utf8_lossy(&archive);
    assert!(
        text.contains("history.jsonl") && !text.contains("store-1") && !text.contains("link.txt")
    );
}

/// Returns the number of bytes that chunked encoding added to a body.
fn chunked(head: &str, body: &[u8]) -> u64 {
    if !head.contains("chunked") {
        return 0;
    }
    let (mut at, mut added) = (0, 0);
    while at < body.len() {
        let line = body[at..].windows(2).position(|part| part == b"\r\n").expect("a length");
        let length = std::str::from_utf8(&body[at..at + line]).expect("text");
        let length = usize::from_str_radix(length, 16).expect("a number");
        added += line + 4;
        at += line + 4 + length;
    }
    added as u64
}

#[test]
fn who_asks_under_another_name_is_refused() {
    let runs = tempfile::tempdir().expect("a directory");
    let server = Server::start(runs.path());
    for host in ["evil.example", "127.0.0.1.evil.example", "192.0.2.1"] {
        assert_eq!(server.ask("/runs.json", host).0, 403, "{host}");
    }
    let (status, head, body) = server.get("/runs.json");
    assert_eq!((status, &*body), (200, &b"[]"[..]));
    assert!(head.contains("etag"), "{head}");
}

#[test]
fn what_cannot_be_served_is_one_sentence() {
    let runs = tempfile::tempdir().expect("a directory");
    let server = Server::start(runs.path());
    let port = server.addr.rsplit(':').next().expect("a port").to_owned();
    let folder = runs.path().display().to_string();
    for (arguments, code, part) in [
        (vec![&*folder, "--port", &port], 74, "in use"),
        (vec![&*folder, "--port", "6000"], 64, "browsers block port 6000"),
        (vec!["/nothing/there"], 66, "--runs-dir"),
    ] {
        let ended = tester().arg("serve").args(&arguments).output();
        let ended = ended.expect("runs");
        let said = String::from_utf8_lossy(&ended.stderr).into_owned();
        assert_eq!(ended.status.code(), Some(code), "{arguments:?}: {said}");
        assert!(said.lines().count() == 1 && said.contains(part), "{said}");
    }
}

#[test]
#[ignore = "needs Chromium and npm"]
#[expect(clippy::disallowed_methods, reason = "file times")]
fn the_list_is_filtered_and_sorted_and_follows_the_folder() {
    let mut browser = Browser::start();
    let runs = tempfile::tempdir().expect("a directory");
    let nasty = "<script>alert(1)<!--&'\"";
    for (name, history) in
        [("good", busy(4_000, false)), ("bad", busy(4_000, true)), (nasty, busy(40, false))]
    {
        let run = make_run(runs.path(), name, &history);
        let judged = tester().args(["check", "--json"]).arg(&run).output();
        std::fs::write(run.join("verdict.json"), judged.expect("runs").stdout).expect("written");
    }
    let torn = make_run(runs.path(), "torn", &busy(40, false));
    let history = std::fs::read(torn.join("history.jsonl")).expect("read");
    std::fs::write(torn.join("history.jsonl"), &history[..history.len() - 30]).expect("written");
    // A history that was written to a moment ago would count as one that still goes on.
    let history = std::fs::File::open(torn.join("history.jsonl")).expect("open");
    history.set_modified(std::time::SystemTime::now() - HANGING).expect("set");
    let server = Server::start(runs.path());
    let home = format!("http://{}/", server.addr);
    browser.open(&home, 1280, false);
    let names = "[...document.querySelectorAll('#runs tbody tr')].map(row => row.cells[2].querySelector('a').textContent)";
    browser.wait_for(&format!("{names}.length === 4"));
    let listed = browser.evaluate(names);
    let mut listed: Vec<&str> =
        listed.as_array().expect("names").iter().filter_map(|it| it.as_str()).collect();
    listed.sort_unstable();
    assert_eq!(listed, [nasty, "bad", "good", "torn"], "names are text");
    let text = browser.evaluate("document.body.innerText");
    assert!(text.as_str().expect("text").contains("no verdict, torn"), "{text}");
    // The list shows the reason in a few words, and the name opens the report.
    let bad = "[...document.querySelectorAll('#runs tbody tr')].find(row => row.cells[2].querySelector('a').textContent === 'bad')";
    assert_eq!(
        browser.evaluate(&format!("{bad}.cells[3].textContent")),
        json!("stale read on 1 key")
    );
    let link = browser.evaluate(&format!("{bad}.cells[2].querySelector('a').getAttribute('href')"));
    assert_eq!(link, json!("/runs/bad/20260101T000000.000Z/report.html"));
    axe::assert_accessible(&mut browser, "the list");

    browser.evaluate("(() => { const box = document.getElementById('words'); box.value = 'goo pause'; box.dispatchEvent(new Event('input')); })()");
    browser.wait_for(&format!("JSON.stringify({names}) === '[\"good\"]'"));
    browser.evaluate("(() => { const box = document.getElementById('words'); box.value = ''; box.dispatchEvent(new Event('input')); })()");
    browser.evaluate("[...document.querySelectorAll('#heads button')].find(it => it.textContent.startsWith('Run')).click()");
    browser.wait_for(&format!("{names}[0] === {}", json!(nasty)));
    browser.evaluate("[...document.querySelectorAll('#heads button')].find(it => it.textContent.startsWith('Run')).click()");
    browser.wait_for(&format!("{names}[0] === 'torn'"));

    make_run(runs.path(), "zz-later", &busy(40, false));
    browser.wait_for(&format!("{names}[0] === 'zz-later'"));
    for (width, dark) in [(1280, true), (400, false)] {
        browser.open(&home, width, dark);
        browser.wait_for(&format!("{names}.length === 5"));
        // The list must not need horizontal scrolling.
        let list = "(() => { const list = document.querySelector('.scroll'); return list.scrollWidth <= list.clientWidth + 1; })()";
        assert_eq!(browser.evaluate(list), json!(true), "the list fits {width} pixels");
        look_at(&mut browser, "list", width, &home);
    }

    // Two runs are compared side by side.
    browser.evaluate("[...document.querySelectorAll('#runs input[type=checkbox]')].filter(it => /good|bad/.test(it.ariaLabel)).forEach(it => it.click())");
    browser.evaluate("document.getElementById('compare').click()");
    browser.wait_for("!!window.drawn && window.drawn.length === 2");
    let text = browser.evaluate("document.querySelector('.comparison').innerText");
    let text = text.as_str().expect("text");
    assert!(
        text.contains("Operations with the load: get") && text.contains("Invalid keys"),
        "{text}"
    );
    axe::assert_accessible(&mut browser, "two runs");
    look_at(&mut browser, "compare", 400, &home);
    // The compared charts begin at the same place, have the same height, and the same scales.
    let here = browser.evaluate("location.href");
    browser.open(here.as_str().expect("an address"), 1280, false);
    browser.wait_for("!!window.drawn && window.drawn.length === 2");
    let scales = "JSON.stringify(window.drawn.map(panels => { const model = panels.chart.getModel(), \
         all = kind => model.queryComponents({ mainType: kind }); return [all('grid').map(it => it.coordinateSystem.getRect()).map(it => [it.x, it.y, it.height].map(Math.round)), \
         all('xAxis').map(it => it.axis.scale.getExtent()), all('yAxis').map(it => it.axis.scale.getExtent())]; }).map(it => JSON.stringify(it)))";
    let scales = browser.evaluate(scales);
    let [a, b]: [String; 2] =
        serde_json::from_str(scales.as_str().expect("text")).expect("two runs");
    assert_eq!(a, b, "both runs on the same scales");
    if let Some(folder) = screenshots() {
        let here = browser.evaluate("location.href");
        browser.open(here.as_str().expect("an address"), 1280, false);
        browser.wait_for("!!window.drawn && window.drawn.length === 2");
        browser.screenshot(1280, &folder.join("compare-1280.png"));
    }

    // The page of a run, and the report of a run that has none.
    browser.open(
        &format!("{home}runs/{}/20260101T000000.000Z/", "%3Cscript%3Ealert(1)%3C!--%26'%22"),
        1280,
        false,
    );
    let text = browser.evaluate("document.querySelector('h1').textContent");
    assert!(text.as_str().expect("text").contains(nasty), "{text}");
    axe::assert_accessible(&mut browser, "a run");
    look_at(&mut browser, "run", 1280, &home);
    browser.open(&format!("{home}runs/zz-later/20260101T000000.000Z/report.html"), 1280, false);
    browser.wait_for(super::reader::READY);
    // The sandbox of a served report lets a step change the URL.
    browser.evaluate("document.querySelector('[data-move=whole]').click()");
    browser.wait_for("location.hash.includes('from=')");
    let complaints = browser.complaints(&home);
    assert!(complaints.is_empty(), "{complaints:?}");
}

/// Returns a folder with the merge of one night, which has a failure and its archive.
fn nights(place: &std::path::Path) -> std::path::PathBuf {
    let journal = include_str!("../../fuzz/seeds/journal/nightly.jsonl");
    let archive = journal.split("\"archive\":\"").nth(1).and_then(|it| it.split('"').next());
    let archive = place.join("shard").join(archive.expect("a failed run"));
    std::fs::create_dir_all(archive.parent().expect("a folder")).expect("made");
    std::fs::write(place.join("shard/journal.jsonl"), journal).expect("written");
    std::fs::write(archive.with_extension("html"), "its report").expect("written");
    std::fs::write(archive, "zip").expect("written");
    let merged = tester().args(["nightly", "merge", "shard"]).current_dir(place).output();
    assert_eq!(merged.expect("it runs").status.code(), Some(1));
    place.join("nights")
}

#[test]
fn a_folder_of_nights_leads_to_its_page_and_only_to_the_files_of_that() {
    let place = tempfile::tempdir().expect("a directory");
    let server = Server::start(&nights(place.path()));
    let name = std::fs::read_link(place.path().join("nights/latest")).expect("a link");
    let night = format!("/nights/{}", name.display());
    let (status, head, _) = server.get("/");
    assert!(status == 307 && head.contains(&format!("{}/index.html", &night[1..]).to_lowercase()));
    let page = String::from_utf8_lossy(&server.get(&format!("{night}/index.html")).2).into_owned();
    let mut links = page.split("<a href=\"").filter_map(|it| it.split(['"', '#']).next());
    let link = links.find(|link| link.starts_with("failing/")).expect(&page);
    let (status, head, _) = server.get(&format!("{night}/{link}"));
    assert!(status == 200 && head.contains("text/html") && head.contains("sandbox"), "{head}");
    assert_eq!(server.get(&format!("{night}/summary.md")).0, 200);
    for path in [
        "journal.jsonl",
        "failing/../journal.jsonl",
        "issues/../journal.jsonl",
        "runs/../journal.jsonl",
        "failing/../../../shard/journal.jsonl",
    ] {
        assert_eq!(server.get(&format!("{night}/{path}")).0, 404, "{path}");
    }
}

#[test]
#[ignore = "needs Chromium and npm"]
fn the_page_of_nights_has_its_answer_on_the_first_screen() {
    let place = tempfile::tempdir().expect("a directory");
    let page =
        std::fs::canonicalize(nights(place.path()).join("latest/index.html")).expect("a page");
    let (mut browser, url) = (Browser::start(), format!("file://{}", page.display()));
    for (width, is_dark) in [(400, true), (1400, false)] {
        browser.open(&url, width, is_dark);
        axe::assert_accessible(&mut browser, "nights");
        look_at(&mut browser, "nights", width, &url);
    }
    assert_eq!(
        browser.evaluate("document.querySelector('.verdict strong').innerText"),
        "Failed: 1 new bug"
    );
    let bottom =
        browser.evaluate("document.querySelector('.bug[open]').getBoundingClientRect().bottom");
    assert!(bottom.as_f64().is_some_and(|it| it < 900.0), "{bottom}");
}
