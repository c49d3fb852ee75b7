//! The audit: a healed cluster must come to rest, and keep the data of earlier rounds.
//!
//! In: the events of `evidence::records::audit`. Out: findings, and an [`Audit`] for the summary.
//!
//! - No discrepancy fails a run unless TiKV guarantees its end, and it outlasted its bound unchanged.
//! - No discrepancy is a finding unless the header requires the audit, as that of a round does.
//! - A failed snapshot is a finding in any run.

pub(crate) mod known_snapshots;
mod report;
mod snapshots;
#[cfg(test)]
pub(crate) mod tests;

pub use report::Audit;

use crate::{
    checks::{
        check::{Check, Outcome, announced, missing, stall, vacuous, violation},
        claim::{Claim, Premise},
        deleted_keys::cause_of_return,
        facts::Facts,
        progress::LIVENESS,
    },
    reading::EventReader,
};
use evidence::{
    Header, MalformedRecord, Promise, Record,
    audit_limits::Limit,
    quoted,
    records::audit::{AuditRecord, Change, Flaw, Lasting, NAME, Part, Report, Seen, Timers},
};
use findings::{Finding, Kind, Subject, excuse::Ground};
use histories::{Attempt, EventRef, WhatRef};
use snapshots::Snapshots;
use text::words::seconds;

const NS_PER_MS: u64 = 1_000_000;

#[derive(Debug, Default)]
pub(crate) struct AuditCheck {
    timers: Option<Box<Timers>>,
    began_ns: u64,
    reports: Vec<Recorded>,
    snapshots: Snapshots,
    unread_log: Option<String>,
    is_unsupported: bool,
}

#[derive(Debug)]
struct Recorded {
    report: Report,
    at_ns: u64,
}

impl EventReader for AuditCheck {
    fn reads_operations(&self) -> bool {
        false
    }

    fn observe(&mut self, event: EventRef<'_>, _: &[Attempt]) -> Result<(), MalformedRecord> {
        if let WhatRef::FaultInvoke(step) | WhatRef::FaultComplete(step) = event.what {
            self.snapshots.observe_fault(step);
        }
        if let Some(record) = evidence::read(event)? {
            let at_ns = event.time_ns;
            match record {
                AuditRecord::Timers(timers) => (self.timers, self.began_ns) = (Some(timers), at_ns),
                AuditRecord::Report(report) => self.reports.push(Recorded { report, at_ns }),
                AuditRecord::FailedSnapshot(failed) => self.snapshots.add(failed, at_ns),
                AuditRecord::UnreadLog(why) => self.unread_log = Some(why),
                AuditRecord::Unsupported(_) => self.is_unsupported = true,
            }
        }
        Ok(())
    }
}

impl Check for AuditCheck {
    type Report = Option<Audit>;

    fn name(&self) -> &'static str {
        NAME
    }

    fn obliged(&self, header: &Header) -> Option<&'static str> {
        announced(header, AuditRecord::PROMISE, "the results of the audit")
            .filter(|_| !self.is_unsupported)
    }

    fn finish(self, facts: &Facts<'_>) -> Outcome<Self::Report> {
        let (mut outcome, mut audit) = self.check_parts(facts);
        if let Some(why) = &self.unread_log {
            let sentence = format!("a log was not searched for failed snapshots: {}", quoted(why));
            outcome.claims.push(gap(sentence));
        }
        self.snapshots.finish(&mut outcome, &mut audit);
        outcome.with_report(audit)
    }
}

impl AuditCheck {
    fn check_parts(&self, facts: &Facts<'_>) -> (Outcome, Option<Audit>) {
        let is_required = self.obliged(facts.header).is_some();
        let Some(timers) = &self.timers else {
            let lack = || gap("the history lacks the results of the audit".into());
            return (Outcome::claiming(is_required.then(lack)), None);
        };
        let (mut audit, mut outcome) = (Audit::default(), Outcome::default());
        for recorded in &self.reports {
            audit.took_ms = recorded.at_ns.saturating_sub(self.began_ns) / NS_PER_MS;
            let (Report { part, seen, .. }, name) = (&recorded.report, recorded.report.part.name());
            if let Seen::Polled { left, .. } = seen {
                audit
                    .stale_stores
                    .extend(left.iter().filter_map(|it| it.discrepancy.stale_store()));
            }
            match seen {
                Seen::Polled { count, left } if left.is_empty() => {
                    audit.passed.insert(*part, *count);
                }
                Seen::Compared { count, changes } if changes.iter().all(Change::is_expiry) => {
                    audit.passed.insert(*part, *count);
                }
                Seen::Polled { left, .. } if is_required => {
                    audit.has_discrepancy = true;
                    let limit = |it: &Lasting| timers.limit(it.discrepancy.flaw);
                    let has_failed = left.iter().any(|it| limit(it).is_violated_by(it));
                    for it in left {
                        match recorded.claim(it, &limit(it), has_failed) {
                            Some(mut claim) => {
                                self.snapshots.trace(&it.discrepancy, &mut claim.finding);
                                outcome.claims.push(claim);
                            }
                            None => outcome.warnings.push(audit.warn(name, &recorded.warning(it))),
                        }
                    }
                }
                Seen::Polled { left, .. } => {
                    let first = &left[0].discrepancy.sentence;
                    audit.notes.push(format!("{name} not yet at rest: {first}"));
                }
                Seen::Compared { changes, .. } => {
                    audit.has_discrepancy = true;
                    let wrong = changes.iter().filter(|it| !it.is_expiry());
                    outcome
                        .findings
                        .extend(wrong.map(|it| changed(it, facts.header).at(Some(recorded.at_ns))));
                }
                Seen::Unchecked(why) if is_required => {
                    let mut claim = gap(format!("the audit has no result for {name}: {why}"));
                    claim.premises.extend(recorded.doubt());
                    outcome.claims.push(claim);
                }
                Seen::Skipped(why) | Seen::Unchecked(why) => {
                    audit.notes.push(format!("{name} not tested: {why}"));
                }
            }
            if let Seen::Polled { count, .. } | Seen::Compared { count, .. } = seen {
                outcome = outcome.covering(name, *count);
            }
        }
        let is_absent = |part: &Part| self.reports.iter().all(|it| it.report.part != *part);
        let has_orders = facts.header.promises(Promise::ADMIN_SEARCH);
        let parts: &[Part] = if has_orders { &Part::ORDERS } else { &Part::ALL };
        if let Some(part) = parts.iter().copied().find(is_absent).filter(|_| is_required) {
            outcome.claims.push(gap(format!("the history lacks the audit of {}", part.name())));
        }
        (outcome, Some(audit))
    }
}

