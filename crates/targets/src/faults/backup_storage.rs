//! The directory of a log backup, which faults make fail or hang.
//!
//! The stores know only a symbolic link. They resolve it for every file, so its target decides:
//!
//! | State | The link's target | A store's write |
//! |---|---|---|
//! | healthy | the directory | succeeds |
//! | failing | a plain file | fails with ENOTDIR |
//! | hung | a FUSE mount of the directory | waits, and then succeeds |
//!
//! The mount is in no namespace. It exists only as a descriptor of the tester, which the link names
//! under `/proc`, so it ends with the tester however that exits. A store in a user namespace of its
//! own may not follow such a link. It then gets an error, and the hang has no effect.

use crate::{faults::fuse::Disk, process::own_program};
use parking_lot::Mutex;
use rustix::fs::{Mode, OFlags};
use std::{
    fs, io,
    os::{
        fd::{AsFd, AsRawFd, OwnedFd},
        unix::{fs::symlink, net::UnixStream},
    },
    path::{Path, PathBuf},
    process::Stdio,
    sync::Arc,
    time::Duration,
};
use tempfile::TempDir;
use text::words::counted;

const MOUNTED_WITHIN: Duration = Duration::from_mins(1);

/// A temporary directory for a log backup. Dropping it ends a hang, and removes the files.
#[derive(Debug)]
pub struct BackupStorage {
    /// The mount of the current hang. Its lock also orders the changes of the link.
    hung: Mutex<Option<HungMount>>,
    link: PathBuf,
    files: PathBuf,
    root: TempDir,
}

impl BackupStorage {
    /// Creates an empty, healthy storage.
    pub fn new() -> io::Result<Self> {
        let root = tempfile::Builder::new().prefix("jepsen-tikv-backup-").tempdir()?;
        // A link in this path would lead out of the namespace in which the mount is made.
        let files = root.path().canonicalize()?.join("files");
        let link = files.with_file_name("storage");
        fs::create_dir(&files)?;
        symlink(&files, &link)?;
        Ok(Self { hung: Mutex::default(), link, files, root })
    }

    /// The path that the stores are given.
    pub fn link(&self) -> &Path {
        &self.link
    }

    /// The directory itself, which no fault affects.
    pub fn files(&self) -> &Path {
        &self.files
    }

    /// Fails every new file until [`Self::restore`].
    pub fn fail(&self) -> io::Result<()> {
        let _changing = self.hung.lock();
        let plain_file = self.root.path().join("no-directory");
        fs::write(&plain_file, "")?;
        self.point_at(&plain_file)
    }

    /// Blocks every new file until [`Self::restore`].
    pub fn hang(&self) -> io::Result<()> {
        let mut hung = self.hung.lock();
        let mount = match hung.take() {
            Some(mount) => mount,
            None => HungMount::of(&self.files, self.root.path())?,
        };
        self.point_at(&hung.insert(mount).path())
    }

    /// Heals it. Returns the I/O that a hang has blocked, in words, if there was any.
    pub fn restore(&self) -> io::Result<Option<String>> {
        let mut hung = self.hung.lock();
        self.point_at(&self.files)?;
        let blocked = hung.take().map_or(0, |mount| mount.disk.counts().hung);
        Ok((blocked > 0).then(|| format!("{} waited", counted(blocked, "operation"))))
    }

    /// Replaces the link in one step, so that no store finds it missing and creates a directory.
    fn point_at(&self, target: &Path) -> io::Result<()> {
        let next = self.link.with_extension("next");
        symlink(target, &next)?;
        fs::rename(&next, &self.link)
    }
}

/// A mount that blocks all I/O until it is dropped. Its open files then go on working.
///
/// Each hang has a new one, because the kernel caches names while files change beneath the mount.
#[derive(Debug)]
struct HungMount {
    disk: Arc<Disk>,
    root: OwnedFd,
}

impl HungMount {
    fn of(files: &Path, scratch: &Path) -> io::Result<Self> {
        let disk = Disk::new(files, &tempfile::tempdir_in(scratch)?.keep())?;
        let (ours, theirs) = UnixStream::pair()?;
        ours.set_read_timeout(Some(MOUNTED_WITHIN))?;
        // The helper mounts in a namespace of its own, and then waits for input.
        let mut helper = own_program::command()
            .args(["internal-exec", &format!("--parent-pid={}", std::process::id()), "--disk"])
            .arg(files)
            .args(["--called", "cat", "--", "cat"])
            .stdin(OwnedFd::from(theirs))
            .stdout(Stdio::null())
            .spawn()?;
        let mounted = format!("/proc/{}/root", helper.id());
        let mounted = Path::new(&mounted).join(files.strip_prefix("/").unwrap_or(files));
        let root = disk.serve(ours.as_fd()).and_then(|()| {
            Ok(rustix::fs::open(&mounted, OFlags::PATH | OFlags::CLOEXEC, Mode::empty())?)
        });
        let _ = (helper.kill(), helper.wait());
        let root = root?;
        disk.change(|condition| condition.hung = true);
        Ok(Self { disk, root })
    }

    /// The path by which other processes reach it.
    fn path(&self) -> PathBuf {
        format!("/proc/{}/fd/{}", std::process::id(), self.root.as_raw_fd()).into()
    }
}

impl Drop for HungMount {
    fn drop(&mut self) {
        self.disk.change(|condition| condition.hung = false);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_failing_storage_takes_no_file_and_keeps_the_earlier_ones() {
        let storage = BackupStorage::new().expect("a directory");
        let upload = |name: &str| {
            fs::create_dir_all(storage.link().join("v1"))?;
            fs::write(storage.link().join("v1").join(name), name)
        };
        upload("before").expect("healthy");
        storage.fail().expect("a link");
        assert_eq!(upload("during").expect_err("failing").kind(), io::ErrorKind::NotADirectory);
        assert!(storage.files().join("v1/before").exists());
        assert_eq!(storage.restore().expect("a link"), None);
        upload("after").expect("healthy");
        assert_eq!(fs::read_dir(storage.files().join("v1")).expect("readable").count(), 2);

        let root = storage.root.path().to_owned();
        drop(storage);
        assert!(!root.exists());
    }
}
