//! Unpacks one folder of a release's `files.tar.zst` into a temporary directory.
//!
//! What tied the files to the recording machine is replaced: their absolute path, the cluster's
//! loopback address, and the user and machine in state records. Everything else is as written.

use crate::place::Place;
use serde_json::{Value, json};
use std::{
    fs::{self, File},
    io::{Read, Write},
    net::{Ipv4Addr, TcpStream},
    path::{Path, PathBuf},
    process::{Command, Stdio},
};
use targets::process::Machine;

const RECORDED_ROOT: &str = "/tmp/jepsen-tikv-release";
const RECORDED_HOST: &str = "127.35.0.1";

/// The files of one step of `record.py`, and the directory in which commands run on them.
pub struct Fixture {
    pub place: Place,
    pub release: &'static str,
    /// The loopback address of this fixture's cluster, so that its ports are free.
    pub host: Ipv4Addr,
}

impl Fixture {
    /// Unpacks a folder.
    pub fn of(release: &'static str, folder: &str) -> Self {
        let [b, c, d] = [(); 3].map(|()| rand::random_range(1..255));
        Self::unpack(release, folder, Ipv4Addr::new(127, b, c, d))
    }

    /// Unpacks another folder of the same release that refers to this fixture's cluster.
    pub fn sibling(&self, folder: &str) -> Self {
        Self::unpack(self.release, folder, self.host)
    }

    /// Unpacks every `verdict.json` of a release, unchanged.
    pub fn verdicts(release: &'static str) -> Self {
        let fixture = Self { place: Place::new(), release, host: Ipv4Addr::LOCALHOST };
        fixture.extract(&["--wildcards", "*/verdict.json"]);
        fixture
    }

    fn extract(&self, selection: &[&str]) {
        let releases = Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/releases");
        let archive =
            File::open(releases.join(self.release).join("files.tar.zst")).expect("an archive");
        let mut tar = Command::new("tar")
            .args(["-xf", "-", "--no-same-owner"])
            .args(selection)
            .current_dir(self.place.0.path())
            .stdin(Stdio::piped())
            .spawn()
            .expect("tar starts");
        zstd::stream::copy_decode(archive, tar.stdin.take().expect("piped")).expect("unpacked");
        assert!(tar.wait().expect("tar exits").success(), "{} lacks {selection:?}", self.release);
    }

    fn unpack(release: &'static str, folder: &str, host: Ipv4Addr) -> Self {
        let fixture = Self { place: Place::new(), release, host };
        fixture.extract(&["--strip-components=2", &format!("./{folder}")]);
        let recorded_path = format!("{RECORDED_ROOT}/{folder}");
        let path = fixture.place.0.path().canonicalize().expect("it exists");
        for file in fixture.files(|name| name.contains(".json") || name == "nemesis.journal") {
            let text = fs::read_to_string(&file).expect("text");
            let mut text = text
                .replace(&recorded_path, &path.to_string_lossy())
                .replace(RECORDED_HOST, &host.to_string());
            if file.starts_with(fixture.at("state")) {
                text = documents(&text).into_iter().map(of_this_machine).collect();
            }
            fs::write(file, text).expect("written");
        }
        fixture
    }

    /// Returns the absolute path of a file.
    pub fn at(&self, path: impl AsRef<Path>) -> PathBuf {
        self.place.0.path().join(path)
    }

    /// Returns the text of a file.
    #[track_caller]
    pub fn text(&self, path: impl AsRef<Path>) -> String {
        let path = self.at(path);
        fs::read_to_string(&path).unwrap_or_else(|error| panic!("{}: {error}", path.display()))
    }

    /// Returns a JSON file.
    #[track_caller]
    pub fn json(&self, path: impl AsRef<Path>) -> Value {
        serde_json::from_str(&self.text(path)).expect("JSON")
    }

    /// Returns the exit code that the release gave for a recorded command.
    pub fn recorded_code(&self, name: &str) -> i32 {
        self.text(format!("{name}.code")).trim().parse().expect("an exit code")
    }

    /// Returns the plain files whose names are wanted, sorted.
    pub fn files(&self, is_wanted: impl Fn(&str) -> bool) -> Vec<PathBuf> {
        let (mut pending, mut found) = (vec![self.at("")], Vec::new());
        while let Some(folder) = pending.pop() {
            for entry in fs::read_dir(folder).expect("a folder").flatten() {
                let kind = entry.file_type().expect("a type");
                if kind.is_dir() {
                    pending.push(entry.path());
                } else if kind.is_file() && is_wanted(&entry.file_name().to_string_lossy()) {
                    found.push(entry.path());
                }
            }
        }
        found.sort();
        found
    }

    /// Runs a command that must exit with this code. Returns its standard output.
    #[track_caller]
    pub fn run(&self, arguments: &str, code: i32) -> String {
        let output = self.place.command(arguments).output().expect("it runs");
        let [stdout, stderr] = [output.stdout, output.stderr].map(String::from_utf8);
        let (stdout, stderr) = (stdout.expect("text"), stderr.expect("text"));
        let release = self.release;
        assert_eq!(output.status.code(), Some(code), "{release}: {arguments}\n{stderr}{stdout}");
        stdout
    }
}

/// Returns the documents of a JSON or JSON Lines text.
#[track_caller]
pub fn documents(text: &str) -> Vec<Value> {
    serde_json::Deserializer::from_str(text).into_iter().collect::<Result<_, _>>().expect("JSON")
}

/// Returns the body of a page, or `None` unless the status is 200.
pub fn http_get(address: &str, path: &str) -> Option<String> {
    let mut stream = TcpStream::connect(address).ok()?;
    write!(stream, "GET {path} HTTP/1.0\r\nHost: {address}\r\n\r\n").ok()?;
    let mut response = Vec::new();
    stream.read_to_end(&mut response).ok()?;
    let response = String::from_utf8_lossy(&response);
    let (head, body) = response.split_once("\r\n\r\n")?;
    (head.split(' ').nth(1) == Some("200")).then(|| body.to_owned())
}

/// Returns a line of a state record or a fault journal as if this user had written it here.
fn of_this_machine(mut document: Value) -> String {
    for (field, value) in
        [("machine", json!(Machine::this())), ("uid", json!(nix::unistd::geteuid().as_raw()))]
    {
        if let Some(recorded) = document.get_mut(field) {
            *recorded = value;
        }
    }
    format!("{document}\n")
}
