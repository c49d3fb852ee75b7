//! Divides the machine's cores among the jobs of a campaign, and a job's among its real servers.
//!
//! TiKV, Go and tokio each size their pools for the whole machine, unless a variable says otherwise.
//! A share bounds threads, not CPU time. A variable that the user has set is left alone.

#![expect(clippy::disallowed_methods, reason = "only real processes have a share")]

use plan::config::{ServerSetting, Servers};
use std::{
    env, io,
    process::Command,
    sync::atomic::{AtomicU64, Ordering::Relaxed},
};
use tokio::runtime::{Builder, Runtime};
use toml::Value;

const TOKIO_THREADS: &str = "TOKIO_WORKER_THREADS";
/// Tells a subprocess the cores of its job.
const JOB_CORES: &str = "JEPSEN_JOB_CORES";
const TIKV_CORES: &str = "TIKV_CPU_CORES_QUOTA";
/// With one core, TiKV's scheduler has a single thread, which hides its races.
const CORES_MIN: u64 = 2;
/// The endings of the settings that TiKV rejects or replaces if it has too few cores for them.
const POOL_SIZES: [&str; 6] = [
    "pool-size",
    "thread-count",
    "num-threads",
    "max-background-jobs",
    "max-background-flushes",
    "max-sub-compactions",
];

/// The jobs of this process beyond the first.
static FURTHER_JOBS: AtomicU64 = AtomicU64::new(0);

/// Concurrent jobs, which divide the cores until this is dropped.
#[derive(Debug)]
#[must_use]
pub struct Jobs {
    further: u64,
}

impl Jobs {
    /// Replaces the calling job with this many.
    pub fn begin(jobs: usize) -> Self {
        let further = jobs.saturating_sub(1) as u64;
        FURTHER_JOBS.fetch_add(further, Relaxed);
        Self { further }
    }
}

impl Drop for Jobs {
    fn drop(&mut self) {
        FURTHER_JOBS.fetch_sub(self.further, Relaxed);
    }
}

/// Gives a subprocess of the tester the cores of one job.
pub fn pass_on(command: &mut Command) {
    let cores = of_job();
    command.env(JOB_CORES, cores.to_string());
    if cores < of_machine() {
        set_default(command, TOKIO_THREADS, cores);
    }
}

/// Returns the runtime of a run's clients, with a thread for every second core. More threads spend
/// the stores' CPU time on waking each other (docs/benchmarks.md#clients).
pub fn client_runtime() -> io::Result<Runtime> {
    let mut builder = Builder::new_multi_thread();
    if env::var_os(TOKIO_THREADS).is_none() {
        builder.worker_threads(of_job().div_ceil(2) as usize);
    }
    builder.enable_all().build()
}

/// The cores for which the servers of a cluster size their pools. It stays the same for the
/// cluster's life, or a restart would change the defaults of a store's settings.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct CoreShare {
    store: u64,
    pd: u64,
}

impl CoreShare {
    /// Returns the share in a cluster that this job starts.
    pub fn of(stores: u32, settings: &[ServerSetting]) -> Self {
        Self::within(of_job(), stores, settings)
    }

    fn within(cores: u64, stores: u32, settings: &[ServerSetting]) -> Self {
        let even = (cores / u64::from(stores.max(1))).max(CORES_MIN);
        let of_stores = settings.iter().filter(|it| it.servers() != Servers::Pd);
        let needed = of_stores.map(|it| cores_needed(it.key(), &it.value()));
        Self { store: needed.fold(even, u64::max), pd: even }
    }

    /// Sets the variables for a server, or for a program that starts servers.
    pub fn apply(self, command: &mut Command) {
        set_default(command, TIKV_CORES, self.store);
        set_default(command, "GOMAXPROCS", self.pd);
    }

    /// Returns the cores that a store will assume.
    pub fn store_cores(self) -> u64 {
        number(TIKV_CORES).unwrap_or(self.store).min(of_machine())
    }
}

/// Returns enough cores for a setting under the strictest of TiKV's rules: the read pool's minimum
/// must not exceed its default maximum, which is four fifths of the cores.
fn cores_needed(key: &str, value: &Value) -> u64 {
    match value {
        Value::Table(section) => {
            section.iter().map(|(key, it)| cores_needed(key, it)).max().unwrap_or(0)
        }
        Value::Integer(threads) if POOL_SIZES.iter().any(|it| key.ends_with(it)) => {
            u64::try_from(*threads).map_or(0, |it| it + it.div_ceil(4))
        }
        _ => 0,
    }
}

/// Returns the cores of one job of this process.
pub fn of_job() -> u64 {
    let jobs = 1 + FURTHER_JOBS.load(Relaxed);
    (number(JOB_CORES).unwrap_or_else(of_machine) / jobs).max(CORES_MIN)
}

fn of_machine() -> u64 {
    std::thread::available_parallelism().map_or(1, |it| it.get() as u64)
}

fn number(variable: &str) -> Option<u64> {
    env::var(variable).ok()?.parse::<u32>().ok().map(u64::from)
}

fn set_default(command: &mut Command, variable: &str, cores: u64) {
    if env::var_os(variable).is_none_or(|it| it.is_empty()) {
        command.env(variable, cores.to_string());
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn stores_divide_the_cores_and_get_at_least_two() {
        for (cores, stores, each) in [(128, 6, 21), (16, 1, 16), (8, 6, 2), (2, 6, 2), (2, 1, 2)] {
            assert_eq!(CoreShare::within(cores, stores, &[]), CoreShare { store: each, pd: each });
        }
    }

    #[test]
    fn a_store_gets_the_cores_that_its_settings_need() {
        for (setting, store) in [
            ("storage.scheduler-worker-pool-size=8", 10),
            ("2:readpool.unified.min-thread-count=9", 12),
            ("backup={num-threads=16}", 20),
            ("raftstore.apply-pool-size=1", 4),
            ("raftstore.apply-pool-size=-9", 4),
            ("storage.scheduler-concurrency=4096", 4),
            ("pd:a.pool-size=64", 4),
        ] {
            let share = CoreShare::within(24, 6, &[setting.parse().expect(setting)]);
            assert_eq!(share, CoreShare { store, pd: 4 }, "{setting}");
        }
    }
}
