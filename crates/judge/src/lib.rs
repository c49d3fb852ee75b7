//! Judges a history: the checker's verdict, and the check that the run tested something.
//!
//! In: a history file, nothing else, so that `check` comes to the same verdict as the run that
//! wrote it. Out: a [`Judgement`], which is `verdict.json`. A malformed history is a failure, not a
//! judgement.
//!
//! `verdict.json` has the fields of [`Judgement`]. `checked.keys` lists the keys that are not valid
//! or needed a search; all others are only counted, in `keys-judged` ([`KeysListed`], `test
//! --per-key`). The head that `test --json` prints is the same without `checked.keys`. New fields
//! may be added; existing ones keep their name and meaning.

pub mod anomalies;
mod bounded_numbers;
pub mod chances;
pub mod counterexamples;
pub mod coverage;
pub mod crashes;
pub mod ended_early;
pub mod ended_processes;
pub mod endless_calls;
mod error;
pub mod experiment;
pub mod faults_seen;
pub mod key_count;
pub mod leaders_under_faults;
pub mod logs;
mod modes;
pub mod not_whole;
pub mod parts;
pub mod recovery;
pub mod servers;
pub mod shards;
pub mod timestamps;
pub mod traffic;
pub mod transactions;
pub mod versions;

pub use error::JudgeError;

use crate::{
    bounded_numbers::BoundedNumbers,
    coverage::{CoverageFinder, RunCoverage},
    crashes::ServerCrash,
    ended_early::{EarlyFinder, EndedEarly},
    ended_processes::{EndedByItself, EndedFinder},
    endless_calls::{EndlessCalls, EndlessFinder},
    experiment::{ExperimentFinder, ExperimentResult, Weight},
    faults_seen::{FaultFinder, FaultSeen},
    key_count::{CountFinder, KeyCounts},
    leaders_under_faults::LeadersUnderFaults,
    not_whole::{NotWhole, NotWholeFinder},
    parts::PartsJudged,
    recovery::{Recovery, RecoveryFinder},
    servers::Servers,
    timestamps::{TimestampFinder, TimestampsJudged},
    traffic::{OutcomeCounts, Served, Traffic},
    transactions::{PromiseFinder, TransactionsSeen},
    versions::TestedVersion,
};
use checker::{
    Collector, DecidedBy, Engine, KeyVerdict, Model, Options, ProofLine, ReadAgain, Validity,
    Verdict,
};
use histories::{
    FaultStep, Header, MalformedReason, ReadError, ReadOptions, Shard, Source, Value, WhatRef,
    fault::{ModeEffect, field},
    import::FilePosition,
    jsonl::{Position, Text},
};
use plan::key_range::CountedRange;
use run_directory::{
    plain_file::{self, VERDICT_BYTES_MAX},
    write_whole,
};
use serde::{Deserialize, Serialize};
use std::{
    collections::{BTreeMap, BTreeSet},
    io::{BufReader, Read},
    path::{Path, PathBuf},
    sync::OnceLock,
};

/// A run with fewer successes per client than this tested nothing.
const OK_PER_CLIENT_MIN: u64 = 10;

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
    /// The requested lie and read modes, and the number of times each took effect.
    #[serde(skip_serializing_if = "Vec::is_empty", default)]
    pub modes: Vec<ModeEffect>,
    /// Operations by kind and outcome.
    pub operations: BTreeMap<String, OutcomeCounts>,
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

/// A fault, and its effect on the clients.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub struct FaultJudged {
    /// The fault.
    #[serde(flatten)]
    pub seen: FaultSeen,
    /// Operations that succeeded while the fault was in force, at least partly.
    pub ok_during: u64,
    /// The longest time without a success that touches the fault, in nanoseconds.
    pub longest_gap_ns: u64,
    /// Nanoseconds from the fault's begin to the end of the first successful operation invoked
    /// after it.
    pub first_success_after_ns: Option<u64>,
}

