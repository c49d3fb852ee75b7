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
    /// It was still missing at the end, or in a later read.
    Missing,
    /// It was overwritten before another read.
    Overwritten,
}

/// The later evidence about all the writes that a failure's leaders lacked.
pub(crate) struct Losses {
    /// The number of writes that came back.
    pub returned: usize,
    /// True if those that were overwritten are taken to be lost.
    are_others_lost: bool,
}

impl Losses {
    /// `has_cause` is true if the replicas went through something that can lose a write.
    pub fn of<'a>(scene: &Scene<'a>, incidents: &[&Incident<'a>], has_cause: bool) -> Self {
        let sequels: Vec<Sequel> = incidents.iter().map(|own| sequel(scene, own)).collect();
        let times = |sequel| sequels.iter().filter(|own| **own == sequel).count();
        let (returned, missing) = (times(Sequel::Returned), times(Sequel::Missing));
        Self { returned, are_others_lost: returned <= missing && (missing > 0 || has_cause) }
    }

    pub fn includes<'a>(&self, scene: &Scene<'a>, incident: &Incident<'a>) -> bool {
        match sequel(scene, incident) {
            Sequel::Returned => false,
            Sequel::Missing => true,
            Sequel::Overwritten => self.are_others_lost,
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
    let mut later = all[incident.responses[0] + 1..].iter();
    let is_overwritten = later.any(|own| own.wrote.is_some() && !own.has_failed);
    if is_repeated || !is_overwritten || incident.is_final(scene) {
        Sequel::Missing
    } else {
        Sequel::Overwritten
    }
}
