//! What the explorer shows at a glance: its panes, and the labels of its plots.

use super::reader::Reader;
use crate::place::Place;
use serde_json::{Value, json};
use std::fs;

/// Draws the plots again, and returns each text with its extent.
const LABELS: &str = "(() => {
    const [all, pen] = [[], CanvasRenderingContext2D.prototype], { fillText } = pen;
    pen.fillText = function (text, left, y, room = Infinity) {
        const right = left + Math.min(room, this.measureText(text).width);
        all.push({ plot: this.canvas.id, text, left, right, y });
    };
    dispatchEvent(new Event('resize'));
    pen.fillText = fillText;
    dispatchEvent(new Event('resize'));
    return all;
})()";

impl Reader {
    /// The texts of the lanes. Asserts that none of either plot covers another.
    pub fn labels(&mut self) -> Vec<String> {
        let all = self.browser.evaluate(LABELS);
        let all = all.as_array().expect("labels");
        let extent = |it: &Value| ["left", "right", "y"].map(|of| it[of].as_f64().expect(of));
        for (at, one) in all.iter().enumerate() {
            for other in all[..at].iter().filter(|it| it["plot"] == one["plot"]) {
                let ([left, right, y], [from, to, level]) = (extent(one), extent(other));
                assert!(right <= from || to <= left || (y - level).abs() >= 12.0, "{one} {other}");
            }
        }
        let lanes = all.iter().filter(|it| it["plot"] == "lanes");
        lanes.map(|it| it["text"].as_str().expect("a text").to_owned()).collect()
    }

    /// Asserts that the panes are in view, and that the lanes name a wrong response and its cause.
    pub fn assert_one_screen(&mut self) {
        let outside = self.browser.evaluate(
            "['lanes', 'step', 'log'].filter(id => (it => it.top < 0 || it.bottom > innerHeight)\
             (document.getElementById(id).getBoundingClientRect()))",
        );
        assert_eq!(outside, json!([]));
        let labels = self.labels();
        let is_marked = labels.iter().any(|it| it.starts_with(['✗', '?']));
        assert_eq!(is_marked, !self.text("#step.wrong").is_empty(), "{labels:?}");
        let cause = self.string("document.querySelector('.yielding .happenings .marked a')?.text");
        let cause = cause.trim_start_matches("▸ ");
        assert!(labels.iter().any(|it| it.contains(cause)), "{cause}: {labels:?}");
    }

    /// Opens the example and the events, if they gave way to the panes.
    pub fn unfold(&mut self) {
        if !self.text(".yielding:not([open])").is_empty() {
            self.click(".yielding > summary");
        }
    }
}

#[test]
#[ignore = "needs Chromium"]
fn both_sides_of_a_conflict_are_shown_with_times_since_1970() {
    let events = [
        (0, "invoke", "write", 1),
        (0, "ok", "write", 1),
        (0, "invoke", "write", 1),
        (0, "info", "write", 1),
        (1, "invoke", "write", 2),
        (1, "ok", "write", 2),
        (2, "invoke", "read", 1),
        (2, "ok", "read", 1),
        (3, "invoke", "read", 2),
        (3, "ok", "read", 2),
    ];
    let lines = events.iter().zip(0_u64..).map(|((process, kind, f, value), at)| {
        let time = 1_767_225_600_000_000_000 + at * 50_000;
        format!("{{:process {process} :type :{kind} :f :{f} :value {value} :time {time}}}")
    });
    let place = Place::new();
    fs::write(place.at("h.edn"), lines.collect::<Vec<_>>().join("\n")).expect("written");
    let mut reader = Reader::of(place, "h.edn");
    reader.assert_one_screen();
    let labels = reader.labels();
    for text in ["? get → 1", "? get → 2", "put 1 (unknown)"] {
        assert!(labels.iter().any(|it| it == text), "{text}: {labels:?}");
    }
    reader.sees("[data-fact='Depends on']", "put 1 (unknown)");
    reader.click("[data-fact='Other side'] a");
    reader.sees("[data-fact='Other side']", "get → 2");
    assert_eq!(reader.listed("").iter().filter(|it| it.contains(" WRONG? ")).count(), 2);
}
