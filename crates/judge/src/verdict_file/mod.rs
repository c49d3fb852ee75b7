//! Writes and reads `verdict.json`, which docs/formats.md specifies.
//!
//! A file is read whole or not at all: the error names the field that cannot be read. A file
//! without a version goes through [`migrate`], and one of a later version is rejected.

mod bounded_numbers;
#[cfg(test)]
mod tests;

use crate::{
    JudgeError, migrate,
    verdict::{FormatVersion, KeysListed, Verdict},
};
use bounded_numbers::BoundedNumbers;
use run_directory::{
    RunDirectory,
    plain_file::{self, VERDICT_BYTES_MAX},
    write_whole,
};
use serde::de::DeserializeOwned;
use serde_json::Value;
use std::{
    fs::File,
    io::{self, BufReader, Cursor, Read, Seek},
    mem,
    path::Path,
};

impl Verdict {
    /// Reads the verdict of a run; `None` if the run has none.
    pub fn read(run: &RunDirectory) -> Result<Option<Self>, JudgeError> {
        let path = run.verdict();
        if path.symlink_metadata().is_err() {
            return Ok(None);
        }
        let file = plain_file::open(&path).map_err(|error| unreadable(&path, error))?;
        parse(&path, file).map(Some)
    }

    /// Reads a verdict from a file that the user named, which may be a link or a pipe.
    pub fn read_named(path: &Path) -> Result<Self, JudgeError> {
        let mut file = File::open(path).map_err(|error| unreadable(path, error))?;
        if file.rewind().is_ok() {
            return parse(path, file);
        }
        // A pipe can be read only once.
        let mut bytes = Vec::new();
        let read = file.take(VERDICT_BYTES_MAX).read_to_end(&mut bytes);
        read.map_err(|error| unreadable(path, error))?;
        parse(path, Cursor::new(bytes))
    }

    /// Returns the text of the file. The verdict is unchanged afterwards.
    pub fn json(&mut self, listed: KeysListed) -> Result<String, JudgeError> {
        if listed == KeysListed::All {
            return Ok(serde_json::to_string_pretty(self)?);
        }
        let selected = self.checked.keys.iter().filter(|key| listed.lists(key)).cloned().collect();
        let all_keys = mem::replace(&mut self.checked.keys, selected);
        let json = serde_json::to_value(&*self);
        self.checked.keys = all_keys;
        let mut json = json?;
        if listed == KeysListed::None
            && let Value::Object(checked) = &mut json["checked"]
        {
            checked.shift_remove("keys");
        }
        Ok(serde_json::to_string_pretty(&json)?)
    }

    /// Writes the file.
    pub fn write(&mut self, path: &Path, listed: KeysListed) -> Result<(), JudgeError> {
        Ok(write_whole(path, self.json(listed)?.as_bytes())?)
    }
}

/// Parses a file of the current version once. Any other is parsed again, to find its version.
fn parse(path: &Path, mut source: impl Read + Seek) -> Result<Verdict, JudgeError> {
    let malformed = |why| JudgeError::MalformedVerdict(path.to_owned(), why);
    let current = FormatVersion::default();
    let why = match deserialize::<Verdict>(&mut source) {
        Ok(mut verdict) if verdict.version == current => {
            migrate::restore_warnings(&mut verdict);
            return Ok(verdict.reconciled());
        }
        Ok(verdict) => format!("version: there is no version {}", verdict.version.0),
        Err(why) => why,
    };
    source.rewind().map_err(|error| unreadable(path, error))?;
    let fields: serde_json::Map<String, Value> = deserialize(source).map_err(malformed)?;
    match fields.get("version").map(Value::as_u64) {
        None => migrate::unversioned(fields).map_err(malformed),
        Some(Some(version)) if version > current.0 => {
            Err(JudgeError::LaterVerdict { path: path.to_owned(), version })
        }
        Some(_) => Err(malformed(why)),
    }
}

/// The error begins with the path of the field that cannot be read.
fn deserialize<T: DeserializeOwned>(source: impl Read) -> Result<T, String> {
    let bounded = BoundedNumbers::new(source.take(VERDICT_BYTES_MAX));
    let buffered = BufReader::with_capacity(1 << 16, bounded);
    let mut json = serde_json::Deserializer::from_reader(buffered);
    let value = serde_path_to_error::deserialize(&mut json).map_err(|error| error.to_string())?;
    json.end().map_err(|error| error.to_string())?;
    Ok(value)
}

fn unreadable(path: &Path, error: io::Error) -> JudgeError {
    JudgeError::UnreadableVerdict(path.to_owned(), error)
}
