//! Network topology: links between senders and servers, and the numbering of in-flight messages.
//!
//! With a delay, requests and replies are messages. A caller continues once it has a quorum or
//! times out; its remaining messages stay in flight. Each message slot has a [`ThreadId`] after
//! those of the real threads. Monitors treat it as a thread of the sending client, so a late write
//! is judged by the state in which it was sent.

use super::capacity;
use super::program::{
    CallTarget, ClientId, Delay, Instruction, Link, Machine, Network, Program, Sender, ServerId,
    ServiceId, ThreadId,
};

impl Link {
    /// The ids of its message slots.
    #[must_use]
    pub fn letters(&self) -> std::ops::Range<ThreadId> {
        self.first..self.first + self.room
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

    /// Whether the model bounds messages in flight, pruning executions with more.
    #[must_use]
    pub fn leaves_out(&self) -> bool {
        let mut delays = self.delays.iter().flatten();
        delays.any(|delay| delay.under_way.is_some())
    }

    /// The index of a message's link; `None` for a real thread.
    #[must_use]
    pub fn link_of(&self, message: ThreadId) -> Option<usize> {
        self.links
            .iter()
            .position(|link| link.letters().contains(&message))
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
    pub fn sender(&self, thread: ThreadId) -> ThreadId {
        self.sent_by(thread).thread
    }

    /// The machine of a sender.
    #[must_use]
    pub fn origin(&self, from: Sender) -> Machine {
        match from.server {
            Some((service, server)) => Machine::Server(service, server),
            None => Machine::Node(self.node_of(from.thread)),
        }
    }

    /// The client of a thread or message.
    #[must_use]
    pub fn client_of(&self, thread: ThreadId) -> ClientId {
        self.threads[usize::from(self.sender(thread))].client
    }

    /// The number of threads and message slots.
    #[must_use]
    pub fn threads_and_letters(&self) -> usize {
        let last = self.network.links.last();
        last.map_or(self.threads.len(), |link| link.letters().end.into())
    }

    /// Adds each service's message delay to its notifications.
    pub(super) fn delay_notifications(&mut self) {
        for (service, known) in (0..).zip(&self.services) {
            let Some(delay) = self.network.delay(service) else {
                continue;
            };
            for code in known.codes() {
                for line in &mut self.codes[usize::from(code)].lines {
                    if let Instruction::Notify { within, .. } = line {
                        *within += delay.most;
                    }
                }
            }
        }
    }

    /// Allocates message slots: first for threads, then for servers sending on their behalf.
    ///
    /// # Errors
    /// If the slots do not fit in a [`ThreadId`].
    pub fn make_links(&mut self) -> Result<(), String> {
        let own = self.all_threads().map(Sender::of);
        let mut senders: Vec<Sender> = own.collect();
        for (service, known) in (0..).zip(&self.services) {
            let servers = (0..known.servers).map(|server| Some((service, server)));
            senders.extend(servers.flat_map(|server| {
                self.all_threads()
                    .map(move |thread| Sender { thread, server })
            }));
        }
        let mut links = Vec::new();
        let mut next = self.threads.len();
        for from in senders {
            for (service, known) in (0..).zip(&self.services) {
                let room = capacity::of(self, from, service);
                for server in (0..known.servers).filter(|_| room > 0) {
                    if from.server == Some((service, server)) && !self.sends_to_itself(service) {
                        continue;
                    }
                    links.push(Link {
                        from,
                        service,
                        server,
                        first: ThreadId::try_from(next).map_err(|_| too_many())?,
                        room,
                    });
                    next += usize::from(room);
                }
            }
        }
        if next > usize::from(ThreadId::MAX) {
            return Err(too_many());
        }
        self.network.links = links;
        Ok(())
    }

    fn sends_to_itself(&self, service: ServiceId) -> bool {
        let operations = &self.services[usize::from(service)].operations;
        let mut codes = operations
            .iter()
            .map(|operation| &self.codes[usize::from(operation.code)]);
        codes.any(|code| {
            code.lines.iter().any(|line| {
                matches!(line, Instruction::Send(call)
                    if call.service == service && !matches!(call.to, CallTarget::Others))
            })
        })
    }

    fn all_threads(&self) -> impl Iterator<Item = ThreadId> + use<> {
        (0..).take(self.threads.len())
    }
}

fn too_many() -> String {
    "more than 250 messages can be in flight at once: shorten the delay, or use fewer servers or clients"
        .to_string()
}
