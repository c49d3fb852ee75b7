//! A [`Tally`] in the words that all campaigns print.

use super::{Bug, Found, Ledger, RunOutcome, Tally};
use crate::CampaignError;
use findings::{RunVerdict, Severity};
use report::{Form, bug_lines};
use text::words::{counted, wrapped};

/// The number of unexplained runs that are printed.
const LISTED_MAX: usize = 10;
/// The number of characters shown of a bug's reason.
const REASON_MAX: usize = 400;

impl Tally {
    /// Returns text such as `5 runs: 3 valid, 1 unknown (1 starved), 1 failed`.
    pub(crate) fn describe(&self) -> String {
        let is_shown = |it: &RunOutcome| *it == RunOutcome::Valid || self.count(*it) > 0;
        let parts: Vec<_> =
            RunOutcome::ALL.into_iter().filter(is_shown).map(|it| self.part(it)).collect();
        format!("{}: {}", counted(self.runs(), "run"), parts.join(", "))
    }

    /// Returns text such as `failed in 2 of 8 runs: stale read`.
    pub fn rate(&self) -> String {
        let failed = self.count(RunOutcome::Invalid);
        let mut parts = vec![format!("failed in {failed} of {}", counted(self.runs(), "run"))];
        let others = RunOutcome::ALL.into_iter().filter(|it| !it.is_verdict());
        parts.extend(others.filter(|it| self.count(*it) > 0).map(|it| self.part(it)));
        if failed == 0 {
            return parts.join(", ");
        }
        let failures = self.bugs.iter().filter(|it| it.found.severity != Some(Severity::Leak));
        let has_common_bug = failures.clone().any(|it| it.runs.len() as u64 >= failed);
        parts.extend((!has_common_bug).then(|| "in different ways".into()));
        let titles: Vec<&str> = failures.map(|it| &*it.found.title).collect();
        format!("{}: {}", parts.join(", "), titles.join(", "))
    }

    fn part(&self, outcome: RunOutcome) -> String {
        let count = self.count(outcome);
        let gaps: Vec<_> = self.gaps.iter().map(|(gap, n)| format!("{n} {}", gap.name())).collect();
        match outcome {
            RunOutcome::Known => format!("{count} with known bugs"),
            RunOutcome::Crash => counted(count, outcome.word()),
            RunOutcome::Unknown if !gaps.is_empty() => {
                format!("{count} {outcome} ({})", gaps.join(", "))
            }
            _ => format!("{count} {outcome}"),
        }
    }

    /// Returns the number of bugs in one row, and then the rows of each bug.
    pub(crate) fn bug_lines(&self, form: Form) -> Vec<String> {
        let known = self.bugs.iter().filter(|it| it.found.known).count();
        let new = match (self.bugs.len() - known, known) {
            (0, 0) if self.count(RunOutcome::Valid) == 0 => {
                "nothing: no run came to a verdict".into()
            }
            (0, 0) => "these runs showed no bug".into(),
            (0, _) => format!("no new bug, and {}", counted(known, "known bug")),
            (new, 0) => counted(new, "new bug"),
            (new, _) => format!("{}, and {}", counted(new, "new bug"), counted(known, "known bug")),
        };
        let versions = Vec::from_iter(self.effort.versions.clone()).join(" and ");
        let answer = if versions.is_empty() { new } else { format!("{new} in {versions}") };
        let labels = std::iter::once("found").chain(std::iter::repeat(""));
        let answer = labels.zip(wrapped(&text::escaped(answer), form.room()));
        let answer = answer.map(|(label, text)| format!("{label:<9}{text}"));
        answer.chain(self.bugs.iter().flat_map(|it| it.lines(form))).collect()
    }

    /// Prints those rows if there is a bug.
    pub(crate) fn print_any_bugs(&self) {
        if !self.bugs.is_empty() {
            self.bug_lines(Form::of_stdout()).iter().for_each(|it| text::prepared(it));
        }
    }

    /// Prints why the verdict is unknown, and the runs that may hide a failure.
    pub(crate) fn print_objections(&self, ledger: &Ledger) {
        if self.verdict != RunVerdict::Unknown || self.objections.is_empty() {
            return;
        }
        let all: Vec<String> = self.objections.iter().map(ToString::to_string).collect();
        let sentence = text::escaped(format!("the result is unknown: {}", all.join("; ")));
        for line in wrapped(&sentence, Form::of_stdout().width) {
            text::prepared(&line);
        }
        for it in ledger.records().iter().filter(|it| it.may_hide_failure()).take(LISTED_MAX) {
            let run = run_directory::shown_path(it.directory());
            text::result(format_args!("    {run}: {}", it.reason()));
        }
    }

