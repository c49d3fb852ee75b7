//! The kinds of target, and the faults that each supports.
//!
//! In: values as the command line gives them. Out: a [`TargetConfig`], part of the plan, and its
//! [`TargetConfig::fault_capabilities`], against which a plan is checked before anything starts.

use super::stress_groups::Stress;
use super::{Access, OwnFailpoint, ServerSetting, UserCommand, failpoints::FAILPOINTS_MAX};
use crate::PlanError;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use std::{
    collections::BTreeSet,
    path::{Path, PathBuf},
};

/// The default prefix of keys on a cluster that somebody else uses too.
pub const ATTACHED_PREFIX: &str = "jepsen-tikv/";

/// The cluster under test.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(tag = "kind", rename_all = "kebab-case")]
pub enum TargetConfig {
    /// The embedded cluster: built-in server processes, started by the run.
    #[default]
    Embedded,
    /// The embedded cluster's logic in virtual time: no processes, and fully deterministic.
    Simulated,
    /// Real PD and TiKV, started by the run.
    Binaries(BinariesConfig),
    /// Real PD and TiKV, started by `tiup playground`, which the run starts.
    Playground(PlaygroundConfig),
    /// An existing cluster that the run does not start.
    Attach(#[serde(deserialize_with = "super::migrate::attached")] AttachConfig),
}

/// Real PD and TiKV from their binaries.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case", deny_unknown_fields)]
pub struct BinariesConfig {
    /// The program `tikv-server`.
    pub tikv_server: PathBuf,
    /// The program `pd-server`.
    pub pd_server: PathBuf,
    /// The size above which TiKV splits a region (`coprocessor.region-split-size`); `None` = TiKV's
    /// default.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub region_split_size: Option<String>,
    /// Settings merged over the tester's own: `KEY=VALUE` for all stores, `N:KEY=VALUE` for
    /// store-N, `pd:KEY=VALUE` for PD.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(with = "Vec<String>")]
    pub settings: Vec<ServerSetting>,
    /// The user's failpoints, set in every store while the clients run: `NAME=ACTIONS`.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(with = "Vec<String>")]
    pub failpoints: Vec<OwnFailpoint>,
    /// True if `tikv-server` was found to have no failpoints, so that `mix` skips them.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub lacks_failpoints: bool,
    /// True if the plan needs a second `tikv-server`, which `--upgrade-to` names.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub upgrades: bool,
    /// That program. Only the command line gives it, so it is never in a file.
    #[serde(skip)]
    pub upgrade_to: Option<PathBuf>,
    /// Extreme settings chosen from the seed. The user's settings override them.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub stress: Option<Stress>,
    /// True if TiKV's consistency check is sound for the workload, set when the cluster is started.
    #[serde(skip)]
    pub consistency_check: bool,
}

/// `tiup playground`.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case", deny_unknown_fields)]
pub struct PlaygroundConfig {
    /// The program `tiup`.
    pub tiup: PathBuf,
    /// The version of TiKV; `None` = the latest according to tiup.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub version: Option<String>,
    /// The size above which TiKV splits a region (`coprocessor.region-split-size`); `None` = TiKV's
    /// default.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub region_split_size: Option<String>,
}

/// An existing cluster that the run does not start.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case", deny_unknown_fields)]
pub struct AttachConfig {
    /// PD's members, `host:port`; one of them is enough.
    pub pd: Vec<String>,
    /// How the servers are found and reached.
    #[serde(default, skip_serializing_if = "Access::is_local")]
    pub access: Access,
    /// The ssh program and its options.
    #[serde(with = "super::user_command::as_words")]
    #[schemars(with = "Vec<String>")]
    pub ssh_command: UserCommand,
    /// The user's command that kills a store: `{store}`, `{addr}` and `{host}` stand for its id,
    /// its `host:port` and its host. Run without a shell.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(with = "Option<String>")]
    pub kill_command: Option<UserCommand>,
    /// The user's command that restarts a killed store, with the same placeholders.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(with = "Option<String>")]
    pub start_command: Option<UserCommand>,
    /// True if the command line allowed faults; a file cannot allow them.
    #[serde(default, skip_serializing, deserialize_with = "not_allowed")]
    pub allow_faults: bool,
    /// True if the command line allowed raw and transactional data on one API v1 cluster; a file
    /// cannot allow it.
    #[serde(default, skip_serializing, deserialize_with = "not_allowed")]
    pub allow_mixed_apis: bool,
    /// The known crashes that the command line accepted, by name; a file cannot accept any.
    #[serde(skip)]
    pub allow_crash: Vec<String>,
    /// True if the keys are kept after the run.
    pub keep_keys: bool,
    /// The certificates of a cluster with TLS.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub security: Option<SecurityConfig>,
    /// The detected capabilities; absent until the cluster has been inspected.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub found: Option<Found>,
}

/// Reads a permission as false, since a file must not give it.
fn not_allowed<'de, D: serde::Deserializer<'de>>(deserializer: D) -> Result<bool, D::Error> {
    bool::deserialize(deserializer).map(|_| false)
}

/// The files for a cluster with TLS.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case", deny_unknown_fields)]
pub struct SecurityConfig {
    /// The certificate authority.
    pub ca: PathBuf,
    /// The client's certificate.
    pub cert: PathBuf,
    /// Its private key.
    pub key: PathBuf,
}

/// The capabilities of an attached cluster.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case", deny_unknown_fields)]
pub struct Found {
    /// True if every store's process can be paused and resumed.
    pub pause: bool,
    /// The reason why stores cannot be paused.
    pub why_not: Option<String>,
    /// True if `max-replicas` determines the number of replicas: the placement rules are PD's own.
    pub max_replicas: bool,
}

impl AttachConfig {
    /// The words of the commands that kill stores and start them again; `None` = there are none.
    /// Refuses one without the other, and one that names no store.
    pub fn commands(&self) -> Result<Option<[Vec<String>; 2]>, PlanError> {
        let words = |flag: &str, command: &UserCommand| {
            let placeholders = ["{store}", "{addr}", "{host}"];
            let named =
                command.is_hidden() || placeholders.iter().any(|it| command.reveal().contains(it));
            let words = Some(command.words()).filter(|words| !words.is_empty() && named);
            words.ok_or_else(|| {
                PlanError::Config(format!(
                    "{flag} does not identify a store: include {{store}}, {{addr}} or {{host}} in the command"
                ))
            })
        };
        match (&self.kill_command, &self.start_command) {
            (None, None) => Ok(None),
            (Some(kill), Some(start)) => {
                Ok(Some([words("--kill-command", kill)?, words("--start-command", start)?]))
            }
            _ => Err(PlanError::Config(
                "--kill-command and --start-command must be used together: a killed store must be restarted".into(),
            )),
        }
    }

