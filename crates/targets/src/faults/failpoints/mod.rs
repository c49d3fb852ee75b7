//! TiKV's failpoints: setting them through a store's status port, and finding their hits in its log.

pub mod actions;
pub mod paused;

use run_directory::plain_file;
use std::{
    io::{self, BufRead, BufReader, Seek, SeekFrom},
    net::SocketAddr,
    path::PathBuf,
    time::Duration,
};

/// The start of the marker of a failpoint of the nemesis.
pub const FAULT_MARKER: &str = "jepsen-tikv failpoint of fault";
/// The start of the marker of a failpoint of the user.
pub const USER_MARKER: &str = "jepsen-tikv failpoint of the user";

const RESPONDS_WITHIN: Duration = Duration::from_secs(10);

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
}
