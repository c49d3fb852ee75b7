//! Reserves a process's port while the process is dead.
//!
//! A killed store has to come back on its old port. Meanwhile the system could give that port to
//! another process, for a connection or for listening on any port. So the tester binds the port for
//! as long as the cluster lives, without listening. Linux lets the store bind and listen beside
//! that, since both set `SO_REUSEADDR` (tokio, Go and gRPC set it when they listen). Ports that the
//! system chooses never are such ports. A process that asks for this very port still gets it.
//!
//! In: an address, port 0 = pick one. Out: the address, and the guard that holds it.

use std::{
    io,
    net::{SocketAddr, TcpListener},
    thread::sleep,
    time::Duration,
};
use tokio::net::TcpSocket;

/// The longest wait for a former listener of the same port to be gone, in steps of `LISTEN_AGAIN`.
const LISTEN_TRIES: u32 = 200;
const LISTEN_AGAIN: Duration = Duration::from_millis(10);

/// Holds a port until it is dropped.
#[derive(Debug)]
pub struct HeldPort(#[expect(dead_code, reason = "it holds the port by being there")] TcpSocket);

/// Holds an address's port. A taken port cannot be held; the process that should serve there will
/// report that.
pub fn held(addr: SocketAddr) -> (SocketAddr, Option<HeldPort>) {
    let hold = || -> io::Result<(SocketAddr, HeldPort)> {
        let socket = if addr.is_ipv4() { TcpSocket::new_v4()? } else { TcpSocket::new_v6()? };
        socket.set_reuseaddr(true)?;
        socket.bind(addr)?;
        Ok((socket.local_addr()?, HeldPort(socket)))
    };
    match hold() {
        Ok((addr, port)) => (addr, Some(port)),
        Err(_) => (addr, None),
    }
}

/// Listens at a held address. A former listener of this process can outlive its end for a moment:
/// in a task that was aborted and not yet dropped, or in a child between its fork and its exec. So
/// a taken address is tried again for two seconds.
pub fn listen(addr: SocketAddr) -> io::Result<TcpListener> {
    let mut tries = 0;
    loop {
        match TcpListener::bind(addr) {
            Err(error) if error.kind() == io::ErrorKind::AddrInUse && tries < LISTEN_TRIES => {
                tries += 1;
                sleep(LISTEN_AGAIN);
            }
            bound => return bound,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::net::{Ipv4Addr, TcpStream};

    #[test]
    fn a_former_listener_may_outlive_its_end_for_a_moment() {
        let (addr, _port) = held((Ipv4Addr::LOCALHOST, 0).into());
        let former = listen(addr).expect("it is free");
        let copy = former.try_clone().expect("a copy, as a forked child has it");
        drop(former);
        assert!(TcpListener::bind(addr).is_err(), "the copy still listens");
        #[expect(clippy::disallowed_methods, reason = "real ports are not simulated")]
        let end = std::thread::spawn(move || {
            sleep(LISTEN_AGAIN * 5);
            drop(copy);
        });
        let owner = listen(addr).expect("the copy ends in time");
        end.join().expect("no panic");
        assert_eq!(owner.local_addr().expect("an address"), addr);
    }

    #[test]
    fn its_owner_listens_again_and_again_and_nobody_gets_it_by_chance() {
        let (addr, port) = held((Ipv4Addr::LOCALHOST, 0).into());
        assert!(port.is_some() && addr.port() != 0);
        for _ in 0..3 {
            let owner = listen(addr).expect("its owner may");
            assert!(TcpListener::bind(addr).is_err(), "nobody else while it listens");
            let stream = TcpStream::connect(addr).expect("it is the owner that answers");
            drop((owner.accept().expect("a connection"), stream));
        }
        // A socket without `SO_REUSEADDR` stands for one whose port the system chooses.
        let other = TcpSocket::new_v4().expect("a socket");
        assert!(other.bind(addr).is_err(), "it is taken while its owner is dead");
    }
}
