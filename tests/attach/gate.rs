//! Consent names a store that is already down, and a failed healing ends the faults.

use super::{SMALL, servers::Servers};
use crate::place::{Place, history_lines, tested::LONG_TIME};

#[test]
#[ignore = "long: runs real clusters"]
fn consent_names_a_store_that_is_down() {
    let (mut servers, place) = (Servers::stand_ins(), Place::new());
    servers.kill_last_store();
    let (code, said) =
        place.run(&format!("test --target attach --pd {} --nemesis split", servers.pd));
    assert!(code == Some(64) && said.contains("already down: store-"), "{said}");
}

#[test]
#[ignore = "long: runs real clusters"]
fn nothing_is_injected_after_a_failed_healing() {
    let (servers, place) = (Servers::stand_ins(), Place::new());
    // This ssh loses the response to every resume.
    let ssh = r#"[ "$1" != -G ] || { echo hostname 127.0.0.1; exit; }
        script=$(cat); printf '%s\n' "$script" | sh -s || exit
        case $script in *" resume store-"*) exit 255 ;; esac"#;
    std::fs::write(place.0.path().join("ssh"), ssh).expect("written");
    let mut command = place.command(&format!(
        "test --target attach --pd {} --allow-faults {SMALL} {LONG_TIME} --nemesis pause-one \
         --nemesis-interval 1 --pause-ms-max 1000 --ssh 127.0.0.1",
        servers.pd
    ));
    let status = place.spawn(command.args(["--ssh-command", "sh ssh"])).wait().expect("a status");
    let pauses = history_lines(&place.latest()).iter().filter(|it| it["f"] == "pause").count();
    let said = place.said();
    assert_eq!((status.code(), pauses), (Some(2), 2), "{said}");
    assert!(said.contains("jepsen-tikv heal"), "{said}");
    let (code, said) = place.run("check runs/latest");
    assert!(code == Some(2) && said.contains("stopped injecting faults"), "{said}");
}
