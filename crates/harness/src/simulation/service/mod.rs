//! What the harness needs from each kind of server: to start it, to reset it, and to see who has a lock.

mod postgres;
mod redis;
mod zookeeper;

use std::collections::{BTreeMap, BTreeSet};
use std::process::Command;

use super::codec::{Codec, Session};
use crate::error::{Error, Result};
use crate::options::ServerKind;
use crate::schedule::Millis;
use crate::server::{Server, Signal};

/// Something on a server that could be a lock: a key, a node, a queue of nodes, or an advisory lock.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(super) struct Key {
    pub(super) is_collection: bool,
    /// Of a collection, its joined items.
    pub(super) value: Vec<u8>,
    /// One for the value, or for each item of a collection. An entry that changes becomes another.
    pub(super) entries: Entries,
    /// The first time at which it is gone.
    pub(super) expires: Option<Millis>,
    /// The session that owns it. Without one, it belongs to the worker that wrote it.
    pub(super) session: Option<Session>,
}

pub(super) type Entries = BTreeSet<Vec<u8>>;
pub(super) type Keys = BTreeMap<Vec<u8>, Key>;

/// One server, through the harness's own connection.
pub(super) trait Service {
    /// The command that starts it, with the data that it had.
    fn command(&self, server: &Server, port: u16) -> Result<Command>;

    /// Called after each start.
    fn connect(&mut self, server: &Server, port: u16) -> Result<()>;

    /// Deletes all data, and what clients have left.
    fn reset(&mut self) -> Result<()>;

    /// Makes the data survive the next restart.
    fn save(&mut self) -> Result<()> {
        Ok(())
    }

    /// Its timers end at multiples of this. A coarse value saves the steps of a runtime's periodic tasks.
    fn timer_resolution(&self) -> Millis {
        1
    }

    fn keys(&mut self, now: Millis) -> Result<Keys>;

    /// Starts to watch a key for writes that [`Service::keys`] would not show, because they change nothing.
    fn watch(&mut self, _key: &[u8]) -> Result<()> {
        Ok(())
    }

    /// Returns whether the watched key was written.
    fn unwatch(&mut self) -> Result<bool> {
        Ok(false)
    }
}

/// What is known of a kind of server before one runs.
pub(super) struct Profile {
    pub(super) name: &'static str,
    /// What precedes the version in its log.
    pub(super) version_marker: &'static str,
    /// What it logs once it listens.
    pub(super) ready: &'static str,
    pub(super) stop_signal: Signal,
    /// Whether its timed waits must be ended. Otherwise [`Service::keys`] makes it catch up with its clock and input.
    pub(super) has_timers: bool,
    /// Whether it can sleep before it is ready, while the clock stands still.
    pub(super) sleeps_at_start: bool,
    /// Prepares its directory, for a lease of this length.
    pub(super) create: fn(&Server, Millis) -> Result<Box<dyn Service>>,
    pub(super) codec: fn() -> Box<dyn Codec>,
}

impl Profile {
    pub(super) fn of(kind: ServerKind) -> Profile {
        match kind {
            ServerKind::Redis => redis::PROFILE,
            ServerKind::Zookeeper => zookeeper::PROFILE,
            ServerKind::Postgres => postgres::PROFILE,
        }
    }
}

/// A server with a configurable tick rounds the end of a session up to a multiple of this.
pub(super) fn tick(lease: Millis) -> Millis {
    lease / 10
}

fn connected<T>(client: &mut Option<T>) -> Result<&mut T> {
    client
        .as_mut()
        .ok_or_else(|| Error::new("a server has not started"))
}
