//! Starts the tester's own program again, even if its file was replaced or deleted meanwhile.

use crate::process::ProcessIdentity;
use std::{
    ffi::{CString, OsStr},
    os::unix::{ffi::OsStrExt, process::CommandExt},
    path::PathBuf,
    process::Command,
};

/// The kernel's link to the build that this process runs.
pub const PATH: &str = "/proc/self/exe";

/// Returns a command that runs this build.
pub fn command() -> Command {
    let mut command = Command::new(PATH);
    command.arg0(installed_path());
    command
}

/// Identifies this process for a file or a message, without its arguments, which may be secret.
pub(crate) fn identity() -> Option<ProcessIdentity> {
    let mut own = ProcessIdentity::own()?;
    own.command.truncate(own.command.find(" -").unwrap_or(own.command.len()));
    Some(own)
}

/// Returns the path for process listings. Another build may be there by now.
pub fn installed_path() -> PathBuf {
    let path = std::env::current_exe().unwrap_or_else(|_| "jepsen-tikv".into());
    let bytes = path.as_os_str().as_bytes();
    OsStr::from_bytes(bytes.strip_suffix(b" (deleted)").unwrap_or(bytes)).into()
}

/// Names this process after its program if the kernel named it `exe`, after [`PATH`].
pub fn restore_name() {
    if nix::sys::prctl::get_name().is_ok_and(|name| name.as_bytes() == b"exe")
        && let Ok(name) = CString::new(installed_path().file_name().unwrap_or_default().as_bytes())
    {
        let _ = nix::sys::prctl::set_name(&name);
    }
}
