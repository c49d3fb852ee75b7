//! Processes with network namespaces of their own, which privileges allow: as if each ran on a
//! machine of its own, and all machines were connected by a switch.
//!
//! In: the processes, by number, and the condition of each way between them. Out: the address and
//! the namespace of each process, and the counts of each way.
//!
//! The switch is one more namespace, with a bridge. A pair of interfaces (veth) leads from there to
//! each process, and one pair to the tester's own namespace, for clients and observation.
//! Conditions are rules of nftables on the bridge, between the ports of two processes. So they
//! break connections that are open, hold for processes that are started later, and never concern a
//! client. They change in one transaction. ARP passes, as if a router were between the machines:
//! otherwise the system would soon tell a sender that the other machine is not there.
//!
//! **Nothing is left behind.** A namespace exists as long as a process in it or a descriptor of it.
//! All descriptors are the tester's; `ip netns` would leave mounts. Interfaces and rules end with
//! their namespace. A process that is started again enters the same namespace, as a machine keeps
//! its cable.

use super::{
    ProcessNumber, is_pd, member_of,
    way::{Condition, Counts},
};
use crate::UnderTestError;
use nix::sched::{CloneFlags, setns, unshare};
use parking_lot::Mutex;
use plan::config::{Config, NetworkMode};
use std::{
    collections::BTreeMap,
    fmt::Write as _,
    fs::File,
    io::{self, Write as _},
    net::Ipv4Addr,
    os::fd::AsRawFd,
    process::{Command, Stdio},
    sync::Arc,
};

/// The first half of the addresses' range. RFC 2544 sets 198.18.0.0/15 aside for tests; some
/// proxies for web pages use its lower half.
const RANGE: [u8; 2] = [198, 19];
/// The table of all rules, and the chain that every message passes from port to port.
const TABLE: &str = "add table bridge faults\n\
                     add chain bridge faults ways { type filter hook forward priority 0; }\n\
                     flush chain bridge faults ways\n";

/// A way from one process to another.
type Pair = (ProcessNumber, ProcessNumber);

/// A network namespace.
#[derive(Debug)]
pub struct Namespace(File);

impl Namespace {
    /// The namespace of this thread.
    fn current() -> io::Result<Self> {
        File::open("/proc/thread-self/ns/net").map(Self)
    }

    fn new() -> io::Result<Self> {
        let enter_new = || {
            unshare(CloneFlags::CLONE_NEWNET)
                .map_err(|error| io::Error::other(format!("it needs root ({error})")))?;
            Self::current()
        };
        // Only that thread enters it.
        let panicked = |_| Err(io::Error::other("a thread panicked"));
        std::thread::scope(|scope| scope.spawn(enter_new).join().unwrap_or_else(panicked))
    }

    /// A path that leads there while this exists.
    fn path(&self) -> String {
        format!("/proc/{}/fd/{}", std::process::id(), self.0.as_raw_fd())
    }

    /// Starts a process there. This thread is there meanwhile.
    pub fn spawn(&self, command: &mut Command) -> io::Result<std::process::Child> {
        let home = Self::current()?;
        setns(&self.0, CloneFlags::CLONE_NEWNET)?;
        let started = command.spawn();
        setns(&home.0, CloneFlags::CLONE_NEWNET)?;
        started
    }

    /// Has `ip` or `nft` carry out commands there. Returns their output.
    fn run(&self, program: &str, commands: &str) -> io::Result<String> {
        let (from_stdin, package) =
            if program == "ip" { ("-batch", "iproute2") } else { ("-f", "nftables") };
        let mut command = Command::new(program);
        command.args([from_stdin, "-"]).stdin(Stdio::piped());
        command.stdout(Stdio::piped()).stderr(Stdio::piped());
        let mut child = self.spawn(&mut command).map_err(|error| match error.kind() {
            io::ErrorKind::NotFound => {
                io::Error::other(format!("{program} was not found; install {package}"))
            }
            _ => error,
        })?;
        if let Some(mut stdin) = child.stdin.take() {
            // A program that does not read all of it says why.
            let _ = stdin.write_all(commands.as_bytes());
        }
        let output = child.wait_with_output()?;
        if output.status.success() {
            return Ok(String::from_utf8_lossy(&output.stdout).into_owned());
        }
        let said = String::from_utf8_lossy(&output.stderr);
        let first = said.lines().next().unwrap_or("no output");
        Err(io::Error::other(format!("{program} failed: {first}")))
    }
}

/// The namespace that connects all others.
#[derive(Debug)]
pub(super) struct Switch {
    inside: Namespace,
    /// The third part of all addresses.
    subnet: u8,
    processes: Mutex<BTreeMap<ProcessNumber, Arc<Namespace>>>,
}

impl Switch {
    /// Makes a switch, and connects the tester with it. The name of the tester's interface tells
    /// clusters on the same machine apart.
    pub(super) fn new() -> io::Result<Self> {
        let (home, inside) = (Namespace::current()?, Namespace::new()?);
        inside.run("ip", "link add switch type bridge\nlink set switch up\n")?;
        inside.run("nft", TABLE)?;
        for subnet in 0..=u8::MAX {
            let (name, path) = (format!("jepsen-tikv-{subnet}"), home.path());
            let pair = format!("link add tester type veth peer name {name} netns {path}\n");
            match inside.run("ip", &(pair + "link set tester master switch up\n")) {
                Err(error) if error.to_string().contains("File exists") => {}
                Err(error) => return Err(error),
                Ok(_) => {
                    let [a, b] = RANGE;
                    let address = format!("addr add {a}.{b}.{subnet}.1/24 dev {name}\n");
                    home.run("ip", &format!("{address}link set {name} up\n"))?;
                    return Ok(Self { inside, subnet, processes: Mutex::default() });
                }
            }
        }
        Err(io::Error::other("all 256 subnets are in use"))
    }

