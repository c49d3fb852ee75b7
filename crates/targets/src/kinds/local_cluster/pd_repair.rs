//! Restarts a real PD whose start failed: a request crashed it before it served, or a power failure
//! left it with an unreadable `LevelDB`.
//!
//! Stores cannot start without PD, so these known bugs (docs/track-record.md) would end the test of
//! their recovery. PD's databases hold only data that stores report again; ids, timestamps and
//! membership are in etcd, which is not touched. The failed restart remains a finding.

use super::launcher::{Launcher, Slot, start_pd};
use crate::{UnderTestError, observe::exits::IN_METHOD};
use histories::fault::ExitKind;
use std::io;

/// The code of PD's error.
const ERROR_CODE: &str = "ErrLevelDBOpen";
/// The databases in PD's data directory.
const DATABASES: [&str; 2] = ["region-meta", "hot-region"];

/// Starts a PD again, and once more if a request or a `LevelDB` makes that start fail.
pub fn restart(launcher: &Launcher, pd: &mut Slot) -> Result<(), UnderTestError> {
    let earlier = pd.by_itself.len();
    let started = start_pd(launcher, pd);
    let exit = pd.by_itself.get(earlier).and_then(|it| it.exit.as_ref());
    let failure = exit.map(|it| &it.diagnosis).filter(|it| it.kind == ExitKind::FailedRestart);
    let repair = match failure.and_then(|it| it.message.as_ref()) {
        Some(message) if message.contains(IN_METHOD) => "restarted PD".to_owned(),
        Some(message) if message.contains(ERROR_CODE) => {
            let folder = move_aside(pd).map_err(UnderTestError::Io)?;
            format!("moved PD's region caches to data/{folder} and restarted it")
        }
        _ => return started,
    };
    start_pd(launcher, pd)?;
    if let Some(exit) = &mut pd.by_itself[earlier].exit {
        exit.diagnosis.repair = Some(repair);
    }
    Ok(())
}

/// Moves the databases to a new folder next to the data directory, and returns its name.
#[expect(clippy::disallowed_methods, reason = "real disks are not simulated")]
fn move_aside(pd: &Slot) -> io::Result<String> {
    if let Some(disk) = &pd.disk {
        // A later power failure could not undo the failed start's changes to files that moved.
        disk.lose_unsynced(&mut rand::rng())?;
    }
    let mut names = (1..u32::MAX).map(|number| format!("{}-damaged-{number}", pd.name));
    let name = names.find(|name| !pd.data_dir.with_file_name(name).exists()).unwrap_or_default();
    let folder = pd.data_dir.with_file_name(&name);
    std::fs::create_dir(&folder)?;
    for database in DATABASES.into_iter().filter(|it| pd.data_dir.join(it).exists()) {
        std::fs::rename(pd.data_dir.join(database), folder.join(database))?;
    }
    Ok(name)
}
