//! Which kills of a schedule take down a whole host or zone.
//!
//! Released programs match [`FaultKind`] and [`PlannedFault`] exhaustively, so the scopes are a list
//! of their own. It names each kill by its `draw`, which shrinking and retiming keep.

use crate::{Plan, config::Config};
use nemesis::{Action, FaultKind, Faults, PlannedFault, Whom};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, VecDeque};

/// The servers that are killed together with a store.
#[derive(
    Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, JsonSchema,
)]
#[serde(rename_all = "kebab-case")]
#[non_exhaustive]
pub enum KillScope {
    /// All on its host.
    Host,
    /// All on the hosts of its zone.
    Zone,
    /// No other.
    Store,
}

/// The scope of one kill of the schedule.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case", deny_unknown_fields)]
pub(crate) struct ScopedKill {
    /// The kill's `draw` in the schedule.
    draw: u32,
    /// The servers that are killed together with the store.
    scope: KillScope,
}

impl KillScope {
    /// The name that `--nemesis` has for such a kill.
    pub fn fault(self) -> &'static str {
        match self {
            Self::Host => Faults::KILL_HOST,
            Self::Zone => Faults::KILL_ZONE,
            Self::Store => FaultKind::KillOne.name(),
        }
    }

    /// The scopes that a configuration asks for.
    fn wanted(config: &Config) -> Vec<Self> {
        let has = |name: &str| config.nemesis.faults.iter().any(|it| it == name);
        let is_wanted = |it: &Self| {
            config.target.has_topology()
                && (has(it.fault()) || has("mix") && !has(&Faults::exclusion(it.fault())))
        };
        [Self::Host, Self::Zone, Self::Store].into_iter().filter(is_wanted).collect()
    }
}

impl Plan {
    /// Returns the scope of each kill of one store, by its index in the schedule.
    pub fn kill_scopes(&self) -> BTreeMap<usize, KillScope> {
        // Copies of an entry have the same draw, and take its scopes in order.
        let mut listed: BTreeMap<u32, VecDeque<KillScope>> = BTreeMap::new();
        for ScopedKill { draw, scope } in &self.kill_scopes {
            listed.entry(*draw).or_default().push_back(*scope);
        }
        let scope = |(index, kill): (usize, &PlannedFault)| {
            let listed = listed.get_mut(&kill.draw).and_then(VecDeque::pop_front);
            (index, listed.unwrap_or(KillScope::Store))
        };
        self.kills().map(scope).collect()
    }

    fn kills(&self) -> impl Iterator<Item = (usize, &PlannedFault)> {
        let faults = self.schedule.iter().enumerate();
        faults.filter(|(_, it)| matches!(it.what, Action::Kill { whom: Whom::One, .. }))
    }

    /// Gives the kills the configured scopes in turn, unless the plan lists scopes. Earlier releases
    /// did so during the run, so this also migrates their plans.
    pub(crate) fn deal_kill_scopes(&mut self) {
        let wanted = KillScope::wanted(&self.config);
        if self.kill_scopes.is_empty() && wanted != [KillScope::Store] {
            let kills = self.kills().zip(wanted.into_iter().cycle());
            self.kill_scopes =
                kills.map(|((_, kill), scope)| ScopedKill { draw: kill.draw, scope }).collect();
        }
    }

    /// Narrows the kills whose scope is no longer configured to one store.
    pub(crate) fn narrow_kill_scopes(&mut self) {
        let wanted = KillScope::wanted(&self.config);
        for kill in self.kill_scopes.iter_mut().filter(|it| !wanted.contains(&it.scope)) {
            kill.scope = KillScope::Store;
        }
    }

    /// Rejects a scope that the configuration does not name, since the user confirms those names.
    pub(crate) fn check_kill_scopes(&self) -> Result<(), String> {
        let wanted = KillScope::wanted(&self.config);
        let mut scopes = self.kill_scopes.iter().map(|it| it.scope).enumerate();
        match scopes.find(|(_, it)| *it != KillScope::Store && !wanted.contains(it)) {
            Some((index, scope)) => Err(format!(
                "kill-scopes[{index}]: it needs a topology, and {} in config.nemesis.faults",
                scope.fault()
            )),
            None => Ok(()),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::{KillScope::*, *};
    use crate::config::{AttachConfig, TargetConfig, TopologySource};
    use serde_json::json;

    fn drawn(faults: &str) -> Plan {
        let mut attach = AttachConfig::local("127.0.0.1:1");
        attach.set_topology(&TopologySource::TiupCluster("a".into()));
        let target = TargetConfig::Attach(attach);
        let mut config = Config { target, time_ms: 3_600_000, ..Config::default() };
        config.nemesis.faults = faults.split(',').map(String::from).collect();
        Plan::draw(config).expect("a plan")
    }

    fn first_scopes(plan: &Plan) -> Vec<KillScope> {
        plan.kill_scopes().into_values().take(3).collect()
    }

    #[test]
    fn kills_take_the_scopes_that_are_named_and_not_excluded_in_turn() {
        assert_eq!(first_scopes(&drawn("mix")), [Host, Zone, Store]);
        assert_eq!(first_scopes(&drawn("mix,no-kill-host")), [Zone, Store, Zone]);
        assert_eq!(first_scopes(&drawn("kill-zone,pause-one")), [Zone; 3]);
        assert_eq!(json!(drawn("kill-one")).get("kill-scopes"), None);
    }

    #[test]
    fn a_kill_keeps_its_scope_when_others_are_removed() {
        let mut plan = drawn("kill-host,kill-zone");
        plan.schedule = vec![plan.schedule[1]];
        plan.name_its_faults();
        assert_eq!(plan.config.nemesis.faults, ["kill-zone"]);
        let read = Plan::parse(&plan.to_json().expect("JSON")).expect("a plan");
        assert_eq!(first_scopes(&read), [Zone]);
    }

    #[test]
    fn a_plan_without_scopes_gets_them_in_turn_even_if_its_kills_are_copies() {
        let mut plan = drawn("kill-host,kill-zone,kill-one");
        (plan.schedule, plan.kill_scopes) = (vec![plan.schedule[0]; 3], Vec::new());
        let read = Plan::parse(&plan.to_json().expect("JSON")).expect("a plan");
        assert_eq!(first_scopes(&read), [Host, Zone, Store]);
    }

    #[test]
    fn a_scope_must_be_among_the_configured_faults() {
        let mut unnamed = drawn("kill-zone");
        unnamed.config.nemesis.faults = vec!["kill-one".into()];
        assert!(unnamed.check().expect_err("rejected").starts_with("kill-scopes[0]"));
        let without_zones = drawn("mix").on(|config| {
            let mut config = config.clone();
            config.nemesis.faults.push("no-kill-zone".into());
            Ok::<_, crate::PlanError>(config)
        });
        assert_eq!(first_scopes(&without_zones.expect("a plan")), [Host, Store, Store]);
    }
}
