//! What a run must have had for a bug to occur. No finding is matched without all needs of its bug.

use super::Circumstances;
use crate::{Finding, Kind};
use std::fmt;

/// One precondition of a bug. Its text is the track record's.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Need<'a> {
    /// Requests, or a state, that only the code which traces the bug's cause can see.
    Traced(&'a str),
    /// The same, for a bug whose symptoms many others have. Outside an episode it also needs the run
    /// that was started to show it.
    InOwnRun(&'a str),
    /// A raw scan of tikv-client: in an episode, or in the run of a known issue.
    StockScan,
    /// Raw reads from followers.
    ReplicaReads,
    /// A subscription to the change feed.
    ChangeFeed,
    /// A transfer of leadership, or an earlier fault after which PD may order one.
    LeaderTransfer,
    /// An earlier power failure of all servers.
    PowerFailure,
    /// An earlier fault that restarts PD or makes it elect, or a search of administration.
    PdElection,
    /// So many gets on batched streams, alongside async or one-phase commits, that TiKV merges them.
    MergedGets,
    /// A setting of TiKV that is not false on every store.
    Setting(&'a str),
}

impl Need<'_> {
    /// Returns true if the run of a finding had it.
    pub(super) fn is_met(self, bug: &str, finding: &Finding, run: &Circumstances) -> bool {
        let is_traced = finding.cause.as_deref() == Some(bug);
        let is_traced_episode = is_traced && finding.kind == Kind::Episode;
        match self {
            Self::Traced(_) => is_traced,
            Self::InOwnRun(_) => is_traced_episode || run.reproducer_of.as_deref() == Some(bug),
            Self::StockScan => {
                is_traced_episode
                    || run.client == "tikv-client-stock" && run.reproducer_of.is_some()
            }
            Self::ChangeFeed => is_traced || run.had.contains(&Need::ChangeFeed),
            Self::ReplicaReads => run.had.contains(&Need::ReplicaReads),
            Self::MergedGets => run.had.contains(&Need::MergedGets),
            Self::LeaderTransfer => {
                run.had.contains(&Need::LeaderTransfer) || run.faults_before(finding).count() > 0
            }
            Self::PowerFailure => run.faults_before(finding).any(|name| name == "power-failure"),
            Self::PdElection => {
                let at_ns = finding.at_ns.unwrap_or(u64::MAX);
                run.had.contains(&Need::PdElection) || run.pd_fault_ns.is_some_and(|ns| ns <= at_ns)
            }
            Self::Setting(key) => run.switched_off.iter().all(|off| off != key),
        }
    }
}

impl fmt::Display for Need<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Self::Traced(text) | Self::InOwnRun(text) => text,
            Self::StockScan => "a raw scan",
            Self::ReplicaReads => "raw replica reads",
            Self::ChangeFeed => "a change feed",
            Self::LeaderTransfer => "a leader transfer",
            Self::PowerFailure => "a power failure soon after a restart",
            Self::PdElection => "a restart or an election of PD",
            Self::MergedGets => "a busy read pool, and async or one-phase commit",
            Self::Setting(key) => return write!(f, "`{key}` left on"),
        })
    }
}

#[cfg(test)]
mod tests {
    use crate::{
        Finding, Kind,
        known::{Circumstances, Need, REGISTRY, mark},
    };

    fn crash(message: &str, run: &Circumstances) -> Finding {
        let mut findings =
            [Finding::new(Kind::Crash, "", "").shown_by(vec![message.into()]).at(Some(5))];
        mark(&mut findings, REGISTRY, run);
        findings[0].clone()
    }

    #[test]
    fn no_crash_is_known_by_its_message_alone() {
        for bug in REGISTRY {
            let Some(message) = bug.matcher.crash else { continue };
            let finding = crash(message, &Circumstances::default());
            assert_eq!((&finding.known, &finding.cause), (&None, &None), "{}", bug.name);
            assert!(finding.sentence.contains(&format!("like {}, which needs", bug.name)));
        }
    }

    #[test]
    fn a_crash_is_known_after_what_its_bug_needs() {
        let had = |need| Circumstances { had: vec![need], ..Circumstances::default() };
        let after = |fault: &str, begin_ns| Circumstances {
            faults: vec![(fault.into(), begin_ns)],
            ..Circumstances::default()
        };
        let after_pd = |ns| Circumstances { pd_fault_ns: Some(ns), ..Circumstances::default() };
        for (name, run, is_known) in [
            ("pd-query-region-panic", after_pd(1), true),
            ("pd-query-region-panic", after_pd(6), false),
            ("pd-query-region-panic", after("kill-one", 1), false),
            ("pd-query-region-panic", had(Need::PdElection), true),
            ("follower-read-index-panic", had(Need::ReplicaReads), true),
            ("follower-read-index-panic", after("pause-one", 1), false),
            ("feed-lock-panic", had(Need::ChangeFeed), true),
            ("feed-lock-panic", had(Need::ReplicaReads), false),
            ("entry-cache-warm-up-panic", had(Need::LeaderTransfer), true),
            ("entry-cache-warm-up-panic", after("pause-one", 1), true),
            ("entry-cache-warm-up-panic", after("pause-one", 6), false),
            ("pd-leveldb-manifest", after("power-failure", 1), true),
            ("pd-leveldb-manifest", after("power-failure", 6), false),
            ("pd-leveldb-manifest", after("kill-pd", 1), false),
        ] {
            let message = crate::known::named(name).and_then(|bug| bug.matcher.crash).expect(name);
            assert_eq!(crash(message, &run).known.is_some(), is_known, "{name} {run:?}");
        }
    }

    #[test]
    fn every_bug_needs_more_than_default_settings() {
        for bug in REGISTRY {
            let is_setting = |need: &Need<'_>| matches!(need, Need::Setting(_));
            assert!(!bug.needs.iter().all(is_setting), "{}", bug.name);
        }
    }
}
