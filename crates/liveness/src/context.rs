//! What the rest of a history says about a stall: which processes were absent without a fault.
//!
//! An absence explains a stall only if it came first and can have caused it. For example, a crashed
//! follower explains nothing while three of five voters are up.

use crate::{
    conditions::Conditions,
    impairments::Impairments,
    observation::{Outage, Setup},
    times::NS_PER_MS,
    timing::Check,
    violation::Violation,
};
use findings::excuse::{Excuse, Ground};
use std::collections::BTreeSet;

/// The doubt about a stall that a process would explain, if it was stopped early enough.
pub(crate) const MAYBE_STOPPED: &str = "a server may already have been stopped from outside";

/// The facts of other checks that the liveness checks depend on.
#[derive(Debug, Clone, Default)]
pub struct Context {
    /// The processes that exited or were stopped, although no fault did that.
    pub absences: Vec<Absence>,
    /// The names of the faults that took effect less often than planned.
    pub ineffective: Vec<String>,
    /// The start of each fault that took effect; `None` if all did.
    pub confirmed_ns: Option<BTreeSet<u64>>,
    /// The times in which the tester did not run.
    pub suspensions_ns: Vec<(u64, u64)>,
}

impl Context {
    /// The part of a window in which the tester did not run.
    pub(crate) fn suspended_ms(&self, (from, to): (u64, u64)) -> u64 {
        let all = self.suspensions_ns.iter();
        all.map(|it| it.1.min(to).saturating_sub(it.0.max(from)) / NS_PER_MS).sum()
    }
}

/// A process that was absent.
#[derive(Debug, Clone)]
pub struct Absence {
    server: Server,
    /// The earliest and the latest time at which it stopped working, if those are known.
    since_ns: Option<(u64, u64)>,
    until_ns: u64,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Server {
    Store(u64),
    Member(u32),
    /// It may be any server, so it can explain any stall.
    Unknown,
}

impl Absence {
    /// A process that stopped working within `since_ns`, and was back by `until_ns`.
    pub fn exited(process: &str, store: Option<u64>, since_ns: (u64, u64), until_ns: u64) -> Self {
        let server = store.map_or(Self::stopped(process).server, Server::Store);
        Self { server, since_ns: Some(since_ns), until_ns }
    }

    /// A process that was found stopped at the end of the run.
    pub fn stopped(process: &str) -> Self {
        let store = process.strip_prefix("store-").and_then(|it| it.parse().ok());
        let member = process.strip_prefix("pd").and_then(|it| it.trim_matches('-').parse().ok());
        let server = store.map(Server::Store).or(member.map(Server::Member));
        Self { server: server.unwrap_or(Server::Unknown), since_ns: None, until_ns: u64::MAX }
    }

    /// Returns `None` if the history does not say.
    pub fn covers(&self, at_ns: u64) -> Option<bool> {
        self.since_ns.map(|since| (since.0..=self.until_ns).contains(&at_ns))
    }

    /// Returns true if a stall ended within the time that the cluster has to cope with this absence.
    fn is_recent(&self, stall: &Violation, allowed_ms: u64) -> bool {
        let late_ms = self.since_ns.map_or(0, |it| it.1.saturating_sub(stall.begin_ns)) / NS_PER_MS;
        stall.length_ms.saturating_sub(late_ms) <= allowed_ms
    }
}

fn names(absences: &[&Absence]) -> String {
    let name = |it: &&Absence| match it.server {
        Server::Store(id) => format!("store-{id}"),
        Server::Member(number) => format!("pd{number}"),
        Server::Unknown => "a server".into(),
    };
    absences.iter().map(name).collect::<Vec<_>>().join(" and ")
}

/// Decides which stalls the absences explain.
pub(crate) struct Excuses<'a> {
    pub(crate) absences: &'a [Absence],
    pub(crate) impairments: &'a Impairments,
    pub(crate) setup: &'a Setup,
}

