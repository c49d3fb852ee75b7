//! The kernel's requests, answered from the backing directory.
//!
//! In: FUSE requests of one mount. Out: answers, after the disk's condition had its say. The kernel
//! caches reads and names, since nobody else changes the files; it hands over each write before the
//! program's call returns, since its write-back cache is off.

use crate::faults::fuse::{
    Disk, DiskOperation, Handle, State,
    entries::{Answer, kind},
};
use fuser::{
    Errno, FileHandle, FileType, Filesystem, FopenFlags, Generation, INodeNo, InitFlags,
    KernelConfig, LockOwner, Mode, OpenFlags, Owner, RenameFlags, ReplyAttr, ReplyCreate,
    ReplyData, ReplyDirectory, ReplyEmpty, ReplyEntry, ReplyOpen, ReplyStatfs, ReplyWrite, Request,
    SecurityContext, SetAttr, TimeOrNow, WriteFlags,
};
use parking_lot::MutexGuard;
use rustix::fs::FallocateFlags;
use std::{
    ffi::{OsStr, OsString},
    fs::{self, File, FileTimes, OpenOptions, Permissions},
    io,
    os::unix::fs::{DirBuilderExt, FileExt, MetadataExt, OpenOptionsExt, PermissionsExt},
    path::Path,
    sync::Arc,
    time::{Duration, Instant, SystemTime},
};

/// The time for which the kernel may remember names and attributes: nobody else changes them.
const REMEMBERED: Duration = Duration::from_hours(24);
/// The bytes of one write.
const WRITE_BYTES_MAX: u32 = 1 << 20;

/// An entry of a directory.
#[derive(Debug)]
pub(crate) struct Entry {
    name: OsString,
    inode: u64,
    kind: FileType,
}

/// A disk as one mount sees it.
#[derive(Debug)]
pub(crate) struct Mounted {
    pub(crate) disk: Arc<Disk>,
    pub(crate) id: u64,
}

impl Mounted {
    /// Waits for its turn, and fails if the disk's condition says so.
    fn enter(&self, operation: DiskOperation) -> Answer<MutexGuard<'_, State>> {
        let mut state = self.current()?;
        if state.condition.hung {
            state.counts.hung += 1;
            while state.condition.hung {
                self.disk.changed.wait(&mut state);
                if state.off || state.mount != self.id {
                    return Err(Errno::EIO);
                }
            }
        }
        match state.condition.error_of(operation) {
            None => Ok(state),
            Some(error) if error == rustix::io::Errno::NOSPC => {
                state.counts.refused += 1;
                Err(Errno::ENOSPC)
            }
            Some(_) => {
                state.counts.failed += 1;
                if state.condition.failing.is_some_and(|failing| failing.once) {
                    state.condition.failing = None;
                    state.ill.1 = Some(Instant::now());
                }
                Err(Errno::EIO)
            }
        }
    }

    /// The state, if the process of this mount has its disk.
    fn current(&self) -> Answer<MutexGuard<'_, State>> {
        let state = self.disk.state();
        if state.off || state.mount != self.id { Err(Errno::EIO) } else { Ok(state) }
    }

    /// Does an operation, and lets it take as long as the disk's condition says.
    fn timed<T>(&self, act: impl FnOnce() -> Answer<T>) -> Answer<T> {
        let begun = Instant::now();
        let answer = act();
        let mut state = self.disk.state();
        let done = Instant::now();
        let until = done + state.condition.held(done - begun) + state.delay;
        let is_slow = |it: &State| it.condition.times > 1 || !it.delay.is_zero();
        if is_slow(&state) {
            state.counts.slowed += 1;
            while is_slow(&state) && !state.off && Instant::now() < until {
                let left = until.saturating_duration_since(Instant::now());
                self.disk.changed.wait_for(&mut state, left);
            }
            if is_slow(&state) && !state.off {
                state.delayed = (state.delayed.0 + 1, state.delayed.1 + done.elapsed());
            }
        }
        answer
    }

    fn handle(&self, handle: FileHandle) -> Answer<(Arc<File>, u64, bool)> {
        match self.current()?.handles.get(&handle.0) {
            Some(Handle::File { file, inode, synced }) => Ok((Arc::clone(file), *inode, *synced)),
            _ => Err(Errno::EBADF),
        }
    }

    /// Syncs a file, and notes that what it was when this began is on the disk.
    fn sync(&self, (file, inode): (&File, Option<u64>), only_data: bool) -> Answer<()> {
        let mark = self.enter(DiskOperation::Sync)?.backing.mark();
        if only_data { file.sync_data() } else { file.sync_all() }?;
        self.current()?.backing.synced(inode, mark);
        Ok(())
    }
}

