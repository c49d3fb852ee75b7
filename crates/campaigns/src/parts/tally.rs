//! The results of a long run's parts: a line for each, and all of them together.
//!
//! In: assessments. Out: lines of `parts.jsonl`, lines on stdout, the verdict. Decides nothing but
//! the worst.

use crate::CampaignError;
use checker::Validity;
use judge::{KeysListed, RunVerdict, Verdict, merge::parts::Merged};
use plan::Plan;
use report::{Output, ReportError, RunContext, html};
use run_directory::{RunDirectory, shown, shown_path};
use serde::Serialize;
use text::{complain, shell::shell_word};

/// One part and its result.
#[derive(Debug, Serialize)]
#[serde(rename_all = "kebab-case")]
pub struct Part {
    #[serde(rename = "part")]
    number: u64,
    seed: u64,
    /// The part's verdict.
    pub validity: Validity,
    reasons: Vec<String>,
    /// The number of operations of all outcomes.
    pub operations: u64,
    ok: u64,
    longest_gap_ms: u64,
    seconds: f64,
    judged_seconds: f64,
    history_bytes: u64,
    /// The memory of this process when the part was judged, and its peak so far, MiB.
    memory_mib: Option<u64>,
    memory_max_mib: Option<u64>,
}

/// The results of all parts.
#[derive(Debug, Default)]
pub struct Tally {
    /// The number of valid parts.
    pub valid: u64,
    /// The numbers of the undecided parts.
    pub unknown: Vec<u64>,
    /// The merged verdicts of all parts.
    pub merged: Merged,
    /// The number of operations of all parts.
    pub operations: u64,
    /// The system under test.
    pub target: String,
    /// The invalid part, with sentences about faults that could not be healed.
    pub invalid: Option<(RunDirectory, Vec<String>)>,
    /// The target's own troubles, in sentences.
    pub troubles: Vec<String>,
}

impl Part {
    /// The result of a judged part. The seconds are the part's duration and that of judging it.
    pub fn of(
        number: u64,
        plan: &Plan,
        judged: &Verdict,
        (seconds, judged_seconds): (f64, f64),
        history_bytes: u64,
    ) -> Self {
        let counts = judged.workload.operations.values();
        let gap = judged
            .nemesis
            .faults
            .iter()
            .map(|fault| fault.longest_gap_ns)
            .max()
            .unwrap_or_default();
        Self {
            number,
            seed: plan.config.seed,
            validity: judged.validity,
            reasons: judged.accounts().into_iter().take(3).collect(),
            operations: counts.clone().map(|it| it.ok + it.fail + it.info).sum(),
            ok: counts.map(|it| it.ok).sum(),
            longest_gap_ms: gap / 1_000_000,
            seconds,
            judged_seconds,
            history_bytes,
            memory_mib: memory_mib(|status| status.vmrss),
            memory_max_mib: memory_mib(|status| status.vmhwm),
        }
    }

    /// Formats the part as a line.
    pub fn describe(&self) -> String {
        let memory = self.memory_mib.map_or_else(|| "unknown".into(), |mib| format!("{mib} MiB"));
        format!(
            "part {}: {}, {} operations in {:.0} s, longest gap {} ms, checked in {:.1} s, memory {memory} {}",
            self.number,
            self.validity,
            self.operations,
            self.seconds,
            self.longest_gap_ms,
            self.judged_seconds,
            self.reasons.first().map_or("", String::as_str)
        )
    }
}

/// Returns a value of this process' memory from `/proc`, MiB.
fn memory_mib(kib: fn(&procfs::process::Status) -> Option<u64>) -> Option<u64> {
    let status = procfs::process::Process::myself().and_then(|it| it.status()).ok()?;
    Some(kib(&status)? / 1024)
}

impl Tally {
    /// Writes and prints the result of all parts, and returns the verdict.
    pub(crate) fn conclude(mut self, run: &RunDirectory) -> Result<RunVerdict, CampaignError> {
        let mut merged = std::mem::take(&mut self.merged).assessment();
        let write = |merged: &mut Verdict| {
            complain(merged.write(&run.verdict(), KeysListed::Remarkable));
            complain(html::write_report(run, Ok(merged)));
        };
        if let Some((part, troubles)) = self.invalid {
            let folder = shown(&part);
            let words = Plan::read(&part.plan())
                .map_or_else(|_| shell_word(&folder), |plan| plan.named_again(folder.as_ref()));
            let repeat = format!("jepsen-tikv replay {words}");
            let verdict = harness::report_later(&part, &troubles, repeat);
            write(&mut merged);
            complain(crate::bug_report::write(&part));
            crate::next::Next::after(&part).print();
            return Ok(verdict?);
        }
        let around = RunContext {
            run: Some(shown(run)),
            report: Some(shown_path(&run.html())),
            troubles: self.troubles.clone(),
            ..RunContext::default()
        };
        report::print_summary(&merged, &around, Output::default());
        write(&mut merged);
        match (merged.result(), self.troubles.first()) {
            (RunVerdict::Valid, Some(trouble)) => {
                Err(ReportError::TargetTrouble(trouble.clone()).into())
            }
            (verdict, _) => Ok(verdict),
        }
    }
}
