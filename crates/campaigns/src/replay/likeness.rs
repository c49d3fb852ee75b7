//! Compares the replays of a plan with the original run, and their histories with each other.

use crate::{CampaignError, ledger::Tally};
use findings::{Failure, Finding};
use run_directory::RunDirectory;
use std::{collections::BTreeSet, io::BufRead, path::Path};

#[derive(Debug, Default)]
pub(crate) struct Likeness {
    /// The findings of each replay that failed.
    failures: Vec<Vec<Finding>>,
    /// Hashes of the histories that must be equal.
    histories: BTreeSet<u32>,
}

impl Likeness {
    /// Takes the findings of a replay, and its directory if it is deterministic.
    pub fn add(
        &mut self,
        findings: &[Finding],
        run: Option<&RunDirectory>,
    ) -> Result<(), CampaignError> {
        self.failures.extend(Failure::of(findings).map(|_| findings.to_vec()));
        if let Some(run) = run {
            self.histories.insert(hash(&run.history()).map_err(CampaignError::System)?);
        }
        Ok(())
    }

    /// Returns the failure rate with these comparisons.
    pub fn lines(&self, tally: &Tally, original: Option<&Failure>) -> Vec<String> {
        let compared = original.filter(|_| !self.failures.is_empty()).map(|original| {
            let alike = self.failures.iter().filter(|it| original.recurs_in(it)).count();
            format!("; {alike} of {} like the original run", self.failures.len())
        });
        let histories = match self.histories.len() {
            1 if tally.runs() > 1 => Some("all histories are byte-identical".into()),
            0 | 1 => None,
            count => Some(format!(
                "{count} different histories from one plan: this is a bug in the simulator"
            )),
        };
        std::iter::once(tally.rate() + &compared.unwrap_or_default()).chain(histories).collect()
    }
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

#[cfg(test)]
mod tests {
    use super::*;
    use crate::ledger::{Ledger, Scope, tests::record};
    use findings::Kind;

    #[test]
    fn the_rate_says_whether_failures_are_alike_and_like_the_run() {
        let found = |kind, name| vec![Finding::new(kind, name, "")];
        let original = Failure::of(&found(Kind::OldValue, "stale read"));
        let (mut ledger, mut likeness) = (Ledger::default(), Likeness::default());
        let mut add = |findings: Vec<Finding>| {
            likeness.add(&findings, None).expect("no file is read");
            ledger.append(record(findings));
            likeness.lines(&ledger.tally(&Scope::default()), original.as_ref()).concat()
        };
        assert_eq!(add(Vec::new()), "failed in 0 of 1 run");
        add(found(Kind::OldValue, "stale read"));
        assert_eq!(
            add(found(Kind::OldValue, "lost write")),
            "failed in 2 of 3 runs: stale read; 2 of 2 like the original run"
        );
        let line = add(found(Kind::MissingKey, "missing key"));
        assert!(line.contains("runs, in different ways: "), "{line}");
        assert!(line.ends_with("2 of 3 like the original run"), "{line}");
    }
}
