//! When a store reports a checkpoint, the storage of its log backup must have every earlier commit
//! of that region. A later upload does not help a restore that has already begun.

pub(crate) mod gaps;
#[cfg(test)]
pub(crate) mod tests;

use crate::{
    checks::{
        check::{Check, Outcome, SoFar, announced, violation},
        facts::Facts,
    },
    reading::EventReader,
};
use evidence::{
    Header, MalformedRecord, Record,
    records::{
        log_backup::LogFlush,
        observers::{PathEnd, ReadPathsReport},
    },
};
use findings::{Finding, Requested, Status, Subject, Topic};
use gaps::{Gap, Gaps};
use histories::{Attempt, EventRef, jsonl::Text};
use nemesis::{BackupFault, Family, Fault, Verb};
use std::collections::BTreeMap;
use text::words::{counted, seconds};

const NAME: &str = LogFlush::NAME;
pub(crate) const FAILED_UPLOAD: &str = "checkpoint-after-failed-upload";
pub(crate) const EARLY_CHECKPOINT: &str = "early-log-checkpoint";
pub(crate) const AFTER_PAUSE: &str = "checkpoint-after-pause";
const REUSED_NAME: &str = "log-backup-reuses-checkpoint";
const EVIDENCE_MAX: usize = 5;
const NS_PER_MS: u64 = 1_000_000;

#[derive(Debug, Clone, Default)]
pub(crate) struct LogBackupCheck {
    is_promised: bool,
    /// True if the build turned out to have no log backup.
    is_lacking: bool,
    gaps: Gaps,
}

impl LogBackupCheck {
    pub fn of(header: &Header) -> Self {
        Self { is_promised: header.promises(LogFlush::PROMISE), ..Self::default() }
    }

