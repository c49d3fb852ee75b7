//! `replay`: executes a plan again, once or many times, and measures how often it fails.
//!
//! In: a run directory or a plan. Out: once, a run like any other; many times, a line for each and
//! the rate, compared with the anomalies of the original run if there is one. Real processes repeat
//! the schedule, not the interleaving, so only a rate can be given. In virtual time the plan
//! decides everything, and the histories are compared byte for byte.

#[expect(deprecated, reason = "its released path")]
pub use crate::compat::shown_by;

use crate::{
    CampaignError,
    attempts::{Attempt, Attempts},
    bug_report,
    coverage::RunsCounted,
    gaps::Gaps,
    next::Next,
    seed_shards::SeedRecord,
};
use checker::Validity;
use findings::{Failure, Finding};
use histories::Shard;
use judge::{Assessment, RunVerdict, ended_early::EndedEarly};
use plan::Plan;
use run::{consent, interrupt};
use run_directory::{RunDirectory, shown};
use std::{
    collections::BTreeSet,
    fmt::Write as _,
    io::BufRead,
    path::{Path, PathBuf},
};
use targets::heal;

/// Executes a plan several times, and reports how many runs failed. `from` is the run or the plan
/// that is repeated.
pub fn many(
    plan: &Plan,
    from: &Path,
    times: u32,
    runs_dir: &Path,
) -> Result<RunVerdict, CampaignError> {
    // The link `latest` may point to another run later.
    let from = &std::fs::canonicalize(from).unwrap_or_else(|_| from.to_owned());
    let plan = &consent::obtain(plan)?;
    heal::before_a_run()?;
    let virtual_time = plan.config.target.capabilities().virtual_time;
    terminal::result(format_args!(
        "{}; target: {}; {}",
        runs(times),
        plan.config.target.described(),
        if virtual_time {
            "a run in virtual time is deterministic"
        } else {
            plan.kind().repetition
        }
    ));
    let attempts = Attempts::new()?;
    let (mut rate, original) = (Rate::default(), failure_of(from));
    let mut counted = RunsCounted::new(runs_dir);
    for number in 1..=times {
        let run = RunDirectory::create_derived(runs_dir, &plan.config.name, from)?;
        let attempt = attempts.make_in(run, plan, None)?;
        if attempts.are_interrupted() && attempt.validity() != Validity::Invalid {
            break;
        }
        terminal::result(format_args!(
            "{number:>4}: {} ({})",
            attempt.describe(),
            shown(&attempt.run)
        ));
        rate.add(&attempt, virtual_time)?;
        if let Ok(judgement) = &attempt.judged {
            counted.count(plan, judgement.coverage());
        }
    }
    if rate.all() > 0 {
        let lines = rate.lines(original.as_ref());
        lines.iter().for_each(terminal::result);
        terminal::complain(bug_report::note_rate(from, plan, &lines));
        rate.print_next();
    }
    if attempts.are_interrupted() {
        let said = rate.interrupted(times);
        if rate.failed.is_empty() {
            return Err(CampaignError::Interrupted(said));
        }
        terminal::note(said);
    }
    Ok(rate.verdict())
}

/// Executes a plan with a shard's part of the seeds from its own on, and reports how many runs
/// failed. Runs that are valid leave nothing behind. If the plan was drawn from flags, its faults
/// are drawn again from each seed.
pub fn seeds(
    plan: &Plan,
    is_drawn: bool,
    runs: u64,
    shard: Shard,
    runs_dir: &Path,
) -> Result<RunVerdict, CampaignError> {
    let attempts = Attempts::new()?;
    let mut rate = Rate::default();
    let mut counted = RunsCounted::new(runs_dir);
    let options = serde_json::json!({ "plan": plan, "drawn": is_drawn, "runs": runs });
    let mut record = SeedRecord::begin(&options, shard, runs_dir);
    for place in (0..runs).filter(|place| shard.has_place(*place)) {
        let mut plan = plan.clone();
        plan.config.seed = plan.config.seed.wrapping_add(place);
        if is_drawn {
            plan = plan.redrawn(plan.config.clone())?;
        }
        let attempt = attempts.run_apart(&plan, runs_dir)?;
        if attempts.are_interrupted() && attempt.validity() != Validity::Invalid {
            attempt.discard();
            break;
        }
        terminal::result(format_args!("seed {}: {}", plan.config.seed, attempt.describe()));
        rate.add(&attempt, false)?;
        record.add(plan.config.seed, &plan, &attempt);
        if let Ok(judgement) = &attempt.judged {
            counted.count(&plan, judgement.coverage());
        }
        if attempt.validity() == Validity::Valid {
            attempt.discard();
        } else {
            attempt.keep(runs_dir);
            terminal::result(format_args!("    {}", shown(&attempt.run)));
        }
    }
    record.end(attempts.are_interrupted());
    rate.lines(None).iter().for_each(terminal::result);
    rate.print_next();
    if attempts.are_interrupted() && rate.failed.is_empty() {
        return Err(CampaignError::Interrupted("interrupted: the other seeds were not run".into()));
    }
    Ok(record.verdict())
}

