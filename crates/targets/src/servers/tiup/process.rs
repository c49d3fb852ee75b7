//! One running command of tiup, in a process group of its own.
//!
//! In: arguments, and files for the output. Out: a guard that stops the whole group when dropped.
//! tiup runs a component as its child and does not forward SIGINT to it, because a terminal sends
//! Ctrl-C to both. So signals go to the group. A playground's servers are in other groups: the
//! playground stops them, and the kernel kills them if it dies.

use crate::{
    UnderTestError,
    process::{ProcessIdentity, own_program, proxies},
    servers::core_share::CoreShare,
};
use nemesis::{ProcessState, polling::poll_until_blocking};
use nix::sys::signal::Signal;
use std::{
    ffi::OsStr,
    fs::File,
    os::unix::process::CommandExt,
    path::Path,
    process::{Child, ExitStatus, Stdio},
    time::Duration,
};

/// The signals that stop the group, each with the time that it gets to exit.
const SIGNALS: [(Signal, Duration); 2] =
    [(Signal::SIGINT, Duration::from_secs(30)), (Signal::SIGKILL, Duration::from_secs(5))];
const POLL: Duration = Duration::from_millis(20);

/// A running command of tiup.
#[derive(Debug)]
pub struct TiupProcess {
    child: Child,
    /// The leader of the group; `None` once the group is stopped.
    identity: Option<ProcessIdentity>,
}

impl TiupProcess {
    /// Starts tiup, which appends its output to these files. Its servers inherit the share.
    pub(crate) fn spawn(
        tiup: &Path,
        arguments: &[impl AsRef<OsStr>],
        share: Option<CoreShare>,
        stdout: &Path,
        stderr: &Path,
    ) -> Result<Self, UnderTestError> {
        let open =
            |path| File::options().create(true).append(true).open(path).map_err(UnderTestError::Io);
        let mut command = own_program::command();
        proxies::bypass(&mut command, &[]);
        if let Some(share) = share {
            share.apply(&mut command);
        }
        command.arg("internal-exec").arg(format!("--parent-pid={}", std::process::id()));
        command.arg("--").arg(tiup).args(arguments).process_group(0);
        command.stdin(Stdio::null()).stdout(open(stdout)?).stderr(open(stderr)?);
        let child = command.spawn().map_err(UnderTestError::Io)?;
        Ok(Self { identity: ProcessIdentity::of(child.id()), child })
    }

    /// The process of tiup, which leads the group.
    pub fn identity(&self) -> Option<ProcessIdentity> {
        self.identity.clone()
    }

    /// Waits for tiup itself to exit. Returns `None` if it still runs.
    pub fn wait(&mut self, within: Duration) -> Option<ExitStatus> {
        poll_until_blocking(within, POLL, || self.child.try_wait().ok().flatten())
    }

    /// Stops tiup and its component, also if only the component is left.
    pub fn stop(&mut self) {
        let Some(leader) = self.identity.take() else { return };
        for (signal, within) in SIGNALS {
            let group = leader.group();
            for process in &group {
                let signal = if crate::process::signals::is_ignored(process.pid, signal) {
                    Signal::SIGTERM
                } else {
                    signal
                };
                if let Err(error) = process.signal(signal) {
                    tracing::warn!(%error, %process, "cannot signal a tiup process");
                }
            }
            let runs = |process: &ProcessIdentity| process.state() != ProcessState::Gone;
            poll_until_blocking(within, POLL, || !group.iter().any(runs));
        }
        self.wait(Duration::ZERO);
    }
}

impl Drop for TiupProcess {
    fn drop(&mut self) {
        self.stop();
    }
}

/// The last line of an output that is not blank.
pub fn last_line(output: &str) -> String {
    output.lines().map(str::trim).rfind(|line| !line.is_empty()).unwrap_or("no output").to_owned()
}