impl Excuses<'_> {
    /// For a region, they must take away its majority or PD's, or have just forced an election.
    pub(crate) fn explain_outage(&self, stall: &Violation, outage: &Outage) -> Option<Excuse> {
        let at_ns = stall.exceeded_ns();
        // A store that was already stopped did not respond to control requests.
        let was_silent = |it: &Absence| {
            let mut slow = outage.conditions.slow_controls.iter();
            slow.any(|(id, times)| {
                it.server == Server::Store(*id) && times.iter().any(|it| it.0 <= at_ns)
            })
        };
        let gone = self.gone(at_ns, |it| outage.leader_after.is_none() || was_silent(it));
        let is_gone = |id: &u64| gone.iter().any(|it| it.server == Server::Store(*id));
        let is_healthy = |id: &&u64| {
            !is_gone(id)
                && !outage.pending.contains(id)
                && !self.impairments.during((stall.begin_ns, at_ns)).any(|it| it.affects(**id))
        };
        let has_majority = self.setup.timing.dr_sites.is_none()
            && outage.voters.iter().all(|it| it.iter().filter(is_healthy).count() * 2 > it.len());
        let [election_ms, pd_ms] =
            [Check::Service, Check::PdFailover].map(|it| self.setup.timing.bound(it, false).ms);
        self.explained(stall, &gone, |it| match it.server {
            Server::Store(id) if stall.voters.contains(&id) && !outage.is_merging => {
                let has_led = outage.leader_before == Some(id) || outage.leaders.contains(&id);
                !has_majority || has_led && it.is_recent(stall, election_ms.max(stall.bound.ms))
            }
            Server::Store(_) => outage.is_merging,
            Server::Member(_) => {
                !self.pd_has_majority(&gone, stall) || it.is_recent(stall, election_ms + pd_ms)
            }
            Server::Unknown => true,
        })
    }

    /// PD needs no store. With `counts_stopped`, a process that was found stopped was so already.
    pub(crate) fn explain_pd(&self, stall: &Violation, counts_stopped: bool) -> Option<Excuse> {
        let gone = self.gone(stall.exceeded_ns(), |_| counts_stopped);
        let election_ms = self.setup.timing.bound(Check::PdFailover, false).ms;
        self.explained(stall, &gone, |it| match it.server {
            Server::Store(_) => false,
            Server::Member(_) => {
                !self.pd_has_majority(&gone, stall) || it.is_recent(stall, election_ms)
            }
            Server::Unknown => true,
        })
    }

    /// The waits after healing need every server, and a run gives them up at an exit.
    pub(crate) fn explain_wait(&self, stall: &Violation) -> Option<Excuse> {
        if stall.check == Check::Timestamps && stall.length_ms > stall.bound.ms {
            return self.explain_pd(stall, true);
        }
        self.explained(stall, &self.gone(stall.exceeded_ns(), |_| true), |_| true)
    }

    /// Says which region or PD had no majority when the run gave up on it, or else at `end_ns`.
    pub(crate) fn lost_majority(&self, outages: &[Outage], end_ns: u64) -> Option<String> {
        let of_region = |outage: &Outage| {
            let at_ns = if outage.leader_after.is_none() { outage.end_ns } else { end_ns };
            let gone = self.gone(at_ns, |_| false);
            let is_gone = |id: &u64| gone.iter().any(|it| it.server == Server::Store(*id));
            let is_ready = |id: &&u64| !is_gone(id) && !outage.pending.contains(id);
            let is_lost = outage.voters.iter().any(|voters| {
                voters.iter().any(is_gone)
                    && voters.iter().filter(is_ready).count() * 2 <= voters.len()
            });
            is_lost.then(|| {
                format!("region {} had no majority without {}", outage.region, names(&gone))
            })
        };
        let mut members = self.gone(end_ns, |_| false);
        members.retain(|it| matches!(it.server, Server::Member(_)));
        let is_lost = members.len() * 2 >= self.setup.pd_members.unwrap_or(1).max(1) as usize;
        let of_pd = is_lost.then(|| format!("PD had no majority without {}", names(&members)));
        let abandoned = outages.iter().filter(|it| it.leader_after.is_none());
        abandoned.chain(outages.last()).find_map(of_region).or(of_pd)
    }

    /// Names the causes among the absences, unless the stall went on for too long after all were back.
    fn explained(
        &self,
        stall: &Violation,
        gone: &[&Absence],
        is_cause: impl Fn(&Absence) -> bool,
    ) -> Option<Excuse> {
        let end_ns = stall.begin_ns.saturating_add(stall.length_ms.saturating_mul(NS_PER_MS));
        let begun =
            self.absences.iter().filter(|it| it.since_ns.is_none_or(|(from, _)| from <= end_ns));
        let back_ns = begun.map(|it| it.until_ns).max().unwrap_or(u64::MAX);
        let allowed_ms = stall.bound.ms.max(self.setup.timing.bound(Check::Service, true).ms);
        let causes: Vec<_> = gone.iter().copied().filter(|it| is_cause(it)).collect();
        (!causes.is_empty() && end_ns.saturating_sub(back_ns) / NS_PER_MS <= allowed_ms).then(
            || Ground::Exit.dismisses(format!("{} had exited or was stopped", names(&causes))),
        )
    }

    /// The conditions of an outage, in which the silence of absent stores is no sign of starvation.
    pub(crate) fn conditions(&self, outage: &Outage) -> Conditions {
        let mut seen = outage.conditions.clone();
        let was_absent = |id: u64, at_ns: u64| {
            let mut all = self.absences.iter();
            all.any(|it| it.server == Server::Store(id) && it.covers(at_ns) != Some(false))
        };
        for (id, times) in &mut seen.slow_controls {
            times.retain(|it| !was_absent(*id, it.0));
        }
        // If yet another store was silent, the region may have had no majority.
        let has_fault = |id: u64, time| self.impairments.during(time).any(|it| it.affects(id));
        let mut left = seen.slow_controls.iter();
        let are_explained = left.all(|(id, times)| times.iter().all(|it| has_fault(*id, *it)));
        if are_explained { seen } else { outage.conditions.clone() }
    }

    fn gone(&self, at_ns: u64, was_stopped: impl Fn(&Absence) -> bool) -> Vec<&Absence> {
        self.absences.iter().filter(|it| it.covers(at_ns).unwrap_or(was_stopped(it))).collect()
    }

    fn pd_has_majority(&self, gone: &[&Absence], stall: &Violation) -> bool {
        let active = self.impairments.during((stall.begin_ns, stall.exceeded_ns()));
        let mut down: BTreeSet<_> =
            active.flat_map(|it| it.members.union(&it.slow_members)).collect();
        for it in gone {
            if let Server::Member(number) = &it.server {
                down.insert(number);
            }
        }
        down.len() * 2 < self.setup.pd_members.unwrap_or(1) as usize
    }
}
