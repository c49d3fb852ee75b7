//! Finds the stores and PD members that are down, for the user's consent and for the gate.
//!
//! PD calls a store up for 20 s after its last heartbeat, and never calls a leaving store down. So
//! each server's process is looked at too, or a store's port if its process is unknown.

use crate::{kinds::machines::Machines, process::user_commands, remote::host_shell::in_parallel};
use client::{
    PdHttp,
    pd_http::{MemberHealth, PdStore},
};
use nemesis::{
    NetworkPlace, ProcessState,
    gate::{Evidence, Outage},
};
use text::words::counted;

/// All TiKV stores and members, as PD reports them.
#[derive(Debug, Default)]
pub(crate) struct PdView {
    pub stores: Vec<PdStore>,
    pub members: Vec<MemberHealth>,
}

/// One server.
struct Listed {
    place: NetworkPlace,
    name: String,
    /// Present for a store that PD has listed.
    address: Option<String>,
    /// What PD finds wrong with it.
    reported: Option<String>,
}

impl PdView {
    pub async fn read(pd: &PdHttp) -> Result<Self, String> {
        let stores = pd.tikv_stores().await.map_err(|it| it.to_string())?;
        Ok(Self { stores, members: pd.health().await.map_err(|it| it.to_string())? })
    }

    /// The outages before a run, when no process is known. It blocks.
    pub fn outages(self) -> Vec<Outage> {
        examine(&self.servers(&|_| None), &|_| None)
    }

    fn servers(self, member_named: &dyn Fn(&str) -> Option<NetworkPlace>) -> Vec<Listed> {
        let members = self.members.into_iter().map(|it| Listed {
            place: member_named(&it.name).unwrap_or(NetworkPlace::Pd),
            name: format!("the PD member {}", it.name),
            address: None,
            reported: (!it.health).then(|| "is unhealthy".into()),
        });
        // No region depends on a store that PD has emptied.
        let is_needed = |it: &PdStore| !matches!((&*it.state, it.regions), ("Down" | "Offline", 0));
        let store = |PdStore { id, address, state, regions, .. }| Listed {
            place: NetworkPlace::Store(id),
            name: format!("store-{id} at {address} ({})", counted(regions, "region")),
            address: Some(address),
            reported: (state != "Up" && state != "Offline").then(|| format!("is {state}")),
        };
        members.chain(self.stores.into_iter().filter(is_needed).map(store)).collect()
    }
}

/// The outages during a run, in which faults reach the `known` servers. It blocks.
pub(crate) fn during_run(
    view: Result<PdView, String>,
    machines: &dyn Machines,
    known: &[NetworkPlace],
) -> Vec<Outage> {
    let member_named = |name: &str| {
        let has_name =
            |it: &_| matches!(it, NetworkPlace::Member(n) if machines.member_name(*n) == name);
        known.iter().copied().find(has_name)
    };
    let look = |place| machines.probe(place);
    match view {
        Ok(view) => examine(&view.servers(&member_named), &look),
        Err(why) => {
            let listed = |&place| Listed {
                place,
                name: machines.describe(place),
                address: None,
                reported: None,
            };
            let mut outages = examine(&known.iter().map(listed).collect::<Vec<_>>(), &look);
            outages.push(Outage::new(NetworkPlace::Pd, Evidence::Missing, why));
            outages
        }
    }
}

fn examine(
    servers: &[Listed],
    look: &(impl Fn(NetworkPlace) -> Option<Result<ProcessState, String>> + Sync),
) -> Vec<Outage> {
    let outage = |Listed { place, name, address, reported }: &Listed| {
        let (evidence, problem) = match (*place != NetworkPlace::Pd).then(|| look(*place)).flatten()
        {
            Some(Ok(ProcessState::Gone)) => (Evidence::Direct, "is not running".into()),
            Some(Ok(ProcessState::Paused)) => (Evidence::Direct, "is paused".into()),
            Some(Err(why)) => (Evidence::Direct, format!("cannot be reached: {why}")),
            None if reported.is_none() && !address.as_deref().is_none_or(user_commands::serves) => {
                (Evidence::Direct, "accepts no connections".into())
            }
            _ => (Evidence::Reported, reported.clone()?),
        };
        Some(Outage::new(*place, evidence, format!("{name} {problem}")))
    };
    in_parallel(servers, outage).into_iter().flatten().collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_store_is_down_if_pd_or_its_port_shows_it_and_a_region_needs_it() {
        let open = std::net::TcpListener::bind("127.0.0.1:0").expect("a port");
        let closed = tokio::net::TcpSocket::new_v4().expect("a socket");
        closed.bind(([127, 0, 0, 1], 0).into()).expect("a port");
        let [open, closed] = [open.local_addr(), closed.local_addr()].map(|it| it.expect("bound"));
        for (state, regions, address, down) in [
            ("Up", 9, open, 0),
            ("Up", 9, closed, 1),
            ("Disconnected", 9, open, 1),
            ("Down", 9, closed, 1),
            ("Down", 0, closed, 0),
            ("Offline", 9, open, 0),
            ("Offline", 9, closed, 1),
            ("Offline", 0, closed, 0),
        ] {
            let (address, status_address) = (address.to_string(), String::new());
            let store = PdStore {
                id: 1,
                address,
                status_address,
                state: state.into(),
                leaders: 0,
                regions,
            };
            let view = PdView { stores: vec![store.clone()], members: Vec::new() };
            assert_eq!(view.outages().len(), down, "{store:?}");
        }
    }
}
