//! Faults whose action, victim and size the user chooses: `ACTION@VICTIM[=SIZE]`.
//!
//! An aimed fault is a [`FaultKind`] with other victims. The kind says what the target needs, draws
//! the sizes that were left open, and injects the fault. `actions` and `victims` are the two
//! vocabularies, and `injection` replaces the kind's victims.

mod scope;
mod size;
#[cfg(test)]
mod tests;
mod victims;

pub use scope::Scope;
pub use victims::Server;

use crate::{Action, FaultKind, Faults};
use size::{ACTIONS, Reach, Size, Verb};
use std::{
    collections::{BTreeMap, BTreeSet},
    str::FromStr,
    sync::{Mutex, PoisonError},
};
use victims::Who;

/// The full form of [`Faults::DELETE_POD`].
const DELETE_POD: &str = "delete-pod@store";

/// The aimed faults of a schedule, by their index in it.
pub type Aims = BTreeMap<usize, AimedFault>;

/// An action with its victim and size.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct AimedFault {
    text: String,
    verb: &'static Verb,
    victim: Who,
    /// The other end, if the victim is a link.
    peer: Option<Who>,
    size: Option<Size>,
}

impl FromStr for AimedFault {
    type Err = String;

    /// The error names what would work.
    fn from_str(text: &str) -> Result<Self, String> {
        let full = match text {
            Faults::KILL_HOST => "kill@host",
            Faults::KILL_ZONE => "kill@zone",
            Faults::DELETE_POD => DELETE_POD,
            other => other,
        };
        let (action, rest) = full.split_once('@').ok_or("expected ACTION@VICTIM[=SIZE]")?;
        let verb = ACTIONS.iter().find(|it| it.name == action);
        let verb = verb.ok_or_else(|| format!("the actions are {}", size::names(|_| true)))?;
        let (victims, size) = split(rest, '=');
        let (victim, peer) = split(victims, '/');
        let (victim, peer): (Who, _) = (victim.parse()?, peer.map(str::parse).transpose()?);
        if peer.is_some() && verb.reach != Reach::Links {
            let fitting = size::names(|it| it.reach == Reach::Links);
            return Err(format!("the actions on a link are {fitting}"));
        }
        if victim.is_pd() && verb.on_pd.is_none() {
            let fitting = size::names(|it| it.on_pd.is_some());
            return Err(format!("the actions on PD are {fitting}"));
        }
        let size = size.map(|it| verb.size(it)).transpose()?;
        Ok(Self { text: text.into(), verb, victim, peer, size })
    }
}

fn split(text: &str, separator: char) -> (&str, Option<&str>) {
    text.split_once(separator).map_or((text, None), |(first, rest)| (first, Some(rest)))
}

impl AimedFault {
    /// The forms of victims.
    pub const VICTIMS: &str = "leader, follower, store, store-N, stores, pd, pd-leader, \
         pd-follower, pd-N, host, host-ADDRESS, zone, zone-NAME, or a link A/B between two of them";

    /// Each action, with examples of its sizes.
    pub fn actions() -> impl Iterator<Item = (&'static str, &'static [&'static str])> {
        ACTIONS.iter().map(|it| (it.name, it.sizes))
    }

    /// The fault as the user wrote it.
    pub fn text(&self) -> &str {
        &self.text
    }

    /// Its name in a history. Those of `kill-host` and `kill-zone` are `kill-one`.
    pub fn name(&self) -> &'static str {
        // Released types have static names, and a run has only a few.
        static NAMES: Mutex<BTreeSet<&str>> = Mutex::new(BTreeSet::new());
        if !self.text.contains('@') {
            return if self.deletes_pods() { DELETE_POD } else { self.kind().name() };
        }
        let mut names = NAMES.lock().unwrap_or_else(PoisonError::into_inner);
        let name = names.get(&*self.text).copied().unwrap_or_else(|| self.text.clone().leak());
        names.insert(name);
        name
    }

    /// The kind that injects it.
    pub fn kind(&self) -> FaultKind {
        let is_leader = self.victim == Who::Leader && self.peer.is_none();
        match self.verb.on_pd.filter(|_| self.victim.is_pd()).unwrap_or(self.verb.on_stores) {
            FaultKind::PauseOne if is_leader => FaultKind::PauseLeader,
            FaultKind::PartitionOne if is_leader => FaultKind::PartitionLeader,
            FaultKind::KillOne if self.victim == Who::Stores => FaultKind::KillAll,
            kind => kind,
        }
    }

    /// The kind that injects it into PD, if it can affect a member.
    pub fn kind_on_pd(&self) -> Option<FaultKind> {
        let mut ends = self.peer.iter().chain([&self.victim]);
        self.verb.on_pd.filter(|_| ends.any(|it| it.is_pd() || it.is_domain()))
    }

    /// Returns true if it ends its victims by deleting their pods.
    pub fn deletes_pods(&self) -> bool {
        self.verb.name == Faults::DELETE_POD
    }

    /// Returns true if it cuts clients off too.
    pub fn cuts_clients(&self) -> bool {
        self.verb.reach == Reach::Clients
    }

    /// The time that it adds to each disk operation.
    pub fn disk_delay_ms(&self) -> Option<u64> {
        match self.size {
            Some(Size::Ms(ms)) if self.kind().hurts_disks() => Some(ms.unsigned_abs()),
            _ => None,
        }
    }

    /// Gives an action of its kind the user's size.
    #[must_use]
    pub fn sized(&self, mut action: Action) -> Action {
        match (&mut action, self.size) {
            (Action::SlowDisk { times: own, .. }, Some(Size::Times(size)))
            | (Action::CpuPressure { percent: own, .. }, Some(Size::Percent(size)))
            | (Action::SlowNetwork { kib_per_s: own, .. }, Some(Size::KiB(size))) => *own = size,
            (Action::SlowDisk { times, .. }, Some(Size::Ms(_))) => *times = 1,
            (Action::DelayMessages { delay_ms_max, .. }, Some(Size::Ms(ms))) => {
                *delay_ms_max = ms.unsigned_abs();
            }
            (Action::ClockJump { wall_offset_ms, .. }, Some(Size::Ms(ms))) => *wall_offset_ms = ms,
            (
                Action::LoseMessages { lost_per_mille, twice_per_mille, late_per_mille, .. },
                Some(Size::Percent(percent)),
            ) => (*lost_per_mille, *twice_per_mille, *late_per_mille) = (percent as u32 * 10, 0, 0),
            _ => {}
        }
        action
    }
}
