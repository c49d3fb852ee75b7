//! The folder of all nights: finds the night to continue, creates new ones, and lets only one run
//! at a time.
//! In: the folder. Out: the night's own folder and its journal. Layout: `DIR/<UTC timestamp>/` for
//! each night, `DIR/latest` for the newest, `DIR/failing-plans/` ([`crate::nightly::records::failing_plans`]),
//! `DIR/lock`.

pub mod bug_store;
mod catch_up;
pub mod disk_limit;
pub mod earlier;
mod migrate;
pub mod past;
pub mod stored;

use super::{
    folders::{JOURNAL, REPLACED_JOURNAL, name_of},
    header::NightHeader,
    journal::NightJournal,
};
use crate::CampaignError;
use run_directory::{latest, plain_file};
use std::{
    fs::{File, OpenOptions, TryLockError},
    path::{Path, PathBuf},
};

/// The folder of all nights, held by this process alone.
#[derive(Debug)]
pub struct Nights {
    path: PathBuf,
    /// Released by the kernel, however this process ends.
    lock: File,
}

impl Drop for Nights {
    fn drop(&mut self) {
        // Closing is not enough while a child that another thread has forked holds a copy.
        let _ = self.lock.unlock();
    }
}

/// Lists the nights in a folder, oldest first.
pub fn all_in(folder: &Path) -> Vec<PathBuf> {
    let mut nights: Vec<PathBuf> = newest_first(folder).collect();
    nights.reverse();
    nights
}

/// Lists them in the other order, and looks only into those that are taken.
pub fn newest_first(folder: &Path) -> impl Iterator<Item = PathBuf> + use<> {
    directories(folder).filter(|night| night.join(JOURNAL).is_file())
}

/// Lists all directories that may be nights, newest first.
pub fn directories(folder: &Path) -> impl Iterator<Item = PathBuf> + use<> {
    let entries = std::fs::read_dir(folder).into_iter().flatten().flatten();
    let own = entries.filter(|entry| entry.file_type().is_ok_and(|kind| kind.is_dir()));
    let mut names: Vec<_> = own.map(|entry| entry.file_name()).collect();
    names.sort_unstable();
    let folder = folder.to_owned();
    names.into_iter().rev().map(move |name| folder.join(name)).filter(|path| !latest::is_copy(path))
}

/// Returns the night that `latest` points to, and then the newest one if that is another.
pub fn last_begun(folder: &Path) -> Vec<PathBuf> {
    let latest = std::fs::canonicalize(latest::follow(&folder.join("latest"))).ok();
    let own = latest.and_then(|latest| {
        newest_first(folder).find(|night| night.file_name() == latest.file_name())
    });
    let mut nights = Vec::from_iter(own.into_iter().chain(newest_until_now(folder)));
    nights.dedup();
    nights
}

fn newest_until_now(folder: &Path) -> Option<PathBuf> {
    let now = name_of_now();
    let is_in_future = |name: String| name.len() == now.len() && name > now;
    newest_first(folder).find(|night| !is_in_future(name_of(night)))
}

impl Nights {
    /// Opens the folder, or creates it.
    pub fn open(path: &Path) -> Result<Self, CampaignError> {
        let cannot = |error: std::io::Error| CampaignError::NightsFolder(path.into(), error);
        std::fs::create_dir_all(path).map_err(cannot)?;
        let path = std::path::absolute(path).map_err(cannot)?;
        let mut options = OpenOptions::new();
        let lock = plain_file::open_with(&path.join("lock"), options.create(true).append(true));
        let lock = lock.map_err(cannot)?;
        match lock.try_lock() {
            Ok(()) => Ok(Self { path, lock }),
            Err(TryLockError::WouldBlock) => Err(CampaignError::InUse(format!(
                "another nightly run is in progress in {}: wait for it to finish, or choose another --out",
                path.display()
            ))),
            Err(TryLockError::Error(error)) => Err(cannot(error)),
        }
    }

    /// Opens the folder that has this night, unless a nightly run uses it or it was never one.
    pub fn around(night: &Path) -> Option<Self> {
        let folder = std::fs::canonicalize(night).ok()?.parent()?.to_owned();
        folder.join("lock").is_file().then(|| Self::open(&folder).ok()).flatten()
    }

    /// The folder itself.
    pub fn path(&self) -> &Path {
        &self.path
    }

    /// Lists the nights, oldest first.
    pub fn all(&self) -> Vec<PathBuf> {
        all_in(&self.path)
    }

    /// Takes the nights of these names out of trends and counts, because a merge has replaced them.
    pub fn set_aside(&self, names: &[String]) -> Result<(), CampaignError> {
        for night in self
            .all()
            .iter()
            .filter(|night| names.iter().any(|it| night.file_name() == Some(it.as_ref())))
        {
            std::fs::rename(night.join(JOURNAL), night.join(REPLACED_JOURNAL)).map_err(
                |error| CampaignError::File("rename the journal in", night.clone(), error),
            )?;
        }
        Ok(())
    }

    /// Returns the night that began last in this folder, or else the newest one, if it was
    /// interrupted. They differ if a cache was unpacked here, or if a clock was wrong.
    pub fn interrupted(&self) -> Result<Option<(PathBuf, NightJournal)>, CampaignError> {
        for night in last_begun(&self.path) {
            let journal = NightJournal::open(&night.join(JOURNAL))?;
            if let Some(journal) = journal.filter(|journal| journal.over.is_none()) {
                return Ok(Some((night, journal)));
            }
        }
        Ok(None)
    }

    /// Returns true if another night has begun since this one.
    pub fn has_later_than(&self, night: &Path) -> bool {
        newest_until_now(&self.path).is_some_and(|newest| newest.as_path() > night)
    }

