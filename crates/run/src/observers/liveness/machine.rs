//! Gathers evidence that the machine was starved: the lateness of a timer, the kernel's pressure
//! stall information, and control requests to every store while something is overdue.

use super::Monitor;
use crate::{recording::Recording, stage::ClusterUnderTest};
use ::liveness::Conditions;
use client::direct::{Probe, ProbedRegion};
use futures::future::join_all;
use parking_lot::Mutex;
use std::{
    collections::{BTreeMap, VecDeque},
    convert::Infallible,
    sync::atomic::{AtomicU64, Ordering},
    time::Duration,
};
use tokio::time::{Instant, sleep, timeout};

const SAMPLE_EVERY: Duration = Duration::from_millis(250);
const CONTROL_EVERY: Duration = Duration::from_millis(500);
/// An hour of samples.
const SAMPLES_MAX: usize = 14_400;
/// Slow control requests that follow each other this closely count as one time.
const JOINED_NS: u64 = 2_000_000_000;
/// After a stall of this length, clients and the tester's proxies need some time to catch up.
const LONG_STALL_MS: u64 = 1_000;
const AFTERMATH_NS: u64 = 3_000_000_000;

#[derive(Debug, Clone, Copy, Default)]
struct Sample {
    at_ns: u64,
    late_ms: u64,
    /// The total microseconds of waiting for a CPU, and for I/O or memory.
    cpu_us: u64,
    io_us: u64,
}

#[derive(Debug, Default)]
pub(super) struct Machine {
    is_real: bool,
    samples: Mutex<VecDeque<Sample>>,
    /// When the timer of the next sample was set.
    waits_since: Mutex<Option<Instant>>,
    slow_controls: Mutex<BTreeMap<u64, Vec<(u64, u64)>>>,
    /// The number of outages and waits in progress.
    overdue: AtomicU64,
}

/// Keeps the control requests going while it exists.
pub(super) struct Overdue<'a>(&'a AtomicU64);

impl Drop for Overdue<'_> {
    fn drop(&mut self) {
        self.0.fetch_sub(1, Ordering::Relaxed);
    }
}

impl Machine {
    pub(super) fn new(is_real: bool) -> Self {
        Self { is_real, ..Self::default() }
    }

    pub(super) fn overdue(&self) -> Overdue<'_> {
        self.overdue.fetch_add(1, Ordering::Relaxed);
        Overdue(&self.overdue)
    }

    pub(super) fn overdue_count(&self) -> u64 {
        self.overdue.load(Ordering::Relaxed)
    }

    /// The conditions from a time until now.
    pub(super) fn since(&self, begin_ns: u64) -> Conditions {
        self.during(begin_ns, u64::MAX)
    }

    /// The conditions from a time until the first sample after another.
    pub(super) fn during(&self, begin_ns: u64, end_ns: u64) -> Conditions {
        let (mut conditions, samples) = (Conditions::default(), self.samples.lock());
        let first = samples.partition_point(|it| it.at_ns < begin_ns).saturating_sub(1);
        let last = samples.partition_point(|sample| sample.at_ns < end_ns);
        let late = samples.iter().take(last + 1).skip(first + 1).map(|it| it.late_ms);
        let earlier = samples.iter().take(first + 1).rev();
        let recent = earlier.take_while(|it| it.at_ns + AFTERMATH_NS > begin_ns);
        let recent = recent.map(|it| it.late_ms).filter(|ms| *ms >= LONG_STALL_MS);
        // After a stall, the caller may run before the sampler does.
        let unsampled = self
            .waits_since
            .lock()
            .map(|it| it.elapsed().saturating_sub(SAMPLE_EVERY).as_millis() as u64);
        conditions.stall_ms = late.chain(recent).chain(unsampled).max().unwrap_or_default();
        if let Some((first, last)) = samples.get(first).zip(samples.get(last).or(samples.back())) {
            let percent = |us: u64| us * 100_000 / (last.at_ns - first.at_ns).max(1);
            conditions.cpu_percent = percent(last.cpu_us.saturating_sub(first.cpu_us));
            conditions.io_percent = percent(last.io_us.saturating_sub(first.io_us));
        }
        for (store, times) in self.slow_controls.lock().iter() {
            let recent = times.iter().filter(|(_, end_ns)| *end_ns >= begin_ns);
            let recent: Vec<_> = recent.map(|(from, to)| (*from.max(&begin_ns), *to)).collect();
            conditions.slow_controls.extend((!recent.is_empty()).then_some((*store, recent)));
        }
        conditions
    }

    async fn sample(&self, recording: &Recording) {
        let (mut queued_us, mut began) = (0, Instant::now());
        loop {
            *self.waits_since.lock() = Some(began);
            sleep(SAMPLE_EVERY).await;
            let elapsed = began.elapsed();
            began += elapsed;
            let late_ms = elapsed.saturating_sub(SAMPLE_EVERY).as_millis() as u64;
            let cpu_us = pressure_us("cpu", "some").unwrap_or_else(|| {
                queued_us += u64::from(is_queue_long()) * elapsed.as_micros() as u64;
                queued_us
            });
            let io_us = ["io", "memory"].iter().filter_map(|it| pressure_us(it, "full")).sum();
            let mut samples = self.samples.lock();
            if samples.len() == SAMPLES_MAX {
                samples.pop_front();
            }
            samples.push_back(Sample { at_ns: recording.now_ns(), late_ms, cpu_us, io_us });
        }
    }
}

