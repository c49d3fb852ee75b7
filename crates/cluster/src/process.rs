//! The shared duties of every process of the embedded cluster: announce that it serves, end with
//! its parent, set its name, and obey orders about its clock.
//!
//! A process prints one line of JSON, a [`Ready`], on its standard output once it serves; the
//! parent reads the picked addresses from it. The process asks the kernel for SIGKILL at its
//! parent's death, which also ends a process that is paused at that moment.
//!
//! Its standard input carries [`ClockOrder`]s, one line of JSON each, and every one is answered by
//! an [`ClockAnswer`] on a line of standard output. The end of the input puts the clock right.

use crate::process_clock::{Bend, ClockReadings, ProcessClock};
use nix::sys::{prctl, signal::Signal};
use serde::{Deserialize, Serialize};
use std::{
    io::{BufRead, BufReader, Read, Write},
    net::SocketAddr,
};

/// The longest line of an order.
const ORDER_BYTES_MAX: u64 = 4 << 10;

/// The announcement of a process that serves.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(tag = "ready", rename_all = "lowercase")]
pub enum Ready {
    /// A PD.
    Pd {
        /// The address of gRPC and HTTP.
        client_addr: SocketAddr,
    },
    /// A store.
    Store {
        /// The store's id, given by PD.
        id: u64,
        /// The address of gRPC.
        addr: SocketAddr,
        /// The address of `/status` and `/metrics`.
        status_addr: SocketAddr,
    },
}

impl Ready {
    /// Prints the line that the parent waits for.
    pub(crate) fn announce(&self) -> std::io::Result<()> {
        let mut out = std::io::stdout().lock();
        writeln!(out, "{}", serde_json::to_string(self)?)?;
        out.flush()
    }
}

/// An order of the parent's: bend your clock from now on.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct ClockOrder {
    /// The number of the order, which its answer repeats.
    pub order: u64,
    /// The bend of the clock.
    pub clock: Bend,
}

/// The answer to an order.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct ClockAnswer {
    /// The number of the order.
    pub order: u64,
    /// The clocks just before the order was carried out.
    pub before: ClockReadings,
    /// The clocks just after it.
    pub after: ClockReadings,
}

/// Obeys the orders on standard input, on a thread of its own.
pub fn obey() -> std::io::Result<()> {
    let obeys = || obey_from(std::io::stdin(), std::io::stdout(), ProcessClock::own());
    std::thread::Builder::new().name("orders".into()).spawn(obeys).map(|_| ())
}

/// Carries out orders until their end, which puts the clock right.
fn obey_from(orders: impl Read, mut answers: impl Write, clock: &ProcessClock) {
    let mut orders = BufReader::new(orders);
    let mut line = String::new();
    loop {
        line.clear();
        match orders.by_ref().take(ORDER_BYTES_MAX).read_line(&mut line) {
            Ok(1..) => {}
            Ok(0) | Err(_) => break,
        }
        let Ok(ClockOrder { order, clock: bend }) = serde_json::from_str(&line) else { continue };
        let before = clock.shown();
        clock.bend(bend);
        let answer = ClockAnswer { order, before, after: clock.shown() };
        // Numbers alone: writing them to memory cannot fail.
        let text = serde_json::to_string(&answer).unwrap_or_default();
        if writeln!(answers, "{text}").and_then(|()| answers.flush()).is_err() {
            break;
        }
    }
    clock.bend(Bend::default());
}

/// Asks the kernel to end this process with its parent, and ends at once if the parent
/// (`parent_pid`) is gone already. A death between the fork and this call sends no signal.
pub fn die_with_parent(parent_pid: u32) -> std::io::Result<()> {
    prctl::set_pdeathsig(Signal::SIGKILL)?;
    if nix::unistd::getppid().as_raw() != parent_pid as i32 {
        return Err(std::io::Error::other("the parent process is gone"));
    }
    Ok(())
}

/// Gives this process a name for `ps`, `lsof` and `pgrep`, which otherwise show its executable's.
pub fn take_name(name: &std::ffi::CStr) -> std::io::Result<()> {
    Ok(prctl::set_name(name)?)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn orders_are_answered_and_their_end_puts_the_clock_right() {
        let clock = ProcessClock::start();
        let bend = Bend { drift_ppm: 10, wall_offset_ms: 5_000_000 };
        let order = serde_json::to_string(&ClockOrder { order: 7, clock: bend }).expect("JSON");
        let mut answers = Vec::new();
        obey_from(format!("nonsense\n{order}\n").as_bytes(), &mut answers, &clock);
        let answer: ClockAnswer = serde_json::from_slice(&answers).expect("one answer");
        assert_eq!(answer.order, 7);
        let jumped_us = answer.after.wall_us - answer.before.wall_us;
        assert!((5_000_000_000..5_001_000_000).contains(&jumped_us), "{jumped_us}");
        let right = ProcessClock::start();
        assert!(clock.wall().abs_diff(right.wall()).as_secs() < 1, "it was put right");
    }
}
