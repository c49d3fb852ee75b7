//! TiKV's failpoints: whether a build has them, setting them through a store's status port, and
//! finding their hits in its log.

pub mod actions;
pub mod paused;

use crate::{binaries::blocking, configuration_check};
use run_directory::plain_file;
use std::{
    fs::File,
    io::{self, BufRead, BufReader, Read, Seek, SeekFrom},
    net::SocketAddr,
    path::{Path, PathBuf},
    time::Duration,
};

/// The start of the marker of a failpoint of the nemesis.
pub const FAULT_MARKER: &str = "jepsen-tikv failpoint of fault";
/// The start of the marker of a failpoint of the user.
pub const USER_MARKER: &str = "jepsen-tikv failpoint of the user";

/// A response of the status server that is compiled in only with the feature `failpoints`.
const BUILD_MARKER: &[u8] = b"Added fail point with name";
const CHUNK_BYTES: u64 = 4 << 20;
const RESPONDS_WITHIN: Duration = Duration::from_secs(10);

/// Returns true if a program is a TiKV with failpoints. `--version` lists the features only of a
/// build by `make`, and the file shows them only if it is not a wrapper.
pub fn are_built_into(program: &Path) -> bool {
    let is_listed =
        |line: &str| line.starts_with("Enable Features:") && line.contains("failpoints");
    let version = || blocking(async { configuration_check::version(program).await.ok() });
    crate::programs::resolve(program).is_ok_and(|it| has_build_marker(&it).unwrap_or_default())
        || version().is_some_and(|printed| printed.lines().any(is_listed))
}

fn has_build_marker(program: &Path) -> io::Result<bool> {
    let (mut file, mut chunk) = (File::open(program)?, Vec::new());
    while file.by_ref().take(CHUNK_BYTES).read_to_end(&mut chunk)? > 0 {
        if memchr::memmem::find(&chunk, BUILD_MARKER).is_some() {
            return Ok(true);
        }
        chunk.drain(..chunk.len().saturating_sub(BUILD_MARKER.len()));
    }
    Ok(false)
}

/// The failpoint API of one store.
#[derive(Debug)]
pub struct FailpointApi {
    http: reqwest::Client,
    url: String,
}

impl FailpointApi {
    pub fn at(status: SocketAddr) -> reqwest::Result<Self> {
        let http = client::http_client(None).timeout(RESPONDS_WITHIN).build()?;
        Ok(Self { http, url: format!("http://{status}/fail") })
    }

    /// Returns false if the store does not know the API.
    pub async fn exists(&self) -> reqwest::Result<bool> {
        Ok(self.http.get(&self.url).send().await?.status().is_success())
    }

    pub async fn set(&self, name: &str, actions: String) -> reqwest::Result<()> {
        let request = self.http.put(format!("{}/{name}", self.url)).body(actions);
        request.send().await?.error_for_status().map(drop)
    }

    pub async fn remove(&self, name: &str) -> reqwest::Result<()> {
        // A store that responds with an error has no failpoints, so it does not have this one.
        self.http.delete(format!("{}/{name}", self.url)).send().await.map(drop)
    }
}

/// Watches what a store logs from now on for a marker.
#[derive(Debug, Clone)]
pub struct HitWatch {
    log: PathBuf,
    offset: u64,
    marker: String,
    is_hit: bool,
}

impl HitWatch {
    pub fn from_now(log: PathBuf, marker: String) -> Self {
        Self { offset: log.metadata().map_or(0, |it| it.len()), log, marker, is_hit: false }
    }

    /// Reads the new lines, and returns true if the marker has appeared.
    pub fn is_hit(&mut self) -> bool {
        if !self.is_hit
            && let Err(error) = self.read_on()
        {
            tracing::debug!(%error, log = %self.log.display(), "cannot check for a failpoint hit");
        }
        self.is_hit
    }

    fn read_on(&mut self) -> io::Result<()> {
        let mut file = plain_file::open(&self.log)?;
        if file.metadata()?.len() < self.offset {
            // The log was rotated.
            self.offset = 0;
        }
        file.seek(SeekFrom::Start(self.offset))?;
        let (mut lines, mut line) = (BufReader::new(file), Vec::new());
        while !self.is_hit && lines.read_until(b'\n', &mut line)? > 0 && line.ends_with(b"\n") {
            self.offset += line.len() as u64;
            self.is_hit = memchr::memmem::find(&line, self.marker.as_bytes()).is_some();
            line.clear();
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_marker_that_is_logged_from_now_on_is_a_hit() {
        let log = tempfile::NamedTempFile::new().expect("a file");
        let write = |text: &str| std::fs::write(log.path(), text).expect("written");
        write("marker\n");
        let mut watch = HitWatch::from_now(log.path().to_owned(), "marker".into());
        write("marker\nother\nmar");
        assert!(!watch.is_hit());
        write("marker\nother\nmarker\n");
        assert!(watch.is_hit());
    }

    #[test]
    fn a_build_is_recognised_across_chunks() {
        let program = tempfile::NamedTempFile::new().expect("a file");
        let mut bytes = vec![0; CHUNK_BYTES as usize - 5];
        for has_marker in [false, true] {
            std::fs::write(program.path(), &bytes).expect("written");
            assert_eq!(has_build_marker(program.path()).expect("readable"), has_marker);
            bytes.extend(BUILD_MARKER);
        }
    }
}
