//! Lists the warnings among the doubts of a search's runs, each once.

use crate::ledger::{Doubt, Warning};
use text::words::counted;

/// So many runs with the same warning keep their files.
pub const EXAMPLES_MAX: usize = 3;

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

impl Warnings {
    /// Adds the warnings of a run. Returns true if it is among the first examples of one.
    pub fn add<'a>(&mut self, doubts: impl IntoIterator<Item = &'a Doubt>, place: &str) -> bool {
        let mut is_example = false;
        for warning in doubts.into_iter().map(Doubt::warning) {
            if let Some(same) = self.0.iter_mut().find(|it| it.first.name == warning.name) {
                same.runs += 1;
                is_example |= same.runs <= EXAMPLES_MAX;
            } else {
                self.0.push(Warned { first: warning, place: place.into(), runs: 1 });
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
            let mut texts = text::words::wrapped(&text::escaped(first.to_string()), form.room());
            texts.push(text::escaped(format!("in {}, first {place}", counted(*runs, "run"))));
            if !first.advice.is_empty() {
                texts.extend(text::words::wrapped(&text::escaped(&first.advice), form.room()));
            }
            lines.extend(labels.zip(texts).map(|(label, text)| format!("{label:<9}{text}")));
        }
        lines
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_warning_is_listed_once_and_has_a_few_examples() {
        let named = |name: &str| [Doubt::Warning(Warning::new(name, "why"))];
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