/// Returns the failure of the run in a directory; `None` if it is no run or did not fail.
pub fn failure_of(run: &Path) -> Option<Failure> {
    recorded(run)?.failure()
}

/// Returns the verdict of the run in a directory; `None` if it is no run.
pub(crate) fn recorded(run: &Path) -> Option<Assessment> {
    let run = RunDirectory::at(run.to_owned());
    let again = || judge::assess_run(&run, &judge::Judging::default()).ok();
    Assessment::read(&run).or_else(again)
}

/// Returns true if `--fail-fast` ended a run.
pub fn failed_fast(run: &Assessment) -> bool {
    run.ended_early().is_some_and(EndedEarly::is_at_violation)
}

/// Returns true if a run failed, but only by known bugs. Repeating it is then about those.
#[doc(hidden)]
pub fn has_only_known_bugs(run: &Assessment) -> bool {
    run.failure().is_some() && !run.findings().iter().any(findings::Finding::is_new_failure)
}

/// Prints a note if a replay failed, but not as its original did.
pub fn note_other_failure(original: &Failure, replay: &RunDirectory) {
    let Some(replay) = Assessment::read(replay) else { return };
    if replay.failure().is_some() && !original.recurs_in(replay.findings()) {
        terminal::note("note: this failure is not that of the original run, which did not recur");
    }
}

/// The rate and the kinds of a plan's failures.
#[derive(Debug, Default)]
pub struct Rate {
    valid: u32,
    unknown: u32,
    pub(crate) gaps: Gaps,
    /// The findings of each run that failed, and the names of all their failures.
    failed: Vec<Vec<Finding>>,
    pub(crate) names: BTreeSet<String>,
    first_failed: Option<PathBuf>,
    /// Hashes of the histories, in virtual time, where they must be equal.
    histories: BTreeSet<u32>,
}

/// A number of runs in words.
pub fn runs(number: u32) -> String {
    format!("{number} run{}", if number == 1 { "" } else { "s" })
}

/// Returns a hash of a history's events.
fn hash(history: &Path) -> std::io::Result<u32> {
    let mut text = histories::jsonl::text(history)?;
    let mut hasher = crc32fast::Hasher::new();
    loop {
        let bytes = text.fill_buf()?;
        if bytes.is_empty() {
            return Ok(hasher.finalize());
        }
        hasher.update(bytes);
        let length = bytes.len();
        text.consume(length);
    }
}

impl Rate {
    /// Counts one more attempt.
    pub(crate) fn add(&mut self, attempt: &Attempt, compare: bool) -> Result<(), CampaignError> {
        self.add_findings(attempt.validity(), attempt.findings());
        self.names.extend(attempt.judged.iter().flat_map(Assessment::failure_titles));
        if attempt.validity() == Validity::Unknown {
            self.gaps.add(attempt.gap(), attempt.run.path().to_owned());
        }
        if attempt.validity() == Validity::Invalid {
            self.first_failed.get_or_insert_with(|| attempt.run.path().to_owned());
        }
        if compare { self.add_history(&attempt.run) } else { Ok(()) }
    }

    pub(crate) fn add_findings(&mut self, validity: Validity, findings: &[Finding]) {
        match validity {
            Validity::Valid => self.valid += 1,
            Validity::Unknown => self.unknown += 1,
            Validity::Invalid => self.failed.push(findings.to_vec()),
        }
    }

    pub(crate) fn add_history(&mut self, run: &RunDirectory) -> Result<(), CampaignError> {
        self.histories.insert(hash(&run.history()).map_err(CampaignError::System)?);
        Ok(())
    }

    fn print_next(&self) {
        if let Some(run) = &self.first_failed {
            Next::default().check(run).print();
        } else {
            self.gaps.print(&self.objections(), Path::new(""));
        }
    }

    fn objections(&self) -> Vec<String> {
        self.gaps.objections(self.valid.into(), self.unknown.into(), true)
    }

