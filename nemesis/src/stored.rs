//! Converts faults to and from the form in which `plan.json` stores them.
//!
//! That form is released, and knows only the first rows of the table. Another fault with one of
//! their actions is stored as the nearest row, its *basis*, which keeps its size and length. Its own
//! name is listed in the plan's `aims`, and gives its victim. A newer action has no such form, and
//! plans store it by its name.

use crate::{
    Action as A, DiskErrors, Fault, FaultKind, FaultSpec, PlannedFault, Scheduled, Shape,
    Verb as V, Who, Who::Cluster, Whom,
};

impl Scheduled {
    /// Reads an entry of a stored schedule, which the plan lists under this name.
    pub fn of_stored(stored: &PlannedFault, name: &FaultSpec) -> Self {
        let PlannedFault { begin_ms, kind, what, overlaps, required, draw } = *stored;
        let fault = name.aim(Fault::of_stored(kind.spec().name, what));
        Self { begin_ms, fault, overlaps, required, draw }
    }

    /// Its entry in a stored schedule.
    ///
    /// # Panics
    ///
    /// If its action is newer than that form, as `churn` is. `Plan::set_faults` takes any fault.
    pub fn stored(&self) -> PlannedFault {
        let Self { begin_ms, fault, overlaps, required, draw } = *self;
        // The action may have been edited, and the kind must still be that of the name.
        let kind = Fault::named(fault.name).unwrap_or(fault).stored_kind();
        PlannedFault { begin_ms, kind, what: fault.stored(), overlaps, required, draw }
    }
}

impl FaultSpec {
    /// The row that it is drawn from and stored as.
    pub fn basis(&self) -> &'static Self {
        let own = || Self::all().iter().find(|it| it.fault.has_action_of(&self.fault));
        let own = self.fault.is_stored_by_name().then(own).flatten();
        own.unwrap_or_else(|| self.fault.stored_kind().spec())
    }

    /// Gives a fault the size that this name has, if it has one.
    pub fn sized(&self, fault: Fault) -> Fault {
        Fault { action: fault.action.with_size(self.size), ..fault }
    }

    /// Gives a fault of the basis this name and its victim.
    pub(crate) fn aim(&self, basis: Fault) -> Fault {
        if self.name == basis.name {
            return basis;
        }
        let own = Fault { length_ms: basis.length_ms, stand_in: Some(basis.victim), ..self.fault };
        if own.is_stall() || own.stored() == basis.stored() {
            own
        } else {
            Fault { action: basis.action, ..own }
        }
    }
}

impl Fault {
    /// Returns true if no [`FaultKind`] has its action, so that plans store it by its name.
    pub fn is_stored_by_name(&self) -> bool {
        !FaultKind::ALL.iter().any(|it| it.spec().fault.has_action_of(self))
    }

    fn has_action_of(&self, other: &Self) -> bool {
        let action = |it: &Self| std::mem::discriminant(&it.action.stored_as());
        action(self) == action(other)
    }

    /// Returns true if a plan lists it in `aims`, and a history gives its `scope`.
    pub fn has_aim(&self) -> bool {
        self.stand_in.is_some()
    }

