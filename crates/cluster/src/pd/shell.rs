//! The core's surroundings: the clock, the disk, and the streams that carry its messages.
//!
//! In: closures over the core. Out: their answers, after the state they depend on is on disk, or,
//! in a group of PDs, with a majority. There the core of the leader counts; it begins with the
//! state that the group has, and the others give no input to theirs. Messages that do not
//! fit a store's queue are dropped: the core sends every step again.

use super::{
    core::{
        Core, Now, Refusal,
        saved::{Saved, SavedRegions},
    },
    disk::Disk,
    group::Group,
};
use crate::process_clock::ProcessClock;
use cluster_settings::{
    defects::{Defect, Defects},
    profile::Timing,
};
use parking_lot::Mutex;
use proto::pdpb;
use std::{collections::HashMap, io, sync::Arc, time::Duration};
use tokio::sync::mpsc;
use tonic::Status;

/// The largest number of steps that may wait for one store.
pub const STEPS_QUEUED_MAX: usize = 256;

/// The sender of steps to one store.
pub type StepSender = mpsc::Sender<Result<pdpb::RegionHeartbeatResponse, Status>>;

/// The core and its surroundings.
#[derive(Debug)]
pub struct Shell {
    inner: Mutex<Inner>,
    disk: Disk,
    /// The group that this PD is a member of, if it is not alone.
    group: Option<Group>,
    settings: Settings,
    clock: Clock,
}

/// The settings that a core begins with.
#[derive(Debug, Clone)]
pub struct Settings {
    pub timing: Timing,
    /// The initial number of replicas of a region.
    pub max_replicas: u32,
    pub defects: Defects,
}

impl Settings {
    /// Begins with a saved state, or creates a new cluster.
    fn begin(
        &self,
        now: Now,
        saved: Option<Saved>,
        regions: Option<SavedRegions>,
    ) -> Result<Core, Refusal> {
        let Some(saved) = saved else {
            return Ok(Core::create(now, rand::random(), self.timing, self.max_replicas));
        };
        let mut core = Core::restore(now, self.timing, self.max_replicas, saved, regions)?;
        if self.defects.has(Defect::TimestampsGoBack) {
            core.forget_timestamps();
        }
        Ok(core)
    }
}

#[derive(Debug)]
struct Inner {
    core: Core,
    /// The term in which the core leads; `None` = it has to begin anew. A PD alone always leads.
    term: Option<u64>,
    streams: HashMap<u64, StepSender>,
}

/// Wall-clock time at the start, monotonic from there on.
#[derive(Debug, Clone)]
struct Clock {
    process: ProcessClock,
    /// The wall clock when the monotonic one began.
    began_at: Duration,
}

impl Clock {
    fn of(process: ProcessClock) -> Self {
        let began_at = process.wall().saturating_sub(process.monotonic());
        Self { process, began_at }
    }

    fn now(&self) -> Now {
        self.began_at + self.process.monotonic()
    }
}

impl Shell {
    /// Continues from the saved state, or creates a new cluster. In a group, the leader does.
    pub fn open(
        disk: Disk,
        group: Option<Group>,
        settings: Settings,
        clock: &ProcessClock,
    ) -> io::Result<Arc<Self>> {
        let clock = Clock::of(clock.clone());
        let saved = if group.is_some() { None } else { disk.load()? };
        let core = settings
            .begin(clock.now(), saved, disk.load_regions())
            .map_err(|refusal| io::Error::other(format!("saved state: {refusal}")))?;
        let inner = Mutex::new(Inner { core, term: None, streams: HashMap::new() });
        let shell = Self { inner, disk, group, settings, clock };
        if shell.group.is_none() {
            shell.act(|_, _| Ok(())).map_err(|refusal| io::Error::other(refusal.to_string()))?;
        }
        Ok(Arc::new(shell))
    }

    /// Gives the core an input. Returns the answer after the state it depends on is on disk, or an
    /// error.
    pub fn act<T>(
        &self,
        input: impl FnOnce(&mut Core, Now) -> Result<T, Refusal>,
    ) -> Result<T, Refusal> {
        let mut inner = self.inner.lock();
        self.lead(&mut inner)?;
        let answer = input(&mut inner.core, self.clock.now());
        if let Some(unsaved) = inner.core.unsaved() {
            if let Err(refusal) = self.save(&mut inner, unsaved) {
                tracing::error!(%refusal, "cannot save");
                inner.core.take_messages();
                return Err(refusal);
            }
            inner.core.saved();
        }
        for message in inner.core.take_messages() {
            if let Some(stream) = inner.streams.get(&message.store) {
                let _ = stream.try_send(Ok(pdpb::RegionHeartbeatResponse {
                    header: Some(pdpb::ResponseHeader {
                        cluster_id: inner.core.cluster_id(),
                        error: None,
                    }),
                    ..message.step
                }));
            }
        }
        answer
    }

