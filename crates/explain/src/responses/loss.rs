//! Tells a lost write from one that a leader merely failed to return.
//!
//! One read shows only that a replica lacked the write at that moment. The write is lost if it never
//! comes back, on any store.

use crate::{scene::Scene, symptom::Incident};

/// What became of a write after a leader had lacked it.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Sequel {
    /// A later read returned it.
    Returned,
    /// A later read lacked it too.
    Missing,
    /// The key was not used again.
    Unread,
    /// It was overwritten before another read.
    Overwritten,
}

/// The later evidence about all the writes that a failure's leaders lacked.
pub(crate) struct Losses {
    /// The number of writes that came back.
    pub returned: usize,
    /// The number that later reads lacked too.
    missing: usize,
    has_cause: bool,
}

impl Losses {
    /// `has_cause` is true if the replicas went through something that can lose a write.
    pub fn of<'a>(scene: &Scene<'a>, incidents: &[&Incident<'a>], has_cause: bool) -> Self {
        let sequels: Vec<Sequel> = incidents.iter().map(|own| sequel(scene, own)).collect();
        let times = |sequel| sequels.iter().filter(|own| **own == sequel).count();
        Self { returned: times(Sequel::Returned), missing: times(Sequel::Missing), has_cause }
    }

    /// Returns true if an incident is a loss. One without a later read follows the others.
    pub fn includes<'a>(&self, scene: &Scene<'a>, incident: &Incident<'a>) -> bool {
        let are_most_lost = self.returned <= self.missing;
        match sequel(scene, incident) {
            Sequel::Returned => false,
            Sequel::Missing => true,
            Sequel::Unread => are_most_lost,
            Sequel::Overwritten => are_most_lost && (self.missing > 0 || self.has_cause),
        }
    }
}

fn sequel<'a>(scene: &Scene<'a>, incident: &Incident<'a>) -> Sequel {
    // The later reads of a fragment are not at hand, so the checker's name stands.
    if incident.trace.is_fragment() {
        return Sequel::Missing;
    }
    let (all, first) = (&incident.trace.accesses, incident.first());
    let last = &all[incident.responses[incident.responses.len() - 1]];
    if incident.reads_of_missed_states().any(|at| all[at].invoke_ns > last.invoke_ns) {
        return Sequel::Returned;
    }
    let is_repeated = Some(last.invoke_ns) > first.finish_ns;
    let is_overwritten = incident.ending.last_write > Some(incident.responses[0]);
    if is_repeated || incident.is_final(scene) {
        Sequel::Missing
    } else if is_overwritten {
        Sequel::Overwritten
    } else {
        Sequel::Unread
    }
}
