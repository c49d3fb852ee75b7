//! Interleavings whose clients are processes of client-go behind gate proxies.

use super::{transact, with_program};
use crate::{embedded_cluster::go_worker, place::Place};

#[test]
#[ignore = "needs Go and its module proxy"]
fn a_search_with_client_go_finds_nothing_on_a_correct_cluster() {
    for flags in ["--stores 3", "--api-version 2"] {
        let place = Place::new();
        let test = format!("test --interleave --seed 1 {flags}");
        let (code, said) = transact(&place, &test, go_worker(), 8, 10);
        assert_eq!(code, Some(0), "{said}");
        assert!(place.judgement().operations["txn"].ok > 0, "{said}");
        assert_eq!(place.servers(), Vec::<String>::new());
    }
}

#[test]
#[ignore = "needs Go and its module proxy"]
fn client_go_confirms_a_finding_of_the_direct_client_but_no_plan_starts_it() {
    let place = Place::new();
    let search =
        "test --interleave --defect secondary-commits-early --time 60 --fail-fast --seed 1";
    let (code, said) = place.run(search);
    assert_eq!(code, Some(1), "{said}");
    let (code, said) = with_program(&place, "replay runs/latest/episode-1.json", go_worker());
    assert_eq!(code, Some(1), "{said}");
    assert!(said.contains("torn commit"), "{said}");
    let words: Vec<_> = said.split_whitespace().filter(|it| *it != "\\").collect();
    assert!(words.join(" ").contains("/episode-1.json --client-command"), "{said}");

    place.follow_newest();
    let plan = std::fs::read_to_string(place.latest().join("episode-1.json")).expect("a plan");
    assert!(plan.contains(go_worker()), "{plan}");
    let (code, said) = place.run("replay runs/latest/episode-1.json");
    assert_eq!(code, Some(64), "{said}");
    assert!(said.contains("--client-command"), "{said}");
}
