//! The bugs that this tester has found. The tables in docs/track-record.md are generated from here
//! and from `claims.rs`, which says which entries count as distinct bugs.
//!
//! A first version is the first release whose source has the faulty code. A bug without a matcher
//! cannot be told from others by its findings, so it excuses nothing. The causes of traced bugs are
//! recognised in `episodes::known`, `episodes::raw`, `episodes::admin`, `change_feed::known` and
//! `judge::excuses::known`.

use super::{
    Affected, KnownBug, Matcher,
    Need::{
        self, ChangeFeed, InOwnRun, LeaderTransfer, MergedGets, PdElection, PowerFailure,
        ReplicaReads, Setting, StockScan, Traced,
    },
    versions::Merge,
};
use crate::{
    Kind,
    Severity::{Crash, Leak, Stall, WrongData},
};

const NOTHING: Matcher<'_> = Matcher::NOTHING;
const TRACED: Matcher<'_> = Matcher { traced: true, ..NOTHING };
const BLANK: KnownBug<'_> = KnownBug::declared("", NOTHING);

/// In-memory locks need both settings.
const IN_MEMORY: Need<'_> = Setting("pessimistic-txn.in-memory");
const PIPELINED_LOCKS: Need<'_> = Setting("pessimistic-txn.pipelined");

// The commits that fix several bugs.
const SHARED_LOCK_REWORK: Merge<'_> =
    merged("https://github.com/tikv/tikv/pull/20423", "2026-12-10");
/// The branch tidb-8.5 got it on the same day.
const UNDETERMINED_KEPT: Merge<'_> =
    merged("https://github.com/tikv/client-go/pull/2063", "2026-09-23");
const UNDETERMINED_REPORTED: Merge<'_> =
    merged("https://github.com/tikv/client-rust/pull/555", "2026-08-26");
const RESOLVER_REWORK: Merge<'_> =
    merged("https://github.com/tikv/client-rust/pull/561", "2026-10-17");

const TIKV: Affected<'_> = all_of("tikv");
const PD: Affected<'_> = all_of("pd");
const CLIENT_GO: Affected<'_> = all_of("client-go");
const TIKV_CLIENT: Affected<'_> = all_of("tikv-client");

const fn all_of(component: &str) -> Affected<'_> {
    Affected { component, ..Affected::ALL }
}

const fn tikv_from(version: &str) -> Affected<'_> {
    Affected { since: Some(version), ..TIKV }
}

const fn merged<'a>(pull: &'a str, date: &'a str) -> Merge<'a> {
    Merge { pull, date, commits_since_tag: None }
}

const fn merged_in_pd<'a>(pull: &'a str, date: &'a str, commits: u32) -> Merge<'a> {
    Merge { pull, date, commits_since_tag: Some(commits) }
}

