//! Three members in one thread, with a network that loses messages, members that sleep, and
//! restarts, all from a seed.

use super::{
    log::SavedLog,
    member::{Input, Member},
};
use crate::pd::core::{Core, saved::Saved};
use cluster_settings::profile::Profile;
use raft::eraftpb::Message;
use rand::{RngExt, SeedableRng};
use rand_chacha::ChaCha8Rng;
use std::{collections::BTreeMap, time::Duration};

const TICK_MS: u64 = 100;
const VOTERS: [u64; 3] = [1, 2, 3];

struct World {
    now_ms: u64,
    members: BTreeMap<u64, Member>,
    disks: BTreeMap<u64, SavedLog>,
    /// The members that sleep or are cut off.
    away: BTreeMap<u64, bool>,
    travelling: Vec<Message>,
    decided: BTreeMap<u64, bool>,
    newest: BTreeMap<u64, Saved>,
    random: ChaCha8Rng,
}

impl World {
    fn new(seed: u64) -> Self {
        let mut world = Self {
            now_ms: 0,
            members: BTreeMap::new(),
            disks: BTreeMap::new(),
            away: BTreeMap::new(),
            travelling: Vec::new(),
            decided: BTreeMap::new(),
            newest: BTreeMap::new(),
            random: ChaCha8Rng::seed_from_u64(seed),
        };
        for id in VOTERS {
            world.start(id);
        }
        world
    }

    /// Starts a member on what its disk has.
    fn start(&mut self, id: u64) {
        let saved = self.disks.get(&id).cloned();
        let at = (self.now_ms, TICK_MS, self.random.random());
        let mut member = Member::new(id, VOTERS.to_vec(), saved, at);
        self.newest.extend(member.take_new_state().map(|state| (id, state)));
        self.members.insert(id, member);
    }

    fn step(&mut self, id: u64, inputs: Vec<Input>) {
        let Some(member) = self.members.get_mut(&id) else { return };
        let out = member.step(self.now_ms, inputs);
        self.disks.extend(out.log.map(|log| (id, log)));
        self.decided.extend(out.decided);
        self.newest.extend(member.take_new_state().map(|state| (id, state)));
        // Messages from a member that is cut off are dropped.
        if !self.away.contains_key(&id) {
            self.travelling.extend(out.messages);
        }
    }

    fn pass(&mut self, ms: u64) {
        for _ in 0..ms / 10 {
            self.now_ms += 10;
            for message in std::mem::take(&mut self.travelling) {
                let to = message.to;
                if !self.away.contains_key(&to) && !self.random.random_bool(0.02) {
                    self.step(to, vec![Input::Message(message)]);
                }
            }
            for id in VOTERS {
                // A sleeping member does not even see the time pass.
                if self.away.get(&id) != Some(&true) {
                    self.step(id, Vec::new());
                }
            }
        }
    }

    /// The members that certainly lead, with their terms.
    fn leaders(&self) -> Vec<(u64, u64)> {
        let leads = |(id, member): (&u64, &Member)| {
            let it = member.leadership();
            (self.now_ms < it.until_ms).then_some((*id, it.term))
        };
        self.members.iter().filter_map(leads).collect()
    }

    fn await_leader(&mut self) -> (u64, u64) {
        for _ in 0..1_000 {
            if let Some(leader) = self.leaders().first() {
                return *leader;
            }
            self.pass(10);
        }
        panic!("nobody leads after ten seconds");
    }
}

/// A state that differs by its bound.
fn state(timestamp_bound_ms: i64) -> Saved {
    let core = Core::create(Duration::ZERO, 7, Profile::Fast.timing(), 3);
    let saved = core.unsaved().expect("a new one is not saved");
    Saved { timestamp_bound_ms, ..saved }
}

#[test]
#[ignore = "long: many random schedules"]
fn one_leads_at_a_time_and_begins_with_everything_that_was_saved() {
    let mut changes = 0;
    for seed in 0..8 {
        let mut world = World::new(seed);
        let (mut ticket, mut saved) = (0, 0);
        let mut last = (0, 0);
        for _ in 0..40 {
            let running = VOTERS.into_iter().filter(|id| !world.away.contains_key(id)).count();
            let any = VOTERS[world.random.random_range(0..3)];
            match world.random.random_range(0..8) {
                // Asleep, or cut off; a majority stays.
                0 | 1 if running == 3 => {
                    let (victim, sleeps) =
                        (world.leaders().first().map_or(any, |it| it.0), world.random.random());
                    world.away.insert(victim, sleeps);
                }
                2 if running == 3 => world.start(any),
                3 => {
                    let to = world.random.random_bool(0.5).then_some(any);
                    for id in VOTERS {
                        world.step(id, vec![Input::HandOver { to }]);
                    }
                }
                _ => world.away.clear(),
            }
            for _ in 0..world.random.random_range(1..40) {
                let leaders = world.leaders();
                assert!(leaders.len() <= 1, "seed {seed}: {leaders:?} lead at {} ms", world.now_ms);
                let Some((leader, term)) = leaders.first().copied() else {
                    world.pass(50);
                    continue;
                };
                if (leader, term) != last {
                    assert!(term > last.1, "seed {seed}: term {term} after {}", last.1);
                    last = (leader, term);
                    changes += 1;
                    let begins = world.newest.get(&leader).map_or(0, |it| it.timestamp_bound_ms);
                    assert!(begins >= saved, "seed {seed}: begins at {begins} after {saved}");
                }
                ticket += 1;
                let state = Box::new(state(ticket as i64));
                world.step(leader, vec![Input::Save { ticket, term, state }]);
                world.pass(50);
                if world.decided.get(&ticket) == Some(&true) {
                    saved = ticket as i64;
                }
            }
        }
        assert!(saved > 50, "seed {seed}: only {saved} saved");
    }
    assert!(changes > 30, "{changes} leaders are too few for a test");
}

#[test]
fn the_leadership_moves_to_the_named_one_and_returns_if_that_one_is_gone() {
    let mut world = World::new(1);
    let (first, _) = world.await_leader();
    let next = VOTERS.into_iter().find(|id| *id != first).expect("two others");
    world.step(first, vec![Input::HandOver { to: Some(next) }]);
    assert_eq!(world.leaders(), [], "it has no lease while it hands over");
    assert_eq!(world.await_leader().0, next);
    world.away.insert(first, true);
    world.step(next, vec![Input::HandOver { to: Some(first) }]);
    assert_ne!(world.await_leader().0, first);
}
