//! Finds and signals the processes of a place, and removes those that a failed test leaves.

use super::Place;
use nix::{
    sys::signal::{Signal, kill},
    unistd::Pid,
};
use procfs::process::{Process, all_processes};
use std::process::Child;

impl Place {
    /// Returns the command lines of this place's PD and stores.
    pub fn servers(&self) -> Vec<String> {
        self.processes().into_iter().map(|(_, line)| line).collect()
    }

    /// Returns the id and the command line of each process of this place's PD and stores.
    pub fn processes(&self) -> Vec<(i32, String)> {
        self.all_processes().into_iter().filter(|(_, line)| line.contains("--data-dir")).collect()
    }

    /// Returns the id and the command line of each process that works in this folder or names it.
    pub fn all_processes(&self) -> Vec<(i32, String)> {
        let needle = self.path().to_string_lossy();
        let ours = |process: Process| {
            let line = process.cmdline().ok()?.join(" ");
            let is_here = process.cwd().is_ok_and(|it| it.starts_with(self.path()));
            (is_here || line.contains(&*needle)).then_some((process.pid, line))
        };
        all_processes().expect("/proc").flatten().filter_map(ours).collect()
    }

    /// Returns the number of this place's servers that are paused.
    pub fn paused(&self) -> usize {
        let state = |pid| Some(Process::new(pid).ok()?.stat().ok()?.state);
        self.processes().iter().filter(|(pid, _)| state(*pid) == Some('T')).count()
    }

    /// Signals the servers whose command line has this word. Returns their number.
    pub fn signal_servers(&self, word: &str, signal: Signal) -> usize {
        let named = self.processes().into_iter().filter(|(_, line)| line.contains(word));
        named.filter(|(pid, _)| kill(Pid::from_raw(*pid), signal).is_ok()).count()
    }
}

impl Drop for Place {
    /// A run that outlived its failed test would starve the next tests.
    fn drop(&mut self) {
        if !std::thread::panicking() {
            return;
        }
        // Only descendants of this place's commands have its state directory.
        let state = self.at("state").into_os_string();
        for process in all_processes().into_iter().flatten().flatten() {
            if process.environ().is_ok_and(|all| all.values().any(|it| *it == state)) {
                let _ = kill(Pid::from_raw(process.pid), Signal::SIGKILL);
            }
        }
        let _ = self.command("heal").output();
        self.0.disable_cleanup(true);
        eprintln!("the test's files are in {}", self.path().display());
    }
}

/// Signals a started command and waits for it. Returns its exit code.
pub fn end_by(signal: Signal, child: &mut Child) -> Option<i32> {
    kill(Pid::from_raw(child.id().cast_signed()), signal).expect("it runs");
    child.wait().expect("it can be waited for").code()
}
