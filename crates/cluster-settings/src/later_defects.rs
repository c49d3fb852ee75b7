//! The defects that were added after [`Defect`] was released. Programs may match that enum
//! exhaustively, so it cannot grow.
//!
//! A new defect is a variant of [`LaterDefect`]. Code that handles every defect uses [`AnyDefect`].

use crate::defects::Defect;

/// A departure from correctness that [`Defect`] lacks.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, clap::ValueEnum)]
pub enum LaterDefect {
    /// Half of an even number of voters suffice to commit a write or confirm a read.
    CommitWithoutMajority,
    /// A follower starts no election when its leader goes silent.
    NoFailover,
    /// A leader answers a CAS that finds another value without confirming that it still leads.
    StaleCas,
}

/// Any value of `--defect`.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum AnyDefect {
    /// A variant of the released enum.
    Released(Defect),
    /// One that was added later.
    Later(LaterDefect),
}

impl LaterDefect {
    /// Every later defect.
    pub fn every() -> impl Iterator<Item = Self> {
        <Self as clap::ValueEnum>::value_variants().iter().copied()
    }

    /// The defect's name on the command line.
    pub fn name(self) -> &'static str {
        match self {
            Self::CommitWithoutMajority => "commit-without-majority",
            Self::NoFailover => "no-failover",
            Self::StaleCas => "stale-cas",
        }
    }

    fn breaks(self) -> &'static str {
        match self {
            Self::CommitWithoutMajority => {
                "half of an even number of voters suffice to commit a write or confirm a read, so a region serves without a majority"
            }
            Self::NoFailover => {
                "followers start no election when their leader goes silent, so its regions do not serve until it returns"
            }
            Self::StaleCas => {
                "a leader fails a compare-and-swap from its own copy, without confirming its leadership, so a deposed leader returns a stale value"
            }
        }
    }
}

impl AnyDefect {
    /// Every defect, the released ones first.
    pub fn every() -> impl Iterator<Item = Self> {
        Defect::every().map(Self::Released).chain(LaterDefect::every().map(Self::Later))
    }

    /// The defect's name on the command line.
    pub fn name(self) -> &'static str {
        match self {
            Self::Released(defect) => defect.name(),
            Self::Later(defect) => defect.name(),
        }
    }

    /// The broken guarantee, in one line.
    pub fn breaks(self) -> &'static str {
        match self {
            Self::Released(defect) => defect.breaks(),
            Self::Later(defect) => defect.breaks(),
        }
    }
}
