//! `fuzz --target binaries` as users run it, on the stand-ins for TiKV and PD.

use crate::place::Place;

#[test]
#[ignore = "long: runs real clusters"]
fn the_default_search_runs_its_probes_and_lists_what_it_left_out() {
    let place = Place::new();
    let programs = place.programs();
    // The fourth probe has the headline faults. The stand-ins lack much that interleavings use.
    let (code, said) = place.run(&format!("fuzz {programs} --runs 4 --seed 1 --shard 4/100"));
    assert_eq!(code, Some(0), "{said}");
    let summary = said.split_whitespace().collect::<Vec<_>>().join(" ");
    assert!(summary.contains("five-replicas") && summary.contains("tested 1 of "), "{said}");
    assert!(summary.contains("untested probes not run: "), "{said}");
}
