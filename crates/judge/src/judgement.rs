//! [`Judgement`], the content of `verdict.json`, and how that file is written and read.

use crate::{
    JudgeError,
    bounded_numbers::BoundedNumbers,
    coverage::RunCoverage,
    crashes::ServerCrash,
    ended_early::EndedEarly,
    ended_processes::EndedByItself,
    endless_calls::EndlessCalls,
    experiment::ExperimentResult,
    fault_effect::FaultJudged,
    key_count::KeyCounts,
    leaders_under_faults::LeadersUnderFaults,
    not_whole::NotWhole,
    parts::PartsJudged,
    recovery::Recovery,
    servers::Servers,
    timestamps::TimestampsJudged,
    traffic::{OutcomeCounts, Served},
    transaction_evidence::Evidence,
    transactions::TransactionsSeen,
    versions::TestedVersion,
};
use checker::{DecidedBy, KeyVerdict, Validity, Verdict};
use histories::{
    Shard,
    fault::{ModeEffect, ReplicaComparison, ServerActivity},
    import::FilePosition,
    jsonl::Text,
};
use run_directory::{plain_file::VERDICT_BYTES_MAX, write_whole};
use serde::{Deserialize, Serialize, de::DeserializeOwned};
use std::{
    collections::{BTreeMap, BTreeSet},
    io::{BufReader, Read},
    path::Path,
};

/// Places of events in an imported history's file, by their index.
pub type Places = BTreeMap<u64, FilePosition>;

/// The judgement of a history.
#[derive(Debug, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub struct Judgement {
    /// The overall verdict: the checker's, but unknown instead of valid for a run that tested
    /// nothing.
    pub validity: Validity,
    /// One sentence for each reason why the verdict is worse than valid.
    pub reasons: Vec<String>,
    /// True if the run tested too little for a verdict.
    pub vacuous: bool,
    /// The part of the history's keys that was judged; the verdict says nothing of the others.
    #[serde(skip_serializing_if = "Shard::is_whole", default)]
    pub shard: Shard,
    /// The target that was tested.
    pub target: String,
    /// The builds of TiKV and PD, if the target is real.
    #[serde(skip_serializing_if = "Vec::is_empty", default)]
    pub versions: Vec<TestedVersion>,
    /// The server crashes that no injected fault excuses, grouped by signature.
    #[serde(skip_serializing_if = "Vec::is_empty", default)]
    pub crashes: Vec<ServerCrash>,
    /// The comparison of the workload's data on all replicas after healing.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub replica_comparison: Option<ReplicaComparison>,
    /// The stress settings and the internal work of real TiKV.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub server_activity: Option<ServerActivity>,
    /// The requested lie and read modes, and the number of times each took effect.
    #[serde(skip_serializing_if = "Vec::is_empty", default)]
    pub modes: Vec<ModeEffect>,
    /// Operations by kind and outcome.
    pub operations: BTreeMap<String, OutcomeCounts>,
    /// Successful reads that assert nothing: those of `nil` in Jepsen's EDN or JSON.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub unchecked_reads: Option<u64>,
    /// True if the history was imported without times, so that they are only the order of its lines.
    #[serde(skip_serializing_if = "std::ops::Not::not", default)]
    pub lacks_times: bool,
    /// The number of parts judged, if the run had parts, whose verdicts are merged here.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub parts: Option<PartsJudged>,
    /// Planned faults by kind, if the history names them.
    #[serde(skip_serializing_if = "BTreeMap::is_empty", default)]
    pub planned: BTreeMap<String, u64>,
    /// The faults, in the plan's order.
    pub faults: Vec<FaultJudged>,
    /// The stores that led under these faults, and those that never did.
    #[serde(skip_serializing_if = "LeadersUnderFaults::is_empty", default)]
    pub leaders: LeadersUnderFaults,
    /// The first keys of the regions into which the workload's keys were split before the faults
    /// began.
    #[serde(skip_serializing_if = "Vec::is_empty", default)]
    pub split_at: Vec<Text>,
    /// The findings of an experiment of the walk-through.
    #[serde(skip_serializing_if = "Vec::is_empty", default)]
    pub experiment: Vec<ExperimentResult>,
    /// The recovery of the cluster, if it was observed.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub recovery: Option<Recovery>,
    /// The kinds of calls that the client under test did not end on a cluster at peace.
    #[serde(skip_serializing_if = "Vec::is_empty", default)]
    pub endless_calls: Vec<EndlessCalls>,
    /// The processes of the cluster that ended though no fault killed them.
    #[serde(skip_serializing_if = "Vec::is_empty", default)]
    pub ended_by_themselves: Vec<EndedByItself>,
    /// The cluster's state after the faults, if it was not whole again.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub not_whole: Option<NotWhole>,
    /// The clients that were mostly idle. Their routes are old, and show what busy ones miss.
    #[serde(skip_serializing_if = "BTreeSet::is_empty", default)]
    pub idle_clients: BTreeSet<u64>,
    /// PD's timestamps, if a client asked for them all the time.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub timestamps: Option<TimestampsJudged>,
    /// The transactions of a run that has them, and the promise of its workload.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub transactions: Option<TransactionsSeen>,
    /// The early end of the run, if it ended early.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub ended_early: Option<EndedEarly>,
    /// The part of the time in which clients were served.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub served: Option<Served>,
    /// The combinations that the run tried, and the situations that it reached.
    #[serde(skip_serializing_if = "RunCoverage::is_empty", default)]
    pub coverage: RunCoverage,
    /// The number of keys at the end.
    pub key_counts: KeyCounts,
    /// The time of the last event, in nanoseconds since the run's start; none if the history has no
    /// events.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub ended_ns: Option<u64>,
    /// Keys by verdict. Absent in verdicts of earlier versions, which list every key.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub keys_judged: Option<KeysJudged>,
    /// The places of counterexamples' operations in the file, if it was imported.
    #[serde(skip_serializing_if = "Places::is_empty", default)]
    pub places: Places,
    /// The part of the servers in the findings, by their logs.
    #[serde(skip_serializing_if = "Servers::is_empty", default)]
    pub servers: Servers,
    /// Timestamps, stores and MVCC records for the first anomalies of transactions.
    #[serde(skip_serializing_if = "Vec::is_empty", default)]
    pub transaction_evidence: Vec<Evidence>,
    /// The checker's verdict on the operations.
    pub checked: Verdict,
}

