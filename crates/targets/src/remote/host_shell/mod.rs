//! Runs the functions of [`script`] on a host. This is all that depends on how a host is reached.
//!
//! In: a function and its arguments. Out: its output, or one line that says why it failed. The
//! remote command is always `sh -s`. The scripts and the quoted arguments go to its standard input,
//! so the login shell never sees them and nothing is installed.

#[cfg(test)]
mod agent_tests;
#[cfg(test)]
mod disk_tests;

mod migrate;
mod recorded;
#[cfg(test)]
pub mod simulated;
pub mod waiting;

use crate::remote::shell::{self, script};
use nemesis::{ProcessState, polling::poll_until_blocking};
pub use recorded::{RecordedHost, THIS_MACHINE};

use parking_lot::Mutex;
use plan::config::hide_arguments;
use serde::{Deserialize, Serialize};
use std::{
    ops::ControlFlow::{Break, Continue},
    path::PathBuf,
    process::{Child, Command, Stdio},
    time::Duration,
};
use tempfile::TempDir;

/// The longest call. A kill waits for up to 30 s.
const PATIENCE: Duration = Duration::from_mins(1);
const CONNECT_WITHIN: Duration = Duration::from_secs(10);
const POLL: Duration = Duration::from_millis(5);
/// The path of a socket is limited to about 100 bytes, which `TMPDIR` may exceed.
const SOCKETS: &str = "/tmp";
/// The time in which the launcher replaces an agent.
const AGENT_WITHIN: Duration = Duration::from_secs(40);
/// The errors of `kubectl exec` for an agent that does not run, or is not yet in the tester's role.
const AGENT_IS_ABSENT: [&str; 4] =
    ["(NotFound)", "(Forbidden)", "unable to upgrade connection", "cannot exec"];

/// The variable that names the cluster in the tester's pod.
pub const POD_CLUSTER: &str = "JEPSEN_POD_CLUSTER";

/// Returns true if hosts are reached through the API server of Kubernetes.
#[expect(clippy::disallowed_methods, reason = "only real runs have pods")]
fn is_in_pod() -> bool {
    std::env::var(POD_CLUSTER).is_ok()
}

/// How a host is reached.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Transport {
    /// The host is this machine.
    Local,
    /// The ssh program with its options. All calls share one connection.
    Ssh(Vec<String>),
    /// The words before each command: `kubectl exec` into our privileged pod on the host, or an ssh
    /// that connects as the user has configured it.
    #[serde(rename = "agent")]
    Exec(Vec<String>),
    /// It is not reached, for this reason.
    Absent(String),
}

/// All that is needed to reach a run's faults on a host. The undo record stores it.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case", deny_unknown_fields)]
pub struct Login {
    pub host: String,
    pub transport: Transport,
    pub sudo: bool,
    /// Distinguishes the files, tables and cgroups of one run from those of others.
    pub run: String,
}

/// A connection to a host.
#[derive(Debug)]
pub struct Shell {
    pub login: Login,
    /// The directory in which the transport's command runs; `None` = the current one.
    directory: Option<PathBuf>,
    /// The directory of ssh's control socket.
    sockets: Option<TempDir>,
    /// The ssh process that all calls share. It exits when its input ends, also if the tester dies.
    master: Mutex<Option<Child>>,
}

/// A function's output: lines of a key and a value.
#[derive(Debug, Clone, Default)]
pub struct Reply(pub String);

/// A process on a host.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Process {
    pub pid: String,
    pub start: String,
}

impl Login {
    fn socket_prefix(&self) -> String {
        format!("jepsen-tikv-ssh-{}-", self.run)
    }

    /// Removes the empty socket directory that a killed tester left.
    pub(crate) fn remove_socket_directory(&self) {
        let entries = std::fs::read_dir(SOCKETS).into_iter().flatten().flatten();
        let prefix = self.socket_prefix();
        for entry in entries.filter(|it| it.file_name().to_string_lossy().starts_with(&prefix)) {
            let _ = std::fs::remove_dir(entry.path());
        }
    }
}