/// Answers with a value or an error.
macro_rules! answer {
    ($reply:ident, $answer:expr, $value:pat => $ok:expr) => {
        match $answer {
            Ok($value) => $ok,
            Err(error) => $reply.error(error),
        }
    };
}

impl Filesystem for Mounted {
    fn init(&mut self, _: &Request, config: &mut KernelConfig) -> io::Result<()> {
        // Larger ones come in parts.
        let _ = config.set_max_write(WRITE_BYTES_MAX);
        // The parts of a direct write must arrive in order, one at a time.
        config.remove_capabilities(InitFlags::FUSE_ASYNC_DIO);
        Ok(())
    }

    fn lookup(&self, _: &Request, parent: INodeNo, name: &OsStr, reply: ReplyEntry) {
        let found = self.enter(DiskOperation::Read).and_then(|mut state| {
            let path = state.child(parent, name)?;
            state.entry(&path)
        });
        answer!(reply, found, it => reply.entry(&REMEMBERED, &it, Generation(0)));
    }

    fn forget(&self, _: &Request, node: INodeNo, lookups: u64) {
        if let Ok(mut state) = self.current() {
            state.nodes.forget(node.0, lookups);
        }
    }

    fn getattr(&self, _: &Request, node: INodeNo, _: Option<FileHandle>, reply: ReplyAttr) {
        let known = self.enter(DiskOperation::Read).and_then(|state| state.known(node));
        answer!(reply, known, it => reply.attr(&REMEMBERED, &it));
    }

    #[expect(clippy::disallowed_methods, reason = "file times")]
    fn setattr(
        &self,
        _: &Request,
        node: INodeNo,
        changes: SetAttr,
        _: Option<FileHandle>,
        _: bool,
        reply: ReplyAttr,
    ) {
        let SetAttr { mode, uid, gid, size, atime, mtime, .. } = changes;
        let set = self.timed(|| {
            let mut state = self.enter(DiskOperation::Write)?;
            let path = state.path(node)?.to_owned();
            if let Some(mode) = mode {
                fs::set_permissions(&path, Permissions::from_mode(mode.bits().into()))?;
            }
            if uid.is_some() || gid.is_some() {
                std::os::unix::fs::lchown(&path, uid, gid)?;
            }
            let open = || match state.opened(node) {
                Some(file) => Ok(file),
                None => File::options().read(true).write(true).open(&path).map(Arc::new),
            };
            if let Some(size) = size {
                let file = open()?;
                state.backing.set_len(&file, size)?;
            }
            if atime.is_some() || mtime.is_some() {
                let file =
                    state.opened(node).map_or_else(|| File::open(&path).map(Arc::new), Ok)?;
                let time = |time| match time {
                    TimeOrNow::SpecificTime(time) => time,
                    TimeOrNow::Now => SystemTime::now(),
                };
                let mut times = FileTimes::new();
                times = atime.map_or(times, |atime| times.set_accessed(time(atime)));
                times = mtime.map_or(times, |mtime| times.set_modified(time(mtime)));
                file.set_times(times)?;
            }
            state.known(node)
        });
        answer!(reply, set, it => reply.attr(&REMEMBERED, &it));
    }

    fn readlink(&self, _: &Request, node: INodeNo, reply: ReplyData) {
        let read =
            self.enter(DiskOperation::Read).and_then(|state| Ok(fs::read_link(state.path(node)?)?));
        answer!(reply, read, it => reply.data(it.as_os_str().as_encoded_bytes()));
    }

