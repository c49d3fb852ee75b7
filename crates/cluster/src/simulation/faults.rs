//! The faults of a simulated cluster and their observed effects: processes, network, disks, clocks.
//!
//! In: stores by id. Out: nothing, or the number of times that a fault was met. A fault is in force
//! when its call returns.

use super::{
    MessageCounts, NetworkCondition, NetworkNode, SimulatedProcessState, Simulation,
    placement::PdInput,
};
use crate::pd::group::member::Input;
use std::time::Duration;
use tokio::{sync::oneshot, time::timeout};

/// The longest wait for a timestamp.
const GIVEN_WITHIN: Duration = Duration::from_secs(1);

impl Simulation {
    /// Pauses processes in the same instant.
    pub fn pause(&self, stores: &[u64]) {
        self.change(|world| stores.iter().for_each(|store| world.pause(*store)));
    }

    /// Resumes processes.
    pub fn resume(&self, stores: &[u64]) {
        self.change(|world| stores.iter().for_each(|store| world.resume(*store)));
    }

    /// Kills processes in the same instant.
    pub fn kill(&self, stores: &[u64]) {
        self.change(|world| stores.iter().for_each(|store| world.kill(*store)));
    }

    /// Starts dead processes on their disks.
    pub fn start(&self, stores: &[u64]) {
        self.change(|world| stores.iter().for_each(|store| world.start(*store)));
    }

    /// Pauses a member of PD, or kills it.
    pub fn pause_or_kill_pd(&self, member: u32, kill: bool) {
        self.change(|world| if kill { world.kill_pd(member) } else { world.pause_pd(member) });
    }

    /// Resumes a member of PD, or starts it again.
    pub fn revive_pd(&self, member: u32) {
        self.change(|world| world.revive_pd(member));
    }

    /// The number of PDs.
    pub fn pds(&self) -> u32 {
        self.world().config.pds
    }

    /// The member of PD that leads now.
    pub fn pd_leader(&self) -> Option<u32> {
        self.world().leading_pd()
    }

    /// Asks the PD that leads to let another one lead.
    pub fn hand_pd_over(&self, to: u32) {
        self.change(|world| {
            if let Some(leader) = world.leading_pd() {
                world.put_in_member(leader, Input::HandOver { to: Some(to.into()) });
            }
        });
    }

    /// Cuts the way from one node to another.
    pub fn cut(&self, from: NetworkNode, to: NetworkNode) {
        self.change(|world| world.network.cut(from, to));
    }

    /// Mends one cut of this way; cuts of the same way add up.
    pub fn undo_cut(&self, from: NetworkNode, to: NetworkNode) {
        self.change(|world| world.network.undo_cut(from, to));
    }

    /// The number of messages that cuts have ever stopped on these ways.
    pub fn dropped(&self, ways: &[(NetworkNode, NetworkNode)]) -> u64 {
        let world = self.world();
        ways.iter().map(|(from, to)| world.network.dropped(*from, *to)).sum()
    }

    /// The counts of messages between stores since the beginning.
    pub fn message_counts(&self) -> MessageCounts {
        self.world().network.counts
    }

    /// Sets the condition of the network between stores from now on.
    pub fn set_network_condition(&self, weather: NetworkCondition) {
        self.change(|world| world.network.weather = weather);
    }

    /// Gives these links, and no others, conditions of their own.
    pub fn set_link_conditions(
        &self,
        conditions: impl IntoIterator<Item = ((NetworkNode, NetworkNode), NetworkCondition)>,
    ) {
        self.world().network.conditions = conditions.into_iter().collect();
    }

    /// What these links have carried under conditions of their own.
    pub fn link_counts(&self, links: &[(NetworkNode, NetworkNode)]) -> MessageCounts {
        self.world().network.counts_of(links)
    }

    /// Slows a disk by this factor from now on; 1 = as usual.
    pub fn slow_disk(&self, owner: NetworkNode, times: u64) {
        self.slow_disk_with_delay(owner, times, 0);
    }

    /// Like [`Self::slow_disk`], and adds a time to each write.
    pub fn slow_disk_with_delay(&self, owner: NetworkNode, times: u64, delay_us: u64) {
        self.change(|world| world.disk_faults.slow(owner, times, delay_us));
    }

