//! The backing directory, and the undoing of unsynced changes at a power failure.
//!
//! In: every change of a file or a name, and every sync. Out: the directory as a disk would have it
//! after a power failure. It knows neither FUSE nor processes. The model (argued in README.md):
//! - a synced file keeps its bytes and its size, whatever happens later;
//! - a sync of any file or directory makes all earlier changes of names durable, since ext4 and xfs
//!   have one journal with an order;
//! - of all that is left, in the order in which it was done, a beginning may survive. The first
//!   write that does not may survive in part, up to a sector's bound.

use rand::{Rng, RngExt};
use rustix::fs::{FallocateFlags, RenameFlags};
use std::{
    collections::{BTreeMap, VecDeque},
    fs::{self, File},
    io,
    os::unix::fs::{FileExt, MetadataExt},
    path::{Path, PathBuf},
    sync::Arc,
};

/// The bytes that a disk writes whole or not at all.
const SECTOR: u64 = 512;
/// The edits of a file that are remembered; the system is taken to have written older ones back.
const EDITS_MAX: usize = 16_384;
/// The replaced bytes of a file that are remembered.
const OLD_BYTES_MAX: usize = 32 << 20;
/// The files with unsynced edits that are remembered, each with an open descriptor.
const FILES_MAX: usize = 512;

/// A file's inode number in the backing directory.
pub(crate) type Inode = u64;

/// A change of a file's bytes or size.
#[derive(Debug)]
struct Edit {
    number: u64,
    offset: u64,
    /// The bytes written; 0 = only the size changed.
    length: u64,
    /// The bytes that it replaced or cut off, from `offset` on.
    old: Vec<u8>,
    size_before: u64,
}

/// A change of names.
#[derive(Debug)]
enum Change {
    /// A file, directory or link got this name.
    Made(PathBuf),
    /// A name is gone; what it named lies in the grave.
    Gone { path: PathBuf, grave: PathBuf },
    /// A name was changed; what it replaced lies in the grave.
    Moved { from: PathBuf, to: PathBuf, over: Option<PathBuf> },
    /// Two names changed places.
    Swapped(PathBuf, PathBuf),
}

/// A file with unsynced edits. It is held open: it may have lost its name.
#[derive(Debug)]
struct Pending {
    file: Arc<File>,
    edits: VecDeque<Edit>,
    old_bytes: usize,
}

/// The losses of a power failure.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct Lost {
    /// The number of writes and changes of size.
    pub writes: u64,
    /// The number of bytes written by them.
    pub bytes: u64,
    /// The number of changes of names.
    pub names: u64,
    /// True if a part of one write was kept.
    pub(crate) torn: bool,
}

impl Lost {
    /// The sum of both.
    #[must_use]
    pub fn and(self, other: Self) -> Self {
        Self {
            writes: self.writes + other.writes,
            bytes: self.bytes + other.bytes,
            names: self.names + other.names,
            torn: self.torn || other.torn,
        }
    }
}

/// A backing directory.
#[derive(Debug)]
pub(crate) struct Backing {
    /// The folder for files that lost their names, on the same file system.
    graves: PathBuf,
    buried: u64,
    /// The graves of each file.
    buried_of: BTreeMap<Inode, u64>,
    /// The number of the next change.
    next: u64,
    names: VecDeque<(u64, Change)>,
    files: BTreeMap<Inode, Pending>,
}

impl Backing {
    /// Takes an empty or new folder for graves.
    pub(crate) fn new(graves: PathBuf) -> io::Result<Self> {
        if graves.exists() {
            fs::remove_dir_all(&graves)?;
        }
        fs::create_dir_all(&graves)?;
        Ok(Self {
            graves,
            buried: 0,
            buried_of: BTreeMap::new(),
            next: 1,
            names: VecDeque::new(),
            files: BTreeMap::new(),
        })
    }

    fn number(&mut self) -> u64 {
        self.next += 1;
        self.next - 1
    }

    /// Writes bytes at an offset.
    pub(crate) fn write(&mut self, file: &Arc<File>, bytes: &[u8], offset: u64) -> io::Result<()> {
        let end = offset + bytes.len() as u64;
        self.edit(file, (offset, end), bytes.len() as u64)?;
        file.write_all_at(bytes, offset)
    }

    /// Cuts a file, or extends it with zeros.
    pub(crate) fn set_len(&mut self, file: &Arc<File>, to: u64) -> io::Result<()> {
        self.edit(file, (to, u64::MAX), 0)?;
        file.set_len(to)
    }

