//! Watches a run: shows the progress, and ends a phase that is over or no longer makes sense.

use crate::{RunError, interrupt::Urgency, stage::session::Session};
use histories::fault::field::EarlyEnd;
use judge::JudgeError;
use nemesis::awake::Instant;
use std::{collections::VecDeque, time::Duration};
use targets::observe::observed_cluster::ObservedCluster;
use text::progress::Pace;

/// The interval of showing the progress and of asking the recorder if it still records.
const LOOK_EVERY: Duration = Duration::from_millis(250);
/// The number of looks over which the pace is averaged.
const LOOKS_AVERAGED: usize = 4;

/// The ending of a phase.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Ending {
    /// The phase came to its end.
    InTime,
    /// The phase ended early.
    Early(EarlyEnd),
}

impl Session<'_> {
    /// Waits until the time is over (`None`: never) or somebody asks for an early end. Returns
    /// which of the two; fails when recording failed.
    #[expect(clippy::disallowed_methods, reason = "only real runs do this")]
    pub async fn watch(&self, time: Option<Duration>) -> Result<Ending, RunError> {
        let started = Instant::now();
        let mut next_lines = crate::recording::measurement::INTERVAL;
        let mut looks = VecDeque::from([self.look()]);
        let mut last_line = self.look();
        loop {
            tokio::select! {
                () = tokio::time::sleep(LOOK_EVERY) => {}
                () = self.interrupt.at_least(Urgency::Early) => return Ok(Ending::Early(EarlyEnd::Interrupted)),
            }
            if let Some(failure) = self.recorder.failure() {
                return Err(RunError::Recording(failure));
            }
            if !self.run.path().is_dir() {
                // Further events would go to a file that nobody can find.
                return Err(JudgeError::HistoryLost(self.run.history()).into());
            }
            self.note_ended();
            self.preview_client_exits();
            let elapsed = started.elapsed();
            if looks.len() > LOOKS_AVERAGED {
                looks.pop_front();
            }
            let look = self.look();
            looks.push_back(look);
            let mut in_force = self.in_force.lock().clone();
            // Episodes inject their own faults, of which the nemesis knows nothing.
            if in_force.is_empty() && !self.stage.plan.traits().runs_workload() {
                in_force.push("episodes".into());
            }
            let pace = look.since(&looks[0]);
            self.progress.update(elapsed, look.succeeded, pace, &in_force);
            let over = time.is_some_and(|time| elapsed >= time);
            if over || elapsed >= next_lines {
                next_lines += crate::recording::measurement::INTERVAL;
                if !over {
                    let at_ns = self.recording.now_ns();
                    self.progress.update_line(at_ns, look.since(&last_line), &in_force);
                    last_line = look;
                }
                self.lines(started);
            }
            if over {
                return Ok(Ending::InTime);
            }
        }
    }

    /// Waits until a process of the cluster has ended by itself, and records it.
    pub async fn lost(&self) {
        while self.stage.cluster.lost().is_none() {
            tokio::time::sleep(LOOK_EVERY).await;
        }
        self.note_ended();
    }

    /// Waits until a server [has crashed](Self::has_crashed_server), and records it.
    pub async fn crash(&self) {
        while !self.has_crashed_server() {
            tokio::time::sleep(LOOK_EVERY).await;
        }
        self.note_ended();
    }

    /// Records and prints the processes that ended though nobody here killed them.
    pub fn note_ended(&self) {
        for ended in self.stage.cluster.newly_ended() {
            self.progress.line(&ended.to_string());
            self.recording.nemesis_all(ended.to_event().pair());
        }
    }

    fn look(&self) -> Look {
        Look {
            at: Instant::now(),
            completed: self.recording.completed(),
            succeeded: self.recording.succeeded(),
            latency_us: self.recording.latency_us(),
        }
    }

    /// Prints go-ycsb's lines so far, if the output is verbose.
    pub fn lines(&self, started: Instant) {
        if !text::is_verbose() {
            return;
        }
        for line in self.recording.measurement_lines(started.elapsed()) {
            self.progress.result_line(&line);
        }
    }
}

/// The clients' counters at a moment.
#[derive(Debug, Clone, Copy)]
struct Look {
    at: Instant,
    completed: u64,
    succeeded: u64,
    latency_us: u64,
}

impl Look {
    fn since(&self, before: &Self) -> Pace {
        let apart_s = (self.at - before.at).as_secs_f64().max(1e-3);
        let succeeded = self.succeeded - before.succeeded;
        let latency_us = (self.latency_us - before.latency_us) as f64 / succeeded.max(1) as f64;
        Pace {
            operations_per_s: (self.completed - before.completed) as f64 / apart_s,
            latency_ms: (succeeded > 0 && latency_us > 0.0).then_some(latency_us / 1e3),
        }
    }
}