impl FaultJudged {
    /// Returns true if nothing succeeded for most of the time in which the fault was in force.
    pub fn unavailable(&self) -> bool {
        let length_ns = self.seen.end_ns.saturating_sub(self.seen.begin_ns);
        self.longest_gap_ns.saturating_mul(2) > length_ns
    }
}

impl Judgement {
    /// Returns true if no answer is wrong, but a server crashed or the cluster no longer serves.
    pub fn is_only_stuck(&self) -> bool {
        let broken = |finding: &ExperimentResult| finding.weight == Weight::Invalid;
        self.validity == Validity::Invalid
            && self.checked.validity != Validity::Invalid
            && !self.experiment.iter().any(broken)
            && self.timestamps.iter().all(|timestamps| timestamps.broken == 0)
            && self.transactions.iter().all(|transactions| transactions.broken().is_none())
            && !self.crashes.iter().any(ServerCrash::is_divergence)
    }

    /// Returns true if a server crashed, and neither a response nor a replica was found wrong.
    pub fn is_only_crashed(&self) -> bool {
        !self.crashes.is_empty() && self.is_only_stuck()
    }

    /// The faults whose effect was observed. Summaries count only these.
    pub fn confirmed_faults(&self) -> impl Iterator<Item = &FaultJudged> {
        self.faults.iter().filter(|fault| fault.seen.confirmed)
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
            modes: Vec::new(),
            operations: BTreeMap::new(),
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

    /// The verdict in one word.
    pub fn verdict(&self) -> RunVerdict {
        match self.validity {
            Validity::Valid => RunVerdict::Valid,
            Validity::Invalid if self.is_only_stuck() => RunVerdict::Stuck,
            Validity::Invalid => RunVerdict::Invalid,
            Validity::Unknown => RunVerdict::Unknown,
        }
    }
}

/// The name of transactions among the operations.
const TRANSACTION: &str = "txn";

/// Settings for reading and judging a history.
#[derive(Debug, Clone, Default)]
pub struct Judging {
    /// The engine that decides, and its budget.
    pub options: Options,
    /// The model that the history must satisfy.
    pub model: Model,
    /// The part of the keys that is judged.
    pub shard: Shard,
    /// The user's options for reading the file; without them the file itself decides.
    pub reading: ReadOptions,
    /// The initial value of every key, as the user writes it; absent otherwise.
    pub initial: Option<String>,
    /// True if the user named the file itself, which may then be a pipe or a link; false if it was
    /// found in a run directory.
    pub named: bool,
}

/// The verdict on a run, or on many, in one word.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum RunVerdict {
    /// Every history was valid, and something was tested.
    Valid,
    /// A promise was broken.
    Invalid,
    /// A budget was exceeded, or too little was tested.
    Unknown,
    /// No answer was wrong, but a server crashed or the cluster did not serve again.
    Stuck,
}

/// The reason why a history is not judged.
#[derive(Debug, thiserror::Error)]
enum Refusal {
    #[error(transparent)]
    Read(#[from] ReadError),
    #[error("{0}")]
    Event(MalformedReason),
    #[error("event {event}: the model has no {operation}")]
    Model { event: u64, operation: &'static str },
    #[error(
        "event {0} is a transaction: --initial is for single operations; write nil for that value in the file"
    )]
    Initial(u64),
}

/// Judges the history in a file. It is read once, on rayon's current pool.
pub fn judge(path: &Path, judging: &Judging) -> Result<Judgement, JudgeError> {
    judge_watched(path, judging, &OnceLock::new())
}

