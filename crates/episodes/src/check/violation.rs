//! A violated guarantee: its symptom, its severity and its subject.

use serde::{Deserialize, Serialize};

use super::subject::Subject;
use crate::trace::named;

/// How bad a violation is, from the worst to the least.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Severity {
    /// A client was told something false, or data is lost.
    WrongData,
    /// A server or a client program crashed.
    Crash,
    /// Nothing is wrong, but a legal request or a background task cannot succeed.
    LostProgress,
    /// Space is never reclaimed, which no client notices.
    Leak,
}

named! {
    /// A way in which a guarantee is violated.
    Symptom {
        TornCommit = "torn commit",
        LostCommit = "lost commit",
        FailedCommit = "failed transaction committed",
        WrongRead = "wrong read",
        FalseRejection = "false rejection",
        BrokenLock = "broken lock",
        SafeTsTooNew = "safe-ts passed a commit",
        ChangedByGc = "value changed by GC",
        WrongFlashback = "wrong flashback",
        WrongRangeDelete = "wrong range delete",
        Anomaly = "isolation anomaly",
        WrongFeed = "wrong change feed",
        Crash = "server crash",
        ClientCrash = "client crash",
        UnresolvableLock = "unresolvable lock",
        GcFails = "GC fails",
        StuckClient = "stuck client",
        UnexpectedError = "unexpected error",
        FeedStops = "change feed stops",
        SafeTsStops = "safe-ts stops",
        OrphanValue = "orphaned value",
        PessimisticLockAfterGc = "pessimistic lock left by GC",
        LockAfterRangeDelete = "pessimistic lock left by a range delete",
        TrackedLock = "leaked resolver entry",
    }
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct Violation {
    pub(crate) symptom: Symptom,
    pub(crate) sentence: String,
    /// The event that shows it, if one does.
    pub(crate) event: Option<usize>,
    /// What tells it from others with this symptom: the kind of request, error or crash.
    pub(crate) detail: String,
    pub(crate) subject: Subject,
    /// True if it is inferred from a store's count of locks, and safe-ts itself was not read.
    pub(crate) is_inferred: bool,
}

impl Severity {
    /// The name in reports.
    pub fn name(self) -> &'static str {
        match self {
            Self::WrongData => "wrong data",
            Self::Crash => "crash",
            Self::LostProgress => "lost progress",
            Self::Leak => "harmless leak",
        }
    }
}

impl Symptom {
    pub(crate) fn severity(self) -> Severity {
        match self {
            _ if self < Self::Crash => Severity::WrongData,
            Self::Crash | Self::ClientCrash => Severity::Crash,
            _ if self < Self::OrphanValue => Severity::LostProgress,
            _ => Severity::Leak,
        }
    }

    /// The guarantee that it violates.
    pub(crate) fn guarantee(self) -> &'static str {
        match self {
            Self::TornCommit => "all keys of a transaction end alike",
            Self::LostCommit => {
                "a transaction is committed at the timestamp that its client was told"
            }
            Self::FailedCommit => "a transaction that definitely failed stays invisible",
            Self::WrongRead => "a read returns the newest version at or before its timestamp",
            Self::FalseRejection => "a rejection is true, and repeatable at its timestamp",
            Self::BrokenLock => "no other transaction writes a key between its lock and the commit",
            Self::SafeTsTooNew => "safe-ts never passes an unresolved commit",
            Self::ChangedByGc => "GC keeps the newest version of a key",
            Self::WrongFlashback => {
                "after a flashback, every key has its value of the chosen timestamp"
            }
            Self::WrongRangeDelete | Self::LockAfterRangeDelete => {
                "a range delete removes every version and lock in its range, and none outside"
            }
            Self::Anomaly => "transactions satisfy snapshot isolation",
            Self::WrongFeed => {
                "the change feed delivers exactly the committed writes, before it resolves them"
            }
            Self::FeedStops => {
                "the change feed's resolved timestamp advances once no lock holds it"
            }
            Self::Crash => "no legal request crashes a server",
            Self::ClientCrash => "no response of a correct server crashes a client",
            Self::UnresolvableLock => "every expired lock can be resolved",
            Self::GcFails | Self::PessimisticLockAfterGc => "GC resolves all old locks",
            Self::StuckClient => "a transaction ends once all other locks have expired",
            Self::UnexpectedError => "a legal request gets no error that client-go does not expect",
            Self::SafeTsStops => "safe-ts advances once no lock holds it",
            Self::OrphanValue => "every stored value has a lock or a commit record",
            Self::TrackedLock => "a store forgets the locks that are gone",
        }
    }

    pub(super) fn because(self, subject: Subject, sentence: String) -> Violation {
        let detail = String::new();
        Violation { symptom: self, sentence, event: None, detail, subject, is_inferred: false }
    }
}
