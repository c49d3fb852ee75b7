//! The stores' logs in a run directory, on the run's clock.
//!
//! In: `logs/`, and the samples of the cluster, which relate the wall clock to the run's. Out:
//! lines with their times and stores. The times are wrong while a fault bends the stores' clocks.

mod line;

pub use line::LogLine;

use histories::cluster_sample::Sample;
use run_directory::{RunDirectory, plain_file};
use std::{collections::BTreeMap, io::BufReader, path::Path};

/// Visits every line of the stores' logs, file by file: time (nanoseconds since the run's start),
/// store, line.
pub(crate) fn visit(run: &RunDirectory, mut visitor: impl FnMut(u64, u64, LogLine)) {
    let clock = WallClock::of(run);
    if clock.0.is_empty() {
        return;
    }
    for log in std::fs::read_dir(run.path().join("logs")).into_iter().flatten().flatten() {
        let path = log.path();
        let mut store = store_named(&path);
        let Ok(file) = plain_file::open(&path) else { continue };
        plain_file::each_line(BufReader::new(file), |line| {
            let Some(line) = std::str::from_utf8(line).ok().and_then(LogLine::parse) else {
                return;
            };
            store = line.own_store().or(store);
            if let Some((at_ns, store)) = clock.run_ns(line.at_ms).zip(store) {
                visitor(at_ns, store, line);
            }
        });
    }
}

/// Returns the store whose log bears this name, where the name has its id.
fn store_named(path: &Path) -> Option<u64> {
    path.file_stem()?.to_str()?.strip_prefix("store-")?.parse().ok()
}

/// The wall clock on the run's own, from the samples of the cluster.
#[derive(Debug, Default)]
struct WallClock(BTreeMap<u64, u64>);

impl WallClock {
    fn of(run: &RunDirectory) -> Self {
        let mut clock = Self::default();
        if let Ok(file) = plain_file::open(&run.samples()) {
            plain_file::each_line(BufReader::new(file), |line| {
                let sample = serde_json::from_slice::<Sample>(line).ok();
                clock.0.extend(sample.and_then(|it| Some((it.at_ms, it.run_ns?))));
            });
        }
        clock
    }

    /// Returns a time on the run's clock, by the sample before it. A time before the run counts
    /// as its beginning. Returns none without samples.
    fn run_ns(&self, at_ms: u64) -> Option<u64> {
        let before = self.0.range(..=at_ms).next_back();
        let (sample_ms, run_ns) = before.or_else(|| self.0.iter().next())?;
        let since_ms = i128::from(at_ms) - i128::from(*sample_ms);
        Some(u64::try_from(i128::from(*run_ns) + since_ms * 1_000_000).unwrap_or(0))
    }
}
