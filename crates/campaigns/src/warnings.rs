//! The warnings of a search's runs. They change no verdict, so the ledger does not have them.

use crate::plural::counted;
use findings::Finding;
use judge::Assessment;
use serde::{Deserialize, Serialize};

/// So many runs with the same warning keep their files.
pub const EXAMPLES_MAX: usize = 3;

/// Something suspicious that TiKV does not rule out.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Warning {
    /// The part of the audit that gave it, or the name of a finding.
    pub name: String,
    pub sentence: String,
}

/// The runs with one warning.
#[derive(Debug)]
pub struct Warned {
    pub first: Warning,
    /// Where the first of the runs is.
    pub place: String,
    pub runs: usize,
}

/// The distinct warnings of many runs, in the order of their appearance.
#[derive(Debug, Default)]
pub struct Warnings(pub Vec<Warned>);

impl Warning {
    /// Returns one for each goal that a run's build ruled out.
    pub fn of_lacks(judged: &Assessment) -> Vec<Self> {
        let all = judged.details.lacks.iter();
        all.map(|it| Self { name: it.name.clone(), sentence: format!("not tested: {}", it.detail) })
            .collect()
    }

    /// Returns a run's first warning of each name.
    pub fn all(judged: &Assessment) -> Vec<Self> {
        let mut all: Vec<Self> = Vec::new();
        for text in judged.details.audit.iter().flat_map(|it| &it.warnings) {
            let (name, sentence) = text.split_once(": ").unwrap_or((judge::audit::NAME, text));
            if all.iter().all(|other| other.name != name) {
                all.push(Self { name: name.into(), sentence: sentence.into() });
            }
        }
        let loss = judged.details.findings.iter().find(|it| Self::is_one(it));
        all.extend(loss.map(|it| Self { name: it.name.clone(), sentence: it.sentence.clone() }));
        all
    }

    /// Returns true for a finding that a search lists as a warning, and not as a bug.
    pub(crate) fn is_one(finding: &Finding) -> bool {
        finding.name == episodes::admin::UNPROMISED_LOSS
    }
}

impl Warnings {
    /// Adds the warnings of a run. Returns true if it is among the first examples of one.
    pub fn add(&mut self, warnings: &[Warning], place: &str) -> bool {
        let mut is_example = false;
        for warning in warnings {
            if let Some(same) = self.0.iter_mut().find(|it| it.first.name == warning.name) {
                same.runs += 1;
                is_example |= same.runs <= EXAMPLES_MAX;
            } else {
                self.0.push(Warned { first: warning.clone(), place: place.into(), runs: 1 });
                is_example = true;
            }
        }
        is_example
    }

    /// Returns the rows for a summary, escaped and wrapped.
    pub fn lines(&self, form: report::Form) -> Vec<String> {
        let mut lines = Vec::new();
        for Warned { first, place, runs } in &self.0 {
            let labels = std::iter::once("warning").chain(std::iter::repeat(""));
            let mut texts = report::wrapped(&terminal::escaped(first.to_string()), form.room());
            texts.push(terminal::escaped(format!("in {}, first {place}", counted(*runs, "run"))));
            lines.extend(labels.zip(texts).map(|(label, text)| format!("{label:<9}{text}")));
        }
        lines
    }
}

impl std::fmt::Display for Warning {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "{}: {}", self.name, self.sentence)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_run_has_one_warning_for_each_part_of_its_audit() {
        let mut judged = Assessment::of_nothing("");
        assert_eq!(Warning::all(&judged), []);
        judged.details.audit.get_or_insert_default().warnings =
            ["a: region 1: late", "a: region 2: late", "b: slow"].map(String::from).into();
        let all: Vec<_> = Warning::all(&judged).iter().map(Warning::to_string).collect();
        assert_eq!(all, ["a: region 1: late", "b: slow"]);
    }

    #[test]
    fn the_loss_of_a_concurrent_change_is_a_warning_and_no_bug() {
        let mut judged = Assessment::of_nothing("");
        let mut loss =
            Finding::new(findings::Kind::Episode, episodes::admin::UNPROMISED_LOSS, "why");
        loss.severity = findings::Severity::Leak;
        judged.details.findings = vec![loss.clone()];
        assert_eq!(Warning::all(&judged)[0].to_string(), "lost concurrent change: why");
        assert_eq!(crate::ledger::tests::record(vec![loss]).bugs, []);
    }

    #[test]
    fn a_warning_is_listed_once_and_has_a_few_examples() {
        let named = |name: &str| [Warning { name: name.into(), sentence: "why".into() }];
        let mut all = Warnings::default();
        let kept = ["1", "2", "3", "4"].map(|run| all.add(&named("a"), run));
        assert_eq!(kept, [true, true, true, false]);
        assert!(all.add(&named("b"), "5") && !all.add(&[], "6"));
        let lines = all.lines(report::Form { width: 100, colour: false });
        assert_eq!(
            lines[..3],
            ["warning  a: why", "         in 4 runs, first 1", "warning  b: why"]
        );
    }
}
