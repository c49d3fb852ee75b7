//! Writes and reads the lines of `cluster-samples.jsonl`.
//!
//! A line is a [`Sample`] with one more field. `bounds` lists the regions that are new or have a new
//! version, each with `id`, `version`, `start` and `end`. Keys are written as in a history.

use crate::timeline::{
    clock::WallClock,
    fact::{Fact, What},
    region::{Members, RegionBounds},
};
use histories::cluster_sample::{RegionSeen, Sample};
use run_directory::{RunDirectory, plain_file};
use serde::{Deserialize, Serialize};
use serde_json::value::RawValue;
use std::{
    collections::{BTreeMap, BTreeSet},
    io::{BufReader, Read},
};
use text::words::seconds;

const BYTES_MAX: u64 = 512 << 20;
const FACTS_MAX: usize = 200_000;

/// Turns samples into lines.
#[derive(Debug, Default)]
pub struct SampleLines {
    versions: BTreeMap<u64, u64>,
}

impl SampleLines {
    /// Returns a sample's line, with those of the bounds that no earlier line has.
    pub fn line(&mut self, sample: &Sample, mut bounds: Vec<RegionBounds>) -> Vec<u8> {
        #[derive(Serialize)]
        struct Written<'a> {
            #[serde(flatten)]
            sample: &'a Sample,
            #[serde(skip_serializing_if = "Vec::is_empty")]
            bounds: Vec<RegionBounds>,
        }
        bounds.retain(|it| self.versions.insert(it.id, it.version) != Some(it.version));
        let mut line = serde_json::to_vec(&Written { sample, bounds }).expect("keys are strings");
        line.push(b'\n');
        line
    }
}

/// A line whose regions are parsed only if they differ from the previous line's.
#[derive(Deserialize)]
struct Stored<'a> {
    at_ms: u64,
    run_ns: u64,
    pd_error: Option<String>,
    #[serde(borrow)]
    regions: &'a RawValue,
    #[serde(default)]
    bounds: Vec<RegionBounds>,
}

/// What the samples of a run show.
#[derive(Debug, Default)]
pub(crate) struct Samples {
    pub clock: WallClock,
    pub facts: Vec<Fact>,
    /// The stores that ever had a voter.
    pub stores: BTreeSet<u64>,
    pub gap: Option<String>,
    regions: BTreeMap<u64, RegionSeen>,
}

impl Samples {
    pub fn read(run: &RunDirectory) -> Self {
        let (mut samples, mut previous, mut last_ns) = (Self::default(), String::new(), 0);
        let mut lines = 0_u64;
        let (clock, is_whole) = visit(run, &mut |line| {
            lines += 1;
            if line.pd_error.is_some() || samples.facts.len() >= FACTS_MAX {
                return;
            }
            // The first sample shows the state in which the run began, unless PD was silent.
            last_ns = if lines == 1 { 0 } else { line.run_ns };
            samples.facts.extend(line.bounds.into_iter().map(|it| Fact::of_bounds(last_ns, it)));
            if previous != line.regions.get() {
                line.regions.get().clone_into(&mut previous);
                for region in serde_json::from_str::<Vec<_>>(&previous).unwrap_or_default() {
                    samples.compare(last_ns, region);
                }
            }
        });
        let gap = (!is_whole || samples.facts.len() >= FACTS_MAX).then(|| {
            format!("cluster-samples.jsonl was read only up to {}", seconds(last_ns / 1_000_000))
        });
        Self { clock, gap, ..samples }
    }

    fn compare(&mut self, at_ns: u64, new: RegionSeen) {
        let old = self.regions.entry(new.id).or_default();
        if (&old.voters, &old.learners) != (&new.voters, &new.learners) {
            self.stores.extend(&new.voters);
            let members = Members { voters: new.voters.clone(), learners: new.learners.clone() };
            self.facts.push(Fact::of_members(at_ns, new.id, members));
        }
        if new.leader.is_some() && new.leader != old.leader {
            self.facts.push(Fact::seen(at_ns, new.leader, new.id, What::SeenLeading));
        }
        *old = RegionSeen { leader: new.leader.or(old.leader), ..new };
    }
}

/// Reads only the clocks.
pub(crate) fn clock(run: &RunDirectory) -> WallClock {
    visit(run, &mut |_| {}).0
}

/// Visits the samples. Returns their clock, and false if the file goes on after the last one.
fn visit(run: &RunDirectory, visitor: &mut dyn FnMut(Stored<'_>)) -> (WallClock, bool) {
    let Ok(file) = plain_file::open(&run.samples()) else { return (WallClock::default(), true) };
    let (length, mut read) = (file.metadata().map_or(0, |it| it.len()), 0);
    let mut readings = Vec::new();
    plain_file::each_line(BufReader::new(file.take(BYTES_MAX)), |line| {
        read += line.len() as u64 + 1;
        if let Ok(line) = serde_json::from_slice::<Stored<'_>>(line) {
            readings.push((line.at_ms, line.run_ns));
            visitor(line);
        }
    });
    (WallClock::of(readings), read >= length)
}
