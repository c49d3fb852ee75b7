//! The components of TiKV's source files, for a panic in one of them.
//!
//! Files that serve several components have no row, such as raftstore's state machines, where the
//! consistency check panics too.

use crate::Component;
use histories::fault::ExitDiagnosis;

/// Code that panics because of its own state.
const OF_OWN_STATE: &[(&str, Component)] = &[
    ("src/server/lock_manager/", Component::Transactions),
    ("src/storage/lock_manager/", Component::Transactions),
    ("src/storage/txn/latch.rs", Component::Transactions),
    ("src/storage/txn/scheduler.rs", Component::Transactions),
    ("components/concurrency_manager/", Component::Transactions),
    ("components/cdc/", Component::ChangeFeed),
    ("components/resolved_ts/", Component::ChangeFeed),
    ("src/server/snap.rs", Component::Snapshots),
    ("raftstore/src/store/snap", Component::Snapshots),
    ("raftstore/src/store/worker/snap_gen.rs", Component::Snapshots),
    ("raftstore/src/store/worker/split_", Component::SplitsAndMerges),
    ("raftstore/src/coprocessor/split_", Component::SplitsAndMerges),
    ("raftstore/src/store/worker/read.rs", Component::LeaseReads),
];

/// Code that also panics on data that something else has damaged.
const OF_STORED_DATA: &[(&str, Component)] = &[
    ("src/storage/mvcc/", Component::Transactions),
    ("src/storage/txn/", Component::Transactions),
    ("src/storage/raw/", Component::RawRequests),
];

/// `is_data_sound` is false if an event may have damaged the store's data.
pub(super) fn component(crash: &ExitDiagnosis, is_data_sound: bool) -> Option<Component> {
    let location = crash.location.as_ref()?;
    // An assertion without a message of its own often guards against other components.
    if crash.message.as_ref().is_some_and(|message| message.starts_with("assertion")) {
        return None;
    }
    let of_data = if is_data_sound { OF_STORED_DATA } else { &[] };
    let mut rows = OF_OWN_STATE.iter().chain(of_data);
    rows.find(|(path, _)| location.contains(path)).map(|(_, component)| *component)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn of(location: &str, message: &str, is_data_sound: bool) -> Option<Component> {
        let crash = ExitDiagnosis {
            location: Some(location.into()),
            message: Some(message.into()),
            ..ExitDiagnosis::default()
        };
        component(&crash, is_data_sound)
    }

    #[test]
    fn a_panic_has_the_component_of_its_file_unless_another_can_cause_it() {
        let (feed, reader) = ("/a/components/cdc/src/delegate.rs:9", "src/storage/mvcc/mod.rs:4");
        assert_eq!(of(feed, "no downstream", false), Some(Component::ChangeFeed));
        assert_eq!(of(feed, "assertion failed: a > b", true), None);
        assert_eq!(of(reader, "no default value", true), Some(Component::Transactions));
        assert_eq!(of(reader, "no default value", false), None);
        assert_eq!(of("components/raftstore/src/store/fsm/peer.rs:7", "wrong hash", true), None);
    }
}
