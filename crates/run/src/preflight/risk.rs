//! A way in which a plan can crash a store, which the user must accept by name.

use plan::config::TargetConfig;
use targets::UnderTestError;

/// One such way.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Risk {
    /// The name by which `--allow-crash` accepts it.
    pub name: &'static str,
    /// The cause, in a sentence.
    pub sentence: String,
}

impl Risk {
    /// Returns true if the user has accepted it by name.
    pub fn is_accepted(&self, target: &TargetConfig) -> bool {
        target.accepted_crashes().iter().any(|name| name == self.name)
    }

    /// The line that announces it.
    pub fn line(&self) -> String {
        format!("risk: {}", self.sentence)
    }

    /// The line that announces that the run does not take it.
    pub fn left_out_line(&self) -> String {
        format!("{}, so it is left out; --allow-crash {} includes it", self.sentence, self.name)
    }

    /// The error for a plan that takes it without consent.
    pub fn refusal(&self) -> UnderTestError {
        let Self { name, sentence } = self;
        UnderTestError::Unsuited(format!(
            "{sentence}: leave that out, or pass --allow-crash {name} to accept the risk"
        ))
    }
}
