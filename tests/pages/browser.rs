//! A headless Chromium, spoken to in the `DevTools` protocol over a pipe: no driver, no port, no
//! further dependency.
//!
//! In: a page's address. Out: what its scripts answer, its console, what it asked the network for,
//! pictures of it.

use base64::{Engine as _, engine::general_purpose::STANDARD};
use serde_json::{Value, json};
use std::{
    io::{BufRead, BufReader, Write},
    path::Path,
    process::{Child, ChildStdin, Command, Stdio},
    sync::mpsc::{Receiver, channel},
    time::{Duration, Instant},
};

/// A browser that does not answer for so long is stuck; the machine may be busy.
const PATIENCE: Duration = Duration::from_secs(90);
/// Chromium may lose what it is asked to evaluate while a document is replaced by another one, so a
/// condition that is not answered is asked about again.
const ASK_AGAIN: Duration = Duration::from_secs(10);

/// A browser with one page.
pub struct Browser {
    child: Child,
    input: ChildStdin,
    answers: Receiver<Value>,
    session: String,
    next: u64,
    events: Vec<Value>,
    _profile: tempfile::TempDir,
}

impl Browser {
    /// Starts one.
    pub fn start() -> Self {
        let names = ["chromium", "chromium-browser", "google-chrome"];
        let exists = |name: &&str| {
            let version = Command::new(name).arg("--version").stderr(Stdio::null()).output();
            version.is_ok_and(|output| output.status.success())
        };
        let name = names.into_iter().find(exists).expect("this test needs Chromium");
        let profile = tempfile::tempdir().expect("a directory");
        // The pipe is at the descriptors 3 and 4, which a shell can put there.
        let line = format!(
            "exec {name} --headless --no-sandbox --disable-gpu --disable-quic --no-first-run --disable-background-networking \
             --disable-component-update --disable-sync --disable-dev-shm-usage --hide-scrollbars \
             --user-data-dir='{}' --remote-debugging-pipe about:blank 3<&0 4>&1 1>&2",
            profile.path().display()
        );
        let mut child = Command::new("sh")
            .args(["-c", &line])
            .stdin(Stdio::piped())
            .stdout(Stdio::piped())
            .stderr(Stdio::null())
            .spawn()
            .expect("sh starts");
        let input = child.stdin.take().expect("piped");
        let mut output = BufReader::new(child.stdout.take().expect("piped"));
        let (sender, answers) = channel();
        std::thread::spawn(move || {
            let mut message = Vec::new();
            while output.read_until(0, &mut message).is_ok_and(|length| length > 0) {
                message.pop();
                let answer = serde_json::from_slice(&message).expect("JSON");
                if sender.send(answer).is_err() {
                    return;
                }
                message.clear();
            }
        });
        let mut browser = Self {
            child,
            input,
            answers,
            session: String::new(),
            next: 0,
            events: Vec::new(),
            _profile: profile,
        };
        let targets = browser.call("Target.getTargets", json!({}));
        let targets = targets["targetInfos"].as_array().expect("targets").clone();
        let page = targets.iter().find(|target| target["type"] == "page").expect("a page");
        let attached = browser.call(
            "Target.attachToTarget",
            json!({ "targetId": page["targetId"], "flatten": true }),
        );
        attached["sessionId"].as_str().expect("a session").clone_into(&mut browser.session);
        for domain in ["Page", "Runtime", "Network", "Log", "Debugger"] {
            browser.call(&format!("{domain}.enable"), json!({}));
        }
        browser.call("Page.setLifecycleEventsEnabled", json!({ "enabled": true }));
        browser
    }

    /// Says something, and waits for the answer.
    #[allow(clippy::needless_pass_by_value, reason = "every caller makes them on the spot")]
    pub fn call(&mut self, method: &str, params: Value) -> Value {
        let answer = self.ask(method, &params, PATIENCE).unwrap_or_else(|| {
            panic!("the browser does not answer {method}; it told {}", self.last_events())
        });
        assert!(answer["error"].is_null(), "{method}: {}", answer["error"]);
        answer["result"].clone()
    }

