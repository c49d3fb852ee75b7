//! The life cycle of a server under systemd, with log files.

use super::{
    life_cycle::{Ending, Inspected, LifeCycle, Successor},
    logs::LogCopy,
};
use crate::{
    redaction::OwnKeys,
    remote::host_shell::{Process, Reply},
};
use parking_lot::Mutex;
use std::path::Path;

/// `ExecMainCode` of a process that was killed by a signal, without and with a core dump.
const SIGNALLED: [u64; 2] = [2, 3];

#[derive(Debug, Default)]
pub struct Systemd {
    logs: Mutex<Vec<LogCopy>>,
}

/// Calls a function whose last arguments name the server's unit.
fn on_unit(at: &Inspected, words: &[&str]) -> Result<Reply, String> {
    at.shell.call(&[words, &[at.fact("unit"), at.fact("owner")]].concat())
}

fn ending(reply: &Reply) -> Option<Ending> {
    let (code, status) = (reply.number("code")?, reply.number("status")?);
    Some(if SIGNALLED.contains(&code) { Ending::of_signal(status) } else { Ending::Status(status) })
}

impl LifeCycle for Systemd {
    fn kill(&self, name: &str, at: &Inspected, process: &Process) -> Result<Reply, String> {
        on_unit(at, &["crash", name, &process.pid, &process.start])
    }

    fn restart(&self, name: &str, at: &Inspected) -> Result<(), String> {
        on_unit(at, &["restart", name]).map(drop)
    }

    fn successor(&self, at: &Inspected) -> Result<Successor, String> {
        let reply = on_unit(at, &["successor", &at.instance.port.to_string()])?;
        if reply.get("process").is_none() {
            return Ok(ending(&reply).map_or(Successor::Awaited, Successor::Ended));
        }
        // The first value of a key counts.
        let facts = Reply(reply.0 + &at.facts.0);
        Ok(Successor::Listens(Box::new(Inspected { facts, ..at.clone() })))
    }

    fn ending(&self, at: &Inspected) -> Ending {
        on_unit(at, &["ended"]).ok().as_ref().and_then(ending).unwrap_or(Ending::Unknown)
    }

    fn follow_logs(&self, at: &Inspected, copy: &Path, keys: &OwnKeys) {
        let files = [("log", copy.to_owned()), ("output", copy.with_extension("output.log"))];
        let follow = |(key, local)| LogCopy::from_mark(at.facts.get(key)?, local, keys);
        *self.logs.lock() = files.into_iter().filter_map(follow).collect();
    }

    fn copy_logs(&self, at: &Inspected) -> Result<(), String> {
        let results: Vec<_> = self.logs.lock().iter_mut().map(|it| it.update(&at.shell)).collect();
        results.into_iter().collect()
    }
}
