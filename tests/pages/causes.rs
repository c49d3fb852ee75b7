//! From the verdict to the cause, by mouse and keyboard, for each kind of history.

use super::reader::Reader;
use crate::place::Place;
use std::fs;

/// Opens a simulation that stops at the first wrong response of a defect.
pub fn with_defect(defect: &str) -> Reader {
    let flags = "--nemesis pause-two --time 60 --seed 1 --keys 200 --client direct --rate 200";
    Reader::after(&format!("simulate {flags} --fail-fast --defect {defect}"), 1)
}

/// Checks that the page opens at the example's wrong response. Returns the store that gave it.
fn opening(reader: &mut Reader) -> String {
    reader.unfold();
    let example = reader.text(".example .marked a");
    reader.sees("#step.wrong h3", example.trim_start_matches("✗ "));
    reader.assert_step_is_listed();
    reader.fact("Store").split([',', ' ']).next().expect("a store").to_owned()
}

#[test]
#[ignore = "needs Chromium and npm"]
fn a_stale_read_leads_to_the_paused_leader() {
    let mut reader = with_defect("stale-read");
    let (store, stale) = (opening(&mut reader), reader.fact("Response"));
    reader.sees("#replicas .current", "deposed leader");
    reader.sees("#step", "Wrong response 1 of");
    reader.press("v");
    reader.sees("#step", "Wrong response 2 of");
    reader.assert_step_is_listed();
    reader.press("V");
    reader.press("w");
    assert_eq!(stale.split(' ').next(), Some(&*reader.fact("State after")));
    reader.assert_step_is_listed();
    reader.click(".example .marked a");
    reader.press("E");
    reader.sees("#step h3", "was elected");
    reader.sees("#log .current", "became leader");
    reader.sees("#replicas", "paused");
    reader.press("F");
    reader.sees("#step h3", &format!("{store} was paused"));
    // Each event of the explanation leads to itself, and not to an operation of the same moment.
    let links =
        "[...document.querySelectorAll('.happenings a')].map(it => [it.href, it.textContent])";
    for link in reader.browser.evaluate(links).as_array().expect("links") {
        reader
            .browser
            .evaluate(&format!("location.href = {}; new Promise(requestAnimationFrame)", link[0]));
        let title = reader.text("#step h3");
        assert!(link[1].as_str().expect("a text").contains(&title), "{link}: {title}");
    }
    reader.open(&reader.url("#bug=old-value"));
    reader.sees("#linked-bug", "This link leads to old-value");
    reader.sees("#step", "Wrong response");
    reader.finish("stale-read");
}

#[test]
#[ignore = "needs Chromium and npm"]
fn lost_keys_lead_to_the_snapshot() {
    let mut reader = with_defect("forgetful-snapshot");
    reader.sees(".verdict", "1 key was lost");
    let (store, allowed) = (opening(&mut reader), reader.fact("Allowed"));
    reader.click("[data-fact='Last write'] a");
    assert_eq!(allowed.split(" or ").next(), Some(&*reader.fact("State after")));
    reader.assert_step_is_listed();
    reader.click(".happenings .marked a");
    reader.sees("#step h3", &format!("{store} applied a snapshot"));
    reader.sees("#log .current", "apply snapshot");
    reader.press("e");
    reader.sees("#step h3", &format!("{store} was elected"));
    reader.finish("lost-keys");
}

#[test]
#[ignore = "needs Chromium and npm"]
fn the_edges_of_a_cycle_lead_back_to_its_first_transaction() {
    let mut reader = Reader::after(
        "simulate --workload bank --txn-mode optimistic --defect conflict-unchecked --nemesis none \
         --stores 3 --time 1 --rate 100 --keys 3 --seed 2",
        1,
    );
    reader.assert_step_is_listed();
    let first = reader.fact("Response");
    for (kind, is_back) in [("rw on", false), ("ww on", true)] {
        reader.sees("#step .own", kind);
        reader.click("#step .own a");
        assert_eq!(reader.fact("Response") == first, is_back);
    }
    let read = reader.text("#step table .current td:nth-child(2)");
    reader.click("#step table .current td:last-child a");
    reader.sees("#step table .current", &read.replace("read → ", "write "));
    let verdict = reader.place.verdict_json();
    reader.assert_marks_are_those_of(&verdict);
    reader.finish("cycle");
}

