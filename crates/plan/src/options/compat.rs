//! The released ways to print a part of a plan, relative to defaults that the caller gives.

use super::{Declaration, all, command_of, run, target};
use crate::{
    Plan,
    config::{ClientName, Config},
    scenario::ScenarioConfig,
};

impl Config {
    /// The command line that repeats this run, without flags at their defaults.
    pub fn command_line(&self, defaults: &Self) -> String {
        format!("jepsen-tikv {} {}", command_of(self), self.flags(defaults).join(" "))
    }

    /// The flags that repeat this run, one string each, without those at their defaults.
    pub fn flags(&self, defaults: &Self) -> Vec<String> {
        let [plan, other] = [self, defaults].map(|it| Plan::blank(it.clone()));
        let is_printed = |it: &&Declaration| match it.name() {
            "nemesis" | "time" | "seed" => true,
            "name" | "fault-length" => false,
            "client" if self.workload.client == ClientName::Command => false,
            "client" if self.workload.name.is_transactional() => true,
            "pd-count" if self.target.capabilities().inventory => false,
            "atomic" | "prefix" => it.is_set(&plan),
            _ if target::OPTIONS.iter().any(|own| own.flag == it.flag) => it.is_set(&plan),
            _ => (it.get)(&plan) != (it.get)(&other),
        };
        all().filter(is_printed).flat_map(|it| it.quoted(&plan)).collect()
    }
}

impl ScenarioConfig {
    /// The flags that ask for the scenario, without those at their defaults.
    pub fn flags(&self, defaults: &Self) -> Vec<String> {
        let [plan, other] = [self, defaults]
            .map(|it| Plan { scenario: Some(it.clone()), ..Plan::blank(Config::default()) });
        let differing = run::SCENARIO.iter().filter(|it| (it.get)(&plan) != (it.get)(&other));
        differing.flat_map(|it| it.quoted(&plan)).collect()
    }
}
