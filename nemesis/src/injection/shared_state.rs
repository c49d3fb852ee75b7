//! The state shared by all faults of a run: the stores that are down, the faults in force, and the
//! final healing.
//!
//! In: the stores that each fault takes and gives back. Out: choices that do not collide, and the
//! final healing. A store belongs to one fault at a time, so that no fault resumes a store that
//! another one paused.

use crate::{
    Cluster, NetworkPlace, awake,
    disturbance::{Disturbance, down::Down},
    gate::Gate,
    injection::{
        observer::Observer,
        options::Options,
        record::FaultRecord,
        round::Round,
        select::{LeadersHurt, majority_runs},
    },
    view::{Region, RegionId, SeenProcess, StoreId, TargetError},
};
use histories::{
    FaultEvent, FaultStep, What,
    fault::field::{self, StoreSaid},
};
use parking_lot::Mutex;
use std::{
    collections::{BTreeMap, BTreeSet},
    sync::Arc,
    time::Duration,
};
use tokio::{sync::watch, time::Instant};

/// The interval between two requests to PD.
pub(crate) const POLL: Duration = Duration::from_millis(100);

/// The number of tries of a healing step.
const HEAL_TRIES: u32 = 3;

/// The state shared by all faults of a run, those of a schedule or those of a scenario.
pub struct SharedState {
    pub(crate) target: Arc<dyn Cluster>,
    pub(crate) observer: Arc<dyn Observer>,
    stop: watch::Receiver<bool>,
    records: Arc<Mutex<Records>>,
    pub(crate) options: Arc<Options>,
    /// When the fault that has this handle must be healed. Each fault has its own.
    deadline: Mutex<Option<Instant>>,
}

#[derive(Default)]
struct Records {
    down: BTreeMap<StoreId, Down>,
    /// The disturbances of each fault, one for each victim.
    disturbed: BTreeMap<usize, Vec<Disturbance>>,
    in_force: BTreeMap<usize, InForce>,
    replicas: Option<Replicas>,
    /// PD's own limit, while its repairs are suspended.
    repair_limit: Option<u64>,
    leaders_hurt: LeadersHurt,
    round: Round,
    churn: ChurnState,
}

impl Records {
    /// The stores that no further fault can pause or kill.
    fn out_of_reach(&self) -> BTreeSet<StoreId> {
        let frozen = self.disturbed.values().flatten().filter_map(Disturbance::freezes);
        self.down.keys().copied().chain(frozen).collect()
    }
}

struct InForce {
    name: &'static str,
    majority_left: bool,
}

#[derive(Clone, Copy)]
struct Replicas {
    initial: u32,
    wanted: u32,
}

impl SharedState {
    /// The state before the first fault. `stop` turns true when the run is to end.
    pub fn on(
        target: Arc<dyn Cluster>,
        observer: Arc<dyn Observer>,
        stop: watch::Receiver<bool>,
    ) -> Self {
        let (records, options, deadline) = Default::default();
        Self { target, observer, stop, records, options, deadline }
    }

    pub(crate) fn with(self, options: Options) -> Self {
        Self { options: Arc::new(options), ..self }
    }

    /// A handle on the same state, with a deadline of its own.
    pub(crate) fn for_one_fault(&self) -> Arc<Self> {
        let fresh = Self::on(self.target.clone(), self.observer.clone(), self.stop.clone());
        Arc::new(Self {
            records: Arc::clone(&self.records),
            options: Arc::clone(&self.options),
            ..fresh
        })
    }

    /// Notes whether this handle's fault impairs a server. Its deadline runs for as long as it does.
    pub(crate) fn set_impairing(&self, impairs: bool) {
        let mut deadline = self.deadline.lock();
        let length = self.options.limits.map(|it| Duration::from_millis(it.fault_ms));
        *deadline = deadline.or_else(|| Instant::now().checked_add(length?)).filter(|_| impairs);
    }

