//! Asks the kernel about one end of a TCP connection on the loopback interface, whichever process owns that end.
//!
//! The result says whether data is still in transit or unread, and which user owns the socket.

use std::net::Ipv4Addr;
use std::os::fd::AsRawFd;

use nix::errno::Errno;
use nix::sys::socket::{
    AddressFamily, MsgFlags, SockFlag, SockProtocol, SockType, recv, send, socket,
};

const AF_INET: u8 = 2;
const IPPROTO_TCP: u8 = 6;
const NLM_F_REQUEST: u16 = 1;
const SOCK_DIAG_BY_FAMILY: u16 = 20;
/// The length of `struct nlmsghdr` and `struct inet_diag_req_v2`.
const REQUEST_LENGTH: u32 = 72;
/// The offset of `idiag_rqueue` in the reply. `idiag_wqueue`, `idiag_uid` and `idiag_inode` follow it.
const QUEUES: usize = 72;

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(super) struct Entry {
    /// The bytes that have arrived, and that its process has not read.
    pub(super) unread: u32,
    /// The bytes that its process has written, and that the other end has not acknowledged.
    pub(super) unacknowledged: u32,
    /// The id of the user who owns the socket, or `None` once the socket is closed.
    pub(super) user: Option<u32>,
}

impl Entry {
    /// Looks up the end at `port` of the connection to `other_port`. Returns `None` if that end is gone.
    pub(super) fn of(port: u16, other_port: u16) -> Option<Entry> {
        ask_kernel(port, other_port).unwrap_or_else(|_| read_proc(port, other_port))
    }

    fn new([unread, unacknowledged, user, inode]: [u32; 4]) -> Entry {
        Entry {
            unread,
            unacknowledged,
            user: (inode != 0).then_some(user),
        }
    }
}

/// Asks the kernel through netlink; see sock_diag(7). A kernel without sock_diag gives the same error as for a connection that is gone.
fn ask_kernel(port: u16, other_port: u16) -> nix::Result<Option<Entry>> {
    let address = [Ipv4Addr::LOCALHOST.octets(), [0; 4], [0; 4], [0; 4]].concat();
    let request = [
        &REQUEST_LENGTH.to_ne_bytes()[..],
        &SOCK_DIAG_BY_FAMILY.to_ne_bytes(),
        &NLM_F_REQUEST.to_ne_bytes(),
        // The sequence number and the port id of the netlink header.
        &[0; 8],
        &[AF_INET, IPPROTO_TCP, 0, 0],
        &[0xff; 4], // In any state.
        &port.to_be_bytes(),
        &other_port.to_be_bytes(),
        &address,
        &address,
        &[0; 4],    // On any interface.
        &[0xff; 8], // With any cookie.
    ];
    let (flags, protocol) = (SockFlag::SOCK_CLOEXEC, SockProtocol::NetlinkSockDiag);
    let kernel = socket(AddressFamily::Netlink, SockType::Datagram, flags, protocol)?;
    send(kernel.as_raw_fd(), &request.concat(), MsgFlags::empty())?;
    let mut reply = [0; QUEUES + 16];
    recv(kernel.as_raw_fd(), &mut reply, MsgFlags::MSG_DONTWAIT)?;
    // Bytes 4 and 5 are the type of the netlink message, and bytes 22 and 23 are the remote port of the socket.
    if reply[4..6] != SOCK_DIAG_BY_FAMILY.to_ne_bytes() {
        return Err(Errno::ENOENT);
    }
    // Without such a connection, the kernel describes a socket that listens on the port.
    let is_connection = reply[22..24] == other_port.to_be_bytes();
    let words = reply[QUEUES..].as_chunks().0;
    Ok(is_connection.then(|| Entry::new([0, 1, 2, 3].map(|it| u32::from_ne_bytes(words[it])))))
}

/// The fallback that reads `/proc/net`. It is far slower, because it lists all connections of the machine.
fn read_proc(port: u16, other_port: u16) -> Option<Entry> {
    let host = u32::from_ne_bytes(Ipv4Addr::LOCALHOST.octets());
    let [own, other] = [port, other_port].map(|it| format!("{host:08X}:{it:04X}"));
    let tables = ["tcp", "tcp6"].into_iter();
    let mut tables =
        tables.filter_map(|it| std::fs::read_to_string(format!("/proc/net/{it}")).ok());
    tables.find_map(|table| {
        let mut rows = table
            .lines()
            .map(|it| Vec::from_iter(it.split_whitespace()));
        // The columns are the local address (1), the remote address (2), the two queues (4), the user (7) and the inode (9).
        let row =
            rows.find(|it| it.len() > 9 && it[1].ends_with(&own) && it[2].ends_with(&other))?;
        let (unacknowledged, unread) = row[4].split_once(':')?;
        let [unread, unacknowledged] =
            [unread, unacknowledged].map(|it| u32::from_str_radix(it, 16).ok());
        let inode = u32::from(row[9] != "0");
        Some(Entry::new([
            unread?,
            unacknowledged?,
            row[7].parse().ok()?,
            inode,
        ]))
    })
}

#[cfg(test)]
mod tests {
    use std::io::Write;
    use std::net::{TcpListener, TcpStream};

    use super::*;

    #[test]
    fn only_an_open_end_has_a_user() {
        let listener = TcpListener::bind((Ipv4Addr::LOCALHOST, 0)).unwrap();
        let client = TcpStream::connect(listener.local_addr().unwrap()).unwrap();
        let (mut server, address) = listener.accept().unwrap();
        server.write_all(b"abc").unwrap();
        client.peek(&mut [0]).unwrap();
        let ports = (address.port(), listener.local_addr().unwrap().port());
        let expected = Entry {
            unread: 3,
            unacknowledged: 0,
            user: Some(nix::unistd::geteuid().as_raw()),
        };
        assert_eq!(Entry::of(ports.0, ports.1), Some(expected));
        assert_eq!(read_proc(ports.0, ports.1), Some(expected));
        assert_eq!(Entry::of(ports.1, 1), None);
        assert_eq!(Entry::new([0; 4]).user, None);
    }
}
