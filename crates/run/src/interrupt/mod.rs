//! Ctrl-C and SIGTERM: the first ends the run early and in order, the second heals and ends it at
//! once.
//!
//! In: signals. Out: an [`Interrupt`] that any waiting code can wait for too.

mod signals;

pub use signals::at_second_signal;
pub use signals::{heal_at_ctrl_z, keep_exit_statuses, received};

use crate::RunError;
use tokio::{runtime::Runtime, sync::watch};

/// Calls [`heal_at_ctrl_z`] if a plan disturbs a cluster that others may use.
pub fn protect_cluster_of(plan: &plan::Plan) {
    if plan.config.target.capabilities().shared && plan.is_destructive() {
        heal_at_ctrl_z();
    }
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
    /// Listens for SIGINT, SIGTERM and SIGHUP from now on, unless the parent ignores them.
    pub fn listen() -> std::io::Result<Self> {
        nemesis::awake::watch()?;
        let urgency = signals::subscribe(true);
        signals::start()?;
        Ok(Self { urgency })
    }

    pub(crate) fn never() -> Self {
        Self { urgency: watch::channel(Urgency::None).1 }
    }

    /// The current urgency.
    pub fn urgency(&self) -> Urgency {
        *self.urgency.borrow()
    }

    /// Waits until the urgency is at least `urgency`.
    pub async fn at_least(&self, urgency: Urgency) {
        let mut receiver = self.urgency.clone();
        if receiver.wait_for(|now| *now >= urgency).await.is_err() {
            // Without a sender, the urgency stays as it is.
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
    /// The same without hangups and Ctrl-Z.
    insistent: Interrupt,
}

impl SignalListener {
    /// Listens from now on, until it is dropped.
    pub fn start() -> Result<Self, RunError> {
        let runtime = tokio::runtime::Builder::new_multi_thread()
            .worker_threads(1)
            .enable_all()
            .build()
            .map_err(RunError::System)?;
        let interrupt = Interrupt::listen().map_err(RunError::System)?;
        let insistent = Interrupt { urgency: signals::subscribe(false) };
        Ok(Self { runtime, interrupt, insistent })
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

    /// Calls `act` at the first SIGINT or SIGTERM, unless the listener is dropped before.
    pub fn at_first_signal(&self, act: impl FnOnce() + Send + 'static) {
        let interrupt = self.insistent.clone();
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
