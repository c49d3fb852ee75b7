//! The last screen of a sweep: what was tested, what was not, and the distinct findings.

use super::probes::{FIRST_PASS, probe_names};
use crate::{attempts::PlanAttempt, bug_report, fuzz::Space};
use checker::Validity;
use judge::anomalies::Anomalies;
use nemesis::FaultKind;
use plan::{Plan, can_suffer, config::TargetConfig};
use report::{Form, wrapped};
use run_directory::shown_path;
use std::{
    collections::{BTreeMap, BTreeSet},
    path::PathBuf,
    time::Duration,
};

/// The totals of a sweep.
#[derive(Debug, Default)]
pub struct Summary {
    /// The time in which clients worked, and the rest of each run's time.
    under_test: Duration,
    overheads: Vec<Duration>,
    /// The probes that got a verdict, and those that got none.
    decided: BTreeSet<&'static str>,
    undecided: BTreeSet<&'static str>,
    /// The probes that cannot run here, by reason.
    skipped: BTreeMap<String, BTreeSet<&'static str>>,
    workloads: BTreeSet<&'static str>,
    /// Confirmed faults by name, and the stores' internal work by kind.
    faults: BTreeMap<String, u64>,
    activity: BTreeMap<String, u64>,
    findings: Vec<Finding>,
}

/// The runs that failed in the same way.
#[derive(Debug)]
struct Finding {
    anomalies: Anomalies,
    known: Option<String>,
    runs: u64,
    /// The time and the bug report of the first one.
    after: Duration,
    report: PathBuf,
}

impl Summary {
    pub fn skip(&mut self, probe: &'static str, reason: &str) {
        self.skipped.entry(reason.to_owned()).or_default().insert(probe);
    }

    pub fn count(
        &mut self,
        probe: &'static str,
        plan: &Plan,
        attempt: &PlanAttempt,
        took: Duration,
    ) {
        if attempt.validity() == Validity::Unknown {
            self.undecided.insert(probe);
        } else {
            self.decided.insert(probe);
            let workload = plan.config.workload.name.name();
            self.workloads.insert(if plan.interleave.is_some() {
                "interleavings"
            } else {
                workload
            });
        }
        let Ok(judgement) = &attempt.judged else { return };
        let worked_ms =
            judgement.ended_early.as_ref().map_or(plan.config.time_ms, |it| it.after_ms);
        self.add_time(Duration::from_millis(worked_ms), took);
        for fault in judgement.confirmed_faults() {
            *self.faults.entry(fault.seen.name.clone()).or_default() += 1;
        }
        for (kind, count) in judgement.server_activity.iter().flat_map(|it| &it.counts) {
            *self.activity.entry(kind.clone()).or_default() += count;
        }
    }

    /// Adds a failed run to the finding with its signature.
    pub fn found(&mut self, attempt: &PlanAttempt, known: Option<String>, after: Duration) {
        let Some(interleavings) = judge::Details::read(&attempt.run).interleavings else {
            return self.add(attempt, attempt.anomalies(), known, after);
        };
        let began = after.saturating_sub(Duration::from_millis(interleavings.totals.elapsed_ms));
        for it in interleavings.findings {
            let names = [format!("{} ({})", it.symptom, it.severity.name())].into();
            let after = began + Duration::from_millis(it.first_after_ms);
            self.add(attempt, Anomalies { names, ..Anomalies::default() }, it.known, after);
        }
    }

    fn add(
        &mut self,
        attempt: &PlanAttempt,
        anomalies: Anomalies,
        known: Option<String>,
        after: Duration,
    ) {
        let is_same = |it: &&mut Finding| {
            let Anomalies { classes, crashes, names, .. } = &it.anomalies;
            (classes, crashes, &it.known) == (&anomalies.classes, &anomalies.crashes, &known)
                && (known.is_some() || !classes.is_empty() || *names == anomalies.names)
        };
        if let Some(finding) = self.findings.iter_mut().find(is_same) {
            finding.runs += 1;
        } else {
            let report = bug_report::path(&attempt.run);
            self.findings.push(Finding { anomalies, known, runs: 1, after, report });
        }
    }