    /// The number of writes that a disk has ever done while it was slow.
    pub fn slow_writes(&self, owner: NetworkNode) -> u64 {
        self.world().disk_faults.slow_writes(owner)
    }

    /// Lets a store take up its inputs only so often from now on; 0 = always, as usual.
    pub fn starve(&self, store: u64, every_us: u64) {
        self.change(|world| world.starvation.set(store, every_us));
    }

    /// The number of steps of a store that ever waited for a turn.
    pub fn starved_steps(&self, store: u64) -> u64 {
        self.world().starvation.waited(store)
    }

    /// Lets a disk be full, which ends its process at the next write, or no longer.
    pub fn fill_disk(&self, owner: NetworkNode, full: bool) {
        self.change(|world| world.disk_faults.fill(owner, full));
    }

    /// The number of writes that a disk has ever refused since it was full.
    pub fn refused_writes(&self, owner: NetworkNode) -> u64 {
        self.world().disk_faults.refused_writes(owner)
    }

    /// Lets a disk hang.
    pub fn hang_disk(&self, owner: NetworkNode) {
        self.change(|world| world.disk_faults.hang(owner));
    }

    /// Ends the hanging of a disk.
    pub fn end_disk_hang(&self, owner: NetworkNode) {
        self.change(|world| world.end_disk_hang(owner));
    }

    /// The number of writes that ever waited for a disk.
    pub fn hung_writes(&self, owner: NetworkNode) -> u64 {
        self.world().disk_faults.hung_writes(owner)
    }

    /// Lets a disk fail at its next write, which ends its process.
    pub fn fail_disk(&self, owner: NetworkNode) {
        self.change(|world| world.disk_faults.fail(owner));
    }

    /// Starts a store anew, which cannot read its disk and ends.
    pub fn fail_reads(&self, store: u64) {
        self.change(|world| world.fail_reads(store));
    }

    /// Ends the errors of a disk.
    pub fn spare_disk(&self, owner: NetworkNode) {
        self.change(|world| world.spare_disk(owner));
    }

    /// Sets the drift of a store's clock in parts per million (positive is fast) and the offset of
    /// its wall clock, from now on.
    pub fn set_clock(&self, store: u64, drift_ppm: i32, wall_offset_ms: i64) {
        self.change(|world| {
            let now_us = world.now_us;
            if let Some(store) = world.stores.get_mut(&store) {
                store.clock.set(now_us, drift_ppm, wall_offset_ms);
            }
        });
    }

    /// Starts a store anew, which from then on reads one bit wrong of what is on its disk.
    pub fn flip_bit(&self, store: u64) {
        self.change(|world| world.flip_bit(store));
    }

    /// Starts a store anew, which reads what is on its disk. Returns true if it had ended.
    pub fn end_flip(&self, store: u64) -> bool {
        self.change(|world| world.end_flip(store))
    }

    /// The number of times that a store ever read a wrong bit.
    pub fn flips_read(&self, store: u64) -> u64 {
        self.world().stores.get(&store).map_or(0, |store| store.disk.flips_read())
    }

    /// Sets the offset of a PD's wall clock from now on.
    pub fn set_pd_wall_clock(&self, member: u32, wall_offset_ms: i64) {
        self.change(|world| world.pd(member).wall_offset_ms = wall_offset_ms);
    }

    /// A timestamp of a member of PD, its physical and its logical part; `None` if it gives none.
    pub async fn timestamp(&self, member: u32) -> Option<(i64, i64)> {
        let (answer, given) = oneshot::channel();
        self.change(|world| {
            if world.pd(member).state == SimulatedProcessState::Running {
                world.put_in_pd(member, PdInput::Checked { answer });
            }
        });
        timeout(GIVEN_WITHIN, given).await.ok()?.ok()
    }

    /// The milliseconds by which a store's clocks are ahead of the world's: the monotonic one, and
    /// the wall clock.
    pub fn clock_error_ms(&self, store: u64) -> (i64, i64) {
        let world = self.world();
        world.stores.get(&store).map_or((0, 0), |store| store.clock.error_ms(world.now_us))
    }

    /// The state of a PD's process.
    pub fn pd_state(&self, member: u32) -> SimulatedProcessState {
        self.change(|world| world.pd(member).state)
    }
}
