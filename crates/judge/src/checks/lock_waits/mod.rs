//! Checks what TiKV promises about waiting for locks, from the requests that clients recorded.
//!
//! - A store that serves a key also ends each wait for it (`overdue`).
//! - A reported deadlock needs a cycle of waits (`deadlocks`).
//! - The release of a lock wakes a waiter (`sleepers`).
//! - A lock manager that does not respond while its store does has hung (`overdue`).
//!
//! A request is judged once all that were open beside it have ended, and forgotten soon after. So
//! memory does not grow with the length of a run.

mod deadlocks;
mod overdue;
mod recent;
mod report;
mod sleepers;
#[cfg(test)]
pub(crate) mod tests;

pub use report::{LockWaits, NAME};

use crate::{
    checks::{
        check::{Check, Outcome, SoFar, announced, missing},
        claim::{Claim, Premise},
        facts::Facts,
    },
    measurements::traffic::Window,
    reading::EventReader,
};
use evidence::{Header, MalformedRecord, Record, quoted};
use findings::Finding;
use histories::{Attempt, EventRef};
use recent::Recent;
use std::collections::BTreeMap;
use transactions::evidence::{Hang, KEPT_OPEN_MS, LockRecord, Release, Wait, WaitEnd};

const MS: u64 = 1_000_000;
/// Every request that was sent this long ago is in the history.
const SETTLED_NS: u64 = (KEPT_OPEN_MS + 4_000) * MS;
const JUDGED_EVERY_NS: u64 = SETTLED_NS / 2;
/// The number of findings with one name that are kept.
const FINDINGS_MAX: usize = 3;
/// The number of suspects that are kept until the run's faults are known.
const SUSPECTS_MAX: usize = 1_000;
/// A fault can delay messages or move leaders for this long after it was healed.
const AFTERMATH_NS: u64 = 3_000 * MS;

/// The result for one request.
enum Judged {
    Correct,
    /// The evidence does not suffice.
    Unchecked,
    Suspect(Suspect),
    Wrong(Box<Finding>),
}

/// What TiKV should not do. Without a finding, or close to a fault, it is only a warning.
struct Suspect {
    name: &'static str,
    example: String,
    /// The finding, if only a fault in this time could explain it.
    proof: Option<(Box<Finding>, Window)>,
}

struct Warning {
    times: u64,
    first: String,
}

#[derive(Default)]
pub(crate) struct LockWaitCheck {
    waits: Vec<Wait>,
    releases: Vec<Release>,
    /// The requests that ended before this time have been judged.
    judged_ns: u64,
    /// The newest transaction of which a request was forgotten.
    forgotten_ts: u64,
    is_complete: bool,
    hang: Option<Hang>,
    unwatched: Option<String>,
    claims: Vec<(Finding, Window)>,
    suspects: Vec<Suspect>,
    warnings: BTreeMap<&'static str, Warning>,
    counts: BTreeMap<&'static str, u64>,
}

impl LockWaitCheck {
    /// Judges the requests that ended before a time.
    fn judge(&mut self, until_ns: u64) {
        let recent = Recent::new(&self.waits, &self.releases, self.forgotten_ts);
        let due = self.judged_ns..until_ns;
        for wait in self.waits.iter().filter(|it| due.contains(&it.request.ended_ns)) {
            let (counted_as, judged) = match &wait.end {
                // The hang is the one finding for its store.
                _ if self.hang.is_some_and(|it| overdue::follows(it, wait)) => continue,
                _ if overdue::is_late(wait) => ("late", overdue::judge(wait, &recent)),
                WaitEnd::Deadlock(cycle) => ("deadlocks", deadlocks::judge(wait, cycle, &recent)),
                WaitEnd::Locked { .. } => ("expired", sleepers::judge(wait, &recent)),
                WaitEnd::Granted => ("granted", Judged::Correct),
                WaitEnd::Refused => ("refused", Judged::Correct),
                WaitEnd::Failed | WaitEnd::Open => continue,
            };
            let is_checked = !matches!(judged, Judged::Unchecked);
            *self.counts.entry(if is_checked { counted_as } else { "unchecked" }).or_default() += 1;
            match judged {
                Judged::Correct | Judged::Unchecked => {}
                Judged::Suspect(suspect) => {
                    if suspect.proof.is_some() && self.suspects.len() < SUSPECTS_MAX {
                        self.suspects.push(suspect);
                    } else {
                        warn(&mut self.warnings, suspect.name, suspect.example);
                    }
                }
                Judged::Wrong(finding) => {
                    let (begin_ns, end_ns) = (wait.request.sent_ns, wait.request.ended_ns);
                    claim(&mut self.claims, *finding, Window { begin_ns, end_ns });
                }
            }
        }
        self.judged_ns = until_ns;
    }

