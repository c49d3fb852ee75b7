//! Narrows a workload to what a client supports, or to one kind of request.

use crate::{Request, Workload, register};
use histories::{ClientId, Operation};
use plan::config::{OperationName, OperationWeights};

const REVERSE: &str = "reverse";
const KEY_ONLY: &str = "key_only";
/// The random streams of workers lie below this one.
const FIRST_STREAM: u32 = 1 << 31;
/// Far more draws than the rarest kind of transaction needs.
pub(crate) const DRAWS_MAX: usize = 10_000;

impl Workload {
    /// This workload without the raw operations and arguments that a client lacks.
    #[must_use]
    pub fn limited_to(mut self, supports: impl Fn(&str) -> bool) -> Self {
        if !self.config.name.spec().weighted_operations {
            return self;
        }
        let weights = register::weights(self.config.operations.as_ref(), self.config.atomic);
        let (mut kept, lacking): (Vec<_>, Vec<_>) =
            weights.into_iter().filter(|it| it.1 > 0).partition(|it| supports(it.0.name()));
        self.withheld = lacking.iter().map(|it| it.0.name()).collect();
        if kept.iter().any(|it| it.0 == OperationName::Scan) {
            let drawn = [REVERSE].into_iter().chain(self.has_boundary_values.then_some(KEY_ONLY));
            self.withheld.extend(drawn.filter(|name| !supports(name)));
        }
        if kept.is_empty() {
            kept.push((OperationName::Get, 1));
        }
        // Given weights have another order than the default ones, which changes what a seed draws.
        if !lacking.is_empty() {
            self.config.operations = Some(OperationWeights::new(kept));
        }
        self
    }

    /// The operations and arguments that [`Self::limited_to`] left out.
    pub fn withheld(&self) -> &[&'static str] {
        &self.withheld
    }

    /// Draws a request of one [kind](Request::kind) for a client that has sent none yet. Raw writes
    /// all go to one key, so that they overwrite little evidence.
    pub fn request_of(&self, kind: &str, client: ClientId) -> Option<Request> {
        let mut narrow = Self { has_wide_scans: false, has_boundary_values: false, ..self.clone() };
        if let Some(name) = OperationName::ALL.into_iter().find(|it| it.name() == kind) {
            narrow.config.operations = Some(OperationWeights::new([(name, 1)]));
            narrow.keys = [self.keys.last()?.clone()].into();
        }
        let mut generator = narrow.generator(FIRST_STREAM | client as u32);
        (0..DRAWS_MAX).map(|_| generator.next(client)).find(|it| it.kind() == kind)
    }
}

impl Request {
    /// Its name in `--operations`, or a kind of transaction such as `pessimistic transaction`.
    pub fn kind(&self) -> &'static str {
        match self {
            Self::Single(Operation::Put { ttl_s: Some(_), .. }) => OperationName::PutTtl.name(),
            Self::Single(operation) => operation.name(),
            Self::Transaction(draft) => draft.kind(),
        }
    }

    pub(crate) fn clear_arguments(&mut self, withheld: &[&str]) {
        if let Self::Single(Operation::Scan { reverse, key_only, .. }) = self {
            *reverse &= !withheld.contains(&REVERSE);
            *key_only &= !withheld.contains(&KEY_ONLY);
        }
    }
}
