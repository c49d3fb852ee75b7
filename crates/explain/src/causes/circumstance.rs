//! The circumstances of a read and of the write before it. Wrong and correct reads get them alike.

use crate::{
    scene::{Request, SECOND_NS, SLACK_NS, Scene, Sighting},
    timeline::{Event, Kind, Role},
    words,
};

/// A read that begins this soon after a write may overtake that write's application.
const PROMPT_NS: u64 = 100_000_000;
/// The events that give a replica other data than it had.
pub(crate) const REWRITES: [Kind; 5] =
    [Kind::SnapshotApplied, Kind::Merged, Kind::MergeRolledBack, Kind::Split, Kind::Restarted];

/// One of a sighting's two operations.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Side {
    Write,
    Read,
}

/// A fact about one operation, or about the replica that responded to it.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Fact {
    /// Another store won the same term.
    SharedTerm,
    /// It won its election without a majority.
    ElectedAlone,
    /// It was not the current leader.
    Role(Role),
    /// No majority was running.
    Alone,
    /// A fault other than a pause was active on it.
    Disturbed,
    /// This happened to it while the request was open.
    Across(Kind),
    /// This happened to it within a second after the response.
    Before(Kind),
    /// This happened to it within a second before the response.
    After(Kind),
    /// A split since the write made the key the first or last of a region.
    SplitAtKey,
    /// Another store responded to the write.
    Follower,
    /// Its successor responded to the write, and it had not stepped down by the read.
    Superseded,
    /// This happened to it between the write and the read.
    Since(Kind),
    /// It was paused or dead when the write was acknowledged.
    MissedWrite,
    /// It had changed the region's members as its leader.
    ChangedMembers,
    LastKey,
    FirstKey,
    /// The read overlapped the write.
    Concurrent,
    Prompt,
    /// The write was of this kind.
    Named(&'static str),
    Store(u64),
    Region(u64),
}

pub(crate) type Circumstance = (Fact, Side);

/// How much a fact says about a cause, the most first.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Weight {
    /// Raft's guarantees do not hold for such a replica.
    Authority,
    /// An event of the replica.
    Event,
    /// The leader changed, as it must before any follower's copy is read.
    Succession,
    /// It narrows the search, but names no store or event.
    Detail,
    Place,
}

impl Fact {
    /// Returns true if Raft forbids it, however many correct responses have it too.
    pub fn is_forbidden(self) -> bool {
        matches!(self, Self::SharedTerm | Self::ElectedAlone)
    }

    /// Returns true if all later reads of the same write have it too.
    pub fn lasts(self) -> bool {
        self.weight() == Weight::Succession
            || matches!(
                self,
                Self::Since(_)
                    | Self::MissedWrite
                    | Self::SplitAtKey
                    | Self::LastKey
                    | Self::FirstKey
            )
    }

    pub fn weight(self) -> Weight {
        use Fact::{Across, After, Alone, Before, Disturbed, ElectedAlone, Since};
        match self {
            Self::SharedTerm | ElectedAlone | Self::Role(_) | Alone => Weight::Authority,
            Self::Follower | Self::Superseded | Since(Kind::Elected) => Weight::Succession,
            Disturbed | Across(_) | Before(_) | After(_) | Self::SplitAtKey | Since(_) => {
                Weight::Event
            }
            Self::Store(_) | Self::Region(_) => Weight::Place,
            _ => Weight::Detail,
        }
    }
}

/// A circumstance as the predicate of reads, or of the writes before them.
pub(crate) fn predicate((fact, side): Circumstance) -> String {
    let by = if side == Side::Read { "came from" } else { "went to" };
    match fact {
        Fact::SharedTerm => format!("{by} a leader whose term another store also won"),
        Fact::ElectedAlone => format!("{by} a leader elected without a majority"),
        Fact::Role(role) => format!("{by} a {}", words::role(role)),
        Fact::Alone => "succeeded while a majority of the replicas was down".into(),
        Fact::Disturbed => format!("{by} a store under a fault"),
        Fact::Across(kind) => format!("{by} a store that {} before it responded", verb(kind)),
        Fact::Before(kind) => format!("{by} a store that {} within the next second", verb(kind)),
        Fact::After(kind) => format!("{by} a store that {} less than 1 s before", verb(kind)),
        Fact::SplitAtKey => "followed a split right next to the key".into(),
        Fact::Since(kind) => format!("{by} a store that {} after the last write", verb(kind)),
        Fact::Follower => format!("{by} a store that was a follower during the last write"),
        Fact::Superseded => format!("{by} a deposed leader, after a write to its successor"),
        Fact::MissedWrite => format!("{by} a store that was down during the last write"),
        Fact::ChangedMembers => format!("{by} a store that had led a membership change"),
        Fact::LastKey => "concerned the last key of a region".into(),
        Fact::FirstKey => "concerned the first key of a region".into(),
        Fact::Concurrent => "overlapped the write in time".into(),
        Fact::Prompt => "began within 100 ms after the write".into(),
        Fact::Named(name) => format!("used {name}"),
        Fact::Store(store) => format!("{by} store-{store}"),
        Fact::Region(region) => format!("concerned region {region}"),
    }
}

