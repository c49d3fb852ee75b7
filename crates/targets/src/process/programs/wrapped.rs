//! Notices when a program that a wrapper script starts is rebuilt.
//!
//! Such programs are known only once they run. All processes of a campaign append them to one list
//! in memory, a line of JSON each, so that the process with the user's terminal can warn.

use super::held::{Descriptor, Stamp};
use std::{
    fs::{self, File},
    io::{self, Write},
    path::{Path, PathBuf},
};

/// Adds the executable of a process to the list, unless its path is there.
pub fn note(list: &Descriptor, path: &Path, pid: u32) -> io::Result<()> {
    if read(list).iter().any(|(known, _)| known == path) {
        return Ok(());
    }
    let stamp = Stamp::of(format!("/proc/{pid}/exe").as_ref())?;
    // In a container, the same path names another file.
    if !stamp.matches(path) {
        return Ok(());
    }
    let line = serde_json::to_string(&(path, stamp))? + "\n";
    File::options().append(true).open(&list.path)?.write_all(line.as_bytes())
}

/// Returns a warning for each listed program that another build has replaced.
pub fn changes(list: &Descriptor) -> Vec<String> {
    let changed = read(list).into_iter().filter(|(path, it)| path.exists() && !it.matches(path));
    let warning = |(path, _): (PathBuf, _)| {
        format!(
            "{} has changed since this command began; a wrapper starts it, so the new build is \
             tested from now on",
            path.display()
        )
    };
    changed.map(warning).collect()
}

pub fn read(list: &Descriptor) -> Vec<(PathBuf, Stamp)> {
    let text = fs::read_to_string(&list.path).unwrap_or_default();
    text.lines().filter_map(|line| serde_json::from_str(line).ok()).collect()
}
