//! What tests of the long tier need from the machine. Each function fails the test at once, with
//! the reason, if its requirement is not met.

use crate::place::Place;
use std::process::Command;

/// Requires root with the right to mount file systems.
#[track_caller]
pub fn root() {
    assert!(nix::unistd::geteuid().is_root(), "this test needs root");
    let mount = ["-m", "mount", "-t", "tmpfs", "none", "/mnt"];
    let output = Command::new("unshare").args(mount).output().expect("this test needs unshare");
    assert!(output.status.success(), "this test needs to mount a tmpfs: {output:?}");
}

/// Requires that the tester can mount its FUSE file system.
#[track_caller]
pub fn fuse() {
    let empty = tempfile::tempdir().expect("a directory");
    let (code, output) = Place::new().run(&format!("internal-probe {}", empty.path().display()));
    assert_eq!(code, Some(0), "this test needs FUSE: {output}");
}

/// Requires that this machine supports a run with these flags.
#[track_caller]
pub fn support_for(flags: &str) {
    // The tester rejects what it cannot do before it starts a server, and these exit at once.
    let target = "--target binaries --tikv-server /bin/false --pd-server /bin/false";
    let (code, output) = Place::new().run(&format!("test {target} --time 1 {flags}"));
    assert_eq!(code, Some(74), "this test needs {flags}: {output}");
}
