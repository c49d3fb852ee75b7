//! Nothing private reaches a file or an output: each such place gets a marker, and everything is
//! searched for it.

use super::servers::Servers;
use crate::place::{BINARY, Place, outcome};
use base64::{Engine, engine::general_purpose::STANDARD};
use client::{DirectClient, DirectOptions, RawKv, RequestOutcome};
use flate2::read::ZlibDecoder;
use histories::Operation;
use serde_json::{Value, json};
use std::{
    collections::BTreeMap,
    fs,
    io::{Read, Write},
    net::{TcpListener, TcpStream},
    path::{Path, PathBuf},
    time::Duration,
};

/// It has the length of a group of an encoded key.
const MARKER: &str = "Tr0ub4dr";
/// Keys on both sides of the tester's prefix.
const FOREIGN_KEYS: [&str; 2] = ["customerTr0ub4dr", "orders-1Tr0ub4dr"];
/// The embedded PD gives this id to the first store.
const FIRST_LOG: &str = "logs/store-101.log";
const SMALL: &str = "--workload register --keys 8 --concurrency 2 --rate 60";
/// Stands for each of the user's commands. It notes that it got its arguments, and repeats them.
const SCRIPT: &str = r#"role=$1
echo "$2" >> "${0%/*}/$role.arguments"
echo "called with $*" >&2
case $role in
client)
  cat "${0%/*}/foreign.log" >> "${0%/*}/store.log"
  echo 'stale epoch for {Region[107] KeyRange[customerTr0ub4dr]:[orders-1Tr0ub4dr]}' >&2
  [ -e "${0%/*}/faulty-scans" ] || exec TESTER internal-client
  sed -u '/"reverse":false/s/"end":"[^"]*"/"end":null/' | TESTER internal-client ;;
ssh) while [ "$1" != -- ]; do shift || exit 1; done; shift 2; exec "$@" ;;
*) exit 1 ;;
esac
"#;

/// A cluster with another application's keys, and the user's commands.
struct Site {
    servers: Servers,
    /// The script and its notes, which are not searched.
    private: Place,
    place: Place,
}

impl Site {
    fn new() -> Self {
        let site =
            Self { servers: Servers::stand_ins(), private: Place::new(), place: Place::new() };
        let pd = site.servers.http();
        let client = DirectClient::new(vec![site.servers.pd.clone()], DirectOptions::default());
        for key in FOREIGN_KEYS.map(|key| key.as_bytes().to_vec()) {
            let put = Operation::Put { key: key.clone(), value: MARKER.into(), ttl_s: None };
            site.place.await_that("a foreign bound", || {
                let reply = site.servers.runtime.block_on(async {
                    let reply = client.execute(&put, Duration::from_secs(5)).await;
                    for region in pd.first_regions(&key, None, 1).await.unwrap_or_default() {
                        let _ = pd.split_region(region.id, std::slice::from_ref(&key)).await;
                    }
                    reply
                });
                // The split at the first key can make the put of the second fail.
                matches!(reply.outcome, RequestOutcome::Ok(_))
                    && site.servers.boundaries().contains(&key)
            });
        }
        let script = SCRIPT.replace("TESTER", BINARY);
        fs::write(site.private.at("script"), script).expect("written");
        fs::write(site.private.at("foreign.log"), foreign_log()).expect("written");
        std::os::unix::fs::symlink(site.servers.log_of_first_store(), site.private.at("store.log"))
            .expect("a link");
        site
    }

    fn command(&self, role: &str) -> String {
        let store = if ["kill", "start"].contains(&role) { " {store}" } else { "" };
        format!("sh {} {role} --token={MARKER}{store}", self.private.at("script").display())
    }

    fn was_called(&self, role: &str) -> bool {
        let arguments = fs::read_to_string(self.private.at(&format!("{role}.arguments")));
        arguments.is_ok_and(|arguments| arguments.contains(MARKER))
    }

    /// Runs a command with the user's commands of these roles, and searches its output.
    fn run(&self, line: &str, roles: &[&str]) -> (Option<i32>, String) {
        let mut command = self.place.command(&line.replace("ADDRESS", &self.servers.pd));
        for role in roles {
            command.args([format!("--{role}-command"), self.command(role)]);
        }
        let (code, output) = outcome(&mut command);
        assert_clean(line, output.as_bytes());
        (code, output)
    }

