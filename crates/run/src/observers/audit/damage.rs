//! Finds the snapshots that stores could not apply during a run.
//!
//! PD replaces such a replica, so no client and no census need notice it. Only the log shows it:
//! TiKV's metric also counts the snapshots that a removed peer cancels.

use super::snapshot_log::SnapshotLog;
use evidence::records::audit::FailedSnapshot;
use std::{
    fs::File,
    io::{self, BufRead, BufReader, Seek, SeekFrom},
    path::PathBuf,
};
use targets::under_test::UnderTest;
use tokio::task::JoinError;

/// The part of a store's log that follows the beginning of the run.
#[derive(Debug, Clone)]
pub(super) struct LogTail {
    pub store: u64,
    path: PathBuf,
    offset: u64,
}

impl LogTail {
    /// Returns the present end of each store's log.
    pub async fn of_stores(cluster: &UnderTest) -> Result<Vec<Self>, JoinError> {
        let file = cluster.with_local(|it, _| it.describe()).await?;
        let stores = file.into_iter().flat_map(|file| file.stores);
        Ok(stores.filter_map(|store| Some(Self::new(store.store_id?, store.log))).collect())
    }

    fn new(store: u64, path: PathBuf) -> Self {
        Self { offset: path.metadata().map_or(0, |it| it.len()), store, path }
    }

    /// Begins where this log ended earlier. A store that has joined since is read from its start.
    pub fn since(self, earlier: &[Self]) -> Self {
        // A shorter file is a new one: the old one was rotated away.
        let same = earlier.iter().find(|old| old.path == self.path && old.offset <= self.offset);
        Self { offset: same.map_or(0, |old| old.offset), ..self }
    }

    /// Returns the failures. It blocks.
    pub fn failed_snapshots(&self) -> io::Result<Vec<FailedSnapshot>> {
        let mut log = BufReader::new(File::open(&self.path)?);
        log.seek(SeekFrom::Start(self.offset))?;
        let mut snapshots = SnapshotLog::new(self.store);
        for line in log.split(b'\n') {
            snapshots.observe(&String::from_utf8_lossy(&line?));
        }
        Ok(snapshots.failures)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::io::Write;

    #[test]
    fn only_a_failure_of_this_run_counts_and_a_cancellation_is_none() {
        let log = tempfile::NamedTempFile::new().expect("a file");
        let append = |error: &str| {
            let head = r#"[2027/01/03 16:40:10.572 +00:00] [WARN] [region.rs:407] ["failed to apply snap!!!"]"#;
            writeln!(&log, r#"{head} [err="snap failed \"{error}\""] [region_id=209]"#)
                .expect("written");
        };
        let corrupt = r#"[snap.rs:1146]: \\\"[snap.rs:294]: invalid checksum 7\\\""#;
        append(corrupt);
        let end = || LogTail::new(4, log.path().into());
        let earlier = [end()];
        let failures = |earlier: &[LogTail]| end().since(earlier).failed_snapshots().expect("read");
        append("[snap/io.rs:474]: abort");
        assert_eq!(failures(&earlier), []);
        append(corrupt);
        let found: Vec<String> = failures(&earlier).iter().map(ToString::to_string).collect();
        assert_eq!(found, ["store-4 could not apply a snapshot of region 209: invalid checksum 7"]);
        assert_eq!(failures(&[]).len(), 2, "the store has joined during the run");
        drop(log);
        assert!(earlier[0].failed_snapshots().is_err());
    }
}
