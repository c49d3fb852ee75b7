//! The servers and links that a fault hits, once they are chosen.

use crate::{Fault, NetworkPlace, StoreId, Verb};
use histories::{FaultEvent, fault::field};
use serde_json::json;

/// Where a fault acts.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Scope {
    /// The victims, PD's members first.
    pub victims: Vec<NetworkPlace>,
    /// The other ends of the affected links.
    pub others: Vec<NetworkPlace>,
    /// True if the victims' links to clients are affected too.
    pub reaches_clients: bool,
    /// The time added to each disk operation.
    pub disk_delay_ms: Option<u64>,
    /// True if the victims' pods are deleted, in place of a kill.
    pub deletes_pods: bool,
    is_link: bool,
}

impl Scope {
    /// `others` are the other end of a link, or else all servers.
    pub(crate) fn new(
        fault: &Fault,
        victims: Vec<NetworkPlace>,
        mut others: Vec<NetworkPlace>,
    ) -> Self {
        let (action, is_link) = (fault.action, fault.peer.is_some());
        others.retain(|it| !victims.contains(it));
        if !is_link && victims.iter().all(|it| store(it).is_some()) {
            others
                .iter_mut()
                .filter(|it| store(it).is_none())
                .for_each(|it| *it = NetworkPlace::Pd);
        }
        others.sort_unstable();
        others.dedup();
        // A slow or lossy interface is so for all of a machine's traffic.
        let degrades = action.works_on_links() && !matches!(action, Verb::Partition(_));
        Self {
            victims,
            others,
            reaches_clients: action == Verb::Isolate || degrades && !is_link,
            disk_delay_ms: if let Verb::DiskDelay { ms } = action { Some(ms) } else { None },
            deletes_pods: action == Verb::DeletePod,
            is_link,
        }
    }

    /// The stores that are hit, at both ends of a link.
    pub(crate) fn stores(&self) -> Vec<StoreId> {
        self.hit().filter_map(store).collect()
    }

    fn hit(&self) -> impl Iterator<Item = &NetworkPlace> {
        self.victims.iter().chain(self.others.iter().filter(|_| self.is_link))
    }

    /// The part that is PD's, if there is one.
    pub(crate) fn of_pd(mut self) -> Option<Self> {
        self.victims.retain(|it| store(it).is_none());
        (!self.victims.is_empty()).then_some(self)
    }

    /// Adds itself to the event that begins a disturbance.
    pub(crate) fn describe(&self, begun: &FaultEvent) -> FaultEvent {
        let mut value = begun.value().clone();
        value["scope"] = json!({
            "victims": self.victims,
            "link": self.is_link.then_some(&self.others),
            "clients": self.reaches_clients,
            "disk_delay_ms": self.disk_delay_ms,
        });
        let mut begun = FaultEvent::read(begun.step.name(), value);
        let members = self.hit().filter(|it| store(it).is_none()).map(ToString::to_string);
        if let Some(members) = members.reduce(|all, it| format!("{all}, {it}")) {
            begun.set(field::MEMBER, members);
        }
        begun
    }
}

pub(super) fn store(place: &NetworkPlace) -> Option<StoreId> {
    if let NetworkPlace::Store(id) = place { Some(*id) } else { None }
}