/// Judges the history in a file, and puts the reading position into `watch`.
pub fn judge_watched(
    path: &Path,
    judging: &Judging,
    watch: &OnceLock<Position>,
) -> Result<Judgement, JudgeError> {
    let mut source = opened(path, judging)?;
    watch.get_or_init(|| source.position.clone());
    let header = with_target(source.header.clone(), path);
    let all_places = std::mem::take(&mut source.places);
    let initial = judging.initial.as_ref().and_then(|initial| source.format.value(initial));
    let mut collector = collector(path, judging, initial);
    let mut faults = FaultFinder::default();
    let mut leaders = LeadersUnderFaults::default();
    let mut recovery = RecoveryFinder::default();
    let (mut ended, mut early) = (EndedFinder::default(), EarlyFinder::default());
    let mut not_whole = NotWholeFinder::default();
    let mut timestamps = TimestampFinder::default();
    let mut transactions = PromiseFinder::of(&header);
    let mut endless = EndlessFinder::of(&header);
    let mut coverage = coverage_finder_for(path, judging);
    let mut ended_ns = None;
    let mut modes = Vec::new();
    let mut experiment = ExperimentFinder::of(&header);
    // A scenario is short, and asks for times that are no marks.
    let mut traffic = if experiment.is_some() { Traffic::default() } else { Traffic::summed_up() };
    let range = header.fields.get("key-count").cloned();
    let mut counts = range
        .and_then(|range| serde_json::from_value::<CountedRange>(range).ok())
        .map(CountFinder::new);
    let mut idle_clients = BTreeSet::new();
    let visited = source.visit(|event| {
        if let WhatRef::Invoke(operation) = event.what {
            if !judging.model.admits(operation) {
                return Err(Refusal::Model { event: event.index, operation: operation.name() });
            }
            if judging.initial.is_some() && operation.name() == TRANSACTION {
                return Err(Refusal::Initial(event.index));
            }
        }
        ended_ns = ended_ns.max(Some(event.time_ns));
        coverage.observe(event, traffic.observe(event));
        faults.observe(event);
        leaders.observe(event);
        recovery.observe(event);
        ended.observe(event);
        early.observe(event);
        modes::observe(&mut modes, event);
        not_whole.observe(event);
        timestamps.observe(event);
        let idle = event.observed(&FaultStep::IdleClients);
        idle_clients.extend(idle.and_then(|step| step.get(field::CLIENTS)).into_iter().flatten());
        if let Some(transactions) = &mut transactions {
            transactions.observe(event);
        }
        if let Some(endless) = &mut endless {
            endless.observe(event);
        }
        if let Some(experiment) = &mut experiment {
            experiment.observe(event);
        }
        if let Some(counts) = &mut counts {
            counts.observe(event);
        }
        collector.observe(event).map_err(Refusal::Event)
    });
    visited.map_err(|refusal| refused(path, &refusal))?;
    let traffic = traffic.finish();
    let checked = checked(path, judging, collector)?;
    let faults: Vec<FaultJudged> =
        faults.finish().into_iter().map(|seen| judged(seen, &traffic)).collect();
    // Only a run of ours says when its faults struck.
    let of_ours = header.fields.contains_key("nemesis");
    let coverage = if of_ours { coverage.finish(&faults) } else { RunCoverage::default() };
    let counts = counts.map(|counts| counts.counts());
    let experiment = experiment.map_or_else(Vec::new, |experiment| experiment.finish(&traffic));
    let (recovery, ended, early) = (recovery.finish(), ended.finish(), early.finish());
    let (not_whole, timestamps) = (not_whole.finish(), timestamps.finish());
    let endless = endless.map_or_else(Vec::new, |endless| endless.finish(&faults));
    let found = Found {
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
        transactions: transactions.map(PromiseFinder::finish),
        early,
        counts,
        ended_ns,
    };
    let mut judgement = conclude(&header, &traffic, found, checked);
    judgement.shard = judging.shard;
    judgement.idle_clients = idle_clients;
    judgement.places = places_of(&judgement.checked, &all_places);
    Ok(judgement)
}

