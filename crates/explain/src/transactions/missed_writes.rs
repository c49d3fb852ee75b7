//! Finds the writes that transactions missed, with the requests that carried them.
//!
//! A transaction can last seconds, and meet several splits. Its prewrite and its commit of one key
//! are far shorter, so they are taken from the run's record of requests.

use super::{
    cause,
    rules::{Breach, Rule},
    versions::Versions,
};
use crate::{
    causes::missed_writes::{EXAMINED_MAX, Flight, Holder, MissedWrite},
    scene::{Request, Scene, spread},
    timeline::Responder,
};
use ::transactions::requests::{Action, Response};
use histories::jsonl::Text;
use std::collections::BTreeMap;

/// The number of correct reads of a write that are examined.
const READERS_MAX: usize = 64;

/// Returns a sample of the missed writes, each with the first transaction that missed it.
pub(super) fn sample<'a>(
    scene: &Scene<'a>,
    versions: &Versions<'a>,
    breaches: &[Breach],
) -> Vec<MissedWrite<'a>> {
    let ended_ns =
        |breach: &Breach| versions.log.all[breach.wrong].acknowledged_ns.unwrap_or(u64::MAX);
    let mut by_write: BTreeMap<(usize, Option<usize>), &Breach> = BTreeMap::new();
    for breach in breaches.iter().filter(|breach| misses_write(breach.rule)) {
        let first = by_write.entry((breach.other, breach.key)).or_insert(breach);
        if ended_ns(breach) < ended_ns(first) {
            *first = breach;
        }
    }
    let first: Vec<&Breach> = by_write.into_values().collect();
    let sample = spread(&first, EXAMINED_MAX);
    sample.filter_map(|breach| missed_write(scene, versions, breach)).collect()
}

/// Returns true if a replica that lacks a lock or a commit record breaks the rule.
fn misses_write(rule: Rule) -> bool {
    matches!(
        rule,
        Rule::WriteConflict
            | Rule::MissedCommit
            | Rule::PassedLock
            | Rule::MissedAcknowledged
            | Rule::BrokenLock
            | Rule::PartialCommit
            | Rule::ReadOrCommit
    )
}

fn missed_write<'a>(
    scene: &Scene<'a>,
    versions: &Versions<'a>,
    breach: &Breach,
) -> Option<MissedWrite<'a>> {
    let mut missed = MissedWrite {
        sighting: cause::sighting(scene, versions, breach)?,
        flights: Vec::new(),
        holders: holders(scene, versions, breach.other, breach.key?),
    };
    if let Some(start_ts) = versions.log.all[breach.other].start_ts {
        add_requests(scene, &mut missed, start_ts);
    }
    Some(missed)
}

/// The stores from which other transactions have read a write.
fn holders(scene: &Scene<'_>, versions: &Versions<'_>, writer: usize, key: usize) -> Vec<Holder> {
    let all = &versions.log.all;
    let Some(write) = all[writer].written(key) else { return Vec::new() };
    // A value that several transactions wrote does not show which write a replica held.
    if versions.source(write.state).is_none() {
        return Vec::new();
    }
    let has_read = |reader: &usize| {
        let mut reads = all[*reader].reads.iter().filter(|read| read.state.key == key);
        reads.any(|read| read.state == write.state || versions.includes(read.state, writer))
    };
    let others = (0..all.len()).filter(|reader| *reader != writer);
    let readers = others.filter(has_read).take(READERS_MAX);
    let reads =
        readers.filter_map(|reader| cause::request(scene, versions.keys[key].name, reader, None));
    reads.filter_map(|read| Holder::of(&read)).collect()
}

/// Adds the writer's requests. A commit that found no lock shows the loss earlier than any read.
fn add_requests(scene: &Scene<'_>, missed: &mut MissedWrite<'_>, start_ts: u64) {
    let key = Text(missed.sighting.key.to_vec());
    let requests = scene.case.requests.map_or_default(|record| record.of_transaction(start_ts));
    for request in requests.iter().filter(|request| request.keys.contains(&key)) {
        let store = request.store;
        let read = &mut missed.sighting.read;
        match (request.action, &request.response) {
            (Action::Prewrite | Action::OnePhase | Action::Commit(_), Response::Ok) => {
                missed.flights.push(Flight { store, during: request.sent_ns..=request.ended_ns });
            }
            (Action::Commit(_), Response::LockNotFound) if request.ended_ns < read.end_ns => {
                let by = Responder {
                    store,
                    region: Some(request.region),
                    role: None,
                    term: None,
                    inferred: false,
                    alternative: None,
                };
                *read = Request {
                    invoke_ns: request.sent_ns,
                    end_ns: request.ended_ns,
                    by: Some(by),
                    ..read.clone()
                };
            }
            _ => {}
        }
    }
}
