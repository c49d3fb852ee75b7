//! Finds when a transaction's lock on a key vanished without being committed or released.
//!
//! In: the requests of one key. Out: the last response that shows the lock, the first that shows
//! its absence, and the requests that may have changed the key in between. It is silent wherever a
//! request of the transaction itself may explain the absence.

use ::transactions::requests::{Action, Request, Response};
use histories::jsonl::Text;

/// The number of responses that are examined as evidence of absence.
const ABSENCES_MAX: usize = 200;

/// Positions among the requests of a key.
#[derive(Debug, PartialEq, Eq)]
pub(super) struct LockLoss {
    pub held: usize,
    pub gone: usize,
    pub suspects: Vec<usize>,
}

/// `requests` are in the order in which they were sent, and may have some of whole regions.
pub(super) fn find(requests: &[Request], key: &Text, start_ts: u64) -> Option<LockLoss> {
    let is_own = |request: &Request| request.start_ts == start_ts;
    let taken = requests.iter().position(|request| is_own(request) && has_locked(request))?;
    let shows_lock = |request: &Request| match &request.response {
        Response::Locked { key: locked, holder } => locked == key && *holder == start_ts,
        _ => is_own(request) && has_locked(request),
    };
    let shows_absence = |request: &Request| {
        if is_own(request) {
            // With several keys, the response does not say which lock was missing.
            return request.response == Response::LockNotFound && request.keys.len() == 1;
        }
        let has_committed = request.action == Action::OnePhase
            && matches!(request.response, Response::Committed(_));
        has_locked(request) || has_committed
    };
    let absences = (taken..requests.len()).filter(|at| {
        requests[*at].ended_ns > requests[taken].ended_ns && shows_absence(&requests[*at])
    });
    let mut absences: Vec<usize> = absences.collect();
    absences.sort_by_key(|at| requests[*at].ended_ns);
    absences.into_iter().take(ABSENCES_MAX).find_map(|gone| {
        let proof = &requests[gone];
        let earlier = || {
            (0..requests.len()).filter(|at| *at != gone && requests[*at].sent_ns <= proof.ended_ns)
        };
        // A lock request can wait, so only a lock that was taken before its sending is in its way.
        let held = earlier().rfind(|at| {
            *at >= taken && requests[*at].ended_ns <= proof.sent_ns && shows_lock(&requests[*at])
        })?;
        // A store repeats its success to a prewrite whose transaction is committed.
        let is_committed = earlier().map(|at| &requests[at]).any(|request| {
            [start_ts, proof.start_ts].contains(&request.start_ts) && may_commit(request)
        });
        let is_prewritten = earlier().map(|at| &requests[at]).any(|request| {
            is_own(request)
                && request.action != Action::Lock
                && has_locked(request)
                && request.ended_ns <= proof.sent_ns
        });
        let is_between = |request: &Request| {
            request.response == Response::Missing || request.ended_ns >= requests[held].sent_ns
        };
        let suspects: Vec<usize> = earlier()
            .filter(|at| {
                *at != held && requests[*at].may_have_written() && is_between(&requests[*at])
            })
            .collect();
        let is_released = !is_prewritten
            && suspects
                .iter()
                .map(|at| &requests[*at])
                .any(|request| is_own(request) && request.action == Action::PessimisticRollback);
        (!is_committed && !is_released).then_some(LockLoss { held, gone, suspects })
    })
}

/// Returns true if its transaction had the exclusive lock of each key.
fn has_locked(request: &Request) -> bool {
    matches!(request.action, Action::Lock | Action::Prewrite | Action::OnePhase)
        && request.response == Response::Ok
}

fn may_commit(request: &Request) -> bool {
    let commits = match request.action {
        Action::Commit(_) | Action::ResolveCommit(_) => true,
        Action::OnePhase => request.response != Response::Ok,
        _ => false,
    };
    commits && request.may_have_written()
}

#[cfg(test)]
mod tests {
    use super::*;
    use Action::{Commit, Lock, PessimisticRollback, Prewrite, ResolveRollback, Rollback};
    use Response::{LockNotFound, Missing};

    const OK: Response = Response::Ok;

    /// The loss of transaction 1's lock among requests that follow each other.
    fn loss(requests: &[(Action, u64, Response)]) -> Option<(usize, Vec<usize>, usize)> {
        let key = Text(b"k".to_vec());
        let timed =
            requests.iter().cloned().zip(0..).map(|((action, start_ts, response), at)| Request {
                action,
                start_ts,
                keys: vec![key.clone()],
                store: 1,
                region: 2,
                sent_ns: 10 * at,
                ended_ns: 10 * at + 5,
                caller: None,
                response,
            });
        let found = find(&timed.collect::<Vec<_>>(), &key, 1)?;
        Some((found.held, found.suspects, found.gone))
    }

    #[test]
    fn the_requests_between_a_lock_and_its_absence_are_suspects() {
        let locked = Response::Locked { key: Text(b"k".to_vec()), holder: 1 };
        let foreign =
            [(Prewrite, 1, OK), (Prewrite, 2, locked), (Rollback, 2, OK), (Prewrite, 3, OK)];
        assert_eq!(loss(&foreign), Some((1, vec![2], 3)));
        let resolved = [(Prewrite, 1, OK), (ResolveRollback, 1, OK), (Commit(5), 1, LockNotFound)];
        assert_eq!(loss(&resolved), Some((0, vec![1], 2)));
        let unlocked = [(Prewrite, 1, OK), (PessimisticRollback, 1, OK), (Lock, 2, OK)];
        assert_eq!(loss(&unlocked), Some((0, vec![1], 2)));
        let late = [(Rollback, 2, Missing), (Lock, 1, OK), (Lock, 3, OK)];
        assert_eq!(loss(&late), Some((1, vec![0], 2)));
    }

    #[test]
    fn a_lock_that_may_have_ended_properly_is_not_lost() {
        for correct in [
            &[(Prewrite, 1, OK), (Commit(5), 1, OK), (Prewrite, 2, OK)][..],
            &[(Prewrite, 1, OK), (Commit(5), 1, Missing), (Prewrite, 2, OK)],
            &[(Lock, 1, OK), (PessimisticRollback, 1, OK), (Lock, 2, OK)],
            &[(Prewrite, 2, OK), (Commit(5), 2, OK), (Prewrite, 1, OK), (Prewrite, 2, OK)],
            &[(Prewrite, 1, Missing), (Prewrite, 2, OK)],
            &[(Prewrite, 1, OK), (Rollback, 2, OK)],
        ] {
            assert_eq!(loss(correct), None, "{correct:?}");
        }
    }
}
