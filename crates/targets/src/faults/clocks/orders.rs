//! The pipe that carries orders to a process of our own, and its answers.
//!
//! In: how its clock shall be bent. Out: what its clocks show, in comparison to ours. Waits are
//! bounded; a paused process obeys when it runs again, before anything else is asked of it.

use super::{ProcessClocks, leads_us};
use crate::process::ProcessIdentity;
use cluster::{
    process::{ClockAnswer, ClockOrder},
    process_clock::{Bend, ProcessClock},
};
use nemesis::ProcessState;
use std::{
    io::Write,
    os::unix::net::UnixStream,
    sync::mpsc::{Receiver, RecvTimeoutError},
    time::{Duration, Instant},
};

/// The longest wait for an answer: a thread of its own gives it.
const ANSWER_WITHIN: Duration = Duration::from_secs(5);
/// The interval of looks at a process that does not answer.
const POLL: Duration = Duration::from_millis(100);

/// The pipe to one process.
#[derive(Debug)]
pub struct Orders {
    pipe: UnixStream,
    /// The lines that it prints.
    answers: Receiver<String>,
    process: ProcessIdentity,
    given: u64,
}

/// The clocks as a process reported them.
#[expect(clippy::struct_field_names, reason = "units stand in the names")]
#[derive(Debug, Clone, Copy)]
pub struct Seen {
    /// The lead of its monotonic clock over ours when it obeyed. Only differences have a meaning.
    /// For a real store, this is the lead of its last reading of `CLOCK_MONOTONIC_RAW`.
    pub lead_us: i64,
    /// The lead of its wall clock over ours before it obeyed, and afterwards.
    pub wall_off_before_us: i64,
    pub wall_off_us: i64,
    /// The time that the answer took: readings are no more exact.
    pub doubt_us: i64,
}

impl Seen {
    /// The jump of the wall clock that the order brought.
    pub fn jumped_us(&self) -> i64 {
        self.wall_off_us - self.wall_off_before_us
    }
}

impl Orders {
    /// The pipe to a process that reads orders and prints answers.
    pub fn to(pipe: UnixStream, answers: Receiver<String>, process: ProcessIdentity) -> Self {
        Self { pipe, answers, process, given: 0 }
    }
}

impl ProcessClocks for Orders {
    fn bend(&mut self, clock: Bend) -> Result<Option<Seen>, String> {
        self.given += 1;
        let order = ClockOrder { order: self.given, clock };
        let mut line = serde_json::to_vec(&order).map_err(|error| error.to_string())?;
        line.push(b'\n');
        let (requested, at) = (ProcessClock::own().shown(), Instant::now());
        if let Err(error) = self.pipe.write_all(&line) {
            let gone = self.process.state() == ProcessState::Gone;
            return if gone { Ok(None) } else { Err(format!("{}: {error}", self.process)) };
        }
        loop {
            match self.answers.recv_timeout(POLL) {
                Ok(text) => {
                    // Answers to earlier orders, which a pause held back, are not waited for.
                    let answer = serde_json::from_str::<ClockAnswer>(&text);
                    let Some(answer) = answer.ok().filter(|it| it.order == self.given) else {
                        continue;
                    };
                    let doubt_us = at.elapsed().as_micros() as i64;
                    let (lead_us, wall_off_us) = leads_us(answer.after, requested);
                    let (_, wall_off_before_us) = leads_us(answer.before, requested);
                    // Asked before, answered after: half of the time between is the best guess.
                    let half_us = doubt_us / 2;
                    return Ok(Some(Seen {
                        lead_us: lead_us - half_us,
                        wall_off_before_us: wall_off_before_us - half_us,
                        wall_off_us: wall_off_us - half_us,
                        doubt_us,
                    }));
                }
                Err(RecvTimeoutError::Timeout) => match self.process.state() {
                    ProcessState::Running if at.elapsed() < ANSWER_WITHIN => {}
                    ProcessState::Running => {
                        return Err(format!("{} did not report its clock", self.process));
                    }
                    ProcessState::Paused | ProcessState::Gone => return Ok(None),
                },
                Err(RecvTimeoutError::Disconnected) => return Ok(None),
            }
        }
    }
}
