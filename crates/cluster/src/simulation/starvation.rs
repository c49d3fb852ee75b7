//! Stores that get little of the processor, or no memory: they take up their inputs only in turns.
//!
//! In: a store and the time between two of its turns. Out: the time of its next turn, and the
//! number of steps that waited for one.

use std::collections::BTreeMap;

/// The stores that are starved, and those that ever were.
#[derive(Debug, Default)]
pub struct Starvation {
    every_us: BTreeMap<u64, u64>,
    waited: BTreeMap<u64, u64>,
}

impl Starvation {
    /// Gives a store a turn only so often from now on; 0 = always, as usual.
    pub fn set(&mut self, store: u64, every_us: u64) {
        if every_us == 0 {
            self.every_us.remove(&store);
        } else {
            self.every_us.insert(store, every_us);
        }
    }

    /// The time of the next turn of a store that has none now; counts the step that waits for it.
    pub fn next_turn_us(&mut self, store: u64, now_us: u64) -> Option<u64> {
        let every_us =
            self.every_us.get(&store).filter(|every_us| !now_us.is_multiple_of(**every_us))?;
        *self.waited.entry(store).or_default() += 1;
        Some((now_us / every_us + 1) * every_us)
    }

    /// The number of steps of a store that ever waited for a turn.
    pub fn waited(&self, store: u64) -> u64 {
        self.waited.get(&store).copied().unwrap_or_default()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_starved_store_waits_for_its_turn_and_others_do_not() {
        let mut starvation = Starvation::default();
        starvation.set(1, 100);
        assert_eq!(starvation.next_turn_us(1, 250), Some(300));
        assert_eq!(
            (starvation.next_turn_us(1, 300), starvation.next_turn_us(2, 250)),
            (None, None)
        );
        starvation.set(1, 0);
        assert_eq!((starvation.next_turn_us(1, 250), starvation.waited(1)), (None, 1));
    }
}
