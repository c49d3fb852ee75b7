//! Decides from the history which copies of a key are wrong. The number of replicas that agree
//! plays no part: two may have lost what the third has kept.
//!
//! A write can be a key's last unless it failed, or was acknowledged before another acknowledged
//! write began. A copy is wrong if none of those writes leaves it.

use crate::{
    Part, Server, Step,
    case::transaction_log::CopiedWrite,
    label,
    scene::{Request, Scene},
};
use checker::{
    CallKind,
    trace::{KeyTrace, State},
};
use histories::{
    fault::{ReplicaDifference, ReplicaEntry},
    jsonl::Text,
};

/// A comparison keeps this many bytes of a value.
const CUT_BYTES: usize = 256;
const VALUE_CHARS_MAX: usize = 24;

/// What the history says about a key on which replicas differ.
pub(crate) struct Copies<'a> {
    pub difference: &'a ReplicaDifference,
    /// The stores whose copies no order of the writes explains.
    pub wrong: Vec<u64>,
    /// The acknowledged write that began last.
    pub last: Option<(Step, Request<'a>)>,
}

impl<'a> Copies<'a> {
    /// The copies need have only the writes that were acknowledged before `as_of_ns`.
    pub fn of(
        scene: &Scene<'a>,
        trace: Option<&KeyTrace<'_>>,
        difference: &'a ReplicaDifference,
        as_of_ns: u64,
    ) -> Self {
        let writes = match trace {
            Some(trace) => raw_writes(trace, difference),
            None => scene.case.transactions.writes_of(difference),
        };
        let acknowledged =
            writes.iter().filter(|it| it.acknowledged_ns.is_some_and(|ns| ns < as_of_ns));
        let last = acknowledged.max_by_key(|it| it.invoke_ns);
        let wrong = last.map(|it| wrong_copies(&writes, it.invoke_ns, difference));
        let last = last.and_then(|write| match trace {
            Some(trace) => raw_step(scene, trace, write.operation),
            None => transaction_step(scene, write, difference),
        });
        Self { difference, wrong: wrong.unwrap_or_default(), last }
    }
}

fn wrong_copies(writes: &[CopiedWrite], last_ns: u64, difference: &ReplicaDifference) -> Vec<u64> {
    let last: Vec<_> =
        writes.iter().filter(|it| it.acknowledged_ns.is_none_or(|ns| ns >= last_ns)).collect();
    let is_left = |at: usize| last.iter().any(|it| it.leaves[at]);
    // A value that is cut, or a list, matches no write. It is wrong only if such values are known.
    let is_comparable = |at: usize, entry: &ReplicaEntry| match entry {
        ReplicaEntry::Absent => true,
        ReplicaEntry::Locked(_) => false,
        ReplicaEntry::Value(copy) => {
            let is_value =
                |at: &usize| matches!(difference.replicas[*at].1, ReplicaEntry::Value(_));
            writes.iter().any(|it| it.leaves[at])
                || last.iter().all(|it| it.is_delete)
                || copy.0.len() < CUT_BYTES
                    && (0..difference.replicas.len()).filter(is_value).any(is_left)
        }
    };
    let all = difference.replicas.iter().enumerate();
    all.filter(|(at, it)| !is_left(*at) && is_comparable(*at, &it.1)).map(|it| it.1.0).collect()
}

fn raw_writes(trace: &KeyTrace<'_>, difference: &ReplicaDifference) -> Vec<CopiedWrite> {
    let all = trace.accesses.iter().filter(|it| !it.has_failed && !trace.is_fragment());
    let write = |it: &checker::trace::Access| {
        let wrote = it.wrote?;
        let leaves = |entry: &ReplicaEntry| match (entry, trace.value(wrote)) {
            (ReplicaEntry::Absent, _) => wrote == State::Absent,
            (ReplicaEntry::Value(copy), Some(value)) => {
                copy.0 == value[..value.len().min(CUT_BYTES)]
            }
            (ReplicaEntry::Value(_), None) => wrote == State::Present,
            (ReplicaEntry::Locked(_), _) => false,
        };
        Some(CopiedWrite {
            operation: it.operation,
            invoke_ns: it.invoke_ns,
            // A value may expire at any time.
            acknowledged_ns: it.finish_ns.filter(|_| it.call != CallKind::Expiry),
            is_delete: wrote == State::Absent,
            leaves: difference.replicas.iter().map(|it| leaves(&it.1)).collect(),
        })
    };
    all.filter_map(write).collect()
}

