//! Allocates the links of the delayed network.
//!
//! All entries of a link have the same layout, so a message moves by copying a range of slots.
//!
//! A *link* holds the messages in flight from one sender to one server of a service that has a message delay. A state is a vector of
//! small integers called *slots*. A message's *stage* says how far its request has got. An operation's `rests` are the places at which
//! it can wait, and each of them has a stage of its own.

use std::collections::{BTreeMap, BTreeSet};

use fencepost_document::collections::IntoTree;
use fencepost_language::program::clocks::ClockOwner;
use fencepost_language::program::{Instruction, Link, Machine, Program, ThreadId};
use fencepost_semantics::next_state::Owner;

use super::allocator::{Allocator, to_u16};
use super::durations::max_wait;
use super::slots::{Continuation, LinkSlots, MessageSlots, role, stage};
use crate::ir::TimerKind;

impl Allocator<'_> {
    pub(super) fn links(&mut self) -> Result<(), String> {
        let (program, links) = (self.program, &self.program.network.links);
        for (index, link) in links.iter().enumerate() {
            let owner = Owner::ServerOfClient(
                link.service,
                link.server,
                program.client_of(link.from.thread),
            );
            let receiver = program.machine_name(Machine::Server(link.service, link.server));
            let name = format!("{} to {receiver}", program.sender_name(link.from));
            let first = self.layout.messages.len();
            for id in link.messages() {
                self.message(
                    &format!("{name} ({})", link.position_of(id) + 1),
                    id,
                    index,
                    owner,
                )?;
            }
            let urgent = self.slot(format!("{name}: delivery is urgent"), 1, owner);
            let parallel = (0..links.len())
                .filter(|it| links[*it].is_beside(link))
                .collect();
            self.layout.links.push(LinkSlots {
                parallel,
                messages: first..self.layout.messages.len(),
                urgent,
            });
        }
        Ok(())
    }

    /// Allocates one entry of the link with this `index`.
    fn message(
        &mut self,
        name: &str,
        id: ThreadId,
        index: usize,
        owner: Owner,
    ) -> Result<(), String> {
        let (program, network) = (self.program, &self.program.network);
        let link = &network.links[index];
        let (mut stages, mut longest, mut requests) = (stage::FIRST_REQUEST, 0, Vec::new());
        for operation in requested_operations(program, link) {
            let declared = &program.services[link.service].operations[usize::from(operation)];
            let code = &program.codes[declared.code];
            let waiting = stages + 1..stages + 1 + to_u16(code.rests.len());
            (stages, longest) = (waiting.end, longest.max(max_wait(program, code)?));
            requests.push((operation, declared, code, waiting));
        }
        let server_clock = ClockOwner::Server(link.service, link.server);
        self.use_clock(server_clock);
        let stage = self.slot(name.into(), stages - 1, owner);
        let max_delay = network.delay(link.service).map_or(0, |it| it.most);
        let delay = self.timer(
            format!("{name}: delay"),
            TimerKind::Delay,
            max_delay,
            owner,
            Vec::new(),
        );
        let wait = self.wait_timer(format!("{name}: waits"), longest, owner);
        let duplicates = program.adversary.doubles(link.service) != Some(0);
        let role = self.slot(
            format!("{name}: role"),
            if duplicates {
                role::DUPLICATE
            } else {
                role::LAST
            },
            owner,
        );
        let sequence = (link.from.server.is_some() && !network.reorders(link.service)).then(|| {
            let parallel = network.links.iter().filter(|it| it.is_beside(link));
            self.slot(
                format!("{name}: sequence number"),
                parallel.map(|it| u16::from(it.room)).sum(),
                owner,
            )
        });
        let mut operations = BTreeMap::new();
        for (operation, declared, code, waiting) in requests {
            self.use_clock(server_clock);
            let locals = self.variables(name, &code.locals, owner, true)?;
            self.use_clock(ClockOwner::Node(program.node_of(link.from.thread)));
            // A server's messages get no reply.
            let results = if link.from.server.is_some() {
                Vec::new()
            } else {
                self.results(name, declared, owner)
            };
            operations.insert(
                operation,
                Continuation {
                    code: declared.code,
                    stage,
                    waiting,
                    wait,
                    locals,
                    results,
                },
            );
        }
        let slots = stage..self.next_slot();
        self.layout.messages.push(MessageSlots {
            id,
            link: index,
            stage,
            delay,
            wait,
            role,
            sequence,
            operations,
            slots,
        });
        Ok(())
    }
}

/// The operations that a link's sender can request. Handlers use the links of their client's first thread.
fn requested_operations(program: &Program, link: &Link) -> BTreeSet<u8> {
    let requested = |line: &Instruction| match line {
        Instruction::Call(call) | Instruction::Send(call) if call.service == link.service => {
            Some(call.operation)
        }
        _ => None,
    };
    if let Some((service, _)) = link.from.server {
        let operations = program.services[service].operations.iter();
        return operations
            .flat_map(|it| &program.codes[it.code].lines)
            .filter_map(requested)
            .into_set();
    }
    program
        .lines_of(link.from.thread)
        .filter_map(requested)
        .into_set()
}
