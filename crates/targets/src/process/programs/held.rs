//! One program's file, held open so that it outlives its name.
//!
//! Linkers and `install` create a new file, which leaves the open one intact. `cp` and editors
//! write in place, so a small file is also copied to memory. TiKV is too large for that, but the
//! kernel rejects such a write while any store runs.

use super::replica::Replica;
use nix::sys::resource::{Resource, getrlimit};
use rustix::fs::{MemfdFlags, memfd_create};
use serde::{Deserialize, Serialize};
use std::{
    fs::{self, File},
    hash::{DefaultHasher, Hasher},
    io,
    os::{
        fd::{AsRawFd, OwnedFd},
        unix::fs::{FileExt, MetadataExt, symlink},
    },
    path::{Path, PathBuf},
};

/// The size of the largest file that is copied.
pub const COPIED_BYTES_MAX: u64 = 64 << 20;
/// The number of bytes hashed at each end of a file, where its build ID and section table are.
const END_BYTES: u64 = 64 << 10;
/// The extensions of programs that are passed to an interpreter.
const INTERPRETED: [&str; 7] = ["jar", "js", "mjs", "pl", "py", "rb", "sh"];

/// An open file that child processes inherit under the same number.
#[derive(Serialize, Deserialize)]
pub struct Descriptor {
    pub path: PathBuf,
    /// `None` in a process that inherited it.
    #[serde(skip)]
    _owned: Option<OwnedFd>,
}

/// Identifies one version of a file by its device, inode, length and modification time.
#[derive(Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct Stamp(u64, u64, u64, (i64, i64));

/// A program as it was when it was opened.
#[derive(Serialize, Deserialize)]
pub struct HeldFile {
    given: PathBuf,
    /// The same path, with the links to directories resolved.
    location: PathBuf,
    canonical: PathBuf,
    stamp: Stamp,
    hash_of_ends: u64,
    is_binary: bool,
    original: Descriptor,
    copy: Option<Descriptor>,
    /// The replicas by their source. An earlier one may still be running.
    #[serde(skip)]
    replicas: Vec<(PathBuf, Replica)>,
}

impl Descriptor {
    pub(crate) fn in_memory() -> io::Result<Self> {
        Ok(Self::of(memfd_create("jepsen-tikv", MemfdFlags::empty())?))
    }

    fn of(inheritable: OwnedFd) -> Self {
        let path = format!("/proc/self/fd/{}", inheritable.as_raw_fd()).into();
        Self { path, _owned: Some(inheritable) }
    }
}

impl Stamp {
    pub fn of(path: &Path) -> io::Result<Self> {
        let it = fs::metadata(path)?;
        Ok(Self(it.dev(), it.ino(), it.len(), (it.mtime(), it.mtime_nsec())))
    }

    pub fn matches(self, path: &Path) -> bool {
        Self::of(path).is_ok_and(|now| now == self)
    }
}

impl HeldFile {
    /// Returns `None` for anything but a program, such as a log that a client's command names.
    pub fn open(path: &Path) -> io::Result<Option<Self>> {
        let given = std::path::absolute(path)?;
        let Some((folder, name)) = given.parent().zip(given.file_name()).filter(|_| path.is_file())
        else {
            return Ok(None);
        };
        let (file, mut magic) = (File::open(path)?, [0; 4]);
        file.read_exact_at(&mut magic, 0)?;
        let is_binary = magic == *b"\x7fELF";
        let is_script = magic.starts_with(b"#!")
            || INTERPRETED.iter().any(|it| path.extension() == Some(it.as_ref()));
        if !is_binary && !is_script {
            return Ok(None);
        }
        let original = Descriptor::of(rustix::io::dup(&file)?);
        // `ulimit -f` applies to files in memory too.
        let bytes_max = getrlimit(Resource::RLIMIT_FSIZE)?.0.min(COPIED_BYTES_MAX);
        let copy = (file.metadata()?.len() < bytes_max).then(Descriptor::in_memory);
        Ok(Some(Self {
            location: folder.canonicalize()?.join(name),
            canonical: path.canonicalize()?,
            stamp: Stamp::of(&original.path)?,
            hash_of_ends: hash_of_ends(&original.path)?,
            copy: copy.and_then(Result::ok).filter(|it| fs::copy(&original.path, &it.path).is_ok()),
            replicas: Vec::new(),
            given,
            is_binary,
            original,
        }))
    }

    /// Returns true if the user's path still leads to this version.
    pub fn is_in_place(&self) -> bool {
        self.stamp.matches(&self.given)
    }

    pub fn canonical(&self) -> &Path {
        &self.canonical
    }

    /// Returns a path at which it can be read as it was.
    pub fn content(&self) -> &Path {
        &self.copy.as_ref().unwrap_or(&self.original).path
    }

    /// Returns true if a process with this executable runs the file or a replica.
    pub fn is_at(&self, executable: &Path) -> bool {
        executable == self.canonical
            || self.stamp.matches(executable)
            || self.replicas.iter().any(|(_, it)| it.program == executable)
    }

    /// Returns another path of this version, and what its use means for the test.
    pub fn replica(&mut self) -> io::Result<(PathBuf, &'static str)> {
        let original = &self.original.path;
        let mut consequence = "the earlier build is still the one tested";
        let (source, is_linked) = if self.stamp.matches(&self.canonical) {
            (&self.canonical, true)
        } else if self.stamp.matches(original) {
            // A script may look for its own directory with `readlink -f`.
            (original, self.is_binary)
        } else if let Some(copy) = &self.copy {
            (&copy.path, false)
        } else if hash_of_ends(original)? == self.hash_of_ends {
            consequence = "only its timestamp seems to differ, so it is tested as it is now";
            (original, self.is_binary)
        } else {
            return Err(io::Error::other(
                "it was overwritten in place; during a test, replace it only with `install` or `mv`",
            ));
        };
        if let Some((_, replica)) = self.replicas.iter().find(|it| it.0 == *source) {
            return Ok((replica.program.clone(), consequence));
        }
        let replica = Replica::around(&self.location)?;
        let program = replica.program.clone();
        if is_linked {
            symlink(source, &program)?;
        } else {
            fs::copy(source, &program)?;
        }
        self.replicas.push((source.clone(), replica));
        Ok((program, consequence))
    }
}

fn hash_of_ends(path: &Path) -> io::Result<u64> {
    let (file, mut hash) = (File::open(path)?, DefaultHasher::new());
    let length = file.metadata()?.len();
    let mut end = vec![0; length.min(END_BYTES) as usize];
    hash.write_u64(length);
    for offset in [0, length.saturating_sub(END_BYTES)] {
        file.read_exact_at(&mut end, offset)?;
        hash.write(&end);
    }
    Ok(hash.finish())
}
