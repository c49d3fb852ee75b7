//! A store's own handling of low disk space: makes it take effect, confirms it, and ends it.
//!
//! In: a fault that fills a disk, and the store's log. Out: the usage that the store reported.
//! TiKV checks its free space at start-up and then periodically, in some versions only once a
//! minute. A store that does not notice a change soon is therefore restarted.

use crate::under_test::active_faults::UsageLog;
use crate::under_test::{UnderTest, failed};
use nemesis::{Disturbance, StoreId, TargetError, polling::poll_until};
use std::{
    fs::{self, File},
    io::{BufRead, BufReader, Seek, SeekFrom},
    path::PathBuf,
    time::Duration,
};

/// The time in which a store that checks every second notices a change.
const NOTICES_WITHIN: Duration = Duration::from_secs(3);
/// The time in which a restarted store makes its first check.
const FIRST_CHECK_WITHIN: Duration = Duration::from_secs(20);
const POLL: Duration = Duration::from_millis(200);

impl UnderTest {
    /// Fills a store's disk. If it is only almost full, waits until the store has noticed.
    pub(crate) async fn fill_disk(
        &self,
        fault: usize,
        store: StoreId,
        what: &Disturbance,
    ) -> Result<(), TargetError> {
        let path = self.record.directory().join("logs").join(format!("store-{store}.log"));
        let log = UsageLog::from_now(store, path);
        self.disturbances.full.lock().insert(fault, log.clone());
        self.disturb_disk_or_network(fault, what).await?;
        if matches!(what, Disturbance::DiskFull { .. }) || log.await_low(true, NOTICES_WITHIN).await
        {
            return Ok(());
        }
        self.restart(store).await?;
        let noticed = log.await_low(true, FIRST_CHECK_WITHIN).await;
        noticed.then_some(()).ok_or_else(|| failed("the store did not report low disk space"))
    }

    /// Makes a store whose disk has space again accept writes. Adds the usage that it had reported
    /// to the fault's effect.
    pub(crate) async fn end_low_space(
        &self,
        fault: usize,
        effect: Option<String>,
    ) -> Result<Option<String>, TargetError> {
        let Some(log) = self.disturbances.full.lock().get(&fault).cloned() else {
            return Ok(effect);
        };
        if !log.await_low(false, NOTICES_WITHIN).await {
            self.restart(log.store).await?;
        }
        self.disturbances.full.lock().remove(&fault);
        let usage = log.usages().into_iter().rfind(|usage| is_low(usage));
        let reported =
            usage.map(|usage| format!("store-{} reported disk usage {usage}", log.store));
        Ok(effect.into_iter().chain(reported).reduce(|one, other| format!("{one}; {other}")))
    }
}

impl UsageLog {
    fn from_now(store: StoreId, path: PathBuf) -> Self {
        Self { store, offset: fs::metadata(&path).map_or(0, |file| file.len()), path }
    }

    /// The usages that the store changed to, in order.
    fn usages(&self) -> Vec<String> {
        let Ok(mut file) = File::open(&self.path) else { return Vec::new() };
        // A log that became shorter was rotated.
        let is_same = file.metadata().is_ok_and(|file| file.len() >= self.offset);
        if is_same && file.seek(SeekFrom::Start(self.offset)).is_err() {
            return Vec::new();
        }
        let lines = BufReader::new(file).split(b'\n').map_while(Result::ok);
        lines.filter_map(|line| new_usage(&String::from_utf8_lossy(&line))).collect()
    }

    /// Waits until the store considers its space low, or no longer does. Returns true if in time.
    async fn await_low(&self, wanted: bool, within: Duration) -> bool {
        let look = || async { self.usages().last().is_some_and(|usage| is_low(usage)) == wanted };
        poll_until(within, POLL, look).await
    }
}

fn is_low(usage: &str) -> bool {
    matches!(usage, "AlmostFull" | "AlreadyFull")
}

/// The second usage of a line with `disk usage Normal->AlmostFull`.
fn new_usage(line: &str) -> Option<String> {
    let (_, usage) = line.split_once("disk usage ")?.1.split_once("->")?;
    Some(usage.chars().take_while(char::is_ascii_alphabetic).collect())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_changes_since_the_fault_began_count() {
        let file = tempfile::NamedTempFile::new().expect("a file");
        let old = "[WARN] [\"disk usage Normal->AlreadyFull (kv available=0)\"]\n";
        fs::write(file.path(), old).expect("written");
        let log = UsageLog::from_now(1, file.path().to_owned());
        assert!(log.usages().is_empty());
        let new = "[WARN] [\"disk usage Normal->AlmostFull\"]\n";
        for text in [format!("{old}[INFO] a->b\n{new}"), new.to_owned()] {
            fs::write(file.path(), text).expect("written");
            assert_eq!(log.usages(), ["AlmostFull"]);
        }
    }
}
