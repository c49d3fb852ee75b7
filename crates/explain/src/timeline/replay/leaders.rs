//! Elections and step-downs, from logs or else from the reports of PD.

use super::{Replay, Replica};
use crate::timeline::{
    Campaign, Event, Kind, Role,
    fact::{Fact, What},
    state::Process,
    units::SECOND,
};

/// A report of PD may show a state that is this much older or newer than the report's time.
const REPORT_LAG_NS: u64 = 3 * SECOND;

/// A new region's replica stands for this term without waiting for a timeout.
const FIRST_TERM: u64 = 6;

impl Replay<'_> {
    pub(super) fn campaign(&mut self, fact: &Fact, replica: Replica, why: Campaign, term: u64) {
        self.campaigns.insert(replica, (why, term.saturating_add(1)));
        if why == Campaign::Timeout {
            self.take_role(fact, replica, Role::Candidate, Some(term));
        }
    }

    /// A vote for another peer is repeated whenever that asks again, but a candidacy never is.
    pub(super) fn vote(&mut self, replica: Replica, term: u64, peer: Option<u64>) {
        if self.votes.insert((replica, term), peer).is_some_and(|it| it != peer || it.is_none()) {
            self.state.double_votes.insert([replica.1, term, replica.0]);
        }
    }

    pub(super) fn take_role(
        &mut self,
        fact: &Fact,
        replica: Replica,
        role: Role,
        term: Option<u64>,
    ) {
        let ((store, region), at_ns) = (replica, fact.run_ns());
        let has_led = self.believe(at_ns, replica, Some((role, term)));
        let event = |kind, verb: &str| {
            let text = term.map_or_else(|| verb.to_owned(), |it| format!("{verb} in term {it}"));
            Event { term, ..fact.event(kind, text) }
        };
        if role != Role::Leader {
            self.events.extend(has_led.then(|| event(Kind::Deposed, "stepped down")));
            return;
        }
        let mut election = event(Kind::Elected, "was elected");
        // A sole voter stands as soon as it starts.
        let is_sole = self.region(region).members.last().is_some_and(|it| it.voters.len() == 1);
        let begun = self.campaigns.remove(&replica).filter(|it| Some(it.1) == term);
        election.campaign = begun.filter(|it| it.1 > FIRST_TERM && !is_sole).map(|it| it.0);
        let has_vote = term.is_some_and(|it| self.logged.voted.contains(&(region, it)));
        let is_shown = self.has_all_votes
            && at_ns > 0
            && election.campaign.is_some()
            && self.are_voters_logged(region, at_ns);
        election.is_unsupported = is_shown && !has_vote;
        election.text += match election.campaign {
            Some(Campaign::Transfer) => " by transfer",
            Some(Campaign::Timeout) => " after a timeout",
            None => "",
        };
        self.events.push(election);
        // A candidate that was paused can count its votes after a later term has been won.
        let highest = self.terms.entry(region).or_default();
        if term.is_some_and(|it| it < *highest) {
            return;
        }
        *highest = term.unwrap_or(*highest);
        let winner = &mut self.region(region).winner;
        let previous = winner.last().copied();
        winner.set(at_ns, store);
        if let Some(previous) = previous {
            self.depose_if_unlogged(at_ns, (previous, region));
        }
    }

    /// Returns true if each voter of a region was down, or has a log that goes on after this time.
    fn are_voters_logged(&self, region: u64, at_ns: u64) -> bool {
        let members = self.state.regions.get(&region).and_then(|it| it.members.last());
        members.is_some_and(|it| {
            it.voters.iter().all(|store| {
                self.state.process(*store, at_ns) != Process::Running
                    || self.logged.last.get(store).is_some_and(|it| it.0 >= at_ns)
            })
        })
    }

    /// Infers an election from a report of PD, unless the store's log accounts for the report.
    pub(super) fn see_leader(&mut self, fact: &Fact, replica: Replica) {
        let ((store, region), at_ns) = (replica, fact.run_ns());
        let winner = &self.state.regions.entry(region).or_default().winner;
        if self.reported.insert(region, store) == Some(store) || winner.last() == Some(&store) {
            return;
        }
        let (from_ns, to_ns) = (at_ns.saturating_sub(REPORT_LAG_NS), at_ns + REPORT_LAG_NS);
        let last = self.logged.last.get(&store).copied();
        let is_known = self.logged.roles.get(&replica).is_some_and(|it| *it <= at_ns);
        let is_covered = is_known && last.is_some_and(|it| it.0 >= from_ns);
        let mut elections = self.logged.elections.range((replica, from_ns)..=(replica, to_ns));
        if is_covered || elections.next().is_some() {
            return;
        }
        if winner.last().is_none() {
            // No election is known, so the first leader is assumed to have led from the start.
            self.believe(0, replica, Some((Role::Leader, None)));
            self.region(region).winner.set(0, store);
        } else if self.state.process(store, at_ns) != Process::Dead {
            if let Some((_, file)) = last {
                self.unlogged_elections.entry(file).or_insert(at_ns);
            }
            self.take_role(fact, replica, Role::Leader, None);
        }
    }

    /// Assumes that a running leader steps down once it is replaced, if its log has ended.
    pub(super) fn depose_if_unlogged(&mut self, at_ns: u64, replica: Replica) {
        let (store, region) = replica;
        if self.logged.last.get(&store).is_none_or(|it| it.0 < at_ns)
            && self.state.process(store, at_ns) == Process::Running
            && matches!(self.state.role(store, region, at_ns), Some((Role::StaleLeader, _)))
        {
            let assumed = Fact::seen(at_ns, Some(store), region, What::Described);
            self.take_role(&assumed, replica, Role::Follower, None);
        }
    }

    pub(super) fn end_leaderships(&mut self, at_ns: u64, store: u64) {
        for replica in self.led_by(store) {
            self.believe(at_ns, replica, Some((Role::Follower, None)));
        }
    }

    pub(super) fn led_by(&self, store: u64) -> Vec<Replica> {
        self.leading.range((store, 0)..=(store, u64::MAX)).copied().collect()
    }
}
