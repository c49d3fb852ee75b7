//! A run that is observed while it goes: the live page in a browser, and the metrics as Prometheus
//! and Grafana ask for them.

use super::{axe, browser::Browser, look_at, processes::Run};
use crate::place::{BINARY, wrapper};
use serde_json::Value;
use std::{
    collections::BTreeSet,
    io::{BufRead, BufReader, Read, Write},
    net::TcpStream,
    process::{Child, Stdio},
    time::Duration,
};

const HANGING: Duration = Duration::from_mins(2);

/// The flags of a run that lasts until it is interrupted.
const WATCHED: &str = "test --nemesis pause-one --time 900 --stores 3 --keys 200 --concurrency 4 \
                       --rate 40 --seed 3 --live --metrics";

/// Returns the answer to `http://host:port/path`, or an empty text if nobody serves it.
fn fetch(url: &str) -> String {
    let (host, path) = url.trim_start_matches("http://").split_once('/').expect("a path");
    let Ok(mut stream) = TcpStream::connect(host) else { return String::new() };
    stream.set_read_timeout(Some(HANGING)).expect("set");
    write!(stream, "GET /{path} HTTP/1.0\r\nHost: {host}\r\n\r\n").expect("sent");
    let mut answer = String::new();
    let _ = stream.read_to_string(&mut answer);
    answer
}

#[test]
#[ignore = "needs Chromium and npm"]
fn a_run_is_watched_in_a_browser_and_by_prometheus() {
    let runs = tempfile::tempdir().expect("a directory");
    let mut run = Run::of(WATCHED, runs.path());
    let metrics = run.said("metrics: ");
    let live = run.said("live:   ");
    let mut browser = Browser::start();
    browser.open(&live, 1280, false);
    // The page draws, the clients work, and a fault came.
    browser.wait_for("!!window.panels && document.querySelectorAll('#operations tr').length > 0");
    browser.wait_for("/active: pause-one/.test(document.getElementById('progress').textContent)");
    browser.wait_for("document.querySelectorAll('#events li time').length > 0");
    assert_eq!(browser.evaluate("document.querySelectorAll('#stores tr').length"), 3);
    axe::assert_accessible(&mut browser, "the live page");
    look_at(&mut browser, "live", 1280, &live);
    browser.open(&live, 400, true);
    browser.wait_for("!!window.panels && document.querySelectorAll('#operations tr').length > 0");
    // A region shows its range, its leader and its number of keys.
    browser.wait_for("[...document.querySelectorAll('#ranges tr')].some(row => /^store-[0-9]+$/.test(row.cells[1].textContent) && row.cells.length === 5)");
    // The shaded stretches have names.
    browser.wait_for("window.panels.chart.getOption().yAxis.some(axis => (axis.data || []).includes('pause-one'))");
    look_at(&mut browser, "live", 400, &live);
    every_panel_of_the_dashboard_finds_its_metrics(runs.path(), &metrics);
    run.interrupt();
    assert_page_shows_the_end(&mut browser);
    let rest = run.rest();
    assert!(rest.contains("report   "), "{rest}");
}

/// After the run the open page shows the verdict and the report, even though its server has ended.
fn assert_page_shows_the_end(browser: &mut Browser) {
    browser
        .wait_for("!document.getElementById('end').hidden && !!document.querySelector('#end a')");
    let text = browser.evaluate("document.getElementById('end').innerText");
    let text = text.as_str().expect("text");
    let verdict = ["VALID ", "INVALID ", "UNKNOWN "];
    assert!(verdict.iter().any(|word| text.starts_with(word)), "{text}");
    assert!(text.contains("report.html"), "{text}");
    let link = browser.evaluate("document.getElementById('link').textContent");
    assert_eq!(link, "the run is over");
    // Nothing on the page claims that the cluster still runs.
    let text = browser.evaluate("document.querySelector('main').innerText");
    let text = text.as_str().expect("text");
    assert!(text.contains("Stores, as last seen"), "{text}");
    let header = browser.evaluate("document.querySelector('header').innerText");
    assert!(!header.as_str().expect("text").contains("PD is reachable"), "{header}");
    axe::assert_accessible(browser, "the live page at the end");
    browser.evaluate("(() => { const link = document.querySelector('#end a'); link.removeAttribute('target'); link.click(); })()");
    browser.wait_for("!!document.querySelector('.verdict .ending')");
    browser.wait_for(super::reader::READY);
}

/// The last event of a run's page is the run's end. A run without a listener does not wait.
#[test]
fn the_end_of_a_run_is_told_to_its_page() {
    let runs = tempfile::tempdir().expect("a directory");
    let mut run = Run::of(WATCHED, runs.path());
    let live = run.said("live:   ");
    let host = live.trim_start_matches("http://").trim_end_matches('/').to_owned();
    let mut stream = TcpStream::connect(&host).expect("it listens");
    stream.set_read_timeout(Some(HANGING)).expect("set");
    write!(stream, "GET /events HTTP/1.1\r\nHost: {host}\r\n\r\n").expect("sent");
    let mut lines = BufReader::new(stream).lines().map_while(Result::ok);
    // Nothing is judged before the clients work.
    let works = |line: &String| {
        line.starts_with("data: ") && line.contains("\"phase\":\"clients and faults\"")
    };
    lines.find(works).expect("observations");
    assert!(fetch(&format!("{live}report.html")).contains(" 404 "), "there is no report yet");
    run.interrupt();
    lines.find(|line| line == "event: end").expect("the end");
    let end = lines.find_map(|line| line.strip_prefix("data: ").map(str::to_owned));
    let end: Value = serde_json::from_str(&end.expect("data")).expect("JSON");
    let verdict = end["verdict"].as_str().unwrap_or_default();
    assert!(["valid", "invalid", "unknown"].contains(&verdict), "{end}");
    assert!(end["reason"].as_str().is_some_and(|reason| !reason.is_empty()), "{end}");
    assert!(end["report"].as_str().is_some_and(|path| path.ends_with("report.html")), "{end}");
    assert!(fetch(&format!("{live}report.html")).contains("jepsen-tikv report"), "the report");
    // The page closes its connection, and the run ends.
    drop(lines);
    assert!(run.rest().contains("report   "));
}

