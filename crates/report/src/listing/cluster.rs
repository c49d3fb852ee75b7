//! The cluster in a listing: its state at the start, its events, and the stores that responded.

use super::{
    row::{Row, Rows},
    words::items,
};
use core::fmt::NumBuffer;
use explain::timeline::{Event, Kind, Responder, Role, Timeline};
use std::collections::BTreeMap;
use text::words::decimal_seconds;

/// Describes the active faults and the leaders at a time. A key selects its region's leaders.
pub(super) fn state(timeline: &Timeline, key: Option<&[u8]>, at_ns: u64) -> Vec<String> {
    let (mut down, mut disturbed) = (BTreeMap::new(), BTreeMap::new());
    for it in timeline.events().iter().take_while(|it| it.at_ns <= at_ns) {
        match (it.kind, it.store) {
            (Kind::Paused | Kind::Killed | Kind::Crashed, Some(store)) => down.insert(store, it),
            (Kind::Disturbed, _) => disturbed.insert((it.fault, it.store), it),
            (Kind::Restored, _) => disturbed.remove(&(it.fault, it.store)),
            _ => None,
        };
    }
    down.retain(|store, _| timeline.is_down(*store, at_ns));
    let since = |it: &Event| format!("since {:.3} s", it.at_ns as f64 / 1e9);
    let down = down.iter().map(|(store, it)| {
        let state = if it.kind == Kind::Paused { "paused" } else { "down" };
        format!("store-{store} has been {state} {}", since(it))
    });
    let disturbed = disturbed.values().map(|it| format!("{}: {it}", since(it)));
    let mut lines = down.chain(disturbed).collect::<Vec<_>>();

    let own = key.and_then(|key| timeline.region_of(key, at_ns));
    let mut leaders = BTreeMap::<_, Vec<u64>>::new();
    for (region, store, role) in timeline.leaders(at_ns) {
        if own.is_none_or(|own| own == region) {
            leaders.entry((role, store)).or_default().push(region);
        }
    }
    lines.extend(leaders.into_iter().map(|((role, store), regions)| {
        let verb = if role == Role::Leader { "leads" } else { "is deposed, but believes it leads" };
        let noun = if regions.len() == 1 { "region" } else { "regions" };
        let regions = items(regions.iter().map(u64::to_string)).unwrap_or_default();
        format!("store-{store} {verb} {noun} {regions}")
    }));
    lines
}

/// Returns true if an event may concern the key's region, or a store with a replica of it.
pub(super) fn concerns(timeline: &Timeline, event: &Event, key: &[u8]) -> bool {
    if let Some(lineage) = timeline.lineage(key).filter(|_| event.region.is_some()) {
        return lineage.concerns(event);
    }
    // A split changes the key's region, and a crash takes the store's role.
    [event.at_ns.saturating_sub(1), event.at_ns].into_iter().any(|at_ns| {
        match (timeline.region_of(key, at_ns), event.region, event.store) {
            (Some(own), Some(region), _) => own == region,
            (Some(own), None, Some(store)) => {
                timeline.role(store, own, at_ns).is_some()
                    || timeline.voters(own, at_ns).contains(&store)
            }
            _ => true,
        }
    })
}

/// Returns true if the history has a line of its own for the event.
pub(super) fn is_step_of_nemesis(event: &Event) -> bool {
    use Kind::{Disturbed, Foreign, Killed, Paused, Pd, Requested, Restarted, Restored, Resumed};
    match event.kind {
        Foreign | Requested => true,
        Paused | Resumed | Killed | Restarted | Disturbed | Restored | Pd => {
            event.fault.is_some() && event.log.is_none()
        }
        _ => false,
    }
}

/// Lists an event with the place of its log line.
pub(super) fn list(event: &Event, rows: &mut Rows) {
    let process = &event.store.map_or_else(|| "cluster".into(), |it| format!("store-{it}"));
    let kind = if event.inferred { "event?" } else { "event" };
    let place = event.log.as_ref().map(|it| format!("{}:{}", it.file, it.line));
    let region =
        event.region.map(|it| format!("region {it}")).filter(|it| !event.text.contains(it));
    let text = &region.map_or_else(|| event.text.clone(), |it| format!("{it}: {}", event.text));
    let (time, remark) = (&decimal_seconds(event.at_ns, 6), &place.unwrap_or_default());
    rows.add(event.at_ns, Row { time, process, kind, text, remark, notes: &[] });
}

/// Names a store and its role, in one word each.
pub(super) fn write_responder(out: &mut String, it: &Responder) {
    let role = match it.role {
        Some(Role::Leader) => " leader",
        Some(Role::StaleLeader) => " deposed",
        Some(Role::Follower) => " follower",
        Some(Role::Candidate) => " candidate",
        Some(Role::Learner) => " learner",
        None => "",
    };
    let doubt = if it.inferred { "?" } else { "" };
    out.extend(["store-", it.store.format_into(&mut NumBuffer::new()), doubt, role]);
}
