//! `verdict.json`: how the released [`Judgement`] is derived, and how the file is written and read.

#![expect(deprecated, reason = "it derives the released view")]

use crate::{
    Assessment, Details, JudgeError,
    bounded_numbers::BoundedNumbers,
    compat,
    coverage::RunCoverage,
    crashes::ServerCrash,
    ended_early::EndedEarly,
    ended_processes::EndedByItself,
    endless_calls::EndlessCalls,
    experiment::{ExperimentResult, Weight},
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
use run_directory::{
    RunDirectory,
    plain_file::{self, VERDICT_BYTES_MAX},
    write_whole,
};
use serde::{Deserialize, Serialize, de::DeserializeOwned};
use serde_json::{Map, Value};
use std::{
    collections::{BTreeMap, BTreeSet},
    fs::File,
    io::{BufReader, Read, Seek},
    path::Path,
};

/// Places of events in an imported history's file, by their index.
pub type Places = BTreeMap<u64, FilePosition>;

/// An assessment as released programs and files have it. Its verdict follows from the findings.
#[deprecated(note = "use the methods of `Assessment`")]
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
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
    /// The results of a scenario, and the violations that have no other field here.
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

impl Assessment {
    /// Ranks the findings, and derives the released view of them.
    pub(crate) fn concluded(mut self) -> Self {
        self.details.findings = findings::ranked(self.findings()).into_iter().cloned().collect();
        self.details.served_percent = self.served().map(Served::percent);
        (self.judgement.validity, self.judgement.vacuous) = (self.validity(), self.is_vacuous());
        let Self { judgement: view, details, scenario } = &mut self;
        view.reasons = view.checked.reasons.iter().cloned().chain(details.reasons()).collect();
        // Released readers tell wrong data from a stall by the fields that they know.
        let violated = |said| ExperimentResult { weight: Weight::Invalid, said };
        view.experiment = scenario.clone();
        view.experiment.extend(details.violations().map(violated));
        self
    }

    /// Reads a run's verdict, if it can be read and has no numbers that no run can have.
    pub fn read(run: &RunDirectory) -> Option<Self> {
        Self::read_from(plain_file::open(&run.verdict()).ok()?).ok()
    }

    pub(crate) fn read_from(mut file: File) -> serde_json::Result<Self> {
        let (judgement, details) = if file.rewind().is_ok() {
            let judgement = read_bounded(&file)?;
            file.rewind().map_err(serde_json::Error::io)?;
            (judgement, read_bounded(&file).unwrap_or_default())
        } else {
            // A pipe can be read only once.
            let all: Value = read_bounded(file)?;
            (Judgement::deserialize(&all)?, Details::deserialize(&all).unwrap_or_default())
        };
        Ok(compat::restored(judgement, details))
    }

    /// The text of verdict.json, or of its head.
    pub fn json(&mut self, listed: KeysListed) -> Result<String, JudgeError> {
        let mut all = self.judgement.fields(listed)?;
        // Readers that need only the head stop at `checked`.
        let checked = all.shift_remove_entry("checked");
        all.extend(fields(&self.details)?.into_iter().chain(checked));
        Ok(serde_json::to_string_pretty(&all)?)
    }

    /// Writes verdict.json.
    pub fn write(&mut self, path: &Path, listed: KeysListed) -> Result<(), JudgeError> {
        Ok(write_whole(path, self.json(listed)?.as_bytes())?)
    }
}

impl Judgement {
    /// Its fields of verdict.json. It is unchanged afterwards.
    pub(crate) fn fields(&mut self, listed: KeysListed) -> serde_json::Result<Map<String, Value>> {
        if listed == KeysListed::All {
            return fields(self);
        }
        let few = self.checked.keys.iter().filter(|key| listed.lists(key)).cloned().collect();
        let all = std::mem::replace(&mut self.checked.keys, few);
        let fields = fields(self);
        self.checked.keys = all;
        let mut fields = fields?;
        if let (KeysListed::None, Value::Object(checked)) = (listed, &mut fields["checked"]) {
            checked.shift_remove("keys");
        }
        Ok(fields)
    }
}

fn fields(of: &impl Serialize) -> serde_json::Result<Map<String, Value>> {
    Ok(serde_json::to_value(of)?.as_object_mut().map(std::mem::take).unwrap_or_default())
}

/// Reads the fields of a verdict that `T` has, unless it has numbers that no run can have.
pub(crate) fn read_bounded<T: DeserializeOwned>(source: impl Read) -> serde_json::Result<T> {
    let bounded = BoundedNumbers::new(source.take(VERDICT_BYTES_MAX));
    serde_json::from_reader(BufReader::with_capacity(1 << 16, bounded))
}
