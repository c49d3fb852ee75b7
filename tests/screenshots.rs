//! Pictures of the pages for the book: a run that fails and one that does not, watched, reported,
//! listed and compared, each page at the width of a laptop or a phone.
//!
//! `cargo test --features screenshots --test screenshots -- docs/images` takes them anew. Look at
//! them before they are kept. This is no test; it is a test target because only those know the path
//! of the built binary.

#[expect(dead_code, reason = "the tests of pages use the rest")]
#[path = "pages/browser.rs"]
mod browser;
#[expect(dead_code, reason = "the tests of pages use the rest")]
#[path = "pages/processes.rs"]
mod processes;
/// The part of the harness that starts the tester.
mod place {
    mod admission;
    mod launch;
    pub use launch::tester;
}

use browser::Browser;
use processes::{Run, Server};
use std::path::{Path, PathBuf};

/// The flags of the failed run that the README and the guide to debugging follow.
const DEFECTIVE: &str = "simulate --nemesis pause-one,pause-leader,transfer-leader --defect stale-read --keys 50 --rate 100 --time 300 --seed 2 --fail-fast";
/// The flags of a run in virtual time of a cluster that is wrong on purpose; then those of one of a
/// correct cluster under the same faults.
const SIMULATED_DEFECTIVE: &str =
    "simulate --defect stale-read --nemesis pause-overlap --time 20 --keys 500 --seed 7";
const SIMULATED: &str = "simulate --nemesis pause-overlap --time 20 --keys 500 --seed 7";
/// The flags of a run in which a majority is paused. It serves a live page.
const WATCHED: &str = "test --nemesis pause-two --replicas 4 --nemesis-interval 4 --pause-ms-min 8000 --pause-ms-max 9000 --time 60 --keys 500 --seed 3 --live";

/// The settings of a short nightly run, apart from its target.
const NIGHT: &str = "time = 8
self-test = 'short'
baseline = 'embedded'
workloads = ['register']
nemeses = ['pause-leader', 'kill-one']
profiles = ['fast']
clients = ['direct']
";

fn main() {
    let folder = PathBuf::from(std::env::args_os().nth(1).expect("a folder for the pictures"));
    for take in [nights, report, list, live] {
        let runs = tempfile::tempdir().expect("a directory");
        take(&mut Browser::start(), runs.path(), &folder);
    }
}

/// A night that passes, and one with a new bug.
fn nights(browser: &mut Browser, runs: &Path, folder: &Path) {
    for (target, code) in [("embedded", 0), ("embedded --defect failed-cas-writes", 1)] {
        let settings = format!("{NIGHT}targets = ['{target}']");
        std::fs::write(runs.join("nightly.toml"), settings).expect("written");
        let mut night = place::tester();
        let ended =
            night.args(["-q", "nightly", "--config", "nightly.toml"]).current_dir(runs).status();
        assert_eq!(ended.expect("it starts").code(), Some(code));
    }
    let page = std::fs::canonicalize(runs.join("nights/latest/index.html")).expect("a page");
    browser.open(&format!("file://{}", page.display()), 1400, false);
    browser.clip("main", 1400, 900, &folder.join("nights.png"));
}

fn report(browser: &mut Browser, runs: &Path, folder: &Path) {
    let defective = Run::of(DEFECTIVE, runs).rest();
    assert!(defective.starts_with("INVALID"), "{defective}");
    let page = std::fs::canonicalize(runs.join("latest/report.html")).expect("a report");
    let url = format!("file://{}", page.display());
    let ready = "!document.getElementById('explorer').hidden";
    browser.open(&url, 1400, false);
    browser.wait_for(ready);
    browser.capture(serde_json::json!({ "format": "png" }), &folder.join("report.png"));
    browser.evaluate("document.querySelector('[data-tab=charts]').click()");
    browser.wait_for("!!window.panels.chart");
    browser.clip("#tabs", 1280, 1100, &folder.join("over-time.png"));
    browser.open(&url, 400, true);
    browser.wait_for(ready);
    browser.clip("#tabs", 400, 1200, &folder.join("report-narrow.png"));
}

fn live(browser: &mut Browser, runs: &Path, folder: &Path) {
    let mut run = Run::of(WATCHED, runs);
    let url = run.said("live:   ");
    browser.open(&url, 1280, false);
    // A fault may be healed while the picture is taken.
    let banner = "document.getElementById('banner').textContent !== ''";
    let is_there = |browser: &mut Browser| browser.evaluate(banner) == serde_json::json!(true);
    for _ in 0..10 {
        browser.wait_for(banner);
        browser.clip("main", 1280, 1080, &folder.join("live.png"));
        if is_there(browser) {
            break;
        }
    }
    browser.open(&url, 400, true);
    browser.wait_for("document.querySelectorAll('#operations tr').length > 0");
    browser.clip("main", 400, 1400, &folder.join("live-narrow.png"));
    browser
        .wait_for("!document.getElementById('end').hidden && !!document.querySelector('#end a')");
    browser.clip("main", 400, 700, &folder.join("live-end.png"));
    let rest = run.rest();
    assert!(rest.contains("report   "), "{rest}");
}

fn list(browser: &mut Browser, runs: &Path, folder: &Path) {
    let real = "test --nemesis pause-leader --time 10 --keys 500 --seed 3";
    for flags in [real, SIMULATED_DEFECTIVE, SIMULATED] {
        let ending = Run::of(flags, runs).rest();
        assert!(ending.contains("report   "), "{ending}");
    }
    let server = Server::start(runs);
    let home = format!("http://{}/", server.addr);
    for (width, height, name) in [(1280, 420, "runs.png"), (400, 900, "runs-narrow.png")] {
        browser.open(&home, width, width < 600);
        browser.wait_for("document.querySelectorAll('#runs tbody tr').length === 3");
        browser.clip("main", width, height, &folder.join(name));
    }
    browser.evaluate("[...document.querySelectorAll('#runs input[type=checkbox]')].filter(it => /simulated/.test(it.ariaLabel)).forEach(it => it.click())");
    browser.evaluate("document.getElementById('compare').click()");
    browser.wait_for("location.pathname === '/compare' && document.readyState === 'complete'");
    let here = browser.evaluate("location.href");
    browser.open(here.as_str().expect("an address"), 1280, false);
    browser.wait_for("!!window.drawn && window.drawn.length === 2");
    browser.clip(".two", 1280, 1000, &folder.join("compare.png"));
}
