//! Reads a cluster's hosts from tiup's `meta.yaml`, or from a topology file in tiup's format.
//!
//! In: YAML. Out: a [`Topology`] with tiup's defaults filled in, or an error that names the field.
//! Components and fields that the tester does not need are ignored. Contacts no host.

#[cfg(test)]
mod tests;
mod yaml;

use super::zones::Labels;
use crate::UnderTestError;
use histories::plain_file;
use plan::config::SecurityConfig;
use std::{
    collections::{BTreeMap, BTreeSet},
    path::{Path, PathBuf},
};
use yaml::Node;

const SSH_PORT: u16 = 22;
const BYTES_MAX: u64 = 4 << 20;
const SERVERS_MAX: usize = 5_000;
/// Every server's paths begin with the shared values, so their length multiplies.
const SHARED_BYTES_MAX: usize = 4_096;

/// The reason why a topology cannot be used.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("{why}")]
pub struct TopologyError {
    why: String,
    exceeds_limit: bool,
}

impl TopologyError {
    /// Returns true if the file exceeds a limit on its size, nesting or number of servers.
    pub fn exceeds_limit(&self) -> bool {
        self.exceeds_limit
    }

    fn limit(why: String) -> Self {
        Self { why, exceeds_limit: true }
    }
}

impl From<String> for TopologyError {
    fn from(why: String) -> Self {
        Self { why, exceeds_limit: false }
    }
}

impl From<TopologyError> for UnderTestError {
    fn from(error: TopologyError) -> Self {
        Self::Unsuited(error.why)
    }
}

/// A cluster's servers, and how to log in to their hosts.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Topology {
    /// `None` leaves the choice to ssh.
    pub user: Option<String>,
    pub key: Option<PathBuf>,
    /// True for `ssh_type: none`: every server is on this machine.
    pub is_local: bool,
    pub has_tls: bool,
    /// The directory of the file, in which tiup keeps keys and certificates.
    directory: PathBuf,
    /// PD's members, then the stores.
    pub servers: Vec<Instance>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Role {
    Pd,
    Tikv,
}

/// One server.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Instance {
    pub role: Role,
    /// The host and port for ssh.
    pub login: (String, Option<u16>),
    /// The port on which it serves clients.
    pub port: u16,
    /// The address that clients call, `host:port`.
    pub address: String,
    /// The address that other PD members call.
    pub peer_address: Option<String>,
    /// Used if the command line of the server does not name them.
    pub data_dir: String,
    pub log_file: String,
    pub labels: Labels,
    /// True after `tiup cluster scale-in`. The server runs until its regions have moved.
    pub is_offline: bool,
}

impl Instance {
    pub fn name(&self) -> String {
        format!("{}-{}", self.role.name(), self.port)
    }

    fn has_login_of(&self, other: &Self) -> bool {
        let port = |it: &Self| it.login.1.unwrap_or(SSH_PORT);
        self.login.0.eq_ignore_ascii_case(&other.login.0) && port(self) == port(other)
    }
}

impl Role {
    pub fn name(self) -> &'static str {
        match self {
            Self::Pd => "pd",
            Self::Tikv => "tikv",
        }
    }
}

impl Topology {
    pub fn read(path: &Path) -> Result<Self, TopologyError> {
        let read = || {
            // A link to the file is followed, and its keys are looked for next to the original.
            let path = std::fs::canonicalize(path).map_err(|it| it.to_string())?;
            if path.metadata().is_ok_and(|it| it.len() > BYTES_MAX) {
                return Err(TopologyError::limit(plain_file::too_large(BYTES_MAX).to_string()));
            }
            let bytes = plain_file::read(&path, BYTES_MAX);
            Self::parse(&bytes.map_err(|it| it.to_string())?, path.parent().unwrap_or(&path))
        };
        read().map_err(|error| {
            let why = format!("cannot use the topology {}: {error}", path.display());
            TopologyError { why, ..error }
        })
    }

