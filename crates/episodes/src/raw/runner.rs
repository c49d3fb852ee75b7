//! Executes waves for a search, counts what took effect, and finds the sequence behind a crash.

use super::{
    Bed, Call, Format, RawFinding, RawObserver, Response, Sequence, Trace,
    finding::{Failed, is_race, is_slow},
    known,
    overlap::{Overlaps, has_lasting_read},
    rows, share_wave,
};
use crate::searching::{Bench, Failure, Failures, Group};
use crate::{Totals, Trouble};
use std::{cmp::Reverse, time::Duration};

/// A race does not show every time, so a replay executes its sequence up to this often.
const REPLAYS_MAX: usize = 12;
const SLOW_REPLAYS_MAX: usize = 3;
/// A slow sequence gets this many further executions for those that missed an overlap.
const MISSES_MAX: usize = 6;
/// Some races need other sequences on the same store. So the last executions of a race are waves of
/// its copies.
const REPLAYED_WAVES: usize = 4;
/// The same for a slow race, whose copies share its waits and restarts.
const SLOW_REPLAYED_WAVES: usize = 2;
const COPIES: usize = 12;
/// An attempt with overlapping calls must fail this often in a row, so that shrinking stops while
/// the race is still likely.
const FAILURES_IN_A_ROW: usize = 3;
/// The most attempts that share the slow steps of one wave.
const ATTEMPTS_AHEAD_MAX: usize = 12;
/// The most waves in which the cause of a later crash is sought.
const PAST_WAVES_MAX: usize = 200;

pub(super) struct Runner<'a> {
    pub bed: &'a mut dyn Bed,
    observer: &'a mut dyn RawObserver,
    pub totals: Totals,
    /// The first failure of each finding.
    pub seen: Vec<Failed>,
    /// The waves whose data the stores may still have.
    past: Vec<(Vec<Sequence>, Vec<Trace>)>,
    /// The failure that is being shrunk.
    wanted: Option<Failed>,
    /// The next attempts of shrinking, and the results of those that have run ahead of their turn.
    upcoming: Vec<Sequence>,
    ahead: Vec<(Sequence, Vec<Failed>)>,
}

impl<'a> Runner<'a> {
    pub fn new(bed: &'a mut dyn Bed, observer: &'a mut dyn RawObserver) -> Self {
        let (totals, seen, upcoming, ahead) = Default::default();
        Self { bed, observer, totals, seen, past: Vec::new(), wanted: None, upcoming, ahead }
    }

    /// Counts the writes of a wave that has just been checked, unless it crashed a store.
    pub fn count_attempts(&mut self, wave: &[Sequence]) {
        let Some((_, traces)) = self.past.last().filter(|(last, _)| last == wave) else { return };
        for (sequence, trace) in wave.iter().zip(traces) {
            super::attempts::count(&mut self.totals.attempts, sequence, trace);
        }
    }

    /// Returns true if a sequence would probably spend a cluster on a crash that has been seen.
    pub(crate) fn would_crash_again(&self, sequence: &Sequence) -> bool {
        self.seen.iter().any(|it| it.warns_of(sequence))
            || known::risks(sequence).any(|bug| self.observer.has_seen(bug))
    }

    /// Makes the next wave begin on a new cluster.
    pub fn discard_data(&mut self) {
        self.bed.discard_data();
        self.past.clear();
    }

    /// Returns the failures of each sequence. With `lingers`, it also waits for a late crash.
    pub fn check(&mut self, wave: &[Sequence], lingers: bool) -> Result<Vec<Vec<Failed>>, Trouble> {
        let (traces, crash) = self.execute(wave, lingers)?;
        let mut all: Vec<_> =
            wave.iter().zip(&traces).map(|(it, trace)| Failed::all(it, trace)).collect();
        self.past.drain(..self.past.len().saturating_sub(PAST_WAVES_MAX));
        self.past.push((wave.into(), traces));
        if let Some(message) = crash {
            all[0].extend(self.blame(&message)?);
        }
        Ok(all)
    }

    /// Returns the traces, and the message of a store that crashed.
    fn execute(
        &mut self,
        wave: &[Sequence],
        lingers: bool,
    ) -> Result<(Vec<Trace>, Option<String>), Trouble> {
        let (mut traces, trouble) = self.bed.execute(wave, &|| self.observer.should_stop())?;
        Trace::note_ingestions(&mut traces);
        let (totals, count) = (&mut self.totals, wave.len() as u64);
        match trouble.or_else(|| lingers.then(|| self.bed.late_exit())?) {
            Some(Trouble::Crash(message)) => {
                (totals.episodes, totals.crashed) = (totals.episodes + 1, totals.crashed + 1);
                totals.requests += traces.iter().map(|it| it.calls.len() as u64).sum::<u64>();
                return Ok((traces, Some(message)));
            }
            Some(trouble) => {
                totals.incomplete += count;
                totals.trouble.get_or_insert_with(|| trouble.to_string());
            }
            None => count_effects(totals, wave, &traces),
        }
        Ok((traces, None))
    }

