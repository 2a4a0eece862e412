//! Runs the replicas of a primary server. Their connections to the primary lead through the harness, which can hold the traffic back to
//! simulate replication lag.
//!
//! A *node* is a server process on the test's virtual clock. The *backlog* is the traffic that the first replica has not yet received.

use std::io::Write;
use std::net::{Ipv4Addr, TcpListener, TcpStream};
use std::sync::atomic::Ordering;
use std::time::{Duration, Instant};

use fencepost_clock::quiescence::REAL_TIME_LIMIT;

use super::Node;
use crate::error::{Error, Result};
use crate::server::service::Replication;
use crate::server::socket::Peer;
use crate::server_kind::ServerKind;
use crate::time::Millis;

/// The period of the background tasks that finish a synchronisation of Redis.
const TICK: Millis = 100;

/// One end of a relayed connection, with the bytes that have yet to be sent to it.
struct End {
    peer: Peer,
    unsent: Vec<u8>,
}

impl End {
    fn new(stream: TcpStream) -> Result<End> {
        Ok(End {
            peer: Peer::new(stream)?,
            unsent: Vec::new(),
        })
    }

    /// Returns whether anything was sent. A peer that has gone is noticed by the next read.
    fn flush(&mut self) -> bool {
        let length = self.peer.stream.write(&self.unsent).unwrap_or(0);
        self.unsent.drain(..length);
        length > 0
    }
}

pub(super) struct Replica {
    node: Node,
    listener: TcpListener,
    /// The relayed connection, if there is one. Index 0 is the replica's end, and index 1 is the primary's end.
    link: Option<[End; 2]>,
    is_lagging: bool,
}

impl Replica {
    fn new(node: Node) -> Result<Replica> {
        let listener = TcpListener::bind((Ipv4Addr::LOCALHOST, 0))?;
        listener.set_nonblocking(true)?;
        Ok(Replica {
            node,
            listener,
            link: None,
            is_lagging: false,
        })
    }

    /// Passes on what either side has sent, and returns whether there was anything.
    fn relay(&mut self, primary_port: u16) -> Result<bool> {
        self.node.catch_up()?;
        if let Ok((stream, _)) = self.listener.accept() {
            self.link = Some([
                End::new(stream)?,
                End::new(TcpStream::connect((Ipv4Addr::LOCALHOST, primary_port))?)?,
            ]);
        }
        let Some([replica, primary]) = &mut self.link else {
            return Ok(false);
        };
        primary.unsent.extend(replica.peer.receive());
        replica.unsent.extend(primary.peer.receive());
        // The operator `|` does not short-circuit, so both directions are flushed.
        let has_sent = primary.flush() | (!self.is_lagging && replica.flush());
        self.link
            .take_if(|ends| ends.iter().any(|it| it.peer.has_closed));
        Ok(has_sent)
    }
}

impl Node {
    pub(crate) fn add_replicas(&mut self, kind: ServerKind, count: u8) -> Result<()> {
        for _ in 0..count {
            let service = self.replication()?.new_replica();
            let node = Node::new(kind, self.lease, &self.stop, |_| Ok(service))?;
            self.replicas.push(Replica::new(node)?);
        }
        self.synchronise_replicas()
    }

    pub(super) fn replicas(&mut self) -> impl Iterator<Item = &mut Node> {
        self.replicas.iter_mut().map(|it| &mut it.node)
    }

    /// The latest time among the clocks of this node and its replicas.
    pub(crate) fn latest_time(&self) -> Millis {
        self.replicas
            .iter()
            .map(|it| it.node.time())
            .fold(self.time(), Millis::max)
    }

    fn replication(&mut self) -> Result<&mut dyn Replication> {
        self.service.replication()
    }

    /// Holds back what the primary sends to the first replica, or stops doing so.
    pub(crate) fn set_lag(&mut self, is_lagging: bool) {
        if let Some(replica) = self.replicas.first_mut() {
            replica.is_lagging = is_lagging;
        }
    }

