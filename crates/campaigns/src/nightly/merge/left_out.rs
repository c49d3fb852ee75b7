//! The runs that the shards of a nightly run left out, for its merge.
//!
//! In: the shards' summaries, and the matrix of the merging machine. Out: the runs that did not
//! start, and the impossible ones. Which probes are possible depends on a machine's privileges and
//! programs, so the local matrix only stands in for shards without a summary.

use super::shards::ShardNight;
use crate::{
    ledger::{Skip, Skipped},
    nightly::{records::summary::Summary, settings::matrix::Matrix},
};
use histories::Shard;
use std::collections::BTreeSet;

/// Returns what the shards left out, in place of the matrix's impossible runs. The matrix must
/// still be in the seed's order.
pub fn all(shards: &[ShardNight], matrix: &mut Matrix) -> Vec<Skipped> {
    let finished = shards.iter().map(|it| &it.journal).filter(|it| it.over.is_some());
    let finished: Vec<Shard> = finished.map(|it| it.header.shard).collect();
    let ran = shards.iter().flat_map(|it| &it.journal.rows).map(|it| it.label.clone()).collect();
    of(shards.iter().filter_map(ShardNight::summary).collect(), &finished, ran, matrix)
}

/// Each label counts once: as a row, else as not started, else as impossible.
fn of(
    summaries: Vec<Summary>,
    finished: &[Shard],
    mut counted: BTreeSet<String>,
    matrix: &mut Matrix,
) -> Vec<Skipped> {
    let mut all = matrix.outside(finished);
    // A shard that left only its journal ran until its time was over.
    let described: Vec<Shard> = summaries.iter().map(|it| it.shard).collect();
    all.extend(
        matrix.outside(&described).into_iter().map(|it| Skipped { reason: Skip::NoTime, ..it }),
    );
    all.extend(matrix.skipped().filter(|_| summaries.is_empty()));
    all.extend(summaries.into_iter().flat_map(|it| it.skipped));
    matrix.impossible.clear();
    let places = matrix.places();
    all.sort_by_cached_key(|it| {
        (
            it.reason.is_impossible(),
            places.get(&*it.label).copied().filter(|_| !it.reason.is_impossible()),
        )
    });
    all.retain(|it| counted.insert(it.label.clone()));
    all
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{
        agenda::Test,
        fuzz::Impossible,
        ledger::{Role, Step},
        nightly::records::summary::tests::summary,
    };
    use plan::{Plan, config::Config};

    /// A sweep of the probes a to f, on a machine that can run some of them.
    fn sweep(possible: &str) -> Matrix {
        let plan = Plan::draw(Config::default()).expect("a plan");
        Matrix::of_probes(('a'..='f').map(|name| {
            let (label, step) = (name.to_string(), Step::from(Role::Probe { name: name.into() }));
            if possible.contains(name) {
                Ok(Test::of_plan(label, step, plan.clone()))
            } else {
                Err(Impossible { label, step, why: String::new() })
            }
        }))
    }

    /// The summary of a shard that ran nothing.
    fn shard(name: &str, possible: &str) -> Summary {
        let (mut night, mut matrix) = (summary(Vec::new()), sweep(possible));
        night.shard = name.parse().expect("a shard");
        matrix.keep(night.shard);
        night.skipped =
            matrix.tests().map(|it| it.skipped(Skip::NoTime)).chain(matrix.skipped()).collect();
        night
    }

    /// Returns the labels that did not start, and the impossible ones.
    fn merged(shards: Vec<Summary>, ran: &[&str], possible: &str) -> [String; 2] {
        let finished: Vec<Shard> = shards.iter().map(|it| it.shard).collect();
        let all = of(
            shards,
            &finished,
            ran.iter().copied().map(Into::into).collect(),
            &mut sweep(possible),
        );
        [false, true].map(|is_impossible| {
            let own = all.iter().filter(|it| it.reason.is_impossible() == is_impossible);
            own.map(|it| &*it.label).collect::<BTreeSet<_>>().into_iter().collect()
        })
    }

    #[test]
    fn the_counts_do_not_depend_on_the_merging_machine() {
        for possible in ["abcdef", "adef", "a"] {
            let shards = vec![shard("1/2", "adef"), shard("2/2", "adef")];
            assert_eq!(merged(shards, &[], possible), ["adef", "bc"], "{possible}");
        }
    }

    #[test]
    fn unequal_machines_neither_repeat_nor_lose_a_probe() {
        let (one, two) = (shard("1/2", "abcdef"), shard("2/2", "bcdef"));
        assert_eq!(merged(vec![one, two], &[], "abcdef"), ["abcdef", ""]);
    }

    #[test]
    fn the_local_matrix_stands_in_for_a_shard_without_a_summary() {
        let rows = ["b"];
        assert_eq!(merged(vec![shard("1/2", "abef")], &rows, "abcdef"), ["adef", "c"]);
        assert_eq!(merged(Vec::new(), &rows, "abcde"), ["acde", "f"]);
    }
}