/// Keys, counted by verdict.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub struct KeysJudged {
    /// All keys.
    pub total: u64,
    /// Keys that are not linearizable.
    pub invalid: u64,
    /// Keys that could not be decided.
    pub unknown: u64,
    /// Keys that needed a search.
    pub searched: u64,
}

impl KeysJudged {
    /// Counts the checker's verdicts on keys.
    pub fn of(checked: &Verdict) -> Self {
        let count = |is: fn(&KeyVerdict) -> bool| checked.keys.iter().filter(|it| is(it)).count();
        Self {
            total: checked.keys.len() as u64,
            invalid: count(|key| key.validity == Validity::Invalid) as u64,
            unknown: count(|key| key.validity == Validity::Unknown) as u64,
            searched: count(|key| key.searched.is_some()) as u64,
        }
    }
}

/// The selection of keys that verdict.json lists.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub enum KeysListed {
    /// Keys that are not valid, and keys that needed a search.
    #[default]
    Remarkable,
    /// Every key.
    All,
    /// No key: only the head of the verdict.
    None,
}

impl KeysListed {
    fn lists(self, key: &KeyVerdict) -> bool {
        let plain = key.validity == Validity::Valid
            && key.searched.is_none()
            && key.decided_by == DecidedBy::NearLinear;
        match self {
            Self::Remarkable => !plain,
            Self::All => true,
            Self::None => false,
        }
    }
}

impl Judgement {
    /// The faults whose effect was observed. Summaries count only these.
    pub fn confirmed_faults(&self) -> impl Iterator<Item = &FaultJudged> {
        self.faults.iter().filter(|fault| fault.seen.confirmed)
    }

    /// The evidence for an anomaly of transactions, if it was collected.
    pub fn evidence_for(&self, anomaly: &checker::Anomalous) -> Option<&Evidence> {
        self.transaction_evidence.iter().find(|it| it.is_of(anomaly))
    }

    /// The judgement of something that was not judged.
    pub fn of_nothing(why: &str) -> Self {
        Self {
            validity: Validity::Unknown,
            reasons: vec![why.to_owned()],
            vacuous: false,
            shard: Shard::default(),
            target: String::new(),
            versions: Vec::new(),
            crashes: Vec::new(),
            replica_comparison: None,
            server_activity: None,
            modes: Vec::new(),
            operations: BTreeMap::new(),
            unchecked_reads: None,
            lacks_times: false,
            parts: None,
            planned: BTreeMap::new(),
            faults: Vec::new(),
            leaders: LeadersUnderFaults::default(),
            split_at: Vec::new(),
            experiment: Vec::new(),
            recovery: None,
            endless_calls: Vec::new(),
            ended_by_themselves: Vec::new(),
            not_whole: None,
            idle_clients: BTreeSet::new(),
            timestamps: None,
            transactions: None,
            ended_early: None,
            served: None,
            coverage: RunCoverage::default(),
            key_counts: KeyCounts::default(),
            ended_ns: None,
            keys_judged: None,
            places: Places::new(),
            servers: Servers::default(),
            transaction_evidence: Vec::new(),
            checked: Verdict::default(),
        }
    }

    /// Writes the judgement as a verdict.json.
    pub fn write(&mut self, path: &Path, listed: KeysListed) -> Result<(), JudgeError> {
        Ok(write_whole(path, self.json(listed)?.as_bytes())?)
    }

    /// The text of verdict.json, or of its head. The judgement is unchanged afterwards.
    pub fn json(&mut self, listed: KeysListed) -> Result<String, JudgeError> {
        if listed == KeysListed::All {
            return serde_json::to_string_pretty(self).map_err(JudgeError::Json);
        }
        let few = self.checked.keys.iter().filter(|key| listed.lists(key)).cloned().collect();
        let all = std::mem::replace(&mut self.checked.keys, few);
        let value = serde_json::to_value(&*self);
        self.checked.keys = all;
        let mut value = value?;
        if listed == KeysListed::None
            && let Some(checked) = value["checked"].as_object_mut()
        {
            checked.shift_remove("keys");
        }
        serde_json::to_string_pretty(&value).map_err(JudgeError::Json)
    }

    /// Keys by verdict, also in verdicts of earlier versions.
    pub fn keys_judged(&self) -> KeysJudged {
        self.keys_judged.unwrap_or_else(|| KeysJudged::of(&self.checked))
    }
}

/// Reads the fields of a verdict that `T` has, unless it has numbers that no run can have.
pub(crate) fn read_bounded<T: DeserializeOwned>(source: impl Read) -> serde_json::Result<T> {
    let bounded = BoundedNumbers::new(source.take(VERDICT_BYTES_MAX));
    serde_json::from_reader(BufReader::with_capacity(1 << 16, bounded))
}