fn raw_step<'a>(
    scene: &Scene<'a>,
    trace: &KeyTrace<'_>,
    operation: u64,
) -> Option<(Step, Request<'a>)> {
    let is_own = |it: &&checker::trace::Access| {
        it.operation == operation && it.wrote.is_some() && it.call != CallKind::Expiry
    };
    let access = trace.accesses.iter().rfind(is_own)?;
    let request = scene.access(trace.key, access);
    Some(step(label(trace, access, request.name), access.client, access.finish_ns, request))
}

fn transaction_step<'a>(
    scene: &Scene<'a>,
    write: &CopiedWrite,
    difference: &ReplicaDifference,
) -> Option<(Step, Request<'a>)> {
    let it = scene.case.timeline.operation(write.operation)?;
    let held = write.leaves.iter().position(|it| *it);
    let held = held.map_or_default(|at| format!(" {}", shown(&difference.replicas[at].1)));
    let text = if write.is_delete { "txn: delete".into() } else { format!("txn: write{held}") };
    Some(step(text, Some(it.client), it.finish_ns, scene.request(&difference.key.0, it)))
}

fn step(
    text: String,
    client: Option<i64>,
    finish_ns: Option<u64>,
    request: Request<'_>,
) -> (Step, Request<'_>) {
    let Request { operation, invoke_ns, .. } = request;
    let server = request.by.as_ref().map(Server::from);
    (Step { part: Part::LastWrite, operation, client, text, invoke_ns, finish_ns, server }, request)
}

/// A copy in a few words.
pub(crate) fn shown(entry: &ReplicaEntry) -> String {
    let text = |it: &Text| it.to_string().trim_end_matches(['.', '…']).to_owned();
    match entry {
        ReplicaEntry::Absent => "nothing".to_owned(),
        ReplicaEntry::Value(it) if it.0.is_empty() => "an empty value".to_owned(),
        ReplicaEntry::Value(it) if text(it).is_empty() => {
            format!("{} bytes of padding", it.0.len())
        }
        ReplicaEntry::Value(it) => text::words::shortened(&text(it), VALUE_CHARS_MAX),
        ReplicaEntry::Locked(start_ts) => format!("a lock of transaction {start_ts}"),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// A write is its value or `-`, its beginning, and its acknowledgement. A copy is a value, `-`
    /// or the lock `L`.
    fn wrong(writes: &[(char, u64, Option<u64>)], copies: &str) -> Vec<u64> {
        let entry = |it| match it {
            '-' => ReplicaEntry::Absent,
            'L' => ReplicaEntry::Locked(1),
            it => ReplicaEntry::Value(Text(vec![it as u8])),
        };
        let replicas = (1..).zip(copies.chars().map(entry)).collect();
        let difference =
            ReplicaDifference { region: 1, key: Text(vec![]), leader: 1, replicas, at_ns: None };
        let writes = writes.iter().map(|&(value, invoke_ns, acknowledged_ns)| CopiedWrite {
            operation: 0,
            invoke_ns,
            acknowledged_ns,
            is_delete: value == '-',
            leaves: copies.chars().map(|it| it == value).collect(),
        });
        let writes: Vec<_> = writes.collect();
        let last = writes.iter().filter(|it| it.acknowledged_ns.is_some()).map(|it| it.invoke_ns);
        wrong_copies(&writes, last.max().expect("a write"), &difference)
    }

    #[test]
    fn the_history_decides_and_no_vote_does() {
        let (a, b) = (('a', 1, Some(2)), ('b', 3, Some(4)));
        assert_eq!(wrong(&[a], "a--"), [2, 3]);
        assert_eq!(wrong(&[a, b], "aab"), [1, 2]);
        assert_eq!(wrong(&[a, b], "bbx"), [3]);
        assert_eq!(wrong(&[a, ('-', 3, Some(4))], "-aa"), [2, 3]);
        assert_eq!(wrong(&[a, b], "aa-"), [1, 2, 3]);
    }

    #[test]
    fn a_copy_that_some_order_allows_is_not_wrong() {
        let a = ('a', 1, Some(5));
        assert_eq!(wrong(&[a, ('b', 3, Some(4))], "aab"), [0; 0], "concurrent writes");
        assert_eq!(wrong(&[('-', 0, None), a], "aa-"), [0; 0], "a delete of unknown outcome");
        assert_eq!(wrong(&[a], "aaL"), [0; 0], "a lock");
        assert_eq!(wrong(&[a], "xy-"), [3], "values that cannot be compared");
    }
}