    /// The number of attempts that were counted.
    fn all(&self) -> u32 {
        self.valid + self.unknown + self.failed.len() as u32
    }

    fn interrupted(&self, times: u32) -> String {
        let [valid, unknown, failed] =
            [self.valid, self.unknown, self.failed.len() as u32].map(u64::from);
        let outcomes = [(valid, "valid"), (unknown, "unknown"), (failed, "failed")];
        interrupt::progress_summary(
            valid + unknown + failed,
            Some(times.into()),
            "times",
            &outcomes,
        )
    }

    /// Returns the worst failure of any attempt; otherwise valid, unless most were unknown or one
    /// may hide a failure.
    pub fn verdict(&self) -> RunVerdict {
        match (self.failed.is_empty(), self.objections().is_empty()) {
            (false, _) => findings::verdict(&self.failed.concat()),
            (true, false) => RunVerdict::Unknown,
            (true, true) => RunVerdict::Valid,
        }
    }

    /// Returns lines with the rate, a comparison of the failures with each other, and one with the
    /// original run.
    pub(crate) fn lines(&self, original: Option<&Failure>) -> Vec<String> {
        let all = self.all();
        let mut said = format!("failed in {} of {}", self.failed.len(), runs(all));
        if self.unknown > 0 {
            let _ = write!(said, ", {} unknown{}", self.unknown, self.gaps.breakdown());
        }
        said += &self.alike();
        if let Some(original) = original
            && !self.failed.is_empty()
        {
            let alike = self.failed.iter().filter(|it| original.recurs_in(it)).count();
            let _ = write!(said, "; {alike} of {} like the original run", self.failed.len());
        }
        let mut lines = vec![said];
        if self.histories.len() == 1 && all > 1 {
            lines.push("all histories are byte-identical".into());
        } else if self.histories.len() > 1 {
            lines.push(format!(
                "{} different histories from one plan: this is a bug in the simulator",
                self.histories.len()
            ));
        }
        lines
    }

    /// Returns a sentence about what the failures have in common.
    fn alike(&self) -> String {
        let Some((first, others)) = self.failed.split_first() else { return String::new() };
        let is_common = |it: &Finding| {
            it.severity.is_failure()
                && others.iter().all(|other| other.iter().any(|own| own.identity == it.identity))
        };
        let difference = if first.iter().any(is_common) { "" } else { ", in different ways" };
        format!("{difference}: {}", Vec::from_iter(self.names.clone()).join(", "))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use findings::Kind;

    #[test]
    fn the_rate_says_whether_failures_are_alike_and_like_the_run() {
        let found = |kind, name| [Finding::new(kind, name, "")];
        let stale = found(Kind::OldValue, "stale read");
        let original = Failure::of(&stale);
        let mut rate = Rate { valid: 6, ..Rate::default() };
        rate.names.extend(["stale read", "lost write"].map(String::from));
        rate.add_findings(Validity::Invalid, &stale);
        rate.add_findings(Validity::Invalid, &found(Kind::OldValue, "lost write"));
        assert_eq!(
            rate.lines(original.as_ref()),
            ["failed in 2 of 8 runs: lost write, stale read; 2 of 2 like the original run"]
        );
        rate.add_findings(Validity::Invalid, &found(Kind::MissingKey, "missing key"));
        let said = rate.lines(original.as_ref()).join("\n");
        assert!(said.contains("runs, in different ways: "), "{said}");
        assert!(said.ends_with("2 of 3 like the original run"), "{said}");
        assert_eq!(rate.verdict(), RunVerdict::Invalid);
        assert_eq!(Rate { unknown: 3, ..Rate::default() }.verdict(), RunVerdict::Unknown);
        assert_eq!(Rate { valid: 1, unknown: 3, ..Rate::default() }.verdict(), RunVerdict::Unknown);
        let mut healthy = Rate { valid: 9, ..Rate::default() };
        for (kind, verdict) in
            [(Kind::Vacuous, RunVerdict::Valid), (Kind::Exit, RunVerdict::Unknown)]
        {
            let mut judged = Assessment::of_nothing("");
            judged.details.findings = found(kind, "").into();
            let run = RunDirectory::at("run".into());
            healthy
                .add(&Attempt { run, judged: Ok(judged), troubles: Vec::new() }, false)
                .expect("counted");
            assert_eq!(healthy.verdict(), verdict);
        }
        let mut hanging = Rate::default();
        hanging.add_findings(Validity::Invalid, &found(Kind::EndlessCalls, "endless calls"));
        assert_eq!(hanging.verdict(), RunVerdict::Stuck);
    }
}