fn verb(kind: Kind) -> &'static str {
    match kind {
        Kind::Paused => "was paused",
        Kind::Resumed => "resumed",
        Kind::Killed => "was killed",
        Kind::Restarted => "restarted",
        Kind::Elected => "was elected",
        Kind::Deposed => "stepped down",
        Kind::SnapshotApplied => "applied a snapshot",
        Kind::Split => "split the region",
        Kind::Merged => "merged the region",
        Kind::MergeRolledBack => "rolled back a merge",
        _ => "changed",
    }
}

/// The circumstances of a sighting, each with the event that shows it.
pub(crate) struct Circumstances<'a>(pub Vec<(Circumstance, Option<&'a Event>)>);

impl<'a> Circumstances<'a> {
    pub fn of(scene: &Scene<'a>, it: &Sighting<'_>) -> Self {
        let mut all = Self(Vec::new());
        let Sighting { key, read, write, .. } = it;
        all.of_replica(scene, it, read, Side::Read);
        all.note((Fact::LastKey, Side::Read), scene.is_at_edge(key, 1, read.end_ns));
        all.note((Fact::FirstKey, Side::Read), scene.is_at_edge(key, -1, read.end_ns));
        all.0.extend(read.region().map(|id| ((Fact::Region(id), Side::Read), None)));
        if let Some(write) = write {
            all.of_replica(scene, it, write, Side::Write);
            all.between(scene, it, write);
            let gap_ns = read.invoke_ns.checked_sub(write.end_ns);
            let is_prompt = scene.case.has_clock && gap_ns.is_some_and(|ns| ns < PROMPT_NS);
            all.note(
                (Fact::Concurrent, Side::Read),
                gap_ns.is_none() && write.invoke_ns <= read.end_ns,
            );
            all.note((Fact::Prompt, Side::Read), is_prompt);
            let name = if write.name.contains("delete") { "delete" } else { write.name };
            all.note((Fact::Named(name), Side::Write), true);
        }
        all
    }

    pub fn has(&self, circumstance: Circumstance) -> bool {
        self.0.iter().any(|it| it.0 == circumstance)
    }

