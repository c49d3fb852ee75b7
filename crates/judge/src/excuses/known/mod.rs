//! What a history shows of known bugs: the circumstances of its run, and their mechanisms.

pub(crate) mod busy_store;
pub(crate) mod destroyed_peer;
#[cfg(test)]
pub(crate) mod feed_tests;
mod gets;
pub(crate) mod lagging_leader;
pub(crate) mod merged_gets;
pub mod restores;
pub(crate) mod stock_scans;
#[cfg(test)]
pub(crate) mod tests;

pub use destroyed_peer::{DESTROY_RACE, removes_replicas};
pub use lagging_leader::FOLLOWER_READS;

use crate::{
    Verdict,
    records::{
        audit,
        observers::{CHANGE_FEED, RAFT_FAULTS},
    },
};
use findings::known::{self, Build, Circumstances, KnownBug, Need, REGISTRY, Withdrawal};
use histories::Header;
use plan::config::{Config, Servers, TargetConfig};
use serde::Deserialize;
use std::collections::BTreeSet;

/// The header field for [`Circumstances::switched_off`].
const SWITCHED_OFF: &str = "switched-off";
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
        for report in self.interleavings.iter_mut().flat_map(|it| &mut it.findings) {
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
        let servers = self.versions.iter();
        let servers = servers.map(|own| Build::new(&own.component, &own.version, &own.commit));
        let library = self.interleavings.iter().filter_map(|search| search.totals.library.as_ref());
        let library = library.map(|(name, version)| Build::new(name, version, ""));
        Circumstances {
            builds: servers.chain(library).collect(),
            faults: self
                .faults
                .iter()
                .map(|fault| (name(&fault.seen), fault.seen.begin_ns))
                .collect(),
            ..Circumstances::default()
        }
    }
}

/// Returns the header field that lists the settings with which a run rules known bugs out, if any.
pub fn workarounds_field(config: &Config) -> Option<(String, serde_json::Value)> {
    let TargetConfig::Binaries(programs) = &config.target else { return None };
    let is_off = |key: &str, store| {
        let drawn = programs.stress_groups().iter().flat_map(|group| &group.settings);
        let all = drawn.chain(&programs.settings).filter(|it| it.key() == key);
        let last_for = |servers| all.clone().rfind(|it| it.servers() == servers);
        let last = last_for(Servers::Store(store)).or_else(|| last_for(Servers::Stores));
        last.is_some_and(|it| it.value().as_bool() == Some(false))
    };
    let needed = REGISTRY.iter().flat_map(KnownBug::settings);
    let off: BTreeSet<&str> =
        needed.filter(|key| (1..=config.cluster.stores).all(|it| is_off(key, it))).collect();
    (!off.is_empty()).then(|| (SWITCHED_OFF.to_owned(), off.into_iter().collect()))
}

pub(crate) fn circumstances(header: &Header, measured: &Verdict) -> Circumstances {
    let mut run = measured.circumstances();
    run.client = header.fields.get("client").and_then(|it| it.as_str()).unwrap_or_default().into();
    run.had = needs_met(header, measured);
    let switched_off = header.fields.get(SWITCHED_OFF).map(Vec::deserialize);
    run.switched_off = switched_off.and_then(Result::ok).unwrap_or_default();
    run
}

/// Returns the needs of known bugs that a run met, apart from its faults and settings.
fn needs_met(header: &Header, measured: &Verdict) -> Vec<Need<'static>> {
    let promises = |field: &str| header.fields.contains_key(field);
    let totals = measured.interleavings.as_ref().map(|search| &search.totals);
    let has_subscribed = totals.is_some_and(|totals| totals.events.contains_key("subscriptions"));
    // These move leaders without a fault of their own. A round inherits the faults of earlier ones.
    let moves_leaders = totals.is_some() || promises(RAFT_FAULTS) || promises(audit::NAME);
    let all = [
        (Need::ReplicaReads, promises(FOLLOWER_READS)),
        (Need::ChangeFeed, promises(CHANGE_FEED) || has_subscribed),
        (Need::LeaderTransfer, moves_leaders),
        (Need::MergedGets, merges_gets(header, measured)),
    ];
    all.into_iter().filter_map(|(need, is_met)| is_met.then_some(need)).collect()
}

/// Returns true if a run may have a known bug that only its operations tell from others.
pub(crate) fn needs_operations(header: &Header) -> bool {
    header.fields.contains_key(FOLLOWER_READS)
        || header.fields.contains_key(crate::records::observers::READ_PATHS)
        || has_merging_load(header)
}

/// A history cannot show which gets were merged, so only a run that was made for it counts.
fn merges_gets(header: &Header, measured: &Verdict) -> bool {
    may_merge_gets(header, measured)
        && measured.modes.iter().any(|it| it.name == "--transport batch")
}

/// The part of that which is known before the run has ended.
pub(crate) fn may_merge_gets(header: &Header, measured: &Verdict) -> bool {
    has_merging_load(header)
        && !measured.versions.is_empty()
        && measured.faults.iter().all(|it| it.seen.requested().is_some_and(|it| it.is_stall()))
}

fn has_merging_load(header: &Header) -> bool {
    let field = |name| header.fields.get(name);
    let commits_early = ["async-commit", "one-pc"]
        .iter()
        .any(|name| field("transactions").is_some_and(|it| it[name] == true));
    commits_early
        && field("concurrency").and_then(serde_json::Value::as_u64) >= Some(MERGING_CLIENTS_MIN)
}
