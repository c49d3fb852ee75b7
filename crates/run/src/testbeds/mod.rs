//! The testbed of episodes: clients whose calls wait at a gate, and a cluster that the tester started.
//!
//! `clients` run the direct client in virtual time, so that they wait only for the `gate`. `stores`
//! forwards what the scheduler lets through, and `cluster` changes regions, clocks and processes.
//! `programs` replaces the direct client by the processes of a client program.
//! Everything blocks: the scheduler takes one step at a time, on a thread of its own.
//!
//! Locks expire because PD's clock is moved forward (`reset-ts`). While it is ahead of the wall
//! clock it stands still and counts up by one, so equal timestamps are as repeatable as any step.
//! All timestamps come from PD, and no store ever sees one from the future.
//!
//! `raw` and `admin` are the testbeds of raw sequences and of administration, which need no gate.
//! `raft` is the proxy between the stores for Raft faults.

mod admin;
mod caller;
mod clients;
mod cluster;
mod gate;
mod http_ports;
mod programs;
pub mod raft;
mod raw;
mod stores;
mod testbed;
#[cfg(test)]
mod variety;

pub use admin::{Ports, run as run_admin};
pub use caller::{History, SearchObserver};
pub use http_ports::HttpPorts;
pub use raw::run as run_raw_sequences;

use episodes::{Abilities, Goal, Totals};
use plan::{Plan, config::ClientName, kind::Interleavings};
use proto::read_paths::ReadPath;
use std::{sync::Arc, time::Duration};
use targets::{servers::lacks::Subject, under_test::UnderTest};
use tokio::runtime::Handle;
use transactions::{Feature, TransactionOption};

use cluster::support;

/// Runs a plan's interleavings on a healthy cluster. It must not be called on a thread of `runtime`.
/// The error says why it could not begin.
pub fn run_transactions(
    plan: &Plan,
    Interleavings { episodes, shrink }: Interleavings,
    (target, runtime): (&Arc<UnderTest>, &Handle),
    history: &dyn History,
    observer: &mut dyn SearchObserver,
) -> Result<Totals, String> {
    let mut abilities = abilities(plan, target, runtime);
    let mut released: Vec<_> = plan.config.workload.read_paths.iter().copied().collect();
    released.retain(|it| plan::workload::read_paths::lacking(*it, &support(target)).is_none());
    let lacking = |path: &ReadPath| {
        if target.lack_of_path(*path, &released).is_some() {
            return Some(path.name().to_owned());
        }
        let versions =
            plan::workload::read_paths::lacking(*path, &support(target))?.first_versions();
        Some(format!("{} (needs TiKV {})", path.name(), versions.join(" or ")))
    };
    let untested: Vec<String> =
        plan.config.workload.read_paths.iter().filter_map(lacking).collect();
    if !untested.is_empty()
        && (untested.len() == plan.config.workload.read_paths.len() || !episodes.is_empty())
    {
        return Err(format!("this build lacks --read-paths {}", untested.join(", ")));
    }
    abilities.read_paths.retain(|path| lacking(path).is_none());
    for episode in &episodes {
        require(episode, &abilities)?;
    }
    if !plan.config.workload.txn_options.is_empty() {
        abilities.options.retain(|option| plan.config.workload.txn_options.contains(option));
    }
    let cluster = cluster::Cluster::prepare(plan, target, runtime).map_err(|it| it.to_string())?;
    // Its other steps can still show a bug, so it runs.
    let skipped = (abilities.hides_safe_ts
        && episodes.iter().any(plan::episodes::Episode::reads_safe_ts))
    .then(|| "an episode looks at safe-ts, which this build does not report".into());
    let skips_gc = abilities.lacks_gc && episodes.iter().any(plan::episodes::Episode::collects);
    let skipped =
        skipped.or(skips_gc.then(|| "an episode needs GC, which this build lacks".into()));
    let clients: Box<dyn clients::Clients> = if abilities.has_client_program {
        Box::new(programs::ProgramClients::new(plan, &episodes, target, &cluster, &mut abilities)?)
    } else {
        Box::new(clients::DirectClients::new(plan.config.cluster.api_version.into()))
    };
    let time = Duration::from_millis(plan.config.time_ms);
    let goal = match () {
        () if episodes.is_empty() => Goal::Search(plan.config.seed, time),
        () if shrink => Goal::Shrink(episodes, time),
        () => Goal::Replay(episodes),
    };
    let mut bed = testbed::GatedTestbed::new(abilities, cluster, clients, history);
    let mut totals = episodes::run(&goal, &mut bed, observer);
    totals.untested.extend(untested);
    totals.stopped_by = totals.stopped_by.or(skipped);
    Ok(totals)
}

