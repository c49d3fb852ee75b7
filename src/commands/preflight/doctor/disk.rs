//! The disk of the run directories: write access, free space, speed of syncs.
//!
//! In: a folder, existing or not. Out: findings. Appends small lines and syncs each, as a store's
//! log does, for half a second, to a file without a name.

use crate::commands::preflight::check_list::CheckResult::{self, Bad, Good, Limits};
use nix::sys::statvfs::statvfs;
use std::{
    io::Write,
    path::Path,
    time::{Duration, Instant},
};

const MEASURED_FOR: Duration = Duration::from_millis(500);
/// A write of the embedded cluster waits for a majority's syncs, so clients get at most about this
/// many writes.
const SYNCS_A_SECOND_MIN: f64 = 200.0;
/// A minute of the default run leaves about 50 MiB; a night much more.
const FREE_MIN_MIB: u64 = 2048;

/// Examines the disk.
pub fn look(runs_dir: &Path) -> Vec<(&'static str, CheckResult)> {
    let absolute = std::path::absolute(runs_dir).unwrap_or_else(|_| runs_dir.to_owned());
    let place = absolute.ancestors().find(|folder| folder.is_dir()).unwrap_or(Path::new("/"));
    match syncs_a_second(place) {
        Ok(rate) => vec![("disk syncs", syncs(rate)), ("disk space", free(place))],
        Err(error) => {
            let why = format!("{} cannot be written: {error}", place.display());
            vec![("disk", Bad(format!("{why}; pass another --runs-dir")))]
        }
    }
}

fn syncs_a_second(place: &Path) -> std::io::Result<f64> {
    let mut file = tempfile::tempfile_in(place)?;
    let (began, mut syncs) = (Instant::now(), 0_u32);
    while began.elapsed() < MEASURED_FOR {
        file.write_all(&[b'x'; 100])?;
        file.sync_data()?;
        syncs += 1;
    }
    Ok(f64::from(syncs) / began.elapsed().as_secs_f64())
}

fn syncs(rate: f64) -> CheckResult {
    let said = format!("{rate:.0} per second (100 bytes appended, fdatasync)");
    if rate >= SYNCS_A_SECOND_MIN {
        Good(said)
    } else {
        Limits(format!(
            "{said}: every write of the embedded cluster waits for it; put --runs-dir on a faster disk"
        ))
    }
}

fn free(place: &Path) -> CheckResult {
    match statvfs(place) {
        Err(error) => Limits(format!("unknown: {error}")),
        Ok(stat) => {
            let mib = stat.blocks_available() * stat.fragment_size() / (1 << 20);
            let said = format!("{mib} MiB free for {}", place.display());
            if mib >= FREE_MIN_MIB {
                Good(said)
            } else {
                Limits(format!(
                    "{said}: a long run may fill it, which ends the run with exit code 74"
                ))
            }
        }
    }
}
