//! The kernel's limits and clock: cores, memory, open files, processes, the clock, TiKV's ports.
//!
//! In: `/proc` and `/sys`. Out: findings. A value that cannot be read is reported as such, not
//! guessed.

use crate::commands::check_list::CheckResult::{self, Bad, Good, Limits};
use procfs::process::{self, Limit, LimitValue, Process};
use std::{
    fs,
    hint::black_box,
    net::{Ipv4Addr, TcpListener},
    time::Instant,
};
use targets::listening;

/// The most open files that an embedded cluster of six stores uses in one process.
const OPEN_FILES_MIN: u64 = 1024;
/// The limit that `tikv-server` demands before it starts.
const TIKV_OPEN_FILES: u64 = 82_920;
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
        ("processes", processes()),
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
    match targets::memory::available_mib() {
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
    match soft_limit(|limits| limits.max_open_files) {
        None => Limits("unknown: not found in /proc/self/limits".into()),
        Some(files) if files < OPEN_FILES_MIN => Limits(format!(
            "{files} per process: many clients or regions will not fit; raise it with ulimit -n \
             {OPEN_FILES_MIN}"
        )),
        Some(files) if files < TIKV_OPEN_FILES => Good(format!(
            "{} per process; real tikv-server requires {TIKV_OPEN_FILES} by default, but \
             --target binaries configures less",
            shown(files)
        )),
        Some(files) => Good(format!("{} per process", shown(files))),
    }
}

fn processes() -> CheckResult {
    match soft_limit(|limits| limits.max_processes) {
        None => Limits("unknown: not found in /proc/self/limits".into()),
        Some(threads) if threads < 512 => Limits(format!(
            "{threads} threads for this user: raise it with ulimit -u, or use fewer --stores"
        )),
        Some(threads) => Good(format!("{} threads for this user", shown(threads))),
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

/// Returns a soft limit of this process; `u64::MAX` = unlimited.
fn soft_limit(pick: fn(&process::Limits) -> Limit) -> Option<u64> {
    let limits = Process::myself().and_then(|it| it.limits()).ok()?;
    Some(match pick(&limits).soft_limit {
        LimitValue::Unlimited => u64::MAX,
        LimitValue::Value(limit) => limit,
    })
}