    /// Gives a process a namespace, unless it has one. Returns its address there.
    pub(super) fn connect(&self, number: ProcessNumber) -> io::Result<Ipv4Addr> {
        // There are a hundred stores at most.
        let host = if is_pd(number) { 10 + member_of(number) } else { 100 + number };
        let address = Ipv4Addr::new(RANGE[0], RANGE[1], self.subnet, host as u8);
        let mut processes = self.processes.lock();
        if processes.contains_key(&number) {
            return Ok(address);
        }
        let namespace = Namespace::new()?;
        let (name, path) = (port(number), namespace.path());
        let pair = format!("link add {name} type veth peer name eth0 netns {path}\n");
        self.inside.run("ip", &format!("{pair}link set {name} master switch up\n"))?;
        // Without the limit a rule would meet many segments as one.
        let own = format!("addr add {address}/24 dev eth0\nlink set eth0 gso_max_segs 1 up\n");
        namespace.run("ip", &format!("link set lo up\n{own}"))?;
        processes.insert(number, Arc::new(namespace));
        Ok(address)
    }

    pub(super) fn namespace(&self, number: ProcessNumber) -> Option<Arc<Namespace>> {
        self.processes.lock().get(&number).cloned()
    }

    pub(super) fn processes(&self) -> Vec<ProcessNumber> {
        self.processes.lock().keys().copied().collect()
    }

    /// Sets the conditions of all ways in the same instant. Counters go on.
    pub(super) fn set(&self, ways: &BTreeMap<Pair, Condition>) -> io::Result<()> {
        let mut rules = TABLE.to_owned();
        for ((from, to), condition) in ways {
            let way = format!("iifname \"{}\" oifname \"{}\"", port(*from), port(*to));
            let mut rule = |which: &str, count: &str, then: &str| {
                let counter = format!("{count}_{from}_{to}");
                // Writing to a string cannot fail.
                let _ = writeln!(
                    rules,
                    "add counter bridge faults {counter}\n\
                     add rule bridge faults ways {way} meta protocol ip {which} \
                     counter name {counter} {then}"
                );
            };
            if condition.cut {
                rule("", "held", "drop");
                continue;
            }
            if condition.lost_per_mille > 0 {
                rule("", "pieces", "");
                let chance = format!("numgen random mod 1000 < {}", condition.lost_per_mille);
                rule(&chance, "lost", "drop");
            }
            if let Some(rate) = condition.bytes_per_s {
                rule(&format!("limit rate over {rate} bytes/second"), "slowed", "drop");
            }
        }
        self.inside.run("nft", &rules).map(drop)
    }

    /// The counts of the ways that ever had a condition.
    pub(super) fn counts(&self) -> io::Result<BTreeMap<Pair, Counts>> {
        let listed = self.inside.run("nft", "list counters table bridge faults\n")?;
        Ok(parse_counters(&listed))
    }
}

/// The name of the switch's interface that leads to a process.
fn port(number: ProcessNumber) -> String {
    format!("host-{number}")
}

/// Reads `counter held_1_2 { packets 3 bytes 180 }` as nft prints it.
fn parse_counters(listed: &str) -> BTreeMap<Pair, Counts> {
    let words: Vec<&str> = listed.split_ascii_whitespace().collect();
    let mut all: BTreeMap<Pair, Counts> = BTreeMap::new();
    for words in words.windows(7) {
        let ["counter", name, "{", "packets", packets, "bytes", bytes] = words else { continue };
        let mut parts = name.split('_');
        let count = parts.next();
        let mut number = || parts.next()?.parse().ok();
        let Some(pair) = number().zip(number()) else { continue };
        let (packets, bytes) = (packets.parse().unwrap_or(0), bytes.parse().unwrap_or(0));
        let counts = all.entry(pair).or_default();
        match count {
            Some("held") => counts.held_bytes = bytes,
            Some("pieces") => counts.pieces = packets,
            Some("lost") => counts.lost = packets,
            Some("slowed") => counts.slowed_bytes = bytes,
            _ => {}
        }
    }
    all
}

/// Refuses a configuration with namespaces where they cannot be made, connected or disturbed.
pub fn refuse_without_namespaces(config: &Config) -> Result<(), UnderTestError> {
    if config.cluster.network != NetworkMode::Namespaces {
        return Ok(());
    }
    why_no_namespaces().map_or(Ok(()), |why| {
        Err(UnderTestError::MissingPrerequisite(format!(
            "--network namespaces cannot be used here: {why}; --network proxy needs no privileges"
        )))
    })
}

/// The reason if namespaces cannot be made, connected or disturbed here.
pub fn why_no_namespaces() -> Option<String> {
    let worst = Condition { lost_per_mille: 1, bytes_per_s: Some(1), ..Condition::default() };
    let tried = Switch::new().and_then(|switch| switch.set(&BTreeMap::from([((1, 2), worst)])));
    tried.err().map(|error| error.to_string())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn counters_are_read_as_nft_prints_them() {
        let listed = "table bridge faults {\n\tcounter held_1_0 {\n\t\tpackets 3 bytes 180\n\t}\n\
                      \tcounter lost_1_0 {\n\t\tpackets 7 bytes 9\n\t}\n}\n";
        let counts = Counts { held_bytes: 180, lost: 7, ..Counts::default() };
        assert_eq!(parse_counters(listed), BTreeMap::from([((1, 0), counts)]));
    }
}
