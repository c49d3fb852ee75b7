//! Names a wrong response by what it returned, and by what the key's later reads returned.

use crate::{
    ending::Ending,
    scene::{Request, SECOND_NS, Scene, Sighting},
    timeline::{
        Kind::{Elected, SnapshotApplied},
        Role,
    },
};
use checker::{
    FindingKind,
    trace::{Access, Blame, KeyTrace, State, Wrong},
};
use findings::Kind;
use text::words::counted;

/// What went wrong, the most specific first.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Symptom {
    Garbage,
    Future,
    FailedWrite,
    FailedCas,
    DoubleCas,
    /// A CAS took effect after a concurrent write that it did not see, unless the read was stale.
    LostUpdate,
    /// A write took effect again after a concurrent one, unless the read was stale.
    Repeated,
    ScanMiss,
    LostKey,
    Undeleted,
    LostWrite,
    Stale,
    /// The newer state had been read, but not yet acknowledged.
    Backwards,
    /// An older state was read, and nothing tells whether the newer one was lost.
    Old,
    Unordered,
    /// Either the response or an earlier read is wrong.
    Conflict,
}

/// The wrong responses on one key that have the same state in place of the same write.
pub(crate) struct Incident<'a> {
    pub trace: &'a KeyTrace<'a>,
    /// Their indexes, in the order of arrival.
    pub responses: Vec<usize>,
    pub wrong: &'a Wrong,
    pub ending: Ending,
    /// The number of accesses after its first response that may be examined.
    pub later_max: usize,
}

