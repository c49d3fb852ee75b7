//! The released view follows the findings, and decides nothing.

use super::*;
use crate::{KeysListed, RunVerdict, checks::samples};
use checker::Validity;

fn failing() -> impl Iterator<Item = Assessment> {
    let failing = samples::all().iter().filter(|it| !it.violation.is_empty());
    failing.map(|it| it.complete.clone().with(&it.others).with(&it.violation).assess())
}

fn stored(assessed: &mut Assessment) -> Assessment {
    let folder = tempfile::tempdir().expect("a directory");
    let run = RunDirectory::at(folder.path().to_owned());
    assessed.write(&run.verdict(), KeysListed::Remarkable).expect("written");
    Assessment::read(&run).expect("a verdict")
}

#[test]
fn the_findings_of_a_file_win_against_its_validity() {
    for mut assessed in failing() {
        assessed.judgement.validity = Validity::Valid;
        let reasons = std::mem::take(&mut assessed.judgement.reasons);
        let mut read = stored(&mut assessed);
        assert_eq!(read.findings(), assessed.findings());
        assert_eq!((read.judgement.validity, read.reasons()), (Validity::Invalid, &*reasons));
        read.details.findings.clear();
        assert_eq!(stored(&mut read).verdict(), RunVerdict::Valid);
    }
}

#[test]
fn violations_are_results_of_a_scenario_only_in_the_released_view() {
    let violated: Vec<_> = failing().filter(|it| it.details.violations().count() == 1).collect();
    assert!(violated.len() >= 2);
    for mut assessed in violated {
        let (read, old) = (stored(&mut assessed), assessed.judgement.clone().into());
        for it in [read, old, assessed.without_interruption()] {
            assert_eq!((it.scenario().len(), it.judgement.experiment.len()), (0, 1));
        }
    }
}

#[test]
fn failures_have_the_same_short_names_in_files_and_for_released_callers() {
    for mut assessed in failing() {
        assert_eq!(stored(&mut assessed).failures_in_short(), assessed.details.failures_in_short());
    }
}
