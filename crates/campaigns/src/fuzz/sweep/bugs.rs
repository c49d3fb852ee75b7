//! The answer of a sweep: its distinct bugs, new ones first, and then known ones by severity.

use crate::{attempts::Attempt, plural::counted};
use findings::{Finding, Kind, Severity, Standing, Subject, standing};
use plan::Plan;
use report::{Form, bug_lines, wrapped};
use std::{collections::BTreeSet, time::Duration};

/// The bugs so far.
#[derive(Debug, Default)]
pub struct Bugs {
    bugs: Vec<Bug>,
    /// The builds under test.
    versions: BTreeSet<String>,
}

/// The runs that showed one bug.
#[derive(Debug)]
struct Bug {
    /// The name of a known bug, or the identity of a new one.
    key: String,
    is_known: bool,
    severity: Severity,
    title: String,
    runs: u64,
    /// The time of the first run.
    after: Duration,
    /// The command that repeats the first of its worst findings.
    command: String,
}

impl Bugs {
    /// Adds the bugs of a run that ended `after` the beginning of the sweep.
    pub fn add(&mut self, plan: &Plan, attempt: &Attempt, after: Duration) {
        let Ok(judged) = &attempt.judged else { return };
        let stores = judged.versions().iter().filter(|it| it.component == "tikv");
        self.versions.extend(stores.map(ToString::to_string));
        let length = Duration::from_nanos(judged.ended_ns().unwrap_or_default());
        let mut counted = BTreeSet::new();
        for finding in distinct(judged.findings()) {
            let key = finding.known.as_ref().unwrap_or(&finding.identity);
            let command = match finding.subject {
                Some(Subject::Episode(number)) => plan.named_again(&attempt.run.episode(number)),
                _ => format!("{} --times 10", plan.named_again(attempt.run.path())),
            };
            let command = format!("jepsen-tikv replay {command}");
            let is_first_of_run = counted.insert(key);
            if let Some(bug) = self.bugs.iter_mut().find(|it| it.key == *key) {
                bug.runs += u64::from(is_first_of_run);
                if finding.severity < bug.severity {
                    (bug.severity, bug.command) = (finding.severity, command);
                }
                continue;
            }
            let before_end =
                finding.at_ns.map(|it| length.saturating_sub(Duration::from_nanos(it)));
            self.bugs.push(Bug {
                key: key.clone(),
                is_known: finding.known.is_some(),
                severity: finding.severity,
                title: title(finding, judged),
                runs: 1,
                after: after.saturating_sub(before_end.unwrap_or_default()),
                command,
            });
        }
    }

    /// Returns the answer in one row, and then the rows of each bug.
    pub fn lines(&self, has_tested: bool, form: Form) -> Vec<String> {
        let mut bugs: Vec<&Bug> = self.bugs.iter().collect();
        bugs.sort_by_key(|it| (it.is_known, it.severity, it.after));
        let known = bugs.iter().filter(|it| it.is_known).count();
        let new = match bugs.len() - known {
            0 if !has_tested && known == 0 => "nothing: no probe came to a verdict".to_owned(),
            0 if known == 0 => "the probes that ran showed no bug".to_owned(),
            0 => format!("no new bug, and {}", counted(known, "known bug")),
            new => format!("{}, and {}", counted(new, "new bug"), counted(known, "known bug")),
        };
        let versions = Vec::from_iter(self.versions.clone()).join(" and ");
        let answer = if versions.is_empty() { new } else { format!("{new} in {versions}") };
        let labels = std::iter::once("found").chain(std::iter::repeat(""));
        let answer = labels.zip(wrapped(&terminal::escaped(answer), form.room()));
        let mut lines: Vec<String> =
            answer.map(|(label, text)| format!("{label:<9}{text}")).collect();
        for Bug { key, is_known, severity, title, runs, after, command } in bugs {
            let (severity, runs, after) = (severity.name(), counted(*runs, "run"), after.as_secs());
            let title = format!("{title} ({severity}; {runs}, first after {after} s)");
            let label = if *is_known { "known" } else { "NEW" };
            lines.extend(bug_lines((label, &title), is_known.then_some(key), command, form));
        }
        lines
    }
}

/// Returns the bugs of a run, and a dead cluster if only that fails it.
fn distinct(findings: &[Finding]) -> impl Iterator<Item = &Finding> {
    let is_dead =
        standing(findings) == Standing::Failed && !findings.iter().any(Finding::is_new_failure);
    findings::bugs(findings)
        .chain(findings.iter().filter(move |it| is_dead && it.kind == Kind::Unhealthy))
}

fn title(finding: &Finding, judged: &judge::Assessment) -> String {
    /// The number of characters shown of a sentence.
    const SENTENCE_MAX: usize = 240;
    let explained = judged.example_of(finding).and_then(|it| Some((it.title()?, it.in_one_line())));
    let (name, sentence) = explained.unwrap_or((finding.name.clone(), finding.sentence.clone()));
    finding.known.clone().unwrap_or_else(|| format!("{name}: {sentence:.SENTENCE_MAX$}"))
}

#[cfg(test)]
mod tests {
    use super::*;
    use findings::{known, known_names};
    use judge::Assessment;
    use run_directory::RunDirectory;

    fn attempt(findings: Vec<Finding>) -> Attempt {
        let mut judged = Assessment::of_nothing("");
        judged.details.findings = findings;
        let run = RunDirectory::at("runs/probe/20261229T101112.131Z".into());
        Attempt { run, judged: Ok(judged), troubles: Vec::new() }
    }

    fn episode(bug: &known::KnownBug<'_>, number: u32) -> Finding {
        let mut finding =
            Finding::new(Kind::Episode, "a symptom", "").about(Some(Subject::Episode(number)));
        (finding.known, finding.severity) = (Some(bug.name.into()), bug.severity);
        finding
    }

    fn lines(runs: Vec<Vec<Finding>>) -> Vec<String> {
        let (plan, mut bugs) =
            (Plan::draw(plan::config::Config::default()).expect("a plan"), Bugs::default());
        for (seconds, findings) in (1..).zip(runs) {
            bugs.add(&plan, &attempt(findings), Duration::from_secs(seconds));
        }
        bugs.lines(true, Form { width: 100, colour: false })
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
         Workaround: Do not call LockKeys in a pipelined transaction
         {run}/episode-1.json
known    reflushed-value (leak; 2 runs, first after 1 s)
         A long value is never collected if a pipelined transaction overwrites it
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
        assert_eq!(lines(vec![Vec::new()])[0], "found    the probes that ran showed no bug");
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
