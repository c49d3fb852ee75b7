//! The rule for progress: whether a client completes a kind of request that the cluster can serve.
//!
//! Every kind of run counts its [`Attempts`], and has its own evidence of what the cluster could
//! serve: the same request by the tester's own client, or a trace without an injected error.

use serde::{Deserialize, Serialize};
use std::fmt;

/// The name of the finding for a kind of request that mostly fails.
pub const FAILING_REQUESTS: &str = "failing requests";

/// Failures count once they outnumber the successes by this many, and the other way round.
const LEAD: u64 = 5;
/// The most characters of an error that are kept.
const ERROR_CHARS_MAX: usize = 300;

/// The outcomes of one kind of request in one scope.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case", default)]
pub struct Attempts {
    /// The kind of request, such as `batch-put` or `pessimistic transaction`.
    pub request: String,
    /// Where their keys lie.
    pub scope: Scope,
    /// Those that succeeded.
    pub ok: u64,
    /// Those that failed although the cluster could serve them.
    pub failed: u64,
    /// Those that failed, and that the cluster is not known to have been able to serve.
    pub unserved: u64,
    /// The last error.
    #[serde(skip_serializing_if = "String::is_empty")]
    pub error: String,
    /// True if a failure took about as long as its deadline, which a starved machine can cause.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub timed_out: bool,
    /// The sign that the machine was starved meanwhile.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub doubt: Option<String>,
}

/// The regions that a request needs.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Scope {
    /// No particular one.
    #[default]
    Any,
    /// One of the parts into which the run split its keys, counted from 1 in the order of keys.
    Part(u32),
    /// Several.
    Across,
}

/// What attempts show.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Progress {
    /// Most succeed.
    Succeeds,
    /// Most fail, although the cluster can serve them.
    ClientFails,
    /// Most fail, and the cluster may be the cause.
    Unserved,
    /// They are too few to tell.
    Undecided,
}

impl Attempts {
    /// No attempts yet.
    pub fn new(request: impl Into<String>, scope: Scope) -> Self {
        Self { request: request.into(), scope, ..Self::default() }
    }

    /// Returns the entry of a list for this kind and scope, which is added if necessary.
    pub fn entry<'a>(all: &'a mut Vec<Self>, request: &str, scope: Scope) -> &'a mut Self {
        let known = all.iter().position(|own| own.request == request && own.scope == scope);
        let index = known.unwrap_or_else(|| {
            all.push(Self::new(request, scope));
            all.len() - 1
        });
        &mut all[index]
    }

    /// Counts a failure, and whether the cluster could have served the request.
    pub fn count_failure(&mut self, error: &str, was_servable: bool) {
        if was_servable {
            self.failed += 1;
        } else {
            self.unserved += 1;
        }
        // The client's own error says more than one that the cluster may have caused.
        if was_servable || self.failed == 0 {
            self.error = error.chars().take(ERROR_CHARS_MAX).collect();
        }
    }

    /// The number of failures, whatever their cause.
    pub fn failures(&self) -> u64 {
        self.failed.saturating_add(self.unserved)
    }

    /// Applies the rule.
    pub fn progress(&self) -> Progress {
        let limit = self.ok.saturating_add(LEAD);
        if self.failed >= limit {
            Progress::ClientFails
        } else if self.unserved >= limit {
            Progress::Unserved
        } else if self.ok >= self.failures().saturating_add(LEAD) {
            Progress::Succeeds
        } else {
            Progress::Undecided
        }
    }
}

/// The words that follow the kind of request in a sentence, with a leading space.
impl fmt::Display for Scope {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Any => Ok(()),
            Self::Part(number) => write!(f, " in key range {number} of --regions"),
            Self::Across => f.write_str(" across regions"),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::{Progress::*, *};

    #[test]
    fn one_success_passes_nothing_and_one_failure_blames_nobody() {
        for (ok, failed, unserved, expected) in [
            (0, 0, 0, Undecided),
            (1, 0, 0, Undecided),
            (0, 4, 0, Undecided),
            (5, 0, 0, Succeeds),
            (900, 100, 300, Succeeds),
            (0, 5, 0, ClientFails),
            (54, 120, 0, ClientFails),
            (1, 500, 900, ClientFails),
            (0, 0, 5, Unserved),
            (1, 4, 500, Unserved),
            (u64::MAX, 1, 0, Succeeds),
        ] {
            let attempts = Attempts { ok, failed, unserved, ..Attempts::default() };
            assert_eq!(attempts.progress(), expected, "{attempts:?}");
        }
    }

    #[test]
    fn the_clients_own_error_is_kept_and_shortened() {
        let mut attempts = Attempts::default();
        attempts.count_failure(&"é".repeat(1_000), true);
        attempts.count_failure("no leader", false);
        assert_eq!(attempts.error, "é".repeat(ERROR_CHARS_MAX));
    }
}
