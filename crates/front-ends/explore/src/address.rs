//! Parses and resolves the address on which the server of `explore` listens.

use std::fmt;
use std::net::{SocketAddr, ToSocketAddrs};
use std::str::FromStr;

use fencepost_document::collections::OrderBy;

/// A listen address, such as `127.0.0.1:3000` or `localhost:3000`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Address {
    /// The host name or IP address, as the user wrote it.
    name: String,
    port: u16,
    /// The socket addresses that the name resolves to, with IPv4 addresses first.
    pub(super) resolved: Vec<SocketAddr>,
}

impl FromStr for Address {
    type Err = String;

    fn from_str(text: &str) -> Result<Address, String> {
        let (name, port) = text
            .rsplit_once(':')
            .ok_or("the port is missing; write NAME:PORT, as in localhost:3000")?;
        let port = port
            .parse()
            .map_err(|_| "the port must be a number from 0 to 65535")?;
        let resolved = text
            .to_socket_addrs()
            .map_err(|_| "the host name cannot be resolved")?;
        let mut resolved: Vec<_> = resolved.collect();
        // Prefer IPv4 for shorter URLs; browsers and `curl` try both.
        resolved.order_by(SocketAddr::is_ipv6);
        Ok(Address {
            name: name.to_string(),
            port,
            resolved,
        })
    }
}

impl Address {
    pub(super) fn name(&self) -> &str {
        &self.name
    }
}

impl From<SocketAddr> for Address {
    fn from(place: SocketAddr) -> Address {
        let text = place.to_string();
        let name = text.rsplit_once(':').map_or("", |(name, _)| name);
        Address {
            name: name.to_string(),
            port: place.port(),
            resolved: vec![place],
        }
    }
}

impl fmt::Display for Address {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}:{}", self.name, self.port)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn listen_addresses_accept_host_names_and_ip_addresses() {
        let resolved = |text: &str| text.parse::<Address>().map(|address| address.resolved);
        let local: SocketAddr = ([127, 0, 0, 1], 3000).into();
        assert_eq!(resolved("127.0.0.1:3000"), Ok(vec![local]));
        assert_eq!(resolved("localhost:3000").unwrap()[0].port(), 3000);
        assert_eq!(resolved("[::1]:80").unwrap()[0].to_string(), "[::1]:80");
        for invalid in ["localhost", "localhost:x", "localhost:99999", "", ":"] {
            assert!(resolved(invalid).is_err(), "{invalid}");
        }
    }
}
