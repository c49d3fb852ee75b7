//! A cluster of one region that lives in virtual time, and a run that writes down what it is told.
//!
//! Its leader moves 1.5 s after it was paused or killed if a majority runs, and its replicas
//! change 1 s after they were told to. If leaders are balanced, a split moves the leader a moment
//! later, as PD's scheduler does, unless it was moved on request. It panics when a fault breaks a
//! rule: a store is hurt only while it runs.

use histories::What;
use nemesis::{
    Disturbance, Observer, Pending, ProcessState, Region, RegionId, Scope, SeenProcess, Server,
    Store, StoreId, TargetError, Verb,
};
use parking_lot::{Mutex, MutexGuard};
use std::{
    collections::{BTreeMap, BTreeSet},
    time::Duration,
};
use tokio::time::Instant;

pub const ELECTION: Duration = Duration::from_millis(1_500);
/// From here on an election goes on though the old leader returns.
pub const ELECTION_BEGINS: Duration = Duration::from_millis(1_300);
pub const REPLICA_CHANGE: Duration = Duration::from_secs(1);
pub const BALANCE: Duration = Duration::from_millis(300);

#[derive(Debug)]
#[expect(clippy::struct_excessive_bools, reason = "each is a trait of a cluster that tests choose")]
pub struct Cluster {
    pub leader: StoreId,
    pub voters: Vec<StoreId>,
    pub max_replicas: u32,
    pub down: BTreeSet<StoreId>,
    pub disturbed: BTreeMap<usize, Disturbance>,
    pub regions: u64,
    /// Regions that are part of their neighbour now.
    pub merged: BTreeSet<RegionId>,
    /// A region whose merge has begun while the target had no leader.
    merging: Option<RegionId>,
    /// Regions whose merge was rolled back.
    rolled_back: BTreeSet<RegionId>,
    /// Regions have too few keys to be split.
    pub indivisible: bool,
    pub calls: Vec<String>,
    /// The time that PD takes to list the regions.
    pub pd_delay: Duration,
    /// If set, PD has three members, and no leader until the second is elected at this time.
    pub pd_elected_at: Option<Instant>,
    /// Calls of this name fail.
    pub broken: Option<&'static str>,
    /// The stops of this store are not obeyed.
    pub unstoppable: Option<StoreId>,
    /// A split moves the leader.
    pub balances: bool,
    split_at: Option<Instant>,
    /// A region is moved without the others, which one store leads otherwise.
    pub leaders_differ: bool,
    apart: Option<(RegionId, StoreId)>,
    /// Stores of which the leader does not know how far they have got: they were down when it was
    /// elected.
    unknown: BTreeSet<StoreId>,
    leader_lost: Option<Instant>,
    election_runs: bool,
    replicas_set_at: Option<Instant>,
}

pub struct Fake {
    cluster: Mutex<Cluster>,
}

impl Fake {
    pub fn of_six() -> Self {
        let cluster = Cluster {
            leader: 1,
            voters: vec![1, 2, 3],
            max_replicas: 3,
            down: BTreeSet::new(),
            disturbed: BTreeMap::new(),
            regions: 1,
            merged: BTreeSet::new(),
            merging: None,
            rolled_back: BTreeSet::new(),
            indivisible: false,
            calls: Vec::new(),
            pd_delay: Duration::ZERO,
            pd_elected_at: None,
            broken: None,
            unstoppable: None,
            balances: false,
            split_at: None,
            leaders_differ: false,
            apart: None,
            unknown: BTreeSet::new(),
            leader_lost: None,
            election_runs: false,
            replicas_set_at: None,
        };
        Self { cluster: Mutex::new(cluster) }
    }

