//! Finds the local process that listens on an address, like `lsof -i`, by reading `/proc`.
//!
//! In: addresses of this machine, and a port. Out: the process, or the reason why it is not known:
//! nobody listens, or it belongs to another user and may not be inspected. Other processes may
//! listen on the same port of other addresses. [`nemesis::RemoteHost`] asks other hosts.

use nemesis::ProcessIdentity;
use std::{
    collections::BTreeSet,
    fs,
    net::{IpAddr, Ipv4Addr, Ipv6Addr},
    thread::sleep,
    time::Duration,
};

/// The time until another look at a port that several processes hold, and the number of such looks.
const FORK_LASTS: Duration = Duration::from_millis(20);
const FORKS_AWAITED: u32 = 50;
/// The state `LISTEN` in `/proc/net/tcp`.
const LISTEN: &str = "0A";

/// A listening socket.
#[derive(Debug, Clone, PartialEq, Eq)]
struct Socket {
    address: IpAddr,
    inode: String,
    user: String,
}

/// The process that connections to a TCP port of these addresses of this machine reach, or the
/// reason why it is not known.
pub fn process(addresses: &[IpAddr], port: u16) -> Result<ProcessIdentity, String> {
    let sockets = reached(listening_sockets(port), addresses);
    if sockets.is_empty() {
        return Err(format!("nobody listens on port {port} of this machine"));
    }
    let links: BTreeSet<String> =
        sockets.iter().map(|socket| format!("socket:[{}]", socket.inode)).collect();
    let holders = || processes().filter(|pid| holds(*pid, &links)).collect::<Vec<u32>>();
    let mut owners = holders();
    // A fork holds the sockets of its parent until it begins a program of its own.
    for _ in 0..FORKS_AWAITED {
        if owners.len() < 2 {
            break;
        }
        sleep(FORK_LASTS);
        owners = holders();
    }
    match owners.as_slice() {
        [pid] => ProcessIdentity::of(*pid).ok_or_else(|| format!("process {pid} has just ended")),
        [] => {
            let user = &sockets[0].user;
            Err(format!(
                "the process that listens on port {port} belongs to user {user}, and only that user or root may look \
                 for it: run the tester as one of them"
            ))
        }
        several => Err(format!("several processes listen on port {port}: {several:?}")),
    }
}

/// The sockets that the kernel gives a connection to one of the addresses: those bound to it, or
/// else those bound to all addresses.
fn reached(sockets: Vec<Socket>, addresses: &[IpAddr]) -> Vec<Socket> {
    let (bound, others): (Vec<Socket>, Vec<Socket>) = sockets
        .into_iter()
        .partition(|socket| addresses.iter().any(|it| it.to_canonical() == socket.address));
    if !bound.is_empty() {
        return bound;
    }
    others.into_iter().filter(|socket| socket.address.is_unspecified()).collect()
}

/// The sockets that listen on a port.
fn listening_sockets(port: u16) -> Vec<Socket> {
    let tables = ["/proc/net/tcp", "/proc/net/tcp6"].map(fs::read_to_string);
    let lines = tables.iter().flatten().flat_map(|table| table.lines().skip(1));
    lines.filter_map(|line| listening(line, port)).collect()
}

fn listening(line: &str, port: u16) -> Option<Socket> {
    let fields: Vec<&str> = line.split_ascii_whitespace().collect();
    let (address, local_port) = fields.get(1)?.rsplit_once(':')?;
    let is_ours = u16::from_str_radix(local_port, 16).ok()? == port && *fields.get(3)? == LISTEN;
    if !is_ours {
        return None;
    }
    Some(Socket {
        address: parsed(address)?,
        inode: (*fields.get(9)?).to_owned(),
        user: (*fields.get(7)?).to_owned(),
    })
}

/// An address as the kernel prints it: words of 32 bits in hexadecimal, each in the byte order of
/// the machine.
fn parsed(address: &str) -> Option<IpAddr> {
    let word = |at: usize| {
        let word = u32::from_str_radix(address.get(at * 8..at * 8 + 8)?, 16).ok()?;
        Some(word.to_ne_bytes())
    };
    match address.len() {
        8 => Some(IpAddr::V4(Ipv4Addr::from(word(0)?))),
        32 => {
            let words = [word(0)?, word(1)?, word(2)?, word(3)?];
            let mut bytes = [0; 16];
            bytes.copy_from_slice(&words.concat());
            Some(IpAddr::V6(Ipv6Addr::from(bytes)).to_canonical())
        }
        _ => None,
    }
}

