//! Tells a server's new exit from those that it was already restarted after.
//!
//! A process is seen to be gone a moment before its exit is recorded. In that moment the list of
//! lost processes holds only its earlier exits, whose messages say nothing about the new crash.

use episodes::Trouble;
use histories::fault::ExitDiagnosis;
use std::collections::BTreeMap;
use targets::under_test::UnderTest;

/// A store, or `None` for PD.
type Server = Option<u64>;

/// For each server, the number of exits that it was restarted after.
#[derive(Debug, Default)]
pub(crate) struct Exits(BTreeMap<Server, usize>);

impl Exits {
    /// Marks these exits, all those of the servers that are down, as handled.
    pub(crate) fn note_restart(&mut self, exits: impl Iterator<Item = Server>) {
        let mut counts = BTreeMap::new();
        exits.for_each(|server| *counts.entry(server).or_default() += 1);
        self.0.extend(counts);
    }

    /// The last exit that is not handled, as a crash if the server is to blame.
    pub(crate) fn trouble(&self, target: &UnderTest) -> Option<Trouble> {
        let lost = target.lost_processes();
        let lost = &lost[self.newest(lost.iter().map(|it| it.store))?];
        let diagnosis = lost.exit.as_ref().map(|exit| &exit.diagnosis);
        let quote = diagnosis.filter(|it| it.kind.is_finding()).and_then(ExitDiagnosis::quote);
        Some(quote.map_or_else(|| super::other(lost), Trouble::Crash))
    }

    /// Returns the position of the last exit that is not handled.
    fn newest(&self, exits: impl Iterator<Item = Server>) -> Option<usize> {
        let mut counts: BTreeMap<Server, usize> = BTreeMap::new();
        let new = exits.enumerate().filter(|(_, server)| {
            let count = counts.entry(*server).or_default();
            *count += 1;
            *count > self.0.get(server).copied().unwrap_or(0)
        });
        new.map(|(at, _)| at).max()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_earlier_exit_is_never_taken_for_the_new_one() {
        let (one, two) = (Some(1), Some(2));
        let mut exits = Exits::default();
        assert_eq!(exits.newest([one].into_iter()), Some(0));
        exits.note_restart([one].into_iter());
        assert_eq!(exits.newest([one].into_iter()), None);
        assert_eq!(exits.newest([one, one].into_iter()), Some(1));
        assert_eq!(exits.newest([two, one].into_iter()), Some(0));
        // Store 1 runs meanwhile, so its exit is not listed.
        exits.note_restart([two].into_iter());
        assert_eq!(exits.newest([one, two].into_iter()), None);
    }
}
