//! What a client program supports, by its handshake, and what a run needs from it.

use crate::TransactionalOptions;
use serde::Deserialize;
use std::collections::BTreeSet;
use transactions::{Options, TransactionOption};

/// The longest name of a library.
const NAME_BYTES_MAX: usize = 40;
const VERSION_BYTES_MAX: usize = 100;

/// The statements and modes without which a run cannot use a program's transactions.
#[derive(Debug, Clone, Default)]
pub struct ProgramNeeds {
    modes: Vec<&'static str>,
    statements: Vec<&'static str>,
    options: Options,
}

/// A response to the handshake. Names that this release does not know are ignored.
#[derive(Debug, Default, Deserialize)]
pub(crate) struct Abilities {
    modes: BTreeSet<String>,
    statements: BTreeSet<String>,
    #[serde(default)]
    options: BTreeSet<String>,
    #[serde(skip)]
    pub(crate) common: CommonAbilities,
    #[serde(skip)]
    pub(crate) raw: RawAbilities,
}

/// The fields that a response to the handshake has in both versions.
#[derive(Debug, Default, Deserialize)]
#[serde(default)]
pub(crate) struct CommonAbilities {
    /// The name by which the library's known bugs are recognised.
    pub(crate) library: String,
    /// The version by which those that upstream has fixed are ruled out.
    #[serde(rename = "library-version")]
    pub(crate) library_version: String,
    pub(crate) scheduled: bool,
    pub(crate) reset: bool,
}

/// A response to the handshake of version 1.
#[derive(Debug, Clone, Default, Deserialize)]
#[serde(default)]
pub(crate) struct RawAbilities {
    /// Without this list a program gets every operation, since it can fail one that it lacks.
    operations: Option<BTreeSet<String>>,
    /// A program would silently ignore an argument that it lacks, so there are none by default.
    arguments: BTreeSet<String>,
}

impl CommonAbilities {
    /// Rejects a library's name or version that is not a short plain word, since results and pages show it.
    pub(crate) fn check_library(&self) -> Result<(), String> {
        let is_plain = |byte: u8| byte.is_ascii_alphanumeric() || byte == b'-';
        let version = &self.library_version;
        if version.len() > VERSION_BYTES_MAX || !version.bytes().all(|byte| byte.is_ascii_graphic())
        {
            return Err(format!(
                "the client program's `library-version` must be one word of at most \
                 {VERSION_BYTES_MAX} ASCII characters"
            ));
        }
        if self.library.bytes().all(is_plain) && self.library.len() <= NAME_BYTES_MAX {
            return Ok(());
        }
        Err(format!(
            "the client program's `library` must be at most {NAME_BYTES_MAX} letters, digits and \
             hyphens"
        ))
    }
}

impl RawAbilities {
    pub(crate) fn supports(&self, name: &str) -> bool {
        match name {
            "reverse" | "key_only" => self.arguments.contains(name),
            _ => self.operations.as_ref().is_none_or(|it| it.contains(name)),
        }
    }

    /// Every workload may load keys with `put`, and its idle clients use `get`.
    pub(crate) fn checked(self) -> Result<Abilities, String> {
        match ["get", "put"].into_iter().find(|name| !self.supports(name)) {
            Some(name) => Err(format!("the client program lacks what every run needs: {name}")),
            None => Ok(Abilities { raw: self, ..Abilities::default() }),
        }
    }
}

impl ProgramNeeds {
    /// The needs of a workload that reads and writes single keys or lists.
    pub fn of_workload(options: &TransactionalOptions) -> Self {
        let chosen = [
            options.async_commit.then_some(TransactionOption::AsyncCommit),
            options.one_phase.then_some(TransactionOption::OnePc),
        ];
        Self {
            // Keys are loaded and read again in this mode.
            modes: vec!["optimistic"],
            statements: vec!["r", if options.lists { "append" } else { "w" }],
            options: chosen.into_iter().flatten().collect(),
        }
    }

    /// The needs of interleavings. They leave out `latest` and `w-unlocked` if a program lacks them.
    pub(crate) fn of_scheduler() -> Self {
        let statements =
            vec!["r", "r-locked", "w", "delete", "scan", "insert", "assert-absent", "lock"];
        Self { modes: vec!["optimistic", "pessimistic"], statements, options: Options::new() }
    }

    /// Adds pessimistic transactions.
    #[must_use]
    pub fn with_pessimistic(mut self) -> Self {
        self.modes.push("pessimistic");
        self.statements.push("r-locked");
        self
    }

    /// Adds stale reads.
    #[must_use]
    pub fn with_stale_reads(mut self) -> Self {
        self.modes.push("stale");
        self
    }

    /// Adds the steps of the workload `table`.
    #[must_use]
    pub fn with_all_steps(mut self) -> Self {
        self.modes.push("latest");
        let more = ["r-locked", "delete", "scan", "insert", "assert-absent", "w-unlocked", "lock"];
        self.statements.extend(more);
        self
    }

    /// The options that every transaction has.
    pub(crate) fn options(&self) -> &Options {
        &self.options
    }

    /// The error names all that a program lacks.
    pub(crate) fn check(&self, abilities: &Abilities, is_scheduled: bool) -> Result<(), String> {
        let options: Vec<&str> = self.options.iter().map(|option| option.name()).collect();
        let mut missing = BTreeSet::new();
        for (kind, needed, offered) in [
            ("mode", &self.modes, &abilities.modes),
            ("statement", &self.statements, &abilities.statements),
            ("option", &options, &abilities.options),
        ] {
            let lacking = needed.iter().filter(|name| !offered.contains(**name));
            missing.extend(lacking.map(|name| format!("{kind} {name}")));
        }
        if is_scheduled && !abilities.common.scheduled {
            missing.insert("a scheduled mode".to_owned());
        }
        if missing.is_empty() {
            return Ok(());
        }
        let missing = Vec::from_iter(missing).join(", ");
        Err(format!("the client program lacks what this run needs: {missing}"))
    }
}

impl Abilities {
    /// Returns true if the program has this mode or statement.
    pub(crate) fn has(&self, name: &str) -> bool {
        self.modes.contains(name) || self.statements.contains(name)
    }

    /// The options that the program supports, together with the statements that they bring.
    pub(crate) fn options(&self) -> Options {
        let is_supported = |option: &TransactionOption| {
            let statement = match option {
                TransactionOption::SharedLocks => Some("shared-lock"),
                TransactionOption::LockIfExists => Some("lock-if-exists"),
                TransactionOption::StatementRetries => Some("attempt"),
                TransactionOption::Pipelined => Some("flush"),
                _ => None,
            };
            self.options.contains(option.name())
                && statement.is_none_or(|name| self.statements.contains(name))
        };
        TransactionOption::ALL.iter().copied().filter(is_supported).collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_option_counts_only_with_its_statement() {
        let response = r#"{"protocol":2,"modes":["optimistic"],"statements":["r","w","flush"],
            "options":["pipelined","shared-locks","one-pc","of-a-later-release"]}"#;
        let abilities: Abilities = serde_json::from_str(response).expect("a response");
        let options = [TransactionOption::OnePc, TransactionOption::Pipelined];
        assert_eq!(abilities.options(), options.into());
        let error =
            ProgramNeeds::of_scheduler().check(&abilities, true).expect_err("it lacks much");
        assert!(error.contains("a scheduled mode, mode pessimistic"), "{error}");
    }
}
