//! Finds the local process that listens on an address, like `lsof -i`, by reading `/proc`.
//!
//! In: addresses of this machine, and a port. Out: the process, or the reason why it is not known:
//! nobody listens, or it belongs to another user and may not be inspected. Other processes may
//! listen on the same port of other addresses.

use crate::process::ProcessIdentity;
use procfs::net::{self, TcpNetEntry, TcpState};
use std::{collections::BTreeSet, fs, net::IpAddr, thread::sleep, time::Duration};

/// The time until another look at a port that several processes hold, and the number of such looks.
const FORK_LASTS: Duration = Duration::from_millis(20);
const FORKS_AWAITED: u32 = 50;

/// A listening socket.
#[derive(Debug, Clone, PartialEq, Eq)]
struct Socket {
    address: IpAddr,
    inode: u64,
    user: u32,
}

/// The process that connections to a TCP port of these addresses of this machine reach, or the
/// reason why it is not known.
pub fn process(addresses: &[IpAddr], port: u16) -> Result<ProcessIdentity, String> {
    let sockets = reached(listening_sockets(port), addresses);
    if sockets.is_empty() {
        return Err(format!("no process listens on port {port} of this machine"));
    }
    let inodes: BTreeSet<u64> = sockets.iter().map(|socket| socket.inode).collect();
    let holds = |pid: &u32| socket_inodes(*pid).any(|inode| inodes.contains(&inode));
    let holders = || processes().filter(holds).collect::<Vec<u32>>();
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
        [pid] => ProcessIdentity::of(*pid).ok_or_else(|| format!("process {pid} has just exited")),
        [] => {
            let user = sockets[0].user;
            Err(format!(
                "the process that listens on port {port} belongs to user {user}, and only that \
                 user or root can inspect it: run the tester as one of them"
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
    let entries = [net::tcp(), net::tcp6()].into_iter().flatten().flatten();
    entries.filter_map(|entry| listening(&entry, port)).collect()
}

fn listening(entry: &TcpNetEntry, port: u16) -> Option<Socket> {
    (entry.local_address.port() == port && entry.state == TcpState::Listen).then(|| Socket {
        address: entry.local_address.ip().to_canonical(),
        inode: entry.inode,
        user: entry.uid,
    })
}

fn processes() -> impl Iterator<Item = u32> {
    let all = procfs::process::all_processes().into_iter().flatten().flatten();
    all.map(|process| process.pid.cast_unsigned())
}

/// The inodes of a process's sockets. The proxy calls this for every new connection, so it makes
/// one system call per descriptor, where `procfs` makes four.
pub(crate) fn socket_inodes(pid: u32) -> impl Iterator<Item = u64> {
    let descriptors = fs::read_dir(format!("/proc/{pid}/fd")).into_iter().flatten().flatten();
    descriptors.filter_map(|descriptor| {
        let target = fs::read_link(descriptor.path()).ok()?;
        target.to_str()?.strip_prefix("socket:[")?.strip_suffix(']')?.parse().ok()
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::{
        net::{Ipv4Addr, TcpListener, TcpStream},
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
        assert!(process(&[LOOPBACK], 1).expect_err("nobody").contains("no process listens"));
    }

    #[test]
    fn a_connection_is_no_listener() {
        let listener = TcpListener::bind((LOOPBACK, 0)).expect("bound");
        let address = listener.local_addr().expect("bound");
        let _connection = (TcpStream::connect(address).expect("connected"), listener.accept());
        let found = reached(listening_sockets(address.port()), &[LOOPBACK]);
        let users: Vec<u32> = found.iter().map(|socket| socket.user).collect();
        assert_eq!(users, [nix::unistd::geteuid().as_raw()]);
    }

    #[test]
    fn another_process_at_another_address_with_the_same_port_is_not_it() {
        // All of 127.0.0.0/8 is this machine's.
        let (ours, theirs) = (LOOPBACK, IpAddr::V4(Ipv4Addr::new(127, 0, 0, 2)));
        let both = (0..100).find_map(|_| {
            let listener = TcpListener::bind((ours, 0)).expect("bound");
            let port = listener.local_addr().expect("bound").port();
            Some((listener, TcpListener::bind((theirs, port)).ok()?, port))
        });
        let (_listener, other, port) = both.expect("a port that is free on both addresses");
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
            inode: 0,
            user: 0,
        };
        let all = || vec![socket("0.0.0.0"), socket("127.0.0.1"), socket("10.0.0.7")];
        let at = |address: &str| [address.parse().expect("an address")];
        assert_eq!(reached(all(), &at("127.0.0.1")), [socket("127.0.0.1")]);
        assert_eq!(reached(all(), &at("::ffff:10.0.0.7")), [socket("10.0.0.7")]);
        assert_eq!(reached(all(), &at("10.0.0.8")), [socket("0.0.0.0")]);
        assert_eq!(reached(vec![socket("10.0.0.7")], &at("10.0.0.8")), []);
    }
}
