//! A person at a report: clicks, keys, and what the explorer shows in return.

use super::{Browser, axe, look};
use crate::place::Place;
use serde_json::{Value, json};
use std::{collections::BTreeSet, path::PathBuf};

/// True once the explorer has started.
pub const READY: &str = "document.getElementById('explorer')?.hidden === false";

pub struct Reader {
    pub browser: Browser,
    pub place: Place,
    /// The run or history, as a command names it.
    run: &'static str,
    page: PathBuf,
}

impl Reader {
    /// Runs a command that ends with this exit code, and opens its run.
    pub fn after(command: &str, code: i32) -> Self {
        let place = Place::new();
        place.expect(command, code);
        Self::of(place, "runs/latest")
    }

    /// Writes the page of a run or history, and opens it.
    pub fn of(place: Place, run: &'static str) -> Self {
        let said = place.expect(&format!("-q report {run}"), 0);
        let page = place.at(said.lines().find(|it| it.contains("report.html")).expect("a path"));
        let mut reader = Self { browser: Browser::start(), place, run, page };
        reader.open(&reader.url(""));
        reader
    }

    pub fn url(&self, fragment: &str) -> String {
        format!("file://{}{fragment}", self.page.canonicalize().expect("a page").display())
    }

    /// Loads a URL anew.
    pub fn open(&mut self, url: &str) {
        self.browser.open("about:blank", 1400, false);
        self.browser.open(url, 1400, false);
        self.browser.wait_for(READY);
    }

    pub fn string(&mut self, expression: &str) -> String {
        self.browser.evaluate(expression).as_str().unwrap_or_default().to_owned()
    }

    /// The visible text of the first such element, or nothing.
    pub fn text(&mut self, selector: &str) -> String {
        self.string(&format!("document.querySelector({})?.innerText", json!(selector)))
    }

    /// A line of the current step.
    pub fn fact(&mut self, name: &str) -> String {
        self.text(&format!("[data-fact='{name}']"))
    }

    #[track_caller]
    pub fn sees(&mut self, selector: &str, part: &str) {
        let text = self.text(selector);
        assert!(!part.is_empty() && text.contains(part), "{selector} lacks {part:?}: {text}");
    }

    pub fn click(&mut self, selector: &str) {
        self.drag(selector, 0.5, 0.5);
    }

    /// Drags across the top of an element, between two fractions of its width.
    pub fn drag(&mut self, selector: &str, from: f64, to: f64) {
        let found = self.browser.evaluate(&format!(
            "(it => (it.scrollIntoView(), it.getClientRects()[0].toJSON()))\
             (document.querySelector({}))",
            json!(selector)
        ));
        let [x, y, width, height] =
            ["x", "y", "width", "height"].map(|name| found[name].as_f64().expect("a box"));
        for (kind, part) in [("Moved", from), ("Pressed", from), ("Moved", to), ("Released", to)] {
            let event = json!({ "type": format!("mouse{kind}"), "button": "left", "clickCount": 1,
                "x": x + width * part, "y": y + (height / 2.0).min(100.0) });
            self.browser.call("Input.dispatchMouseEvent", event);
        }
        self.browser.evaluate("new Promise(requestAnimationFrame)");
    }

    pub fn press(&mut self, key: &str) {
        for kind in ["keyDown", "keyUp"] {
            self.browser.call("Input.dispatchKeyEvent", json!({ "type": kind, "key": key }));
        }
    }

    /// Replaces the text of a field.
    pub fn enter(&mut self, field: &str, text: &str) {
        self.browser.evaluate(&format!(
            "(it => (it.focus(), it.select()))(document.getElementById('by-{field}'))"
        ));
        self.browser.call("Input.insertText", json!({ "text": text }));
        self.press("Enter");
    }

    /// The rows of `report --list` with these flags, with single spaces.
    pub fn listed(&self, flags: &str) -> Vec<String> {
        let said = self.place.expect(format!("report {} --list {flags}", self.run).trim(), 0);
        said.lines().map(|it| it.split_whitespace().collect::<Vec<_>>().join(" ")).collect()
    }

    /// Asserts that the listing has the step's times, client, store and mark, and a get's values.
    pub fn assert_step_is_listed(&mut self) {
        let [key, time, request, response, store, allowed] =
            ["Key", "Time", "Request", "Response", "Store", "Allowed"].map(|it| self.fact(it));
        let (step, title) = (self.text("#step"), self.text("#step h3"));
        let (client, times) = (title.split(':').next().expect("a client"), time.split(' '));
        let (rows, times) = (self.listed(&format!("--key {key}")), times.collect::<Vec<_>>());
        let row = |time: &str, is_invocation: bool| {
            let is_it = |it: &String| {
                it.starts_with(&format!("{time} {client} "))
                    && it.contains(" invoke ") == is_invocation
            };
            rows.iter().position(is_it).unwrap_or_else(|| panic!("{step}\n{rows:#?}"))
        };
        let (begun, ended) = (row(times[0], true), row(times[3], false));
        let mark = rows[ended].split_once(" WRONG").map(|it| it.1);
        let both = format!("{step}\n{}\n{mark:?}", rows[ended]);
        assert!(rows[begun].contains(request.split(' ').next().expect("a name")), "{both}");
        assert_eq!(mark.is_some(), step.starts_with(['✗', '?']), "{both}");
        if rows[ended].contains(" ok ") {
            assert!(rows[ended].contains(store.split([',', ' ']).next().unwrap_or("")), "{both}");
            assert!(request != "get" || rows[ended].contains(&format!("→ {response}")), "{both}");
        }
        let expected = allowed.split(" or ").next().unwrap_or_default();
        assert!(mark.is_none_or(|it| it.contains(expected)), "{both}");
    }

    /// Steps through all wrong responses, and asserts that they are the verdict's wrong transactions,
    /// each at the key that the verdict names.
    pub fn assert_marks_are_those_of(&mut self, verdict: &Value) {
        let named = verdict["explanations"][0]["wrong-transactions"].as_array().expect("a list");
        let named = named.iter().map(|it| (it["operation"].to_string(), it["key"].as_str()));
        let named: BTreeSet<_> =
            named.map(|(event, key)| (event, key.expect("a key").to_owned())).collect();
        self.open(&self.url("#at=0"));
        let mut marked = BTreeSet::new();
        let is_last = "document.querySelector('[aria-label=\"Next violation\"]').ariaDisabled";
        while self.string(is_last) == "false" {
            self.press("v");
            let event = self.string("new URLSearchParams(location.hash.slice(1)).get('op')");
            assert!(marked.insert((event, self.fact("Key"))), "{marked:?}");
        }
        assert_eq!(marked, named);
    }

    /// Checks the console, and then the page as it opens, at each width.
    pub fn finish(mut self, name: &str) {
        let url = self.url("");
        self.click("#theme");
        self.sees("#theme", "Light");
        self.browser.evaluate("localStorage.clear()");
        assert_eq!(self.browser.complaints(&url), Vec::<String>::new());
        axe::assert_accessible(&mut self.browser, name);
        look(&mut self.browser, &self.page.canonicalize().expect("a page"), name);
        axe::assert_accessible(&mut self.browser, name);
        self.labels();
        self.open(&url);
        self.assert_one_screen();
    }
}
