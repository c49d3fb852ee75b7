//! Disturbances of network, disks, clocks, clients and PD, from their beginning to their healing.
//!
//! In: an [`Action`] of the plan. Out: one disturbance of the target, and its observed effect. A
//! partition that no message met, or a slow disk that nobody wrote to, had none. [`Injection`] ends
//! the disturbances that are left when it ends.

use crate::{
    action::{Action, Shape, Whom},
    disturbance::{Disturbance, NetworkPlace, partition},
    injection::{Ended, Injection},
    record::StoreRole,
    select::choose,
    target::{BendableClocks, Pds, Region, StoreId},
};
use histories::{
    FaultEvent, What,
    fault::field::{self, StoreSaid},
};
use rand::RngExt;

impl Injection {
    /// Disturbs, waits, heals.
    pub(crate) async fn disturb(&mut self, action: Action, length_ms: u64) -> Result<(), Ended> {
        let (region, about, disturbance) = self.resolve(action).await?;
        let role = |store| {
            if region.leader == Some(store) { StoreRole::Leader } else { StoreRole::Follower }
        };
        let store = |id: &StoreId| StoreSaid { role: Some(role(*id)), ..StoreSaid::id(*id) };
        let begun = disturbance
            .beginning()
            .with(field::REGION, region.id)
            .with(field::STORES, about.iter().map(store).collect::<Vec<_>>())
            .with(field::LENGTH_MS, length_ms);
        let mut ended = FaultEvent::new(begun.step.clone());
        // Noted first: a disturbance that was half done must be ended too.
        self.shared.note_disturbed(self.record.fault, &disturbance);
        self.disturbance = Some(disturbance.clone());
        self.begin(begun);
        let done = self.shared.target.disturb(self.record.fault, disturbance).await;
        if let Err(error) = &done {
            ended.set(field::ERROR, error.to_string());
        }
        self.complete(ended);
        done?;
        self.hold(length_ms).await
    }

    /// Ends this fault's disturbance and notes its observed effect.
    pub(crate) async fn end_disturbance(&mut self) -> Result<(), Ended> {
        let Some(disturbance) = self.disturbance.clone() else { return Ok(()) };
        let begun = FaultEvent::new(disturbance.steps().1);
        let mut ended = begun.clone().with(field::REGIONS, self.record.regions.clone());
        let begun = begun.with(field::FAULT, self.record.fault as u64);
        self.shared.observer.record(What::FaultInvoke(begun));
        let restored = self.shared.target.end_disturbance(self.record.fault).await;
        match &restored {
            Ok(Some(touched)) => {
                ended.set(field::TOUCHED, touched.clone());
                self.record.effects.push(touched.clone());
            }
            Ok(None) => {}
            Err(error) => ended.set(field::ERROR, error.to_string()),
        }
        self.complete(ended);
        restored?;
        self.shared.note_disturbance_ended(self.record.fault);
        self.disturbance = None;
        Ok(())
    }

