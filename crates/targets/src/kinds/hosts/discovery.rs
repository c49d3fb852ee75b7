//! Matches the servers of a topology with those that PD knows, and finds the faults that they allow.

use super::{
    Hosts,
    inventory::Ability,
    inventory_of,
    life_cycle::Inspected,
    server::Server,
    topology::{Instance, Role},
    zones::{ZONE_LABELS, zone_by_node, zone_label},
};
use crate::{UnderTestError, remote::kubernetes::NODE_ZONE};
use client::{PdHttp, Security};
use nemesis::{Capability, Deck, Family, FaultSpec, NetworkPlace, Verb, Who};
use plan::config::{AttachConfig, TargetConfig};
use std::{
    collections::BTreeMap,
    net::{SocketAddr, TcpStream, ToSocketAddrs},
    time::Duration,
};

const PD_PATIENCE: Duration = Duration::from_secs(5);

/// The servers of a topology, each with its inspection or the reason why it failed, and the words
/// for a server that is not among them.
struct Listed(Vec<(Instance, Result<Inspected, String>)>, &'static str);

impl Listed {
    /// Finds the server that has one of these addresses.
    fn find(&self, role: Role, addresses: &[String]) -> Option<usize> {
        let bare = addresses.iter().map(|it| it.rsplit("://").next().unwrap_or(it));
        let bare: Vec<&str> = bare.map(|it| it.trim_end_matches('/')).collect();
        let position = |is_it: &dyn Fn(&str) -> bool| {
            self.0.iter().position(|(it, _)| it.role == role && is_it(&it.address))
        };
        position(&|address| bare.contains(&address)).or_else(|| {
            let wanted: Vec<SocketAddr> = bare.iter().flat_map(|it| resolve(it)).collect();
            position(&|address| resolve(address).iter().any(|it| wanted.contains(it)))
        })
    }

    fn server(
        &self,
        index: Option<usize>,
        (place, known_as): (NetworkPlace, String),
    ) -> Result<Server, UnderTestError> {
        let Some((_, inspected)) = index.map(|index| &self.0[index]) else {
            return Err(UnderTestError::Unsuited(format!(
                "PD knows the server {known_as}, which {}",
                self.1
            )));
        };
        Ok(Server::new((place, known_as), inspected.clone().map_err(UnderTestError::Process)?))
    }
}

fn resolve(address: &str) -> Vec<SocketAddr> {
    address.to_socket_addrs().into_iter().flatten().collect()
}

fn listens(address: &str) -> bool {
    resolve(address).iter().any(|it| TcpStream::connect_timeout(it, PD_PATIENCE).is_ok())
}

/// Sets each server's zone. A store's labels in PD override those in the topology.
fn assign_zones(
    servers: &mut [Server],
    in_pd: &BTreeMap<u64, BTreeMap<String, String>>,
    pd_settings: &serde_json::Value,
) {
    let labels = |server: &Server| {
        let mut labels = server.inspected().instance.labels.clone();
        for (name, value) in server.store().and_then(|id| in_pd.get(&id)).into_iter().flatten() {
            labels.set(name, value);
        }
        labels
    };
    let stores: Vec<_> = servers.iter().filter(|it| it.store().is_some()).map(labels).collect();
    let label = zone_label(&Vec::from_iter(&stores), pd_settings);
    let stores: Vec<_> = stores.iter().map(|it| (it.get(NODE_ZONE), it.zone(label))).collect();
    for server in servers {
        let own = labels(server);
        let of_node = own.get(NODE_ZONE).filter(|_| server.store().is_none());
        server.zone = own.zone(label).or_else(|| zone_by_node(of_node?, &stores)).map(String::from);
    }
}

impl Hosts {
    /// Finds every PD member, and every store that is not down or already empty and leaving.
    pub async fn find(
        attach: &AttachConfig,
        security: Option<&Security>,
    ) -> Result<Self, UnderTestError> {
        let no_topology = || UnderTestError::Unexpected("the target has no topology".into());
        let inventory = inventory_of(attach)?.ok_or_else(no_topology)?;
        let pd = PdHttp::of_members(&inventory.pd_endpoints(), PD_PATIENCE, security)?;
        let (members, mut stores) = (pd.members().await?, pd.tikv_stores().await?);
        stores.retain(|it| {
            matches!((&*it.state, it.regions), ("Up" | "Disconnected", _) | ("Offline", 1..))
        });
        let (labels, settings) = (pd.store_labels().await?, pd.settings().await?);
        let find = move || {
            // PD never reports a store as down while it is leaving.
            stores.retain(|it| it.state != "Offline" || listens(&it.address));
            let hosts = inventory.inspect();
            let servers = hosts.into_iter().flat_map(|host| host.servers).collect();
            let listed = Listed(servers, inventory.describe_unlisted());
            let mut members: Vec<_> = members
                .into_iter()
                .map(|it| (listed.find(Role::Pd, &it.client_urls), it.name))
                .collect();
            members.sort();
            let members = members.into_iter().zip(1..).map(|((index, name), number)| {
                listed.server(index, (NetworkPlace::Member(number), name))
            });
            let stores = stores.into_iter().map(|store| {
                let index = listed.find(Role::Tikv, std::slice::from_ref(&store.address));
                listed.server(index, (NetworkPlace::Store(store.id), store.address))
            });
            let mut servers = members.chain(stores).collect::<Result<Vec<_>, _>>()?;
            assign_zones(&mut servers, &labels, &settings);
            Ok(Self::of(servers, inventory))
        };
        tokio::task::spawn_blocking(find).await?
    }

    /// Rejects a named fault that the hosts do not allow, and excludes such faults from `mix`.
    pub fn restrict(
        &self,
        target: &TargetConfig,
        faults: &mut Vec<String>,
    ) -> Result<(), UnderTestError> {
        let is_mix = faults.iter().any(|name| name == "mix");
        let mut excluded: Vec<(String, Vec<&str>)> = Vec::new();
        let given: Vec<_> = faults.iter().filter_map(|it| FaultSpec::named(it)).collect();
        for spec in &given {
            self.allows(spec).map_err(|why| {
                UnderTestError::MissingPrerequisite(format!(
                    "nemesis {} cannot be used here: {why}",
                    spec.name
                ))
            })?;
        }
        for spec in FaultSpec::all() {
            let Err(why) = self.allows(spec) else { continue };
            let (name, exclusion) = (spec.name, Deck::exclusion(spec.name));
            if is_mix && !faults.contains(&exclusion) && plan::can_suffer(target, name).is_ok() {
                faults.push(exclusion);
                match excluded.iter_mut().find(|(reason, _)| *reason == why) {
                    Some((_, names)) => names.push(name),
                    None => excluded.push((why, vec![name])),
                }
            }
        }
        // It is a form of kill-one that needs no privileges.
        if let Some(deletion) = FaultSpec::of(Verb::DeletePod, Who::One)
            && excluded.iter().any(|(_, names)| names.contains(&deletion.basis().name))
            && !faults.contains(&Deck::exclusion(deletion.name))
            && plan::can_suffer(target, deletion.name).is_ok()
        {
            faults.push(deletion.name.into());
        }
        for (why, names) in excluded {
            text::note(format_args!("note: mix leaves out {}: {why}", names.join(", ")));
        }
        if let Some(spec) = given.iter().find(|it| matches!(it.fault.victim, Who::Zone(_))) {
            let is_spared = |it: &&Server| it.store().is_none() && it.zone.is_none();
            for host in self.by_host().iter().filter(|it| it.iter().all(is_spared)) {
                text::note(format_args!(
                    "note: {} spares PD on {}: {}",
                    spec.name,
                    host[0].host(),
                    self.inventory.describe_pd_zones()
                ));
            }
        }
        Ok(())
    }

    /// Says why not every store can be paused.
    pub fn why_no_pauses(&self) -> Option<String> {
        self.allows(FaultSpec::of(Verb::Pause, Who::One)?).err()
    }

    /// Fails with the reason if a server lacks what a fault needs.
    fn allows(&self, spec: &FaultSpec) -> Result<(), String> {
        let fault = spec.fault;
        if fault.victim == Who::Zone(None) && !spec.is_aimed() && !self.has_zones() {
            return Err(format!(
                "not every store has one of the labels {}, in PD or under config.server.labels, \
                 and none of PD's location-labels divides the stores",
                ZONE_LABELS.join(", ")
            ));
        }
        let victims = (!fault.victim.is_pd(), fault.impairs_pd());
        let (ability, (of_stores, of_pd)) = match fault.action {
            Verb::DeletePod => (Ability::DeletePod, (true, true)),
            it if it == Verb::Kill || fault.requires(Capability::Kill) => (Ability::Kill, victims),
            it if it == Verb::Pause || fault.requires(Capability::Pause) => {
                (Ability::Pause, victims)
            }
            _ if spec.family == Family::Network => (Ability::Network, (true, true)),
            _ if spec.family == Family::Disk => (Ability::Disk, victims),
            _ => return Ok(()),
        };
        let is_victim = |it: &&Server| if it.store().is_some() { of_stores } else { of_pd };
        self.servers.iter().filter(is_victim).try_for_each(|it| it.require(ability))
    }
}
