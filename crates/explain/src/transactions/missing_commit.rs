//! Finds a write of the example that has no commit record, although its transaction committed.

use super::{account::Account, versions::Versions};
use crate::{case::transaction_log::Txn, scene::Scene, words::moment};
use text::words::counted;

/// A write without a commit record, by the numbers of its transaction and its key.
#[derive(Debug, Clone, Copy)]
pub(super) struct MissingCommit {
    pub txn: usize,
    pub key: usize,
}

impl MissingCommit {
    /// Prefers the example's own key. A write that was read did exist, and GC may have removed it.
    pub fn find(versions: &Versions<'_>, shown: &[usize], own_key: Option<usize>) -> Option<Self> {
        let log = versions.log;
        let missing = log.missing_commits.iter().filter_map(|(event, key)| {
            Some(Self { txn: log.find(*event)?, key: *log.keys.get(key)? })
        });
        let is_unread = |missing: &Self| {
            log.all[missing.txn].written(missing.key).is_some_and(|write| {
                let mut reads = log.all.iter().flat_map(|txn| &txn.reads);
                !log.predecessors.contains_key(&write.state)
                    && reads.all(|read| read.state != write.state)
            })
        };
        missing
            .filter(|missing| shown.contains(&missing.txn) && is_unread(missing))
            .min_by_key(|missing| Some(missing.key) != own_key)
    }

    /// Says what is missing, and which other writers of the key failed while it may have been locked.
    pub fn sentence(
        self,
        scene: &Scene<'_>,
        versions: &Versions<'_>,
        account: &Account<'_>,
    ) -> String {
        let missing = format!(
            "{} committed, but its write of {} has no commit record",
            account.name(self.txn),
            account.key(self.key)
        );
        let all = &versions.log.all;
        let operation = |txn: &Txn| scene.case.timeline.operation(txn.event);
        let writer = &all[self.txn];
        let end_ns = operation(writer).and_then(|own| own.finish_ns).unwrap_or(u64::MAX);
        // The first later transaction that committed the key proves that the lock was gone.
        let later =
            all.iter().filter(|txn| txn.invoke_ns > end_ns && txn.written(self.key).is_some());
        let unlocked_ns = later.filter_map(|txn| txn.acknowledged_ns).min().unwrap_or(u64::MAX);
        let failed = all.iter().filter(|txn| txn.has_failed && txn.written(self.key).is_some());
        let failed: Vec<_> = failed
            .filter_map(operation)
            .filter(|other| other.invoke_ns <= unlocked_ns)
            .filter_map(|other| Some((other.finish_ns?, other.client)))
            .filter(|(failed_ns, _)| (writer.invoke_ns..=unlocked_ns).contains(failed_ns))
            .collect();
        let Some((failed_ns, client)) = failed.iter().min() else { return missing };
        let more = match failed.len() - 1 {
            0 => String::new(),
            more => format!(", as did {}", counted(more, "other")),
        };
        format!(
            "{missing}; another transaction on that key failed meanwhile (client {client}, at {}){more}",
            moment(*failed_ns)
        )
    }
}
