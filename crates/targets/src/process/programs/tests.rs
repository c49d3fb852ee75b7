//! Held programs under each way of changing a file.

use super::{Programs, held::COPIED_BYTES_MAX, wrapped};
use std::{fs, path::Path, process::Command};

/// Runs a script in a folder, and returns its output.
fn shell(folder: &Path, script: &str) -> String {
    let output = Command::new("sh").args(["-ec", script]).current_dir(folder).output();
    let output = output.expect("a shell");
    assert!(output.status.success(), "{script}: {output:?}");
    String::from_utf8_lossy(&output.stdout).into_owned()
}

/// Creates `bin/server`, holds it, changes it, and runs `command` with its resolved path in `$it`.
fn after(create: &str, change: &str, command: &str) -> Result<String, String> {
    let folder = tempfile::tempdir().expect("a directory");
    let bin = folder.path().join("bin");
    shell(folder.path(), &format!("echo beside >file; mkdir bin; cd bin; {create}"));
    let (mut programs, server) = (Programs::default(), bin.join("server"));
    programs.hold(&server, &server);
    assert_eq!(programs.resolve(&server).expect("unchanged"), server);
    shell(&bin, change);
    let resolved = programs.resolve(&server).map_err(|it| it.to_string())?;
    let output = shell(&bin, &format!("it='{}'; {command}", resolved.display()));
    drop(programs);
    assert!(folder.path().join("file").exists() && (resolved == server || !resolved.exists()));
    Ok(output)
}

#[test]
fn a_changed_script_keeps_its_text_name_and_neighbours() {
    let create =
        r"printf '#!/bin/sh\nbasename $0; cat $(dirname $(readlink -f $0))/../file' >server";
    for change in ["rm server", "echo >new; mv new server", "echo >server", "mv server old"] {
        assert_eq!(after(create, change, "sh $it").as_deref(), Ok("server\nbeside\n"), "{change}");
    }
}

#[test]
fn a_changed_binary_keeps_its_process_name() {
    for (create, change) in [
        ("cp /bin/sh server", "rm server"),
        ("cp /bin/sh server", "install /bin/false server"),
        ("ln -s /bin/sh server", "ln -sf /bin/false server"),
    ] {
        let name = after(create, change, "$it -c 'cat /proc/$$/comm; true'");
        assert_eq!(name.as_deref(), Ok("server\n"), "{change}");
    }
}

#[test]
fn only_a_large_binary_is_lost_by_overwriting_it() {
    let (small, overwrite) = ("cp /bin/sh server", "cp /bin/false server");
    after(small, overwrite, "test -x $it; cmp $it /bin/sh").expect("it was copied");
    let large = format!("{small}; truncate -s {COPIED_BYTES_MAX} server");
    after(&large, "touch -d yesterday server", "$it -c true").expect("it is the same");
    assert!(after(&large, overwrite, "").expect_err("lost").contains("overwritten in place"));
}

#[test]
fn a_file_that_is_no_program_may_change() {
    let log = after("echo first >server", "echo second >server", "cat $it");
    assert_eq!(log.as_deref(), Ok("second\n"));
}

#[test]
fn a_change_behind_a_wrapper_is_reported() {
    let folder = tempfile::tempdir().expect("a directory");
    let (path, list) =
        (folder.path().join("real"), super::Descriptor::in_memory().expect("a list"));
    std::os::unix::fs::symlink("/proc/self/exe", &path).expect("a link");
    wrapped::note(&list, &path, std::process::id()).expect("noted");
    assert!(wrapped::changes(&list).is_empty());
    fs::remove_file(&path).and_then(|()| fs::write(&path, "new")).expect("replaced");
    assert_eq!(wrapped::changes(&list).len(), 1);
}
