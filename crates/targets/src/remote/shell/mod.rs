//! Runs the programs that reach other machines, such as `ssh` and `kubectl`, and builds their
//! input from `scripts/`, which has all code that runs there.
//!
//! Every call has a deadline, never prompts, and fails with the one line that says why.

use nemesis::{ProcessState, polling::poll_until_blocking};
use nix::sys::memfd::{MFdFlags, memfd_create};
use std::{
    fs::File,
    io::{self, Read, Seek, Write},
    os::unix::process::CommandExt,
    process::Command,
    time::Duration,
};

const LIBRARY: &str = concat!(
    include_str!("scripts/timer.sh"),
    include_str!("scripts/processes.sh"),
    include_str!("scripts/network.sh"),
    include_str!("scripts/disk.sh"),
    include_str!("scripts/logs.sh"),
    include_str!("scripts/inspect.sh"),
    include_str!("scripts/pods.sh"),
);
/// The time without contact after which a host undoes its faults.
pub const LEASE: Duration = Duration::from_secs(20);
const POLL: Duration = Duration::from_millis(3);
const SSH_OPTIONS: [&str; 5] = [
    "-T",
    "-oBatchMode=yes",
    "-oConnectTimeout=10",
    "-oServerAliveInterval=3",
    "-oServerAliveCountMax=3",
];

/// The words that precede a remote command. `program` is ssh with the user's options.
pub(crate) fn ssh(program: &[String], destination: &str) -> Vec<String> {
    let own = SSH_OPTIONS.into_iter().chain(["--", destination]).map(String::from);
    program.iter().cloned().chain(own).collect()
}

/// The name or address that ssh connects to for this destination, after its configuration
/// files.
pub(crate) fn hostname(ssh: &[String], destination: &str) -> Option<String> {
    let (program, options) = ssh.split_first()?;
    let output = Command::new(program).args(options).arg("-G").arg(destination).output().ok()?;
    let text = String::from_utf8_lossy(&output.stdout).into_owned();
    text.lines().find_map(|line| line.strip_prefix("hostname ")).map(str::to_owned)
}

/// Returns a name for a run that other users of a host cannot predict.
#[expect(clippy::disallowed_methods, reason = "only real runs have hosts")]
pub(crate) fn new_run() -> String {
    format!("{:016x}", rand::random::<u64>())
}

/// The script of one call. The shell runs it only once it has read the closing brace, so a broken
/// connection cannot run part of a call.
pub(crate) fn script(run: &str, words: &[&str]) -> Result<String, String> {
    let lease = LEASE.as_secs().to_string();
    let call = shlex::try_join(["main", run, &lease].into_iter().chain(words.iter().copied()));
    let (call, library) = (call.map_err(|it| it.to_string())?, LIBRARY.replace('\'', r"'\''"));
    Ok(format!("{{ library='{library}'\neval \"$library\"\n{call}\n}} </dev/null\n"))
}

/// Returns the states of processes in a script's output.
pub(crate) fn states(output: &str) -> Vec<ProcessState> {
    let all = [ProcessState::Running, ProcessState::Paused, ProcessState::Gone];
    output.lines().filter_map(|line| all.into_iter().find(|it| it.name() == line)).collect()
}

/// A command in its own process group, because Ctrl-C must not end a call that heals a fault.
pub fn command(prefix: &[String], rest: &[&str]) -> Command {
    let mut words = prefix.iter().map(String::as_str).chain(rest.iter().copied());
    let mut command = Command::new(words.next().unwrap_or_default());
    command.args(words).process_group(0);
    command
}

/// Runs a command to its end, and returns its standard output.
pub(crate) fn output(
    mut command: Command,
    input: &[u8],
    patience: Duration,
) -> io::Result<Vec<u8>> {
    // Files replace pipes, which a shared ssh connection would keep open.
    let file = || memfd_create("shell", MFdFlags::MFD_CLOEXEC).map(File::from);
    let [mut stdin, mut stdout, mut stderr] = [file()?, file()?, file()?];
    stdin.write_all(input)?;
    stdin.rewind()?;
    command.stdin(stdin).stdout(stdout.try_clone()?).stderr(stderr.try_clone()?);
    let mut child = command.spawn().map_err(|error| {
        io::Error::other(format!("cannot start {}: {error}", command.get_program().display()))
    })?;
    let Some(status) = poll_until_blocking(patience, POLL, || child.try_wait().transpose()) else {
        let _ = (child.kill(), child.wait());
        return Err(io::Error::other(format!("no response within {} s", patience.as_secs())));
    };
    let status = status?;
    let (file, mut bytes) = (if status.success() { &mut stdout } else { &mut stderr }, Vec::new());
    file.rewind()?;
    file.read_to_end(&mut bytes)?;
    if status.success() {
        return Ok(bytes);
    }
    // nft ends an error with the rule and a line of carets, and kubectl with the exit code.
    let text = String::from_utf8_lossy(&bytes);
    let is_cause = |it: &&str| !it.trim().is_empty() && !it.starts_with("command terminated");
    let line = text.lines().find(|it| it.contains("Error: ")).or(text.lines().rfind(is_cause));
    Err(io::Error::other(line.map_or_else(|| status.to_string(), |it| it.trim().into())))
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::collections::BTreeSet;

    fn run(script: &str) -> io::Result<Vec<u8>> {
        output(command(&[], &["sh", "-c", script]), &[], Duration::from_secs(20))
    }

    #[test]
    fn output_longer_than_a_pipe_holds_is_read_to_its_end() {
        // Six stores of a hundred threads each produce this much output.
        let output = run("head -c 300000 /dev/zero; echo over >&2").expect("it succeeds");
        assert_eq!(output.len(), 300_000);
    }

    #[test]
    fn the_last_complaint_says_why_a_command_failed() {
        let error = run("echo first >&2; echo refused >&2; exit 255").expect_err("it fails");
        assert_eq!(error.to_string(), "refused");
    }

    /// The scripts share one shell, in which a second definition silently replaces the first.
    #[test]
    fn the_functions_of_all_scripts_have_different_names() {
        let is_name = |it: &&str| it.chars().all(|it| it.is_ascii_alphanumeric() || it == '_');
        let heads = LIBRARY.lines().filter_map(|line| Some(line.split_once("()")?.0.trim()));
        let mut names = BTreeSet::new();
        for name in heads.filter(is_name) {
            assert!(names.insert(name), "{name} is defined twice");
        }
        assert!(names.contains("main"), "{names:?}");
    }
}