    /// Lists the steps of a replay that took no effect. A refusal may be the fix for a crash, but
    /// reads prove nothing if all writes were refused.
    fn note_untested(&mut self, Trace { calls, .. }: &Trace) {
        let is_void = |it: &Call| matches!(it.response, Response::Refused(_) | Response::Idle);
        for call in calls.iter().filter(|it| is_void(it)) {
            let why = if call.response == Response::Idle { "nothing to do" } else { "refused" };
            let name = format!("{} ({why})", call.verb.name());
            if !self.totals.untested.contains(&name) {
                self.totals.untested.push(name);
            }
        }
        let writes = || calls.iter().filter(|it| it.verb.is_write());
        let why = match (calls.iter().any(|it| it.verb.is_read()), writes().next()) {
            (false, None) => "a sequence neither reads nor writes",
            (true, Some(_)) if writes().all(is_void) => {
                "the store refused every write of a sequence"
            }
            _ => return,
        };
        self.totals.stopped_by = Some(why.into());
    }

    /// Finds the sequence that crashed a store: by a known cause, or else by running parts of the
    /// last waves again. Returns a failure for each crash that it met, even if that did not recur.
    fn blame(&mut self, message: &str) -> Failures<Self> {
        let past = std::mem::take(&mut self.past);
        let all = past.iter().rev().flat_map(|(wave, traces)| wave.iter().zip(traces));
        let suspects = all.map(|(it, trace)| Failed::by_crash(it, trace, message));
        // The request that makes a store panic waits longest for its exit.
        let likeliest =
            suspects.min_by_key(|it| (it.violation.known.is_none(), Reverse(it.waited_us())));
        let (Some(likeliest), [earlier @ .., (last, _)]) = (likeliest, &past[..]) else {
            return Ok(Vec::new());
        };
        let mut parts = Vec::new();
        if likeliest.violation.known.is_none()
            && !self.seen.iter().chain(&self.wanted).any(|it| it.is_like(&likeliest))
            && last.len() > 1
        {
            parts.push(std::slice::from_ref(&likeliest.sequence));
            parts.extend(last.chunks(last.len().div_ceil(2)));
            parts.extend(earlier.last().map(|it| &it.0[..]));
        }
        let mut found = Vec::new();
        for part in parts {
            if !self.should_stop() {
                self.past.clear();
                found.extend(self.check(part, true)?.concat());
            }
            if found.iter().any(|it| it.is_like(&likeliest)) {
                return Ok(found);
            }
        }
        found.push(likeliest);
        Ok(found)
    }
}

/// Counts a step only if a store accepted it or was seen to do its work, and a shared one once.
fn count_effects(totals: &mut Totals, wave: &[Sequence], traces: &[Trace]) {
    let mut add = |name: &str| *totals.events.entry(name.into()).or_default() += 1;
    for (at, (sequence, trace)) in wave.iter().zip(traces).enumerate() {
        for call in trace.calls.iter().filter(|it| at == 0 || !it.verb.is_shared()) {
            match call.response {
                Response::Refused(_) => add("refused"),
                Response::Idle | Response::Lost | Response::Hung | Response::Crashed(_) => {}
                Response::Unknown(_) => add("unknown outcomes"),
                _ => add(call.verb.name()),
            }
            call.errors.fates.iter().for_each(|_| add("injected errors"));
            if call.errors.pd_refuses {
                add("refusals by PD");
            }
            totals.requests += u64::from(!call.verb.is_shared());
        }
        if trace
            .calls
            .iter()
            .any(|it| matches!(&it.response, Response::Pairs(it) if !it.0.is_empty()))
        {
            add(&reading_episodes(sequence.setup.format));
        }
        if trace.calls.iter().any(|it| it.response == Response::Lost) {
            totals.abandoned += 1;
            totals
                .abandoned_because
                .get_or_insert_with(|| "the outcome of a write is unknown".into());
        } else {
            totals.episodes += 1;
        }
    }
}

/// The name under which the totals count the episodes of a format that read a value back.
pub(super) fn reading_episodes(format: Format) -> String {
    format!("episodes that read values under {}", format.name())
}

/// Returns how many of the last executions of a replayed sequence are waves of its copies.
fn replayed_waves(sequence: &Sequence) -> usize {
    let has_overlap = sequence.steps.iter().any(|step| step.during.is_some());
    // A change of settings spends the cluster, and its refusal could be the work of any copy.
    let changes_settings = sequence.steps.iter().any(|step| step.setup.is_some());
    // Copies would delay the work that such a read must outlast.
    let holds_read = sequence.steps.iter().any(has_lasting_read);
    if is_race(sequence) {
        REPLAYED_WAVES
    } else if has_overlap && !changes_settings && !holds_read {
        SLOW_REPLAYED_WAVES
    } else {
        0
    }
}