/// Completes the name of the target in the header of an imported history.
fn with_target(mut header: Header, path: &Path) -> Header {
    if !header.fields.get("target").is_some_and(serde_json::Value::is_string) {
        header.fields.insert("target".into(), file_name(path).into());
    }
    if let Some(left_out) = header.fields.get("left-out").and_then(|it| it.as_str()) {
        let target = format!("{}, imported without {left_out}", file_name(path));
        header.fields.insert("target".into(), target.into());
    }
    header
}

/// A finder of coverage, with the samples and logs in the history's run directory.
fn coverage_finder_for(path: &Path, judging: &Judging) -> CoverageFinder {
    match path.parent() {
        Some(run) if !judging.named => {
            CoverageFinder::of(&run_directory::RunDirectory::at(run.to_owned()))
        }
        _ => CoverageFinder::default(),
    }
}

/// The name of the target if the history itself does not name one.
fn file_name(path: &Path) -> String {
    if path == Path::new("-") {
        return "standard input".to_owned();
    }
    // The path "." has no file name.
    let named = path.file_name().map(PathBuf::from).or_else(|| path.canonicalize().ok());
    named.as_deref().unwrap_or(path).display().to_string()
}

/// The places of the counterexamples' operations.
fn places_of(checked: &Verdict, all: &[FilePosition]) -> Places {
    let found = checked.keys.iter().filter_map(|key| key.counterexample.as_ref());
    let transactions = checked.transactions.iter().flat_map(|it| &it.anomalies);
    let found = found.chain(transactions.map(|it| &it.counterexample));
    let operations = found.flat_map(|found| &found.operations);
    let place = |event: &u64| Some((*event, all.get(usize::try_from(*event).ok()?)?.clone()));
    operations.filter_map(place).collect()
}

fn refused(path: &Path, refusal: &Refusal) -> JudgeError {
    match refusal {
        Refusal::Read(error) => unreadable(path, error),
        _ => JudgeError::MalformedHistory(format!("{}: {refusal}", path.display())),
    }
}

/// The failure of a history that cannot be read, whoever reads it.
pub fn unreadable(history: &Path, error: &ReadError) -> JudgeError {
    match error {
        ReadError::Io(_) => JudgeError::UnreadableHistory(error.in_history(history)),
        _ => JudgeError::MalformedHistory(error.in_history(history)),
    }
}

fn opened(path: &Path, judging: &Judging) -> Result<Source, JudgeError> {
    let open = if judging.named { histories::source::open } else { histories::source::open_found };
    let source = open(path, judging.reading);
    source.map_err(|error| refused(path, &Refusal::Read(error)))
}

/// The collector of the calls. It forgets judged calls on the way if the history can be read again
/// when more of it is needed, and if the engine allows it.
fn collector(path: &Path, judging: &Judging, initial: Option<Value>) -> Collector {
    let collector = match initial {
        Some(value) => Collector::with_initial(value),
        // A pipe can be read only once.
        None if !(path.is_file() || path.is_dir()) || judging.options.engine != Engine::Auto => {
            Collector::new()
        }
        None => Collector::settling(Collector::HELD_CALLS),
    };
    collector.of_shard(judging.shard)
}

/// The checker's verdict. If it needs forgotten calls, the history is read a second time.
fn checked(path: &Path, judging: &Judging, collector: Collector) -> Result<Verdict, JudgeError> {
    let history = collector.finish();
    let verdict = checker::check(&history, &judging.options);
    let again = history.read_again(&verdict, &judging.options);
    drop(history);
    let collect = |mut collector: Collector| {
        let visited = opened(path, judging)?
            .visit(|event| collector.observe(event).map_err(Refusal::Event))
            .map_err(|refusal| refused(path, &refusal));
        visited.map(|()| checker::check(&collector.finish(), &judging.options))
    };
    match again {
        None => Ok(verdict),
        Some(ReadAgain::Keys(keys)) => {
            let again = collect(Collector::of_keys(keys))?;
            Ok(verdict.with_keys_of(again, &judging.options))
        }
        Some(ReadAgain::Everything) => collect(Collector::new().of_shard(judging.shard)),
    }
}

