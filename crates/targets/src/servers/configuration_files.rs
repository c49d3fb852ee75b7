//! The configuration files of real PD and TiKV, sized so that many stores fit one small machine.
//!
//! In: profile, sizes and the user's settings, which win. Out: TOML for pd-server and tikv-server.
//!
//! Profile `tikv` leaves all timing at TiKV's defaults. Profile `fast` has shorter ticks, a lease
//! below the election timeout, and no hibernating regions: with hibernation a short tick alone does
//! not make failover fast.

use cluster_settings::profile::Profile;
use plan::config::{ApiVersion, BinariesConfig, ClusterShape, DiskMode, ServerSetting};
use std::path::Path;
use toml::{Table, Value};

/// A dotted key and its value.
pub type Setting = (&'static str, Value);

/// Newer servers hide keys in their logs by default. Ours hold only the test's keys, which
/// explanations need. Every release of both servers accepts a boolean.
const REDACT_LOG: &str = "security.redact-info-log";

/// TiKV's configuration file.
pub fn tikv(
    shape: &ClusterShape,
    region_split_size: Option<&str>,
    given: &[&ServerSetting],
) -> String {
    tikv_with(shape, region_split_size, Vec::new(), given)
}

/// TiKV's configuration file with further settings of the tester's.
pub fn tikv_with(
    shape: &ClusterShape,
    region_split_size: Option<&str>,
    further: Vec<Setting>,
    given: &[&ServerSetting],
) -> String {
    let mut settings = [small(), vec![(REDACT_LOG, false.into())], further].concat();
    if shape.profile == Profile::Fast {
        settings.extend(fast());
    }
    if shape.disk_faults == DiskMode::Fuse || shape.small_disks {
        settings.extend(reserved_space());
    }
    if shape.api_version == ApiVersion::V2 {
        settings.push(("storage.api-version", 2.into()));
    }
    // TiKV refuses to start with version 2 of its API and without this.
    if shape.has_ttl() {
        settings.push(("storage.enable-ttl", true.into()));
    }
    settings.extend(region_split_size.map(|size| ("coprocessor.region-split-size", size.into())));
    settings.retain(|own| !given.iter().any(|it| excludes(it, own)));
    file(settings, given)
}

/// Returns true if the user's setting needs TiKV's default in place of one of the tester's.
fn excludes(given: &ServerSetting, (key, own): &Setting) -> bool {
    let number = |it: &Value| match it {
        Value::String(size) => text::units::size_bytes(size),
        other => u64::try_from(other.as_integer()?).ok(),
    };
    let numbers = || number(&given.value()).zip(number(own));
    match (*key, given.key()) {
        // The limit must cover both, and TiKV derives its own from them.
        ("memory-usage-limit", "storage.block-cache.capacity" | "rocksdb.write-buffer-limit") => {
            numbers().is_none_or(|(size, limit)| size > limit / 2)
        }
        ("raftstore.merge-max-log-gap", "raftstore.raft-log-gc-count-limit") => {
            numbers().is_some_and(|(count, gap)| count <= gap)
        }
        _ => false,
    }
}

/// PD's configuration file.
pub fn pd(max_replicas: u32, given: &[&ServerSetting]) -> String {
    file(vec![("replication.max-replicas", max_replicas.into()), (REDACT_LOG, false.into())], given)
}

/// Settings for several stores on one small machine: few files, little memory, no reserved space. A
/// terminated store moves its leaders away first, for 20 s by default, though all the others end
/// with it; here it has 1 s. Versions without that setting do not wait, and ignore it.
fn small() -> Vec<Setting> {
    vec![
        ("memory-usage-limit", "1GB".into()),
        ("server.graceful-shutdown-timeout", "1s".into()),
        // Empty histograms are most of `/metrics`, and of the CPU time that it costs.
        ("server.simplify-metrics", true.into()),
        ("storage.reserve-space", "0KB".into()),
        ("storage.reserve-raft-space", "0KB".into()),
        ("storage.block-cache.capacity", "64MB".into()),
        ("rocksdb.max-open-files", 256.into()),
        ("raftdb.max-open-files", 256.into()),
        ("raftstore.capacity", "4GB".into()),
    ]
}

/// Settings for elections after 1–2 s.
fn fast() -> Vec<Setting> {
    vec![
        ("raftstore.raft-base-tick-interval", "100ms".into()),
        ("raftstore.raft-election-timeout-ticks", 10.into()),
        ("raftstore.raft-heartbeat-ticks", 2.into()),
        ("raftstore.raft-store-max-leader-lease", "900ms".into()),
        ("raftstore.hibernate-regions", false.into()),
        ("raftstore.pd-heartbeat-tick-interval", "2s".into()),
        ("raftstore.pd-store-heartbeat-tick-interval", "1s".into()),
        // By default a busy region does not prepare a merge while one of its peers is down.
        ("raftstore.merge-max-log-gap", 1_000.into()),
        // A replica serves stale reads only up to the resolved timestamp.
        ("resolved-ts.advance-ts-interval", "200ms".into()),
    ]
}

/// Settings that enable TiKV's handling of an almost full disk. With the capacity they give the
/// threshold that `cluster::store::disk_reserve_bytes` computes.
fn reserved_space() -> Vec<Setting> {
    vec![
        ("storage.reserve-space", "32MB".into()),
        // The capacity is enforced from now on, and by default the Raft log may outgrow it.
        ("raft-engine.purge-threshold", "1GB".into()),
    ]
}

/// Settings with which replicas compare a hash of their data, one region of a store at a time. The
/// default method, `mvcc`, checks nothing while the GC safe point is 0. A check wakes its region, so
/// the interval leaves time to hibernate. Stress makes more regions, and so needs more checks.
pub fn consistency_check(profile: Profile, programs: &BinariesConfig) -> Vec<Setting> {
    let interval = match profile {
        Profile::Fast if programs.stress.is_some() && !programs.needs_idle_regions() => "500ms",
        Profile::Fast => "1s",
        Profile::Tikv => "10s",
    };
    vec![
        ("raftstore.consistency-check-interval", interval.into()),
        ("coprocessor.consistency-check-method", "raw".into()),
    ]
}

/// Settings that protect the data keys of encryption at rest with the key in this file.
pub fn master_key(file: &Path) -> Vec<Setting> {
    vec![
        ("security.encryption.master-key.type", "file".into()),
        ("security.encryption.master-key.path", file.display().to_string().into()),
    ]
}

/// Renders settings. The last value of a key wins.
fn file(settings: Vec<Setting>, given: &[&ServerSetting]) -> String {
    let mut root = Table::new();
    for (key, value) in settings {
        insert(&mut root, key, value);
    }
    for setting in given {
        insert(&mut root, setting.key(), setting.value());
    }
    format!("# Written by jepsen-tikv; a new one is written at every start.\n{root}")
}

fn insert(table: &mut Table, key: &str, value: Value) {
    let (name, value) = match key.split_once('.') {
        Some((section, rest)) => (section, Value::Table(Table::from_iter([(rest.into(), value)]))),
        None => (key, value),
    };
    let Value::Table(settings) = value else {
        table.insert(name.to_owned(), value);
        return;
    };
    // A section is merged. If it replaces a value, the server reports the wrong type.
    let mut section = match table.remove(name) {
        Some(Value::Table(section)) => section,
        _ => Table::new(),
    };
    for (key, value) in settings {
        // A dot in a label's name begins no section.
        if name == "labels" {
            section.insert(key, value);
        } else {
            insert(&mut section, &key, value);
        }
    }
    table.insert(name.to_owned(), section.into());
}

#[cfg(test)]
mod tests {
    use super::*;

    fn parsed(text: &str) -> toml::Table {
        text.parse().expect("TOML")
    }

    fn shape(profile: Profile, enable_ttl: bool) -> ClusterShape {
        ClusterShape { profile, enable_ttl, ..ClusterShape::default() }
    }

    #[test]
    fn space_is_reserved_only_where_disks_can_fill() {
        for (disk_faults, small_disks, reserved) in [
            (DiskMode::Off, false, "0KB"),
            (DiskMode::Fuse, false, "32MB"),
            (DiskMode::System, true, "32MB"),
        ] {
            let shape = ClusterShape { disk_faults, small_disks, ..ClusterShape::default() };
            let file = parsed(&tikv(&shape, None, &[]));
            assert_eq!(file["storage"]["reserve-space"].as_str(), Some(reserved));
        }
    }

    #[test]
    fn the_users_settings_replace_single_keys() {
        let given = ["raftstore.capacity=1GB", "storage={ block-cache = { num-shard-bits = 2 } }"];
        let given = given.map(|it| it.parse::<ServerSetting>().expect("a setting"));
        let file = parsed(&tikv(&ClusterShape::default(), None, &given.each_ref()));
        assert_eq!(file["raftstore"]["capacity"].as_str(), Some("1GB"));
        assert_eq!(file["raftstore"]["raft-heartbeat-ticks"].as_integer(), Some(2));
        assert_eq!(file["storage"]["block-cache"]["num-shard-bits"].as_integer(), Some(2));
        assert_eq!(file["storage"]["block-cache"]["capacity"].as_str(), Some("64MB"));
    }

    fn with(setting: &str) -> Table {
        parsed(&tikv(&ClusterShape::default(), None, &[&setting.parse().expect(setting)]))
    }

    #[test]
    fn logs_have_keys_unless_the_user_hides_them() {
        let hiding: ServerSetting = "security.redact-info-log=true".parse().expect("a setting");
        for (given, is_hidden) in [(&[][..], false), (&[&hiding], true)] {
            for file in [tikv(&ClusterShape::default(), None, given), pd(3, given)] {
                assert_eq!(parsed(&file)["security"]["redact-info-log"].as_bool(), Some(is_hidden));
            }
        }
    }

    #[test]
    fn a_label_keeps_its_dots() {
        for text in
            ["server.labels.a.io/b=c", "server.labels.'a.io/b'=c", "server.labels={'a.io/b'='c'}"]
        {
            assert_eq!(with(text)["server"]["labels"]["a.io/b"].as_str(), Some("c"), "{text}");
        }
    }

    #[test]
    fn the_testers_limits_give_way_to_settings_that_they_would_invalidate() {
        for (setting, own, is_kept) in [
            ("storage.block-cache.capacity=2 GB", "memory-usage-limit", false),
            ("storage.block-cache.capacity=8MB", "memory-usage-limit", true),
            ("raftstore.raft-log-gc-count-limit=1000", "merge-max-log-gap", false),
            ("raftstore.raft-log-gc-count-limit=1001", "merge-max-log-gap", true),
        ] {
            assert_eq!(with(setting).to_string().contains(own), is_kept, "{setting}");
        }
    }

    #[test]
    fn api_v2_has_ttl() {
        let shape = ClusterShape { api_version: ApiVersion::V2, ..ClusterShape::default() };
        let storage = parsed(&tikv(&shape, None, &[]))["storage"].clone();
        assert_eq!(storage["api-version"].as_integer(), Some(2));
        assert_eq!(storage["enable-ttl"].as_bool(), Some(true));
    }

    #[test]
    fn the_fast_profile_has_its_lease_below_the_election_timeout_and_no_hibernation() {
        let fast = parsed(&tikv(&shape(Profile::Fast, true), Some("1MB"), &[]));
        let raftstore = fast["raftstore"].as_table().expect("a section");
        assert_eq!(raftstore["raft-base-tick-interval"].as_str(), Some("100ms"));
        assert_eq!(raftstore["raft-store-max-leader-lease"].as_str(), Some("900ms"));
        assert_eq!(raftstore["raft-election-timeout-ticks"].as_integer(), Some(10));
        assert_eq!(raftstore["hibernate-regions"].as_bool(), Some(false));
        assert_eq!(raftstore["capacity"].as_str(), Some("4GB"));
        assert_eq!(fast["resolved-ts"]["advance-ts-interval"].as_str(), Some("200ms"));
        assert_eq!(fast["storage"]["enable-ttl"].as_bool(), Some(true));
        assert_eq!(fast["coprocessor"]["region-split-size"].as_str(), Some("1MB"));
    }

    #[test]
    fn a_store_that_is_asked_to_end_does_not_wait_for_its_leaders() {
        for profile in [Profile::Fast, Profile::Tikv] {
            let text = tikv(&shape(profile, false), None, &[]);
            let timeout = parsed(&text)["server"]["graceful-shutdown-timeout"].clone();
            assert_eq!(timeout.as_str(), Some("1s"));
        }
    }

    #[test]
    fn the_tikv_profile_leaves_timing_at_tikvs_defaults() {
        let tikv = parsed(&tikv(&shape(Profile::Tikv, false), None, &[]));
        assert!(tikv["raftstore"].get("raft-base-tick-interval").is_none());
        assert!(tikv.get("coprocessor").is_none() && tikv["storage"].get("enable-ttl").is_none());
        assert_eq!(parsed(&pd(5, &[]))["replication"]["max-replicas"].as_integer(), Some(5));
    }
}
