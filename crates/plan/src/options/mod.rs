//! The options of a run, each declared once.
//!
//! A declaration gives an option's flag, its place in the plan, its default, the conditions under
//! which it cannot matter, and its evidence. This file derives the printed command, the warnings
//! and the goals from the declarations, and `given` fills a plan from them.

mod cluster;
mod compat;
mod declaration;
mod faults;
mod given;
mod goal;
mod liveness;
mod requested_faults;
mod run;
mod target;
mod transactions;
mod workload;

pub use given::Given;
pub use goal::{Evidence, Goal};

use crate::{Plan, PlanError, config::Config};
use declaration::{BUILT_IN, Declaration, Printed};
use std::{collections::BTreeMap, sync::LazyLock};

/// The order is that of the printed command. A default may depend on any given value, and on the
/// defaults before it.
const GROUPS: [&[Declaration]; 9] = [
    run::SCENARIO,
    run::OPTIONS,
    cluster::OPTIONS,
    workload::OPTIONS,
    transactions::OPTIONS,
    faults::OPTIONS,
    target::OPTIONS,
    liveness::OPTIONS,
    run::KINDS,
];

fn all() -> impl Iterator<Item = &'static Declaration> {
    GROUPS.into_iter().flatten()
}

/// Returns the built-in default of a flag as a user would type it.
pub fn built_in(flag: &str) -> Option<&'static str> {
    static TEXTS: LazyLock<BTreeMap<&str, String>> = LazyLock::new(|| {
        all().filter_map(|it| Some((it.flag, it.arguments(&BUILT_IN).pop()??))).collect()
    });
    TEXTS.get(flag).map(String::as_str)
}

/// Returns the places in `plan.json` of the options that no search varies, as JSON pointers.
pub fn not_searched() -> impl Iterator<Item = String> {
    let places = all().filter(|it| it.not_searched.is_some()).map(|it| it.place);
    places.map(|it| format!("/{}", it.replace('.', "/").replace('_', "-")))
}

impl Plan {
    /// The command that repeats the plan, without flags at their defaults.
    pub fn command_line(&self) -> Result<String, PlanError> {
        let command = match &self.scenario {
            Some(scenario) => &format!("scenario {}", scenario.name.name()),
            None => command_of(&self.config),
        };
        Ok(format!("jepsen-tikv {command} {}", self.printed(all()).join(" ")))
    }

    /// Those flags of that command that say what the clients do.
    #[doc(hidden)]
    pub fn client_flags(&self) -> Vec<String> {
        self.printed(workload::OPTIONS.iter().chain(transactions::OPTIONS))
    }

    fn printed(&self, options: impl Iterator<Item = &'static Declaration>) -> Vec<String> {
        let is_printed = |it: &&Declaration| match (it.printed)(self) {
            Printed::Always => true,
            Printed::IfSet => it.is_set(self),
            Printed::Never => false,
        };
        options.filter(is_printed).flat_map(|it| it.quoted(self)).collect()
    }

    /// The flags that cannot matter in this plan, each with the reason.
    pub fn moot_flags(&self) -> Vec<(&'static str, String)> {
        all().filter_map(|it| Some((it.flag, it.why_moot(self)?))).collect()
    }

    /// Warnings of everything that was asked for and will not be tested as asked. Releases accepted
    /// these commands, so they are not errors.
    pub fn request_warnings(&self) -> Vec<String> {
        let mut warnings = self.aim_warnings();
        if self.strict {
            warnings.extend(self.unscheduled_warnings());
            let moot = self.moot_flags().into_iter();
            warnings.extend(moot.map(|(flag, why)| format!("{flag} has no effect: {why}")));
        }
        warnings
    }

    /// Prints those warnings.
    pub fn warn_of_requests(&self) {
        for warning in self.request_warnings() {
            terminal::note(format_args!("warning: {warning}"));
        }
    }

    /// Each fault, kind of operation, read path, bound and setting that the plan asks for.
    #[doc(hidden)]
    pub fn goals(&self) -> Vec<Goal> {
        // Stored episodes use only a part of what their search was asked for.
        let is_strict = self.strict && !(self.kind().lists_episodes)(self);
        let mut goals: Vec<Goal> = Vec::new();
        for mut goal in all().flat_map(|it| it.goals_of(self)) {
            goal.required &= is_strict;
            if !goals.iter().any(|it| it.topic == goal.topic && it.name == goal.name) {
                goals.push(goal);
            }
        }
        goals
    }
}

impl Config {
    /// The flags that `replay` and `shrink` need again, as words: a file may not choose them.
    pub fn named_words(&self) -> Vec<String> {
        let plan = Plan::blank(self.clone());
        all()
            .filter(|it| it.needs_trust && it.is_set(&plan))
            .flat_map(|it| it.words(&plan))
            .collect()
    }
}

fn command_of(config: &Config) -> &'static str {
    if config.target.capabilities().virtual_time { "simulate" } else { "test" }
}
