//! What the harness needs from each kind of server: to start it, to reset it, and to see who has a lock.
//!
//! `Service` is the interface to one running server, and `Profile` has the fixed facts about its kind. The *harness* is the code of
//! `fencepost test`. It tests either *workers*, which use a lock library, or an application, whose *checks* are queries or commands that
//! examine the data after a run. The *store* is the server with the data that the lock protects. A server is *at rest* when it can do
//! nothing more without input or virtual time.

mod etcd;
pub(super) mod etcd_mirror;
pub(crate) mod file;
mod kubernetes;
mod postgres;
mod postgres_state;
mod profiles;
mod recorder;
mod redis;
mod redis_state;
mod s3;
mod s3_client;
mod zookeeper;

use std::collections::{BTreeMap, BTreeSet};
use std::ffi::OsString;
use std::path::Path;
use std::process::Command;

use super::codec::{Codec, DATA_KEY, Session};
use super::{Server, Signal};
use crate::error::{Error, Result};
use crate::findings::UndelayedCommit;
use crate::server_file::ServerFile;
use crate::time::Millis;

/// The hosts that bypass an HTTP proxy. Some clients, such as fabric8 6.4, refuse `*`.
const LOOPBACK: &str = "127.0.0.1,localhost";

/// Something on a server that could be a lock: a key, a node, a queue of nodes, or an advisory lock.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct Key {
    pub(crate) is_collection: bool,
    /// Whether the key's server has conditional writes. Elsewhere, a rival may overwrite it before it learns that it has lost.
    pub(crate) is_versioned: bool,
    /// The value of the key. For a collection, the value is its joined items.
    pub(crate) value: Vec<u8>,
    /// One entry for the value, or for each item of a collection. An entry that changes becomes another entry.
    pub(crate) entries: Entries,
    /// The first time at which it is gone.
    pub(crate) expires: Option<Millis>,
    /// The first time at which one of its entries is gone, if entries expire separately.
    pub(crate) entry_expires: Option<Millis>,
    /// How long its lease lasts after each renewal, where the server does not show when it ends.
    pub(crate) term: Option<Millis>,
    /// The session that owns it. Without one, it belongs to the worker that wrote it.
    pub(crate) session: Option<Session>,
}

pub(crate) type Entries = BTreeSet<Vec<u8>>;
pub(crate) type Keys = BTreeMap<Vec<u8>, Key>;
/// Variables to set or, without a value, to remove, in this order.
pub(crate) type Environment = Vec<(OsString, Option<OsString>)>;

/// Which commits wait, after their statements have run. Nobody sees their changes, and they keep their locks.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Commits {
    Immediate,
    NewOnesWait,
    /// Only the commit of this session waits.
    OneWaits(Option<Session>),
}

/// What a session waits for.
#[derive(Clone, Copy)]
pub(crate) enum SessionWait {
    Request,
    Commit,
}

/// How far a server's transactions and its log have come, in its own notation.
#[derive(Default)]
pub(crate) struct CommitPosition {
    snapshot: String,
    log: String,
}

/// The result of a check's query.
pub(crate) struct Answer {
    /// As the server's usual client would print it, or the server's error.
    pub(crate) output: Result<Vec<u8>, String>,
    /// The keys or tables that the query names.
    pub(crate) targets: Vec<String>,
}

/// Everything on a server that can affect a later client, apart from the state of its open connections.
#[derive(Clone, Default)]
pub(crate) struct StoredState {
    /// If two runs have the same contents at the same time, and neither has changed the schema, they have the same data.
    pub(crate) contents: Vec<Vec<u8>>,
    /// Changes whenever the schema does. It can be compared only within one run.
    pub(crate) schema_version: Vec<u8>,
}

/// One server, through the harness's own connection.
pub(crate) trait Service {
    /// The command that starts it, with the data that it had.
    fn command(&mut self, server: &Server, port: u16) -> Result<Command>;

    /// Called after each start.
    fn connect(&mut self, server: &Server, port: u16) -> Result<()>;

    /// Deletes all data, and what clients have left.
    fn reset(&mut self) -> Result<()>;

    /// Whether the last [`Service::reset`] has left something behind. The server then gets a new data directory at its next start.
    fn is_spoiled(&self) -> bool {
        false
    }

    /// The Unix socket in its directory at which it trusts clients. Its port then needs a password.
    fn private_socket(&self, _port: u16) -> Option<String> {
        None
    }