    pub(super) fn add_time(&mut self, worked: Duration, took: Duration) {
        let overhead = took.saturating_sub(worked);
        self.overheads.insert(self.overheads.partition_point(|it| *it < overhead), overhead);
        self.under_test += worked;
    }

    /// Returns the time that a run usually takes beyond the work of its clients. It is the median,
    /// because one stalled cluster takes minutes.
    pub fn usual_overhead(&self) -> Duration {
        self.overheads.get(self.overheads.len().saturating_sub(1) / 2).copied().unwrap_or_default()
    }

    /// `elapsed` is the sum over all jobs.
    pub fn print(&self, space: &Space, elapsed: Duration) {
        let room = Form::of_stdout().room();
        terminal::result("");
        for (label, text) in self.rows(space, elapsed) {
            let labels = std::iter::once(label).chain(std::iter::repeat(""));
            for (label, line) in labels.zip(wrapped(&text, room)) {
                terminal::result(format_args!("{label:<9}{line}"));
            }
        }
    }

    /// Returns the rows of the screen, each with its label.
    pub(super) fn rows(&self, space: &Space, elapsed: Duration) -> Vec<(&'static str, String)> {
        let probes = probe_names;
        let share = 100.0 * self.under_test.as_secs_f64() / elapsed.as_secs_f64().max(1.0);
        let tested = format!(
            "{} of {} probes, {share:.0} % of the time under test; workloads: {}",
            probes().filter(|name| self.decided.contains(name)).count(),
            probes().count(),
            listed(self.workloads.iter().copied()),
        );
        let mut rows = vec![("tested", tested), ("faults", self.faults_by_family())];
        let activity = self.activity.iter().filter(|(_, count)| **count > 0);
        rows.push(("stores", listed(activity.map(|(kind, count)| format!("{kind} {count}")))));

        let mut untested = Vec::new();
        let mut add = |what: &str, names: Vec<&str>| {
            untested.extend((!names.is_empty()).then(|| format!("{what}: {}", names.join(", "))));
        };
        let is_skipped = |name: &&str| self.skipped.values().any(|names| names.contains(name));
        let rest = probes().filter(|name| !self.decided.contains(name) && !is_skipped(name));
        let (undecided, not_run) = rest.partition(|name| self.undecided.contains(name));
        add("probes not run", not_run);
        add("probes without a verdict", undecided);
        if matches!(&space.target, TargetConfig::Binaries(it) if it.lacks_failpoints) {
            let all = FIRST_PASS.iter().flat_map(|round| round.probes);
            let delayed = all.filter(|it| it.load.is_generated() || !it.load.delays.is_empty());
            let names = delayed.map(|it| it.name).filter(|name| self.decided.contains(name));
            add("probes weakened (no failpoints to widen races)", names.collect());
        }
        for (reason, names) in &self.skipped {
            add(&format!("skipped ({reason})"), names.iter().copied().collect());
        }
        let unseen = FaultKind::ALL.into_iter().map(FaultKind::name).filter(|name| {
            can_suffer(&space.target, name).is_ok() && !self.faults.contains_key(*name)
        });
        add("faults not tried or not confirmed", unseen.collect());
        rows.extend(std::iter::once("untested").chain(std::iter::repeat("")).zip(untested));

        for Finding { anomalies, known, runs, after, report } in &self.findings {
            let (label, what) = match known {
                Some(name) => ("known", name.clone()),
                None => ("finding", anomalies.to_string()),
            };
            rows.push((label, format!("{what} ×{runs}, first after {} s", after.as_secs())));
            rows.push(("", shown_path(report)));
        }
        rows
    }

    fn faults_by_family(&self) -> String {
        let mut families: BTreeMap<String, u64> = BTreeMap::new();
        for (name, count) in &self.faults {
            if let Some(kind) = FaultKind::named(name) {
                *families.entry(kind.spec().family.name().to_lowercase()).or_default() += count;
            }
        }
        listed(families.iter().map(|(family, count)| format!("{family} ×{count}")))
    }
}

fn listed(items: impl Iterator<Item = impl Into<String>>) -> String {
    let items: Vec<String> = items.map(Into::into).collect();
    if items.is_empty() { "none".into() } else { items.join(", ") }
}
