//! Tells the records of earlier releases, and restored ones, which builds came before their bugs.

use crate::nightly::records::{
    bugs::{Bugs, KnownBuilds, TestedBuild, distinct_builds},
    nights::past::PastNight,
};
use std::cell::LazyCell;

/// A record does not say when each of its builds first showed the bug, so all nights before the last
/// one count.
pub fn add_earlier_builds(bugs: &mut Bugs, past: &[PastNight]) {
    let tested = LazyCell::new(|| -> Vec<TestedBuild> {
        past.iter().flat_map(|night| distinct_builds(&night.rows)).collect()
    });
    for bug in bugs.0.values_mut() {
        for target in bug.targets.iter_mut().filter(|target| target.earlier.is_none()) {
            let mut known = KnownBuilds::default();
            for night in past.iter().filter(|night| night.name < bug.shown.last.night) {
                known.add_runs(&night.rows);
            }
            let mut earlier = KnownBuilds::default();
            for shown in &target.shown_on {
                earlier.add_rivals_of(shown, &known);
            }
            // The runs have the commits that an old record lacks.
            let has_shown =
                |build: &&TestedBuild| target.shown_on.iter().any(|shown| build.is_same(shown));
            for shown in tested.iter().filter(has_shown).chain(&target.shown_on) {
                earlier.remove(shown);
            }
            target.earlier = Some(earlier);
        }
    }
}
