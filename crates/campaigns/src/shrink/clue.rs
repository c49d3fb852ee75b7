//! Where in its schedule a run first failed, according to its verdict.

use checker::FindingRole;
use explain::{Trigger, bug::Lead};
use findings::Failure;
use judge::Verdict;
use plan::{Plan, config::bounds::WEEK_MS};
use serde::{Deserialize, Serialize};

/// The first violation of a run, in relation to its faults.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case", deny_unknown_fields)]
pub struct Clue {
    /// The time of the violation, on the schedule's clock.
    pub at_ms: u32,
    /// The actual length of each fault that had begun by then.
    pub(crate) lengths_ms: Vec<u32>,
    /// The time since the last of them had ended; 0 if one was active.
    pub quiet_ms: u32,
    /// The first fault that ended after the write that a read missed. With many keys, a lost write
    /// is noticed many faults later.
    pub(crate) after_write: Option<usize>,
    /// The event that the evidence points to, and all that came shortly before the violation.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(crate) trigger: Option<Trigger>,
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub(crate) preceded_by: Vec<Trigger>,
}

impl Clue {
    /// Returns the clue of a plan's run, unless nothing says when it failed.
    pub fn of(plan: &Plan, run: &Verdict, wanted: &Failure) -> Option<Self> {
        if !plan.traits().has_schedule || plan.branch.is_some() {
            return None;
        }
        let faults = || {
            let all = run.nemesis.faults.iter().map(|it| &it.seen);
            all.filter(|it| it.fault < plan.faults.len() as u64)
        };
        // A history's clock starts before the keys are loaded, and the schedule's afterwards.
        let origin_ns = faults().next().map_or(0, |first| {
            first.begin_ns.saturating_sub(plan.faults[first.fault as usize].begin_ms * 1_000_000)
        });
        let stopped = run.workload.ended_early.filter(|_| crate::replay::failed_fast(run));
        let stopped = stopped.map(|it| origin_ns + it.after_ms.min(WEEK_MS) * 1_000_000);
        let (at_ns, written_ns) = first_violation(run, wanted).or(stopped.map(|it| (it, None)))?;
        let begun = || faults().filter(|it| it.begin_ns <= at_ns);
        let mut lengths_ms = vec![0; begun().map(|it| it.fault as usize + 1).max().unwrap_or(0)];
        for it in begun() {
            lengths_ms[it.fault as usize] = ms_between(it.begin_ns, it.end_ns);
        }
        // A fault that spans the run points at no part of it.
        let brief = || begun().filter(|it| it.requested().is_none_or(|it| !it.is_background()));
        let after_write = written_ns.and_then(|at_ns| brief().find(|it| it.end_ns >= at_ns));
        let mut own = run.findings.iter().filter(|finding| wanted.recurs_as(finding, &[]));
        let explanation = own.find_map(|finding| run.explanation_of(finding));
        let lead = explanation.as_ref().map_or_default(Lead::of);
        Some(Self {
            trigger: lead.blamed,
            preceded_by: lead.preceded_by,
            at_ms: ms_between(origin_ns, at_ns),
            lengths_ms,
            quiet_ms: brief().map(|it| ms_between(it.end_ns, at_ns)).min().unwrap_or(0),
            after_write: after_write.map(|it| it.fault as usize),
        })
    }
}

fn ms_between(from_ns: u64, to_ns: u64) -> u32 {
    (to_ns.saturating_sub(from_ns) / 1_000_000).min(WEEK_MS) as u32
}

/// Returns when the failure first showed, and when the write that it concerns was made.
fn first_violation(run: &Verdict, wanted: &Failure) -> Option<(u64, Option<u64>)> {
    let findings = run.findings.iter().filter(|finding| wanted.recurs_as(finding, &[]));
    let (of_operations, others): (Vec<_>, Vec<_>) =
        findings.partition(|it| it.check == judge::OPERATIONS);
    // The response counts, because a request may have waited through a whole fault.
    let of_keys = run.checked.findings.iter().map(|it| {
        let end = |role| it.participant(role).map(|it| it.finish_ns.unwrap_or(it.invoke_ns));
        let written = end(FindingRole::NewerWrite).or(end(FindingRole::FailedWrite));
        (end(FindingRole::Observer).unwrap_or(it.invoke_ns), written)
    });
    let of_transactions = run
        .evidence
        .transactions
        .iter()
        .filter_map(|it| Some((it.transactions.iter().map(|it| it.invoke_ns).max()?, None)));
    let time = |it: &&findings::Finding| Some((it.at_ns?, None));
    let detailed = of_keys.chain(of_transactions).min().filter(|_| !of_operations.is_empty());
    let first = detailed.or_else(|| of_operations.iter().filter_map(time).min());
    others.iter().filter_map(time).chain(first).min()
}
