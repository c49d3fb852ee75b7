//! Unpacks the archive of a run, so that commands can read it as a directory.
//!
//! The archive may be somebody else's. Only plain files with plain names are created, in a new
//! directory, and their total size is bounded.

use crate::run_files::is_plain;
use std::{
    fs::{self, File},
    io::{self, Read},
    path::{Path, PathBuf},
};
use zip::ZipArchive;

const FILES_MAX: usize = 10_000;
/// An archive may grow to this many times its size, plus [`SPARE_BYTES`]. Histories and logs grow
/// about twentyfold.
const GROWTH_MAX: u64 = 200;
const SPARE_BYTES: u64 = 16 << 20;

/// Unpacks an archive next to itself, unless that was done before, and returns the run's directory.
/// Its name has a hash of the contents, because every nightly run gives its archives the same names.
pub fn unpack(path: &Path) -> io::Result<PathBuf> {
    let file = File::open(path)?;
    let mut room = file.metadata()?.len().saturating_mul(GROWTH_MAX).saturating_add(SPARE_BYTES);
    let mut archive = ZipArchive::new(file)?;
    if archive.len() > FILES_MAX {
        return Err(malformed(&format!("it has more than {FILES_MAX} files")));
    }
    let mut hash = crc32fast::Hasher::new();
    for index in 0..archive.len() {
        hash.update(&archive.by_index_raw(index)?.crc32().to_le_bytes());
    }
    let stem = path.file_stem().unwrap_or_default().display();
    let run = path.with_file_name(format!("{stem}-{:08x}", hash.finalize()));
    if run.symlink_metadata().is_ok_and(|it| it.is_dir()) {
        return Ok(run);
    }
    let fresh = tempfile::tempdir_in(std::path::absolute(path)?.with_file_name("."))?;
    for index in 0..archive.len() {
        let entry = archive.by_index(index)?;
        let is_safe = |name: &PathBuf| name.iter().all(|it| it.to_str().is_some_and(is_plain));
        let Some(name) = entry.enclosed_name().filter(|it| entry.is_file() && is_safe(it)) else {
            continue;
        };
        let to = fresh.path().join(name);
        to.parent().map(fs::create_dir_all).transpose()?;
        room -= io::copy(&mut entry.take(room), &mut File::create_new(to)?)?;
        if room == 0 {
            return Err(malformed(&format!("it grows to more than {GROWTH_MAX} times its size")));
        }
    }
    fs::rename(only_run(fresh.path())?, &run)?;
    Ok(run)
}

fn only_run(unpacked: &Path) -> io::Result<PathBuf> {
    let inner = fs::read_dir(unpacked)?.flatten().map(|it| it.path());
    let is_run = |it: &PathBuf| ["history.jsonl", "plan.json"].iter().any(|f| it.join(f).exists());
    let runs: Vec<PathBuf> = inner.chain([unpacked.to_owned()]).filter(is_run).collect();
    let [run] = runs.try_into().map_err(|_| malformed("it does not hold exactly one run"))?;
    Ok(run)
}

fn malformed(reason: &str) -> io::Error {
    io::Error::new(io::ErrorKind::InvalidData, reason)
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::io::Write;
    use zip::{ZipWriter, write::SimpleFileOptions};

    fn unpacked(folder: &Path, files: &[(&str, &[u8])]) -> io::Result<PathBuf> {
        let mut archive = ZipWriter::new(File::create(folder.join("a.zip"))?);
        for (name, contents) in files {
            archive.start_file(*name, SimpleFileOptions::default())?;
            archive.write_all(contents)?;
        }
        archive.add_symlink("a/link", "plan.json", SimpleFileOptions::default())?;
        archive.finish()?;
        unpack(&folder.join("a.zip"))
    }

    #[test]
    fn another_archive_of_the_same_name_is_another_run() {
        let folder = tempfile::tempdir().expect("a directory");
        let of = |plan: &[u8]| unpacked(folder.path(), &[("a/plan.json", plan)]).expect("a run");
        assert_eq!(of(b"1"), of(b"1"));
        assert_eq!(fs::read(of(b"2").join("plan.json")).expect("a plan"), b"2");
    }

    #[test]
    fn links_and_paths_that_lead_outside_are_left_out() {
        let folder = tempfile::tempdir().expect("a directory");
        let run = unpacked(folder.path(), &[("a/plan.json", b"1"), ("../outside", b"2")]);
        assert_eq!(fs::read_dir(run.expect("a run")).expect("a directory").count(), 1);
        assert!(!folder.path().join("outside").exists());
    }

    #[test]
    fn a_rejected_archive_leaves_nothing_behind() {
        let folder = tempfile::tempdir().expect("a directory");
        for file in [("a/notes.txt", &b"1"[..]), ("a/plan.json", &vec![0; 32 << 20])] {
            let error = unpacked(folder.path(), &[file]).expect_err("rejected");
            assert_eq!(error.kind(), io::ErrorKind::InvalidData);
            assert_eq!(fs::read_dir(folder.path()).expect("a directory").count(), 1);
        }
    }
}
