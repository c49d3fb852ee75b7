//! What every end of a run must satisfy, however its environment failed.

use crate::place::{Place, outcome, tester};
use std::{path::Path, process::Child};

/// The exit code and the output of a run.
pub struct Ended {
    pub code: Option<i32>,
    /// stdout and stderr, in the order of writing.
    pub said: String,
}

/// Waits until a started run has ended, without a panic or a server that is left.
pub fn end(place: &Place, tester: Child) -> Ended {
    let (code, said) = place.await_exit(tester);
    assert!(!said.contains("panicked"), "{said}");
    assert_eq!(place.processes(), [], "left running: {said}");
    Ended { code, said }
}

/// Runs the tester to its end.
pub fn jepsen_tikv(place: &Place, arguments: &str) -> Ended {
    end(place, place.start(arguments))
}

/// Judges the history in a run directory again. It must be accepted, with this exit code. Returns
/// the output.
pub fn judged(run: &Path, code: i32) -> String {
    let (ended, said) = outcome(tester().arg("check").arg(run));
    assert_eq!(ended, Some(code), "check says {said}");
    said
}
