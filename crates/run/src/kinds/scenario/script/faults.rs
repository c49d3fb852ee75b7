//! The steps that change the cluster: pauses, new leaders, and the number of replicas.
//!
//! In: the fault's number, and the change. Out: events with the observed effect.

use super::{POLL, Script, ScriptEnd};
use crate::kinds::scenario::throughput::ThroughputProbe;
use histories::{
    FaultEvent, FaultStep,
    fault::field::{self, RegionChange, StoreRole, StoreSaid, ThroughputMeasured},
};
use nemesis::{
    Cluster, NetworkPlace, ProcessState, Region, StepRequest, Store, StoreId,
    gate::{Harm, Step},
    region_change,
};
use std::{sync::Arc, time::Duration};
use targets::observe::observed_cluster::ObservedCluster;
use tokio::time::Instant;

impl Script {
    async fn admit(&self, step: Step) -> Result<(), ScriptEnd> {
        let admitted = self.parts.target.gate().admit(step);
        Ok(self.unless_over(admitted).await??)
    }

    /// Pauses stores in one instant. Prints and records the observed effect.
    pub async fn pause(
        &self,
        fault: u32,
        region: &Region,
        stores: &[Store],
    ) -> Result<ThroughputProbe, ScriptEnd> {
        let ids: Vec<StoreId> = stores.iter().map(|store| store.id).collect();
        let role =
            |id| if region.leader == Some(id) { StoreRole::Leader } else { StoreRole::Follower };
        let whom = stores.iter().map(|store| StoreSaid {
            address: Some(store.address.clone()),
            pid: Some(store.pid),
            role: Some(role(store.id)),
            ..StoreSaid::id(store.id)
        });
        self.admit(Step::on_stores(fault as usize, Harm::Paused, &ids)).await?;
        self.faults.note_paused(&ids);
        let step = FaultEvent::new(FaultStep::Pause)
            .with(field::REGION, region.id)
            .with(field::VOTER_COUNT, region.voters.len() as u64)
            .with(field::STORES, whom.collect::<Vec<_>>());
        let request = StepRequest { at_ns: self.begin(fault, step), at: Instant::now() };
        let probe = ThroughputProbe::measure(Arc::clone(&self.parts.recording));
        let seen = self.parts.target.pause(ids).await;
        self.complete(fault, request.seen(FaultStep::Pause, &seen));
        for seen in seen? {
            self.print(format_args!("store-{} seen {}", seen.store, seen.state.name()));
            if seen.state != ProcessState::Paused {
                let state = seen.state.name();
                return Err(ScriptEnd::Failed(format!(
                    "store-{} is {state}, not paused",
                    seen.store
                )));
            }
        }
        Ok(probe)
    }

    /// Resumes the paused stores. Records the measurements of the clients since the pause.
    pub(crate) async fn resume(&self, fault: u32, probe: ThroughputProbe) -> Result<(), ScriptEnd> {
        let down = Vec::from_iter(self.faults.down());
        let measured = ThroughputMeasured {
            windows_ns: self.changes().windows.clone(),
            tester_late_ns: probe.beat().late.as_nanos() as u64,
        };
        let step = FaultEvent::new(FaultStep::Resume)
            .with(field::STORES, down.iter().copied().map(StoreSaid::id).collect::<Vec<_>>())
            .with(field::MEASURED, measured);
        let request = StepRequest { at_ns: self.begin(fault, step), at: Instant::now() };
        let victims: Vec<_> = down.iter().copied().map(NetworkPlace::Store).collect();
        let healing = self.parts.target.resume(down.clone());
        let seen = self.parts.target.gate().heal(fault as usize, &victims, healing).await;
        self.complete(fault, request.seen(FaultStep::Resume, &seen));
        for seen in seen? {
            self.print(format_args!("store-{} seen {}", seen.store, seen.state.name()));
        }
        self.faults.give_back(&down);
        self.parts.observer.in_force(&[]);
        Ok(())
    }

    /// Waits until other stores lead these regions, and records each move. Returns the time it
    /// took, or `None` if too late.
    pub(crate) async fn await_new_leaders(
        &self,
        fault: u32,
        old: StoreId,
        led: &[Region],
    ) -> Result<Option<Duration>, ScriptEnd> {
        let begun = nemesis::awake::Instant::now();
        let mut waiting: Vec<&Region> = led.iter().collect();
        while begun.elapsed() < self.step_timeout() {
            if let Ok(now) = self.unless_over(self.parts.target.regions()).await? {
                waiting.retain(|region| {
                    let new = now.iter().find(|it| it.id == region.id);
                    let moved = new.filter(|it| it.leader.is_some_and(|leader| leader != old));
                    if let Some(new) = moved {
                        self.note_move(fault, region, new, begun.elapsed());
                    }
                    moved.is_none()
                });
            }
            if waiting.is_empty() {
                return Ok(Some(begun.elapsed()));
            }
            self.unless_over(tokio::time::sleep(POLL)).await?;
        }
        Ok(None)
    }

    fn note_move(&self, fault: u32, old: &Region, new: &Region, after: Duration) {
        let leader = |region: &Region| region.leader.unwrap_or_default();
        self.print(format_args!(
            "PD: region {} is led by store-{} instead of store-{} after {:.1} s",
            old.id,
            leader(new),
            leader(old),
            after.as_secs_f64()
        ));
        let step = || FaultEvent::new(FaultStep::LeaderMoved);
        self.begin(fault, step().with(field::REGION, old.id));
        self.complete(fault, step().with(field::REGIONS, vec![region_change(old, new)]));
    }

    /// Sets the number of replicas. If `wait` is true, waits until every region has them, caught
    /// up.
    pub(crate) async fn set_replicas(
        &self,
        fault: u32,
        to: u32,
        wait: bool,
    ) -> Result<Duration, ScriptEnd> {
        let target = &self.parts.target;
        self.admit(Step::request(fault as usize)).await?;
        let (from, before) = (target.max_replicas().await?, target.regions().await?);
        self.faults.note_replicas(from, to);
        let step = || FaultEvent::new(FaultStep::MaxReplicas);
        let wanted = u64::from(to);
        self.begin(fault, step().with(field::FROM, u64::from(from)).with(field::TO, wanted));
        let begun = nemesis::awake::Instant::now();
        let set = target.set_max_replicas(to).await;
        let settled = match (&set, wait) {
            (Ok(()), true) => self.unless_over(target.await_healthy(self.step_timeout())).await,
            _ => Ok(Ok(())),
        };
        let took = begun.elapsed();
        let mut ended = step().with(field::TO, wanted).with(field::WAITED, wait);
        match (target.regions().await, &set, &settled) {
            (Ok(after), Ok(()), Ok(Ok(()))) => ended.set(field::REGIONS, changes(&before, &after)),
            (_, Err(error), _) => ended.set(field::ERROR, error.to_string()),
            (_, _, Ok(Err(failure))) => ended.set(field::ERROR, failure.to_string()),
            _ => ended.set(field::ERROR, "its effect was not observed".to_owned()),
        }
        self.complete(fault, ended);
        self.parts.observer.in_force(&[]);
        set?;
        settled?.map_err(|failure| ScriptEnd::Failed(failure.to_string()))?;
        Ok(took)
    }
}

/// The changes of the workload's regions, for a history.
fn changes(before: &[Region], after: &[Region]) -> Vec<RegionChange> {
    let change = |new: &Region| {
        before.iter().find(|old| old.id == new.id).map(|old| region_change(old, new))
    };
    after.iter().filter_map(change).collect()
}