    /// Reserves or empties space.
    pub(crate) fn allocate(
        &mut self,
        file: &Arc<File>,
        mode: FallocateFlags,
        (offset, length): (u64, u64),
    ) -> io::Result<()> {
        let known =
            FallocateFlags::KEEP_SIZE | FallocateFlags::PUNCH_HOLE | FallocateFlags::ZERO_RANGE;
        if !known.contains(mode) {
            return Err(io::ErrorKind::Unsupported.into());
        }
        let empties = mode.intersects(FallocateFlags::PUNCH_HOLE | FallocateFlags::ZERO_RANGE);
        let end = if empties { offset + length } else { offset };
        self.edit(file, (offset, end), 0)?;
        Ok(rustix::fs::fallocate(file, mode, offset, length)?)
    }

    /// Remembers the bytes of a range that are about to be replaced.
    fn edit(&mut self, file: &Arc<File>, (from, to): (u64, u64), length: u64) -> io::Result<()> {
        let known = file.metadata()?;
        let (inode, size_before) = (known.ino(), known.len());
        let mut old = vec![0; to.min(size_before).saturating_sub(from) as usize];
        file.read_exact_at(&mut old, from)?;
        let number = self.number();
        let pending = self.files.entry(inode).or_insert_with(|| Pending {
            file: Arc::clone(file),
            edits: VecDeque::new(),
            old_bytes: 0,
        });
        pending.old_bytes += old.len();
        pending.edits.push_back(Edit { number, offset: from, length, old, size_before });
        // The system writes back by itself after a while, the oldest first.
        while pending.edits.len() > EDITS_MAX || pending.old_bytes > OLD_BYTES_MAX {
            let Some(edit) = pending.edits.pop_front() else { break };
            pending.old_bytes -= edit.old.len();
        }
        if self.files.len() > FILES_MAX {
            let first = |it: &Pending| it.edits.front().map_or(0, |edit| edit.number);
            let oldest = self.files.iter().min_by_key(|(_, it)| first(it)).map(|(inode, _)| *inode);
            oldest.and_then(|inode| self.files.remove(&inode));
        }
        Ok(())
    }

    /// Notes that a name was made.
    pub(crate) fn made(&mut self, path: PathBuf) {
        let number = self.number();
        self.names.push_back((number, Change::Made(path)));
    }

    /// Removes a name. Returns where the file is now.
    pub(crate) fn remove(&mut self, path: PathBuf) -> io::Result<PathBuf> {
        let grave = self.bury(&path)?;
        let number = self.number();
        self.names.push_back((number, Change::Gone { path, grave: grave.clone() }));
        Ok(grave)
    }

    fn bury(&mut self, path: &Path) -> io::Result<PathBuf> {
        self.buried += 1;
        let grave = self.graves.join(self.buried.to_string());
        let inode = path.symlink_metadata()?.ino();
        fs::rename(path, &grave)?;
        *self.buried_of.entry(inode).or_default() += 1;
        Ok(grave)
    }

    /// The names of a file that its process knows.
    pub(crate) fn links(&self, known: &fs::Metadata) -> u64 {
        let buried = self.buried_of.get(&known.ino()).copied().unwrap_or_default();
        known.nlink().saturating_sub(buried)
    }

    /// Changes a name. Returns where the file is now that it replaced.
    pub(crate) fn rename(
        &mut self,
        from: PathBuf,
        to: PathBuf,
        flags: RenameFlags,
    ) -> io::Result<Option<PathBuf>> {
        let cwd = rustix::fs::CWD;
        if flags.contains(RenameFlags::EXCHANGE) {
            rustix::fs::renameat_with(cwd, &from, cwd, &to, flags)?;
            let number = self.number();
            self.names.push_back((number, Change::Swapped(from, to)));
            return Ok(None);
        }
        let replaced = to.symlink_metadata().ok();
        if replaced.is_some() && flags.contains(RenameFlags::NOREPLACE) {
            return Err(io::ErrorKind::AlreadyExists.into());
        }
        let known = from.symlink_metadata()?;
        if let Some(replaced) = &replaced {
            if replaced.ino() == known.ino() {
                return Ok(None);
            }
            match (known.is_dir(), replaced.is_dir()) {
                (true, false) => return Err(io::ErrorKind::NotADirectory.into()),
                (false, true) => return Err(io::ErrorKind::IsADirectory.into()),
                (true, true) if fs::read_dir(&to)?.next().is_some() => {
                    return Err(io::ErrorKind::DirectoryNotEmpty.into());
                }
                _ => {}
            }
        }
        let over = replaced.map(|_| self.bury(&to)).transpose()?;
        fs::rename(&from, &to)?;
        let number = self.number();
        self.names.push_back((number, Change::Moved { from, to, over: over.clone() }));
        Ok(over)
    }

    /// The number below which all changes are done now.
    pub(crate) fn mark(&self) -> u64 {
        self.next
    }

