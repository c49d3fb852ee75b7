//! Lists the events of a span of time, for failures that have no wrong read to compare.

use crate::{
    Component, Explanation, evidence,
    scene::{SECOND_NS, Scene},
};
use std::ops::RangeInclusive;
use text::words::listed;

/// A restart is a kill, a start and an election.
const PD_EVENTS_MAX: usize = 3;

/// Lists the faults of a span of time, and what a store or the explanation's region went through.
pub(crate) fn before(
    scene: &Scene<'_>,
    to: &mut Explanation,
    store: Option<u64>,
    span: RangeInclusive<u64>,
) {
    (to.at_ns, to.store) = (Some(*span.end()), store);
    let active = evidence::during(scene, *span.end()..=*span.end(), |_| true);
    let events = evidence::during(scene, span, |it| match it.region {
        None => it.kind != crate::timeline::Kind::Crashed || it.store != store,
        Some(_) if to.region.is_some() && it.region != to.region => false,
        Some(_) => {
            it.store.is_none() || it.store == store || store.is_none() && to.region.is_some()
        }
    });
    let last = events.iter().rev().find_map(|it| it.fault);
    evidence::list(to, None, Vec::new(), events);
    to.faults = active.iter().filter_map(|it| it.fault).chain(last).collect();
}

/// Blames PD. The span includes the requests for a timestamp and for a later one that was too low.
pub(crate) fn blame_pd(scene: &Scene<'_>, to: &mut Explanation, span: RangeInclusive<u64>) {
    (to.since_ns, to.at_ns) = (Some(*span.start()), Some(*span.end()));
    to.component = Some(Component::Pd);
    let events = evidence::during(scene, span, |it| it.kind == crate::timeline::Kind::Pd);
    let latest = &events[events.len().saturating_sub(PD_EVENTS_MAX)..];
    let latest: Vec<String> = latest.iter().map(ToString::to_string).collect();
    to.conclusion = if latest.is_empty() {
        "the evidence points to PD, but to no event".into()
    } else {
        format!("the evidence points to PD: between the two timestamps, {}", listed(&latest))
    };
    evidence::list(to, events.last().copied(), Vec::new(), events);
}

/// The events of this much time before a finding are listed.
pub(crate) const BEFORE_NS: u64 = 30 * SECOND_NS;
