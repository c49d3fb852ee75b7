//! What plans will do to an attached cluster, summed up for the user's consent.

use nemesis::{Deck, Fault, Limits, Scheduled, Server, Verb, Who, gate::Outage};
use plan::{Plan, kind::scenario::ScenarioName};
use std::collections::{BTreeMap, BTreeSet};
use text::words::seconds;

/// The faults of one or more plans that run in turn.
#[derive(Debug, Default)]
pub struct Impact {
    /// The most that they do at once.
    pub limits: Limits,
    /// One fault of each name, action and victim.
    pub faults: Vec<Fault>,
    /// The number of faults under each name of `--nemesis`.
    counts: BTreeMap<String, usize>,
    /// The values that `max-replicas` gets.
    replicas: BTreeSet<u32>,
}

impl Impact {
    /// Adds the faults of a plan, whose aimed faults choose among `servers`.
    pub fn add(&mut self, plan: &Plan, servers: &[Server]) {
        let (faults, shape) = (plan.faults.clone(), &plan.config.cluster);
        let domain = |index: usize| {
            let fault = Some(faults[index].fault).filter(|it| it.victim.is_domain());
            fault.and_then(|it| it.check(servers).ok()).unwrap_or(1)
        };
        let mut limits = Limits::of_faults(&faults, (shape.stores, shape.replicas), &domain);
        if spares_a_store(plan) {
            limits.stores_killed = limits.stores_killed.min(shape.stores.saturating_sub(1));
        }
        if let Some(scenario) = plan.scenario() {
            limits.stores_down = if scenario.name == ScenarioName::TwoStores { 2 } else { 1 };
        }
        self.limits = self.limits.union(limits.with_members(&faults, servers));
        let form = |it: &Fault| (it.name, std::mem::discriminant(&it.action), it.victim);
        for Scheduled { fault, .. } in faults {
            if self.faults.iter().all(|it| form(it) != form(&fault)) {
                self.faults.push(fault);
            }
            *self.counts.entry(fault.name.into()).or_default() += 1;
            if let Verb::MaxReplicas { to } = fault.action {
                self.replicas.insert(to);
            }
        }
    }

    /// `plan` gives the cluster's size and the total time.
    pub fn sentences(&self, plan: &Plan) -> Vec<String> {
        let (total, shape) = (self.counts.values().sum::<usize>(), &plan.config.cluster);
        if total == 0 {
            return vec!["will inject no faults".into()];
        }
        let faults = if total == 1 { "fault" } else { "faults" };
        let time = seconds(plan.config.time_ms);
        let mut lines = vec![format!("will inject up to {total} {faults} in {time}:")];
        let counts: Vec<_> = self.counts.iter().map(|(name, n)| format!("{name} ×{n}")).collect();
        lines.extend(counts.chunks(4).map(|row| format!("  {}", row.join(", "))));
        let Limits { fault_ms, stores_down, stores_killed, members_down, .. } = self.limits;
        if fault_ms > 0 {
            lines.push(format!("will begin to heal each fault within {}", seconds(fault_ms)));
        }
        let repeated = self.faults.iter().filter(|it| it.action.is_repeated()).map(|it| it.name);
        lines.extend(
            repeated.map(|it| format!("  {it} takes up to three tries, healed in between")),
        );
        if stores_down > 0 {
            let spared = if stores_killed < stores_down { ", but never all killed" } else { "" };
            lines.push(format!(
                "will have up to {stores_down} of {} stores paused or killed at once{spared}",
                shape.stores
            ));
        }
        if members_down > 0 {
            lines.push(format!(
                "will have up to {members_down} of {} PD members paused or killed at once",
                shape.pds
            ));
        }
        if self.faults.iter().flat_map(Fault::ends).any(Who::is_domain) {
            lines.push("a fault of a host or zone can also hit the PD members there".into());
        }
        let others = self.replicas.iter().filter(|to| **to != shape.replicas);
        lines.extend(others.flat_map(|to| replica_change(shape.replicas, *to)));
        lines
    }
}

/// Returns true if the user has excluded `kill-all`, which other kills must then not add up to.
fn spares_a_store(plan: &Plan) -> bool {
    let kills_all = |name: &str| Fault::named(name).is_some_and(|it| it.is(Verb::Kill, Who::All));
    let mut names = plan.config.nemesis.faults.iter().map(String::as_str);
    names.clone().filter_map(Deck::excluded).any(kills_all) && !names.any(kills_all)
}

/// Names the servers that are down before any fault, and what that means for these limits.
pub fn already_down(outages: &[Outage], limits: Limits) -> Vec<String> {
    let mut lines: Vec<_> =
        outages.iter().map(|it| format!("already down: {}", it.sentence)).collect();
    for (before, ours, servers, loser) in [
        (limits.stores_down_before, limits.stores_down, "stores", "any application's regions"),
        (limits.members_down_before, limits.members_down, "PD members", "PD"),
    ] {
        if before > 0 && ours > 0 {
            let all = before + ours;
            lines.push(format!(
                "  so up to {all} {servers} will be down at once, and {loser} may lose the majority"
            ));
        }
    }
    lines
}

/// Announces a change of `max-replicas`.
pub fn replica_change(from: u32, to: u32) -> [String; 2] {
    let verb = if to > from { "adds" } else { "removes" };
    [
        format!("will set max-replicas from {from} to {to} for the whole cluster, and restore it:"),
        format!("  meanwhile PD {verb} replicas of every application's regions"),
    ]
}

#[cfg(test)]
mod tests {
    use super::*;
    use plan::config::{Access, AttachConfig, Config, TargetConfig};

    fn announced(faults: &str) -> (Limits, String) {
        let mut attach = AttachConfig::local("127.0.0.1:1");
        attach.access = Access::TiupCluster("a".into());
        let target = TargetConfig::Attach(attach);
        let mut config = Config { target, time_ms: 900_000, seed: 1, ..Config::default() };
        config.nemesis.faults = faults.split(',').map(String::from).collect();
        let (plan, mut impact) = (Plan::draw(config).expect("a plan"), Impact::default());
        let store = |id| {
            let mut store = Server::new(nemesis::NetworkPlace::Store(id));
            (store.host, store.zone) = (Some((id % 3).to_string()), Some("a".into()));
            store
        };
        impact.add(&plan, &[1, 2, 3, 4, 5, 6].map(store));
        let lines = impact.sentences(&plan);
        assert!(lines.iter().all(|it| it.chars().count() <= 100), "{lines:#?}");
        (impact.limits, lines.join("\n"))
    }

    #[test]
    fn kills_of_hosts_and_zones_count_all_their_stores() {
        for (fault, stores) in
            [("kill-one", 1), ("kill-host", 2), ("kill-zone", 6), ("pause@host-1", 2)]
        {
            let (limits, text) = announced(fault);
            assert_eq!(limits.stores_killed, stores);
            assert!(text.contains(&format!("  {fault} ×")), "{text}");
            assert!(text.contains(&format!("up to {stores} of 6 stores")), "{text}");
        }
    }

    #[test]
    fn without_kill_all_a_store_survives() {
        assert_eq!(announced("mix").0.stores_killed, 6);
        assert_eq!(announced("mix,no-kill-all").0.stores_killed, 5);
    }

    #[test]
    fn a_change_of_max_replicas_is_announced_with_its_reach() {
        assert!(announced("mix").1.contains("from 3 to 5 for the whole cluster"));
        assert!(!announced("mix,no-replicas").1.contains("max-replicas"));
    }
}
