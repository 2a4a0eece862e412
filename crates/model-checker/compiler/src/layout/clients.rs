//! Allocates the slots of nodes and clients: variables, threads, pending calls, mailboxes and beliefs. A compiled state is a vector of
//! small integers, and a *slot* is one element of that vector.
//!
//! - A *node* is a machine on which clients run.
//! - A *control location* is a line at which code can stop between two steps. `code.rests` lists these lines.
//! - A local variable gets slots only if it is *live* at some control location, which means that its value can still be read.
//! - A *mailbox* holds one notification from a server to a client.
//! - A *belief* is a client's assumption that it holds a lock. With `hold … while`, the belief ends when a timer runs out.

use std::collections::BTreeMap;

use fencepost_language::failed_calls::fails_at_any_time;
use fencepost_language::program::clocks::ClockOwner;
use fencepost_language::program::{
    Base, ClientId, Code, Domain, Expr, Instruction, Literal, Machine, Operation, PathStep, Pc,
    Place, ThreadId,
};
use fencepost_semantics::interpreter::first_countdown;
use fencepost_semantics::next_state::Owner;

use super::allocator::{Allocator, to_u16};
use super::durations::max_wait;
use super::services::server_name;
use super::shape::Shape;
use super::slots::{
    Belief, Believer, Continuation, Mailbox, Storage, ThreadSlots, mailbox, status,
};
use super::types::lowest;
use crate::inspect::client_lines;
use crate::ir::TimerKind;

