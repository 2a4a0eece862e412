//! Listen addresses, and the `Host` allow-list that prevents DNS rebinding.

use std::fmt;
use std::net::{IpAddr, SocketAddr, ToSocketAddrs};
use std::str::FromStr;

use fencepost_document::collections::OrderBy;

/// A listen address, such as `127.0.0.1:3000` or `localhost:3000`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Address {
    name: String,
    port: u16,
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

/// Without this list, a foreign site could point its own name at this machine and read the model.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct AllowedHosts {
    given: String,
    at: IpAddr,
}

impl AllowedHosts {
    pub(super) fn new(address: &Address, at: IpAddr) -> AllowedHosts {
        AllowedHosts {
            given: address.name.clone(),
            at,
        }
    }

    /// Ignores the port, which forwarding may change.
    pub(super) fn allows(&self, host: &str) -> bool {
        let name = match host.rsplit_once(':') {
            Some((name, port)) if port.bytes().all(|digit| digit.is_ascii_digit()) => name,
            _ => host,
        };
        let number = name.trim_start_matches('[').trim_end_matches(']');
        match number.parse::<IpAddr>() {
            // An IP literal cannot be rebound.
            Ok(ip) => self.at.is_unspecified() || ip == self.at || both_loopback(ip, self.at),
            Err(_) => {
                name.eq_ignore_ascii_case("localhost") || name.eq_ignore_ascii_case(&self.given)
            }
        }
    }
}

fn both_loopback(one: IpAddr, other: IpAddr) -> bool {
    one.is_loopback() && other.is_loopback()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn names(address: &str) -> AllowedHosts {
        let address: Address = address.parse().unwrap();
        let at = address.resolved[0].ip();
        AllowedHosts::new(&address, at)
    }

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

    #[test]
    fn foreign_hosts_are_rejected() {
        let local = names("127.0.0.1:3000");
        for own in [
            "127.0.0.1:3000",
            "localhost:3000",
            "LOCALHOST",
            "[::1]:8080",
        ] {
            assert!(local.allows(own), "{own}");
        }
        for other in [
            "evil.example:3000",
            "localhost.evil.example",
            "192.0.2.1:3000",
            "",
            "::",
            "[",
            "127.0.0.1.evil.example",
        ] {
            assert!(!local.allows(other), "{other}");
        }
        let open = names("0.0.0.0:3000");
        assert!(open.allows("192.0.2.1:3000"));
        assert!(!open.allows("evil.example:3000"));
    }
}
