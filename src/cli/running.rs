//! The command that a parsed command line runs, such as `plan draw`.

use clap::{ArgMatches, Command};

/// The innermost command, with its flags.
pub struct Running<'a> {
    /// Its words after the program's name.
    pub path: String,
    pub command: &'a Command,
    pub matches: &'a ArgMatches,
}

impl<'a> Running<'a> {
    pub fn of(mut command: &'a Command, mut matches: &'a ArgMatches) -> Self {
        let mut path = Vec::new();
        while let Some((name, own)) = matches.subcommand()
            && let Some(below) = command.find_subcommand(name)
        {
            path.push(name);
            command = below;
            matches = own;
        }
        Self { path: path.join(" "), command, matches }
    }

    /// Returns true if it uses the embedded cluster unless its settings name another, or if they
    /// say what it tests in some other way. The other commands follow a stored plan, or test nothing.
    pub fn chooses_cluster(&self) -> bool {
        self.path == "cluster up"
            || self.command.get_arguments().any(|arg| arg.get_id() == "target")
    }

    /// Returns the first value of a flag as it was written, if the command has that flag.
    pub fn value(&self, id: &str) -> Option<&'a str> {
        self.matches.try_get_raw(id).ok()??.next()?.to_str()
    }
}
