//! Decides which errors of a commit mean that the transaction certainly does not take effect.
//!
//! A wrong *not applied* invents violations, as it does for raw writes; a wrong *unknown* hides
//! them. In doubt: unknown. The crate tikv-client does not say in which phase a commit failed, and
//! calls only broken connections undetermined, not requests without an answer. So an error that
//! either phase can give is unknown.

use crate::fate::Fate;
use tikv_client::{Error, ProtoKeyError};

/// The way in which a transaction commits.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Protocol {
    /// Locks first, then the commit of the primary key, which alone decides.
    TwoPhases,
    /// Async commit, or one phase: once all locks are there, anybody may commit the transaction.
    LocksDecide,
}

/// The class of an error that ended a commit.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum CommitCause {
    /// A store refused a lock, since somebody wrote the key after the transaction's start.
    Conflict,
    /// A store refused a lock, for another reason.
    LockRefused,
    /// The lock of another transaction outlasted the crate's patience.
    LockedByOthers,
    /// The commit of the primary key was refused, since its lock is gone.
    LockGone,
    /// The commit of the primary key was refused in other words.
    CommitRefused,
    /// The store did not commit in one phase.
    OnePhaseRefused,
    /// The crate refused the call as such.
    RefusedByClient,
    /// The connection, the region or PD failed, in either phase.
    Transport,
    /// No answer came in time, or the crate gave up in the middle.
    NoAnswer,
    /// The crate itself says that the outcome is undetermined.
    Undetermined,
}

/// The fate of a transaction whose commit ended with an error.
#[expect(clippy::match_same_arms, reason = "each arm has a reason of its own")]
pub(super) fn fate(protocol: Protocol, cause: CommitCause) -> Fate {
    use CommitCause as C;
    match (protocol, cause) {
        // Nothing was sent.
        (_, C::RefusedByClient) => Fate::NotApplied,
        // The newer version stays, so this lock is never granted, whatever else is on its way. A
        // store does not say so to one that is committed already: it looks for its commit first.
        (_, C::Conflict) => Fate::NotApplied,
        // A lock is missing, so the crate never sent the commit.
        (Protocol::TwoPhases, C::LockRefused | C::LockedByOthers) => Fate::NotApplied,
        // Somebody rolled the transaction back: a store finds no lock only if neither it nor the
        // commit is there.
        (Protocol::TwoPhases, C::LockGone) => Fate::NotApplied,
        // An earlier attempt may be on its way, and may yet get the last lock.
        (Protocol::LocksDecide, C::LockRefused | C::LockedByOthers | C::LockGone) => Fate::Unknown,
        // The locks are there, and may be those of an async commit.
        (_, C::OnePhaseRefused) => Fate::Unknown,
        // The store's own words, in no fixed form.
        (_, C::CommitRefused) => Fate::Unknown,
        // It may have been the commit of the primary key that got no answer.
        (_, C::Transport | C::NoAnswer | C::Undetermined) => Fate::Unknown,
    }
}

