//! Ends the process after a signal if its clean-up or the reader of its output does not.
//!
//! Any lock may be held by a stuck thread, so this undoes nothing. As after SIGKILL, child processes
//! die with the tester, and `heal` finds the rest in the undo record, which precedes every change.

use crate::{
    failure::{Exit, Failure},
    watch::tui,
};
use run::interrupt::{self, Urgency};
use std::{sync::mpsc, thread, time::Duration};

/// The time for healing faults and shutting the cluster down.
const CLEAN_UP_WITHIN: Duration = Duration::from_secs(30);
/// The time for restoring the terminal and printing, since the output may be what is stuck.
const REPORT_WITHIN: Duration = Duration::from_secs(2);

/// Gives the other threads time to end the process, and then exits.
#[expect(clippy::disallowed_methods, reason = "the program knows exit codes")]
pub fn after_grace_period() {
    thread::sleep(CLEAN_UP_WITHIN);
    let (done, reported) = mpsc::channel();
    let _ = thread::Builder::new().spawn(move || {
        tui::give_back();
        text::failure(format_args!(
            "the clean-up did not finish within {} s of the second signal, so faults may still be \
             active: run `jepsen-tikv heal`, with --kubernetes if this command had it",
            CLEAN_UP_WITHIN.as_secs()
        ));
        text::outlet::drain(|_| false);
        let _ = done.send(());
    });
    let _ = reported.recv_timeout(REPORT_WITHIN);
    std::process::exit(Exit::Interrupted.code().into());
}

/// Reports a failure and exits, from any thread.
#[expect(clippy::disallowed_methods, reason = "the program knows exit codes")]
pub fn with(failure: &Failure) -> ! {
    let code = failure.report();
    text::outlet::drain(|stalled| stalled > REPORT_WITHIN);
    std::process::exit(code.into())
}

/// Waits until the queued output is read. Signals limit the wait for a reader that has stalled.
pub fn await_output() {
    let (before, _) = interrupt::received();
    text::outlet::drain(|stalled| match interrupt::received() {
        (_, Urgency::None) => false,
        (count, Urgency::Early) if count == before => stalled > CLEAN_UP_WITHIN,
        _ => stalled > REPORT_WITHIN,
    });
}
