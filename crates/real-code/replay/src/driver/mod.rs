//! Drivers map a model's operations to real requests. They see neither the schedule nor the model's answers.
//!
//! A replay executes a path of a model on real servers, to test whether the model describes them correctly. A *tick* is the model's
//! unit of time. A *service* is a kind of server in the model, such as the lock service or the data store.
//!
//! To add a system, add a file here and list it in `SYSTEMS`. Its `Mapping` names the operations and faults that it
//! supports; anything else on a path is reported before a server starts. Its `Driver` starts the server, turns each
//! operation into requests, and reads the lock's state.

mod config;
mod etcd;
mod postgres;
mod redis;
mod runtime;
mod store;
mod zookeeper;

use std::fmt::{self, Display};
use std::time::Duration;

pub(crate) use config::Config;

use crate::error::{Error, Result};
use crate::value::{Answer, Value};

const REQUEST_TIMEOUT: Duration = Duration::from_secs(10);

static SYSTEMS: [System; 5] = [
    System {
        model: "redis-single",
        tick_ms: 100,
        services: &[redis::SINGLE, store::BY_FLAG],
    },
    System {
        model: "redlock",
        tick_ms: 200,
        services: &[redis::REDLOCK, store::BY_FLAG],
    },
    System {
        model: "etcd-mutex",
        tick_ms: 1000,
        services: &[etcd::MAPPING, store::BY_FENCE],
    },
    System {
        model: "zookeeper",
        tick_ms: 600,
        services: &[zookeeper::MAPPING, store::BY_FENCE],
    },
    System {
        model: "postgres-locks",
        tick_ms: 50,
        services: &[postgres::MAPPING],
    },
];

/// The drivers for one model.
pub(crate) struct System {
    model: &'static str,
    /// The default length of a tick, in milliseconds of real time.
    pub(crate) tick_ms: u64,
    pub(crate) services: &'static [Mapping],
}

impl System {
    pub(crate) fn of(model: &str) -> Result<&'static System> {
        SYSTEMS.iter().find(|it| it.model == model).ok_or_else(|| {
            let known = SYSTEMS.each_ref().map(|it| it.model).join(", ");
            Error::setup(format!(
                "there is no driver for a model named `{model}`; there are drivers for {known}"
            ))
        })
    }
}

/// What a driver supports, under the names that the model uses.
pub(crate) struct Mapping {
    pub(crate) service: &'static str,
    pub(crate) operations: &'static [&'static str],
    pub(crate) faults: &'static [&'static str],
    /// The name of the model's rule that ends a lease. The lease is that of the client which the rule names, or else that of the
    /// holder.
    pub(crate) expiry: Option<&'static str>,
    /// The model's variable that corresponds to [`Snapshot::owners`].
    pub(crate) owners: Option<&'static str>,
    pub(crate) start: fn(&Config) -> Result<Box<dyn Driver>>,
}

/// One running server and the connections to it.
pub(crate) trait Driver {
    /// The server's product name and version.
    fn version(&self) -> String;

    /// Sends the requests that a blocking operation makes before it waits.
    fn begin(&mut self, _request: &Request, _context: &mut Context) -> Result<()> {
        Ok(())
    }

    /// Executes one of [`Mapping::operations`].
    fn call(&mut self, request: &Request, context: &mut Context) -> Result<Answer>;

    /// Injects one of [`Mapping::faults`].
    fn inject(&mut self, fault: &str, _context: &mut Context) -> Result<()> {
        Err(unmapped(fault))
    }

    /// Reads the server's state without renewing any lease.
    fn snapshot(&mut self) -> Result<Snapshot>;

    fn has_expired(&mut self, client: &str) -> Result<bool> {
        Ok(self.snapshot()?.owners.iter().all(|it| it != client))
    }
}

fn unmapped(name: &str) -> Error {
    Error::setup(format!("the driver does not implement `{name}`"))
}

#[derive(Clone)]
pub(crate) struct Request {
    pub(crate) client: String,
    pub(crate) operation: String,
    pub(crate) arguments: Vec<Value>,
    /// The value to store, if the operation writes.
    pub(crate) payload: String,
}

impl Request {
    fn argument(&self, index: usize) -> Result<&Value> {
        let missing = || {
            Error::setup(format!(
                "the driver needs argument {} of `{}`",
                index + 1,
                self.operation
            ))
        };
        self.arguments.get(index).ok_or_else(missing)
    }

    fn token(&self, index: usize) -> Result<i64> {
        match self.argument(index)? {
            Value::Number(token) => Ok(*token),
            other => Err(Error::setup(format!(
                "`{}` needs a token from a server, not {other}",
                self.operation
            ))),
        }
    }
}

/// The current tick, and the requests and answers of the current action.
pub(crate) struct Context {
    pub(crate) tick: u32,
    pub(crate) transcript: Vec<String>,
}

impl Context {
    pub(crate) fn record(&mut self, request: impl Display, answer: impl Display) {
        self.transcript.push(format!("{request} → {answer}"));
    }
}

/// The part of a server's state that is compared with the model.
#[derive(Default, PartialEq, Eq)]
pub(crate) struct Snapshot {
    /// The lock's holder, followed by the clients that are queued for it.
    pub(crate) owners: Vec<String>,
    /// The protected value.
    pub(crate) data: String,
}

impl Display for Snapshot {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match (self.owners.join(", ").as_str(), self.data.as_str()) {
            ("", "") => f.write_str("nothing"),
            ("", data) => write!(f, "value '{data}'"),
            (owners, "") => write!(f, "lock [{owners}]"),
            (owners, data) => write!(f, "lock [{owners}] and value '{data}'"),
        }
    }
}
