//! The flags for values that a plan may not choose: programs, ssh commands and hosts, and the
//! permission for faults.
//!
//! In: a plan, which may come from somebody else, and flags. Out: the same plan with the flags'
//! values, or one sentence that names the missing flag. At a terminal the user is asked instead.
//! Starts nothing, and contacts nobody.

use super::{
    kubernetes::KubernetesArgs,
    target::{on_path, program, second_binary, servers},
    topology::TopologyArgs,
};
use crate::failure::Failure;
use clap::Args;
use nemesis::Capability;
use plan::{
    Plan,
    config::{
        Access, AttachConfig, BinariesConfig, SecurityConfig, TargetConfig, UserCommand,
        WorkloadConfig, shell_word,
    },
    options::Untested,
};
use run::preflight::consent;
use std::path::{Path, PathBuf};

/// The flags that name what a plan may not choose.
#[derive(Debug, Default, Args)]
#[command(next_help_heading = "Programs and hosts (not taken from the plan)")]
pub struct NamedArgs {
    /// binaries: path of tikv-server [default: the plan's, if it is the one on PATH]
    #[arg(long, value_name = "PATH")]
    pub tikv_server: Option<PathBuf>,
    /// binaries: path of pd-server [default: the plan's, if it is the one on PATH]
    #[arg(long, value_name = "PATH")]
    pub pd_server: Option<PathBuf>,
    /// binaries: the second tikv-server, if the plan has a rolling upgrade
    #[arg(long, value_name = "PATH", hide_short_help = true)]
    pub upgrade_to: Option<PathBuf>,
    /// binaries, playground: version of TiKV and PD, which tiup installs if needed
    #[arg(long, value_name = "VERSION")]
    pub version: Option<String>,
    /// attach: PD endpoints; one is enough
    #[arg(long, value_delimiter = ',', value_name = "HOST:PORT")]
    pub pd: Vec<String>,
    #[command(flatten)]
    hosts: TopologyArgs,
    /// attach: ssh destination of a store's host, for sending signals (may be repeated)
    #[arg(long, value_delimiter = ',', value_name = "USER@HOST")]
    pub ssh: Vec<String>,
    /// attach: the ssh program with its options
    #[arg(long, default_value = "ssh", value_name = "COMMAND")]
    #[arg(hide_short_help = true)]
    pub ssh_command: String,
    /// attach: command that kills a store, with the placeholders {store}, {addr} or {host}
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
    /// External program that executes the operations
    #[arg(long, value_name = "COMMAND")]
    #[arg(hide_short_help = true)]
    pub client_command: Option<String>,
    /// attach: inject faults without asking for confirmation
    #[arg(long)]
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
}

/// The values that only the plan names, as flags, one string each.
type Missing = Vec<String>;

impl NamedArgs {
    /// Returns the flags for Kubernetes, and whether faults are allowed.
    pub fn kubernetes(&self) -> (&KubernetesArgs, bool) {
        (&self.hosts.pods, self.allow_faults)
    }

    /// The flags of a command that only asks for the clients' program.
    pub fn of_client(client_command: Option<String>) -> Self {
        Self { client_command, ssh_command: "ssh".to_owned(), ..Self::default() }
    }

