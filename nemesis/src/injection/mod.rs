//! One fault from its beginning to its healing: the steps that every kind of fault shares.
//!
//! In: a planned fault and the [`SharedState`]. Out: its [`FaultRecord`], and events for the
//! observer. The stores that this fault took are healed before it ends, also after an error. The
//! steps that differ between kinds are in [`crate::injection::steps`].

mod admission;
mod choice;
mod disturb;
pub(crate) mod observer;
pub(crate) mod options;
pub(crate) mod record;
mod round;
pub(crate) mod run;
mod select;
pub(crate) mod shared_state;
pub(crate) mod steps;

use crate::{
    Fault, NetworkPlace, Scheduled, Verb, Who,
    disturbance::{Disturbance, down::Down},
    fault::ELECTION_MS_MIN,
    gate::{Gate, Step},
    injection::{
        record::{FaultRecord, StoreRole, VictimRecord},
        shared_state::{CutShort, POLL, SharedState},
    },
    view::{Pds, Region, SeenProcess, StoreId, TargetError},
};
use histories::{
    FaultEvent, FaultStep, What,
    fault::field::{self, KeyBounds, StoreSaid},
    jsonl::Text,
};
use rand::SeedableRng;
use rand_chacha::ChaCha8Rng;
use std::{sync::Arc, time::Duration};
use tokio::time::Instant;

/// The longest wait for a region with stores of the wanted roles.
const CHOICE_PATIENCE: Duration = Duration::from_secs(15);

/// The time after a fault in which a leader's move still counts as its effect.
const AFTERMATH: Duration = Duration::from_millis(300);

/// Carries one fault out.
pub(crate) async fn inject(
    shared: Arc<SharedState>,
    fault: usize,
    planned: Scheduled,
) -> FaultRecord {
    let mut injection = Injection {
        record: FaultRecord::new(fault, planned.fault.recorded_name(&shared.options.requested)),
        fault: planned.fault,
        random: ChaCha8Rng::seed_from_u64(planned.draw.into()),
        taken: Vec::new(),
        disturbance: None,
        domain: None,
        pause_fields: serde_json::Map::new(),
        clocks_stopped_at: None,
        before: Vec::new(),
        shared,
    };
    let carried_out = injection.act().await;
    injection.end(carried_out).await
}

pub(crate) struct Injection {
    pub(crate) shared: Arc<SharedState>,
    pub(crate) record: FaultRecord,
    pub(crate) random: ChaCha8Rng,
    pub(crate) fault: Fault,
    /// The stores that this fault has down now.
    pub(crate) taken: Vec<(StoreId, Down)>,
    /// The current disturbance of this fault, with the servers that it hits.
    pub(crate) disturbance: Option<(Disturbance, Vec<NetworkPlace>)>,
    /// The name of the host or zone that this fault kills.
    pub(crate) domain: Option<String>,
    /// Further fields for the event of its next pause.
    pub(crate) pause_fields: serde_json::Map<String, serde_json::Value>,
    /// When its stores were seen to be paused, if their clocks are to miss that pause.
    clocks_stopped_at: Option<Instant>,
    /// The workload's regions when the fault began.
    pub(crate) before: Vec<Region>,
}

/// The reason for a fault's early end.
pub(crate) enum Ended {
    CutShort,
    Error(String),
}

impl From<CutShort> for Ended {
    fn from(CutShort: CutShort) -> Self {
        Self::CutShort
    }
}

impl From<TargetError> for Ended {
    fn from(error: TargetError) -> Self {
        Self::Error(error.to_string())
    }
}

impl Injection {
    /// Polls the regions until `pick` finds a match among them.
    pub(crate) async fn find<T>(
        &mut self,
        mut pick: impl FnMut(&SharedState, &[Region], &mut ChaCha8Rng) -> Option<T>,
    ) -> Result<T, Ended> {
        self.find_with_pds(false, |shared, regions, _, random| pick(shared, regions, random)).await
    }

