//! Adds to an aborted read the error with which the observed transaction failed.
//!
//! In: the checker's anomalies, and a way to read the history again, since errors are not kept
//! while it is checked. Out: longer sentences.

use checker::{Anomalous, AnomalyKind};
use histories::{Outcome, Process, ReadError, Source, What, WhatRef};
use std::collections::BTreeMap;

/// The most characters of an error.
const ERROR_MAX: usize = 160;

pub(crate) fn add_errors(anomalies: &mut [Anomalous], open: impl FnOnce() -> Option<Source>) {
    let mut errors: BTreeMap<u64, Option<String>> =
        anomalies.iter().filter_map(failed).map(|event| (event, None)).collect();
    let Some(source) = (!errors.is_empty()).then(open).flatten() else { return };
    let mut open = BTreeMap::new();
    // The history was read before; if it has changed since, the sentences only stay shorter.
    let _ = source.visit(|event| {
        match event.what {
            WhatRef::Invoke(_) if errors.contains_key(&event.index) => {
                open.insert(event.process, event.index);
            }
            WhatRef::Complete(..) => {
                if let Some(invoked) = open.remove(&event.process) {
                    errors.insert(invoked, event.error.map(shortened));
                }
            }
            _ => {}
        }
        Ok::<(), ReadError>(())
    });
    for anomaly in anomalies {
        if let Some(error) = failed(anomaly).and_then(|event| errors.get(&event)?.as_ref()) {
            anomaly.counterexample.sentence.extend(["; its error was: ", error]);
        }
    }
}

/// The event that invoked the failed transaction of an aborted read.
fn failed(anomaly: &Anomalous) -> Option<u64> {
    let found = (anomaly.kind == AnomalyKind::AbortedRead).then_some(&anomaly.counterexample)?;
    let mut originals = found.operations.iter();
    let mut open: BTreeMap<Process, u64> = BTreeMap::new();
    for event in &found.events {
        match event.what {
            What::Invoke(_) => _ = open.insert(event.process, *originals.next()?),
            What::Complete(_, Outcome::Fail) => return open.remove(&event.process),
            _ => {}
        }
    }
    None
}

fn shortened(error: &str) -> String {
    text::words::shortened(error, ERROR_MAX)
}
