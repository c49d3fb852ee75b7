//! What a nightly run owes to the bugs of earlier ones: it does not pass a build that has shown an
//! open bug, unless a plan of that bug has passed since. A later build owes nothing, because the
//! proof of a fix may take several nights, or be impossible.

use crate::{
    ledger::{Record, RunOutcome, StepReason},
    nightly::records::{
        bugs::{Bug, distinct_builds},
        results::Results,
    },
};

/// Returns a row for each such bug. A nightly run that has failed needs none.
pub fn untested(results: &Results) -> Vec<Record> {
    let rows = results.journal.rows_so_far();
    if rows.iter().any(|row| row.outcome == RunOutcome::Invalid) {
        return Vec::new();
    }
    let builds = distinct_builds(&rows);
    let shard = results.journal.header.shard;
    let is_untested = |bug: &&Bug| {
        let mut unfixed = bug.targets.iter().filter(|target| target.fixed.is_none());
        let is_in_build =
            unfixed.any(|target| builds.iter().any(|build| target.has_shown_on(build)));
        let is_in_shard = bug.plans.iter().any(|name| shard.has_name(name.as_bytes()))
            && shard.has_name(bug.key.as_bytes());
        bug.is_open() && is_in_build && is_in_shard && !bug.follow_up.has_passed
    };
    let row = |bug: &Bug| {
        let title = &bug.shown.found.title;
        let sentence = format!(
            "this build has shown the open bug {title}, and no plan of it has had a verdict since"
        );
        Record::missing(format!("open bug {}", bug.key), StepReason::NotTested, sentence)
    };
    results.store.bugs.0.values().filter(is_untested).map(row).collect()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{
        ledger::{Gap, Role},
        nightly::records::{
            bugs::tests::{Folder, failed},
            summary::tests::row,
        },
    };

    fn again(outcome: RunOutcome) -> Record {
        let step = Role::EarlierFailure { issue: None }.into();
        Record { step, ..row("again.long", StepReason::EarlierFailure, outcome, Some(0)) }
    }

    /// Returns a folder in which the commit `a` has shown a bug.
    fn with_open_bug() -> Folder {
        let mut folder = Folder::new();
        let plans = folder.path().join("failing-plans");
        std::fs::create_dir(&plans).expect("created");
        std::fs::write(plans.join("long.plan.json"), "").expect("written");
        folder.night(vec![Record { saved: Some("long".into()), ..failed("old-value") }]);
        folder
    }

    #[test]
    fn a_build_that_has_shown_an_open_bug_passes_only_after_a_pass_of_its_plan() {
        let mut folder = with_open_bug();
        let short = Record { gap: Some(Gap::TooShort), ..again(RunOutcome::Unknown) };
        assert_eq!(untested(&folder.night(Vec::new())).len(), 1);
        assert_eq!(untested(&folder.night(vec![short])).len(), 1);
        assert_eq!(untested(&folder.night(vec![again(RunOutcome::Valid)])), []);
        assert_eq!(untested(&folder.night(Vec::new())), []);
    }

    #[test]
    fn a_later_build_passes_without_a_proof() {
        let mut folder = with_open_bug();
        let short = Record { gap: Some(Gap::TooShort), ..again(RunOutcome::Unknown) };
        assert_eq!(untested(&folder.on("8.5.7", "b").night(Vec::new())), []);
        assert_eq!(untested(&folder.night(vec![short])), []);
    }
}
