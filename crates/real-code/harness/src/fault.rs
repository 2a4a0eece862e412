//! One fault that a schedule injects, such as a pause or a lost reply, and its notation in the text of a schedule.
//!
//! A *schedule* says which work and which faults one run has. A *worker* is a process under test. The notation is
//! `WORKER:REQUEST:KIND`: for example, `A:3:pause` pauses worker A before it sends its third request. The *store* is the server with
//! the data that the lock protects. A *copy* is one running instance of the application under test.

use std::fmt;
use std::num::NonZeroUsize;
use std::str::FromStr;

use crate::fault_kind::Kind;
use crate::names::{WORKER_NAMES, name_of, named, worker_name};

/// An action of another worker that can end a fault early, as in `A:3:pause-until-write`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(crate) enum Trigger {
    /// Another worker prints `hold`, which means that it believes that it has acquired the lock.
    Hold,
    /// Another worker reads the protected data.
    Read,
    /// Another worker changes the protected data.
    Write,
    /// Another worker prints `drop`, as it does before it releases the lock. The fault ends a millisecond later, and so after the
    /// release.
    Drop,
    /// The store has executed this many requests of other workers since the fault began.
    Store(u32),
    /// The servers of an application have together executed this many requests of other copies since the fault began.
    Request(u32),
}

impl FromStr for Trigger {
    type Err = String;

    fn from_str(text: &str) -> Result<Trigger, String> {
        if let Some(Ok(requests @ 1..)) = text.strip_prefix("request-").map(str::parse) {
            return Ok(Trigger::Request(requests));
        }
        match (text, text.strip_prefix("store-").map(str::parse)) {
            ("hold", _) => Ok(Trigger::Hold),
            ("read", _) => Ok(Trigger::Read),
            ("write", _) => Ok(Trigger::Write),
            ("drop", _) => Ok(Trigger::Drop),
            (_, Some(Ok(requests @ 1..))) => Ok(Trigger::Store(requests)),
            _ => Err(format!(
                "`{text}` is not an event; use one of hold, read, write, drop, store-1, store-2 and so on, or request-1 and so on for an application"
            )),
        }
    }
}

impl fmt::Display for Trigger {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Trigger::Hold => out.write_str("hold"),
            Trigger::Read => out.write_str("read"),
            Trigger::Write => out.write_str("write"),
            Trigger::Drop => out.write_str("drop"),
            Trigger::Store(requests) => write!(out, "store-{requests}"),
            Trigger::Request(requests) => write!(out, "request-{requests}"),
        }
    }
}

/// A fault at one request of one worker.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(crate) struct Fault {
    pub(crate) worker: usize,
    /// The number of the worker's request, counted from 1, or 0 for the start of the run.
    pub(crate) request: u32,
    pub(crate) kind: Kind,
    pub(crate) until: Option<Trigger>,
    /// The only connection that a reset breaks, among the worker's open connections to the lock servers. The oldest is 1.
    pub(crate) connection: Option<NonZeroUsize>,
}

const UNTIL: &str = "-until-";
const CONNECTION: &str = "-connection-";

impl Fault {
    /// Creates a fault that is not ended early by any event.
    pub(crate) fn new(worker: usize, request: u32, kind: Kind) -> Fault {
        Fault {
            worker,
            request,
            kind,
            until: None,
            connection: None,
        }
    }
}

impl FromStr for Fault {
    type Err = String;

    fn from_str(text: &str) -> Result<Fault, String> {
        let [worker, request, kind] = text.split(':').collect::<Vec<_>>()[..] else {
            return Err(format!(
                "`{text}` is not a fault; write WORKER:REQUEST:KIND, as in A:3:pause"
            ));
        };
        let (kind, until) = match kind.split_once(UNTIL) {
            Some((kind, until)) => (kind, Some(until.parse()?)),
            None => (kind, None),
        };
        let (kind, connection) = match kind.split_once(CONNECTION) {
            Some((kind, number)) => {
                let error = |_| {
                    format!(
                        "`{number}` is not the number of a connection; \
                     connections are numbered from 1"
                    )
                };
                (kind, Some(number.parse().map_err(error)?))
            }
            None => (kind, None),
        };
        let kind: Kind = named(kind, "a kind of fault")?;
        if connection.is_some() && kind != Kind::Reset {
            return Err(format!(
                "only `reset` can name a connection, as in A:3:reset{CONNECTION}1"
            ));
        }
        if until.is_some() && !kind.can_end_at_event() {
            return Err(format!("`{}` cannot end at an event", name_of(&kind)));
        }
        if kind.is_from_start() && request != "0" {
            let name = name_of(&kind);
            return Err(format!(
                "`{name}` applies from the start of the run; write {worker}:0:{name}"
            ));
        }
        Ok(Fault {
            worker: (WORKER_NAMES.iter().position(|name| *name == worker))
                .ok_or_else(|| format!("`{worker}` is not a worker; use A, B, C and so on"))?,
            request: (request
                .parse()
                .ok()
                .filter(|number| *number > 0 || kind.is_from_start()))
            .ok_or_else(|| {
                format!(
                    "`{request}` is not the number of a request; requests are \
                 numbered from 1"
                )
            })?,
            kind,
            until,
            connection,
        })
    }
}

impl fmt::Display for Fault {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        let (worker, kind) = (worker_name(self.worker), name_of(&self.kind));
        write!(out, "{worker}:{}:{kind}", self.request)?;
        if let Some(number) = self.connection {
            write!(out, "{CONNECTION}{number}")?;
        }
        self.until
            .map_or(Ok(()), |until| write!(out, "{UNTIL}{until}"))
    }
}
