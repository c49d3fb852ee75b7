//! The command in the pod outlives its connection, and its output arrives whole.

use super::{Mock, TEST};
use crate::place::{BINARY, wrapper};
use std::{io::Write, process::Stdio};

#[test]
fn broken_streams_resume_without_a_lost_or_repeated_byte() {
    let mock =
        Mock::new("for n in 1 2 3; do echo out $n; echo err $n >&2; sleep 0.5; done; exit 1");
    mock.write("breaks", "11");
    let output = mock.command(TEST).output().expect("it runs");
    let [out, err] = [output.stdout, output.stderr].map(|it| String::from_utf8(it).expect("text"));
    assert_eq!((output.status.code(), &*out), (Some(1), "out 1\nout 2\nout 3\n"), "{err}");
    let note = "lost the connection to the tester's pod: reconnecting\n";
    assert!(
        err.contains(note) && err.replace(note, "").ends_with("err 1\nerr 2\nerr 3\n"),
        "{err}"
    );
}

#[test]
fn both_outputs_keep_their_order_in_one_file() {
    Mock::new("echo a; echo b >&2; echo c").assert_run(TEST, 0, "a\nb\nc\n");
}

#[test]
#[ignore = "long: needs script"]
fn the_command_gets_the_users_terminal_keys_and_ctrl_c() {
    let mock = Mock::new(
        "trap 'exit 2' INT; [ -t 1 ] && stty size; read -r word; echo \"got $word\"; sleep 60",
    );
    let line = format!("stty rows 30 cols 100; exec '{BINARY}' {TEST} --allow-faults");
    let mut command = wrapper("script");
    command.args(["-qefc", &line, "/dev/null"]).current_dir(mock.0.path()).stdin(Stdio::piped());
    let mut child = mock.0.spawn(mock.with_kubectl(&mut command));
    let mut keys = child.stdin.take().expect("a pipe");
    for (output, typed) in [("30 100", "yes\r"), ("got yes", "\x03")] {
        mock.0.await_output(&mut child, output);
        keys.write_all(typed.as_bytes()).expect("typed");
    }
    assert_eq!(child.wait().expect("a status").code(), Some(2), "{}", mock.0.said());
}