    /// Says something. Returns the answer, or `None` if none comes in time.
    fn ask(&mut self, method: &str, params: &Value, patience: Duration) -> Option<Value> {
        self.next += 1;
        let mut message = json!({ "id": self.next, "method": method, "params": params });
        if !self.session.is_empty() {
            message["sessionId"] = json!(self.session);
        }
        self.input.write_all(message.to_string().as_bytes()).expect("the browser listens");
        self.input.write_all(&[0]).expect("the browser listens");
        let until = Instant::now() + patience;
        loop {
            let left = until.saturating_duration_since(Instant::now());
            let answer = self.answers.recv_timeout(left).ok()?;
            if answer["id"] == json!(self.next) {
                return Some(answer);
            }
            self.events.push(answer);
        }
    }

    /// Returns what a page is busy with that does not answer: its calls, the innermost first.
    fn busy_with(&mut self) -> String {
        let _ = self.ask("Debugger.pause", &json!({}), ASK_AGAIN);
        let is_paused = |event: &&Value| event["method"] == "Debugger.paused";
        let until = Instant::now() + ASK_AGAIN;
        while !self.events.iter().any(|event| is_paused(&event)) {
            let left = until.saturating_duration_since(Instant::now());
            let Ok(event) = self.answers.recv_timeout(left) else {
                return format!("no script; the browser told {}", self.last_events());
            };
            self.events.push(event);
        }
        let paused = self.events.iter().find(is_paused).expect("it was found");
        let frames = paused["params"]["callFrames"].as_array().into_iter().flatten();
        let frames = frames.map(|frame| {
            let place = &frame["location"];
            format!("{} {}:{}", frame["functionName"], place["lineNumber"], place["columnNumber"])
        });
        frames.collect::<Vec<_>>().join(", ")
    }

    /// Returns the names of what the browser told last, for a message about its silence.
    fn last_events(&self) -> String {
        let events = self.events.iter().rev().take(20).map(|event| {
            let name = event["params"]["name"].as_str().unwrap_or_default();
            format!("{} {name}", event["method"].as_str().unwrap_or("an answer"))
        });
        events.collect::<Vec<_>>().join(", before that ")
    }

    /// Opens a page in a window of that width and waits until its scripts have run.
    pub fn open(&mut self, url: &str, width: u32, dark: bool) {
        self.events.clear();
        let size =
            json!({ "width": width, "height": 900, "deviceScaleFactor": 1, "mobile": width < 600 });
        self.call("Emulation.setDeviceMetricsOverride", size);
        let scheme = if dark { "dark" } else { "light" };
        let media = json!({ "features": [{ "name": "prefers-color-scheme", "value": scheme }] });
        self.call("Emulation.setEmulatedMedia", media);
        let navigation = self.call("Page.navigate", json!({ "url": url }));
        assert!(navigation["errorText"].is_null(), "{url}: {}", navigation["errorText"]);
        let loaded = |event: &Value| {
            event["method"] == "Page.lifecycleEvent"
                && event["params"]["name"] == "load"
                && event["params"]["loaderId"] == navigation["loaderId"]
        };
        while !self.events.iter().any(loaded) {
            let event = self.answers.recv_timeout(PATIENCE).unwrap_or_else(|_| {
                panic!("{url} does not load; the browser told {}", self.last_events())
            });
            self.events.push(event);
        }
    }

    /// Returns the value of an expression.
    pub fn evaluate(&mut self, expression: &str) -> Value {
        let params =
            json!({ "expression": expression, "returnByValue": true, "awaitPromise": true });
        let answer = self.call("Runtime.evaluate", params);
        assert!(
            answer["exceptionDetails"].is_null(),
            "{expression}: {}",
            answer["exceptionDetails"]
        );
        answer["result"]["value"].clone()
    }

