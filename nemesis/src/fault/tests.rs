use super::{victims::Roles, *};
use crate::{Deck, NetworkPlace, Pace, Region};

/// Three members and six stores in three zones.
fn servers() -> Vec<Server> {
    let places = (1..=3).map(NetworkPlace::Member).chain((1..=6).map(NetworkPlace::Store));
    let zones = ["a", "b", "zone-c"].into_iter().cycle();
    places
        .zip(zones)
        .map(|(it, zone)| Server { zone: Some(zone.into()), ..Server::new(it) })
        .collect()
}

#[test]
fn a_victim_stands_for_the_servers_that_have_its_role_or_name() {
    let region = Region { leader: Some(2), voters: vec![1, 2, 6], ..Region::default() };
    let (all, roles) = (servers(), Roles { region: &region, pd_leader: Some(3) });
    for (text, expected) in [
        ("kill@leader", "store-2"),
        ("kill@follower", "store-1 | store-6"),
        ("kill@store", "store-1 | store-2 | store-6"),
        ("kill@store-4", "store-4"),
        ("kill@pd", "pd1 pd2 pd3"),
        ("kill@pd-leader", "pd3"),
        ("kill@pd-follower", "pd1 | pd2"),
        ("kill@pd2", "pd2"),
        ("kill@zone-a", "pd1 store-1 store-4"),
        ("freeze@zone-c", "store-3 store-6"),
        ("partition@store/leader", "store-1 | store-6"),
    ] {
        let names = |it: &[&Server]| it.iter().map(|it| it.place.to_string()).collect::<Vec<_>>();
        let choices = Fault::named(text).expect(text).choices(&all, Some(&roles));
        let found: Vec<_> = choices.iter().map(|it| names(&it.0).join(" ")).collect();
        assert_eq!(found.join(" | "), expected, "{text}");
    }
    assert_eq!(Fault::named("kill-zone").expect("known").check(&all), Ok(2));
}

#[test]
fn what_cannot_work_is_rejected_with_what_can() {
    for (text, expected) in [
        ("melt@leader", "the actions are pause, kill,"),
        ("kill@boss", "the victims are leader,"),
        ("kill@zone-\u{1b}", "the victims are leader,"),
        ("kill@leader/pd", "on a link are partition, delay, loss, slow-network"),
        ("freeze@pd-leader", "on PD are pause, kill, partition"),
        ("kill@leader=5s", "takes no size; for its length, use --fault-length 5s"),
        ("loss@leader=0.05%", "steps of 0.1%"),
        ("loss@leader=0.5", "such as 5%"),
        ("cpu-pressure@leader=1.5%", "that the store keeps"),
        ("delay@leader=1500us", "steps of 1ms"),
        ("delay@leader=5\nms", "such as 50ms"),
        ("slow-network@leader=8Mb/s", "such as 64KiB"),
        ("slow-network@leader=4096", "such as 64KiB"),
        ("delay@leader=50", "such as 50ms"),
        ("slow-disk@leader=5%", "such as 50ms or 10x"),
        ("delay@leader=-5ms", "1ms to 60s"),
        ("loss@leader=100%", "1% to 99%"),
        ("kill@store-7", "has store-1, store-2"),
        ("kill@zone-d", "has zone-a, zone-b"),
        ("kill@host", "--topology"),
        ("partition@leader/leader", "the other end"),
        ("partition@zone-a/store-4", "the other end"),
    ] {
        let error =
            FaultSpec::aimed(text).and_then(|spec| spec.fault.check(&servers())).expect_err(text);
        assert!(error.contains(expected), "{text}: {error}");
    }
}

#[test]
fn every_example_of_a_size_changes_its_action() {
    let actions = |name: &str| dealt(name).into_iter().map(|scheduled| scheduled.fault.action);
    for (action, _, sizes) in Verb::WORDS {
        let drawn = format!("{action}@leader");
        for size in *sizes {
            assert!(actions(&format!("{drawn}={size}")).ne(actions(&drawn)), "{drawn}={size}");
        }
    }
}

fn dealt(name: &str) -> Vec<Scheduled> {
    let pace = Pace {
        replicas: 3,
        pause_ms_max: 4_000,
        all_clocks: true,
        duration_ms: 30_000,
        ..Pace::default()
    };
    Deck::parse(&[name]).expect(name).deal(&pace)
}