    /// Puts the flags' values into a plan.
    pub fn name_in(&self, plan: &mut Plan) -> Result<(), Failure> {
        let kind = plan.config.target.name();
        self.refuse_foreign_flags(kind)?;
        self.refuse_unused_commands(plan)?;
        let mut missing = match &mut plan.config.target {
            TargetConfig::Embedded | TargetConfig::Simulated => Vec::new(),
            TargetConfig::Binaries(binaries) => self.programs(binaries)?,
            TargetConfig::Playground(playground) => {
                playground.tiup = on_path("tiup").ok_or_else(|| {
                    Failure::usage("the plan's target is a playground, and tiup is not on PATH")
                })?;
                match (&self.version, &playground.version) {
                    (Some(given), _) => {
                        targets::servers::tiup::update_for_playground(
                            &playground.tiup,
                            Some(given),
                        )?;
                        playground.version = Some(given.clone());
                        Vec::new()
                    }
                    (None, Some(planned)) => vec![format!("--version {}", shell_word(planned))],
                    (None, None) => Vec::new(),
                }
            }
            TargetConfig::Attach(attach) => self.attached(attach)?,
        };
        // Any episode can be confirmed with a program, whichever client found it.
        let is_raw = matches!(plan.kind, plan::kind::RunKind::RawSequences(_));
        if (plan.traits().schedules_transactions || is_raw) && self.client_command.is_some() {
            let workload = &mut plan.config.workload;
            workload.client = plan::config::ClientName::Command;
            workload.client_command = self.client_command.clone().map(UserCommand::from);
        }
        missing.extend(self.client(&mut plan.config.workload)?);
        plan.check_change_feed()?;
        if missing.is_empty() {
            return Ok(());
        }
        let flags = missing.join(" ");
        if plan.config.require_arguments().is_err() {
            return Err(Failure::usage(format!(
                "a plan does not store the arguments of commands; pass the whole commands, and \
                 the programs and hosts if you trust this plan's, as flags: {flags}"
            )));
        }
        let question = format!("the plan specifies programs, versions or hosts: {flags:?}");
        if consent::is_given(&question, "to use them")? {
            return Ok(());
        }
        Err(Failure::usage(format!(
            "programs, versions and hosts are not taken from a plan; if you trust this plan's, \
             pass them as flags: {flags}"
        )))
    }

    fn client(&self, workload: &mut WorkloadConfig) -> Result<Option<String>, Failure> {
        match (&self.client_command, &workload.client_command) {
            (Some(_), None) => Err(Failure::usage(
                "--client-command does not apply: this plan does not use an external client",
            )),
            (Some(given), Some(_)) => {
                workload.client_command = Some(given.into());
                Ok(None)
            }
            (None, planned) => Ok(planned.as_ref().map(|it| with_flag("client-command", it))),
        }
    }

    fn programs(&self, binaries: &mut BinariesConfig) -> Result<Missing, Failure> {
        if binaries.upgrades != self.upgrade_to.is_some() {
            return Err(Failure::usage(if binaries.upgrades {
                "the plan upgrades to a second tikv-server: pass --upgrade-to PATH"
            } else {
                "--upgrade-to does not apply: this plan was created without it"
            }));
        }
        binaries.upgrade_to = self.upgrade_to.as_deref().map(second_binary).transpose()?;
        if let Some(version) = &self.version {
            let (tikv, pd) = (self.tikv_server.as_deref(), self.pd_server.as_deref());
            (binaries.tikv_server, binaries.pd_server) = servers(tikv, pd, Some(version))?;
            return Ok(Vec::new());
        }
        let mut missing = Vec::new();
        let named = [
            (&mut binaries.tikv_server, &self.tikv_server, "tikv-server"),
            (&mut binaries.pd_server, &self.pd_server, "pd-server"),
        ];
        for (planned, given, name) in named {
            match given {
                Some(given) => *planned = program(Some(given), name, &format!("--{name}"))?,
                None if is_on_path(planned, name) => {}
                None => {
                    missing
                        .push(format!("--{name} {}", shell_word(&planned.display().to_string())));
                }
            }
        }
        Ok(missing)
    }

    fn attached(&self, attach: &mut AttachConfig) -> Result<Missing, Failure> {
        let mut missing = Vec::new();
        let planned = attach.access.clone();
        if self.hosts.given().is_some() {
            (attach.kill_command, attach.start_command, attach.security) = (None, None, None);
        } else if matches!(planned, Access::Local | Access::Ssh(_)) {
            if self.pd.is_empty() {
                missing.push(format!("--pd {}", shell_word(&attach.pd.join(","))));
            } else {
                attach.pd.clone_from(&self.pd);
            }
            if let Access::Ssh(destinations) = planned
                && self.ssh.is_empty()
            {
                missing.push(format!("--ssh {}", shell_word(&destinations.join(","))));
            } else {
                attach.access = Access::by_ssh(&self.ssh);
            }
        } else if let Some((flag, value)) = planned.flags().first() {
            missing.push(format!("--{flag} {}", shell_word(value)));
        }
        let ssh = UserCommand::from(&self.ssh_command);
        let uses_ssh = !attach.access.is_local();
        if self.ssh_command == "ssh" && attach.ssh_command != ssh && uses_ssh {
            missing.push(with_flag("ssh-command", &attach.ssh_command));
        } else {
            attach.ssh_command = ssh;
        }
        for (planned, given, name) in [
            (&mut attach.kill_command, &self.kill_command, "kill-command"),
            (&mut attach.start_command, &self.start_command, "start-command"),
        ] {
            match (given, &planned) {
                (None, Some(command)) => missing.push(with_flag(name, command)),
                _ => *planned = given.clone().map(UserCommand::from),
            }
        }
        match (&self.ca, &self.cert, &self.key, &attach.security) {
            (Some(ca), Some(cert), Some(key), _) => {
                let (ca, cert, key) = (ca.clone(), cert.clone(), key.clone());
                attach.security = Some(SecurityConfig { ca, cert, key });
            }
            (None, None, None, None) => {}
            (None, None, None, Some(it)) => missing.push(format!(
                "--ca {} --cert {} --key {}",
                shell_word(&it.ca.display().to_string()),
                shell_word(&it.cert.display().to_string()),
                shell_word(&it.key.display().to_string())
            )),
            _ => {
                return Err(Failure::usage(
                    "TLS needs all three of --ca, --cert and --key: pass all of them, or none",
                ));
            }
        }
        self.hosts.apply(attach)?;
        attach.allow_faults = self.allow_faults;
        attach.allow_crash.clone_from(&self.allow_crash);
        attach.allow_mixed_apis = self.allow_mixed_apis;
        Ok(missing)
    }

