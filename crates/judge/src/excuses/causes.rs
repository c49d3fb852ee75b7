//! Traces findings to their causes, and lets the registry excuse those of known bugs.
//!
//! One finding of wrong operations stands for many. So a bug is its cause only if the whole history
//! is valid once the bug's mechanism is allowed for.

use super::Stage;
use crate::{
    OPERATIONS, Verdict,
    checks::guarantees::client_calls,
    excuses::known::{
        circumstances, destroyed_peer, lagging_leader, may_merge_gets, merged_gets, restores,
        stock_scans, vm_pause,
    },
};
use checker::{AnomalyKind, Options, Validity};
use evidence::{
    Header, Promise, Record, known_bugs::DESTROY_RACE, records::observers::ReadPathsReport,
};
use findings::{
    Finding, Kind,
    known::{self, Need, REGISTRY},
    signature,
};
use histories::Event;
use std::cell::LazyCell;

/// This bug's wrong data is a safe-ts, which no transaction of a history returns.
const WITHOUT_WRONG_READS: &str = "foreign-rollback";

/// The operations of a run, for the bugs that are recognised by them.
pub(crate) struct Operations<'a> {
    /// Reads them again, if that is possible.
    pub events: &'a dyn Fn() -> Option<Vec<Event>>,
    pub options: &'a Options,
    /// True while the run goes on. A bug is then the cause until the history rules it out.
    pub is_growing: bool,
}

/// Marks the findings that a registered bug excuses.
pub(super) fn mark(stage: &Stage<'_>, operations: &Operations<'_>, verdict: &mut Verdict) {
    let mut run = circumstances(stage.header, verdict);
    if operations.is_growing && may_merge_gets(stage.header, verdict) {
        run.had.push(Need::MergedGets);
    }
    trace_crashes(&mut verdict.findings);
    for index in 0..verdict.findings.len() {
        let finding = &verdict.findings[index];
        if finding.kind == Kind::Crash
            && finding
                .detail()
                .is_some_and(|signature| destroyed_peer::explains(verdict, signature))
        {
            verdict.findings[index].cause = Some(DESTROY_RACE.into());
        }
    }
    trace_replayed(verdict);
    crate::excuses::known::busy_store::trace(verdict);
    if run.had.contains(&Need::MergedGets) {
        operations.trace_merged_gets(&mut verdict.findings);
    }
    // This bug is known only in its reproducer, so it never keeps a run going.
    if run.client == stock_scans::CLIENT && !operations.is_growing {
        operations.trace_stock_scans(verdict);
    }
    if stage.header.promises(Promise::FOLLOWER_READS) {
        operations.trace_lagging_leader(&mut verdict.findings);
    }
    if stage.header.promises(ReadPathsReport::PROMISE) {
        operations.trace_restores(stage.header, &mut verdict.findings);
    }
    operations.trace_vm_pauses(verdict);
    known::mark(&mut verdict.findings, REGISTRY, &run);
    update_episodes(verdict);
}