    /// The cluster as it is by now.
    pub fn now(&self) -> MutexGuard<'_, Cluster> {
        let mut cluster = self.cluster.lock();
        cluster.settle();
        cluster
    }

    pub fn calls(&self) -> Vec<String> {
        self.now().calls.clone()
    }

    fn change(&self, f: &'static str, stores: &[StoreId]) -> Result<Vec<SeenProcess>, TargetError> {
        let mut cluster = self.now();
        cluster.call(f, format!("{f} {stores:?}"))?;
        for store in stores {
            if matches!(f, "pause" | "kill" | "fail-disks") {
                assert!(cluster.down.insert(*store), "{f} of {store}, which was down already");
            } else {
                cluster.down.remove(store);
                cluster.unknown.remove(store);
            }
        }
        cluster.settle();
        let state = match f {
            "pause" => ProcessState::Paused,
            "kill" | "fail-disks" => ProcessState::Gone,
            _ => ProcessState::Running,
        };
        let stubborn = cluster.unstoppable;
        let seen = |&store| SeenProcess {
            store,
            pid: Some(store as u32 + 100),
            state: if Some(store) == stubborn { ProcessState::Running } else { state },
            signalled: None,
        };
        Ok(stores.iter().map(seen).collect())
    }
}

impl Cluster {
    fn call(&mut self, f: &'static str, call: String) -> Result<(), TargetError> {
        if self.broken == Some(f) {
            return Err(TargetError::Failed(format!("{f} is broken")));
        }
        self.calls.push(call);
        Ok(())
    }

    fn leader_of(&self, region: RegionId) -> StoreId {
        self.apart.filter(|(apart, _)| *apart == region).map_or(self.leader, |(_, leader)| leader)
    }

    pub fn serves(&self) -> bool {
        let running = self.voters.iter().filter(|store| !self.down.contains(store)).count();
        !self.down.contains(&self.leader) && running > self.voters.len() / 2
    }

    fn settle(&mut self) {
        let now = Instant::now();
        if self.replicas_set_at.is_some_and(|set_at| now >= set_at + REPLICA_CHANGE) {
            self.replicas_set_at = None;
            let wanted = self.max_replicas as usize;
            let mut spare: Vec<_> = (1..=6).filter(|id| !self.voters.contains(id)).collect();
            while self.voters.len() < wanted {
                self.voters.push(spare.remove(0));
            }
            while self.voters.len() > wanted {
                let surplus = self.voters.iter().rposition(|store| *store != self.leader);
                self.voters.remove(surplus.expect("another voter"));
            }
        }
        if self.split_at.is_some_and(|split| now >= split + BALANCE) {
            self.split_at = None;
            let others = self.voters.iter().filter(|store| **store != self.leader);
            let next = others.copied().find(|store| !self.down.contains(store));
            self.leader = next.unwrap_or(self.leader);
            self.unknown.clone_from(&self.down);
        }
        if !self.down.contains(&self.leader) && !self.election_runs {
            self.leader_lost = None;
            return;
        }
        let lost = *self.leader_lost.get_or_insert(now);
        self.election_runs = now >= lost + ELECTION_BEGINS;
        let running: Vec<_> =
            self.voters.iter().copied().filter(|store| !self.down.contains(store)).collect();
        if now >= lost + ELECTION && running.len() > self.voters.len() / 2 {
            let old = self.leader;
            self.leader = *running.iter().find(|store| **store != old).expect("a majority");
            self.election_runs = false;
            self.leader_lost = None;
        }
    }
}

impl nemesis::Cluster for Fake {
    fn is_simulated(&self) -> bool {
        true
    }

