//! Unpacks the archive of a run, so that commands can read it as a directory.
//!
//! The archive may be somebody else's. Only plain files with plain names are created, in a new
//! directory, and their total size is bounded. The run may lie at any depth, and its stores' data
//! is left out.

use crate::{latest, run_files::is_plain};
use std::{
    collections::{BTreeMap, BTreeSet},
    fs::{self, File},
    io::{
        self,
        ErrorKind::{PermissionDenied, ReadOnlyFilesystem},
        Read,
    },
    os::unix::fs::PermissionsExt,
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
///
/// If the archive's folder is read-only, the run goes into a new temporary folder. That stays,
/// because commands write their results into the run.
pub fn unpack(path: &Path) -> io::Result<PathBuf> {
    let file = File::open(path)?;
    let room = file.metadata()?.len().saturating_mul(GROWTH_MAX).saturating_add(SPARE_BYTES);
    let mut archive = ZipArchive::new(file)?;
    let (mut hash, mut files) = (crc32fast::Hasher::new(), Vec::new());
    for index in 0..archive.len() {
        let entry = archive.by_index_raw(index)?;
        hash.update(&entry.crc32().to_le_bytes());
        let name = entry.enclosed_name().filter(|_| entry.is_file());
        files.extend(name.map(|name| Entry { index, name, checksum: entry.crc32() }));
    }
    let folder = only_run(&files)?;
    let is_wanted = |name: &&Path| {
        !name.starts_with("data")
            && name.file_name().is_some()
            && name.iter().all(|it| it.to_str().is_some_and(is_plain))
    };
    let wanted: Vec<_> = files
        .iter()
        .filter_map(|it| Some((it.index, it.name.strip_prefix(folder).ok().filter(is_wanted)?)))
        .collect();
    if wanted.len() > FILES_MAX {
        return Err(malformed(&format!("it has more than {FILES_MAX} files")));
    }
    let stem = path.file_stem().unwrap_or_default().display();
    let name = format!("{stem}-{:08x}", hash.finalize());
    match tempfile::tempdir_in(std::path::absolute(path)?.with_file_name(".")) {
        Ok(staging) => {
            let run = path.with_file_name(&name);
            if !run.symlink_metadata().is_ok_and(|found| found.is_dir()) {
                let unpacked = staging.path().join(name);
                extract(&mut archive, &wanted, &unpacked, room)?;
                fs::rename(unpacked, &run)?;
            }
            Ok(run)
        }
        Err(error) if matches!(error.kind(), PermissionDenied | ReadOnlyFilesystem) => {
            let private = tempfile::Builder::new()
                .prefix("jepsen-tikv-archive-")
                .permissions(fs::Permissions::from_mode(0o700))
                .tempdir()?;
            extract(&mut archive, &wanted, &private.path().join(&name), room)?;
            Ok(private.keep().join(name))
        }
        Err(error) => Err(error),
    }
}

/// Copies the entries with these indexes to their names in `run`, up to `room` bytes in all.
fn extract(
    archive: &mut ZipArchive<File>,
    wanted: &[(usize, &Path)],
    run: &Path,
    mut room: u64,
) -> io::Result<()> {
    for (index, name) in wanted {
        let entry = archive.by_index(*index)?;
        let destination = run.join(name);
        destination.parent().map(fs::create_dir_all).transpose()?;
        room -= io::copy(&mut entry.take(room), &mut File::create_new(destination)?)?;
        if room == 0 {
            return Err(malformed(&format!("it grows to more than {GROWTH_MAX} times its size")));
        }
    }
    Ok(())
}

/// A plain file of an archive.
struct Entry {
    index: usize,
    name: PathBuf,
    checksum: u32,
}

/// Returns the folder of the archive's run. Copies of it, such as `latest`, are the same run.
fn only_run(files: &[Entry]) -> io::Result<&Path> {
    let mut folders: BTreeMap<&Path, [Option<u32>; 2]> = BTreeMap::new();
    for file in files {
        let kind = ["history.jsonl", "plan.json"].iter().position(|it| file.name.ends_with(it));
        if let Some((kind, folder)) = kind.zip(file.name.parent()) {
            folders.entry(folder).or_default()[kind] = Some(file.checksum);
        }
    }
    // A run may contain others, such as its parts.
    let mut runs: Vec<_> = folders.into_iter().collect();
    runs.dedup_by(|inner, outer| inner.0.starts_with(outer.0));
    runs.sort_by_key(|(folder, _)| latest::is_copy(folder));
    // A run at the top takes precedence over those in other folders.
    let is_at_top = |folder: &Path| folder.iter().count() <= 1;
    if runs.iter().any(|it| is_at_top(it.0)) {
        runs.retain(|it| is_at_top(it.0));
    }
    let mut seen = BTreeSet::new();
    runs.retain(|(_, checksums)| seen.insert(*checksums));
    match runs[..] {
        [] => Err(malformed("it holds no run, since it has no history.jsonl or plan.json")),
        [(folder, _)] => Ok(folder),
        [(one, _), (other, _), ..] => Err(malformed(&format!(
            "it holds {} different runs, including {} and {}",
            runs.len(),
            one.display(),
            other.display()
        ))),
    }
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
    fn one_run_is_found_however_it_was_packed() {
        for names in [
            &["plan.json", "data/store-1/keys"][..],
            &["home/.cache/runs/a/1/plan.json", "home/notes.txt"],
            &["runs\\latest\\plan.json"],
            &["run/plan.json", "run/.DS_Store", "__MACOSX/run/._plan.json"],
            &["runs/a/1/plan.json", "runs/latest/plan.json"],
        ] {
            let folder = tempfile::tempdir().expect("a directory");
            let files: Vec<_> = names.iter().map(|name| (*name, &b"1"[..])).collect();
            let run = unpacked(folder.path(), &files).expect(names[0]);
            assert!(run.join("plan.json").is_file(), "{names:?}");
            assert_eq!(fs::read_dir(run).expect("a directory").count(), 1, "{names:?}");
        }
    }

    #[test]
    fn different_runs_are_named() {
        let folder = tempfile::tempdir().expect("a directory");
        let error = unpacked(folder.path(), &[("a/1/plan.json", b"1"), ("a/2/plan.json", b"2")]);
        assert!(error.expect_err("ambiguous").to_string().ends_with("a/1 and a/2"));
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
