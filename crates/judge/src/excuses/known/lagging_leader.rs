//! Tells the bug `leader-read-behind-follower` from other wrong reads.
//!
//! A leader acknowledges a write when it has applied it, and a follower may apply it sooner. So the
//! bug lets a read miss only a write that is still open on the same store, and that another store
//! has returned. It is the cause only if each of two changes makes the history valid by itself:
//!
//! - Such reads begin before that sighting. Reads of other stores and keys stay wrong, and so do those
//!   of a leader that had applied a later write or had been replaced.
//! - The followers' reads end with the write. A read stays wrong if it misses an acknowledged write,
//!   or one that the leader itself had returned.
//!
//! ```text
//! leader    ├──────────── put x=1 ────────────┤
//! follower      ├─ get: 1 ─┤ ─ ─ ─ ─ ─ ─ ─ ─ ►┊
//! leader        ┊◄ ─ ─ ─ ─ ─ ─ ├─ get: 0 ─┤
//! ```

use super::raw_calls::{Call, Place, Times, calls, check_with};
use checker::{Options, Validity};
use evidence::outages::Outages;
use findings::Kind;
use histories::{Event, Operation};

/// A slower read is not explained.
const READ_NS_MAX: u64 = 2_000_000_000;
/// The findings that a missed write can become.
pub(crate) const EFFECTS: [Kind; 5] =
    [Kind::OldValue, Kind::NoOrder, Kind::LostUpdate, Kind::MissingKey, Kind::UnexpectedKey];

/// A write that is known to be committed from some time on.
struct Commit<'a> {
    write: &'a Call<'a>,
    known_ns: u64,
    /// True if its own store has acknowledged or returned it.
    is_applied: bool,
}

/// Checks what the bug leaves unexplained. In a growing history, an open write may be on any store.
pub(crate) fn check_rest(
    events: &[Event],
    options: &Options,
    is_growing: bool,
) -> Option<Validity> {
    let calls = calls(events, is_growing);
    let end_ns = events.iter().map(|it| it.time_ns).max()?.saturating_add(1);
    let first =
        check_with(events.to_vec(), backdated(&calls, &Outages::of_events(events)), options)?;
    Some(first.merge(check_with(events.to_vec(), postponed(&calls, end_ns), options)?))
}

/// The reads of a write's keys that ended while it was open, or up to `late_ns` afterwards.
fn reads_during<'a>(
    calls: &'a [Call<'a>],
    write: &'a Call<'a>,
    late_ns: u64,
) -> impl Iterator<Item = &'a Call<'a>> {
    let first = calls.partition_point(|it| it.completed_ns < write.invoked_ns);
    let until_ns = write.completed_ns.saturating_add(late_ns);
    calls[first..]
        .iter()
        .take_while(move |it| it.completed_ns <= until_ns)
        .filter(move |it| it.reads(write))
}

