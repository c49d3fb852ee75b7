//! Commands and their output as one text, for a snapshot of our wording.
//!
//! Only deterministic output belongs here. Temporary directories and the timestamps in the names of
//! run directories are replaced by placeholders.

use crate::{excerpt::without_timestamps, place::Place};
use std::fmt::{self, Write};

/// A place, and the commands that were recorded in it.
pub struct Transcript {
    /// Where the commands run.
    pub place: Place,
    text: String,
}

impl Transcript {
    /// An empty transcript in an empty directory.
    pub fn new() -> Self {
        Self { place: Place::new(), text: String::new() }
    }

    /// Records commands that must exit with 64 and leave no run behind.
    #[track_caller]
    pub fn of_usage_errors(lines: &[&str]) -> Self {
        let mut transcript = Self::new();
        for line in lines {
            transcript.run(line, 64);
            assert!(!transcript.place.0.path().join("runs").exists(), "{line} leaves a run behind");
        }
        transcript
    }

    /// Writes a file for the commands.
    pub fn write(&self, name: &str, contents: impl AsRef<[u8]>) {
        std::fs::write(self.place.0.path().join(name), contents).expect("written");
    }

    /// Records a shell-quoted command line, which may begin with `NAME=value` words and must exit
    /// with this code. Lines of stderr are marked with `!`.
    #[track_caller]
    pub fn run(&mut self, line: &str, code: i32) {
        let words = shlex::split(line).expect("balanced quotes");
        let variables: Vec<_> = words.iter().map_while(|word| word.split_once('=')).collect();
        let mut command = self.place.command("");
        command.args(&words[variables.len()..]).envs(variables);
        let output = command.output().expect("it runs");
        assert_eq!(output.status.code(), Some(code), "{line}: {output:?}");
        let mut text = String::from_utf8_lossy(&output.stdout).into_owned();
        for line in String::from_utf8_lossy(&output.stderr).lines() {
            writeln!(text, "{}", format!("! {line}").trim_end()).expect("memory");
        }
        self.add(line, &text);
    }

    /// Records the output of a command that the caller ran.
    pub fn add(&mut self, line: &str, output: &str) {
        writeln!(self.text, "$ {line}\n{output}").expect("memory");
    }
}

impl fmt::Display for Transcript {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        let text = self.text.replace(&*self.place.0.path().to_string_lossy(), "[dir]");
        out.write_str(&without_timestamps(&text))
    }
}
