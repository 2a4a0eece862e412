//! Cluster configuration and the parser for host lists.
//!
//! A *cluster* is the set of processes of a search that is distributed over several machines.

use std::collections::HashSet;
use std::time::Duration;

use fencepost_document::wording::counted;

use crate::{Cause, Failure};

/// The processes of a distributed search.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Cluster {
    /// Where each process listens, as `host:port`.
    pub hosts: Vec<String>,
    /// This process's index in `hosts`.
    pub process: usize,
    /// Timeout for all peers to connect.
    pub patience: Duration,
}

impl Cluster {
    /// Parses a host list: one `host:port` per line, ignoring blank lines and `#` comments.
    ///
    /// # Errors
    ///
    /// If a line is malformed or repeated, or `process` is out of range.
    pub fn from_list(text: &str, process: usize) -> Result<Cluster, Failure> {
        let invalid = |message: String| Err(Failure::new(Cause::Hosts, message));
        let mut hosts: Vec<String> = Vec::new();
        let mut known = HashSet::new();
        for (number, line) in (1..).zip(text.lines()) {
            let host = line.split('#').next().unwrap_or("").trim();
            if host.is_empty() {
                continue;
            }
            let port = host
                .rsplit_once(':')
                .and_then(|(_, port)| port.parse::<u16>().ok());
            if port.is_none() || host.starts_with(':') {
                return invalid(format!(
                    "line {number} of the host list is not `host:port`: {host}"
                ));
            }
            if !known.insert(host) {
                return invalid(format!(
                    "line {number} of the host list is a duplicate: {host}"
                ));
            }
            hosts.push(host.to_string());
        }
        if process >= hosts.len() {
            let count = counted(hosts.len(), "host");
            return invalid(format!(
                "there is no process {process}: the host list has {count}, and the first is \
                 process 0"
            ));
        }
        Ok(Cluster {
            hosts,
            process,
            patience: Duration::from_mins(1),
        })
    }

    /// Names a process for a message, as in "process 1 (host:port)".
    pub(super) fn name(&self, process: usize) -> String {
        let host = self.hosts.get(process).map_or("", String::as_str);
        format!("process {process} ({host})")
    }
}
