//! `replay`: executes a plan again, once or many times, and measures how often it fails.
//!
//! In: a run directory or a plan. Out: once, a run like any other; many times, a line for each and
//! the rate, compared with the anomalies of the original run if there is one. Real processes repeat
//! the schedule, not the interleaving, so only a rate can be given. In virtual time the plan
//! decides everything, and the histories are compared byte for byte.

use crate::{
    CampaignError,
    attempts::{Attempts, PlanAttempt},
    bug_report,
    coverage::RunsCounted,
    seed_shards::SeedRecord,
};
use checker::Validity;
use histories::Shard;
use judge::{RunVerdict, anomalies::Anomalies};
use plan::{Plan, config::TargetConfig};
use run::interrupt;
use run_directory::{RunDirectory, shown};
use std::{collections::BTreeSet, fmt::Write as _, io::BufRead, path::Path};
use targets::{consent, heal};

/// Executes a plan several times, and reports how many runs failed. `from` is the run or the plan
/// that is repeated.
pub fn many(
    plan: &Plan,
    from: &Path,
    times: u32,
    runs_dir: &Path,
) -> Result<RunVerdict, CampaignError> {
    // The link `latest` will point to another run later.
    let from = &std::fs::canonicalize(from).unwrap_or_else(|_| from.to_owned());
    consent::ask(plan)?;
    heal::before_a_run()?;
    let virtual_time = plan.config.target == TargetConfig::Simulated;
    terminal::result(format_args!(
        "{}; target: {}; {}",
        runs(times),
        plan.config.target.described(),
        if virtual_time {
            "a run in virtual time is deterministic"
        } else if plan.interleave.is_some() {
            "each on a new cluster"
        } else {
            "real processes repeat the schedule, not the interleaving"
        }
    ));
    let attempts = Attempts::new()?;
    let mut rate = Rate::default();
    let mut counted = RunsCounted::new(runs_dir);
    for number in 1..=times {
        let attempt = attempts.make(plan, runs_dir)?;
        if attempts.are_interrupted() && attempt.validity() != Validity::Invalid {
            break;
        }
        terminal::result(format_args!(
            "{number:>4}: {} ({})",
            attempt.describe(),
            shown(&attempt.run)
        ));
        rate.count(&attempt, virtual_time)?;
        if let Ok(judgement) = &attempt.judged {
            counted.count(plan, &judgement.coverage);
        }
    }
    let original = shown_by(from);
    if rate.all() > 0 {
        let lines = rate.describe(original.as_ref());
        lines.iter().for_each(terminal::result);
        terminal::complain(bug_report::note_rate(from, plan, &lines));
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
        let attempt = attempts.make_apart(&plan, runs_dir)?;
        if attempts.are_interrupted() && attempt.validity() != Validity::Invalid {
            attempt.discard();
            break;
        }
        terminal::result(format_args!("seed {}: {}", plan.config.seed, attempt.describe()));
        rate.count(&attempt, false)?;
        record.count(plan.config.seed, &plan, &attempt);
        if let Ok(judgement) = &attempt.judged {
            counted.count(&plan, &judgement.coverage);
        }
        if attempt.validity() == Validity::Valid {
            attempt.discard();
        } else {
            attempt.keep(runs_dir);
            terminal::result(format_args!("    {}", shown(&attempt.run)));
        }
    }
    record.end(attempts.are_interrupted());
    rate.describe(None).iter().for_each(terminal::result);
    if attempts.are_interrupted() && rate.failed.is_empty() {
        return Err(CampaignError::Interrupted("interrupted: the other seeds were not run".into()));
    }
    Ok(record.verdict())
}

/// Returns the anomalies of a run directory whose run was judged invalid.
pub fn shown_by(run: &Path) -> Option<Anomalies> {
    let judgement = judge::read_verdict(&RunDirectory::at(run.to_owned()))?;
    Some(Anomalies::of(&judgement)).filter(|anomalies| !anomalies.classes.is_empty())
}

/// The rate and the kinds of a plan's failures.
#[derive(Debug, Default)]
pub struct Rate {
    valid: u32,
    unknown: u32,
    failed: Vec<Anomalies>,
    /// Hashes of the histories, in virtual time, where they must be equal.
    histories: BTreeSet<u32>,
}

