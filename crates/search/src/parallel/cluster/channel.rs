//! The exchange of messages among all processes, on timely's communication layer.

use std::collections::VecDeque;
use std::io::Write;
use std::sync::Arc;
use std::time::Duration;

use serde::Serialize;
use serde::de::DeserializeOwned;
use timely_bytes::arc::Bytes;
use timely_communication::{Allocator, Bytesable, Pull, Push};

use super::heartbeat::Peers;
use crate::{Cause, Failure};

/// Maximum sleep between checks for lost peers.
const POLL_INTERVAL: Duration = Duration::from_millis(50);

/// The bulk of a message, such as packed states.
pub(in crate::parallel) type Lists = Vec<Vec<u64>>;

pub(in crate::parallel) struct Channel {
    senders: Vec<Box<dyn Push<Message>>>,
    receiver: Box<dyn Pull<Message>>,
    /// The unread messages of each process. It may be one exchange ahead.
    inboxes: Vec<VecDeque<(String, Lists)>>,
    peers: Arc<Peers>,
    allocator: Allocator,
}

/// One line of JSON with the sender, the lengths of the lists and a header, then the words of the lists.
struct Message(Vec<u8>);

impl Channel {
    pub(super) fn new(mut allocator: Allocator, peers: &Arc<Peers>) -> Channel {
        let (senders, receiver) = allocator.allocate(0);
        Channel {
            inboxes: vec![VecDeque::new(); senders.len()],
            senders,
            receiver,
            peers: Arc::clone(peers),
            allocator,
        }
    }

    /// This process's position, and the number of processes.
    pub(in crate::parallel) fn process(&self) -> (usize, usize) {
        (self.allocator.index(), self.allocator.peers())
    }

    /// Sends the header and its own lists to each process, this one included, and waits for the message of each.
    pub(in crate::parallel) fn exchange<H: Serialize + DeserializeOwned>(
        &mut self,
        header: &H,
        lists: Vec<Lists>,
    ) -> Result<Vec<(H, Lists)>, Failure> {
        let header = serde_json::to_string(header).map_err(|_| invalid())?;
        let received = self.exchange_text(&header, lists)?.into_iter();
        let parse =
            |(header, lists): (String, _)| Some((serde_json::from_str(&header).ok()?, lists));
        received.map(|it| parse(it).ok_or_else(invalid)).collect()
    }

    /// As [`Channel::exchange`], without lists.
    pub(super) fn broadcast<H: Serialize + DeserializeOwned>(
        &mut self,
        header: &H,
    ) -> Result<Vec<H>, Failure> {
        let received = self.exchange(header, vec![Lists::new(); self.senders.len()])?;
        Ok(received.into_iter().map(|it| it.0).collect())
    }

    fn exchange_text(
        &mut self,
        header: &str,
        lists: Vec<Lists>,
    ) -> Result<Vec<(String, Lists)>, Failure> {
        for (sender, lists) in self.senders.iter_mut().zip(lists) {
            sender.send(Message::new(self.allocator.index(), header, &lists).ok_or_else(invalid)?);
        }
        self.allocator.release();
        loop {
            self.allocator.receive();
            while let Some(message) = self.receiver.recv() {
                let (from, content) = message.read().ok_or_else(invalid)?;
                self.inboxes
                    .get_mut(from)
                    .ok_or_else(invalid)?
                    .push_back(content);
            }
            if self.inboxes.iter().all(|it| !it.is_empty()) {
                return Ok(self
                    .inboxes
                    .iter_mut()
                    .filter_map(VecDeque::pop_front)
                    .collect());
            }
            if let Some(message) = self.peers.loss() {
                return Err(Failure::new(Cause::Lost, message));
            }
            self.allocator.events().borrow_mut().clear();
            self.allocator.await_events(Some(POLL_INTERVAL));
        }
    }
}

fn invalid() -> Failure {
    Failure::new(Cause::Lost, "a message between the processes was invalid")
}

impl Message {
    fn new(from: usize, header: &str, lists: &Lists) -> Option<Message> {
        let lengths: Vec<_> = lists.iter().map(Vec::len).collect();
        let mut bytes = serde_json::to_vec(&(from, &lengths, header)).ok()?;
        bytes.reserve(1 + size_of::<u64>() * lengths.iter().sum::<usize>());
        bytes.push(b'\n');
        for word in lists.iter().flatten() {
            bytes.extend_from_slice(&word.to_le_bytes());
        }
        Some(Message(bytes))
    }

    fn read(&self) -> Option<(usize, (String, Lists))> {
        let (line, rest) = self
            .0
            .split_at(self.0.iter().position(|it| *it == b'\n')? + 1);
        let (from, lengths, header): (_, Vec<usize>, _) = serde_json::from_slice(line).ok()?;
        let mut words = rest.as_chunks().0;
        let list = |len: usize| {
            let list = words.split_off(..len)?;
            Some(list.iter().copied().map(u64::from_le_bytes).collect())
        };
        let lists = lengths.into_iter().map(list).collect::<Option<_>>()?;
        Some((from, (header, lists)))
    }
}

impl Bytesable for Message {
    fn from_bytes(bytes: Bytes) -> Message {
        Message(bytes.to_vec())
    }

    fn length_in_bytes(&self) -> usize {
        self.0.len()
    }

    fn into_bytes<W: Write>(&self, writer: &mut W) {
        writer
            .write_all(&self.0)
            .expect("timely has reserved the room");
    }
}