    /// Points `latest` at a night.
    pub fn make_latest(&self, night: &Path) -> Result<(), CampaignError> {
        latest::point(&self.path, night.file_name().unwrap_or_default().as_ref())
            .map_err(|error| CampaignError::File("create", self.path.join("latest"), error))
    }

    /// Creates a new night.
    pub fn begin(&self, header: NightHeader) -> Result<(PathBuf, NightJournal), CampaignError> {
        let night = self.path.join(name_of_now());
        let cannot = |error: std::io::Error| CampaignError::File("create", night.clone(), error);
        std::fs::create_dir_all(&night).map_err(cannot)?;
        self.make_latest(&night)?;
        let journal = NightJournal::create(&night.join(JOURNAL), header)?;
        Ok((night, journal))
    }
}

#[expect(clippy::disallowed_methods, reason = "the date names the directory")]
fn name_of_now() -> String {
    jiff::Timestamp::now().strftime("%Y%m%dT%H%M%S%.3fZ").to_string()
}

#[cfg(test)]
mod tests {
    use super::{earlier::Earlier, past::PastNight, *};
    use crate::{
        ledger::{RunOutcome, StepReason},
        nightly::settings::{NightSettings, matrix::Tried},
    };

    #[test]
    fn a_copy_of_the_lock_that_a_child_holds_does_not_keep_the_folder_locked() {
        let directory = tempfile::tempdir().expect("a directory");
        let nights = Nights::open(directory.path()).expect("opened");
        let _inherited = nights.lock.try_clone().expect("copied");
        drop(nights);
        assert!(Nights::open(directory.path()).is_ok());
    }

    #[test]
    fn the_last_night_goes_on_until_it_is_over_and_only_one_works_at_a_time() {
        let directory = tempfile::tempdir().expect("a directory");
        let nights = Nights::open(directory.path()).expect("opened");
        assert!(nights.interrupted().expect("readable").is_none());
        let (path, journal) =
            nights.begin(NightHeader::now(7, NightSettings::default())).expect("begun");
        drop(journal);
        let refused = Nights::open(directory.path()).expect_err("held");
        assert!(refused.to_string().contains("another nightly run"), "{refused}");
        drop(nights);

        let nights = Nights::open(directory.path()).expect("opened");
        let (same, mut journal) = nights.interrupted().expect("readable").expect("one");
        assert_eq!((same, journal.header.seed), (path, 7));
        journal.is_over().expect("noted");
        assert!(nights.interrupted().expect("readable").is_none());
        std::fs::write(directory.path().join("latest").join(JOURNAL), "{\"form").expect("cut");
        assert!(nights.interrupted().expect("readable").is_none(), "it had not begun");
    }

    #[test]
    fn no_finished_night_hides_an_interrupted_one() {
        let header = || NightHeader::now(7, NightSettings::default());
        for (killed, finished, has_link, is_superseded) in [
            ("20000101T000000.000Z", "29990101T000000.000Z", true, false),
            ("20000101T000000.000Z", "29990101T000000.000Z", false, false),
            ("29990101T000000.000Z", "20000101T000000.000Z", true, false),
            ("20000101T000000.000Z", "20000102T000000.000Z", true, true),
        ] {
            let directory = tempfile::tempdir().expect("a directory");
            let nights = Nights::open(directory.path()).expect("opened");
            let [_, mut journal] = [killed, finished].map(|name| {
                let night = nights.path().join(name);
                std::fs::create_dir(&night).expect("created");
                NightJournal::create(&night.join(JOURNAL), header()).expect("begun")
            });
            journal.is_over().expect("noted");
            if has_link {
                nights.make_latest(Path::new(killed)).expect("linked");
            }
            let (found, _) = nights.interrupted().expect("readable").expect(killed);
            assert_eq!((&*name_of(&found), nights.has_later_than(&found)), (killed, is_superseded));
        }
    }

    #[test]
    fn a_copied_latest_is_kept_but_is_not_another_night() {
        let directory = tempfile::tempdir().expect("a directory");
        let copy = directory.path().join("latest");
        let header = || NightHeader::now(7, NightSettings::default());
        std::fs::create_dir(&copy).expect("created");
        NightJournal::create(&copy.join(JOURNAL), header()).expect("begun");
        let nights = Nights::open(directory.path()).expect("opened");
        assert!(nights.interrupted().expect("readable").is_none());
        let (night, _) = nights.begin(header()).expect("begun");
        assert_eq!(nights.all(), [night]);
        assert!(directory.path().join("latest.copy-1").join(JOURNAL).is_file());
    }

    #[test]
    fn cells_of_earlier_nights_are_counted_and_those_of_this_one_are_not() {
        use crate::nightly::records::summary::tests::row;
        let directory = tempfile::tempdir().expect("a directory");
        let nights = Nights::open(directory.path()).expect("opened");
        let names = ["20000101T000000.000Z", "20000102T000000.000Z", "20000103T000000.000Z"];
        for name in names {
            let path = directory.path().join(name);
            std::fs::create_dir(&path).expect("made");
            let header = NightHeader::now(7, NightSettings::default());
            let mut journal = NightJournal::create(&path.join(JOURNAL), header).expect("begun");
            for (label, kind) in [("a", StepReason::Matrix), ("self-test-1", StepReason::SelfTest)]
            {
                journal.ended(row(label, kind, RunOutcome::Valid, Some(0))).expect("noted");
            }
        }
        let tried = |name| Earlier::of(&PastNight::recent(nights.path(), Some(name)).0).tried;
        assert_eq!(tried(names[2]), Tried::from([("a".to_owned(), 2)]));
        assert!(tried(names[0]).is_empty());
        nights.set_aside(&[names[0].to_owned()]).expect("renamed");
        assert_eq!(tried(names[2])["a"], 1);
    }
}
