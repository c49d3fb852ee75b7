//! Disk faults that terminate processes (power failures, I/O errors), and the restarts after them.

use super::{LocalCluster, launcher::ENDED_ON_ITS_DISK};
use crate::{
    UnderTestError,
    faults::{disks, fuse::Lost},
    servers::debug_information::{LOADED_WITHIN, LOOK_EVERY, is_loading},
};
use nemesis::{DiskErrors, FailingOperation, polling::poll_until_blocking};
use std::time::{Duration, Instant};

impl LocalCluster {
    /// Kills stores in the same instant, and takes from their disks what was not synced. PD is at
    /// the same site as all of them, and has its power back first: no store starts without it.
    #[expect(clippy::disallowed_methods, reason = "real disks are not simulated")]
    pub(crate) fn cut_power(&mut self, ids: &[u64]) -> Result<Lost, UnderTestError> {
        self.notice_ended();
        let is_whole_site = self.stores.keys().all(|id| ids.contains(id));
        let pds = if is_whole_site { self.pds.len() } else { 0 };
        let members: Vec<u32> = (1..=pds as u32).collect();
        for slot in self.chosen_with_pds(ids, pds) {
            if let (Some(process), Some(disk)) = (&mut slot.process, &slot.disk) {
                process.send_kill();
                disk.cut_power();
            }
        }
        // Those that are gone by now were killed here.
        self.kill_noticed(ids, &members)?;
        let mut lost = Lost::default();
        for slot in self.chosen_with_pds(ids, pds) {
            if let Some(disk) = &slot.disk {
                let taken = disk.lose_unsynced(&mut rand::rng()).map_err(UnderTestError::System)?;
                lost = lost.and(taken);
            }
        }
        if is_whole_site {
            self.start_killed_pds()?;
        }
        Ok(lost)
    }

    /// Starts a store anew. On a disk that gives errors it may end at once, which is right.
    pub(crate) fn restart(&mut self, id: u64) -> Result<(), UnderTestError> {
        self.kill(&[id], &[])?;
        for disk in self.chosen(&[id]).filter_map(|slot| slot.disk.clone()) {
            // The data were never damaged.
            disk.remove(disks::PANIC_MARK).map_err(UnderTestError::Io)?;
        }
        let started = self.start_killed_stores(&[id]);
        if self.ended_on_its_disk(id) { Ok(()) } else { started }
    }

    fn ended_on_its_disk(&self, id: u64) -> bool {
        let ended = self.stores.get(&id).and_then(|slot| slot.ended.as_deref());
        ended == Some(ENDED_ON_ITS_DISK)
    }

    /// Lets the disks of stores give errors, and waits until that has ended the stores, but not for
    /// long. Returns the number of operations that failed.
    pub(crate) fn fail_disks(
        &mut self,
        ids: &[u64],
        errors: DiskErrors,
    ) -> Result<u64, UnderTestError> {
        self.notice_ended();
        self.chosen(ids).for_each(|slot| slot.incarnation.outlived_fault = false);
        let disks: Vec<_> = self.chosen(ids).filter_map(|slot| slot.disk.clone()).collect();
        let failed = || disks.iter().map(|disk| disk.counts().failed).sum::<u64>();
        let fail = || {
            for disk in &disks {
                disk.change(|it| it.failing = Some(disks::failing(errors)));
            }
        };
        let before = failed();
        fail();
        if errors.operation == FailingOperation::Read {
            for disk in &disks {
                disk.forget_cached();
            }
            if !self.await_ended(ids, disks::READS_WITHIN) {
                self.start_unreadable(ids, &fail)?;
            }
        }
        poll_until_blocking(LOADED_WITHIN, LOOK_EVERY, || {
            let mut processes = self.chosen(ids).filter_map(|slot| slot.process.as_ref());
            !processes.any(|process| is_loading(process.identity()))
        });
        let until = Instant::now() + disks::FAILS_WITHIN;
        while !self.await_ended(ids, disks::SURVIVES_AFTER) && Instant::now() < until {
            // It survived one error, so it gets another.
            fail();
        }
        self.write_cluster_file()?;
        Ok(failed() - before)
    }

    /// Starts stores anew on disks whose reads fail, which ends them: what a store has in memory it
    /// reads again only when it starts.
    fn start_unreadable(&mut self, ids: &[u64], fail: &dyn Fn()) -> Result<(), UnderTestError> {
        let runs = |id: &u64| self.stores.get(id).is_some_and(|slot| slot.process.is_some());
        let running: Vec<u64> = ids.iter().copied().filter(runs).collect();
        self.kill(&running, &[])?;
        fail();
        let started = self.start_side_by_side(&running);
        if running.iter().all(|id| self.ended_on_its_disk(*id)) { Ok(()) } else { started }
    }

    /// Starts a store again if an error of its disk has ended it, or ends it now.
    pub(crate) fn revive(&mut self, id: u64) -> Result<(), UnderTestError> {
        self.await_ended(&[id], disks::ENDS_WITHIN);
        self.chosen(&[id]).for_each(|slot| slot.incarnation.outlived_fault = true);
        if self.ended_on_its_disk(id) { self.restart(id) } else { Ok(()) }
    }

    /// Restarts a store that gave up on its stalled disk, and returns true if it had. Its process
    /// may still exist, because threads that waited for the disk could not exit.
    pub(crate) fn restart_after_stall(&mut self, id: u64) -> Result<bool, UnderTestError> {
        let has_given_up = self.chosen(&[id]).any(|slot| slot.gave_up_on_disk());
        if has_given_up {
            self.restart(id)?;
        }
        self.chosen(&[id]).for_each(|slot| slot.incarnation.disk_stalls = slot.disk_stalls());
        Ok(has_given_up)
    }

    /// Waits for the end of stores. Returns true if all have ended in time.
    fn await_ended(&mut self, ids: &[u64], within: Duration) -> bool {
        poll_until_blocking(within, disks::LOOK_EVERY, || {
            self.notice_ended();
            self.chosen(ids).all(|slot| slot.process.is_none())
        })
    }
}