    fn mknod(
        &self,
        _: &Request,
        parent: INodeNo,
        name: &OsStr,
        kind: FileType,
        mode: Mode,
        umask: Mode,
        _: u32,
        _: Owner,
        _: &[SecurityContext<'_>],
        reply: ReplyEntry,
    ) {
        let answer = self.timed(|| {
            let mut state = self.enter(DiskOperation::Grow)?;
            let path = state.child(parent, name)?;
            if kind != FileType::RegularFile {
                return Err(Errno::EPERM);
            }
            make(&path, mode - umask)?;
            state.backing.made(path.clone());
            state.entry(&path)
        });
        answer!(reply, answer, it => reply.entry(&REMEMBERED, &it, Generation(0)));
    }

    fn mkdir(
        &self,
        _: &Request,
        parent: INodeNo,
        name: &OsStr,
        mode: Mode,
        umask: Mode,
        _: Owner,
        _: &[SecurityContext<'_>],
        reply: ReplyEntry,
    ) {
        let answer = self.timed(|| {
            let mut state = self.enter(DiskOperation::Grow)?;
            let path = state.child(parent, name)?;
            fs::DirBuilder::new().mode((mode - umask).bits().into()).create(&path)?;
            state.backing.made(path.clone());
            state.entry(&path)
        });
        answer!(reply, answer, it => reply.entry(&REMEMBERED, &it, Generation(0)));
    }

    fn symlink(
        &self,
        _: &Request,
        parent: INodeNo,
        name: &OsStr,
        target: &Path,
        _: Owner,
        _: &[SecurityContext<'_>],
        reply: ReplyEntry,
    ) {
        let answer = self.timed(|| {
            let mut state = self.enter(DiskOperation::Grow)?;
            let path = state.child(parent, name)?;
            std::os::unix::fs::symlink(target, &path)?;
            state.backing.made(path.clone());
            state.entry(&path)
        });
        answer!(reply, answer, it => reply.entry(&REMEMBERED, &it, Generation(0)));
    }

    fn link(&self, _: &Request, node: INodeNo, parent: INodeNo, name: &OsStr, reply: ReplyEntry) {
        let answer = self.timed(|| {
            let mut state = self.enter(DiskOperation::Grow)?;
            let path = state.child(parent, name)?;
            fs::hard_link(state.path(node)?, &path)?;
            state.backing.made(path.clone());
            state.entry(&path)
        });
        answer!(reply, answer, it => reply.entry(&REMEMBERED, &it, Generation(0)));
    }

    fn unlink(&self, _: &Request, parent: INodeNo, name: &OsStr, reply: ReplyEmpty) {
        let removed = self.timed(|| {
            let mut state = self.enter(DiskOperation::Write)?;
            let path = state.child(parent, name)?;
            state.remove(&path)
        });
        answer!(reply, removed, () => reply.ok());
    }

    fn rmdir(&self, _: &Request, parent: INodeNo, name: &OsStr, reply: ReplyEmpty) {
        let removed = self.timed(|| {
            let mut state = self.enter(DiskOperation::Write)?;
            let path = state.child(parent, name)?;
            if fs::read_dir(&path)?.next().is_some() {
                return Err(Errno::ENOTEMPTY);
            }
            state.remove(&path)
        });
        answer!(reply, removed, () => reply.ok());
    }

    fn rename(
        &self,
        _: &Request,
        parent: INodeNo,
        name: &OsStr,
        new_parent: INodeNo,
        new_name: &OsStr,
        flags: RenameFlags,
        _: Option<Owner>,
        reply: ReplyEmpty,
    ) {
        let renamed = self.timed(|| {
            let mut state = self.enter(DiskOperation::Write)?;
            let (from, to) = (state.child(parent, name)?, state.child(new_parent, new_name)?);
            let flags = rustix::fs::RenameFlags::from_bits_retain(flags.bits());
            let links = to.symlink_metadata().map_or(0, |known| state.backing.links(&known));
            let over = state.backing.rename(from.clone(), to.clone(), flags)?;
            if flags.contains(rustix::fs::RenameFlags::EXCHANGE) {
                state.nodes.swapped(&from, &to);
                return Ok(());
            }
            if let Some(grave) = over {
                state.nodes.removed(&to, &grave, links == 1 || grave.is_dir());
            }
            if !from.exists() {
                state.nodes.moved(&from, &to);
            }
            Ok(())
        });
        answer!(reply, renamed, () => reply.ok());
    }

    fn open(&self, _: &Request, node: INodeNo, flags: OpenFlags, _: bool, reply: ReplyOpen) {
        let opened = self.enter(DiskOperation::Read).and_then(|mut state| {
            let path = state.path(node)?.to_owned();
            // The kernel remembers bytes without the flipped bit.
            let flips = !state.condition.flips_in.is_empty();
            let cached = if flips { FopenFlags::empty() } else { FopenFlags::FOPEN_KEEP_CACHE };
            Ok((state.open(&path, flags.0)?, cached))
        });
        answer!(reply, opened, (it, cached) => reply.opened(FileHandle(it), cached));
    }

    fn create(
        &self,
        _: &Request,
        parent: INodeNo,
        name: &OsStr,
        mode: Mode,
        umask: Mode,
        flags: OpenFlags,
        _: bool,
        _: Owner,
        _: &[SecurityContext<'_>],
        reply: ReplyCreate,
    ) {
        let answer = self.timed(|| {
            let mut state = self.enter(DiskOperation::Grow)?;
            let path = state.child(parent, name)?;
            make(&path, mode - umask)?;
            state.backing.made(path.clone());
            Ok((state.entry(&path)?, state.open(&path, flags.0)?))
        });
        answer!(reply, answer, (it, handle) => {
            let flags = FopenFlags::FOPEN_KEEP_CACHE;
            reply.created(&REMEMBERED, &it, Generation(0), FileHandle(handle), flags);
        });
    }

    fn read(
        &self,
        _: &Request,
        node: INodeNo,
        handle: FileHandle,
        offset: u64,
        size: u32,
        _: OpenFlags,
        _: Option<LockOwner>,
        reply: ReplyData,
    ) {
        let read = self.timed(|| {
            drop(self.enter(DiskOperation::Read)?);
            let (file, ..) = self.handle(handle)?;
            let (mut bytes, mut read) = (vec![0; size as usize], 0);
            while read < bytes.len() {
                match file.read_at(&mut bytes[read..], offset + read as u64)? {
                    0 => break,
                    more => read += more,
                }
            }
            bytes.truncate(read);
            self.current()?.flip(node, &file, (offset, &mut bytes))?;
            Ok(bytes)
        });
        answer!(reply, read, bytes => reply.data(&bytes));
    }

    fn write(
        &self,
        _: &Request,
        _: INodeNo,
        handle: FileHandle,
        offset: u64,
        bytes: &[u8],
        _: WriteFlags,
        _: OpenFlags,
        _: Option<LockOwner>,
        reply: ReplyWrite,
    ) {
        let written = self.timed(|| {
            let (file, inode, synced) = self.handle(handle)?;
            let known = file.metadata()?;
            // A hole needs space when it is written.
            let has_holes = known.blocks() * 512 < known.len();
            let grows = has_holes || offset + bytes.len() as u64 > known.len();
            let operation = if grows { DiskOperation::Grow } else { DiskOperation::Write };
            self.enter(operation)?.backing.write(&file, bytes, offset)?;
            if synced {
                self.sync((&file, Some(inode)), true)?;
            }
            Ok(())
        });
        answer!(reply, written, () => reply.written(bytes.len() as u32));
    }

    fn release(
        &self,
        _: &Request,
        _: INodeNo,
        handle: FileHandle,
        _: OpenFlags,
        _: Option<LockOwner>,
        _: bool,
        reply: ReplyEmpty,
    ) {
        if let Ok(mut state) = self.current() {
            state.handles.remove(&handle.0);
        }
        reply.ok();
    }

    fn fsync(&self, _: &Request, _: INodeNo, handle: FileHandle, data: bool, reply: ReplyEmpty) {
        let synced = self.timed(|| {
            let (file, inode, _) = self.handle(handle)?;
            self.sync((&file, Some(inode)), data)
        });
        answer!(reply, synced, () => reply.ok());
    }

    fn fsyncdir(&self, _: &Request, node: INodeNo, _: FileHandle, _: bool, reply: ReplyEmpty) {
        let synced = self.timed(|| {
            let path = self.current()?.path(node)?.to_owned();
            self.sync((&File::open(path)?, None), false)
        });
        answer!(reply, synced, () => reply.ok());
    }

    fn opendir(&self, _: &Request, node: INodeNo, _: OpenFlags, reply: ReplyOpen) {
        let opened = self.enter(DiskOperation::Read).and_then(|mut state| {
            let path = state.path(node)?.to_owned();
            let entry = |entry: fs::DirEntry| {
                let kind = kind(entry.file_type()?);
                let inode = std::os::unix::fs::DirEntryExt::ino(&entry);
                Ok(Entry { name: entry.file_name(), inode, kind })
            };
            let entries: io::Result<Vec<Entry>> =
                fs::read_dir(path)?.map(|it| it.and_then(entry)).collect();
            Ok(state.keep(Handle::Directory(Arc::new(entries?))))
        });
        answer!(reply, opened, it => reply.opened(FileHandle(it), FopenFlags::empty()));
    }

    fn readdir(
        &self,
        _: &Request,
        node: INodeNo,
        handle: FileHandle,
        offset: u64,
        mut reply: ReplyDirectory,
    ) {
        let entries =
            self.enter(DiskOperation::Read).and_then(|state| match state.handles.get(&handle.0) {
                Some(Handle::Directory(entries)) => Ok(Arc::clone(entries)),
                _ => Err(Errno::EBADF),
            });
        answer!(reply, entries, entries => {
            let dots = [".", ".."].map(|name| (node.0, FileType::Directory, OsStr::new(name)));
            let named = entries.iter().map(|it| (it.inode, it.kind, it.name.as_os_str()));
            let all = dots.into_iter().chain(named).enumerate().skip(offset as usize);
            for (place, (inode, kind, name)) in all {
                if reply.add(INodeNo(inode), place as u64 + 1, kind, name) {
                    break;
                }
            }
            reply.ok();
        });
    }

    fn releasedir(
        &self,
        _: &Request,
        _: INodeNo,
        handle: FileHandle,
        _: OpenFlags,
        reply: ReplyEmpty,
    ) {
        if let Ok(mut state) = self.current() {
            state.handles.remove(&handle.0);
        }
        reply.ok();
    }

    fn statfs(&self, _: &Request, _: INodeNo, reply: ReplyStatfs) {
        let known = rustix::fs::statvfs(&self.disk.root).map_err(io::Error::from);
        let condition = self.disk.state().condition;
        answer!(reply, known.map_err(Errno::from), it => {
            let bytes = if condition.full { 0 } else { condition.free_bytes_max };
            let most = bytes / it.f_frsize.max(1);
            let (free, left) = (it.f_bfree.min(most), it.f_bavail.min(most));
            let (size, unit) = (it.f_bsize as u32, it.f_frsize as u32);
            reply.statfs(
                it.f_blocks, free, left, it.f_files, it.f_ffree, size, it.f_namemax as u32, unit,
            );
        });
    }

    fn fallocate(
        &self,
        _: &Request,
        _: INodeNo,
        handle: FileHandle,
        offset: u64,
        length: u64,
        mode: fuser::FallocateFlags,
        reply: ReplyEmpty,
    ) {
        let done = self.timed(|| {
            let (file, ..) = self.handle(handle)?;
            let mode = FallocateFlags::from_bits_retain(mode.bits() as u32);
            let frees = mode.contains(FallocateFlags::PUNCH_HOLE);
            let operation = if frees { DiskOperation::Write } else { DiskOperation::Grow };
            self.enter(operation)?.backing.allocate(&file, mode, (offset, length))?;
            Ok(())
        });
        answer!(reply, done, () => reply.ok());
    }
}

/// Makes an empty file that was not there.
fn make(path: &Path, mode: Mode) -> io::Result<()> {
    OpenOptions::new().write(true).create_new(true).mode(mode.bits().into()).open(path).map(drop)
}
