//! Lists the operations that did not test the client, because the direct client sent them instead.
//!
//! They still tested the cluster, so their own results stay.

use super::{
    ask::{Ask, Evidence},
    operations::Operations,
};
use findings::Topic;
use histories::Header;
use serde::Deserialize;

/// The header's field with the names of such operations.
pub const SENT_DIRECTLY: &str = "sent-directly";

pub(super) fn note_untested(asks: &mut Vec<Ask>, header: &Header, operations: &Operations) {
    let listed = header.fields.get(SENT_DIRECTLY).map(Vec::<String>::deserialize);
    let Some(Ok(listed)) = listed else { return };
    let client = header.fields.get("client").and_then(|name| name.as_str()).unwrap_or_default();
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
