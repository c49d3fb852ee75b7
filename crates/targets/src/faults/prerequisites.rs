//! What some faults require of this machine, such as FUSE and control groups.
//!
//! In: this machine. Out: for each prerequisite, the faults that need it, and why it is missing and
//! how to get it. Each is tried as a run would use it, and nothing is left of that.

use crate::{
    UnderTestError,
    faults::{cgroups::hierarchy::Control, network, stopped_threads::StoppedThreads},
};
use nemesis::{Capability, Family, Fault, FaultSpec};
use nix::unistd::Pid;
use plan::config::{Config, DiskMode};
use std::process::{Command, Stdio};

/// The way to get FUSE.
const FUSE_ADVICE: &str = "run modprobe fuse and give this user access to /dev/fuse (in a \
                           container: --device /dev/fuse); non-root users also need user \
                           namespaces (sysctl kernel.unprivileged_userns_clone=1); without FUSE, \
                           root can still use either disk-full or slow-disk";
/// The way to get network namespaces.
const NAMESPACES_ADVICE: &str = "run as root, with the packages iproute2 and nftables";

/// Something that faults need of a machine.
#[derive(Debug)]
pub struct Prerequisite {
    /// Its name.
    pub name: &'static str,
    /// The faults or flags that need it.
    pub needed_by: String,
    /// The reason if it cannot be used, and the way to get it.
    pub missing: Option<String>,
}

/// Tries everything that some fault needs.
pub fn all() -> Vec<Prerequisite> {
    let names = |needs: fn(Fault) -> bool| {
        let kinds = FaultSpec::all().iter().filter(|it| needs(it.fault)).map(|it| it.name);
        kinds.collect::<Vec<_>>().join(", ")
    };
    let fuse = why_no_fuse().unwrap_or_else(|failure| Some(failure.to_string()));
    let namespaces = network::why_no_namespaces();
    vec![
        Prerequisite {
            name: "FUSE",
            needed_by: names(|it| it.family() == Family::Disk || it.requires(Capability::Mount)),
            missing: fuse.map(|why| format!("{why}; {FUSE_ADVICE}")),
        },
        Prerequisite {
            name: "freezer groups",
            needed_by: names(|kind| kind.requires(Capability::Freezer)),
            missing: Control::Freezer.place().err(),
        },
        Prerequisite {
            name: "memory groups",
            needed_by: names(|kind| kind.requires(Capability::Memory)),
            missing: Control::Memory.place().err(),
        },
        Prerequisite {
            name: "net namespaces",
            needed_by: "--network namespaces".into(),
            missing: namespaces.map(|why| format!("{why}; {NAMESPACES_ADVICE}")),
        },
        Prerequisite {
            name: "ptrace",
            needed_by: "stalls of threads".into(),
            missing: try_ptrace().err(),
        },
    ]
}

fn try_ptrace() -> Result<(), String> {
    let idle = Command::new("cat").stdin(Stdio::piped()).stdout(Stdio::null()).spawn();
    let mut idle = idle.map_err(|error| format!("not tried: cat cannot be started: {error}"))?;
    let result = StoppedThreads::try_on(Pid::from_raw(idle.id() as i32));
    let _ = (idle.kill(), idle.wait());
    result
}

/// Refuses faults of disks that this machine cannot have.
pub(crate) fn refuse_without_disks(config: &Config) -> Result<(), UnderTestError> {
    let mut named = config.nemesis.faults.iter().filter_map(|it| Fault::named(it));
    if let Some(fault) = named.find(|it| it.requires(Capability::Mount))
        && let Some(reason) = why_no_fuse()?
    {
        return Err(UnderTestError::MissingPrerequisite(format!(
            "{} cannot be used here, since it needs FUSE: {reason}; use another --nemesis",
            fault.name
        )));
    }
    mode_here(config).map(drop)
}

/// The disks for the faults of a configuration on this machine. Without FUSE root still has slow
/// disks or full ones, if no other fault of disks is named. Everything else is refused.
pub(crate) fn mode_here(config: &Config) -> Result<DiskMode, UnderTestError> {
    let mode = config.cluster.disk_faults;
    let is_needed = match mode {
        DiskMode::Off => false,
        DiskMode::Fuse | DiskMode::System => true,
        DiskMode::Auto => plan::names_disk_faults(&config.nemesis.faults),
    };
    if !is_needed || !config.target.is_started_here() {
        return Ok(mode);
    }
    let fills = plan::names_fault_requiring(&config.nemesis.faults, Capability::FullDisks);
    let why_not_full = || if fills { why_not_in_memory() } else { Ok(None) };
    if mode == DiskMode::System {
        // Control groups, for slow disks, are looked for with the others.
        return why_not_full()?.map_or(Ok(mode), |why| {
            Err(UnderTestError::MissingPrerequisite(format!(
                "disk-full cannot be used here: {why}; only root can mount a tmpfs"
            )))
        });
    }
    let Some(reason) = why_no_fuse()? else { return Ok(mode) };
    let named = config.nemesis.faults.iter().filter_map(|it| Fault::named(it));
    let all_need = |capability| {
        mode == DiskMode::Auto
            && named.clone().all(|it| it.family() != Family::Disk || it.requires(capability))
    };
    let is_left = all_need(Capability::FullDisks) && why_not_in_memory()?.is_none()
        || all_need(Capability::SlowDisks) && Control::Disk.place().is_ok();
    if is_left {
        return Ok(DiskMode::System);
    }
    Err(UnderTestError::MissingPrerequisite(format!(
        "disk faults cannot be used here, since they need FUSE: {reason}; use another --nemesis, \
         or jepsen-tikv simulate (as root, either disk-full or slow-disk may work without FUSE)"
    )))
}

/// The reason if no file system of the tester's can be mounted here.
fn why_no_fuse() -> Result<Option<String>, UnderTestError> {
    why_not_mounted(&[])
}

/// The reason if no small disk can be mounted here.
fn why_not_in_memory() -> Result<Option<String>, UnderTestError> {
    why_not_mounted(&["--in-memory"])
}

/// Lets a process of its own try a mount, which ends with it.
fn why_not_mounted(flags: &[&str]) -> Result<Option<String>, UnderTestError> {
    let directory = tempfile::tempdir().map_err(UnderTestError::Io)?;
    let mut this = crate::process::own_program::command();
    let probe = this.arg("internal-probe").arg(directory.path()).args(flags).output();
    let probe = probe.map_err(UnderTestError::System)?;
    let said = String::from_utf8_lossy(&probe.stderr);
    let reason = said.trim().trim_start_matches("jepsen-tikv: ").to_owned();
    Ok((!probe.status.success()).then_some(reason))
}