    /// What the first replica has not received.
    pub(crate) fn backlog(&self) -> &[u8] {
        let link = self.replicas.first().and_then(|it| it.link.as_ref());
        link.map_or(&[], |it| &it[0].unsent)
    }

    /// Whether the backlog has a write after its first `length` bytes.
    pub(crate) fn has_backlog_after(&mut self, length: usize) -> Result<bool> {
        let added = self.backlog().get(length..).unwrap_or_default().to_vec();
        Ok(!added.is_empty() && self.replication()?.has_write(&added))
    }

    /// Exchanges the roles of the primary and the first replica, in no virtual time. The backlog is lost.
    pub(crate) fn fail_over(&mut self) -> Result<()> {
        self.set_lag(false);
        let mut replicas = std::mem::take(&mut self.replicas);
        replicas[0].link = None;
        std::mem::swap(self, &mut replicas[0].node);
        self.repeat_until("the replica was not promoted", |it| {
            it.replication()?.promote()
        })?;
        self.replicas = replicas;
        self.synchronise_replicas()
    }

    /// Gives every replica the primary's data, and connects it through a new port.
    pub(super) fn synchronise_replicas(&mut self) -> Result<()> {
        let Some(was_lagging) = self.replicas.first().map(|it| it.is_lagging) else {
            return Ok(());
        };
        let replicas = std::mem::take(&mut self.replicas).into_iter();
        let mut replicas = replicas
            .map(|it| Replica::new(it.node))
            .collect::<Result<Vec<_>>>()?;
        self.replication()?.lead()?;
        self.catch_up()?;
        for Replica { node, listener, .. } in &mut replicas {
            let port = listener.local_addr()?.port();
            node.service
                .replication()?
                .follow(&mut node.server, &self.server, port)?;
            if node.server.id().is_none() {
                node.launch()?;
            }
        }
        let count = replicas.len();
        self.replicas = replicas;
        self.repeat_until("a replica did not synchronise", |it| {
            Ok(it.replication()?.streaming_replicas()? == count)
        })?;
        self.set_lag(was_lagging);
        Ok(())
    }

    /// Relays until the primary and its replicas have nothing more to tell each other.
    pub(super) fn replicate(&mut self) -> Result<()> {
        let mut has_sent = !self.replicas.is_empty();
        while std::mem::take(&mut has_sent) {
            self.catch_up()?;
            for replica in &mut self.replicas {
                has_sent |= replica.relay(self.port)?;
            }
        }
        Ok(())
    }

    fn catch_up(&mut self) -> Result<()> {
        self.replication()?.handle_input()?;
        self.wait()
    }

    /// Lets the servers run their background tasks until `is_done` holds. `complaint` is the error if that takes too much real time.
    fn repeat_until(
        &mut self,
        complaint: &str,
        is_done: impl Fn(&mut Node) -> Result<bool>,
    ) -> Result<()> {
        let began = Instant::now();
        loop {
            self.settle()?;
            if is_done(self)? {
                return self.settle();
            } else if self.stop.load(Ordering::Relaxed) {
                return Err(Error::Interrupted);
            } else if began.elapsed() > REAL_TIME_LIMIT {
                return Err(self
                    .replicas
                    .first()
                    .map_or(&*self, |it| &it.node)
                    .error(complaint));
            }
            self.run_background_tasks()?;
            self.replicas().try_for_each(Node::run_background_tasks)?;
            std::thread::sleep(Duration::from_millis(1));
        }
    }

    /// Lets the server run its periodic tasks once. Only the monotonic clock moves, so that no lease gets shorter.
    fn run_background_tasks(&mut self) -> Result<()> {
        self.catch_up()?;
        self.lead += TICK.cast_signed();
        self.set_wall_offset(self.wall_offset)?;
        self.start += TICK;
        self.set_time(self.now)?;
        self.expire_due_timers().map(drop)
    }
}
