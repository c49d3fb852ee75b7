//! The one thread that receives signals, and what each of them asks for.
//!
//! A signal that the parent ignores gets no handler. A hangup or Ctrl-Z only ever asks for an orderly
//! end: a closed terminal sends SIGHUP twice, and systemd sends it after SIGTERM.

use super::Urgency;
use nix::sys::signal::Signal::{self, SIGCHLD, SIGHUP, SIGINT, SIGTERM, SIGTSTP, SIGTTIN, SIGTTOU};
use parking_lot::{Mutex, MutexGuard};
use signal_hook::iterator::{Handle, Signals};
use std::{io, process, sync::Arc, thread};
use targets::process::signals::{is_ignored, request_to_end};
use tokio::sync::watch;

const SUSPENDING: [Signal; 3] = [SIGTSTP, SIGTTIN, SIGTTOU];

static STATE: Mutex<State> = Mutex::new(State {
    handlers: None,
    heals_at_ctrl_z: false,
    at_second_signal: None,
    listeners: Vec::new(),
    received: (0, Urgency::None),
});

struct State {
    handlers: Option<Handle>,
    heals_at_ctrl_z: bool,
    at_second_signal: Option<fn()>,
    /// Each with true if it also hears the signals that do not insist.
    listeners: Vec<(watch::Sender<Urgency>, bool)>,
    received: (u64, Urgency),
}

/// Has `act` called at the second signal that the process handles, on a thread of its own, so that
/// no stuck code can hold it up. Signals keep their default action until the next
/// [`Interrupt::listen`](super::Interrupt::listen).
pub fn at_second_signal(act: fn()) {
    state().at_second_signal = Some(act);
}

/// Makes the signals of job control end the command in order, once it listens. A suspended tester
/// could not heal its faults.
pub fn heal_at_ctrl_z() {
    let mut state = state();
    state.heals_at_ctrl_z = true;
    if let Some(handlers) = &state.handlers {
        text::complain(handle(handlers, &SUSPENDING));
    }
}

/// Undoes an inherited "ignore" of SIGCHLD, with which the kernel would discard the exit status of
/// every subprocess.
pub fn keep_exit_statuses() {
    if is_ignored(process::id(), SIGCHLD) {
        text::complain(signal_hook::flag::register(SIGCHLD as i32, Arc::default()));
    }
}

/// The number of signals that the process has handled, and their urgency.
pub fn received() -> (u64, Urgency) {
    state().received
}

pub(super) fn start() -> io::Result<()> {
    let mut state = state();
    if state.handlers.is_some() {
        return Ok(());
    }
    let mut signals = Signals::new([0; 0])?;
    let handlers = signals.handle();
    thread::Builder::new().name("signals".into()).spawn(move || {
        loop {
            let mut pending: Vec<_> = signals.wait().flat_map(Signal::try_from).collect();
            // The order of signals that arrive together is lost, so assume the milder one.
            pending.sort_by_key(|it| !insists(*it));
            pending.into_iter().for_each(deliver);
        }
    })?;
    handle(&handlers, &[SIGINT, SIGTERM, SIGHUP, request_to_end(process::id())])?;
    if state.heals_at_ctrl_z {
        handle(&handlers, &SUSPENDING)?;
    }
    state.handlers = Some(handlers);
    Ok(())
}

/// Returns the urgency of the signals from now on.
pub(super) fn subscribe(hears_all: bool) -> watch::Receiver<Urgency> {
    let ((sender, urgency), mut state) = (watch::channel(Urgency::None), state());
    state.listeners.retain(|(sender, _)| !sender.is_closed());
    state.listeners.push((sender, hears_all));
    urgency
}

fn state() -> MutexGuard<'static, State> {
    STATE.lock()
}

fn handle(handlers: &Handle, signals: &[Signal]) -> io::Result<()> {
    let mut wanted = signals.iter().filter(|it| !is_ignored(process::id(), **it));
    wanted.try_for_each(|it| handlers.add_signal(*it as i32))
}

/// Returns true if a signal that follows another means "quit at once".
fn insists(signal: Signal) -> bool {
    signal != SIGHUP && !SUSPENDING.contains(&signal)
}

fn deliver(signal: Signal) {
    let raised = |urgency| match urgency {
        Urgency::None => Urgency::Early,
        _ if insists(signal) => Urgency::Now,
        _ => urgency,
    };
    let mut state = state();
    let (count, before) = state.received;
    state.received = (count + 1, raised(before));
    for (sender, _) in state.listeners.iter().filter(|it| it.1 || insists(signal)) {
        sender.send_modify(|urgency| *urgency = raised(*urgency));
    }
    let act = state.at_second_signal.take_if(|_| raised(before) == Urgency::Now);
    drop(state);
    if count == 0 && SUSPENDING.contains(&signal) {
        text::note(format_args!(
            "{signal}: ending the run, because a suspended tester cannot heal the attached cluster"
        ));
    }
    if let Some(act) = act
        && thread::Builder::new().name("second-signal".into()).spawn(act).is_err()
    {
        act();
    }
}
