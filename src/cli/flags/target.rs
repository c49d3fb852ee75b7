//! The flags that name the cluster under test, which several commands share.

use super::{
    kubernetes::KubernetesArgs,
    server_settings::{ServerSettingsArgs, ShapeSettings},
    topology::TopologyArgs,
};
use crate::{cli::values::quantities::size_for_tikv, failure::Failure};
use clap::{Args, ValueEnum};
use plan::config::{
    ATTACHED_PREFIX, Access, AttachConfig, BinariesConfig, OwnFailpoint, PlaygroundConfig,
    SecurityConfig, TargetConfig,
};
use std::path::{Path, PathBuf};
use targets::servers::tiup::{self, Component};

/// The kind of cluster.
#[derive(Debug, Clone, Copy, PartialEq, Eq, ValueEnum)]
pub enum TargetName {
    /// Built-in servers that speak TiKV's protocol, started by the run
    Embedded,
    /// Real pd-server and tikv-server, started by the run
    Binaries,
    /// `tiup playground`, started by the run
    Playground,
    /// A cluster that is already running
    Attach,
}

/// The flags that name the cluster under test (docs/real-tikv.md).
#[derive(Debug, Args)]
#[command(next_help_heading = "What to test")]
pub struct TargetArgs {
    /// Kind of cluster
    #[arg(long, value_enum, default_value = "embedded")]
    pub target: TargetName,
    /// binaries: path of tikv-server [default: the one on PATH]
    #[arg(long, value_name = "PATH")]
    #[arg(hide_short_help = true)]
    pub tikv_server: Option<PathBuf>,
    /// binaries: path of pd-server [default: the one on PATH]
    #[arg(long, value_name = "PATH")]
    #[arg(hide_short_help = true)]
    pub pd_server: Option<PathBuf>,
    /// binaries: the tikv-server that --nemesis rolling-upgrade restarts stores with
    #[arg(long, value_name = "PATH", hide_short_help = true)]
    pub upgrade_to: Option<PathBuf>,
    /// binaries, playground: TiKV splits regions larger than this, e.g. 1MB [default: TiKV's own]
    #[arg(long, value_name = "SIZE")]
    #[arg(hide_short_help = true)]
    pub region_split_size: Option<String>,
    #[command(flatten)]
    settings: ServerSettingsArgs,
    /// binaries: a failpoint to set in every store, e.g. `on_handle_apply=5%sleep(100)` (may be
    /// repeated)
    #[arg(long, value_name = "NAME=ACTION", hide_short_help = true)]
    pub failpoint: Vec<OwnFailpoint>,
    /// binaries, playground: version of TiKV and PD, which tiup installs if needed: v8.5.7, latest
    /// or nightly
    #[arg(long, value_name = "VERSION")]
    #[arg(hide_short_help = true)]
    pub version: Option<String>,
    /// attach: PD's address; one is enough
    #[arg(long, value_delimiter = ',', value_name = "HOST:PORT", hide_short_help = true)]
    pub pd: Vec<String>,
    /// Number of PDs to start; 3 tolerate a failure [default: 1]
    #[arg(long, value_name = "N", hide_short_help = true)]
    pub pd_count: Option<u32>,
    #[command(flatten)]
    hosts: TopologyArgs,
    /// attach: ssh destination of a store's host, for sending signals (may be repeated)
    #[arg(long, value_delimiter = ',', value_name = "USER@HOST")]
    #[arg(hide_short_help = true)]
    pub ssh: Vec<String>,
    /// attach: the ssh program with its options
    #[arg(long, default_value = "ssh", value_name = "COMMAND")]
    #[arg(hide_short_help = true)]
    pub ssh_command: String,
    /// attach: command that kills a store; {store}, {addr} and {host} expand to its ID, HOST:PORT
    /// and HOST
    #[arg(long, value_name = "COMMAND")]
    #[arg(hide_short_help = true)]
    pub kill_command: Option<String>,
    /// attach: command that restarts a killed store, with the same placeholders
    #[arg(long, value_name = "COMMAND")]
    #[arg(hide_short_help = true)]
    pub start_command: Option<String>,
    /// attach: the cluster's certificate authority (TLS)
    #[arg(long, value_name = "FILE")]
    #[arg(hide_short_help = true)]
    pub ca: Option<PathBuf>,
    /// attach: the client's certificate (TLS)
    #[arg(long, value_name = "FILE")]
    #[arg(hide_short_help = true)]
    pub cert: Option<PathBuf>,
    /// attach: the client's private key (TLS)
    #[arg(long, value_name = "FILE")]
    #[arg(hide_short_help = true)]
    pub key: Option<PathBuf>,
    /// attach: inject faults without asking for confirmation
    #[arg(long)]
    #[arg(hide_short_help = true)]
    pub allow_faults: bool,
    /// attach: send requests that can cause these known crashes, separated by commas
    /// (docs/real-tikv.md)
    #[arg(long, value_name = "NAME", value_delimiter = ',', hide_short_help = true)]
    #[arg(value_parser = clap::builder::PossibleValuesParser::new(run::preflight::crash_names()))]
    pub allow_crash: Vec<String>,
    /// attach: write raw keys to an API v1 cluster that holds transactional data, or the reverse;
    /// this can make the other data unreadable
    #[arg(long)]
    #[arg(hide_short_help = true)]
    pub allow_mixed_apis: bool,
    /// Prefix of every key [default: none; attach: jepsen-tikv/]
    #[arg(long)]
    #[arg(hide_short_help = true)]
    pub prefix: Option<String>,
    /// attach: do not delete the test's keys afterwards
    #[arg(long)]
    #[arg(hide_short_help = true)]
    pub keep_keys: bool,
}