    /// Like [`Self::find`]. If `is_of_pd`, it also polls PD's leader, which may still be in its
    /// election after an earlier fault.
    pub(crate) async fn find_with_pds<T>(
        &mut self,
        is_of_pd: bool,
        mut pick: impl FnMut(&SharedState, &[Region], Pds, &mut ChaCha8Rng) -> Option<T>,
    ) -> Result<T, Ended> {
        // A real PD's election can take that long by itself.
        let awaits_election = is_of_pd && !self.shared.target.is_simulated();
        let deadline = Instant::now() + CHOICE_PATIENCE * if awaits_election { 2 } else { 1 };
        loop {
            let pds = if is_of_pd {
                self.shared.in_time(self.shared.target.pds()).await?
            } else {
                Ok(Pds { count: 1, leader: Some(1) })
            };
            let regions = self.shared.in_time(self.shared.target.regions()).await?;
            // In a joint configuration, `voters` lacks those that come and go.
            let settled = regions.iter().flatten().filter(|it| it.learners.is_empty()).cloned();
            let settled = self.is_under_churn().then(|| settled.collect::<Vec<_>>());
            if let (Ok(regions), Ok(pds)) = (&regions, &pds)
                && let Some(found) = (settled.iter().chain([regions]))
                    .find_map(|among| pick(&self.shared, among, *pds, &mut self.random))
            {
                self.before.clone_from(regions);
                return Ok(found);
            }
            if Instant::now() >= deadline {
                return Err(match regions.and(pds) {
                    Ok(Pds { leader: None, .. }) => Ended::Error("PD has no leader".into()),
                    Ok(_) => Ended::Error(
                        "no region had both a leader and the required stores up".into(),
                    ),
                    Err(error) => error.into(),
                });
            }
            if self.shared.hold(POLL).await {
                return Err(Ended::CutShort);
            }
        }
    }

    /// Hurts stores that were taken, and notes the observed effect on their processes.
    pub(crate) async fn hurt(
        &mut self,
        how: Down,
        region: &Region,
        stores: &[StoreId],
        length_ms: u64,
    ) -> Result<(), Ended> {
        // Another fault of a mix may have taken them all.
        if stores.is_empty() {
            return Ok(());
        }
        let known = self.shared.target.stores().await?;
        if let Err(ended) = self.admit(Step::on_stores(self.record.fault, how.harm(), stores)).await
        {
            self.give_back(stores);
            return Err(ended);
        }
        if let (Down::Paused, Some(hooks)) = (how, &self.shared.options.hooks)
            && self.led_at_first(stores)
        {
            hooks.before_leader_pauses().await;
        }
        self.before_stopping(stores).await;
        let role = |store| {
            if region.leader == Some(store) { StoreRole::Leader } else { StoreRole::Follower }
        };
        let place = self.record.hurt.len();
        self.record.hurt.extend(stores.iter().map(|&store| {
            let known = known.iter().find(|known| known.id == store);
            VictimRecord {
                store,
                address: known.map_or_else(String::new, |known| known.address.clone()),
                pid: known.and_then(|known| known.pid),
                role: role(store),
                state: None,
            }
        }));
        let whom = self
            .with_true_roles(region, self.record.hurt[place..].iter().map(VictimRecord::to_whom));
        let (step, _) = how.steps();
        let begun = FaultEvent::read(step.clone(), std::mem::take(&mut self.pause_fields).into())
            .with(field::REGION, region.id)
            .with(field::STORES, whom)
            .with(field::LENGTH_MS, length_ms);
        let request = StepRequest { at_ns: self.begin(begun), at: Instant::now() };
        let mut effect = self.domain.take().map(|domain| format!("killed {domain}"));
        let target = &self.shared.target;
        let done = match (how, self.fault.action) {
            (Down::Paused, _) => target.pause(stores.to_vec()).await,
            (_, action) if action != Verb::Kill && Down::by(action).is_some() => {
                let ended = target.end_by(action, stores.to_vec()).await;
                ended.map(|(seen, description)| {
                    effect = description.or(effect.take());
                    seen
                })
            }
            _ => target.kill(stores.to_vec()).await,
        };
        self.shared.set_impairing(true);
        for (hurt, seen) in self.record.hurt[place..].iter_mut().zip(done.iter().flatten()) {
            hurt.state = Some(seen.state);
        }
        let mut ended = request.seen(step.clone(), &done);
        if let Some(effect) = effect.filter(|_| done.is_ok()) {
            ended.set(field::CHANGED, effect.clone());
            self.record.effects.push(effect);
        }
        self.complete(ended);
        let wanted = how.state();
        match done?.into_iter().find(|seen| seen.state != wanted) {
            None => {
                self.clocks_stopped_at = (self.fault.action == Verb::PauseVm).then(Instant::now);
                Ok(())
            }
            Some(SeenProcess { store, state, .. }) => {
                let (state, wanted) = (state.name(), wanted.name());
                Err(Ended::Error(format!(
                    "store-{store} is {state}, not {wanted}, after {}",
                    step.name()
                )))
            }
        }
    }

