//! Tells whether an operation touches the keys of a fault's region.

use crate::transaction::Step;
use crate::{borrowed::OperationRef, fault::field::KeyBounds, operation::Operation};

impl KeyBounds {
    /// Returns true if an operation is about a key between these bounds.
    pub fn touched_by(&self, operation: OperationRef<'_>) -> bool {
        let (start, end) = (&self.0.0[..], &self.1.0[..]);
        let holds = |key: &[u8]| start <= key && (end.is_empty() || key < end);
        let meets = |from: &[u8], to: Option<&[u8]>| {
            (end.is_empty() || from < end) && to.is_none_or(|to| start < to)
        };
        match operation {
            OperationRef::Get { key }
            | OperationRef::Put { key, .. }
            | OperationRef::Delete { key }
            | OperationRef::Cas { key, .. } => holds(key),
            OperationRef::Other(other) => match other {
                Operation::Get { key }
                | Operation::Put { key, .. }
                | Operation::Delete { key }
                | Operation::Cas { key, .. } => holds(key),
                Operation::BatchGet { keys } | Operation::BatchDelete { keys } => {
                    keys.iter().any(|key| holds(key))
                }
                Operation::BatchPut { pairs } => pairs.iter().any(|(key, _)| holds(key)),
                Operation::Scan { start, end, .. } | Operation::DeleteRange { start, end } => {
                    meets(start, end.as_deref())
                }
                Operation::Transaction(transaction) => {
                    transaction.steps.iter().any(|step| match step {
                        Step::Scan(scan) => {
                            meets(&scan.start, Some(&scan.end[..]).filter(|end| !end.is_empty()))
                        }
                        step => holds(step.key()),
                    })
                }
            },
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::jsonl::Text;

    fn bounds(start: &str, end: &str) -> KeyBounds {
        KeyBounds(Text(start.into()), Text(end.into()))
    }

    #[test]
    fn an_operation_touches_the_regions_of_its_keys() {
        let (first, last) = (bounds("", "m"), bounds("m", ""));
        let scan = |start: &str, end: Option<&str>| Operation::Scan {
            start: start.into(),
            end: end.map(Into::into),
            limit: 1,
            reverse: false,
            key_only: false,
        };
        let batch = Operation::BatchGet { keys: vec![b"a".to_vec(), b"m".to_vec()] };
        for (operation, touched) in [
            (Operation::Get { key: b"l".to_vec() }, [true, false]),
            (Operation::Delete { key: b"m".to_vec() }, [false, true]),
            (batch, [true, true]),
            (scan("a", Some("m")), [true, false]),
            (scan("a", Some("n")), [true, true]),
            (scan("m", None), [false, true]),
        ] {
            let found = [&first, &last].map(|region| region.touched_by(operation.borrowed()));
            assert_eq!(found, touched, "{operation:?}");
        }
    }
}
