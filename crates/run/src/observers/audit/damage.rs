//! Finds the snapshots that stores could not apply during a run.
//!
//! PD replaces such a replica, so no client and no census need notice it. Only the log shows it:
//! TiKV's metric also counts the snapshots that a removed peer cancels.

use std::{
    fs::File,
    io::{self, BufRead, BufReader, Seek, SeekFrom},
    path::PathBuf,
};
use targets::under_test::UnderTest;
use timeline::Line;

const FAILED: &str = "failed to apply snap";
const ERROR_CHARS_MAX: usize = 300;

/// The part of a store's log that follows the beginning of the run.
#[derive(Debug, Clone)]
pub(super) struct LogTail {
    store: String,
    path: PathBuf,
    offset: u64,
}

impl LogTail {
    pub async fn of_stores(cluster: &UnderTest) -> Vec<Self> {
        let file = cluster.with_local(|it, _| it.describe()).await.ok().flatten();
        file.into_iter().flat_map(|it| it.stores).map(|it| Self::new(it.name, it.log)).collect()
    }

    fn new(store: String, path: PathBuf) -> Self {
        Self { offset: path.metadata().map_or(0, |it| it.len()), store, path }
    }

    /// Describes the first failure. It blocks, and does not follow a rotation of the log.
    pub fn damage(&self) -> io::Result<Option<String>> {
        let mut log = BufReader::new(File::open(&self.path)?);
        log.seek(SeekFrom::Start(self.offset))?;
        for line in log.split(b'\n') {
            if let Some(sentence) = self.failure(&String::from_utf8_lossy(&line?)) {
                return Ok(Some(sentence));
            }
        }
        Ok(None)
    }

    fn failure(&self, text: &str) -> Option<String> {
        let line = text.contains(FAILED).then(|| Line::parse(text))??;
        let (region, error) = (line.region()?, line.field("err")?);
        // Each layer adds its place in the source, and quotes the rest.
        let error = error.rsplit("]: ").next()?.trim_end_matches(['"', '\\']);
        (line.message().starts_with(FAILED) && error != "abort").then(|| {
            let store = &self.store;
            format!(
                "{store} could not apply a snapshot of region {region}: {error:.ERROR_CHARS_MAX$}"
            )
        })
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
        let tail = LogTail::new("store-4".into(), log.path().into());
        append("[snap/io.rs:474]: abort");
        assert_eq!(tail.damage().expect("read"), None);
        append(corrupt);
        assert_eq!(
            tail.damage().expect("read").as_deref(),
            Some("store-4 could not apply a snapshot of region 209: invalid checksum 7")
        );
        drop(log);
        assert!(tail.damage().is_err());
    }
}
