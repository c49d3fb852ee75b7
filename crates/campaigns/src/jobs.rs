//! Chooses the number of jobs of a search from the cores and memory that this machine has left.
//!
//! A *job* is one parallel worker, which has one cluster at a time. A starved cluster misses its
//! liveness bounds, and its runs then decide nothing.

use procfs::{CpuTime, CurrentSI, KernelStats};
use std::{thread::sleep, time::Duration};
use targets::servers::{core_share, memory};
use text::words::counted;

const CORES_PER_JOB: usize = 2;
/// Stores of real TiKV are large if they load debug information, as official builds do.
const TIKV_MIB_PER_JOB: u64 = 10 << 10;
const EMBEDDED_MIB_PER_JOB: u64 = 1 << 10;
/// The largest value of `--jobs`.
pub const JOBS_MAX: usize = 64;
/// The largest default, because all jobs share one disk, whose speed is not measured.
const DEFAULT_MAX: usize = 8;
/// The time over which the idle cores are counted.
const SAMPLE: Duration = Duration::from_millis(500);

/// What a search wants to run side by side.
#[derive(Debug, Clone, Copy)]
pub struct Demand {
    /// The user's `--jobs`.
    pub asked: Option<usize>,
    pub is_tikv: bool,
    /// The number of its tests. Further jobs would only take cores from those that have one.
    pub tests: usize,
}

/// What the tester may use, within the limits of its control groups.
#[derive(Debug, Clone, Copy)]
struct Room {
    cores: usize,
    /// `None` if it is unknown.
    mib: Option<u64>,
}

/// Offers `set_jobs` the user's number of jobs, or else as many as fit, and tells the user what they
/// need to know. `set_jobs` returns the reason why there can be only one, if there is any.
pub fn choose(demand: Demand, set_jobs: impl FnOnce(usize) -> Option<&'static str>) {
    let mut room = Room { cores: own_cores(), mib: memory::available_mib() };
    if demand.asked.is_none() && room.jobs(demand.is_tikv) > 1 {
        room.cores = room.cores.min(idle_cores().unwrap_or(usize::MAX));
    }
    let jobs = demand.jobs(room);
    let why_alone = set_jobs(jobs);
    if let Some(remark) = demand.remark(room, why_alone) {
        text::note(remark);
    }
}

/// Returns a sentence for a search that decided too little, if its jobs had too few cores.
pub fn crowding(jobs: usize) -> Option<String> {
    let cores = std::thread::available_parallelism().map_or(1, usize::from);
    (jobs > 1 && cores < jobs * CORES_PER_JOB).then(|| {
        format!(
            "{jobs} jobs shared {}, which can leave runs undecided: allow {CORES_PER_JOB} cores for each",
            counted(cores, "core")
        )
    })
}

impl Demand {
    fn jobs(self, room: Room) -> usize {
        let fitting = room.jobs(self.is_tikv).min(DEFAULT_MAX).min(self.tests).max(1);
        self.asked.unwrap_or(fitting)
    }

    fn remark(self, room: Room, why_alone: Option<&str>) -> Option<String> {
        let jobs = self.jobs(room);
        let fitting = room.jobs(self.is_tikv);
        let is_crowded = self.is_tikv && jobs.min(self.tests) > fitting;
        match (self.asked, why_alone) {
            _ if jobs == 1 => None,
            (None, None) => Some(format!(
                "running {jobs} clusters at once on {}; --jobs sets another number",
                counted(room.cores, "idle core")
            )),
            (Some(_), Some(reason)) => Some(format!("warning: using 1 job, not {jobs}: {reason}")),
            (Some(_), None) if is_crowded => Some(format!(
                "warning: with less than {CORES_PER_JOB} cores and {} GiB for each job, runs can \
                 end UNKNOWN: use --jobs {fitting}",
                TIKV_MIB_PER_JOB >> 10
            )),
            _ => None,
        }
    }
}

impl Room {
    /// Returns the number of jobs that fit, but at least one.
    fn jobs(self, is_tikv: bool) -> usize {
        let each_mib = if is_tikv { TIKV_MIB_PER_JOB } else { EMBEDDED_MIB_PER_JOB };
        let in_memory = self.mib.unwrap_or(0) / each_mib;
        (self.cores / CORES_PER_JOB).min(in_memory as usize).max(1)
    }
}

fn own_cores() -> usize {
    core_share::of_job() as usize
}

/// Measures how many of the machine's cores other programs leave idle.
fn idle_cores() -> Option<usize> {
    let before = KernelStats::current().ok()?;
    sleep(SAMPLE);
    let after = KernelStats::current().ok()?;
    let idle = after.total.idle.checked_sub(before.total.idle)?;
    let all = ticks(&after.total).checked_sub(ticks(&before.total)).filter(|all| *all > 0)?;
    Some((after.cpu_time.len() as f64 * idle as f64 / all as f64).round() as usize)
}

fn ticks(time: &CpuTime) -> u64 {
    let optional = [time.iowait, time.irq, time.softirq, time.steal];
    time.user + time.nice + time.system + time.idle + optional.into_iter().flatten().sum::<u64>()
}

#[cfg(test)]
mod tests {
    use super::*;

    const SEARCH: Demand = Demand { asked: None, is_tikv: true, tests: 100 };

    fn room(cores: usize, gib: u64) -> Room {
        Room { cores, mib: Some(gib << 10) }
    }

    #[test]
    fn the_scarcest_of_cores_memory_and_tests_decides_the_default() {
        for (cores, gib, jobs) in [(2, 100, 1), (3, 100, 1), (8, 100, 4), (8, 25, 2), (0, 4, 1)] {
            assert_eq!(SEARCH.jobs(room(cores, gib)), jobs, "{cores} cores, {gib} GiB");
        }
        assert_eq!(SEARCH.jobs(room(512, 512)), DEFAULT_MAX);
        assert_eq!(SEARCH.jobs(Room { cores: 64, mib: None }), 1);
        assert_eq!(Demand { is_tikv: false, ..SEARCH }.jobs(room(8, 16)), 4);
        assert_eq!(Demand { tests: 2, ..SEARCH }.jobs(room(8, 100)), 2);
        assert_eq!(Demand { asked: Some(9), ..SEARCH }.jobs(room(2, 1)), 9);
    }

    #[test]
    fn only_the_users_own_number_gets_a_warning() {
        let remark = |asked, cores, why_alone| {
            Demand { asked, ..SEARCH }.remark(room(cores, 100), why_alone).unwrap_or_default()
        };
        assert!(remark(None, 8, None).starts_with("running 4 clusters at once on 8 idle cores"));
        assert!(remark(Some(64), 2, None).ends_with("use --jobs 1"));
        assert_eq!(remark(Some(2), 8, Some("why")), "warning: using 1 job, not 2: why");
        assert_eq!(remark(None, 8, Some("why")), "");
        assert_eq!(remark(None, 2, None), "");
        assert_eq!(remark(Some(2), 8, None), "");
    }

    #[test]
    fn no_more_cores_are_idle_than_the_machine_has() {
        let cores = KernelStats::current().expect("/proc/stat").cpu_time.len();
        assert!(idle_cores().is_none_or(|idle| idle <= cores));
    }
}
