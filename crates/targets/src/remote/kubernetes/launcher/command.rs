//! Runs a task's command in the tester's pod, and relays its output.
//!
//! The command belongs to no connection, and writes to files in the pod. The launcher counts the
//! bytes that it has relayed, so a broken stream resumes without a lost or repeated line.

use super::{
    Task,
    session::{Broken, RECONNECT_WITHIN, Session},
    tester_pod::TesterPod,
};
use crate::remote::{host_shell::waiting::retried, shell};
use nemesis::polling::poll_until_blocking;
use std::{
    ffi::OsString,
    io::{self, IsTerminal, Read, stderr, stdin, stdout},
    ops::ControlFlow::{Break, Continue},
    os::unix::ffi::OsStrExt,
    process::{Command, Stdio},
    thread::{ScopedJoinHandle, sleep},
    time::Duration,
};
use text::outlet;

const POLL: Duration = Duration::from_millis(100);

/// How the command ended.
pub struct Ended {
    pub code: u8,
    /// The reason why a valid result does not count.
    pub flaw: Option<String>,
}

/// One file of output in the pod, and where it goes here.
#[derive(Clone, Copy)]
struct Stream {
    file: &'static str,
    is_stderr: bool,
    /// True if the user's keys go to the command's terminal.
    is_terminal: bool,
}

/// What a stream has delivered so far, over all its connections.
#[derive(Default)]
struct Relayed {
    bytes: u64,
    /// True after a progress bar or a prompt, which do not end their line.
    is_mid_line: bool,
}

impl Session<'_> {
    /// Runs the command with the user's terminal or output, and passes signals on to it.
    pub fn execute(&self, pod: &TesterPod<'_>, task: &Task) -> Result<Ended, Broken> {
        let mut size = terminal_size().filter(|_| pod.call(&["has_script"]).is_ok());
        let out = Stream { file: "out", is_stderr: task.is_aside, is_terminal: size.is_some() };
        let err = Stream { file: "err", is_stderr: true, is_terminal: false };
        let (layout, streams) = match &size {
            Some([rows, columns]) => (vec!["start", "terminal", rows, columns], vec![out]),
            // One file keeps the lines in their order.
            None if task.is_aside || outputs_are_one() => (vec!["start", "joined"], vec![out]),
            None => (vec!["start", "separate"], vec![out, err]),
        };
        let line = command_line(task).map_err(Broken::Empty)?;
        retried(|| pod.feed(&["prepare"], &line)).map_err(Broken::Empty)?;
        retried(|| pod.call(&layout)).map_err(Broken::Empty)?;
        std::thread::scope(|scope| {
            let relay = |stream| scope.spawn(move || self.relay(pod, stream));
            let relays: Vec<_> = streams.into_iter().map(relay).collect();
            let mut passed_on = 0;
            while !relays.iter().all(ScopedJoinHandle::is_finished) {
                if (self.signals)() > passed_on {
                    match pod.call(&["interrupt"]) {
                        Ok(_) => passed_on += 1,
                        Err(_) => sleep(10 * POLL),
                    }
                }
                let resized = terminal_size().filter(|it| size.as_ref().is_some_and(|s| s != it));
                if let Some([rows, columns]) = &resized {
                    let _ = pod.call(&["resize", rows, columns]);
                    size = resized;
                }
                sleep(POLL);
            }
            let join = |it: ScopedJoinHandle<'_, _>| {
                it.join().unwrap_or_else(|panic| std::panic::resume_unwind(panic))
            };
            let mut all = relays.into_iter().map(join).collect::<Result<Vec<Ended>, _>>()?;
            Ok(all.swap_remove(0))
        })
    }

    /// Copies a stream until the command has ended, and reconnects as often as it breaks.
    fn relay(&self, pod: &TesterPod<'_>, stream: Stream) -> Result<Ended, Broken> {
        let mut relayed = Relayed::default();
        loop {
            let copied = copy(pod, stream, &mut relayed);
            copied.map_err(|why| Broken::Unfetched(format!("kubectl exec: {why}")))?;
            // kubectl's exit code does not tell a broken stream from a complete one.
            let status = pod.call(&["status", stream.file]);
            if stream.file == "out" && !status.as_deref().is_ok_and(|it| it != "running") {
                if stream.is_terminal && std::mem::take(&mut relayed.is_mid_line) {
                    text::note("");
                }
                text::note("lost the connection to the tester's pod: reconnecting");
            }
            let status = status.or_else(|_| self.reconnect(pod, &["status", stream.file]))?;
            let mut words = status.split(' ');
            let mut number = || words.next()?.parse::<u64>().ok();
            match number().zip(number()) {
                Some((code, bytes)) if relayed.bytes >= bytes => {
                    let cut = status.ends_with("cut-short").then_some(
                        "the run was cut short, because its pod was deleted or its connection lost",
                    );
                    return Ok(Ended { code: code as u8, flaw: cut.map(Into::into) });
                }
                _ => sleep(5 * POLL),
            }
        }
    }

    /// Repeats a call until the pod responds or is known to be lost.
    pub fn reconnect(&self, pod: &TesterPod<'_>, words: &[&str]) -> Result<String, Broken> {
        let attempt = || match pod.call(words) {
            Ok(reply) => Break(Ok(reply)),
            Err(_) if self.launcher.tester_pod().is_ok_and(|pod| pod.is_none()) => {
                Break(Err(Broken::Empty("the tester's pod was lost, with its results".into())))
            }
            Err(why) if (self.signals)() > 1 => Break(Err(Broken::Unfetched(why))),
            Err(why) => Continue(Err(Broken::Unfetched(why))),
        };
        let (Break(reply) | Continue(reply)) =
            poll_until_blocking(RECONNECT_WITHIN, 10 * POLL, attempt);
        reply
    }
}