    /// Says how far an interrupted campaign came.
    pub(crate) fn progress(&self, planned: Option<u64>, what: &str) -> String {
        let outcomes = RunOutcome::ALL.map(|it| (self.count(it), it.word()));
        run::interrupt::progress_summary(self.runs(), planned, what, &outcomes)
    }

    /// Ends an interrupted campaign. Only a failure is a verdict then.
    pub fn interrupted(
        &self,
        planned: Option<u64>,
        what: &str,
    ) -> Result<RunVerdict, CampaignError> {
        if self.count(RunOutcome::Invalid) == 0 {
            return Err(CampaignError::Interrupted(self.progress(planned, what)));
        }
        text::note(self.progress(planned, what));
        Ok(self.verdict)
    }
}

impl Bug {
    fn lines(&self, form: Form) -> Vec<String> {
        let Found { identity, title, reason, known, severity, command, .. } = &self.found;
        let rest = if reason.chars().count() > REASON_MAX { "…" } else { "" };
        let label = if *known { "known" } else { "NEW" };
        let title = if *known || reason == title {
            title.clone()
        } else {
            format!("{title}: {reason:.REASON_MAX$}{rest}")
        };
        let severity = severity.map_or_default(|it| format!("{}; ", it.name()));
        let after = match self.after.as_secs() {
            0 => String::new(),
            seconds => format!(", first after {seconds} s"),
        };
        let title = format!("{title} ({severity}{}{after})", counted(self.runs.len(), "run"));
        bug_lines((label, &title), known.then_some(identity.as_str()), command, form)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::ledger::{Record, Scope, tests::record};
    use findings::{Finding, Kind, Subject, known, known_names};

    fn episode(bug: &known::KnownBug<'_>, number: u32) -> Finding {
        let mut finding =
            Finding::new(Kind::Episode, "a symptom", "").about(Some(Subject::Episode(number)));
        (finding.known, finding.severity) = (Some(bug.name.into()), bug.severity);
        finding
    }

    fn lines(runs: Vec<Vec<Finding>>) -> Vec<String> {
        let ended =
            |(seconds, it)| Record { ended_after_s: Some(f64::from(seconds)), ..record(it) };
        let ledger: Ledger = (1..).zip(runs).map(ended).collect();
        ledger.tally(&Scope::default()).bug_lines(Form { width: 100, colour: false })
    }

    #[test]
    fn new_bugs_come_first_and_known_ones_follow_by_severity() {
        let named = |name| episode(known::named(name).expect("registered"), 1);
        let mut exit = Finding::new(Kind::Crash, "server crash", "");
        exit.known = Some("flushed-lock-panic".into());
        let stall = Finding::new(Kind::Stall, "failover", "region 7 did not serve");
        let lines = lines(vec![
            vec![named("reflushed-value"), exit, named("flushed-lock-panic")],
            vec![named("reflushed-value"), Finding::new(Kind::Vacuous, "", "")],
            vec![stall],
        ]);
        let run = "jepsen-tikv replay runs/probe/20261229T101112.131Z";
        assert_eq!(
            lines.join("\n"),
            format!(
                "\
found    1 new bug, and 2 known bugs
NEW      failover: region 7 did not serve (lost progress; 1 run, first after 3 s)
         {run} --times 10
known    flushed-lock-panic (crash; 1 run, first after 1 s)
         A store panics when a pipelined transaction reads a key that it only locked
         Affects: TiKV from 8.0.0
         Workaround: Do not call LockKeys in a pipelined transaction
         {run}/episode-1.json
known    reflushed-value (leak; 2 runs, first after 1 s)
         A long value is never collected if a pipelined transaction overwrites it
         Affects: TiKV from 8.0.0
         Workaround: none is known
         {run}/episode-1.json"
            )
        );
    }

    #[test]
    fn a_known_bug_has_the_severity_and_command_of_its_worst_finding() {
        let bug = known::named("prewrite-after-commit").expect("registered");
        let mut worse = episode(bug, 2);
        worse.severity = Severity::WrongData;
        let text = lines(vec![vec![episode(bug, 1)], vec![worse, episode(bug, 3)]]).join("\n");
        assert!(text.contains("(wrong data; 2 runs") && text.ends_with("episode-2.json"), "{text}");
    }

    #[test]
    fn a_search_without_findings_speaks_only_for_its_probes() {
        assert_eq!(lines(vec![Vec::new()])[0], "found    these runs showed no bug");
    }

    #[test]
    fn every_registered_bug_fits_100_columns_and_is_counted_as_in_a_report() {
        let all: Vec<Finding> =
            known::REGISTRY.iter().zip(1..).map(|(bug, n)| episode(bug, n)).collect();
        let count = known_names(&all).len();
        let lines = lines(vec![all]);
        assert_eq!(lines[0], format!("found    no new bug, and {count} known bugs"));
        assert_eq!(lines.iter().find(|line| line.chars().count() > 100), None);
    }
}