impl<'a> Incident<'a> {
    pub fn first(&self) -> &'a Access {
        &self.trace.accesses[self.responses[0]]
    }

    pub fn source(&self) -> Option<&'a Access> {
        self.first().source.map(|at| &self.trace.accesses[at])
    }

    /// Returns false if an earlier read may be the wrong one instead.
    pub fn is_certain(&self) -> bool {
        self.wrong.blame == Blame::Certain
    }

    /// The first read that may be wrong instead, with the write that it would have missed.
    pub fn other_side(&self, scene: &Scene<'a>) -> Option<Sighting<'a>> {
        let Blame::Either { reads, .. } = &self.wrong.blame else { return None };
        let (key, read) = (self.trace.key, &self.trace.accesses[*reads.first()?]);
        let missed = self.source().filter(|it| {
            it.wrote != read.found && it.finish_ns.is_some_and(|ns| ns < read.invoke_ns)
        });
        let write = missed.map(|it| scene.access(key, it));
        Some(Sighting { key, read: scene.access(key, read), write, confirmed: None })
    }

    /// The other CAS, if the two overlap.
    pub fn rival(&self) -> Option<&'a Access> {
        let rival = self.wrong.rival.map(|at| &self.trace.accesses[at]);
        rival.filter(|it| it.finish_ns.is_none_or(|ns| ns >= self.first().invoke_ns))
    }

    /// The write that the response should have shown, or should not have.
    pub fn write(&self) -> Option<&'a Access> {
        let last = self.wrong.last_write.or(self.wrong.rival).map(|at| &self.trace.accesses[at]);
        self.source().filter(|it| it.has_failed).or(self.rival()).or(last)
    }

    /// Returns true if a read's response has the write. A key-only scan shows just the key.
    fn shows_write(&self, read: &Access) -> bool {
        let is_presence =
            (self.first().found, read.found) == (Some(State::Absent), Some(State::Present));
        read.wrong.is_none()
            && !read.has_failed
            && (!read.is_source_certain || read.source == self.wrong.last_write)
            && read.finish_ns.is_some()
            && !read.is_negated
            && (is_presence || self.write().is_some_and(|it| it.wrote == read.found))
    }

    /// The last correct read, unless it says nothing about the write.
    pub fn last_correct(&self) -> Option<&'a Access> {
        let read = &self.trace.accesses[self.wrong.last_correct?];
        (self.write().is_none() || self.shows_write(read)).then_some(read)
    }

    pub fn sighting(&self, scene: &Scene<'a>) -> Sighting<'a> {
        let request = |it| scene.access(self.trace.key, it);
        Sighting {
            key: self.trace.key,
            read: request(self.first()),
            write: self.write().map(request),
            confirmed: self.last_correct().filter(|it| self.shows_write(it)).map(request),
        }
    }

    /// The symptom, as far as the response alone tells it.
    pub fn shape(&self) -> Symptom {
        let read = self.first();
        match (self.source(), read.found) {
            _ if matches!(self.wrong.blame, Blame::Either { .. }) => Symptom::Conflict,
            _ if read.is_negated || read.found.is_none() || !self.is_certain() => {
                Symptom::Unordered
            }
            (Some(it), _) if it.has_failed && it.found.is_some() => Symptom::FailedCas,
            (Some(it), _) if it.has_failed => Symptom::FailedWrite,
            (Some(_), _) if self.wrong.is_unwritten => Symptom::Future,
            (None, _) if self.wrong.is_unwritten => Symptom::Garbage,
            _ if self.rival().is_some() => Symptom::DoubleCas,
            (Some(_), _) | (_, Some(State::Absent)) if self.write().is_some() => Symptom::Old,
            _ => Symptom::Unordered,
        }
    }

    /// The symptom if the write was lost.
    pub fn loss(&self) -> Symptom {
        match (self.first().found, self.write().and_then(|it| it.wrote)) {
            (Some(State::Absent), _) => Symptom::LostKey,
            (_, Some(State::Absent)) => Symptom::Undeleted,
            _ => Symptom::LostWrite,
        }
    }

    pub fn symptom(&self, scene: &Scene<'a>) -> Symptom {
        let (Symptom::Old, Some(write)) = (self.shape(), self.write()) else { return self.shape() };
        let request = |at: usize| scene.access(self.trace.key, &self.trace.accesses[at]);
        let last_at = self.responses[self.responses.len() - 1];
        let (first, last) = (request(self.responses[0]), request(last_at));
        let stale = match write.finish_ns {
            Some(ns) if ns <= first.invoke_ns => Symptom::Stale,
            _ => Symptom::Backwards,
        };
        // Another replica may have what this one lost, so only its own later reads count.
        let saw_write = self.reads_of_missed_states();
        let is_again =
            |it: &Request<'_>| it.invoke_ns > first.end_ns && it.store() == first.store();
        let again = saw_write.map(request).find(is_again);
        let again = again.filter(|it| !self.went_through(scene, it, SnapshotApplied, first.end_ns));
        // A leader may need a moment to apply a write, after that or after its election.
        let settled_ns = last.end_ns.saturating_sub(SECOND_NS);
        let has_caught_up = || {
            write.finish_ns.is_some_and(|ns| ns < last.invoke_ns.saturating_sub(SECOND_NS))
                && [Elected, crate::timeline::Kind::Resumed]
                    .iter()
                    .all(|it| !self.went_through(scene, &last, *it, settled_ns.min(last.invoke_ns)))
        };
        // The leader that acknowledged a write may not have applied it yet.
        let is_prompt = || {
            let write = scene.access(self.trace.key, write);
            write.by == last.by && last.invoke_ns < write.end_ns + SECOND_NS / 10
        };
        match (last.role(), again) {
            (Some(Role::Leader) | None, Some(it))
                if last.name == "scan" && it.name != "scan" && self.loss() == Symptom::LostKey =>
            {
                Symptom::ScanMiss
            }
            (Some(Role::Leader) | None, None) if let Some(late) = self.late_source(write) => late,
            _ if write.finish_ns.is_none() => stale,
            (Some(Role::Leader), None) if last.invoke_ns > first.end_ns + SECOND_NS => self.loss(),
            (Some(Role::Leader), None) if has_caught_up() => self.loss(),
            (Some(Role::Leader), None) if is_prompt() && self.last_correct().is_none() => stale,
            (None, None) if self.is_loss_to_checker(scene) && self.is_final(scene) => self.loss(),
            (Some(Role::Leader) | None, None) if stale == Symptom::Stale => Symptom::Old,
            _ => stale,
        }
    }

    /// The later correct reads of what the response missed, until that is certainly overwritten.
    pub fn reads_of_missed_states(&self) -> impl Iterator<Item = usize> {
        let (all, first, mut until_ns) = (&self.trace.accesses, self.first(), u64::MAX);
        let later = (self.responses[0]..all.len()).take(self.later_max).take_while(move |at| {
            let it = &all[*at];
            if it.wrote.is_some() && Some(it.invoke_ns) > first.finish_ns {
                until_ns = until_ns.min(it.finish_ns.unwrap_or(u64::MAX));
            }
            it.invoke_ns <= until_ns && !it.has_failed
        });
        later.filter(move |at| {
            let it = &all[*at];
            let source = it.source.filter(|_| it.wrong.is_none() && it.is_source_certain);
            let written_ns = source.and_then(|at| all[at].finish_ns);
            self.shows_write(it) || written_ns.is_some_and(|ns| ns < first.invoke_ns)
        })
    }

    /// Returns true if the older state was read again and outlasted the history, or if a CAS built on
    /// it. A write that was merely overwritten before anybody read it need not have been lost.
    pub fn is_final(&self, scene: &Scene<'_>) -> bool {
        if self.trace.is_fragment() {
            // Its later reads are not at hand, and among stale reads it may be just another.
            return !scene.has_stale_reads;
        }
        self.responses.iter().any(|at| self.trace.accesses[*at].wrote.is_some())
            || self.ending.only_repeats(self.first())
    }

    /// What else explains the response, if its source was still running when the write returned.
    fn late_source(&self, write: &Access) -> Option<Symptom> {
        let source = self
            .source()
            .filter(|it| Some(it.invoke_ns) < write.finish_ns && write.finish_ns <= it.finish_ns)?;
        match source.found {
            None => Some(Symptom::Repeated),
            found => (write.found.is_none() && found != write.wrote).then_some(Symptom::LostUpdate),
        }
    }

    /// Returns true if something happened to the replica of a read, between a time and its response.
    fn went_through(
        &self,
        scene: &Scene<'a>,
        read: &Request<'_>,
        kind: crate::timeline::Kind,
        since_ns: u64,
    ) -> bool {
        let sighting =
            Sighting { key: self.trace.key, read: read.clone(), write: None, confirmed: None };
        let last = |store| scene.events((store, kind), since_ns..=read.end_ns, &sighting).next();
        read.store().and_then(last).is_some()
    }

    fn is_loss_to_checker(&self, scene: &Scene<'_>) -> bool {
        let all = &scene.case.checked.findings;
        let from = all.partition_point(|it| &it.key.0[..] < self.trace.key);
        let mut own = all[from..].iter().take_while(|it| it.key.0 == self.trace.key);
        own.any(|it| matches!(it.kind, FindingKind::LostWrite | FindingKind::Resurrected))
    }
}

