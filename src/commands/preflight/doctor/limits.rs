//! The kernel's limits and clock: cores, memory, open files, processes, the clock, TiKV's ports.
//!
//! In: `/proc` and `/sys`. Out: findings. A value that cannot be read is reported as such, not
//! guessed.

use crate::commands::preflight::check_list::CheckResult::{self, Bad, Good, Limits};
use procfs::process::{LimitValue, Process};
use std::{
    fs,
    hint::black_box,
    net::{Ipv4Addr, TcpListener},
    time::Instant,
};
use targets::{
    process::listening,
    servers::thread_limits::{self, ThreadsLeft},
};

/// The most open files that an embedded cluster of six stores uses in one process.
const OPEN_FILES_MIN: u64 = 1024;
/// What `tikv-server` raises its limit to, with the tester's settings and Titan. It exits if it cannot.
const TIKV_OPEN_FILES: u64 = 1000 + 3 * 256;
/// The memory for six embedded stores, PD and the tester. A run measures real stores itself.
const MEMORY_MIN_MIB: u64 = 1024;
/// The default ports of PD, TiKV and its status.
const TIKV_PORTS: [(&str, u16); 3] = [("PD", 2379), ("TiKV", 20_160), ("TiKV's status", 20_180)];
/// A slower clock is read by a system call.
const CLOCK_READ_NS_MAX: f64 = 200.0;

/// Examines all of these limits.
pub fn look() -> Vec<(&'static str, CheckResult)> {
    vec![
        ("cores", cores()),
        ("memory", memory()),
        ("open files", open_files()),
        ("processes", threads(thread_limits::left(), thread_limits::needed_by_default())),
        ("clock", clock()),
        ("loopback", loopback()),
        ("TiKV's ports", ports()),
    ]
}

fn cores() -> CheckResult {
    match std::thread::available_parallelism() {
        Ok(cores) if cores.get() >= 2 => Good(format!("{cores}")),
        Ok(_) => Limits("only one: stores, clients and faults share it, so throughput is low and pauses are imprecise; keep --concurrency small".into(),
        ),
        Err(error) => Limits(format!("unknown: {error}")),
    }
}

fn memory() -> CheckResult {
    match targets::servers::memory::available_mib() {
        Some(mib) if mib >= MEMORY_MIN_MIB => {
            Good(format!("{mib} MiB available, enough for the embedded cluster"))
        }
        Some(mib) => Limits(format!(
            "{mib} MiB available: six stores with the default 10,000 keys may not fit; use --stores 3 and fewer --keys"
        )),
        None => Limits("unknown: not found in /proc/meminfo".into()),
    }
}

fn open_files() -> CheckResult {
    let number = |value| match value {
        LimitValue::Unlimited => u64::MAX,
        LimitValue::Value(limit) => limit,
    };
    match Process::myself().and_then(|it| it.limits()).map(|it| it.max_open_files) {
        Ok(limit) => open_files_within(number(limit.soft_limit), number(limit.hard_limit)),
        Err(_) => Limits("unknown: not found in /proc/self/limits".into()),
    }
}

fn open_files_within(soft: u64, hard: u64) -> CheckResult {
    if soft < OPEN_FILES_MIN {
        Limits(format!(
            "{soft} per process: many clients or regions will not fit; raise it with ulimit -n \
             {TIKV_OPEN_FILES}"
        ))
    } else if hard < TIKV_OPEN_FILES {
        Limits(format!(
            "at most {hard} per process: real TiKV may not start; raise the hard limit (ulimit -Hn) \
             to {TIKV_OPEN_FILES}"
        ))
    } else {
        Good(format!("{} per process", shown(soft)))
    }
}

fn threads(left: Option<ThreadsLeft>, needed: u64) -> CheckResult {
    let Some(ThreadsLeft { count, limit }) = left else {
        return Good("found no limit on threads in ulimit -u or pids.max".into());
    };
    let room = format!("{count} more threads, and a cluster of real TiKV needs about {needed}");
    if count < needed {
        Limits(format!("{room}: raise {limit}, or use fewer --stores"))
    } else {
        Good(format!("{room}; the limit is {limit}"))
    }
}

fn clock() -> CheckResult {
    const READS: u32 = 2_000;
    const TIMES: usize = 50;
    let source =
        fs::read_to_string("/sys/devices/system/clocksource/clocksource0/current_clocksource")
            .map_or_else(|_| "unknown source".to_owned(), |name| name.trim().to_owned());
    let measure = || {
        let began = Instant::now();
        for _ in 0..READS {
            black_box(Instant::now());
        }
        began.elapsed().as_nanos() as f64 / f64::from(READS)
    };
    // The fastest of many reads measures the clock, the others measure the load of the cores.
    let read_ns = (0..TIMES).map(|_| measure()).fold(f64::INFINITY, f64::min);
    let said = format!("{source}, {read_ns:.0} ns per read");
    if read_ns <= CLOCK_READ_NS_MAX {
        Good(said)
    } else {
        Limits(format!(
            "{said}: two reads per operation reduce throughput; verdicts are not affected"
        ))
    }
}

fn loopback() -> CheckResult {
    match TcpListener::bind((Ipv4Addr::LOCALHOST, 0)) {
        Ok(_) => Good("can listen on 127.0.0.1".into()),
        Err(error) => Bad(format!("cannot listen on 127.0.0.1: {error}")),
    }
}

fn ports() -> CheckResult {
    let taken = TIKV_PORTS.iter().filter_map(|(who, port)| {
        TcpListener::bind((Ipv4Addr::LOCALHOST, *port)).err()?;
        let holder = listening::process(&[Ipv4Addr::LOCALHOST.into()], *port).map_or_else(
            |_| String::new(),
            |process| format!(" by {} (PID {})", process.command, process.pid),
        );
        Some(format!("{port} ({who}) is taken{holder}"))
    });
    let taken: Vec<String> = taken.collect();
    if taken.is_empty() {
        return Good("2379, 20160 and 20180 are free".into());
    }
    Limits(format!(
        "{}: cluster up takes the next free ones; test picks its own ports",
        taken.join(", ")
    ))
}

fn shown(limit: u64) -> String {
    if limit == u64::MAX { "unlimited".into() } else { limit.to_string() }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn too_few_threads_for_real_stores_name_the_limit_to_raise() {
        let with = |count| threads(Some(ThreadsLeft { count, limit: "pids.max" }), 900);
        assert!(matches!(with(899), Limits(it) if it.contains("raise pids.max")));
        assert!(matches!(with(900), Good(_)));
        assert!(matches!(threads(None, 900), Good(_)));
    }

    #[test]
    fn real_stores_need_only_a_high_hard_limit_on_open_files() {
        assert!(matches!(open_files_within(1024, 4096), Good(_)));
        assert!(matches!(open_files_within(1024, 1024), Limits(it) if it.contains("-Hn")));
        assert!(matches!(open_files_within(256, 4096), Limits(_)));
    }
}
