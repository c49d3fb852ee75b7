//! Tells from `/proc` whether processes have run, without their help.
//!
//! A thread that has something to do is runnable, however busy the machine is. So unlike a period of
//! silence, this does not mistake a slow client for one that waits.

use std::{fs, path::PathBuf};

/// The threads of some processes and their descendants while all of them wait. Two are equal only
/// if no thread ran in between.
#[derive(Debug, PartialEq, Eq)]
pub(super) struct Activity {
    /// The lines that say how often each thread has left the CPU.
    switches: Vec<(PathBuf, String)>,
}

impl Activity {
    /// Returns `None` if a thread is runnable, or reads from a disk.
    pub(super) fn of(processes: impl Iterator<Item = u32>) -> Option<Self> {
        let (mut processes, mut switches) = (processes.collect::<Vec<_>>(), Vec::new());
        while let Some(process) = processes.pop() {
            // A process or thread that has exited has no files.
            let threads = fs::read_dir(format!("/proc/{process}/task")).into_iter().flatten();
            for thread in threads.flatten().map(|entry| entry.path()) {
                let read = |name| fs::read_to_string(thread.join(name)).unwrap_or_default();
                let mut status = read("status");
                let state = status.lines().find_map(|line| line.strip_prefix("State:\t"));
                if state.is_some_and(|state| state.starts_with(['R', 'D'])) {
                    return None;
                }
                processes
                    .extend(read("children").split(' ').filter_map(|it| it.parse::<u32>().ok()));
                let counts = status.rfind("\nvoluntary_ctxt_switches").unwrap_or(status.len());
                switches.push((thread, status.split_off(counts)));
            }
        }
        Some(Self { switches })
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::{
        io::{Read, Write},
        process::{Command, Stdio},
    };

    #[test]
    fn a_child_of_a_waiting_process_counts() {
        let mut shell = Command::new("sh");
        shell.args(["-c", "cat; true"]).stdin(Stdio::piped()).stdout(Stdio::piped());
        let mut shell = shell.spawn().expect("a shell");
        let (mut input, mut output) = shell.stdin.take().zip(shell.stdout.take()).expect("pipes");
        let mut after_an_echo = || {
            input.write_all(b"x").and_then(|()| output.read_exact(&mut [0])).expect("an echo");
            let looks = std::iter::repeat_with(|| Activity::of([shell.id()].into_iter()));
            looks.take(10_000_000).flatten().next().expect("both wait")
        };
        assert_ne!(after_an_echo(), after_an_echo());
        assert_eq!(Activity::of([std::process::id()].into_iter()), None);
        drop(input);
        shell.wait().expect("it exits");
    }
}