    /// Makes a finding of each suspect that no fault can explain, and a warning of the others.
    fn decide_suspects(&mut self, facts: &Facts<'_>) {
        let is_calm = |window: &Window| {
            facts.nemesis.faults.iter().all(|fault| {
                fault.seen.begin_ns > window.end_ns
                    || fault.seen.settled_ns().saturating_add(AFTERMATH_NS) < window.begin_ns
            })
        };
        for Suspect { name, example, proof } in std::mem::take(&mut self.suspects) {
            match proof {
                Some((finding, window)) if is_calm(&window) => {
                    claim(&mut self.claims, *finding, window);
                }
                _ => warn(&mut self.warnings, name, example),
            }
        }
    }

    /// Forgets the requests that cannot have been open beside one that is still to be judged.
    fn forget(&mut self) {
        let since_ns = self.judged_ns.saturating_sub(SETTLED_NS);
        let old = self.waits.extract_if(.., |it| it.request.ended_ns < since_ns);
        self.forgotten_ts = old.map(|it| it.request.start_ts).fold(self.forgotten_ts, u64::max);
        self.releases.retain(|it| it.request.ended_ns >= since_ns);
    }
}

fn claim(claims: &mut Vec<(Finding, Window)>, finding: Finding, window: Window) {
    if claims.iter().filter(|(other, _)| other.name == finding.name).count() < FINDINGS_MAX {
        claims.push((finding, window));
    }
}

fn warn(warnings: &mut BTreeMap<&'static str, Warning>, name: &'static str, example: String) {
    warnings.entry(name).or_insert(Warning { times: 0, first: example }).times += 1;
}

impl EventReader for LockWaitCheck {
    fn reads_operations(&self) -> bool {
        false
    }

    fn observe(&mut self, event: EventRef<'_>, _: &[Attempt]) -> Result<(), MalformedRecord> {
        let Some(record) = evidence::read::<LockRecord>(event)? else {
            return Ok(());
        };
        self.waits.extend(record.waits);
        self.releases.extend(record.releases);
        self.is_complete |= record.is_last;
        self.hang = self.hang.or(record.hang);
        self.unwatched = self.unwatched.take().or(record.unwatched);
        let settled_ns = event.time_ns.saturating_sub(SETTLED_NS);
        // The cause of a hang is found from the requests around it.
        if self.hang.is_none() && settled_ns >= self.judged_ns.saturating_add(JUDGED_EVERY_NS) {
            self.judge(settled_ns);
            self.forget();
        }
        Ok(())
    }
}

impl Check for LockWaitCheck {
    type Report = Option<LockWaits>;

    fn name(&self) -> &'static str {
        NAME
    }

    fn obliged(&self, header: &Header) -> Option<&'static str> {
        announced(header, LockRecord::PROMISE, "requests for locks")
    }

    fn so_far(&mut self) -> Option<SoFar<Self>> {
        Some(SoFar::Findings(self.claims.iter().map(|it| it.0.clone()).collect()))
    }

    fn finish(mut self, facts: &Facts<'_>) -> Outcome<Self::Report> {
        if self.obliged(facts.header).is_none() && self.waits.is_empty() && self.hang.is_none() {
            return Outcome::default();
        }
        let mut outcome = Outcome::default();
        if self.is_complete {
            self.judge(u64::MAX);
        } else {
            outcome.findings.push(missing("the record of the requests for locks is cut short"));
        }
        self.decide_suspects(facts);
        if let Some(why) = &self.unwatched {
            let sentence = format!("no lock manager was watched for a hang: {}", quoted(why));
            outcome.findings.push(missing(sentence));
        }
        let recent = Recent::new(&self.waits, &self.releases, self.forgotten_ts);
        outcome.findings.extend(self.hang.map(|it| overdue::of_hang(it, &recent)));
        let if_awake = |(finding, window)| Claim::new(finding, [Premise::Awake(window)]);
        outcome.claims = self.claims.into_iter().map(if_awake).collect();
        let mut report = LockWaits { warnings: Vec::new(), hang: self.hang };
        for (name, Warning { times, first }) in self.warnings {
            outcome.warnings.push(report.warn(name, times, &first));
        }
        for (name, count) in self.counts {
            outcome = outcome.covering(name, count);
        }
        outcome.with_report(Some(report))
    }
}

/// A time on the history's clock.
fn at(ns: u64) -> String {
    format!("{:.3} s", ns as f64 / 1e9)
}