    /// Stores that a fault names need not have a voter of its region, and then have no role.
    pub(crate) fn with_true_roles(
        &self,
        region: &Region,
        stores: impl Iterator<Item = StoreSaid>,
    ) -> Vec<StoreSaid> {
        let is_named = !matches!(self.fault.victim, Who::All | Who::Cluster);
        let has_role = |id| !is_named || region.voters.contains(&id);
        stores
            .map(|it| StoreSaid { role: it.role.filter(|_| it.id.is_some_and(has_role)), ..it })
            .collect()
    }

    /// Returns true if one of these stores led a region when the fault began.
    fn led_at_first(&self, stores: &[StoreId]) -> bool {
        self.before.iter().filter_map(|it| it.leader).any(|leader| stores.contains(&leader))
    }

    pub(crate) fn taken_as(&self, how: Down) -> Vec<StoreId> {
        self.taken.iter().filter(|it| it.1 == how).map(|it| it.0).collect()
    }

    /// Heals stores that this fault took.
    pub(crate) async fn heal(&mut self, how: Down, stores: &[StoreId]) -> Result<(), Ended> {
        if stores.is_empty() {
            return Ok(());
        }
        if let (Down::Paused, Some(hooks)) = (how, &self.shared.options.hooks) {
            hooks.before_resume(self.record.fault, self.led_at_first(stores)).await;
        }
        let (_, step) = how.steps();
        let mut begun = FaultEvent::new(step.clone())
            .with(field::FAULT, self.record.fault as u64)
            .with(field::STORES, stores.iter().copied().map(StoreSaid::id).collect::<Vec<_>>());
        let missed = self.clocks_stopped_at.take().map(|at| at.elapsed());
        if let Some(missed) = missed {
            begun.set(field::CLOCK_STOPPED_MS, missed.as_millis() as u64);
        }
        let at_ns = self.shared.observer.record(What::FaultInvoke(begun));
        let request = StepRequest { at_ns, at: Instant::now() };
        let victims: Vec<_> = stores.iter().copied().map(NetworkPlace::Store).collect();
        let healing = async {
            match missed {
                Some(missed) => self.shared.target.resume_vms(stores.to_vec(), missed).await,
                None => Ok((self.shared.bring_back(how, stores.to_vec()).await?, false)),
            }
        };
        let done = Gate::of(&*self.shared.target).heal(self.record.fault, &victims, healing).await;
        let has_stood_still = matches!(done, Ok((_, true)));
        let done = done.map(|(seen, _)| seen);
        let mut ended = request.seen(step, &done);
        if let Some(missed) = missed.filter(|_| has_stood_still) {
            ended.set(field::CLOCK_STOPPED_MS, missed.as_millis() as u64);
        }
        if !self.record.regions.is_empty() {
            ended.set(field::REGIONS, self.record.regions.clone());
        }
        self.complete(ended);
        done?;
        self.give_back(stores);
        self.shared.set_impairing(!self.taken.is_empty() || self.disturbance.is_some());
        Ok(())
    }

