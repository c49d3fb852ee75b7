//! Groups failed episodes into findings, and shrinks the first of each.
//!
//! A violation belongs to the known bug that explains it. Otherwise it belongs to the finding with
//! its symptom whose shrunk episode needs no kind of request that this one lacks. Shrinking follows
//! one symptom with one cause.

use super::{Observer, Runner, coverage};
use crate::{
    check::{Symptom, Violation},
    episode::Episode,
    finding::{Finding, distinct},
    scheduler::{AsWritten, Executed},
    shrink::EpisodeTree,
    testbed::Trouble,
    trace::Trace,
};
use proptest::strategy::ValueTree;
use std::time::Duration;

/// The time for shrinking a new finding during a search, and a known one after it.
pub(super) const SHRINK_NEW: Duration = Duration::from_secs(8);
const SHRINK_KNOWN: Duration = Duration::from_millis(1_500);
/// A bug has many forms, and each costs the time to shrink it.
const FORMS_PER_SYMPTOM_MAX: usize = 3;

/// What makes two failures the same.
#[derive(Debug, Clone, PartialEq, Eq)]
enum Signature {
    Known(&'static str),
    Unknown(Symptom, String),
}

#[derive(Debug, Default)]
pub(super) struct Findings {
    all: Vec<(Signature, Finding)>,
    strays: Strays,
}

/// The attempts of shrinking that failed in another way, each with the first episode that did.
type Strays = Vec<(Signature, Symptom, Executed)>;

fn signatures(episode: &Episode, trace: &Trace) -> Vec<(Signature, Symptom)> {
    let signature = |(Violation { symptom, detail, .. }, known): (_, Option<&crate::KnownBug>)| {
        (
            known.map_or(Signature::Unknown(symptom, detail), |bug| Signature::Known(bug.name)),
            symptom,
        )
    };
    distinct(episode, trace).into_iter().map(signature).collect()
}

fn size(trace: &Trace) -> usize {
    trace.events.len()
}

impl Findings {
    /// Counts the failures of an episode. Returns true if it has any.
    pub(super) fn add(
        &mut self,
        runner: &mut Runner<'_>,
        executed: &Executed,
        shrink_for: Duration,
    ) -> Result<bool, Trouble> {
        let signatures = signatures(&executed.episode, &executed.trace);
        let added = signatures.iter().try_for_each(|(signature, symptom)| {
            self.add_one(runner, (signature, *symptom), executed, shrink_for)
        });
        self.add_strays(runner, added)?;
        Ok(!signatures.is_empty())
    }

    fn add_one(
        &mut self,
        runner: &mut Runner<'_>,
        (signature, symptom): (&Signature, Symptom),
        executed: &Executed,
        shrink_for: Duration,
    ) -> Result<(), Trouble> {
        let mut new = Finding {
            number: self.all.len() as u32 + 1,
            episodes: 1,
            first_after_ms: runner.elapsed().as_millis() as u64,
            symptom,
            known: match signature {
                Signature::Known(name) => Some((*name).to_owned()),
                Signature::Unknown(..) => None,
            },
            episode: executed.episode.clone(),
            trace: executed.trace.clone(),
        };
        if self.merge(signature, &new) {
            return Ok(());
        }
        let time = match signature {
            // Each attempt that crashes takes seconds.
            Signature::Unknown(Symptom::Crash, _) => shrink_for * 4,
            Signature::Unknown(..) => shrink_for,
            Signature::Known(_) if is_of_safe_ts(symptom) => shrink_for.min(SHRINK_KNOWN),
            Signature::Known(_) => Duration::ZERO,
        };
        let shrunk = shrink(runner, signature, &mut new, time, &mut self.strays);
        if !self.merge(signature, &new) && confirm(runner, signature, &mut new, &mut self.strays)? {
            runner.observer.found(&new, true);
            self.all.push((signature.clone(), new));
        }
        shrunk
    }

    /// Adds the strays that no finding stands for, even if the work that met them has failed.
    fn add_strays(
        &mut self,
        runner: &mut Runner<'_>,
        mut result: Result<(), Trouble>,
    ) -> Result<(), Trouble> {
        // Confirming one may meet more. Those wait for the next call.
        for (signature, symptom, executed) in std::mem::take(&mut self.strays) {
            if self.all.iter().all(|it| it.0 != signature) {
                let added = self.add_one(runner, (&signature, symptom), &executed, Duration::ZERO);
                result = result.and(added);
            }
        }
        result
    }