    /// Waits until an expression is true, on this page or on the one that replaces it.
    pub fn wait_for(&mut self, expression: &str) {
        let until = Instant::now() + PATIENCE;
        let params =
            json!({ "expression": expression, "returnByValue": true, "awaitPromise": true });
        loop {
            let answer = self.ask("Runtime.evaluate", &params, ASK_AGAIN).unwrap_or_default();
            let answer = &answer["result"];
            let thrown = &answer["exceptionDetails"];
            assert!(thrown.is_null(), "{expression}: {thrown}");
            if answer["result"]["value"] == json!(true) {
                return;
            }
            assert!(
                Instant::now() < until,
                "never true: {expression}; the page is busy with {}",
                self.busy_with()
            );
            std::thread::sleep(Duration::from_millis(50));
        }
    }

    /// Moves the mouse.
    pub fn point_at(&mut self, x: f64, y: f64) {
        let params = json!({ "type": "mouseMoved", "x": x, "y": y, "button": "none" });
        self.call("Input.dispatchMouseEvent", params);
    }

    /// Errors on the console, and everything that was asked of the network but for what begins like
    /// `own`.
    pub fn complaints(&mut self, own: &str) -> Vec<String> {
        self.evaluate("1");
        let events = self.events.iter().filter_map(|event| {
            let params = &event["params"];
            match event["method"].as_str()? {
                "Runtime.exceptionThrown" => Some(params["exceptionDetails"].to_string()),
                "Runtime.consoleAPICalled" if params["type"] == "error" => {
                    Some(params["args"].to_string())
                }
                "Log.entryAdded" if params["entry"]["level"] == "error" => {
                    Some(params["entry"].to_string())
                }
                "Network.requestWillBeSent" => {
                    let url = params["request"]["url"].as_str()?;
                    // The browser writes a file's name in its own way.
                    let is_own = url.starts_with(own)
                        || (own.starts_with("file:") && url.ends_with("/report.html"));
                    (!is_own && !url.starts_with("data:")).then(|| format!("asked for {url}"))
                }
                _ => None,
            }
        });
        events.collect()
    }

    /// Saves a picture of a part of the page, from the upper edge of an element on.
    #[allow(dead_code, reason = "only tests/screenshots.rs uses it")]
    pub fn clip(&mut self, selector: &str, width: u32, height: u32, path: &Path) {
        let edge = format!(
            "document.querySelector('{selector}').getBoundingClientRect().top + window.scrollY"
        );
        self.whole(width);
        let y = (self.evaluate(&edge).as_f64().expect("an edge") - 8.0).max(0.0);
        let rest =
            self.evaluate("document.documentElement.scrollHeight").as_f64().unwrap_or(0.0) - y;
        let height = f64::from(height).min(rest);
        self.capture(json!({ "format": "png", "clip": { "x": 0, "y": y, "width": width, "height": height, "scale": 1 } }), path);
    }

    /// Makes the window as high as its page, and waits until that is drawn.
    fn whole(&mut self, width: u32) {
        let height =
            self.evaluate("document.documentElement.scrollHeight").as_f64().unwrap_or(900.0);
        let size = json!({ "width": width, "height": height.min(12_000.0), "deviceScaleFactor": 1, "mobile": width < 600 });
        self.call("Emulation.setDeviceMetricsOverride", size);
        self.wait_for("new Promise(done => requestAnimationFrame(() => requestAnimationFrame(() => done(true))))");
    }

    /// Saves a picture of the window.
    pub fn capture(&mut self, how: Value, path: &Path) {
        let picture = self.call("Page.captureScreenshot", how);
        let picture = picture["data"].as_str().expect("a picture");
        let bytes = STANDARD.decode(picture).expect("base64");
        std::fs::write(path, bytes).expect("written");
    }

    /// Saves a picture of the whole page.
    pub fn screenshot(&mut self, width: u32, path: &Path) {
        self.whole(width);
        self.capture(json!({ "format": "png" }), path);
    }
}

impl Drop for Browser {
    fn drop(&mut self) {
        let _ = self.child.kill();
        let _ = self.child.wait();
    }
}
