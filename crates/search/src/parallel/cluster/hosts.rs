//! The processes that search together, and where they are.

use std::collections::BTreeSet;
use std::time::Duration;

use fencepost_language::document::wording::counted;

use crate::{Cause, Failure};

/// The processes that search together, and which of them this one is.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Cluster {
    /// Where each process listens, as `host:port`.
    pub hosts: Vec<String>,
    /// The number of this process: its place among the hosts, from 0.
    pub process: usize,
    /// How long to wait for the other processes to appear.
    pub patience: Duration,
}

impl Cluster {
    /// The cluster that a list of hosts describes: one `host:port` a line; empty lines, and what
    /// follows a `#`, do not count.
    ///
    /// # Errors
    /// If a line is not a host and a port, a line is there twice, or there is no line for `process`.
    pub fn from_list(text: &str, process: usize) -> Result<Cluster, Failure> {
        let wrong = |message: String| Err(Failure::new(Cause::Hosts, message));
        let mut hosts: Vec<String> = Vec::new();
        let mut known = BTreeSet::new();
        for (number, line) in (1..).zip(text.lines()) {
            let host = line.split('#').next().unwrap_or("").trim();
            if host.is_empty() {
                continue;
            }
            let port = host
                .rsplit_once(':')
                .and_then(|(_, port)| port.parse::<u16>().ok());
            if port.is_none() || host.starts_with(':') {
                return wrong(format!(
                    "line {number} of the hosts is not `host:port`: {host}"
                ));
            }
            if !known.insert(host) {
                return wrong(format!("line {number} of the hosts is there twice: {host}"));
            }
            hosts.push(host.to_string());
        }
        if process >= hosts.len() {
            let count = counted(hosts.len(), "host");
            return wrong(format!(
                "there is no process {process}: the list has {count}, counted from 0"
            ));
        }
        Ok(Cluster {
            hosts,
            process,
            patience: Duration::from_secs(60),
        })
    }

    /// "process 1 (host:port)".
    pub(super) fn name(&self, process: usize) -> String {
        let host = self.hosts.get(process).map_or("", String::as_str);
        format!("process {process} ({host})")
    }
}
