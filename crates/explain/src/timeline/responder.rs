//! Finds the store that responded to an operation: from its attempts, or else from the leaders.

use crate::timeline::{
    Operation, Outcome, Role, Timeline,
    operation::StoreAttempt,
    routes::waited_for,
    state::{Belief, Process},
    units::{MS, SECOND},
};
use std::ops::RangeInclusive;

/// A line may be dated this much too late, because TiKV's logging thread takes the timestamp.
const LOG_LAG_NS: u64 = 5 * MS;
/// A request that is sent this shortly before a pause may not have reached the store.
const IN_FLIGHT_NS: u64 = 2 * MS;
/// A request that failed after this long timed out.
const TIMED_OUT_NS: u64 = 500 * MS;
/// PD reports a new leader within this time.
const REPORTED_NS: u64 = 15 * SECOND;
/// The number of a region's latest leaders that may have responded.
const LEADERS_MAX: usize = 8;

/// The store that responded to an operation, rejected it, or left it without a response.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Responder {
    /// The store.
    pub store: u64,
    /// The region of the request.
    pub region: Option<u64>,
    /// Its role when it could first handle the request, unless the clocks leave that open.
    pub role: Option<Role>,
    /// Its term at that time.
    pub term: Option<u64>,
    /// True if the client did not record the store.
    pub inferred: bool,
    /// Another store that may have been it.
    pub alternative: Option<u64>,
}

/// The reasons to believe that a leader responded, strongest first.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Evidence {
    /// The request, or an earlier one of its client, waited for its resume.
    Resumed,
    /// The request did not succeed, and this store was down or replaced.
    Unable,
    /// It was running and believed that it led when the request ended.
    Leading,
    /// It did so earlier in the request, or logged its election just afterwards.
    Overlapping,
}

impl Timeline {
    /// Returns the store that handled an operation of this timeline, or the part of it on this key.
    pub fn responder(&self, operation: &Operation, key: &[u8]) -> Option<Responder> {
        let mut recorded = self.recorded(operation, key);
        // tikv-client records a store, but no region.
        if let (Some((attempt, _)), [StoreAttempt { region: None, .. }]) =
            (&mut recorded, self.attempts_of(operation))
        {
            attempt.region = self.region_on_store(*attempt, key);
        }
        let (attempt, alternative) = recorded.or_else(|| self.inferred(operation, key))?;
        let belief = match self.certain_role(attempt) {
            // Without a term, the role is only PD's report, which may not show an election yet.
            Some((Role::Follower, None)) if attempt.is_ok => {
                (!operation.is_read).then_some((Role::Leader, None))
            }
            belief => belief,
        };
        let alternative =
            alternative.or_else(|| self.other_leader(attempt).filter(|_| recorded.is_none()));
        Some(Responder {
            store: attempt.store,
            region: attempt.region,
            role: belief.map(|it| it.0),
            term: belief.and_then(|it| it.1),
            inferred: recorded.is_none(),
            alternative,
        })
    }

    /// The store and region of an operation's first successful attempt, if the client recorded it.
    pub fn first_response(&self, operation: &Operation) -> Option<(u64, u64)> {
        let attempt = self.attempts_of(operation).iter().find(|it| it.is_ok)?;
        Some((attempt.store, attempt.region?))
    }

    /// The store of an operation's last attempt on a region, if the client recorded one.
    pub(crate) fn last_asked(&self, operation: &Operation, region: u64) -> Option<u64> {
        Some(self.attempts_of(operation).iter().rfind(|it| it.region == Some(region))?.store)
    }

    /// The time of the attempt that decided an operation on a key, if the client recorded it.
    pub(crate) fn last_attempt(
        &self,
        operation: &Operation,
        key: &[u8],
    ) -> Option<RangeInclusive<u64>> {
        let (attempt, _) = self.recorded(operation, key)?;
        Some(attempt.begin_ns..=attempt.end_ns)
    }

    /// The key's region during an attempt. A store may not have had the newer of two yet.
    fn region_on_store(&self, attempt: StoreAttempt, key: &[u8]) -> Option<u64> {
        let regions = [attempt.end_ns, attempt.begin_ns].map(|at_ns| self.region_of(key, at_ns));
        let has_replica =
            |region: &u64| self.role(attempt.store, *region, attempt.end_ns).is_some();
        regions.into_iter().flatten().find(has_replica).or(regions[0])
    }