    /// Counts a failure for the finding that it repeats. Returns false if it is new.
    fn merge(&mut self, signature: &Signature, new: &Finding) -> bool {
        let ingredients = coverage::ingredients(&new.trace);
        let mut forms: Vec<&mut Finding> =
            self.all.iter_mut().filter(|it| it.0 == *signature).map(|it| &mut it.1).collect();
        let has_one_form =
            matches!(signature, Signature::Known(_)) || new.symptom == Symptom::Crash;
        let is_full = has_one_form || forms.len() == FORMS_PER_SYMPTOM_MAX;
        let same =
            forms.iter().position(|it| coverage::ingredients(&it.trace).is_subset(&ingredients));
        let Some(finding) = same.or(is_full.then_some(0)).and_then(|at| forms.get_mut(at)) else {
            return false;
        };
        finding.episodes += 1;
        if has_one_form
            && !new.trace.is_inferred()
            && (new.symptom, size(&new.trace)) < (finding.symptom, size(&finding.trace))
        {
            (finding.symptom, finding.episode, finding.trace) =
                (new.symptom, new.episode.clone(), new.trace.clone());
        }
        true
    }

    /// Shrinks the known bugs a little, after a search.
    pub(super) fn finish(&mut self, runner: &mut Runner<'_>) -> Result<(), Trouble> {
        // A crash and an advance of safe-ts take seconds.
        let is_quick = |it: &Finding| it.symptom != Symptom::Crash && !is_of_safe_ts(it.symptom);
        let mut known =
            self.all.iter_mut().filter(|it| matches!(it.0, Signature::Known(_)) && is_quick(&it.1));
        let shrunk = known.try_for_each(|(signature, finding)| {
            shrink(runner, signature, finding, SHRINK_KNOWN, &mut self.strays)
        });
        self.add_strays(runner, shrunk)
    }

    pub(super) fn shrink_all(
        &mut self,
        runner: &mut Runner<'_>,
        time: Duration,
    ) -> Result<(), Trouble> {
        let mut all = self.all.iter_mut().filter(|_| !time.is_zero());
        let shrunk = all.try_for_each(|(signature, finding)| {
            let mut smaller = finding.clone();
            shrink(runner, signature, &mut smaller, time, &mut self.strays)?;
            if confirm(runner, signature, &mut smaller, &mut self.strays)? {
                *finding = smaller;
            }
            Ok(())
        });
        self.add_strays(runner, shrunk)
    }

    pub(super) fn report(&self, observer: &mut dyn Observer) {
        self.all.iter().for_each(|(_, finding)| observer.found(finding, false));
    }
}

/// Replaces a finding's episode by the smallest one that fails in the same way.
fn shrink(
    runner: &mut Runner<'_>,
    signature: &Signature,
    finding: &mut Finding,
    time: Duration,
    strays: &mut Strays,
) -> Result<(), Trouble> {
    let (until, wanted) = (runner.elapsed() + time, (signature.clone(), finding.symptom));
    let mut tree = EpisodeTree::new(finding.episode.clone());
    let mut has_more = tree.simplify();
    while has_more && runner.elapsed() < until && !runner.observer.should_stop() {
        let executed = runner.execute(&tree.current(), &mut AsWritten, false)?;
        note_strays(strays, (signature, finding.symptom), &executed);
        let Executed { episode, trace, .. } = executed;
        // Without a step, a client may spin while it waits.
        has_more = if signatures(&episode, &trace).contains(&wanted)
            && size(&trace) <= size(&finding.trace)
        {
            (finding.episode, finding.trace) = (episode, trace);
            tree.simplify()
        } else {
            tree.complicate()
        };
    }
    Ok(())
}

/// Keeps the other failures of an attempt, unless the finding is new and at least as bad. A crash
/// is always kept, because the history has its exit.
fn note_strays(
    strays: &mut Strays,
    (wanted, of_wanted): (&Signature, Symptom),
    executed: &Executed,
) {
    for (signature, symptom) in signatures(&executed.episode, &executed.trace) {
        let matters = matches!(wanted, Signature::Known(_))
            || symptom == Symptom::Crash
            || symptom.severity() < of_wanted.severity();
        if matters && signature != *wanted && strays.iter().all(|it| it.0 != signature) {
            strays.push((signature, symptom, executed.clone()));
        }
    }
}

fn is_of_safe_ts(symptom: Symptom) -> bool {
    matches!(symptom, Symptom::SafeTsStops | Symptom::SafeTsTooNew)
}

/// The search infers safe-ts from the stores' counts of locks. This observes it, and returns false
/// if the finding does not stand.
fn confirm(
    runner: &mut Runner<'_>,
    signature: &Signature,
    finding: &mut Finding,
    strays: &mut Strays,
) -> Result<bool, Trouble> {
    if !is_of_safe_ts(finding.symptom) || !finding.trace.is_inferred() {
        return Ok(true);
    }
    let executed = runner.execute(&finding.episode, &mut AsWritten, true)?;
    note_strays(strays, (signature, finding.symptom), &executed);
    finding.trace = executed.trace;
    Ok(signatures(&finding.episode, &finding.trace).contains(&(signature.clone(), finding.symptom)))
}
