//! Decides which of the folders that `nightly merge` was given are shards of tonight's run.
//!
//! A shard's folder still has its last result if its job did not start, and another machine may
//! have had other builds. Such a shard does not count, so it is missing.

use crate::{
    CampaignError,
    ledger::{Builds, RunOutcome},
    merged_shards,
    nightly::{
        records::{
            folders, journal::NightJournal, migrate, nights::past::PastNight, rows::clock_ms,
            summary::Summary,
        },
        settings::NightSettings,
    },
};
use jiff::{SignedDuration, Timestamp};
use std::path::{Path, PathBuf};

/// The shards of one night may wait for machines, but not for this long.
const PAUSE_MAX: SignedDuration = SignedDuration::from_hours(12);

/// The night of one machine.
#[derive(Debug)]
pub struct ShardNight {
    pub folder: PathBuf,
    pub journal: NightJournal,
    /// The nights of the output folder into which it was merged before.
    pub merged_into: Vec<String>,
}

/// A shard that does not count.
#[derive(Debug)]
pub struct Excluded {
    pub shard: ShardNight,
    /// Continues a sentence whose subject is its folder.
    pub why: String,
}

/// The shards, in the order of their numbers.
#[derive(Debug, Default)]
pub struct Shards {
    pub counted: Vec<ShardNight>,
    pub excluded: Vec<Excluded>,
}

impl ShardNight {
    pub fn new(folder: PathBuf, journal: NightJournal, out: &Path) -> Result<Self, CampaignError> {
        let it = Self { folder, journal, merged_into: Vec::new() };
        Ok(Self { merged_into: merged_shards::nights_of(out, &it.identity())?, ..it })
    }

    /// Returns a text that only this shard has.
    pub fn identity(&self) -> String {
        self.journal.header.identity()
    }

    /// Returns the summary if the shard finished. That of an interrupted one lists no runs as left.
    pub fn summary(&self) -> Option<Summary> {
        let (shard, over) = (self.journal.header.shard, self.journal.over.as_ref()?);
        Summary::read(&self.folder).filter(|it| it.shard == shard && it.over.as_ref() == Some(over))
    }

    pub fn is_merge(&self) -> bool {
        self.journal.header.merged || migrate::is_merge(&self.journal.rows)
    }

    fn began(&self) -> Option<Timestamp> {
        self.journal.header.began.parse().ok()
    }

    fn ended(&self) -> Option<Timestamp> {
        let lasted = SignedDuration::from_millis(i64::try_from(clock_ms(&self.journal.rows)).ok()?);
        self.journal
            .over
            .as_ref()
            .map_or_else(|| self.began()?.checked_add(lasted).ok(), |it| it.parse().ok())
    }

    /// Returns true if it had ended long before this time.
    pub fn is_old_at(&self, time: Timestamp) -> bool {
        self.ended().is_some_and(|it| time.duration_since(it) > PAUSE_MAX)
    }
}

impl Shards {
    /// `out` is the folder of nights that gets the merge.
    pub fn of(all: Vec<ShardNight>, out: &Path, now: Timestamp) -> Result<Self, CampaignError> {
        let mut shards = Self { counted: all, excluded: Vec::new() };
        shards.counted.sort_by_cached_key(ShardNight::began);
        shards.exclude(|all| all.iter().map(|it| already_counted(it, all, out, now)).collect());
        shards.exclude(left_from_earlier_nights);
        shards.reject_other_nights()?;
        shards.exclude(|all| {
            // A shard that was killed before its first step ended has nothing to disagree with.
            let has_rows = |at: &usize| !all[*at].journal.rows_so_far().is_empty();
            let places: Vec<usize> = (0..all.len()).filter(has_rows).collect();
            let builds: Vec<Builds> = places.iter().map(|at| all[*at].journal.builds()).collect();
            let changes = Builds::dissenters(&builds);
            let change = |at| changes[places.iter().position(|it| *it == at)?].as_ref();
            (0..all.len())
                .map(|at| Some(format!("had other builds than the rest ({})", change(at)?)))
                .collect()
        });
        shards.counted.sort_by_key(|it| it.journal.header.shard);
        Ok(shards)
    }