/// Every bug that this tester has found.
pub static REGISTRY: &[KnownBug<'static>] = &[
    KnownBug {
        name: "prewrite-after-rollback",
        meaning: "An async commit can succeed with only some of its keys written",
        cause: "The first prewrite of a key without a pessimistic lock does not look for its \
                transaction's rollback record",
        severity: WrongData,
        affected: tikv_from("5.0.0"),
        upstream: Some("https://github.com/pingcap/tidb/issues/33641"),
        workaround: Some("Turn off async commit for pessimistic transactions"),
        needs: &[Traced("async commit")],
        matcher: TRACED,
        ..BLANK
    },
    KnownBug {
        name: "prewrite-after-commit",
        meaning: "A late prewrite after a leader change leaves a lock that blocks writes and GC",
        cause: "A late prewrite of a key without a pessimistic lock reaches a store that has \
                not cached the commit (tikv#11187)",
        severity: Stall,
        affected: TIKV,
        upstream: Some("https://github.com/tikv/tikv/issues/11187"),
        needs: &[Traced("a late prewrite of a committed key")],
        matcher: TRACED,
        ..BLANK
    },
    KnownBug {
        name: "flushed-lock-over-write",
        meaning: "A pipelined transaction loses a write if it locks the key after flushing it",
        cause: "A pipelined transaction locks a key after flushing its write, and the next \
                flush replaces the write",
        severity: WrongData,
        affected: tikv_from("8.0.0"),
        workaround: Some("Do not call LockKeys in a pipelined transaction"),
        needs: &[Traced("`LockKeys` in a pipelined transaction")],
        matcher: TRACED,
        ..BLANK
    },
    KnownBug {
        name: "unchecked-async-commit",
        meaning: "A transaction that failed with a duplicate key can still be committed",
        cause: "client-go uses async commit although a key is only checked for absence, so \
                the locks commit a transaction whose check failed",
        severity: WrongData,
        affected: CLIENT_GO,
        upstream: Some("https://github.com/pingcap/tidb/issues/69832"),
        workaround: Some("Turn off async commit for optimistic transactions"),
        needs: &[Traced("an optimistic transaction with async commit")],
        matcher: TRACED,
        ..BLANK
    },
    KnownBug {
        name: "foreign-rollback",
        meaning: "Safe-ts can pass an unresolved commit, although no wrong read has been seen",
        cause: "The resolved-ts observer forgets a key's lock when another transaction \
                writes a rollback record on that key",
        severity: WrongData,
        affected: Affected { master: Some(SHARED_LOCK_REWORK), ..tikv_from("5.1.0") },
        needs: &[Traced("async commit")],
        matcher: TRACED,
        ..BLANK
    },
    KnownBug {
        name: "repeated-shared-lock",
        meaning: "A retried request for a shared lock reports an existing key as absent",
        cause: "A request for a shared lock that its transaction already holds does not read \
                the key, and reports it as absent",
        severity: WrongData,
        affected: Affected { master: Some(SHARED_LOCK_REWORK), ..tikv_from("8.5.6") },
        workaround: Some("Avoid shared locks: keep tidb_foreign_key_check_in_shared_lock off"),
        needs: &[Traced("shared locks")],
        matcher: TRACED,
        ..BLANK
    },
    KnownBug {
        name: "shared-lock-on-primary",
        meaning: "A transaction fails with PrimaryMismatch when it resolves an old lock",
        cause: "CheckTxnStatus is rejected if another transaction has since taken a shared \
                lock on the primary key",
        severity: Stall,
        affected: Affected {
            fixed: &["8.5.9"],
            master: Some(merged("https://github.com/tikv/tikv/pull/20118", "2026-09-26")),
            ..tikv_from("8.5.6")
        },
        upstream: Some("https://github.com/tikv/tikv/issues/20117"),
        workaround: Some("Retry the transaction, or avoid shared locks"),
        needs: &[Traced("shared locks")],
        matcher: TRACED,
        ..BLANK
    },
    KnownBug {
        name: "overlapped-rollback",
        meaning: "A region's safe-ts stops after a rollback, so newer historical reads fail",
        cause: "The resolved-ts observer ignores a rollback that is folded into a commit \
                record, and keeps its lock (tikv#16634)",
        severity: Stall,
        affected: Affected { master: Some(SHARED_LOCK_REWORK), ..tikv_from("5.1.0") },
        upstream: Some("https://github.com/tikv/tikv/issues/16634"),
        workaround: Some("Split the region, or write the key again with a two-phase commit"),
        needs: &[Traced("async or one-phase commit")],
        matcher: TRACED,
        ..BLANK
    },
    KnownBug {
        name: "shared-locks-panic",
        meaning: "A store panics when GC resolves two shared locks of one key",
        cause: "One ResolveLock ends two shared locks of a key, and the resolved-ts observer \
                asserts that a command writes one record per key",
        severity: Crash,
        affected: Affected { master: Some(SHARED_LOCK_REWORK), ..tikv_from("8.5.6") },
        workaround: Some("Avoid shared locks: keep tidb_foreign_key_check_in_shared_lock off"),
        needs: &[Traced("shared locks")],
        matcher: TRACED,
        ..BLANK
    },
    KnownBug {
        name: "flushed-lock-panic",
        meaning: "A store panics when a pipelined transaction reads a key that it only locked",
        cause: "A pipelined transaction reads back a key that it has only locked, which \
                BufferBatchGet takes for unreachable",
        severity: Crash,
        affected: tikv_from("8.0.0"),
        workaround: Some("Do not call LockKeys in a pipelined transaction"),
        needs: &[Traced("`LockKeys` in a pipelined transaction")],
        matcher: TRACED,
        ..BLANK
    },
    KnownBug {
        name: "feed-lock-panic",
        meaning: "A store can panic when a change feed subscribes after a rollback",
        cause: "A key is locked again while a new subscription merges its lock scan, and the \
                change feed missed the end of the scanned lock (tikv#19048)",
        severity: Crash,
        // 8.3 and 8.4 notice the rollback, but then unwrap the record that it did not write. They
        // stay in the range, because it also protects attached clusters from that crash.
        affected: tikv_from("8.3.0"),
        upstream: Some("https://github.com/tikv/tikv/issues/19048"),
        needs: &[ChangeFeed],
        matcher: Matcher { crash: Some("left: MiniLock"), ..TRACED },
        ..BLANK
    },
    KnownBug {
        name: "feed-overlapped-rollback",
        meaning: "A change feed stops advancing after a rollback that writes no record",
        cause: "The change feed misses a rollback whose timestamp already has a commit \
                record, and keeps its lock",
        severity: Stall,
        affected: tikv_from("8.5.0"),
        upstream: Some("https://github.com/tikv/tikv/pull/19025"),
        workaround: Some("Write the key again with a two-phase commit"),
        needs: &[Traced("a change feed, and async or one-phase commit")],
        matcher: TRACED,
        ..BLANK
    },
    KnownBug {
        name: "feed-stale-old-value",
        meaning: "A change feed reports a stale old value after a transaction locks a key twice",
        cause: "A lock caches the key's value for the feed, and a later lock replaces it only if \
                the region has a subscriber",
        severity: WrongData,
        affected: tikv_from("6.0.0"),
        needs: &[Traced("a change feed that subscribes again, and a retried statement")],
        matcher: TRACED,
        ..BLANK
    },
    KnownBug {
        name: "value-after-rollback",
        meaning: "A long value is never collected after a late prewrite is rolled back",
        cause: "A rollback that finds its own record removes a later lock of its \
                transaction, but not the lock's long value",
        severity: Leak,
        affected: TIKV,
        needs: &[Traced("a pessimistic transaction")],
        matcher: TRACED,
        ..BLANK
    },
    KnownBug {
        name: "reflushed-value",
        meaning: "A long value is never collected if a pipelined transaction overwrites it",
        cause: "A flush replaces its transaction's earlier lock, but leaves that lock's long \
                value",
        severity: Leak,
        affected: tikv_from("8.0.0"),
        needs: &[Traced("a pipelined transaction")],
        matcher: TRACED,
        ..BLANK
    },
    KnownBug {
        name: "memory-lock-after-gc",
        meaning: "GC leaves a pessimistic lock in memory until a transaction resolves it",
        cause: "ScanLock lists pessimistic locks in memory, but ResolveLock ends only those \
                on disk",
        severity: Leak,
        affected: tikv_from("7.6.0"),
        needs: &[Traced("a pessimistic transaction"), IN_MEMORY, PIPELINED_LOCKS],
        matcher: TRACED,
        ..BLANK
    },
    KnownBug {
        name: "restored-gc-fence",
        meaning: "A restored backup can lack a row",
        cause: "A backup copies a commit record with its GC fence, but not the later version \
                that the fence points to",
        severity: WrongData,
        affected: tikv_from("5.0.0"),
        workaround: Some("Turn off async and one-phase commit"),
        needs: &[Traced("a backup, and async or one-phase commit")],
        matcher: TRACED,
        ..BLANK
    },
    KnownBug {
        name: "flashback-tears-commit",
        meaning: "A flashback can leave a committed transaction with only some of its writes",
        cause: "A flashback rolls back every lock without asking its primary key \
                (tikv#17415)",
        severity: WrongData,
        affected: TIKV,
        upstream: Some("https://github.com/tikv/tikv/issues/17415"),
        workaround: Some("Stop all writers and resolve their locks before a flashback"),
        needs: &[Traced("a flashback over a leftover lock")],
        matcher: TRACED,
        ..BLANK
    },
    KnownBug {
        name: "early-log-checkpoint",
        meaning: "A restore to a log backup's checkpoint can lack part of a pipelined transaction",
        cause: "The locks of a pipelined transaction stop holding the checkpoint back once its \
                primary key is committed",
        severity: WrongData,
        affected: tikv_from("8.4.0"),
        workaround: Some("Avoid pipelined DML while a log backup runs"),
        needs: &[Traced("a pipelined transaction and a log backup")],
        matcher: TRACED,
        ..BLANK
    },
    KnownBug {
        name: "cached-weak-read",
        meaning: "A snapshot read can miss a commit after a weak read of the same rows",
        cause: "A read at the isolation level RC ignores locks, but its response is still \
                marked as cacheable",
        severity: WrongData,
        affected: TIKV,
        workaround: Some("Keep tidb_read_consistency strict, or turn off the coprocessor cache"),
        needs: &[Traced("`tidb_read_consistency = weak`")],
        matcher: TRACED,
        ..BLANK
    },
    KnownBug {
        name: "reverse-check-ts",
        meaning: "A descending read-committed scan can return an old value of a row with many \
                versions",
        cause: "After 16 versions of a key, a backward scan seeks without the check of \
                RCCheckTS",
        severity: WrongData,
        affected: tikv_from("6.0.0"),
        upstream: Some("https://github.com/tikv/tikv/issues/20561"),
        workaround: Some("Keep tidb_rc_read_check_ts off"),
        needs: &[Traced("`tidb_rc_read_check_ts`")],
        matcher: TRACED,
        ..BLANK
    },
    KnownBug {
        name: "lookup-lock-panic",
        meaning: "A store panics when a pushed-down index lookup meets a lock after many \
                entries",
        cause: "The lookup discards the error of its index scan if it has a full batch, and \
                resumes the ended scan",
        severity: Crash,
        affected: tikv_from("8.5.5"),
        workaround: Some("Do not push index lookups down"),
        needs: &[Traced("a hint or policy that pushes index lookups down")],
        matcher: TRACED,
        ..BLANK
    },
    KnownBug {
        name: "flashback-lock-panic",
        meaning: "A store panics in a flashback, and the region then stays closed",
        cause: "A flashback rolls back a lock that a late request left after its transaction \
                had committed the key",
        severity: Crash,
        affected: TIKV,
        workaround: Some("Stop all writers and resolve their locks before a flashback"),
        needs: &[Traced("a flashback over a leftover lock")],
        matcher: TRACED,
        ..BLANK
    },
    KnownBug {
        name: "flashback-stays-closed",
        meaning: "A flashback can seem to succeed, but leave a region unchanged and closed",
        cause: "Its first phase takes a pessimistic lock that is about to leave memory for its \
                own lock",
        severity: Stall,
        affected: TIKV,
        workaround: Some("Set pessimistic-txn.in-memory = false before a flashback"),
        needs: &[Traced("a flashback over a leftover lock"), IN_MEMORY, PIPELINED_LOCKS],
        matcher: TRACED,
        ..BLANK
    },
    KnownBug {
        name: "scan-mvcc-panic",
        meaning: "A store panics when tikv-ctl inspects a key that has a shared lock",
        cause: "The collector behind ScanMvcc calls unimplemented!() for a shared lock",
        severity: Crash,
        affected: tikv_from("8.5.6"),
        workaround: Some("Do not run tikv-ctl mvcc or scan while shared locks are in use"),
        needs: &[Traced("shared locks")],
        matcher: TRACED,
        ..BLANK
    },
    KnownBug {
        name: "merged-gets",
        meaning: "Under load, a get can miss an async or one-phase commit",
        cause: "Merged gets share a snapshot that is older than their check of in-memory \
                locks",
        severity: WrongData,
        affected: tikv_from("5.0.0"),
        upstream: Some("https://github.com/tikv/tikv/issues/20610"),
        workaround: Some("Set server.enable-request-batch = false"),
        needs: &[MergedGets, Setting("server.enable-request-batch")],
        matcher: TRACED,
        ..BLANK
    },
    KnownBug {
        name: "follower-read-index-panic",
        meaning: "A follower panics if the response to one of its replica reads is lost",
        cause: "After a lost ReadIndex response, `assertion failed: \
                read.read_index.is_some()`",
        severity: Crash,
        affected: Affected {
            also_since: &["7.1.7", "7.5.5", "8.1.2", "8.5.0"],
            master: Some(merged("https://github.com/tikv/tikv/pull/20447", "2026-12-11")),
            ..tikv_from("6.5.12")
        },
        upstream: Some("https://github.com/tikv/tikv/issues/20000"),
        needs: &[ReplicaReads],
        matcher: Matcher { crash: Some("assertion failed: read.read_index.is_some()"), ..NOTHING },
        ..BLANK
    },
    KnownBug {
        name: "entry-cache-warm-up-panic",
        meaning: "A debug build can panic during a leader transfer",
        cause: "A debug assertion, `entries should not have been fetched`, which release \
                builds lack",
        severity: Crash,
        affected: tikv_from("6.4.0"),
        workaround: Some("Use a release build"),
        needs: &[LeaderTransfer],
        matcher: Matcher { crash: Some("entries should not have been fetched"), ..NOTHING },
        ..BLANK
    },
    KnownBug {
        name: "leader-read-behind-follower",
        meaning: "A raw read on the leader can miss a write that a follower already returned",
        cause: "The follower applied the write first, and the leader's lease read does not \
                wait for it",
        severity: WrongData,
        affected: TIKV,
        upstream: Some("https://github.com/pingcap/tidb/issues/43583"),
        workaround: Some("Do not mix leader and follower reads of raw keys"),
        needs: &[Traced("raw replica reads")],
        matcher: TRACED,
        ..BLANK
    },
    KnownBug {
        name: "busy-store-after-merge",
        meaning: "A restarted store keeps reporting that it is busy, and gets no leaders",
        cause: "A learner that missed its removal never hears from a leader, and the store waits \
                five minutes for it to catch up (resembles tikv#15919)",
        severity: Stall,
        affected: TIKV,
        needs: &[Traced("a restarted store with a stale peer")],
        matcher: TRACED,
        ..BLANK
    },
    KnownBug {
        name: "pd-leveldb-manifest",
        meaning: "PD does not start if the power fails shortly after its restart",
        cause: "Its goleveldb does not sync a new manifest",
        severity: Crash,
        affected: Affected {
            master: Some(merged_in_pd("https://github.com/tikv/pd/pull/11598", "2026-11-16", 615)),
            ..PD
        },
        upstream: Some("https://github.com/tikv/pd/issues/11596"),
        workaround: Some("Remove region-meta and hot-region from PD's data directory"),
        needs: &[PowerFailure],
        matcher: Matcher { crash: Some("ErrLevelDBOpen]leveldb: manifest corrupted"), ..NOTHING },
        ..BLANK
    },
    KnownBug {
        name: "cas-beside-plain-puts",
        meaning: "A CAS and a non-atomic put of one key can lose each other's effect",
        cause: "The client's documentation warns against mixing the two modes",
        severity: WrongData,
        affected: all_of("TiKV, if misused"),
        workaround: Some("Use atomic mode in every client that writes the key"),
        shown_by: Some("--workload register --nemesis none --atomic mixed --time 40"),
        needs: &[InOwnRun("clients in both modes")],
        matcher: Matcher { kinds: &[Kind::LostUpdate, Kind::OldValue, Kind::NoOrder], ..NOTHING },
        ..BLANK
    },
    KnownBug {
        name: "lease-longer-than-election",
        meaning: "A store whose lease outlasts the others' election timeout serves stale reads",
        cause: "Each store validates only its own settings",
        severity: WrongData,
        affected: all_of("TiKV, if misused"),
        workaround: Some("Give all stores the same lease and election settings"),
        needs: &[Traced("stores with different timers")],
        ..BLANK
    },
    KnownBug {
        name: "tikv-client-repeats-writes",
        meaning: "A retried raw write can apply twice, and a CAS that succeeded can report failure",
        cause: "It retries writes of unknown outcome",
        severity: WrongData,
        affected: TIKV_CLIENT,
        workaround: Some("Turn off the client's retries of raw writes"),
        shown_by: Some(
            "--workload register --nemesis pause-leader --client tikv-client-stock --time 60 \
             --operations get=8,put=5,cas=4",
        ),
        needs: &[InOwnRun("a lost or late response")],
        matcher: Matcher {
            kinds: &[Kind::OldValue, Kind::LostUpdate, Kind::FailedWriteObserved, Kind::NoOrder],
            ..TRACED
        },
        ..BLANK
    },
    KnownBug {
        name: "tikv-client-scans",
        meaning: "A raw scan across regions can miss keys, repeat them or never return",
        cause: "A scan stops after the first region, or wraps around from the last to the \
                first until it reaches its limit",
        severity: WrongData,
        affected: TIKV_CLIENT,
        upstream: Some("https://github.com/tikv/client-rust/pull/579"),
        shown_by: Some(
            "--workload register --nemesis none --client tikv-client-stock --regions 3 --time 20 \
             --operations get=4,put=4,scan=1",
        ),
        needs: &[StockScan],
        matcher: Matcher { kinds: &[Kind::MissingKey], ..TRACED },
        ..BLANK
    },
    KnownBug {
        name: "tikv-client-unsent-batch",
        meaning: "A batch put or delete can be acknowledged without being sent while PD is unreachable",
        cause: "If the region is not cached, PD's error ends the list of requests instead of \
                being returned (`raw/requests.rs`)",
        severity: WrongData,
        affected: TIKV_CLIENT,
        needs: &[Traced("a failed lookup of a region")],
        matcher: TRACED,
        ..BLANK
    },
    KnownBug {
        name: "tikv-client-skips-writes",
        meaning: "A transaction can be acknowledged without some of its writes after a split",
        cause: "It skips the prewrite or commit of a key whose region cannot be found \
                (`transaction/requests.rs`)",
        severity: WrongData,
        affected: TIKV_CLIENT,
        needs: &[Traced("a failed lookup of a region")],
        matcher: TRACED,
        ..BLANK
    },
    KnownBug {
        name: "tikv-client-missing-primary",
        meaning: "Keys stay locked if a transaction's primary key was never locked",
        cause: "The crate looks for `TxnNotFound` in the wrong kind of error \
                (`transaction/lock.rs`), and does not retry a failed rollback",
        severity: Stall,
        affected: Affected { master: Some(RESOLVER_REWORK), ..TIKV_CLIENT },
        upstream: Some("https://github.com/tikv/client-rust/issues/543"),
        workaround: Some("Resolve the locks with another client"),
        needs: &[Traced("a transaction across regions")],
        matcher: TRACED,
        ..BLANK
    },
    KnownBug {
        name: "tikv-client-memory-lock",
        meaning: "A pessimistic lock of a dead transaction keeps blocking writes of its key",
        cause: "The crate resolves it with ResolveLock, which misses the locks in a leader's memory",
        severity: Stall,
        affected: Affected { master: Some(RESOLVER_REWORK), ..TIKV_CLIENT },
        workaround: Some("Set pessimistic-txn.in-memory to false"),
        needs: &[Traced("a dead pessimistic transaction"), IN_MEMORY, PIPELINED_LOCKS],
        matcher: TRACED,
        ..BLANK
    },
    KnownBug {
        name: "tikv-client-async-locks",
        meaning: "Locks of an abandoned async commit stay until garbage collection",
        cause: "Reads and writes never resolve them (`transaction/lock.rs`)",
        severity: Stall,
        affected: Affected { master: Some(RESOLVER_REWORK), ..TIKV_CLIENT },
        upstream: Some("https://github.com/tikv/client-rust/issues/528"),
        workaround: Some("Resolve the locks with another client, or turn off async commit"),
        needs: &[Traced("an abandoned async commit")],
        matcher: TRACED,
        ..BLANK
    },
    KnownBug {
        name: "tikv-client-gc-tears-commit",
        meaning: "The client's garbage collection can commit part of an async-commit transaction",
        cause: "It does not count missing locks (`transaction/requests.rs`)",
        severity: WrongData,
        affected: Affected { master: Some(RESOLVER_REWORK), ..TIKV_CLIENT },
        workaround: Some("Turn off async commit"),
        needs: &[Traced("`use_async_commit`")],
        matcher: TRACED,
        ..BLANK
    },
    KnownBug {
        name: "write-after-import",
        meaning: "Raw writes just after an import are acknowledged and lost under API V2",
        cause: "The import has a fresh timestamp from PD, and later writes get older ones that \
                the store has cached",
        severity: WrongData,
        affected: TIKV,
        workaround: Some("Wait five seconds after an import before writing its keys"),
        needs: &[Traced("API V2")],
        matcher: TRACED,
        ..BLANK
    },
    KnownBug {
        name: "range-delete-old-versions",
        meaning: "Reads return overwritten and deleted values during a raw range delete under API V2",
        cause: "A range delete removes the versions of a key newest first, in batches of 256",
        severity: WrongData,
        affected: TIKV,
        workaround: Some("Do not read a range while it is being deleted"),
        needs: &[Traced("API V2")],
        matcher: TRACED,
        ..BLANK
    },
    KnownBug {
        name: "range-delete-drops-files",
        meaning: "Reads return overwritten values during a raw range delete, also under API V1",
        cause: "A range delete first drops the SST files within its range, which uncovers \
                older values in the files that remain",
        severity: WrongData,
        affected: TIKV,
        workaround: Some("Do not read a range while it is being deleted"),
        needs: &[Traced("changed compaction settings, at least in a small store")],
        matcher: TRACED,
        ..BLANK
    },
    KnownBug {
        name: "gc-during-read",
        meaning: "A long raw batch get under API V2 can miss a key or return a deleted value during GC",
        cause: "The compaction filter removes a replaced version from before the safe point, \
                even if its successor is newer than a running read's snapshot",
        severity: WrongData,
        affected: TIKV,
        needs: &[Traced("API V2, and a read that outlasts a compaction")],
        matcher: TRACED,
        ..BLANK
    },
    KnownBug {
        name: "deleted-key-ttl",
        meaning: "RawGetKeyTTL reports a deleted key as existing under API V2",
        cause: "It looks at the expiry of the newest version, and not at its delete flag",
        severity: WrongData,
        affected: TIKV,
        workaround: Some("Use a get to find out whether a key exists"),
        needs: &[Traced("API V2")],
        matcher: TRACED,
        ..BLANK
    },
    KnownBug {
        name: "key-ttl-panic",
        meaning: "RawGetKeyTTL crashes a store that has TTL off, which is the default",
        cause: "The raw store panics for this call under API V1, instead of returning an error",
        severity: Crash,
        affected: TIKV,
        upstream: Some("https://github.com/tikv/tikv/issues/14413"),
        workaround: Some("Send the call only to stores with storage.enable-ttl"),
        needs: &[Traced("one raw request")],
        matcher: TRACED,
        ..BLANK
    },
    KnownBug {
        name: "raw-cf-panic",
        meaning: "Raw writes to the column families lock and write can crash the store",
        cause: "The resolved-ts observer takes them for a transaction's, and panics on their \
                keys or values",
        severity: Crash,
        affected: TIKV,
        workaround: Some("Set resolved-ts.enable = false, or use only the default column family"),
        needs: &[Traced("a raw write that names a column family"), Setting("resolved-ts.enable")],
        matcher: TRACED,
        ..BLANK
    },
    KnownBug {
        name: "api-switch-hides-keys",
        meaning: "A store accepts API V2 despite raw keys that begin with m or t, and then hides them",
        cause: "The check before a switch takes every key that begins with m or t for one of \
                TiDB's",
        severity: Stall,
        affected: all_of("TiKV, if misused"),
        workaround: Some("Migrate raw data to API V2 with a backup, never by changing the setting"),
        needs: &[Traced("a switch to API V2")],
        matcher: TRACED,
        ..BLANK
    },
    KnownBug {
        name: "api-switch-skips-keys",
        meaning: "A store accepts API V2 despite keys from u upwards, and then hides them",
        cause: "The check before a switch encodes the open end of its last range as the first key, \
                so that range is empty",
        severity: Stall,
        affected: TIKV,
        workaround: Some("Migrate raw data to API V2 with a backup, never by changing the setting"),
        needs: &[Traced("a switch to API V2")],
        matcher: TRACED,
        ..BLANK
    },
    KnownBug {
        name: "ingest-tears-batch",
        meaning: "A read can see a part of a batch while the store ingests a file for other keys",
        cause: "An ingestion that lets writes go on publishes RocksDB's next sequence number, \
                which a write in progress is using",
        severity: WrongData,
        affected: Affected {
            also_since: &["8.5.3"],
            fixed: &["7.5.8", "8.5.8"],
            master: Some(merged("https://github.com/tikv/tikv/pull/19906", "2026-07-30")),
            ..tikv_from("7.5.7")
        },
        upstream: Some("https://github.com/tikv/tikv/issues/19891"),
        needs: &[Traced("an import concurrent with a batch")],
        matcher: TRACED,
        ..BLANK
    },
    KnownBug {
        name: "pd-stale-default-rule",
        meaning: "PD can show one number of replicas, while its default rule has another",
        cause: "Switching placement rules on keeps the stored default rule, whatever the \
                replication settings have become",
        severity: WrongData,
        affected: PD,
        workaround: Some("Change the replication settings only while placement rules are on"),
        needs: &[Traced("switching placement rules on")],
        matcher: TRACED,
        ..BLANK
    },
    KnownBug {
        name: "pd-drops-unmatched-rule",
        meaning: "A new leader of PD deletes a rule that no store matches, and may then never serve",
        cause: "Loading a rule validates it like a new one, and deletes it if that fails",
        severity: WrongData,
        // These load the rules before the stores, and so have pd#9602 instead.
        affected: Affected {
            except: &[["7.6.0", "8.1.2"], ["8.2.0", "8.5.3"], ["9.0.0-alpha", "9.0.0-beta.1"]],
            ..PD
        },
        workaround: Some(
            "Change the rules before relabelling or removing the last store that they match",
        ),
        needs: &[Traced("a rule whose label no store has any more")],
        matcher: TRACED,
        ..BLANK
    },
    KnownBug {
        name: "online-duration-truncated",
        meaning: "Setting raft-write-wait-duration to 40us online sets it to zero until the next restart",
        cause: "An online change carries its duration in whole milliseconds",
        severity: WrongData,
        affected: Affected {
            master: Some(merged("https://github.com/tikv/tikv/pull/19983", "2026-08-14")),
            ..TIKV
        },
        upstream: Some("https://github.com/tikv/tikv/pull/19983"),
        workaround: Some("Change durations below a millisecond in the file, and restart"),
        needs: &[Traced("an online change of a short duration")],
        matcher: TRACED,
        ..BLANK
    },
    KnownBug {
        name: "ttl-interval-panic",
        meaning: "Changing ttl-check-poll-interval online crashes a store that has TTL off",
        cause: "The change is sent to a worker that is started only with TTL, and the error is \
                unwrapped",
        severity: Crash,
        affected: TIKV,
        workaround: Some("Change it only on stores with storage.enable-ttl"),
        needs: &[Traced("an online change of that interval")],
        matcher: TRACED,
        ..BLANK
    },
    KnownBug {
        name: "titan-section-defaults",
        meaning: "After an online change of a Titan setting of writecf, the store cannot start again",
        cause: "Once the file has a titan section for a column family, its blob-run-mode \
                defaults to normal instead of read-only",
        severity: Crash,
        affected: TIKV,
        workaround: Some("Add blob-run-mode = \"read-only\" to that section of the file"),
        needs: &[Traced("an online change of that section")],
        matcher: TRACED,
        ..BLANK
    },
    KnownBug {
        name: "profiling-sample-panic",
        meaning: "Changing the heap profiler's sample rate online crashes a store whose profiler is off",
        cause: "The allocator's error is unwrapped",
        severity: Crash,
        affected: TIKV,
        workaround: Some("Start the store with MALLOC_CONF=prof:true, as tiup does"),
        needs: &[Traced("an online change of that rate")],
        matcher: TRACED,
        ..BLANK
    },
    KnownBug {
        name: "memory-engine-blocks-restart",
        meaning: "A store accepts thresholds of the in-memory engine with which it cannot start again",
        cause: "The store keeps the engine off and skips its validation, but writes to its file \
                that it is on",
        severity: Crash,
        affected: TIKV,
        needs: &[Traced("an online change of those thresholds")],
        matcher: TRACED,
        ..BLANK
    },
    KnownBug {
        name: "zero-blocks-restart",
        meaning: "A store accepts zero for a size or a number of threads, and then cannot start again",
        cause: "Neither backup.io-thread-size nor coprocessor.region-split-size is checked for \
                zero",
        severity: Crash,
        affected: TIKV,
        needs: &[Traced("an online change to zero")],
        matcher: TRACED,
        ..BLANK
    },
    KnownBug {
        name: "pd-zero-interval-panic",
        meaning: "PD accepts zero or less for an interval, and then crashes",
        cause: "The interval reaches a ticker unchecked",
        severity: Crash,
        affected: PD,
        upstream: Some("https://github.com/tikv/pd/pull/12185"),
        needs: &[Traced("an online change to zero")],
        matcher: TRACED,
        ..BLANK
    },
    KnownBug {
        name: "pool-resize-deadlock",
        meaning: "A store's status port hangs if a raftstore setting changes while its pool grows",
        cause: "The thread that grows the pool takes the settings' read lock again while it holds \
                it, and the next change waits for the write lock in between",
        severity: Stall,
        affected: TIKV,
        workaround: Some("Wait a few seconds after raising store-pool-size or store-io-pool-size"),
        needs: &[Traced("two online changes in quick succession")],
        matcher: TRACED,
        ..BLANK
    },
    KnownBug {
        name: "data-key-race",
        meaning: "A store cannot decrypt a file that it created while its data key rotated",
        cause: "The key manager reads the current key and its id at different times",
        severity: WrongData,
        affected: TIKV,
        workaround: Some("Keep data-key-rotation-period long"),
        needs: &[Traced("encryption at rest")],
        matcher: TRACED,
        ..BLANK
    },
    KnownBug {
        name: "failed-snapshot-keeps-peer",
        meaning: "A peer that fails to apply a snapshot keeps running after PD has removed it",
        cause: "It stays in the state of handling that snapshot, in which it never asks whether \
                it was removed",
        severity: Stall,
        affected: Affected { also_since: &["7.5.3", "8.1.1"], ..tikv_from("6.5.11") },
        needs: &[Traced("a damaged snapshot or an I/O error")],
        matcher: TRACED,
        ..BLANK
    },
    KnownBug {
        name: "destroy-races-with-split",
        meaning: "A store can panic after it removes a peer that a split is just creating",
        cause: "The asynchronous destruction of an uninitialized peer deletes the record of the \
                peer that has replaced it",
        severity: Crash,
        affected: Affected {
            master: Some(merged("https://github.com/tikv/tikv/pull/20379", "2026-11-10")),
            ..tikv_from("9.0.0")
        },
        upstream: Some("https://github.com/tikv/tikv/issues/20378"),
        needs: &[Traced("a split that derives the left region")],
        matcher: TRACED,
        ..BLANK
    },
    KnownBug {
        name: "pd-drops-evictions",
        meaning: "A new leader of PD drops all evictions if one names a store that PD has forgotten",
        cause: "Removing a tombstone keeps its eviction, and the scheduler does not load with an \
                unknown store",
        severity: WrongData,
        affected: PD,
        workaround: Some("End a store's eviction before removing its tombstone"),
        needs: &[Traced("an eviction of a store whose tombstone was removed")],
        matcher: TRACED,
        ..BLANK
    },
    KnownBug {
        name: "pd-heartbeat-reverts-store",
        meaning: "A change of a store's state or labels can be lost at PD's next change of leader",
        cause: "A concurrent heartbeat writes the store's earlier record back to etcd",
        severity: WrongData,
        affected: Affected {
            master: Some(merged_in_pd("https://github.com/tikv/pd/pull/11263", "2026-11-03", 590)),
            ..PD
        },
        upstream: Some("https://github.com/tikv/pd/pull/11097"),
        needs: &[Traced("a change that races with a store's heartbeat")],
        matcher: TRACED,
        ..BLANK
    },
    KnownBug {
        name: "pd-resets-split-bucket",
        meaning: "The settings of the split-bucket scheduler are lost at PD's second change of leader",
        cause: "A leader that loads the scheduler overwrites its stored settings with null",
        severity: WrongData,
        affected: Affected {
            master: Some(merged_in_pd("https://github.com/tikv/pd/pull/9621", "2025-08-07", 58)),
            ..PD
        },
        workaround: Some("Check its settings after each change of leader"),
        needs: &[Traced("the split-bucket scheduler")],
        matcher: TRACED,
        ..BLANK
    },
    KnownBug {
        name: "pd-stale-controller-config",
        meaning: "PD keeps listing the old value of a resource controller's setting after a change",
        cause: "The change replaces the resource manager's copy, and the listing shows the server's",
        severity: WrongData,
        affected: Affected { since: Some("9.0.0"), ..PD },
        workaround: Some("Read these settings from the resource manager's own page"),
        needs: &[Traced("a change of such a setting")],
        matcher: TRACED,
        ..BLANK
    },
    KnownBug {
        name: "lock-waiter-deadlock",
        meaning: "A store stops serving a contended key, and soon all writes, until it is restarted",
        cause: "A woken fair waiter that meets a new lock waits for its timeout's error, while it \
                holds the queue that the timeout needs",
        severity: Stall,
        affected: Affected {
            fixed: &["8.5.9"],
            master: Some(merged("https://github.com/tikv/tikv/pull/20102", "2026-09-23")),
            ..tikv_from("7.0.0")
        },
        upstream: Some("https://github.com/tikv/tikv/issues/20074"),
        workaround: Some("Turn off fair locking: set tidb_pessimistic_txn_fair_locking to OFF"),
        needs: &[Traced("fair locking, and waits that expire on a hot key")],
        matcher: TRACED,
        ..BLANK
    },
    KnownBug {
        name: "range-delete-stops-safe-ts",
        meaning: "A region's safe-ts stops after a range delete has removed a lock",
        cause: "The resolved-ts observer ignores range deletes, and keeps waiting for their locks",
        severity: Stall,
        affected: tikv_from("5.1.0"),
        workaround: Some("Resolve the locks of a range before deleting it, as TiDB's GC does"),
        needs: &[Traced("client-go's `DeleteRange` over a lock")],
        matcher: TRACED,
        ..BLANK
    },
    KnownBug {
        name: "memory-lock-after-range-delete",
        meaning: "A pessimistic lock outlives the range delete of its key",
        cause: "A range delete clears the lock column family, but not the leader's locks in memory",
        severity: Leak,
        affected: tikv_from("6.0.0"),
        needs: &[Traced("a range delete over a pessimistic lock"), IN_MEMORY, PIPELINED_LOCKS],
        matcher: TRACED,
        ..BLANK
    },
    KnownBug {
        name: "open-range-delete",
        meaning: "A transactional range delete without an end fails in the last region",
        cause: "The store encodes the empty end as a key, which then lies before the start",
        severity: Stall,
        affected: TIKV,
        workaround: Some("Give DeleteRange an end beyond all keys"),
        needs: &[Traced("client-go's `DeleteRange` without an end")],
        matcher: TRACED,
        ..BLANK
    },
    KnownBug {
        name: "open-reverse-scan",
        meaning: "A transactional reverse scan without an upper bound returns nothing, or fails",
        cause: "The store encodes the empty bound as a key, which lies before all others",
        severity: WrongData,
        affected: TIKV,
        upstream: Some("https://github.com/tikv/client-go/issues/1781"),
        workaround: Some("Give IterReverse a bound beyond all keys"),
        needs: &[Traced("client-go's `IterReverse` without a bound")],
        matcher: TRACED,
        ..BLANK
    },
    KnownBug {
        name: "client-go-secondary-check",
        meaning: "An acknowledged async commit is rolled back if a store fails to read one of its locks",
        cause: "A resolver takes an error of CheckSecondaryLocks for a missing lock",
        severity: WrongData,
        affected: CLIENT_GO,
        workaround: Some("Turn off async commit"),
        needs: &[Traced("async commit, and an I/O error or a stalled store during its recovery")],
        matcher: TRACED,
        ..BLANK
    },
    KnownBug {
        name: "client-go-commit-abort",
        meaning: "A committed transaction is reported as failed if the retry of its commit meets an I/O error",
        cause: "Any response to the retry of a commit clears its undetermined state",
        severity: WrongData,
        affected: Affected { master: Some(UNDETERMINED_KEPT), ..CLIENT_GO },
        needs: &[Traced("a lost response, and then an I/O error")],
        matcher: TRACED,
        ..BLANK
    },
    KnownBug {
        name: "client-go-stale-commit",
        meaning: "A committed transaction is reported as failed after a leader change",
        cause: "It takes StaleCommand and RegionNotFound for proof that a commit had no effect",
        severity: WrongData,
        affected: CLIENT_GO,
        upstream: Some("https://github.com/pingcap/tidb/issues/21355"),
        needs: &[Traced("a leader change during a commit, and retries that fail")],
        matcher: TRACED,
        ..BLANK
    },
    KnownBug {
        name: "client-go-stale-prewrite",
        meaning: "An async or one-phase commit is reported as failed after a leader change",
        cause: "It takes StaleCommand and RegionNotFound for proof that a prewrite had no \
                effect",
        severity: WrongData,
        affected: CLIENT_GO,
        upstream: Some("https://github.com/pingcap/tidb/issues/21355"),
        needs: &[Traced("a leader change during a prewrite, and retries that fail")],
        matcher: TRACED,
        ..BLANK
    },
    KnownBug {
        name: "client-go-pipelined-commit",
        meaning: "A committed pipelined transaction is reported as failed",
        cause: "The commit of a pipelined transaction never returns ErrResultUndetermined",
        severity: WrongData,
        affected: Affected { master: Some(UNDETERMINED_KEPT), ..CLIENT_GO },
        upstream: Some("https://github.com/tikv/client-go/issues/2062"),
        needs: &[Traced("a pipelined transaction, and a lost response")],
        matcher: TRACED,
        ..BLANK
    },
    KnownBug {
        name: "client-go-pipelined-rollback",
        meaning: "A pipelined transaction commits only its primary key after a leader change",
        cause: "After a commit that seems to have failed, the cleanup rolls back every region \
                without asking the primary key",
        severity: WrongData,
        affected: CLIENT_GO,
        workaround: Some("Avoid pipelined DML"),
        needs: &[Traced("a pipelined transaction, a leader change, and retries that fail")],
        matcher: TRACED,
        ..BLANK
    },
    KnownBug {
        name: "client-go-split-prewrite",
        meaning: "An async or one-phase commit is reported as failed after a split",
        cause: "It forgets the RPC error of a prewrite whose retry is divided between two \
                regions",
        severity: WrongData,
        affected: Affected { master: Some(UNDETERMINED_KEPT), ..CLIENT_GO },
        needs: &[Traced("a lost response, a split, and then an error")],
        matcher: TRACED,
        ..BLANK
    },
    KnownBug {
        name: "client-go-raw-batch-get",
        meaning: "A raw batch get reports keys as absent if the store fails to read them",
        cause: "It ignores the errors in the pairs of a response",
        severity: WrongData,
        affected: CLIENT_GO,
        needs: &[Traced("an I/O error")],
        matcher: TRACED,
        ..BLANK
    },
    KnownBug {
        name: "client-go-raw-scan",
        meaning: "A raw scan returns an empty key in place of a region's keys if the store fails to read",
        cause: "It ignores the errors in the pairs of a response",
        severity: WrongData,
        affected: CLIENT_GO,
        upstream: Some("https://github.com/tikv/client-go/pull/1179"),
        needs: &[Traced("an I/O error")],
        matcher: TRACED,
        ..BLANK
    },
    KnownBug {
        name: "client-go-repeats-writes",
        meaning: "A raw CAS that swapped can report that it did not",
        cause: "It retries raw writes of unknown outcome",
        severity: WrongData,
        affected: CLIENT_GO,
        needs: &[Traced("a lost response or a leader change")],
        matcher: TRACED,
        ..BLANK
    },
    KnownBug {
        name: "tikv-client-failed-commit",
        meaning: "A committed transaction is reported as failed, and its rollback can then tear it",
        cause: "The crate looks for the wrong kind of gRPC error, so no commit is undetermined",
        severity: WrongData,
        affected: Affected { master: Some(UNDETERMINED_REPORTED), ..TIKV_CLIENT },
        upstream: Some("https://github.com/tikv/client-rust/pull/555"),
        needs: &[Traced("a lost response, and retries that fail")],
        matcher: TRACED,
        ..BLANK
    },
    KnownBug {
        name: "tikv-client-failed-prewrite",
        meaning: "An async or one-phase commit that succeeded is reported as failed",
        cause: "The error of a prewrite is never undetermined, even if that decides the \
                transaction",
        severity: WrongData,
        affected: Affected { master: Some(UNDETERMINED_REPORTED), ..TIKV_CLIENT },
        upstream: Some("https://github.com/tikv/client-rust/pull/555"),
        needs: &[Traced("a lost response, and retries that fail")],
        matcher: TRACED,
        ..BLANK
    },
    KnownBug {
        name: "tikv-client-scan-error",
        meaning: "A raw scan returns an empty key in place of a region's keys if the store fails to read",
        cause: "A scan ignores the errors in the pairs of a response",
        severity: WrongData,
        affected: TIKV_CLIENT,
        needs: &[Traced("an I/O error")],
        matcher: TRACED,
        ..BLANK
    },
    KnownBug {
        name: "tikv-client-gc-loses-commit",
        meaning: "The client's garbage collection rolls back an acknowledged async commit of one key",
        cause: "It leaves the primary key's min_commit_ts out of the commit timestamp",
        severity: WrongData,
        affected: Affected { master: Some(RESOLVER_REWORK), ..TIKV_CLIENT },
        workaround: Some("Turn off async commit"),
        needs: &[Traced("`use_async_commit`")],
        matcher: TRACED,
        ..BLANK
    },
    KnownBug {
        name: "tikv-client-early-rollback",
        meaning: "A reader can roll back part of a slow pessimistic transaction that then commits",
        cause: "It takes the removal of an expired pessimistic lock for the rollback of its \
                transaction",
        severity: WrongData,
        affected: Affected { master: Some(RESOLVER_REWORK), ..TIKV_CLIENT },
        upstream: Some("https://github.com/tikv/client-rust/pull/561"),
        needs: &[Traced("a pessimistic transaction whose locks expire")],
        matcher: TRACED,
        ..BLANK
    },
    KnownBug {
        name: "tikv-client-checked-key",
        meaning: "An async commit that inserts and deletes a key can end otherwise than it reported",
        cause: "It lists a key that is only checked for absence, and never locked, among the \
                keys of an async commit",
        severity: WrongData,
        affected: TIKV_CLIENT,
        workaround: Some("Turn off async commit"),
        needs: &[Traced("`use_async_commit`, and a key that is inserted and deleted")],
        matcher: TRACED,
        ..BLANK
    },
    KnownBug {
        name: "tikv-client-unseen-insert",
        meaning: "A transaction's scan misses its own insert, or panics if that key exists",
        cause: "A scan merges only puts and deletes from the transaction's buffer",
        severity: WrongData,
        affected: TIKV_CLIENT,
        workaround: Some("Use put instead of insert"),
        needs: &[Traced("an insert before a scan")],
        matcher: TRACED,
        ..BLANK
    },
    KnownBug {
        name: "tikv-client-unseen-write",
        meaning: "get_for_update misses the own write of a pessimistic transaction",
        cause: "A locking read returns the stored value without looking into the transaction's \
                buffer",
        severity: WrongData,
        affected: TIKV_CLIENT,
        workaround: Some("Use get for a key that the transaction has written"),
        needs: &[Traced("a locking read of an own write")],
        matcher: TRACED,
        ..BLANK
    },
    KnownBug {
        name: "client-go-one-pc-timestamp",
        meaning: "A one-phase commit reports a wrong commit timestamp after a split",
        cause: "It falls back to two phases, although the first copy of its prewrite may have \
                committed",
        severity: WrongData,
        affected: CLIENT_GO,
        needs: &[Traced("one-phase commit, a lost response and a split")],
        matcher: TRACED,
        ..BLANK
    },
    KnownBug {
        name: "tikv-client-one-pc-timestamp",
        meaning: "A one-phase commit reports a wrong commit timestamp after a split",
        cause: "It falls back to two phases, although the first copy of its prewrite may have \
                committed",
        severity: WrongData,
        affected: TIKV_CLIENT,
        needs: &[Traced("one-phase commit, a lost response and a split")],
        matcher: TRACED,
        ..BLANK
    },
    KnownBug {
        name: "checkpoint-after-failed-upload",
        meaning: "After a failed upload, a log backup's checkpoint passes commits that it lacks",
        cause: "The next flush repeats only the files of the failed one, but reports a new \
                checkpoint",
        severity: WrongData,
        affected: Affected {
            fixed: &["8.5.9"],
            master: Some(merged("https://github.com/tikv/tikv/pull/20522", "2026-12-24")),
            ..tikv_from("6.2.0")
        },
        upstream: Some("https://github.com/tikv/tikv/issues/19897"),
        workaround: Some("After an outage of the storage, take a full backup"),
        needs: &[Traced("a log backup, and an outage of its storage")],
        matcher: TRACED,
        ..BLANK
    },
    KnownBug {
        name: "checkpoint-after-pause",
        meaning: "After a pause, a log backup's checkpoint passes commits that it has yet to scan",
        cause: "A pause discards a store's files, but not the timestamps that were resolved for them",
        severity: WrongData,
        affected: Affected {
            also_since: &["7.0.0"],
            fixed: &["8.5.9"],
            master: Some(merged("https://github.com/tikv/tikv/pull/20522", "2026-12-24")),
            ..tikv_from("6.5.4")
        },
        workaround: Some("After resuming a task, take a full backup"),
        needs: &[Traced("a resumed log backup, and a slow initial scan")],
        matcher: TRACED,
        ..BLANK
    },
    KnownBug {
        name: "log-backup-reuses-checkpoint",
        meaning: "A log backup with the name of a stopped one skips the commits that the old one \
                  had passed",
        cause: "A store caches a task's checkpoint by its name, and never removes or lowers it",
        severity: WrongData,
        affected: tikv_from("6.5.1"),
        upstream: Some("https://github.com/pingcap/tidb/issues/40403"),
        workaround: Some("Give each task a new name"),
        needs: &[Traced("a new log backup that starts below the checkpoint of a stopped one")],
        matcher: TRACED,
        ..BLANK
    },
    KnownBug {
        name: "gc-races-with-snapshot",
        meaning: "A deleted key can return on a replica that receives a snapshot during GC",
        cause: "GC decides to remove a delete that hides nothing, and writes that after a snapshot \
                has brought the older versions back",
        severity: WrongData,
        affected: Affected {
            master: Some(merged("https://github.com/tikv/tikv/pull/20526", "2026-12-22")),
            ..tikv_from("5.0.0")
        },
        upstream: Some("https://github.com/tikv/tikv/issues/20503"),
        workaround: Some("Leave gc.max-write-bytes-per-sec at 0, which makes the race rare"),
        needs: &[Traced("a GC that is throttled or stalled, and a snapshot")],
        matcher: TRACED,
        ..BLANK
    },
    KnownBug {
        name: "lease-after-vm-pause",
        meaning: "A store serves stale reads after its virtual machine was paused",
        cause: "The pause also stops the clock that measures its lease",
        severity: WrongData,
        affected: TIKV,
        upstream: Some("https://github.com/tikv/tikv/issues/20461"),
        workaround: Some("Stop TiKV before suspending its machine, or use a leader lease of 0s"),
        needs: &[Traced("a pause that stops the monotonic clock")],
        matcher: TRACED,
        ..BLANK
    },
    KnownBug {
        name: "waiter-on-free-key",
        meaning: "Waiters for a lock sleep until their timeout, although the key is free",
        cause: "A woken fair waiter that fails without locking the key wakes nobody",
        severity: Stall,
        affected: Affected {
            fixed: &["8.5.9"],
            master: Some(merged("https://github.com/tikv/tikv/pull/20342", "2026-11-02")),
            ..tikv_from("7.0.0")
        },
        upstream: Some("https://github.com/tikv/tikv/issues/20339"),
        workaround: Some("Turn off fair locking: set tidb_pessimistic_txn_fair_locking to OFF"),
        needs: &[Traced("fair locking, and a waiter that fails")],
        matcher: TRACED,
        ..BLANK
    },
    KnownBug {
        name: "start-during-pd-election",
        meaning: "A store can panic if it starts while PD elects a leader",
        cause: "Its first request for a timestamp is not repeated",
        severity: Crash,
        affected: Affected {
            master: Some(merged("https://github.com/tikv/tikv/pull/20079", "2026-09-15")),
            ..TIKV
        },
        upstream: Some("https://github.com/tikv/tikv/issues/18109"),
        workaround: Some("Start the store again"),
        needs: &[PdElection],
        matcher: Matcher { crash: Some("failed to get timestamp from PD"), ..NOTHING },
        ..BLANK
    },
    KnownBug {
        name: "pd-query-region-panic",
        meaning: "PD crashes if a client queries regions while it starts",
        cause: "QueryRegion does not check that the server has started",
        severity: Crash,
        affected: Affected {
            master: Some(merged_in_pd("https://github.com/tikv/pd/pull/11811", "2026-12-07", 678)),
            ..PD
        },
        upstream: Some("https://github.com/tikv/pd/issues/11180"),
        workaround: Some("Start PD again"),
        needs: &[PdElection],
        matcher: Matcher {
            crash: Some("nil pointer dereference in the gRPC method QueryRegion"),
            ..NOTHING
        },
        ..BLANK
    },
    KnownBug {
        name: "pd-health-panic",
        meaning: "PD's health page panics while PD starts, and PD catches that",
        cause: "The page uses etcd's client before it exists",
        severity: Crash,
        affected: Affected {
            master: Some(merged_in_pd("https://github.com/tikv/pd/pull/10982", "2026-07-06", 443)),
            ..PD
        },
        upstream: Some("https://github.com/tikv/pd/issues/10978"),
        needs: &[Traced("a request for the health page"), PdElection],
        matcher: TRACED,
        ..BLANK
    },
    KnownBug {
        name: "pd-resource-page-panic",
        meaning: "The resource manager's pages panic while PD starts, and PD catches that",
        cause: "They use the server before the manager has been given it",
        severity: Crash,
        affected: PD,
        needs: &[Traced("a request for such a page"), PdElection],
        matcher: TRACED,
        ..BLANK
    },
    KnownBug {
        name: "pd-raw-resource-group",
        meaning: "PD panics if a resource group is created in raw mode",
        cause: "The protocol has that mode, but PD neither implements nor rejects it",
        severity: Crash,
        affected: Affected {
            master: Some(merged_in_pd("https://github.com/tikv/pd/pull/11492", "2026-11-09", 603)),
            ..PD
        },
        upstream: Some("https://github.com/tikv/pd/issues/11491"),
        needs: &[Traced("a resource group in raw mode")],
        matcher: TRACED,
        ..BLANK
    },
    KnownBug {
        name: "pd-negative-hot-history",
        meaning: "PD accepts a negative duration for its hot-region scheduler, and then crashes",
        cause: "The duration becomes the size of an allocation",
        severity: Crash,
        affected: Affected {
            master: Some(merged_in_pd("https://github.com/tikv/pd/pull/11420", "2026-11-16", 617)),
            ..PD
        },
        upstream: Some("https://github.com/tikv/pd/issues/11409"),
        needs: &[Traced("an online change to a negative duration")],
        matcher: TRACED,
        ..BLANK
    },
    KnownBug {
        name: "pd-forgets-store-limit",
        meaning: "After a restart of PD, a new store does not get the limit that was set for all",
        cause: "The limit for future stores is kept only in memory",
        severity: WrongData,
        affected: Affected {
            fixed: &["8.5.9"],
            master: Some(merged_in_pd("https://github.com/tikv/pd/pull/10900", "2026-08-21", 483)),
            ..PD
        },
        upstream: Some("https://github.com/tikv/pd/issues/10898"),
        workaround: Some("Repeat the command after adding a store"),
        needs: &[Traced("a limit for all stores, a restart of PD and a new store")],
        matcher: TRACED,
        ..BLANK
    },
];

/// Returns the cause of a registered bug. In a constant, an unknown name fails the build.
pub const fn cause_of(name: &str) -> &'static str {
    let mut at = 0;
    while !REGISTRY[at].name.as_bytes().eq_ignore_ascii_case(name.as_bytes()) {
        at += 1;
    }
    REGISTRY[at].cause
}
