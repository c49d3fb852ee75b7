//! Evidence that a write left its leader. Raft replicates a log in order, so whatever shows that of
//! one entry shows it of all earlier entries of the same leader.

use crate::{
    scene::{Request, Scene, Sighting, spread},
    timeline::{Kind, Role},
};
use checker::trace::{Access, State};
use std::collections::BTreeMap;

/// The number of reads that are examined: of one write, and of all writes together.
const WITNESSES_MAX: usize = 200;
const READS_MAX: usize = 2_000;

/// By store, region and term: when the last write began that another store has returned.
pub(crate) type Progress = BTreeMap<[u64; 3], u64>;

impl<'a> Scene<'a> {
    /// The correct reads that returned the write of a wrong one.
    pub fn witnesses(&self, of: &Sighting<'_>) -> Vec<Request<'a>> {
        let trace = self.case.traces.iter().find(|it| it.key == of.key);
        let (Some(trace), Some(write)) = (trace, &of.write) else { return Vec::new() };
        let wrong = trace.accesses.iter().find(|it| it.operation == of.read.operation);
        // A key-only scan shows a write only if the key would otherwise be absent.
        let was_absent = wrong.is_some_and(|it| it.found == Some(State::Absent));
        let reads = trace.accesses.iter().filter(|it| {
            let source = it
                .source
                .map(|at| &trace.accesses[at])
                .filter(|it| it.operation == write.operation);
            is_correct(it)
                && source
                    .is_some_and(|own| was_absent || it.is_source_certain && own.wrote == it.found)
        });
        spread(&reads.collect::<Vec<_>>(), WITNESSES_MAX)
            .map(|it| self.access(of.key, it))
            .collect()
    }

    /// Returns true if a later entry of the write's leader is known to have been replicated.
    pub fn has_replicated_successor(&self, of: &Sighting<'_>, witnesses: &[Request<'_>]) -> bool {
        let Some((write, own @ [store, region, term])) =
            of.write.as_ref().and_then(|it| Some((it, tenure(it)?)))
        else {
            return false;
        };
        // A leader commits an entry before it serves in a new term.
        let is_reelected =
            witnesses.iter().filter_map(tenure).any(|it| it[..2] == own[..2] && it[2] > term);
        let leads =
            |ns| self.case.timeline.role(store, region, ns) == Some((Role::Leader, Some(term)));
        let has_applied = |kind| {
            self.events((store, kind), write.end_ns..=of.read.invoke_ns, of)
                .any(|it| leads(it.at_ns))
        };
        is_reelected
            || [Kind::Split, Kind::Merged].into_iter().any(has_applied)
            || self.progress.get_or_init(|| self.find_progress()).get(&own) >= Some(&write.end_ns)
    }

    fn find_progress(&self) -> Progress {
        let all = self
            .case
            .traces
            .iter()
            .flat_map(|trace| trace.accesses.iter().map(move |it| (trace, it)));
        let is_telling = |it: &Access| {
            is_correct(it) && it.is_source_certain && matches!(it.found, Some(State::Value(_)))
        };
        let (reads, mut progress): (Vec<_>, _) =
            (all.filter(|it| is_telling(it.1)).collect(), Progress::new());
        for (trace, read) in spread(&reads, READS_MAX) {
            if let Some(write) = read.source.map(|at| self.access(trace.key, &trace.accesses[at]))
                && let Some(own) = tenure(&write)
                && self.access(trace.key, read).certain_store().is_some_and(|it| it != own[0])
            {
                let last_ns = progress.entry(own).or_default();
                *last_ns = write.invoke_ns.max(*last_ns);
            }
        }
        progress
    }
}

fn is_correct(read: &Access) -> bool {
    read.wrong.is_none()
        && read.contested_by.is_none()
        && read.finish_ns.is_some()
        && !read.has_failed
        && !read.is_negated
}

/// The store, region and term of the leader that acknowledged a request.
fn tenure(request: &Request<'_>) -> Option<[u64; 3]> {
    let by = request.by.filter(|it| request.is_acknowledged && it.role == Some(Role::Leader))?;
    Some([request.certain_store()?, by.region?, by.term?])
}