fn abilities(plan: &Plan, target: &UnderTest, runtime: &Handle) -> Abilities {
    let mut abilities = Abilities::default();
    abilities.is_tikv = !target.is_embedded();
    abilities.hides_safe_ts = target.lack_of(&Subject::SafeTs).is_some();
    abilities.lacks_gc = target.lack_of(&Subject::EpisodeGc).is_some();
    abilities.has_change_feed = plan.config.workload.change_feed;
    abilities.has_client_program = plan.config.workload.client != ClientName::Direct;
    abilities.has_followers = plan.config.cluster.stores > 1;
    abilities.has_failpoints = abilities.is_tikv && runtime.block_on(target.has_failpoints());
    let stores = support(target);
    abilities.read_paths.clone_from(&plan.config.workload.read_paths);
    // Only the coprocessor reads the in-memory engine.
    if plan.config.workload.read_paths.contains(&ReadPath::MemoryEngine) {
        abilities.read_paths.insert(ReadPath::Coprocessor);
    }
    abilities.has_index_lookups = stores.has(Feature::IndexLookups);
    abilities.forgets_commits = abilities.is_tikv && stores.lacks(Feature::CommitCache);
    let is_possible = |option: &TransactionOption| match option {
        TransactionOption::FollowerReads if !abilities.has_followers => false,
        _ if abilities.is_tikv => stores.has(*option),
        _ => option.is_embedded(),
    };
    abilities.options = TransactionOption::ALL.iter().copied().filter(is_possible).collect();
    abilities
}

/// Rejects an episode that would silently be another one on this cluster.
fn require(episode: &plan::episodes::Episode, abilities: &Abilities) -> Result<(), String> {
    let lacks = match episode.options().difference(&abilities.options).next() {
        Some(TransactionOption::FollowerReads) => "a second store".to_owned(),
        Some(option) => {
            let versions = Feature::from(*option).first_versions().join(" and ");
            format!("the option {}, which TiKV added in {versions}", option.name())
        }
        None if episode.moves_leaders() && !abilities.has_followers => "a second store".into(),
        None if episode.holds_requests() && !abilities.has_failpoints => "failpoints".into(),
        None if episode.subscribes() && !abilities.has_change_feed => {
            "\"change-feed\": true".into()
        }
        None => match episode.lacking_read_path(abilities) {
            Some(lacking) => lacking,
            None => return Ok(()),
        },
    };
    Err(format!("an episode of this plan needs {lacks}"))
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    #[test]
    fn an_episode_is_rejected_if_the_cluster_lacks_what_it_needs() {
        let mut able = Abilities::default();
        (able.has_followers, able.has_failpoints, able.has_change_feed) = (true, true, true);
        able.read_paths.insert(ReadPath::Backup);
        for (step, lacks) in [
            (json!({"step": "transfer", "key": "a"}), "a second store"),
            (json!({"step": "subscribe", "held": true}), "failpoints"),
            (json!({"step": "subscribe"}), "change-feed"),
            (json!({"step": "read", "via": "backup", "key": "a"}), "read-paths"),
        ] {
            let episode = json!({"regions": [0], "clients": [{"kind": "gc"}], "steps": [step]});
            let episode = serde_json::from_value(episode).expect("an episode");
            let error = require(&episode, &Abilities::default()).expect_err(lacks);
            assert!(error.contains(lacks), "{error}");
            assert_eq!(require(&episode, &able), Ok(()));
        }
    }
}
