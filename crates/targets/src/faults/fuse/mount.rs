//! The mount: a process enters a mount namespace of its own, mounts there, and hands the descriptor
//! of the file system to the tester before it becomes the program.
//!
//! In: the directory, and a socket to the tester. Out: a mount that only this process and its
//! children see, which is gone when they are; nothing has to be unmounted. Without root the process
//! enters a user namespace too, in which it keeps its user and group.

use rustix::{
    fs::{Mode, OFlags},
    io::Errno,
    mount::{MountFlags, MountPropagationFlags, mount, mount_change},
    net::{
        RecvAncillaryBuffer, RecvAncillaryMessage, RecvFlags, SendAncillaryBuffer,
        SendAncillaryMessage, SendFlags, recvmsg, sendmsg,
    },
};
use std::{
    fs,
    io::{self, IoSlice, IoSliceMut},
    mem::MaybeUninit,
    os::fd::{AsFd, BorrowedFd, OwnedFd},
    path::Path,
};

const DEVICE: &str = "/dev/fuse";

/// Mounts over a directory, in a namespace of this process's own, and hands the descriptor to the
/// other end of `socket`. The process must have one thread and must not have opened the directory.
pub fn enter(directory: &Path, socket: BorrowedFd<'_>) -> io::Result<()> {
    let device = mount_over(directory)?;
    let descriptors = [device.as_fd()];
    let mut space = [MaybeUninit::uninit(); rustix::cmsg_space!(ScmRights(1))];
    let mut control = SendAncillaryBuffer::new(&mut space);
    control.push(SendAncillaryMessage::ScmRights(&descriptors));
    sendmsg(socket, &[IoSlice::new(b"d")], &mut control, SendFlags::NOSIGNAL)?;
    Ok(())
}

/// Receives the descriptor that [`enter`] sends, or fails if the process ended before.
pub(crate) fn receive(socket: BorrowedFd<'_>) -> io::Result<OwnedFd> {
    let mut space = [MaybeUninit::uninit(); rustix::cmsg_space!(ScmRights(1))];
    let mut control = RecvAncillaryBuffer::new(&mut space);
    let mut byte = [0];
    recvmsg(socket, &mut [IoSliceMut::new(&mut byte)], &mut control, RecvFlags::CMSG_CLOEXEC)?;
    let descriptor = control.drain().find_map(|message| match message {
        RecvAncillaryMessage::ScmRights(mut descriptors) => descriptors.next(),
        _ => None,
    });
    descriptor.ok_or_else(|| io::Error::other("the process exited before it mounted its disk"))
}

/// Returns an error that says why no file system can be mounted here. It changes this process, so
/// a process that does nothing else should ask.
pub fn probe(directory: &Path) -> io::Result<()> {
    mount_over(directory).map(drop)
}

fn mount_over(directory: &Path) -> io::Result<OwnedFd> {
    let said = |what: &'static str| move |error| io::Error::other(format!("{what}: {error}"));
    let (user, group) = (rustix::process::geteuid(), rustix::process::getegid());
    let namespace = "cannot create a mount namespace";
    let alone = nix::sched::CloneFlags::CLONE_NEWNS;
    if !user.is_root() || nix::sched::unshare(alone).is_err() {
        let both = alone | nix::sched::CloneFlags::CLONE_NEWUSER;
        nix::sched::unshare(both).map_err(|error| said(namespace)(error.into()))?;
        // A process may map its own user and group if it gives up setgroups.
        fs::write("/proc/self/setgroups", "deny").map_err(said(namespace))?;
        let (user, group) = (user.as_raw(), group.as_raw());
        fs::write("/proc/self/uid_map", format!("{user} {user} 1")).map_err(said(namespace))?;
        fs::write("/proc/self/gid_map", format!("{group} {group} 1")).map_err(said(namespace))?;
    }
    // Nothing that is mounted here may reach others.
    mount_change("/", MountPropagationFlags::PRIVATE | MountPropagationFlags::REC)
        .map_err(|error| said(namespace)(error.into()))?;
    // The kernel wants it opened by the namespace that mounts it.
    let device = rustix::fs::open(DEVICE, OFlags::RDWR | OFlags::CLOEXEC, Mode::empty());
    let device = device.map_err(|error| match error {
        Errno::NOENT | Errno::NODEV => io::Error::other(format!("{DEVICE} is missing")),
        error => io::Error::other(format!("{DEVICE} cannot be opened: {error}")),
    })?;
    let options = format!(
        "fd={},rootmode=40000,user_id={},group_id={},default_permissions",
        std::os::fd::AsRawFd::as_raw_fd(&device),
        user.as_raw(),
        group.as_raw()
    );
    let options = std::ffi::CString::new(options).map_err(io::Error::other)?;
    let flags = MountFlags::NOSUID | MountFlags::NODEV;
    mount("jepsen-tikv", directory, "fuse", flags, options.as_c_str())
        .map_err(|error| said("the FUSE mount failed")(error.into()))?;
    Ok(device)
}
