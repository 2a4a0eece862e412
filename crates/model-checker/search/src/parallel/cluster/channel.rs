//! Exchanges states and values among the processes of a cluster. Every wait ends with an error if another process (a *peer*) is lost.
//!
//! The messages travel through the *dataflow*, which divides them into *epochs*. A process *closes* an epoch when it has nothing more
//! to send, and the epoch ends once every process has closed it and its messages have arrived. A broadcast takes one epoch, and so does
//! each *level* of the search, which is the set of states that need the same number of faults and steps. A peer is *out of step* if it
//! sends a kind of message that this process does not expect.

use std::sync::Arc;
use std::time::Duration;

use fencepost_dataflow::{Dataflow, Event, Payload};
use serde::Serialize;
use serde::de::DeserializeOwned;

use super::heartbeat::Peers;
use crate::failure::{Cause, Failure};

/// The longest wait between checks for lost peers.
const POLL_INTERVAL: Duration = Duration::from_millis(200);

#[derive(Debug)]
pub(in crate::parallel) struct Channel {
    dataflow: Dataflow,
    peers: Arc<Peers>,
    /// Whether this process has closed the current epoch.
    is_closed: bool,
}

impl Channel {
    pub(super) fn new(dataflow: Dataflow, peers: &Arc<Peers>) -> Channel {
        Channel {
            dataflow,
            peers: Arc::clone(peers),
            is_closed: false,
        }
    }

    /// This process's position, and the number of processes.
    pub(in crate::parallel) fn process(&self) -> (usize, usize) {
        (self.peers.cluster.process, self.peers.cluster.hosts.len())
    }

    /// Sends states of the current level, each payload to the process with the given index. The states that have arrived are passed to
    /// `store`, with the number of faults of their transitions. With `is_last`, this process has no more to send, and waits for a
    /// message. Returns whether the level has ended.
    pub(in crate::parallel) fn exchange(
        &mut self,
        outgoing: Vec<(usize, Payload)>,
        is_last: bool,
        store: &mut dyn FnMut(u8, Vec<u64>),
    ) -> Result<bool, Failure> {
        assert!(
            outgoing.is_empty() || !self.is_closed,
            "the level is closed"
        );
        self.dataflow.send(outgoing);
        let mut first = is_last.then(|| self.close_and_wait()).transpose()?;
        while let Some(event) = first.take().or_else(|| self.receive(Duration::ZERO)) {
            match event {
                Event::Message(_, Payload::States { faults, words }) => store(faults, words),
                Event::Message(peer, _) => return Err(self.out_of_step(peer)),
                Event::EpochEnd => return Ok(true),
            }
        }
        self.check_peers().map(|()| false)
    }

    /// Sends a value to all processes, and returns the value of each process, in the order of the processes.
    pub(in crate::parallel) fn broadcast<T: Serialize + DeserializeOwned>(
        &mut self,
        value: &T,
    ) -> Result<Vec<T>, Failure> {
        let text = serde_json::to_string(value);
        let text = text.map_err(|error| Failure::new(Cause::Internal, error.to_string()))?;
        let mut values = Vec::new();
        for (peer, text) in self.broadcast_text(text)?.iter().enumerate() {
            values.push(serde_json::from_str(text).map_err(|_| self.out_of_step(peer))?);
        }
        Ok(values)
    }

    fn broadcast_text(&mut self, text: String) -> Result<Vec<String>, Failure> {
        self.check_peers()?;
        self.send_to_all(&Payload::Value(text));
        let mut texts = vec![String::new(); self.peers.cluster.hosts.len()];
        loop {
            match self.close_and_wait()? {
                Event::Message(peer, Payload::Value(text)) => texts[peer] = text,
                Event::Message(peer, _) => return Err(self.out_of_step(peer)),
                Event::EpochEnd => return Ok(texts),
            }
        }
    }

    /// Tells all processes that this process will start no further search.
    pub(super) fn announce_end(&self) {
        self.send_to_all(&Payload::Finished);
    }

    /// Waits until every process has announced its end, and hence has received everything.
    pub(super) fn await_end(&mut self) -> Result<(), Failure> {
        for _ in 0..self.peers.cluster.hosts.len() {
            while !matches!(self.wait()?, Event::Message(_, Payload::Finished)) {}
        }
        Ok(())
    }

    fn send_to_all(&self, payload: &Payload) {
        let all = 0..self.peers.cluster.hosts.len();
        self.dataflow
            .send(all.map(|peer| (peer, payload.clone())).collect());
    }

    fn close_and_wait(&mut self) -> Result<Event, Failure> {
        if !std::mem::replace(&mut self.is_closed, true) {
            self.dataflow.close_epoch();
        }
        self.wait()
    }

    /// Waits for the next event. A message that a peer sent before it left is still delivered, because it may say why the peer left.
    fn wait(&mut self) -> Result<Event, Failure> {
        loop {
            let health = self.check_peers();
            if let Some(event) = self.receive(POLL_INTERVAL) {
                return Ok(event);
            }
            health?;
        }
    }

    fn receive(&mut self, timeout: Duration) -> Option<Event> {
        let event = self.dataflow.receive(timeout)?;
        self.is_closed &= event != Event::EpochEnd;
        Some(event)
    }

    fn check_peers(&self) -> Result<(), Failure> {
        if let Some(peer) = self.dataflow.disconnected() {
            self.peers.lose(peer, "it closed the connection");
        }
        self.peers.check()
    }

    fn out_of_step(&self, peer: usize) -> Failure {
        let name = self.peers.cluster.name(peer);
        let message = format!(
            "{name} does not make the same searches as this process: were both started with the \
             same command?"
        );
        self.peers.fail(Failure::new(Cause::Mismatch, message))
    }
}
