//! Lets one attempt run an episode many times on its cluster, and counts those runs.
//!
//! An *episode* is a short, generated test case, which takes much less time than a cluster's start.
//! A *batch* is the plan of such an attempt. It lists an interleaving many times, and ends at its
//! first failure. A raw sequence is listed once, because its replay already repeats it until it fails.
//!
//! The runs of a batch share their cluster, so they are not independent of its luck.

use super::{Attempt, Sought};
use crate::statistics::Runs;
use checker::Validity;
use findings::{Finding, Subject};
use plan::{
    Plan, RunKind,
    episodes::episode::{Episode, Step},
};

/// How often a batch lists an interleaving, and one that takes seconds.
const TIMES: usize = 20;
const SLOW_TIMES: usize = 3;

impl Sought {
    /// Returns the plan that runs the one episode of a plan many times. Any other stays as it is.
    pub fn batch(&self, plan: &Plan) -> Plan {
        let mut batch = plan.clone();
        if let RunKind::Interleavings(listed) = &plan.kind
            && let [episode] = &listed.episodes[..]
            && !listed.shrink
        {
            // A known bug does not end the run, and may crash a store each time.
            let is_slow = takes_seconds(episode) || self.is_registered();
            batch.repeat_episodes(if is_slow { SLOW_TIMES } else { TIMES });
            batch.execution.fail_fast = true;
        }
        batch
    }

    /// Returns the runs of an attempt at a batch: each execution of its one episode. An attempt at
    /// any other plan is one run, and so is one whose episodes do not tell how many failed.
    pub fn runs(&self, batch: &Plan, attempt: &Attempt) -> Runs {
        let answer = self.answer(attempt);
        self.runs_of_episode(batch, attempt, answer).unwrap_or_else(|| {
            let mut one = Runs::default();
            one.add(answer);
            one
        })
    }

    fn runs_of_episode(&self, batch: &Plan, attempt: &Attempt, answer: Validity) -> Option<Runs> {
        if answer == Validity::Unknown || !has_one_episode(batch) {
            return None;
        }
        let report = attempt.judged.as_ref().ok()?.reports.interleavings.as_ref()?;
        let is_own = |number: u32| {
            let is_about = |finding: &Finding| finding.subject == Some(Subject::Episode(number));
            attempt.findings().iter().any(|finding| is_about(finding) && self.is(finding))
        };
        // One execution can show several forms of a failure, so their counts are not added.
        let own = report.findings.iter().filter(|found| is_own(found.number));
        let failed = own.map(|found| found.episodes).max().unwrap_or(0);
        let executed = u32::try_from(report.totals.episodes).ok()?;
        let failed = u32::try_from(failed).ok()?.min(executed);
        let is_counted = executed > 0 && (failed > 0) == (answer == Validity::Invalid);
        is_counted.then_some(Runs { valid: executed - failed, failed, unknown: 0 })
    }
}

fn takes_seconds(episode: &Episode) -> bool {
    let restarts = episode.steps.iter().any(|step| matches!(step, Step::Restart { .. }));
    restarts || episode.collects() || episode.reads_safe_ts()
}

/// Returns true if all that a plan executes is one episode, however often.
fn has_one_episode(plan: &Plan) -> bool {
    match &plan.kind {
        RunKind::Interleavings(listed) => !listed.shrink && is_one(&listed.episodes),
        RunKind::RawSequences(listed) => !listed.shrink && is_one(&listed.sequences),
        _ => false,
    }
}

fn is_one<T: PartialEq>(listed: &[T]) -> bool {
    listed.first().is_some_and(|first| listed.iter().all(|other| other == first))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::attempts::sought::tests::{found, run_with};
    use findings::Kind;
    use plan::config::Config;
    use run_directory::RunDirectory;
    use serde_json::json;

    fn plan_of(episodes: Vec<Episode>) -> Plan {
        Plan::draw(Config::default()).expect("a plan").with_episodes(episodes)
    }

    fn with_step(step: &serde_json::Value) -> Episode {
        let episode = json!({"regions": [0], "clients": [{"kind": "gc"}], "steps": [step]});
        serde_json::from_value(episode).expect("an episode")
    }

    fn torn_commit() -> Finding {
        found(Kind::Episode, "", "torn commit").about(Some(Subject::Episode(1)))
    }

    fn sought() -> Sought {
        Sought::of(&run_with(&[torn_commit()])).expect("a failure")
    }

    /// An attempt that executed so many episodes, of which `failed` count for its first finding.
    fn attempt(findings: &[Finding], executed: u64, failed: u64) -> Attempt {
        let report = json!({
            "number": 1, "severity": episodes::Severity::WrongData, "symptom": "", "guarantee": "",
            "sentence": "", "episodes": failed, "first-after-ms": 0, "regions": {}, "sequence": [],
            "records": {},
        });
        let mut verdict = run_with(findings);
        let search = verdict.reports.interleavings.get_or_insert_default();
        search.totals.episodes = executed;
        if failed > 0 {
            search.findings.push(serde_json::from_value(report).expect("a report"));
        }
        Attempt { run: RunDirectory::at("run".into()), judged: Ok(verdict), troubles: Vec::new() }
    }

    #[test]
    fn only_a_single_episode_is_repeated_and_a_slow_one_less_often() {
        let quick = with_step(&json!({"step": "split", "key": "a"}));
        let slow = with_step(&json!({"step": "restart", "key": "a"}));
        for (episodes, expected) in [
            (vec![quick.clone()], vec![quick.clone(); TIMES]),
            (vec![slow.clone()], vec![slow.clone(); SLOW_TIMES]),
            (vec![quick.clone(), slow.clone()], vec![quick, slow]),
            (Vec::new(), Vec::new()),
        ] {
            assert_eq!(sought().batch(&plan_of(episodes)).kind, plan_of(expected).kind);
        }
    }

    #[test]
    fn each_execution_counts_unless_the_evidence_for_that_is_missing() {
        let batch = sought().batch(&plan_of(vec![Episode::default()]));
        let counts = |plan: &Plan, attempt: &Attempt| {
            let Runs { valid, failed, unknown } = sought().runs(plan, attempt);
            [valid, failed, unknown]
        };
        assert_eq!(counts(&batch, &attempt(&[], 20, 0)), [20, 0, 0]);
        assert_eq!(counts(&batch, &attempt(&[torn_commit()], 20, 7)), [13, 7, 0]);
        assert_eq!(counts(&batch, &attempt(&[torn_commit()], 20, 0)), [0, 1, 0]);
        let incomplete = found(Kind::MissingEvidence, "", "");
        assert_eq!(counts(&batch, &attempt(&[incomplete], 19, 0)), [0, 0, 1]);
        let other = found(Kind::Episode, "", "lost lock").about(Some(Subject::Episode(1)));
        assert_eq!(counts(&batch, &attempt(&[other], 20, 7)), [0, 0, 1]);
        let search = plan_of(Vec::new());
        assert_eq!(counts(&search, &attempt(&[], 900, 0)), [1, 0, 0]);
    }
}
