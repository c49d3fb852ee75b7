//! Tells the bug `tikv-client-scans` from other wrong reads.
//!
//! A key that a scan omits was read as absent, which is also a stale read. The bug is the cause of
//! such findings only if the history is valid without its scans.

use crate::{Assessment, OPERATIONS};
use checker::{Collector, Options, Validity};
use findings::{Finding, Kind};
use histories::{EventRef, Header, Operation, OperationRef, ReadError, Source, WhatRef};

/// Names that bug as the cause of a run's wrong reads if it accounts for all of them.
pub(crate) fn trace_stock_scans(
    assessed: &mut Assessment,
    (header, options): (&Header, &Options),
    open: impl FnOnce() -> Option<Source>,
) {
    let is_explained = header.fields.get("client").is_some_and(|it| it == "tikv-client-stock")
        && assessed.has(Kind::MissingKey)
        && open().is_some_and(|it| is_valid_without_scans(it, options));
    let is_effect = |it: &&mut Finding| {
        is_explained && it.check == OPERATIONS && matches!(it.kind, Kind::OldValue | Kind::NoOrder)
    };
    for finding in assessed.details.findings.iter_mut().filter(is_effect) {
        finding.cause = Some("tikv-client-scans".into());
    }
}

fn is_valid_without_scans(source: Source, options: &Options) -> bool {
    let (mut collector, mut is_whole) = (Collector::new(), true);
    let read = source.visit(|event| {
        is_whole &= is_scan(event) || collector.observe(event).is_ok();
        Ok::<(), ReadError>(())
    });
    read.is_ok()
        && is_whole
        && checker::check(&collector.finish(), options).validity == Validity::Valid
}

fn is_scan(event: EventRef<'_>) -> bool {
    let (WhatRef::Invoke(operation) | WhatRef::Complete(operation, _)) = event.what else {
        return false;
    };
    matches!(operation, OperationRef::Other(Operation::Scan { .. }))
}