impl Allocator<'_> {
    pub(super) fn clients(&mut self) -> Result<(), String> {
        for (node, declared) in (0..).zip(&self.program.nodes) {
            self.use_clock(ClockOwner::Node(node));
            let state = self.variables(
                &declared.name,
                &declared.state,
                self.owner_of(Machine::Node(node)),
                false,
            )?;
            self.layout.nodes.push(state);
        }
        for (client, declared) in self.program.clients.iter_enumerated() {
            let (kind, owner) = (
                &self.program.kinds[usize::from(declared.kind)],
                Owner::Client(client),
            );
            self.use_clock(ClockOwner::Node(declared.node));
            let state = self.variables(&declared.name, &kind.state, owner, false)?;
            self.layout.clients.push(state);
            for (thread, it) in declared.threads.clone().zip(&kind.threads) {
                self.thread(thread, it.stopped, owner)?;
            }
            self.clock = None;
            let notices = (0..).take(self.program.notices.len());
            let mailboxes = notices.map(|it| self.mailbox(client, it, owner)).collect();
            self.layout.mailboxes.push(mailboxes);
            self.beliefs(client, owner)?;
        }
        Ok(())
    }

    fn thread(
        &mut self,
        thread: ThreadId,
        starts_stopped: bool,
        owner: Owner,
    ) -> Result<(), String> {
        let program = self.program;
        let (code, name, node) = (
            program.thread_code(thread),
            program.thread_name(thread),
            program.node_of(thread),
        );
        let can_stop = starts_stopped
            || program.adversary.can_be_down(Machine::Node(node))
            || code
                .lines
                .iter()
                .any(|it| matches!(it, Instruction::Stop | Instruction::End))
            || program.can_be_stopped(thread);
        let entry = location_at(code, code.rests_first())
            .ok_or_else(|| format!("`{}` does not start at a control location", code.name))?;
        // The value after the last control location means that the thread is stopped. The slot's range includes it only if needed.
        let stopped = to_u16(code.rests.len());
        self.use_clock(ClockOwner::Node(node));
        let location = self.slot(
            format!("{name}: step"),
            stopped - u16::from(!can_stop),
            owner,
        );
        let stepped = self.slot(format!("{name}: has acted"), 1, owner);
        let wait = self.wait_timer(format!("{name}: waits"), max_wait(program, code)?, owner);
        self.initialise(Some(location), if starts_stopped { stopped } else { entry });
        self.initialise(
            wait.filter(|_| !starts_stopped),
            first_countdown(program, code),
        );
        let mut locals = Vec::new();
        for (index, variable) in (0..).zip(&code.locals) {
            let is_live = code
                .rests
                .iter()
                .any(|it| !it.forget.locals.contains(&index));
            locals.push(
                is_live
                    .then(|| self.variable(&name, variable, owner, true))
                    .transpose()?,
            );
        }
        let calls = self.waiting_calls(&name, code, owner)?;
        self.layout.threads.push(ThreadSlots {
            location,
            entry,
            wait,
            stepped,
            locals,
            calls,
        });
        Ok(())
    }

    /// Allocates, for each call that can block and for each server, the state of the blocked operation. A call to a service with a
    /// network delay is skipped, because its state is stored in its message.
    fn waiting_calls(
        &mut self,
        thread: &str,
        code: &Code,
        owner: Owner,
    ) -> Result<BTreeMap<Pc, Vec<Continuation>>, String> {
        let mut calls = BTreeMap::<_, Vec<_>>::new();
        for (pc, line) in (0..).zip(&code.lines) {
            let Instruction::Call(call) = line else {
                continue;
            };
            let service = &self.program.services[call.service];
            let operation = self.program.callee(call);
            let can_wait = operation.waits || fails_at_any_time(self.program, call);
            if !can_wait || self.program.network.delay(call.service).is_some() {
                continue;
            }
            let callee = &self.program.codes[operation.code];
            let waiting = status::WAITING..status::WAITING + to_u16(callee.rests.len());
            for server in 0..service.servers {
                let name = format!(
                    "{thread}: {}",
                    server_name(&service.name, service.servers, server, &operation.name)
                );
                let owner = self.indexed(owner, &Domain::Server(call.service), server.into());
                self.use_clock(ClockOwner::Server(call.service, server));
                calls.entry(pc).or_default().push(Continuation {
                    code: operation.code,
                    stage: self.slot(name.clone(), waiting.end - 1, owner),
                    waiting: waiting.clone(),
                    wait: self.wait_timer(
                        format!("{name} waits"),
                        max_wait(self.program, callee)?,
                        owner,
                    ),
                    locals: self.variables(&name, &callee.locals, owner, true)?,
                    results: self.results(&name, operation, owner),
                });
            }
        }
        Ok(calls)
    }

    /// Allocates the values that an operation returns.
    pub(super) fn results(
        &mut self,
        name: &str,
        operation: &Operation,
        owner: Owner,
    ) -> Vec<Storage> {
        (1..)
            .zip(&operation.answers)
            .map(|(index, ty)| self.optional(&format!("result {index} of {name}"), ty, owner))
            .collect()
    }

    fn mailbox(&mut self, client: ClientId, notice: u8, owner: Owner) -> Option<Mailbox> {
        let (delay, declared) = (
            self.program.notice_delay(client, notice)?,
            &self.program.notices[usize::from(notice)],
        );
        let name = format!("{}: {}", self.program.clients[client].name, declared.name);
        Some(Mailbox {
            state: match delay {
                0 => self.slot(name.clone(), mailbox::DELIVERED, owner),
                _ => self.timer(
                    name.clone(),
                    TimerKind::Notification,
                    delay,
                    owner,
                    Vec::new(),
                ),
            },
            value: declared
                .value
                .as_ref()
                .map(|ty| self.optional(&format!("{name} value"), ty, owner)),
            is_delayed: delay > 0,
            stepped: (self.program.timing.is_some())
                .then(|| self.slot(format!("{name} was taken"), 1, owner)),
        })
    }

    /// For each lock that the client holds with `hold … while`, allocates the slots that say which timer currently limits a belief.
    /// There is a slot for each thread that works under the lock, for the client, and for each thread that competes for the lock.
    fn beliefs(&mut self, client: ClientId, owner: Owner) -> Result<(), String> {
        let program = self.program;
        let mut by_lock = BTreeMap::<_, Vec<u16>>::new();
        for (thread, line) in client_lines(program, client) {
            if let Instruction::Hold {
                lock,
                while_: Some(place),
                ..
            } = line
            {
                let timer = self
                    .fixed_slot(client, thread, place)
                    .ok_or("`hold while` needs a timer that still exists after the current step")?;
                let timers = by_lock.entry(*lock).or_default();
                if !timers.contains(&timer) {
                    timers.push(timer);
                }
            }
        }
        for (lock, timers) in by_lock {
            let contenders = program
                .contenders(client, lock)
                .map(|it| Believer::Contender(it.0));
            let threads = program.clients[client].threads.clone();
            let workers = threads.filter(|it| {
                let code = program.threads[*it].code;
                program.annotations.work.beliefs.contains_key(&(code, lock))
            });
            // The beliefs are listed in the order in which the interpreter follows them.
            for of in workers
                .map(Believer::Worker)
                .chain([Believer::Client])
                .chain(contenders)
            {
                let thread = match of {
                    Believer::Client => String::new(),
                    Believer::Contender(it) => format!(" in {}", program.thread_code(it).name),
                    Believer::Worker(it) => {
                        format!(" in the work of {}", program.thread_code(it).name)
                    }
                };
                let name = format!(
                    "{}: belief timer for {}{}",
                    program.clients[client].name, program.locks[lock].name, thread
                );
                let slot = self.slot(name, to_u16(timers.len()), owner);
                self.layout.beliefs.push(Belief {
                    of,
                    client,
                    lock,
                    slot,
                    timers: timers.clone(),
                });
            }
        }
        Ok(())
    }

    /// The slot of a place in client code, if it is always the same.
    fn fixed_slot(&self, client: ClientId, thread: Option<ThreadId>, place: &Place) -> Option<u16> {
        let node = self.program.clients[client].node;
        let storage = match place.base {
            Base::Client(index) => &self.layout.clients[client][usize::from(index)],
            Base::Node(index) => &self.layout.nodes[usize::from(node)][usize::from(index)],
            Base::Local(index) => {
                self.layout.threads[thread?].locals[usize::from(index)].as_ref()?
            }
            Base::Server(_) | Base::Shared(_) => return None,
        };
        let (mut slot, mut shape) = (storage.first, &*storage.shape);
        for step in &place.path {
            let (offset, part) = match (step, shape) {
                (PathStep::Field(field), _) => shape.field((*field).into())?,
                (PathStep::Index(Expr::MeClient, _), Shape::Table(_, element)) => {
                    (u16::from(client) * element.size(), &**element)
                }
                (PathStep::Index(Expr::Value(index), domain), Shape::Table(_, element)) => {
                    let position = match *index {
                        Literal::Number(it) => u16::try_from(it - lowest(domain)).ok()?,
                        Literal::Client(client) => client.into(),
                        Literal::Choice(it) | Literal::Server(it) => it.into(),
                        Literal::YesNo(it) => it.into(),
                        _ => return None,
                    };
                    (position * element.size(), &**element)
                }
                _ => return None,
            };
            (slot, shape) = (slot + offset, part);
        }
        Some(slot)
    }
}

/// The index of the control location at a line.
pub(crate) fn location_at(code: &Code, pc: Pc) -> Option<u16> {
    code.rests.iter().position(|it| it.pc == pc).map(to_u16)
}