    /// Returns the known bug whose mechanism left a gap.
    fn cause(&self, gap: &Gap, facts: &Facts<'_>) -> Option<&'static str> {
        let Gap { commit, passed_by, was_reached_before } = gap;
        if *was_reached_before {
            return Some(REUSED_NAME);
        }
        let is_own =
            |(key, start_ts): &(_, _)| *key == commit.key && Some(*start_ts) == commit.start_ts;
        if passed_by.flushed_locks.iter().any(is_own) {
            return Some(EARLY_CHECKPOINT);
        }
        if passed_by.follows_outage && self.stayed_on_its_store(gap, facts) {
            return Some(FAILED_UPLOAD);
        }
        passed_by.precedes_resumption.then_some(AFTER_PAUSE)
    }

    /// A repeated upload has only the files of the one that failed. The later commits go with the
    /// store's next upload, unless its process or its task ends before that.
    fn stayed_on_its_store(&self, Gap { commit, passed_by, .. }: &Gap, facts: &Facts<'_>) -> bool {
        let Some(next_ns) = self.gaps.next_upload_ns(passed_by) else { return true };
        let faults = facts.nemesis.faults.iter().map(|it| &it.seen);
        let mut meanwhile =
            faults.filter(|it| it.begin_ns <= next_ns && passed_by.at_ns <= it.end_ns);
        let has_exited =
            facts.cluster.exits.iter().any(|it| it.store == Some(passed_by.checkpoint.store));
        self.gaps.stored_ns(commit, passed_by).is_some_and(|ns| ns <= next_ns)
            || meanwhile.any(|it| it.requested().is_none_or(|fault| may_discard_files(&fault)))
            || has_exited
    }

    fn finding(&self, cause: Option<&str>, gaps: &[&Gap]) -> Finding {
        let Gap { commit, passed_by, .. } = gaps[0];
        let is_lost = |gap: &&&Gap| self.gaps.stored_ns(&gap.commit, &gap.passed_by).is_none();
        let never = gaps.iter().filter(is_lost).count();
        let sentence = format!(
            "store-{} reported a checkpoint above a commit of {} that the storage lacked; of {}, {}",
            passed_by.checkpoint.store,
            Text(commit.key.clone()),
            counted(gaps.len(), "such commit"),
            if never == 0 { "all arrived later".into() } else { format!("{never} never arrived") },
        );
        let finding = violation("gap in the log backup", sentence)
            .about(Some(Subject::Process(format!("store-{}", passed_by.checkpoint.store))))
            .at(Some(passed_by.at_ns))
            .shown_by(gaps.iter().take(EVIDENCE_MAX).map(|gap| self.described(gap)).collect());
        Finding { cause: cause.map(str::to_owned), ..finding }
    }

    fn described(&self, Gap { commit, passed_by, was_reached_before }: &Gap) -> String {
        let checkpoint = &passed_by.checkpoint;
        let time = |ns: u64| seconds(ns / NS_PER_MS);
        let stored_ns = self.gaps.stored_ns(commit, passed_by);
        let arrival = stored_ns.map(|ns| format!("arrived at {}", time(ns)));
        let circumstance = match () {
            () if *was_reached_before => ", after a restart of the task",
            () if passed_by.follows_outage => ", after an outage of the storage",
            () if passed_by.precedes_resumption => ", soon after the task had resumed",
            () => "",
        };
        format!(
            "at {}, store-{} reported {} for region {}{circumstance}; the commit of {} at {} {}",
            time(passed_by.at_ns),
            checkpoint.store,
            checkpoint.ts,
            checkpoint.region,
            Text(commit.key.clone()),
            commit.ts,
            arrival.as_deref().unwrap_or("never arrived"),
        )
    }
}

/// The read path has not passed if its restores only happened to miss the gaps.
fn with_failed_path(mut goals: Vec<Requested>) -> Vec<Requested> {
    for goal in goals.iter_mut().filter(|goal| goal.topic == Topic::ReadPath && goal.name == NAME) {
        goal.result = Status::Failed;
        goal.detail = "a checkpoint passed commits that the storage lacked".into();
    }
    goals
}

/// Returns false for the faults after which a store certainly has the files that it has not uploaded.
fn may_discard_files(fault: &Fault) -> bool {
    match fault.action {
        Verb::LogBackup(own) => matches!(own, BackupFault::Pause | BackupFault::Restart),
        Verb::Stall(_) => false,
        _ => fault.family() != Family::Region,
    }
}

impl EventReader for LogBackupCheck {
    fn reads_operations(&self) -> bool {
        self.is_promised
    }

    fn observe(
        &mut self,
        event: EventRef<'_>,
        attempts: &[Attempt],
    ) -> Result<(), MalformedRecord> {
        if !self.is_promised {
            return Ok(());
        }
        if let Some(ReadPathsReport(report)) = evidence::read(event)? {
            let own = report.paths.get(NAME);
            self.is_lacking = own.is_some_and(|it| matches!(it.end, PathEnd::Needs(_)));
        }
        self.gaps.observe(event, attempts)
    }
}

impl Check for LogBackupCheck {
    type Report = ();

    fn name(&self) -> &'static str {
        NAME
    }

    fn obliged(&self, header: &Header) -> Option<&'static str> {
        announced(header, LogFlush::PROMISE, "a checkpoint of the log backup above a commit")
            .filter(|_| !self.is_lacking)
    }

    fn so_far(&mut self) -> Option<SoFar<Self>> {
        Some(SoFar::Copy(self.clone()))
    }

    fn finish(self, facts: &Facts<'_>) -> Outcome {
        let mut by_cause: BTreeMap<_, Vec<&Gap>> = BTreeMap::new();
        for gap in &self.gaps.all {
            by_cause.entry(self.cause(gap, facts)).or_default().push(gap);
        }
        let findings = by_cause.iter().map(|(cause, gaps)| self.finding(*cause, gaps));
        let mut outcome = Outcome::of(findings).covering("commits", self.gaps.passed);
        if !by_cause.is_empty() {
            outcome.corrected_goals = Some(with_failed_path(facts.goals.to_vec()));
        }
        outcome
    }
}