impl Reply {
    /// Returns the first value of a key.
    pub fn get(&self, key: &str) -> Option<&str> {
        self.0.lines().find_map(|line| line.strip_prefix(key)?.strip_prefix(' '))
    }

    pub fn processes(&self) -> impl Iterator<Item = Process> {
        self.0.lines().filter_map(|line| {
            let (pid, start) = line.strip_prefix("process ")?.split_once(' ')?;
            Some(Process { pid: pid.parse::<u32>().ok()?.to_string(), start: start.into() })
        })
    }

    pub(crate) fn states(&self) -> Vec<ProcessState> {
        shell::states(&self.0)
    }

    pub fn number(&self, key: &str) -> Option<u64> {
        self.get(key)?.parse().ok()
    }
}

impl Shell {
    pub fn new(login: Login) -> Result<Self, String> {
        let sockets = matches!(login.transport, Transport::Ssh(_))
            .then(|| TempDir::with_prefix_in(login.socket_prefix(), SOCKETS))
            .transpose()
            .map_err(|error| format!("cannot create a directory in {SOCKETS}: {error}"))?;
        Ok(Self { login, directory: None, sockets, master: Mutex::default() })
    }

    /// Calls a function that prints text.
    pub fn call(&self, words: &[&str]) -> Result<Reply, String> {
        self.bytes(words).map(|bytes| Reply(String::from_utf8_lossy(&bytes).into_owned()))
    }

    /// Returns the reason why the host could not undo a pause by itself, if there is one.
    pub(crate) fn why_no_timer(&self) -> Result<Option<String>, String> {
        let reply = self.call(&["inspect_timer"])?;
        Ok(reply.get("no-pause").map(|why| format!("{}: {why}", self.login.host)))
    }

