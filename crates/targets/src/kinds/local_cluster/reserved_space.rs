//! Gives back the disk space that exited servers had reserved but not written.
//!
//! RocksDB reserves space beyond the end of a file, while raft-engine and PD's etcd extend theirs
//! with zeros. Every file keeps its length, contents and modification time.

use run_directory::plain_file;
use rustix::fs::{FallocateFlags, fallocate};
use std::{
    fs::{self, File},
    io,
    os::unix::fs::{FileExt, MetadataExt},
    path::Path,
};

/// The unit in which zeros are searched, and the least space worth freeing.
const CHUNK_BYTES: u64 = 64 << 10;

/// Frees the reserved space below a folder, which no process may be writing. Follows no link.
pub fn release(folder: &Path) {
    for entry in fs::read_dir(folder).into_iter().flatten().flatten() {
        let (path, Ok(kind)) = (entry.path(), entry.file_type()) else { continue };
        if kind.is_dir() {
            release(&path);
        } else if kind.is_file()
            && let Err(error) = release_file(&path)
        {
            tracing::debug!(%error, "cannot free the reserved space of {}", path.display());
        }
    }
}

fn release_file(path: &Path) -> io::Result<()> {
    let file = plain_file::open_with(path, File::options().read(true).write(true))?;
    let before = file.metadata()?;
    let (length, allocated) = (before.len(), before.blocks() * 512);
    // A file with holes was released before, or reserves nothing.
    let is_sparse = allocated + CHUNK_BYTES < length;
    let used = if is_sparse { length } else { end_of_data(&file, length)? };
    if allocated < used + CHUNK_BYTES {
        return Ok(());
    }
    // Beyond a file's end, ext4 frees space only by a truncation.
    file.set_len(length)?;
    let hole = FallocateFlags::PUNCH_HOLE | FallocateFlags::KEEP_SIZE;
    let punched = fallocate(&file, hole, used, allocated.max(length) - used);
    file.set_modified(before.modified()?)?;
    Ok(punched?)
}

/// Returns an offset from which the file has only zeros.
fn end_of_data(file: &File, mut end: u64) -> io::Result<u64> {
    let zeros = vec![0; CHUNK_BYTES as usize];
    let mut chunk = zeros.clone();
    while end >= CHUNK_BYTES {
        file.read_exact_at(&mut chunk, end - CHUNK_BYTES)?;
        if chunk != zeros {
            break;
        }
        end -= CHUNK_BYTES;
    }
    Ok(end)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn both_kinds_of_reservation_are_freed_and_the_file_stays_the_same() {
        let folder = tempfile::tempdir().expect("a directory");
        fs::create_dir(folder.path().join("db")).expect("created");
        let path = folder.path().join("db/000001.log");
        for flags in [FallocateFlags::KEEP_SIZE, FallocateFlags::empty()] {
            let file = File::create(&path).expect("created");
            fallocate(&file, flags, 0, 8_000_000).expect("reserved");
            file.write_all_at(b"data after zeros", 200_000).expect("written");
            let metadata = || file.metadata().expect("it exists");
            let state = || (fs::read(&path).expect("readable"), metadata().modified().ok());
            let before = state();
            release(folder.path());
            assert!(state() == before, "{flags:?}");
            assert!(metadata().blocks() * 512 < 4_000_000, "{flags:?}");
        }
    }
}