/// Copies what one connection delivers. Output that cannot be written does not stop the run.
fn copy(pod: &TesterPod<'_>, stream: Stream, relayed: &mut Relayed) -> io::Result<()> {
    let (kubectl, from) = (&pod.cluster.kubectl, relayed.bytes.to_string());
    let mut command;
    if stream.is_terminal {
        // It reads the terminal, so it stays in the foreground process group.
        command = Command::new(&kubectl[0]);
        command.args(&kubectl[1..]).args(pod.exec("-it", &["attach", &from]));
    } else {
        command = shell::command(kubectl, &pod.exec("-q", &["follow", stream.file, &from]));
        command.stdin(Stdio::null());
    }
    let mut child = command.stdout(Stdio::piped()).stderr(Stdio::null()).spawn()?;
    let output = if stream.is_stderr { outlet::Stream::Err } else { outlet::Stream::Out };
    let (mut pipe, mut buffer) = (child.stdout.take().expect("it is piped"), [0; 8192]);
    while let Ok(count @ 1..) = pipe.read(&mut buffer) {
        relayed.bytes += count as u64;
        relayed.is_mid_line = buffer[count - 1] != b'\n';
        output.send(&buffer[..count]);
    }
    drop(pipe);
    child.wait().map(drop)
}

/// The task as the quoted arguments of `env`.
fn command_line(task: &Task) -> Result<Vec<u8>, String> {
    let program = [OsString::from("jepsen-tikv")];
    let words = task.variables.iter().chain(&program).chain(&task.arguments);
    shlex::bytes::try_join(words.map(|it| it.as_bytes())).map_err(|why| why.to_string())
}

/// The rows and columns, if input and both outputs are a terminal.
fn terminal_size() -> Option<[String; 2]> {
    let size = rustix::termios::tcgetwinsize(stdout()).ok()?;
    (stdin().is_terminal() && stderr().is_terminal())
        .then(|| [size.ws_row, size.ws_col].map(|it| it.to_string()))
}

fn outputs_are_one() -> bool {
    let both = rustix::fs::fstat(stdout()).ok().zip(rustix::fs::fstat(stderr()).ok());
    both.is_some_and(|(a, b)| (a.st_dev, a.st_ino) == (b.st_dev, b.st_ino))
}
