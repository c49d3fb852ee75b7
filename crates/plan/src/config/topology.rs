//! The topology of an attached cluster, and the faults that its hosts can have.
//!
//! A topology is an entry of [`AttachConfig::ssh`], because it stands for ssh destinations and is
//! trusted as little: it takes effect only if the command line names it.

use super::{AttachConfig, TargetConfig};
use crate::PlanError;
use nemesis::{Capability, FaultKind, Faults, FaultsError, Possible};
use std::path::PathBuf;

/// The file that lists a cluster's hosts.
#[derive(Debug, Clone, PartialEq, Eq)]
#[non_exhaustive]
pub enum TopologySource {
    /// The `meta.yaml` of the cluster that `tiup cluster` knows by this name.
    TiupCluster(String),
    /// A file in tiup's format.
    File(PathBuf),
}

impl TopologySource {
    /// The flag that names it, without dashes.
    pub fn flag(&self) -> &'static str {
        match self {
            Self::TiupCluster(_) => "tiup-cluster",
            Self::File(_) => "topology",
        }
    }

    /// The value of that flag.
    pub fn value(&self) -> String {
        match self {
            Self::TiupCluster(name) => name.clone(),
            Self::File(path) => path.display().to_string(),
        }
    }
}

impl AttachConfig {
    /// Returns the topology, if the hosts come from one.
    pub fn topology(&self) -> Option<TopologySource> {
        let [entry] = self.ssh.as_slice() else { return None };
        match entry.split_once('=')? {
            ("tiup-cluster", name) => Some(TopologySource::TiupCluster(name.into())),
            ("topology", path) => Some(TopologySource::File(path.into())),
            _ => None,
        }
    }

    /// Takes the hosts from a topology.
    pub fn set_topology(&mut self, source: &TopologySource) {
        self.ssh = vec![format!("{}={}", source.flag(), source.value())];
    }
}

impl TargetConfig {
    /// Returns true for an attached cluster whose hosts a topology names.
    pub fn has_topology(&self) -> bool {
        matches!(self, Self::Attach(attach) if attach.topology().is_some())
    }
}

/// Returns what hosts cannot do if a fault is never injected on them.
fn withheld(kind: FaultKind) -> Option<&'static str> {
    match kind {
        FaultKind::SlowDisk
        | FaultKind::SlowPdDisk
        | FaultKind::HungDisk
        | FaultKind::HungPdDisk => None,
        _ if kind.hurts_disks() => Some("inject faults that can destroy data"),
        _ if kind.requires(Capability::Delays) => Some("delay messages between hosts"),
        _ => None,
    }
}

/// Parses the names of faults, and fits them to a cluster as [`Faults::fit`] does.
pub(crate) fn fit<S: AsRef<str>>(
    names: &[S],
    target: &TargetConfig,
    possible: &Possible,
) -> Result<Faults, PlanError> {
    let mut faults = Faults::parse(names)?;
    let mut names = names.iter().map(|name| name.as_ref().trim());
    if let Some(name) = names.clone().find(|it| !faults.overlap && Faults::excluded(it).is_some()) {
        return Err(PlanError::Config(format!(
            "--nemesis {name} only leaves a fault out of mix: use --nemesis mix,{name}"
        )));
    }
    if !target.has_topology() {
        let domain = |name| Faults::DOMAINS.into_iter().find(|it| *it == name);
        if let Some(name) = names.find_map(domain) {
            let what = "kill hosts or zones, which needs --tiup-cluster or --topology";
            return Err(FaultsError::Unsupported { name, what }.into());
        }
    } else if faults.overlap {
        faults.kinds.retain(|kind| withheld(*kind).is_none());
    } else if let Some((kind, what)) = faults.kinds.iter().find_map(|it| Some((it, withheld(*it)?)))
    {
        return Err(FaultsError::Unsupported { name: kind.name(), what }.into());
    }
    Ok(faults.fit(possible)?)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{Plan, can_suffer, config::Config};

    fn target() -> TargetConfig {
        let mut attach = AttachConfig::local("10.0.0.1:2379");
        attach.set_topology(&TopologySource::File("/my hosts=1.yaml".into()));
        TargetConfig::Attach(attach)
    }

    #[test]
    fn hosts_have_no_fault_that_destroys_data_or_changes_a_clock() {
        for name in ["kill-pd", "partition-ring", "hung-disk", "slow-pd-disk", "kill-zone"] {
            assert!(can_suffer(&target(), name).is_ok(), "{name}");
        }
        for name in ["power-failure", "disk-full", "disk-error", "flip-bit", "clock-jump"] {
            assert!(can_suffer(&target(), name).is_err(), "{name}");
        }
        assert!(can_suffer(&TargetConfig::Embedded, "kill-host").is_err());
        assert!(can_suffer(&target(), "no-kill-all").is_err());
    }

    #[test]
    fn a_mix_on_hosts_is_repeated_by_the_topology_alone() {
        let mut config = Config { target: target(), time_ms: 3_600_000, ..Config::default() };
        (config.cluster.pds, config.nemesis.faults) = (3, vec!["mix".into(), "no-kill-all".into()]);
        let plan = Plan::draw(config).expect("a plan");
        assert_eq!(plan.check(), Ok(()));
        let planned = plan.planned();
        assert!(planned.contains_key("hung-pd-disk") && planned.contains_key("kill-two"));
        assert!(!planned.contains_key("kill-all") && !planned.contains_key("power-failure"));
        let line = plan.command_line().expect("a command");
        assert!(line.contains("--topology '/my hosts=1.yaml'") && !line.contains("--pd"), "{line}");
    }
}
