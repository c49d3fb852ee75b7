//! Counts a failure's incidents by symptom.
//!
//! Each keeps the symptom that its own evidence shows. Only an older state that may be either a loss
//! or a stale read follows the others, and the explanation then says so.

use crate::{
    case::Case,
    symptom::{Incident, Symptom},
};
use std::collections::{BTreeMap, BTreeSet};
use text::words::count;

pub(crate) struct Names<'i, 'a> {
    by_symptom: BTreeMap<Symptom, Vec<&'i Incident<'a>>>,
    /// The number of losses that only the other incidents or the pattern suggest.
    inferred: usize,
}

impl<'i, 'a> Names<'i, 'a> {
    /// Names what the replicas lacked. `older` is what the failure's older states are as a whole.
    pub fn of(incidents: &'i [(Symptom, Incident<'a>)], older: Symptom) -> Self {
        Self::with_losses(incidents, older, |_| true)
    }

    /// The same, but a write that a replica lacked is a stale read unless it `is_lost`.
    pub fn with_losses(
        incidents: &'i [(Symptom, Incident<'a>)],
        older: Symptom,
        is_lost: impl Fn(&Incident<'a>) -> bool,
    ) -> Self {
        use Symptom::{LostKey, LostWrite, Old, ScanMiss, Stale, Undeleted};
        let mut names = Self { by_symptom: BTreeMap::new(), inferred: 0 };
        for (own, incident) in incidents {
            let symptom = match (*own, older) {
                (Old | LostKey | Undeleted, LostWrite) => LostWrite,
                (Old, LostKey | Undeleted) => incident.loss(),
                (Old | LostKey, ScanMiss) if incident.loss() == LostKey => ScanMiss,
                (Old, _) => Stale,
                (own, _) => own,
            };
            let symptom = if symptom.is_loss() && !is_lost(incident) { Stale } else { symptom };
            names.inferred += usize::from(*own == Old && symptom.is_loss());
            names.by_symptom.entry(symptom).or_default().push(incident);
        }
        names
    }

    pub fn symptoms(&self) -> impl DoubleEndedIterator<Item = Symptom> {
        self.by_symptom.keys().copied()
    }

    /// The commonest symptom that says what happened.
    pub fn main(&self) -> Symptom {
        let rank = |it: &Symptom| (*it != Symptom::Unordered, self.incidents(*it).len());
        self.symptoms().rev().max_by_key(rank).unwrap_or(Symptom::Unordered)
    }

    pub fn incidents(&self, symptom: Symptom) -> &[&'i Incident<'a>] {
        self.by_symptom.get(&symptom).map_or(&[], Vec::as_slice)
    }

    /// The incidents that are named as losses.
    pub fn losses(&self) -> Vec<&'i Incident<'a>> {
        let losses = self.symptoms().filter(|symptom| symptom.is_loss());
        losses.flat_map(|symptom| self.incidents(symptom)).copied().collect()
    }

    pub fn keys(&self, symptom: Symptom) -> usize {
        self.incidents(symptom).iter().map(|it| it.trace.key).collect::<BTreeSet<_>>().len()
    }

    pub fn headline(&self, symptom: Symptom) -> String {
        let all = self.incidents(symptom);
        let is_cut = all.iter().any(|it| !it.trace.is_complete && !it.trace.is_fragment());
        symptom.counted_headline(self.keys(symptom), all.len(), is_cut)
    }

    /// Says which losses are not shown by their own reads.
    pub fn caveat(&self) -> Option<String> {
        match (self.inferred, self.losses().len()) {
            (0, _) => None,
            (some, all) if some == all => {
                Some("the loss is inferred: stale reads would look the same".into())
            }
            (some, all) => Some(format!(
                "{} of the {} losses may be stale reads",
                count(some as u64),
                count(all as u64)
            )),
        }
    }

    /// The identities of the findings that the checker may report for these symptoms.
    pub fn findings(&self, case: &Case<'_>) -> BTreeSet<String> {
        let own = case
            .anomalies
            .iter()
            .filter(|it| self.symptoms().any(|own| own.kinds().contains(&it.kind)));
        own.map(|it| it.identity.clone()).collect()
    }
}
