//! Gives a run the files that a cluster of its own would have left in its directory.

use run_directory::RunDirectory;
use std::{
    collections::BTreeMap,
    fs::{self, File},
    io::{self, BufRead, BufReader, Seek, SeekFrom, Write},
    os::unix::fs::MetadataExt,
    path::Path,
};

/// The parts of a cluster's logs that earlier rounds have got.
#[derive(Debug, Default)]
pub(super) struct Logs {
    /// Offsets by inode, because a server renames its log when it begins a new one.
    begins: BTreeMap<u64, u64>,
    /// The ends of the last whole lines that were copied.
    ends: BTreeMap<u64, u64>,
}

impl Logs {
    /// Leaves the lines that were copied so far out of later copies.
    pub fn skip_copied(&mut self) {
        self.begins.clone_from(&self.ends);
    }

    /// Copies the logs and `cluster.json`. A run can be checked without them.
    pub fn copy(&mut self, from: &RunDirectory, to: &RunDirectory) {
        let _ = fs::copy(from.cluster(), to.cluster());
        let (from, to) = (from.path().join("logs"), to.path().join("logs"));
        let _ = fs::create_dir_all(&to);
        for log in fs::read_dir(from).into_iter().flatten().flatten() {
            let copy = to.join(log.file_name());
            // A link is the second name of a store's log, whose lines must not be counted twice.
            let _ = match fs::read_link(log.path()) {
                Ok(name) => std::os::unix::fs::symlink(name, copy),
                Err(_) => self.copy_rest(&log.path(), &copy),
            };
        }
    }

    fn copy_rest(&mut self, log: &Path, copy: &Path) -> io::Result<()> {
        let mut log = File::open(log)?;
        let inode = log.metadata()?.ino();
        let mut offset = log.seek(SeekFrom::Start(self.begins.get(&inode).map_or(0, |it| *it)))?;
        let (mut log, mut copy) = (BufReader::with_capacity(1 << 20, log), File::create(copy)?);
        while let bytes @ [_, ..] = log.fill_buf()? {
            copy.write_all(bytes)?;
            if let Some(at) = bytes.iter().rposition(|it| *it == b'\n') {
                self.ends.insert(inode, offset + at as u64 + 1);
            }
            let length = bytes.len();
            offset += length as u64;
            log.consume(length);
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_round_gets_its_own_whole_lines_although_the_log_was_rotated() {
        let folder = tempfile::tempdir().expect("a folder");
        let [home, first, second] =
            ["a", "b", "c"].map(|it| RunDirectory::create_apart(folder.path(), it).expect(it));
        let log = |run: &RunDirectory, name: &str| run.path().join("logs").join(name);
        let mut logs = Logs::default();
        fs::write(log(&home, "pd.log"), "one\ntw").expect("written");
        logs.copy(&home, &first);
        logs.skip_copied();
        fs::write(log(&home, "pd.log"), "one\ntwo\n").expect("written");
        logs.copy(&home, &second);
        fs::rename(log(&home, "pd.log"), log(&home, "pd.log.1")).expect("renamed");
        fs::write(log(&home, "pd.log"), "three\n").expect("written");
        logs.copy(&home, &second);
        let text = |name: &str| fs::read_to_string(log(&second, name)).expect(name);
        assert_eq!([text("pd.log.1"), text("pd.log")], ["two\n", "three\n"]);
    }
}
