//! Processes of the built binary that serve pages: `serve`, and a run.

use crate::place::tester;
use std::{
    io::{BufRead, BufReader, Read},
    path::Path,
    process::{Child, ChildStdout, Stdio},
};

/// A server over a folder of runs. It ends with this value.
pub struct Server {
    /// Its process.
    pub child: Child,
    /// The server's host and port.
    pub addr: String,
}

impl Server {
    /// Starts a server on any port.
    pub fn start(runs: &Path) -> Self {
        let mut child = tester()
            .arg("serve")
            .arg(runs)
            .args(["--port", "0"])
            .stdout(Stdio::piped())
            .stderr(Stdio::null())
            .spawn()
            .expect("it starts");
        let mut lines =
            BufReader::new(child.stdout.take().expect("piped")).lines().map_while(Result::ok);
        let url =
            lines.find_map(|line| line.split_once("http://").map(|(_, rest)| rest.to_owned()));
        let addr = url.expect("it says where").trim_end_matches('/').to_owned();
        Self { child, addr }
    }
}

impl Drop for Server {
    fn drop(&mut self) {
        let _ = self.child.kill();
        let _ = self.child.wait();
    }
}

/// A running program, killed when this value is dropped.
pub struct Run {
    child: Child,
    lines: BufReader<ChildStdout>,
}

impl Run {
    /// Starts the program with these flags.
    pub fn of(flags: &str, runs: &Path) -> Self {
        let mut child = tester()
            .args(flags.split(' '))
            .arg("--runs-dir")
            .arg(runs)
            .stdout(Stdio::piped())
            .stderr(Stdio::null())
            .spawn()
            .expect("it starts");
        let lines = BufReader::new(child.stdout.take().expect("piped"));
        Self { child, lines }
    }

    /// Returns the rest of the first line with this beginning.
    pub fn said(&mut self, beginning: &str) -> String {
        let mut line = String::new();
        loop {
            line.clear();
            assert!(
                self.lines.read_line(&mut line).expect("text") > 0,
                "it ended before it said {beginning}"
            );
            if let Some(rest) = line.strip_prefix(beginning) {
                return rest.trim().to_owned();
            }
        }
    }

    /// Ends the run early, as Ctrl-C does.
    pub fn interrupt(&self) {
        let pid = nix::unistd::Pid::from_raw(self.child.id() as i32);
        nix::sys::signal::kill(pid, nix::sys::signal::Signal::SIGINT).expect("it lives");
    }

    /// Waits for the run's end. Returns the rest of its output.
    pub fn rest(mut self) -> String {
        let mut rest = String::new();
        self.lines.read_to_string(&mut rest).expect("text");
        self.child.wait().expect("it ends");
        rest
    }
}

impl Drop for Run {
    fn drop(&mut self) {
        let _ = self.child.kill();
        let _ = self.child.wait();
    }
}
