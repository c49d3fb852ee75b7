//! The cluster's state as lists of changes, for a page that looks up any time by itself.

use crate::timeline::{Role, Timeline, series::Series, state::Process};

/// A time, and a replica's [role and term](Timeline::role) from then on.
pub type RoleChange = (u64, Option<(Role, Option<u64>)>);

impl Timeline {
    /// The region, the store and the changes of each replica that ever existed.
    pub fn role_changes(&self) -> impl Iterator<Item = (u64, u64, Vec<RoleChange>)> {
        self.state.regions.iter().flat_map(move |(&id, region)| {
            let members = region.members.until(u64::MAX).iter();
            let members = members.flat_map(|(_, it)| it.voters.iter().chain(&it.learners));
            let stores: std::collections::BTreeSet<_> =
                members.chain(region.replicas.keys()).collect();
            stores.into_iter().map(move |&store| {
                let mut all: Vec<u64> = times(&region.winner).collect();
                all.extend(times(&region.members));
                all.extend(region.replicas.get(&store).into_iter().flat_map(times));
                all.extend(self.state.processes.get(&store).into_iter().flat_map(times));
                all.sort_unstable();
                let mut changes: Vec<RoleChange> =
                    all.into_iter().map(|ns| (ns, self.role(store, id, ns))).collect();
                changes.dedup_by_key(|it| it.1);
                (id, store, changes)
            })
        })
    }

    /// The store, the time and the new state of each change of a process, store by store.
    pub fn process_changes(&self) -> impl Iterator<Item = (u64, u64, &'static str)> {
        self.state.processes.iter().flat_map(|(&store, changes)| {
            changes.until(u64::MAX).iter().map(move |&(ns, process)| match process {
                Process::Running => (store, ns, "running"),
                Process::Paused => (store, ns, "paused"),
                Process::Dead => (store, ns, "down"),
            })
        })
    }
}

fn times<T: PartialEq>(series: &Series<T>) -> impl Iterator<Item = u64> {
    series.until(u64::MAX).iter().map(|it| it.0)
}