impl Recorded {
    /// Returns `None` if TiKV does not guarantee that the discrepancy ends. The polling of a part
    /// ends as soon as it `has_failed`, which leaves its other discrepancies too little time.
    fn claim(&self, it: &Lasting, limit: &Limit, has_failed: bool) -> Option<Claim> {
        let (name, bound) = (self.report.part.name(), &limit.bound);
        if !limit.is_guaranteed {
            return None;
        }
        if !limit.is_violated_by(it) && has_failed {
            let sentence = format!("the audit ended before the bound of {name}: {}", described(it));
            return Some(vacuous(sentence).into());
        }
        if !limit.is_violated_by(it) {
            return Some(self.unrest(it));
        }
        let mut finding = stall(Kind::Stall, name, described(it))
            .about(it.discrepancy.region.map(Subject::Region))
            .at(Some(self.at_ns))
            .shown_by(vec![format!("bound: {} = {}", seconds(bound.ms), bound.derivation)]);
        finding.cause =
            (it.discrepancy.flaw == Flaw::OverlappedRollback).then(|| "overlapped-rollback".into());
        let premises = [
            Premise::ServersUp { at_ns: self.at_ns },
            Premise::waited(it.lasted_ms.saturating_mul(NS_PER_MS), self.at_ns),
        ];
        Some(Claim::new(finding, premises.into_iter().chain(self.doubt())))
    }

    /// A discrepancy that kept changing proves no stall, but a longer run would not have helped.
    fn unrest(&self, it: &Lasting) -> Claim {
        let name = self.report.part.name();
        let sentence = format!("the audit's {name} never came to rest: {}", described(it));
        let finding = Finding::new(Kind::Inconclusive, "not at rest", sentence)
            .distinguished_by(name)
            .about(it.discrepancy.region.map(Subject::Region))
            .at(Some(self.at_ns));
        let premises = [Premise::FullLength, Premise::ServersUp { at_ns: self.at_ns }];
        Claim::new(finding, premises.into_iter().chain(self.doubt()))
    }

    fn warning(&self, it: &Lasting) -> String {
        let doubt = self.report.doubt.as_ref().map(|why| format!(", but {why}"));
        described(it) + &doubt.unwrap_or_default()
    }

    fn doubt(&self) -> Option<Premise> {
        self.report.doubt.as_ref().map(|why| Premise::Refuted(Ground::Conditions.doubts(why)))
    }
}

fn described(it: &Lasting) -> String {
    format!("{} (unchanged for {})", it.discrepancy.sentence, seconds(it.lasted_ms))
}

/// Missing evidence. Only a cluster that serves with all its servers can be audited.
fn gap(sentence: String) -> Claim {
    let stalled = |it: &Finding| it.check == LIVENESS && it.kind != Kind::Vacuous;
    let premises =
        [Premise::Healthy, Premise::ServersUp { at_ns: u64::MAX }, Premise::NoFinding(stalled)];
    Claim::new(missing(sentence), premises)
}

fn changed(Change { key, is_raw, before, after, .. }: &Change, header: &Header) -> Finding {
    let cause = cause_of_return(header).filter(|_| before.is_none() && !is_raw);
    let name = match (before, after) {
        (Some(_), None) => "lost key",
        (None, _) => "resurrected key",
        (Some(_), Some(_)) => "altered key",
    };
    let [before, after] =
        [before, after].map(|it| it.as_ref().map_or("absent".into(), |it| format!("{it:?}")));
    let sentence = format!(
        "the {} key {key} of an earlier round was {before} before the faults and {after} after \
         them, although no client wrote it",
        if *is_raw { "raw" } else { "transactional" }
    );
    Finding { cause, ..violation(name, sentence) }
}
