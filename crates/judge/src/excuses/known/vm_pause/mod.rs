//! Tells the bug `lease-after-vm-pause` from other wrong reads.
//!
//! A resumed store still holds what was left of its lease, and serves its data as they were when it
//! was paused. So its reads in that time may miss the writes since the pause, and nothing else. The
//! bug is the cause only if the whole history is valid once that is allowed for.
//!
//! ```text
//! old leader   ── paused ═══════════════════ resumed ┄┄ lease ┄┄┤
//! successor                 ├─ put x=1 ─┤
//! client          ┊◄ ─ ─ ─ ─ ─ ─ ─ ─ ─ ─ ─ ├─ get: 0 ─┤
//! ```
//!
//! Only the direct client records the store that served a read. For others, the times decide.

#[cfg(test)]
pub(crate) mod tests;

use super::{
    gets::{self, Version},
    lagging_leader,
    raw_calls::{self, Times, check_with},
};
use crate::{OPERATIONS, measurements::faults_seen::FaultSeen};
use checker::{Options, Validity};
use evidence::records::membership::MembershipRecord;
use findings::{Finding, Kind};
use histories::{Answer, Attempt, Event, FaultStep};
use plan::Verb;

pub(crate) const BUG: &str = "lease-after-vm-pause";

/// A pause that a store's clock did not notice.
struct Pause {
    store: u64,
    paused_ns: u64,
    resumed_ns: u64,
    /// When its lease has ended at the latest.
    expired_ns: u64,
}

pub(crate) fn is_vm_pause(fault: &FaultSeen) -> bool {
    fault.requested().is_some_and(|it| it.action == Verb::PauseVm)
}

/// Returns true for the findings that a missed write can become.
pub(crate) fn is_candidate(finding: &Finding) -> bool {
    matches!(finding.kind, Kind::Isolation | Kind::Invariant)
        || finding.check == OPERATIONS && lagging_leader::EFFECTS.contains(&finding.kind)
}

/// Checks what these pauses leave unexplained. Returns `None` if they explain nothing.
pub(crate) fn check_rest(
    mut events: Vec<Event>,
    faults: &[&FaultSeen],
    options: &Options,
) -> Option<Validity> {
    let lease_ms = events.iter().find_map(|event| match evidence::read(event.borrowed()) {
        Ok(Some(MembershipRecord::Setup { lease_ms, .. })) => lease_ms,
        _ => None,
    })?;
    let confirmed = faults.iter().filter(|fault| fault.confirmed);
    let pauses: Vec<Pause> = confirmed.filter_map(|fault| Pause::of(fault, lease_ms)).collect();
    let (reads, gets) = (backdated_reads(&events, &pauses), stale_gets(&events, &pauses));
    if reads.is_empty() && gets.is_empty() {
        return None;
    }
    gets::remove(&mut events, gets);
    check_with(events, reads, options)
}

impl Pause {
    fn of(fault: &FaultSeen, lease_ms: u64) -> Option<Self> {
        let step = |wanted: FaultStep| fault.steps.iter().find(|step| step.f == wanted);
        let (paused, resumed) = (step(FaultStep::Pause)?, step(FaultStep::Resume)?);
        Some(Self {
            store: *paused.stores.first()?,
            paused_ns: paused.at_ns,
            resumed_ns: resumed.at_ns,
            expired_ns: resumed.at_ns.saturating_add(lease_ms.saturating_mul(1_000_000)),
        })
    }

    /// Returns true if the store can have served an operation under the rest of its lease.
    fn served(&self, invoked_ns: u64, completion: &Event) -> bool {
        let meets_lease = |from_ns, to_ns| from_ns <= self.expired_ns && to_ns >= self.resumed_ns;
        let is_its_response = |attempt: &Attempt| {
            attempt.store == Some(self.store)
                && attempt.error.is_none()
                && meets_lease(attempt.begin_ns, attempt.end_ns)
        };
        if completion.attempts.iter().all(|attempt| attempt.store.is_none()) {
            meets_lease(invoked_ns, completion.time_ns)
        } else {
            completion.attempts.iter().any(is_its_response)
        }
    }
}

/// Lets the raw reads of a resumed store begin with its pause. A CAS that does not swap only reads.
fn backdated_reads(events: &[Event], pauses: &[Pause]) -> Times {
    let backdated = |call: raw_calls::Call<'_>| {
        let answer = call.answer?;
        if !call.operation.is_read() && !matches!(answer, Answer::Cas { swapped: false, .. })
            || matches!(answer, Answer::Committed(_))
        {
            return None;
        }
        let pause = pauses.iter().find(|it| it.served(call.invoked_ns, &events[call.events[1]]))?;
        Some((call.events, [pause.paused_ns.min(call.invoked_ns), call.completed_ns]))
    };
    raw_calls::calls(events, false).into_iter().filter_map(backdated).collect()
}

/// The events and steps of the transactional gets that missed commits since the pause, and no others.
fn stale_gets(events: &[Event], pauses: &[Pause]) -> Vec<(usize, usize)> {
    let calls = gets::calls(events);
    let versions = gets::versions(&calls);
    let mut stale = Vec::new();
    for call in &calls {
        let completion = &events[call.events[1]];
        let Some(pause) = pauses.iter().find(|it| it.served(call.invoked_ns, completion)) else {
            continue;
        };
        let follows_pause = |version: &Version<'_>| version.visible_ns >= pause.paused_ns;
        for (step, key, ts, value) in call.gets() {
            let all = versions.get(key).map_or(&[][..], Vec::as_slice);
            let missed = gets::missed(all, ts, value).unwrap_or_default();
            if !missed.is_empty() && missed.iter().all(follows_pause) {
                stale.extend(call.events.map(|event| (event, step)));
            }
        }
    }
    stale
}