    /// Searches these pages of `serve`.
    fn assert_serves_clean(&self, folder: &str, paths: &[String]) {
        let mut server = self.place.start(&format!("serve {folder} --port 0"));
        self.place.await_output(&mut server, "http://");
        let output = self.place.said();
        let address = output.split("http://").nth(1).and_then(|url| url.split('/').next());
        let address = address.expect("an address");
        for path in paths {
            let mut stream = TcpStream::connect(address).expect("it listens");
            write!(stream, "GET {path} HTTP/1.0\r\nHost: {address}\r\n\r\n").expect("sent");
            let mut response = Vec::new();
            stream.read_to_end(&mut response).expect("a response");
            assert!(response.starts_with(b"HTTP/1.0 200"), "{path}");
            assert_clean(path, &response);
            if path.starts_with("/archive/") {
                let body = response.windows(4).position(|end| end == b"\r\n\r\n").expect("a body");
                fs::write(self.private.at("served.zip"), &response[body + 4..]).expect("written");
                assert_files_clean(&self.private.at("served.zip"));
            }
        }
        server.kill().expect("killed");
        server.wait().expect("a status");
    }
}

/// What TiKV may log about another application's requests.
fn foreign_log() -> String {
    let key = FOREIGN_KEYS[0];
    #[expect(clippy::disallowed_methods, reason = "a server's log has the wall clock's time")]
    let time = jiff::Timestamp::now().strftime("%Y/%m/%d %H:%M:%S%.3f +00:00");
    let encoded = hex::encode_upper(proto::keys::encoded(key.as_bytes()));
    let error = json!(format!("KeyIsLocked(primary_lock: {:?} key: \"{key}\")", key.as_bytes()));
    format!(
        "[{time}] [WARN] [a.rs:1] [\"a neighbour's request\"] [key={encoded}] [value={MARKER}] [err={error}]\n"
    )
}

fn has_marker(bytes: &[u8]) -> bool {
    let text = String::from_utf8_lossy(bytes).to_lowercase();
    let listed = format!("{:?}", MARKER.as_bytes());
    let forms =
        [MARKER.to_lowercase(), hex::encode(MARKER), listed.trim_matches(['[', ']']).into()];
    // A page has its explorer's data as compressed strings.
    let is_packed = |string: &str| {
        let Ok(packed) = STANDARD.decode(string) else { return false };
        let mut unpacked = Vec::new();
        ZlibDecoder::new(&packed[..]).read_to_end(&mut unpacked).is_ok() && has_marker(&unpacked)
    };
    forms.iter().any(|form| text.contains(form))
        || String::from_utf8_lossy(bytes)
            .split('"')
            .filter(|string| string.len() > 100)
            .any(is_packed)
}

#[track_caller]
fn assert_clean(name: &str, bytes: &[u8]) {
    let leak = bytes.split(|byte| *byte == b'\n').find(|line| has_marker(line));
    assert!(leak.is_none(), "{name}: {:.2000}", String::from_utf8_lossy(leak.unwrap_or_default()));
}

/// Returns the files at or below a path, without links.
fn files(path: &Path) -> BTreeMap<PathBuf, Vec<u8>> {
    match fs::read_dir(path) {
        _ if path.is_symlink() => BTreeMap::new(),
        Ok(entries) => entries.flatten().flat_map(|entry| files(&entry.path())).collect(),
        Err(_) => BTreeMap::from([(path.to_owned(), fs::read(path).expect("a file"))]),
    }
}

/// Searches names and contents, also in archives.
fn assert_files_clean(path: &Path) {
    for (file, contents) in files(path) {
        let name = file.display().to_string();
        assert_clean("a name", name.as_bytes());
        assert_clean(&name, &contents);
        if file.extension().is_some_and(|extension| extension == "zip") {
            assert_files_clean(&run_directory::unpacking::unpack(&file).expect("an archive"));
        }
    }
}

fn edit(file: &Path, change: impl Fn(String) -> String) {
    let text = fs::read_to_string(file).expect("a file");
    let changed = change(text.clone());
    assert_ne!(changed, text, "{}", file.display());
    fs::write(file, changed).expect("written");
}

