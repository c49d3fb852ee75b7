//! Lists the requests that touched the example's key, from every client.
//!
//! It selects those during the transactions that matter, adds the requests that decided the writer's
//! outcome on its other keys, and marks those that may have removed a lock ([`super::lock_loss`]).

use super::{
    account::Account,
    lock_loss::{self, LockLoss},
    versions::Versions,
};
use crate::{Explanation, KeyRequests, ListedRequest, scene::Scene, words::moment};
use ::transactions::requests::{Action, Caller, Request, Response};
use histories::jsonl::Text;
use std::collections::{BTreeMap, BTreeSet};
use text::words::counted;

/// The number of requests that are stored, and of those that a summary shows.
const STORED_MAX: usize = 200;
const BRIEF_MAX: usize = 10;

/// `parties` are the transactions that the failure is about, the writer first and the
/// wrong one last.
pub(super) fn add(
    scene: &Scene<'_>,
    versions: &Versions<'_>,
    account: &Account<'_>,
    (key, parties): (usize, &[usize]),
    to: &mut Explanation,
) {
    let key = Text(versions.keys[key].name.to_vec());
    let Some((header, all)) = scene.case.requests.and_then(|record| record.of_key(&key)) else {
        if to.protocol.missing_commit.is_some() {
            to.gaps.push("the run has no record of requests to show what removed the lock".into());
        }
        return;
    };
    let reader = parties.last().and_then(|txn| caller(scene, versions, *txn));
    let mut all = in_order(all, reader);

    let log = versions.log;
    let operations =
        || parties.iter().filter_map(|txn| scene.case.timeline.operation(log.all[*txn].event));
    let Some(from_ns) = operations().map(|operation| operation.invoke_ns).min() else { return };
    let until_ns =
        operations().filter_map(|operation| operation.finish_ns).max().unwrap_or(u64::MAX);
    let dropped_ns = header.dropped_until_ns.filter(|dropped_ns| *dropped_ns >= from_ns);
    to.gaps.extend(dropped_ns.map(|dropped_ns| {
        format!(
            "the requests until {} were dropped; --fail-fast keeps those of a failure",
            moment(dropped_ns)
        )
    }));

    let starts = start_timestamps(scene, versions, &account.shown, &all);
    let party_starts: Vec<u64> =
        parties.iter().filter_map(|txn| starts.get(txn).copied()).collect();
    let mut names = Names {
        account,
        known: starts.iter().map(|(txn, start_ts)| (*start_ts, account.name(*txn))).collect(),
        others: 0,
    };
    let mut writers = parties.iter().filter(|txn| !log.all[**txn].has_failed);
    let loss = match dropped_ns {
        Some(_) => None,
        None => {
            writers.find_map(|txn| Some((*txn, lock_loss::find(&all, &key, *starts.get(txn)?)?)))
        }
    };
    let lock = loss.as_ref().map(|(txn, loss)| lock_sentence(&account.name(*txn), &all, loss));
    let writer = loss.as_ref().map_or(parties[0], |(txn, _)| *txn);
    let writer_start = starts.get(&writer).copied();
    let loss = loss.map(|(_, loss)| loss);
    if let Some((record, start_ts)) = scene.case.requests.zip(writer_start) {
        let elsewhere = record.of_transaction(start_ts).into_iter();
        all.extend(elsewhere.filter(|request| decides(request) && !request.keys.contains(&key)));
    }

    let selection = Selection { from_ns, until_ns, writer_start, party_starts, loss };
    let mut ranked: Vec<(u8, usize)> =
        (0..all.len()).filter_map(|at| Some((selection.rank(at, &all[at])?, at))).collect();
    ranked.sort_by_key(|(rank, at)| (*rank, all[*at].sent_ns));
    let more = ranked.len().saturating_sub(STORED_MAX) as u64;
    let mut stored: Vec<(usize, bool)> = (ranked.iter().take(STORED_MAX).enumerate())
        .map(|(place, (rank, at))| (*at, place < BRIEF_MAX && *rank < ROUTINE))
        .collect();
    stored.sort_by_key(|(at, _)| all[*at].sent_ns);
    let listed = stored.into_iter().map(|(at, is_brief)| ListedRequest {
        is_brief,
        is_suspect: selection.loss.as_ref().is_some_and(|loss| loss.suspects.contains(&at)),
        ..names.describe(&all[at], &key)
    });
    let listed: Vec<ListedRequest> = listed.collect();
    if !listed.is_empty() {
        to.protocol.requests = Some(KeyRequests { key, listed, more, lock });
    }
}

fn caller(scene: &Scene<'_>, versions: &Versions<'_>, txn: usize) -> Option<Caller> {
    let operation = scene.case.timeline.operation(versions.log.all[txn].event)?;
    Some(Caller { client: operation.client.try_into().ok()?, invoke_ns: operation.invoke_ns })
}

/// Sorts a key's requests by their sending, without those of other regions.
fn in_order(mut all: Vec<Request>, reader: Option<Caller>) -> Vec<Request> {
    let of_key = all.iter().filter(|request| !request.keys.is_empty());
    let regions: BTreeSet<u64> = of_key.map(|request| request.region).collect();
    all.retain(|request| regions.contains(&request.region));
    // All reads of the latest version have one timestamp, and would pass for one transaction.
    all.retain(|request| request.start_ts != u64::MAX || request.caller == reader);
    all.sort_by_key(|request| request.sent_ns);
    all
}

