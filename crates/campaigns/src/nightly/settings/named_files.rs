//! The contents of the files that the settings name, as checksums. Runs add up to one result only
//! if these were the same. The ledger compares the programs.

use super::{NightSettings, flag_text::words};
use crate::CampaignError;
use run_directory::plain_file::{SMALL_BYTES_MAX, read_named};
use serde::{Deserialize, Serialize};
use std::{collections::BTreeMap, path::Path};

/// The files with the servers' settings.
const OF_SERVERS: [&str; 2] = ["--tikv-config", "--pd-config"];
/// The other files. `--key` changes only with `--cert`, and is a secret.
const OF_ACCESS: [&str; 3] = ["--topology", "--ca", "--cert"];
/// Any word of these commands may be a file.
const COMMANDS: [&str; 4] =
    ["--client-command", "--kill-command", "--start-command", "--ssh-command"];

/// For each flag, a checksum of each file that it names.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct NamedFiles(BTreeMap<String, Vec<String>>);

impl NamedFiles {
    /// Reads the files. One that is missing is reported when the runs are planned.
    pub fn of(settings: &NightSettings) -> Result<Self, CampaignError> {
        let mut all = Self::default();
        for text in settings.flag_texts() {
            let mut rest = words(text).unwrap_or_default().into_iter();
            while let Some(word) = rest.next() {
                let flag = word.split('=').next().unwrap_or_default();
                let is_command = COMMANDS.contains(&flag);
                if !is_command && !OF_SERVERS.contains(&flag) && !OF_ACCESS.contains(&flag) {
                    continue;
                }
                let attached = word.split_once('=').map(|(_, value)| value.to_owned());
                let value = attached.or_else(|| rest.next()).unwrap_or_default();
                if is_command {
                    for argument in words(&value).unwrap_or_default() {
                        all.add(flag, argument.rsplit('=').next().unwrap_or_default().as_ref());
                    }
                } else {
                    all.add(flag, rereadable(flag, &value)?);
                }
            }
        }
        Ok(all)
    }

    fn add(&mut self, flag: &str, path: &Path) {
        if path.is_file()
            && let Ok(contents) = read_named(path, SMALL_BYTES_MAX)
        {
            let mut checksum = plan::hash(&contents);
            // A command's file may be a password, which a whole checksum would give away.
            if COMMANDS.contains(&flag) {
                checksum.truncate(checksum.len() / 2);
            }
            self.0.entry(flag.into()).or_default().push(checksum);
        }
    }

    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// Returns a flag whose files differ in the other.
    pub(crate) fn change_in(&self, other: &Self) -> Option<&'static str> {
        let mut flags = OF_SERVERS.into_iter().chain(OF_ACCESS).chain(COMMANDS);
        flags.find(|flag| self.0.get(*flag) != other.0.get(*flag))
    }

    /// Returns true if the servers have the same settings. Each machine may reach them in its own way.
    pub(crate) fn configure_servers_like(&self, other: &Self) -> bool {
        OF_SERVERS.iter().all(|flag| self.0.get(*flag) == other.0.get(*flag))
    }
}

/// Returns the file of a flag's value. A pipe would be empty for all runs but the first.
fn rereadable<'a>(flag: &str, value: &'a str) -> Result<&'a Path, CampaignError> {
    let path = match flag {
        "--tikv-config" => Path::new(plan::config::Servers::split(value).1),
        _ => Path::new(value),
    };
    if path.exists() && !path.is_file() && !path.is_dir() {
        return Err(CampaignError::Settings(format!(
            "{flag} {value} is not a regular file, and a nightly run reads it many times: save it \
             as one"
        )));
    }
    Ok(path)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_change_of_any_named_file_is_noticed() {
        let folder = tempfile::tempdir().expect("a directory");
        let file = folder.path().join("file");
        for (flag, value) in [
            ("--tikv-config", " FILE"),
            ("--tikv-config", "=2:FILE"),
            ("--pd-config", "=FILE"),
            ("--topology", " FILE"),
            ("--kill-command", " 'sh FILE {store}'"),
        ] {
            let value = value.replace("FILE", &file.display().to_string());
            let targets = vec![format!("any {flag}{value}")];
            let settings = NightSettings { targets, ..NightSettings::default() };
            let with = |contents: &str| {
                std::fs::write(&file, contents).expect("written");
                NamedFiles::of(&settings).expect("read")
            };
            assert_eq!(with("a").change_in(&with("a")), None);
            assert_eq!(with("a").change_in(&with("b")), Some(flag));
            assert_eq!(with("a").configure_servers_like(&with("b")), !flag.ends_with("-config"));
        }
    }

    #[test]
    fn a_file_that_can_be_read_only_once_is_rejected() {
        let targets = vec!["binaries --tikv-config /dev/null".into()];
        assert!(NamedFiles::of(&NightSettings { targets, ..NightSettings::default() }).is_err());
    }
}
