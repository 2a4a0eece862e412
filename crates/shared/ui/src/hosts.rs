//! Checks the `Host` and `Origin` headers of the requests to the Explorer, the local web page for browsing a model.
//!
//! `Origin` shows whether a page of another site has sent the request. `Host` is checked against *DNS rebinding*, in which another
//! site makes its own name resolve to this machine, so that the browser lets the site's pages read the responses.

use std::net::IpAddr;

use crate::refusal::Refusal;

/// The host names and addresses under which the server accepts requests. Without this check, another site could point its own name
/// at this machine and read the model.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct AllowedHosts {
    /// The host name that the user has given for the server.
    given: String,
    /// The address at which the server listens.
    at: IpAddr,
}

impl AllowedHosts {
    /// For a server that the user has given this name, and that listens at this address.
    #[must_use]
    pub fn new(name: &str, at: IpAddr) -> AllowedHosts {
        let given = name.to_owned();
        AllowedHosts { given, at }
    }

    /// Checks a request by all the values of its `Host` and `Origin` headers.
    ///
    /// # Errors
    /// If it is addressed to another name, or comes from another site.
    pub fn admit(&self, hosts: &[&str], origins: &[&str]) -> Result<(), Refusal> {
        let [host] = hosts else {
            return Err(Refusal::new(400, "send exactly one Host header"));
        };
        if !self.allows(host) {
            let reason = "the Explorer does not accept requests for this host name; open the address that \
                 it has printed";
            return Err(Refusal::new(421, reason));
        }
        let is_own = |origin: &&str| {
            let parts = origin.split_once("://");
            parts.is_some_and(|(_, authority)| authority.eq_ignore_ascii_case(host))
        };
        if !origins.iter().all(is_own) {
            return Err(Refusal::new(403, "cross-origin requests are not allowed"));
        }
        Ok(())
    }

    /// Whether the value of a `Host` header names this server. The port is ignored, because port forwarding may change it.
    fn allows(&self, host: &str) -> bool {
        let name = match host.rsplit_once(':') {
            Some((name, port)) if port.bytes().all(|digit| digit.is_ascii_digit()) => name,
            _ => host,
        };
        let number = name.trim_start_matches('[').trim_end_matches(']');
        match number.parse::<IpAddr>() {
            // An IP address cannot be rebound, because it is not looked up in DNS. A server that listens at the unspecified
            // address, such as `0.0.0.0`, accepts every IP address.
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

    fn hosts(address: &str) -> AllowedHosts {
        AllowedHosts::new(address, address.parse().unwrap())
    }

    #[test]
    fn foreign_hosts_are_rejected() {
        let local = hosts("127.0.0.1");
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
        let open = hosts("0.0.0.0");
        assert!(open.allows("192.0.2.1:3000"));
        assert!(!open.allows("evil.example:3000"));
    }
}