impl TargetArgs {
    /// Returns the flags for Kubernetes, and whether faults are allowed.
    pub fn kubernetes(&self) -> Result<(&KubernetesArgs, bool), Failure> {
        if self.hosts.pods.kubernetes.is_some() {
            self.refuse_foreign_flags()?;
        }
        Ok((&self.hosts.pods, self.allow_faults))
    }

    /// Returns the target. Flags of another kind of target are refused, so that none is silently
    /// ignored.
    pub fn target(&self) -> Result<TargetConfig, Failure> {
        self.refuse_foreign_flags()?;
        let split_size = self.region_split_size.as_deref();
        match self.target {
            TargetName::Embedded => Ok(TargetConfig::Embedded),
            TargetName::Binaries => {
                let (tikv, pd) = (self.tikv_server.as_deref(), self.pd_server.as_deref());
                let (tikv_server, pd_server) = servers(tikv, pd, self.version.as_deref())?;
                let upgrade_to = self.upgrade_to.as_deref().map(second_binary).transpose()?;
                Ok(TargetConfig::Binaries(BinariesConfig {
                    stress: self.settings.stress(),
                    consistency_check: false,
                    tikv_server,
                    pd_server,
                    region_split_size: split_size.map(size_for_tikv),
                    settings: self.settings.given(split_size)?.settings.clone(),
                    failpoints: self.failpoint.clone(),
                    lacks_failpoints: false,
                    upgrades: upgrade_to.is_some(),
                    upgrade_to,
                }))
            }
            TargetName::Playground => {
                let tiup = tiup_for("--target playground")?;
                tiup::update_for_playground(&tiup, self.version.as_deref())?;
                Ok(TargetConfig::Playground(PlaygroundConfig {
                    tiup,
                    version: self.version.clone(),
                    region_split_size: split_size.map(size_for_tikv),
                }))
            }
            TargetName::Attach => self.attach().map(TargetConfig::Attach),
        }
    }

    /// Returns the server settings that belong to the cluster's shape, and so are not in the target.
    pub fn shape_settings(&self) -> Result<&ShapeSettings, Failure> {
        Ok(&self.settings.given(self.region_split_size.as_deref())?.shape)
    }