    /// Gives clients the rights of an administrator, or takes them back. Returns whether that needed a request.
    fn set_privileged(&mut self, _is_privileged: bool) -> Result<bool> {
        Ok(false)
    }

    /// Runs the query of an application's check.
    fn answer(&mut self, _query: &str) -> Result<Answer> {
        Err(Error::new("this server does not support `query`"))
    }

    /// Deletes one of its [keys](Service::keys), as an operator would. Of a queue, that is the first entry.
    fn delete(&mut self, _name: &[u8], _key: &Key) -> Result<()> {
        Err(Error::new("delete-key is not supported on this server"))
    }

    fn replication(&mut self) -> Result<&mut dyn Replication> {
        Err(Error::new("this server cannot have replicas"))
    }

    fn can_delay_commits(&self) -> bool {
        false
    }

    /// This method and the next four are for a server that [can delay commits](Service::can_delay_commits).
    fn commit_position(&mut self) -> Result<CommitPosition> {
        Ok(CommitPosition::default())
    }

    /// Why a commit since this position has not waited, if such a commit has changed data that other sessions can see.
    fn undelayed_commit(&mut self, _: &CommitPosition) -> Result<Option<UndelayedCommit>> {
        Ok(None)
    }

    fn sessions(&mut self, _: SessionWait) -> Result<Vec<Session>> {
        Ok(Vec::new())
    }

    /// Ends the wait of a session's commit.
    fn complete_commit(&mut self, _: Session) -> Result<()> {
        Err(Error::new("this server cannot delay a commit"))
    }

    /// Sets which commits wait. The setting takes effect when the server is next at rest.
    fn set_commits(&mut self, _: Commits) -> Result<()> {
        Err(Error::new("this server cannot delay a commit"))
    }

    /// Makes the data survive the next restart.
    fn save(&mut self) -> Result<()> {
        Ok(())
    }

    /// The server's timers end at multiples of this time. A coarse value saves the steps of a runtime's periodic tasks.
    fn timer_resolution(&self) -> Millis {
        1
    }

    fn keys(&mut self, now: Millis) -> Result<Keys>;

    /// Whether the last call of [`Service::keys`] sent it a request. It may then still be running.
    fn was_asked(&self) -> bool {
        true
    }

    /// The state that it has now and would lose in a crash or a failover, because it is never logged.
    fn unlogged_state(&mut self) -> Result<Vec<String>> {
        Ok(Vec::new())
    }

    /// Called once if the test does not need the server's keys. The server may then report no keys.
    fn ignore_keys(&mut self) {}

    /// A number that changes with each write, if the server has one.
    fn write_count(&mut self) -> Result<Option<u64>> {
        Ok(None)
    }

    /// `None` if some part of the state cannot be read.
    fn stored_state(&mut self) -> Result<Option<StoredState>> {
        Ok(None)
    }

    /// The last [`Service::stored_state`], if it is known to be the same still.
    fn unchanged_state(&self) -> Option<StoredState> {
        None
    }

    /// Called with each request of a client, and with each query of a check.
    fn note_request(&mut self, _request: &[u8]) {}

    /// Whether a request since the last reset may have read or changed something that [`Service::stored_state`] leaves out.
    fn has_used_hidden_state(&self) -> bool {
        false
    }

    /// The file in which it lists its requests.
    fn request_log(&self) -> Option<&Path> {
        None
    }

    /// Called once if this server is the store.
    fn become_store(&mut self) -> Result<()> {
        Ok(())
    }

    /// The values that the data has had since the last call, with their writers if those are known. A value may repeat.
    fn data(&mut self, keys: &Keys) -> Result<Vec<(Vec<u8>, Option<Session>)>> {
        Ok(vec![(
            keys.get(DATA_KEY)
                .map(|it| it.value.clone())
                .unwrap_or_default(),
            None,
        )])
    }

    /// The environment variables that point the usual clients at a worker's port, and away from the user's own accounts.
    fn client_settings(&self, _port: u16, _directory: &Path) -> Result<Environment> {
        Ok(Environment::new())
    }

    /// The correct response to a request that the server would handle wrongly, and so must not see. The result is `None` for any other
    /// request, and an error if the correct response is unknown.
    fn correction(&self, _request: &[u8]) -> Result<Option<Vec<u8>>> {
        Ok(None)
    }

