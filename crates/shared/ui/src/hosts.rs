//! The check of `Host` and `Origin`, against DNS rebinding and cross-site requests.

use std::net::IpAddr;

use crate::refusal::Refusal;

/// Without this list, a foreign site could point its own name at this machine and read the model.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct AllowedHosts {
    given: String,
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
            let reason =
                "the Explorer does not accept requests for this host name; open the address that \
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

    /// Ignores the port, which forwarding may change.
    fn allows(&self, host: &str) -> bool {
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
