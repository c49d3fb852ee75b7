//! The nodes of a mounted disk: their paths, attributes and open files.
//!
//! In: a node, or a name in one. Out: what the kernel asks about it, read from the backing
//! directory. Does not know the disk's condition.

use crate::faults::fuse::{Handle, State};
use fuser::{Errno, FileAttr, FileType, INodeNo};
use rustix::fs::OFlags;
use std::{
    ffi::OsStr,
    fs::{self, File, Metadata},
    os::unix::fs::MetadataExt,
    path::{Path, PathBuf},
    sync::Arc,
    time::{Duration, SystemTime},
};

/// An answer to the kernel.
pub(crate) type Answer<T> = Result<T, Errno>;

impl State {
    /// The path of a node.
    pub(crate) fn path(&self, node: INodeNo) -> Answer<&Path> {
        self.nodes.path(node.0).ok_or(Errno::ESTALE)
    }

    /// The path of a name in a folder.
    pub(crate) fn child(&self, parent: INodeNo, name: &OsStr) -> Answer<PathBuf> {
        Ok(self.path(parent)?.join(name))
    }

    /// The attributes of a node, whose file may have lost its name but be open.
    pub(crate) fn known(&self, node: INodeNo) -> Answer<FileAttr> {
        let inode = self.nodes.inode(node.0);
        let known = match self.path(node)?.symlink_metadata() {
            Ok(known) if known.ino() == inode || inode == 0 => known,
            _ => self.opened(node).ok_or(Errno::ESTALE)?.metadata()?,
        };
        Ok(attributes((node.0, self.backing.links(&known)), &known))
    }

    /// An open file of a node.
    pub(crate) fn opened(&self, node: INodeNo) -> Option<Arc<File>> {
        let wanted = self.nodes.inode(node.0);
        self.handles.values().find_map(|handle| match handle {
            Handle::File { file, inode, .. } if *inode == wanted => Some(Arc::clone(file)),
            _ => None,
        })
    }

    /// Counts a lookup, and returns the attributes.
    pub(crate) fn entry(&mut self, path: &Path) -> Answer<FileAttr> {
        let known = path.symlink_metadata()?;
        let node = self.nodes.look_up(known.ino(), path);
        Ok(attributes((node, self.backing.links(&known)), &known))
    }

    /// Opens a file, and returns its handle.
    pub(crate) fn open(&mut self, path: &Path, flags: i32) -> Answer<u64> {
        let flags = OFlags::from_bits_truncate(flags as u32);
        // Replaced bytes must be read before they are written.
        let file = File::options().read(true).write(true).open(path);
        let file = match file {
            Err(_) if !flags.intersects(OFlags::WRONLY | OFlags::RDWR) => File::open(path)?,
            opened => opened?,
        };
        let inode = file.metadata()?.ino();
        let synced = flags.intersects(OFlags::SYNC | OFlags::DSYNC);
        Ok(self.keep(Handle::File { file: Arc::new(file), inode, synced }))
    }

    /// Keeps an open file or folder, and returns its handle.
    pub(crate) fn keep(&mut self, handle: Handle) -> u64 {
        self.last_handle += 1;
        self.handles.insert(self.last_handle, handle);
        self.last_handle
    }

    /// Removes a name.
    pub(crate) fn remove(&mut self, path: &Path) -> Answer<()> {
        let known = path.symlink_metadata()?;
        let last = known.is_dir() || self.backing.links(&known) == 1;
        let grave = self.backing.remove(path.to_owned())?;
        self.nodes.removed(path, &grave, last);
        Ok(())
    }
}

/// The kind of a file, as FUSE names it.
pub(crate) fn kind(of: fs::FileType) -> FileType {
    FileType::from_std(of).unwrap_or(FileType::RegularFile)
}

fn attributes((node, links): (u64, u64), known: &Metadata) -> FileAttr {
    let time = |seconds: i64, nanoseconds: i64| {
        let (whole, part) = (seconds.unsigned_abs(), nanoseconds as u64);
        let whole = Duration::from_secs(whole);
        let time = if seconds < 0 {
            SystemTime::UNIX_EPOCH.checked_sub(whole)
        } else {
            SystemTime::UNIX_EPOCH.checked_add(whole)
        };
        time.unwrap_or(SystemTime::UNIX_EPOCH) + Duration::from_nanos(part)
    };
    FileAttr {
        ino: INodeNo(node),
        size: known.len(),
        blocks: known.blocks(),
        atime: time(known.atime(), known.atime_nsec()),
        mtime: time(known.mtime(), known.mtime_nsec()),
        ctime: time(known.ctime(), known.ctime_nsec()),
        crtime: SystemTime::UNIX_EPOCH,
        kind: kind(known.file_type()),
        perm: (known.mode() & 0o7777) as u16,
        nlink: links as u32,
        uid: known.uid(),
        gid: known.gid(),
        rdev: 0,
        blksize: known.blksize() as u32,
        flags: 0,
    }
}