    pub fn parse(bytes: &[u8], directory: &Path) -> Result<Self, TopologyError> {
        let document = yaml::document(bytes)?;
        let file = Node::root(&document);
        let topology = Some(file.get("topology")).filter(Node::exists).unwrap_or(file.clone());
        let global = topology.get("global");
        let user = file.get("user").name()?.or(global.get("user").name()?);
        let shared = Shared::of(&global, user.as_deref())?;
        let (mut servers, mut addresses) = (Vec::new(), BTreeSet::new());
        for role in [Role::Pd, Role::Tikv] {
            let (list, before) = (topology.get(&format!("{}_servers", role.name())), servers.len());
            for server in list.items()? {
                if servers.len() == SERVERS_MAX {
                    let why = format!("it has more than {SERVERS_MAX} servers (the server limit)");
                    return Err(TopologyError::limit(why));
                }
                let instance = instance(role, &server, &shared)?;
                if !addresses.insert(instance.address.clone()) {
                    let problem = format!("repeats the address {}", instance.address);
                    return Err(server.error(&problem).into());
                }
                servers.push(instance);
            }
            if servers.len() == before {
                return Err(list
                    .error("is missing or empty: list each server as `- host: NAME`")
                    .into());
            }
        }
        let key = match global.get("ssh_key").text()? {
            Some(key) => Some(match key.strip_prefix("~/").zip(std::env::home_dir()) {
                Some((key, home)) => home.join(key),
                None => directory.join(key),
            }),
            None => Some(directory.join("ssh/id_rsa")).filter(|key| key.exists()),
        };
        if let Some(key) = key.as_ref().filter(|key| !key.is_file()) {
            return Err(global
                .get("ssh_key")
                .error(&format!("{} is not a file", key.display()))
                .into());
        }
        Ok(Self {
            user,
            key,
            is_local: global.get("ssh_type").text()?.as_deref() == Some("none"),
            has_tls: global.get("enable_tls").flag()?,
            directory: directory.to_owned(),
            servers,
        })
    }

    pub fn pd_endpoints(&self) -> Vec<String> {
        let members = self.servers.iter().filter(|it| it.role == Role::Pd);
        members.map(|it| it.address.clone()).collect()
    }

    /// The client certificate that tiup generates for a cluster with TLS.
    pub fn security(&self) -> Result<Option<SecurityConfig>, String> {
        let [ca, cert, key] =
            ["ca.crt", "client.crt", "client.pem"].map(|it| self.directory.join("tls").join(it));
        if self.has_tls && !ca.exists() {
            return Err(format!(
                "the topology enables TLS, but {} does not exist: pass --ca, --cert and --key",
                ca.display()
            ));
        }
        Ok(self.has_tls.then_some(SecurityConfig { ca, cert, key }))
    }

    /// The servers by host, in the order of the file. A host with two names appears twice.
    pub fn by_host(&self) -> Vec<Vec<&Instance>> {
        let mut hosts: Vec<Vec<&Instance>> = Vec::new();
        for server in &self.servers {
            match hosts.iter_mut().find(|host| host[0].has_login_of(server)) {
                Some(host) => host.push(server),
                None => hosts.push(vec![server]),
            }
        }
        hosts
    }
}

pub fn tiup_file(name: &str) -> Result<PathBuf, String> {
    let clusters = crate::servers::tiup::home().join("storage/cluster/clusters");
    let entries = std::fs::read_dir(&clusters).into_iter().flatten().flatten();
    let mut names: Vec<String> = entries.map(|it| it.file_name().display().to_string()).collect();
    if names.iter().any(|it| it == name) {
        return Ok(clusters.join(name).join("meta.yaml"));
    }
    names.sort();
    let advice = match names.as_slice() {
        [] => "run as the user who deployed it, set TIUP_HOME, or pass --topology FILE".into(),
        names => format!("it has {}", names.join(", ")),
    };
    let clusters = clusters.display();
    Err(format!("tiup has no cluster {name:?} in {clusters}: {advice}"))
}

