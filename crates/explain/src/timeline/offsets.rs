//! The offsets of the servers' clocks from the tester's, as a run on hosts or pods measured them.

use crate::timeline::units::MS;
use run_directory::{RunDirectory, plain_file};
use serde::Deserialize;
use std::{
    collections::BTreeMap,
    io::{BufReader, Read},
};

const BYTES_MAX: u64 = 1 << 20;
/// The error that is assumed for a host's clock that could not be read.
const UNMEASURED_NS: u64 = 250 * MS;

/// The least and the most that each server's clock was ahead, over all its measurements.
#[derive(Debug, Default)]
pub(crate) struct Offsets(BTreeMap<String, Option<[i64; 2]>>);

#[derive(Deserialize)]
#[serde(rename_all = "kebab-case")]
struct Measurement {
    server: String,
    ahead_ns: Option<[i64; 2]>,
}

impl Offsets {
    /// A run without the file is taken to have had one clock.
    pub fn read(run: &RunDirectory) -> Self {
        let mut all = Self::default();
        let Ok(file) = plain_file::open(&run.clock_offsets()) else { return all };
        plain_file::each_line(BufReader::new(file.take(BYTES_MAX)), |line| {
            if let Ok(Measurement { server, ahead_ns }) = serde_json::from_slice(line) {
                let known = all.0.entry(server).or_default();
                let both = [*known, ahead_ns].into_iter().flatten();
                *known = both.reduce(|a, b| [a[0].min(b[0]), a[1].max(b[1])]);
            }
        });
        all
    }

    pub fn ahead_ns(&self, server: &str) -> i64 {
        self.0.get(server).copied().flatten().map_or(0, |[least, most]| least.midpoint(most))
    }

    /// The largest error that remains after [`Self::ahead_ns`] is subtracted.
    pub fn uncertainty_ns(&self) -> u64 {
        let radius = |[least, most]: [i64; 2]| most.abs_diff(least).div_ceil(2);
        self.0.values().map(|it| it.map_or(UNMEASURED_NS, radius)).max().unwrap_or(0)
    }

    pub fn gap(&self) -> Option<String> {
        let (server, _) = self.0.iter().find(|it| it.1.is_none())?;
        let server = crate::timeline::units::cut(server);
        Some(format!("the clock of {server} could not be read, so its error is an assumption"))
    }
}
