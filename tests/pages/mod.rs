//! The pages in a real browser: reports of runs of every kind are drawn without an error and
//! without asking anybody, fit their window, and can be hovered over and zoomed.
//!
//! With `JEPSEN_TIKV_SCREENSHOTS=DIR` pictures of every page are kept, to be looked at.

mod axe;
mod browser;
mod processes;
mod served;
mod transactions;
mod watched;

use crate::place::tester;
use browser::Browser;
use serde_json::json;
use std::{
    fmt::Write,
    path::{Path, PathBuf},
};

/// A page is at most so large.
const BYTES_MAX: u64 = 5_000_000;

const HEADER: &str = r#"{"format":"jepsen-tikv history","version":1,"target":"a test's target","workload":"register","client":"direct","concurrency":2,"nemesis":["pause-leader"],"seed":7}"#;

/// Makes a run directory of these lines.
fn make_run(runs: &Path, name: &str, history: &str) -> PathBuf {
    let run = runs.join(name).join("20260101T000000.000Z");
    std::fs::create_dir_all(&run).expect("made");
    std::fs::write(run.join("history.jsonl"), history).expect("written");
    run
}

/// Makes a run directory of these lines and its report; the page.
fn report(runs: &Path, name: &str, history: &str) -> PathBuf {
    let run = make_run(runs, name, history);
    tester().arg("report").arg(&run).output().expect("runs");
    let page = run.join("report.html");
    let length = std::fs::metadata(&page).unwrap_or_else(|error| panic!("{name}: {error}")).len();
    assert!(length <= BYTES_MAX, "{name}: {length} bytes");
    page
}

