//! Reserves a port, so that the port stays free while its program is not listening, such as between two starts.

use std::net::{Ipv4Addr, TcpListener};
use std::ops::Range;
use std::os::linux::net::SocketAddrExt;
use std::os::unix::net::{SocketAddr, UnixDatagram};

use crate::error::{Error, Result};

/// The ports to choose from. They are below Linux's ephemeral ports, which any connection or listener on the machine can take at any
/// time.
const PORTS: Range<u16> = 10_000..30_000;
/// The distance between two reserved ports, because a program may also use the ports that follow its own port.
const SPACING: usize = 10;

pub(crate) struct ReservedPort {
    pub(crate) number: u16,
    /// A socket whose abstract name keeps other tests from using the port. Binding the port itself would also lock the program out.
    _lock: UnixDatagram,
}

impl ReservedPort {
    pub(crate) fn new() -> Result<ReservedPort> {
        let reserved = PORTS.step_by(SPACING).find_map(ReservedPort::of);
        reserved.ok_or_else(|| {
            Error::new(format!(
                "cannot reserve a port from {} to {} for $PORT; try fewer `--threads`",
                PORTS.start, PORTS.end
            ))
        })
    }

    /// Reserves this port. Returns `None` if another test has reserved it, or if some program is using it.
    fn of(number: u16) -> Option<ReservedPort> {
        let name = SocketAddr::from_abstract_name(format!("fencepost-port-{number}")).ok()?;
        let lock = UnixDatagram::bind_addr(&name).ok()?;
        TcpListener::bind((Ipv4Addr::LOCALHOST, number)).ok()?;
        Some(ReservedPort {
            number,
            _lock: lock,
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_port_is_reserved_once_and_is_not_ephemeral() {
        let [first, second] = [(); 2].map(|()| ReservedPort::new().unwrap());
        assert_ne!(first.number, second.number);
        assert!(ReservedPort::of(first.number).is_none());
        assert!(first.number.max(second.number) < 32_768);
    }

    #[test]
    fn a_port_in_use_is_not_reserved() {
        let listener = TcpListener::bind((Ipv4Addr::LOCALHOST, 0)).unwrap();
        assert!(ReservedPort::of(listener.local_addr().unwrap().port()).is_none());
    }
}
