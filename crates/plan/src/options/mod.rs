//! The options of a run, each declared once.
//!
//! A declaration gives an option's flag, its place in the plan, its default, the conditions under
//! which it cannot matter, and its evidence. This file derives the printed command and the
//! goals from the declarations, `given` fills a plan from them, and `untested` finds what to refuse.

mod cluster;
mod declaration;
mod faults;
mod given;
mod goal;
mod liveness;
mod plan_terms;
mod requested_faults;
mod run;
mod target;
mod transactions;
mod untested;
mod workload;

pub use given::Given;
pub use goal::{Evidence, Goal};
pub use plan_terms::in_plan_terms;
pub use untested::Untested;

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
    let options = all().filter(|option| option.not_searched.is_some());
    options.map(|option| format!("/{}", option.path().replace('.', "/")))
}

/// Returns the path in `plan.json` of the option that a message names by its flag or its field.
pub(crate) fn place_of(flag: &str) -> Option<String> {
    let field = format!(".{}", flag.strip_prefix("--")?);
    let mut stored = all().filter(|option| !option.place.is_empty());
    let by_flag = all().find(|option| option.flag == flag);
    let option = by_flag.or_else(|| stored.find(|option| option.path().ends_with(&field)))?;
    (!option.place.is_empty()).then(|| option.path())
}

impl Plan {
    /// The command that repeats the plan, without flags that are at their defaults or cannot matter.
    pub fn command_line(&self) -> Result<String, PlanError> {
        let command = match self.scenario() {
            Some(scenario) => &format!("scenario {}", scenario.name.name()),
            None => command_of(&self.config),
        };
        let relevant = all().filter(|option| option.why_moot(self).is_none());
        Ok(format!("jepsen-tikv {command} {}", self.printed(relevant).join(" ")))
    }

    /// Returns true if that command would be refused, or would test something else.
    pub(crate) fn differs_from_its_flags(&self) -> bool {
        // Without a flag such as `--upgrade-to`, a mix has other faults to draw from.
        let is_mix = self.config.nemesis.faults.iter().any(|name| name == "mix");
        self.untested().iter().any(|option| is_mix || !option.is_whole_flag())
            || self.is_standard_test() != self.flags_give_standard_test()
            || self.lacks_default_keys()
    }

    /// Those flags of that command that say what the clients do.
    pub fn client_flags(&self) -> Vec<String> {
        let options = workload::OPTIONS.iter().chain(transactions::OPTIONS);
        self.printed(options.filter(|option| option.why_moot(self).is_none()))
    }

    fn printed(&self, options: impl Iterator<Item = &'static Declaration>) -> Vec<String> {
        let is_printed = |it: &&Declaration| match (it.printed)(self) {
            Printed::Always => true,
            Printed::IfSet => it.is_set(self),
            Printed::Never => false,
        };
        options.filter(is_printed).flat_map(|it| it.quoted(self)).collect()
    }

    /// Prints the warnings about aimed faults.
    pub fn warn_of_aims(&self) {
        for warning in self.aim_warnings() {
            text::note(format_args!("warning: {warning}"));
        }
    }

    /// Each fault, kind of operation, read path, bound and setting that the plan asks for.
    pub fn goals(&self) -> Vec<Goal> {
        // Stored episodes use only a part of what their search was asked for.
        let is_strict = self.strict && !(self.traits().lists_episodes)(self);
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
