//! Somebody opens connections without sending a request, or sends one under a foreign host name.
//! Later clients are still answered, and nobody else gets a page.

use crate::{pages::processes::Server, place::tester};
use std::{
    io::{BufRead, BufReader, Read, Write},
    net::TcpStream,
    path::Path,
    process::{Child, Stdio},
    time::Duration,
};

/// The number of connections, more than any of our servers holds open.
const MANY: usize = 300;
/// The time after which a server without an answer counts as hanging.
const HANGING: Duration = Duration::from_mins(2);

/// Opens connections that send nothing, or the beginning of a request.
fn idle(addr: &str) -> Vec<TcpStream> {
    let open = |number: usize| {
        let mut stream = TcpStream::connect(addr).expect("it listens");
        if number % 2 == 1 {
            // The server may have closed the connection already.
            let _ = stream.write_all(b"GET / HTTP/1.1\r\nHost: loc");
        }
        stream
    };
    (0..MANY).map(open).collect()
}

/// Returns the first line of the answer to a request with these headers.
fn status(addr: &str, path: &str, headers: &str) -> String {
    let mut stream = TcpStream::connect(addr).expect("it listens");
    stream.set_read_timeout(Some(HANGING)).expect("set");
    write!(stream, "GET {path} HTTP/1.1\r\n{headers}Connection: close\r\n\r\n").expect("sent");
    let mut answer = Vec::new();
    stream.read_to_end(&mut answer).unwrap_or_else(|error| panic!("{path}: {error}"));
    String::from_utf8_lossy(&answer).lines().next().unwrap_or_default().to_owned()
}

/// Asserts that a page is served for its own host name only, and that open connections do not block
/// it.
fn assert_guarded(addr: &str, path: &str) {
    let own = format!("Host: {addr}\r\n");
    let _idle = idle(addr);
    assert_eq!(status(addr, path, &own), "HTTP/1.1 200 OK", "{path} beside idle connections");
    for foreign in [
        "Host: evil.example\r\n".to_owned(),
        "Host: 127.0.0.1.evil.example\r\n".to_owned(),
        format!("{own}Origin: http://evil.example\r\n"),
        format!("{own}Origin: null\r\n"),
        String::new(),
    ] {
        let refused = status(addr, path, &foreign);
        let is_refused = refused.contains(" 403 ") || refused.contains(" 400 ");
        assert!(is_refused, "{path}, {foreign:?}: {refused}");
    }
}

#[test]
#[ignore = "long: waits for timeouts"]
fn the_list_of_runs_is_guarded() {
    let runs = tempfile::tempdir().expect("a directory");
    let server = Server::start(runs.path());
    assert_guarded(&server.addr, "/");
    assert_guarded(&server.addr, "/runs.json");
}

/// A run with a live page. The run and its cluster end with this value.
struct Shown(Child);

impl Drop for Shown {
    fn drop(&mut self) {
        let _ = self.0.kill();
        let _ = self.0.wait();
    }
}

impl Shown {
    /// Starts a run, and returns the addresses of its live page and of its metrics.
    fn start(runs: &Path) -> (Self, [String; 2]) {
        let flags = "test --nemesis none --time 1200 --stores 1 --replicas 1 --keys 5 --concurrency 1 --rate 5 --live --metrics";
        let mut child = tester()
            .args(flags.split(' '))
            .arg("--runs-dir")
            .arg(runs)
            .stdout(Stdio::piped())
            .stderr(Stdio::null())
            .spawn()
            .expect("it starts");
        let stdout = BufReader::new(child.stdout.take().expect("piped"));
        let shown = Self(child);
        let (mut live, mut metrics) = (None, None);
        let mut lines = stdout.lines();
        while live.is_none() || metrics.is_none() {
            let said = lines.next().expect("it says where").expect("text");
            let addr = |name: &str| {
                let (_, rest) = said.strip_prefix(name)?.split_once("http://")?;
                Some(rest.split('/').next()?.to_owned())
            };
            live = live.or_else(|| addr("live"));
            metrics = metrics.or_else(|| addr("metrics"));
        }
        // The output is read further, so that the run never waits for us.
        std::thread::spawn(move || lines.for_each(drop));
        (shown, [live.expect("said"), metrics.expect("said")])
    }
}

#[test]
#[ignore = "long: waits for timeouts"]
fn live_page_and_metrics_are_guarded() {
    let runs = tempfile::tempdir().expect("a directory");
    let (_shown, [live, metrics]) = Shown::start(runs.path());
    assert_guarded(&live, "/");
    assert_guarded(&metrics, "/metrics");
}
