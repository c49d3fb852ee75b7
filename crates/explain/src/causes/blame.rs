//! Deduces which stores can be at fault for one wrong response.
//!
//! A write passes from the leader that acknowledged it, through Raft's log or snapshots, to the
//! replica that is read. Each store on that path is a suspect until evidence clears it. Patterns
//! play no part here: in a change of leaders, the innocent store's events correlate just as well.

use crate::{
    Explanation,
    causes::circumstance::{Circumstance, Circumstances, Fact, REWRITES, Side},
    scene::{Request, SECOND_NS, SLACK_NS, Scene, Sighting},
    timeline::{Campaign, Event, Kind, Outcome, Role},
    words,
};
use std::collections::BTreeSet;

/// The beginning of a conclusion that names nothing.
pub(crate) const NOWHERE: &str = "the evidence points to no store or event";

/// The stores of which one is at fault.
pub(crate) struct Blame<'a> {
    pub stores: BTreeSet<u64>,
    pub ground: Ground<'a>,
}

/// Why no other store is.
#[derive(Clone, Copy)]
pub(crate) enum Ground<'a> {
    /// A term had a second winner.
    SharedTerm(&'a Event),
    ElectedAlone(&'a Event),
    /// In this election, a store voted for a candidate whose log was behind its own.
    UnsafeVote(&'a Event),
    /// A replica responded although Raft gave it no right to.
    Authority(Circumstance),
    /// The write was reported as failed.
    Rejected,
    /// No other store took part.
    Sole,
    /// This store, which is not the write's, returned the write.
    Replicated(u64),
    /// The write's leader handed its log to the next.
    HandedOver,
    /// The write's store had time to replicate it, or replicated later entries.
    Settled,
    /// The write's store lost its leadership at once, and nothing happened to the reader's copy.
    Unreplicated,
    /// The reader's copy came in a snapshot from a replica that may have been wrong already.
    Inherited,
    /// No read shows that the write ever took effect, even on its own store.
    Unseen,
    /// Nothing shows whether the write left its store.
    Undecided,
    /// The client did not record which of two stores responded.
    Unrecorded,
}

impl Ground<'_> {
    /// Returns true if Raft did not entitle a store to lead, or to respond.
    pub fn is_of_authority(self) -> bool {
        matches!(
            self,
            Self::SharedTerm(_) | Self::ElectedAlone(_) | Self::UnsafeVote(_) | Self::Authority(_)
        )
    }
}

struct Inquiry<'a, 'b> {
    scene: &'b Scene<'a>,
    it: &'b Sighting<'b>,
    own: &'b Circumstances<'a>,
    /// The correct reads that returned the write.
    witnesses: Vec<Request<'a>>,
}

impl<'a> Blame<'a> {
    /// Returns `None` if the store of the wrong response is unknown.
    pub fn of(
        scene: &Scene<'a>,
        it: &Sighting<'_>,
        own: &Circumstances<'a>,
        is_loss: bool,
    ) -> Option<Self> {
        let reader = it.read.store()?;
        let inquiry = Inquiry { scene, it, own, witnesses: scene.witnesses(it) };
        if let Some(blame) = inquiry.of_elections().or_else(|| inquiry.of_authority()) {
            return Some(blame);
        }
        let mut blame = inquiry.of_path(reader, is_loss);
        if blame.stores.contains(&reader) {
            blame.extend(inquiry.doubtful_senders(reader), Ground::Inherited);
        }
        let guessed =
            it.write.iter().filter_map(|it| it.by).filter(|it| it.inferred).chain(it.read.by);
        let guessed = guessed.filter(|it| blame.stores.contains(&it.store));
        blame.extend(guessed.filter_map(|it| it.alternative).collect(), Ground::Unrecorded);
        Some(blame)
    }

    fn new(stores: impl IntoIterator<Item = u64>, ground: Ground<'a>) -> Self {
        Self { stores: stores.into_iter().collect(), ground }
    }

    /// The store, if only one is left.
    pub fn store(&self) -> Option<u64> {
        self.stores.first().copied().filter(|_| self.stores.len() == 1)
    }

    fn extend(&mut self, stores: Vec<u64>, ground: Ground<'a>) {
        let named = self.store();
        self.stores.extend(stores);
        if self.store() != named {
            self.ground = ground;
        }
    }
}

impl<'a> Inquiry<'a, '_> {
    /// The elections of the key's regions, from that of the write's leader to the wrong response.
    fn elections(&self) -> Vec<&'a Event> {
        let requests = || self.it.write.iter().chain([&self.it.read]);
        let terms = requests().filter_map(|it| it.region().zip(it.by?.term));
        let all = terms.flat_map(|it| self.scene.elections.range(it..=(it.0, u64::MAX)));
        let until_ns = self.it.read.end_ns.saturating_add(SLACK_NS);
        all.flat_map(|it| it.1).copied().filter(|it| it.at_ns <= until_ns).collect()
    }

    /// After an illegitimate election, correct replicas give wrong responses too.
    fn of_elections(&self) -> Option<Blame<'a>> {
        let timeline = self.scene.case.timeline;
        let elections = self.elections();
        if let Some(it) = elections.iter().find(|it| self.scene.is_won_alone(it)) {
            return Some(Blame::new(it.store, Ground::ElectedAlone(it)));
        }
        elections.into_iter().find_map(|it| {
            let (region, term) = it.region.zip(it.term)?;
            if let Some(voter) = timeline.unsafe_voters(region, term).next() {
                return Some(Blame::new([voter], Ground::UnsafeVote(it)));
            }
            let winners = self.scene.elections.get(&(region, term))?;
            let ground = Ground::SharedTerm(winners.get(1)?);
            // Each second vote is a fault by itself.
            if let Some(voter) = timeline.double_voters(region, term).next() {
                return Some(Blame::new([voter], ground));
            }
            let voters = timeline.voters(region, it.at_ns).iter().copied();
            Some(Blame::new(winners.iter().filter_map(|it| it.store).chain(voters), ground))
        })
    }

    fn of_authority(&self) -> Option<Blame<'a>> {
        let alone = (Fact::Alone, Side::Write);
        let writer = self.it.write.as_ref().and_then(Request::certain_store);
        if writer.is_some() && self.own.has(alone) && self.replica_with_write().is_none() {
            return Some(Blame::new(writer, Ground::Authority(alone)));
        }
        // A follower that reads correctly still lacks a write that never left its leader.
        let role = self.it.read.role().filter(|it| *it != Role::Leader)?;
        let is_unreplicated = self.is_interrupted() && self.replica_with_write().is_none();
        let is_excused = role != Role::StaleLeader && (is_unreplicated || self.has_diverged());
        let ground = Ground::Authority((Fact::Role(role), Side::Read));
        (!is_excused).then(|| Blame::new(self.it.read.store(), ground))
    }

    /// Returns true if the reader's copy differs from a leader's, which explains more than its role.
    fn has_diverged(&self) -> bool {
        let mut differences = self.scene.case.comparison.iter().flat_map(|all| &all.differences);
        differences.any(|difference| {
            let copy = |store| difference.replicas.iter().find(|copy| Some(copy.0) == store);
            let copies = copy(self.it.read.store()).zip(copy(Some(difference.leader)));
            copies.is_some_and(|(own, leaders)| own.1 != leaders.1)
        })
    }

    fn of_path(&self, reader: u64, is_loss: bool) -> Blame<'a> {
        let of_reader = |ground| Blame::new([reader], ground);
        let Some(write) = &self.it.write else { return of_reader(Ground::Sole) };
        let operation = self.scene.case.timeline.operation(write.operation);
        if operation.is_some_and(|it| it.outcome == Outcome::Fail && it.name != "txn")
            && write.by.is_some()
        {
            return Blame::new(write.store(), Ground::Rejected);
        }
        // A write without a response counts only because a store has returned it.
        let shown = self.it.confirmed.as_ref().filter(|_| !write.is_acknowledged);
        let Some(writer) = shown.unwrap_or(write).store() else {
            let voters = |region| self.scene.case.timeline.voters(region, write.end_ns);
            let voters = self.it.read.region().filter(|_| write.end_ns > 0).map_or(&[][..], voters);
            return Blame::new(voters.iter().copied().chain([reader]), Ground::Undecided);
        };
        if writer == reader {
            return of_reader(Ground::Sole);
        }
        if let Some(store) = self.replica_with_write() {
            return of_reader(Ground::Replicated(store));
        }
        // A leader can replicate a write that has no effect, such as one with too old a timestamp.
        let once_replicated = |ground| {
            let has_reads = self.scene.case.traces.iter().any(|it| it.key == self.it.key);
            // A store that was down got the write by catching up, unlike the other replicas.
            let was_down = self.scene.case.timeline.is_down(reader, write.invoke_ns);
            if is_loss && has_reads && !was_down && self.witnesses.is_empty() {
                Blame::new([writer, reader], Ground::Unseen)
            } else {
                of_reader(ground)
            }
        };
        if self.is_handed_over(write) {
            return once_replicated(Ground::HandedOver);
        }
        if write.is_acknowledged && !self.is_interrupted()
            || self.scene.has_replicated_successor(self.it, &self.witnesses)
        {
            return once_replicated(Ground::Settled);
        }
        let deposed = [Fact::Role(Role::StaleLeader), Fact::Across(Kind::Deposed)];
        let deposed = deposed.map(|it| (it, Side::Write)).into_iter().find(|it| self.own.has(*it));
        match deposed {
            Some(it) if is_loss => Blame::new([writer], Ground::Authority(it)),
            None if is_loss && self.last_rewrite(reader, self.it.read.end_ns).is_none() => {
                Blame::new([writer], Ground::Unreplicated)
            }
            _ => Blame::new([writer, reader], Ground::Undecided),
        }
    }

    fn replica_with_write(&self) -> Option<u64> {
        let writer = self.it.write.as_ref()?.by?;
        let mut stores = self.witnesses.iter().filter_map(Request::certain_store);
        stores.find(|it| *it != writer.store && Some(*it) != writer.alternative)
    }

    fn is_handed_over(&self, write: &Request<'_>) -> bool {
        let term =
            write.by.and_then(|it| it.term).filter(|_| write.region() == self.it.read.region());
        let next = self.elections().into_iter().find(|it| term.is_some() && it.term > term);
        write.role() == Some(Role::Leader)
            && next.is_some_and(|it| it.campaign == Some(Campaign::Transfer))
    }

    /// Returns true if the write's store may have had no chance to replicate it.
    fn is_interrupted(&self) -> bool {
        let Some((write, by)) = self.it.write.as_ref().and_then(|it| Some((it, it.by?))) else {
            return false;
        };
        let until_ns = write.end_ns.saturating_add(SECOND_NS).min(self.it.read.end_ns);
        let meets = |store, kind| {
            self.scene.possible_events((store, kind), write.invoke_ns..=until_ns, self.it).len() > 0
        };
        let is_hindered = |store: u64| {
            self.scene.case.timeline.is_down(store, write.invoke_ns)
                || self.scene.disturbance(store, write.invoke_ns..=until_ns, self.it).is_some()
                || [Kind::Killed, Kind::Crashed, Kind::Paused]
                    .into_iter()
                    .any(|it| meets(store, it))
        };
        let voters =
            by.region.map_or(&[][..], |it| self.scene.case.timeline.voters(it, write.end_ns));
        by.role != Some(Role::Leader)
            || is_hindered(by.store)
            || meets(by.store, Kind::Deposed)
            || voters.iter().filter(|it| is_hindered(**it)).count() * 2 >= voters.len().max(1)
    }

    /// The last event of a kind on a store's copy, since that was last known to have the write.
    fn last(&self, store: u64, kind: Kind, until_ns: u64) -> Option<&'a Event> {
        let seen = self.witnesses.iter().filter(|it| it.store() == Some(store));
        let seen = seen.filter(|it| it.end_ns < self.it.read.invoke_ns).chain(&self.it.write);
        let from_ns = seen.map(|it| it.invoke_ns).max()?;
        self.scene.possible_events((store, kind), from_ns..=until_ns, self.it).next()
    }

    fn last_rewrite(&self, store: u64, until_ns: u64) -> Option<&'a Event> {
        REWRITES.into_iter().find_map(|kind| self.last(store, kind, until_ns))
    }

    /// The stores from which the reader's copy came, and whose own had been rewritten unobserved.
    fn doubtful_senders(&self, reader: u64) -> Vec<u64> {
        let (mut senders, mut store, mut until_ns) = (Vec::new(), reader, self.it.read.end_ns);
        while let Some(snapshot) = self.last(store, Kind::SnapshotApplied, until_ns)
            && let Some(sender) = snapshot.other.filter(|it| !senders.contains(it))
            && self.last_rewrite(sender, snapshot.at_ns).is_some()
        {
            senders.push(sender);
            (store, until_ns) = (sender, snapshot.at_ns);
        }
        senders
    }
}

