//! [`SelfTest`]: one try of a nightly run's self-test.

use crate::{
    ledger::{Record, Role, RunOutcome, SelfTestExtent},
    nightly::records::{header::NightHeader, trust::is_try},
};
use text::shell::shell_command;

/// The self-test needs some luck to catch a defect, so it has a second try.
const TRIES: u64 = 2;

/// One try of the self-test.
#[derive(Debug, Clone, Copy)]
pub struct SelfTest {
    /// Counted from 1.
    pub number: u64,
    pub seed: u64,
    pub extent: SelfTestExtent,
}

impl SelfTest {
    /// Returns the try that is due after these rows.
    pub fn next(header: &NightHeader, rows: &[Record]) -> Option<Self> {
        let tries: Vec<_> = rows.iter().filter(|row| is_try(row)).collect();
        let number = tries.len() as u64 + 1;
        // Only an escape is tried again: a false positive or an error is not a matter of luck.
        let is_due = tries.last().is_none_or(|row| row.outcome == RunOutcome::Unknown);
        let seed = header.seed.wrapping_add(number - 1);
        let extent = header.settings.self_test_extent();
        (is_due && number <= TRIES).then_some(Self { number, seed, extent })
    }

    pub(crate) fn arguments(self) -> Vec<String> {
        let words = ["self-test"].into_iter().chain(self.extent.flag());
        words.map(str::to_owned).chain(["--seed".into(), self.seed.to_string()]).collect()
    }

    /// Returns its row before it has run.
    pub fn row(self) -> Record {
        let row = Record::new(format!("self-test-{}", self.number), Role::SelfTest.into());
        let command = format!("jepsen-tikv {}", shell_command(self.arguments()));
        Record { command, seed: Some(self.seed), ..row }
    }
}