    /// Starts to watch a key for writes that [`Service::keys`] would not show, because they change nothing.
    fn watch(&mut self, _key: &[u8]) -> Result<()> {
        Ok(())
    }

    /// Returns whether the watched key was written.
    fn unwatch(&mut self) -> Result<bool> {
        Ok(false)
    }
}

/// What a server with `--replicas` needs in addition. Each server is the primary at some time.
pub(crate) trait Replication {
    /// A server of the same cluster, which has not started.
    fn new_replica(&self) -> Box<dyn Service>;

    /// Prepares the primary for replicas that copy its data.
    fn lead(&mut self) -> Result<()>;

    /// Makes it a replica of the primary, which it reaches at `port`. If that leaves it stopped, the node starts it.
    fn follow(&mut self, server: &mut Server, primary: &Server, port: u16) -> Result<()>;

    /// Asks a replica to become the primary, and returns whether it has.
    fn promote(&mut self) -> Result<bool>;

    /// The number of replicas that have its data, and acknowledge new writes.
    fn streaming_replicas(&mut self) -> Result<usize>;

    /// Lets a server [without timers](Profile::has_timers) handle what it has received.
    fn handle_input(&mut self) -> Result<()> {
        Ok(())
    }

    /// Whether these bytes from a primary change the data of a replica.
    fn has_write(&self, _stream: &[u8]) -> bool {
        true
    }
}

/// How a server gets ready, given that the clock stands still.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Start {
    Immediate,
    /// The server has no process of its own. [`Service::connect`] makes it listen.
    Embedded,
    /// Only the main thread prepares the server, so a sleep of that thread would never end.
    SingleThreaded,
    /// The server can sleep before it is ready.
    Sleeping,
    /// The server is written in Go, and needs this much virtual time.
    Traced(Millis),
    /// The server gets as much virtual time as the commands of its server file need.
    File(&'static ServerFile),
}

impl Start {
    pub(crate) fn duration(self) -> Millis {
        match self {
            Start::Traced(duration) => duration,
            Start::Immediate
            | Start::Embedded
            | Start::SingleThreaded
            | Start::Sleeping
            | Start::File(_) => 0,
        }
    }
}

/// What is known of a kind of server before one runs.
pub(crate) struct Profile {
    pub(crate) name: &'static str,
    pub(crate) version: fn(&Server) -> String,
    /// What the server logs once it listens.
    pub(crate) ready: &'static str,
    pub(crate) stop_signal: Signal,
    /// Whether the server's timed waits must be ended. Otherwise [`Service::keys`] makes it catch up with its clock and input.
    pub(crate) has_timers: bool,
    pub(crate) start: Start,
    /// Prepares its directory, for a lease of this length.
    pub(crate) create: fn(&Server, Millis) -> Result<Box<dyn Service>>,
    pub(crate) codec: fn() -> Box<dyn Codec>,
}

/// A server with a configurable tick rounds the end of a session up to a multiple of this.
pub(crate) fn tick(lease: Millis) -> Millis {
    lease / 10
}

/// The text of the server's log between `before` and `after`, which is where it prints its version.
fn logged(server: &Server, before: &str, after: char) -> String {
    let log = server.log();
    let text = log
        .split_once(before)
        .and_then(|it| it.1.split(after).next());
    text.unwrap_or("(unknown version)").to_owned()
}

/// Replaces all of the user's variables that start with `prefix`, and keeps loopback from going through an HTTP proxy.
pub(crate) fn replace_variables(prefix: &str, new: &[(&str, &str)]) -> Environment {
    // Each pair is the name of a variable and its value.
    let old =
        std::env::vars_os().filter(|it| it.0.as_encoded_bytes().starts_with(prefix.as_bytes()));
    let new = new
        .iter()
        .chain(&[("NO_PROXY", LOOPBACK), ("no_proxy", LOOPBACK)]);
    old.map(|it| (it.0, None))
        .chain(new.map(|it| (it.0.into(), Some(it.1.into()))))
        .collect()
}

pub(crate) fn set_variables(command: &mut Command, environment: &Environment) {
    for (variable, value) in environment {
        match value {
            Some(value) => command.env(variable, value),
            None => command.env_remove(variable),
        };
    }
}

fn connected<T>(client: &mut Option<T>) -> Result<&mut T> {
    client
        .as_mut()
        .ok_or_else(|| Error::new("a server has not started"))
}