fn processes() -> impl Iterator<Item = u32> {
    let entries = fs::read_dir("/proc").into_iter().flatten().flatten();
    entries.filter_map(|entry| entry.file_name().to_str()?.parse().ok())
}

fn holds(pid: u32, links: &BTreeSet<String>) -> bool {
    let files = fs::read_dir(format!("/proc/{pid}/fd")).into_iter().flatten().flatten();
    files
        .filter_map(|file| fs::read_link(file.path()).ok())
        .any(|link| link.to_str().is_some_and(|link| links.contains(link)))
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::{
        net::{Ipv4Addr, TcpListener},
        process::{Command, Stdio},
    };

    const LOOPBACK: IpAddr = IpAddr::V4(Ipv4Addr::LOCALHOST);

    #[test]
    fn this_process_is_found_by_the_port_it_listens_on() {
        for address in ["127.0.0.1:0", "[::1]:0"] {
            // A machine without IPv6 has only the first address.
            let Ok(listener) = TcpListener::bind(address) else { continue };
            let port = listener.local_addr().expect("bound").port();
            let ip = listener.local_addr().expect("bound").ip();
            assert_eq!(process(&[ip], port).map(|it| it.pid), Ok(std::process::id()));
        }
        // The port is below the automatically assigned ones, so no other test has it.
        assert!(process(&[LOOPBACK], 1).expect_err("nobody").contains("nobody listens"));
    }

    #[test]
    fn a_line_of_the_table_is_read() {
        let line = "   0: 0100007F:4EC0 00000000:0000 0A 00000000:00000000 00:00000000 00000000  1000        0 12345 1 0";
        let socket = Socket { address: LOOPBACK, inode: "12345".into(), user: "1000".into() };
        if cfg!(target_endian = "little") {
            assert_eq!(listening(line, 20160), Some(socket));
        }
        assert_eq!(listening(line, 20161), None);
        assert_eq!(listening(&line.replace(" 0A ", " 01 "), 20160), None);
    }

    #[test]
    fn another_process_at_another_address_with_the_same_port_is_not_it() {
        // All of 127.0.0.0/8 is this machine's.
        let (ours, theirs) = (LOOPBACK, IpAddr::V4(Ipv4Addr::new(127, 0, 0, 2)));
        let listener = TcpListener::bind((ours, 0)).expect("bound");
        let port = listener.local_addr().expect("bound").port();
        let Ok(other) = TcpListener::bind((theirs, port)) else { return };
        // The other socket becomes a child's: its standard input.
        let input = Stdio::from(std::os::fd::OwnedFd::from(other));
        let child = Command::new("sleep").arg("600").stdin(input).spawn();
        let mut child = child.expect("sleep starts");
        let found = [ours, theirs].map(|at| process(&[at], port).map(|it| it.pid));
        let _ = child.kill();
        let _ = child.wait();
        assert_eq!(found[1], Ok(child.id()));
        assert_eq!(found[0], Ok(std::process::id()));
    }

    #[test]
    fn a_socket_bound_to_all_addresses_is_reached_where_no_other_is_bound() {
        let socket = |address: &str| Socket {
            address: address.parse().expect("an address"),
            inode: address.into(),
            user: "0".into(),
        };
        let all = || vec![socket("0.0.0.0"), socket("127.0.0.1"), socket("10.0.0.7")];
        let at = |address: &str| [address.parse().expect("an address")];
        assert_eq!(reached(all(), &at("127.0.0.1")), [socket("127.0.0.1")]);
        assert_eq!(reached(all(), &at("::ffff:10.0.0.7")), [socket("10.0.0.7")]);
        assert_eq!(reached(all(), &at("10.0.0.8")), [socket("0.0.0.0")]);
        assert_eq!(reached(vec![socket("10.0.0.7")], &at("10.0.0.8")), []);
    }
}
