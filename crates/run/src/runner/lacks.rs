//! Names what the servers' build lacks, before the clients start.
//!
//! In: the plan as it was asked for. Out: a line for each reason.
//! Each subject's own code asks [`UnderTest::lack_of`], and leaves itself out.

use crate::{
    observers::audit::is_audited,
    preflight::known_crashes::is_embedded,
    stage::transaction_features::{ignored_options, support},
};
use nemesis::{Pool, Verb};
use plan::{
    Plan,
    kind::{RAFT_FAULTS, RAW_SEQUENCES},
};
use targets::{servers::lacks::Subject, under_test::UnderTest};
use text::progress::Progress;

pub(crate) async fn announce(plan: &Plan, target: &UnderTest, progress: &Progress) {
    target.find_lacks(&plan.config, subjects(plan, target)).await;
    for same in target.lacks().chunk_by(|a, b| a.why == b.why) {
        let names: Vec<String> = same.iter().map(|it| it.subject.name()).collect();
        progress.line(&format!("not tested: {}: {}", names.join(", "), same[0].why));
    }
    let ignored: Vec<_> =
        ignored_options(plan, &target.builds()).iter().map(|it| it.name()).collect();
    if !ignored.is_empty() {
        let names = ignored.join(", ");
        progress
            .line(&format!("not tested: --txn-options {names}: the embedded cluster lacks that"));
    }
}

fn subjects(plan: &Plan, target: &UnderTest) -> Vec<Subject> {
    let (kind, is_round) = (plan.traits(), is_audited(plan) && plan.is_round());
    // Embedded stores that stand in for TiKV promise nothing that the audit checks.
    let audit = if is_embedded(&target.builds()) { Subject::Audit } else { Subject::AuditedCensus };
    let parts = [
        (Subject::Gc, kind.runs_workload() && plan.config.workload.transactions.gc),
        (Subject::EpisodeGc, kind.schedules_transactions),
        (Subject::SafeTs, kind.schedules_transactions),
        (Subject::RawSteps, kind.own_workload == RAW_SEQUENCES.own_workload),
        (audit, is_audited(plan)),
        (Subject::AuditedWatermark, is_audited(plan)),
        (Subject::AuditedRepair, is_round),
        (Subject::AuditedEviction, is_round),
        (Subject::Churn, plan.has_fault(|it| it.action == Verb::Churn)),
        (Subject::RegionChanges, !plan.faults.is_empty() || kind.flag == RAFT_FAULTS.flag),
    ];
    let parts = parts.into_iter().filter_map(|(subject, is_used)| is_used.then_some(subject));
    // A path that is newer than the stores is named with the release that it needs.
    let stores = support(&target.builds());
    // A stored episode needs only the calls that it makes, and names one that is missing.
    let paths =
        plan.config.workload.read_paths.iter().copied().filter(|_| !plan.replays_episodes());
    let paths = paths.filter(|it| plan::workload::read_paths::lacking(*it, &stores).is_none());
    let pools = Pool::ALL.into_iter().filter(|it| plan.may_stall(*it));
    parts.chain(paths.map(Subject::ReadPath)).chain(pools.map(Subject::Stalls)).collect()
}
