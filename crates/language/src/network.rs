//! Messages: how long they travel, and how many a thread can have under way.
//!
//! Where a service has a delay, each request and each answer is a *letter* between a thread and a server; what
//! a server sends on behalf of a thread is one from server to server.
//! A thread goes on as soon as it has answers enough, or its time is over; what nobody waits for any more
//! stays under way all the same. For an onlooker a letter is a thread of the same client, whose only act
//! is what its operation does: so a write that lands late is judged by when it was sent.

use super::capacity;
use super::program::{
    CallTarget, ClientId, Delay, Instruction, Link, Machine, Network, Program, Sender, ServerId,
    ServiceId, ThreadId,
};

impl Link {
    /// The letters that can be under way on it.
    #[must_use]
    pub fn letters(&self) -> std::ops::Range<ThreadId> {
        self.first..self.first + self.room
    }

    /// Whether what is sent on both goes from one server to another, the same two. The threads differ on whose
    /// behalf it is sent.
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

    /// Whether messages travel at all.
    #[must_use]
    pub fn is_instant(&self) -> bool {
        self.delays.iter().all(Option::is_none)
    }

    /// Whether the model says how many messages are under way at most, and leaves out executions with more.
    #[must_use]
    pub fn leaves_out(&self) -> bool {
        let mut delays = self.delays.iter().flatten();
        delays.any(|delay| delay.under_way.is_some())
    }

    /// The position of the link of a letter; `None` for a thread that is one.
    #[must_use]
    pub fn link_of(&self, letter: ThreadId) -> Option<usize> {
        self.links
            .iter()
            .position(|link| link.letters().contains(&letter))
    }

    /// The position of the link between who sends and a server.
    #[must_use]
    pub fn link(&self, from: Sender, service: ServiceId, server: ServerId) -> Option<usize> {
        let wanted = (from, service, server);
        self.links
            .iter()
            .position(|link| (link.from, link.service, link.server) == wanted)
    }
}

impl Program {
    /// Who has sent a letter; a thread sends for itself.
    #[must_use]
    pub fn sent_by(&self, thread: ThreadId) -> Sender {
        let link = self.network.link_of(thread);
        link.map_or(Sender::of(thread), |link| self.network.links[link].from)
    }

    /// The thread itself, or the one on whose behalf the letter was sent.
    #[must_use]
    pub fn sender(&self, thread: ThreadId) -> ThreadId {
        self.sent_by(thread).thread
    }

    /// Where what somebody sends comes from.
    #[must_use]
    pub fn origin(&self, from: Sender) -> Machine {
        match from.server {
            Some((service, server)) => Machine::Server(service, server),
            None => Machine::Node(self.node_of(from.thread)),
        }
    }

    /// Whose thread, or letter, it is.
    #[must_use]
    pub fn client_of(&self, thread: ThreadId) -> ClientId {
        self.threads[usize::from(self.sender(thread))].client
    }

    /// How many threads and letters there are.
    #[must_use]
    pub fn threads_and_letters(&self) -> usize {
        let last = self.network.links.last();
        last.map_or(self.threads.len(), |link| link.letters().end.into())
    }

    /// Notices of services with a delay can be late by as much as their messages.
    pub(super) fn delay_notices(&mut self) {
        for (service, known) in (0..).zip(&self.services) {
            let Some(delay) = self.network.delay(service) else {
                continue;
            };
            let operations = known.operations.iter().map(|operation| operation.code);
            let acts = known.acts.iter().map(|act| act.code);
            let faults = known.faults.iter().map(|fault| fault.code);
            for code in operations.chain(acts).chain(faults) {
                for line in &mut self.codes[usize::from(code)].lines {
                    if let Instruction::Notify { within, .. } = line {
                        *within += delay.most;
                    }
                }
            }
        }
    }

    /// Gives each thread room for as many letters as it can have under way, and then each server for those that
    /// it can send on behalf of a thread.
    ///
    /// # Errors
    /// If there are more than can be numbered, in words.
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

    /// Whether a server can send something to itself: not if it always sends to the others.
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
    "more than 250 messages can be under way at once: shorten the delay, or have fewer servers or clients"
        .to_string()
}
