//! The clocks of a real store, altered by the library of `preload.c`.
//!
//! In: an offset for the wall clock and a rate and pauses for `CLOCK_MONOTONIC_RAW`. Out: what the
//! store was seen to read. The library and its control memory are anonymous files that the store
//! inherits, so they work with `noexec` mounts and in user namespaces, and leave nothing behind.

#[cfg(test)]
mod tests;

use super::{ProcessClocks, control::Control, orders::Seen};
use crate::{UnderTestError, blocking, process::ProcessIdentity};
use cluster::process_clock::Bend;
use nemesis::{Capability, ProcessState, polling::poll_until_blocking};
use plan::config::{Config, TargetConfig};
use rustix::fs::{MemfdFlags, SealFlags, fcntl_add_seals, memfd_create};
use std::{
    fs::File,
    io::{self, Write},
    os::fd::{AsRawFd, OwnedFd},
    path::{Path, PathBuf},
    process::Stdio,
    sync::{Arc, OnceLock},
    time::Duration,
};

const LIBRARY: &[u8] = include_bytes!(concat!(env!("OUT_DIR"), "/clocks.so"));
/// The longest wait for a store to read its wall clock. TiKV reads it every 100 ms.
const READ_WITHIN: Duration = Duration::from_secs(10);
const POLL: Duration = Duration::from_millis(20);
/// The longest wait for a program to print its version.
const STARTS_WITHIN: Duration = Duration::from_mins(1);

/// The means to start one program with the library preloaded.
#[derive(Debug)]
pub struct Preloaded {
    library: PathBuf,
    control: Arc<Control>,
    inherited: OwnedFd,
}

/// The clocks of a process that was started with the library.
#[derive(Debug)]
pub struct StoreClocks {
    control: Arc<Control>,
    wall_offset_ms: i64,
    process: ProcessIdentity,
    read_within: Duration,
}

/// Rejects clock faults if a tikv-server does not load the library.
pub fn refuse_without_library(config: &Config) -> Result<(), UnderTestError> {
    let TargetConfig::Binaries(programs) = &config.target else { return Ok(()) };
    let is_named = plan::names_fault_requiring(&config.nemesis.faults, Capability::Clocks);
    if !is_named && !config.cluster.wall_clocks {
        return Ok(());
    }
    for program in std::iter::once(&programs.tikv_server).chain(&programs.upgrade_to) {
        if ignores_library(&crate::process::programs::resolve(program)?)? {
            return Err(UnderTestError::MissingPrerequisite(format!(
                "clock faults cannot be used here: {} does not load the tester's library; use a \
                 dynamically linked build without setuid or file capabilities, or another --nemesis",
                program.display()
            )));
        }
    }
    Ok(())
}

/// Returns true if `program --version` succeeds without loading the library. Other failures are
/// reported when the cluster starts.
fn ignores_library(program: &Path) -> Result<bool, UnderTestError> {
    let preloaded = Preloaded::new()?;
    let words = preloaded.command();
    let status = blocking(async {
        let mut command = tokio::process::Command::new(&words[0]);
        command.args(&words[1..]).arg(program).arg("--version").kill_on_drop(true);
        command.stdin(Stdio::null()).stdout(Stdio::null()).stderr(Stdio::null());
        tokio::time::timeout(STARTS_WITHIN, command.status()).await.ok()?.ok()
    });
    let is_loaded = preloaded.control.is_loaded().map_err(UnderTestError::System)?;
    Ok(status.is_some_and(|it| it.success()) && !is_loaded)
}

/// Returns a path of the library that is valid in this process and its children.
pub(super) fn library_path() -> io::Result<PathBuf> {
    static FILE: OnceLock<File> = OnceLock::new();
    let file = if let Some(file) = FILE.get() {
        file
    } else {
        let mut file = File::from(memfd_create("clocks.so", MemfdFlags::ALLOW_SEALING)?);
        file.write_all(LIBRARY)?;
        fcntl_add_seals(&file, SealFlags::WRITE | SealFlags::SHRINK | SealFlags::GROW)?;
        FILE.get_or_init(|| file)
    };
    Ok(format!("/proc/self/fd/{}", file.as_raw_fd()).into())
}

impl Preloaded {
    /// Prepares a start with correct clocks.
    pub fn new() -> Result<Self, UnderTestError> {
        let library = library_path().map_err(UnderTestError::System)?;
        let control = Arc::new(Control::new().map_err(UnderTestError::System)?);
        let inherited = control.inheritable().map_err(UnderTestError::System)?;
        Ok(Self { library, control, inherited })
    }

    /// The words to put before the program's command line. They are valid while `self` exists.
    #[expect(clippy::disallowed_methods, reason = "the program keeps what it would inherit")]
    pub fn command(&self) -> Vec<String> {
        let others = std::env::var("LD_PRELOAD").map_or_default(|it| format!(":{it}"));
        vec![
            "/usr/bin/env".into(),
            format!("LD_PRELOAD={}{others}", self.library.display()),
            format!("JEPSEN_CLOCK_FD={}", self.inherited.as_raw_fd()),
        ]
    }

    /// Alters the clocks without waiting for the program, which need not have started.
    pub fn set(&self, clock: Bend) -> io::Result<()> {
        self.control.set(clock)
    }

    /// The clocks of the started program.
    pub fn clock(&self, process: ProcessIdentity) -> StoreClocks {
        let control = Arc::clone(&self.control);
        StoreClocks { control, wall_offset_ms: 0, process, read_within: READ_WITHIN }
    }
}

impl StoreClocks {
    fn set(&mut self, clock: Bend) -> io::Result<Option<Seen>> {
        self.control.set(clock)?;
        let before_ms = std::mem::replace(&mut self.wall_offset_ms, clock.wall_offset_ms);
        let look = || match self.control.was_read() {
            // A pause does not end the wait, because `cpu-pressure` consists of short ones.
            Ok(false) if self.process.state() != ProcessState::Gone => None,
            was_read => Some(was_read),
        };
        if !poll_until_blocking(self.read_within, POLL, look).unwrap_or(Ok(false))? {
            return Ok(None);
        }
        Ok(Some(Seen {
            lead_us: self.control.lead_ms()?.saturating_mul(1_000),
            wall_off_before_us: before_ms.saturating_mul(1_000),
            wall_off_us: clock.wall_offset_ms.saturating_mul(1_000),
            doubt_us: 0,
        }))
    }
}

impl ProcessClocks for StoreClocks {
    fn bend(&mut self, clock: Bend) -> Result<Option<Seen>, String> {
        self.set(clock).map_err(|error| format!("{}: {error}", self.process))
    }

    fn subtract_pause(&self, length: Duration) -> Result<(), String> {
        if self.process.state() != ProcessState::Paused {
            return Err(format!("{} is not paused", self.process));
        }
        self.control.subtract_pause(length).map_err(|error| format!("{}: {error}", self.process))
    }

    fn has_missed_pause(&self) -> bool {
        self.control.has_missed_pause().unwrap_or(false)
    }
}
