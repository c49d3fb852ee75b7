//! Copies what a server logs during a run into the run directory, where it is diagnosed and checked
//! like the log of a local server.

use crate::{redaction::OwnKeys, remote::host_shell::Shell};
use std::{fs::OpenOptions, io::Write, path::PathBuf};

/// The largest part that is fetched at once. Of a longer one, the end is kept.
const BYTES_MAX: u64 = 32 << 20;

/// A file on a host, and how far it was copied.
#[derive(Debug)]
pub struct LogCopy {
    remote: String,
    inode: String,
    offset: String,
    local: PathBuf,
    keys: OwnKeys,
    /// The beginning of a line, which can be redacted only with its end.
    torn: Vec<u8>,
}

impl LogCopy {
    /// Begins at `INODE SIZE PATH`, as `inspect.sh` prints it.
    pub fn from_mark(mark: &str, local: PathBuf, keys: &OwnKeys) -> Option<Self> {
        let mut words = mark.splitn(3, ' ').map(str::to_owned);
        Some(Self {
            inode: words.next()?,
            offset: words.next()?,
            remote: words.next()?,
            local,
            keys: keys.clone(),
            torn: Vec::new(),
        })
    }

    /// Appends the new part of the file to the copy.
    pub fn update(&mut self, shell: &Shell) -> Result<(), String> {
        let max = BYTES_MAX.to_string();
        let bytes = shell.bytes(&["read_log", &self.remote, &self.inode, &self.offset, &max])?;
        let mut parts = bytes.splitn(2, |byte| *byte == b'\n');
        let mark = String::from_utf8_lossy(parts.next().unwrap_or_default());
        let numbers = |(inode, size): (&str, &str)| {
            Some((inode.parse::<u64>().ok()?.to_string(), size.parse::<u64>().ok()?.to_string()))
        };
        let mark = mark.split_once(' ').and_then(numbers);
        let mark = mark.ok_or("the login shell prints text of its own")?;
        let mut lines = [&self.torn[..], parts.next().unwrap_or_default()].concat();
        let torn = lines.split_off(memchr::memrchr(b'\n', &lines).map_or(0, |end| end + 1));
        if !lines.is_empty() {
            let text = self.keys.redact_log(&String::from_utf8_lossy(&lines));
            let file = OpenOptions::new().create(true).append(true).open(&self.local);
            file.and_then(|mut file| file.write_all(text.as_bytes()))
                .map_err(|error| format!("{}: {error}", self.local.display()))?;
        }
        (self.inode, self.offset) = mark;
        self.torn = torn;
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::{fs, os::unix::fs::MetadataExt};

    #[test]
    fn only_new_lines_are_copied_across_a_rotation_and_without_foreign_keys() {
        let (dir, shell) = (tempfile::tempdir().expect("a directory"), Shell::local());
        let [log, old, local] = ["it's $a.log", "old.log", "copy"].map(|it| dir.path().join(it));
        fs::write(&log, "before\none\nkey: ").expect("written");
        let mark = format!("{} 7 {}", log.metadata().expect("a file").ino(), log.display());
        let mut copy =
            LogCopy::from_mark(&mark, local.clone(), &crate::redaction::tests::own_keys())
                .expect("a mark");
        copy.update(&shell).expect("copied");
        fs::write(&log, "before\none\nkey: two\n").expect("written");
        fs::rename(&log, old).expect("rotated");
        fs::write(&log, "three\n").expect("written");
        copy.update(&shell).expect("copied");
        copy.update(&shell).expect("copied");
        assert_eq!(fs::read_to_string(local).expect("a copy"), "one\nkey: ?\nthree\n");
    }
}
