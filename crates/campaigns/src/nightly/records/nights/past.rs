//! [`PastNight`]: an earlier nightly run, read from its summary or its journal.
//!
//! A *night* is one nightly run. A *row* is the stored result of one step, such as a test or the
//! self-test. The *journal* gets each row as it happens, and the *summary* is derived from the
//! journal.

use super::newest_first;
use crate::{
    ledger::{Record, RunOutcome},
    nightly::{
        records::{
            bugs::{BugView, OnTarget},
            folders::{JOURNAL, name_of},
            header::NightHeader,
            journal::NightJournal,
            summary::{
                self, Summary,
                history::{REMEMBERED_NIGHTS, TestHistory},
            },
        },
        settings::{NightSettings, Origin},
    },
};
use histories::Shard;
use plan::config::ServerSetting;
use std::{collections::BTreeSet, path::Path};

/// The number of earlier nightly runs that are shown. [`PastNight::recent`] may read more.
pub const RECENT_NIGHTS: usize = 30;

/// An earlier nightly run, whether or not it came to its end.
#[derive(Debug, Clone, Default)]
pub struct PastNight {
    /// The name of its directory.
    pub name: String,
    pub began: String,
    pub seed: u64,
    pub shard: Shard,
    /// False if the night was interrupted or is still running.
    pub is_over: bool,
    pub outcome: RunOutcome,
    pub settings: NightSettings,
    pub server_settings: Vec<Vec<ServerSetting>>,
    pub rows: Vec<Record>,
    pub bugs: Vec<BugView>,
    /// The keys of the bugs for which it searched for a reproducer, or reran one.
    pub triaged: BTreeSet<String>,
    /// When each test ran in the nights before this one. `None` if no summary records that.
    pub history: Option<TestHistory>,
}

impl PastNight {
    /// Reads the recent nights of a folder, oldest first, and names the files that it had to skip.
    /// With `before`, the night of that name and later ones are left out.
    ///
    /// It stops after [`RECENT_NIGHTS`] nights if one of them has the history of tests. Otherwise it
    /// reads on until one has, through at most [`REMEMBERED_NIGHTS`] directories.
    pub fn recent(nights: &Path, before: Option<&str>) -> (Vec<Self>, Vec<String>) {
        let mut all = Vec::<Self>::new();
        let mut damaged = Vec::new();
        let is_earlier = |night: &Path| before.is_none_or(|before| *name_of(night) < *before);
        for folder in newest_first(nights).filter(|night| is_earlier(night)).take(REMEMBERED_NIGHTS)
        {
            if all.len() >= RECENT_NIGHTS && all.iter().any(|night| night.history.is_some()) {
                break;
            }
            let summary = Summary::read(&folder);
            let name = name_of(&folder);
            let is_summary_damaged =
                summary.is_none() && folder.join(summary::FILE).symlink_metadata().is_ok();
            let night = Self::of(&folder, summary);
            if night.is_none() {
                damaged.push(format!("skipped the night {name}: its files are damaged or foreign"));
            } else if is_summary_damaged {
                damaged
                    .push(format!("skipped {name}/{}, which is damaged or foreign", summary::FILE));
            }
            all.extend(night);
        }
        all.reverse();
        damaged.reverse();
        (all, damaged)
    }

    /// Reads one night. If it did not finish, the journal is preferred, because a killed process
    /// may have left the summary stale or missing.
    fn of(folder: &Path, summary: Option<Summary>) -> Option<Self> {
        let stored = summary.map(|summary| Self::of_summary(summary, folder));
        if stored.as_ref().is_some_and(|night| night.is_over) {
            return stored;
        }
        let Some(journal) = NightJournal::open_quietly(&folder.join(JOURNAL)) else {
            return stored;
        };
        let rows = journal.rows_so_far();
        let outcome = rows.iter().map(|row| row.outcome).fold(RunOutcome::Unknown, Ord::max);
        let NightHeader { began, seed, shard, settings, server_settings, .. } = journal.header;
        let name = name_of(folder);
        Some(Self {
            name,
            began,
            seed,
            shard,
            outcome,
            settings,
            server_settings,
            rows,
            ..stored.unwrap_or_default()
        })
    }

    /// Returns the night in a folder as its summary has it.
    pub fn of_summary(mut summary: Summary, folder: &Path) -> Self {
        // `requests` takes most of a row's memory, and later nights do not report it.
        for row in &mut summary.rows {
            row.requests = Vec::new();
        }
        Self {
            name: name_of(folder),
            began: summary.began,
            seed: summary.seed,
            shard: summary.shard,
            is_over: summary.over.is_some(),
            outcome: summary.outcome,
            settings: summary.settings,
            server_settings: summary.server_settings,
            rows: summary.rows,
            bugs: summary.bugs,
            triaged: summary.triage.into_iter().map(|result| result.key).collect(),
            history: summary.test_history,
        }
    }

    /// Returns its header, as far as its summary has it.
    pub fn header(&self) -> NightHeader {
        let mut header = NightHeader::now(self.seed, self.settings.clone());
        header.began.clone_from(&self.began);
        header.shard = self.shard;
        header.server_settings.clone_from(&self.server_settings);
        header
    }

    /// Returns an empty state of a bug for the first target in this night's settings.
    pub fn first_target(&self) -> OnTarget {
        OnTarget { origin: Origin::named(&self.settings, ""), ..OnTarget::default() }
    }
}