impl Operations<'_> {
    /// Returns true if a bug is the cause, given the validity of what it leaves unexplained.
    fn is_cause(&self, rest: Option<Validity>) -> bool {
        rest == Some(Validity::Valid) || self.is_growing && rest != Some(Validity::Invalid)
    }

    fn trace_merged_gets(&self, findings: &mut [Finding]) {
        let rest = LazyCell::new(|| merged_gets::check_rest((self.events)()?, self.options));
        for finding in findings.iter_mut().filter(|it| merged_gets::is_candidate(it)) {
            let mut others = rest.iter().flat_map(|it| &it.anomalies);
            if self.is_cause(rest.as_ref().map(|it| it.validity)) {
                finding.cause = Some("merged-gets".into());
            } else if let Some(other) = others.find(|it| it.kind.to_string() == finding.name) {
                finding.sentence.clone_from(&other.counterexample.sentence);
            }
        }
    }

    fn trace_lagging_leader(&self, findings: &mut [Finding]) {
        let rest = LazyCell::new(|| {
            lagging_leader::check_rest(&(self.events)()?, self.options, self.is_growing)
        });
        for finding in findings.iter_mut().filter(|it| it.check == OPERATIONS) {
            if lagging_leader::EFFECTS.contains(&finding.kind) && self.is_cause(*rest) {
                finding.cause = Some("leader-read-behind-follower".into());
            }
        }
    }

    fn trace_vm_pauses(&self, Verdict { findings, nemesis, .. }: &mut Verdict) {
        let faults = nemesis.faults.iter().map(|fault| &fault.seen);
        let pauses: Vec<_> = faults.filter(|fault| vm_pause::is_vm_pause(fault)).collect();
        if pauses.is_empty() {
            return;
        }
        let rest = LazyCell::new(|| vm_pause::check_rest((self.events)()?, &pauses, self.options));
        for finding in findings.iter_mut().filter(|it| vm_pause::is_candidate(it)) {
            if self.is_cause(*rest) {
                finding.cause = Some(vm_pause::BUG.into());
            }
        }
    }

    fn trace_restores(&self, header: &Header, findings: &mut [Finding]) {
        let explained =
            LazyCell::new(|| restores::check_rest((self.events)()?, header, self.options));
        for finding in findings {
            if matches!(finding.kind, Kind::Isolation | Kind::Invariant)
                && let Some(explained) = &*explained
                && self.is_cause(Some(explained.rest))
            {
                finding.cause = Some(explained.bug.into());
                finding.evidence.extend_from_slice(&explained.evidence);
            }
        }
    }

    fn trace_stock_scans(&self, Verdict { findings, reports, .. }: &mut Verdict) {
        let scans = || reports.endless_calls.iter().filter(|calls| calls.is_scan);
        let rest = LazyCell::new(|| stock_scans::check_rest((self.events)()?, self.options));
        let misses_keys = findings.iter().any(|it| it.kind == Kind::MissingKey);
        for finding in findings {
            let is_effect = match finding.kind {
                Kind::OldValue | Kind::NoOrder => misses_keys && self.is_cause(*rest),
                Kind::Contradiction => self.is_cause(*rest),
                Kind::EndlessCalls => {
                    scans().any(|calls| finding.identity == client_calls::finding(calls).identity)
                }
                _ => false,
            };
            if is_effect {
                finding.cause = Some("tikv-client-scans".into());
            }
        }
    }
}

/// Gives the reports of episodes the excuses of their findings.
fn update_episodes(verdict: &mut Verdict) {
    let Some(reports) = verdict.reports.interleavings.as_mut().map(|it| &mut it.findings) else {
        return;
    };
    let of_episodes = verdict.findings.iter().filter(|it| it.kind == Kind::Episode);
    for (report, finding) in reports.iter_mut().zip(of_episodes) {
        report.known.clone_from(&finding.known);
        report.sentence.clone_from(&finding.sentence);
        let cause = finding.known.as_ref().or(finding.cause.as_ref());
        report.cause = cause.and_then(|name| known::named(name)).map(|bug| match finding.known {
            Some(_) => bug.cause.to_owned(),
            None => format!("As in {} ({}): {}", bug.name, bug.affected, bug.cause),
        });
    }
    reports.sort_by_key(|it| {
        (it.severity == episodes::Severity::Leak, it.known.is_some(), it.severity)
    });
}

/// A replay, unlike a search, also has its failed episodes in the history, where the checker finds
/// their wrong data again. If all of that is known, and one cause is in every episode, it explains
/// these too, unless they show a value that no outcome of a transaction could give.
fn trace_replayed(Verdict { findings, reports, .. }: &mut Verdict) {
    let Some(run) = reports.interleavings.as_ref().filter(|it| it.totals.situations == 0) else {
        return;
    };
    let wrong = run.findings.iter().filter(|it| it.severity == episodes::Severity::WrongData);
    let mut everywhere = wrong.clone().filter(|it| it.episodes == run.totals.episodes);
    if wrong.clone().all(|it| it.known.is_some())
        && let Some(cause) = everywhere.find(|it| it.known.as_deref() != Some(WITHOUT_WRONG_READS))
    {
        let unrelated =
            [AnomalyKind::Phantom, AnomalyKind::IntermediateRead, AnomalyKind::MalformedScan]
                .map(|it| it.to_string());
        let follows = |it: &Finding| it.kind == Kind::Isolation && !unrelated.contains(&it.name);
        for finding in findings.iter_mut().filter(|it| follows(it)) {
            finding.cause.clone_from(&cause.known);
        }
    }
}

/// A store that crashes in an episode is found twice: by the episode, which knows the cause, and by
/// its exit. This gives that cause to the exit with the same signature.
fn trace_crashes(findings: &mut [Finding]) {
    // Only the episodes that crashed have evidence here.
    let is_of_episode = |it: &&Finding| it.kind == Kind::Episode;
    let episodes: Vec<Finding> = findings.iter().filter(is_of_episode).cloned().collect();
    for exit in findings.iter_mut().filter(|it| it.kind == Kind::Crash) {
        let quotes = |it: &&Finding| {
            it.evidence.iter().any(|quote| Some(&*signature::of_quote(quote)) == exit.detail())
        };
        exit.cause = episodes.iter().find(quotes).and_then(|it| it.cause.clone());
    }
}