    /// A command that the plan itself has is accepted, because the printed `replay` names it.
    fn refuse_unused_commands(&self, plan: &Plan) -> Result<(), Untested> {
        let TargetConfig::Attach(planned) = &plan.config.target else { return Ok(()) };
        let kills = plan.has_fault(|fault| fault.requires(Capability::Kill));
        let restart = self.kill_command.as_ref().and(Some("kill-command"));
        if let Some(flag) = restart.or(self.start_command.as_ref().and(Some("start-command")))
            && !kills
            && planned.kill_command.is_none()
        {
            return Err(Untested::new(flag, "no fault of the plan kills a store; omit it"));
        }
        let names_hosts = !self.ssh.is_empty() || self.hosts.given().is_some();
        let plans_ssh = !planned.access.is_local() || planned.ssh_command.reveal() != "ssh";
        if self.ssh_command != "ssh" && !names_hosts && !plans_ssh {
            return Err(Untested::new("ssh-command", "no host is reached by ssh; omit it"));
        }
        Ok(())
    }

    fn refuse_foreign_flags(&self, kind: &str) -> Result<(), Failure> {
        let given = [
            ("--tikv-server", self.tikv_server.is_some(), "binaries"),
            ("--pd-server", self.pd_server.is_some(), "binaries"),
            ("--upgrade-to", self.upgrade_to.is_some(), "binaries"),
            ("--version", self.version.is_some(), "binaries or playground"),
            ("--pd", !self.pd.is_empty(), "attach"),
            (self.hosts.given().unwrap_or_default(), self.hosts.given().is_some(), "attach"),
            ("--ssh", !self.ssh.is_empty(), "attach"),
            ("--ssh-command", self.ssh_command != "ssh", "attach"),
            ("--kill-command", self.kill_command.is_some(), "attach"),
            ("--start-command", self.start_command.is_some(), "attach"),
            ("--ca", self.ca.is_some(), "attach"),
            ("--cert", self.cert.is_some(), "attach"),
            ("--key", self.key.is_some(), "attach"),
            ("--allow-faults", self.allow_faults, "attach"),
            ("--allow-crash", !self.allow_crash.is_empty(), "attach"),
            ("--allow-mixed-apis", self.allow_mixed_apis, "attach"),
        ];
        match given
            .into_iter()
            .find(|(_, given, of)| *given && !of.split(" or ").any(|it| it == kind))
        {
            None => Ok(()),
            Some((flag, _, of)) => Err(Failure::usage(format!(
                "{flag} applies only to --target {of}, but this plan's target is {kind}"
            ))),
        }
    }
}

fn with_flag(name: &str, command: &UserCommand) -> String {
    format!("--{name} {}", shell_word(&command.to_string()))
}

fn is_on_path(planned: &Path, name: &str) -> bool {
    let real = |path: &Path| std::fs::canonicalize(path).ok();
    let on_path = on_path(name).and_then(|path| real(&path));
    on_path.is_some()
        && planned.file_name().is_some_and(|it| it == name)
        && real(planned) == on_path
}
