//! What a nightly run owes to the bugs of earlier ones: it does not pass while the saved plan of an
//! open bug cannot run, or has had no verdict since it failed. Plans that have passed since take turns.

use crate::{
    ledger::{Record, RunOutcome, Skip, StepReason},
    nightly::records::{
        failing_plans::FailingPlans, folders::shown, nights::earlier::Earlier, results::Results,
    },
};

/// Returns a row for each such plan. A nightly run that has failed needs none.
pub fn untested(results: &Results) -> Vec<Record> {
    let Results { folder, journal, skipped, past, .. } = results;
    let rows = journal.rows_so_far();
    if rows.iter().any(|row| row.outcome == RunOutcome::Invalid) {
        return Vec::new();
    }
    let earlier = Earlier::of(past);
    let bugs = &results.store.bugs;
    let mut all = Vec::new();
    for saved in FailingPlans::of(folder.parent().unwrap_or(folder)).all() {
        let is_bug = !saved.is_of_error() || bugs.of_plan(&saved.name).next().is_some();
        if !is_bug || bugs.are_fixed_or_declared(&saved.name) {
            continue;
        }
        let label = saved.label();
        let has_passed = earlier.last_pass(&label).is_some();
        let skip = skipped.iter().find(|it| it.label == label).map(|it| &it.reason);
        let undecided = rows.iter().find(|row| row.label == label && row.is_tolerated());
        let why = match (skip, undecided) {
            (Some(reason @ Skip::Unusable(_)), _) => reason.to_string(),
            (Some(reason), _) if !has_passed => reason.to_string(),
            (None, Some(row)) if !has_passed => format!("came to no verdict: {}", row.reason()),
            _ => continue,
        };
        let sentence = format!(
            "the plan of an open bug {why}; to give up on it, delete {}",
            shown(&saved.path)
        );
        all.push(Record::missing(
            format!("open bug {}", saved.name),
            StepReason::NotTested,
            sentence,
        ));
    }
    all
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{
        ExitCodes,
        ledger::{Gap, Role, Skipped},
        nightly::{
            records::{
                bugs::Observation, header::NightHeader, journal::NightJournal,
                nights::stored::Stored, summarize, summary::tests::row,
            },
            scheduling::agenda_tests::past,
            settings::NightSettings,
        },
    };

    /// Returns the exit code of a night whose tests pass. The saved plan `name` was skipped, or else
    /// has the row `tonight`. `before` is its outcome in the last night.
    fn exit_code(
        name: &str,
        before: Option<RunOutcome>,
        skip: Option<Skip>,
        tonight: Option<Record>,
    ) -> u8 {
        let nights = tempfile::tempdir().expect("a directory");
        let saved = nights.path().join("failing-plans");
        std::fs::create_dir(&saved).expect("created");
        std::fs::write(saved.join(format!("{name}.plan.json")), "").expect("written");
        let header = NightHeader::now(7, NightSettings::default());
        let journal = NightJournal::create(&nights.path().join("j"), header).expect("begun");
        let stored = Stored::default();
        let mut results =
            Results::new(nights.path().join("1"), journal, stored, ExitCodes::EXAMPLE);
        let label = format!("again.{name}");
        let earlier = before.map(|outcome| row(&label, StepReason::EarlierFailure, outcome, None));
        let earlier = earlier.map(|row| Record { saved: Some(name.into()), ..row });
        let header = NightHeader::now(6, NightSettings::default());
        results.store.bugs.count(Observation::of_runs(&header, earlier.as_slice(), "0"));
        results.past = past(&[Vec::from_iter(earlier)]);
        let step = Role::EarlierFailure { issue: None }.into();
        results.skipped.extend(skip.map(|reason| Skipped { label, step, reason }));
        let passed = [StepReason::SelfTest, StepReason::Matrix]
            .map(|kind| row("a", kind, RunOutcome::Valid, Some(0)));
        for row in passed.into_iter().chain(tonight) {
            results.journal.ended(row).expect("noted");
        }
        for row in untested(&results) {
            results.journal.ended(row).expect("noted");
        }
        results.journal.is_over().expect("noted");
        summarize::summary(&results).exit_code
    }

    #[test]
    fn a_night_does_not_pass_without_the_plan_of_an_open_bug() {
        use RunOutcome::{Invalid, Valid};
        let unusable = || Skip::Unusable("its target is gone".into());
        for (name, before, skip, code) in [
            ("a", None, unusable(), 2),
            ("a", Some(Valid), unusable(), 2),
            ("a", Some(Invalid), Skip::NoTime, 2),
            ("a", Some(Valid), Skip::NoShare, 0),
            ("crash.a", None, unusable(), 0),
            ("crash.a", Some(Invalid), unusable(), 2),
        ] {
            assert_eq!(exit_code(name, before, Some(skip.clone()), None), code, "{name} {skip:?}");
        }
    }

    #[test]
    fn that_plan_needs_a_verdict() {
        let again = |outcome| row("again.a", StepReason::EarlierFailure, outcome, Some(0));
        let short = Record { gap: Some(Gap::TooShort), ..again(RunOutcome::Unknown) };
        assert_eq!(exit_code("a", None, None, Some(again(RunOutcome::Valid))), 0);
        assert_eq!(exit_code("a", None, None, Some(short)), 2);
    }
}
