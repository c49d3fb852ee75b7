//! The paths and formats here are those of TiKV 8.5, raft-rs and PD, with made-up data.

use super::*;
use crate::{Finding, Kind, migrate};
use std::collections::BTreeSet;

const REGION: &str = "id: 2 start_key: 7480FF region_epoch { conf_ver: 5 version: 9 } \
                      peers { id: 3 store_id: 1 } peers { id: 4 store_id: 2 role: Learner }";
const FIRST_REGION: &str = "id: 8 end_key: \"a}\\\"\" region_epoch {} peers { id: 9 store_id: 1 }";

/// A format, the words that it leaves, and values for its `{}`.
const FORMATS: [(&str, &str, &[&str]); 24] = [
    (
        "[region 2] 3 persisted number 9 > last_unpersisted_number 8, unpersisted numbers {}",
        "persisted number > last_unpersisted_number unpersisted numbers",
        &["[]", "[8]", "[6, 7, 8]"],
    ),
    ("peers {} are gone", "peers are gone", &["", "1", "1, 2, 3", "{1, 2}", "{}", "[[1], [2]]"]),
    (
        "[region 2] 3 source_region {} not match exist region {}",
        "source_region not match exist region",
        &[REGION, FIRST_REGION, ""],
    ),
    ("[region 2] 3 unexpected region {}", "unexpected region", &[REGION, FIRST_REGION]),
    (
        "[region 2] 3 unexpected state: {}",
        "unexpected state",
        &[
            "Applying",
            "None",
            "Some(Merging)",
            "state: Merging region { id: 1 }",
            "region { id: 1 }",
        ],
    ),
    (
        "start_key {} and end_key {} out of order",
        "start_key and end_key out of order",
        &["", "7A01", "FFFF", "deadbeef", "?", "t\\200\\377", "\"a b\"", "'x y'", "jepsen/k"],
    ),
    (
        "[region 2] register deleting data in [{}, {}) failed due to overlap",
        "register deleting data in failed due to overlap",
        &["", "7A"],
    ),
    (
        "[region 2] 3 failed to write (7A, 00) to cf {}: Full",
        "failed to write to cf",
        &["lock", "write"],
    ),
    (
        "store 1: tag-2 failed to write to kv engine: {}",
        "store failed to write to kv engine",
        &["Engine(Status { code: IoError, state: \"a ) b\" })", "Io(Os { code: 5 })", "Closed"],
    ),
    (
        "txn record found but not expected: {} [region_id=2]",
        "txn record found but not expected",
        &["Write { write_type: Put, short_value: None } TimeStamp(4)", "Lock { ttl: 3 } 7"],
    ),
    (
        "undetermined error: Timeout cid=7, tag={}, process result=None",
        "undetermined error: cid tag process result",
        &["prewrite", "commit"],
    ),
    ("waited {} for the lock", "waited for the lock", &["1.5s", "300µs", "1m30s", "12 ms", "inf"]),
    (
        "{} already in use, maybe another instance is binding with this address.",
        "already in use, maybe another instance is binding with this address",
        &["127.0.0.1:20160", "[::1]:20160", "tikv-a.svc:20160", "http://pd", "0xc000ab"],
    ),
    (
        "advance_replica_reads uuid: {}, offset: 1, handled: 0",
        "advance_replica_reads uuid: offset: handled",
        &["67e55044-10b1-426f-9247-bb680e5fe0c8", "abcdefab-abcd-abcd-abcd-abcdefabcdef"],
    ),
    (
        "to_commit {} is out of range [last_index {}], raft_id: 3",
        "to_commit is out of range raft_id",
        &["9", "18446744073709551615"],
    ),
    (
        "called `Option::unwrap()` on a `None` value",
        "called `Option::unwrap()` on a `None` value",
        &[""],
    ),
    (
        "called `Result::unwrap()` on an `Err` value: Other({})",
        "called `Result::unwrap()` on an `Err` value: Other",
        &["\"[src/a.rs:1]: region 2 is gone\"", "5"],
    ),
    ("assertion failed: !self.reads.is_empty()", "assertion failed: !self.reads.is_empty()", &[""]),
    (
        "assertion {}",
        "assertion `left == right` failed",
        &[
            "`left == right` failed left: 1 right: 2",
            "failed: `(left == right)` left: `[]`, right: `[1]`",
        ],
    ),
    (
        "assertion {}",
        "assertion `left == right` failed: bad term MiniLock",
        &[
            "`left == right` failed: bad term 5 left: MiniLock { ts: 1 } right: MiniLock { ts: 2 }",
            "failed: `(left == right)` left: `MiniLock { ts: 1 }`, right: `MiniLock {}`: bad term 6",
        ],
    ),
    (
        "panic: runtime error: index out of range [{}] with length {}",
        "panic: runtime error: index out of range with length",
        &["3", "-1"],
    ),
    (
        "panic: {}",
        "panic: non-positive interval for",
        &["non-positive interval for NewTicker", "\"non-positive interval for NewTicker\""],
    ),
    (
        "panic: unlock requested for key {}, but no entry found",
        "panic: unlock requested for key but no entry found",
        &["7", "{1 2}", "&{0xc0001 <nil>}", "<nil>"],
    ),
    (
        "run server failed: [PD:leveldb:ErrLevelDBOpen]leveldb: manifest corrupted [file={}]",
        "run server failed: [PD:leveldb:ErrLevelDBOpen] leveldb: manifest corrupted",
        &["MANIFEST-000000", "CURRENT"],
    ),
];

