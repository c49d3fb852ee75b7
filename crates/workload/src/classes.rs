//! Sorts requests into the classes that a client can get wrong separately, and draws one of a class.

use crate::{Request, Workload, selection::DRAWS_MAX, split_evenly};
use histories::{ClientId, Key, Mode, Operation, Step};
use plan::config::{OperationName, OperationWeights};

/// A value above this size makes a write a large one.
const LARGE_BYTES: usize = 4_096;
/// The random streams of workers and of [`Workload::request_of`] lie elsewhere.
const FIRST_STREAM: u32 = 1 << 30;

/// A kind of request in one place.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub struct RequestClass {
    /// Its [kind](Request::kind).
    pub kind: &'static str,
    /// An adjective for a special case, such as `reverse`.
    pub variant: Option<&'static str>,
    /// The index of its region, or `None` if it spans several.
    pub region: Option<u32>,
}

impl RequestClass {
    /// The kind with its variant, such as `reverse scan`.
    pub fn name(self) -> String {
        self.variant.map_or_else(|| self.kind.into(), |variant| format!("{variant} {}", self.kind))
    }
}

impl Workload {
    /// The keys at which a run with so many regions splits this workload, as clients have them.
    pub fn region_bounds(&self, regions: u32) -> Vec<Key> {
        if regions > 1 { split_evenly(self.keys.to_vec(), regions) } else { Vec::new() }
    }

    /// Draws a request of one class for a client that has sent none yet. With the same `number`,
    /// another client gets the same request with values of its own.
    pub fn request_in(
        &self,
        class: RequestClass,
        bounds: &[Key],
        number: u32,
        client: ClientId,
    ) -> Option<Request> {
        let mut narrow = Self { has_wide_scans: false, ..self.clone() };
        if let Some(name) = OperationName::ALL.into_iter().find(|name| name.name() == class.kind) {
            narrow.config.operations = Some(OperationWeights::new([(name, 1)]));
        }
        let mut generator = narrow.generator(FIRST_STREAM | number);
        (0..DRAWS_MAX).map(|_| generator.next(client)).find(|drawn| drawn.class(bounds) == class)
    }
}

impl Request {
    /// Its class, if regions begin at these sorted keys.
    pub fn class(&self, bounds: &[Key]) -> RequestClass {
        let of_key = |key: &Key| bounds.partition_point(|bound| bound <= key);
        let of_range = |start: &Key, end: Option<&Key>| {
            let last = end.map_or(bounds.len(), |end| bounds.partition_point(|bound| bound < end));
            [of_key(start), last]
        };
        let region = match self {
            Self::Single(operation) => match operation {
                Operation::Get { key }
                | Operation::Put { key, .. }
                | Operation::Delete { key }
                | Operation::Cas { key, .. } => common([of_key(key)]),
                Operation::BatchGet { keys } | Operation::BatchDelete { keys } => {
                    common(keys.iter().map(of_key))
                }
                Operation::BatchPut { pairs } => common(pairs.iter().map(|(key, _)| of_key(key))),
                Operation::Scan { start, end, .. } | Operation::DeleteRange { start, end } => {
                    common(of_range(start, end.as_ref()))
                }
                Operation::Transaction(_) => None,
            },
            Self::Transaction(draft) => common(draft.steps.iter().flat_map(|step| match step {
                Step::Scan(scan) => {
                    of_range(&scan.start, (!scan.end.is_empty()).then_some(&scan.end))
                }
                other => [of_key(other.key()); 2],
            })),
        };
        RequestClass { kind: self.kind(), variant: self.variant(), region }
    }

    /// Returns true if it writes and locks nothing.
    pub fn is_read(&self) -> bool {
        match self {
            Self::Single(operation) => operation.is_read(),
            Self::Transaction(draft) => draft.only_reads() && draft.mode != Mode::Pessimistic,
        }
    }

    fn variant(&self) -> Option<&'static str> {
        let Self::Single(operation) = self else { return None };
        match operation {
            Operation::Put { value, .. } | Operation::Cas { new: value, .. } => {
                (value.len() > LARGE_BYTES).then_some("large")
            }
            Operation::Scan { key_only: true, .. } => Some("key-only"),
            Operation::Scan { reverse: true, .. } => Some("reverse"),
            _ => None,
        }
    }
}

/// Returns the index that all of these are.
fn common(indexes: impl IntoIterator<Item = usize>) -> Option<u32> {
    let mut indexes = indexes.into_iter();
    let first = indexes.next()?;
    indexes.all(|index| index == first).then_some(first as u32)
}