    /// Renews the lease, and returns the states of processes.
    pub(crate) fn look<'a>(
        &self,
        processes: impl Iterator<Item = &'a Process>,
    ) -> Result<Vec<ProcessState>, String> {
        let words = processes.flat_map(|it| [it.pid.as_str(), it.start.as_str()]);
        Ok(self.call(&std::iter::once("look").chain(words).collect::<Vec<_>>())?.states())
    }

    /// Calls a function such as `pause` or `resume` on named processes, and returns their states.
    pub(crate) fn signal<'a>(
        &self,
        function: &'a str,
        servers: impl IntoIterator<Item = (&'a String, &'a Process)>,
    ) -> Result<Vec<ProcessState>, String> {
        let words = servers.into_iter().flat_map(|(name, it)| [name.as_str(), &it.pid, &it.start]);
        Ok(self.call(&std::iter::once(function).chain(words).collect::<Vec<_>>())?.states())
    }

    /// Calls a function. An error begins with the host's name.
    pub fn bytes(&self, words: &[&str]) -> Result<Vec<u8>, String> {
        #[cfg(test)]
        if let Some(hosts) = simulated::current() {
            return hosts.call(&self.login.host, words).map(String::into_bytes);
        }
        let called = script(&self.login.run, words).and_then(|script| self.run(&script));
        called.map_err(|why| format!("{}: {why}", self.login.host))
    }

    fn run(&self, script: &str) -> Result<Vec<u8>, String> {
        if let Transport::Absent(why) = &self.login.transport {
            return Err(why.clone());
        }
        self.connect();
        let sh: &[&str] = if self.login.sudo { &["sudo", "-n", "sh", "-s"] } else { &["sh", "-s"] };
        let is_awaited = |why: &String| {
            matches!(self.login.transport, Transport::Exec(_))
                && AGENT_IS_ABSENT.iter().any(|absent| why.contains(absent))
        };
        let attempt = || {
            let output = shell::output(self.command("no", sh), script.as_bytes(), PATIENCE);
            let output =
                output.map_err(|error| hide_arguments(self.ssh_command(), &error.to_string()));
            if output.as_ref().is_err_and(is_awaited) { Continue(output) } else { Break(output) }
        };
        let (Break(output) | Continue(output)) =
            poll_until_blocking(AGENT_WITHIN, Duration::from_secs(1), attempt);
        output
    }

    /// The words of `--ssh-command`, which ssh may repeat in an error.
    fn ssh_command(&self) -> &[String] {
        match &self.login.transport {
            Transport::Ssh(ssh) => ssh,
            Transport::Exec(words) => {
                words.strip_suffix(&shell::ssh(&[], &self.login.host)[..]).unwrap_or_default()
            }
            Transport::Local | Transport::Absent(_) => &[],
        }
    }

    /// Returns false if nothing can be run on the host.
    pub fn exists(&self) -> bool {
        !matches!(self.login.transport, Transport::Absent(_))
    }

    fn socket(&self) -> Option<PathBuf> {
        Some(self.sockets.as_ref()?.path().join("ssh"))
    }

    fn command(&self, is_master: &str, remote: &[&str]) -> Command {
        let prefix = match &self.login.transport {
            Transport::Ssh(ssh) => {
                let sharing = [
                    "-oControlPersist=no".into(),
                    format!("-oControlMaster={is_master}"),
                    format!("-oControlPath={}", self.socket().unwrap_or_default().display()),
                ];
                shell::ssh(&[ssh, &sharing[..]].concat(), &self.login.host)
            }
            Transport::Exec(exec) => exec.clone(),
            Transport::Local | Transport::Absent(_) => Vec::new(),
        };
        let mut command = shell::command(&prefix, remote);
        if let Some(directory) = &self.directory {
            command.current_dir(directory);
        }
        command
    }

    /// Starts the shared connection unless it is up. Without it, a call connects by itself and
    /// reports the error.
    fn connect(&self) {
        let mut master = self.master.lock();
        let runs = |master: &mut Option<Child>| {
            master.as_mut().is_some_and(|it| matches!(it.try_wait(), Ok(None)))
        };
        let Some(socket) = self.socket().filter(|_| !runs(&mut master)) else { return };
        let _ = std::fs::remove_file(&socket);
        let mut command = self.command("yes", &["cat"]);
        command.stdin(Stdio::piped()).stdout(Stdio::null()).stderr(Stdio::null());
        *master = command.spawn().ok();
        poll_until_blocking(CONNECT_WITHIN, POLL, || socket.exists() || !runs(&mut master));
    }
}

impl Drop for Shell {
    fn drop(&mut self) {
        if let Some(mut master) = self.master.lock().take() {
            let _ = (master.kill(), master.wait());
        }
    }
}

#[cfg(test)]
impl Shell {
    /// This machine.
    pub fn local() -> Self {
        let (host, run) = ("here".into(), shell::new_run());
        Self::new(Login { host, transport: Transport::Local, sudo: false, run }).expect("a shell")
    }
}

/// Does something for each item at the same time.
pub(crate) fn in_parallel<T: Sync, R: Send>(items: &[T], act: impl Fn(&T) -> R + Sync) -> Vec<R> {
    #[cfg(test)]
    if simulated::current().is_some() {
        return items.iter().map(act).collect();
    }
    std::thread::scope(|scope| {
        let threads: Vec<_> = items.iter().map(|item| scope.spawn(|| act(item))).collect();
        let results = threads.into_iter().map(std::thread::ScopedJoinHandle::join);
        results.map(|it| it.unwrap_or_else(|panic| std::panic::resume_unwind(panic))).collect()
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn arguments_stay_data() {
        for text in
            ["a b", "$(echo x)", "`echo x`", "it's", "\"; echo x; \"", "a\nb", "*", "\\", ""]
        {
            let reply = Shell::local().call(&["printf", "<%s>", text]).expect("a reply");
            assert_eq!(reply.0, format!("<{text}>"));
        }
    }

    #[test]
    fn an_error_names_the_host_and_the_cause() {
        assert_eq!(Shell::local().call(&["fail", "no disk"]).expect_err("fails"), "here: no disk");
    }
}