#[test]
fn data_does_not_change_the_words_of_a_message() {
    for (format, expected, values) in FORMATS {
        for value in values {
            let message = format.replace("{}", value);
            assert_eq!(words(&message), expected, "{message}");
        }
    }
}

#[test]
fn different_messages_keep_different_words() {
    let messages = [
        "[region 2] 3 unexpected state: Applying",
        "[region 2] 3 unexpected result: Applying",
        "store 1: failed to write to kv engine: Closed",
        "store 1: failed to write to raft engine: Closed",
        "peers [1, 2] are gone",
        "peers [1, 2] are duplicated",
        "assertion failed: self.is_leader()",
        "assertion failed: !self.is_leader()",
        "called `Result::unwrap()` on an `Err` value: Io(5)",
        "called `Result::unwrap()` on an `Err` value: RegionNotFound(5)",
        "assertion `left == right` failed left: 1 right: 2",
        "assertion `left == right` failed left: MiniLock { ts: 1 } right: MiniLock { ts: 2 }",
        "panic: Region is missing",
        "panic: Store is missing",
        "terminate called after throwing an instance of 'std::bad_alloc'",
        "terminate called after throwing an instance of 'std::out_of_range'",
    ];
    assert_eq!(BTreeSet::from(messages.map(words)).len(), messages.len());
}

#[test]
fn a_list_that_is_cut_off_keeps_the_words_after_it() {
    let signature = |length| {
        let message = format!("peers {:?} are gone", vec![7; length]);
        of("tikv", Some("src/a.rs:1"), &shortened(&message, 600))
    };
    assert_eq!([1, 500].map(signature), ["tikv src/a.rs: peers are gone"; 2]);
    assert_eq!(shortened("bad key 7A7A7A7A", 12), "bad key 7A7A…");
}

