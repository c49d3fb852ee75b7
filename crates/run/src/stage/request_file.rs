//! Saves the requests of a run's transactions, as [`transactions::requests`] specifies them.

use crate::recording::Recording;
use client::RequestLog;
use std::{io, path::Path};

/// Writes the file, unless no transaction wrote a key. A failure does not fail the run.
pub(super) fn save(log: &RequestLog, recording: &Recording, path: &Path) {
    let own_keys = recording.written_keys();
    if own_keys.is_empty() {
        return;
    }
    let clock = recording.clock();
    let (header, mut requests) = log.take(|moment| clock.at_ns(moment));
    // A lock of another application can name that application's keys.
    requests.retain_mut(|request| {
        let is_of_region = request.keys.is_empty();
        request.keys.retain(|key| own_keys.binary_search(&key.0).is_ok());
        is_of_region || !request.keys.is_empty()
    });
    let write = || -> io::Result<()> {
        let mut file = serde_json::to_vec(&header)?;
        file.push(b'\n');
        for request in &requests {
            serde_json::to_writer(&mut file, request)?;
            file.push(b'\n');
        }
        run_directory::write_whole(path, &file).map_err(io::Error::other)
    };
    if let Err(error) = write() {
        tracing::warn!("the requests of transactions were not saved: {error}");
    }
}
