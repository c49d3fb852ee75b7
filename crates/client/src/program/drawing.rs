//! Chooses the options of a workload's transaction, and the statements that they add to its steps.

use histories::{Mode, Step};
use rand::{RngExt, SeedableRng};
use rand_chacha::ChaCha8Rng;
use transactions::{Options, Release, Statement, Support, TransactionOption};

pub(super) struct Drawing {
    rng: ChaCha8Rng,
    /// The options of every transaction, and those that each may have.
    always: Options,
    pub(super) allowed: Options,
    stores: Support,
}

impl Drawing {
    pub(super) fn new(seed: u64, always: Options, oldest: Option<Release>) -> Self {
        let oldest = oldest.map(|it| it.to_string());
        let stores = Support::of(oldest.as_deref().map(|it| ("tikv", it)));
        Self { rng: ChaCha8Rng::seed_from_u64(seed), always, allowed: Options::new(), stores }
    }

    /// Draws from the options that the program and the stores support.
    pub(super) fn options(&mut self, supported: &Options, mode: Mode, steps: &[Step]) -> Options {
        let mut options = &self.allowed & supported;
        options.retain(|option| !self.stores.lacks(*option));
        options.retain(|_| self.rng.random_bool(0.4));
        // A scan would miss the flushed writes.
        if mode != Mode::Optimistic || steps.iter().any(|step| matches!(step, Step::Scan(_))) {
            options.remove(&TransactionOption::Pipelined);
        }
        &options | &self.always
    }

    pub(super) fn statements(
        &mut self,
        (mode, options): (Mode, &Options),
        steps: &[Step],
    ) -> Vec<Statement> {
        transactions::statements(steps, (mode, options), || self.rng.random_bool(0.5))
    }
}