    /// Notes that a file, or only names, are on the disk as they were at a mark.
    pub(crate) fn synced(&mut self, inode: Option<Inode>, mark: u64) {
        if let Some(pending) = inode.and_then(|inode| self.files.get_mut(&inode)) {
            while pending.edits.front().is_some_and(|edit| edit.number < mark) {
                let edit = pending.edits.pop_front();
                pending.old_bytes -= edit.map_or(0, |edit| edit.old.len());
            }
            if pending.edits.is_empty() {
                inode.and_then(|inode| self.files.remove(&inode));
            }
        }
        while self.names.front().is_some_and(|(number, _)| *number < mark) {
            let change = self.names.pop_front().map(|(_, change)| change);
            if let Some(Change::Gone { grave, .. } | Change::Moved { over: Some(grave), .. }) =
                change
            {
                self.forget(&grave);
            }
        }
    }

    /// Deletes what nobody can name any more.
    fn forget(&mut self, grave: &Path) {
        let Ok(known) = grave.symlink_metadata() else { return };
        if let Some(buried) = self.buried_of.get_mut(&known.ino()) {
            *buried -= 1;
            if *buried == 0 {
                self.buried_of.remove(&known.ino());
            }
        }
        if known.is_dir() {
            let _ = fs::remove_dir(grave);
            return;
        }
        if known.nlink() == 1 {
            self.files.remove(&known.ino());
        }
        let _ = fs::remove_file(grave);
    }

    /// Removes the graves. Nothing is undone afterwards.
    pub(crate) fn close(&mut self) {
        self.files.clear();
        self.names.clear();
        let _ = fs::remove_dir_all(&self.graves);
    }

    /// Undoes what was not synced, as a power failure does, down to a point drawn by chance; in
    /// half of all cases all of it.
    pub(crate) fn lose(&mut self, random: &mut impl Rng) -> io::Result<Lost> {
        let of_files = self.files.values().flat_map(|it| it.edits.iter().map(|edit| edit.number));
        let mut numbers: Vec<u64> =
            of_files.chain(self.names.iter().map(|(number, _)| *number)).collect();
        numbers.sort_unstable();
        let kept = if random.random_bool(0.5) { 0 } else { random.random_range(0..=numbers.len()) };
        let mut lost = Lost::default();
        let first = numbers.get(kept).copied().unwrap_or(u64::MAX);
        // The newest first: each finds the state that it left.
        for number in numbers.into_iter().skip(kept).rev() {
            if self.names.back().is_some_and(|(last, _)| *last == number) {
                if let Some((_, change)) = self.names.pop_back() {
                    undo(change)?;
                    lost.names += 1;
                }
                continue;
            }
            let is_its = |it: &&mut Pending| it.edits.back().is_some_and(|it| it.number == number);
            let Some(pending) = self.files.values_mut().find(is_its) else { continue };
            let Some(edit) = pending.edits.pop_back() else { continue };
            let torn = number == first && edit.length > 0 && random.random_bool(0.5);
            let part = if torn { random.random_range(0..edit.length) } else { 0 };
            // A write stays up to a sector's bound; nothing, if it does not reach the first.
            let bound = (edit.offset + part) / SECTOR * SECTOR;
            let part = bound.saturating_sub(edit.offset);
            edit.undo(&pending.file, part)?;
            lost.torn |= part > 0;
            lost.writes += 1;
            lost.bytes += edit.length - part;
        }
        // All that remains is on the disk.
        self.files.clear();
        self.synced(None, u64::MAX);
        self.buried_of.clear();
        Ok(lost)
    }
}

impl Drop for Backing {
    fn drop(&mut self) {
        self.close();
    }
}

impl Edit {
    /// Undoes the edit but for its first bytes.
    fn undo(&self, file: &File, kept: u64) -> io::Result<()> {
        let size =
            if kept > 0 { self.size_before.max(self.offset + kept) } else { self.size_before };
        file.set_len(size)?;
        let from = (kept as usize).min(self.old.len());
        file.write_all_at(&self.old[from..], self.offset + from as u64)
    }
}

fn undo(change: Change) -> io::Result<()> {
    match change {
        Change::Made(path) if path.symlink_metadata()?.is_dir() => fs::remove_dir(path),
        Change::Made(path) => fs::remove_file(path),
        Change::Gone { path, grave } => fs::rename(grave, path),
        Change::Moved { from, to, over } => {
            fs::rename(&to, from)?;
            over.map_or(Ok(()), |grave| fs::rename(grave, to))
        }
        Change::Swapped(one, other) => {
            let cwd = rustix::fs::CWD;
            Ok(rustix::fs::renameat_with(cwd, &one, cwd, &other, RenameFlags::EXCHANGE)?)
        }
    }
}

#[cfg(test)]
mod tests;