impl Bench for Runner<'_> {
    type Failure = Failed;
    type Trouble = Trouble;

    fn elapsed(&self) -> Duration {
        self.bed.elapsed()
    }

    fn should_stop(&self) -> bool {
        self.observer.should_stop()
    }

    fn has_example(&self, failure: &Failed) -> bool {
        failure.violation.known.is_some_and(|bug| self.observer.has_seen(bug))
    }

    fn replay(&mut self, sequence: &Sequence) -> Failures<Self> {
        self.discard_data();
        let mut left = if is_slow(sequence) { SLOW_REPLAYS_MAX } else { REPLAYS_MAX };
        let (mut first, mut overlaps, mut misses) = (None, Overlaps::new(sequence), 0);
        self.bed.hold_reads(false);
        loop {
            if self.should_stop() {
                return Err(Trouble::Other("it was interrupted".into()));
            }
            let copies = if left <= replayed_waves(sequence) { COPIES } else { 1 };
            let (mut traces, crash) = self.execute(&vec![sequence.clone(); copies], left == 1)?;
            let has_raced = traces.iter().filter(|it| overlaps.add(it)).count() > 0;
            let failed = traces.iter().position(|it| !Failed::all(sequence, it).is_empty());
            let trace = traces.swap_remove(failed.unwrap_or(0));
            let others = traces.iter().flat_map(|it| Failed::all(sequence, it));
            let mut failures: Vec<_> =
                Failed::all(sequence, &trace).into_iter().chain(others).collect();
            // A late crash cuts the next execution short, perhaps before the step that causes it.
            let whole = first.get_or_insert_with(|| trace.clone());
            failures.extend(crash.map(|it| Failed::by_crash(sequence, whole, &it)));
            if !has_raced && failures.is_empty() {
                self.bed.hold_reads(true);
                misses += 1;
            }
            if has_raced || !is_slow(sequence) || misses > MISSES_MAX {
                left -= 1;
            }
            if left == 0 || !failures.is_empty() || self.totals.incomplete > 0 {
                self.observer.replayed(&rows::rows(sequence, &trace, None));
                if failures.is_empty() {
                    let why = overlaps.missed().filter(|_| self.totals.incomplete == 0);
                    self.totals.stopped_by = self.totals.stopped_by.take().or(why);
                    self.note_untested(&trace);
                }
                return Ok(failures);
            }
        }
    }

    fn foresee(&mut self, failure: &Failed, attempts: &dyn Fn() -> Vec<Sequence>) {
        self.wanted = Some(failure.clone());
        // A crash, or the refusal of a setting, could be the work of any sequence in a wave.
        let is_alone =
            failure.is_crash() || failure.sequence.steps.iter().any(|it| it.setup.is_some());
        self.upcoming =
            if is_slow(&failure.sequence) && !is_alone { attempts() } else { Vec::new() };
    }

    fn attempt(&mut self, sequence: &Sequence) -> Failures<Self> {
        if let Some(at) = self.ahead.iter().position(|it| it.0 == *sequence) {
            return Ok(self.ahead.swap_remove(at).1);
        }
        if self.wanted.as_ref().is_some_and(Failed::is_crash) {
            self.past.clear();
        }
        let others = self
            .upcoming
            .drain(..)
            .filter(|it| is_slow(it) && it != sequence && share_wave(it, sequence));
        let wave: Vec<_> =
            [sequence.clone()].into_iter().chain(others).take(ATTEMPTS_AHEAD_MAX).collect();
        let mut results = self.check(&wave, self.wanted.as_ref().is_some_and(Failed::is_crash))?;
        let mut failures = results.remove(0);
        let wanted = self.wanted.take();
        let is_wanted = |it: &Failed| wanted.as_ref().is_some_and(|wanted| it.is_like(wanted));
        if !results.is_empty() {
            failures
                .extend(results.iter_mut().flat_map(|it| it.extract_if(.., |it| !is_wanted(it))));
            self.ahead = wave.into_iter().skip(1).zip(results).collect();
        }
        for _ in 1..FAILURES_IN_A_ROW {
            if is_race(sequence) && failures.iter().any(|it| is_wanted(it) && !it.is_crash()) {
                failures.retain(|it| !is_wanted(it));
                failures.extend(self.check(std::slice::from_ref(sequence), false)?.remove(0));
            }
        }
        Ok(failures)
    }

    fn confirm(&mut self, _: &mut Failed, _: &mut Vec<Failed>) -> Result<bool, Trouble> {
        Ok(true)
    }

    fn found(&mut self, group: &Group<Failed>, is_new: bool) {
        self.seen.extend(is_new.then(|| group.failure.clone()));
        self.observer.found_raw(&RawFinding::of(group), is_new);
    }
}
