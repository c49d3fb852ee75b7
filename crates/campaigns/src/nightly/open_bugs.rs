//! What a nightly run owes to the bugs of earlier ones: it does not pass while the saved plan of an
//! open bug cannot run, or has had no verdict since it failed. Plans that have passed since take turns.

use super::{
    bugs::{self, Life, State},
    earlier::{Earlier, PastNight},
    failing_plans::{FailingPlan, FailingPlans},
    outcome::{NightRow, RunOutcome, StepReason},
    results::Results,
    shown,
};
use crate::ledger::Skip;

/// Returns a row for each such plan. A nightly run that has failed needs none.
pub fn untested(results: &Results) -> Vec<NightRow> {
    let Results { folder, journal, skipped, past, .. } = results;
    let rows = journal.rows_so_far();
    if rows.iter().any(|row| row.outcome == RunOutcome::Invalid) {
        return Vec::new();
    }
    let earlier = Earlier::of(past);
    let bugs = bugs::of(past);
    let mut all = Vec::new();
    for saved in FailingPlans::of(folder.parent().unwrap_or(folder)).all() {
        let is_bug = last_failure(&saved, past)
            .map_or(!saved.is_of_error(), |row| row.outcome == RunOutcome::Invalid);
        if !is_bug || is_fixed(&saved, past, &bugs) {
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
        all.push(NightRow::missing(
            format!("open bug {}", saved.name),
            StepReason::NotTested,
            sentence,
        ));
    }
    all
}

/// Returns true if all bugs of a saved plan's last failure are fixed.
pub fn is_fixed(saved: &FailingPlan, past: &[PastNight], bugs: &[Life]) -> bool {
    let last = last_failure(saved, past);
    let new: Vec<_> = last.iter().flat_map(|it| &it.findings).filter(|it| !it.known).collect();
    let is_fixed = |bug| bugs.iter().filter(|it| it.has(bug)).all(|it| it.state == State::Fixed);
    !new.is_empty() && new.into_iter().all(is_fixed)
}

/// Returns the last run in which a saved plan showed a bug, or else ended with an error.
fn last_failure<'a>(saved: &FailingPlan, past: &'a [PastNight]) -> Option<&'a NightRow> {
    let label = saved.label();
    let rows = past.iter().flat_map(|night| &night.rows);
    let own = rows.filter(|row| row.label == label || row.plan_name() == saved.first_run());
    own.filter(|row| row.outcome >= RunOutcome::Invalid && !row.never_started)
        .max_by_key(|row| row.outcome == RunOutcome::Invalid)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{
        ExitCodes,
        ledger::{Gap, Role, Skipped},
        nightly::{
            NightSettings,
            agenda_tests::past,
            journal::{NightHeader, NightJournal},
            summary::{Summary, tests::row},
        },
    };

    /// Returns the exit code of a night whose tests pass. The saved plan `name` was skipped, or else
    /// has the row `tonight`. `before` is its outcome in the last night.
    fn exit_code(
        name: &str,
        before: Option<RunOutcome>,
        skip: Option<Skip>,
        tonight: Option<NightRow>,
    ) -> u8 {
        let nights = tempfile::tempdir().expect("a directory");
        let saved = nights.path().join("failing-plans");
        std::fs::create_dir(&saved).expect("created");
        std::fs::write(saved.join(format!("{name}.plan.json")), "").expect("written");
        let header = NightHeader::now(7, NightSettings::default());
        let journal = NightJournal::create(&nights.path().join("j"), header).expect("begun");
        let mut results = Results::new(nights.path().join("1"), journal, ExitCodes::EXAMPLE);
        let label = format!("again.{name}");
        let earlier = before.map(|outcome| row(&label, StepReason::EarlierFailure, outcome, None));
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
        Summary::of(&results).exit_code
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
        let short = NightRow { gap: Some(Gap::TooShort), ..again(RunOutcome::Unknown) };
        assert_eq!(exit_code("a", None, None, Some(again(RunOutcome::Valid))), 0);
        assert_eq!(exit_code("a", None, None, Some(short)), 2);
    }
}