    fn give_back(&mut self, stores: &[StoreId]) {
        self.shared.give_back(stores);
        self.taken.retain(|(store, _)| !stores.contains(store));
    }

    /// Waits for this long, or until the run ends.
    pub(crate) async fn hold(&self, length_ms: u64) -> Result<(), Ended> {
        let cut_short = self.shared.hold(Duration::from_millis(length_ms)).await;
        if cut_short { Err(Ended::CutShort) } else { Ok(()) }
    }

    /// Records an action that is about to be done, and returns the time of that. The fault is in
    /// force from the first such record on.
    pub(crate) fn begin(&mut self, mut step: FaultEvent) -> u64 {
        step.set(field::FAULT, self.record.fault as u64);
        step.set(field::NAME, self.record.name.to_owned());
        let about = step.get(field::REGION);
        let region = self.before.iter().find(|region| about == Some(region.id));
        if let Some(Region { start_key, end_key, .. }) = region {
            step.set(field::BOUNDS, KeyBounds(Text(start_key.clone()), Text(end_key.clone())));
        }
        if let Some(region) = region.filter(|_| self.record.begun_ns.is_none()) {
            step.set(field::LEADER, region.leader);
            step.set(field::VOTERS, region.voters.clone());
        }
        self.tell_clients(&step);
        let at_ns = self.shared.observer.record(What::FaultInvoke(step));
        self.record.begun_ns.get_or_insert(at_ns);
        self.shared.in_force(&self.record, &self.before);
        at_ns
    }

    /// Lets clients act on the leaders that stopping these stores will depose.
    pub(crate) async fn before_stopping(&self, stores: &[StoreId]) {
        let Some(hooks) = &self.shared.options.hooks else { return };
        if self.fault.length_ms >= ELECTION_MS_MIN && self.led_at_first(stores) {
            let is_led = |it: &&Region| it.leader.is_some_and(|leader| stores.contains(&leader));
            hooks.before_deposing(self.before.iter().filter(is_led).cloned().collect()).await;
        }
    }

    /// Names the stores that may lead the regions which a step concerns.
    fn tell_clients(&self, step: &FaultEvent) {
        let Some(hooks) = &self.shared.options.hooks else { return };
        let victims: Vec<_> = step.stores().iter().filter_map(|it| it.id).collect();
        for region in &self.before {
            let Some(leader) = region.leader else { continue };
            let is_hit = victims.contains(&leader);
            let is_long = self.fault.length_ms >= ELECTION_MS_MIN;
            let stores = match step.get(field::TO) {
                _ if is_long && is_hit => region.voters.clone(),
                // A follower falls behind only if its region has writes.
                _ if is_long && region.voters.iter().any(|it| victims.contains(it)) => vec![leader],
                _ if !is_hit && step.get(field::REGION) != Some(region.id) => continue,
                target => target.into_iter().chain([leader]).collect(),
            };
            hooks.involves(self.record.fault, region, &stores);
        }
    }

    /// Records the observed effect of an action.
    pub(crate) fn complete(&mut self, step: FaultEvent) {
        let step = step.with(field::FAULT, self.record.fault as u64);
        let at_ns = self.shared.observer.record(What::FaultComplete(step));
        self.record.ended_ns = Some(at_ns);
    }

