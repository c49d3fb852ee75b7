//! The last screen of a sweep: the bugs that it found, then what was tested and what was not.

use super::{
    probes::{FIRST_PASS, is_default, probe_names},
    rounds,
};
use crate::{
    fuzz::Space,
    ledger::{Ledger, Objection, Record, Role, Skip, Tally},
};
use nemesis::FaultSpec;
use plan::can_suffer;
use report::Form;
use run_directory::{shown_path, write_whole};
use std::{
    collections::{BTreeMap, BTreeSet},
    path::Path,
    time::Duration,
};
use text::words::wrapped;

/// The file that lists everything that a sweep did not test.
const UNTESTED: &str = "untested.txt";

/// A view of a sweep's ledger.
pub struct Summary<'a> {
    pub ledger: &'a Ledger,
    pub tally: &'a Tally,
}

impl<'a> Summary<'a> {
    fn has_run(&self, probe: &str) -> bool {
        self.records_of(probe).any(|record| record.runs > 0)
    }

    fn has_verdict(&self, probe: &str) -> bool {
        self.records_of(probe).any(|record| record.outcome.is_verdict())
    }

    fn records_of(&self, probe: &str) -> impl Iterator<Item = &Record> {
        let role = Role::Probe { name: probe.into() };
        self.ledger.records().iter().filter(move |record| record.step.role == role)
    }

    /// `elapsed` is the sum over all jobs.
    pub fn print(&self, space: &Space, elapsed: Duration, runs_dir: &Path) {
        let form = Form::of_stdout();
        text::result("");
        if let Some(Objection::MayHideFailure { runs }) = self.tally.objections.first() {
            let runs = text::words::counted(*runs, "run");
            // A failure decides the search.
            let label = if self.tally.verdict == findings::RunVerdict::Unknown {
                "UNKNOWN"
            } else {
                "warning"
            };
            text::result(format_args!(
                "{label}  {runs} came to no verdict, and may hide a failure"
            ));
        }
        self.tally.bug_lines(form).iter().for_each(|it| text::prepared(it));
        let (mut rows, untested) = (self.tested(space, elapsed), self.untested(space));
        let counts = untested.iter().map(|(what, names)| format!("{what}: {}", names.len()));
        if !untested.is_empty() {
            rows.push(("untested", counts.collect::<Vec<_>>().join("; ")));
            let lists =
                untested.iter().map(|(what, names)| format!("{what}: {}\n", names.join(", ")));
            let file = runs_dir.join(UNTESTED);
            let written = text::complain(write_whole(&file, lists.collect::<String>().as_bytes()));
            rows.extend(
                written.map(|()| ("", format!("their names are in {}", shown_path(&file)))),
            );
        }
        text::result("");
        for (label, text) in rows {
            let labels = std::iter::once(label).chain(std::iter::repeat(""));
            for (label, line) in labels.zip(wrapped(&text, form.room())) {
                text::result(format_args!("{label:<9}{line}"));
            }
        }
    }

    /// Returns the default probes, and the retired ones that have run.
    fn probes(&self, space: &Space) -> impl Iterator<Item = &'static str> {
        probe_names().filter(move |it| is_default(it, space) || self.has_run(it))
    }

    /// Returns the rows of what was tested, each with its label.
    fn tested(&self, space: &Space, elapsed: Duration) -> Vec<(&'static str, String)> {
        let probes = || self.probes(space).filter(|it| *it != rounds::NAME);
        let count = |is_verdict| -> u64 {
            let all = self.ledger.records().iter().filter(|it| it.step.is_round());
            all.filter(|it| it.outcome.is_verdict() == is_verdict).map(|it| it.runs).sum()
        };
        let rounds = text::words::counted(count(true), "round");
        let rounds = match count(false) {
            0 => rounds,
            undecided => format!("{rounds} ({undecided} more had no verdict)"),
        };
        let share = 100.0 * self.tally.effort.worked.as_secs_f64() / elapsed.as_secs_f64().max(1.0);
        let tested = format!(
            "{} of {} probes and {rounds}, {share:.0} % of the time under test; workloads: {}",
            probes().filter(|name| self.has_verdict(name)).count(),
            probes().count(),
            listed(self.tally.effort.workloads.iter().copied()),
        );
        let mut rows = vec![("tested", tested), ("faults", self.faults_by_family())];
        let activity = self.tally.effort.activity.iter().filter(|(_, count)| **count > 0);
        let activity: Vec<_> = activity.map(|(kind, count)| format!("{kind} {count}")).collect();
        rows.extend((!activity.is_empty()).then(|| ("stores", activity.join(", "))));
        rows
    }

    /// Returns the probes and faults that were not tested, by the reason.
    pub fn untested(&self, space: &Space) -> Vec<(String, Vec<&'a str>)> {
        let (probes, mut untested) = (|| self.probes(space), Vec::new());
        let mut add = |what: &str, names: Vec<&'a str>| {
            untested.extend((!names.is_empty()).then(|| (what.to_owned(), names)));
        };
        // The time limit is the usual reason why a probe did not run.
        let mut skipped: BTreeMap<String, BTreeSet<&str>> = BTreeMap::new();
        for record in self.ledger.records() {
            let reason = match &record.skip {
                None | Some(Skip::NoTime) => continue,
                Some(Skip::Impossible(why)) => why.clone(),
                Some(other) => other.to_string(),
            };
            skipped.entry(reason).or_default().insert(super::name_of(&record.step.role));
        }
        let is_skipped = |name: &&str| skipped.values().any(|names| names.contains(name));
        let rest = probes().filter(|name| !self.has_verdict(name) && !is_skipped(name));
        let (undecided, mut not_run): (Vec<_>, Vec<_>) = rest.partition(|name| self.has_run(name));
        // The row `tested` counts rounds apart from probes.
        not_run.retain(|name| *name != rounds::NAME);
        add("probes not run", not_run);
        add("probes without a verdict", undecided);
        if space.target.capabilities().build_lacks_failpoints() {
            let all = FIRST_PASS.iter().flat_map(|round| round.probes);
            let delayed = all.filter(|it| it.load.is_generated() || !it.load.delays.is_empty());
            let names = delayed.map(|it| it.name).filter(|name| self.has_verdict(name));
            add("probes run without failpoints", names.collect());
        }
        for (reason, names) in &skipped {
            add(&format!("skipped ({reason})"), names.iter().copied().collect());
        }
        let unseen = FaultSpec::searchable().map(|it| it.name).filter(|name| {
            can_suffer(&space.target, name).is_ok() && !self.tally.effort.faults.contains_key(*name)
        });
        add("faults not tried or not confirmed", unseen.collect());
        untested
    }

    fn faults_by_family(&self) -> String {
        let mut families: BTreeMap<String, u64> = BTreeMap::new();
        for (name, count) in &self.tally.effort.faults {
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