fn has_no_wrong_data(anomalies: &Anomalies) -> bool {
    use judge::anomalies::AnomalyClass::{NotRecovered, ServerCrash};
    let classes = &anomalies.classes;
    !classes.is_empty() && classes.iter().all(|class| matches!(class, ServerCrash | NotRecovered))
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
    pub fn count(&mut self, attempt: &PlanAttempt, compare: bool) -> Result<(), CampaignError> {
        match attempt.validity() {
            Validity::Valid => self.valid += 1,
            Validity::Unknown => self.unknown += 1,
            Validity::Invalid => self.failed.push(attempt.anomalies()),
        }
        if compare {
            let hash = hash(&attempt.run.history()).map_err(CampaignError::System)?;
            self.histories.insert(hash);
        }
        Ok(())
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

    /// Returns the worst failure of any attempt; otherwise valid if any was valid.
    pub fn verdict(&self) -> RunVerdict {
        match (self.failed.is_empty(), self.valid) {
            (false, _) if self.failed.iter().all(has_no_wrong_data) => RunVerdict::Stuck,
            (false, _) => RunVerdict::Invalid,
            (true, 0) => RunVerdict::Unknown,
            (true, _) => RunVerdict::Valid,
        }
    }

    /// Returns lines with the rate, a comparison of the failures with each other, and one with the
    /// original run.
    pub fn describe(&self, original: Option<&Anomalies>) -> Vec<String> {
        let all = self.all();
        let mut said = format!("failed in {} of {}", self.failed.len(), runs(all));
        if self.unknown > 0 {
            let _ = write!(said, " ({} unknown)", self.unknown);
        }
        said += &self.alike();
        if let Some(original) = original
            && !self.failed.is_empty()
        {
            let is_alike = |failed: &&Anomalies| {
                failed.reproduce(original)
                    && (original.are_only_crashes() || failed.share_a_key_kind(original))
            };
            let alike = self.failed.iter().filter(is_alike).count();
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
        let (mut classes, mut keys) = (first.classes.clone(), first.keys.clone());
        let mut names = first.names.clone();
        for other in others {
            classes.retain(|class| other.classes.contains(class));
            keys.retain(|kind| other.keys.contains(kind));
            names.extend(other.names.iter().cloned());
        }
        // Anomalies of transactions name no kind of key.
        let keys_differ = keys.is_empty() && self.failed.iter().any(|it| !it.keys.is_empty());
        let difference = match (classes.is_empty(), keys_differ) {
            (true, _) => ", in different ways",
            (false, true) => ", on different kinds of keys",
            (false, false) => "",
        };
        let names: Vec<String> = names.into_iter().collect();
        format!("{difference}: {}", names.join(", "))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use judge::anomalies::AnomalyClass;

    fn anomalies(class: AnomalyClass, name: &str) -> Anomalies {
        Anomalies {
            classes: [class].into(),
            names: [name.to_owned()].into(),
            ..Anomalies::default()
        }
    }

    #[test]
    fn the_rate_says_whether_failures_are_alike_and_like_the_run() {
        let stale = anomalies(AnomalyClass::OldValue, "stale read");
        let lost = anomalies(AnomalyClass::OldValue, "lost write");
        let missing = anomalies(AnomalyClass::MissingKey, "missing key");
        let mut rate = Rate { valid: 6, failed: vec![stale.clone(), lost], ..Rate::default() };
        let said = rate.describe(Some(&stale)).join("\n");
        assert!(said.starts_with("failed in 2 of 8 runs: lost write, stale read;"), "{said}");
        assert!(said.ends_with("; 2 of 2 like the original run"), "{said}");
        rate.failed.push(missing);
        let said = rate.describe(Some(&stale)).join("\n");
        assert!(said.contains("runs, in different ways: "), "{said}");
        assert!(said.ends_with("2 of 3 like the original run"), "{said}");
        assert_eq!(rate.verdict(), RunVerdict::Invalid);
        assert_eq!(Rate { unknown: 3, ..Rate::default() }.verdict(), RunVerdict::Unknown);
        assert_eq!(Rate { valid: 1, unknown: 3, ..Rate::default() }.verdict(), RunVerdict::Valid);
    }
}
