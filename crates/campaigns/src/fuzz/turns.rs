//! Turns instead of luck: stride scheduling (Waldspurger and Weihl, 1995) over weighted choices.
//!
//! In: choices with weights. Out: one choice after the other. Each comes as often as its weight
//! says, at equal distances from a first turn that chance decides. So none is left out for long.

use rand::RngExt;

/// The distance between two turns of a choice of weight 1.
const STRIDE: u64 = 720_720;

/// Choices, each with the time of its next turn and the distance between its turns.
#[derive(Debug)]
pub struct Turns<T>(Vec<(T, u64, u64)>);

impl<T: Copy> Turns<T> {
    /// Turns among these choices, whose weights are 1 or more.
    pub fn new(weighted: impl IntoIterator<Item = (T, u64)>, random: &mut impl RngExt) -> Self {
        let strides = weighted.into_iter().map(|(choice, weight)| (choice, STRIDE / weight));
        Self(strides.map(|(it, stride)| (it, random.random_range(0..stride), stride)).collect())
    }
}

impl<T: Copy> Iterator for Turns<T> {
    type Item = T;

    fn next(&mut self) -> Option<T> {
        let (choice, next, stride) = self.0.iter_mut().min_by_key(|(_, next, _)| *next)?;
        *next += *stride;
        Some(*choice)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use rand::SeedableRng;
    use rand_chacha::ChaCha8Rng;

    #[test]
    fn every_stretch_has_each_choice_as_often_as_it_weighs() {
        for seed in 0..20 {
            let mut random = ChaCha8Rng::seed_from_u64(seed);
            let turns = Turns::new([('a', 4), ('b', 2), ('c', 1)], &mut random);
            for stretch in turns.take(30).collect::<Vec<_>>().windows(7) {
                let count = |choice| stretch.iter().filter(|it| **it == choice).count();
                assert_eq!(['a', 'b', 'c'].map(count), [4, 2, 1], "{stretch:?}");
            }
        }
    }
}
