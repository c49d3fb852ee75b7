//! Tests: the scripts find and throttle every disk of a server.

use super::Shell;
use std::fs;

/// The disks of a process that has these files open. Each directory stands for a disk.
fn disks(files: &str) -> Result<String, String> {
    let root = tempfile::tempdir().expect("a directory");
    let script = format!(
        r#"cd '{}' && mkdir data raft wal log memory && exec {files}; pid=$$
        one_per_file_system() {{ cat; }}
        disk_of() {{ basename "$1" | grep -vx memory; }}
        disks data"#,
        root.path().display()
    );
    Shell::local().call(&["eval", &script]).map(|reply| reply.0)
}

#[test]
fn separate_raft_and_wal_disks_are_found_and_the_log_disk_is_not() {
    assert_eq!(disks("3>data/LOCK 4>log/tikv.log 5>log/20160.log").as_deref(), Ok("data\n"));
    let separate = disks("3>raft/0000000000000001.raftlog 4>wal/000012.log");
    assert_eq!(separate.as_deref(), Ok("data raft wal\n"));
    let error = disks("3>memory/LOCK").expect_err("no disk");
    assert!(error.ends_with("/memory is not on a block device"), "{error}");
}

/// A plain file stands in for `io.max`.
#[test]
fn every_disk_is_limited_and_gets_its_own_limit_back() {
    let group = tempfile::tempdir().expect("a directory");
    let before = "8:16 rbps=max wbps=9 riops=max wiops=7\n";
    fs::write(group.path().join("io.max"), before).expect("written");
    let script = format!(
        r#"cd '{}' || exit; dir=$PWD; identify $$
        blkio_root() {{ :; }}; has_timer() {{ :; }}; renew() {{ :; }}
        throttle s $$ $start "/../../..$PWD" '8:0 8:16' iops 5 && cat io.max
        undo disk-s && cat io.max"#,
        group.path().display()
    );
    let expected = format!(
        "8:0 riops=5 wiops=5\n8:16 riops=5 wiops=5\n\
         8:0 rbps=max wbps=max riops=max wiops=max\n{before}"
    );
    assert_eq!(Shell::local().call(&["eval", &script]).expect("throttled").0, expected);
}
