//! Compares the threads that can still be started with those that real stores will need.
//!
//! Two limits count threads: the user's `ulimit -u`, and `pids.max` of each control group above the
//! tester, which containers and systemd set.

use crate::{
    faults::cgroups::hierarchy,
    servers::core_share::{self, CoreShare},
};
use nix::{
    sys::resource::{RLIM_INFINITY, Resource, getrlimit},
    unistd::getuid,
};
use plan::config::ClusterShape;
use procfs::process::all_processes;
use std::{
    fs,
    path::{Path, PathBuf},
};

/// TiKV 8.5.7 has 132 threads on two cores. Its three scheduler pools and its read pool start a
/// thread for each core, and smaller pools are allowed one more.
const STORE_THREADS: u64 = 130;
const STORE_THREADS_PER_CORE: u64 = 5;
/// The allowance for PD and the tester, which also has a thread for each core of its job.
const OTHER_THREADS: u64 = 64;

/// A limit on processes and threads.
#[derive(Debug)]
pub struct ThreadLimit {
    /// Its value.
    pub max: u64,
    /// The control group that has it; `None` for the user's limit.
    group: Option<PathBuf>,
}

/// What is left below a limit.
#[derive(Debug, Clone, Copy)]
pub struct ThreadsLeft {
    /// The threads that can still be started.
    pub count: u64,
    /// The limit's name.
    pub limit: &'static str,
}

impl ThreadLimit {
    /// Returns the name under which a user raises it.
    pub fn name(&self) -> &'static str {
        if self.group.is_some() { "the cgroup's pids.max" } else { "`ulimit -u`" }
    }

    fn left(&self) -> ThreadsLeft {
        let used = match &self.group {
            Some(group) => number_in(&group.join("pids.current")).unwrap_or(0),
            None => threads_of_user(),
        };
        ThreadsLeft { count: self.max.saturating_sub(used), limit: self.name() }
    }
}

/// Returns the limits that this process can see on itself.
pub fn all() -> Vec<ThreadLimit> {
    let places = hierarchy::places_of("pids");
    of_user().into_iter().chain(places.iter().flat_map(|it| of_groups(&it.parent))).collect()
}

/// Returns what the tightest limit leaves, if there is one.
pub fn left() -> Option<ThreadsLeft> {
    tightest(&all())
}

/// Estimates the threads of a run on the default number of real stores.
pub fn needed_by_default() -> u64 {
    let stores = ClusterShape::default().stores;
    needed(stores, CoreShare::of(stores, &[]))
}

/// Warns if a cluster will not fit. That is an estimate, so the run goes on.
pub(crate) fn warn_of_shortage(stores: u32, share: CoreShare) {
    let needed = needed(stores, share);
    if let Some(ThreadsLeft { count, limit }) = left().filter(|it| it.count < needed) {
        text::note(format_args!(
            "warning: this cluster needs about {needed} threads, but only {count} more can be \
             started; raise {limit}, or use fewer --stores"
        ));
    }
}

fn needed(stores: u32, share: CoreShare) -> u64 {
    let each = STORE_THREADS + STORE_THREADS_PER_CORE * share.store_cores();
    u64::from(stores) * each + OTHER_THREADS + core_share::of_job()
}

fn tightest(limits: &[ThreadLimit]) -> Option<ThreadsLeft> {
    limits.iter().map(ThreadLimit::left).min_by_key(|it| it.count)
}

/// Returns the limits of a group and of those above it.
fn of_groups(group: &Path) -> Vec<ThreadLimit> {
    let limit = |group: &Path| {
        Some(ThreadLimit { max: number_in(&group.join("pids.max"))?, group: Some(group.into()) })
    };
    group.ancestors().filter_map(limit).collect()
}

fn of_user() -> Option<ThreadLimit> {
    // Root is exempt, unless it is only the root of a user namespace.
    let map = fs::read_to_string("/proc/self/uid_map").unwrap_or_default();
    let is_exempt = getuid().is_root() && map.split_whitespace().nth(1) == Some("0");
    let (max, _) = getrlimit(Resource::RLIMIT_NPROC).ok()?;
    (!is_exempt && max != RLIM_INFINITY).then_some(ThreadLimit { max, group: None })
}

fn threads_of_user() -> u64 {
    let all = all_processes().into_iter().flatten().filter_map(|it| it.ok()?.status().ok());
    all.filter(|it| it.ruid == getuid().as_raw()).map(|it| it.threads).sum()
}

fn number_in(file: &Path) -> Option<u64> {
    fs::read_to_string(file).ok()?.trim().parse().ok()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_group_with_the_least_room_decides() {
        let outer = tempfile::tempdir().expect("a directory");
        let inner = outer.path().join("inner");
        fs::create_dir(&inner).expect("made");
        assert!(of_groups(&inner).is_empty());
        for (group, max, current, expected) in [
            (&*inner, "max\n", "10\n", None),
            (&*inner, "500\n", "10\n", Some(490)),
            (outer.path(), "2048\n", "2000\n", Some(48)),
            (outer.path(), "100\n", "2000\n", Some(0)),
        ] {
            fs::write(group.join("pids.max"), max).expect("written");
            fs::write(group.join("pids.current"), current).expect("written");
            assert_eq!(tightest(&of_groups(&inner)).map(|it| it.count), expected);
        }
    }
}
