//! Released items that the tester no longer uses, and the reader of released verdicts.

#![expect(deprecated, reason = "the adapters use each other")]

#[deprecated(note = "use `Assessment::findings` and `findings::Failure`")]
pub mod anomalies;
pub(crate) mod counterexamples;
mod judgement;
mod old_verdicts;
#[cfg(test)]
mod tests;

pub(crate) use old_verdicts::{
    clients_of_paths, had_nothing_to_compare, restored, time_in_sentence,
};

use crate::{
    Assessment, Details, JudgeError, Judgement, Judging, assess, assess_file, assess_run,
    checks::guarantees,
    judgement::read_bounded,
    observers::{CHANGE_FEED, RAFT_FAULTS},
    parts::{Merged, kept},
    servers::{self, Servers},
    transactions::TransactionsSeen,
};
use checker::Options;
use episodes::Severity;
use findings::{Finding, Kind};
use histories::jsonl::Position;
use run_directory::{RunDirectory, plain_file};
use std::{
    path::{Path, PathBuf},
    sync::OnceLock,
};

/// The start of the reason of a run whose feed could not be read.
#[deprecated(note = "look for a finding named `UNREADABLE_FEED`")]
pub const FEED_NOT_CHECKED: &str = "change-feed.jsonl was not checked";

/// Judges the history of a run.
#[deprecated(note = "use `assess_run`")]
pub fn of_run(run: &RunDirectory, judging: &Judging) -> Result<Judgement, JudgeError> {
    assess_run(run, judging).map(|it| it.judgement)
}

/// Judges the history in a file.
#[deprecated(note = "use `assess_file`")]
pub fn judge(path: &Path, judging: &Judging) -> Result<Judgement, JudgeError> {
    assess_file(path, judging).map(|it| it.judgement)
}

/// Judges the history in a file, and puts the reading position into `watch`.
#[deprecated(note = "use `assess`")]
pub fn judge_watched(
    path: &Path,
    judging: &Judging,
    watch: &OnceLock<Position>,
) -> Result<Judgement, JudgeError> {
    assess(path, judging, watch).map(|it| it.judgement)
}

/// The verdict of the run, if it can be read and has no numbers that no run can have.
#[deprecated(note = "use `Assessment::read`")]
pub fn read_verdict(run: &RunDirectory) -> Option<Judgement> {
    read_bounded(plain_file::open(&run.verdict()).ok()?).ok()
}

/// Reads the judgements of shards and puts them together.
#[deprecated(note = "use `shards::merge`")]
pub fn merged_shards(files: &[PathBuf], options: &Options) -> Result<Judgement, JudgeError> {
    crate::shards::merge(files, options).map(|it| it.judgement)
}

/// The name of each violated liveness check, and the rest of its reason.
#[deprecated(note = "use the findings of `Kind::Stall`")]
pub fn stalls(judgement: &Judgement) -> impl Iterator<Item = (&str, &str)> {
    judgement.reasons.iter().filter_map(|it| old_verdicts::labelled(it, &["stuck"])).map(|it| it.1)
}

/// The name and the sentence of each violation that an observer found.
#[deprecated(note = "use the findings of `Kind::Violation`")]
pub fn violations(judgement: &Judgement) -> impl Iterator<Item = (&str, &str)> {
    let reasons = judgement.reasons.iter();
    reasons.filter_map(|it| old_verdicts::labelled(it, &[RAFT_FAULTS, CHANGE_FEED])).map(|it| it.1)
}

/// The severity and name of each finding of interleavings that makes a judgement invalid.
#[deprecated(note = "use the findings of `Kind::Episode`")]
pub fn episode_failures(judgement: &Judgement) -> impl Iterator<Item = (Severity, &str)> {
    judgement.reasons.iter().filter_map(|it| old_verdicts::episode(it)).map(|it| (it.0, it.1))
}

/// The names of the known bugs, if these are all that interleavings have found.
#[deprecated(note = "use `findings::standing`")]
pub fn only_known(judgement: &Judgement) -> Option<Vec<&str>> {
    let names: Vec<&str> = episode_failures(judgement).map(|(_, name)| name).collect();
    let is_all =
        !Assessment::from(judgement.clone()).findings().iter().any(Finding::is_new_failure);
    (is_all && !names.is_empty()).then_some(names)
}