    /// `reasons` returns one for each counted shard.
    fn exclude(&mut self, reasons: impl FnOnce(&[ShardNight]) -> Vec<Option<String>>) {
        let reasons = reasons(&self.counted);
        for (shard, why) in std::mem::take(&mut self.counted).into_iter().zip(reasons) {
            match why {
                Some(why) => self.excluded.push(Excluded { shard, why }),
                None => self.counted.push(shard),
            }
        }
    }

    /// Refuses folders that are not of one night, and a shard that is named twice.
    fn reject_other_nights(&self) -> Result<(), CampaignError> {
        let mut shards: Vec<&ShardNight> = self.counted.iter().collect();
        shards.sort_by_key(|it| it.journal.header.shard);
        for pair in shards.windows(2) {
            let (a, b) = (&pair[0].journal.header, &pair[1].journal.header);
            let [one, other] = [pair[0].folder.display(), pair[1].folder.display()];
            // Each machine may have a budget of its own.
            let shared = [a, b].map(|it| {
                let settings = NightSettings { budget: a.settings.budget, ..it.settings.clone() };
                (it.seed, settings, it.shard.of, &it.tool_version, &it.fixed)
            });
            if shared[0] != shared[1] || !a.files.configure_servers_like(&b.files) {
                return Err(CampaignError::OtherCampaign(format!(
                    "{one} and {other} are not shards of the same nightly run: version, seed, settings, the servers' configuration files and N of --shard I/N must match"
                )));
            }
            if a.shard == b.shard {
                return Err(CampaignError::OtherCampaign(format!(
                    "{one} and {other} are both shard {} of the nightly run: pass only one of them",
                    a.shard
                )));
            }
        }
        Ok(())
    }
}

impl Excluded {
    /// Says what its folder has, with the failures that thus do not count.
    pub fn sentence(&self) -> String {
        let rows = self.shard.journal.rows_so_far();
        let failed = rows.iter().filter(|it| it.outcome == RunOutcome::Invalid);
        let mut bugs: Vec<String> = failed.map(crate::ledger::Record::in_short).collect();
        bugs.sort();
        bugs.dedup();
        let bugs = if bugs.is_empty() {
            String::new()
        } else {
            format!(", and failed with: {}", bugs.join("; "))
        };
        format!("{} {}{bugs}", folders::shown(&self.shard.folder), self.why)
    }
}

/// A merge may be repeated soon after, and completed with shards that ran again, unless it passed.
fn already_counted(
    shard: &ShardNight,
    all: &[ShardNight],
    out: &Path,
    now: Timestamp,
) -> Option<String> {
    let began = &shard.journal.header.began;
    if shard.is_merge() {
        let is_there = || PastNight::recent(out, None).0.iter().any(|it| it.began == *began);
        let is_earlier = all.len() > 1 || shard.is_old_at(now) || is_there();
        return is_earlier
            .then(|| format!("is the merged result of an earlier nightly run, of {began}"));
    }
    let night = shard.merged_into.last()?;
    let has_passed =
        || Summary::read(&out.join(night)).is_some_and(|it| it.outcome <= RunOutcome::Known);
    let has_new = all.iter().any(|it| !it.is_merge() && !it.merged_into.contains(night));
    (shard.is_old_at(now) || has_new && has_passed()).then(|| {
        format!("began at {began}, and has already counted for the earlier nightly run {night}")
    })
}

/// Finds the last long pause between shards, which are in the order of their beginnings.
fn left_from_earlier_nights(all: &[ShardNight]) -> Vec<Option<String>> {
    let follows_pause = |at: &usize| {
        all[*at].began().is_some_and(|began| all[..*at].iter().all(|it| it.is_old_at(began)))
    };
    let first = (0..all.len()).rfind(follows_pause).unwrap_or_default();
    let why = |it: &ShardNight| {
        format!(
            "began at {}, and ended over 12 hours before tonight's shards began",
            it.journal.header.began
        )
    };
    all.iter().enumerate().map(|(at, it)| (at < first).then(|| why(it))).collect()
}