    /// Its name in a history.
    pub fn recorded_name(&self) -> &'static str {
        match self.name {
            "kill-host" | "kill-zone" => "kill-one",
            "delete-pod" => "delete-pod@store",
            _ if self.is_unnamed => "stall",
            name => name,
        }
    }

    /// The kind of its basis. It means nothing for a fault that plans store by its name.
    pub fn stored_kind(&self) -> FaultKind {
        let is_plain = self.peer.is_none() && matches!(self.victim, Who::Leader | Who::All);
        let differences = |kind: &FaultKind| {
            let row = &kind.spec().fault;
            [
                !row.has_action_of(self),
                row.victim.is_pd() != self.victim.is_pd(),
                is_plain && row.victim != self.victim,
            ]
        };
        let mut all = FaultKind::ALL.into_iter();
        let nearest = || FaultKind::ALL.into_iter().min_by_key(differences);
        all.find(|it| it.spec().name == self.name).or_else(nearest).unwrap_or(FaultKind::PauseOne)
    }

    pub(crate) fn of_stored(name: &'static str, what: A) -> Self {
        let of = |whom| match whom {
            Whom::Leader => Who::Leader,
            Whom::One => Who::One,
            Whom::Two => Who::Two,
            Whom::TwoFollowers => Who::TwoFollowers,
            Whom::All => Who::All,
        };
        let or_pd = |whom: Option<Whom>| whom.map_or(Who::PdLeader, of);
        let member = |leader| if leader { Who::PdLeader } else { Who::AnyMember };
        let (action, victim, length_ms) = match what {
            A::Partition { shape, length_ms } => match shape {
                Shape::One => (V::Partition(None), Who::One, length_ms),
                Shape::Leader => (V::Partition(None), Who::Leader, length_ms),
                Shape::Pd => (V::Partition(Some(shape)), Who::Pd, length_ms),
                Shape::PdLeader => (V::Partition(Some(shape)), Who::PdLeader, length_ms),
                _ => (V::Partition(Some(shape)), Cluster, length_ms),
            },
            A::PausePd { leader, length_ms } => (V::Pause, member(leader), length_ms),
            A::KillPd { leader, length_ms } => (V::Kill, member(leader), length_ms),
            A::Pause { whom, length_ms } => (V::Pause, of(whom), length_ms),
            A::Kill { whom, length_ms } => (V::Kill, of(whom), length_ms),
            A::Freeze { whom, length_ms } => (V::Freeze, of(whom), length_ms),
            A::CpuPressure { whom, percent, length_ms } => {
                (V::CpuPressure { percent }, of(whom), length_ms)
            }
            A::MemoryPressure { whom, length_ms } => (V::MemoryPressure, of(whom), length_ms),
            A::DelayMessages { delay_ms_max: ms, length_ms } => {
                (V::Delay { ms }, Cluster, length_ms)
            }
            A::LoseMessages {
                lost_per_mille: lost,
                twice_per_mille: twice,
                late_per_mille: late,
                late_ms_max,
                length_ms,
            } => (V::Loss { lost, twice, late, late_ms_max }, Cluster, length_ms),
            A::SlowNetwork { kib_per_s, length_ms } => {
                (V::SlowNetwork { kib_per_s }, Cluster, length_ms)
            }
            A::SlowDisk { whom: owner, times, length_ms } => {
                (V::SlowDisk { times }, or_pd(owner), length_ms)
            }
            A::HungDisk { whom: owner, length_ms } => (V::HungDisk, or_pd(owner), length_ms),
            A::DiskFull { whom, almost, length_ms } => {
                (V::DiskFull { almost }, of(whom), length_ms)
            }
            A::DiskError { whom, operation, once, length_ms } => {
                (V::DiskError(DiskErrors { operation, once }), of(whom), length_ms)
            }
            A::PowerFailure { whom, length_ms } => (V::PowerFailure, of(whom), length_ms),
            A::FlipBit { whom, length_ms } => (V::FlipBit, of(whom), length_ms),
            A::ClockJump { whom: owner, wall_offset_ms: ms, length_ms } => {
                (V::ClockJump { ms }, or_pd(owner), length_ms)
            }
            A::ClockSkew { whom, drift_ppm, wall_offset_ms, length_ms } => {
                (V::ClockSkew { drift_ppm, wall_offset_ms }, of(whom), length_ms)
            }
            A::AbandonTransactions { length_ms } => (V::AbandonTransactions, Cluster, length_ms),
            A::Failpoint { point, whom, delay_ms, length_ms } => {
                (V::Failpoint { point, delay_ms }, of(whom), length_ms)
            }
            A::Operate { operation, length_ms } => {
                (V::Operate(operation), operation.victim(), length_ms)
            }
            A::TransferPdLeader => (V::TransferPdLeader, Who::PdLeader, 0),
            A::TransferLeader => (V::TransferLeader, Cluster, 0),
            A::MoveReplica => (V::MoveReplica, Cluster, 0),
            A::MaxReplicas { to } => (V::MaxReplicas { to }, Cluster, 0),
            A::Split => (V::Split, Cluster, 0),
            A::Merge => (V::Merge, Cluster, 0),
            A::MergeLagging => (V::MergeLagging, Cluster, 0),
            A::MergeRollback { election_wait_ms_max: election_ms } => {
                (V::MergeRollback { election_ms }, Cluster, 0)
            }
            A::PauseOverlap { election_wait_ms_max: election_ms, serve_ms, length_ms } => {
                (V::PauseOverlap { election_ms, serve_ms }, Cluster, length_ms)
            }
            A::KillFollowers { alone_ms, election_wait_ms_max: election_ms, length_ms } => {
                (V::KillFollowers { alone_ms, election_ms }, Cluster, length_ms)
            }
            A::KillLeaderLast { alone_ms, length_ms } => {
                (V::KillLeaderLast { alone_ms }, Cluster, length_ms)
            }
        };
        Self { length_ms, ..Self::new(name, action, victim) }
    }

    pub(crate) fn stored(&self) -> A {
        let (victim, length_ms) = (self.stand_in.unwrap_or(self.victim), self.length_ms);
        let (whom, shape) = match victim {
            Who::Leader => (Whom::Leader, Shape::Leader),
            Who::Two => (Whom::Two, Shape::One),
            Who::TwoFollowers => (Whom::TwoFollowers, Shape::One),
            Who::All => (Whom::All, Shape::One),
            Who::Pd => (Whom::One, Shape::Pd),
            _ => (Whom::One, Shape::One),
        };
        let (owner, leader) = ((!victim.is_pd()).then_some(whom), victim == Who::PdLeader);
        match self.action.stored_as() {
            V::Partition(own) => A::Partition { shape: own.unwrap_or(shape), length_ms },
            V::Pause if victim.is_pd() => A::PausePd { leader, length_ms },
            V::Kill if victim.is_pd() => A::KillPd { leader, length_ms },
            V::Pause => A::Pause { whom, length_ms },
            V::Kill => A::Kill { whom, length_ms },
            V::Freeze => A::Freeze { whom, length_ms },
            V::CpuPressure { percent } => A::CpuPressure { whom, percent, length_ms },
            V::MemoryPressure => A::MemoryPressure { whom, length_ms },
            V::Delay { ms } => A::DelayMessages { delay_ms_max: ms, length_ms },
            V::Loss { lost, twice, late, late_ms_max } => A::LoseMessages {
                lost_per_mille: lost,
                twice_per_mille: twice,
                late_per_mille: late,
                late_ms_max,
                length_ms,
            },
            V::SlowNetwork { kib_per_s } => A::SlowNetwork { kib_per_s, length_ms },
            V::SlowDisk { times } => A::SlowDisk { whom: owner, times, length_ms },
            V::HungDisk => A::HungDisk { whom: owner, length_ms },
            V::DiskFull { almost } => A::DiskFull { whom, almost, length_ms },
            V::DiskError(DiskErrors { operation, once }) => {
                A::DiskError { whom, operation, once, length_ms }
            }
            V::PowerFailure => A::PowerFailure { whom, length_ms },
            V::FlipBit => A::FlipBit { whom, length_ms },
            V::ClockJump { ms } => A::ClockJump { whom: owner, wall_offset_ms: ms, length_ms },
            V::ClockSkew { drift_ppm, wall_offset_ms } => {
                A::ClockSkew { whom, drift_ppm, wall_offset_ms, length_ms }
            }
            V::AbandonTransactions => A::AbandonTransactions { length_ms },
            V::Failpoint { point, delay_ms } => A::Failpoint { point, whom, delay_ms, length_ms },
            V::Operate(operation) => A::Operate { operation, length_ms },
            V::TransferPdLeader => A::TransferPdLeader,
            V::TransferLeader => A::TransferLeader,
            V::MoveReplica => A::MoveReplica,
            V::MaxReplicas { to } => A::MaxReplicas { to },
            V::Split => A::Split,
            V::Merge => A::Merge,
            V::MergeLagging => A::MergeLagging,
            V::MergeRollback { election_ms } => {
                A::MergeRollback { election_wait_ms_max: election_ms }
            }
            V::PauseOverlap { election_ms, serve_ms } => {
                A::PauseOverlap { election_wait_ms_max: election_ms, serve_ms, length_ms }
            }
            V::KillFollowers { alone_ms, election_ms } => {
                A::KillFollowers { alone_ms, election_wait_ms_max: election_ms, length_ms }
            }
            V::KillLeaderLast { alone_ms } => A::KillLeaderLast { alone_ms, length_ms },
            newer => unreachable!("{newer:?} is stored by its name"),
        }
    }
}
