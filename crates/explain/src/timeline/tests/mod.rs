//! Timelines of small, made-up run directories. All times are milliseconds of the run.

mod clocks;
mod lineages;
mod logs;
mod responders;

use crate::timeline::{Recording, Timeline, format_line, units::MS};
use histories::{EventRef, FaultEvent, Process, WhatRef};
use run_directory::RunDirectory;
use serde_json::{Value, json};
use std::{fs::File, io::Write};

const START_MS: u64 = 1_800_000_000_000;
const REGION: u64 = 8;

struct Run {
    folder: tempfile::TempDir,
    recording: Recording,
}

impl Run {
    /// Creates a run in which store-1 leads the only region, and store-2 follows.
    fn new() -> Self {
        let folder = tempfile::tempdir().expect("a directory");
        std::fs::create_dir(folder.path().join("logs")).expect("made");
        let run = Self { folder, recording: Recording::default() };
        run.sample(0, 1);
        run
    }

    fn append(&self, name: &str, text: &str) {
        let file = File::options().create(true).append(true).open(self.folder.path().join(name));
        file.expect("opened").write_all(text.as_bytes()).expect("written");
    }

    fn sample(&self, ms: u64, leader: u64) {
        let sample = json!({ "at_ms": START_MS + ms, "run_ns": ms * MS,
            "regions": [{ "id": REGION, "leader": leader, "voters": [1, 2] }],
            "bounds": [{ "id": REGION, "version": 1, "start": "", "end": "" }] });
        self.append("cluster-samples.jsonl", &format!("{sample}\n"));
    }

    fn log(&self, server: &str, ms: u64, message: &str) {
        let line = format_line(START_MS + ms, message, Some(REGION));
        self.append(&format!("logs/{server}.log"), &line);
    }

    fn step(&mut self, ms: u64, name: &str, value: Value) {
        let step = FaultEvent::read(name, value);
        for what in [WhatRef::FaultInvoke(&step), WhatRef::FaultComplete(&step)] {
            let (time_ns, process) = (ms * MS, Process::Nemesis);
            self.recording.observe(EventRef { index: 0, time_ns, process, what, error: None }, &[]);
        }
    }

    /// Records a step on store-1, whose signal is sent a little later than its line.
    fn signal(&mut self, ms: u64, name: &str) {
        let stores = json!([{ "id": 1, "signalled_ns": ms * MS }]);
        self.step(ms - 5, name, json!({ "fault": 0, "stores": stores }));
    }

    fn files(&self) -> RunDirectory {
        RunDirectory::at(self.folder.path().to_owned())
    }

    fn timeline(&self) -> Timeline {
        self.recording.clone().finish(Some(&self.files()))
    }
}

/// The events as text, with a question mark after inferred ones.
fn told(timeline: &Timeline) -> Vec<String> {
    let events = timeline.events().iter();
    events
        .map(|it| format!("{} {it}{}", it.at_ns / MS, if it.inferred { "?" } else { "" }))
        .collect()
}

#[test]
fn another_tools_two_lines_are_one_event_whatever_their_name() {
    let mut run = Run::new();
    run.step(10, "kill", json!(":n1"));
    run.step(20, "start", Value::Null);
    let timeline = run.recording.finish(None);
    assert_eq!(told(&timeline), ["10 the nemesis ran kill (:n1)", "20 the nemesis ran start"]);
    assert!(timeline.gaps().is_empty());
}