    /// Notes how the regions changed since the fault began. A PD that this fault has down need not
    /// answer.
    pub(crate) async fn compare(&mut self) {
        let without_pd = self.fault.impairs_pd();
        let asked = self.shared.in_time(self.shared.target.regions());
        // Waiting for a member that is down would prolong the fault.
        let regions = if without_pd {
            tokio::time::timeout(POLL * 5, asked).await.unwrap_or(Err(CutShort))
        } else {
            asked.await
        };
        let Ok(regions) = regions else { return };
        match regions {
            Ok(after) if self.is_under_churn() => {
                // Only the replacement of a leader that it took down is this fault's doing.
                let is_hit = |it: &&Region| {
                    self.record.hurt.iter().any(|hurt| it.leader == Some(hurt.store))
                };
                let deposed = self.before.iter().filter(is_hit).filter_map(|old| {
                    let new = after.iter().find(|it| it.id == old.id)?;
                    Some(Region { leader: new.leader, ..old.clone() })
                });
                let deposed: Vec<_> = deposed.collect();
                self.record.compare(&self.before, &deposed);
            }
            Ok(after) => self.record.compare(&self.before, &after),
            Err(_) if without_pd => {}
            Err(error) => {
                let error = format!("its effect could not be observed: {error}");
                self.record.error.get_or_insert(error);
            }
        }
    }

    /// Notes the state of the cluster, heals, and closes the record.
    async fn end(mut self, carried_out: Result<(), Ended>) -> FaultRecord {
        match carried_out {
            Ok(()) => {}
            Err(Ended::CutShort) => self.record.cut_short = true,
            Err(Ended::Error(error)) => self.record.error = Some(error),
        }
        // A short fault in a race moves no leader, but the changes that it meets do.
        let is_short = (1..ELECTION_MS_MIN).contains(&self.fault.length_ms);
        let is_bystander =
            self.shared.options.provokes_races && is_short || self.fault.is_background();
        if self.record.begun_ns.is_some() && self.record.regions.is_empty() && !is_bystander {
            self.compare().await;
        }
        if let Err(Ended::Error(error)) = self.end_disturbance().await {
            // The disturbance stays in the shared field, which tries again at the end.
            self.record.error.get_or_insert(error);
        }
        for how in Down::ALL {
            let stores = self.taken_as(how);
            if self.record.begun_ns.is_none() {
                self.shared.give_back(&stores);
            } else if let Err(Ended::Error(error)) = self.heal(how, &stores).await {
                // The stores stay in the shared field, which tries again at the end.
                self.record.error.get_or_insert(error);
            }
        }
        self.record.majority_left = self.shared.over(&self.record);
        self.shared.options.hooks.iter().for_each(|it| it.healed(self.record.fault));
        if !self.record.hurt.is_empty()
            && !self.record.leader_moved()
            && !self.shared.options.provokes_races
        {
            // An election that is under way during the healing ends a moment later.
            self.shared.hold(AFTERMATH).await;
            if let Ok(after) = self.shared.target.regions().await {
                self.record.compare_leaders(&after);
            }
        }
        if !self.record.majority_left {
            self.record.effects.push("a region had no majority".into());
        }
        self.record
    }
}

/// The time of a request to processes, by this process's clock and by the run's.
#[derive(Debug, Clone, Copy)]
pub struct StepRequest {
    /// The time by this process's clock.
    pub at: Instant,
    /// The time in nanoseconds since the run's start.
    pub at_ns: u64,
}

impl StepRequest {
    /// The end of a step: the observed states of the processes. `signalled_ns` is the time at which
    /// a signal was sent. The event itself comes when the signal was seen to have acted.
    pub fn seen(
        &self,
        step: FaultStep,
        done: &Result<Vec<SeenProcess>, TargetError>,
    ) -> FaultEvent {
        let ended = FaultEvent::new(step);
        match done {
            Ok(seen) => {
                let requested_at = self.at.into_std();
                let later = |seen: &SeenProcess| {
                    seen.signalled.map(|at| at.saturating_duration_since(requested_at))
                };
                let of = |seen: &SeenProcess| StoreSaid {
                    pid: Some(seen.pid),
                    state: Some(seen.state.into()),
                    signalled_ns: later(seen).map(|it| self.at_ns + it.as_nanos() as u64),
                    ..StoreSaid::id(seen.store)
                };
                ended.with(field::STORES, seen.iter().map(of).collect::<Vec<_>>())
            }
            Err(error) => ended.with(field::ERROR, error.to_string()),
        }
    }
}
