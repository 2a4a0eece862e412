//! Handles the intercepted system calls for sockets: it checks where a program connects to, and makes timeouts use virtual time.
//!
//! A program under test may connect only to the ports that it is given. The tracer stops a thread (the *tracee*) at each call, and
//! returns an `Action`: let the call run, return a result without running it, or replace it with another call.
//!
//! A `connect` takes three steps. `on_connect` replaces it with a `setsockopt`. When that call returns, `check_connect` checks the
//! address. If the address is allowed, the thread repeats the `connect`, and `on_connect` now lets it run.

use std::net::{IpAddr, SocketAddr};
use std::os::unix::fs::{FileTypeExt, MetadataExt};

use nix::libc;

use super::state::State;
use super::tracee::{Action, Call, Format, Outcome, Tracee, int};
use crate::timed_socket_word;

impl State {
    /// Makes the thread set `TCP_NODELAY` before it connects, because Nagle's algorithm waits in real time. Setting that option
    /// succeeds only for TCP, which also tells `check_connect` the kind of the socket.
    pub(super) fn on_connect(&mut self, tracee: Tracee, call: Call) -> Outcome<Action> {
        let [socket, address, ..] = call.arguments;
        if self.thread(tracee).checked.take() == Some(call)
            || destination(tracee, address)?.is_none()
        {
            return Ok(Action::Run);
        }
        let [level, option] =
            [libc::IPPROTO_TCP, libc::TCP_NODELAY].map(|it| it.cast_unsigned().into());
        // The address serves as the option's value: it starts with its family, which is not zero.
        Ok(Action::Replace(Call {
            number: libc::SYS_setsockopt,
            arguments: [socket, level, option, address, 4, 0],
        }))
    }

    /// Returns the error for a `connect` to an address that is not allowed. `None` means that the thread must repeat the `connect`.
    pub(super) fn check_connect(
        &mut self,
        tracee: Tracee,
        call: Call,
        is_tcp: bool,
    ) -> Outcome<Option<i64>> {
        if is_tcp
            && let Some(address) = destination(tracee, call.arguments[1])?
            && !self.clock.admits(address)?
        {
            return Ok(Some((-libc::ECONNREFUSED).into()));
        }
        self.thread(tracee).checked = Some(call);
        Ok(None)
    }

    /// Handles `setsockopt` and `getsockopt` for the timeouts of a socket. The tracer keeps a timeout for receiving itself, and does
    /// not pass it to the kernel. For both directions, the clock's shared file records which descriptors have a timeout.
    pub(super) fn on_socket_option(&mut self, tracee: Tracee, call: Call) -> Outcome<Action> {
        let [descriptor, level, option, value, ..] = call.arguments;
        if int(level) != libc::SOL_SOCKET
            || ![libc::SO_RCVTIMEO, libc::SO_SNDTIMEO].contains(&int(option))
        {
            return Ok(Action::Run);
        }
        let Some(socket) = tracee
            .file(descriptor)
            .filter(|it| it.file_type().is_socket())
        else {
            return Ok(Action::Run);
        };
        let is_sending = int(option) == libc::SO_SNDTIMEO;
        if call.number == libc::SYS_setsockopt {
            let duration = tracee.read_time(value, Format::Timeval)?;
            let inode = if duration > 0 { socket.ino() } else { 0 };
            self.clock
                .write(timed_socket_word(descriptor, is_sending), inode)?;
            if !is_sending {
                self.receive_timeouts.insert(socket.ino(), duration);
                return Ok(Action::Answer(0));
            }
        } else if !is_sending && let Some(duration) = self.receive_timeouts.get(&socket.ino()) {
            tracee.write_time(value, Format::Timeval, *duration)?;
            return Ok(Action::Answer(0));
        }
        Ok(Action::Run)
    }
}

/// Reads the `sockaddr` at `address` in the thread's memory. Returns `None` unless it is an IPv4 or IPv6 address.
fn destination(tracee: Tracee, address: u64) -> Outcome<Option<SocketAddr>> {
    let (mut head, mut v4, mut v6) = ([[0; 2]; 2], [0; 4], [0; 16]);
    tracee.read(address, head.as_flattened_mut())?;
    let [family, port] = head;
    // The offsets are those of the host's address in `sockaddr_in` and `sockaddr_in6`.
    let host = match u16::from_ne_bytes(family).into() {
        libc::AF_INET => tracee.read(address + 4, &mut v4).map(|()| IpAddr::from(v4)),
        libc::AF_INET6 => tracee.read(address + 8, &mut v6).map(|()| IpAddr::from(v6)),
        _ => return Ok(None),
    };
    Ok(Some(SocketAddr::new(host?, u16::from_be_bytes(port))))
}
