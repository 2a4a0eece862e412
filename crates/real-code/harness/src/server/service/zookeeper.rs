//! Starts ZooKeeper, and reads its tree of nodes through a minimal client.
//!
//! The harness sees the state of every kind of server as a map of `Keys`, from which it learns who owns the lock. An ephemeral node
//! belongs to its session. Clients queue for a lock by creating ephemeral sequential nodes under one parent. These appear as the single
//! key `parent/*`, which belongs to the session of the first node in the queue.

use std::io::{self, Read, Write};
use std::net::TcpStream;
use std::process::Command;

use super::{Key, Keys, Profile, Service, Start, connected, tick};
use crate::error::{Error, Result};
use crate::server::codec::Fields;
use crate::server::codec::jute::{
    self, DELETE, GET_CHILDREN, GET_DATA, Jute, PING, sequence_number, sized,
};
use crate::server::{Server, connect, zookeeper};
use crate::time::Millis;

pub(super) const PROFILE: Profile = Profile {
    name: "ZooKeeper",
    version: |it| it.logged_version("zookeeper.version="),
    ready: zookeeper::READY,
    stop_signal: zookeeper::STOP,
    has_timers: true,
    start: Start::Immediate,
    create: |_, lease| {
        Ok(Box::new(Zookeeper {
            tick: tick(lease),
            ..Zookeeper::default()
        }))
    },
    codec: || Box::<Jute>::default(),
};

const ANY_VERSION: i32 = -1;
/// A node's status has two transaction ids, two times and three versions before its owner.
const OWNER_OFFSET: usize = 44;

#[derive(Default)]
struct Zookeeper {
    tick: Millis,
    port: u16,
    stream: Option<TcpStream>,
    /// The server's last transaction, as of its last reply.
    transaction: i64,
    /// The id of a transaction, and the keys as of that transaction. The tree is read again only after a further transaction.
    snapshot: (i64, Keys),
}

fn malformed() -> Error {
    Error::new("ZooKeeper sent a malformed reply")
}

impl Zookeeper {
    fn exchange(&mut self, message: &[u8]) -> Result<Vec<u8>> {
        let stream = connected(&mut self.stream)?;
        let mut exchange = || -> io::Result<Vec<u8>> {
            stream.write_all(&sized(message))?;
            let mut length = [0; 4];
            stream.read_exact(&mut length)?;
            let mut reply = vec![0; u32::from_be_bytes(length) as usize];
            stream.read_exact(&mut reply).map(|()| reply)
        };
        exchange().map_err(|error| Error::new(format!("ZooKeeper did not answer: {error}")))
    }

    fn open_session(&mut self) -> Result<()> {
        self.stream = Some(connect(self.port)?);
        // Version and last transaction, the longest timeout, no session, and a password of zeros.
        let request = [
            &[0; 12][..],
            &i32::MAX.to_be_bytes(),
            &[0; 8],
            &sized(&[0; 16]),
        ];
        self.exchange(&request.concat()).map(drop)
    }

    /// The body of the reply, which is empty after an error.
    fn request(&mut self, operation: i32, body: &[&[u8]]) -> Result<Vec<u8>> {
        let reply = self.exchange(
            &[
                &1_i32.to_be_bytes()[..],
                &operation.to_be_bytes(),
                &body.concat(),
            ]
            .concat(),
        )?;
        let mut fields = Fields(&reply);
        let (_id, transaction, _error) = (fields.i32(), fields.i64(), fields.i32());
        self.transaction = transaction.ok_or_else(malformed)?;
        Ok(fields.0.to_vec())
    }

