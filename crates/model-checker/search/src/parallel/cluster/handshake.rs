//! The cluster handshake. Every connection starts with one line of text from each side, and both
//! must agree on version, cluster size and thread count.
//!
//! ```text
//! fencepost 0.1.0 process 1 of 2 threads 4 meets
//! fencepost 0.1.0 process 1 of 2 threads 4 exchanges
//! ```

use std::io::{self, ErrorKind, Read, Write};
use std::net::{TcpStream, ToSocketAddrs};
use std::time::Duration;

use fencepost_document::wording::counted;

use super::Cluster;
use crate::{Cause, Failure};

#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Handshake {
    version: String,
    pub(super) process: usize,
    processes: usize,
    threads: usize,
    pub(super) purpose: Purpose,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Purpose {
    Heartbeat,
    /// The connection that carries the search's data, through the library `timely`.
    Data,
}

pub(super) const HANDSHAKE_TIMEOUT: Duration = Duration::from_secs(5);

const CONNECT_TIMEOUT: Duration = Duration::from_secs(1);

pub(super) const MAX_LINE_BYTES: usize = 256;

impl Handshake {
    pub(super) fn own(cluster: &Cluster, threads: usize, purpose: Purpose) -> Handshake {
        Handshake {
            version: env!("CARGO_PKG_VERSION").to_string(),
            process: cluster.process,
            processes: cluster.hosts.len(),
            threads,
            purpose,
        }
    }

    fn text(&self) -> String {
        let Handshake {
            version,
            process,
            processes,
            threads,
            ..
        } = self;
        let purpose = match &self.purpose {
            Purpose::Heartbeat => "meets",
            Purpose::Data => "exchanges",
        };
        format!(
            "fencepost {version} process {process} of {processes} threads {threads} {purpose}\n"
        )
    }

    pub(super) fn parse(text: &str) -> Option<Handshake> {
        let words: Vec<_> = text.split_whitespace().collect();
        let [
            "fencepost",
            version,
            "process",
            process,
            "of",
            processes,
            "threads",
            threads,
            ref purpose @ ..,
        ] = words[..]
        else {
            return None;
        };
        Some(Handshake {
            version: version.to_string(),
            process: process.parse().ok()?,
            processes: processes.parse().ok()?,
            threads: threads.parse().ok()?,
            purpose: match purpose {
                ["meets"] => Purpose::Heartbeat,
                ["exchanges"] => Purpose::Data,
                _ => return None,
            },
        })
    }

    /// Fails with the first difference between the two handshakes.
    pub(super) fn agrees_with(&self, theirs: &Handshake, cluster: &Cluster) -> Result<(), Failure> {
        let differs = if theirs.version != self.version {
            format!("is fencepost {}, this is {}", theirs.version, self.version)
        } else if theirs.processes != self.processes {
            let (theirs, ours) = (theirs.processes, self.processes);
            format!("lists {}, this one {ours}", counted(theirs, "host"))
        } else if theirs.threads != self.threads {
            let (theirs, ours) = (theirs.threads, self.threads);
            format!("has {}, this one {ours}", counted(theirs, "thread"))
        } else {
            return Ok(());
        };
        let name = cluster.name(theirs.process);
        Err(Failure::new(Cause::Mismatch, format!("{name} {differs}")))
    }
}

pub(super) fn dial(host: &str) -> io::Result<TcpStream> {
    let mut last_error = io::Error::new(ErrorKind::NotFound, "the host name did not resolve");
    for address in host.to_socket_addrs()? {
        match TcpStream::connect_timeout(&address, CONNECT_TIMEOUT) {
            Ok(stream) => return Ok(stream),
            Err(error) => last_error = error,
        }
    }
    Err(last_error)
}

pub(super) fn send(mut stream: &TcpStream, line: &Handshake) -> io::Result<()> {
    stream.set_nodelay(true)?;
    stream.set_write_timeout(Some(HANDSHAKE_TIMEOUT))?;
    stream.write_all(line.text().as_bytes())?;
    stream.set_write_timeout(None)
}

/// Reads a line byte by byte, so as not to consume what follows. Polls `keep_waiting` while idle.
pub(super) fn receive(
    mut stream: &TcpStream,
    mut keep_waiting: impl FnMut() -> bool,
) -> io::Result<String> {
    stream.set_read_timeout(Some(Duration::from_millis(50)))?;
    let mut line = Vec::new();
    let mut byte = [0];
    while line.last() != Some(&b'\n') && line.len() < MAX_LINE_BYTES {
        match stream.read_exact(&mut byte) {
            Ok(()) => line.extend(byte),
            Err(error) if is_retryable(error.kind()) => {
                if !keep_waiting() {
                    let silent = "connected, but no handshake received";
                    return Err(io::Error::new(ErrorKind::TimedOut, silent));
                }
            }
            Err(error) => return Err(error),
        }
    }
    stream.set_read_timeout(None)?;
    Ok(String::from_utf8_lossy(&line).into_owned())
}

/// The error's text without its OS error number.
pub(super) fn error_text(error: &io::Error) -> String {
    let text = error.to_string();
    let words = text.split_once(" (os error").map(|(words, _)| words);
    words.unwrap_or(&text).to_string()
}

pub(super) fn is_retryable(kind: ErrorKind) -> bool {
    matches!(
        kind,
        ErrorKind::WouldBlock | ErrorKind::TimedOut | ErrorKind::Interrupted
    )
}

#[cfg(test)]
mod tests {
    use super::*;

    fn line(purpose: Purpose) -> Handshake {
        Handshake {
            version: "0.1.0".to_string(),
            process: 3,
            processes: 4,
            threads: 2,
            purpose,
        }
    }

    #[test]
    fn a_handshake_round_trips() {
        for line in [line(Purpose::Heartbeat), line(Purpose::Data)] {
            assert_eq!(Handshake::parse(&line.text()), Some(line));
        }
        assert_eq!(Handshake::parse("GET / HTTP/1.1\r\n"), None);
    }

    #[test]
    fn error_text_omits_the_os_error_number() {
        let refused = io::Error::from_raw_os_error(111);
        assert!(refused.to_string().contains("os error"));
        assert!(!error_text(&refused).contains("os error"), "{refused}");
        assert_eq!(
            error_text(&io::Error::other("it is closed")),
            "it is closed"
        );
    }
}
