//! Commands that only read a run need no permission to write next to it.

use crate::{needs, place::Place};
use std::fs;

#[test]
#[ignore = "needs root"]
fn an_archive_in_a_read_only_folder_is_checked_reported_and_run_again() {
    needs::root();
    let place = Place::new();
    for folder in ["artifacts", "tmp"] {
        fs::create_dir(place.at(folder)).expect("a folder");
    }
    place.expect("simulate --workload register --nemesis none --time 5 --stores 3 --rate 50", 0);
    place.expect("export runs/latest --out artifacts/run.zip", 0);

    let read_only = "--bind -o ro artifacts artifacts && export TMPDIR=\"$PWD/tmp\"";
    for command in ["check", "report", "simulate"] {
        let (code, output) =
            place.run_with_mount(read_only, &format!("{command} artifacts/run.zip"));
        assert_eq!(code, Some(0), "{command}: {output}");
        assert!(output.contains("tmp/jepsen-tikv-archive-"), "{command}: {output}");
    }
}