    /// All stores are in one zone.
    fn servers(&self) -> Pending<'_, Vec<Server>> {
        let mut servers = Server::all(1, 1..=6);
        for server in servers.iter_mut().filter(|server| server.store().is_some()) {
            server.zone = Some("a".into());
        }
        Box::pin(async { Ok(servers) })
    }

    fn stores(&self) -> Pending<'_, Vec<Store>> {
        let pid = |id| (!self.now().down.contains(&id)).then_some(id as u32 + 100);
        let store = |id| Store { id, address: format!("127.0.0.1:{}", 20_160 + id), pid: pid(id) };
        let stores = (1..=6).map(store).collect();
        Box::pin(async { Ok(stores) })
    }

    fn pds(&self) -> Pending<'_, nemesis::Pds> {
        let (count, leader) = match self.now().pd_elected_at {
            Some(at) => (3, (Instant::now() >= at).then_some(2)),
            None => (1, Some(1)),
        };
        Box::pin(async move { Ok(nemesis::Pds { count, leader }) })
    }

    fn regions(&self) -> Pending<'_, Vec<Region>> {
        let cluster = self.now();
        let ids = (2..2 + cluster.regions).filter(|id| !cluster.merged.contains(id));
        let ids: Vec<RegionId> = ids.collect();
        let region = |place: usize| Region {
            id: ids[place],
            start_key: if place == 0 { Vec::new() } else { vec![ids[place] as u8] },
            end_key: ids.get(place + 1).map_or_else(Vec::new, |next| vec![*next as u8]),
            version: if cluster.rolled_back.contains(&ids[place]) { 3 } else { 1 },
            leader: Some(cluster.leader_of(ids[place])),
            voters: cluster.voters.clone(),
            learners: Vec::new(),
        };
        let regions = (0..ids.len()).map(region).collect();
        let delay = cluster.pd_delay;
        Box::pin(async move {
            if !delay.is_zero() {
                tokio::time::sleep(delay).await;
            }
            Ok(regions)
        })
    }

    fn pause(&self, stores: Vec<StoreId>) -> Pending<'_, Vec<SeenProcess>> {
        Box::pin(async move { self.change("pause", &stores) })
    }

    fn resume(&self, stores: Vec<StoreId>) -> Pending<'_, Vec<SeenProcess>> {
        Box::pin(async move { self.change("resume", &stores) })
    }

    fn kill(&self, stores: Vec<StoreId>) -> Pending<'_, Vec<SeenProcess>> {
        assert_ne!(self.now().broken, Some("kill"), "a bug on purpose");
        Box::pin(async move { self.change("kill", &stores) })
    }

    fn start(&self, stores: Vec<StoreId>) -> Pending<'_, Vec<SeenProcess>> {
        Box::pin(async move { self.change("start", &stores) })
    }

    fn transfer_leader(&self, region: RegionId, to: StoreId) -> Pending<'_, ()> {
        assert!(region >= 2);
        Box::pin(async move {
            let mut cluster = self.now();
            cluster.call("transfer-leader", format!("transfer-leader {to}"))?;
            assert!(cluster.voters.contains(&to));
            if cluster.leaders_differ {
                cluster.apart = Some((region, to));
            } else {
                cluster.leader = to;
            }
            cluster.split_at = None;
            Ok(())
        })
    }

    fn move_replica(&self, region: RegionId, from: StoreId, to: StoreId) -> Pending<'_, ()> {
        assert!(region >= 2);
        Box::pin(async move {
            let mut cluster = self.now();
            cluster.call("move-replica", format!("move-replica {from} to {to}"))?;
            assert!(from != cluster.leader && !cluster.voters.contains(&to));
            cluster.voters.retain(|store| *store != from);
            cluster.voters.push(to);
            Ok(())
        })
    }

    fn max_replicas(&self) -> Pending<'_, u32> {
        Box::pin(async { Ok(self.now().max_replicas) })
    }

    fn set_max_replicas(&self, replicas: u32) -> Pending<'_, ()> {
        Box::pin(async move {
            let mut cluster = self.now();
            cluster.call("max-replicas", format!("max-replicas {replicas}"))?;
            cluster.max_replicas = replicas;
            cluster.replicas_set_at = Some(Instant::now());
            Ok(())
        })
    }

    fn split(&self, region: RegionId) -> Pending<'_, ()> {
        Box::pin(async move {
            let mut cluster = self.now();
            cluster.call("split", format!("split {region}"))?;
            cluster.regions += u64::from(!cluster.indivisible);
            cluster.split_at = cluster.balances.then(Instant::now);
            let source = cluster.merging.take();
            cluster.rolled_back.extend(source);
            Ok(())
        })
    }

    fn merge(&self, source: RegionId, target: RegionId) -> Pending<'_, ()> {
        Box::pin(async move {
            let mut cluster = self.now();
            if !cluster.unknown.is_empty() {
                return Err(TargetError::Failed("a region has an abnormal peer".into()));
            }
            cluster.call("merge", format!("merge {source} into {target}"))?;
            if cluster.down.contains(&cluster.leader_of(target)) {
                cluster.merging = Some(source);
            } else {
                cluster.merged.insert(source);
            }
            Ok(())
        })
    }

    fn cancel_operator(&self, region: RegionId) -> Pending<'_, ()> {
        Box::pin(async move { self.now().call("cancel", format!("cancel {region}")) })
    }

    fn end_by(
        &self,
        action: Verb,
        stores: Vec<StoreId>,
    ) -> Pending<'_, (Vec<SeenProcess>, Option<String>)> {
        let Verb::DiskError(errors) = action else {
            return Box::pin(async { Err(TargetError::Unsupported("end stores in this way")) });
        };
        Box::pin(async move { Ok((self.change("fail-disks", &stores)?, errors.describe(1))) })
    }

    fn disturb(&self, fault: usize, what: Disturbance, _: Option<Scope>) -> Pending<'_, ()> {
        Box::pin(async move {
            let mut cluster = self.now();
            cluster.call("disturb", what.steps().0.into())?;
            assert!(cluster.disturbed.insert(fault, what).is_none(), "disturbed twice");
            Ok(())
        })
    }

    fn end_disturbance(&self, fault: usize) -> Pending<'_, Option<String>> {
        Box::pin(async move {
            let mut cluster = self.now();
            let what = cluster.disturbed.get(&fault).cloned();
            cluster.call(
                "restore",
                what.as_ref().map_or("nothing".into(), |it| it.steps().1.into()),
            )?;
            cluster.disturbed.remove(&fault);
            Ok(what.map(|_| "it was met".to_owned()))
        })
    }

    fn resume_all_now(&self) {
        let mut cluster = self.now();
        cluster.calls.push("resume-all-now".into());
        cluster.down.clear();
    }
}

