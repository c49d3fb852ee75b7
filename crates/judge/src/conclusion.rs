//! Collects the facts of a history into one [`Judgement`], for the checks to decide on.

use crate::{
    coverage::RunCoverage,
    crashes,
    ended_early::EndedEarly,
    ended_processes::EndedByItself,
    endless_calls::EndlessCalls,
    experiment::ExperimentResult,
    fault_effect::FaultJudged,
    judgement::{Judgement, KeysJudged, Places},
    key_count::KeyCounts,
    leaders_under_faults::LeadersUnderFaults,
    not_whole::NotWhole,
    recovery::Recovery,
    servers::Servers,
    timestamps::TimestampsJudged,
    traffic::Traffic,
    transactions::TransactionsSeen,
    versions::TestedVersion,
};
use checker::{Validity, Verdict};
use histories::{Header, Shard, fault::ModeEffect, jsonl::Text};
use std::collections::{BTreeMap, BTreeSet};

/// The findings of a history beside its operations.
pub(crate) struct Found {
    pub(crate) faults: Vec<FaultJudged>,
    pub(crate) modes: Vec<ModeEffect>,
    pub(crate) coverage: RunCoverage,
    pub(crate) leaders: LeadersUnderFaults,
    pub(crate) experiment: Vec<ExperimentResult>,
    pub(crate) recovery: Option<Recovery>,
    pub(crate) endless: Vec<EndlessCalls>,
    pub(crate) ended: Vec<EndedByItself>,
    pub(crate) not_whole: Option<NotWhole>,
    pub(crate) timestamps: Option<TimestampsJudged>,
    pub(crate) transactions: Option<TransactionsSeen>,
    pub(crate) early: Option<EndedEarly>,
    pub(crate) counts: Option<KeyCounts>,
    pub(crate) ended_ns: Option<u64>,
}

pub(crate) fn collected(
    header: &Header,
    traffic: &Traffic,
    found: Found,
    checked: Verdict,
) -> Judgement {
    let Found {
        faults,
        modes,
        coverage,
        leaders,
        experiment,
        recovery,
        endless,
        ended,
        not_whole,
        timestamps,
        transactions,
        early,
        counts,
        ended_ns,
    } = found;
    let crashes = crashes::grouped(&ended, &faults);
    let text = |name: &str| header.fields.get(name).and_then(|it| it.as_str()).map(str::to_owned);
    Judgement {
        validity: Validity::Unknown,
        reasons: Vec::new(),
        vacuous: false,
        shard: Shard::default(),
        target: text("target").unwrap_or_default(),
        versions: TestedVersion::all_of(header),
        crashes,
        replica_comparison: None,
        server_activity: None,
        modes,
        operations: traffic.by_kind().into_iter().map(|(kind, n)| (kind.to_owned(), n)).collect(),
        unchecked_reads: Some(traffic.unchecked_reads()).filter(|reads| *reads > 0),
        lacks_times: false,
        parts: None,
        planned: header.fields.get("planned").map(planned).unwrap_or_default(),
        faults,
        leaders,
        split_at: header.fields.get("split-at").map(split_at).unwrap_or_default(),
        experiment,
        recovery,
        endless_calls: endless,
        ended_by_themselves: ended,
        not_whole,
        idle_clients: BTreeSet::new(),
        timestamps,
        transactions,
        ended_early: early,
        // The waiting times of other programs' histories are unknown.
        served: header.fields.contains_key("concurrency").then(|| traffic.served()).flatten(),
        coverage,
        key_counts: counts.unwrap_or_default(),
        ended_ns,
        keys_judged: Some(KeysJudged::of(&checked)),
        places: Places::new(),
        servers: Servers::default(),
        transaction_evidence: Vec::new(),
        checked,
    }
}

/// The numbers of a header's field; other values are left out.
fn planned(kinds: &serde_json::Value) -> BTreeMap<String, u64> {
    let kinds = kinds.as_object().into_iter().flatten();
    kinds.filter_map(|(kind, times)| Some((kind.clone(), times.as_u64()?))).collect()
}

/// The keys of a header's field; other values are left out.
fn split_at(keys: &serde_json::Value) -> Vec<Text> {
    let keys = keys.as_array().into_iter().flatten();
    keys.filter_map(|key| serde_json::from_value(key.clone()).ok()).collect()
}
