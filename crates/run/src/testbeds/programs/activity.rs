//! Tells from `/proc` whether processes have run, without their help.
//!
//! A thread that has something to do is runnable, however busy the machine is. So unlike a period of
//! silence, this does not mistake a slow client for one that waits.

use std::{
    collections::BTreeMap,
    ffi::OsString,
    fs::{self, File},
    io::Read,
    os::unix::fs::FileExt,
    path::{Path, PathBuf},
};

/// Longer than the status of a thread, unless its machine has thousands of CPUs.
const STATUS_BYTES: usize = 8 << 10;

/// The threads of some processes and their descendants. Their status files stay open, because
/// looking at them takes much of an episode's time.
#[derive(Default)]
pub(super) struct Threads {
    processes: Vec<u32>,
    statuses: BTreeMap<OsString, File>,
}

/// The statuses of threads that all wait. They say how often each thread has left the CPU, so two
/// are equal only if no thread ran in between.
#[derive(Debug, PartialEq, Eq)]
pub(super) struct Activity(Vec<Vec<u8>>);

impl Threads {
    /// Adds a process, unless it is there.
    pub(super) fn watch(&mut self, process: u32) {
        if !self.processes.contains(&process) {
            self.processes.push(process);
            self.open(process);
        }
    }

    /// Adds the threads and children that have begun meanwhile. Between two equal looks, it
    /// misses none.
    pub(super) fn add_new(&mut self) {
        let mut at = 0;
        while let Some(&process) = self.processes.get(at) {
            for thread in self.open(process) {
                let children = children(&thread);
                let children = children.split_whitespace().filter_map(|id| id.parse().ok());
                children.for_each(|child| self.watch(child));
            }
            at += 1;
        }
    }

    /// Returns `None` if a thread is runnable, or reads from a disk.
    pub(super) fn look(&self) -> Option<Activity> {
        let mut buffer = [0; STATUS_BYTES];
        let mut statuses = Vec::new();
        for file in self.statuses.values() {
            // A thread that has exited has no status.
            let length = file.read_at(&mut buffer, 0).unwrap_or_default();
            let mut lines = buffer[..length].split(|byte| *byte == b'\n');
            if let Some([b'R' | b'D', ..]) = lines.find_map(|line| line.strip_prefix(b"State:\t")) {
                return None;
            }
            statuses.push(buffer[..length].to_vec());
        }
        Some(Activity(statuses))
    }

    /// Opens the statuses of a process's new threads. Returns the directories of all its threads.
    fn open(&mut self, process: u32) -> Vec<PathBuf> {
        let entries = fs::read_dir(format!("/proc/{process}/task")).into_iter().flatten();
        let threads: Vec<PathBuf> = entries.flatten().map(|entry| entry.path()).collect();
        for thread in &threads {
            if !self.statuses.contains_key(thread.as_os_str())
                && let Ok(status) = File::open(thread.join("status"))
            {
                self.statuses.insert(thread.clone().into(), status);
            }
        }
        threads
    }
}

fn children(thread: &Path) -> String {
    let mut ids = String::new();
    // `take` spares the system calls that ask for the file's length.
    let _ = File::open(thread.join("children"))
        .and_then(|file| file.take(u64::MAX).read_to_string(&mut ids));
    ids
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::{
        io::{Read, Write},
        process::{Command, Stdio},
    };

    fn threads_of(process: u32) -> Threads {
        let mut threads = Threads::default();
        threads.watch(process);
        threads.add_new();
        threads
    }

    #[test]
    fn a_child_of_a_waiting_process_counts() {
        let mut shell = Command::new("sh");
        shell.args(["-c", "cat; true"]).stdin(Stdio::piped()).stdout(Stdio::piped());
        let mut shell = shell.spawn().expect("a shell");
        let (mut input, mut output) = shell.stdin.take().zip(shell.stdout.take()).expect("pipes");
        let mut after_an_echo = || {
            input.write_all(b"x").and_then(|()| output.read_exact(&mut [0])).expect("an echo");
            let threads = threads_of(shell.id());
            assert_eq!(threads.processes.len(), 2);
            let looks = std::iter::repeat_with(|| threads.look());
            looks.take(10_000_000).flatten().next().expect("both wait")
        };
        assert_ne!(after_an_echo(), after_an_echo());
        assert_eq!(threads_of(std::process::id()).look(), None);
        drop(input);
        shell.wait().expect("it exits");
    }
}