/// A history has no timestamps of failed and unknown transactions, but their requests have.
fn start_timestamps(
    scene: &Scene<'_>,
    versions: &Versions<'_>,
    shown: &[usize],
    requests: &[Request],
) -> BTreeMap<usize, u64> {
    let start_ts = |txn: usize| {
        let caller = caller(scene, versions, txn)?;
        let own = requests
            .iter()
            .find(|request| request.caller == Some(caller) && request.is_from_owner());
        versions.log.all[txn].start_ts.or(own.map(|request| request.start_ts))
    };
    shown.iter().filter_map(|txn| Some((*txn, start_ts(*txn)?))).collect()
}

/// Returns true if a request on some key decides or reports the outcome of its transaction.
fn decides(request: &Request) -> bool {
    use Action::{CheckSecondaries, CheckStatus, Commit, Rollback};
    matches!(request.action, Commit(_) | Rollback | CheckStatus | CheckSecondaries)
}

fn lock_sentence(name: &str, all: &[Request], loss: &LockLoss) -> String {
    let between = match loss.suspects.len() {
        0 => "no other recorded request changed the key".to_owned(),
        1 => "only the request marked ▸ may have changed the key".to_owned(),
        several => format!("the {} marked ▸ may have changed the key", counted(several, "request")),
    };
    format!(
        "{name}'s lock was there at {}, and gone by {} without a commit; in between, {between}",
        moment(all[loss.held].sent_ns),
        moment(all[loss.gone].ended_ns)
    )
}

/// The rank of the requests that a summary leaves out.
const ROUTINE: u8 = 5;

struct Selection {
    from_ns: u64,
    until_ns: u64,
    writer_start: Option<u64>,
    party_starts: Vec<u64>,
    loss: Option<LockLoss>,
}

impl Selection {
    /// How telling a request is, from 0 for the most. `None` if it is not listed.
    fn rank(&self, at: usize, request: &Request) -> Option<u8> {
        if let Some(loss) = &self.loss {
            if at == loss.held || at == loss.gone {
                return Some(0);
            } else if loss.suspects.contains(&at) {
                return Some(1);
            }
        }
        let is_uneventful = request.was_misrouted() || request.response == Response::Running;
        if self.party_starts.contains(&request.start_ts) {
            if is_uneventful || request.action == Action::Heartbeat {
                return Some(ROUTINE);
            }
            let is_of_writer =
                self.writer_start == Some(request.start_ts) && request.action != Action::Read;
            // Many clients may ask for one status, and must not displace the wrong read.
            let is_question = request.action == Action::CheckStatus
                && matches!(request.response, Response::Committed(_));
            return Some(if is_question {
                4
            } else if is_of_writer {
                2
            } else {
                3
            });
        }
        let is_meanwhile = request.ended_ns >= self.from_ns && request.sent_ns <= self.until_ns;
        let is_plain_read =
            request.action == Action::Read && !matches!(request.response, Response::Locked { .. });
        if !is_meanwhile || is_plain_read {
            return None;
        }
        Some(if request.may_have_written() && !is_uneventful { 4 } else { ROUTINE + 1 })
    }
}

/// Names the example's transactions T1, T2 and so on, and the others U1, U2 and so on.
struct Names<'a> {
    account: &'a Account<'a>,
    known: BTreeMap<u64, String>,
    others: usize,
}

impl Names<'_> {
    fn name(&mut self, start_ts: u64) -> String {
        let name = self.known.entry(start_ts).or_insert_with(|| {
            self.others += 1;
            format!("U{}", self.others)
        });
        name.clone()
    }

    fn describe(&mut self, request: &Request, key: &Text) -> ListedRequest {
        let account = self.account;
        let ts = |value: u64| account.timestamps.name(value);
        let transaction = self.name(request.start_ts);
        let action = match request.action {
            Action::Read => "read".into(),
            Action::Lock => "lock".into(),
            Action::LockIfExists => "lock if exists".into(),
            Action::SharedLock => "shared lock".into(),
            Action::Prewrite => "prewrite".into(),
            Action::OnePhase => "1PC prewrite".into(),
            Action::Commit(commit_ts) => format!("commit at {}", ts(commit_ts)),
            Action::Rollback => "rollback".into(),
            Action::PessimisticRollback => "pessimistic rollback".into(),
            Action::Heartbeat => "heartbeat".into(),
            Action::CheckStatus => "check status".into(),
            Action::CheckSecondaries => "check secondaries".into(),
            Action::ResolveCommit(commit_ts) => format!("resolve at {}", ts(commit_ts)),
            Action::ResolveRollback => "resolve as rollback".into(),
        };
        let mut result = match &request.response {
            Response::Ok => "ok".into(),
            Response::Missing => "no response".into(),
            Response::Locked { key: locked, holder } if locked == key => {
                format!("locked by {}", self.name(*holder))
            }
            Response::Locked { .. } => "another key is locked".into(),
            Response::LockNotFound => "lock not found".into(),
            Response::Committed(commit_ts) => format!("committed at {}", ts(*commit_ts)),
            Response::Running => "running".into(),
            Response::RegionError(words) | Response::Rejected(words) | Response::Ended(words) => {
                words.clone()
            }
        };
        if request.keys.is_empty() {
            result += " (whole region)";
        } else if !request.keys.contains(key) {
            result += " (other key)";
        }
        ListedRequest {
            sent_ns: request.sent_ns,
            ended_ns: request.ended_ns,
            client: request.caller.map(|caller| caller.client),
            transaction,
            start_ts: request.start_ts.to_string(),
            action,
            store: request.store,
            region: request.region,
            result,
            is_suspect: false,
            is_brief: false,
        }
    }
}