    /// The paths below `parent`, each after its descendants, and sequential ones in their order.
    fn descendants(&mut self, parent: &[u8]) -> Result<Vec<Vec<u8>>> {
        let path = if parent.is_empty() { b"/" } else { parent };
        // The final byte 0 means that the request sets no watch.
        let reply = self.request(GET_CHILDREN, &[&sized(path), &[0]])?;
        let mut paths = Vec::new();
        // The node may have ended with its session since it was listed.
        if reply.is_empty() && !parent.is_empty() {
            return Ok(paths);
        }
        for name in jute::children(Fields(&reply)).ok_or_else(malformed)? {
            let child = [parent, b"/", name].concat();
            if child != b"/zookeeper" {
                paths.extend(self.descendants(&child)?);
                paths.push(child);
            }
        }
        Ok(paths)
    }

    fn delete_all(&mut self, paths: &[Vec<u8>]) -> Result<()> {
        for path in paths {
            self.request(DELETE, &[&sized(path), &ANY_VERSION.to_be_bytes()])?;
        }
        Ok(())
    }

    fn read_tree(&mut self) -> Result<Keys> {
        let mut keys = Keys::new();
        for mut path in self.descendants(b"")? {
            let reply = self.request(GET_DATA, &[&sized(&path), &[0]])?;
            if reply.is_empty() {
                continue;
            }
            let key = node(Fields(&reply)).ok_or_else(malformed)?;
            if key.session.is_some() && sequence_number(&path).is_some() {
                path.truncate(path.iter().rposition(|it| *it == b'/').unwrap_or(0));
                path.extend(b"/*");
            }
            keys.entry(path).or_insert(key);
        }
        Ok(keys)
    }
}

fn node(mut fields: Fields<'_>) -> Option<Key> {
    let (value, status) = (fields.sized()?, fields.take(OWNER_OFFSET)?);
    Some(Key {
        value: value.into(),
        // The transactions that created it and last changed it.
        entries: [status[..16].into()].into(),
        session: fields.i64().filter(|it| *it != 0),
        ..Key::default()
    })
}

impl Service for Zookeeper {
    fn command(&mut self, server: &Server, port: u16) -> Result<Command> {
        let mut command = zookeeper::command(server, port, self.tick)?;
        // The phase of the timer that removes empty containers carries over between runs. With a period far below a
        // tick, it is due at the start of every tick, whatever its phase.
        let period = self.tick.div_ceil(20);
        // Each step waits for every thread and ends every timer, so the fewer the better.
        let options = format!(
            "-Xrs -XX:+DisableAttachMechanism -XX:+UnlockDiagnosticVMOptions -XX:GuaranteedSafepointInterval=0 \
             -Dzookeeper.nio.numWorkerThreads=0 -Dzookeeper.nio.numSelectorThreads=1 \
             -Dznode.container.checkIntervalMs={period}"
        );
        command.env("JAVA_TOOL_OPTIONS", options);
        Ok(command)
    }

    fn connect(&mut self, _: &Server, port: u16) -> Result<()> {
        self.port = port;
        self.open_session()
    }

    /// Deletes all nodes, which is far faster than starting another JVM.
    fn reset(&mut self) -> Result<()> {
        // With a long lease, the time between two runs can end even the harness's session.
        if self.request(PING, &[]).is_err() {
            self.open_session()?;
        }
        let paths = self.descendants(b"")?;
        self.delete_all(&paths)
    }

    fn delete(&mut self, name: &[u8], _: &Key) -> Result<()> {
        let paths = match name.strip_suffix(b"/*") {
            Some(parent) => Vec::from_iter(
                self.descendants(parent)?
                    .into_iter()
                    .find(|it| sequence_number(it).is_some()),
            ),
            None => [self.descendants(name)?, vec![name.into()]].concat(),
        };
        self.delete_all(&paths)
    }

    fn timer_resolution(&self) -> Millis {
        self.tick
    }

    fn keys(&mut self, _: Millis) -> Result<Keys> {
        // The reply to the ping updates `self.transaction`.
        self.request(PING, &[])?;
        if self.transaction != self.snapshot.0 {
            self.snapshot = (self.transaction, self.read_tree()?);
        }
        Ok(self.snapshot.1.clone())
    }
}