#[test]
fn every_fault_is_the_same_after_it_was_stored() {
    let mut specs = FaultSpec::all().to_vec();
    for (action, _, sizes) in Verb::WORDS {
        for victim in ["leader", "stores", "pd", "pd-leader", "zone-a", "leader/follower"] {
            let sizes = sizes.iter().map(|it| format!("={it}")).chain([String::new()]);
            specs.extend(
                sizes.filter_map(|size| FaultSpec::named(&format!("{action}@{victim}{size}"))),
            );
        }
    }
    assert!(specs.len() > 150);
    for spec in specs {
        for it in dealt(spec.name) {
            let read = serde_json::from_value(serde_json::json!(it));
            assert_eq!(read.map_err(|error| error.to_string()), Ok(it));
            assert_eq!(it.fault.traits().requires, spec.requires, "{it:?}");
        }
    }
}

#[test]
fn a_name_and_its_aimed_form_give_the_same_faults() {
    let values = |name| dealt(name).into_iter().map(|it| Fault { name: "", ..it.fault });
    for (name, aimed) in [
        ("pause-leader", "pause@leader"),
        ("partition-one", "partition@store"),
        ("kill-all", "kill@stores"),
        ("kill-pd-leader", "kill@pd-leader"),
        ("kill-zone", "kill@zone"),
    ] {
        assert!(values(name).eq(values(aimed)), "{name}");
    }
}

#[test]
fn sizes_are_written_as_in_tikv_and_pd() {
    let loss = |lost| Verb::Loss { lost, twice: 0, late: 0, late_ms_max: 0 };
    for (action, sizes, expected) in [
        ("delay", "1500ms,1.5s,1s500ms,+1500ms", Verb::Delay { ms: 1_500 }),
        ("slow-disk", "2ms,2000us,2 ms", Verb::DiskDelay { ms: 2 }),
        ("slow-disk", "10x,+10x", Verb::SlowDisk { times: 10 }),
        ("clock-jump", "-90s,-1m30s,-1.5m", Verb::ClockJump { ms: -90_000 }),
        ("clock-jump", "24h,1d", Verb::ClockJump { ms: 86_400_000 }),
        ("loss", "0.5%,.5 %", loss(5)),
        ("loss", "5%", loss(50)),
        ("cpu-pressure", "10%,10.0%", Verb::CpuPressure { percent: 10 }),
        ("slow-network", "1MiB,1024KiB/s,1MB,1 MB/s,1m", Verb::SlowNetwork { kib_per_s: 1_024 }),
    ] {
        for name in sizes.split(',').map(|size| format!("{action}@leader={size}")) {
            assert_eq!(Fault::named(&name).map(|it| it.action), Some(expected), "{name}");
        }
    }
}

/// A plan has the pool only in the fault's name, unlike other sizes.
#[test]
fn a_stall_keeps_the_pool_of_its_name() {
    for pool in crate::Pool::ALL {
        let all = dealt(&format!("stall@follower={}", pool.name()));
        assert!(all[0].fault.is(Verb::Stall(Some(pool)), Who::Follower), "{all:?}");
    }
    let error = FaultSpec::aimed("stall@leader=300ms").expect_err("a length");
    assert!(error.contains("apply, raftstore") && error.contains("--fault-length"), "{error}");
}

#[test]
fn raft_threads_stand_in_only_for_missing_writers() {
    use crate::Pool;
    let without_writers = [Pool::Apply, Pool::Raftstore];
    assert_eq!(Pool::StoreWriter.among(&Pool::ALL), Some(Pool::StoreWriter));
    assert_eq!(Pool::StoreWriter.among(&without_writers), Some(Pool::Raftstore));
    assert_eq!(Pool::Read.among(&without_writers), None);
}

#[test]
fn the_scheduler_is_found_under_its_names_in_every_version() {
    use crate::Pool;
    for name in
        ["sched-worker-po", "sched-high-pri-", "sched-pool-0", "sched-high-1", "sched-pri-0"]
    {
        let pools: Vec<_> = Pool::ALL.into_iter().filter(|it| it.has_thread(name)).collect();
        assert_eq!(pools, [Pool::Scheduler], "{name}");
    }
}

#[test]
fn a_background_pool_has_only_its_own_threads() {
    use crate::Pool::{self, ChangeFeed, Gc, LogBackup, ResolvedTs};
    for (names, expected) in [
        ("gc-worker-0", Some(Gc)),
        ("backup-stream backup-stream-0 log-backup-scan", Some(LogBackup)),
        ("cdc-0 cdcwkr tso", Some(ChangeFeed)),
        ("resolved-ts-0 advance-ts advanced-ts inc-scan rts-scan", Some(ResolvedTs)),
        ("tso-worker backup-worker background-0", None),
    ] {
        for name in names.split(' ') {
            let pools: Vec<_> = Pool::ALL.into_iter().filter(|it| it.has_thread(name)).collect();
            assert_eq!(pools, Vec::from_iter(expected), "{name}");
            assert!(pools.iter().all(|it| it.is_background()), "{name}");
        }
    }
}