impl CommitCause {
    /// The class of an error with which the crate's `commit` ended.
    pub(super) fn of(error: &Error) -> Self {
        match error {
            // Refused locks come in a list, of each region.
            Error::MultipleKeyErrors(errors) => {
                let refused = |error: &Error| match error {
                    Error::KeyError(why) => Self::of_lock(why),
                    _ => Self::Transport,
                };
                let mut causes = errors.iter().map(refused);
                let first = causes.next().unwrap_or(Self::Transport);
                // One conflict is enough.
                causes.find(|cause| *cause == Self::Conflict).unwrap_or(first)
            }
            Error::PessimisticLockError { .. } => Self::LockRefused,
            Error::ResolveLockError(_) => Self::LockedByOthers,
            // The commit of the primary key has one answer.
            Error::KeyError(why) if !why.retryable.is_empty() => Self::LockGone,
            Error::KeyError(_) => Self::CommitRefused,
            Error::OnePcFailure => Self::OnePhaseRefused,
            Error::UndeterminedError(_) => Self::Undetermined,
            Error::Unimplemented
            | Error::DuplicateKeyInsertion
            | Error::InvalidTransactionType
            | Error::OperationAfterCommitError
            | Error::NoPrimaryKey
            | Error::UnsupportedMode => Self::RefusedByClient,
            Error::RegionError(_)
            | Error::GrpcAPI(_)
            | Error::Grpc(_)
            | Error::Io(_)
            | Error::Channel(_)
            | Error::Canceled(_)
            | Error::JoinError(_)
            | Error::Url(_)
            | Error::NoCurrentRegions
            | Error::EntryNotFoundInRegionCache
            | Error::RegionForKeyNotFound { .. }
            | Error::RegionForRangeNotFound { .. }
            | Error::RegionNotFoundInResponse { .. }
            | Error::LeaderNotFound { .. }
            | Error::ExtractedErrors(_)
            | Error::ColumnFamilyError(_)
            | Error::MaxScanLimitExceeded { .. }
            | Error::InvalidSemver(_)
            | Error::KvError { .. }
            | Error::InternalError { .. }
            | Error::StringError(_)
            | Error::KeyspaceNotFound(_)
            | Error::TxnNotFound(_) => Self::Transport,
        }
    }

    fn of_lock(why: &ProtoKeyError) -> Self {
        if why.conflict.is_some() { Self::Conflict } else { Self::LockRefused }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const ALL: [CommitCause; 10] = [
        CommitCause::Conflict,
        CommitCause::LockRefused,
        CommitCause::LockedByOthers,
        CommitCause::LockGone,
        CommitCause::CommitRefused,
        CommitCause::OnePhaseRefused,
        CommitCause::RefusedByClient,
        CommitCause::Transport,
        CommitCause::NoAnswer,
        CommitCause::Undetermined,
    ];

    #[test]
    fn a_transaction_failed_only_for_the_causes_of_the_list() {
        use CommitCause as C;
        let of_both = [C::Conflict, C::RefusedByClient];
        let of_two_phases = [C::LockRefused, C::LockedByOthers, C::LockGone];
        for cause in ALL {
            let failed = |protocol| fate(protocol, cause) == Fate::NotApplied;
            assert_eq!(failed(Protocol::LocksDecide), of_both.contains(&cause), "{cause:?}");
            let expected = of_both.contains(&cause) || of_two_phases.contains(&cause);
            assert_eq!(failed(Protocol::TwoPhases), expected, "{cause:?}");
        }
    }

    #[test]
    fn the_phase_is_told_by_the_form_of_the_error() {
        let refused = |set: fn(&mut ProtoKeyError)| {
            let mut why = ProtoKeyError::default();
            set(&mut why);
            Error::KeyError(Box::new(why))
        };
        let conflict = || refused(|it| _ = it.conflict.get_or_insert_default());
        let deadlock = || refused(|it| _ = it.deadlock.get_or_insert_default());
        let gone = refused(|it| it.retryable = "TxnLockNotFound".into());
        let abort = refused(|it| it.abort = "trouble".into());
        for (error, cause) in [
            (Error::MultipleKeyErrors(vec![deadlock(), conflict()]), CommitCause::Conflict),
            (Error::MultipleKeyErrors(vec![deadlock()]), CommitCause::LockRefused),
            (Error::MultipleKeyErrors(vec![]), CommitCause::Transport),
            (gone, CommitCause::LockGone),
            (abort, CommitCause::CommitRefused),
            (Error::OnePcFailure, CommitCause::OnePhaseRefused),
            (Error::RegionError(Box::default()), CommitCause::Transport),
            (Error::StringError("PD is away".into()), CommitCause::Transport),
        ] {
            assert_eq!(CommitCause::of(&error), cause, "{error:?}");
        }
    }
}
