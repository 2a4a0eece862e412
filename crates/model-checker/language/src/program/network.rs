//! Network topology: links between senders and servers, and the numbering of in-flight messages.
//!
//! With a delay, requests and replies are messages. A caller continues once it has a quorum or
//! times out; its remaining messages stay in flight. Each message slot has a [`ThreadId`] after
//! those of the real threads. Monitors treat it as a thread of the sending client, so a late write
//! is checked against the state in which it was sent.
//!
//! A *link* holds the messages in flight from one sender to one server, and has a fixed number of *message slots*. The *monitors* are
//! the code that checks the properties.

use crate::program::{
    ClientId, Delay, IdRange, Link, Machine, Network, Program, Sender, ServerId, ServiceId,
    ThreadId,
};

impl Link {
    /// The ids of the link's message slots.
    #[must_use]
    pub fn messages(&self) -> IdRange<ThreadId> {
        IdRange::new(self.first, self.first + self.room)
    }

    /// The position of one of its messages, from 0.
    #[must_use]
    #[inline]
    pub fn position_of(&self, message: ThreadId) -> usize {
        usize::from(message) - usize::from(self.first)
    }

    /// Whether both links connect the same two servers, on behalf of any threads.
    #[must_use]
    pub fn is_beside(&self, other: &Link) -> bool {
        let ends = |link: &Link| (link.from.server, link.service, link.server);
        self.from.server.is_some() && ends(self) == ends(other)
    }
}

impl Network {
    /// The delay of a service, if it has one.
    #[must_use]
    #[inline]
    pub fn delay(&self, service: ServiceId) -> Option<Delay> {
        self.delays.get(usize::from(service)).copied().flatten()
    }

    /// Whether a request to a service can be overtaken by one that the same thread has sent later.
    #[must_use]
    pub fn reorders(&self, service: ServiceId) -> bool {
        self.delay(service).is_some_and(|delay| delay.reorders)
    }

    /// Whether no service has a delay.
    #[must_use]
    pub fn is_instant(&self) -> bool {
        self.delays.iter().all(Option::is_none)
    }

    /// The index of a message's link; `None` for a real thread.
    #[must_use]
    #[inline]
    pub fn link_of(&self, message: ThreadId) -> Option<usize> {
        self.links
            .iter()
            .position(|link| link.messages().contains(&message))
    }

    /// The index of the link from a sender to a server.
    #[must_use]
    pub fn link(&self, from: Sender, service: ServiceId, server: ServerId) -> Option<usize> {
        let wanted = (from, service, server);
        self.links
            .iter()
            .position(|link| (link.from, link.service, link.server) == wanted)
    }
}

impl Program {
    /// The sender of a message, or the thread itself.
    #[must_use]
    pub fn sent_by(&self, thread: ThreadId) -> Sender {
        let link = self.network.link_of(thread);
        link.map_or(Sender::of(thread), |link| self.network.links[link].from)
    }

    /// The thread itself, or the one on whose behalf the message was sent.
    #[must_use]
    #[inline]
    pub fn sender(&self, thread: ThreadId) -> ThreadId {
        self.sent_by(thread).thread
    }

    /// The machine of a sender.
    #[must_use]
    #[inline]
    pub fn origin(&self, from: Sender) -> Machine {
        match from.server {
            Some((service, server)) => Machine::Server(service, server),
            None => Machine::Node(self.node_of(from.thread)),
        }
    }

    /// The client of a thread or message.
    #[must_use]
    #[inline]
    pub fn client_of(&self, thread: ThreadId) -> ClientId {
        self.threads[self.sender(thread)].client
    }

    /// The number of threads and message slots.
    #[must_use]
    pub fn threads_and_messages(&self) -> usize {
        let last = self.network.links.last();
        last.map_or(self.threads.len(), |link| link.messages().end.into())
    }
}