    /// Drops a wait or a request to PD at the fault's deadline.
    pub(crate) async fn in_time<T>(&self, wait: impl Future<Output = T>) -> Result<T, CutShort> {
        let deadline = *self.deadline.lock();
        match deadline {
            Some(deadline) => tokio::time::timeout_at(deadline, wait).await.or(Err(CutShort)),
            None => Ok(wait.await),
        }
    }

    /// Waits until the run ends.
    pub(crate) async fn stop_requested(&self) {
        let mut stop = self.stop.clone();
        if stop.wait_for(|stop| *stop).await.is_err() {
            // Every sender of the switch is gone, and with it the run.
            tracing::debug!("the nemesis's stop channel is closed");
        }
    }

    /// Waits for this long, or until the run ends. Returns true if the wait was cut short.
    pub(crate) async fn hold(&self, length: Duration) -> bool {
        tokio::select! {
            biased;
            slept = self.in_time(tokio::time::sleep(length)) => slept.is_err(),
            () = self.stop_requested() => true,
        }
    }

    /// Repeats a request until it has an answer, the time is over (`Ok(None)`) or the run ends
    /// (`Err`).
    pub(crate) async fn until<T, A: Future<Output = Option<T>>>(
        &self,
        patience: Duration,
        mut ask: impl FnMut() -> A,
    ) -> Result<Option<T>, CutShort> {
        let deadline = awake::Instant::now() + patience;
        loop {
            if let Some(answer) = self.in_time(ask()).await? {
                return Ok(Some(answer));
            }
            if awake::Instant::now() >= deadline {
                return Ok(None);
            }
            if self.hold(POLL).await {
                return Err(CutShort);
            }
        }
    }

    /// Takes stores for a fault, if `choose` finds some among the stores that are not down, and
    /// the limits allow them.
    pub(crate) fn take<T>(
        &self,
        down: Down,
        choose: impl FnOnce(&BTreeSet<StoreId>) -> Option<(T, Vec<StoreId>)>,
    ) -> Option<(T, Vec<StoreId>)> {
        let mut records = self.records.lock();
        let (choice, stores) = choose(&records.out_of_reach())?;
        let all = records.down.iter().chain(stores.iter().map(|store| (store, &down)));
        let all = all.map(|(store, how)| (NetworkPlace::Store(*store), how.harm()));
        if self.options.limits.is_some_and(|it| !it.allows(all)) {
            return None;
        }
        records.down.extend(stores.iter().map(|store| (*store, down)));
        Some((choice, stores))
    }

    /// Notes that these stores are about to be paused.
    pub fn note_paused(&self, stores: &[StoreId]) {
        self.records.lock().down.extend(stores.iter().map(|store| (*store, Down::Paused)));
    }

    /// The stores that are down now, or frozen.
    pub fn down(&self) -> BTreeSet<StoreId> {
        self.records.lock().out_of_reach()
    }

    /// Gives stores back; they run again.
    pub fn give_back(&self, stores: &[StoreId]) {
        self.records.lock().down.retain(|store, _| !stores.contains(store));
    }

    /// Notes that a fault is in force from now on, or has just taken more stores. If that leaves a
    /// region without a majority, every fault in force is marked.
    pub(crate) fn in_force(&self, record: &FaultRecord, regions: &[Region]) {
        let mut records = self.records.lock();
        let fresh = InForce { name: record.name, majority_left: true };
        records.in_force.entry(record.fault).or_insert(fresh);
        let cuts = records.disturbed.values().flatten().flat_map(Disturbance::cuts).copied();
        let cuts: BTreeSet<(NetworkPlace, NetworkPlace)> = cuts.collect();
        let out = records.disturbed.values().flatten().filter_map(Disturbance::takes_out);
        let out = records.down.keys().copied().chain(out).collect();
        if !majority_runs(regions, &out, &cuts) {
            records.in_force.values_mut().for_each(|fault| fault.majority_left = false);
        }
        self.publish(&records);
    }

    /// Notes that a fault is over. Returns true if it left a majority all the time.
    pub(crate) fn over(&self, record: &FaultRecord) -> bool {
        let mut records = self.records.lock();
        let ended = records.in_force.remove(&record.fault);
        self.publish(&records);
        ended.is_none_or(|fault| fault.majority_left)
    }

