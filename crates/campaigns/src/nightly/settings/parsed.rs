//! [`ParsedSettings`]: the parsed form of the settings that are written as flags of `test`.
//!
//! This crate parses no flags, so the binary does it once, before the nightly run begins. After
//! that, the original strings only name tests and are stored in journals.
//!
//! An *axis* is one list in the settings, such as the workloads, and a *cell* is the test for one
//! value of each axis. A *sweep* runs built-in tests, such as its short *probes*, instead of cells.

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
    /// The test that reproduces each known issue, in the order of the settings' `issue_runs`.
    pub issues: Vec<Result<ParsedCommand, Rejection>>,
    /// Why the client program of a sweep cannot be run, if it cannot.
    pub client_program: Option<Rejection>,
    /// The configuration of the known-good build on which reproducers also run, if there is one.
    pub baseline: Option<Result<Config, Rejection>>,
}

/// A test, with the words from which the command that repeats it is made.
#[derive(Debug, Clone)]
pub struct ParsedCommand {
    /// What the flags ask for.
    pub test: RequestedTest,
    /// The flags that come from the user's settings.
    pub own_flags: Vec<String>,
    /// The flags that set a nightly run's defaults, where those differ from the defaults of `test`.
    pub default_flags: Vec<String>,
}

/// A target of the settings, with the flags that follow it there.
#[derive(Debug)]
pub struct ParsedTarget {
    /// A plan of the default workload on this target, from which probes take their target.
    pub without_faults: Result<TargetPlan, Rejection>,
    /// A configuration with this target, if any workload fits its flags.
    pub config: Option<Config>,
    /// The test of each known bug that was declared fixed, by name, if its reproducer is given as
    /// flags.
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