    /// A cluster on this machine that is only observed.
    pub fn local(pd: &str) -> Self {
        Self {
            pd: vec![pd.to_owned()],
            access: Access::Local,
            ssh_command: "ssh".into(),
            kill_command: None,
            start_command: None,
            allow_faults: false,
            allow_mixed_apis: false,
            allow_crash: Vec::new(),
            keep_keys: false,
            security: None,
            found: None,
        }
    }
}

impl TargetConfig {
    /// The progress text while the target is prepared.
    pub fn beginning(&self) -> &'static str {
        if self.capabilities().shared { "attaching to the cluster" } else { "starting the cluster" }
    }

    /// The progress text while the target is terminated.
    pub fn ending(&self) -> &'static str {
        if self.capabilities().shared {
            "detaching from the cluster"
        } else {
            "terminating the cluster"
        }
    }

    /// Returns true if the run itself starts every process of the target.
    pub fn is_started_here(&self) -> bool {
        self.capabilities().own_processes
    }

    /// Returns true if the run starts the cluster, and may start another one.
    pub fn is_ours(&self) -> bool {
        let it = self.capabilities();
        !it.shared && !it.virtual_time
    }

    /// The target's name on the command line.
    pub fn name(&self) -> &'static str {
        match self {
            Self::Embedded => "embedded",
            Self::Simulated => "simulated",
            Self::Binaries(_) => "binaries",
            Self::Playground(_) => "playground",
            Self::Attach(_) => "attach",
        }
    }

    /// The target's place and origin, for people: "embedded cluster", "attached cluster at …".
    pub fn described(&self) -> String {
        match self {
            Self::Embedded => "embedded cluster".into(),
            Self::Simulated => "simulated cluster".into(),
            Self::Binaries(it) => format!("real cluster ({})", it.tikv_server.display()),
            Self::Playground(it) => {
                format!("tiup playground {}", it.version.as_deref().unwrap_or("(latest)"))
            }
            Self::Attach(it) => format!("attached cluster at {}", it.location()),
        }
    }

    /// Refuses values that would be read as more than a value where they are used.
    pub fn check(&self) -> Result<(), PlanError> {
        let (size, version) = match self {
            Self::Embedded | Self::Simulated => (None, None),
            Self::Attach(it) => {
                it.access.check()?;
                it.commands()?;
                (None, None)
            }
            Self::Binaries(it) => {
                let names: BTreeSet<&str> = it.failpoints.iter().map(|it| &*it.name).collect();
                if names.len() < it.failpoints.len() || names.len() > FAILPOINTS_MAX {
                    return Err(PlanError::Config(format!(
                        "--failpoint takes up to {FAILPOINTS_MAX} points, each once: chain actions with ->"
                    )));
                }
                (it.region_split_size.as_ref(), None)
            }
            Self::Playground(it) => (it.region_split_size.as_ref(), it.version.as_ref()),
        };
        size.map_or(Ok(()), |size| check_plain("--region-split-size", size, "1MB"))?;
        version.map_or(Ok(()), |version| Self::check_version(version))
    }

    /// Returns the user's settings for TiKV and PD.
    pub fn settings(&self) -> &[ServerSetting] {
        if let Self::Binaries(binaries) = self { &binaries.settings } else { &[] }
    }

    /// Returns the second `tikv-server`, if the command line has named one.
    pub fn upgrade_to(&self) -> Option<&Path> {
        if let Self::Binaries(binaries) = self { binaries.upgrade_to.as_deref() } else { None }
    }

    /// Names the second `tikv-server`, on a target that can have one.
    pub(crate) fn set_upgrade_to(&mut self, program: Option<PathBuf>) {
        if let Self::Binaries(binaries) = self {
            binaries.upgrade_to = program;
        }
    }

    /// Returns the user's failpoints.
    pub fn failpoints(&self) -> &[OwnFailpoint] {
        if let Self::Binaries(binaries) = self { &binaries.failpoints } else { &[] }
    }

    /// Returns the settings for editing; `None` if the target takes none.
    pub fn settings_mut(&mut self) -> Option<&mut Vec<ServerSetting>> {
        if let Self::Binaries(binaries) = self { Some(&mut binaries.settings) } else { None }
    }

    /// Returns the failpoints for editing; `None` if the plan cannot have any.
    pub fn failpoints_mut(&mut self) -> Option<&mut Vec<OwnFailpoint>> {
        if let Self::Binaries(binaries) = self { Some(&mut binaries.failpoints) } else { None }
    }

    /// Returns the `tikv-server` that the run starts, if the plan names one.
    pub fn tikv_server(&self) -> Option<&Path> {
        if let Self::Binaries(binaries) = self { Some(&binaries.tikv_server) } else { None }
    }

    /// Returns the size above which TiKV splits a region, if the plan sets it.
    pub fn region_split_size(&self) -> Option<&str> {
        match self {
            Self::Binaries(it) => it.region_split_size.as_deref(),
            Self::Playground(it) => it.region_split_size.as_deref(),
            Self::Embedded | Self::Simulated | Self::Attach(_) => None,
        }
    }

    /// Returns true if faults need no permission on this target, or have it.
    pub fn allows_faults(&self) -> bool {
        !matches!(self, Self::Attach(it) if !it.allow_faults)
    }

    /// Removes the permissions that the command line gave, as storing the target does.
    pub fn revoke_permissions(&mut self) {
        self.grant((false, false));
        self.accept_crashes(Vec::new());
    }

    /// Returns the names of the known crashes that the user has accepted on an attached cluster.
    pub fn accepted_crashes(&self) -> &[String] {
        if let Self::Attach(it) = self { &it.allow_crash } else { &[] }
    }

    /// Sets what [`Self::accepted_crashes`] returns, on a target that needs permissions.
    pub fn accept_crashes(&mut self, names: Vec<String>) {
        if let Self::Attach(it) = self {
            it.allow_crash = names;
        }
    }

    /// Returns whether the command line allowed faults, and mixed APIs.
    pub(crate) fn granted(&self) -> (bool, bool) {
        if let Self::Attach(it) = self {
            (it.allow_faults, it.allow_mixed_apis)
        } else {
            (false, false)
        }
    }

    /// Sets what [`Self::granted`] returns, on a target that needs permissions.
    pub(crate) fn grant(&mut self, granted: (bool, bool)) {
        if let Self::Attach(it) = self {
            (it.allow_faults, it.allow_mixed_apis) = granted;
        }
    }

    /// Returns true if this target has every means of access that `other` has: ssh, a topology,
    /// certificates and the user's commands.
    pub fn has_access_of(&self, other: &Self) -> bool {
        let access = |target: &Self| match target {
            Self::Attach(it) => [
                !it.access.is_local(),
                target.capabilities().inventory,
                it.security.is_some(),
                it.kill_command.is_some(),
                it.start_command.is_some(),
            ],
            _ => [false; 5],
        };
        access(self).into_iter().zip(access(other)).all(|(has, is_needed)| has || !is_needed)
    }

    /// Rejects a version that tiup would read as more than a version.
    pub fn check_version(version: &str) -> Result<(), PlanError> {
        check_plain("--version", version, "v8.5.7")
    }
}

