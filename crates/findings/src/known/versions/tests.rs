//! The registry's bugs on upstream's versions.

use super::{Presence::*, *};
use crate::known::named;

/// A build is `VERSION` or `VERSION@COMMIT`.
fn presence(bug: &str, builds: &str) -> Presence {
    let affected = named(bug).expect(bug).affected;
    let build = |text: &str| {
        let (version, commit) = text.split_once('@').unwrap_or((text, ""));
        Build::new(affected.component, version, commit)
    };
    affected.presence(&builds.split(' ').map(build).collect::<Vec<_>>())
}

#[test]
fn a_bug_is_expected_only_on_the_branches_that_have_its_cause_and_lack_its_fix() {
    for (bug, with, without) in [
        ("ingest-tears-batch", "7.5.7 8.5.3 8.5.7", "7.5.6 7.5.8 8.1.2 8.5.2 8.5.8 9.0.0-beta.2"),
        ("follower-read-index-panic", "6.5.12 7.5.5 8.1.2 8.5.9", "7.1.6 7.5.4 8.4.0 9.0.0"),
        ("lock-waiter-deadlock", "7.0.0-alpha 7.5.9 8.5.8 9.0.0-beta.1", "6.5.12 8.5.9 8.5.10"),
        ("feed-overlapped-rollback", "8.5.0 9.0.0-beta.2 ?", "7.5.7 8.4.0"),
        ("online-duration-truncated", "7.5.7 8.5.9 9.0.0-beta.1", "9.0.0-beta.2 9.0.0"),
        ("pd-resets-split-bucket", "v8.5.7 v9.0.0-beta.1", "v9.0.0-beta.2.pre-483-ga186e0cc"),
        (
            "pd-drops-unmatched-rule",
            "v7.1.6 v7.5.7 v8.1.3 v8.5.4 v8.5.4-20261111-79b743f v8.5.7 v9.0.0-beta.2",
            "v8.1.0 v8.1.2 v8.5.0 v8.5.3 v9.0.0-beta.1",
        ),
    ] {
        for (versions, is_expected) in [(with, true), (without, false)] {
            for version in versions.split(' ') {
                assert_eq!(presence(bug, version).is_expected(), is_expected, "{bug} {version}");
            }
        }
    }
}

#[test]
fn a_fix_on_master_counts_unless_the_build_is_known_to_be_older() {
    for (bug, build, expected) in [
        ("overlapped-rollback", "9.0.0-beta.2@53f21a71e3", PresumedFixed),
        ("overlapped-rollback", "9.0.0-beta.2@Unknown", PresumedFixed),
        ("overlapped-rollback", "9.0.0-beta.2@8e964719", Unconfirmed),
        ("online-duration-truncated", "9.0.0-beta.2@8e964719", PresumedFixed),
        ("overlapped-rollback", "9.0.0", Fixed),
        ("overlapped-rollback", "8.5.7@3f446cfa", Present),
        ("overlapped-rollback", "8.5.9@714dcf75", Unconfirmed),
        ("overlapped-rollback", "5.0.0", Absent),
        ("pd-leveldb-manifest", "v9.0.0-beta.2.pre-614-g01234567-dirty", Unconfirmed),
        ("pd-leveldb-manifest", "v9.0.0-beta.2.pre-615-g78b7d768", PresumedFixed),
        ("pd-leveldb-manifest", "None", PresumedFixed),
        ("client-go-commit-abort", "v2.0.8-0.20260803075849-c3b50791b9fb", Present),
        ("client-go-commit-abort", "v2.0.8-0.20260922000000-0123456789ab", Unconfirmed),
        ("client-go-commit-abort", "v2.0.8-0.20260923121352-66679f3f7b33", PresumedFixed),
        ("client-go-commit-abort", "(devel)", PresumedFixed),
        ("client-go-commit-abort", "v2.0.7", Unconfirmed),
        ("client-go-commit-abort", "", Unconfirmed),
        ("client-go-stale-commit", "v2.0.8-0.20260923121352-66679f3f7b33", Unconfirmed),
        ("tikv-client-async-locks", "0.4.0", Present),
        ("tikv-client-async-locks", "0.4.0-git", PresumedFixed),
        ("tikv-client-async-locks", "0.4.1", Fixed),
    ] {
        assert_eq!(presence(bug, build), expected, "{bug} {build}");
    }
}

#[test]
fn one_affected_build_is_enough() {
    assert_eq!(presence("lock-waiter-deadlock", "8.5.9 8.5.7@3f446cfa"), Present);
    let affected = named("lock-waiter-deadlock").expect("registered").affected;
    assert_eq!(affected.presence(&[Build::new("pd", "8.5.9", "")]), Present);
    assert_eq!(
        affected.to_string(),
        "TiKV from 7.0.0, fixed in 8.5.9 and on master since 2026-09-23"
    );
}