/// Returns the proof of each key's verdict, and of that on transactions. The history is read and
/// judged once more, and nothing of it is forgotten on the way.
pub fn prove(path: &Path, judging: &Judging) -> Result<Vec<ProofLine>, JudgeError> {
    let mut collector = Collector::new();
    opened(path, judging)?
        .visit(|event| collector.observe(event).map_err(Refusal::Event))
        .map_err(|refusal| refused(path, &refusal))?;
    let history = collector.finish();
    let verdict = checker::check(&history, &judging.options);
    Ok(checker::prove(&history, &verdict, &judging.options))
}

fn judged(seen: FaultSeen, traffic: &Traffic) -> FaultJudged {
    let window = seen.window();
    FaultJudged {
        ok_during: traffic.ok_during(window),
        longest_gap_ns: traffic.longest_gap_ns(window),
        first_success_after_ns: traffic
            .first_success_invoked_after(seen.begin_ns)
            .map(|at_ns| at_ns - seen.begin_ns),
        seen,
    }
}

/// The findings of a history beside its operations.
struct Found {
    faults: Vec<FaultJudged>,
    modes: Vec<ModeEffect>,
    coverage: RunCoverage,
    leaders: LeadersUnderFaults,
    experiment: Vec<ExperimentResult>,
    recovery: Option<Recovery>,
    endless: Vec<EndlessCalls>,
    ended: Vec<EndedByItself>,
    not_whole: Option<NotWhole>,
    timestamps: Option<TimestampsJudged>,
    transactions: Option<TransactionsSeen>,
    early: Option<EndedEarly>,
    counts: Option<KeyCounts>,
    ended_ns: Option<u64>,
}