/// Reads what the run's files say about the servers' part in the findings.
#[deprecated(note = "use `assess_run`")]
pub fn read_servers(run: &RunDirectory, judgement: &Judgement) -> Servers {
    servers::of_run(run, &judgement.clone().into())
}

/// The kept parts and the verdict.
#[derive(Debug)]
#[deprecated(note = "use `kept::parts` and `Assessment::read`")]
pub struct Kept {
    /// The parts that can be judged again, in order.
    pub parts: Vec<PathBuf>,
    /// The verdict on all parts, if the run came to its end.
    pub verdict: Option<Judgement>,
}

impl Kept {
    /// The kept files of the run in parts that a path names; `None` if it names none.
    pub fn of(path: &Path) -> Option<Self> {
        let run = kept::open(path)?;
        Some(Self { parts: kept::parts(&run), verdict: read_verdict(&run) })
    }
}

impl TransactionsSeen {
    /// The reasons why the run shows nothing, or not enough.
    #[deprecated(note = "use `Assessment::findings`")]
    pub fn vacuous(&self) -> Vec<String> {
        guarantees::gaps(self).iter().map(Finding::reason).collect()
    }
}

impl Merged {
    /// Adds a part that lasted `seconds` and should have worked for `time_ms`.
    #[deprecated(note = "use `add_part`")]
    pub fn take(&mut self, number: u64, judgement: &Judgement, seconds: f64, time_ms: u64) {
        self.add(number, (judgement, &Details::default()), seconds, time_ms);
    }

    /// Adds a part that lasted `seconds` and should have worked for `time_ms`.
    #[deprecated(note = "use `add_part`")]
    pub fn add(&mut self, number: u64, part: (&Judgement, &Details), seconds: f64, time_ms: u64) {
        self.add_part(number, &part.0.to_assessment(part.1), seconds, time_ms);
    }

    /// The verdict on all parts.
    #[deprecated(note = "use `assessment`")]
    pub fn judgement(self) -> Judgement {
        self.assessment().judgement
    }
}

impl anomalies::Anomalies {
    /// The failure that these anomalies stand for. It is as coarse as they are.
    pub fn failure(&self) -> Option<findings::Failure> {
        use anomalies::AnomalyClass as Class;
        let of_class = |class: &Class| -> &[Kind] {
            match class {
                Class::PhantomValue => &[Kind::PhantomValue],
                Class::FailedWriteObserved => &[Kind::FailedWriteObserved],
                Class::OldValue => &[Kind::OldValue],
                Class::LostUpdate => &[Kind::LostUpdate],
                Class::MissingKey => &[Kind::MissingKey],
                Class::UnexpectedKey => &[Kind::UnexpectedKey],
                Class::NoOrder => &[Kind::NoOrder],
                Class::Contradiction => &[Kind::Contradiction, Kind::Violation],
                Class::NotRecovered => &[Kind::NotRecovered, Kind::Stall],
                Class::EndlessCalls => &[Kind::EndlessCalls],
                Class::Transactions => &[Kind::Isolation, Kind::Episode],
                Class::BrokenPromise => &[Kind::Invariant],
                Class::TimestampsWentBack => &[Kind::Timestamps],
                Class::BrokenExperiment => &[Kind::Scenario],
                Class::ServerCrash => &[],
                Class::ReplicaDivergence => &[Kind::ReplicaDivergence],
            }
        };
        let kinds = self.classes.iter().flat_map(of_class).map(|it| Finding::new(*it, "", ""));
        let crashes = self.crashes.iter().filter(|_| self.are_only_crashes());
        let crashes = crashes.map(|it| Finding::new(Kind::Crash, "", "").distinguished_by(it));
        findings::Failure::of(&kinds.chain(crashes).collect::<Vec<_>>())
    }
}

impl crate::faults_seen::FaultSeen {
    /// Returns the kind under which a plan stores the fault. Foreign histories may have none.
    #[deprecated(note = "use `requested`")]
    pub fn kind(&self) -> Option<plan::FaultKind> {
        plan::FaultKind::named(&self.name)
    }
}