    /// Refuses unless this PD leads. A new leader begins with the state that the group has.
    fn lead(&self, inner: &mut Inner) -> Result<(), Refusal> {
        let Some(group) = &self.group else { return Ok(()) };
        let term = group.leads_in().ok_or(Refusal::NotLeader)?;
        if inner.term != Some(term) {
            let regions = group.regions().or_else(|| self.disk.load_regions());
            inner.core = self.settings.begin(self.clock.now(), group.state(), regions)?;
            inner.term = Some(term);
            inner.streams.clear();
            tracing::info!(term, "leads");
        }
        Ok(())
    }

    fn save(&self, inner: &mut Inner, unsaved: Saved) -> Result<(), Refusal> {
        match (&self.group, inner.term) {
            (Some(group), Some(term)) => {
                let saved = group.save(term, unsaved);
                if saved.is_err() {
                    // It may be saved all the same, or another one leads.
                    inner.term = None;
                }
                saved
            }
            _ => self.disk.save(&unsaved).map_err(|error| Refusal::Disk(error.to_string())),
        }
    }

    /// The group that this PD is a member of; `None` = it is alone.
    pub fn group(&self) -> Option<&Group> {
        self.group.as_ref()
    }

    /// Returns true if this PD leads.
    pub fn leads(&self) -> bool {
        self.group.as_ref().is_none_or(|group| group.leads_in().is_some())
    }

    /// The cluster's id; `None` = the group has none yet.
    pub fn cluster_id(&self) -> Option<u64> {
        match &self.group {
            Some(group) => group.state().map(|state| state.cluster_id),
            None => Some(self.view(|core, _| core.cluster_id())),
        }
    }

    /// Allocates timestamps by the wall clock, which may jump; returns the last of them.
    pub fn timestamp(&self, count: u32) -> Result<pdpb::Timestamp, Refusal> {
        self.act(|core, _| core.timestamp(self.clock.process.wall(), count))
    }

    /// Queries the core.
    pub fn view<T>(&self, question: impl FnOnce(&Core, Now) -> T) -> T {
        let mut inner = self.inner.lock();
        // A member that does not lead shows its last known state.
        let _ = self.lead(&mut inner);
        question(&inner.core, self.clock.now())
    }

    /// Sends the steps for a store to this stream from now on.
    pub fn bind(&self, store: u64, stream: &StepSender) {
        let mut inner = self.inner.lock();
        if inner.streams.get(&store).is_none_or(|bound| !bound.same_channel(stream)) {
            inner.streams.insert(store, stream.clone());
        }
    }

    /// Removes a stream that ended.
    pub fn unbind(&self, stream: &StepSender) {
        self.inner.lock().streams.retain(|_, bound| !bound.same_channel(stream));
    }

    /// Writes the region cache.
    pub fn save_regions(&self) -> io::Result<()> {
        let regions = self.view(|core, _| SavedRegions::from(core.regions()));
        self.disk.save_regions(&regions)?;
        if let Some(group) = self.group.as_ref().filter(|group| group.leads_in().is_some()) {
            group.share_regions(regions);
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::process_clock::Bend;
    use cluster_settings::profile::Profile;

    #[test]
    fn timestamps_never_go_back_when_the_wall_clock_does() {
        let folder = tempfile::tempdir().expect("a directory");
        let clock = ProcessClock::start();
        let open = || {
            let disk = Disk::open(folder.path()).expect("a disk");
            let (timing, defects) = (Profile::Fast.timing(), Defects::default());
            let settings = Settings { timing, max_replicas: 3, defects };
            Shell::open(disk, None, settings, &clock).expect("it opens")
        };
        let mut shell = open();
        let (began, mut last) = (shell.view(|_, now| now), (0, 0));
        for wall_offset_ms in [0, 3_600_000, -3_600_000, 0, 60_000, -1] {
            clock.bend(Bend { drift_ppm: 0, wall_offset_ms });
            for _ in 0..10 {
                let at = shell.timestamp(100).expect("one");
                assert!((at.physical, at.logical) > last, "{at:?} after {last:?}");
                last = (at.physical, at.logical);
            }
            let waited = shell.view(|_, now| now).saturating_sub(began);
            assert!(waited < Duration::from_mins(1), "schedules count by the other clock");
            // A restarted PD, which reads the wall clock anew.
            if wall_offset_ms == 0 {
                drop(shell);
                shell = open();
            }
        }
    }
}