/// Awaits work in a run without a monitor. Also returns any sign that the machine was starved.
pub(crate) async fn with_starvation<T>(
    recording: &Recording,
    work: impl Future<Output = T>,
) -> (T, Option<String>) {
    let machine = Machine::new(true);
    tokio::select! {
        biased;
        result = work => (result, machine.since(0).starvation()),
        () = machine.sample(recording) => unreachable!("it runs until it is dropped"),
    }
}

impl<C: ClusterUnderTest> Monitor<'_, C> {
    /// Gathers evidence until it is dropped. A simulation needs none.
    pub(crate) async fn watch_machine(&self) -> Infallible {
        if self.machine.is_real {
            tokio::join!(self.machine.sample(&self.recording), self.control());
        }
        std::future::pending().await
    }

    async fn control(&self) {
        loop {
            sleep(CONTROL_EVERY).await;
            if self.machine.overdue_count() == 0 {
                continue;
            }
            let regions = self.regions.lock().clone();
            let stores =
                regions.iter().flat_map(|it| it.stores().into_iter().map(move |id| (id, it)));
            let stores = stores.collect::<BTreeMap<_, _>>().into_iter();
            join_all(stores.map(|(store, region)| self.control_store(store, region))).await;
        }
    }

    async fn control_store(&self, store: u64, region: &ProbedRegion) {
        let (began_ns, limit) =
            (self.recording.now_ns(), Duration::from_millis(Conditions::CONTROL_MS_MAX));
        if let Ok(Ok(())) = timeout(limit, self.client.probe(region, store, Probe::Control)).await {
            return;
        }
        let (mut all, now_ns) = (self.machine.slow_controls.lock(), self.recording.now_ns());
        let times = all.entry(store).or_default();
        match times.last_mut() {
            Some((_, end_ns)) if *end_ns + JOINED_NS > began_ns => *end_ns = now_ns,
            _ => times.push((began_ns, now_ns)),
        }
    }
}

/// The total of a line of `/proc/pressure`.
fn pressure_us(resource: &str, line: &str) -> Option<u64> {
    let text = std::fs::read_to_string(format!("/proc/pressure/{resource}")).ok()?;
    text.lines().find(|it| it.starts_with(line))?.rsplit_once("total=")?.1.parse().ok()
}

/// Returns true if more tasks want to run than there are CPUs, not counting this one.
fn is_queue_long() -> bool {
    let text = std::fs::read_to_string("/proc/loadavg").unwrap_or_default();
    let running = text.split(' ').nth(3).and_then(|it| it.split('/').next()?.parse::<usize>().ok());
    let cpus = std::thread::available_parallelism().map_or(1, usize::from);
    running.is_none_or(|running| running > cpus + 1)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test(start_paused = true)]
    async fn a_stall_counts_before_it_is_sampled_and_shortly_after_it() {
        let machine = Machine::new(true);
        *machine.waits_since.lock() = Some(Instant::now());
        tokio::time::advance(SAMPLE_EVERY + Duration::from_secs(20)).await;
        assert_eq!(machine.since(0).stall_ms, 20_000);
        *machine.waits_since.lock() = Some(Instant::now());
        machine.samples.lock().push_back(Sample { late_ms: 20_000, ..Sample::default() });
        assert_eq!([1, AFTERMATH_NS].map(|ns| machine.since(ns).stall_ms), [20_000, 0]);
    }
}