#[test]
fn a_path_is_the_same_wherever_it_was_built() {
    let paths: [(&str, &[&str]); 14] = [
        ("components/raftstore/src/store/peer.rs", &["", "./", "/home/a/src/tikv/", "/workspace/"]),
        ("components/cloud/aws/src/s3.rs", &["", "/components/x/"]),
        ("src/storage/mod.rs", &["", "/b/tikv-8.5.7/", "/a/.tiup/components/tikv/", "/usr/src/x/"]),
        ("cmd/tikv-server/src/main.rs", &["", "/b/"]),
        ("library/core/src/option.rs", &["", "/rustc/05f9846f/", "/a/lib/rustlib/src/rust/"]),
        (
            "server/api/region.go",
            &["/w/pd/", "github.com/tikv/pd/", "/go/src/github.com/pingcap/pd/"],
        ),
        ("pkg/core/region.go", &["/w/pd/", "/srv/server/x/"]),
        ("pkg/mcs/tso/server/server.go", &["/w/pd/", "github.com/tikv/pd/"]),
        ("cmd/pd-server/main.go", &["/w/pd/"]),
        (
            "time/tick.go",
            &["", "/usr/local/go/src/", "/go/pkg/mod/golang.org/toolchain@v0.0.1/src/"],
        ),
        ("raft-rs/src/raft.rs", &["/deps/", "../"]),
        ("tokio/tokio/src/time.rs", &["/deps/"]),
        ("main.go", &["", "/a/"]),
        ("server.rs", &[""]),
    ];
    for (path, directories) in paths {
        for directory in directories {
            assert_eq!(
                path::in_repository(&format!("{directory}{path}:12:5")),
                path,
                "{directory}"
            );
        }
    }
    for (location, path) in [
        ("/a/.cargo/git/checkouts/raft-rs-42b8049e/2aefbf6/src/raft.rs:1", "raft-rs/src/raft.rs"),
        ("/a/registry/src/index.crates.io-19/h2-0.3.26/src/lib.rs:1", "h2/src/lib.rs"),
        ("/b/registry/src/github.com-1e/sha-1-0.9.0-rc.1/src/lib.rs:1", "sha-1/src/lib.rs"),
        ("/rust/deps/hashbrown-0.14.5/src/raw/mod.rs:1", "hashbrown/src/raw/mod.rs"),
        ("/t/debug/build/kvproto-6c8ae52d/out/protos/metapb.rs:1", "kvproto/out/protos/metapb.rs"),
        ("/go/pkg/mod/go.etcd.io/etcd/raft/v3@v3.5.15/log.go:1", "go.etcd.io/etcd/raft/v3/log.go"),
        ("go.etcd.io/etcd/raft/v3@v3.5.21/log.go:1", "go.etcd.io/etcd/raft/v3/log.go"),
    ] {
        assert_eq!(path::in_repository(location), path);
    }
}

#[test]
fn a_quote_gives_its_server_and_its_place() {
    assert_eq!(of_quote("oops (time/tick.go:67)"), "pd time/tick.go: oops");
    assert_eq!(of_quote("oops (a) (/my work/src/lib.rs:1:2)"), "tikv src/lib.rs: oops");
    assert_eq!(of_quote("it failed (last: 5)"), "tikv: it failed");
}

#[test]
fn the_identity_of_an_earlier_release_names_the_same_crash() {
    for (format, _, values) in FORMATS {
        let message = format.replace("{}", values[0]);
        let signature = of("tikv", Some("src/store/peer.rs:1"), &message);
        let crash = Finding::new(Kind::Crash, "", "").distinguished_by(&signature);
        let crash = crash.shown_by(vec![message]);
        let earlier = format!("crash/{}", migrate::earlier_signature(&crash).expect("a crash"));
        assert!(migrate::is_same_crash(&earlier, &crash.identity), "{earlier}, {signature}");
        assert!(!migrate::is_same_crash(&earlier, "crash/tikv src/store/peer.rs: other words"));
        assert!(!migrate::is_same_crash(&earlier, &crash.identity.replace("peer.rs", "a.rs")));
    }
}

proptest::proptest! {
    #[test]
    fn any_text_has_a_short_signature(message in "[]\\[(){}\"'`\\\\ :=,aAé1]{0,400}", file in "[a-z/.@:é-]{0,30}") {
        proptest::prop_assert!(of("tikv", Some(&file), &message).len() < 250);
    }
}
