//! Ctrl-C and SIGTERM: the first ends the run early and in order, the second heals and ends it at
//! once.
//!
//! In: signals. Out: an [`Interrupt`] that any waiting code can wait for too. Knows nothing of
//! runs.

use crate::RunError;
use std::sync::{Mutex, PoisonError};
use tokio::{
    runtime::Runtime,
    signal::unix::{SignalKind, signal},
    sync::watch,
};

/// The action of [`at_second_signal`], until the first listener starts its thread.
static AT_SECOND_SIGNAL: Mutex<Option<fn()>> = Mutex::new(None);

/// Has `act` called at the second signal that the process handles, on a thread and runtime of its
/// own, so that no stuck code can hold it up. Signals keep their default action until the next
/// [`Interrupt::listen`].
pub fn at_second_signal(act: fn()) {
    *AT_SECOND_SIGNAL.lock().unwrap_or_else(PoisonError::into_inner) = Some(act);
}

fn await_second_signal(act: fn()) -> std::io::Result<()> {
    let (sender, listening) = std::sync::mpsc::channel();
    std::thread::Builder::new().name("second-signal".into()).spawn(move || {
        let listen = || {
            let runtime = tokio::runtime::Builder::new_current_thread().enable_io().build()?;
            Ok((runtime.block_on(async { Interrupt::count_signals() })?, runtime))
        };
        match listen() {
            Ok((interrupt, runtime)) => {
                let _ = sender.send(Ok(()));
                runtime.block_on(interrupt.at_least(Urgency::Now));
                act();
            }
            Err(error) => _ = sender.send(Err(error)),
        }
    })?;
    listening.recv().map_err(std::io::Error::other)?
}

/// The urgency of the request to end the run.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Urgency {
    /// Nobody asked for an end.
    None,
    /// Heal, judge the history so far, save.
    Early,
    /// Heal and leave.
    Now,
}

/// Tells if somebody asked the run to end.
#[derive(Debug, Clone)]
pub struct Interrupt {
    urgency: watch::Receiver<Urgency>,
}

impl Interrupt {
    /// Listens for SIGINT, SIGTERM and SIGHUP from now on.
    pub fn listen() -> std::io::Result<Self> {
        let interrupt = Self::count_signals()?;
        let act = AT_SECOND_SIGNAL.lock().unwrap_or_else(PoisonError::into_inner).take();
        act.map(await_second_signal).transpose()?;
        Ok(interrupt)
    }

    #[expect(clippy::disallowed_methods, reason = "only real runs wait for signals")]
    fn count_signals() -> std::io::Result<Self> {
        let (sender, urgency) = watch::channel(Urgency::None);
        let mut interrupt = signal(SignalKind::interrupt())?;
        let mut terminate = signal(SignalKind::terminate())?;
        let mut hangup = signal(SignalKind::hangup())?;
        tokio::spawn(async move {
            loop {
                tokio::select! {
                    _ = interrupt.recv() => {}
                    _ = terminate.recv() => {}
                    _ = hangup.recv() => {}
                }
                sender.send_modify(|urgency| {
                    *urgency = match urgency {
                        Urgency::None => Urgency::Early,
                        Urgency::Early | Urgency::Now => Urgency::Now,
                    };
                });
            }
        });
        Ok(Self { urgency })
    }

    /// The current urgency.
    pub fn urgency(&self) -> Urgency {
        *self.urgency.borrow()
    }

    /// Waits until the urgency is at least `urgency`.
    pub async fn at_least(&self, urgency: Urgency) {
        let mut receiver = self.urgency.clone();
        if receiver.wait_for(|now| *now >= urgency).await.is_err() {
            // The listener lives as long as the runtime; without it no signal can arrive.
            std::future::pending::<()>().await;
        }
    }
}

/// Listens for signals on its own thread, for code that has no runtime.
#[derive(Debug)]
pub struct SignalListener {
    /// The thread that listens.
    runtime: Runtime,
    interrupt: Interrupt,
}

impl SignalListener {
    /// Listens from now on, until it is dropped.
    pub fn start() -> Result<Self, RunError> {
        let runtime = tokio::runtime::Builder::new_multi_thread()
            .worker_threads(1)
            .enable_all()
            .build()
            .map_err(RunError::System)?;
        let interrupt =
            runtime.block_on(async { Interrupt::listen() }).map_err(RunError::System)?;
        Ok(Self { runtime, interrupt })
    }

    /// The interrupt that the signals set.
    pub fn interrupt(&self) -> Interrupt {
        self.interrupt.clone()
    }

    /// Like [`Self::interrupt`], but it also asks for an end at once when this time has passed.
    pub fn interrupt_within(&self, time: std::time::Duration) -> Interrupt {
        let (sender, urgency) = watch::channel(Urgency::None);
        let signals = self.interrupt();
        self.runtime.spawn(async move {
            let forward = async {
                signals.at_least(Urgency::Early).await;
                sender.send_replace(Urgency::Early);
                signals.at_least(Urgency::Now).await;
            };
            let _ = tokio::time::timeout(time, forward).await;
            sender.send_replace(Urgency::Now);
        });
        Interrupt { urgency }
    }

    /// Calls `act` at the first signal, unless the listener is dropped before.
    pub fn at_first_signal(&self, act: impl FnOnce() + Send + 'static) {
        let interrupt = self.interrupt();
        self.runtime.spawn(async move {
            interrupt.at_least(Urgency::Early).await;
            act();
        });
    }
}

/// Summarizes the work done until the interrupt: `done` of `of` items called `what`, and the count
/// of each outcome.
pub fn progress_summary(
    done: u64,
    of: Option<u64>,
    what: &str,
    outcomes: &[(u64, &str)],
) -> String {
    let what = what.strip_suffix('s').filter(|_| of.unwrap_or(done) == 1).unwrap_or(what);
    let of = of.map_or_else(String::new, |of| format!(" of {of}"));
    let some = outcomes.iter().filter(|(count, _)| *count > 0);
    let some: Vec<String> = some.map(|(count, outcome)| format!("{count} {outcome}")).collect();
    let colon = if some.is_empty() { "" } else { ": " };
    format!("interrupted after {done}{of} {what}{colon}{}", some.join(", "))
}

#[cfg(test)]
mod tests {
    use super::progress_summary;

    #[test]
    fn it_is_said_what_was_done() {
        let outcomes = [(2, "valid"), (0, "unknown"), (1, "failed")];
        assert_eq!(
            progress_summary(3, Some(10), "plans", &outcomes),
            "interrupted after 3 of 10 plans: 2 valid, 1 failed"
        );
        assert_eq!(
            progress_summary(0, None, "plans", &[(0, "valid")]),
            "interrupted after 0 plans"
        );
    }
}