    fn attach(&self) -> Result<AttachConfig, Failure> {
        if self.pd.is_empty() && self.hosts.given().is_none() {
            return Err(Failure::usage(
                "--target attach needs a PD endpoint: pass --pd HOST:PORT, --tiup-cluster NAME or --topology FILE",
            ));
        }
        for endpoint in &self.pd {
            let bare = endpoint.rsplit_once("://").map_or(endpoint.as_str(), |(_, bare)| bare);
            let port = bare.trim_end_matches('/').rsplit_once(':').map(|(_, port)| port);
            if port.is_none_or(|port| port.parse::<u16>().is_err()) {
                return Err(Failure::usage(format!(
                    "--pd {endpoint} is not a valid address: expected HOST:PORT, e.g. \
                     127.0.0.1:2379"
                )));
            }
        }
        let security = match (&self.ca, &self.cert, &self.key) {
            (None, None, None) => None,
            (Some(ca), Some(cert), Some(key)) => {
                Some(SecurityConfig { ca: ca.clone(), cert: cert.clone(), key: key.clone() })
            }
            _ => {
                return Err(Failure::usage(
                    "TLS needs all three of --ca, --cert and --key: pass all of them, or none",
                ));
            }
        };
        let mut attach = AttachConfig {
            pd: self.pd.clone(),
            access: Access::by_ssh(&self.ssh),
            ssh_command: self.ssh_command.clone().into(),
            kill_command: self.kill_command.clone().map(Into::into),
            start_command: self.start_command.clone().map(Into::into),
            allow_faults: self.allow_faults,
            allow_crash: self.allow_crash.clone(),
            allow_mixed_apis: self.allow_mixed_apis,
            keep_keys: self.keep_keys,
            security,
            found: None,
        };
        self.hosts.apply(&mut attach)?;
        Ok(attach)
    }

    /// Returns the prefix of every key.
    pub fn prefix(&self) -> Result<String, Failure> {
        let default = if self.target == TargetName::Attach { ATTACHED_PREFIX } else { "" };
        let prefix = self.prefix.clone().unwrap_or_else(|| default.to_owned());
        plan::config::check_prefix(&prefix, self.target == TargetName::Attach)?;
        Ok(prefix)
    }

    fn refuse_foreign_flags(&self) -> Result<(), Failure> {
        // tiup playground's --pd is a number.
        if let [count] = &self.pd[..]
            && count.parse::<u32>().is_ok()
        {
            return Err(Failure::usage(format!("--pd takes an address: use --pd-count {count}")));
        }
        let settings = self.settings.first_given();
        let given = [
            (settings.unwrap_or_default(), settings.is_some()),
            ("--failpoint", !self.failpoint.is_empty()),
            ("--upgrade-to", self.upgrade_to.is_some()),
            ("--tikv-server", self.tikv_server.is_some()),
            ("--pd-server", self.pd_server.is_some()),
            ("--region-split-size", self.region_split_size.is_some()),
            ("--version", self.version.is_some()),
            ("--pd", !self.pd.is_empty()),
            ("--pd-count", self.pd_count.is_some()),
            (self.hosts.given().unwrap_or_default(), self.hosts.given().is_some()),
            ("--ssh", !self.ssh.is_empty()),
            ("--ssh-command", self.ssh_command != "ssh"),
            ("--kill-command", self.kill_command.is_some()),
            ("--start-command", self.start_command.is_some()),
            ("--ca", self.ca.is_some()),
            ("--cert", self.cert.is_some()),
            ("--key", self.key.is_some()),
            ("--allow-faults", self.allow_faults),
            ("--allow-crash", !self.allow_crash.is_empty()),
            ("--allow-mixed-apis", self.allow_mixed_apis),
            ("--keep-keys", self.keep_keys),
        ];
        let mut given =
            given.into_iter().filter(|it| it.1).map(|(flag, _)| (flag, targets_of(flag)));
        let Some((flag, of)) = given.find(|(_, of)| !of.contains(&self.target)) else {
            return Ok(());
        };
        let name = |target: &TargetName| {
            target.to_possible_value().map_or_else(String::new, |it| it.get_name().to_owned())
        };
        Err(Failure::usage(format!(
            "{flag} applies only to --target {}, not to --target {}",
            of.iter().map(name).collect::<Vec<_>>().join(" or "),
            name(&self.target)
        )))
    }
}

