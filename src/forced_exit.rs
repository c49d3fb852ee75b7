//! Ends the process after a second signal if its clean-up does not.
//!
//! Any lock may be held by a stuck thread, so this undoes nothing. As after SIGKILL, child processes
//! die with the tester, and `heal` finds the rest in the undo record, which precedes every change.

use crate::{failure::Exit, watch::tui};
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
        terminal::failure(format_args!(
            "the clean-up did not finish within {} s of the second signal, so faults may still be \
             active: run `jepsen-tikv heal`, with --kubernetes if this command had it",
            CLEAN_UP_WITHIN.as_secs()
        ));
        let _ = done.send(());
    });
    let _ = reported.recv_timeout(REPORT_WITHIN);
    std::process::exit(Exit::Interrupted.code().into());
}