    fn attempts_of(&self, operation: &Operation) -> &[StoreAttempt] {
        let range = operation.attempts.start as usize..operation.attempts.end as usize;
        self.attempts.get(range).unwrap_or_default()
    }

    /// Returns the last attempt on the key's region that ended as the operation did, and another
    /// store that served the operation there.
    fn recorded(&self, operation: &Operation, key: &[u8]) -> Option<(StoreAttempt, Option<u64>)> {
        let all = self.attempts_of(operation);
        // A store may reject a transaction in an RPC that succeeds.
        let is_ok = operation.outcome == Outcome::Ok || all.iter().all(|it| it.is_ok);
        let alike = || all.iter().rev().filter(|it| it.is_ok == is_ok);
        let last = alike().next()?;
        let attempt = if alike().all(|it| it.region == last.region) {
            *last
        } else {
            let holds = |it: &StoreAttempt, at_ns| it.region == self.region_of(key, at_ns);
            let found = alike().find(|it| holds(it, it.end_ns));
            match found.or_else(|| alike().find(|it| holds(it, operation.invoke_ns))) {
                Some(attempt) => *attempt,
                None if !is_ok => *last,
                None if alike().all(|it| it.store == last.store) => {
                    StoreAttempt { region: None, ..*last }
                }
                None => return None,
            }
        };
        let other = alike().find(|it| it.region == attempt.region && it.store != attempt.store);
        Some((attempt, other.filter(|_| is_ok).map(|it| it.store)))
    }

    /// Returns the likeliest attempt, and the next likeliest store.
    fn inferred(&self, operation: &Operation, key: &[u8]) -> Option<(StoreAttempt, Option<u64>)> {
        let begin_ns = operation.invoke_ns;
        let end_ns = operation.finish_ns.unwrap_or(begin_ns);
        let is_ok = operation.outcome == Outcome::Ok;
        let in_region = |at_ns, may_guess: bool| {
            let region = self.region_of(key, at_ns)?;
            let attempt =
                |store| StoreAttempt { store, region: Some(region), begin_ns, end_ns, is_ok };
            let winner = &self.state.regions.get(&region)?.winner;
            let leaders = winner.until(end_ns.saturating_add(LOG_LAG_NS));
            let ranked =
                leaders.iter().rev().take(LEADERS_MAX).filter_map(|&(_, store)| {
                    Some((self.evidence(operation, attempt(store))?, store))
                });
            // Of equals, the first is the latest leader.
            if let Some((_, best)) = ranked.clone().min_by_key(|it| it.0) {
                let next = ranked.filter(|it| it.1 != best).min_by_key(|it| it.0);
                return Some((attempt(best), next.map(|it| it.1)));
            }
            if !may_guess {
                return None;
            }
            // No known leader could serve, so a success came from one that was reported later.
            let next = winner.after(end_ns).first().filter(|it| it.0 - end_ns < REPORTED_NS);
            let last = leaders.last().filter(|it| {
                !is_ok || !self.is_down(it.1, end_ns) && self.role(it.1, region, end_ns).is_some()
            });
            let next = next.filter(|it| is_ok && !self.is_down(it.1, end_ns));
            let store = next.or(last)?.1;
            Some((attempt(store), last.map(|it| it.1).filter(|it| *it != store)))
        };
        // A region that was split off during the request may have had no leader yet.
        let in_either =
            |may_guess| in_region(end_ns, may_guess).or_else(|| in_region(begin_ns, may_guess));
        in_either(false).or_else(|| in_either(true))
    }

    fn evidence(&self, operation: &Operation, attempt: StoreAttempt) -> Option<Evidence> {
        let StoreAttempt { store, region, begin_ns, end_ns, is_ok } = attempt;
        let region = region?;
        let believes = |at_ns| leads(self.role(store, region, at_ns));
        let serves = |at_ns| believes(at_ns) && !self.is_down(store, at_ns);
        let resume_ns = self.pause_during(attempt).map(|it| it.1).filter(|it| believes(it - 1));
        // A transaction retries until it reaches the new leader, without which it cannot write.
        let may_end_there = operation.name != "txn" || operation.is_read;
        let has_waited = resume_ns.is_some_and(|it| waited_for(it, (begin_ns, end_ns)));
        if may_end_there && (has_waited || self.follows_old_route(operation, store, region)) {
            return Some(Evidence::Resumed);
        }
        let is_unable = match operation.outcome {
            Outcome::Ok => false,
            Outcome::Fail if names_other_leader(operation) => {
                !believes(end_ns) && !self.is_down(store, end_ns)
            }
            Outcome::Fail if end_ns.saturating_sub(begin_ns) < TIMED_OUT_NS => {
                believes(begin_ns) && !believes(end_ns)
            }
            Outcome::Fail | Outcome::Info => {
                let is_leader = matches!(self.role(store, region, end_ns), Some((Role::Leader, _)));
                believes(begin_ns) && (self.is_down(store, end_ns) || !is_leader)
            }
        };
        if is_unable {
            Some(Evidence::Unable)
        } else if serves(end_ns) {
            Some(Evidence::Leading)
        } else {
            let is_elected =
                is_ok && !self.is_down(store, end_ns) && serves(end_ns.saturating_add(LOG_LAG_NS));
            (is_elected || resume_ns.is_some() || serves(begin_ns.saturating_sub(MS)))
                .then_some(Evidence::Overlapping)
        }
    }

