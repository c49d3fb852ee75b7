//! The user's own commands that kill and start stores of a cluster that somebody else started.
//!
//! In: a command's words with placeholders, and a store. Out: the command carried out, or one
//! sentence that says why it failed. No shell is between: a placeholder becomes a part of one word,
//! and an address that is none is refused, since PD's answer must not choose options or commands.
//! Commands come from flags alone ([`plan::config::AttachConfig`]).

use nemesis::{StoreId, polling::poll_until_blocking};
use nix::{
    sys::signal::{Signal, killpg},
    unistd::Pid,
};
use plan::config::hide_arguments;
use std::{
    io::Read,
    net::{TcpStream, ToSocketAddrs},
    os::unix::process::CommandExt,
    path::Path,
    process::{Command, Stdio},
    time::Duration,
};

/// The time in which a started server must listen.
pub const SERVES_WITHIN: Duration = Duration::from_mins(2);

/// The time that a command may take.
const COMMAND_WITHIN: Duration = Duration::from_mins(1);
/// The time for one connection.
const CONNECT_WITHIN: Duration = Duration::from_secs(2);
/// The interval of looks at a command, or at an address.
pub const POLL: Duration = Duration::from_millis(50);
/// The number of bytes of a command's complaint that are read.
const COMPLAINT_BYTES_MAX: u64 = 16 << 10;

/// The words of a command for one store: `{store}` is its id, `{addr}` its `host:port`, `{host}`
/// the host alone.
pub fn filled(words: &[String], store: StoreId, address: &str) -> Result<Vec<String>, String> {
    let (host, _) = address.rsplit_once(':').unwrap_or((address, ""));
    let host = host.trim_start_matches('[').trim_end_matches(']');
    let plain = |c: char| c.is_ascii_alphanumeric() || ".:-_[]".contains(c);
    if host.is_empty() || address.starts_with('-') || !address.chars().all(plain) {
        return Err(format!(
            "store-{store} has the address {address:?}, which is not safe to pass to a command"
        ));
    }
    let id = store.to_string();
    let fill = |word: &String| {
        word.replace("{store}", &id).replace("{addr}", address).replace("{host}", host)
    };
    Ok(words.iter().map(fill).collect())
}

/// Runs a command in a directory, or else in the current one. Kills it and its children if it takes
/// too long.
#[expect(clippy::disallowed_methods, reason = "real processes are not simulated")]
pub fn carry_out(words: &[String], directory: Option<&Path>) -> Result<(), String> {
    let (program, arguments) = words.split_first().ok_or("the command is empty")?;
    // The arguments may be secret, and so may `NAME=VALUE` in place of the program.
    let shown = program.split('=').next().unwrap_or_default();
    let mut command = Command::new(program);
    if let Some(directory) = directory {
        command.current_dir(directory);
    }
    // The command may start a store.
    crate::process::proxies::bypass(&mut command, &[]);
    command.args(arguments).stdin(Stdio::null()).stdout(Stdio::null()).stderr(Stdio::piped());
    // A group of its own: Ctrl-C is for the tester, which then starts the stores again.
    command.process_group(0);
    let mut child = command.spawn().map_err(|error| format!("cannot start {shown}: {error}"))?;
    let stderr = child.stderr.take();
    let (send, complaint) = std::sync::mpsc::channel();
    std::thread::spawn(move || {
        let mut text = Vec::new();
        if let Some(stderr) = stderr {
            let _ = stderr.take(COMPLAINT_BYTES_MAX).read_to_end(&mut text);
        }
        let _ = send.send(text);
    });
    let Some(status) = poll_until_blocking(COMMAND_WITHIN, POLL, || child.try_wait().transpose())
    else {
        let _ = killpg(Pid::from_raw(child.id().cast_signed()), Signal::SIGKILL);
        let _ = child.wait();
        return Err(format!("`{shown}` took longer than {} s", COMMAND_WITHIN.as_secs()));
    };
    let status = status.map_err(|error| format!("`{shown}`: {error}"))?;
    if status.success() {
        return Ok(());
    }
    // A process that the command started may hold the pipe open.
    let text = complaint.recv_timeout(CONNECT_WITHIN).unwrap_or_default();
    let text = hide_arguments(words, &String::from_utf8_lossy(&text));
    let last = text.lines().rfind(|line| !line.trim().is_empty()).unwrap_or("no output");
    Err(format!("`{shown}` failed ({status}): {last}"))
}

/// Returns true if something accepts connections at an address.
pub fn serves(address: &str) -> bool {
    let found = address.to_socket_addrs().into_iter().flatten();
    found.into_iter().any(|it| TcpStream::connect_timeout(&it, CONNECT_WITHIN).is_ok())
}

/// Waits until something accepts connections at an address, or nothing does any more. Returns false
/// if that does not come in time.
pub fn await_serving(address: &str, wanted: bool, patience: Duration) -> bool {
    poll_until_blocking(patience, POLL, || serves(address) == wanted)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn words(text: &str) -> Vec<String> {
        text.split(' ').map(str::to_owned).collect()
    }

    #[test]
    fn placeholders_become_parts_of_words() {
        let command = words("ssh root@{host} systemctl kill tikv-{store} {addr}");
        let said = filled(&command, 4, "10.0.0.7:20160").expect("filled").join(" ");
        assert_eq!(said, "ssh root@10.0.0.7 systemctl kill tikv-4 10.0.0.7:20160");
        let six = filled(&words("x {host}"), 1, "[::1]:20160").expect("filled");
        assert_eq!(six, ["x", "::1"]);
        for hostile in ["-oProxyCommand=x:1", "a b:1", "$(x):1", ":1", "a;b:1", "a`b`:1"] {
            assert!(filled(&command, 4, hostile).is_err(), "{hostile}");
        }
    }

    #[test]
    fn a_command_that_fails_says_why() {
        let run = |script: &str| carry_out(&["sh".into(), "-c".into(), script.into()], None);
        assert_eq!(run("exit 0"), Ok(()));
        let why = carry_out(&words("ls /no/such/secret"), None).expect_err("failed");
        assert!(why.starts_with("`ls` failed (exit status: 2): ls: "), "{why}");
        assert!(why.contains("<hidden>") && !why.contains("secret"), "{why}");
        let why = carry_out(&words("/no/such/program"), None).expect_err("failed");
        assert!(why.starts_with("cannot start /no/such/program"), "{why}");
    }
}
