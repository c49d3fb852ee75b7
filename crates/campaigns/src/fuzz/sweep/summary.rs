//! The last screen of a sweep: the bugs that it found, then what was tested and what was not.

use super::{
    bugs::Bugs,
    probes::{FIRST_PASS, is_default, probe_names},
};
use crate::{attempts::Attempt, fuzz::Space};
use checker::Validity;
use nemesis::FaultSpec;
use plan::{Plan, can_suffer};
use report::{Form, wrapped};
use run_directory::{shown_path, write_whole};
use std::{
    collections::{BTreeMap, BTreeSet},
    path::Path,
    time::Duration,
};

/// The file that lists everything that a sweep did not test.
const UNTESTED: &str = "untested.txt";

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
    /// The number of unknown runs that may hide a failure.
    pub unexplained: u64,
    pub bugs: Bugs,
}

impl Summary {
    pub fn skip(&mut self, probe: &'static str, reason: &str) {
        self.skipped.entry(reason.to_owned()).or_default().insert(probe);
    }

    pub fn count(&mut self, probe: &'static str, plan: &Plan, attempt: &Attempt, took: Duration) {
        if attempt.validity() == Validity::Unknown {
            self.undecided.insert(probe);
        } else {
            self.decided.insert(probe);
            let workload = plan.config.workload.name.name();
            self.workloads.insert(plan.kind().own_workload.unwrap_or(workload));
        }
        let Ok(judgement) = &attempt.judged else { return };
        let worked_ms = judgement.ended_early().map_or(plan.config.time_ms, |it| it.after_ms);
        self.add_time(Duration::from_millis(worked_ms), took);
        for fault in judgement.confirmed_faults() {
            *self.faults.entry(fault.seen.name.clone()).or_default() += 1;
        }
        for (kind, count) in judgement.server_activity().into_iter().flat_map(|it| &it.counts) {
            *self.activity.entry(kind.clone()).or_default() += count;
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
    pub fn print(&self, space: &Space, elapsed: Duration, runs_dir: &Path) {
        let form = Form::of_stdout();
        terminal::result("");
        if self.unexplained > 0 {
            let runs = crate::plural::counted(self.unexplained, "run");
            terminal::result(format_args!(
                "UNKNOWN  {runs} came to no verdict, and may hide a failure"
            ));
        }
        self.bugs
            .lines(!self.decided.is_empty(), form)
            .iter()
            .for_each(|it| terminal::prepared(it));
        let (mut rows, untested) = (self.tested(elapsed), self.untested(space));
        let counts = untested.iter().map(|(what, names)| format!("{what}: {}", names.len()));
        if !untested.is_empty() {
            rows.push(("untested", counts.collect::<Vec<_>>().join("; ")));
            let lists =
                untested.iter().map(|(what, names)| format!("{what}: {}\n", names.join(", ")));
            let file = runs_dir.join(UNTESTED);
            let written =
                terminal::complain(write_whole(&file, lists.collect::<String>().as_bytes()));
            rows.extend(
                written.map(|()| ("", format!("their names are in {}", shown_path(&file)))),
            );
        }
        terminal::result("");
        for (label, text) in rows {
            let labels = std::iter::once(label).chain(std::iter::repeat(""));
            for (label, line) in labels.zip(wrapped(&text, form.room())) {
                terminal::result(format_args!("{label:<9}{line}"));
            }
        }
    }

    /// Returns the default probes, and the retired ones that have run.
    fn probes(&self) -> impl Iterator<Item = &'static str> {
        let has_run = |it| self.decided.contains(it) || self.undecided.contains(it);
        probe_names().filter(move |it| is_default(it) || has_run(*it))
    }

    /// Returns the rows of what was tested, each with its label.
    fn tested(&self, elapsed: Duration) -> Vec<(&'static str, String)> {
        let probes = || self.probes();
        let share = 100.0 * self.under_test.as_secs_f64() / elapsed.as_secs_f64().max(1.0);
        let tested = format!(
            "{} of {} probes, {share:.0} % of the time under test; workloads: {}",
            probes().filter(|name| self.decided.contains(name)).count(),
            probes().count(),
            listed(self.workloads.iter().copied()),
        );
        let mut rows = vec![("tested", tested), ("faults", self.faults_by_family())];
        let activity = self.activity.iter().filter(|(_, count)| **count > 0);
        let activity: Vec<_> = activity.map(|(kind, count)| format!("{kind} {count}")).collect();
        rows.extend((!activity.is_empty()).then(|| ("stores", activity.join(", "))));
        rows
    }

    /// Returns the probes and faults that were not tested, by the reason.
    pub(super) fn untested(&self, space: &Space) -> Vec<(String, Vec<&'static str>)> {
        let (probes, mut untested) = (|| self.probes(), Vec::new());
        let mut add = |what: &str, names: Vec<&'static str>| {
            untested.extend((!names.is_empty()).then(|| (what.to_owned(), names)));
        };
        let is_skipped = |name: &&str| self.skipped.values().any(|names| names.contains(name));
        let rest = probes().filter(|name| !self.decided.contains(name) && !is_skipped(name));
        let (undecided, not_run) = rest.partition(|name| self.undecided.contains(name));
        add("probes not run", not_run);
        add("probes without a verdict", undecided);
        if space.target.capabilities().build_lacks_failpoints() {
            let all = FIRST_PASS.iter().flat_map(|round| round.probes);
            let delayed = all.filter(|it| it.load.is_generated() || !it.load.delays.is_empty());
            let names = delayed.map(|it| it.name).filter(|name| self.decided.contains(name));
            add("probes run without failpoints", names.collect());
        }
        for (reason, names) in &self.skipped {
            add(&format!("skipped ({reason})"), names.iter().copied().collect());
        }
        let unseen = FaultSpec::searchable().map(|it| it.name).filter(|name| {
            can_suffer(&space.target, name).is_ok() && !self.faults.contains_key(*name)
        });
        add("faults not tried or not confirmed", unseen.collect());
        untested
    }

    fn faults_by_family(&self) -> String {
        let mut families: BTreeMap<String, u64> = BTreeMap::new();
        for (name, count) in &self.faults {
            if let Some(kind) = FaultSpec::named(name) {
                *families.entry(kind.family.name().to_lowercase()).or_default() += count;
            }
        }
        listed(families.iter().map(|(family, count)| format!("{family} ×{count}")))
    }
}

fn listed(items: impl Iterator<Item = impl Into<String>>) -> String {
    let items: Vec<String> = items.map(Into::into).collect();
    if items.is_empty() { "none".into() } else { items.join(", ") }
}