fn postponed(calls: &[Call<'_>], end_ns: u64) -> Times {
    let mut times = Times::new();
    for write in calls.iter().filter(|it| !it.operation.is_read()) {
        let applied_ns = if write.answer.is_some() { write.completed_ns } else { end_ns };
        for read in reads_during(calls, write, 0).filter(|it| it.meets(write, false)) {
            let [_, end] = times.entry(read.events).or_insert([read.invoked_ns, applied_ns]);
            *end = applied_ns.max(*end);
        }
    }
    times
}

fn backdated(calls: &[Call<'_>], outages: &Outages) -> Times {
    let (mut times, commits) = (Times::new(), commits(calls));
    for write in calls.iter().filter(|it| !it.operation.is_read()) {
        let is_sighting = |it: &&Call<'_>| it.meets(write, false) && it.returns(write);
        let sightings: Vec<_> = reads_during(calls, write, 0).filter(is_sighting).collect();
        let Some(first) = sightings.first() else { continue };
        let latest_ns = write.completed_ns.min(replaced_ns(calls, write, first, outages));
        // A read that began before the acknowledgement may end after it.
        let reads = reads_during(calls, write, READ_NS_MAX);
        for read in reads.filter(|it| it.invoked_ns <= latest_ns && it.meets(write, true)) {
            // Values repeat, so the earlier sightings may be of another write.
            let last = sightings.iter().rfind(|it| it.completed_ns <= read.invoked_ns);
            if last.is_some_and(|it| may_lag(read, write, it.completed_ns, &commits)) {
                let [begin, _] =
                    times.entry(read.events).or_insert([read.invoked_ns, read.completed_ns]);
                *begin = first.invoked_ns.max(write.invoked_ns).min(*begin);
            }
        }
    }
    times
}

/// When a write's store is known to have lost the lead, given the write's `first` sighting. A
/// follower asks its leader before it reads, so a store that it could not ask no longer led.
fn replaced_ns(calls: &[Call<'_>], write: &Call<'_>, first: &Call<'_>, outages: &Outages) -> u64 {
    let had_other_leader = |read: &&Call<'_>| {
        let during = || read.invoked_ns..read.completed_ns;
        let was_not_asked = |own: &Place| {
            read.places.iter().filter(|it| it.region == own.region && it.store != own.store).any(
                |it| {
                    outages.was_down(own.store, during())
                        || outages.were_apart([own.store, it.store], during())
                },
            )
        };
        // Before the write was committed, its store could still be elected again.
        let follows_commit =
            read.invoked_ns >= first.completed_ns || read.reads(write) && read.returns(write);
        read.operation.is_read()
            && read.answer.is_some()
            && follows_commit
            && !write.places.is_empty()
            && write.places.iter().all(was_not_asked)
    };
    let later = &calls[calls.partition_point(|it| it.completed_ns < first.completed_ns)..];
    let mut meanwhile = later.iter().take_while(|it| it.completed_ns <= write.completed_ns);
    meanwhile.find(had_other_leader).map_or(u64::MAX, |it| it.completed_ns)
}

/// Returns them in the order in which they became known. A CAS may have written nothing.
fn commits<'a>(calls: &'a [Call<'a>]) -> Vec<Commit<'a>> {
    let mut all = Vec::new();
    for write in calls.iter().filter(|it| !it.operation.is_read()) {
        if write.answer.is_some() && !matches!(write.operation, Operation::Cas { .. }) {
            all.push(Commit { write, known_ns: write.completed_ns, is_applied: true });
        }
        if matches!(write.operation, Operation::Put { .. }) {
            let gets = reads_during(calls, write, 0)
                .filter(|it| matches!(it.operation, Operation::Get { .. }) && it.returns(write));
            let mut seen: Vec<_> = gets
                .map(|it| Commit {
                    write,
                    known_ns: it.completed_ns,
                    is_applied: it.meets(write, true),
                })
                .collect();
            seen.dedup_by_key(|it| it.is_applied);
            all.extend(seen);
        }
    }
    all.sort_by_key(|it| it.known_ns);
    all
}

/// Returns false if, before the read, its store had applied a later write than the one that was seen
/// at `seen_ns`, or another store had committed one as the region's leader.
fn may_lag(read: &Call<'_>, write: &Call<'_>, seen_ns: u64, commits: &[Commit<'_>]) -> bool {
    let since = &commits[commits.partition_point(|it| it.known_ns < write.invoked_ns)..];
    let meanwhile = &since[..since.partition_point(|it| it.known_ns < read.invoked_ns)];
    let overtakes = |commit: &Commit<'_>, own: &Place| {
        commit.write.places.iter().filter(|it| it.region == own.region).any(|it| {
            if it.store == own.store {
                commit.is_applied && it.sent_ns > seen_ns
            } else {
                it.sent_ns > own.sent_ns
            }
        })
    };
    let lags = |own: &Place| {
        read.places.iter().any(|it| it.region == own.region && it.store == own.store)
            && !meanwhile.iter().any(|it| overtakes(it, own))
    };
    write.completed_ns == u64::MAX || write.places.iter().any(lags)
}

#[cfg(test)]
mod tests {
    use super::*;
    use histories::{Answer, Attempt, Outcome, Process, What};

    /// Each call on the one key is a put or a get, with its value, times and store.
    fn validity(calls: &[(&str, &str, [u64; 2], Option<u64>)]) -> Option<Validity> {
        let mut events = Vec::new();
        for (id, &(name, value, [begin_ns, end_ns], store)) in (0..).zip(calls) {
            let (key, value) = (b"k".to_vec(), value.as_bytes().to_vec());
            let (operation, answer) = match name {
                "put" => (Operation::Put { key, value, ttl_s: None }, Answer::Done),
                _ => (Operation::Get { key }, Answer::Got(Some(value))),
            };
            let event = |time_ns, what, attempts| Event {
                index: 0,
                time_ns,
                process: Process::Client(id),
                what,
                error: None,
                attempts,
            };
            let attempt = Attempt { store, region: Some(1), begin_ns, end_ns, error: None };
            events.push(event(begin_ns, What::Invoke(operation.clone()), Vec::new()));
            events.push(event(
                end_ns,
                What::Complete(operation, Outcome::Ok(answer)),
                vec![attempt],
            ));
        }
        check_rest(&events, &Options::default(), false)
    }

    #[test]
    fn only_a_leaders_read_during_its_open_write_is_explained() {
        let (leader, follower) = (Some(1), Some(2));
        for (case, first, (value, times, store), expected) in [
            ("the bug", follower, ("b", [60, 70], leader), Validity::Valid),
            ("after the acknowledgement", follower, ("b", [91, 95], leader), Validity::Invalid),
            ("an older value", follower, ("a", [60, 70], leader), Validity::Invalid),
            ("another follower", follower, ("b", [60, 70], Some(3)), Validity::Invalid),
            ("the leader had returned it", leader, ("b", [60, 70], leader), Validity::Invalid),
            ("no store on record", follower, ("b", [60, 70], None), Validity::Invalid),
        ] {
            let calls = [
                ("put", "a", [1, 5], leader),
                ("put", "b", [10, 20], leader),
                ("put", "c", [30, 90], leader),
                ("get", "c", [40, 50], first),
                ("get", value, times, store),
            ];
            assert_eq!(validity(&calls), Some(expected), "{case}");
        }
    }
}
