//! Reads and writes that are listed client by client, with repeated values, against an exhaustive
//! search for an interleaving of the clients.

use std::fmt::Write;

use checker::{Collector, Options, Validity, check};
use rand::{RngExt, SeedableRng};
use rand_chacha::ChaCha8Rng;

const HISTORIES: u64 = 3_000;

/// True for a write, then a key and a value.
type Operation = (bool, usize, u8);

fn has_interleaving(sessions: &[&[Operation]], state: [u8; 2]) -> bool {
    let goes_on = |at: usize| {
        let Some((&(writes, key, value), rest)) = sessions[at].split_first() else { return false };
        let (mut sessions, mut after) = (sessions.to_vec(), state);
        (sessions[at], after[key]) = (rest, value);
        (writes || after == state) && has_interleaving(&sessions, after)
    };
    sessions.iter().all(|it| it.is_empty()) || (0..sessions.len()).any(goes_on)
}

#[test]
fn sessions_are_valid_if_and_only_if_they_can_be_interleaved() {
    let mut valid = 0;
    for seed in 0..HISTORIES {
        let mut random = ChaCha8Rng::seed_from_u64(seed);
        let mut operation =
            || (random.random_bool(0.65), random.random_range(0..2), random.random_range(1..=2));
        let sessions: [[Operation; 3]; 3] = [(); 3].map(|()| [(); 3].map(|()| operation()));
        let mut text = String::new();
        for (process, session) in sessions.iter().enumerate() {
            for (writes, key, value) in session {
                let f = if *writes { "write" } else { "read" };
                writeln!(
                    text,
                    "{{:process {process} :type :ok :f :{f} :key {key} :value {value}}}"
                )
                .expect("memory");
            }
        }
        let mut collector = Collector::new();
        for event in histories::import::read_edn(&text, None).events {
            collector.push(event.expect("well-formed")).expect("well-formed");
        }
        let options = Options { real_time: false, counterexamples_max: 1, ..Options::default() };
        let is_valid = has_interleaving(&sessions.each_ref().map(|it| &it[..]), [0; 2]);
        let expected = if is_valid { Validity::Valid } else { Validity::Invalid };
        assert_eq!(check(&collector.finish(), &options).validity, expected, "seed {seed}\n{text}");
        valid += u64::from(is_valid);
    }
    assert!((HISTORIES / 5..HISTORIES * 4 / 5).contains(&valid), "{valid} are valid");
}