    fn follows_old_route(&self, operation: &Operation, store: u64, region: u64) -> bool {
        let at_ns = operation.invoke_ns;
        let changes = self.state.processes.get(&store).map(|it| it.until(at_ns));
        let Some([.., (resume_ns, Process::Running)]) = changes else { return false };
        self.routes.is_kept(operation, *resume_ns)
            && matches!(self.role(store, region, at_ns), Some((Role::StaleLeader, _)))
    }

    /// The beginning and end of the store's last pause, if that ended during the attempt.
    fn pause_during(&self, attempt: StoreAttempt) -> Option<(u64, u64)> {
        match *self.state.processes.get(&attempt.store)?.until(attempt.end_ns) {
            [.., (from_ns, Process::Paused), (to_ns, Process::Running)]
                if to_ns > attempt.begin_ns =>
            {
                Some((from_ns, to_ns))
            }
            _ => None,
        }
    }

    /// Another store that led if the logs are off by their uncertainty.
    fn other_leader(&self, attempt: StoreAttempt) -> Option<u64> {
        let (winner, off_ns) =
            (&self.state.regions.get(&attempt.region?)?.winner, self.uncertainty_ns);
        let times =
            [attempt.begin_ns.saturating_sub(off_ns), attempt.end_ns.saturating_add(off_ns)];
        let mut leaders = times.into_iter().filter_map(|ns| winner.at(ns).copied());
        leaders.find(|it| off_ns > 0 && *it != attempt.store && !self.is_down(*it, attempt.end_ns))
    }

    /// The role, if it is the same wherever in their uncertainty the logs' times are.
    fn certain_role(&self, attempt: StoreAttempt) -> Belief {
        let belief = self.role_during(attempt, 0);
        let off_ns = i64::try_from(self.uncertainty_ns).unwrap_or(i64::MAX);
        // A store cannot have stepped down during the pause that the request waited for.
        let has_waited = self.pause_during(attempt).is_some_and(|it| it.0 <= attempt.begin_ns);
        let later_ns =
            if has_waited && matches!(belief, Some((Role::StaleLeader, _))) { 0 } else { off_ns };
        belief.filter(|_| {
            [-off_ns, later_ns]
                .into_iter()
                .all(|ns| ns == 0 || self.role_during(attempt, ns) == belief)
        })
    }

    fn role_during(&self, attempt: StoreAttempt, shift_ns: i64) -> Belief {
        let StoreAttempt { store, region, begin_ns, end_ns, is_ok } = attempt;
        let role = |at_ns: u64| self.role(store, region?, at_ns.saturating_add_signed(shift_ns));
        let first_ns = match self.pause_during(attempt) {
            Some((from_ns, to_ns)) if from_ns <= begin_ns.saturating_add(IN_FLIGHT_NS) => to_ns - 1,
            _ => begin_ns,
        };
        // A step-down may be rounded to before the request, and an election logged after it.
        let times =
            [first_ns, first_ns.saturating_sub(MS), end_ns, end_ns.saturating_add(LOG_LAG_NS)];
        let leading = times.into_iter().filter(|_| is_ok).map(role).find(|it| leads(*it));
        leading.unwrap_or_else(|| role(first_ns).or_else(|| role(end_ns)))
    }
}

fn leads(belief: Belief) -> bool {
    matches!(belief, Some((Role::Leader | Role::StaleLeader, _)))
}

/// Returns true for TiKV's error `NotLeader`, as any client prints it.
fn names_other_leader(operation: &Operation) -> bool {
    let error = operation.error.as_deref().unwrap_or_default();
    ["not leader", "NotLeader"].iter().any(|it| error.contains(it))
}