fn conclude(header: &Header, traffic: &Traffic, found: Found, checked: Verdict) -> Judgement {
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
    let mut reasons = checked.reasons.clone();
    let mut vacuous = vacuous(header, traffic, &faults, counts);
    vacuous.extend(transactions.iter().flat_map(TransactionsSeen::vacuous));
    vacuous.extend(modes::vacuous(&modes));
    let mut validity = checked.validity;
    let crashes = crashes::grouped(&ended, &faults);
    if !crashes.is_empty() {
        validity = validity.merge(Validity::Invalid);
    }
    reasons.extend(crashes.iter().map(ServerCrash::reason));
    for ExperimentResult { weight, said } in &experiment {
        let worse = match weight {
            Weight::Good | Weight::Note => continue,
            Weight::Unknown => Validity::Unknown,
            Weight::Invalid => Validity::Invalid,
        };
        validity = validity.merge(worse);
        reasons.push(said.clone());
    }
    let mut stuck = recovery.as_ref().map_or_else(Vec::new, Recovery::reasons);
    stuck.extend(endless.iter().map(EndlessCalls::reason));
    if !stuck.is_empty() {
        validity = validity.merge(Validity::Invalid);
    }
    reasons.extend(stuck);
    if let Some(broken) = timestamps.as_ref().and_then(TimestampsJudged::reason) {
        validity = validity.merge(Validity::Invalid);
        reasons.push(broken);
    }
    if let Some(broken) = transactions.as_ref().and_then(TransactionsSeen::broken) {
        validity = validity.merge(Validity::Invalid);
        reasons.push(broken);
    }
    if !ended.is_empty() {
        validity = validity.merge(Validity::Unknown);
    }
    reasons.extend(ended.iter().filter(|it| it.finding().is_none()).map(EndedByItself::reason));
    if let Some(not_whole) = &not_whole {
        validity = validity.merge(Validity::Unknown);
        reasons.push(not_whole.reason());
    }
    if !vacuous.is_empty() {
        validity = validity.merge(Validity::Unknown);
    }
    let is_vacuous = !vacuous.is_empty();
    reasons.extend(vacuous);
    let text = |name: &str| header.fields.get(name).and_then(|it| it.as_str()).map(str::to_owned);
    Judgement {
        validity,
        reasons,
        vacuous: is_vacuous,
        shard: Shard::default(),
        target: text("target").unwrap_or_default(),
        versions: TestedVersion::all_of(header),
        crashes,
        modes,
        operations: traffic.by_kind().into_iter().map(|(kind, n)| (kind.to_owned(), n)).collect(),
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

/// The reasons why a run tested nothing, in sentences. Checks only for the things that the header
/// announces.
fn vacuous(
    header: &Header,
    traffic: &Traffic,
    faults: &[FaultJudged],
    counts: Option<KeyCounts>,
) -> Vec<String> {
    let mut reasons = Vec::new();
    if let Some(clients) = header.fields.get("concurrency").and_then(serde_json::Value::as_u64) {
        let (ok, least) = (traffic.total().ok, clients.saturating_mul(OK_PER_CLIENT_MIN));
        if ok < least {
            reasons.push(format!("vacuous: only {ok} operations succeeded, fewer than {least}"));
        }
        if traffic.ok_of(&["get", "scan", "batch-get", TRANSACTION]) == 0 {
            reasons.push("vacuous: nothing was read".into());
        }
        if traffic.ok_of(&["put", "cas", "batch-put", TRANSACTION]) == 0 {
            reasons.push("vacuous: nothing was written".into());
        }
    } else if traffic.total() == OutcomeCounts::default() {
        reasons.push("vacuous: the history has no operation".into());
    } else if traffic.total().ok == 0 {
        reasons.push("vacuous: no operation succeeded".into());
    } else if traffic.says_nothing() {
        reasons.push("vacuous: only reads succeeded that assert nothing".into());
    }
    let planned = header.fields.get("nemesis").and_then(|names| names.as_array());
    if planned.is_some_and(|names| !names.is_empty()) {
        if !faults.iter().any(|fault| fault.seen.confirmed) {
            reasons.push("vacuous: no fault was seen in force".into());
        } else if !faults.iter().any(|fault| fault.seen.confirmed && fault.ok_during > 0) {
            reasons.push("vacuous: no operation succeeded during a fault, not even in part".into());
        }
    }
    if let Some(counts) = counts
        && (counts.before.is_none() || counts.after.is_none())
    {
        reasons.push("the keys were not counted to the end, so some may be lost unseen".into());
    }
    reasons
}

/// Judges the history of a run. A run whose directory somebody removed is a failure that says so.
pub fn of_run(
    run: &run_directory::RunDirectory,
    judging: &Judging,
) -> Result<Judgement, JudgeError> {
    if !run.history().exists() {
        return Err(JudgeError::HistoryLost(run.history()));
    }
    let mut judgement = judge(&run.history(), judging)?;
    judgement.servers = servers::read(run, &judgement);
    Ok(judgement)
}

/// The verdict of the run, if it can be read and has no numbers that no run can have.
pub fn read_verdict(run: &run_directory::RunDirectory) -> Option<Judgement> {
    read_judgement(plain_file::open(&run.verdict()).ok()?).ok()
}

/// Reads a judgement, unless it has numbers that no run can have.
fn read_judgement(source: impl Read) -> serde_json::Result<Judgement> {
    let bounded = BoundedNumbers::new(source.take(VERDICT_BYTES_MAX));
    serde_json::from_reader(BufReader::with_capacity(1 << 16, bounded))
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Judges a history of these lines behind a header with these fields.
    fn judge_lines(fields: &str, lines: &[&str]) -> Judgement {
        let file = tempfile::NamedTempFile::new().expect("a file");
        let header = format!(r#"{{"format":"jepsen-tikv history","version":1{fields}}}"#);
        let text = [&[header.as_str()], lines].concat().join("\n") + "\n";
        std::fs::write(file.path(), text).expect("written");
        judge(file.path(), &Judging::default()).expect("well formed")
    }

    const PUT: [&str; 2] = [
        r#"{"index":0,"time":1,"process":0,"type":"invoke","f":"put","key":"a","value":"1"}"#,
        r#"{"index":1,"time":2,"process":0,"type":"ok","f":"put","key":"a","value":"1"}"#,
    ];

    #[test]
    fn a_short_history_of_no_run_is_just_judged() {
        let judgement = judge_lines("", &PUT);
        assert_eq!(judgement.verdict(), RunVerdict::Valid);
    }

    #[test]
    fn a_run_that_did_next_to_nothing_is_vacuous_not_valid() {
        let judgement = judge_lines(r#","concurrency":16,"nemesis":["pause-one"]"#, &PUT);
        assert_eq!(judgement.verdict(), RunVerdict::Unknown);
        assert!(judgement.vacuous);
        let said = judgement.reasons.join("\n");
        assert!(said.contains("only 1 operations"), "{said}");
        assert!(said.contains("nothing was read"), "{said}");
        assert!(said.contains("no fault"), "{said}");
    }

    #[test]
    fn a_cluster_that_does_not_recover_is_stuck_which_is_not_a_wrong_answer() {
        let recovery = |stuck: &str| {
            let value = format!(
                r#"{{"serves_after_ms":120000,"whole_after_ms":120000,"stuck":[{stuck}],"missing":null}}"#
            );
            format!(
                r#"{{"index":2,"time":3,"process":"nemesis","type":"info","f":"recovery","value":{value}}}"#
            )
        };
        let recovered = recovery("");
        let judgement = judge_lines("", &[PUT[0], PUT[1], &recovered]);
        assert_eq!(judgement.verdict(), RunVerdict::Valid, "{:?}", judgement.reasons);
        let stuck = recovery(r#""region 7, without a leader as far as PD knows""#);
        let judgement = judge_lines("", &[PUT[0], PUT[1], &stuck]);
        assert_eq!(judgement.verdict(), RunVerdict::Stuck);
        let said = judgement.reasons.join("\n");
        assert!(said.contains("liveness: 120 s") && said.contains("region 7"), "{said}");
    }

    #[test]
    fn a_mode_that_never_took_effect_makes_a_run_vacuous() {
        for (times, verdict) in [(0, RunVerdict::Unknown), (1, RunVerdict::Valid)] {
            let record = format!(
                r#"{{"index":2,"time":3,"process":"nemesis","type":"info","f":"mode-effect","value":{{"name":"--lie x","times":{times},"tries":9}}}}"#
            );
            let judgement = judge_lines("", &[PUT[0], PUT[1], &record]);
            assert_eq!((judgement.verdict(), judgement.vacuous), (verdict, times == 0));
            assert_eq!(
                judgement.modes,
                [ModeEffect { name: "--lie x".into(), times, tries: Some(9) }]
            );
        }
    }

    #[test]
    fn versions_come_from_the_header() {
        let header = r#","versions":[{"component":"tikv","version":"9.0","commit":"8e964719abc"},7,{"component":"pd","version":"8.5","commit":"None"}]"#;
        let versions = judge_lines(header, &PUT).versions;
        let shown: Vec<String> = versions.iter().map(ToString::to_string).collect();
        assert_eq!(shown, ["TiKV 9.0 (8e964719)", "PD 8.5"]);
    }

    #[test]
    fn an_invalid_run_stays_invalid_even_if_it_is_vacuous() {
        let stale = [
            PUT[0],
            PUT[1],
            r#"{"index":2,"time":3,"process":0,"type":"invoke","f":"get","key":"a","value":null}"#,
            r#"{"index":3,"time":4,"process":0,"type":"ok","f":"get","key":"a","value":null}"#,
        ];
        let judgement = judge_lines(r#","concurrency":16"#, &stale);
        assert_eq!(judgement.verdict(), RunVerdict::Invalid);
    }
}
