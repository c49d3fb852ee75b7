//! Executes raw sequences with a client program, whose requests pass a proxy and an `injector`.
//!
//! One call of the library is one call of the trace, however many requests it takes. Each sequence
//! begins with a new instance of the library, and so does the call after a failed one: then no
//! request of that call is still under way.

use super::{
    client::{Client, Record, Task},
    injector::Injector,
    link::{DONE_WITHIN, Live},
    operations::recognised,
};
use crate::testbeds::programs::{
    pool::{Pool, Worker},
    proxy::Backend,
};
use client::{ProgramFailure, RequestOutcome, ScheduledApi};
use episodes::{
    Trouble,
    raw::{Library, Response, Value},
};
use histories::{Answer, Operation};
use plan::{
    config::Config,
    episodes::raw::{Errors, Flag, Sequence, Step, Verb},
};
use proto::read_paths::Error;
use std::sync::Arc;

/// What the program said; `None` if it never did.
type Reply = Option<Result<RequestOutcome, ProgramFailure>>;

pub(super) struct LibraryClient {
    /// The process of the current sequence.
    worker: Option<Worker>,
    pool: Pool,
    pub(super) name: String,
    pub(super) supported: Library,
}

impl LibraryClient {
    /// Starts the program once, to learn what it supports.
    pub(super) fn connect(config: &Config, link: &Live) -> Result<Self, Trouble> {
        let backend = Backend::new(&link.runtime, &link.stores)?;
        let mut pool = Pool::new(config, &link.target, backend, ScheduledApi::Raw)?;
        let worker = pool.take(false)?;
        let program = &worker.program;
        let has_call = |verb: &Verb| verb.operation().is_some_and(|name| program.supports(name));
        let flags = [(Flag::Reverse, "reverse"), (Flag::KeyOnly, "key_only")].into_iter();
        let supported = Library {
            name: program.library().to_owned(),
            version: program.library_version().to_owned(),
            verbs: Verb::ALL.into_iter().filter(has_call).collect(),
            flags: flags.filter(|(_, name)| program.supports(name)).map(|(flag, _)| flag).collect(),
        };
        let name = program.library().to_owned();
        pool.put_back_unused(worker);
        Ok(Self { worker: None, pool, name, supported })
    }

    /// Says what a sequence needs that the program lacks.
    pub(super) fn require(&self, sequence: &Sequence) -> Result<(), String> {
        match sequence.steps.iter().find(|step| self.lacks(step)) {
            Some(step) => Err(format!(
                "a sequence of this plan needs a {} that the client program lacks",
                step.verb.name()
            )),
            None => Ok(()),
        }
    }

    fn lacks(&self, step: &Step) -> bool {
        let Library { verbs, flags, .. } = &self.supported;
        step.verb.operation().is_some() && !verbs.contains(&step.verb)
            || step.verb == Verb::Scan && step.flags.iter().any(|flag| !flags.contains(flag))
    }

    pub(super) fn run(
        &mut self,
        client: &Client<'_>,
        record: &Record,
        should_stop: &dyn Fn() -> bool,
    ) -> Result<(), Error> {
        let result = self.run_steps(client, record, should_stop);
        self.reset();
        result
    }

    fn run_steps(
        &mut self,
        client: &Client<'_>,
        record: &Record,
        should_stop: &dyn Fn() -> bool,
    ) -> Result<(), Error> {
        for (at, step) in client.sequence.steps.iter().enumerate() {
            // Each call may have to start a process, which can take many seconds.
            if should_stop() {
                break;
            }
            let task = Task { at, client: 0, step };
            if step.verb.operation().is_none() {
                client.execute(task)?;
                continue;
            }
            // Shrinking may have made it into another call.
            if self.lacks(step) {
                continue;
            }
            let mut expected = None;
            if step.verb == Verb::Cas && step.flags.is_empty() {
                let get = Step { key: step.key, ..Step::of(Verb::Get) };
                let task = Task { step: &get, ..task };
                let Some(answer) = self.call(client, record, task, None)? else { return Ok(()) };
                if let Answer::Got(Some(value)) = answer {
                    expected = Some(recognised(step.key, &value));
                }
            }
            if self.call(client, record, task, expected)?.is_none() {
                break;
            }
        }
        Ok(())
    }

    /// Records one call. Returns its answer, which is `Done` for a failure, or `None` if the program
    /// hung or crashed.
    fn call(
        &mut self,
        client: &Client<'_>,
        record: &Record,
        task: Task<'_>,
        expected: Option<Value>,
    ) -> Result<Option<Answer>, Error> {
        let step = task.step;
        let id = record.value_id(step.verb);
        let start_us = record.now_us();
        let (reply, errors) = self.ask(client, step, &client.operation(step, id, expected))?;
        let text = |text: &str| format!("{:.400}", self.pool.hidden(text));
        let (response, answer) = match reply {
            Some(Ok(RequestOutcome::Ok(answer))) => {
                (client.response(step, expected, answer.clone()), Some(answer))
            }
            Some(Ok(RequestOutcome::Unknown(error))) if step.verb.is_write() => {
                (Response::Unknown(text(&error.message)), Some(Answer::Done))
            }
            Some(Ok(RequestOutcome::NotApplied(error) | RequestOutcome::Unknown(error))) => {
                (Response::Refused(text(&error.message)), Some(Answer::Done))
            }
            Some(Err(ProgramFailure::Exited(why))) => (Response::Crashed(text(&why)), None),
            Some(Err(ProgramFailure::Invalid(why))) => return Err(Error::Unavailable(text(&why))),
            None => (Response::Hung, None),
        };
        record.push(task, (step.keys(), id, start_us), response, errors);
        Ok(answer)
    }

    /// Returns the reply to an operation, and the errors that it met.
    fn ask(
        &mut self,
        client: &Client<'_>,
        step: &Step,
        operation: &Operation,
    ) -> Result<(Reply, Errors), Error> {
        let key = if step.errors.in_last_region { step.keys().end - 1 } else { step.key };
        let region = client.link.route(&client.bound(client.keys.key(key)))?.region.id;
        let backend = Arc::clone(&self.pool.backend);
        let injector = Arc::new(Injector::new(backend, step.errors.clone(), region));
        let worker = match self.worker.take() {
            Some(worker) => worker,
            None => self.pool.take(client.sequence.is_atomic()).map_err(Error::unavailable)?,
        };
        let responder = Arc::clone(&injector);
        worker.proxy.attach(move |call| {
            let injector = Arc::clone(&responder);
            Box::pin(async move { injector.respond(call).await })
        });
        let reply = self.pool.runtime.block_on(async {
            tokio::select! {
                biased;
                reply = worker.program.execute(operation) => Some(reply),
                () = injector.runaway.notified() => None,
                () = tokio::time::sleep(DONE_WITHIN) => None,
            }
        });
        // A process without a valid reply is killed.
        self.worker = matches!(reply, Some(Ok(_))).then_some(worker);
        if !matches!(reply, Some(Ok(RequestOutcome::Ok(_)))) {
            self.reset();
        }
        let errors = injector.finish().map_err(Error::unavailable)?;
        Ok((reply, errors))
    }

    fn reset(&mut self) {
        self.pool.put_back(Vec::from_iter(self.worker.take()));
    }
}
