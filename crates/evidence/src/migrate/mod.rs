//! Converts what earlier releases wrote into the current types, so that no check knows a release.
//!
//! Histories have one format version for all of these forms, so each is recognised by its contents.
//!
//! | Earlier form | Becomes | Where |
//! |---|---|---|
//! | A header with planned faults, but no goals | A goal for each fault | `header` |
//! | A header that describes its cluster only in words | [`ClusterFacts`] | `header` |
//! | The audit's `damage`, a sentence | A [`FailedSnapshot`] | `record` |
//! | An observer's finding whose time is only in its sentence | `at-ns` | `record` |
//! | An episode that was abandoned because PD did not change its region | `unchecked-because` | `record` |
//! | A report of read paths without their results | Results inferred from the reads | [`PathResults`] |
//! | No `membership` records | Epochs inferred from the faults' steps | [`InferredMemberships`] |
//!
//! The last two need the whole history, so a check passes its events to them. A detail that was
//! simply not recorded needs no conversion: its field is optional.
//!
//! A *goal* is something that a run was asked to test. The *audit* compares PD's metadata with the
//! stores at the end of a run. An *observer* gathers evidence alongside the clients. An *episode*
//! is a short, generated test case within a run, which can be replayed on its own. A *read path* is
//! a way to read data, such as the coprocessor.

mod memberships;
mod read_paths;
#[cfg(test)]
mod tests;

pub use memberships::InferredMemberships;
pub use read_paths::PathResults;

use crate::{
    Field, Header, Record,
    header::{Ask, ClusterFacts, GOALS_MAX},
    named::Named,
    records::{
        audit::{AuditRecord, FailedSnapshot},
        observers::{RaftFaultsReport, ReadPathsReport},
        searches::SearchEnded,
    },
};
use findings::Topic;
use plan::options::Evidence;
use serde_json::Value;
use std::borrow::Cow;

/// Fills in the goals, if the header has none, and the facts that its `target` gives only as text.
pub(crate) fn header(header: &mut Header) {
    if !header.requests.is_present() {
        header.requests = Field::inferred(goals_of_faults(header));
    }
    let target = header.target.as_str().unwrap_or_default();
    header.cluster = ClusterFacts {
        is_attached: target.starts_with("attached"),
        is_unreplicated: target.split(", ").any(|part| part == "1 replica"),
    };
}

/// Returns a goal for each planned fault. It is required if the user named the fault.
fn goals_of_faults(header: &Header) -> Vec<Ask> {
    let named_by_user = header.nemesis.items();
    let goal = |name: &String| {
        Ask::new(Topic::Fault, name, Evidence::Fault(name.clone()))
            .required_if(named_by_user.contains(name))
    };
    let planned = header.planned.stored().and_then(Value::as_object);
    planned.iter().flat_map(|counts| counts.keys()).take(GOALS_MAX).map(goal).collect()
}

/// Returns the value of the record with this name in the current format.
pub(crate) fn record<'a>(name: &str, value: &'a Value) -> Cow<'a, Value> {
    let converted = match name {
        AuditRecord::NAME => failed_snapshot(value),
        RaftFaultsReport::NAME | ReadPathsReport::NAME => with_times(value),
        SearchEnded::NAME => with_unchecked_episodes(value),
        _ => None,
    };
    converted.map_or(Cow::Borrowed(value), Cow::Owned)
}

/// Converts `{"damage":"store-1 could not apply a snapshot of region 2: ERROR"}`.
fn failed_snapshot(record: &Value) -> Option<Value> {
    let sentence = record.get("damage")?.as_str()?;
    let named = Named::of(sentence);
    let snapshot = FailedSnapshot {
        store: named.stores.first().copied().unwrap_or_default(),
        region: named.region.unwrap_or_default(),
        error: sentence.split_once(": ").map_or(sentence, |(_, error)| error).to_owned(),
        ..FailedSnapshot::default()
    };
    Some(AuditRecord::FailedSnapshot(snapshot).encode())
}

/// Adds `at-ns` to each finding that lacks it, and whose sentence begins with `at 12.3 s, `.
fn with_times(report: &Value) -> Option<Value> {
    let mut report = report.clone();
    for finding in report.get_mut("findings")?.as_array_mut()? {
        if finding["at-ns"].is_null()
            && let Some(at_ns) = finding["sentence"].as_str().and_then(time_in_sentence)
        {
            finding["at-ns"] = at_ns.into();
        }
    }
    Some(report)
}

fn time_in_sentence(sentence: &str) -> Option<u64> {
    let (seconds, _) = sentence.strip_prefix("at ")?.split_once(" s, ")?;
    Some((seconds.parse::<f64>().ok()? * 1e9) as u64)
}

/// Earlier releases counted an episode whose region change never happened as abandoned, which is
/// normally harmless. But such an episode is a gap in the evidence, so this marks it as unchecked.
fn with_unchecked_episodes(totals: &Value) -> Option<Value> {
    let reason = totals["abandoned-because"].as_str()?;
    if !reason.starts_with("PD did not change the region") {
        return None;
    }
    let mut totals = totals.clone();
    totals["unchecked-because"] = reason.into();
    Some(totals)
}
