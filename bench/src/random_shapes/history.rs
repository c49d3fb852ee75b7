//! The history of a shape. A random client takes its next step: it invokes an operation, starts it,
//! commits it, or records its response.

use std::collections::VecDeque;

use histories::{Answer, Event, Mode, Operation, Outcome, Process, Step, What};
use rand::{RngExt, SeedableRng};
use rand_chacha::ChaCha8Rng;

use super::requests::Requests;
use super::shape::{Api, Effect, Missing, Shape, Timeouts, Violation};
use super::store::{Started, Store};

const EVENT_NS: u64 = 100_000;
/// So many reads see the state of half their time.
const STALE_READS: u32 = 20;
/// The operations between a timeout and its late effect.
const LATE_BY: u64 = 50;

enum Phase {
    Idle,
    /// A historical read has read its snapshot before it is invoked.
    Prepared(Operation, Option<Started>),
    Invoked(Operation),
    Started(Operation, Option<Started>, Timeout),
    Done(Operation, Outcome),
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum Timeout {
    No,
    Yes,
}

struct Run<'a> {
    shape: &'a Shape,
    random: ChaCha8Rng,
    requests: Requests<'a>,
    store: Store,
    /// The number of operations so far, and in all.
    begun: u64,
    count: u64,
    /// The operations that timed out and have yet to take effect, each after the time for that.
    late: VecDeque<(u64, Operation)>,
}

/// Passes on the events of so many operations.
pub fn generate<E>(
    shape: &Shape,
    count: u64,
    mut record: impl FnMut(Event) -> Result<(), E>,
) -> Result<(), E> {
    let mut run = Run {
        shape,
        random: ChaCha8Rng::seed_from_u64(shape.seed + 2),
        requests: Requests::new(shape),
        store: Store::default(),
        begun: 0,
        count,
        late: VecDeque::new(),
    };
    run.store.has_lists = shape.api == Api::Lists;
    let mut clients: Vec<(u64, Phase)> =
        (0..shape.clients as u64).map(|id| (id, Phase::Idle)).collect();
    let mut index = 0;
    while index < 2 * count {
        let (id, phase) = &mut clients[run.random.random_range(0..shape.clients)];
        let (next, what) = run.step(std::mem::replace(phase, Phase::Idle));
        *phase = next;
        let Some(what) = what else { continue };
        let process = Process::Client(*id);
        if matches!(what, What::Complete(_, Outcome::Info)) {
            *id += shape.clients as u64;
        }
        let time_ns = index * EVENT_NS;
        record(Event { index, time_ns, process, what, error: None, attempts: Vec::new() })?;
        index += 1;
    }
    Ok(())
}

impl Run<'_> {
    /// Returns a client's next phase, and the event if it records one.
    fn step(&mut self, phase: Phase) -> (Phase, Option<What>) {
        match phase {
            Phase::Idle if self.begun == self.count => (Phase::Idle, None),
            Phase::Idle => {
                self.begun += 1;
                self.misbehave();
                self.apply_late_operations();
                let operation = self.requests.next(&self.store.state);
                if matches!(&operation, Operation::Transaction(it) if matches!(it.mode, Mode::Stale(_)))
                {
                    let started = self.store.start(&operation);
                    return (Phase::Prepared(operation, started), None);
                }
                (Phase::Invoked(operation.clone()), Some(What::Invoke(operation)))
            }
            Phase::Prepared(operation, started) => (
                Phase::Started(operation.clone(), started, Timeout::No),
                Some(What::Invoke(operation)),
            ),
            Phase::Invoked(operation) => (self.start(operation), None),
            Phase::Started(operation, started, timeout) => {
                let answer = started.and_then(|started| self.store.commit(&operation, started));
                let outcome = match (timeout, answer) {
                    (Timeout::Yes, _) => Outcome::Info,
                    (Timeout::No, None) => Outcome::Fail,
                    (Timeout::No, Some(answer)) => Outcome::Ok(self.recorded(answer)),
                };
                (Phase::Done(operation, outcome), None)
            }
            Phase::Done(operation, outcome) => {
                (Phase::Idle, Some(What::Complete(operation, outcome)))
            }
        }
    }

    fn start(&mut self, operation: Operation) -> Phase {
        let times_out = self.may_time_out(&operation)
            && self.random.random_ratio(self.shape.timeout_percent, 100);
        let takes_effect = match self.shape.effect {
            _ if !times_out => true,
            Effect::Always => true,
            Effect::Never => false,
            Effect::Sometimes => self.random.random(),
            Effect::Late => {
                self.late.push_back((self.begun + LATE_BY, operation.clone()));
                false
            }
        };
        let started = if takes_effect { self.store.start(&operation) } else { None };
        Phase::Started(operation, started, if times_out { Timeout::Yes } else { Timeout::No })
    }

    fn may_time_out(&self, operation: &Operation) -> bool {
        let deletes = match operation {
            Operation::Transaction(it) => {
                it.steps.iter().any(|step| matches!(step, Step::Delete(_)))
            }
            other => matches!(other, Operation::Delete { .. } | Operation::DeleteRange { .. }),
        };
        match self.shape.timeouts {
            Timeouts::Puts => !deletes && !operation.is_read(),
            Timeouts::Deletes => deletes,
            Timeouts::All => true,
        }
    }

    fn apply_late_operations(&mut self) {
        while let Some((_, operation)) = self.late.pop_front_if(|(due, _)| *due <= self.begun) {
            if let Some(started) = self.store.start(&operation) {
                self.store.commit(&operation, started);
            }
        }
    }

    fn misbehave(&mut self) {
        let Some((violation, percent)) = self.shape.violation else { return };
        let at = self.count * percent / 100;
        match violation {
            Violation::StaleReads if self.begun == at / 2 => {
                self.store.stale.0 = self.store.state.clone();
            }
            _ if self.begun != at => {}
            Violation::StaleReads => self.store.stale.1 = STALE_READS,
            Violation::MassLoss => self.store.state.clear(),
            Violation::LostWrites => self.store.loses_writes = true,
        }
    }

    /// A response without the timestamps that the shape lacks.
    fn recorded(&mut self, mut answer: Answer) -> Answer {
        if let Answer::Committed(committed) = &mut answer {
            let writes = committed.commit_ts.is_some();
            let [start, commit] = match self.shape.missing {
                Missing::None => [false; 2],
                Missing::All => [true; 2],
                Missing::OfReaders => [!writes; 2],
                Missing::OfWriters => [writes; 2],
                Missing::Starts => [true, false],
                Missing::Commits => [false, true],
                Missing::Random(percent) => {
                    [(); 2].map(|()| self.random.random_ratio(percent, 100))
                }
            };
            committed.start_ts.take_if(|_| start);
            committed.commit_ts.take_if(|_| commit);
        }
        answer
    }
}
