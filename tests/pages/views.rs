//! Selecting, zooming and linking in the explorer.

use super::{
    axe,
    causes::with_defect,
    reader::{READY, Reader},
};
use serde_json::json;

fn valid_run() -> Reader {
    let flags = "--time 8 --seed 1 --keys 20 --rate 40 --client direct";
    Reader::after(&format!("simulate --nemesis pause-leader --nemesis-interval 1 {flags}"), 0)
}

#[test]
#[ignore = "needs Chromium and npm"]
fn any_part_of_a_valid_run_can_be_selected() {
    let mut reader = valid_run();
    assert!(!reader.fact("Faults").is_empty(), "it opens at the first fault");
    reader.open(&reader.url("#from=0"));
    let (key, value) = (reader.fact("Key"), reader.fact("State after"));
    let all = reader.listed("");
    let invoked = |rows: &[String]| {
        rows.iter().filter(|it| it.contains(" client ") && it.contains(" invoke ")).count()
    };
    let selected = |reader: &mut Reader| {
        let title = reader.text("#operations h3").replace(',', "");
        title.split(' ').next().and_then(|it| it.parse::<usize>().ok()).expect("a count")
    };
    assert_eq!(selected(&mut reader), invoked(&all));
    reader.enter("client", "1,2");
    assert_eq!(selected(&mut reader), invoked(&reader.listed("--client 1,2")));
    reader.click("[data-move=clear]");
    reader.enter("value", &value);
    assert_eq!(reader.fact("Key"), key);
    reader.press("k");
    for _ in 0..4 {
        let (after, place) = (reader.fact("State after"), reader.fact("Order"));
        reader.press("]");
        assert_ne!(reader.fact("Order"), place);
        assert_eq!(reader.fact("State before"), after);
        reader.assert_step_is_listed();
    }
    reader.click("[data-move=clear]");
    let store = reader.text("#replicas .current td");
    let region = reader.text("#replicas h3").replace("Replicas of region ", "");
    reader.enter("region", &region);
    reader.enter("store", &store);
    assert!((1..invoked(&all)).contains(&selected(&mut reader)));
    reader.sees("#log h3", &store);
    for range in ["a..b", "17..16"] {
        reader.enter("at", range);
        reader.sees("#notice", "Time takes a number or a range");
    }
    let url = reader.url("");
    reader.browser.open("about:blank", 320, false);
    reader.browser.open(&url, 320, false);
    reader.browser.wait_for(READY);
    let edges = "[...document.querySelectorAll('.moves button')].map(it => it.getBoundingClientRect().right)";
    let edge = reader.browser.evaluate(&format!("Math.max(...{edges})"));
    assert!(edge.as_f64().is_some_and(|edge| edge <= 320.0), "a button ends at {edge}");
    reader.open(&url);
    reader.enter("key", "no such key");
    reader.sees("#notice", "No operation matches");
    reader.finish("valid-run");
}

#[test]
#[ignore = "needs Chromium"]
fn a_view_survives_a_reload_and_the_back_button() {
    let mut reader = valid_run();
    let shown = "document.getElementById('explorer').innerText.replace(\
        document.getElementById('hover').innerText, '') + document.getElementById('lanes').toDataURL()";
    reader.enter("at", "1..2");
    reader.press("ArrowRight");
    let unzoomed = reader.string(shown);
    reader.drag("#lanes", 0.2, 0.4);
    let (url, zoomed) = (reader.string("location.href"), reader.string(shown));
    assert!(zoomed != unzoomed, "{url}");
    reader.browser.evaluate("history.back()");
    reader.browser.wait_for(&format!("{shown} === {}", json!(unzoomed)));
    reader.open(&url);
    assert!(reader.string(shown) == zoomed, "{url}");

    let (key, time) = (reader.fact("Key"), reader.fact("Time"));
    let at = time.split(' ').next().expect("a time");
    reader.open(&reader.url(&format!("#key={key}&at={at}")));
    reader.sees("[data-fact=Time]", at);
    // Without a PATH, no browser is started.
    let flags = format!("report --key {} --during {at}..{at} --open", &key[3..]);
    let output = reader.place.command(&flags).env("PATH", "").output().expect("it runs");
    let url = String::from_utf8(output.stdout).expect("text");
    assert!(url.contains(&format!("#key={key}&from=")), "{url}");
    reader.open(url.trim());
    reader.sees("[data-fact=Time]", at);
}

#[test]
#[ignore = "needs Chromium and npm"]
fn the_other_sections_are_one_click_away_and_the_example_needs_no_script() {
    let mut reader = with_defect("stale-read");
    for (tab, part) in
        [("faults", "Errors"), ("goals", "Checks"), ("settings", "Seed"), ("charts", "reads")]
    {
        reader.click(&format!("[data-tab={tab}]"));
        reader.sees(&format!("#tab-{tab}:not([hidden])"), part);
        axe::assert_accessible(&mut reader.browser, tab);
    }
    // A second canvas, for hovering, would keep the curves from before the zoom.
    reader.drag("#panels .canvas", 0.8, 0.95);
    reader.browser.wait_for("window.panels.extent()[0] > 1");
    assert_eq!(reader.browser.evaluate("document.querySelectorAll('#panels canvas').length"), 1);

    reader.click("[data-tab=explorer]");
    reader.unfold();
    let (url, verdict) = (reader.url(""), reader.text(".verdict"));
    reader.browser.call("Emulation.setScriptExecutionDisabled", json!({ "value": true }));
    reader.browser.open(&url, 1400, false);
    reader.sees("main", "The explorer needs JavaScript");
    reader.sees(".example", "✗ get");
    assert_eq!(reader.text(".verdict"), verdict);
}