    pub fn event(&self, circumstance: Circumstance) -> Option<&'a Event> {
        self.0.iter().find(|it| it.0 == circumstance)?.1
    }

    fn note(&mut self, circumstance: Circumstance, holds: bool) {
        self.0.extend(holds.then_some((circumstance, None)));
    }

    fn shown(&mut self, circumstance: Circumstance, event: Option<&'a Event>) {
        self.0.extend(event.map(|it| (circumstance, Some(it))));
    }

    fn of_replica(&mut self, scene: &Scene<'a>, it: &Sighting<'_>, of: &Request<'_>, side: Side) {
        let Some(by) = &of.by else { return };
        let (timeline, end_ns) = (scene.case.timeline, of.end_ns);
        let events = |kind, from_ns, to_ns| scene.events((by.store, kind), from_ns..=to_ns, it);
        self.note((Fact::Store(by.store), side), true);
        if of.is_acknowledged {
            self.of_authority(scene, it, of, side);
        }
        // A read may take its snapshot during a short fault, and respond after it.
        let served_ns = if side == Side::Read { of.invoke_ns } else { end_ns };
        let fault = scene.disturbance(by.store, served_ns..=end_ns, it);
        self.shown((Fact::Disturbed, side), fault);
        let role = |it: &Event| Some(timeline.role(by.store, it.region?, it.at_ns)?.0);
        let mut changes = events(Kind::MembershipChanged, 0, end_ns);
        self.shown((Fact::ChangedMembers, side), changes.find(|it| role(it) == Some(Role::Leader)));
        for kind in [Kind::Resumed, Kind::Elected].into_iter().chain(REWRITES) {
            let event = events(kind, end_ns.saturating_sub(SECOND_NS), end_ns).next();
            self.shown((Fact::After(kind), side), event);
        }
        if side == Side::Write {
            let deposed = events(Kind::Deposed, of.invoke_ns, end_ns + SLACK_NS).next();
            self.shown((Fact::Across(Kind::Deposed), side), deposed);
            let until_ns = it.read.end_ns.min(end_ns + SECOND_NS);
            let from_ns = it.confirmed.as_ref().map_or(end_ns, |it| it.invoke_ns.max(end_ns));
            for kind in [Kind::Killed, Kind::Paused, Kind::Deposed] {
                self.shown((Fact::Before(kind), side), events(kind, from_ns, until_ns).next_back());
            }
        }
    }

    fn of_authority(&mut self, scene: &Scene<'a>, it: &Sighting<'_>, of: &Request<'_>, side: Side) {
        let Some(by) = &of.by else { return };
        let last = |kind| scene.events((by.store, kind), 0..=of.end_ns, it).next();
        let term = by.region.zip(by.term);
        let winners = term.and_then(|it| scene.elections.get(&it)).map_or(&[][..], Vec::as_slice);
        let own = winners.iter().copied().find(|it| it.store == Some(by.store));
        let is_shared = own.is_some() && winners.iter().any(|it| it.store != Some(by.store));
        self.shown((Fact::SharedTerm, side), winners.last().copied().filter(|_| is_shared));
        self.shown((Fact::ElectedAlone, side), own.filter(|it| scene.is_won_alone(it)));
        let successor = term.and_then(|(region, term)| {
            let mut later =
                scene.elections.range((region, term.checked_add(1)?)..=(region, u64::MAX));
            later.next()?.1.first().copied().filter(|next| next.at_ns <= it.read.end_ns)
        });
        if let Some(role) = by.role.filter(|it| *it != Role::Leader) {
            let resumed = last(Kind::Resumed)
                .filter(|it| successor.is_some_and(|next| next.at_ns < it.at_ns));
            let event = resumed.or(successor).filter(|_| role == Role::StaleLeader);
            self.0.push(((Fact::Role(role), side), event));
        }
        // A store that was paused when the request came could handle it only after its resume.
        let resumed =
            last(Kind::Resumed).filter(|_| scene.case.timeline.is_down(by.store, of.invoke_ns));
        let running_ns = resumed.map_or(0, |it| it.at_ns).max(of.invoke_ns);
        if scene.lacks_majority(by.store, by.region, running_ns..=of.end_ns) {
            self.0.push(((Fact::Alone, side), successor));
        }
    }

    /// What the reading replica went through since the write.
    fn between(&mut self, scene: &Scene<'a>, it: &Sighting<'_>, write: &Request<'_>) {
        let Some(store) = it.read.store() else { return };
        let confirmed = it.confirmed.as_ref().filter(|it| it.store() == Some(store));
        let from_ns = confirmed.unwrap_or(write).invoke_ns;
        let events = |kind| scene.events((store, kind), from_ns..=it.read.end_ns, it);
        for kind in REWRITES.into_iter().chain([Kind::Elected]) {
            self.shown((Fact::Since(kind), Side::Read), events(kind).next());
        }
        if write.store().is_some_and(|it| it != store) {
            let deposed = (Fact::Role(Role::StaleLeader), Side::Read);
            let terms = [write, &it.read].map(|it| it.by.and_then(|it| it.term));
            // Each region counts its own terms.
            let is_successor = if write.region() == it.read.region() {
                terms[0] > terms[1]
            } else {
                write.role() == Some(Role::Leader)
                    && scene.case.timeline.region_of(it.key, it.read.invoke_ns) != it.read.region()
            };
            if self.has(deposed) && is_successor {
                self.0.push(((Fact::Superseded, Side::Read), self.event(deposed)));
            } else if !scene.had_no_replica(store, write) {
                self.0.push(((Fact::Follower, Side::Read), events(Kind::Elected).next()));
            }
        }
        let made_edge = |split: &&Event| {
            [1, -1].into_iter().any(|direction| {
                let was_at = |ns| scene.is_at_edge(it.key, direction, ns);
                was_at(split.at_ns + SLACK_NS) && !was_at(write.invoke_ns)
            })
        };
        self.shown((Fact::SplitAtKey, Side::Read), events(Kind::Split).rfind(made_edge));
        if write.store() != Some(store) && scene.case.timeline.is_down(store, write.end_ns) {
            let last = |kind| scene.events((store, kind), 0..=write.end_ns, it).next();
            let stops = [Kind::Paused, Kind::Killed].into_iter().filter_map(last);
            self.0.push(((Fact::MissedWrite, Side::Read), stops.max_by_key(|it| it.at_ns)));
        }
    }
}
