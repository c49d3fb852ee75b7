//! The nemesis within a run: `injection` executes the plan's faults, and [`RunObserver`] records
//! each of their steps and prints its line.

mod aimed_lines;
mod event_lines;
mod injection;
mod leaders;

use crate::{
    recording::{Recording, listener::RunEvent},
    stage::session::Session,
};
use event_lines::EventLines;
use histories::What;
use leaders::LeadersWatched;
use nemesis::Observer;
use parking_lot::Mutex;
use std::{sync::Arc, time::Duration};
use text::progress::Progress;

/// Passes the nemesis's events to the run.
pub struct RunObserver {
    recording: Arc<Recording>,
    in_force: Arc<Mutex<Vec<String>>>,
    progress: Progress,
    /// Prints the faults' lines; a scenario prints its steps itself.
    lines: Option<EventLines>,
    pub leaders: LeadersWatched,
}

impl RunObserver {
    pub fn new(session: &Session<'_>, prints_faults: bool) -> Self {
        Self {
            recording: Arc::clone(session.recording),
            in_force: Arc::clone(&session.in_force),
            progress: session.progress.clone(),
            lines: prints_faults.then(EventLines::default),
            leaders: LeadersWatched::default(),
        }
    }
}

impl Observer for RunObserver {
    fn record(&self, what: What) -> u64 {
        let time_ns = self.recording.now_ns();
        self.recording.emit(RunEvent::Nemesis { time_ns, what: &what });
        self.leaders.observe(&what);
        let lines = self.lines.as_ref();
        let line = lines.and_then(|lines| lines.observe(time_ns, &what));
        let at_ns = self.recording.nemesis(what);
        if let Some(line) = line {
            self.progress.line(&line);
        }
        at_ns
    }

    fn acknowledged_writes(&self) -> u64 {
        self.recording.acknowledged_writes()
    }

    fn successes(&self) -> Option<u64> {
        Some(self.recording.succeeded())
    }

    fn waiting_writes(&self, for_at_least: Duration) -> u64 {
        self.recording.waiting_writes(for_at_least)
    }

    fn in_force(&self, names: &[&'static str]) {
        self.leaders.in_force(names);
        let names: Vec<String> = names.iter().map(|name| (*name).to_owned()).collect();
        let mut in_force = self.in_force.lock();
        self.recording.emit(RunEvent::InForce { before: &in_force, now: &names });
        *in_force = names;
    }
}