/// Puts back into a run what the release 4468dfc0 stored.
fn make_old(site: &Site, run: &Path) {
    let client = site.command("client");
    let hidden = plan::config::UserCommand::from(&client).to_string();
    let attached = fs::read_to_string(run.join("attached.json")).expect("a description");
    let attached: Value = serde_json::from_str(&attached).expect("JSON");
    let part = attached["prefix"].as_str().and_then(|part| part.strip_suffix('/')).expect("a part");
    let with_password = format!("http://admin:{MARKER}@{}", site.servers.pd);
    let as_released = |text: String| {
        let text = text.replace(&hidden, &client).replace(&site.servers.pd, &with_password);
        text.replace(&format!("\"{part}0\""), &format!("\"{}\"", FOREIGN_KEYS[1]))
    };
    for name in ["plan.json", "history.jsonl", "verdict.json", "cluster-samples.jsonl"] {
        edit(&run.join(name), as_released);
    }
    edit(&run.join("plan.json"), |text| {
        let mut plan: Value = serde_json::from_str(&text).expect("a plan");
        let target = &mut plan["config"]["target"];
        target["ssh-command"] = json!(["sshpass", "-p", MARKER, "ssh"]);
        target["kill-command"] = site.command("kill").into();
        target["start-command"] = site.command("start").into();
        plan.to_string()
    });
    for name in ["report.html", "bug-report.md", "logs/clients.log"] {
        edit(&run.join(name), |text| format!("{text}called with --token={MARKER}\n"));
    }
    edit(&run.join(FIRST_LOG), |text| text + &foreign_log());
}

#[test]
fn a_run_and_the_export_of_an_old_one_have_nothing_private() {
    let site = Site::new();
    let test = format!(
        "test --target attach --pd ADDRESS --allow-faults {SMALL} --seed 1 --time 4 \
         --nemesis transfer-leader --nemesis-interval 1 --lie stale-read"
    );
    let (code, output) = site.run(&test, &["client"]);
    assert!(code == Some(1) && site.was_called("client"), "{output}");
    let run = site.place.latest().canonicalize().expect("a run");
    let log = fs::read_to_string(run.join(FIRST_LOG)).expect("a copy of the log");
    assert!(log.contains("[\"a neighbour's request\"] [key=?] [value=?]"), "{log}");
    let (code, output) = site.run("replay runs/latest --pd ADDRESS --allow-faults", &[]);
    assert!(code == Some(64) && output.contains("--client-command 'sh <hidden-"), "{output}");
    assert_eq!(site.run("export runs/latest --out new.zip", &[]).0, Some(0));
    assert_eq!(site.run("report runs/latest", &[]).1.trim(), "runs/latest/report.html");
    assert_files_clean(site.place.path());

    make_old(&site, &run);
    let before = files(&run);
    for line in ["export runs/latest --out out/old.zip", "report runs/latest --list"] {
        let (code, output) = site.run(line, &[]);
        assert_eq!(code, Some(0), "{line}: {output}");
    }
    assert_files_clean(&site.place.at("out"));
    let exported = run_directory::unpacking::unpack(&site.place.at("out/old.zip")).expect("a run");
    assert!(["report.html", "bug-report.md"].iter().all(|name| exported.join(name).is_file()));
    assert_eq!(site.run("check out/old.zip", &[]).0, Some(1));
    let (_, page) = site.run("-q report runs/latest", &[]);
    assert_files_clean(&site.place.at(page.trim()));
    let id = fs::read_link(site.place.latest()).expect("a link").display().to_string();
    let of_run = ["", "report.html", "plan.json", "history.jsonl", FIRST_LOG];
    let mut paths = of_run.map(|file| format!("/runs/{id}/{file}")).to_vec();
    paths.extend(["archive", "panels"].map(|route| format!("/{route}/{id}")));
    paths.extend(["/runs.json".into(), format!("/compare?a={id}&b={id}")]);
    site.assert_serves_clean("runs", &paths);
    assert!(files(&run) == before, "the old run was changed");
    assert_eq!(site.run("check runs/latest --json", &[]).0, Some(1));
}

