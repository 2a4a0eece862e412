//! The error for an address that the server cannot bind.

use std::fmt;
use std::io::{self, ErrorKind};

use crate::Address;

/// A failure to listen on an address. Its message suggests a fix.
#[derive(Debug)]
pub struct ServeError {
    pub(super) address: Address,
    pub(super) error: io::Error,
}

impl fmt::Display for ServeError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let ServeError { address, error } = self;
        let name = address.name();
        match error.kind() {
            ErrorKind::AddrInUse => write!(
                f,
                "another program already listens on {address}; choose another port with --addr, \
                 or use port 0 to get a free port (--addr {name}:0)"
            ),
            ErrorKind::AddrNotAvailable => write!(
                f,
                "this machine has no address {name}; choose another address with --addr, for \
                 example --addr localhost:3000"
            ),
            ErrorKind::PermissionDenied => write!(
                f,
                "no permission to listen on {address}; ports below 1024 are reserved, so choose \
                 a higher port with --addr, or use port 0 to get a free port (--addr {name}:0)"
            ),
            _ => write!(
                f,
                "cannot listen on {address}: {error}; choose another --addr"
            ),
        }
    }
}

impl std::error::Error for ServeError {
    fn source(&self) -> Option<&(dyn std::error::Error + 'static)> {
        Some(&self.error)
    }
}
