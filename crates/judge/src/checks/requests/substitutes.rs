//! Lists the operations that did not test the client, because the direct client sent them instead.
//!
//! They still tested the cluster, so their own results stay.

use super::operations::Operations;
use evidence::{Header, header::Ask};
use findings::Topic;
use plan::options::Evidence;

pub(super) fn note_untested(asks: &mut Vec<Ask>, header: &Header, operations: &Operations) {
    let Some(listed) = header.sent_directly.get() else { return };
    let client = header.client.as_str().unwrap_or_default();
    let (mut direct, own): (Vec<_>, Vec<_>) =
        operations.sent().partition(|kind| listed.iter().any(|name| name == kind));
    if own.is_empty() && !direct.is_empty() {
        let flag = format!("--client {client}");
        for ask in asks.iter_mut().filter(|ask| ask.name == flag) {
            ask.shown_by = Evidence::Nothing("the direct client sent every operation".into());
        }
    }
    direct.sort_unstable();
    for kind in direct {
        let why = Evidence::Nothing("sent by the direct client".into());
        asks.push(Ask::new(Topic::Operation, format!("{kind} of {client}"), why));
    }
}