/// A run: writes go on while nothing asks, one each millisecond.
pub struct Notes {
    start: Instant,
    pub events: Mutex<Vec<What>>,
    /// From then on operations succeed; `None` = nobody counts them.
    pub serves_after: Option<Duration>,
    /// Nobody writes.
    silent: bool,
}

impl Notes {
    pub fn new() -> Self {
        Self { start: Instant::now(), events: Mutex::default(), serves_after: None, silent: false }
    }

    /// A run in which nobody writes.
    pub fn silent() -> Self {
        Self { silent: true, ..Self::new() }
    }

    /// The events, shortly: `pause`, `pause.` for its completion.
    pub fn recorded(&self) -> Vec<String> {
        let events = self.events.lock();
        let shortly = |event: &What| match event {
            What::FaultInvoke(fault) => fault.step.name().to_owned(),
            What::FaultComplete(fault) => format!("{}.", fault.step.name()),
            other => format!("{other:?}"),
        };
        events.iter().map(shortly).collect()
    }
}

impl Observer for Notes {
    fn record(&self, what: What) -> u64 {
        self.events.lock().push(what);
        self.start.elapsed().as_nanos() as u64
    }

    fn acknowledged_writes(&self) -> u64 {
        if self.silent { 0 } else { self.start.elapsed().as_millis() as u64 }
    }

    fn waiting_writes(&self, _: Duration) -> u64 {
        if self.silent { 0 } else { 3 }
    }

    fn successes(&self) -> Option<u64> {
        let served = self.start.elapsed().saturating_sub(self.serves_after?);
        Some(served.as_millis() as u64 / 20)
    }
}
