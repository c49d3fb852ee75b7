//! [`ParsedSettings`]: the values of those texts of the settings that are flags of `test`.
//!
//! The program parses them once, before the nightly run begins. The texts themselves only name
//! tests, and are stored in journals.

use crate::{Rejection, RequestedTest};
use harness::OutputOptions;
use plan::{Plan, config::Config};
use std::collections::BTreeMap;

/// A value or a rejection for each text of the settings.
#[derive(Debug, Default)]
pub struct ParsedSettings {
    /// The test of each of the settings' `combinations`. A sweep has none.
    pub cells: Vec<Result<ParsedCommand, Rejection>>,
    /// If the first combination is impossible, the number of the axis whose value makes it so.
    pub culprit: Option<usize>,
    /// Each target of the settings.
    pub targets: Vec<ParsedTarget>,
    /// The test of each of the settings' `issue_runs`.
    pub issues: Vec<Result<ParsedCommand, Rejection>>,
    /// Why the client program of a sweep cannot be run, if it cannot.
    pub client_program: Option<Rejection>,
    /// The configuration that has the programs of the baseline, if triage will use one.
    pub baseline: Option<Result<Config, Rejection>>,
}

/// A test, with the words from which the command that repeats it is made.
#[derive(Debug, Clone)]
pub struct ParsedCommand {
    /// What the flags ask for.
    pub test: RequestedTest,
    /// The flags that the settings' values have.
    pub own_flags: Vec<String>,
    /// The flags for defaults that differ from those of `test`.
    pub default_flags: Vec<String>,
}

/// A target of the settings, with the flags that follow it there.
#[derive(Debug)]
pub struct ParsedTarget {
    /// The default workload on it. The probes of a sweep take their target from this.
    pub without_faults: Result<TargetPlan, Rejection>,
    /// A configuration with this target, if any workload fits its flags.
    pub config: Option<Config>,
    /// The tests of those declared fixes whose reproducers are flags, by bug.
    pub reproducers: BTreeMap<String, Result<RequestedTest, Rejection>>,
}

/// A plan that never runs, and only shows what some flags configure.
#[derive(Debug, Clone)]
pub struct TargetPlan {
    /// The plan.
    pub plan: Plan,
    /// The options of the output.
    pub options: OutputOptions,
}