impl Symptom {
    pub fn named(name: &str) -> Option<Self> {
        use Symptom::{
            Backwards, DoubleCas, FailedCas, FailedWrite, Future, Garbage, LostKey, LostWrite,
            ScanMiss, Stale, Undeleted, Unordered,
        };
        let writes =
            [FailedWrite, FailedCas, DoubleCas, Self::LostUpdate, LostKey, Undeleted, LostWrite];
        let reads = [Garbage, Future, ScanMiss, Stale, Backwards, Unordered];
        writes
            .into_iter()
            .chain(reads)
            .chain([Self::Repeated, Self::Conflict])
            .find(|it| it.name() == name)
    }

    pub fn is_loss(self) -> bool {
        matches!(self, Self::LostKey | Self::Undeleted | Self::LostWrite)
    }

    pub fn name(self) -> &'static str {
        match self {
            Self::Garbage => "garbage-read",
            Self::Future => "future-read",
            Self::FailedWrite => "failed-write-applied",
            Self::FailedCas => "failed-cas-applied",
            Self::DoubleCas => "double-cas",
            Self::LostUpdate => "lost-update",
            Self::Repeated => "repeated-write",
            Self::Conflict => "conflicting-reads",
            Self::ScanMiss => "incomplete-scan",
            Self::LostKey => "lost-keys",
            Self::Undeleted => "resurrected-keys",
            Self::LostWrite => "lost-writes",
            Self::Stale | Self::Old => "stale-read",
            Self::Backwards => "non-monotonic-read",
            Self::Unordered => "not-linearizable",
        }
    }

    /// The kinds of finding that the checker may report for it.
    pub fn kinds(self) -> &'static [Kind] {
        use Kind::{LostUpdate, MissingKey, NoOrder, OldValue, UnexpectedKey};
        match self {
            Self::Garbage | Self::Future => &[Kind::PhantomValue, UnexpectedKey, NoOrder],
            Self::FailedWrite | Self::FailedCas => {
                &[Kind::FailedWriteObserved, UnexpectedKey, NoOrder]
            }
            Self::DoubleCas => &[LostUpdate, NoOrder],
            _ => &[OldValue, LostUpdate, MissingKey, UnexpectedKey, NoOrder],
        }
    }

    pub fn headline(self, keys: usize, incidents: usize) -> String {
        self.counted_headline(keys, incidents, false)
    }

    /// The same. `is_cut` is true if a search ran out of its budget, and may have missed incidents.
    pub fn counted_headline(self, keys: usize, incidents: usize, is_cut: bool) -> String {
        let at_least = if is_cut { "at least " } else { "" };
        let (were, keys) = (if keys == 1 { "was" } else { "were" }, counted(keys, "key"));
        let [one, several] = match self {
            Self::LostKey => return format!("{keys} {were} lost"),
            Self::Undeleted => return format!("{keys} came back after being deleted"),
            Self::ScanMiss => return format!("{keys} {were} missing from scans"),
            Self::Unordered => return format!("{keys} {were} not linearizable"),
            Self::Garbage => [
                "a read returned a value that was never written to its key",
                "reads returned unwritten values",
            ],
            Self::Future => [
                "a value was read before it was written",
                "values were read before they were written",
            ],
            Self::FailedWrite => ["a failed write took effect", "failed writes took effect"],
            Self::FailedCas => ["a CAS wrote its value although its comparison failed"; 2],
            Self::LostUpdate => ["a CAS overwrote a concurrent write, or a read was stale"; 2],
            Self::Repeated => ["a write took effect twice, or a read was stale"; 2],
            Self::Conflict => return format!("responses contradict each other on {keys}"),
            Self::DoubleCas => ["two CAS from one value both succeeded"; 2],
            Self::LostWrite => ["an acknowledged write was lost", "acknowledged writes were lost"],
            Self::Stale | Self::Old => ["stale read", "stale reads"],
            Self::Backwards => ["a read went back in time", "reads went back in time"],
        };
        match incidents {
            1 if matches!(self, Self::Stale | Self::Old) => format!("{one} on {keys}"),
            1 => one.to_owned(),
            _ if one == several => {
                format!("{one}, {at_least}{} on {keys}", counted(incidents, "time"))
            }
            _ => format!("{several} on {keys}"),
        }
    }

    /// What the write of a sighting is called.
    pub fn write_noun(self) -> &'static str {
        match self {
            Self::FailedWrite | Self::FailedCas => "failed write",
            Self::DoubleCas => "first swap",
            _ if self.is_loss() => "lost write",
            _ => "missed write",
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_search_that_was_cut_short_gives_its_count_as_a_minimum() {
        let headline = |is_cut| Symptom::FailedCas.counted_headline(2, 10, is_cut);
        assert!(headline(false).ends_with(", 10 times on 2 keys"));
        assert!(headline(true).ends_with(", at least 10 times on 2 keys"));
    }
}