/// Every metric that a panel asks for is served by the tester, the stores or PD.
fn every_panel_of_the_dashboard_finds_its_metrics(runs: &std::path::Path, metrics: &str) {
    let cluster = std::fs::read(runs.join("latest/cluster.json")).expect("a cluster");
    let cluster: Value = serde_json::from_slice(&cluster).expect("JSON");
    let mut pages =
        vec![format!("http://{}/metrics", cluster["pd"]["addr"].as_str().expect("an address"))];
    for store in cluster["stores"].as_array().expect("stores") {
        let addr = store["status_addr"].as_str().or_else(|| store["status-addr"].as_str());
        pages.push(format!("http://{}/metrics", addr.expect("an address")));
    }
    pages.push(metrics.to_owned());
    let wanted = metrics_of_the_dashboard();
    assert!(
        wanted.iter().filter(|name| name.starts_with("jepsen_tikv_")).count() >= 5,
        "{wanted:?}"
    );
    // A fault is counted only once it began.
    let until = std::time::Instant::now() + HANGING;
    loop {
        let all: String = pages.iter().map(|page| fetch(page)).collect();
        let lines: BTreeSet<&str> =
            all.lines().filter_map(|line| line.split(['{', ' ']).next()).collect();
        let missing: Vec<&String> =
            wanted.iter().filter(|name| !lines.contains(name.as_str())).collect();
        if missing.is_empty() {
            return;
        }
        assert!(
            std::time::Instant::now() < until,
            "asked for by a panel, served by nobody: {missing:?}"
        );
        std::thread::sleep(Duration::from_millis(500));
    }
}

/// The names in the panels' questions. `up` is Prometheus' own.
fn metrics_of_the_dashboard() -> BTreeSet<String> {
    let path = concat!(env!("CARGO_MANIFEST_DIR"), "/docs/grafana/tikv-under-test.json");
    let dashboard: Value =
        serde_json::from_slice(&std::fs::read(path).expect("there")).expect("JSON");
    let panels = dashboard["panels"].as_array().expect("panels").iter();
    let targets = panels.flat_map(|panel| panel["targets"].as_array().into_iter().flatten());
    let questions: Vec<&str> = targets.filter_map(|target| target["expr"].as_str()).collect();
    assert!(questions.len() > 10, "{questions:?}");
    let word = |c: char| c.is_ascii_alphanumeric() || c == '_';
    let names = questions.iter().flat_map(|question| question.split(|c| !word(c)));
    names
        .filter(|name| {
            ["jepsen_tikv_", "tikv_", "pd_"].iter().any(|prefix| name.starts_with(prefix))
        })
        .map(str::to_owned)
        .collect()
}

/// The escape sequences by which a terminal's other screen is entered and left.
const ENTERED: &str = "\u{1b}[?1049h";
const LEFT: &str = "\u{1b}[?1049l";

/// A terminal and what runs in it; its end hangs up.
struct Terminal(Child);

impl Drop for Terminal {
    fn drop(&mut self) {
        let _ = self.0.kill();
        let _ = self.0.wait();
    }
}

/// A pseudo-terminal comes from util-linux' `script`.
#[test]
#[ignore = "needs util-linux's script"]
fn a_screen_gives_the_terminal_back_when_ctrl_c_ends_the_run() {
    let runs = tempfile::tempdir().expect("a directory");
    let line = format!(
        "trap : INT; stty rows 30 cols 100; {} test --tui --nemesis none --time 120 --stores 3 --keys 100 --rate 20 --concurrency 4 --seed 3 \
         --runs-dir {}; stty -a",
        BINARY,
        runs.path().display()
    );
    // Ctrl-C reaches the shell, too: some shells end with it unless they are told otherwise.
    let child = wrapper("script")
        .env("SHELL", "/bin/sh")
        .args(["-qfec", &line, "/dev/null"])
        .stdin(Stdio::piped())
        .stdout(Stdio::piped())
        .spawn()
        .expect("it starts");
    let mut child = Terminal(child);
    let mut keys = child.0.stdin.take().expect("piped");
    let mut screen = child.0.stdout.take().expect("piped");
    let (mut text, mut buffer, mut pressed) = (String::new(), [0; 4096], false);
    let until = std::time::Instant::now() + HANGING;
    while let Ok(length @ 1..) = screen.read(&mut buffer) {
        text.push_str(&String::from_utf8_lossy(&buffer[..length]));
        assert!(std::time::Instant::now() < until, "it does not end:\n{text}");
        // A screen is drawn in pieces; this one comes when the clients work.
        if !pressed && text.contains("READ") {
            keys.write_all(b"\x03").expect("typed");
            pressed = true;
        }
    }
    drop(child);
    let (entered, left) = (text.find(ENTERED), text.rfind(LEFT));
    assert!(pressed && entered.is_some() && entered < left, "{text}");
    let after = &text[left.expect("left")..];
    assert!(after.contains("\u{1b}[?25h"), "the cursor is shown again: {after:?}");
    assert!(after.contains("report") && after.contains("interrupted: healing faults"), "{after:?}");
    // These are the words of `stty` for a terminal with echo, lines and Ctrl-Z.
    for setting in [" echo ", " icanon ", "susp = ^Z"] {
        assert!(after.contains(setting), "{setting}: {after:?}");
    }
}