/// Returns the kinds of target that a flag applies to.
pub fn targets_of(flag: &str) -> &'static [TargetName] {
    match flag {
        "--tikv-server" | "--pd-server" | "--upgrade-to" | "--failpoint" | "--tikv-config"
        | "--pd-config" | "--set" | "--stress" => &[TargetName::Binaries],
        "--region-split-size" | "--version" => &[TargetName::Binaries, TargetName::Playground],
        "--pd-count" => &[TargetName::Embedded, TargetName::Binaries, TargetName::Playground],
        "--pd" | "--tiup-cluster" | "--topology" | "--kubernetes" | "--ssh" | "--ssh-command"
        | "--kill-command" | "--start-command" | "--ca" | "--cert" | "--key" | "--allow-faults"
        | "--allow-crash" | "--allow-mixed-apis" | "--keep-keys" => &[TargetName::Attach],
        _ => TargetName::value_variants(),
    }
}

/// Returns the paths of tikv-server and pd-server. With a version, tiup supplies those not given.
pub fn servers(
    tikv: Option<&Path>,
    pd: Option<&Path>,
    version: Option<&str>,
) -> Result<(PathBuf, PathBuf), Failure> {
    if tikv.is_some() && pd.is_some() && version.is_some() {
        return Err(Failure::usage(
            "--version has no effect with both --tikv-server and --pd-server: omit one of them",
        ));
    }
    let server = |given, component, name| match (given, version) {
        (None, Some(version)) => Ok(tiup::server(&tiup_for("--version")?, component, version)?),
        _ => program(given, name, &format!("--{name}")),
    };
    Ok((server(tikv, Component::Tikv, "tikv-server")?, server(pd, Component::Pd, "pd-server")?))
}

/// Returns the program of `--upgrade-to`.
pub fn second_binary(given: &Path) -> Result<PathBuf, Failure> {
    program(Some(given), "tikv-server", "--upgrade-to")
}

/// Returns the path of tiup, which a flag needs.
fn tiup_for(flag: &str) -> Result<PathBuf, Failure> {
    on_path("tiup").ok_or_else(|| {
        Failure::usage(format!(
            "{flag} needs tiup, which is not on PATH: install it from https://tiup.io (curl \
             --proto '=https' --tlsv1.2 -sSf https://tiup-mirrors.pingcap.com/install.sh | sh), \
             or use --target binaries --tikv-server PATH --pd-server PATH"
        ))
    })
}

/// Returns the given program, or the one on PATH, as an absolute path that is valid in any
/// directory.
pub fn program(given: Option<&Path>, name: &str, flag: &str) -> Result<PathBuf, Failure> {
    let path = match given {
        Some(path) => path.to_owned(),
        None => on_path(name).ok_or_else(|| {
            Failure::usage(format!("{name} is not on PATH: pass {flag} PATH, or let tiup install it with --version v8.5.7"))
        })?,
    };
    let is_held =
        std::path::absolute(&path).is_ok_and(|it| targets::process::programs::is_held(&it));
    if !path.is_file() && !is_held {
        return Err(Failure::usage(format!(
            "{flag} {} is not a file: pass the path of {name}",
            path.display()
        )));
    }
    std::path::absolute(&path).map_err(Failure::software)
}

/// Returns the program of that name on PATH.
pub fn on_path(name: &str) -> Option<PathBuf> {
    let path = std::env::var_os("PATH")?;
    std::env::split_paths(&path)
        .map(|folder| folder.join(name))
        .find(|it| it.is_file() || targets::process::programs::is_held(it))
}
