//! What some flags of `test` ask for, as a value.
//!
//! Users and the registry of known bugs write tests as flags. The program parses those, so a
//! campaign gets a [`RequestedTest`] or a [`Rejection`], and only has to choose the seed.

use harness::OutputOptions;
use plan::{Plan, PlanError, Request, config::Config};

/// A test whose plan can be drawn with any seed.
#[derive(Debug, Clone)]
pub struct RequestedTest {
    /// The kind of run, and the options that were given.
    pub request: Request,
    /// The checked configuration, with the target and all defaults.
    pub config: Config,
    /// The options of the run's output.
    pub options: OutputOptions,
}

/// Why some flags give no test.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("{reason}")]
pub struct Rejection {
    /// The reason, in one line.
    pub reason: String,
    /// True if some word is neither a flag nor its value. It may be an argument of a command that
    /// lacks its quotes, and so a secret.
    pub has_unexpected_word: bool,
}

impl RequestedTest {
    /// Draws and checks the plan that `test` would run with this seed.
    pub fn plan(&self, seed: u64) -> Result<Plan, PlanError> {
        self.request.plan(Config { seed, ..self.config.clone() })
    }
}

impl Rejection {
    /// Returns the rejection of flags that are well formed, but cannot be run.
    pub fn because(reason: impl std::fmt::Display) -> Self {
        Self { reason: reason.to_string(), has_unexpected_word: false }
    }
}
