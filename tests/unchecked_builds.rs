//! On a build that the registry was not checked against, a known bug's own plan decides.

use crate::place::{BINARY, Place};
use std::{fs, os::unix::fs::PermissionsExt};

const SERVER: &str = include_str!("../.ci/engines/server.sh");

/// The built-in tikv-client under another version. In the runs that are to confirm its bugs it
/// takes another name, so that none of them shows there.
const CLIENT: &str = r#"name=tikv-client
grep -qa confirmation- /proc/$PPID/cmdline && name=other
exec "$tester" internal-tikv-client > >(sed -u "1s/0\.4\.0/0.3.0/; 1s/tikv-client/$name/")
"#;

#[test]
#[ignore = "long: runs real clusters"]
fn a_finding_fails_the_first_night_if_the_plan_of_its_bug_does_not_show_it() {
    let place = Place::new();
    for (name, body) in [("tikv-server", SERVER), ("pd-server", SERVER), ("client", CLIENT)] {
        let script = format!("#!/bin/bash\ntester='{BINARY}' defect=\n{body}");
        fs::write(place.at(name), script).expect(name);
        fs::set_permissions(place.at(name), fs::Permissions::from_mode(0o755)).expect(name);
    }
    let here = place.path().display();
    let settings = format!(
        r#"time-limit = "25s"
targets = ["binaries --tikv-server {here}/tikv-server --pd-server {here}/pd-server"]
triage = false
self-test = "short"
time = "10"
workloads = ["register --interleave --stores 1 --replicas 1"]
nemeses = ["none"]
profiles = ["fast"]
clients = ["--client-command {here}/client"]
"#
    );
    fs::write(place.at("nightly.toml"), settings).expect("written");
    let printed = place.expect("nightly --config nightly.toml --seed 1", 1);
    assert!(printed.contains("excuses nothing on this build: its plan passes"), "{printed}");
}