/// Rejects a prefix under which a run cannot keep its keys on a cluster.
pub fn check_prefix(prefix: &str, is_shared: bool) -> Result<(), PlanError> {
    if prefix.is_empty() && is_shared {
        return Err(PlanError::Config(format!(
            "an attached cluster may be shared, so the test's keys need a prefix: set --prefix, \
             or config.workload.prefix in a plan, e.g. to {ATTACHED_PREFIX}"
        )));
    }
    if !prefix.bytes().all(|byte| byte.is_ascii_graphic()) {
        return Err(PlanError::Config(format!(
            "--prefix {prefix:?} is not valid: use only ASCII letters, digits and punctuation"
        )));
    }
    Ok(())
}

fn check_plain(flag: &str, value: &str, example: &str) -> Result<(), PlanError> {
    let plain = |c: char| c.is_ascii_alphanumeric() || ".-+_".contains(c);
    if value.starts_with(|c: char| c.is_ascii_alphanumeric()) && value.chars().all(plain) {
        return Ok(());
    }
    Err(PlanError::Config(format!("{flag} {value:?} is not valid: use a value such as {example}")))
}

#[cfg(test)]
mod tests {
    use crate::fixtures::{attached, attached_with_permissions};

    #[test]
    fn permissions_are_passed_on_as_flags_and_never_through_a_file() {
        let mut target = attached_with_permissions();
        let mut file = serde_json::to_value(&target).expect("JSON");
        for name in ["allow-faults", "allow-mixed-apis"] {
            let flag = format!("--{name}");
            assert!(target.flags().contains(&flag) && target.named_words().contains(&flag));
            assert!(file.get(name).is_none(), "{file}");
            file[name] = true.into();
        }
        assert_eq!(serde_json::from_value(file).ok(), Some(attached()));
        assert!(target.allows_faults() && !attached().allows_faults());
        target.revoke_permissions();
        assert_eq!(target, attached());
    }
}