#[test]
fn a_scan_that_passes_its_end_fails_the_run_and_reveals_nothing() {
    let site = Site::new();
    fs::write(site.private.at("faulty-scans"), "").expect("written");
    let test = "test --target attach --pd ADDRESS --nemesis none --workload register --keys 3 \
                --operations put=1,scan=4 --concurrency 2 --rate 40 --seed 1 --time 60 --fail-fast";
    let (code, output) = site.run(test, &["client"]);
    assert!(code == Some(1) && output.contains("~foreign-00000"), "{output}");
    assert_files_clean(site.place.path());
}

#[test]
#[ignore = "two nightly runs, each with a self-test"]
fn nightly_runs_have_nothing_private_and_their_subprocesses_get_the_commands() {
    let site = Site::new();
    let flag = |role| format!("--{role}-command '{}'", site.command(role));
    let target = format!(
        "attach --pd {} --allow-faults --ssh 127.0.0.1 {} {} {}",
        site.servers.pd,
        flag("ssh"),
        flag("kill"),
        flag("start")
    );
    let settings = format!(
        "time-limit = '10m'\ntime = 4\nself-test = 'short'\nkeep = 'all'\nprofiles = ['fast']\n\
         workloads = ['{} --lie stale-read']\nnemeses = ['kill-one --nemesis-interval 1']\n\
         targets = [{target:?}]\nclients = [{:?}]\n",
        SMALL.trim_start_matches("--workload "),
        flag("client")
    );
    fs::write(site.private.at("night.toml"), settings).expect("written");
    let nightly = format!(
        "nightly --config {} --out nights --github-annotations",
        site.private.at("night.toml").display()
    );
    site.run(&format!("{nightly} --dry-run"), &[]);
    // The second one repeats the first one's failure from its stored plan.
    for expected in ["kill-one", "again."] {
        let (code, output) = site.run(&nightly, &[]);
        assert!(code == Some(1) && output.contains(expected), "{output}");
        assert!(!output.contains("lacks its arguments"), "{output}");
        assert!(["client", "ssh", "kill"].iter().all(|role| site.was_called(role)), "{output}");
    }
    site.run("report nights", &[]);
    assert_files_clean(site.place.path());
}

#[test]
fn a_client_that_prints_its_arguments_does_not_reveal_them() {
    let place = Place::new();
    // The first words of the tester's own command line identify its process.
    let mut test = place.command("test --client-command");
    test.arg(format!("echo --token={MARKER}")).args(SMALL.split(' ')).args(["--nemesis", "none"]);
    let (code, output) = outcome(&mut test);
    assert!(code == Some(74) && output.contains("<hidden>"), "{output}");
    assert_clean("the error", output.as_bytes());
    assert_files_clean(&place.at("runs"));
}

#[test]
fn credentials_in_an_address_are_rejected_and_not_repeated() {
    let place = Place::new();
    let listener = TcpListener::bind("127.0.0.1:0").expect("a port");
    let pd = listener.local_addr().expect("an address");
    let address = format!("http://admin:{MARKER}@{pd}");
    fs::write(place.at("flags.toml"), format!("[test]\ntarget = 'attach'\npd = '{address}'"))
        .expect("written");
    fs::write(place.at("night.toml"), format!("targets = ['attach --pd {address}']"))
        .expect("written");
    let mut from_variable = place.command("test --target attach");
    from_variable.env("JEPSEN_TIKV_PD", &address);
    let lines = [
        format!("test --target attach --pd {address}"),
        format!("test --target attach --pd {pd} --ssh-command false --ssh me:{MARKER}@127.0.0.1"),
        format!("monitor --target attach --pd {address}"),
        format!("count --pd {address}"),
        format!("load -p recordcount=1 -p tikv.pd={address}"),
        format!("cluster status --pd {address}"),
        "test --config flags.toml".into(),
        "nightly --config night.toml".into(),
    ];
    for mut command in lines.iter().map(|line| place.command(line)).chain([from_variable]) {
        let (code, output) = outcome(&mut command);
        assert!(code == Some(64) && output.contains("must not contain credentials"), "{output}");
        assert_clean("the error", output.as_bytes());
    }
    let (code, output) = place.run(&format!("test --live admin:{MARKER}@127.0.0.1:0"));
    assert_eq!(code, Some(64), "{output}");
    assert_clean("the error", output.as_bytes());
}
