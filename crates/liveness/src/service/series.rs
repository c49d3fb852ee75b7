//! The samples of a run, added up by slices of time.

use crate::{
    conditions::Conditions,
    observation::Observation,
    service_level::{
        measured::Level,
        sample::{SLICE_NS, Sample, slice},
    },
};
use histories::{EventRef, WhatRef};
use std::{collections::BTreeMap, ops::Range};

/// A longer sample counts as a gap: the tester stood still, or the history is forged.
const SAMPLE_NS_MAX: u64 = 60_000_000_000;

#[derive(Debug, Clone, Default)]
struct Slice {
    pub(crate) successes: u32,
    latencies: Vec<(u32, u32)>,
}

/// The service over time.
#[derive(Debug, Clone, Default)]
pub struct Series {
    slices: BTreeMap<u32, Slice>,
    /// The samples up to the first gap, without their slices.
    samples: Vec<Sample>,
    /// True if samples after a gap were left out.
    pub(crate) has_gap: bool,
}

impl Series {
    /// Takes one event of a history.
    pub fn observe(&mut self, event: EventRef<'_>) {
        if let WhatRef::FaultComplete(step) = event.what
            && let Some(Ok(Observation::Service(sample))) = Observation::read(step)
        {
            self.add(*sample);
        }
    }

    /// Takes the next sample.
    pub fn add(&mut self, mut sample: Sample) {
        let (from, to) = sample.window_ns;
        let follows = self.samples.last().is_none_or(|last| last.window_ns.1 == from);
        if !follows || to.checked_sub(from).is_none_or(|it| it > SAMPLE_NS_MAX) {
            self.has_gap |= to > self.covered().1;
            return;
        }
        for (at, count) in std::mem::take(&mut sample.successes) {
            let sum = &mut self.slices.entry(at).or_default().successes;
            *sum = sum.saturating_add(count);
        }
        for (at, latencies) in std::mem::take(&mut sample.latencies) {
            self.slices.entry(at).or_default().latencies.extend(latencies);
        }
        self.samples.push(sample);
    }

    /// The run in at most this many parts of a second or more, each with the time of its middle.
    pub fn levels(&self, most: usize) -> Vec<(u64, Level)> {
        let all = self.within((0, u64::MAX));
        let step = all.len().div_ceil(most.max(1)).max(2);
        let parts = all.clone().step_by(step).map(|from| from..all.end.min(from + step as u32));
        parts.map(|it| (start_ns(it.start).midpoint(start_ns(it.end)), self.level(it))).collect()
    }

    /// Each store's memory in MiB over a time, with the time of each measurement.
    pub fn memory_mib(&self, window: (u64, u64)) -> BTreeMap<u64, Vec<(u64, u64)>> {
        let mut all = BTreeMap::<_, Vec<_>>::new();
        for sample in self.samples(window) {
            for (store, mib) in &sample.memory_mib {
                all.entry(*store).or_default().push((sample.window_ns.1, *mib));
            }
        }
        all
    }

    /// The time that the samples cover.
    pub(crate) fn covered(&self) -> (u64, u64) {
        let ends = self.samples.first().zip(self.samples.last());
        ends.map_or((0, 0), |(first, last)| (first.window_ns.0, last.window_ns.1))
    }

    /// The covered slices that lie wholly within a time.
    pub(crate) fn within(&self, (from, to): (u64, u64)) -> Range<u32> {
        let first = slice(from.max(self.covered().0).saturating_add(SLICE_NS - 1));
        first..slice(to.min(self.covered().1)).max(first)
    }

    pub(crate) fn level(&self, slices: Range<u32>) -> Level {
        let (length_ms, all) =
            (slices.len() as u64 * SLICE_NS / 1_000_000, self.slices.range(slices));
        let mut latencies: Vec<_> = all.clone().flat_map(|it| &it.1.latencies).copied().collect();
        latencies.sort_unstable();
        let (total, mut above) = (latencies.iter().map(|it| u64::from(it.1)).sum::<u64>(), 0);
        let p99 = latencies.iter().rfind(|it| {
            above += u64::from(it.1);
            above > total / 100
        });
        let successes = all.map(|it| u64::from(it.1.successes)).sum();
        Level { length_ms, successes, p99_us: p99.map_or(0, |it| it.0.into()) }
    }

    /// The longest stall and the mean pressure in a time.
    pub(crate) fn conditions(&self, window: (u64, u64)) -> Conditions {
        let all = self.samples(window).iter().map(|it| &it.conditions);
        let mean = |of: fn(&Conditions) -> u64| {
            all.clone().map(|it| of(it).min(100)).sum::<u64>() / all.len().max(1) as u64
        };
        Conditions {
            stall_ms: all.clone().map(|it| it.stall_ms).max().unwrap_or(0),
            cpu_percent: mean(|it| it.cpu_percent),
            io_percent: mean(|it| it.io_percent),
            ..Conditions::default()
        }
    }

    fn samples(&self, (from, to): (u64, u64)) -> &[Sample] {
        let later = &self.samples[self.samples.partition_point(|it| it.window_ns.1 <= from)..];
        &later[..later.partition_point(|it| it.window_ns.0 < to)]
    }
}

pub(crate) fn start_ns(slice: u32) -> u64 {
    u64::from(slice) * SLICE_NS
}
