//! The inode of a socket, told by the kernel's diagnosis of sockets (`man 7 sock_diag`).
//!
//! In: the socket's own address and its peer's. Out: its inode, 0 for a closed socket that lingers.
//! The kernel finds it at once. For a reader of `/proc/net/tcp` it goes through its whole table of
//! connections, which takes some milliseconds; a cluster opens hundreds when it starts.

use rustix::net::{
    AddressFamily, RecvFlags, SendFlags, SocketFlags, SocketType, netlink, recv, send, socket_with,
};
use std::{
    io,
    net::{IpAddr, SocketAddr},
};

/// The length of a message's header (`nlmsghdr`).
const HEADER_BYTES: usize = 16;
/// The length of a question (`inet_diag_req_v2`).
const QUESTION_BYTES: usize = 56;
/// The type of questions and answers (`SOCK_DIAG_BY_FAMILY`).
const BY_FAMILY: u16 = 20;
/// The flag of a question (`NLM_F_REQUEST`).
const REQUEST: u16 = 1;
/// The protocol TCP.
const TCP: u8 = 6;
/// The place of the inode in an answer (`idiag_inode` in `inet_diag_msg`).
const INODE_AT: usize = HEADER_BYTES + 68;

/// Asks for the inode. An error may mean that there is no such socket, or that the kernel does not
/// answer such questions.
pub(super) fn inode(own: SocketAddr, peer: SocketAddr) -> io::Result<u64> {
    let protocol = Some(netlink::SOCK_DIAG);
    let kernel =
        socket_with(AddressFamily::NETLINK, SocketType::DGRAM, SocketFlags::CLOEXEC, protocol)?;
    send(&kernel, &question(own, peer), SendFlags::empty())?;
    let mut answer = [0; 512];
    // The answer is there when the question is sent.
    recv(&kernel, &mut answer, RecvFlags::DONTWAIT)?;
    // Its length comes first, then its type.
    if u16::from_ne_bytes([answer[4], answer[5]]) != BY_FAMILY {
        return Err(io::ErrorKind::NotFound.into());
    }
    let mut inode = [0; 4];
    inode.copy_from_slice(&answer[INODE_AT..INODE_AT + 4]);
    Ok(u32::from_ne_bytes(inode).into())
}

fn question(own: SocketAddr, peer: SocketAddr) -> Vec<u8> {
    let length = (HEADER_BYTES + QUESTION_BYTES) as u32;
    let family = if own.is_ipv4() { AddressFamily::INET } else { AddressFamily::INET6 };
    let mut bytes = Vec::with_capacity(HEADER_BYTES + QUESTION_BYTES);
    bytes.extend(length.to_ne_bytes());
    bytes.extend(BY_FAMILY.to_ne_bytes());
    bytes.extend(REQUEST.to_ne_bytes());
    // Number and sender of the question.
    bytes.extend([0; 8]);
    bytes.extend([family.as_raw() as u8, TCP, 0, 0]);
    // In any state.
    bytes.extend([u8::MAX; 4]);
    bytes.extend(own.port().to_be_bytes());
    bytes.extend(peer.port().to_be_bytes());
    for ip in [own.ip(), peer.ip()] {
        match ip {
            IpAddr::V4(ip) => {
                bytes.extend(ip.octets());
                bytes.extend([0; 12]);
            }
            IpAddr::V6(ip) => bytes.extend(ip.octets()),
        }
    }
    // On any interface, with any cookie.
    bytes.extend([0; 4]);
    bytes.extend([u8::MAX; 8]);
    bytes
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::{
        fs,
        net::{Ipv4Addr, TcpListener, TcpStream},
        os::{fd::AsRawFd, unix::fs::MetadataExt},
    };

    #[test]
    #[ignore = "needs a kernel with sock_diag"]
    fn the_kernel_knows_a_socket_by_its_addresses() {
        let listener = TcpListener::bind((Ipv4Addr::LOCALHOST, 0)).expect("a listener");
        let there = listener.local_addr().expect("an address");
        let stream = TcpStream::connect(there).expect("a connection");
        let here = stream.local_addr().expect("an address");
        let descriptor = format!("/proc/self/fd/{}", stream.as_raw_fd());
        let inode = inode(here, there).expect("the kernel responds");
        assert_eq!(inode, fs::metadata(descriptor).expect("a socket").ino());
    }
}