#[test]
#[ignore = "needs Chromium and npm"]
fn a_jepsen_history_with_repeated_values_has_states() {
    let calls = [("write", 1), ("write", 2), ("read", 2), ("write", 1), ("write", 3), ("read", 1)];
    let lines = (0..12).map(|line| {
        let ((f, value), kind) = (calls[line / 2], ["invoke", "ok"][line % 2]);
        let (process, time) = (line / 2 % 3, (line + 1) * 1_000_000);
        format!("{{:process {process} :type :{kind} :f :{f} :value {value} :time {time}}}")
    });
    let place = Place::new();
    fs::write(place.at("h.edn"), lines.collect::<Vec<_>>().join("\n")).expect("written");
    let said = place.expect("replay h.edn", 65).split_whitespace().collect::<Vec<_>>().join(" ");
    assert!(said.contains("jepsen-tikv report h.edn --open"), "{said}");
    let mut reader = Reader::of(place, "h.edn");
    opening(&mut reader);
    assert_eq!(["Response", "Allowed"].map(|it| reader.fact(it)), ["1", "3"]);
    for states in [["1", "3"], ["2", "1"], ["2", "2"], ["1", "2"], ["nothing", "1"]] {
        reader.press("ArrowLeft");
        assert_eq!(["State before", "State after"].map(|it| reader.fact(it)), states);
        reader.assert_step_is_listed();
    }
    reader.finish("jepsen");
}

/// The archive is a run of TiKV 8.5.7, changed so that a leader's lease never ends. Its logs
/// lack the lines that describe the machine.
#[test]
#[ignore = "needs Chromium and npm"]
fn a_recorded_run_of_tikv_leads_to_its_election() {
    let place = Place::new();
    fs::write(place.at("tikv.zip"), include_bytes!("fixtures/tikv.zip")).expect("written");
    let mut reader = Reader::of(place, "tikv.zip");
    let store = opening(&mut reader);
    reader.sees(".failure", &format!("the evidence points to {store}"));
    reader.click("[data-fact='Last write'] a");
    assert!(!reader.fact("Store").starts_with(&format!("{store},")));
    reader.assert_step_is_listed();
    reader.click("[aria-label='Previous election']");
    reader.sees("#log .current", "became leader at term");
    reader.click("[aria-label='Previous fault']");
    reader.sees("#step h3", &format!("{store} was paused"));
    reader.finish("tikv");
}

#[test]
#[ignore = "needs Chromium and npm"]
fn an_episode_is_stepped_through() {
    let flags = "--defect secondary-commits-early --time 120 --fail-fast --seed 1";
    let mut reader = Reader::after(&format!("test --interleave {flags}"), 1);
    let verdict = reader.place.verdict_json();
    reader.click("[data-tab=findings]");
    reader.click("#tab-findings li a");
    for row in verdict["interleavings"]["findings"][0]["sequence"].as_array().expect("rows") {
        for text in ["request", "response", "remark"].iter().filter_map(|it| row[it].as_str()) {
            reader.sees("#step", text);
        }
        reader.press("ArrowRight");
    }
    let finding = &verdict["interleavings"]["findings"][0];
    reader.open(&reader.url(&format!("#bug=episode-{}", finding["number"])));
    reader.sees("#linked-bug", finding["sentence"].as_str().expect("a sentence"));
    assert_eq!(reader.string("document.getElementById('episode').value"), "1");
    reader.open(&reader.url("#bug=absent"));
    reader.sees("#linked-bug", "no finding named absent");
    reader.finish("episode");
}