    fn publish(&self, records: &Records) {
        let names: Vec<_> = records.in_force.values().map(|fault| fault.name).collect();
        self.observer.in_force(&names);
    }

    /// Notes that a choreography has hurt a store as a leader.
    pub(crate) fn note_led(&self, leader: StoreId) {
        let mut records = self.records.lock();
        *records.leaders_hurt.times.entry(leader).or_default() += 1;
        records.leaders_hurt.changed = None;
    }

    /// Notes that a region's membership was changed by its leader.
    pub(crate) fn note_changed(&self, region: RegionId, leader: StoreId) {
        self.records.lock().leaders_hurt.changed = Some((region, leader));
    }

    /// The leaders that choreographies have hurt so far.
    pub(crate) fn leaders_hurt(&self) -> LeadersHurt {
        self.records.lock().leaders_hurt.clone()
    }

    /// Reads or changes the current round.
    pub(crate) fn round<T>(&self, access: impl FnOnce(&mut Round) -> T) -> T {
        access(&mut self.records.lock().round)
    }

    /// Reads or changes the state of churn.
    pub(crate) fn churn<T>(&self, access: impl FnOnce(&mut ChurnState) -> T) -> T {
        access(&mut self.records.lock().churn)
    }

    /// Each store's turns as leader. It is empty unless leaders rotate.
    pub(crate) fn turns(&self) -> BTreeMap<StoreId, u32> {
        if self.options.rotates_leaders { self.leaders_hurt().times } else { BTreeMap::new() }
    }

    /// Notes the disturbance that a fault is about to begin.
    pub(crate) fn note_disturbed(&self, fault: usize, each: Vec<Disturbance>) {
        self.records.lock().disturbed.insert(fault, each);
    }

    /// Notes that a fault's disturbance is over.
    pub(crate) fn note_disturbance_ended(&self, fault: usize) {
        self.records.lock().disturbed.remove(&fault);
    }

    /// Notes the number of replicas to restore at the end of the run.
    pub(crate) async fn note_initial_replicas(&self) {
        match self.target.max_replicas().await {
            Ok(initial) => self.note_replicas(initial, initial),
            Err(error) => tracing::warn!(%error, "the number of replicas is not known"),
        }
    }

    /// Notes the number of replicas wanted from now on. Returns the number before; `None` = the
    /// number to restore is unknown.
    pub(crate) fn want_replicas(&self, replicas: u32) -> Option<u32> {
        let mut records = self.records.lock();
        let noted = records.replicas.as_mut()?;
        Some(std::mem::replace(&mut noted.wanted, replicas))
    }

    /// Notes a change of the number of replicas. The first `from` is restored at the end.
    pub fn note_replicas(&self, from: u32, to: u32) {
        self.records.lock().replicas.get_or_insert(Replicas { initial: from, wanted: to }).wanted =
            to;
    }

    /// The number of replicas to restore and the one wanted now, if they differ.
    pub fn changed_replicas(&self) -> Option<(u32, u32)> {
        let Replicas { initial, wanted } = self.records.lock().replicas?;
        (initial != wanted).then_some((initial, wanted))
    }

    /// The number of replicas wanted now.
    pub(crate) fn wanted_replicas(&self) -> Option<u32> {
        self.records.lock().replicas.map(|replicas| replicas.wanted)
    }

    /// Keeps PD from correcting the replicas of any region.
    pub(crate) async fn suspend_repairs(&self) -> Result<(), TargetError> {
        let pd = self.target.change_steps()?;
        let limit = pd.repair_limit().await?;
        self.records.lock().repair_limit.get_or_insert(limit);
        pd.limit_repairs(0).await
    }

    /// Undoes [`Self::suspend_repairs`], if that is still to be done.
    pub(crate) async fn resume_repairs(&self) -> Result<(), TargetError> {
        let Some(limit) = self.records.lock().repair_limit else { return Ok(()) };
        self.target.change_steps()?.limit_repairs(limit).await?;
        self.records.lock().repair_limit = None;
        Ok(())
    }