/// The values that all servers default to, looked up once.
struct Shared<'a> {
    user: &'a str,
    ssh_port: Option<u16>,
    directories: BTreeMap<&'static str, String>,
}

impl<'a> Shared<'a> {
    fn of(global: &Node<'_>, user: Option<&'a str>) -> Result<Self, TopologyError> {
        let (user, mut directories) = (user.unwrap_or("tidb"), BTreeMap::new());
        for key in ["deploy_dir", "data_dir", "log_dir"] {
            directories.extend(global.get(key).text()?.map(|directory| (key, directory)));
        }
        if directories.values().map(String::len).fold(user.len(), usize::max) > SHARED_BYTES_MAX {
            return Err(TopologyError::limit(format!(
                "the user or a global directory exceeds the limit of {SHARED_BYTES_MAX} bytes"
            )));
        }
        Ok(Self { user, ssh_port: global.get("ssh_port").port()?, directories })
    }

    fn directory(&self, key: &str) -> Option<&str> {
        self.directories.get(key).map(String::as_str)
    }
}

fn instance(role: Role, server: &Node<'_>, shared: &Shared<'_>) -> Result<Instance, String> {
    let host = server.get("host").host()?;
    let host = host.ok_or_else(|| server.error("has no host: write `- host: NAME`"))?;
    let ssh_port = server.get("ssh_port").port()?.or(shared.ssh_port);
    let endpoint = |port_key: &str, default: u16, advertised: &str| {
        let port = server.get(port_key).port()?.unwrap_or(default);
        let own =
            if host.contains(':') { format!("[{host}]:{port}") } else { format!("{host}:{port}") };
        let address = server.get(advertised).address()?.unwrap_or(own);
        // Faults block this address.
        if address.ends_with(&format!(":{}", ssh_port.unwrap_or(SSH_PORT))) {
            return Err(server.error(&format!("uses the ssh port for {address}")));
        }
        Ok((port, address))
    };
    let ((port, address), peer_address) = match role {
        Role::Pd => (
            endpoint("client_port", 2379, "advertise_client_addr")?,
            Some(endpoint("peer_port", 2380, "advertise_peer_addr")?.1),
        ),
        Role::Tikv => (endpoint("port", 20160, "advertise_addr")?, None),
    };
    let own_name = format!("{}-{port}", role.name());
    let deploy_dir = match server.get("deploy_dir").text()? {
        Some(own) => PathBuf::from(own),
        None => Path::new(shared.directory("deploy_dir").unwrap_or("deploy")).join(&own_name),
    };
    let deploy_dir = Path::new("/home").join(shared.user).join(deploy_dir);
    let directory = |key: &str, default: &str| {
        Ok::<_, String>(match (server.get(key).text()?, shared.directory(key)) {
            (None, Some(shared)) if shared.starts_with('/') => Path::new(shared).join(&own_name),
            (own, shared) => deploy_dir.join(own.as_deref().or(shared).unwrap_or(default)),
        })
    };
    Ok(Instance {
        role,
        login: (server.get("manage_host").host()?.unwrap_or(host), ssh_port),
        port,
        address,
        peer_address,
        data_dir: directory("data_dir", "data")?.display().to_string(),
        log_file: format!("{}/{}.log", directory("log_dir", "log")?.display(), role.name()),
        labels: labels(role, &server.get("config"))?,
        is_offline: server.get("offline").flag()?,
    })
}

fn labels(role: Role, config: &Node<'_>) -> Result<Labels, String> {
    let mut entries = config.table("server.labels");
    if role == Role::Pd {
        entries.extend(config.table("labels"));
    }
    let mut labels = Labels::default();
    for (name, value) in entries {
        labels.set(name, &value.text()?.unwrap_or_default());
    }
    Ok(labels)
}
