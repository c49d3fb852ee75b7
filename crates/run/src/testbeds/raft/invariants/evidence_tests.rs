//! The invariants on seeded traffic of a correct region, whole, altered and with messages missing.

use super::{Invariants, REMEMBERED};
use crate::testbeds::raft::message::{Entry, Message, Peer, Raft, kind};
use rand::{RngExt, SeedableRng};
use rand_chacha::ChaCha8Rng;

const SEEDS: u64 = 30;

fn sent(kind: i32, (from, to): (u64, u64), term: u64, index: u64) -> Message {
    let [from, to] = [from, to].map(|id| Peer { id, store: id, is_learner: false });
    let raft = Raft { kind, term, index, ..Raft::default() };
    // Every term has new streams, as after a restart.
    Message { region: 9, from, to, epoch: (2, 2), raft, stream: term, ..Message::default() }
}

/// Three peers elect a leader in each of some terms. It sends the last committed entry again, and
/// then commits new ones.
fn correct(seed: u64) -> Vec<Message> {
    let mut random = ChaCha8Rng::seed_from_u64(seed);
    let (mut messages, mut log) = (Vec::new(), vec![5]);
    for term in 6..random.random_range(9..12) {
        let leader = random.random_range(1..=3);
        let followers = || (1..=3).filter(move |it| *it != leader);
        for follower in followers() {
            messages.push(sent(kind::VOTE, (leader, follower), term, 0));
            messages.push(sent(kind::VOTE_RESPONSE, (follower, leader), term, 0));
        }
        let committed = log.len() as u64;
        log.extend(std::iter::repeat_n(term, random.random_range(2..5)));
        for (index, follower) in
            (committed..=log.len() as u64).flat_map(|at| followers().map(move |it| (at, it)))
        {
            let mut append = sent(kind::APPEND, (leader, follower), term, index - 1);
            let (entry_term, data) = (log[index as usize - 1], index.to_string().into());
            append.raft.entries = vec![Entry { kind: 0, term: entry_term, index, data }];
            append.raft.commit = committed.max(index - 1);
            messages.extend([append, sent(kind::APPEND_RESPONSE, (follower, leader), term, index)]);
        }
    }
    messages
}

fn broken<'a>(messages: impl IntoIterator<Item = &'a Message>) -> Option<&'static str> {
    let mut invariants = Invariants::default();
    messages.into_iter().find_map(|it| invariants.observe(it)).map(|it| it.name)
}

/// For each invariant, a message that breaks it after this traffic.
fn violating(traffic: &[Message]) -> [(&'static str, Message); 9] {
    let last = |kind, edit: fn(&mut Message)| {
        let mut message = traffic.iter().rfind(|it| it.raft.kind == kind).expect("sent").clone();
        edit(&mut message);
        message
    };
    [
        ("two leaders", last(kind::APPEND, |it| it.from = it.to)),
        ("two votes", last(kind::VOTE_RESPONSE, |it| it.to.id = 7)),
        ("duplicate ID", last(kind::APPEND, |it| it.from.store = 7)),
        ("different entries", last(kind::APPEND, |it| it.raft.entries[0].data = "x".into())),
        (
            "committed entry replaced",
            last(kind::APPEND, |it| {
                (it.raft.entries[0].index, it.raft.entries[0].term) = (it.raft.commit, 99);
            }),
        ),
        ("commit index went back", last(kind::APPEND, |it| it.raft.commit -= 1)),
        ("epoch went back", last(kind::APPEND, |it| it.epoch.0 -= 1)),
        ("term went back", last(kind::APPEND_RESPONSE, |it| (it.stream, it.raft.term) = (99, 5))),
        (
            "acknowledged entry lost",
            last(kind::APPEND_RESPONSE, |it| (it.stream, it.raft.reject) = (99, true)),
        ),
    ]
}

#[test]
fn correct_traffic_breaks_nothing_whichever_messages_are_missing() {
    for seed in 0..SEEDS {
        let (traffic, mut random) = (correct(seed), ChaCha8Rng::seed_from_u64(seed));
        for share in [1.0, 0.9, 0.5, 0.1] {
            assert_eq!(
                broken(traffic.iter().filter(|_| random.random_bool(share))),
                None,
                "{seed}"
            );
        }
    }
}

#[test]
fn correct_traffic_breaks_nothing_if_old_streams_are_read_late() {
    for seed in 0..SEEDS {
        let (mut traffic, mut random) = (correct(seed), ChaCha8Rng::seed_from_u64(seed));
        let turns: Vec<u32> = (0..12).map(|_| random.random()).collect();
        traffic.sort_by_key(|it| turns[it.stream as usize]);
        assert_eq!(broken(&traffic), None, "{seed}");
    }
}

#[test]
fn each_violation_is_found_after_the_traffic_that_it_contradicts_and_not_without_it() {
    for seed in 0..SEEDS {
        let traffic = correct(seed);
        for (name, message) in violating(&traffic) {
            assert_eq!(broken(traffic.iter().chain([&message])), Some(name), "{seed}");
            assert_eq!(broken([&message]), None, "{seed}: {name}");
        }
    }
}

#[test]
fn traffic_of_another_region_is_no_evidence() {
    let traffic = correct(0);
    for (name, mut message) in violating(&traffic) {
        (message.region, message.from.id) = (10, message.from.id + 10);
        assert_eq!(broken(traffic.iter().chain([&message])), None, "{name}");
    }
}

#[test]
fn messages_that_promise_nothing_break_nothing() {
    let with = |mut message: Message, edit: fn(&mut Message)| {
        edit(&mut message);
        message
    };
    let vote = |kind, to| sent(kind, (3, to), 6, 0);
    let acknowledged = || sent(kind::APPEND_RESPONSE, (3, 1), 6, 8);
    for messages in [
        [vote(kind::PRE_VOTE_RESPONSE, 1), vote(kind::PRE_VOTE_RESPONSE, 2)],
        [
            vote(kind::VOTE_RESPONSE, 1),
            with(vote(kind::VOTE_RESPONSE, 2), |it| it.raft.reject = true),
        ],
        [
            acknowledged(),
            with(acknowledged(), |it| {
                (it.stream, it.raft.reject, it.raft.request_snapshot) = (7, true, 8);
            }),
        ],
        [acknowledged(), with(vote(kind::READ_INDEX, 1), |it| it.from.store = 7)],
        [
            vote(kind::HEARTBEAT, 1),
            with(vote(kind::SNAPSHOT, 1), |it| (it.stream, it.raft.term) = (7, 5)),
        ],
    ] {
        assert_eq!(broken(&messages), None, "{messages:?}");
    }
}

#[test]
fn a_candidate_has_voted_for_itself() {
    let messages = [sent(kind::VOTE, (3, 1), 6, 0), sent(kind::VOTE_RESPONSE, (3, 1), 6, 0)];
    assert_eq!(broken(&messages), Some("two votes"));
}

#[test]
fn only_the_newest_terms_are_remembered() {
    let beat = |from, term| sent(kind::HEARTBEAT, (from, 3), term, 0);
    let beats: Vec<_> = (1..=REMEMBERED as u64 + 1).map(|term| beat(1, term)).collect();
    assert_eq!(broken(beats.iter().chain([&beat(2, 1)])), None);
    assert_eq!(broken(beats.iter().chain([&beat(2, 2)])), Some("two leaders"));
}