/// Returns true if a wrong response leaves one store, which makes it the better example.
pub(crate) fn is_conclusive(scene: &Scene<'_>, it: &Sighting<'_>, is_loss: bool) -> bool {
    Blame::of(scene, it, &Circumstances::of(scene, it), is_loss)
        .is_none_or(|it| it.store().is_some())
}

/// "store-1 or store-2".
pub(crate) fn either(stores: impl IntoIterator<Item = u64>) -> String {
    words::stores(stores).replace(" and ", " or ")
}

/// Names one store, or several suspects. `reason` continues the sentence.
pub(crate) fn point(to: &mut Explanation, stores: &BTreeSet<u64>, reason: &str) {
    let only = stores.first().copied().filter(|_| stores.len() == 1);
    (to.store, to.suspects) = (only, stores.iter().copied().filter(|_| only.is_none()).collect());
    to.conclusion = match stores.len() {
        0 => format!("{NOWHERE}: {reason}"),
        _ => format!("the evidence points to {}: {reason}", either(stores.iter().copied())),
    };
}

/// Adds the store of a response that may be the wrong one instead of the example's.
pub(crate) fn widen(to: &mut Explanation, other: u64) {
    let mut stores: BTreeSet<u64> = to.suspects.iter().copied().chain(to.store).collect();
    if !stores.is_empty() && stores.insert(other) {
        (to.store, to.suspects) = (None, stores.iter().copied().collect());
        to.conclusion = format!(
            "the evidence points to {}: either response may be the wrong one",
            either(stores)
        );
        to.events.iter_mut().for_each(|it| it.is_trigger = false);
    }
}
