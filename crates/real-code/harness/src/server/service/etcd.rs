//! Starts etcd, and reads its keys.
//!
//! The harness sees the state of every kind of server as a map of `Keys`, from which it learns who owns the lock. A key with a lease
//! belongs to the worker that attached the lease. Clients queue for a lock by creating such keys under one prefix, so the map also has
//! an entry `prefix/*`, which belongs to the owner of the oldest key. A *term* is the time for which a lease was granted. The *mirror*
//! is the harness's copy of etcd's keys.

use std::collections::HashMap;
use std::collections::hash_map::Entry;
use std::path::Path;
use std::process::Command;

use fencepost_document::collections::OrderBy;

use super::etcd_mirror::{Items, Mirror};
use super::{
    Environment, Key, Keys, Profile, Service, Start, connected, logged, replace_variables,
};
use crate::error::Result;
use crate::server::codec::{Session, etcd as codec};
use crate::server::{self, Server, Signal, find_program, free_ports};
use crate::time::Millis;

pub(super) const PROFILE: Profile = Profile {
    name: "etcd",
    version: |it| logged(it, r#""etcd-version":""#, '"'),
    ready: "serving client traffic",
    stop_signal: Signal::SIGKILL,
    has_timers: true,
    // etcd elects itself after one to two timeouts. It then adds one timeout to each lease, so a restart shortens no lease.
    start: Start::Traced(2 * ELECTION_TIMEOUT),
    create: |_, _| Ok(Box::<Etcd>::default()),
    codec: || Box::<codec::Etcd>::default(),
};

/// The period of the loop that serves watches from an earlier revision.
const TICK: Millis = 100;
/// The election timeout is short enough to allow leases of one second.
const ELECTION_TIMEOUT: Millis = 300;
/// Longer than any test, because the [`Mirror`] answers no ping. With 0, gRPC uses its default of two hours.
const PING_INTERVAL: &str = "87600h";

pub(super) fn command(port: u16, peer_port: u16) -> Result<Command> {
    let [client, peer] = [port, peer_port].map(|it| format!("http://127.0.0.1:{it}"));
    let arguments = format!(
        "--data-dir data --logger zap --unsafe-no-fsync --heartbeat-interval 50 \
         --election-timeout {ELECTION_TIMEOUT} --initial-election-tick-advance=false \
         --grpc-keepalive-interval {PING_INTERVAL} \
         --listen-client-urls {client} --advertise-client-urls {client} \
         --listen-peer-urls {peer} --initial-advertise-peer-urls {peer} --initial-cluster default={peer}"
    );
    Ok(server::command(
        &find_program("etcd", &[], "etcd-server")?,
        &arguments,
    ))
}

#[derive(Default)]
struct Etcd {
    mirror: Option<Mirror>,
    /// The term of each lease that has been seen, so that etcd is asked for it only once.
    terms: HashMap<Session, Millis>,
    /// Whether the last call of `keys` has sent etcd a request.
    has_asked: bool,
}

impl Service for Etcd {
    fn command(&mut self, _: &Server, port: u16) -> Result<Command> {
        let [peer_port] = free_ports()?;
        command(port, peer_port)
    }

    fn connect(&mut self, _: &Server, port: u16) -> Result<()> {
        self.mirror = Some(Mirror::connect(port)?);
        Ok(())
    }

    fn reset(&mut self) -> Result<()> {
        self.terms.clear();
        let mirror = connected(&mut self.mirror)?;
        mirror.delete_except(&Items::new())?;
        mirror.revoke_leases()
    }

    fn delete(&mut self, name: &[u8], key: &Key) -> Result<()> {
        let mirror = connected(&mut self.mirror)?;
        // To delete an entry `prefix/*` is to delete the oldest key of its queue, which is the holder's key.
        let prefix = name.strip_suffix(b"*").filter(|_| key.is_collection);
        let queue = mirror
            .items()?
            .values()
            .filter(|it| it.lease != 0 && prefix.is_some_and(|prefix| it.key.starts_with(prefix)));
        let first = queue.min_by_key(|it| it.created).map(|it| it.key.clone());
        mirror.delete(first.unwrap_or_else(|| name.into()))
    }

    fn timer_resolution(&self) -> Millis {
        TICK
    }

    fn keys(&mut self, _: Millis) -> Result<Keys> {
        let (mirror, mut keys) = (connected(&mut self.mirror)?, Keys::new());
        let mut items: Vec<_> = mirror.items()?.values().cloned().collect();
        items.order_by(|it| it.created);
        self.has_asked = false;
        for item in items {
            let mut key = Key {
                value: item.value,
                entries: [item.modified.to_be_bytes().into()].into(),
                is_versioned: true,
                ..Key::default()
            };
            if item.lease != 0 {
                // Clients may choose the id of a lease, and so several can use the same id in turn. The key's revision distinguishes
                // them.
                let session = item.lease ^ item.created.rotate_left(32);
                if let Entry::Vacant(term) = self.terms.entry(session) {
                    term.insert(mirror.term(item.lease)?);
                    self.has_asked = true;
                }
                (key.session, key.term) = (Some(session), Some(self.terms[&session]));
                if let Some(slash) = item.key.iter().rposition(|it| *it == b'/') {
                    let queue = Key {
                        is_collection: true,
                        ..key.clone()
                    };
                    keys.entry([&item.key[..=slash], b"*"].concat())
                        .or_insert(queue);
                }
            }
            keys.insert(item.key, key);
        }
        Ok(keys)
    }

    fn was_asked(&self) -> bool {
        self.has_asked
    }

    fn client_settings(&self, _: u16, _: &Path) -> Result<Environment> {
        Ok(replace_variables("ETCDCTL_", &[]))
    }
}