/// Clients that write and read in turn, under a pause every ten seconds.
fn busy(operations: u64, stale: bool) -> String {
    let mut text = format!("{HEADER}\n");
    let mut index = 0_u64;
    let mut line = |rest: String| {
        let _ = writeln!(text, "{{\"index\":{index},{rest}}}");
        index += 1;
    };
    let mut fault = 0;
    for number in 0..operations {
        let time = number * 200_000;
        if time >= (fault + 1) * 10_000_000_000 {
            let at = |ms: u64| time + ms * 1_000_000;
            let store = fault % 3 + 1;
            for (kind, f, more, ms) in [
                ("invoke", "pause", r#","name":"pause-leader""#, 0),
                ("info", "pause", "", 1),
                ("invoke", "resume", "", 100),
                ("info", "resume", "", 101),
            ] {
                let does = if f == "pause" { "stopped" } else { "running" };
                line(format!(
                    r#""time":{},"process":"nemesis","type":"{kind}","f":"{f}","key":null,"value":{{"fault":{fault}{more},"stores":[{{"id":{store},"state":"{does}"}}]}}"#,
                    at(ms)
                ));
            }
            fault += 1;
        }
        let time = time + 150_000;
        let client = number % 2;
        let key = client;
        let version = number / 4;
        // Every other operation of a client reads what it wrote; the last one reads what is long
        // gone.
        if number / 2 % 2 == 0 {
            line(format!(
                r#""time":{time},"process":{client},"type":"invoke","f":"put","key":"k{key}","value":"v{version}""#
            ));
            line(format!(
                r#""time":{},"process":{client},"type":"ok","f":"put","key":"k{key}","value":"v{version}""#,
                time + 90_000
            ));
        } else {
            let read = if stale && number + 1 >= operations { version - 1 } else { version };
            line(format!(
                r#""time":{time},"process":{client},"type":"invoke","f":"get","key":"k{key}","value":null"#
            ));
            line(format!(
                r#""time":{},"process":{client},"type":"ok","f":"get","key":"k{key}","value":"v{read}""#,
                time + 90_000
            ));
        }
    }
    text
}

/// Checks a report at two widths; with screenshots, also in both colour schemes at each.
fn look(browser: &mut Browser, page: &Path, name: &str) {
    let url = format!("file://{}", page.display());
    let all = [(1280, false), (400, true), (1280, true), (400, false)];
    // The other two differ only in colours, so they are for screenshots only.
    let looks = if screenshots().is_some() { 4 } else { 2 };
    for (width, dark) in all.into_iter().take(looks) {
        browser.open(&url, width, dark);
        browser
            .wait_for("!!window.panels && document.querySelectorAll('#panels canvas').length > 0");
        let scheme = if dark { "dark" } else { "light" };
        look_at(browser, &format!("{name}-{scheme}"), width, &url);
    }
}

/// Checks what every page must satisfy: it is as wide as its window, logs no errors, and contacts
/// no server but its own.
fn look_at(browser: &mut Browser, name: &str, width: u32, own: &str) {
    let wide = browser.evaluate("document.documentElement.scrollWidth").as_u64().expect("a number");
    assert!(wide <= u64::from(width), "{name}: {wide} pixels wide in a window of {width}");
    let complaints = browser.complaints(own);
    assert!(complaints.is_empty(), "{name}: {complaints:?}");
    if let Some(folder) = screenshots() {
        browser.screenshot(width, &folder.join(format!("{name}-{width}.png")));
    }
}

/// Returns the folder for screenshots, if they are wanted.
fn screenshots() -> Option<PathBuf> {
    std::env::var_os("JEPSEN_TIKV_SCREENSHOTS").map(PathBuf::from)
}

#[test]
#[ignore = "needs Chromium and npm"]
fn reports_of_every_kind_are_drawn_without_an_error() {
    let mut browser = Browser::start();
    let runs = tempfile::tempdir().expect("a directory");
    let torn = busy(400, false);
    let torn = &torn[..torn.len() - 40];
    for (name, history) in [
        ("valid", busy(60_000, false)),
        ("invalid", busy(120_000, true)),
        ("vacuous", busy(8, false)),
        ("empty", format!("{HEADER}\n")),
        ("torn", torn.to_owned()),
        ("a-<b>&'name", busy(400, false)),
    ] {
        let page = report(runs.path(), name, &history);
        look(&mut browser, &page, name);
        // For eyes, not a limit: a browser may tell of it later than the page is there.
        let paint = "performance.getEntriesByName('first-contentful-paint')[0]?.startTime ?? null";
        println!("{name}: first paint after {} ms", browser.evaluate(paint));
        axe::assert_accessible(&mut browser, name);
        let text = browser.evaluate("document.querySelector('.verdict').innerText");
        let text = text.as_str().expect("a text");
        let word = match name {
            "invalid" => "INVALID",
            "torn" => "REFUSED",
            "valid" => "VALID",
            _ => "UNKNOWN",
        };
        assert!(text.starts_with(word), "{name}: {text}");
    }
}

#[test]
#[ignore = "needs Chromium"]
fn a_failing_run_opens_on_what_went_wrong() {
    let mut browser = Browser::start();
    let runs = tempfile::tempdir().expect("a directory");
    let page = report(runs.path(), "stale", &busy(4_000, true));
    browser.open(&format!("file://{}", page.display()), 1280, false);
    let text = browser.evaluate("document.querySelector('main').innerText");
    let text = text.as_str().expect("a text");
    let violation_at = text.find("What went wrong").expect("the counterexample");
    assert!(violation_at < text.find("What was tested").expect("what was tried"), "{text}");
    assert!(text.contains("was acknowledged. The read began at"), "{text}");
    let bars = browser.evaluate("document.querySelectorAll('.picture g[tabindex]').length");
    assert!(bars.as_u64().is_some_and(|bars| bars >= 2), "{bars}");
    let marked = browser.evaluate("[...document.querySelectorAll('.picture text')].filter(t => t.textContent.startsWith('✗')).length");
    assert!(marked.as_u64().is_some_and(|marked| marked >= 2), "{marked}");
    // The longest order that can be explained is on the bars, and what each leaves behind in their
    // hover texts.
    assert!(text.contains("Longest linearizable prefix"), "{text}");
    let titles = browser.evaluate("[...document.querySelectorAll('.picture g[tabindex] title')].map(it => it.textContent).join('\\n')");
    let titles = titles.as_str().expect("text");
    assert!(titles.contains("the key holds v") && titles.contains("cannot follow the"), "{titles}");
    let numbers = browser.evaluate("document.querySelectorAll('.picture circle').length");
    assert!(numbers.as_u64().is_some_and(|numbers| numbers >= 1), "{numbers}");
    // The violation is a line on every panel.
    let lines = "window.panels.chart.getOption().series.filter(it => it.id.endsWith('/faults')).map(it => it.markLine.data.length)";
    let lines = browser.evaluate(lines);
    let lines = lines.as_array().expect("panels");
    assert!(lines.len() >= 2 && lines.iter().all(|number| *number == json!(1)), "{lines:?}");
}

/// The number of keys whose last read is stale, in a history of few clients.
fn stale_keys(keys: u64) -> String {
    let mut text = format!("{HEADER}\n");
    let mut index = 0_u64;
    let mut line = |ms: u64, kind: &str, f: &str, key: u64, value: &str| {
        let _ = writeln!(
            text,
            r#"{{"index":{index},"time":{},"process":{},"type":"{kind}","f":"{f}","key":"k{key}","value":{value}}}"#,
            ms * 1_000_000,
            key % 4
        );
        index += 1;
    };
    for key in 0..keys {
        let begin = 1_000 + key * 100;
        for (at, kind, f, value) in [
            (0, "invoke", "put", "\"old\""),
            (10, "ok", "put", "\"old\""),
            (20, "invoke", "put", "\"new\""),
            (30, "ok", "put", "\"new\""),
            (40, "invoke", "get", "null"),
            (50, "ok", "get", "\"new\""),
            (60, "invoke", "get", "null"),
            (70, "ok", "get", "\"old\""),
        ] {
            line(begin + at, kind, f, key, value);
        }
    }
    text
}

/// One picture for a cause, the other keys in a list, every operation of the drawn key behind a
/// fold: at both widths.
#[test]
#[ignore = "needs Chromium and npm"]
fn failures_are_told_by_cause_and_the_whole_key_is_there() {
    let mut browser = Browser::start();
    let runs = tempfile::tempdir().expect("a directory");
    let page = report(runs.path(), "causes", &stale_keys(12));
    for (width, dark) in [(1280, false), (400, true)] {
        browser.open(&format!("file://{}", page.display()), width, dark);
        let text = browser.evaluate("document.querySelector('main').innerText");
        let text = text.as_str().expect("a text");
        for part in [
            "INVALID stale reads on 12 of 12 keys",
            "What went wrong: stale reads on 12 keys",
            "read the old value old, 30 ms after",
            "so this read is impossible",
            "and 11 similar keys",
            "Errors",
        ] {
            assert!(text.contains(part), "{width}: {part}: {text}");
        }
        assert_eq!(browser.evaluate("document.querySelectorAll('.picture').length"), json!(1));
        let listed = "document.querySelectorAll('.alike li').length";
        assert_eq!(browser.evaluate(listed), json!(11));
        // All four operations of the key, of which the picture has fewer.
        let rows = "document.querySelectorAll('details.whole tbody tr').length";
        assert_eq!(browser.evaluate(rows), json!(4));
        browser.evaluate("document.querySelector('details.whole').open = true");
        browser.wait_for("!!document.querySelector('.key-panels').panels");
        let segments = "document.querySelector('.key-panels').panels.chart.getOption().series.find(it => it.id === 'key/lanes').data.length";
        assert_eq!(browser.evaluate(segments), json!(4));
        browser.evaluate("document.querySelectorAll('details').forEach(it => { it.open = true; })");
        axe::assert_accessible(&mut browser, "causes");
        look_at(&mut browser, "causes", width, &format!("file://{}", page.display()));
    }
}

/// Tab reaches a bar, and what it says is read on the page; in a narrow window the names of the
/// lanes stay, and every cell of the table of faults is as wide as its words need.
#[test]
#[ignore = "needs Chromium"]
fn bars_are_read_by_keyboard_and_names_stay_in_a_narrow_window() {
    let mut browser = Browser::start();
    let runs = tempfile::tempdir().expect("a directory");
    let page = report(runs.path(), "narrow", &busy(120_000, true));
    for (width, dark) in [(1280, true), (400, false)] {
        browser.open(&format!("file://{}", page.display()), width, dark);
        browser.wait_for("!!window.panels");
        browser.call("Emulation.setFocusEmulationEnabled", json!({ "enabled": true }));
        browser.evaluate("document.querySelector('.picture').focus()");
        for kind in ["keyDown", "keyUp"] {
            let tab =
                json!({ "type": kind, "key": "Tab", "code": "Tab", "windowsVirtualKeyCode": 9 });
            browser.call("Input.dispatchKeyEvent", tab);
        }
        browser.wait_for("document.activeElement.hasAttribute('data-bar')");
        browser.wait_for(
            "/^client [0-9]+: .* s to .* s/.test(document.querySelector('.caption').textContent)",
        );
        let names = "(() => { const box = document.querySelector('.picture').getBoundingClientRect(), \
             names = [...document.querySelectorAll('.names text')].map(it => it.getBoundingClientRect()); \
             return names.length > 0 && names.every(it => it.left >= box.left - 1 && it.right <= box.right + 1 && it.height >= 7); })()";
        assert_eq!(browser.evaluate(names), json!(true), "{width}: names of lanes are to be seen");
        let cut = "[...document.querySelectorAll('.cards td')].filter(it => it.scrollWidth > it.clientWidth + 1).length";
        assert_eq!(browser.evaluate(cut), json!(0), "{width}");
        let effect = "Math.min(...[...document.querySelectorAll('td[data-name=Effect] span')].map(it => it.parentElement.clientWidth))";
        let effect = browser.evaluate(effect);
        assert!(effect.as_f64().is_some_and(|wide| wide >= 120.0), "{width}: {effect}");
        // The axis of latency has a label for every step, as far as there is room.
        let labels = "window.panels.chart.getModel().queryComponents({ mainType: 'yAxis' }).find(it => it.axis.scale.type === 'log').axis.getViewLabels().length";
        let labels = browser.evaluate(labels);
        assert!(labels.as_u64().is_some_and(|number| number >= 3), "{width}: {labels}");
    }
}

#[test]
#[ignore = "needs Chromium"]
fn keys_that_are_missing_are_named_with_who_wrote_them() {
    let mut browser = Browser::start();
    let runs = tempfile::tempdir().expect("a directory");
    let history = format!(
        "{HEADER}\n{}\n",
        [
            r#"{"index":0,"time":1000000,"process":3,"type":"invoke","f":"put","key":"a<b>","value":"v1"}"#,
            r#"{"index":1,"time":2000000,"process":3,"type":"ok","f":"put","key":"a<b>","value":"v1"}"#,
            r#"{"index":2,"time":3000000,"process":4,"type":"invoke","f":"get","key":"a<b>","value":null}"#,
            r#"{"index":3,"time":4000000,"process":4,"type":"ok","f":"get","key":"a<b>","value":"v1"}"#,
            r#"{"index":4,"time":5000000,"process":5,"type":"invoke","f":"scan","key":null,"value":{"start":"a","end":"z","limit":10,"reverse":false,"key_only":true}}"#,
            r#"{"index":5,"time":6000000,"process":5,"type":"ok","f":"scan","key":null,"value":[]}"#,
        ]
        .join("\n")
    );
    let page = report(runs.path(), "missing", &history);
    browser.open(&format!("file://{}", page.display()), 1280, false);
    let text = browser.evaluate("document.querySelector('main').innerText");
    let text = text.as_str().expect("a text");
    assert!(text.contains("keys missing or unexpected"), "{text}");
    let row = browser.evaluate("[...document.querySelectorAll('td')].find(it => it.textContent === 'missing').parentElement.innerText");
    let row = row.as_str().expect("a row");
    for part in ["a<b>", "client 3: put v1, at 0.002 s", "client 4, at 0.004 s"] {
        assert!(row.contains(part), "{part}: {row}");
    }
}

#[test]
#[ignore = "needs Chromium"]
fn panels_are_hovered_over_and_zoomed_together() {
    let mut browser = Browser::start();
    let runs = tempfile::tempdir().expect("a directory");
    let page = report(runs.path(), "zoom", &busy(60_000, false));
    browser.open(&format!("file://{}", page.display()), 1280, false);
    browser.wait_for("!!window.panels");
    // The middle of the second panel; the first one may be low.
    browser.evaluate("document.querySelector('#panels').scrollIntoView()");
    let place = browser.evaluate(
        "(() => { const box = document.querySelector('#panels .canvas').getBoundingClientRect(), \
         grid = window.panels.chart.getModel().getComponent('grid', 1).coordinateSystem.getRect(); \
         return [box.left + grid.x + grid.width / 2, box.top + grid.y + grid.height / 2]; })()",
    );
    let (x, y) = (place[0].as_f64().expect("a number"), place[1].as_f64().expect("a number"));
    browser.point_at(x, y);
    browser.wait_for("/^[0-9.]+ s/.test(document.getElementById('cursor').textContent)");
    // The keyboard does the same.
    let before = browser.evaluate("document.getElementById('cursor').textContent");
    browser.evaluate("document.querySelector('#panels .canvas').dispatchEvent(new KeyboardEvent('keydown', {key: 'ArrowRight', bubbles: true}))");
    assert_ne!(browser.evaluate("document.getElementById('cursor').textContent"), before);
    let extents = "JSON.stringify(window.panels.chart.getModel().queryComponents({mainType:'xAxis'}).map(a => a.axis.scale.getExtent().map(Math.round)))";
    let whole = browser.evaluate(extents);
    browser.evaluate("document.querySelector('#panels .canvas').dispatchEvent(new KeyboardEvent('keydown', {key: '+', bubbles: true}))");
    browser.wait_for(&format!("{extents} !== {}", json!(whole)));
    let zoomed = browser.evaluate(extents);
    let zoomed: Vec<[i64; 2]> =
        serde_json::from_str(zoomed.as_str().expect("text")).expect("extents");
    assert!(zoomed.iter().all(|extent| *extent == zoomed[0]), "{zoomed:?}");
    browser.evaluate("[...document.querySelectorAll('#zoom button')].at(-1).click()");
    browser.wait_for(&format!("{extents} === {}", json!(whole)));
}