    /// Resolves an action to the affected stores and the exact disturbance.
    async fn resolve(
        &mut self,
        action: Action,
    ) -> Result<(Region, Vec<StoreId>, Disturbance), Ended> {
        let stores: Vec<StoreId> =
            self.shared.target.stores().await?.iter().map(|store| store.id).collect();
        let pds = if is_about_pd(action) {
            self.shared.target.pds().await?
        } else {
            Pds { count: 1, leader: Some(1) }
        };
        self.find(|shared, regions, random| {
            let whom = match action {
                Action::SlowDisk { whom: Some(whom), .. }
                | Action::HungDisk { whom: Some(whom), .. }
                | Action::DiskFull { whom, .. }
                | Action::FlipBit { whom, .. }
                | Action::Freeze { whom, .. }
                | Action::CpuPressure { whom, .. }
                | Action::MemoryPressure { whom, .. }
                | Action::ClockSkew { whom, .. }
                | Action::ClockJump { whom: Some(whom), .. } => whom,
                _ => Whom::Leader,
            };
            let (region, mut about) = choose(whom, regions, &shared.down(), random)?;
            let disturbance = match action {
                Action::Partition { shape, .. } => {
                    let (around, cuts) = partition(shape, (&stores, pds), &region, random)?;
                    about = around;
                    Disturbance::Cut(cuts)
                }
                Action::SlowDisk { whom, times, .. } => {
                    Disturbance::SlowDisk { place: owner(whom, &mut about, pds, random)?, times }
                }
                Action::HungDisk { whom, .. } => {
                    Disturbance::HungDisk { place: owner(whom, &mut about, pds, random)? }
                }
                Action::DiskFull { almost: true, .. }
                    if !shared.target.capabilities().simulated =>
                {
                    Disturbance::DiskAlmostFull { store: *about.first()? }
                }
                Action::DiskFull { .. } => Disturbance::DiskFull { store: *about.first()? },
                Action::FlipBit { .. } => Disturbance::FlippedBit { store: *about.first()? },
                Action::Freeze { .. } => Disturbance::Frozen { store: *about.first()? },
                Action::CpuPressure { percent, .. } => {
                    Disturbance::CpuPressure { store: *about.first()?, percent }
                }
                Action::MemoryPressure { .. } => {
                    Disturbance::MemoryPressure { store: *about.first()? }
                }
                Action::ClockSkew { drift_ppm, wall_offset_ms, .. } => {
                    let store = *about.first()?;
                    let only_wall = shared.target.capabilities().clocks < BendableClocks::All;
                    Disturbance::Clock { store, only_wall, drift_ppm, wall_offset_ms }
                }
                Action::ClockJump { whom, wall_offset_ms: offset_ms, .. } => {
                    let place = owner(whom, &mut about, pds, random)?;
                    Disturbance::WallClock { place, offset_ms }
                }
                Action::PausePd { leader, .. } => {
                    about.clear();
                    Disturbance::PdPaused(member(pds, leader, random)?)
                }
                Action::KillPd { leader, .. } => {
                    about.clear();
                    Disturbance::PdKilled(member(pds, leader, random)?)
                }
                of_no_store => {
                    about.clear();
                    of_all(of_no_store)?
                }
            };
            Some((region, about, disturbance))
        })
        .await
    }
}

/// Returns true if the members of PD must be known for an action.
fn is_about_pd(action: Action) -> bool {
    matches!(
        action,
        Action::PausePd { .. }
            | Action::KillPd { .. }
            | Action::ClockJump { whom: None, .. }
            | Action::SlowDisk { whom: None, .. }
            | Action::HungDisk { whom: None, .. }
            | Action::Partition { shape: Shape::PdLeader, .. }
    )
}

/// The owner of a clock or disk: the chosen store, or the PD that leads, since its timestamps and
/// its writes count. A fault of PD is about no store.
fn owner(
    whom: Option<Whom>,
    about: &mut Vec<StoreId>,
    pds: Pds,
    random: &mut impl RngExt,
) -> Option<NetworkPlace> {
    if whom.is_some() {
        return about.first().copied().map(NetworkPlace::Store);
    }
    about.clear();
    member(pds, true, random)
}

/// A member of PD: the leader, or any. `None` = nobody leads now.
fn member(pds: Pds, leader: bool, random: &mut impl RngExt) -> Option<NetworkPlace> {
    match pds.count {
        0 | 1 => Some(NetworkPlace::Pd),
        _ if leader => pds.leader.map(NetworkPlace::Member),
        count => Some(NetworkPlace::Member(random.random_range(1..=count))),
    }
}

/// The disturbance of an action that affects all processes alike; `None` for the others.
fn of_all(action: Action) -> Option<Disturbance> {
    match action {
        Action::SlowNetwork { kib_per_s, .. } => Some(Disturbance::SlowNetwork { kib_per_s }),
        Action::AbandonTransactions { .. } => Some(Disturbance::AbandonTransactions),
        Action::DelayMessages { delay_ms_max: ms_max, .. } => Some(Disturbance::Delay { ms_max }),
        Action::LoseMessages {
            lost_per_mille,
            twice_per_mille,
            late_per_mille,
            late_ms_max,
            ..
        } => {
            Some(Disturbance::Lose { lost_per_mille, twice_per_mille, late_per_mille, late_ms_max })
        }
        _ => None,
    }
}