    /// Heals everything that the faults left, which is nothing if each ended in order. Returns the
    /// failures in sentences; `verb` says in them what a store could not be.
    pub async fn heal(&self, verb: &str) -> Vec<String> {
        let of = |wanted| {
            let records = self.records.lock();
            let down = records.down.iter().filter(|(_, down)| **down == wanted);
            down.map(|(store, _)| *store).collect::<Vec<_>>()
        };
        let mut unhealed = Vec::new();
        unhealed.extend(self.end_disturbances().await);
        for (how, stores) in Down::ALL.map(|how| (how, of(how))) {
            for store in stores {
                let step =
                    FaultEvent::new(how.steps().1).with(field::STORES, vec![StoreSaid::id(store)]);
                let heal = || async move { self.bring_back(how, vec![store]).await.map(drop) };
                match self.heal_step(step, heal).await {
                    Ok(()) => self.give_back(&[store]),
                    Err(error) => {
                        unhealed.push(format!("store-{store} could not be {verb}: {error}"));
                    }
                }
            }
        }
        if let Err(error) = self.heal_churn().await {
            unhealed.push(format!("churn could not be stopped: {error}"));
        }
        if let Err(error) = self.resume_repairs().await {
            unhealed.push(format!("PD's replica-schedule-limit could not be restored: {error}"));
        }
        if let Some((initial, wanted)) = self.changed_replicas() {
            let step = FaultEvent::new(FaultStep::MaxReplicas)
                .with(field::FROM, u64::from(wanted))
                .with(field::TO, u64::from(initial));
            let restore = || async {
                match self.target.set_max_replicas(initial).await {
                    Err(TargetError::ChangedByOthers(_)) => Ok(()),
                    restored => restored,
                }
            };
            match self.heal_step(step, restore).await {
                Ok(()) => _ = self.want_replicas(initial),
                Err(error) => unhealed
                    .push(format!("max-replicas is {wanted} and could not be restored: {error}")),
            }
        }
        if let Some(failure) = unhealed.first() {
            Gate::of(&*self.target).close(failure);
        }
        unhealed
    }

    pub(crate) async fn bring_back(
        &self,
        how: Down,
        stores: Vec<StoreId>,
    ) -> Result<Vec<SeenProcess>, TargetError> {
        match how {
            Down::Paused => self.target.resume(stores).await,
            _ => self.target.start(stores).await,
        }
    }

    /// Ends every disturbance that is left. Returns the failures in sentences.
    async fn end_disturbances(&self) -> Vec<String> {
        let left = self.records.lock().disturbed.clone();
        let mut unhealed = Vec::new();
        for (fault, each) in left {
            let (_, step) = each[0].steps();
            let restore = || async { self.target.end_disturbance(fault).await.map(|_| ()) };
            match self.heal_step(FaultEvent::new(step.clone()), restore).await {
                Ok(()) => self.note_disturbance_ended(fault),
                Err(error) => unhealed.push(format!("{} failed: {error}", step.name())),
            }
        }
        unhealed
    }

    /// Carries out one step of healing, with a few tries, and records it in the history.
    async fn heal_step<A: Future<Output = Result<(), TargetError>>>(
        &self,
        mut step: FaultEvent,
        act: impl Fn() -> A,
    ) -> Result<(), TargetError> {
        self.observer.record(What::FaultInvoke(step.clone()));
        let mut tries = 1;
        let healed = loop {
            match act().await {
                Err(_) if tries < HEAL_TRIES => tokio::time::sleep(POLL * 5).await,
                healed => break healed,
            }
            tries += 1;
        };
        if let Err(error) = &healed {
            step.set(field::ERROR, error.to_string());
        }
        self.observer.record(What::FaultComplete(step));
        healed
    }
}

/// The run ended, or the deadline passed, while a fault was waiting.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct CutShort;

/// What churn and the other faults know of each other.
#[derive(Debug, Default)]
pub(crate) struct ChurnState {
    pub has_begun: bool,
    pub is_active: bool,
    /// The number of faults for which it must rest.
    pub rests: usize,
    /// True while it rests and PD's operators have ended.
    pub is_steady: bool,
}
