//! Detects a thread that waits at a failpoint with the action `pause`.
//!
//! A pass takes only one action, so the pass that pauses logs nothing, and there may be no other.
//! But the thread waits on the point's new `std::sync::Condvar`, and `/proc` shows the arguments of
//! that system call. Locks, parked threads and the condition variables of C++ use other arguments.

use std::{collections::BTreeSet, fs, io, time::Duration};
use tokio::{task::spawn_blocking, time::sleep};

const POLL: Duration = Duration::from_millis(100);
/// `FUTEX_WAIT_BITSET | FUTEX_PRIVATE_FLAG`, no notification so far, and no timeout.
const FIRST_WAIT: [&str; 3] = ["0x89", "0x0", "0x0"];

/// Watches a process for a thread that pauses from now on.
#[derive(Debug)]
pub struct PauseWatch {
    pid: u32,
    earlier: BTreeSet<String>,
}

impl PauseWatch {
    /// Fails if the system does not show the process's system calls.
    pub async fn from_now(pid: u32) -> io::Result<Self> {
        Ok(Self { pid, earlier: awaited_addresses(pid).await? })
    }

    /// Returns once a thread has paused, which may be never.
    pub async fn hit(self) {
        while !awaited_addresses(self.pid).await.is_ok_and(|now| !now.is_subset(&self.earlier)) {
            sleep(POLL).await;
        }
    }
}

async fn awaited_addresses(pid: u32) -> io::Result<BTreeSet<String>> {
    spawn_blocking(move || {
        // Unlike the other threads, the main one cannot have exited, so its error counts.
        fs::read(format!("/proc/{pid}/syscall"))?;
        let threads = fs::read_dir(format!("/proc/{pid}/task"))?.flatten();
        let calls = threads.filter_map(|it| fs::read_to_string(it.path().join("syscall")).ok());
        Ok(calls.filter_map(|call| awaited_address(&call).map(str::to_owned)).collect())
    })
    .await?
}

fn awaited_address(call: &str) -> Option<&str> {
    // The number of the call depends on the architecture.
    let mut arguments = call.split(' ').skip(1);
    let address = arguments.next()?;
    arguments.take(FIRST_WAIT.len()).eq(FIRST_WAIT).then_some(address)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_an_endless_wait_on_a_new_condition_variable_is_a_pause() {
        assert_eq!(awaited_address("202 0x7f10 0x89 0x0 0x0 0x0 0xffffffff"), Some("0x7f10"));
        for (other, call) in [
            ("a mutex", "202 0x7f10 0x89 0x2 0x0 0x0 0xffffffff"),
            ("a parked thread", "202 0x7f10 0x89 0xffffffff 0x0 0x0 0xffffffff"),
            ("a timeout", "202 0x7f10 0x89 0x0 0x7f20 0x0 0xffffffff"),
            ("glibc", "202 0x7f10 0x189 0x0 0x0 0x0 0xffffffff"),
            ("no call", "running"),
        ] {
            assert_eq!(awaited_address(call), None, "{other}");
        }
    }
}
