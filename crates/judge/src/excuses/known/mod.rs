//! What a history shows of known bugs: the circumstances of its run, and their mechanisms.

pub(crate) mod busy_store;
pub(crate) mod destroyed_peer;
#[cfg(test)]
pub(crate) mod feed_tests;
mod gets;
pub(crate) mod lagging_leader;
pub(crate) mod merged_gets;
mod raw_calls;
pub mod restores;
pub(crate) mod stock_scans;
#[cfg(test)]
pub(crate) mod tests;
pub(crate) mod vm_pause;

use crate::Verdict;
use evidence::{
    Header, Promise, Record,
    records::{
        audit::AuditRecord,
        observers::{RaftFaultsReport, ReadPathsReport},
    },
};
use findings::known::{self, Build, Circumstances, Need, Withdrawal};

/// The number of clients that it takes to make TiKV merge gets.
const MERGING_CLIENTS_MIN: u64 = 64;

impl Verdict {
    /// The assessment in which the findings of these registered bugs count as new.
    #[must_use]
    pub fn without(mut self, fixed: &[String], why: Withdrawal) -> Self {
        let is_fixed = |bug: &Option<String>| bug.as_ref().is_some_and(|it| fixed.contains(it));
        if !self.findings.iter().any(|it| is_fixed(&it.known)) {
            return self;
        }
        known::withdraw(&mut self.findings, fixed, why);
        for report in self.reports.interleavings.iter_mut().flat_map(|it| &mut it.findings) {
            report.known.take_if(|bug| fixed.contains(bug));
        }
        self.concluded()
    }

    /// What matchers need to know of this run, except for its client.
    pub fn circumstances(&self) -> Circumstances {
        // The registry knows a power failure that reaches PD by this name, also if it was aimed.
        let name = |it: &crate::measurements::faults_seen::FaultSeen| match it.requested() {
            Some(fault) if fault.is(plan::Verb::PowerFailure, plan::Who::All) => {
                "power-failure".into()
            }
            _ => it.name.clone(),
        };
        let servers = self.setup.versions.iter();
        let servers = servers.map(|own| Build::new(&own.component, &own.version, &own.commit));
        let library =
            self.reports.interleavings.iter().filter_map(|search| search.totals.library.as_ref());
        let library = library.map(|(name, version)| Build::new(name, version, ""));
        let faults = self.nemesis.faults.iter().map(|fault| &fault.seen);
        let of_pd = faults.filter(|seen| seen.requested().is_some_and(|it| unsettles_pd(&it)));
        Circumstances {
            builds: servers.chain(library).collect(),
            pd_fault_ns: of_pd.map(|seen| seen.begin_ns).min(),
            faults: self
                .nemesis
                .faults
                .iter()
                .map(|fault| (name(&fault.seen), fault.seen.begin_ns))
                .collect(),
            ..Circumstances::default()
        }
    }
}

fn unsettles_pd(fault: &nemesis::Fault) -> bool {
    fault.impairs_pd()
        || fault.action == plan::Verb::TransferPdLeader
        || fault.is(plan::Verb::PowerFailure, plan::Who::All)
}

pub(crate) fn circumstances(header: &Header, measured: &Verdict) -> Circumstances {
    let mut run = measured.circumstances();
    run.client = header.client.as_str().unwrap_or_default().into();
    run.had = needs_met(header, measured);
    run.switched_off = header.switched_off.get().cloned().unwrap_or_default();
    run
}

/// Returns the needs of known bugs that a run met, apart from its faults and settings.
fn needs_met(header: &Header, measured: &Verdict) -> Vec<Need<'static>> {
    let totals = measured.reports.interleavings.as_ref().map(|search| &search.totals);
    let has_subscribed = totals.is_some_and(|totals| totals.events.contains_key("subscriptions"));
    // These move leaders without a fault of their own. A round inherits the faults of earlier ones.
    let moves_leaders = totals.is_some()
        || header.promises(RaftFaultsReport::PROMISE)
        || header.promises(AuditRecord::PROMISE);
    let all = [
        (Need::ReplicaReads, header.promises(Promise::FOLLOWER_READS)),
        (Need::ChangeFeed, header.promises(Promise::CHANGE_FEED) || has_subscribed),
        (Need::LeaderTransfer, moves_leaders),
        (Need::MergedGets, merges_gets(header, measured)),
        (Need::PdElection, header.promises(Promise::ADMIN_SEARCH)),
    ];
    all.into_iter().filter_map(|(need, is_met)| is_met.then_some(need)).collect()
}

/// Returns true if a run may have a known bug that only its operations tell from others.
pub(crate) fn needs_operations(header: &Header) -> bool {
    header.promises(Promise::FOLLOWER_READS)
        || header.promises(ReadPathsReport::PROMISE)
        || has_merging_load(header)
}

/// A history cannot show which gets were merged, so only a run that was made for it counts.
fn merges_gets(header: &Header, measured: &Verdict) -> bool {
    may_merge_gets(header, measured)
        && measured.cluster.modes.iter().any(|it| it.name == "--transport batch")
}

/// The part of that which is known before the run has ended.
pub(crate) fn may_merge_gets(header: &Header, measured: &Verdict) -> bool {
    has_merging_load(header)
        && !measured.setup.versions.is_empty()
        && measured
            .nemesis
            .faults
            .iter()
            .all(|it| it.seen.requested().is_some_and(|it| it.is_stall()))
}

fn has_merging_load(header: &Header) -> bool {
    header.commits_early() == Some(true) && header.concurrency.get() >= Some(&MERGING_CLIENTS_MIN)
}
