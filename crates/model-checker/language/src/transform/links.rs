//! Applies the network settings to a resolved program: delays its notifications and allocates its links.
//!
//! A *link* is the connection from one sender to one server. It has a *slot* for each message that can be in flight on it.
//!
//! A link's *room* is its number of slots. A slot is identified by a `ThreadId`, and the slots are numbered after the real threads.

use crate::analysis::capacity::{self, CAPACITIES};
use crate::program::{CallTarget, Instruction, Link, Program, Sender, ServiceId, ThreadId};
use crate::syntax::limits;

impl Program {
    /// Adds each service's message delay to its notifications.
    pub(crate) fn delay_notifications(&mut self) {
        for (service, known) in self.services.iter_enumerated() {
            let Some(delay) = self.network.delay(service) else {
                continue;
            };
            for code in known.codes() {
                for line in &mut self.codes[code].lines {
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
        self.allocate_links()
            .map_err(|_| limits::IN_FLIGHT.error(&(0..0)).title)
    }

    /// Allocates the message slots for `make_links`. The error is the service whose link does not fit.
    pub(crate) fn allocate_links(&mut self) -> Result<(), ServiceId> {
        let own = self.all_threads().map(Sender::of);
        let mut senders: Vec<Sender> = own.collect();
        for (service, known) in self.services.iter_enumerated() {
            let servers = (0..known.servers).map(|server| Some((service, server)));
            senders.extend(servers.flat_map(|server| {
                self.all_threads()
                    .map(move |thread| Sender { thread, server })
            }));
        }
        let mut links = Vec::new();
        let mut next = ThreadId(u8::try_from(self.threads.len()).unwrap_or(u8::MAX));
        for from in senders {
            for (service, known) in self.services.iter_enumerated() {
                let room = capacity::of(self, from, service);
                for server in (0..known.servers).filter(|_| room > 0) {
                    if from.server == Some((service, server)) && !self.sends_to_itself(service) {
                        continue;
                    }
                    links.push(Link {
                        from,
                        service,
                        server,
                        first: next,
                        room,
                    });
                    next = ThreadId(u8::from(next).checked_add(room).ok_or(service)?);
                }
            }
        }
        self.network.links = links;
        Ok(())
    }

    /// Returns the program with more slots on the links that the setting `under-way` does not limit. Returns `None` if these links
    /// cannot grow any further.
    pub fn with_larger_links(&self) -> Option<Program> {
        let larger = CAPACITIES.into_iter();
        let mut larger = larger.filter(|room| *room > self.network.least_room);
        larger.find_map(|room| {
            let mut program = self.clone();
            program.network.least_room = room;
            program.allocate_links().ok()?;
            (program.network.links != self.network.links).then_some(program)
        })
    }

    fn sends_to_itself(&self, service: ServiceId) -> bool {
        let operations = &self.services[service].operations;
        let mut codes = operations
            .iter()
            .map(|operation| &self.codes[operation.code]);
        codes.any(|code| {
            code.lines.iter().any(|line| {
                matches!(line, Instruction::Send(call)
                    if call.service == service && !matches!(call.to, CallTarget::Others))
            })
        })
    }

    fn all_threads(&self) -> impl Iterator<Item = ThreadId> + use<> {
        self.threads.keys()
    }
}
