//! What the search needs to know of interleavings: how to run one, and which failures are alike.
//!
//! A violation belongs to the known bug that explains it. Otherwise it belongs to the finding with
//! its symptom whose shrunk episode needs no kind of request that this one lacks. Shrinking follows
//! one symptom with one cause.

use super::{Runner, coverage};
use crate::searching::{Bench, Failure, Failures, Group};
use crate::{
    check::{self, Party, Symptom, Violation},
    episode::Episode,
    finding::{Finding, distinct},
    scheduler::{AsWritten, Completion},
    sequence, shrink,
    testbed::Trouble,
    trace::Trace,
};
use std::time::Duration;

/// The time for shrinking a new finding during a search, and a known one after it.
const SHRINK_NEW: Duration = Duration::from_secs(8);
const SHRINK_KNOWN: Duration = Duration::from_millis(1_500);
/// A bug has many forms, and each costs the time to shrink it.
const FORMS_PER_SYMPTOM_MAX: usize = 3;
/// Clients have many bugs with one symptom, which differ in the errors that they need.
const FORMS_OF_CLIENTS_MAX: usize = 12;
/// The time for shrinking a client's finding. A program's episodes are slower than the model's.
const SHRINK_OF_CLIENTS: Duration = Duration::from_secs(25);

#[derive(Debug, Clone)]
pub(super) struct Failed {
    known: Option<&'static str>,
    symptom: Symptom,
    detail: String,
    is_of_client: bool,
    episode: Episode,
    trace: Trace,
}

pub(super) fn failures(episode: &Episode, trace: &Trace) -> Vec<Failed> {
    let failed = |(violation, known): (Violation, Option<&crate::KnownBug>)| {
        let culprit = check::culprit(trace, &violation);
        let is_of_client = culprit.is_some_and(|culprit| culprit.party == Party::Client);
        let known = known.map(|bug| bug.name);
        let Violation { symptom, detail, .. } = violation;
        Failed {
            known,
            symptom,
            detail,
            is_of_client,
            episode: episode.clone(),
            trace: trace.clone(),
        }
    };
    distinct(episode, trace).into_iter().map(failed).collect()
}

impl Failed {
    /// Known bugs are shrunk a little after a search. A crash and an advance of safe-ts take seconds.
    pub(super) fn shrink_time_afterwards(&self, searched: Duration) -> Option<Duration> {
        let is_quick = self.symptom != Symptom::Crash && !self.is_of_safe_ts();
        let most = if self.is_of_client { SHRINK_OF_CLIENTS } else { SHRINK_KNOWN };
        let time = (searched / 24).clamp(SHRINK_KNOWN, most);
        (self.known.is_some() && is_quick).then_some(time)
    }

    fn is_of_safe_ts(&self) -> bool {
        matches!(self.symptom, Symptom::SafeTsStops | Symptom::SafeTsTooNew)
    }
}

impl Failure for Failed {
    type Episode = Episode;

    fn episode(&self) -> &Episode {
        &self.episode
    }

    fn smaller(episode: &Episode) -> Vec<Episode> {
        shrink::smaller(episode)
    }

    fn is_like(&self, other: &Self) -> bool {
        let looks_alike = self.symptom == other.symptom
            && self.detail == other.detail
            && self.is_of_client == other.is_of_client;
        self.known == other.known && (self.known.is_some() || looks_alike)
    }

    /// Without a step, a client may spin while it waits.
    fn can_replace(&self, like: &Self) -> bool {
        self.symptom == like.symptom && self.trace.events.len() <= like.trace.events.len()
    }

    /// A crash always matters, because the history has its exit.
    fn matters_beside(&self, wanted: &Self) -> bool {
        let is_worse = self.symptom.severity() < wanted.symptom.severity();
        wanted.known.is_some() || self.symptom == Symptom::Crash || is_worse
    }

    fn merge_into(&self, forms: &mut [&mut Self]) -> Option<usize> {
        let (ingredients, errors) =
            (coverage::ingredients(&self.trace), coverage::injected_errors(&self.trace));
        let has_one_form = self.known.is_some() || self.symptom == Symptom::Crash;
        let most = if self.is_of_client { FORMS_OF_CLIENTS_MAX } else { FORMS_PER_SYMPTOM_MAX };
        let is_full = has_one_form || forms.len() >= most;
        let same = forms.iter().position(|form| match coverage::injected_errors(&form.trace) {
            needed if needed.is_empty() => {
                coverage::ingredients(&form.trace).is_subset(&ingredients)
            }
            needed => needed.is_subset(&errors),
        });
        let at = same.or(is_full.then_some(0))?;
        // A client's episodes are slow to shrink, so the shortest is the best start.
        let rank = |it: &Self| ((!self.is_of_client).then_some(it.symptom), it.trace.events.len());
        let form = forms.get_mut(at)?;
        if has_one_form && !self.trace.is_inferred() && rank(self) < rank(form) {
            **form = self.clone();
        }
        Some(at)
    }

    fn shrink_time(&self) -> Duration {
        match self.known {
            // Each attempt that crashes takes seconds.
            None if self.symptom == Symptom::Crash => SHRINK_NEW * 4,
            None if self.is_of_client => SHRINK_OF_CLIENTS,
            None => SHRINK_NEW,
            Some(_) if self.is_of_safe_ts() => SHRINK_KNOWN,
            Some(_) => Duration::ZERO,
        }
    }
}

impl Bench for Runner<'_> {
    type Failure = Failed;
    type Trouble = Trouble;

    fn elapsed(&self) -> Duration {
        Duration::from_nanos(self.bed.now_ns() - self.began_ns)
    }

    fn should_stop(&self) -> bool {
        self.observer.should_stop()
    }

    fn has_example(&self, failure: &Failed) -> bool {
        failure.known.is_some_and(|bug| self.observer.has_seen(bug))
    }

    fn replay(&mut self, episode: &Episode) -> Failures<Self> {
        if self.should_stop() {
            return Err(Trouble::Other("it was interrupted".into()));
        }
        let executed = self.execute(episode, &mut AsWritten, true)?;
        self.observer.replayed(&sequence::rows(&executed.trace, None));
        if let Completion::Abandoned(why) = &executed.completion {
            self.shortfall = Some(format!("an episode of the plan was abandoned: {why}"));
        }
        Ok(failures(&executed.episode, &executed.trace))
    }

    fn attempt(&mut self, episode: &Episode) -> Failures<Self> {
        self.execute(episode, &mut AsWritten, false).map(|it| failures(&it.episode, &it.trace))
    }

    /// The search infers safe-ts from the stores' counts of locks. This observes it.
    fn confirm(&mut self, failed: &mut Failed, seen: &mut Vec<Failed>) -> Result<bool, Trouble> {
        if !failed.is_of_safe_ts() || !failed.trace.is_inferred() {
            return Ok(true);
        }
        let executed = self.execute(&failed.episode, &mut AsWritten, true)?;
        seen.extend(failures(&executed.episode, &executed.trace));
        failed.trace = executed.trace;
        let observed = failures(&failed.episode, &failed.trace);
        Ok(observed.iter().any(|it| it.is_like(failed) && it.symptom == failed.symptom))
    }

    fn found(&mut self, group: &Group<Failed>, is_new: bool) {
        let Group { number, episodes, first_after, .. } = *group;
        let Failed { known, symptom, episode, trace, .. } = group.failure.clone();
        let (first_after_ms, known) = (first_after.as_millis() as u64, known.map(str::to_owned));
        let finding = Finding { number, episodes, first_after_ms, symptom, known, episode, trace };
        self.observer.found(&finding, is_new);
    }
}
